/**
 * Runs a cluster, and has `check` judge what it logs. Copies of a trace that conforms, each with one
 * figure changed, must diverge, or the check would prove nothing.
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
import { say } from '../../../scripts/running/CommandLine.ts'
import { run } from '../../../scripts/running/Process.ts'
import { drive, playOf } from './drive.ts'
import { PROGRAM, type Bug, type LibraryCluster, type GoTest } from './Peer.ts'
import { BUILT, SOURCES, answerOf } from './tools.ts'
import { isShownBy, type Verdict } from './Verdict.ts'

const AT_ONCE = 2
/** A second process of `check` has to warm up as well, which does not pay for fewer. */
const RUNS_FOR_ONE_PROCESS = 12

/** The files of a run. */
type Run = readonly string[]

const folderOf = ({ name }: LibraryCluster, run: number | string): string =>
  join(BUILT, 'traces', name, basename(String(run)))

const emptied = (folder: string): string => {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  return folder
}

/** @param run a seed, or a schedule */
const log = async (cluster: LibraryCluster, run: number | string, steps: number): Promise<Run> => {
  const folder = emptied(folderOf(cluster, run))
  if (typeof run === 'number') await cluster.log(folder, run, steps)
  else
    writeFileSync(
      traceOf(cluster, run),
      await drive(adapterOf(cluster), playOf(join(SOURCES, `${run}.schedule`))),
    )
  return readdirSync(folder, { encoding: 'utf8', recursive: true })
    .filter((file) => file.endsWith('.ndjson'))
    .map((file) => join(folder, file))
}

/** Where the run of a schedule is left. */
export const traceOf = (cluster: LibraryCluster, schedule: string): string =>
  join(folderOf(cluster, schedule), 'run.ndjson')

const adapterOf = ({ name, adapter }: LibraryCluster): string => {
  if (adapter === undefined) throw new Error(`${name} has no adapter`)
  return adapter
}

/**
 * Of the state after a line, and of the message received: that a request was sent otherwise may be
 * true as well, if nobody received it.
 */
const FIGURES: Readonly<Record<string, RegExp>> = {
  currentTerm: /("currentTerm":)(\d+)/,
  commitIndex: /("commitIndex":)(\d+)/,
  term: /("message":\{[^}]*"term":)(\d+)/,
}

/** Copies in which one line of the second half of the longest file says one figure too high. */
const corrupted = (cluster: LibraryCluster, files: Run): readonly Run[] => {
  const [longest = ''] = files.toSorted((a, b) => statSync(b).size - statSync(a).size)
  const lines = readFileSync(longest, 'utf8').trimEnd().split('\n')
  return Object.entries(FIGURES).map(([field, figure]) => {
    const at = lines.findIndex((line, k) => k >= lines.length / 2 && figure.test(line))
    const changed = (lines[at] ?? '').replace(
      figure,
      (_, before: string, known: string) => `${before}${String(Number(known) + 1)}`,
    )
    const copyOf = (file: string): string =>
      join(folderOf(cluster, `other-${field}`), basename(file))
    for (const file of files) cpSync(file, copyOf(file))
    writeFileSync(copyOf(longest), `${lines.with(at, changed).join('\n')}\n`)
    return files.map(copyOf)
  })
}

const accepting = ({ differs = [] }: LibraryCluster): readonly string[] =>
  differs.length === 0 ? [] : ['--accept', differs.join()]

const checkAll = async (
  runs: readonly Run[],
  cluster: LibraryCluster,
): Promise<readonly Verdict[]> => {
  const length = Math.min(AT_ONCE, Math.ceil(runs.length / RUNS_FOR_ONE_PROCESS))
  const shares = Array.from({ length }, (_, n) => runs.filter((_run, k) => k % length === n).flat())
  const answers = await Promise.all(
    shares.map((files) => answerOf(['check', ...accepting(cluster), ...files])),
  )
  return answers.flat() as readonly Verdict[]
}

/** What to type to see it again; the verdict may name several files, or that of one server. */
const againOf = (cluster: LibraryCluster, { file }: Verdict): string =>
  ['raft-conformance check', ...accepting(cluster), join(file.replace(/ .*/, ''), '..', '*')].join(
    ' ',
  )

/** Whether the very run that a bug names shows it: that is the one which a report tells others to try. */
const isReproduced = async (
  cluster: LibraryCluster,
  bug: Bug,
  run: number | string,
  verdicts: readonly Verdict[],
): Promise<boolean> => {
  if (bug.undone === undefined)
    return verdicts.some(
      (one) => one.file.includes(folderOf(cluster, run) + sep) && isShownBy(bug, one),
    )
  const replay = ['replay', '--adapter', adapterOf(cluster), traceOf(cluster, String(run))]
  const { verdict, action } = (await answerOf(replay)) as Readonly<Record<string, unknown>>
  return verdict === 'undone' && action === bug.undone
}

/** What is not as expected, in words. */
const problemsOf = async (
  cluster: LibraryCluster,
  verdicts: readonly Verdict[],
): Promise<readonly string[]> => {
  const { bugs = [] } = cluster
  const problems = verdicts
    .filter((one) => one.verdict !== 'conforms' && !bugs.some((bug) => isShownBy(bug, one)))
    .map((one) => `${one.verdict}: ${againOf(cluster, one)}`)
  for (const bug of bugs) {
    const run = bug.schedule ?? bug.seed
    if (run !== undefined && !(await isReproduced(cluster, bug, run, verdicts)))
      problems.push(`${folderOf(cluster, run)} does not show it: ${bug.what}`)
  }
  return problems
}

const summaryOf = ({ name, bugs = [] }: LibraryCluster, verdicts: readonly Verdict[]): string => {
  const conforming = verdicts.filter(({ verdict }) => verdict === 'conforms')
  const events = conforming.reduce((sum, one) => sum + one.events, 0)
  const found = bugs.flatMap((bug) => {
    const { length } = verdicts.filter((one) => isShownBy(bug, one))
    return length === 0 ? [] : [`; ${length} show: ${bug.what}`]
  })
  return `${name}: ${conforming.length} of ${verdicts.length} traces conform, ${events} events${found.join('')}`
}

/** Says how something has ended. Gives whether as expected. */
export const told = (summary: string, problems: readonly string[]): boolean => {
  say([`${problems.length === 0 ? '✓' : '✗'} ${summary}`, ...problems].join('\n  '))
  return problems.length === 0
}

/** The first seeds, and the runs that its bugs name. */
export const tryCluster = async (
  cluster: LibraryCluster,
  seeds: number,
  steps: number,
): Promise<{ readonly passed: boolean; readonly verdicts: readonly Verdict[] }> => {
  const { bugs = [], showsAll = false } = cluster
  const first = Array.from({ length: seeds }, (_, k) => k + 1)
  const all = [...new Set([...first, ...bugs.flatMap((bug) => bug.schedule ?? bug.seed ?? [])])]
  const runs: Run[] = []
  for (let k = 0; k < all.length; k += AT_ONCE) {
    const next = all.slice(k, k + AT_ONCE)
    runs.push(...(await Promise.all(next.map((seed) => log(cluster, seed, steps)))))
  }
  const verdicts = await checkAll(runs, cluster)
  const right = runs.find(([first = '']) =>
    verdicts.some(({ file, verdict }) => verdict === 'conforms' && file.includes(first)),
  )
  const copies = await checkAll(
    right !== undefined && showsAll ? corrupted(cluster, right) : [],
    cluster,
  )
  const problems = [
    ...(await problemsOf(cluster, verdicts)),
    ...copies
      .filter(({ verdict }) => verdict !== 'diverges')
      .map((one) => `a corrupted copy does not diverge: ${againOf(cluster, one)}`),
  ]
  return { passed: told(summaryOf(cluster, verdicts), problems), verdicts }
}

/** Has the specification drive an implementation, in as many runs as there are seeds. */
export const tryWalks = async (cluster: LibraryCluster, seeds: number): Promise<boolean> => {
  const replay = [
    'replay',
    '--adapter',
    adapterOf(cluster),
    '--walks',
    String(seeds),
    ...accepting(cluster),
  ]
  const { status, stdout, output } = await run(process.execPath, [PROGRAM, ...replay])
  const events = stdout.split('\n').find((line) => line.startsWith('  events')) ?? ''
  return told(
    `${cluster.name}, asked by the specification: ${events.slice(18)}`,
    status === 0 ? [] : [output.slice(0, 2000)],
  )
}

export const tryGoTest = async (
  cluster: LibraryCluster,
  { args, flags, passes, says }: GoTest,
  steps: number,
): Promise<boolean> => {
  chmodSync(PROGRAM, 0o755)
  const { status, output } = await run('env', [
    `RAFT_CONFORMANCE=${resolve(PROGRAM)}`,
    `RAFT_TRACE=${resolve(emptied(folderOf(cluster, 'go-test')))}`,
    ...args(steps),
    ...flags,
  ])
  return told(
    `${cluster.name}: go test ${flags.join(' ')} ${passes ? 'passes' : 'fails'} with "${says}"`,
    (status === 0) === passes && output.includes(says) ? [] : [output.slice(0, 2000)],
  )
}
