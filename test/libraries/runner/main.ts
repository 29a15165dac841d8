/**
 * `npm run verify -- libraries`: runs clusters of real implementations with random schedules and faults, has `check`
 * judge what they log, and makes the tables of `docs/Implementations.md` of it.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import type { Finding } from '../../../src/adapter/gallery/Bug.ts'
import { say, unusable, wholeNumber } from '../../../scripts/running/CommandLine.ts'
import { adapted } from './adapted.ts'
import { etcd } from './etcd.ts'
import { hashicorp, hashicorpFaults } from './hashicorp.ts'
import { lab } from './lab.ts'
import { laterMicroRaft, microRaft } from './microraft.ts'
import type { LibraryCluster, Library, Peer } from './Peer.ts'
import { pysyncobj } from './pysyncobj.ts'
import { raftRs } from './raft-rs.ts'
import { HAS_IT, rowOf, unbacked, type Row, type Tried } from './Row.ts'
import { MEASURED, PAGE, keptTrace, measured, titleOf, withTables } from './tables.ts'
import { answerOf } from './tools.ts'
import { told, traceOf, tryCluster, tryGoTest, tryWalks } from './trial.ts'

const RECORDED = [etcd, pysyncobj, raftRs, microRaft]
const IN_CI = [...RECORDED, hashicorp, lab]
const IN_TABLE = [...RECORDED, hashicorpFaults, laterMicroRaft, ...adapted]
const PEERS = [...IN_TABLE, hashicorp, lab]

const namesOf = (peers: readonly Peer[]): string => peers.map(({ name }) => name).join(', ')

const USAGE = `npm run verify -- libraries [NAME...] [--seeds N] [--steps N] [--table]

Runs clusters of implementations and checks their traces, which are in build/peers/traces afterwards.
Those that are named are tried for the bugs of the gallery, too.

  NAME        ${namesOf(PEERS)};
              without one: ${namesOf(IN_CI)}
  --seeds N   how many runs of each cluster (50)
  --steps N   events of each run (2000)
  --table     puts what is as expected into ${PAGE}; without a name, of all libraries

Exit code 0 if every trace is as expected, 1 if not, 2 if nothing could be run.
`

interface Asked {
  readonly seeds: number
  readonly steps: number
  readonly gallery: boolean
  readonly table: boolean
}

type Trial = Tried & { readonly cluster: LibraryCluster }

/** Puts a row in the place of what was measured before, and keeps the traces of its schedules. */
const publish = (row: Row, trials: readonly Trial[]): void => {
  const placeOf = (one: Row): string => `${one.language} ${titleOf(one)}`
  const rows = [...measured().filter((one) => titleOf(one) !== titleOf(row)), row].toSorted(
    (a, b) => placeOf(a).localeCompare(placeOf(b), 'en'),
  )
  writeFileSync(MEASURED, `${JSON.stringify(rows, undefined, 1)}\n`)
  writeFileSync(PAGE, withTables(readFileSync(PAGE, 'utf8'), rows))
  for (const { cluster } of trials)
    for (const { schedule } of cluster.bugs ?? [])
      if (schedule !== undefined)
        cpSync(traceOf(cluster, schedule), keptTrace(cluster.name, schedule))
}

const measure = async (
  library: Library,
  command: string,
  trials: readonly Trial[],
): Promise<Row> => {
  const adapter = trials[0]?.cluster.adapter
  if (adapter === undefined) return rowOf(library, command, trials)
  say(`  raft-conformance replay --adapter "${adapter}" --bugs`)
  const answer = await answerOf(['replay', '--adapter', adapter, '--bugs'])
  return rowOf(library, command, trials, (answer as { readonly bugs: readonly Finding[] }).bugs)
}

const tryPeer = async (
  peer: Peer,
  { seeds, steps, gallery, table }: Asked,
): Promise<readonly boolean[]> => {
  const outcomes: boolean[] = []
  const libraries = new Map<Library, readonly Trial[]>()
  for (const cluster of await peer.prepare()) {
    const { goTest, walks = false, library } = cluster
    const { passed, verdicts } = await tryCluster(cluster, seeds, steps)
    outcomes.push(passed)
    if (goTest !== undefined) outcomes.push(await tryGoTest(cluster, goTest, steps))
    if (walks) outcomes.push(await tryWalks(cluster, seeds))
    if (library && gallery)
      libraries.set(library, [...(libraries.get(library) ?? []), { cluster, verdicts }])
  }
  for (const [library, trials] of libraries) {
    const row = await measure(library, `${peer.name} --seeds ${seeds} --steps ${steps}`, trials)
    if (row.gallery !== undefined) {
      const shown = Object.entries(row.gallery).flatMap(([name, it]) => (it === HAS_IT ? name : []))
      outcomes.push(
        told(`${titleOf(row)}, the gallery shows: ${shown.join(', ') || 'no bug'}`, unbacked(row)),
      )
    }
    if (table && outcomes.every(Boolean)) publish(row, trials)
  }
  return outcomes
}

const peerNamed = (name: string): Peer => {
  const peer = PEERS.find((one) => one.name === name)
  if (peer === undefined) throw new Error(`${name}: known are ${namesOf(PEERS)}`)
  return peer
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
        table: { type: 'boolean', default: false },
      },
    })
    if (values.help === true) {
      say(USAGE)
      return 0
    }
    const { table } = values
    const seeds = wholeNumber('seeds', values.seeds, 1)
    const steps = wholeNumber('steps', values.steps, 1)
    const all = table ? IN_TABLE : IN_CI
    const peers = positionals.length === 0 ? all : positionals.map(peerNamed)
    const passed: boolean[] = []
    for (const peer of peers)
      passed.push(...(await tryPeer(peer, { seeds, steps, table, gallery: peers !== IN_CI })))
    const failed = passed.filter((ok) => !ok).length
    say(`${String(passed.length - failed)} as expected, ${String(failed)} not`)
    return failed === 0 ? 0 : 1
  } catch (error) {
    return unusable(error)
  }
}
