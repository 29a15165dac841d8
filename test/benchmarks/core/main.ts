/**
 * `npm run verify -- core` measures committed commands per CPU second, for the core and for the
 * RawNode of etcd-io/raft. Neither one serializes messages or writes to a disk.
 */
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import { parseIntegerOption, printLine, reportError } from '../../../scripts/running/CommandLine.ts'
import { run, withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { count } from '../../../src/report/Format.ts'
import { type Column, showTable } from '../../../src/report/Table.ts'

const USAGE = `npm run verify -- core [--rounds N] [--baseline DIR]

Measure committed commands per CPU second for three servers in one process, side by side with
etcd-io/raft's RawNode. Then measure the cost per command as the log grows to a million entries.
Requires Go.

  --rounds N       number of times to repeat each measurement (default: 5)
  --baseline DIR   also measure single commands in another built copy of this project

Exit code: 0 if every server applied every command, 2 otherwise or if the benchmark could not run.
`

const COMMAND = '0123456789abcdef'

/** A number of proposals, each with `batch` commands. */
interface Phase {
  readonly proposals: number
  readonly batch: number
}

/** An executable with its first arguments. `contestant.ts` describes the remaining ones. */
type Program = readonly [string, ...string[]]

const singles: Phase = { proposals: 20_000, batch: 1 }
const batches: Phase = { proposals: 3_000, batch: 64 }

const coreIn = (project: string): Program => [
  process.execPath,
  join('build', 'test', 'benchmarks', 'core', 'contestant.js'),
  project,
]

const outputOf = async ([executable, ...args]: Program): Promise<string> => {
  const { status, output, stdout } = await run(executable, args)
  if (status !== 0) throw new Error(`${[executable, ...args].join(' ')} failed:\n${output}`)
  return stdout
}

/** Runs the phases in a new process. Returns each one's CPU time per command, in microseconds. */
const measure = async (program: Program, phases: readonly Phase[]): Promise<readonly number[]> => {
  const args = phases.map(({ proposals, batch }) => [proposals, batch].join('x'))
  const lines = (await outputOf([...program, COMMAND, ...args])).split('\n')
  return phases.map(({ proposals, batch }, k) => Number(lines[k]) / (proposals * batch))
}

const median = (values: readonly number[]): number => {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = (sorted.length - 1) / 2
  return ((sorted[Math.floor(middle)] ?? NaN) + (sorted[Math.ceil(middle)] ?? NaN)) / 2
}

const printTable = (headings: readonly string[], rows: readonly (readonly string[])[]): void => {
  const columns = headings.map((heading, k): Column => ({
    heading,
    align: k === 0 ? 'left' : 'right',
  }))
  printLine(['', ...showTable(columns, rows)].join('\n'))
}

/** Runs the contestants in turn, so that a change in the machine's load affects all of them. */
const compare = async (etcd: Program, baseline: string | undefined, rounds: number) => {
  const contestant = (name: string, program: Program, phase: Phase) => ({
    name,
    program,
    phase,
    rates: new Array<number>(),
  })
  const references = [
    ...(baseline === undefined ? [] : [contestant('baseline', coreIn(baseline), singles)]),
    contestant('etcd', etcd, singles),
  ]
  const contestants = [
    contestant('core', coreIn('.'), singles),
    ...references,
    contestant('core', coreIn('.'), batches),
    contestant('etcd', etcd, batches),
  ]
  for (let round = 0; round < rounds; round++)
    for (const { program, phase, rates } of contestants) {
      const warmUp = { ...phase, proposals: phase.proposals / 2 }
      const [, cost = NaN] = await measure(program, [warmUp, phase])
      rates.push(1e6 / cost)
    }
  printTable(
    ['contestant', 'batch', 'commands/CPU s', 'min', 'max'].concat(
      references.map(({ name }) => `vs. ${name}, batch 1`),
    ),
    contestants.map(({ name, phase, rates }) => [
      name,
      ...[phase.batch, median(rates), Math.min(...rates), Math.max(...rates)].map(count),
      ...references.map((reference) => (median(rates) / median(reference.rates)).toFixed(2)),
    ]),
  )
}

/** Grows a log in segments of 200,000 entries, each of which has batches and single commands. */
const grow = async (rounds: number): Promise<void> => {
  const segment = [batches, { proposals: 8_000, batch: 1 }]
  const ends = [200_000, 400_000, 600_000, 800_000, 1_000_000]
  const phases = ends.flatMap(() => segment)
  const runs: (readonly number[])[] = []
  for (let round = 0; round < rounds; round++) runs.push(await measure(coreIn('.'), phases))
  const costs = phases.map((_, k) => median(runs.map((costsOfRun) => costsOfRun[k] ?? NaN)))
  printTable(
    ['log length', ...segment.map(({ batch }) => `CPU µs/command, batch ${count(batch)}`)],
    ends.map((end, k) => [
      count(end),
      ...costs.slice(k * segment.length, (k + 1) * segment.length).map((cost) => cost.toFixed(1)),
    ]),
  )
  printLine('The first row includes the time that the JIT compiler takes to warm up.')
}

/** Runs the benchmark and returns the exit code described in USAGE. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        help: { type: 'boolean', short: 'h' },
        rounds: { type: 'string', default: '5' },
        baseline: { type: 'string' },
      },
    })
    if (values.help === true) {
      printLine(USAGE)
      return 0
    }
    const { baseline } = values
    const rounds = parseIntegerOption('rounds', values.rounds, 1)
    if (baseline !== undefined && !existsSync(resolve(baseline, 'build/src/raft/step.js')))
      return reportError(
        `--baseline ${baseline}: expected a built copy of this project; run "npm run build" there`,
      )
    await withTemporaryDirectory(async (directory) => {
      const etcd = join(directory, 'etcd')
      await outputOf(['go', '-C', 'test/benchmarks/etcd', 'build', '-o', etcd, './core'])
      printLine(
        `Three servers, ${count(COMMAND.length)}-byte commands, medians of ${count(rounds)} rounds, Node ${process.version}`,
      )
      await compare([etcd], baseline, rounds)
    })
    await grow(rounds)
    return 0
  } catch (error) {
    return reportError(error)
  }
}
