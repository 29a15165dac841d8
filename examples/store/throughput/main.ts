/**
 * `npm run verify -- throughput [--seconds N]`: the store beside etcd, as a table for docs/Hosting.md. With
 * `--follow`: at which rates `check --follow` keeps up with the store. Both need Linux.
 */
import { once } from 'node:events'
import { mkdirSync, rmSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { appendNow, openJournal } from '../host/Journal.ts'
import { count, duration } from '../../../src/report/Figures.ts'
import { askAt, leaderOf, until } from '../cluster/Client.ts'
import { clusterOf, FIVE, freePorts, placesOf, type Plan } from '../cluster/Cluster.ts'
import { followTraces } from '../cluster/Follower.ts'
import {
  exitAtSignals,
  say,
  sayHead,
  sayRow,
  unusable,
  wholeNumber,
} from '../../../scripts/running/CommandLine.ts'
import { etcdVersion, startEtcd } from './Etcd.ts'
import { load, type System } from './Load.ts'
import { sharesIn } from './Profile.ts'

/** Not the folder for temporary files, which may be in memory. */
const FOLDER = join('build', 'throughput')
const MANY = 256

const startStore = async (name: string, plan: Partial<Plan> = {}) => {
  const servers = placesOf(FIVE, await freePorts())
  const cluster = clusterOf({ folder: join(FOLDER, name), servers, isRecorded: false, ...plan })
  await cluster.start()
  const { id } = await until('a leader', () => leaderOf(cluster))
  const pidOf = (server: string): number => cluster.running.get(server)?.pid ?? 0
  const port = cluster.ports.get(id) ?? 0
  // The clients connect beforehand: a busy Node accepts one connection in each turn of its loop.
  await Promise.all(Array.from({ length: MANY }, () => askAt(port, ['GET', '/status'])))
  const system: System = {
    put: async (key, value) => (await askAt(port, ['PUT', `/keys/${key}`, value])).status === 200,
    leader: pidOf(id),
    followers: FIVE.filter((other) => other !== id).map(pidOf),
    stop: async () => {
      // Not killed, so that a profile is written.
      const children = [...cluster.running.values()]
      for (const child of children) child.disconnect()
      await Promise.all(children.map((child) => once(child, 'exit')))
    },
  }
  return { ...system, id, traces: cluster.traces }
}

const measure = async (name: string, system: System, seconds: number): Promise<void> => {
  for (const clients of [1, 16, MANY]) {
    await load(system, clients, seconds / 2) // To warm up, and to connect.
    const { perSecond, median, slow, failed, costs } = await load(system, clients, seconds)
    const latencies = [median, slow].map((ms) => `${ms.toFixed(1)} ms`)
    sayRow(
      name,
      count(clients),
      count(perSecond),
      ...latencies,
      count(failed),
      costs.map(count).join(' + '),
    )
  }
  await system.stop()
}

const syncTime = (writes = 200): string => {
  const journal = openJournal(FOLDER)
  const began = performance.now()
  for (let n = 0; n < writes; n++) appendNow(journal, n)
  return ((performance.now() - began) / writes).toFixed(2)
}

const besideEtcd = async (seconds: number): Promise<void> => {
  const etcd = `etcd ${await etcdVersion()}`
  sayHead(
    'system',
    'clients',
    'writes/s',
    'median',
    '99 %',
    'failed',
    'µs of processor a write: leader + followers + clients',
  )
  await measure(etcd, await startEtcd(join(FOLDER, 'etcd')), seconds)
  await measure('this store', await startStore('store'), seconds)
  const profiled = await startStore('profiled', {
    nodeOptions: (id) => ['--cpu-prof', `--cpu-prof-dir=${FOLDER}`, `--cpu-prof-name=${id}`],
  })
  await load(profiled, MANY, seconds)
  await profiled.stop()
  say(
    `\nOne append with \`fdatasync\` takes ${syncTime()} ms. With ${MANY} clients our leader's time goes into:`,
  )
  say(`${sharesIn(join(FOLDER, profiled.id))}.`)
}

/** Milliseconds between batches, and writes a second. */
const PACES = [
  [0, 100],
  [0, 1000],
  [20, 1000],
  [50, 1000],
  [50, 2000],
] as const

const whileChecked = async (seconds: number): Promise<void> => {
  sayHead(
    'batchInterval',
    'writes/s asked for',
    'done',
    'median',
    'lines a write',
    'verdict after the last write',
  )
  for (const [batchInterval, rate] of PACES) {
    const store = await startStore(`${batchInterval}-${rate}`, {
      isRecorded: true,
      config: () => ({ batchInterval }),
    })
    const follower = await followTraces(store.traces)
    const { done, perSecond, median } = await load(store, MANY, seconds, rate)
    const ended = performance.now()
    await store.stop()
    const { holds, says } = await follower.finish()
    if (!holds) throw new Error(says)
    const lines = Number(/([\d,]+) events/.exec(says)?.[1]?.replaceAll(',', ''))
    sayRow(
      duration(batchInterval),
      count(rate),
      count(perSecond),
      duration(median),
      (lines / done).toFixed(1),
      duration(performance.now() - ended),
    )
  }
}

/** @returns the exit code */
export const main = async (args: string[]): Promise<number> => {
  exitAtSignals()
  try {
    const { values } = parseArgs({
      args,
      options: { seconds: { type: 'string' }, follow: { type: 'boolean' } },
    })
    const seconds = wholeNumber('seconds', values.seconds ?? (values.follow ? '20' : '10'), 1)
    rmSync(FOLDER, { recursive: true, force: true })
    mkdirSync(FOLDER)
    const busy = loadavg()[0]?.toFixed(1) ?? ''
    say(
      `Node ${process.versions.node}, ${availableParallelism()} cores, load average ${busy} at the start, ${seconds} s a row.\n`,
    )
    await (values.follow ? whileChecked : besideEtcd)(seconds)
    rmSync(FOLDER, { recursive: true })
    return 0
  } catch (error) {
    return process.exit(unusable(error))
  }
}
