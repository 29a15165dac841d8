/** A divergence for who knows the paper and no TLA+: the rule of Figure 2 that it concerns, and what happened. */
import { match } from 'ts-pattern'
import { actionOf, telling, tellingReason, typeOf } from '../check/differences/Kinds.ts'
import type { Difference } from '../check/observed/Observation.ts'
import type { Divergence, Reason } from '../check/reasons/Divergence.ts'
import { type ActionName, actions } from '../raft/Actions.ts'
import type { ObservedState } from '../trace/Observed.ts'
import type { MessageType } from '../trace/Variables.ts'

type Sentences<Name extends string> = Readonly<Partial<Record<Name, string>>>

const laterTerm = 'a server that meets a later term in any message takes it, and is a follower'

/** When an action may be taken. */
const ofAction: Sentences<string> = {
  Timeout: 'an election is begun by a follower or a candidate, never by a leader',
  RequestVote: 'only a candidate asks for votes',
  BecomeLeader: 'a candidate leads once a majority has voted for it in its current term',
  ClientRequest: 'only a leader appends the commands of clients',
  AppendEntries: 'only a leader sends entries: those of its log, from nextIndex on',
  AdvanceCommitIndex: 'a leader commits up to an entry of its own term that a majority has',
  ApplyEntry: 'entries are applied in their order, and only up to commitIndex',
  UpdateTerm: laterTerm,
  HandleRequestVoteRequest: laterTerm,
  HandleRequestVoteResponse: laterTerm,
  HandleAppendEntriesRequest: `${laterTerm}; no term has two leaders`,
  HandleAppendEntriesResponse: laterTerm,
} satisfies Sentences<ActionName>

const log =
  'a leader only appends; a follower adds what it lacks, and removes only from a conflict on'

/** How a variable may change. */
const ofVariable: Sentences<string> = {
  currentTerm: 'currentTerm rises by one with an election, or to the later term of a message',
  votedFor:
    'a server has one vote in a term, for a log that is up to date, and remembers it until the next',
  role: 'a timeout makes a candidate, a majority a leader; a later term, or the leader of its own, a follower',
  ...{ log, logTail: log, logLength: log, lastLogIndex: log, lastLogTerm: log },
  commitIndex:
    'commitIndex only rises: by a majority at a leader, else to leaderCommit, within the entries sent',
  lastApplied: 'entries are applied in their order, and only up to commitIndex',
  votesGranted:
    'a candidate counts the votes that it was granted in its current term, each server once',
  nextIndex:
    'nextIndex begins behind the log of a new leader, follows each success, and falls with a refusal',
  matchIndex:
    'matchIndex begins at 0 with each election, and only rises, to what a follower has acknowledged',
} satisfies Sentences<keyof ObservedState>

/** What a message holds. */
const ofMessage: Sentences<string> = {
  RequestVoteRequest:
    'a candidate asks with its term, and with the index and the term of its last entry',
  RequestVoteResponse:
    'a voter answers in its term, and grants its one vote of it to a log that is up to date',
  AppendEntriesRequest:
    'a leader sends its term, its commitIndex, entries from nextIndex on, and what they follow',
  AppendEntriesResponse:
    'a server answers in its term: with success to the leader of it, if it has the entry before',
} satisfies Sentences<MessageType>

const ofRestart =
  'currentTerm, votedFor and the log are on disk before a server answers; all else begins anew'

const isOfAnOption = (name: string): boolean => actions[name as ActionName].under !== undefined

const ruleOf = (reason: Reason): string | undefined => {
  if (reason._tag === 'NotEnabled') return ofAction[actionOf(reason.action)]
  if (reason._tag === 'SendsOther') return ofMessage[reason.type]
  if (reason._tag === 'NeverSent') return ofMessage[typeOf(reason.message)]
  if (reason._tag === 'SendsMore') return ofMessage[typeOf(reason.observed[0] ?? {})]
  if (reason._tag !== 'OtherState' || reason.actions.some(isOfAnOption)) return undefined
  const rule = ofVariable[reason.differences[0]?.field ?? '']
  return rule !== undefined && reason.actions.includes('Restart') ? ofRestart : rule
}

/** The rule that a line is at odds with; none where Figure 2 has none, or a property says it in words already. */
export const inFigure2 = ({ reasons, property }: Divergence): readonly string[] => {
  const reason = property === undefined ? tellingReason(reasons) : undefined
  const rule = reason && ruleOf(reason)
  return rule === undefined ? [] : [`Figure 2: ${rule}.`]
}

/** Longer values, such as logs, are left to the explanation. */
const LONGEST_VALUES = 30

const has = ({ field, expected, observed }: Difference): string =>
  expected.length + observed.length > LONGEST_VALUES
    ? `differs from the paper's in ${field}`
    : `has ${field} ${observed} where the paper's has ${expected}`

const happened = (reason: Reason): string =>
  match(reason)
    .with({ _tag: 'NotEnabled' }, ({ action, conjuncts: [first] }) => {
      const condition = first?.text.replaceAll(/\s+/g, ' ') ?? 'its condition'
      return `${actionOf(action)} happens though ${condition} is false`
    })
    .with({ _tag: 'NotAllowed' }, ({ action }) => `${action} happens, which the options exclude`)
    .with({ _tag: 'OtherState' }, ({ differences: [first] }) =>
      first === undefined ? 'a server is in another state' : `a server ${has(first)}`,
    )
    .with({ _tag: 'SendsOther' }, ({ type, differences }) => {
      const first = telling(differences)
      return first ? `the ${type} ${has(first)}` : `the paper's ${type} is not sent`
    })
    .with(
      { _tag: 'NeverSent' },
      ({ message, differences = [] }) =>
        `the ${typeOf(message)} ${differences[0] ? has(differences[0]) : 'that arrives is not known to have been sent'}`,
    )
    .with(
      { _tag: 'SendsMore' },
      ({ observed: [first = {}] }) => `the paper sends no ${typeOf(first)} here`,
    )
    .with({ _tag: 'Overtaken' }, () => 'a message arrives after one that was sent later')
    .with({ _tag: 'NotAddressed' }, () => 'a server receives what is sent to another')
    .with(
      { _tag: 'NotHandled' },
      () => 'a message is received by an action that handles none like it',
    )
    .with({ _tag: 'Circle' }, () => 'servers receive from each other what none has sent yet')
    .exhaustive()

/** What happened at a line, in one sentence without its full stop. */
export const inOneSentence = ({ reasons, property }: Divergence): string => {
  const reason = tellingReason(reasons)
  return property?.because ?? (reason === undefined ? 'it differs' : happened(reason))
}
