/**
 * `npm run peers`: runs clusters of real implementations with random schedules and faults, and has
 * `check` judge what they log. Copies of a trace that conforms, each with one figure changed, must
 * diverge, or the check would prove nothing.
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
import { basename, dirname, join, resolve } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import { say, unusable, wholeNumber } from './running/CommandLine.ts'
import { run } from './running/Process.ts'
import { etcd } from './peers/etcd.ts'
import { hashicorp, hashicorpFaults } from './peers/hashicorp.ts'
import { lab } from './peers/lab.ts'
import { microRaft } from './peers/microraft.ts'
import { PROGRAM, type Bug, type Cluster, type GoTest, type Peer } from './peers/Peer.ts'
import { pysyncobj } from './peers/pysyncobj.ts'
import { raftRs } from './peers/raft-rs.ts'

const PEERS: readonly Peer[] = [etcd, hashicorp, hashicorpFaults, pysyncobj, raftRs, microRaft, lab]

const USAGE = `npm run peers [-- NAME...] [-- --seeds N] [-- --steps N]

Runs clusters of implementations (${PEERS.map(({ name }) => name).join(', ')}) and checks their traces:
those that are named, or all whose verdict does not depend on chance. They are in build/peers afterwards.

  --seeds N   how many runs of each cluster (50)
  --steps N   events of each run (2000)

Exit code 0 if every trace is as expected, 1 if not, 2 if nothing could be run.
`

const FOLDER = join('build', 'peers')
const AT_ONCE = 2

interface Verdict {
  readonly file: string
  readonly verdict: string
  readonly events: number
  /** Where and why it diverges. */
  readonly divergence?: object
  readonly differences?: unknown
}

const traceOf = ({ name }: Cluster, seed: number): string =>
  join(FOLDER, `${name}-${String(seed)}.ndjson`)

/** The files of a run. */
type Run = readonly string[]

const log = async (cluster: Cluster, seed: number, steps: number): Promise<Run> => {
  const folder = cluster.logs?.(seed)
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true })
  const { status, stdout, output } = await run(cluster.command, cluster.args(seed, steps))
  if (status !== 0) throw new Error(`${cluster.name}, seed ${String(seed)}: ${output.slice(-2000)}`)
  if (folder !== undefined)
    return readdirSync(folder, { encoding: 'utf8', recursive: true })
      .filter((file) => file.endsWith('.ndjson'))
      .map((file) => join(folder, file))
  const file = traceOf(cluster, seed)
  writeFileSync(file, stdout)
  return [file]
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
const corrupted = ({ name }: Cluster, files: Run): readonly Run[] => {
  const [longest = ''] = files.toSorted((a, b) => statSync(b).size - statSync(a).size)
  const lines = readFileSync(longest, 'utf8').trimEnd().split('\n')
  return Object.entries(FIGURES).map(([field, figure]) => {
    const at = lines.findIndex((line, k) => k >= lines.length / 2 && figure.test(line))
    const changed = (lines[at] ?? '').replace(
      figure,
      (_, before: string, known: string) => `${before}${String(Number(known) + 1)}`,
    )
    const copyOf = (file: string): string => join(FOLDER, `${name}-other-${field}`, basename(file))
    for (const file of files) cpSync(file, copyOf(file))
    writeFileSync(copyOf(longest), `${lines.with(at, changed).join('\n')}\n`)
    return files.map(copyOf)
  })
}

const check = async (
  files: readonly string[],
  differs: readonly string[],
): Promise<readonly Verdict[]> => {
  if (files.length === 0) return []
  const accepting = ['--accept', differs.join()]
  const { stdout, output } = await run(process.execPath, [
    ...[PROGRAM, 'check', '--json', ...accepting, ...files],
  ])
  if (!stdout.startsWith('[')) throw new Error(`check: ${output.slice(-2000)}`)
  return JSON.parse(stdout) as readonly Verdict[]
}

const checkAll = async (
  runs: readonly Run[],
  { differs }: Cluster,
): Promise<readonly Verdict[]> => {
  const shares = Array.from({ length: AT_ONCE }, (_, n) =>
    runs.filter((_run, k) => k % AT_ONCE === n).flat(),
  )
  return (await Promise.all(shares.map((share) => check(share, differs)))).flat()
}

const showsIt =
  ({ shows }: Bug) =>
  (verdict: Verdict): boolean =>
    // What is accepted, or stands before a promise is broken, too.
    JSON.stringify([verdict.divergence, verdict.differences]).includes(shows)

/** What to type to see it again; the verdict may name several files, or that of one server. */
const againOf = ({ logs }: Cluster, file: string): string =>
  `raft-conformance check ${logs === undefined ? file : join(dirname(file.replace(/ .*/, '')), '*')}`

/** What is not as expected, in words. */
const problemsOf = (cluster: Cluster, verdicts: readonly Verdict[]): readonly string[] => {
  const { name, bugs = [] } = cluster
  const wrong = verdicts.filter(({ verdict }) => verdict !== 'conforms')
  return [
    ...wrong
      .filter((verdict) => !bugs.some((bug) => showsIt(bug)(verdict)))
      .map(({ file, verdict }) => `${verdict}: ${againOf(cluster, file)}`),
    ...bugs
      .filter((bug) => !verdicts.some(showsIt(bug)))
      .map(
        ({ what, seed }) => `no trace of ${name} shows it, not even seed ${String(seed)}: ${what}`,
      ),
  ]
}

const summaryOf = ({ name, bugs = [] }: Cluster, verdicts: readonly Verdict[]): string => {
  const conforming = verdicts.filter(({ verdict }) => verdict === 'conforms')
  const events = conforming.reduce((sum, one) => sum + one.events, 0)
  const found = bugs.map(
    (bug) => `; ${String(verdicts.filter(showsIt(bug)).length)} show: ${bug.what}`,
  )
  return `${name}: ${String(conforming.length)} of ${String(verdicts.length)} traces conform, ${String(events)} events${found.join('')}`
}

const tryCluster = async (cluster: Cluster, seeds: number, steps: number): Promise<boolean> => {
  const first = Array.from({ length: seeds }, (_, k) => k + 1)
  const all = [...new Set([...first, ...(cluster.bugs ?? []).map((bug) => bug.seed)])]
  const runs: Run[] = []
  for (let k = 0; k < all.length; k += AT_ONCE) {
    const next = all.slice(k, k + AT_ONCE)
    runs.push(...(await Promise.all(next.map((seed) => log(cluster, seed, steps)))))
  }
  const verdicts = await checkAll(runs, cluster)
  const right = runs.find(([first = '']) =>
    verdicts.some(({ file, verdict }) => verdict === 'conforms' && file.includes(first)),
  )
  const { showsAll = cluster.logs === undefined } = cluster
  const copies = await checkAll(
    right !== undefined && showsAll ? corrupted(cluster, right) : [],
    cluster,
  )
  const problems = [
    ...problemsOf(cluster, verdicts),
    ...copies
      .filter(({ verdict }) => verdict !== 'diverges')
      .map(({ file }) => `a corrupted copy does not diverge: ${againOf(cluster, file)}`),
  ]
  say(`${problems.length === 0 ? '✓' : '✗'} ${summaryOf(cluster, verdicts)}`)
  problems.forEach((problem) => {
    say(`  ${problem}`)
  })
  return problems.length === 0
}

/** Has the specification drive an implementation, in as many runs as there are seeds. */
const tryAdapter = async (
  { name, differs }: Cluster,
  adapter: string,
  seeds: number,
): Promise<boolean> => {
  const accepting = ['--accept', differs.join()]
  const replay = ['replay', '--adapter', adapter, '--walks', String(seeds), ...accepting]
  const { status, stdout, output } = await run(process.execPath, [PROGRAM, ...replay])
  const events = stdout.split('\n').find((line) => line.startsWith('  events')) ?? ''
  const passed = status === 0
  say(`${passed ? '✓' : '✗'} ${name}, asked by the specification: ${events.slice(18)}`)
  if (!passed) say(output.slice(0, 2000))
  return passed
}

const tryGoTest = async (
  { name, command, args }: Cluster,
  { flags, passes, says }: GoTest,
  steps: number,
): Promise<boolean> => {
  chmodSync(PROGRAM, 0o755)
  const { status, output } = await run('env', [
    `RAFT_CONFORMANCE=${resolve(PROGRAM)}`,
    command,
    ...args(1, steps),
    ...flags,
  ])
  const passed = (status === 0) === passes && output.includes(says)
  say(
    `${passed ? '✓' : '✗'} ${name}: go test ${flags.join(' ')} ${passes ? 'passes' : 'fails'} with "${says}"`,
  )
  if (!passed) say(output.slice(0, 2000))
  return passed
}

const tryPeers = async (
  peers: readonly Peer[],
  seeds: number,
  steps: number,
): Promise<readonly boolean[]> => {
  const passed: boolean[] = []
  for (const peer of peers)
    for (const cluster of await peer.prepare()) {
      passed.push(await tryCluster(cluster, seeds, steps))
      const { adapter, goTest } = cluster
      if (goTest !== undefined) passed.push(await tryGoTest(cluster, goTest, steps))
      if (adapter !== undefined) passed.push(await tryAdapter(cluster, adapter, seeds))
    }
  return passed
}

const peersNamed = (names: readonly string[]): readonly Peer[] => {
  const unknown = names.find((name) => !PEERS.some((peer) => peer.name === name))
  if (unknown !== undefined)
    throw new Error(`${unknown}: known are ${PEERS.map(({ name }) => name).join(', ')}`)
  return PEERS.filter(({ name, onlyByName = false }) =>
    names.length === 0 ? !onlyByName : names.includes(name),
  )
}

/** @returns the exit code */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        help: { type: 'boolean', short: 'h' },
        seeds: { type: 'string', default: '50' },
        steps: { type: 'string', default: '2000' },
      },
    })
    if (values.help === true) {
      say(USAGE)
      return 0
    }
    const seeds = wholeNumber('seeds', values.seeds, 1)
    const steps = wholeNumber('steps', values.steps, 1)
    mkdirSync(FOLDER, { recursive: true })
    const passed = await tryPeers(peersNamed(positionals), seeds, steps)
    const failed = passed.filter((ok) => !ok).length
    say(`${String(passed.length - failed)} as expected, ${String(failed)} not`)
    return failed === 0 ? 0 : 1
  } catch (error) {
    return unusable(error)
  }
}
