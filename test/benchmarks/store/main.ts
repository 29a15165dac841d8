/** `npm run verify -- store` */
import { parseArgs } from 'node:util'
import {
  exitOnSignals,
  parseIntegerOption,
  printLine,
  printTableHeader,
  printTableRow,
  reportError,
} from '../../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { count } from '../../../src/report/Format.ts'
import { type Deployment, cpuSeconds } from './Deployment.ts'
import { startEtcd } from './startEtcd.ts'
import { startStore } from './startStore.ts'

const USAGE = `Usage: npm run verify -- store [OPTIONS]

Compares the example store with etcd, each as three processes on loopback. Both acknowledge a
write once a majority has synced it. Clients write 16 bytes to each of 5,000 keys in turn, over
HTTP and gRPC respectively. The CPU time is that of the servers. Needs Linux.

  --etcd FILE       The etcd program (default: etcd on the PATH)
  --rounds N        The rounds of three seconds for each system and number of clients (default: 5)
  --baseline DIR    Another built checkout to compare with`

const KEYS = 5000
const ROUND_MS = 3000
/** Enough writes to fill all keys, and for V8 to optimize the code that runs once per batch. */
const WARM_UP = [
  { clients: 1, writes: 6000 },
  { clients: 64, writes: 20_000 },
]

/** Writes until `isDone`, and returns the latency of each write in milliseconds. */
const load = async (
  { write }: Deployment,
  clients: number,
  isDone: (writes: number) => boolean,
): Promise<readonly number[]> => {
  const latencies: number[] = []
  let started = 0
  const runClient = async (): Promise<void> => {
    while (!isDone(started)) {
      const startMs = performance.now()
      await write(`key${started++ % KEYS}`)
      latencies.push(performance.now() - startMs)
    }
  }
  await Promise.all(Array.from({ length: clients }, runClient))
  return latencies
}

const measureRound = async (deployment: Deployment, clients: number) => {
  const [startSeconds, endMs] = [cpuSeconds(deployment), performance.now() + ROUND_MS]
  const latencies = await load(deployment, clients, () => performance.now() >= endMs)
  return { deployment, latencies, seconds: cpuSeconds(deployment) - startSeconds }
}

type Round = Awaited<ReturnType<typeof measureRound>>

const summarize = (rounds: readonly Round[], deployment: Deployment) => {
  const own = rounds.filter((round) => round.deployment === deployment)
  const sorted = Float64Array.from(own.flatMap(({ latencies }) => latencies)).sort()
  const percentile = (share: number): string =>
    (sorted[Math.floor(share * sorted.length)] ?? NaN).toFixed(1)
  const rate = sorted.length / own.reduce((sum, { seconds }) => sum + seconds, 0)
  return { rate, percentiles: [0.5, 0.99].map(percentile) }
}

/** Alternates between the systems, because the speed of a shared machine drifts. */
const compare = async (etcd: Deployment, stores: readonly Deployment[], roundCount: number) => {
  const deployments = [etcd, ...stores]
  for (const { clients, writes } of WARM_UP)
    await Promise.all(
      deployments.map((each) => load(each, clients, (started) => started >= writes)),
    )
  printTableHeader('Clients', 'System', 'Writes per CPU second', 'Ratio', 'p50 (ms)', 'p99 (ms)')
  for (const clients of [1, 64]) {
    const rounds: Round[] = []
    for (let k = 0; k < roundCount; k++)
      for (const deployment of deployments) rounds.push(await measureRound(deployment, clients))
    for (const deployment of deployments) {
      const { rate, percentiles } = summarize(rounds, deployment)
      const ratio = (rate / summarize(rounds, etcd).rate).toFixed(2)
      printTableRow(count(clients), deployment.name, count(Math.round(rate)), ratio, ...percentiles)
    }
  }
}

export const main = async (args: readonly string[]): Promise<number> => {
  const { values } = parseArgs({
    args: [...args],
    options: {
      etcd: { type: 'string', default: 'etcd' },
      rounds: { type: 'string', default: '5' },
      baseline: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  })
  if (values.help === true) {
    printLine(USAGE)
    return 0
  }
  exitOnSignals()
  try {
    const rounds = parseIntegerOption('rounds', values.rounds, 1)
    await withTemporaryDirectory(async (root) => {
      await using stack = new AsyncDisposableStack()
      const etcd = await startEtcd(stack, root, values.etcd)
      const stores = [await startStore(stack, root, 'The example store', '.')]
      if (values.baseline !== undefined)
        stores.push(await startStore(stack, root, 'Baseline', values.baseline))
      await compare(etcd, stores, rounds)
    })
    return 0
  } catch (error) {
    return reportError(error)
  }
}
