/**
 * `npm run demo -- timing [TIMEOUT...]`: how long a cluster is without a leader when its leader crashes, as a
 * table and as a plot. Without timeouts it is Figure 16 of the paper, beside what the paper measured.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { PATIENCE } from '../src/sim/Elections.ts'
import { showTable } from '../src/report/Table.ts'
import { count } from '../src/report/Figures.ts'
import { say, unusable, wholeNumber } from './running/CommandLine.ts'
import { type Curve, curvesOf, DELAY, DISK, PARTS, TIMEOUTS, within } from './timing/Figure16.ts'
import { plotOf } from './timing/Plot.ts'

const USAGE = `npm run demo -- timing [TIMEOUT...] [--delay MS] [--disk MS]

Crashes the leader of five servers a thousand times under each election timeout, as 150-300 (20 times
where elections fail again and again), and says how long there was no leader; none: there still was none after ${PATIENCE} election timeouts. Without a
timeout: those of Figure 16 of the paper.

  --delay MS  how long a message takes (${DELAY})
  --disk MS   how long a server writes before it answers (${DISK})
`

const PLOT = join('build', 'timing.svg')

const milliseconds = (time: number): string =>
  time === Infinity ? 'none' : count(Math.round(time))

/** What the paper measured stands below. */
const rowsOf = (curve: Curve): readonly (readonly string[])[] => [
  [curve.timeout, ...PARTS.map((percent) => milliseconds(within(curve, percent)))],
  ...(curve.paper === undefined ? [] : [['  the paper', ...curve.paper.map(milliseconds)]]),
]

const headings = ['least', '10 %', '25 %', 'half', '75 %', '90 %', '99 %', 'all']

/** @returns the exit code */
export const main = (args: readonly string[]): number => {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        delay: { type: 'string', default: `${DELAY}` },
        disk: { type: 'string', default: `${DISK}` },
        help: { type: 'boolean', default: false },
      },
    })
    if (values.help) {
      say(USAGE)
      return 0
    }
    const timeouts = positionals.length === 0 ? TIMEOUTS : positionals
    const delay = wholeNumber('delay', values.delay, 0)
    const curves = curvesOf(timeouts, delay, wholeNumber('disk', values.disk, 0))
    const columns = ['timeout', ...headings].map((heading, k) => ({
      heading,
      align: k === 0 ? ('left' as const) : ('right' as const),
    }))
    say('Milliseconds without a leader, of so many of the crashes:')
    say(showTable(columns, curves.flatMap(rowsOf)).join('\n'))
    mkdirSync(dirname(PLOT), { recursive: true })
    writeFileSync(PLOT, plotOf(curves))
    say(`drawn in ${PLOT}`)
    return 0
  } catch (error) {
    return unusable(error)
  }
}
