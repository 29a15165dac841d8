/**
 * `npm run demo -- timing [TIMEOUT...]`: simulates leader crashes and reports the downtime as a
 * table and a plot. By default, reproduces Figure 16 of the paper alongside the published results.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { MAX_ELECTION_TIMEOUTS } from '../docs/site/timing/Elections.ts'
import { showTable } from '../src/report/Table.ts'
import { count } from '../src/report/Format.ts'
import { printLine, reportError, parseIntegerOption } from './running/CommandLine.ts'
import {
  type Curve,
  curvesOf,
  DELAY_MS,
  DISK_MS,
  PERCENTILES,
  TIMEOUTS,
  percentileMs,
} from './timing/Figure16.ts'
import { plotOf } from './timing/Plot.ts'

const USAGE = `Usage: npm run demo -- timing [TIMEOUT...] [--delay MS] [--disk MS]

Simulate leader crashes in a five-server cluster and report the time until there is a new leader.
Each TIMEOUT is an election timeout range in milliseconds, such as 150-300. The default is the set
of ranges in Figure 16 of the Raft paper.

Each range gets 1,000 trials, or only 20 if its elections fail repeatedly. "none" means that no
leader was elected within ${MAX_ELECTION_TIMEOUTS} election timeouts.

  --delay MS  one-way message latency (default: ${DELAY_MS})
  --disk MS   duration of a disk write (default: ${DISK_MS})
`

const PLOT = join('build', 'timing.svg')

const milliseconds = (time: number): string =>
  time === Infinity ? 'none' : count(Math.round(time))

/**
 * Returns a row of simulated percentiles, followed by a row of the paper's results if available.
 */
const rowsOf = (curve: Curve): readonly (readonly string[])[] => [
  [curve.timeout, ...PERCENTILES.map((percent) => milliseconds(percentileMs(curve, percent)))],
  ...(curve.paper === undefined ? [] : [['  paper', ...curve.paper.map(milliseconds)]]),
]

const headings = ['min', 'p10', 'p25', 'median', 'p75', 'p90', 'p99', 'max']

/** Prints the table and writes the plot. Returns the exit code: 0 on success and 2 on an error. */
export const main = (args: readonly string[]): number => {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        delay: { type: 'string', default: `${DELAY_MS}` },
        disk: { type: 'string', default: `${DISK_MS}` },
        help: { type: 'boolean', default: false },
      },
    })
    if (values.help) {
      printLine(USAGE)
      return 0
    }
    const timeouts = positionals.length === 0 ? TIMEOUTS : positionals
    const delay = parseIntegerOption('delay', values.delay, 0)
    const curves = curvesOf(timeouts, delay, parseIntegerOption('disk', values.disk, 0))
    const columns = ['timeout', ...headings].map((heading, k) => ({
      heading,
      align: k === 0 ? ('left' as const) : ('right' as const),
    }))
    printLine('Time without a leader after a crash, in milliseconds:')
    printLine(showTable(columns, curves.flatMap(rowsOf)).join('\n'))
    mkdirSync(dirname(PLOT), { recursive: true })
    writeFileSync(PLOT, plotOf(curves))
    printLine(`Plot written to ${PLOT}`)
    return 0
  } catch (error) {
    return reportError(error)
  }
}
