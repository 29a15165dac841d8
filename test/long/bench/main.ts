/**
 * `npm run verify -- bench`: how fast `check` is. One long simulated trace, and what is left of it for users who
 * log less, each checked in a process of its own.
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import type { CheckReport } from '../../../src/check/Checker.ts'
import { count, megabytes, percent } from '../../../src/report/Figures.ts'
import { showTable, type Column } from '../../../src/report/Table.ts'
import { say, unusable, wholeNumber } from '../../../scripts/running/CommandLine.ts'
import { inTemporaryFolder, run } from '../../../scripts/running/Process.ts'
import type { Measured } from './measured.ts'
import { derive, variants } from './Variants.ts'

const USAGE = `npm run verify -- bench [[--lines N] [--seed N]]

Simulates one trace, derives variants of it that observe less, and checks each. Needs two gigabytes
of disk in the system's folder for temporary files.

  --lines N   how long the trace is (1000000)
  --seed N    of the simulation (1)

Exit code 0 if no variant diverges, 1 if one does, 2 if nothing could be measured.
`

/** What `check --json` says of a trace, as far as it is shown here. */
type Checked = Pick<CheckReport, 'events' | 'messages' | 'mostStates'> & {
  readonly verdict: string
}

const built = (...path: readonly string[]): string => join('build', ...path)

const succeed = async (...args: readonly string[]): Promise<string> => {
  const { status, output, stdout } = await run(process.execPath, args)
  if (status !== 0) throw new Error(`${args.join(' ')}: ${output}`)
  return stdout
}

const checked = async (files: readonly string[]) => {
  const program = built('test', 'long', 'bench', 'measured.js')
  const measured = JSON.parse(await succeed(program, 'check', '--json', ...files)) as Measured
  const documents = JSON.parse(measured.stdout) as readonly Checked[]
  const [document] = documents
  if (document === undefined || documents.length > 1 || document.verdict === 'unusable')
    throw new Error(`check ${files.join(' ')} gave no verdict: ${measured.stdout}`)
  return { ...measured, ...document }
}

const columns: readonly Column[] = [
  { heading: 'trace', align: 'left' },
  { heading: 'verdict', align: 'left' },
  { heading: 'undecided', align: 'right' },
  { heading: 'lines/s', align: 'right' },
  { heading: 'lines/s of CPU', align: 'right' },
  { heading: 'memory', align: 'right' },
  { heading: 'bytes/message', align: 'right' },
  { heading: 'states', align: 'right' },
]

/** Of a trace that is undecided, all from the line on at which the limit was reached. */
const undecidedShare = ({ verdict, events }: Checked, lines: number): string =>
  percent(verdict === 'undecided' ? lines - events + 1 : 0, lines)

const bench = async (lines: number, seed: number): Promise<number> =>
  inTemporaryFolder(async (folder) => {
    const trace = join(folder, 'simulated.ndjson')
    const simulation = ['--steps', String(lines), '--seed', String(seed), '--out', trace]
    await succeed(built('src', 'cli', 'bin.js'), 'simulate', ...simulation)
    const rows: (readonly string[])[] = []
    const verdicts: string[] = []
    for (const variant of variants) {
      const { files, lines: written } = await derive(trace, folder, variant)
      const result = await checked(files)
      for (const file of files) rmSync(file)
      const { verdict, events, seconds, cpuSeconds, peakMemory, messages, mostStates } = result
      verdicts.push(verdict)
      rows.push([
        ...[variant.name, verdict, undecidedShare(result, written)],
        ...[count(events / seconds), count(events / cpuSeconds), megabytes(peakMemory)],
        ...[(messages.bytes / Math.max(1, messages.count)).toFixed(0), count(mostStates)],
      ])
      process.stderr.write(`${variant.name}: ${verdict}\n`)
    }
    say(`${count(lines)} lines of a simulation with seed ${String(seed)}, Node ${process.version}`)
    say(showTable(columns, rows).join('\n'))
    return verdicts.includes('diverges') ? 1 : 0
  })

/** @returns the exit code */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        help: { type: 'boolean', short: 'h' },
        lines: { type: 'string', default: '1000000' },
        seed: { type: 'string', default: '1' },
      },
    })
    if (values.help === true) {
      say(USAGE)
      return 0
    }
    return await bench(wholeNumber('lines', values.lines, 1), wholeNumber('seed', values.seed, 0))
  } catch (error) {
    return unusable(error)
  }
}
