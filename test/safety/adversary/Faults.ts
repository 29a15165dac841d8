/** The ways in which the adversary breaks each safety rule. */
import { READ_RULES, type SafetyRule } from '../../../src/safety/Rules.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import type { OracleRule } from './Clients.ts'
import { type AdversaryRun, type AdversaryTrace, runAdversary } from './runAdversary.ts'
import { type AdversaryBug, faultySwitches } from './Switches.ts'
import { thin } from './thin.ts'
import { monitorTrace } from './Verdicts.ts'

const SPANS = ['restart', 'reelection', 'other'] as const

/** Bugs, each with a seed for which it breaks the rule. */
type Seeds = Readonly<Partial<Record<AdversaryBug, number>>>

/**
 * The bugs that break each rule across a restart, across a reelection, and in any other way. Choose
 * a seed by the oracle's result alone, and never because the monitor detects the bug with it.
 */
const WAYS: Readonly<Record<OracleRule, Record<(typeof SPANS)[number], Seeds>>> = {
  StateMachineSafety: {
    restart: { commitOnRestart: 0 },
    reelection: { commitBeyondRequest: 0 },
    other: { commitWithoutQuorum: 6 },
  },
  LeaderCompleteness: {
    restart: { loseLastEntry: 8 },
    reelection: { voteForAnyLog: 0 },
    other: { overlapChanges: 2, ignoreOldVoters: 6, commitEarlierTerm: 16 },
  },
  ElectionSafety: {
    restart: { leadAfterSelfVote: 54 },
    reelection: { countStaleVotes: 214 },
    other: { voteTwice: 6 },
  },
  LogMatching: {
    restart: { stayLeader: 8, corruptLastEntry: 0 },
    reelection: { ignorePrevLogTerm: 0 },
    other: { keepConflictingEntries: 6 },
  },
  LeaderAppendOnly: {
    restart: { stayLeader: 8 },
    reelection: { truncateWhenRejected: 10 },
    other: { withdrawSlowEntry: 0 },
  },
  StateMachineDigest: {
    restart: { replayOntoOldState: 0 },
    reelection: { applyWithCurrentTerm: 4 },
    other: { skipBatchedEntries: 0, ignoreMissingChunk: 0 },
  },
  ReadFreshness: {
    restart: { readDuringReplay: 4 },
    reelection: { readWithoutQuorum: 276, keepLease: 184 },
    other: { readLocally: 0, readBeforeApply: 3 },
  },
  SucceededCommandCommitted: {
    restart: { succeedOnRestart: 0 },
    reelection: { succeedByIndex: 0, succeedOnMajority: 10 },
    other: { succeedOnAppend: 0 },
  },
  FailedCommandNotCommitted: {
    restart: { failOnRestart: 0 },
    reelection: { failOnStepDown: 0, failWhenReplaced: 46 },
    other: { failInSnapshot: 22 },
  },
  TermMonotonicity: {
    restart: { forgetTerm: 0 },
    reelection: { followStaleLeader: 0 },
    other: { revertTermWhenDenied: 0 },
  },
  SingleVote: {
    restart: { forgetVote: 4 },
    reelection: { clearVoteOnHeartbeat: 106 },
    other: { voteTwice: 2 },
  },
  VoteRetention: {
    restart: { forgetVote: 0 },
    reelection: { clearVoteOnHeartbeat: 6 },
    other: { clearVoteOnDenial: 0 },
  },
  ElectionRestriction: {
    restart: { ignoreRecoveredLog: 0 },
    reelection: { compareLogsByLength: 0 },
    other: { voteForAnyLog: 0 },
  },
  CandidateLogClaim: {
    restart: { claimLostEntries: 4 },
    reelection: { claimCurrentTerm: 0 },
    other: { claimNextIndex: 0 },
  },
  ElectionQuorum: {
    restart: { leadAfterSelfVote: 8 },
    reelection: { countStaleVotes: 14 },
    other: { countPreVotesAsVotes: 4 },
  },
  AcknowledgedEntriesHeld: {
    restart: { acknowledgeLostEntries: 4 },
    reelection: { acknowledgeWholeLog: 0, keepMatchIndex: 221 },
    other: { acknowledgeFirstChunk: 6, acceptAnyHeartbeat: 0, countRejections: 19 },
  },
  AcknowledgedEntriesDurable: {
    restart: { keepSyncedAfterRestart: 4 },
    reelection: { keepSyncedAfterTruncation: 8 },
    other: { acknowledgeBeforeWrite: 0 },
  },
  AcknowledgedEntriesKept: {
    restart: { loseLastEntry: 4 },
    reelection: { truncateInNewTerm: 6 },
    other: { alwaysTruncate: 4, compactWholeLog: 0 },
  },
  CommitQuorum: {
    restart: { commitOnRestart: 4 },
    reelection: { commitOnElection: 0 },
    other: {
      commitWithoutQuorum: 0,
      countOwnPendingWrites: 6,
      snapshotUncommitted: 0,
      ignoreOldVoters: 7,
    },
  },
  CommitOwnTerm: {
    restart: { adoptRecoveredEntries: 0 },
    reelection: { commitEarlierTerm: 0, commitOnElection: 0 },
    other: { checkTermOfLastEntry: 8 },
  },
  ApplyOrder: {
    restart: { reloadSnapshotLate: 8 },
    reelection: { replayOnElection: 0 },
    other: { rewindToLeaderCommit: 0, clearStateOnChunk: 17 },
  },
  ReadAfterOwnCommit: {
    restart: { adoptRecoveredEntries: 9 },
    reelection: { readBeforeOwnCommit: 0 },
    other: { leaseFromElection: 0 },
  },
  QuorumOverlap: {
    restart: { ignoreRecoveredChanges: 17 },
    reelection: { ignoreInheritedChanges: 25 },
    other: { skipJointConfiguration: 2 },
  },
  OneChangeAtATime: {
    restart: { ignoreRecoveredChanges: 93 },
    reelection: { ignoreInheritedChanges: 29 },
    other: { overlapChanges: 2, leaveJointEarly: 0 },
  },
  ChangeAfterOwnCommit: {
    restart: { adoptRecoveredEntries: 161 },
    reelection: { changeBeforeOwnCommit: 16 },
    other: { checkTermOfLastEntry: 1 },
  },
  SnapshotConfiguration: {
    restart: { ignoreRecoveredChanges: 31 },
    reelection: { ignoreInheritedChanges: 31 },
    other: { snapshotLatestVoters: 2, installWithoutVoters: 6 },
  },
}

export const FAULTS = Object.entries(WAYS).flatMap(([rule, ways]) =>
  SPANS.flatMap((span) =>
    Object.entries(ways[span]).map(([bug, seed]) => ({
      rule: rule as SafetyRule,
      span,
      bug: bug as AdversaryBug,
      seed,
    })),
  ),
)

/** Runs a bug until it breaks a rule that satisfies `stopsAt`, so that no later step reveals it. */
export const faultyRun = (
  bug: AdversaryBug,
  seed: number,
  stopsAt: (rule: SafetyRule) => boolean,
): AdversaryRun => runAdversary(seed, faultySwitches(bug, seed), 300, stopsAt)

/**
 * Returns the rules that a thinned trace cannot be expected to settle. Without a served read, a result
 * or a leader's wrong matchIndex, it can be the full trace of a correct run.
 */
const hiddenRules = (run: AdversaryRun, trace: AdversaryTrace): readonly SafetyRule[] => {
  const omits = (items: (line: TraceLine) => readonly unknown[]): boolean =>
    trace.lines.flatMap(items).length < run.lines.flatMap(items).length
  const miscounts =
    run.switches.includes('countRejections') || run.switches.includes('keepMatchIndex')
  return [
    ...(omits(({ reads }) => reads?.served ?? []) ? READ_RULES : []),
    ...(omits(({ results }) => results?.succeeded ?? [])
      ? (['SucceededCommandCommitted'] as const)
      : []),
    ...(omits(({ results }) => results?.failed ?? [])
      ? (['FailedCommandNotCommitted'] as const)
      : []),
    ...(miscounts && omits(({ state }) => Object.keys(state?.matchIndex ?? {}))
      ? (['AcknowledgedEntriesHeld'] as const)
      : []),
  ]
}

/**
 * Describes each full or thinned trace of a run that passes although a broken rule is reported as
 * checked. Skips traces that are cut short, because they may end before the bug occurs.
 */
export const falseAssurancesOf = (
  run: AdversaryRun,
  seed: number,
  thinnings: number,
): readonly string[] => {
  const describe = (name: string, trace: AdversaryTrace) => {
    const { safety, rules } = monitorTrace(trace)
    const hidden = hiddenRules(run, trace)
    return [...run.broken.keys()]
      .filter((rule) => !hidden.includes(rule))
      .filter((rule) => safety === 'no violation found' && rules[rule].status === 'checked')
      .map((rule) => `seed ${seed}, ${name}: ${rule}`)
  }
  const thinned = Array.from({ length: thinnings }, (_, k) => 100 * seed + k).flatMap((each) => {
    const trace = thin(run, each)
    return trace.cut ? [] : describe(`thinning ${each}`, trace)
  })
  return [...describe('full trace', run), ...thinned]
}
