/**
 * Makes a server use what it has stored. A damaged disk often looks right after the first restart, and
 * shows only when the server appends to it, reads it again, or sends its contents to another server.
 */
import { isVoter, membersOf } from '../../raft/Configuration.ts'
import { isQuorum } from '../../raft/Quorum.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import { finishStep } from '../Recovery.ts'
import {
  compareLogs,
  type Inputs,
  isLeader,
  isRequestable,
  type ScheduleView,
} from '../Schedule.ts'
import { commitOn, dropMessages, elect, offer, propose } from './Steering.ts'

/** Returns the servers by their logs, best first. A leader comes before the servers with the same log. */
const bestFirst = (view: ScheduleView): readonly ServerId[] =>
  view.servers.toSorted(
    (a, b) => compareLogs(view, b, a) || Number(isLeader(view, b)) - Number(isLeader(view, a)),
  )

/** Splits a leader's members into a bare quorum that includes `server`, and the others, which lag the most. */
const splitMembers = (view: ScheduleView, leader: ServerId, server: ServerId) => {
  const { configuration } = view.statusOf(leader)
  const quorum = [...new Set([leader, server])]
  const others: ServerId[] = []
  for (const id of bestFirst(view))
    if (quorum.includes(id) || !membersOf(configuration).includes(id)) continue
    else if (isQuorum(configuration, quorum)) others.push(id)
    else quorum.push(id)
  return { quorum, others }
}

/** Has `leader` win an election if it must, and commit a command on `server`. Returns false if that fails. */
function* commitCommand(view: ScheduleView, leader: ServerId, server: ServerId): Inputs<boolean> {
  const { quorum } = splitMembers(view, leader, server)
  yield* elect(view, leader, quorum)
  if (!isLeader(view, leader)) return false
  dropMessages(view)
  yield* propose(view, leader)
  return yield* commitOn(view, leader, quorum, server)
}

/** Has a server lead, and bring another one up to date with its log and with a snapshot. */
function* lead(view: ScheduleView, server: ServerId): Inputs<boolean> {
  if (!(yield* commitCommand(view, server, server))) return false
  const lagging = splitMembers(view, server, server).others.at(-1)
  if (lagging === undefined) return true
  const catchUp = (): Inputs<boolean> => {
    dropMessages(view)
    return commitOn(view, server, [server, lagging], lagging)
  }
  if (!(yield* catchUp())) return false
  if (!isRequestable(view, 'TakeSnapshot')) return true
  yield* propose(view, server)
  yield* commitOn(
    view,
    server,
    view.servers.filter((id) => id !== lagging),
  )
  yield* offer(view, { server, action: 'TakeSnapshot' })
  return yield* catchUp()
}

/**
 * Has a server take more entries, apply them, restart, lead, and send its log and its snapshot to another
 * server. Returns false if the cluster did not get that far.
 *
 * @param restart when the server restarts. A restart before it leads would hide a mistake in its memory,
 *   and its next snapshot can hide one on its disk.
 */
export function* exercise(
  view: ScheduleView,
  server: ServerId,
  restart: 'before leading' | 'after leading',
): Inputs<boolean> {
  const votes = (id: ServerId): boolean => isVoter(view.statusOf(id).configuration, id)
  yield* finishStep(view, server, view.statusOf(server).role)
  const hasEntries = yield* commitCommand(view, bestFirst(view).find(votes) ?? server, server)
  if (restart === 'before leading') yield* offer(view, { server, action: 'Restart' })
  const hasLed = hasEntries && (!votes(server) || (yield* lead(view, server)))
  yield* offer(view, { server, action: 'Restart' })
  return hasLed
}
