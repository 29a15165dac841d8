/** `npm run verify -- corruptions` counts the corrupted traces that `check` accepts, by kind. */
import process from 'node:process'
import { count } from '../../../src/report/Format.ts'
import { showTable, type Column } from '../../../src/report/Table.ts'
import { corruptions } from '../../check/corruptions.ts'
import { createTraceChecker } from '../../check/TestTraces.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { partiallyLogged, countVerdictsByKind, type CorruptionVerdictCounts } from './Missed.ts'

/** The number of corrupted traces: at least 1,000, and about ten or more per kind of corruption. */
const TRACES = Math.max(1_000, 10 * corruptions.length)

const columns: readonly Column[] = [
  { heading: 'corruption', align: 'left' },
  { heading: 'missed (full trace)', align: 'right' },
  { heading: 'missed (partial trace)', align: 'right' },
  { heading: 'inconclusive (partial)', align: 'right' },
]

const totalOf = ({ conforms, deviates, inconclusive }: CorruptionVerdictCounts): number =>
  conforms + deviates + inconclusive

const formatMissed = (tally: CorruptionVerdictCounts | undefined): string =>
  tally === undefined ? '-' : `${String(tally.conforms)} of ${String(totalOf(tally))}`

const isMissed = (tally: CorruptionVerdictCounts | undefined): boolean =>
  tally !== undefined && tally.conforms + tally.inconclusive > 0

type CountsByKind = ReadonlyMap<string, CorruptionVerdictCounts>

/** Checks corrupted traces, both fully and partially logged, and counts the verdicts by kind. */
export const checkCorruptions = async (): Promise<{
  full: CountsByKind
  partial: CountsByKind
}> => {
  const check = createTraceChecker(await raftSpecification())
  return {
    full: countVerdictsByKind(check, TRACES),
    partial: countVerdictsByKind(check, TRACES, partiallyLogged),
  }
}

const totalMissed = (counts: CountsByKind): string =>
  `${count([...counts.values()].reduce((sum, { conforms }) => sum + conforms, 0))} of ${count(TRACES)}`

/** Returns a sentence with the total numbers of missed corruptions. */
export const showTotals = (full: CountsByKind, partial: CountsByKind): string =>
  `The checker misses ${totalMissed(full)} corruptions in full traces, and ${totalMissed(partial)} in partial traces.`

/** Formats the table of missed corruptions. */
export const showMissed = (full: CountsByKind, partial: CountsByKind): string => {
  const kinds = [...full.keys()]
  const missed = kinds.filter((kind) => isMissed(full.get(kind)) || isMissed(partial.get(kind)))
  const rows = missed.map((kind) => [
    kind,
    formatMissed(full.get(kind)),
    formatMissed(partial.get(kind)),
    String(partial.get(kind)?.inconclusive ?? 0),
  ])
  const alwaysDetected = kinds.filter((kind) => !missed.includes(kind))
  return `${showTable(columns, rows).join('\n')}\n\nalways detected: ${alwaysDetected.join(', ')}\n\n${showTotals(full, partial)}\n`
}

/** Prints the table of missed corruptions. Always returns exit code 0. */
export const main = async (): Promise<number> => {
  const { full, partial } = await checkCorruptions()
  process.stdout.write(showMissed(full, partial))
  return 0
}
