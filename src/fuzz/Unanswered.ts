/** Finds the requests that a recovery must see answered, if the adapter has the `answers` capability. */
import { isQuorum } from '../raft/Quorum.ts'
import type { ServerId } from '../raft/Scalars.ts'
import { withoutPadding } from './CommandPadding.ts'
import { connectedMembers, leaderOf, NO_OUTAGE, type Outage } from './Outage.ts'
import { compareLogs, type ScheduleView } from './Schedule.ts'

/** Describes a request that is waiting at a leader, or at a member that hears from it. */
export const findUnanswered = (view: ScheduleView, outage: Outage, leader: ServerId) => {
  const { currentTerm, end } = view.statusOf(leader)
  // Until a leader has an entry from its term, only a command lets it commit (§5.4.2).
  if (view.waitingAt === undefined || end[0] !== currentTerm) return undefined
  for (const server of [leader, ...connectedMembers(view, outage, leader)]) {
    // A new leader may hold its reads until the previous lease has expired, and a recovery lets no lease expire.
    const request = view
      .waitingAt(server)
      .find(({ kind }) => kind !== 'read' || !view.options.LeaseRead)
    if (request === undefined) continue
    const { kind, name, since } = request
    const why = `${server} never answers the ${kind} ${withoutPadding(name)}, which arrived on line ${since.line}`
    return { symptom: 'unanswered', why } as const
  }
  return undefined
}

/**
 * Returns a first phase for a leader whose log a quorum has, if one of those servers has a waiting request. The next phase
 * deposes that leader, which would answer the request. The other servers are down, so that their logs still differ then.
 */
export const withoutLaggards = (view: ScheduleView): Outage | undefined => {
  const leader = leaderOf(view, NO_OUTAGE)
  if (leader === undefined) return undefined
  const outage = { down: view.servers.filter((j) => compareLogs(view, j, leader) !== 0), cut: [] }
  const hasQuorum = isQuorum(
    view.statusOf(leader).configuration,
    connectedMembers(view, outage, leader),
  )
  return hasQuorum && findUnanswered(view, outage, leader) ? outage : undefined
}
