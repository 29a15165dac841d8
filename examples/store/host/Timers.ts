/**
 * The host's timers. Each is a deadline, reset by Raft steps and polled by a periodic tick. The
 * host does not use leases, so clock errors can affect availability but not safety.
 */
import { quorumContact } from 'raft-conformance'
import type { Constants, Event, Outcome, Server, ServerId } from 'raft-conformance'

/** Deadlines and times are in milliseconds on the monotonic clock (`performance.now()`). */
export interface Timers {
  /** The minimum election timeout. */
  readonly timeoutMs: number
  electionDeadline: number
  leaderContactDeadline: number
  transferDeadline: number
  /** The time of each peer's last response to this server as leader, for CheckQuorum. */
  readonly lastResponseTimes: Map<ServerId, number>
}

const nextElectionDeadline = (timeoutMs: number): number => {
  const length = timeoutMs * (1 + Math.random()) // Duty 4: a new random timeout in [T, 2T).
  return performance.now() + length
}

/** Returns new timers, with the election timer already running. */
export const startTimers = (timeoutMs: number): Timers => ({
  timeoutMs,
  electionDeadline: nextElectionDeadline(timeoutMs),
  leaderContactDeadline: 0,
  transferDeadline: 0,
  lastResponseTimes: new Map(),
})

/** Updates the deadlines and the peers' response times after a step. */
export const updateTimers = (timers: Timers, { servers }: Constants, outcome: Outcome): void => {
  const now = performance.now()
  if (outcome.effects.some(({ _tag }) => _tag === 'ResetElectionTimer')) {
    timers.electionDeadline = nextElectionDeadline(timers.timeoutMs) // Duty 4: restart the timer.
    timers.leaderContactDeadline = now + timers.timeoutMs
  }
  for (const label of outcome.labels)
    switch (label.action) {
      case 'TransferLeadership':
        timers.transferDeadline = now + 2 * timers.timeoutMs
        break
      case 'BecomeLeader':
      case 'ChangeConfiguration':
        for (const id of servers) timers.lastResponseTimes.set(id, now)
        break
      case 'HandleAppendEntriesResponse':
      case 'HandleInstallSnapshotResponse':
        if (label.m.term === outcome.server.currentTerm)
          timers.lastResponseTimes.set(label.m.source, now)
        break
      default:
    }
}

/**
 * Returns an event for each expired deadline, and always a HeartbeatTimeout. Restarts the election
 * timer if it expired. The core ignores any timeout that does not apply to the server's state.
 */
export const expiredTimeouts = (
  timers: Timers,
  constants: Constants,
  server: Server,
): readonly Event[] => {
  const now = performance.now()
  const contact = quorumContact(constants, server, timers.lastResponseTimes, now)
  // Duty 4: check every deadline on each tick.
  const deadlines = [
    ['LeaderContactTimeout', timers.leaderContactDeadline],
    ['ElectionTimeout', timers.electionDeadline],
    ['QuorumContactTimeout', contact + 2 * timers.timeoutMs],
    ['TransferTimeout', timers.transferDeadline],
    ['HeartbeatTimeout', now],
  ] as const
  if (timers.electionDeadline <= now)
    timers.electionDeadline = nextElectionDeadline(timers.timeoutMs)
  return deadlines.filter(([, deadline]) => deadline <= now).map(([_tag]) => ({ _tag }))
}
