/**
 * `npm run verify -- bench` measures the speed and memory use of `check`. It simulates one long
 * trace, derives variants with less detail, and checks each variant in a separate process.
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import type { checkedRunToJson } from '../../../src/report/Check.ts'
import { count, megabytes } from '../../../src/report/Format.ts'
import { showTable, type Column } from '../../../src/report/Table.ts'
import { printLine, reportError, parseIntegerOption } from '../../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory, run } from '../../../scripts/running/Process.ts'
import { compareWithBaseline } from './Baseline.ts'
import type { Measured } from './Measured.ts'
import { writeVariant, variants } from './Variants.ts'

const USAGE = `npm run verify -- bench [--lines N] [--seed N] [--baseline DIRECTORY]

Simulate one trace, derive variants that log less detail, and measure how fast each is checked,
both in full and with --safety-only.
Requires 2 GB of free space in the system's temporary directory.

  --lines N   length of the trace (default: 1000000, or 50000 with --baseline)
  --seed N    seed for the simulation (default: 1)
  --baseline DIRECTORY
              instead, compare elapsed times with another built checkout: for a run with benign
              deviations, a suite of 50 runs that have N lines in all, and one trace of N lines

Exit code: 0 if no variant fails, 1 if a variant violates a safety rule or deviates, 2 if the benchmark could not run.
`

type CheckDocument = ReturnType<typeof checkedRunToJson>

const built = (...path: readonly string[]): string => join('build', ...path)

const runNode = async (...args: readonly string[]): Promise<string> => {
  const { status, output, stdout } = await run(process.execPath, args)
  if (status !== 0) throw new Error(`${args.join(' ')}: ${output}`)
  return stdout
}

const measureCheck = async (...args: readonly string[]) => {
  const program = built('test', 'benchmarks', 'check', 'Measured.js')
  const measured = JSON.parse(await runNode(program, 'check', '--json', ...args)) as Measured
  const documents = JSON.parse(measured.stdout) as readonly (
    CheckDocument | { readonly verdict: 'unusable' }
  )[]
  const [document] = documents
  if (document === undefined || documents.length > 1 || document.verdict === 'unusable')
    throw new Error(`check ${args.join(' ')} did not produce a single verdict: ${measured.stdout}`)
  return { ...document, ...measured }
}

type MeasuredCheck = Awaited<ReturnType<typeof measureCheck>>

const columnsOf = (verdict: string, ...figures: readonly string[]): readonly Column[] => [
  ...['trace', verdict].map((heading): Column => ({ heading, align: 'left' })),
  ...['lines/s', 'lines/CPU s', 'memory', ...figures].map((heading): Column => ({
    heading,
    align: 'right',
  })),
]

const costCells = ({ events, seconds, cpuSeconds, peakMemoryBytes }: MeasuredCheck) => [
  count(events / seconds),
  count(events / cpuSeconds),
  megabytes(peakMemoryBytes),
]

const searchCells = ({ messages, mostStates = 0 }: MeasuredCheck) => [
  ((messages?.bytes ?? 0) / Math.max(1, messages?.count ?? 0)).toFixed(0),
  count(mostStates),
]

/**
 * Returns a row for a full check. If the search stopped early, only the safety monitor has read the
 * remaining lines, so the row shows no figures.
 */
const fullRow = (name: string, full: MeasuredCheck): readonly string[] =>
  full.stop === undefined
    ? [name, String(full.conformance), ...costCells(full), ...searchCells(full)]
    : [name, `${String(full.conformance)}, stopped at line ${count(full.stop.line)}`]

const bench = async (lines: number, seed: number): Promise<number> =>
  withTemporaryDirectory(async (directory) => {
    const trace = join(directory, 'simulated.ndjson')
    const simulation = ['--steps', String(lines), '--seed', String(seed), '--out', trace]
    await runNode(built('src', 'cli', 'bin.js'), 'simulate', ...simulation)
    const fullRows: (readonly string[])[] = []
    const safetyRows: (readonly string[])[] = []
    let hasFailed = false
    for (const variant of variants) {
      const files = await writeVariant(trace, directory, variant)
      const full = await measureCheck('--strict', ...files)
      const safetyOnly = await measureCheck('--safety-only', ...files)
      for (const file of files) rmSync(file)
      hasFailed ||= full.verdict === 'failed' || safetyOnly.verdict === 'failed'
      fullRows.push(fullRow(variant.name, full))
      safetyRows.push([variant.name, safetyOnly.safety, ...costCells(safetyOnly)])
      process.stderr.write(`${variant.name}: ${full.verdict}\n`)
    }
    printLine(
      [
        `${count(lines)} simulated lines, seed ${String(seed)}, Node ${process.version}`,
        '',
        'check --strict',
        ...showTable(columnsOf('conformance', 'bytes/message', 'states'), fullRows),
        '',
        'check --safety-only',
        ...showTable(columnsOf('safety'), safetyRows),
      ].join('\n'),
    )
    return hasFailed ? 1 : 0
  })

/** Runs the benchmark and returns the exit code described in USAGE. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        help: { type: 'boolean', short: 'h' },
        lines: { type: 'string' },
        baseline: { type: 'string' },
        seed: { type: 'string', default: '1' },
      },
    })
    if (values.help === true) {
      printLine(USAGE)
      return 0
    }
    const { baseline, lines = baseline === undefined ? '1000000' : '50000' } = values
    const length = parseIntegerOption('lines', lines, 1)
    const seed = parseIntegerOption('seed', values.seed, 0)
    return await (baseline === undefined
      ? bench(length, seed)
      : compareWithBaseline(baseline, length, seed))
  } catch (error) {
    return reportError(error)
  }
}
