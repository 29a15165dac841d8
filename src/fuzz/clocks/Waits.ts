/** Describes each timer by its effect, so that no adapter has to say how long its timeouts are. */
import type { ActionName } from '../../raft/Actions.ts'
import { type Configuration, membersOf } from '../../raft/Configuration.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { AdapterInput, StepResponse } from '../../trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../../trace/Observed.ts'

type Steps = readonly StepResponse[]

/** A reason to run a server's clock. The functions take the steps since the wait began. */
export interface ClockWait {
  readonly isOver: (steps: Steps) => boolean
  /** The time without any step after which the server may be waiting for a response. */
  readonly patienceMs: number
  /** The same limit after its calls have failed. If it is absent, the limit is the longest allowed timeout. */
  readonly limitMs?: number
  /** Returns true if the server is active, but more time alone will not end the wait. */
  readonly repeats?: (steps: Steps) => boolean
  /** Returns the peers whose missing responses may block the server. */
  readonly blockers: (steps: Steps) => readonly ServerId[]
}

export const NEW_SERVER: ObservedState = { role: 'Follower', currentTerm: 0, commitIndex: 0 }

/**
 * These are longer than the usual timeouts. A server with longer ones only loses some calls. The first is no
 * longer than it has to be, because a blocked leader may meanwhile step down for lack of a quorum.
 */
export const HEARTBEAT_MS = 200
const ELECTION_MS = 10_000

/** Returns a server's reported configuration, or else one in which all servers vote. */
export const configurationIn = (
  state: ObservedState,
  servers: readonly ServerId[],
): Configuration => ({
  voters: servers,
  newVoters: [],
  learners: [],
  ...state.configuration,
})

const recipients = (steps: Steps, ...types: readonly ObservedMessage['type'][]) =>
  steps.map(({ sent }) => [
    ...new Set(sent.flatMap(({ message }) => (types.includes(message.type) ? message.dest : []))),
  ])

const followersReached = (steps: Steps): readonly ServerId[] =>
  recipients(steps, 'AppendEntriesRequest', 'InstallSnapshotRequest').flat()

/** Returns true if a leader has sent to one follower in several steps, so that all its periodic timers have fired. */
export const repeatsHeartbeats = (steps: Steps, times = 2): boolean =>
  Map.groupBy(followersReached(steps), (j) => j)
    .values()
    .some(({ length }) => length >= times)

export const campaigns = (steps: Steps): boolean =>
  recipients(steps, 'RequestVoteRequest', 'PreVoteRequest').flat().length > 0

export const hasSteppedDown = (before: ObservedState, steps: Steps): boolean =>
  before.role === 'Leader' && steps.some(({ state: { role = 'Leader' } }) => role !== 'Leader')

/** Returns true if a step starts an election. A candidate may also repeat the requests of its current one. */
const startsElection = (before: ObservedState, { state, sent }: StepResponse): boolean =>
  state.role === 'Leader' ||
  sent.some(
    ({ message: { type, term = Infinity } }) =>
      type === 'PreVoteRequest' ||
      (type === 'RequestVoteRequest' && term > (before.currentTerm ?? 0)),
  )

/** The state in which each deadline has passed. A change of role ends any of them. */
export const LAPSES: Partial<Record<ActionName, (state: ObservedState) => boolean>> = {
  LeaderContactLapsed: ({ heardFromLeader }) => heardFromLeader === false,
  QuorumContactLapsed: () => false,
  LeaseLapsed: ({ leaseWindow = 'Open' }) => leaseWindow !== 'Open',
  AbortTransfer: ({ transferTarget }) => transferTarget === null,
}

/**
 * Returns the wait for a leader's requests to all peers. A leader with several timers sends them at different
 * times, so its first call may time out before anything is delivered. Each such wait is therefore followed by one
 * that ends with the first request, or the follower might never catch up.
 *
 * @param previous the steps of the leader's previous wait for a timer
 */
const waitForHeartbeats = (
  before: ObservedState,
  peers: readonly ServerId[],
  previous: Steps,
): ClockWait => {
  const isBrief = previous.filter((step) => followersReached([step]).length > 0).length > 1
  const unreached = (steps: Steps) => peers.filter((j) => !followersReached(steps).includes(j))
  const allowed = isBrief ? peers.length - 1 : 0
  return {
    isOver: (steps) =>
      hasSteppedDown(before, steps) || (steps.length > 0 && unreached(steps).length <= allowed),
    patienceMs: HEARTBEAT_MS,
    repeats: repeatsHeartbeats,
    blockers: unreached,
  }
}

/**
 * Returns the wait that an input stands for, or undefined if the input is not the expiry of a timer.
 *
 * @param previous the steps of the server's previous wait for a timer
 */
export const waitForTimer = (
  { server, action, args }: AdapterInput,
  before: ObservedState,
  servers: readonly ServerId[],
  previous: Steps,
): ClockWait | undefined => {
  const peers = membersOf(configurationIn(before, servers)).filter((j) => j !== server)
  const until = (isOver: ClockWait['isOver']): ClockWait => ({
    isOver,
    patienceMs: ELECTION_MS,
    blockers: () => peers,
  })
  const hasLapsed = LAPSES[action]
  if (hasLapsed !== undefined)
    return until((steps) =>
      steps.some(({ state }) => hasLapsed(state) || state.role !== before.role),
    )
  if (action === 'Timeout' || action === 'BecomePreCandidate')
    return until(
      (steps) => before.role === 'Leader' || steps.some((it) => startsElection(before, it)),
    )
  const isHeartbeat =
    (action === 'AppendEntries' || action === 'InstallSnapshot') && args === undefined
  return isHeartbeat ? waitForHeartbeats(before, peers, previous) : undefined
}
