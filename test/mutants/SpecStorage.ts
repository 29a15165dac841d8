/** Specification mutants for asynchronous log writes (dissertation §10.2.1). */
import type { SpecMutant } from './SpecMutant.ts'

const section = 'D 10.2'
const options = { AsynchronousStorage: true }
const model = 'AsynchronousStorageSafety'

export const storageSpecMutants: readonly SpecMutant[] = [
  {
    name: 'AcknowledgesBeforeWritten',
    catalogNumber: 22,
    describe: 'a follower acknowledges entries that are not yet on stable storage',
    section,
    options,
    module: 'LogReplication.tla',
    passage: 'Acknowledged(i, lastNew)',
    replacement: 'lastNew',
    breaks: { property: 'ReplicatedIsStored', model, depth: 11 },
  },
  {
    name: 'AcknowledgesDuplicateBeforeWritten',
    catalogNumber: 22,
    describe:
      'a follower acknowledges a request with no new entries while its log is still being written',
    section,
    options,
    module: 'LogReplication.tla',
    passage: 'Acknowledged(i, lastNew)',
    replacement: "IF log'[i] = log[i] THEN lastNew ELSE Acknowledged(i, lastNew)",
    breaks: { property: 'ReplicatedIsStored', model, depth: 14 },
  },
  {
    name: 'LeaderCountsItselfBeforeWritten',
    catalogNumber: 23,
    describe: 'a leader counts its own copy of an entry that is still being written',
    section,
    options,
    module: 'Commitment.tla',
    passage: 'IF j = i THEN DurableIndex(i)',
    replacement: 'IF j = i THEN LastIndex(i)',
    breaks: { property: 'CommittedIsStored', model, depth: 16 },
  },
  {
    name: 'EarlierWriteMarksNewerEntry',
    catalogNumber: 24,
    describe: 'the write of a replaced entry marks its replacement as durable',
    section,
    options,
    module: 'Storage.tla',
    passage: 'CommonPrefixLength(stored[i][k], entries) :',
    replacement: 'Min(Len(stored[i][k]), Len(entries)) :',
    breaks: { property: 'ReplicatedIsStored', model, depth: 20 },
  },
  {
    name: 'IgnoresPendingOverwrite',
    catalogNumber: 24,
    describe: 'an entry counts as durable even though a pending write will overwrite it',
    section,
    options,
    module: 'Storage.tla',
    passage: ': k \\in DOMAIN stored[i]}',
    replacement: ': k \\in {1}}',
    breaks: { property: 'ReplicatedIsStored', model: 'StorageOverwrittenSafety', depth: 54 },
  },
  {
    name: 'CrashKeepsUnwrittenEntries',
    catalogNumber: 22,
    describe: 'a server restarts with entries that were never written to stable storage',
    section,
    options,
    module: 'Storage.tla',
    passage: "log'    = [log    EXCEPT ![i] = OnStableStorage(i)]",
    replacement: "log'    = log",
    breaks: { property: 'TypeOK', model, depth: 9 },
  },
]
