/** Compares the elapsed time of `check`, including its startup, with that of another checkout. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import process from 'node:process'
import * as E from 'fp-ts/lib/Either.js'
import { printLine } from '../../../scripts/running/CommandLine.ts'
import { run, withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import type { Io } from '../../../src/cli/io/Io.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { expandDirectories } from '../../../src/cli/TraceFiles.ts'
import { count } from '../../../src/report/Format.ts'

const SUITE_RUNS = 50

const simulate = async (
  io: Io,
  directory: string,
  steps: number,
  seed: number,
  ...flags: readonly string[]
): Promise<void> => {
  mkdirSync(directory, { recursive: true })
  const out = join(directory, 'run.ndjson')
  const args = [
    'simulate',
    '--steps',
    String(steps),
    '--seed',
    String(seed),
    '--out',
    out,
    ...flags,
  ]
  if ((await main(args, io)) !== 0) throw new Error(`${args.join(' ')} failed`)
}

const secondsToCheck = async (checkout: string, files: readonly string[]): Promise<number> => {
  const program = join(checkout, 'build/src/cli/bin.js')
  const started = performance.now()
  const { status, output } = await run(process.execPath, [program, 'check', ...files])
  if (status !== 0) throw new Error(`${program} did not pass: ${output}`)
  return (performance.now() - started) / 1000
}

/**
 * Alternates between the checkouts, and prints the ratio of each pair of times, because the speed of a
 * shared machine drifts from minute to minute. Throws unless all runs pass.
 */
export const compareWithBaseline = (
  baseline: string,
  lines: number,
  seed: number,
): Promise<number> =>
  withTemporaryDirectory(async (directory) => {
    const io: Io = { ...nodeIo(), stdout: () => Promise.resolve(), stderr: () => undefined }
    const [suite, long] = [join(directory, 'suite'), join(directory, 'long')]
    const perRun = Math.ceil(lines / SUITE_RUNS)
    for (let k = 0; k < SUITE_RUNS; k++)
      await simulate(io, join(suite, `run${k}`), perRun, seed + k, '--per-server')
    await simulate(io, long, lines, seed)
    printLine(`${io.cores} cores, seed ${seed}, Node ${process.version}`)
    for (const [name, path, rounds] of [
      ['a run with benign deviations', 'test/check/cases/benign-backtracking', 1],
      [`${SUITE_RUNS} runs of ${count(perRun)} lines`, suite, 7],
      [`one trace of ${count(lines)} lines`, long, 7],
    ] as const) {
      // An older checkout does not search subdirectories.
      const files = await expandDirectories(io, [path])
      if (E.isLeft(files)) throw new Error(`${path}: ${files.left.message}`)
      const ratios: number[] = []
      for (let round = 0; round < rounds; round++) {
        const theirs = await secondsToCheck(baseline, files.right)
        ratios.push(theirs / (await secondsToCheck('.', files.right)))
      }
      const sorted = ratios.toSorted((a, b) => a - b).map((ratio) => ratio.toFixed(2))
      printLine(
        `${name}: ${sorted[Math.floor(rounds / 2)]} times as fast (median of ${sorted.join(', ')})`,
      )
    }
    return 0
  })
