/** Decides whether the results of `fuzz` show enough to pass. */
import type { Verdict } from '../check/Verdict.ts'
import type { FuzzResults, ReplayGap, ReplayTally } from './Campaign.ts'
import { findUntestedWrites } from './crashes/Coverage.ts'
import { findUnseenServices } from './Evidence.ts'
import { findLabUncertainty } from './Lab.ts'
import { findMissingParts, findStageUncertainty } from './StageGaps.ts'

export const TOO_LITTLE =
  'the responses show too little; report currentTerm, role, commitIndex, lastApplied and the log in "state"'

/** Without a role or a commitIndex, a recovery cannot tell a stuck cluster from a working one. */
export const UNSEEN_RECOVERY =
  'the responses do not show that the cluster recovers; check that every "state" has currentTerm, role, commitIndex and the log'

export const describeReplayGap = ({ file, line, why }: ReplayGap): string =>
  `${file}${line === undefined ? '' : `:${line}`}: ${why}`

/** The largest share of runs in which the conformance search may stop early without affecting the verdict. */
const MAX_STOPPED_SHARE = 0.1

/** Returns the reason why a replay did not test its traces, if it did not. */
const findUnfollowed = ({ gaps }: ReplayTally, hasFollowedGenerated = true): string | undefined => {
  const gap = gaps.find(({ cause }) => cause === undefined)
  if (gap !== undefined) return describeReplayGap(gap)
  return hasFollowedGenerated ? undefined : 'no generated trace was followed to the end'
}

/**
 * Returns the reason why snapshots that were made on demand are untested, if they are. Even with every digest,
 * a few runs leave one unverified, as when a second snapshot replaces it before another server reaches its index.
 */
const findUnverified = ({ totals, reported, omitted = [] }: FuzzResults): string | undefined => {
  const hasDigests = reported.digest === true && !omitted.includes('digest')
  return totals.unverified > (hasDigests ? MAX_STOPPED_SHARE * totals.runs : 0)
    ? `no pair of digests verified a snapshot that was made on demand in ${totals.unverified} of the runs; report "digest" and "state.lastApplied" after every step`
    : undefined
}

/** Returns the reason why the phases or the replay could not run their tests, if they could not. */
const findUntested = (results: FuzzResults): string | undefined => {
  const { totals, gallery = [], crashes, search, replay } = results
  if (replay !== undefined) return findUnfollowed(replay, results.hasFollowedGenerated)
  if (search === undefined && crashes !== undefined) return findUntestedWrites(results)
  if (search === undefined)
    return gallery.every(({ verdict }) => verdict === 'not tested')
      ? 'no test could run'
      : undefined
  if (totals.runs === 0) return 'the adapter refused every cluster'
  if (totals.stopped > MAX_STOPPED_SHARE * totals.runs)
    return `the conformance search stopped early in ${totals.stopped} of ${totals.runs} runs: ${totals.stopReason ?? ''}`
  return (
    findStageUncertainty(results) ?? (2 * totals.monitored < totals.runs ? TOO_LITTLE : undefined)
  )
}

/** Returns the reason why the results show too little to pass, or undefined if they show enough. */
export const findInconclusiveness = (results: FuzzResults): string | undefined => {
  const { evidence, totals, stage, replayStage, search, hasFollowedGenerated } = results
  // A service that has worked once can still get stuck after a fault, which only a recovery shows.
  const needsRecoveries = search !== undefined || hasFollowedGenerated !== undefined
  const why =
    findUntested(results) ??
    findUnverified(results) ??
    findUnseenServices(evidence, (stage ?? replayStage) !== undefined)[0] ??
    (needsRecoveries && 2 * totals.recovered < totals.runs ? UNSEEN_RECOVERY : undefined)
  return results.lab === undefined ? why : findLabUncertainty(results.lab, why)
}

export const fuzzVerdict = (results: FuzzResults): Verdict => {
  if (results.findings.length > 0 || findMissingParts(results).length > 0) return 'failed'
  return findInconclusiveness(results) === undefined ? 'passed' : 'inconclusive'
}
