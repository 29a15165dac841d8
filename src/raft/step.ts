/**
 * Combines the rules into a server. `step` folds three groups of actions over the server's state:
 * the event's own actions, then internal actions until none is enabled, and finally the actions that
 * send requests. It also returns the actions that it took, so every run can be checked against the
 * specification.
 */
import { flow, pipe } from 'fp-ts/lib/function.js'
import * as O from 'fp-ts/lib/Option.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { match, P } from 'ts-pattern'
import { type Label, type Rules, runRule } from './Actions.ts'
import type { Effect } from './Effect.ts'
import type { BatchableEvent, Event } from './Event.ts'
import { defaultPolicy, type Policy, sendActions } from './Policy.ts'
import type { Constants, Index, Server, ServerId } from './Server.ts'
import { durableIndex } from './Storage.ts'

/** The result of handling one event. */
export interface Outcome {
  /** The server's new state. */
  readonly server: Server
  /** The effects to perform, in order. Each Persist must complete before any later Send. */
  readonly effects: readonly Effect[]
  /** The actions taken, in order. Empty if the server ignored the event. */
  readonly labels: readonly Label[]
}

/**
 * The actions that a server takes on its own, in the order in which `step` tries them. The list
 * matches `InternalActions` in `spec/Raft.tla`.
 */
export const internalActions = [
  'UpdateTerm',
  'BecomeCandidate',
  'BecomeLeader',
  'AdvanceCommitIndex',
  'AppendNewConfiguration',
  'StepDown',
  'ApplyEntry',
  'ServeRead',
] as const

type InternalAction = (typeof internalActions)[number]

/**
 * Returns the indexes that a leader should try to commit, highest first. The set of servers that
 * store the entry at N changes only at the leader's own durable index and at each matchIndex, so no
 * other index can be the highest one that a quorum stores.
 */
const commitCandidates = (s: Server): readonly Index[] =>
  s.role._tag === 'Leader'
    ? [durableIndex(s), ...Object.values(s.role.matchIndex)]
        .filter((N) => N > s.commitIndex)
        .sort((a, b) => b - a)
    : []

/**
 * Returns an internal action with each choice of arguments to try, best first. Only
 * AdvanceCommitIndex has several choices, one for each index that it might commit.
 */
const instances = (action: InternalAction, s: Server): readonly Label[] => {
  // UpdateTerm needs a message, so eventActions runs it just before that message's handler.
  if (action === 'UpdateTerm') return []
  return action === 'AdvanceCommitIndex'
    ? commitCandidates(s).map((N) => ({ action, i: s.id, N }))
    : [{ action, i: s.id }]
}

/** For each event without a payload, the actions to try, in order. */
export const actionsByEvent = {
  // An election timeout is at least the minimum timeout, so leader contact has also expired.
  ElectionTimeout: ['LeaderContactLapsed', 'Timeout', 'BecomePreCandidate'],
  LeaderContactTimeout: ['LeaderContactLapsed'],
  QuorumContactTimeout: ['QuorumContactLapsed'],
  TransferTimeout: ['AbortTransfer'],
  HeartbeatTimeout: [],
  TakeSnapshot: ['TakeSnapshot'],
  LeaseTimeout: ['LeaseLapsed'],
  WriteCompleted: ['CompleteWrite'],
  RegisterClient: ['RegisterClient'],
  Read: ['ServeLeaseRead', 'BeginReadRound'],
} as const

/** Returns the action for one event of a batch. This runs once per command, hence the switch. */
const batchableAction = (i: ServerId, event: BatchableEvent): Label => {
  switch (event._tag) {
    case 'ClientRequest':
      return { action: 'ClientRequest', i, v: event.value }
    case 'SessionRequest':
      return {
        action: 'SessionRequest',
        i,
        c: event.clientId,
        n: event.sequenceNum,
        v: event.value,
      }
    case 'RegisterClient':
      return { action: 'RegisterClient', i }
    case 'WriteCompleted':
      return { action: 'CompleteWrite', i }
  }
}

/** Returns the actions that `event` directly triggers on server `i`, in the order to try them. */
export const eventActions = (i: ServerId, event: Event): readonly Label[] =>
  match<Event, readonly Label[]>(event)
    .with({ _tag: 'Receive' }, ({ message: m }) => [
      { action: 'UpdateTerm', m },
      { action: `Handle${m.type}`, m },
    ])
    .with({ _tag: 'Batch' }, ({ events }) => events.map((each) => batchableAction(i, each)))
    .with({ _tag: 'ClientRequest' }, { _tag: 'SessionRequest' }, (each) => [
      batchableAction(i, each),
    ])
    .with({ _tag: 'TransferLeadership' }, ({ to: j }) => [{ action: 'TransferLeadership', i, j }])
    .with({ _tag: 'ChangeConfiguration' }, ({ newVoters }) => [
      { action: 'ChangeConfiguration', i, newVoters },
    ])
    .with({ server: P.string }, ({ _tag: action, server: j }) => [{ action, i, j }])
    .with({ _tag: P.string }, ({ _tag }) => actionsByEvent[_tag].map((action) => ({ action, i })))
    .exhaustive()

/**
 * Returns false for a message that is misaddressed, and for a membership change to no voters. Without
 * membership changes, also returns false for a message from outside the cluster. With them, a message
 * can come from a member that this server has not yet heard of (dissertation §4.1).
 */
const isValidEvent = ({ servers, options }: Constants, s: Server, event: Event): boolean => {
  if (event._tag === 'ChangeConfiguration') return event.newVoters.length > 0
  if (event._tag !== 'Receive') return true
  const { source, dest } = event.message
  const isOpen = options.JointConsensus || options.SingleServerChanges
  return dest === s.id && source !== s.id && (isOpen || servers.includes(source))
}

/**
 * The accumulator of the fold: the server's state so far, and the actions that led to it. The actions
 * form a linked list, newest first, so that adding one does not copy the others.
 */
interface Progress {
  readonly server: Server
  readonly last: {
    readonly label: Label
    readonly effects: readonly Effect[]
    readonly before: Progress
  } | null
}

/** Takes one more action, or returns `none` if that action is not enabled. */
type Take = (progress: Progress, label: Label) => O.Option<Progress>

const takeWith =
  (constants: Constants, rules?: Rules): Take =>
  (before, label) =>
    pipe(
      runRule(constants, before.server, label, rules),
      O.map(({ server, effects }) => ({ server, last: { label, effects, before } })),
    )

/** Takes the first enabled action in the list. */
const takeFirst = (take: Take, progress: Progress, labels: readonly Label[]): O.Option<Progress> =>
  pipe(
    labels,
    RA.findFirstMap((label) => take(progress, label)),
  )

/** Takes each action in the list that is enabled when its turn comes. */
const takeEach = (take: Take, start: Progress, labels: readonly Label[]): Progress =>
  labels.reduce((progress, label) => O.toNullable(take(progress, label)) ?? progress, start)

/** Takes the first internal action that is enabled. */
const takeInternal = (take: Take, progress: Progress): O.Option<Progress> =>
  pipe(
    internalActions,
    RA.findFirstMap((action) => takeFirst(take, progress, instances(action, progress.server))),
  )

/**
 * Takes internal actions until none is enabled. Applying an entry enables no action that precedes
 * ApplyEntry in the list, so consecutive entries are applied without trying those actions again. The
 * exception is ConfigurationAppliedLate, where applying an entry can change the configuration.
 */
const settle = ({ options }: Constants, take: Take, start: Progress): Progress => {
  const next = (progress: Progress): O.Option<Progress> => {
    const label = progress.last?.label
    const isApplying = label?.action === 'ApplyEntry' && !options.ConfigurationAppliedLate
    const applied = isApplying ? take(progress, label) : O.none
    return O.isSome(applied) ? applied : takeInternal(take, progress)
  }
  return (
    RA.unfold(
      start,
      flow(
        next,
        O.map((after) => [after, after]),
      ),
    ).at(-1) ?? start
  )
}

/** Converts the accumulator to arrays. This is a loop because flatMap is several times as slow. */
const outcomeOf = (end: Progress): Outcome => {
  const mutableEffects: Effect[] = []
  const mutableLabels: Label[] = []
  for (let taken = end.last; taken !== null; taken = taken.before.last) {
    mutableEffects.push(...taken.effects.toReversed())
    mutableLabels.push(taken.label)
  }
  return { server: end.server, effects: mutableEffects.reverse(), labels: mutableLabels.reverse() }
}

/**
 * Handles one event on one server. Returns the new state, the effects for the host to perform, and
 * the actions taken.
 *
 * If the event does not apply, returns the same server with no effects and no labels. Examples are
 * a client request or heartbeat timeout on a follower, an election timeout on a leader, and a
 * message that is addressed to another server.
 *
 * @param rules replacements for some of the rules, used in mutation testing
 */
export const step = (
  constants: Constants,
  server: Server,
  event: Event,
  policy: Policy = defaultPolicy,
  rules?: Rules,
): Outcome => {
  const take = takeWith(constants, rules)
  const idle: Progress = { server, last: null }
  const triggered = isValidEvent(constants, server, event) ? eventActions(server.id, event) : []
  // A read is served under the lease if possible, and starts a read round only otherwise.
  const begun =
    event._tag === 'Read'
      ? (O.toNullable(takeFirst(take, idle, triggered)) ?? idle)
      : takeEach(take, idle, triggered)
  const isHeartbeat = event._tag === 'HeartbeatTimeout' && server.role._tag === 'Leader'
  if (begun === idle && !isHeartbeat) return outcomeOf(idle)
  const settled = settle(constants, take, begun)
  const sends = sendActions(constants, server, settled.server, event, policy)
  return outcomeOf(takeEach(take, settled, sends))
}
