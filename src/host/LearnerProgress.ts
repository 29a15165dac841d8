/**
 * Tells a slow learner from one that responds but will never catch up (dissertation, Figure 4.1). For
 * example, a server with an older build may answer every heartbeat and drop a command that it cannot decode.
 */
import { mustWait } from '../raft/Policy.ts'
import type { Index, ServerId } from '../raft/Scalars.ts'
import { ofPeer } from '../raft/Server.ts'
import type { HostSettings } from './HostSettings.ts'
import type { HostStep } from './HostStep.ts'

/** The leader's record of a learner that is catching up. It starts over whenever the learner gains entries. */
export interface LearnerProgress {
  /** The time of its last response that counted, but no earlier than the start of the record. */
  readonly respondedAtMs: number
  /** How long it has kept responding since it last made progress. */
  readonly stalledMs: number
  /** The lowest prevLogIndex that the leader has tried in its search for the end of their common log. */
  readonly lowestProbe: Index
  /** The number of snapshot transfers whose first chunk it has acknowledged. */
  readonly transfers: number
  /** The most chunks that it has acknowledged in any of them. */
  readonly mostChunks: number
}

/** Any later transfer must get further than these, or one that keeps starting over would seem to progress forever. */
const MAX_TRANSFERS = 10

/** Returns the record of a learner that starts to catch up. */
export const startProgress = (nowMs: number): LearnerProgress => ({
  respondedAtMs: nowMs,
  stalledMs: 0,
  lowestProbe: Infinity,
  transfers: 0,
  mostChunks: 0,
})

const probesIn = ({ effects }: HostStep, j: ServerId): readonly Index[] =>
  effects
    .flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : []))
    .flatMap((m) => (m.type === 'AppendEntriesRequest' && m.dest === j ? [m.prevLogIndex] : []))

/** Returns the record of learner `j` after a leader's step, given the time of its last response. */
export const progressAfter = (
  { constants, heartbeatMs }: HostSettings,
  last: LearnerProgress,
  step: HostStep,
  j: ServerId,
  lastResponseMs: number,
): LearnerProgress => {
  const [was, is] = [step.before.role, step.after.role]
  if (was._tag !== 'Leader' || is._tag !== 'Leader') return last
  const respondedAtMs = Math.max(lastResponseMs, last.respondedAtMs)
  if (ofPeer(is.matchIndex, j) > ofPeer(was.matchIndex, j)) return startProgress(respondedAtMs)
  const chunks = ofPeer(is.snapshotOffset, j)
  if (last.transfers > MAX_TRANSFERS && chunks <= last.mostChunks) return last
  const lowestProbe = Math.min(last.lowestProbe, ...probesIn(step, j))
  const gainedChunks = chunks > ofPeer(was.snapshotOffset, j)
  const hasAdvanced = gainedChunks || lowestProbe < last.lowestProbe
  const waitsForLeader =
    ofPeer(is.matchIndex, j) === step.after.log.length || mustWait(constants, step.after, j)
  // A long gap between responses counts as one heartbeat interval. On a slow link, resent copies of a
  // large request can delay new data for minutes.
  const elapsedMs = Math.min(respondedAtMs - last.respondedAtMs, heartbeatMs)
  const startedTransfer = gainedChunks && ofPeer(was.snapshotOffset, j) === 0
  return {
    respondedAtMs,
    stalledMs: hasAdvanced || waitsForLeader ? 0 : last.stalledMs + elapsedMs,
    lowestProbe,
    transfers: startedTransfer ? last.transfers + 1 : last.transfers,
    mostChunks: Math.max(last.mostChunks, chunks),
  }
}

/** Returns true if the leader should give up on a learner. */
export const hasStalled = (
  { respondedAtMs, stalledMs }: LearnerProgress,
  limitMs: number,
  nowMs: number,
): boolean => Math.max(nowMs - respondedAtMs, stalledMs) > limitMs
