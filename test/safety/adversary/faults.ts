/** The safety rule that each of the adversary's bugs breaks. */
import type { SafetyRule } from '../../../src/safety/Rules.ts'
import { runAdversary } from './runAdversary.ts'
import { type AdversaryBug, faultySwitches } from './Switches.ts'
import { thin } from './thin.ts'
import { monitorTrace } from './verdicts.ts'

interface BugSymptoms {
  /** A seed with which the bug causes damage. */
  readonly seed: number
  /** A rule that the monitor must report for the full trace of that seed. */
  readonly reported: SafetyRule
  /** The rule that the bug breaks, if `reported` is only a consequence. */
  readonly broken?: SafetyRule
}

const SYMPTOMS: Readonly<Record<AdversaryBug, BugSymptoms>> = {
  voteTwice: { seed: 5, reported: 'SingleVote' },
  forgetVote: { seed: 2688, reported: 'VoteRetention' },
  voteForAnyLog: { seed: 1, reported: 'ElectionRestriction' },
  compareLogsByLength: { seed: 1, reported: 'ElectionRestriction' },
  countStaleVotes: { seed: 42, reported: 'ElectionQuorum' },
  countPreVotesAsVotes: { seed: 20, reported: 'ElectionQuorum' },
  loseLastEntry: { seed: 3, reported: 'AcknowledgedEntriesKept' },
  commitWithoutQuorum: { seed: 0, reported: 'CommitQuorum' },
  commitEarlierTerm: { seed: 16, reported: 'CommitOwnTerm' },
  ignorePrevLogTerm: { seed: 0, reported: 'LogMatching' },
  keepConflictingEntries: { seed: 5, reported: 'LogMatching' },
  alwaysTruncate: { seed: 6, reported: 'AcknowledgedEntriesKept' },
  acknowledgeWholeLog: { seed: 6, reported: 'AcknowledgedEntriesHeld' },
  commitBeyondRequest: { seed: 32, reported: 'StateMachineSafety' },
  snapshotUncommitted: { seed: 0, reported: 'CommitQuorum' },
  overlapChanges: { seed: 2, reported: 'LeaderCompleteness', broken: 'OneChangeAtATime' },
  skipJointConfiguration: { seed: 1, reported: 'QuorumOverlap' },
  ignoreOldVoters: { seed: 6, reported: 'LeaderCompleteness', broken: 'CommitQuorum' },
  readWithoutQuorum: { seed: 8, reported: 'ReadFreshness' },
  readBeforeOwnCommit: { seed: 0, reported: 'ReadAfterOwnCommit' },
}

export const FAULTS = Object.entries(SYMPTOMS) as readonly (readonly [AdversaryBug, BugSymptoms])[]

export const faultyRun = (bug: AdversaryBug, seed: number) =>
  runAdversary(seed, faultySwitches(bug), 300)

/**
 * Describes each thinned trace of a damaged run that passes although the broken rule is reported as
 * checked. Skips traces that are cut short, because they may end before the bug occurs.
 */
export const falseAssurancesOf = (
  bug: AdversaryBug,
  seed: number,
  thinnings: number,
): readonly string[] => {
  const { reported, broken = reported } = SYMPTOMS[bug]
  const run = faultyRun(bug, seed)
  return Array.from({ length: thinnings }, (_, k) => 100 * seed + k).flatMap((thinning) => {
    const trace = thin(run, thinning)
    if (trace.cut) return []
    const { safety, rules } = monitorTrace(trace)
    return safety === 'no violation found' && rules[broken].status === 'checked'
      ? [`${bug}, seed ${seed}, thinning ${thinning}: ${broken}`]
      : []
  })
}
