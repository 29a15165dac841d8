/**
 * Describes a divergence in plain English, for readers who know the Raft paper but not TLA+. The
 * description names the relevant rule of Figure 2 or summarizes the offending step.
 */
import { match } from 'ts-pattern'
import { actionOf, mainDifference, mainReason, typeOf } from '../check/deviations/DeviationNames.ts'
import type { FieldDifference } from '../check/observed/Observation.ts'
import type { Divergence, Reason } from '../check/reasons/Divergence.ts'
import { type ActionName, actions } from '../raft/Actions.ts'
import type { ObservedState } from '../trace/Observed.ts'
import type { MessageType } from '../trace/Variables.ts'

type Sentences<Name extends string> = Readonly<Partial<Record<Name, string>>>

const HIGHER_TERM_RULE =
  'a server that sees a higher term in any message adopts that term and becomes a follower'

/** For each action, the Figure 2 rule that determines when the action is enabled. */
const ACTION_RULES: Sentences<string> = {
  Timeout: 'only a follower or a candidate can start an election',
  RequestVote: 'only a candidate sends RequestVote requests',
  BecomeLeader: 'a candidate becomes leader once a majority has voted for it in its current term',
  ClientRequest: 'only a leader appends client commands to its log',
  AppendEntries:
    'only a leader sends AppendEntries requests, with entries from its log starting at nextIndex',
  AdvanceCommitIndex:
    "a leader commits an index once a majority has stored that entry and the entry is from the leader's current term",
  ApplyEntry: 'a server applies entries in log order, and only up to commitIndex',
  UpdateTerm: HIGHER_TERM_RULE,
  HandleRequestVoteRequest: HIGHER_TERM_RULE,
  HandleRequestVoteResponse: HIGHER_TERM_RULE,
  HandleAppendEntriesRequest: `${HIGHER_TERM_RULE}, and each term has at most one leader`,
  HandleAppendEntriesResponse: HIGHER_TERM_RULE,
} satisfies Sentences<ActionName>

const log =
  'a leader only appends to its log, and a follower deletes entries only from the first conflicting entry onward'

/** For each state variable, the Figure 2 rule that determines how the variable can change. */
const VARIABLE_RULES: Sentences<string> = {
  currentTerm:
    'currentTerm increases by one when a server starts an election, or rises to a higher term seen in a message',
  votedFor:
    'a server votes at most once per term, only for a candidate whose log is at least as up-to-date as its own, and keeps votedFor until its term changes',
  role: 'a server becomes a candidate on an election timeout, a leader on a majority of votes, and a follower on seeing a higher term or the current leader',
  ...{ log, logTail: log, logLength: log, lastLogIndex: log, lastLogTerm: log },
  commitIndex:
    'commitIndex never decreases; a leader advances it to an entry stored by a majority, and a follower to min(leaderCommit, index of last new entry)',
  lastApplied: 'a server applies entries in log order, and only up to commitIndex',
  votesGranted:
    'a candidate counts only the votes granted in its current term, and counts each server once',
  nextIndex:
    "nextIndex starts at the leader's last log index + 1, advances when AppendEntries succeeds, and decreases when it is rejected",
  matchIndex:
    'matchIndex starts at 0 after each election and only increases, up to the last index that the follower has acknowledged',
} satisfies Sentences<keyof ObservedState>

/** For each message type, the Figure 2 rule that determines the message's contents. */
const MESSAGE_RULES: Sentences<string> = {
  RequestVoteRequest:
    "a RequestVote request carries the candidate's term and the index and term of its last log entry",
  RequestVoteResponse:
    'a server replies with its current term, and grants at most one vote per term, to a candidate whose log is at least as up-to-date as its own',
  AppendEntriesRequest:
    "an AppendEntries request carries the leader's term and commitIndex, its entries starting at nextIndex, and the index and term of the preceding entry",
  AppendEntriesResponse:
    'a server replies with its current term, and accepts AppendEntries only from the current leader and only if its log matches at prevLogIndex',
} satisfies Sentences<MessageType>

const RESTART_RULE =
  'a server persists currentTerm, votedFor, and its log before responding, and resets all other state when it restarts'

const requiresOption = (name: string): boolean => actions[name as ActionName].requires !== undefined

const ruleOf = (reason: Reason): string | undefined => {
  if (reason._tag === 'NotEnabled') return ACTION_RULES[actionOf(reason.action)]
  if (reason._tag === 'SendsOther') return MESSAGE_RULES[reason.type]
  if (reason._tag === 'NeverSent') return MESSAGE_RULES[typeOf(reason.message)]
  if (reason._tag === 'SendsMore') return MESSAGE_RULES[typeOf(reason.observed[0] ?? {})]
  if (reason._tag !== 'OtherState' || reason.actions.some(requiresOption)) return undefined
  const rule = VARIABLE_RULES[reason.differences[0]?.field ?? '']
  return rule !== undefined && reason.actions.includes('Restart') ? RESTART_RULE : rule
}

/**
 * Returns one line stating the Figure 2 rule that a trace line contradicts. Returns no lines if no
 * rule applies or if the divergence violates a property, which has its own description.
 */
export const showFigure2Rule = ({ reasons, property }: Divergence): readonly string[] => {
  const reason = property === undefined ? mainReason(reasons) : undefined
  const rule = reason && ruleOf(reason)
  return rule === undefined ? [] : [`Figure 2: ${rule}.`]
}

/** If the expected and observed values together are longer than this, the summary omits them. */
const MAX_VALUE_CHARS = 30

const describeField = ({ field, expected, observed }: FieldDifference): string =>
  expected.length + observed.length > MAX_VALUE_CHARS
    ? `has an unexpected value for ${field}`
    : `has ${field} = ${observed}, expected ${expected}`

const describeReason = (reason: Reason): string =>
  match(reason)
    .with({ _tag: 'NotEnabled' }, ({ action, conjuncts: [first] }) => {
      const condition = first?.text.replaceAll(/\s+/g, ' ') ?? 'its precondition'
      return `${actionOf(action)} occurred although ${condition} is false`
    })
    .with(
      { _tag: 'NotAllowed' },
      ({ action }) => `${action} occurred although the trace's options do not allow it`,
    )
    .with({ _tag: 'OtherState' }, ({ differences: [first] }) =>
      first === undefined
        ? 'the server is in an unexpected state'
        : `the server ${describeField(first)}`,
    )
    .with({ _tag: 'SendsOther' }, ({ type, differences }) => {
      const first = mainDifference(differences)
      return first ? `the ${type} ${describeField(first)}` : `the expected ${type} was not sent`
    })
    .with(
      { _tag: 'NeverSent' },
      ({ message, differences = [] }) =>
        `the ${typeOf(message)} ${differences[0] ? describeField(differences[0]) : 'was received, but no matching send was found'}`,
    )
    .with(
      { _tag: 'SendsMore' },
      ({ observed: [first = {}] }) => `the server sent an unexpected ${typeOf(first)}`,
    )
    .with({ _tag: 'Overtaken' }, () => 'a message was received out of order')
    .with(
      { _tag: 'NotAddressed' },
      () => 'the server received a message addressed to a different server',
    )
    .with({ _tag: 'NotHandled' }, () => 'the logged action does not handle the received message')
    .with(
      { _tag: 'Circle' },
      () => 'servers received messages from each other before those messages were sent',
    )
    .exhaustive()

/** Summarizes a divergence in one sentence, without a final period. */
export const summarizeDivergence = ({ reasons, property }: Divergence): string => {
  const reason = mainReason(reasons)
  return (
    property?.because ??
    (reason === undefined ? 'the line does not match the specification' : describeReason(reason))
  )
}
