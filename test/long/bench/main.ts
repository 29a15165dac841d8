/**
 * `npm run verify -- bench` measures the speed and memory use of `check`. It simulates one long
 * trace, derives variants with less detail, and checks each variant in a separate process.
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import type { CheckReport } from '../../../src/check/Checker.ts'
import { count, megabytes, percent } from '../../../src/report/Format.ts'
import { showTable, type Column } from '../../../src/report/Table.ts'
import { printLine, reportError, parseIntegerOption } from '../../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory, run } from '../../../scripts/running/Process.ts'
import type { Measured } from './measured.ts'
import { writeVariant, variants } from './Variants.ts'

const USAGE = `npm run verify -- bench [--lines N] [--seed N]

Simulate one trace, derive variants that log less detail, and measure how fast each is checked.
Requires 2 GB of free space in the system's temporary directory.

  --lines N   length of the trace (default: 1000000)
  --seed N    seed for the simulation (default: 1)

Exit code: 0 if no variant diverges, 1 if any variant diverges, 2 if the benchmark could not run.
`

/** The fields of a `check --json` report that the benchmark uses. */
type CheckSummary = Pick<CheckReport, 'events' | 'messages' | 'mostStates'> & {
  readonly verdict: string
}

const built = (...path: readonly string[]): string => join('build', ...path)

const runNode = async (...args: readonly string[]): Promise<string> => {
  const { status, output, stdout } = await run(process.execPath, args)
  if (status !== 0) throw new Error(`${args.join(' ')}: ${output}`)
  return stdout
}

const measureCheck = async (files: readonly string[]) => {
  const program = built('test', 'long', 'bench', 'measured.js')
  const measured = JSON.parse(await runNode(program, 'check', '--json', ...files)) as Measured
  const documents = JSON.parse(measured.stdout) as readonly CheckSummary[]
  const [document] = documents
  if (document === undefined || documents.length > 1 || document.verdict === 'unusable')
    throw new Error(`check ${files.join(' ')} did not produce a single verdict: ${measured.stdout}`)
  return { ...measured, ...document }
}

const columns: readonly Column[] = [
  { heading: 'trace', align: 'left' },
  { heading: 'verdict', align: 'left' },
  { heading: 'inconclusive', align: 'right' },
  { heading: 'lines/s', align: 'right' },
  { heading: 'lines/CPU s', align: 'right' },
  { heading: 'memory', align: 'right' },
  { heading: 'bytes/message', align: 'right' },
  { heading: 'states', align: 'right' },
]

/** Returns the percentage of lines left unchecked because the search reached its limit. */
const inconclusiveShare = ({ verdict, events }: CheckSummary, lines: number): string =>
  percent(verdict === 'undecided' ? lines - events + 1 : 0, lines)

const bench = async (lines: number, seed: number): Promise<number> =>
  withTemporaryDirectory(async (directory) => {
    const trace = join(directory, 'simulated.ndjson')
    const simulation = ['--steps', String(lines), '--seed', String(seed), '--out', trace]
    await runNode(built('src', 'cli', 'bin.js'), 'simulate', ...simulation)
    const rows: (readonly string[])[] = []
    const verdicts: string[] = []
    for (const variant of variants) {
      const { files, lines: written } = await writeVariant(trace, directory, variant)
      const result = await measureCheck(files)
      for (const file of files) rmSync(file)
      const { verdict, events, seconds, cpuSeconds, peakMemoryBytes, messages, mostStates } = result
      verdicts.push(verdict)
      rows.push([
        ...[variant.name, verdict, inconclusiveShare(result, written)],
        ...[count(events / seconds), count(events / cpuSeconds), megabytes(peakMemoryBytes)],
        ...[(messages.bytes / Math.max(1, messages.count)).toFixed(0), count(mostStates)],
      ])
      process.stderr.write(`${variant.name}: ${verdict}\n`)
    }
    printLine(`${count(lines)} simulated lines, seed ${String(seed)}, Node ${process.version}`)
    printLine(showTable(columns, rows).join('\n'))
    return verdicts.includes('diverges') ? 1 : 0
  })

/** Runs the benchmark and returns the exit code described in USAGE. */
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
      printLine(USAGE)
      return 0
    }
    return await bench(
      parseIntegerOption('lines', values.lines, 1),
      parseIntegerOption('seed', values.seed, 0),
    )
  } catch (error) {
    return reportError(error)
  }
}
