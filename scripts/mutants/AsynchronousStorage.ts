/** Mutants of asynchronous log writes (dissertation §10.2.1). */
import { CompleteWrite } from '../../src/raft/AsynchronousStorage.ts'
import { AdvanceCommitIndex } from '../../src/raft/Commitment.ts'
import { HandleInstallSnapshotRequest } from '../../src/raft/Compaction.ts'
import { termAt } from '../../src/raft/Log.ts'
import { HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import type { Message } from '../../src/raft/Message.ts'
import { Restart } from '../../src/raft/Restart.ts'
import type { Received, Rule } from '../../src/raft/Rule.ts'
import type { Index } from '../../src/raft/Scalars.ts'
import type { Server } from '../../src/raft/Server.ts'
import { durableUpTo } from '../../src/raft/Storage.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, withAlteredState, mapMessages, withOptions } from './Patch.ts'

const section = 'D 10.2'
const options = { AsynchronousStorage: true }

/**
 * Returns an AppendEntries handler that treats the log as durable through the index that `upTo`
 * returns.
 */
export const acknowledgeUpTo = (
  upTo: (before: Server, after: Server, last: Index) => Index,
): Rule<Received> =>
  mapStep(HandleAppendEntriesRequest, (step, before, { m }) =>
    mapMessages(step, (response): Message => {
      if (m.type !== 'AppendEntriesRequest' || !('success' in response) || !response.success)
        return response
      const last = m.prevLogIndex + m.entries.length
      return { ...response, matchIndex: Math.min(last, upTo(before, step.server, last)) }
    }),
  )

export const storageMutants: readonly Mutant[] = [
  defineMutant({
    name: 'AcknowledgedBeforeWritten',
    catalogNumber: 22,
    section,
    options,
    describe: 'a follower acknowledges entries that are still being written',
    replaces: { HandleAppendEntriesRequest: acknowledgeUpTo((_before, _after, last) => last) },
  }),
  defineMutant({
    name: 'DuplicateAcknowledgedBeforeWritten',
    catalogNumber: 22,
    section,
    options,
    describe:
      'a follower acknowledges a request with no new entries while its log is still being written',
    replaces: {
      HandleAppendEntriesRequest: acknowledgeUpTo((before, after, last) =>
        before.log === after.log ? last : durableUpTo(before, after.log),
      ),
    },
  }),
  defineMutant({
    name: 'OwnCopyCountedBeforeWritten',
    catalogNumber: 23,
    section,
    options,
    describe: 'a leader counts its own copy of an entry that is still being written',
    replaces: {
      AdvanceCommitIndex: withAlteredState(
        AdvanceCommitIndex,
        (s) => ({ ...s, stored: [] }),
        ({ stored }) => ({ stored }),
      ),
    },
  }),
  defineMutant({
    name: 'EarlierWriteCountedForNewerEntry',
    catalogNumber: 24,
    section,
    options,
    describe: 'the write of a replaced entry marks its replacement as durable',
    replaces: {
      HandleAppendEntriesRequest: acknowledgeUpTo(({ stored }) =>
        Math.min(...stored.map(({ length }) => length)),
      ),
    },
  }),
  defineMutant({
    name: 'EntriesBeingReplacedCountAsDurable',
    section,
    options,
    describe:
      'of several entries that are being replaced on disk, all but the last count as durable',
    replaces: {
      HandleAppendEntriesRequest: acknowledgeUpTo((_before, { log, stored }) =>
        Math.min(
          ...stored.map((written) => {
            const last = Math.min(written.length, log.length)
            return termAt(written, last) === termAt(log, last) ? last : last - 1
          }),
        ),
      ),
    },
  }),
  defineMutant({
    name: 'FirstWriteCompletesAllWrites',
    catalogNumber: 24,
    section,
    options,
    describe: 'completing the oldest pending write marks all pending writes as complete',
    replaces: {
      CompleteWrite: mapStep(CompleteWrite, (step) => ({
        ...step,
        server: { ...step.server, stored: step.server.stored.slice(-1) },
      })),
    },
  }),
  defineMutant({
    name: 'UnwrittenEntriesSurviveRestart',
    catalogNumber: 22,
    section,
    options,
    describe: 'a server restarts with entries that were never written to disk',
    replaces: {
      Restart: mapStep(Restart, (step, { log }) => ({ ...step, server: { ...step.server, log } })),
    },
  }),
  defineMutant({
    name: 'SnapshotAcknowledgedBeforeDurable',
    catalogNumber: 28,
    section,
    options: { ...options, Compaction: true },
    describe: 'a follower acknowledges a snapshot of committed entries that it is still writing',
    replaces: {
      HandleInstallSnapshotRequest: withOptions(HandleInstallSnapshotRequest, {
        AsynchronousStorage: false,
      }),
    },
  }),
]
