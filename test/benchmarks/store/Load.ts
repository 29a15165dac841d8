/** A load generator that writes 100-byte values to 1,000 keys and measures latency and CPU time. */
import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'

/** A running cluster to benchmark. */
export interface BenchmarkTarget {
  /** Writes a value. Resolves to true if the leader acknowledged the write. */
  readonly put: (key: string, value: string) => Promise<boolean>
  readonly leader: number
  readonly followers: readonly number[]
  readonly stop: () => Promise<void>
}

const KEYS = 1000
const VALUE_BYTES = 100

/** Returns the processes' total CPU time in microseconds, converted from /proc's 10 ms ticks. */
const cpuMicros = (pids: readonly number[]): number =>
  pids
    .flatMap((pid) =>
      readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /, '').split(' ').slice(11, 13),
    )
    .reduce((sum, ticks) => sum + 10_000 * Number(ticks), 0)

/**
 * Runs closed-loop clients, each of which waits for a response before its next write.
 *
 * @param rate the maximum number of writes per second across all clients, evenly spaced
 * @returns write counts, throughput, and latencies. `cpuMicrosPerWrite` has three elements: the
 *   leader, all followers together, and the clients.
 * @throws Error if no write succeeds
 */
export const runLoad = async (
  system: BenchmarkTarget,
  clients: number,
  seconds: number,
  rate = Infinity,
) => {
  const times = () => [[system.leader], system.followers, [process.pid]].map(cpuMicros)
  const [before, startMs] = [times(), performance.now()]
  const latencies: number[] = []
  let attempted = 0
  const client = async (): Promise<void> => {
    while (performance.now() - startMs < 1000 * seconds) {
      const n = attempted++
      const waitMs = startMs + (1000 * n) / rate - performance.now()
      if (waitMs > 0) await setTimeout(waitMs)
      const sent = performance.now()
      if (await system.put(`key${n % KEYS}`, String(n).padEnd(VALUE_BYTES, '.')))
        latencies.push(performance.now() - sent)
    }
  }
  await Promise.all(Array.from({ length: clients }, client))
  const acknowledged = latencies.length
  if (acknowledged === 0) throw new Error(`no write was acknowledged (${attempted} attempted)`)
  const perSecond = (1000 * acknowledged) / (performance.now() - startMs)
  const cpuMicrosPerWrite = times().map((time, k) => (time - (before[k] ?? 0)) / acknowledged)
  latencies.sort((a, b) => a - b)
  const quantile = (share: number): number => latencies[Math.floor(share * acknowledged)] ?? 0
  return {
    acknowledged,
    failed: attempted - acknowledged,
    perSecond,
    cpuMicrosPerWrite,
    medianMs: quantile(0.5),
    p99Ms: quantile(0.99),
  }
}
