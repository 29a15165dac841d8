/** Specification mutants for pipelining (dissertation §10.2.2). */
import type { SpecMutant } from './SpecMutant.ts'

const section = 'D 10.2'
const options = { Pipelining: true }

export const pipeliningSpecMutants: readonly SpecMutant[] = [
  {
    name: 'SendingSkipsUnsentEntries',
    describe: 'a pipelining leader advances nextIndex past entries that it has not sent',
    section,
    options,
    module: 'LogReplication.tla',
    passage: '![i][j] = @ + n]',
    replacement: '![i][j] = LastIndex(i) + 1]',
  },
  {
    name: 'SuccessCoversEntriesInFlight',
    describe:
      'a pipelining leader treats one success as an acknowledgment of all entries in flight',
    section,
    options,
    module: 'LogReplication.tla',
    passage: 'Max(@, m.matchIndex)]',
    replacement: 'Max(@, IF Pipelining THEN Max(0, nextIndex[i][j] - 1) ELSE m.matchIndex)]',
    breaks: { property: 'ReplicatedIsStored', model: 'PipeliningSafety', depth: 12 },
  },
  {
    name: 'PipelinesWithoutConflictHint',
    describe: 'a rejection has no hint, so the retry of a pipelining leader undoes its step back',
    section,
    options,
    module: 'LogReplication.tla',
    passage: 'hint     == ConflictHint',
    replacement: 'hint     == ConflictHint /\\ ~Pipelining',
    stalls: { property: 'RequestCommitted', model: 'LogRepairPipelined' },
  },
]
