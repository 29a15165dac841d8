/**
 * The sets of options that each need vectors of their own. Otherwise, the only vector for a bug in
 * membership changes could need joint consensus, and a Raft with single-server changes would skip it.
 */
import type { Options } from '../../src/raft/Constants.ts'

type OptionSet = readonly (keyof Options)[]

export const COMMON_SETS: readonly OptionSet[] = [
  [],
  ['Compaction'],
  ['SingleServerChanges'],
  ['JointConsensus'],
  ['Compaction', 'SingleServerChanges'],
  ['Compaction', 'JointConsensus'],
]

export const nameOfSet = (set: OptionSet): string => set.join(' and ') || 'no options'

/** The mutants that apply to no common set, keyed by the additional feature that they need. */
export const inapplicable: Readonly<Record<string, readonly string[]>> = {
  'snapshot chunks': [
    'NewSnapshotSentFromOldOffset',
    'ChunksOutOfOrder',
    'ChunksOfTwoSnapshotsMixed',
    'ChunksOfTwoLeadersMixed',
    'ChunkAdvancesCommitIndex',
    'SnapshotOffsetNeverDecreases',
  ],
  learners: [
    'RemovedLeaderAddsLearner',
    'LearnersDroppedAfterJoint',
    'LearnerIgnoresVoteRequests',
    'LearnerCountsTowardElection',
    'LearnerCampaigns',
  ],
  '`SlowStateMachine`': [
    'SnapshotCoversUnappliedEntries',
    'SnapshotComparedWithLastApplied',
    'SnapshotTermAtCommitIndex',
    'SnapshotConfigurationAtCommitIndex',
  ],
}

/** The mutants that behave correctly except in a joint configuration. */
const JOINT_ONLY = [
  'JointElectionByUnionMajority',
  'JointCommitByUnionMajority',
  'VotesRequestedOnlyFromOldVoters',
]

/** Returns a key that is equal for two sets that differ at most in their kind of membership change. */
const keyOf = (set: OptionSet): string =>
  set
    .map((option) => (option === 'SingleServerChanges' ? 'JointConsensus' : option))
    .toSorted()
    .join()

/**
 * Returns the smallest common sets that can have a mutant's bug. A mutant that is defined for one
 * kind of membership change also applies to the other.
 */
export const smallestSetsFor = (mutant: string, options: OptionSet): readonly OptionSet[] => {
  if (Object.values(inapplicable).flat().includes(mutant)) return []
  if (JOINT_ONLY.includes(mutant)) return [['JointConsensus']]
  return COMMON_SETS.filter((set) => keyOf(set) === keyOf(options))
}
