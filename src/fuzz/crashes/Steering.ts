/**
 * Steers a cluster toward an outcome, such as "s2 leads", with inputs that the specification enables.
 * Each function gives up after a few attempts, because a faulty server may never get there.
 */
import type { ServerId } from '../../raft/Scalars.ts'
import type { AdapterEnvelope, AdapterInput } from '../../trace/Adapter.ts'
import { finishStep, sendHeartbeats } from '../Recovery.ts'
import {
  compareLogs,
  electionAction,
  handlerOf,
  type Inputs,
  isLeader,
  mayRequest,
  reportedState,
  type ScheduleView,
} from '../Schedule.ts'

/** A candidate's first elections may only teach it the current term. */
const MAX_ELECTIONS = 3
/** A leader may lower nextIndex by only one entry per heartbeat. */
const MAX_HEARTBEATS = 12
/** Ends an exchange in which the servers never stop sending. */
const MAX_DELIVERIES = 40

/** Gives the first of the inputs that is enabled, and has the server finish its step. */
export function* offer(view: ScheduleView, ...choices: readonly AdapterInput[]): Inputs {
  const input = choices.find((each) => mayRequest(view, each))
  if (input === undefined) return
  const { role } = view.statusOf(input.server)
  yield input
  yield* finishStep(view, input.server, role)
}

export function* deliver(view: ScheduleView, envelope: AdapterEnvelope): Inputs {
  const handler = handlerOf(envelope)
  view.network.remove(envelope)
  yield* offer(view, { ...handler, action: 'UpdateTerm' })
  yield* offer(view, handler)
}

export const dropMessages = ({ network }: ScheduleView): void => {
  network.inFlight().forEach(network.remove)
}

/** Delivers the messages among a group of servers in order, until `isDone` holds or none are left. */
function* exchange(view: ScheduleView, group: readonly ServerId[], isDone: () => boolean): Inputs {
  for (let k = 0; k < MAX_DELIVERIES && !isDone(); k++) {
    const next = view.network
      .inFlight()
      .find(({ message: { source = '', dest } }) => group.includes(source) && group.includes(dest))
    if (next === undefined) return
    yield* deliver(view, next)
  }
}

/** Has a group elect one of its servers, unless that server already leads the group's latest term. */
export function* elect(view: ScheduleView, server: ServerId, group: readonly ServerId[]): Inputs {
  const termOf = (id: ServerId) => view.statusOf(id).currentTerm
  if (isLeader(view, server) && group.every((id) => termOf(id) <= termOf(server))) return
  const isSticky = view.options.PreVote || view.options.CheckQuorum
  // With leases, a restarted server assumes that it has a leader.
  const fallback = view.options.LeaseRead ? electionAction(view) : 'Restart'
  for (const id of group) {
    if (isLeader(view, id) && (isSticky || id === server))
      yield* offer(
        view,
        { server: id, action: 'QuorumContactLapsed' },
        { server: id, action: 'Restart' },
      )
    if (view.statusOf(id).heardFromLeader)
      yield* offer(
        view,
        { server: id, action: 'LeaderContactLapsed' },
        { server: id, action: fallback },
      )
  }
  for (let k = 0; k < MAX_ELECTIONS && !isLeader(view, server); k++) {
    dropMessages(view)
    yield* offer(view, { server, action: electionAction(view) })
    yield* exchange(view, group, () => isLeader(view, server))
  }
}

/** Gives a leader commands that are unique within the run. */
export function* propose(view: ScheduleView, server: ServerId, count = 1): Inputs {
  for (let k = 0; k < count; k++)
    yield* offer(view, { server, action: 'ClientRequest', args: { v: `c${view.nextLine()}` } })
}

/** Lets a leader replicate to a group until `isDone` holds. Returns false if it never does. */
export function* replicateUntil(
  view: ScheduleView,
  leader: ServerId,
  group: readonly ServerId[],
  isDone: () => boolean,
): Inputs<boolean> {
  yield* exchange(view, group, isDone)
  for (let k = 0; k < MAX_HEARTBEATS && !isDone() && isLeader(view, leader); k++) {
    yield* sendHeartbeats(view, leader)
    yield* exchange(view, group, isDone)
  }
  return isDone()
}

/** Replicates a leader's log to a group, until `server` has committed all of it. Returns false if it never does. */
export const commitOn = (
  view: ScheduleView,
  leader: ServerId,
  group: readonly ServerId[],
  server = leader,
): Inputs<boolean> =>
  replicateUntil(
    view,
    leader,
    group,
    () =>
      compareLogs(view, server, leader) === 0 &&
      (reportedState(view, server).commitIndex ?? Infinity) >= view.statusOf(leader).end[1],
  )
