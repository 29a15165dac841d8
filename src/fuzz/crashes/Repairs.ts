/**
 * The runs in which a leader repairs a follower's log. They supply the writing steps that the gallery
 * lacks, by combining each state of the log with each way to repair it.
 */
import type { ServerId } from '../../raft/Scalars.ts'
import { serverIds } from '../../sim/Config.ts'
import type { AdapterEnvelope } from '../../trace/Adapter.ts'
import type { RunPlan } from '../AdapterRun.ts'
import { sendHeartbeats } from '../Recovery.ts'
import { type Inputs, reportedState, type ScheduleView } from '../Schedule.ts'
import type { SupportedClusters } from '../search/Plans.ts'
import { type FuzzStage, includesStage, STAGE_OPTIONS } from '../Stages.ts'
import {
  commitOn,
  deliver,
  dropMessages,
  elect,
  offer,
  propose,
  replicateUntil,
} from './Steering.ts'

const FOLLOWER = 's1'
const LEADER = 's2'
/** The servers that keep working without the follower. A fifth server hears nothing. */
const MAJORITY = ['s2', 's3', 's4']
const FIRST_TERM = [FOLLOWER, LEADER, 's3']

interface Repair {
  /** A `matching` log has the snapshot's last entry, and an `applied` log is also applied beyond it. */
  readonly log: 'short' | 'matching' | 'applied' | 'conflicting'
  readonly by: 'entries' | 'snapshot'
  /** True if the follower has a snapshot of its own, hears of the leader early, and the members change. */
  readonly hasHistory: boolean
  /** The number of commands in the leader's snapshot that the follower has not acknowledged. */
  readonly lag: number
}

const hasLastEntry = (log: Repair['log']): boolean => log === 'matching' || log === 'applied'

/** Asks a leader to add a voter or to remove one, in whichever way its options allow. */
function* toggleVoter(view: ScheduleView, server: ServerId, j: ServerId): Inputs {
  if (!view.servers.includes(j)) return
  const { voters } = view.statusOf(server).configuration
  const newVoters = view.servers.filter((id) => voters.includes(id) !== (id === j))
  const action = voters.includes(j) ? 'RemoveServer' : 'AddServer'
  yield* offer(
    view,
    { server, action, args: { j } },
    { server, action: 'ChangeConfiguration', args: { newVoters } },
  )
}

/** Has the future follower lead the first term. It ends the term with any entries that are to conflict. */
function* playFirstTerm(view: ScheduleView, { log, hasHistory, lag }: Repair): Inputs {
  if (!hasHistory && log !== 'conflicting') return
  const group =
    view.statusOf(FOLLOWER).configuration.voters.length > 3 ? FIRST_TERM : [FOLLOWER, LEADER]
  yield* elect(view, FOLLOWER, group)
  if (hasHistory) {
    yield* propose(view, FOLLOWER)
    yield* commitOn(view, FOLLOWER, group)
    yield* offer(view, { server: FOLLOWER, action: 'TakeSnapshot' })
    // A crash loses this entry if the follower discards its log before it saves the leader's snapshot.
    yield* propose(view, FOLLOWER)
    yield* commitOn(view, FOLLOWER, group)
  }
  if (log !== 'conflicting') return
  if (hasHistory) yield* toggleVoter(view, FOLLOWER, 's3')
  // The conflicting entries must reach beyond the leader's snapshot.
  yield* propose(view, FOLLOWER, lag + 3)
}

const toFollower = ({ network }: ScheduleView) =>
  network.inFlight().filter(({ message }) => message.dest === FOLLOWER)

/**
 * Loses the entries that are in flight to the follower, which then rejects two requests of a pipelining
 * leader. The first rejection makes the leader send the entries again. Returns the second one. If it
 * arrives after compaction, the leader lowers nextIndex and sends a snapshot, even on an ordered link.
 */
function* provokeRejections(view: ScheduleView): Inputs<readonly AdapterEnvelope[]> {
  const { network } = view
  toFollower(view).forEach(network.remove)
  yield* sendHeartbeats(view, LEADER)
  yield* sendHeartbeats(view, LEADER)
  for (const request of toFollower(view)) yield* deliver(view, request)
  const [first, ...later] = network
    .inFlight()
    .filter(({ message }) => message.source === FOLLOWER && message.success === false)
  if (first !== undefined) yield* deliver(view, first)
  yield* sendHeartbeats(view, LEADER)
  return later
}

/**
 * Delays a leader's entries until the leader has sent a snapshot instead. The follower then has the
 * snapshot's last entry and a later one.
 */
function* overtakeEntries(view: ScheduleView, { log, hasHistory, lag }: Repair): Inputs {
  const { network } = view
  yield* propose(view, LEADER, lag)
  yield* sendHeartbeats(view, LEADER)
  const [, covered] = view.statusOf(LEADER).end
  if (hasHistory) yield* toggleVoter(view, LEADER, 's4')
  yield* propose(view, LEADER)
  yield* sendHeartbeats(view, LEADER)
  const laterRejections = network.isOrdered ? yield* provokeRejections(view) : []
  const delayed = toFollower(view).filter(({ message }) => (message.entries?.length ?? 0) > 0)
  yield* replicateUntil(
    view,
    LEADER,
    MAJORITY,
    () => (reportedState(view, LEADER).commitIndex ?? 0) >= covered,
  )
  yield* offer(view, { server: LEADER, action: 'TakeSnapshot' })
  const snapshots = () =>
    toFollower(view).filter(({ message }) => message.type === 'InstallSnapshotRequest')
  if (!network.isOrdered) dropMessages(view)
  for (const rejection of laterRejections) yield* deliver(view, rejection)
  yield* sendHeartbeats(view, LEADER)
  yield* replicateUntil(view, LEADER, [LEADER, FOLLOWER], () => snapshots().length > 0)
  for (const envelope of delayed)
    if (!network.isOrdered || toFollower(view).includes(envelope)) yield* deliver(view, envelope)
  const chunks = snapshots()
  if (log === 'applied' && !network.isOrdered) {
    chunks.forEach(network.remove)
    yield* commitOn(view, LEADER, [FOLLOWER, ...MAJORITY], FOLLOWER)
  }
  // If the leader saw an acknowledgment of the entries, it would not send the remaining chunks.
  network
    .inFlight()
    .filter(({ message }) => message.source === FOLLOWER)
    .forEach(network.remove)
  for (const chunk of chunks) yield* deliver(view, chunk)
}

function* play(view: ScheduleView, repair: Repair): Inputs<number> {
  const { log, by, hasHistory, lag } = repair
  yield* playFirstTerm(view, repair)
  const voters = view.servers.filter(
    (id) => MAJORITY.includes(id) || (hasHistory && id === FOLLOWER),
  )
  yield* elect(view, LEADER, voters)
  if (hasLastEntry(log)) {
    if (hasHistory) {
      yield* propose(view, LEADER)
      yield* commitOn(view, LEADER, [FOLLOWER, ...MAJORITY], FOLLOWER)
    }
    yield* overtakeEntries(view, repair)
  } else {
    yield* propose(view, LEADER, lag)
    yield* commitOn(view, LEADER, MAJORITY)
    if (hasHistory) yield* toggleVoter(view, LEADER, 's4')
    yield* commitOn(view, LEADER, MAJORITY)
    if (by === 'snapshot') yield* offer(view, { server: LEADER, action: 'TakeSnapshot' })
    dropMessages(view)
  }
  yield* replicateUntil(
    view,
    LEADER,
    [LEADER, FOLLOWER],
    () =>
      (reportedState(view, FOLLOWER).commitIndex ?? 0) >=
      (reportedState(view, LEADER).commitIndex ?? 0),
  )
  yield* offer(view, { server: FOLLOWER, action: 'TakeSnapshot' })
  return 0
}

const REPAIRS = (['short', 'matching', 'applied', 'conflicting'] as const).flatMap((log) =>
  (['entries', 'snapshot'] as const)
    .filter((by) => by === 'snapshot' || !hasLastEntry(log))
    .flatMap((by) => [false, true].map((hasHistory) => ({ log, by, hasHistory }))),
)

/** Returns the plans for the repairs that an adapter and a stage allow. */
export const repairPlans = (
  { sizes, features, required }: SupportedClusters,
  stage: FuzzStage | undefined,
  lag: number,
): readonly RunPlan[] => {
  const optionOf = (each: FuzzStage) => {
    const wanted = includesStage(stage, each) ? (STAGE_OPTIONS[each] ?? []) : []
    return [...required, ...features.keys()].filter((option) => wanted.includes(option)).slice(0, 1)
  }
  const [compaction, membership] = [optionOf('compaction'), optionOf('membership')]
  const options = [...new Set([...required, ...compaction, ...membership])]
  const clusterFor = ({ log, by, hasHistory }: Omit<Repair, 'lag'>) => {
    const withSpare = sizes.find((size) => size > 3)
    if (hasHistory && membership.length > 0 && withSpare !== undefined) {
      // If s4 joined after the snapshot's last entry, that entry could not commit without the later ones.
      const initialVoters = serverIds(hasLastEntry(log) ? 4 : 3)
      return { servers: serverIds(withSpare), initialVoters, options }
    }
    // With five servers, one still needs the snapshot after the follower has installed it.
    const passesSnapshotOn =
      log === 'short' && by === 'snapshot' && !hasHistory && sizes.includes(5)
    return { servers: serverIds(passesSnapshotOn || !sizes.includes(3) ? 5 : 3), options }
  }
  return REPAIRS.filter(({ by }) => by === 'entries' || compaction.length > 0).map((repair) => ({
    cluster: clusterFor(repair),
    schedule: (view) => play(view, { ...repair, lag }),
    mode: 'schedule',
    stage,
  }))
}
