/**
 * Finds the work that a step leaves to the server's next tick: taking office, committing or applying. The gallery
 * and the recovery expect that work to be done, and time passes on a server only if an input asks for it.
 *
 * Only the step that makes the work due waits for it. Otherwise, a server that never does it would be run into
 * an election timeout by every later input.
 */
import { observedLastIndex } from '../../check/observed/Observation.ts'
import { isQuorum } from '../../raft/Quorum.ts'
import type { Index, ServerId, Term } from '../../raft/Scalars.ts'
import type { AdapterInput } from '../../trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../../trace/Observed.ts'
import { configurationIn, HEARTBEAT_MS, repeatsHeartbeats, type ClockWait } from './Waits.ts'

/**
 * Less than an election timeout. A candidate that waits for every response must see its calls fail before it
 * campaigns again.
 */
const SHORT_MS = 100
const LONG_MS = 1000
/** A server may also ignore a response on purpose. A long wait for each of those would make its other calls time out. */
const POLLING_MS = 25

/** A leader that commits on a timer does so within a few heartbeats. */
const MAX_HEARTBEATS = 3

/** The responses that a server has received in one term. */
interface Tally {
  readonly term: Term | undefined
  /** The server's last index before that term. A leader commits no entry up to it by counting replicas. */
  readonly inherited: Index
  /** The highest index that each peer has acknowledged. A vote counts as index 0. */
  readonly acknowledged: Map<ServerId, Index>
}

const acknowledgedBy = ({
  voteGranted,
  success,
  matchIndex,
}: ObservedMessage): Index | undefined => {
  if (voteGranted === true) return 0
  return success === true ? matchIndex : undefined
}

/** Returns true if a state shows that its server has yet to act on a response. */
const ignores = (
  { type, source = '', term, success, done, ...message }: ObservedMessage,
  state: ObservedState,
) => {
  const { currentTerm = Infinity, matchIndex = {} } = state
  if (type?.endsWith('Response') !== true || term === undefined) return false
  const index =
    success === true || done === true ? (message.matchIndex ?? message.lastIncludedIndex ?? 0) : 0
  return term > currentTerm || (term === currentTerm && index > (matchIndex[source] ?? Infinity))
}

/**
 * Returns the wait for a server that has not acted on a response. The caller may have queued it for a thread that
 * polls, and the effect would then appear in a later step that has no cause.
 */
export const waitForHandling = (
  message: ObservedMessage,
  after: ObservedState,
): ClockWait | undefined =>
  ignores(message, after)
    ? {
        isOver: (steps) => steps.some(({ state }) => !ignores(message, state)),
        patienceMs: POLLING_MS,
        limitMs: 0,
        repeats: repeatsHeartbeats,
        blockers: () => [],
      }
    : undefined

/** Returns a function that takes each step of a cluster, and returns the wait for the work that it made due. */
export const createDeferredWork = (servers: readonly ServerId[]) => {
  const tallies = new Map<ServerId, Tally>()
  /** Counts a response. Returns its index if it completes a quorum for that index. */
  const count = (message: ObservedMessage, before: ObservedState): Index | undefined => {
    const { source = '', dest = '', term = before.currentTerm } = message
    const index = acknowledgedBy(message)
    if (index === undefined || term !== before.currentTerm) return undefined
    if (tallies.get(dest)?.term !== term)
      tallies.set(dest, {
        term,
        inherited: observedLastIndex(before) ?? 0,
        acknowledged: new Map(),
      })
    const { inherited = 0, acknowledged = new Map<ServerId, Index>() } = tallies.get(dest) ?? {}
    const hasQuorum = (): boolean =>
      isQuorum(
        configurationIn(before, servers),
        servers.filter((j) => j === dest || (acknowledged.get(j) ?? -1) >= index),
      )
    const hadQuorum = hasQuorum()
    acknowledged.set(source, Math.max(index, acknowledged.get(source) ?? 0))
    return !hadQuorum && hasQuorum() && (index === 0 || index > inherited) ? index : undefined
  }
  return (
    input: AdapterInput,
    before: ObservedState,
    after: ObservedState,
  ): ClockWait | undefined => {
    const index = input.received && count(input.received.message, before)
    const { commitIndex = 0, role } = after
    const due = Math.max(index ?? 0, commitIndex > (before.commitIndex ?? 0) ? commitIndex : 0)
    const isElected = index === 0 && role === 'Candidate'
    const isDone = (state: ObservedState): boolean =>
      state.role !== role ||
      state.currentTerm !== after.currentTerm ||
      (!isElected && (state.lastApplied ?? state.commitIndex ?? due) >= due)
    if (isDone(after)) return undefined
    return {
      isOver: (steps) => steps.some(({ state }) => isDone(state)),
      patienceMs: isElected ? SHORT_MS : HEARTBEAT_MS,
      limitMs: LONG_MS,
      repeats: (steps) => repeatsHeartbeats(steps, MAX_HEARTBEATS),
      blockers: () => servers.filter((j) => j !== input.server),
    }
  }
}
