/**
 * Specification mutants for log compaction (§7). Those without `breaks` have no recorded
 * counterexample, so only `conform` is required to detect them.
 */
import type { SpecMutant } from './SpecMutant.ts'

const compaction = { Compaction: true }

const taking: readonly SpecMutant[] = [
  {
    name: 'SnapshotKeepsPreviousConfiguration',
    catalogNumber: 30,
    describe: 'a new snapshot copies the previous snapshot’s configuration',
    section: '7',
    options: { ...compaction, JointConsensus: true },
    module: 'Compaction.tla',
    passage: 'configuration     |-> LatestConfiguration(i, last)',
    replacement: 'configuration     |-> snapshot[i].configuration',
    breaks: { property: 'SnapshotSafety', model: 'CompactionSafety', depth: 14 },
  },
  {
    name: 'StateMachineNotInSnapshot',
    describe: 'a new snapshot copies the previous snapshot’s state machine',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'machine           |-> machine[i]]',
    replacement: 'machine           |-> snapshot[i].machine]',
    breaks: { property: 'StateMachineSafety', model: 'CompactionOverLogsSafety', depth: 19 },
  },
  {
    name: 'SnapshotRecordsCurrentTerm',
    describe: 'a snapshot records currentTerm as its lastIncludedTerm',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'lastIncludedTerm  |-> TermAt(i, last)',
    replacement: 'lastIncludedTerm  |-> currentTerm[i]',
    breaks: { property: 'SnapshotSafety', model: 'CompactionSafety', depth: 17 },
  },
  {
    name: 'SnapshotCoversUnappliedEntries',
    describe: 'a snapshot claims to cover committed entries that have not been applied',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'LET last == lastApplied[i] IN',
    replacement: 'LET last == commitIndex[i] IN',
    breaks: { property: 'StateMachineSafety', model: 'CompactionOverLogsSafety', depth: 17 },
  },
  {
    name: 'NewSnapshotSentFromOldOffset',
    describe:
      'a leader sends a new snapshot starting at the offset that it had reached in the old one',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: "snapshotOffset' = [snapshotOffset EXCEPT ![i] = NoOffsets(i)]",
    replacement: 'UNCHANGED snapshotOffset',
  },
]

const installing: readonly SpecMutant[] = [
  {
    name: 'InstallKeepsOldConfiguration',
    catalogNumber: 30,
    describe: 'a follower keeps its old configuration when it installs a snapshot',
    section: '7',
    options: { ...compaction, JointConsensus: true },
    module: 'Compaction.tla',
    passage: 'configuration     |-> m.configuration',
    replacement: 'configuration     |-> ConfigurationOf(i)',
    breaks: { property: 'SnapshotSafety', model: 'CompactionSafety', depth: 17 },
  },
  {
    name: 'InstallKeepsConflictingSuffix',
    catalogNumber: 26,
    describe: 'a follower keeps the entries after a snapshot that conflicts with its log',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: `
     /\\ TermAt(i, m.lastIncludedIndex) = m.lastIncludedTerm`,
    replacement: '',
    breaks: { property: 'TypeOK', model: 'CompactionOverLogsSafety', depth: 23 },
  },
  {
    name: 'InstallDropsMatchingSuffix',
    catalogNumber: 27,
    describe: 'a follower discards acknowledged entries after a snapshot that matches its log',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'THEN EntriesOf(i, m.lastIncludedIndex + 1, LastIndex(i)) ELSE <<>>',
    replacement: 'THEN <<>> ELSE <<>>',
  },
  {
    name: 'StaleSnapshotInstalled',
    catalogNumber: 28,
    describe: 'a follower installs a snapshot that ends at or before its commitIndex',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'm.lastIncludedIndex > commitIndex[i]',
    replacement: 'm.lastIncludedIndex > LastIncluded(i)',
    breaks: { property: 'CommitIndexMonotonic', model: 'CompactionOverLogsSafety', depth: 24 },
  },
  {
    name: 'InstallKeepsOldCommitIndex',
    describe: 'installing a snapshot does not advance commitIndex',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'commitIndex EXCEPT ![i] = IF complete THEN m.lastIncludedIndex ELSE @',
    replacement: 'commitIndex EXCEPT ![i] = @',
    breaks: { property: 'TypeOK', model: 'CompactionOverLogsSafety', depth: 20 },
  },
  {
    name: 'InstallKeepsOldLastApplied',
    describe: 'installing a snapshot does not advance lastApplied',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'lastApplied EXCEPT ![i] = IF complete THEN m.lastIncludedIndex ELSE @',
    replacement: 'lastApplied EXCEPT ![i] = @',
    breaks: { property: 'TypeOK', model: 'CompactionOverLogsSafety', depth: 20 },
  },
  {
    name: 'InstallKeepsOldStateMachine',
    describe: 'installing a snapshot does not restore the state machine',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'EXCEPT ![i] = IF complete THEN MachineOf(data) ELSE @',
    replacement: 'EXCEPT ![i] = @',
    breaks: { property: 'StateMachineSafety', model: 'CompactionOverLogsSafety', depth: 22 },
  },
]

const chunks: readonly SpecMutant[] = [
  {
    name: 'ChunksOutOfOrder',
    catalogNumber: 32,
    describe: 'a follower accepts a snapshot chunk regardless of its offset',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'current /\\ isNew /\\ m.offset = Len(received)',
    replacement: 'current /\\ isNew',
  },
  {
    name: 'ChunksOfTwoSnapshotsMixed',
    catalogNumber: 32,
    describe: 'a follower combines chunks from different snapshots',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: `  IF /\\ incoming[i].term = m.term
     /\\ incoming[i].lastIncludedIndex = m.lastIncludedIndex
  THEN incoming[i].data ELSE <<>>`,
    replacement: '  incoming[i].data',
  },
  {
    name: 'OlderSnapshotAcknowledgmentIgnored',
    catalogNumber: 57,
    describe:
      'a leader ignores a follower’s installed snapshot unless it equals the leader’s current one',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'installed == counts /\\ m.done',
    replacement: 'installed == counts /\\ m.done /\\ m.lastIncludedIndex = LastIncluded(i)',
  },
  {
    name: 'AnyChunkCountsAsInstalled',
    describe: 'a leader treats the acknowledgment of any chunk as a complete installation',
    section: '7',
    options: compaction,
    module: 'Compaction.tla',
    passage: 'installed == counts /\\ m.done',
    replacement: 'installed == counts',
  },
]

const entries: readonly SpecMutant[] = [
  {
    name: 'AppendsCompactedEntries',
    catalogNumber: 29,
    describe: 'a follower appends entries that its snapshot already covers',
    section: '7',
    options: compaction,
    module: 'LogReplication.tla',
    passage: 'SubSeq(m.entries, n + 1, Len(m.entries))',
    replacement: 'SubSeq(m.entries, Max(0, n - Covered(m, i)) + 1, Len(m.entries))',
    breaks: { property: 'LogMatching', model: 'CompactionOverLogsSafety', depth: 24 },
  },
  {
    name: 'PrevLogTermZeroAfterSnapshot',
    catalogNumber: 29,
    describe: 'a leader sends prevLogTerm 0 when prevLogIndex is the snapshot’s last index',
    section: '7',
    options: compaction,
    module: 'LogReplication.tla',
    passage: 'prevLogTerm  |-> TermAt(i, prevLogIndex)',
    replacement: `prevLogTerm  |-> IF prevLogIndex = LastIncluded(i) THEN 0
                                ELSE TermAt(i, prevLogIndex)`,
  },
  {
    name: 'SnapshotForgottenAtRestart',
    describe: 'a server loses its snapshot when it restarts',
    section: '7',
    options: compaction,
    module: 'Restart.tla',
    passage: '/\\ UNCHANGED <<messages, currentTerm, votedFor, snapshot>>',
    replacement: `/\\ snapshot' = [snapshot EXCEPT ![i] = NoSnapshot]
  /\\ UNCHANGED <<messages, currentTerm, votedFor>>`,
    breaks: { property: 'TypeOK', model: 'CompactionOverLogsSafety', depth: 18 },
  },
  {
    name: 'SnapshotConfigurationLostAtRestart',
    describe: 'a server that restarts forgets the configuration in its snapshot',
    section: '7',
    options: { ...compaction, JointConsensus: true },
    module: 'Restart.tla',
    passage: '/\\ UNCHANGED <<messages, currentTerm, votedFor, snapshot>>',
    replacement: `/\\ snapshot' = [snapshot EXCEPT ![i].configuration = InitialConfiguration]
  /\\ UNCHANGED <<messages, currentTerm, votedFor>>`,
    breaks: { property: 'SnapshotSafety', model: 'CompactionRestartSafety', depth: 15 },
  },
  {
    name: 'RestartsWithLastAppliedZero',
    describe: 'a server restarts with lastApplied 0 even if it has a snapshot',
    section: '7',
    options: compaction,
    module: 'Restart.tla',
    passage: "lastApplied' = [lastApplied EXCEPT ![i] = LastIncluded(i)]",
    replacement: "lastApplied' = [lastApplied EXCEPT ![i] = 0]",
    breaks: { property: 'TypeOK', model: 'CompactionOverLogsSafety', depth: 18 },
  },
  {
    name: 'StateMachineForgottenAtRestart',
    describe: 'a server restarts with the initial state machine instead of the one in its snapshot',
    section: '7',
    options: compaction,
    module: 'Restart.tla',
    passage: 'EXCEPT ![i] = snapshot[i].machine]',
    replacement: 'EXCEPT ![i] = InitialMachine]',
    breaks: { property: 'StateMachineSafety', model: 'CompactionOverLogsSafety', depth: 20 },
  },
]

export const compactionSpecMutants: readonly SpecMutant[] = [
  ...taking,
  ...installing,
  ...chunks,
  ...entries,
]
