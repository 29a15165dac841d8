/** The clock: deadlines, which steps move and ticks look at. A wrong clock costs time, never safety. */
import { quorumContact } from 'raft-conformance'
import type { Constants, Event, Outcome, Server, ServerId } from 'raft-conformance'

/** All in milliseconds, of a clock that does not follow the time of day. */
export interface Timers {
  /** The minimum election timeout. */
  readonly timeout: number
  election: number
  leaderContact: number
  transfer: number
  /** When each peer last answered this server as its leader. */
  readonly answers: Map<ServerId, number>
}

const nextElection = (timeout: number): number => {
  const length = timeout * (1 + Math.random()) // Duty 4: between T and 2T, anew each time.
  return performance.now() + length
}

export const startTimers = (timeout: number): Timers => ({
  timeout,
  election: nextElection(timeout),
  leaderContact: 0,
  transfer: 0,
  answers: new Map(),
})

/** Moves the deadlines after a step. */
export const keepTime = (timers: Timers, { servers }: Constants, outcome: Outcome): void => {
  const now = performance.now()
  if (outcome.effects.some(({ _tag }) => _tag === 'ResetElectionTimer')) {
    timers.election = nextElection(timers.timeout) // Duty 4: when the core says so.
    timers.leaderContact = now + timers.timeout
  }
  for (const label of outcome.labels)
    switch (label.action) {
      case 'TransferLeadership':
        timers.transfer = now + 2 * timers.timeout
        break
      case 'BecomeLeader':
      case 'ChangeConfiguration':
        for (const id of servers) timers.answers.set(id, now)
        break
      case 'HandleAppendEntriesResponse':
      case 'HandleInstallSnapshotResponse':
        if (label.m.term === outcome.server.currentTerm) timers.answers.set(label.m.source, now)
        break
      default:
    }
}

/** The timeouts that have elapsed at a tick. The core ignores those that do not concern it. */
export const elapsed = (timers: Timers, constants: Constants, server: Server): readonly Event[] => {
  const now = performance.now()
  const contact = quorumContact(constants, server, timers.answers, now)
  // Duty 4: these deadlines, too.
  const deadlines = [
    ['LeaderContactTimeout', timers.leaderContact],
    ['ElectionTimeout', timers.election],
    ['QuorumContactTimeout', contact + 2 * timers.timeout],
    ['TransferTimeout', timers.transfer],
    ['HeartbeatTimeout', now],
  ] as const
  if (timers.election <= now) timers.election = nextElection(timers.timeout)
  return deadlines.filter(([, deadline]) => deadline <= now).map(([_tag]) => ({ _tag }))
}
