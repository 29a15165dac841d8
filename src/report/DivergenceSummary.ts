/**
 * Describes a deviation in plain English, for readers who know the Raft paper but not TLA+. The
 * description names the relevant rule of Figure 2 or summarizes the offending step.
 */
import { match, P } from 'ts-pattern'
import { actionOf, mainAction, typeOf } from '../check/deviations/DeviationNames.ts'
import type { FieldDifference } from '../check/observed/Observation.ts'
import type { Reason } from '../check/reasons/Divergence.ts'
import type { UnconfirmedRead } from '../check/state/PendingReads.ts'
import { type ActionName, actions } from '../raft/Actions.ts'
import type { ObservedState } from '../trace/Observed.ts'
import type { MessageType } from '../trace/Variables.ts'
import { fromFirstDifference } from '../trace/explain.ts'
import { abbreviate } from './Format.ts'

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
  log,
  logTail: log,
  logLength: log,
  lastLogIndex: log,
  lastLogTerm: log,
  commitIndex:
    'commitIndex never decreases; a leader advances it to an entry from its current term that a majority stores, and a follower to min(leaderCommit, index of last new entry)',
  lastApplied: 'a server applies entries in log order, and only up to commitIndex',
  votesGranted:
    'a candidate counts only the votes granted in its current term, and counts each server once',
  nextIndex:
    "nextIndex starts at the leader's last log index + 1, advances when AppendEntries succeeds, and decreases when it is rejected, but stays above matchIndex",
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

const ruleOf = (reason: Reason): string | undefined =>
  match(reason)
    .with({ _tag: 'NotEnabled' }, ({ action }) => ACTION_RULES[actionOf(action)])
    .with({ _tag: 'SendsOther' }, ({ type }) => MESSAGE_RULES[type])
    .with({ _tag: 'NeverSent' }, ({ fitsSender, message }) =>
      fitsSender ? undefined : MESSAGE_RULES[typeOf(message)],
    )
    .with({ _tag: 'SendsMore' }, ({ observed }) => MESSAGE_RULES[typeOf(observed[0] ?? {})])
    .with({ _tag: 'OtherState' }, ({ actions: taken, differences }) => {
      if (taken.some(requiresOption)) return undefined
      const rule = VARIABLE_RULES[differences[0]?.field ?? '']
      return rule !== undefined && taken.includes('Restart') ? RESTART_RULE : rule
    })
    .with(
      {
        _tag: P.union(
          'NotAllowed',
          'Overtaken',
          'NotAddressed',
          'NotHandled',
          'Unconfirmed',
          'Circle',
        ),
      },
      () => undefined,
    )
    .exhaustive()

const LOST_DISK_RULE =
  'A server may lose its disk only after its removal is committed, and it then restarts as a follower with no new state. Give a wiped server a new ID.'

const NO_OP_RULE =
  'A new leader keeps its whole log, and with LeaderNoOp it appends a no-op in the same step. If yours appends it later, list the "options" without LeaderNoOp.'

const isElectedWithShortLog = (reason: Reason): boolean =>
  reason._tag === 'OtherState' &&
  reason.actions.includes('BecomeLeader') &&
  reason.differences[0]?.direction === 'shorter'

/** Returns one line stating the rule that a deviation contradicts, usually from Figure 2, or none. */
export const showBrokenRule = (reason: Reason): readonly string[] => {
  // Figure 2 tells a server to persist its state, which does not help one that has lost its disk.
  if (reason._tag === 'OtherState' && reason.diskLost) return [LOST_DISK_RULE]
  if (isElectedWithShortLog(reason)) return [NO_OP_RULE]
  const rule = ruleOf(reason)
  return rule === undefined ? [] : [`Figure 2: ${rule}.`]
}

const MAX_VALUE_CHARS = 60
const MAX_FIELDS = 3

const excerpt = (value: string, other: string): string =>
  abbreviate(fromFirstDifference(value, other, MAX_VALUE_CHARS), MAX_VALUE_CHARS)

const describeField = ({ field, element = field, expected, observed }: FieldDifference): string =>
  `${element} = ${excerpt(observed, expected)} (expected ${excerpt(expected, observed)})`

const describeFields = (differences: readonly FieldDifference[]): string =>
  differences.slice(0, MAX_FIELDS).map(describeField).join(' and ')

const withArticle = (type: string): string => `${/^[AI]/.test(type) ? 'an' : 'a'} ${type}`

const describeUnconfirmed = ({ read, begunAt, confirmers, outdated }: UnconfirmedRead): string => {
  const only = confirmers.length === 0 ? 'no follower' : `only ${confirmers.join(' and ')}`
  const evidence =
    outdated.length === 0
      ? `${only} confirmed it after it began at line ${begunAt}`
      : `${outdated.join(' and ')} responded, but had not heard from the leader since the read began at line ${begunAt}`
  return `served read ${read} before a quorum of voters confirmed it: ${evidence}`
}

/** Returns the predicate of a sentence whose subject is the deviating server. */
const describeReason = (reason: Reason): string =>
  match(reason)
    .with({ _tag: 'NotEnabled' }, ({ action }) => `took ${actionOf(action)}, which is not enabled`)
    .with({ _tag: 'NotAllowed' }, ({ action, under, unless }) =>
      under.length === 0
        ? `took ${action}, which cannot occur with the option ${unless ?? ''}`
        : `took ${action}, which requires the option ${under.join(' or ')}. Set "options" in the header to all of the options that the servers use`,
    )
    .with({ _tag: 'OtherState' }, ({ actions: taken, differences }) => {
      const action = mainAction(taken)
      if (differences.length === 0) return 'took a step that matches no sequence of actions'
      return `has ${describeFields(differences)}${action === undefined ? '' : ` after ${action}`}`
    })
    .with({ _tag: 'SendsOther' }, ({ action, type, differences, beyondSnapshot }) => {
      if (differences.length > 0)
        return `sent ${withArticle(type)} with ${describeFields(differences)}`
      return beyondSnapshot === undefined
        ? `did not send the ${type} that ${action} sends`
        : `acknowledged index ${beyondSnapshot.matchIndex} in response to a snapshot that ends at index ${beyondSnapshot.lastIncludedIndex}`
    })
    .with({ _tag: 'NeverSent' }, ({ message, differences = [], fitsSender }) => {
      const received = `received ${withArticle(typeOf(message))}`
      const sender = message.source ?? 'any server'
      if (fitsSender) return `${received} that no earlier line of ${sender} sent`
      return differences.length === 0
        ? `${received} that no earlier line of ${sender} can have sent`
        : `${received} from ${sender} with ${describeFields(differences)}`
    })
    .with({ _tag: 'SendsMore' }, ({ observed: [first], differences }) =>
      differences === undefined
        ? `sent ${withArticle(typeOf(first))} that no enabled action sends`
        : `sent ${withArticle(typeOf(first))} to ${first?.dest ?? 'a peer'} with ${describeFields(differences)}`,
    )
    .with(
      { _tag: 'Overtaken' },
      ({ message }) =>
        `received ${withArticle(typeOf(message))} out of order, but the header declares an ordered network`,
    )
    .with({ _tag: 'NotAddressed' }, () => 'received a message that is addressed to another server')
    .with(
      { _tag: 'NotHandled' },
      ({ actions: named, message }) =>
        `took ${named.join(', ')}, which does not handle ${withArticle(typeOf(message))}`,
    )
    .with({ _tag: 'Unconfirmed' }, describeUnconfirmed)
    .with(
      { _tag: 'Circle' },
      ({ waits }) =>
        `and its peers each received a message before it was sent (${waits.map(({ server, line }) => `line ${line} of ${server}`).join(', ')})`,
    )
    .exhaustive()

/** Returns true if the deviation is that the server becomes or remains a leader. */
export const leadsWrongly = (reason: Reason): boolean =>
  reason._tag === 'NotEnabled'
    ? actionOf(reason.action) === 'BecomeLeader'
    : reason._tag === 'OtherState' && reason.differences[0]?.direction === 'Leader'

/** Returns true if the deviation is that a leader ends its read round too early. */
const servesWrongly = (reason: Reason): boolean =>
  reason._tag === 'NotEnabled'
    ? actionOf(reason.action) === 'ServeRead'
    : reason._tag === 'OtherState' &&
      reason.differences.every(({ field, observed }) => field === 'readIndex' && observed === '0')

/** Returns the servers and the voters, if `IsMajority` is the reason that the given action is disabled. */
const findMinority = (attempts: readonly Reason[], name: ActionName) => {
  const values = attempts
    .filter((each) => each._tag === 'NotEnabled')
    .filter(({ action }) => actionOf(action) === name)
    .flatMap(({ conjuncts }) => conjuncts[0]?.values ?? [])
  const [servers, voters] = ['servers', 'voters'].map((variable) =>
    values.find(({ text }) => text === variable)?.shown.replaceAll('"', ''),
  )
  return servers && voters && `${servers}, which is not a majority of ${voters}`
}

/** Describes an election or a read that lacked a quorum. Returns undefined for any other deviation. */
const describeMinority = (reason: Reason, attempts: readonly Reason[]): string | undefined => {
  const votes = leadsWrongly(reason) && findMinority(attempts, 'BecomeLeader')
  if (votes) return `became leader with votes from ${votes}`
  const confirmers = servesWrongly(reason) && findMinority(attempts, 'ServeRead')
  const otherwise = reason._tag === 'OtherState' ? ', or cleared readIndex without serving it' : ''
  return confirmers
    ? `served a read that was confirmed only by ${confirmers}${otherwise}`
    : undefined
}

/**
 * Describes an unexplained deviation in one sentence, with its observed and expected values.
 *
 * @param attempts the reasons why the other attempts to match the line failed
 */
export const describeDeviation = (
  server: string,
  reason: Reason,
  attempts: readonly Reason[] = [],
): string =>
  `${server} ${describeMinority(reason, [reason, ...attempts]) ?? describeReason(reason)}.`
