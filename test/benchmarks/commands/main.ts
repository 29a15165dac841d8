/** `npm run verify -- bench` times every command and library function. */
import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import {
  parseIntegerOption,
  printLine,
  printTableHeader,
  printTableRow,
  reportError,
} from '../../../scripts/running/CommandLine.ts'
import { count, duration, megabytes } from '../../../src/report/Format.ts'
import { CLI } from './Measure.ts'
import { type BenchSettings, measureWorkload, type Row } from './Rows.ts'
import { canonicalWorkload, type BenchWorkload, workloads } from './Workloads.ts'

const USAGE = `npm run verify -- bench [OPTIONS] [PATTERN]

Time every command and library function, or those whose names match a regular expression, on passing
and on failing input. Work that has a size is timed again at ten times that size. A time includes
startup, and memory is the peak of the main process. Requires python3.

  --baseline DIRECTORY  take turns with another built checkout, and print how many times as fast this one is
  --raft-tla DIRECTORY  also explore Ongaro's raft.tla, from this clone (spec/models/canonical/README.md)
  --seed N              seed of the inputs (default: 1)
  --scale N             multiply the sizes by N (default: 1)
  --seconds N           repeat each row for at least this long, and print the medians (default: 5)

Exit code: 0 if every run has its expected exit code, and 2 otherwise.
`

const times = (ratio: number): string => ratio.toFixed(2)

const baselineCell = ({ baseline }: Row): string => {
  if (baseline === undefined) return ''
  return 'ratio' in baseline ? times(baseline.ratio) : `its exit code is ${baseline.code}`
}

const printRow = ({ name, size }: BenchWorkload, row: Row, usual?: Row): void =>
  printTableRow(
    name,
    size && row.size !== undefined ? `${count(row.size)} ${size[1]}` : '',
    duration(1000 * row.seconds),
    megabytes(row.peakMemoryBytes),
    usual ? times(row.seconds / usual.seconds) : '',
    usual ? times(row.peakMemoryBytes / usual.peakMemoryBytes) : '',
    baselineCell(row),
  )

const bench = async (
  selected: readonly BenchWorkload[],
  settings: BenchSettings,
): Promise<void> => {
  printLine(`${availableParallelism()} cores, seed ${settings.seed}, Node ${process.version}\n`)
  printTableHeader('Work', 'Size', 'Time', 'Memory', 'Time growth', 'Memory growth', 'Speedup')
  for (const workload of selected) {
    const [usual, larger] = await measureWorkload(workload, settings)
    printRow(workload, usual)
    if (larger) printRow(workload, larger, usual)
  }
}

/** Runs the benchmark and returns the exit code described in USAGE. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        help: { type: 'boolean', short: 'h' },
        baseline: { type: 'string' },
        'raft-tla': { type: 'string' },
        seed: { type: 'string', default: '1' },
        scale: { type: 'string', default: '1' },
        seconds: { type: 'string', default: '5' },
      },
    })
    if (values.help === true) {
      printLine(USAGE)
      return 0
    }
    const { baseline, 'raft-tla': clone } = values
    if (baseline !== undefined && !existsSync(join(baseline, CLI)))
      throw new Error(`${baseline} has no ${CLI}; run "npm run build" there`)
    const pattern = new RegExp(positionals.join('|'))
    const all = clone === undefined ? workloads : [...workloads, canonicalWorkload(clone)]
    const selected = all.filter(({ name }) => pattern.test(name))
    if (selected.length === 0)
      throw new Error(
        `no name matches ${String(pattern)}:\n${all.map(({ name }) => name).join('\n')}`,
      )
    await bench(selected, {
      baseline,
      seed: parseIntegerOption('seed', values.seed, 0),
      scale: parseIntegerOption('scale', values.scale, 1),
      seconds: parseIntegerOption('seconds', values.seconds, 0),
    })
    return 0
  } catch (error) {
    return reportError(error)
  }
}
