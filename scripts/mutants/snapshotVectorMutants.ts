/** The mutants for selecting test vectors that need Compaction. See vectorMutants.ts. */
import {
  HandleInstallSnapshotRequest,
  HandleInstallSnapshotResponse,
  InstallSnapshot,
  TakeSnapshot,
} from '../../src/raft/Compaction.ts'
import { persist } from '../../src/raft/Effect.ts'
import { HandleRequestVoteRequest } from '../../src/raft/LeaderElection.ts'
import { termAt } from '../../src/raft/Log.ts'
import { HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import { ofPeer, type Server, type Snapshot } from '../../src/raft/Server.ts'
import { configurationUpTo } from '../../src/raft/ServerConfiguration.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapArgument, mapMessages, mapStep, withRole } from './Patch.ts'

/** Returns rules in which a server takes a snapshot with the given wrong fields. */
const takingSnapshotWith = (fields: (before: Server) => Partial<Snapshot>) => ({
  TakeSnapshot: mapStep(TakeSnapshot, ({ server }, before) => {
    const snapshot = { ...server.snapshot, ...fields(before) }
    return { server: { ...server, snapshot }, effects: [persist({ snapshot })] }
  }),
})

export const snapshotVectorMutants: readonly Mutant[] = [
  defineMutant({
    name: 'VoterForgetsSnapshotTerm',
    catalogNumber: 4,
    section: '7',
    options: { Compaction: true },
    describe: 'a voter with a fully compacted log uses 0 as its last term',
    replaces: {
      HandleRequestVoteRequest: mapArgument(
        HandleRequestVoteRequest,
        ({ m }, { log, snapshot }) => ({
          m:
            m.type === 'RequestVoteRequest' &&
            m.lastLogTerm > 0 &&
            log.length === snapshot.lastIncludedIndex
              ? { ...m, lastLogTerm: snapshot.lastIncludedTerm + 1 }
              : m,
        }),
      ),
    },
  }),
  defineMutant({
    name: 'SnapshotSentWithCurrentTerm',
    section: '7',
    options: { Compaction: true },
    describe: 'a leader sends its current term as the snapshot’s lastIncludedTerm',
    replaces: {
      InstallSnapshot: mapStep(InstallSnapshot, (step) =>
        mapMessages(step, (m) => ({ ...m, lastIncludedTerm: m.term })),
      ),
    },
  }),
  defineMutant({
    name: 'CandidateStaysAfterInstallSnapshot',
    section: '7',
    options: { Compaction: true },
    describe: 'a candidate that installs the leader’s snapshot stays a candidate',
    replaces: {
      HandleInstallSnapshotRequest: mapStep(HandleInstallSnapshotRequest, (step, before) =>
        before.role._tag === 'Candidate' && step.server.snapshot !== before.snapshot
          ? withRole(step, before.role)
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'ConflictHintIgnoresSnapshot',
    section: '7',
    options: { Compaction: true, ConflictHint: true },
    describe: 'a conflict hint overlooks that the snapshot’s last entry has the conflicting term',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, { snapshot }) =>
        mapMessages(step, (m) =>
          m.type === 'AppendEntriesResponse' && m.conflictTerm > 0
            ? { ...m, conflictIndex: Math.max(m.conflictIndex, snapshot.lastIncludedIndex + 1) }
            : m,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'SnapshotTermAtCommitIndex',
    section: '7',
    options: { Compaction: true },
    describe: 'a snapshot has the term at commitIndex instead of the term at lastApplied',
    replaces: takingSnapshotWith((s) => ({ lastIncludedTerm: termAt(s.log, s.commitIndex) })),
  }),
  defineMutant({
    name: 'SnapshotConfigurationAtCommitIndex',
    section: '7',
    options: { Compaction: true, JointConsensus: true },
    describe: 'a snapshot has the configuration at commitIndex instead of the one at lastApplied',
    replaces: takingSnapshotWith((s) => ({ configuration: configurationUpTo(s, s.commitIndex) })),
  }),
  defineMutant({
    name: 'SnapshotOffsetNeverDecreases',
    section: '7',
    options: { Compaction: true },
    describe: 'a leader does not resend the snapshot chunks that a follower lost in a crash',
    replaces: {
      HandleInstallSnapshotResponse: mapArgument(
        HandleInstallSnapshotResponse,
        ({ m }, { role }) => ({
          m:
            m.type === 'InstallSnapshotResponse' && !m.done && role._tag === 'Leader'
              ? { ...m, offset: Math.max(m.offset, ofPeer(role.snapshotOffset, m.source)) }
              : m,
        }),
      ),
    },
  }),
]
