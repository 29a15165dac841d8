/**
 * Runs a library's cluster and checks its traces. As a negative control, it also checks corrupted
 * copies of a passing trace, each of which must fail.
 */
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, join, resolve, sep } from 'node:path'
import process from 'node:process'
import { printLine } from '../../../scripts/running/CommandLine.ts'
import { run } from '../../../scripts/running/Process.ts'
import { falseDeclarations } from '../../integrations/recorders/declarations.ts'
import { replay } from './drive.ts'
import { PROGRAM, type LibraryBug, type LibraryCluster, type GoTest } from './LibrarySuite.ts'
import { BUILD_ROOT, fuzzArguments, runJson } from './tools.ts'
import { isExpected, isShownBy, type CheckOutput } from './CheckOutput.ts'

const CONCURRENCY = 2
/** Each `check` process has a warm-up cost, so a second process helps only above this many runs. */
const RUNS_PER_PROCESS = 12
/** The number of random runs in which `fuzz` must find no bug. */
const FUZZ_RUNS = 10

/** The trace files of one run. */
type Run = readonly string[]

const directoryOf = ({ name }: LibraryCluster, run: number | string): string =>
  join(BUILD_ROOT, 'traces', name, basename(String(run), '.ndjson').replace(`${name}-`, ''))

const emptyDirectory = (directory: string): string => {
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })
  return directory
}

/**
 * Runs the cluster once and returns the trace files.
 *
 * @param run A seed, or the path of a saved trace to replay.
 */
const log = async (cluster: LibraryCluster, run: number | string, steps: number): Promise<Run> => {
  const directory = emptyDirectory(directoryOf(cluster, run))
  if (typeof run === 'number') await cluster.log(directory, run, steps)
  else {
    const trace = await replay(adapterOf(cluster), readFileSync(run, 'utf8'))
    writeFileSync(join(directory, 'run.ndjson'), trace)
  }
  return readdirSync(directory, { encoding: 'utf8', recursive: true })
    .filter((file) => file.endsWith('.ndjson'))
    .map((file) => join(directory, file))
}

const adapterOf = ({ name, adapter }: LibraryCluster): string => {
  if (adapter === undefined) throw new Error(`${name} has no adapter`)
  return adapter
}

/**
 * The values to corrupt, all in a server's state or in a received message. Corrupting a sent
 * message could go undetected, because the result may be valid if no server receives that message.
 */
const CORRUPTIBLE_FIELDS: Readonly<Record<string, RegExp>> = {
  currentTerm: /("currentTerm":)(\d+)/,
  commitIndex: /("commitIndex":)(\d+)/,
  term: /("message":\{[^}]*"term":)(\d+)/,
}

/**
 * Returns one corrupted copy of the run's trace files per entry of CORRUPTIBLE_FIELDS. In each
 * copy, that field is incremented on one line in the second half of the largest file.
 */
const corrupted = (cluster: LibraryCluster, files: Run): readonly Run[] => {
  const [longest = ''] = files.toSorted((a, b) => statSync(b).size - statSync(a).size)
  const lines = readFileSync(longest, 'utf8').trimEnd().split('\n')
  return Object.entries(CORRUPTIBLE_FIELDS).map(([field, pattern]) => {
    const at = lines.findIndex((line, k) => k >= lines.length / 2 && pattern.test(line))
    const changed = (lines[at] ?? '').replace(
      pattern,
      (_, before: string, known: string) => `${before}${String(Number(known) + 1)}`,
    )
    const copyOf = (file: string): string =>
      join(directoryOf(cluster, `other-${field}`), basename(file))
    for (const file of files) cpSync(file, copyOf(file))
    writeFileSync(copyOf(longest), `${lines.with(at, changed).join('\n')}\n`)
    return files.map(copyOf)
  })
}

const acceptFlags = ({ accept = [] }: LibraryCluster): readonly string[] =>
  accept.length === 0 ? [] : ['--accept', accept.join()]

const fuzzCommand = (cluster: LibraryCluster): readonly string[] => [
  ...fuzzArguments(adapterOf(cluster), cluster.name),
  ...acceptFlags(cluster),
]

const checkAll = async (
  runs: readonly Run[],
  cluster: LibraryCluster,
): Promise<readonly CheckOutput[]> => {
  const length = Math.min(CONCURRENCY, Math.ceil(runs.length / RUNS_PER_PROCESS))
  const shares = Array.from({ length }, (_, n) => runs.filter((_run, k) => k % length === n).flat())
  const outputs = await Promise.all(
    shares.map((files) => runJson(['check', ...acceptFlags(cluster), ...files])),
  )
  return outputs.flat() as readonly CheckOutput[]
}

/**
 * Returns the command that checks a run again. The `file` field may name one or several of the
 * run's files, so the command uses a glob for the entire directory.
 */
const recheckCommand = (cluster: LibraryCluster, { file }: CheckOutput): string =>
  [
    'raft-conformance check',
    ...acceptFlags(cluster),
    join(file.replace(/ .*/, ''), '..', '*'),
  ].join(' ')

/**
 * Returns true if the bug's own seed or saved trace reproduces it. Another run is not enough, because
 * the published results tell readers to use this specific run.
 */
const isReproduced = async (
  cluster: LibraryCluster,
  bug: LibraryBug,
  run: number | string,
  verdicts: readonly CheckOutput[],
): Promise<boolean> => {
  if (bug.missingAction === undefined)
    return verdicts.some(
      (one) =>
        (one.file === run || one.file.includes(directoryOf(cluster, run) + sep)) &&
        isShownBy(bug, one),
    )
  const { finding } = (await runJson([...fuzzCommand(cluster), String(run)])) as {
    readonly finding?: { readonly kind: string; readonly action?: string }
  }
  return finding?.kind === 'omitted' && finding.action === bug.missingAction
}

/** Returns a message for each unexpected failure and each known bug that was not reproduced. */
const problemsOf = async (
  cluster: LibraryCluster,
  verdicts: readonly CheckOutput[],
): Promise<readonly string[]> => {
  const { bugs = [] } = cluster
  const problems = verdicts
    .filter((one) => !isExpected(bugs, one))
    .map((one) => `${one.verdict}: ${recheckCommand(cluster, one)}`)
  for (const bug of bugs) {
    const run = bug.savedTrace ?? bug.seed
    if (run !== undefined && !(await isReproduced(cluster, bug, run, verdicts)))
      problems.push(`${directoryOf(cluster, run)} does not reproduce this known bug: ${bug.what}`)
  }
  return problems
}

/** Returns a message for each feature or fault that no run exercised. */
const missingFeatures = (
  { features = {} }: LibraryCluster,
  runs: readonly Run[],
): readonly string[] =>
  Object.entries(features)
    .filter(([, pattern]) => !runs.flat().some((file) => pattern.test(readFileSync(file, 'utf8'))))
    .map(([feature]) => `no run shows ${feature}; increase --seeds or --steps`)

const summaryOf = (
  { name, bugs = [] }: LibraryCluster,
  verdicts: readonly CheckOutput[],
): string => {
  const passing = verdicts.filter(({ verdict }) => verdict === 'passed')
  const violating = verdicts.filter(({ violations }) => violations.length > 0)
  const events = verdicts.reduce((sum, one) => sum + one.events, 0)
  const found = bugs.flatMap((bug) => {
    const { length } = verdicts.filter((one) => isShownBy(bug, one))
    return length === 0 ? [] : [`; ${bug.what} (${length} of ${verdicts.length})`]
  })
  return `${name}: ${passing.length} of ${verdicts.length} runs passed, ${violating.length} with a safety violation, ${events} events${found.join('')}`
}

/** Prints a result with any problems listed below it. Returns true if there are no problems. */
export const report = (summary: string, problems: readonly string[]): boolean => {
  printLine([`${problems.length === 0 ? '✓' : '✗'} ${summary}`, ...problems].join('\n  '))
  return problems.length === 0
}

/**
 * Runs and checks a cluster with seeds 1 through `seeds`, plus the seed or saved trace of
 * each known bug. Prints a summary, and returns whether the results were as expected along with the verdicts.
 */
export const testCluster = async (
  cluster: LibraryCluster,
  seeds: number,
  steps: number,
): Promise<{ readonly passed: boolean; readonly verdicts: readonly CheckOutput[] }> => {
  const { bugs = [], logsFullState = false, isDriven = false, minSeeds = 0 } = cluster
  const first = Array.from({ length: Math.max(seeds, minSeeds) }, (_, k) => k + 1)
  const saved = bugs.flatMap(({ savedTrace }) => savedTrace ?? [])
  const [replayed, onlyChecked] = cluster.adapter === undefined ? [[], saved] : [saved, []]
  const all = [...new Set([...first, ...bugs.flatMap(({ seed }) => seed ?? []), ...replayed])]
  const runs: Run[] = []
  for (let k = 0; k < all.length; k += CONCURRENCY) {
    const next = all.slice(k, k + CONCURRENCY)
    runs.push(...(await Promise.all(next.map((seed) => log(cluster, seed, steps)))))
  }
  const verdicts = [
    ...(await checkAll(runs, cluster)),
    ...(await checkAll(
      onlyChecked.map((file) => [file]),
      cluster,
    )),
  ]
  const passingRun = runs.find(([first = '']) =>
    verdicts.some(({ file, verdict }) => verdict === 'passed' && file.includes(first)),
  )
  const copies = await checkAll(
    passingRun !== undefined && logsFullState ? corrupted(cluster, passingRun) : [],
    cluster,
  )
  const problems = [
    ...(await problemsOf(cluster, verdicts)),
    ...missingFeatures(cluster, runs),
    ...(await Promise.all((isDriven ? [] : runs).map(falseDeclarations))).flat(),
    ...copies
      .filter(({ verdict }) => verdict !== 'failed')
      .map(
        (one) =>
          `the checker did not reject a corrupted copy of a trace: ${recheckCommand(cluster, one)}`,
      ),
  ]
  return { passed: report(summaryOf(cluster, verdicts), problems), verdicts }
}

/** Runs `fuzz` on the cluster's adapter, with a fixed seed. Returns true if it passes. */
export const testWalks = async (cluster: LibraryCluster): Promise<boolean> => {
  const fuzz = [...fuzzCommand(cluster), '--runs', String(FUZZ_RUNS)]
  const { status, stdout, output } = await run(process.execPath, [PROGRAM, ...fuzz])
  const searched = /^ {2}search +(.*)/m.exec(stdout)?.[1] ?? 'no completed search'
  return report(`${cluster.name}: fuzz, ${searched}`, status === 0 ? [] : [output.slice(0, 2000)])
}

/** Runs a Go test that invokes the checker. Returns true if its outcome is as expected. */
export const runGoTest = async (
  cluster: LibraryCluster,
  { args, flags, passes, expectedOutput }: GoTest,
  steps: number,
): Promise<boolean> => {
  chmodSync(PROGRAM, 0o755)
  const { status, output } = await run('env', [
    `RAFT_CONFORMANCE=${resolve(PROGRAM)}`,
    `RAFT_TRACE=${resolve(emptyDirectory(directoryOf(cluster, 'go-test')))}`,
    ...args(steps),
    ...flags,
  ])
  return report(
    `${cluster.name}: go test ${flags.join(' ')} ${passes ? 'passes' : 'fails'} with "${expectedOutput}"`,
    (status === 0) === passes && output.includes(expectedOutput) ? [] : [output.slice(0, 2000)],
  )
}
