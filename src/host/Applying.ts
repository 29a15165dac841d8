/**
 * Bounds the time for which a server applies entries before it attends to its messages and timers. A limit
 * on the number of entries cannot do that, because any command may take much longer than those before it.
 * The caller adds the duration of each ApplyEntry to `spentMs`: the runtime measures it, and the simulator
 * takes it from its hardware.
 */
import type { Message } from '../raft/Message.ts'
import type { Index } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import type { Tuning } from './HostSettings.ts'
import { isFromClient } from './LogSize.ts'

const MAX_APPLYING_MS = 5

/**
 * The number of entries that a throttled follower accepts per entry that it applies. With 1, a follower of
 * a faster leader would keep its backlog forever.
 */
const ACCEPTED_PER_APPLIED = 0.5

/** The time that a server has spent applying entries. A turn ends when the server lets I/O run. */
export interface Applying {
  /** The time spent in this turn. */
  readonly spentMs: number
  readonly maxSpentMs: number
  /** The time spent in earlier turns, since the server last had no entry to apply. */
  readonly behindMs: number
  readonly maxBehindMs: number
  /** The server's position when `behindMs` reached its maximum, or null if it is below that. */
  readonly throttledAt: { readonly lastApplied: Index; readonly lastIndex: Index } | null
}

/** Returns the state of a server that has just started. */
export const startApplying = ({ electionTimeoutMs }: Tuning): Applying => ({
  spentMs: 0,
  maxSpentMs: MAX_APPLYING_MS,
  behindMs: 0,
  maxBehindMs: electionTimeoutMs.most,
  throttledAt: null,
})

/**
 * Returns false if ApplyEntry must wait for the next turn. Postponing it is safe, because the specification
 * allows a server to apply an entry at any later time.
 */
export const mayApply = ({ spentMs, maxSpentMs }: Applying): boolean => spentMs < maxSpentMs

/** Returns the state at the start of the next turn. */
export const nextTurn = (before: Applying, { lastApplied, commitIndex, log }: Server): Applying => {
  const behindMs = lastApplied < commitIndex ? before.behindMs + before.spentMs : 0
  const throttledAt =
    behindMs < before.maxBehindMs
      ? null
      : (before.throttledAt ?? { lastApplied, lastIndex: log.length })
  return { ...before, spentMs: 0, behindMs, throttledAt }
}

/**
 * Returns true for commands that a follower should drop, because its backlog is not shrinking fast enough.
 * If it kept acknowledging a faster leader, it would never get to take a snapshot, and after a failover,
 * clients would wait for the whole backlog. If it dropped all commands, a cluster that needs this follower
 * would commit nothing while the follower replays its log after a restart.
 *
 * A follower that has lost contact takes the commands anyway. A leader that has compacted them repeats
 * its request instead of sending heartbeats, and would otherwise lose this follower from its quorum.
 */
export const mustCatchUpFirst = ({ throttledAt }: Applying, s: Server, m: Message): boolean => {
  if (throttledAt === null || m.type !== 'AppendEntriesRequest') return false
  if (s.role._tag !== 'Follower' || !s.role.heardFromLeader) return false
  const accepted = s.log.length - throttledAt.lastIndex
  const applied = s.lastApplied - throttledAt.lastApplied
  return accepted > ACCEPTED_PER_APPLIED * applied && m.entries.some(isFromClient)
}
