/**
 * `npm run verify -- throughput [--seconds N] [--follow]`
 *
 * Benchmarks the store against etcd and prints a table. With `--follow`, it instead measures the
 * write rates that `check --follow` can keep up with. Requires Linux.
 */
import { once } from 'node:events'
import { appendFileSync, closeSync, fdatasyncSync, mkdirSync, openSync, rmSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { count, duration } from '../../../src/report/Format.ts'
import { sendToPort, findLeader, waitFor } from '../../../examples/store/cluster/Client.ts'
import {
  createStoreCluster,
  FIVE_SERVERS,
  reservePorts,
  type StoreClusterOptions,
} from '../../../examples/store/cluster/Cluster.ts'
import { startLiveChecker } from '../../../examples/store/cluster/LiveChecker.ts'
import {
  exitOnSignals,
  printLine,
  printTableHeader,
  printTableRow,
  reportError,
  parseIntegerOption,
} from '../../../scripts/running/CommandLine.ts'
import { etcdVersion, startEtcd } from './Etcd.ts'
import { runLoad, type BenchmarkTarget } from './Load.ts'
import { summarizeProfile } from './Profile.ts'

/** The data directory. The system's temporary directory is avoided because it may be in memory. */
const DIRECTORY = join('build', 'throughput')
const MAX_CLIENTS = 256

const startStore = async (name: string, overrides: Partial<StoreClusterOptions> = {}) => {
  const cluster = createStoreCluster({
    directory: join(DIRECTORY, name),
    names: FIVE_SERVERS,
    firstPort: await reservePorts(),
    recordTraces: false,
    ...overrides,
  })
  await cluster.start()
  const { name: leader } = await waitFor('a leader', () => findLeader(cluster))
  const pidOf = (server: string): number => cluster.running.get(server)?.pid ?? 0
  const port = cluster.ports.get(leader) ?? 0
  // Connect in advance, because a busy Node.js server accepts one connection per event loop turn.
  await Promise.all(Array.from({ length: MAX_CLIENTS }, () => sendToPort(port, ['GET', '/status'])))
  const system: BenchmarkTarget = {
    put: async (key, value) =>
      (await sendToPort(port, ['PUT', `/keys/${key}`, value])).status === 200,
    leader: pidOf(leader),
    followers: FIVE_SERVERS.filter((other) => other !== leader).map(pidOf),
    stop: async () => {
      // Let the servers exit normally, because a killed process does not write its CPU profile.
      const children = [...cluster.running.values()]
      for (const child of children) child.disconnect()
      await Promise.all(children.map((child) => once(child, 'exit')))
    },
  }
  return { ...system, leaderName: leader, traces: cluster.traces }
}

const measure = async (name: string, system: BenchmarkTarget, seconds: number): Promise<void> => {
  for (const clients of [1, 16, MAX_CLIENTS]) {
    await runLoad(system, clients, seconds / 2) // Warm up and open the connections.
    const { perSecond, medianMs, p99Ms, failed, cpuMicrosPerWrite } = await runLoad(
      system,
      clients,
      seconds,
    )
    const latencies = [medianMs, p99Ms].map((ms) => `${ms.toFixed(1)} ms`)
    printTableRow(
      name,
      count(clients),
      count(perSecond),
      ...latencies,
      count(failed),
      cpuMicrosPerWrite.map(count).join(' + '),
    )
  }
  await system.stop()
}

const measureSyncMs = (writes = 200): string => {
  const fd = openSync(join(DIRECTORY, 'sync'), 'a')
  const startMs = performance.now()
  for (let n = 0; n < writes; n++) {
    appendFileSync(fd, `${n}\n`)
    fdatasyncSync(fd)
  }
  closeSync(fd)
  return ((performance.now() - startMs) / writes).toFixed(2)
}

const compareWithEtcd = async (seconds: number): Promise<void> => {
  const etcd = `etcd ${await etcdVersion()}`
  printTableHeader(
    'system',
    'clients',
    'writes/s',
    'median',
    'p99',
    'failed',
    'CPU µs per write: leader + followers + clients',
  )
  await measure(etcd, await startEtcd(join(DIRECTORY, 'etcd')), seconds)
  await measure('this store', await startStore('store'), seconds)
  const profiled = await startStore('profiled', {
    nodeOptions: (name) => ['--cpu-prof', `--cpu-prof-dir=${DIRECTORY}`, `--cpu-prof-name=${name}`],
  })
  await runLoad(profiled, MAX_CLIENTS, seconds)
  await profiled.stop()
  printLine(
    `\nOne append with \`fdatasync\` takes ${measureSyncMs()} ms. CPU profile of the store's leader with ${MAX_CLIENTS} clients:`,
  )
  printLine(`${summarizeProfile(join(DIRECTORY, profiled.leaderName))}.`)
}

/** The target rates at which to measure `check --follow`, in writes per second. */
const FOLLOW_RATES = [100, 300, 1000]

const measureLiveChecking = async (seconds: number): Promise<void> => {
  printTableHeader(
    'target writes/s',
    'actual writes/s',
    'median',
    'trace lines per write',
    'verdict delay after the last write',
  )
  for (const rate of FOLLOW_RATES) {
    const store = await startStore(String(rate), { recordTraces: true })
    const checker = await startLiveChecker(store.traces())
    const { acknowledged, perSecond, medianMs } = await runLoad(store, MAX_CLIENTS, seconds, rate)
    const ended = performance.now()
    await store.stop()
    const { passed, summary } = await checker.finish()
    if (!passed) throw new Error(summary)
    const lines = Number(/([\d,]+) events/.exec(summary)?.[1]?.replaceAll(',', ''))
    printTableRow(
      count(rate),
      count(perSecond),
      duration(medianMs),
      (lines / acknowledged).toFixed(1),
      duration(performance.now() - ended),
    )
  }
}

/** Runs the benchmark and returns exit code 0. Exits with code 2 on any error. */
export const main = async (args: string[]): Promise<number> => {
  exitOnSignals()
  try {
    const { values } = parseArgs({
      args,
      options: { seconds: { type: 'string' }, follow: { type: 'boolean' } },
    })
    const seconds = parseIntegerOption(
      'seconds',
      values.seconds ?? (values.follow ? '20' : '10'),
      1,
    )
    rmSync(DIRECTORY, { recursive: true, force: true })
    mkdirSync(DIRECTORY)
    const loadAverage = loadavg()[0]?.toFixed(1) ?? ''
    printLine(
      `Node ${process.versions.node}, ${availableParallelism()} cores, load average ${loadAverage} at the start, ${seconds} s per row.\n`,
    )
    await (values.follow ? measureLiveChecking : compareWithEtcd)(seconds)
    rmSync(DIRECTORY, { recursive: true })
    return 0
  } catch (error) {
    return process.exit(reportError(error))
  }
}
