/** Finds the membership changes and the leadership transfer that a leader does not finish. */
import type { ServerId } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { handoverAfter } from './Handover.ts'
import {
  configurationIn,
  currentVoters,
  type LeaderTerm,
  type LineSummary,
  logEndOf,
  type RunTraits,
} from './LeaderTerm.ts'
import { allVoters } from './Members.ts'
import { type ChangeStall, STALL_EXCHANGES, type UnfinishedWork } from './ProgressResult.ts'
import { recordReconfiguration } from './Reconfiguration.ts'
import { extend, lengthOf, type Wait } from './Waits.ts'

/** Counts a line against the leadership transfer and the membership changes that are in progress. */
export const recordUnfinished = (
  run: RunTraits,
  leader: LeaderTerm,
  line: TraceLine,
  { hasAppended, endsExchange }: LineSummary,
  at: TraceLocation,
): void => {
  const { id, followers, voters, learners, lastLogIndex, commitIndex = 0 } = leader
  const { state = {}, message } = line
  const isAlone = followers.size === 0
  const partner = endsExchange ? message?.source : isAlone ? id : undefined
  leader.handover = handoverAfter(leader.handover, line, hasAppended, at)
  if (leader.handover !== undefined) extend(leader.handover, partner, at)
  const hidesEntries = !run.logsChanges && !leader.showsLogEnd && !configurationIn(run, state)
  recordReconfiguration(leader.reconfiguration, line, {
    at,
    partner,
    voters,
    learners,
    isCurrent:
      !run.appliesLate && !hidesEntries && voters !== undefined && !!currentVoters(run, leader),
    hasAppended: hasAppended || (logEndOf(run, state) === undefined ? undefined : false),
    lastLogIndex,
    commitIndex,
    mayChange: commitIndex >= Math.max(lastLogIndex, leader.ownFrom) && !leader.handover,
    hasCaughtUp: (server) => (followers.get(server)?.match ?? -1) >= lastLogIndex,
  })
}

/** Returns the changes that the leader could make, because their new voters have caught up. */
export const changeStalls = ({
  id,
  term,
  voters,
  reconfiguration,
}: LeaderTerm): readonly ChangeStall[] =>
  [...reconfiguration.waiting.values()].flatMap(({ ready, servers }) => {
    if (ready === undefined) return []
    const { since, until } = ready
    const joining = servers.filter((server) => !allVoters(voters).includes(server))
    return [
      {
        kind: 'change-stalled',
        leader: id,
        term,
        joining,
        exchanges: lengthOf(ready),
        since,
        until,
      },
    ]
  })

const ifOverdue = (
  gap: UnfinishedWork['gap'],
  servers: readonly ServerId[],
  wait: Wait | undefined,
): readonly UnfinishedWork[] =>
  wait !== undefined && lengthOf(wait) >= STALL_EXCHANGES
    ? [{ gap, servers, since: wait.since }]
    : []

/** Returns the work that has been unfinished for as long as a stall would take, which may be intended. */
export const unfinishedWork = (leader: LeaderTerm): readonly UnfinishedWork[] => {
  const { reconfiguration, handover } = leader
  const { joint, waiting, outsiders } = reconfiguration
  const isRequested = (id: ServerId) =>
    [...waiting.values()].some(({ servers }) => servers.includes(id))
  return [
    ...ifOverdue('joint', joint?.voters.newVoters ?? [], joint?.committed),
    ...[...waiting.values()].flatMap((change) => ifOverdue('change', change.servers, change)),
    ...[...outsiders].flatMap(([id, wait]) =>
      isRequested(id) ? [] : ifOverdue('nonMember', [id], wait),
    ),
    ...ifOverdue(
      'leadershipTransfer',
      handover?.target === undefined ? [] : [handover.target],
      handover,
    ),
  ]
}
