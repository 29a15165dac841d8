/** `npm run verify -- corruptions`: of each kind of corruption, how many traces `check` takes for valid. */
import process from 'node:process'
import { plural } from '../../../src/report/Figures.ts'
import { showTable, type Column } from '../../../src/report/Table.ts'
import { checking } from '../../check/corrupted.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { inPart, tallies, type Tally } from './Missed.ts'

const TRACES = 1_000

const columns: readonly Column[] = [
  { heading: 'changed', align: 'left' },
  { heading: 'missed, all logged', align: 'right' },
  { heading: 'missed, part logged', align: 'right' },
  { heading: 'undecided', align: 'right' },
]

const triedIn = ({ conforms, diverges, undecided }: Tally): number =>
  conforms + diverges + undecided

const missedOf = (tally: Tally | undefined): string =>
  tally === undefined ? '-' : `${String(tally.conforms)} of ${String(triedIn(tally))}`

const isMissed = (tally: Tally | undefined): boolean =>
  tally !== undefined && tally.conforms + tally.undecided > 0

/** @returns the exit code */
export const main = async (): Promise<number> => {
  const check = checking(await raftSpecification())
  const whole = tallies(check, TRACES)
  const part = tallies(check, TRACES, inPart)
  const kinds = [...whole.keys()]
  const missed = kinds.filter((kind) => isMissed(whole.get(kind)) || isMissed(part.get(kind)))
  const rows = missed.map((kind) => [
    kind,
    missedOf(whole.get(kind)),
    missedOf(part.get(kind)),
    String(part.get(kind)?.undecided ?? 0),
  ])
  const never = kinds.filter((kind) => !missed.includes(kind))
  process.stdout.write(
    `${showTable(columns, rows).join('\n')}\n\nnever missed: ${never.join(', ')}\n\n${plural(TRACES, 'corrupted trace')} of either kind, each with one change\n`,
  )
  return 0
}
