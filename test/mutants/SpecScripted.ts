/**
 * Mutants of the specification whose counterexamples are scripted instead of searched for.
 * `SpecScripted.test.ts` shows that each one violates Leader Completeness.
 */
import type { SpecMutant } from './SpecMutant.ts'

export const scriptedSpecMutants: readonly SpecMutant[] = [
  {
    name: 'AcknowledgesUnwrittenReplacement',
    describe: 'a follower acknowledges a new entry because the entry that it replaces is durable',
    section: 'D 10.2',
    module: 'Storage.tla',
    passage: "Min(lastNew, DurableUpTo(i, log'[i]))",
    replacement: 'Min(lastNew, DurableUpTo(i, log[i]))',
    options: { AsynchronousStorage: true },
  },
  {
    name: 'LeaderCommitCappedAtMatchIndex',
    describe: 'a leader caps leaderCommit at matchIndex, even in a request that has entries',
    section: 'D 4.1',
    module: 'LogReplication.tla',
    passage: 'leaderCommit |-> commitIndex[i]',
    replacement: 'leaderCommit |-> Min(commitIndex[i], matchIndex[i][j])',
  },
  {
    name: 'TransferTargetCampaignsBeforeApplying',
    describe: 'the target of a transfer campaigns before it has applied a committed configuration',
    section: 'D 3.10',
    module: 'LeadershipTransfer.tla',
    passage: '/\\ MayCampaign(i)',
    replacement: '/\\ i \\in Voters(ConfigurationOf(i))',
    options: { LeadershipTransfer: true },
  },
  {
    name: 'JointConfigurationFollowsJoint',
    describe: 'a leader replaces a committed joint configuration with another joint configuration',
    section: '6',
    module: 'Membership.tla',
    passage: '/\\ IsSettled(i)\n  /\\ SingleServerChanges',
    replacement: '/\\ LatestIsCommitted(i)\n  /\\ SingleServerChanges',
    options: { JointConsensus: true },
  },
  {
    name: 'VoterIgnoresSnapshotLength',
    describe: 'the up-to-date check does not count the entries that the voter has compacted',
    section: '7',
    module: 'LeaderElection.tla',
    passage: 'm.lastLogIndex >= LastIndex(i)',
    replacement: 'm.lastLogIndex >= Len(log[i])',
    options: { Compaction: true },
  },
]

/** A mutant that needs more servers than any model has. The proof detects it, but `conform` cannot. */
export const largeClusterMutant: SpecMutant = {
  name: 'LargeChangeSkipsOldVoters',
  describe: 'a change to more than seven voters does not need a majority of the old voters',
  section: '6',
  module: 'JointConsensus.tla',
  passage: '[voters    |-> configuration.voters,',
  replacement:
    '[voters |-> IF Cardinality(newVoters) > 7 THEN newVoters ELSE configuration.voters,',
}
