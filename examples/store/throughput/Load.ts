/** Writes of 100 bytes to 1,000 keys, and how long they take. */
import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'

/** A cluster that runs. */
export interface System {
  /** Resolves to whether the leader acknowledged it. */
  readonly put: (key: string, value: string) => Promise<boolean>
  /** Processes. */
  readonly leader: number
  readonly followers: readonly number[]
  readonly stop: () => Promise<void>
}

const KEYS = 1000
const VALUE_BYTES = 100

/** Microseconds of processor time so far, as Linux tells them: in hundredths of a second. */
const timeOf = (pids: readonly number[]): number =>
  pids
    .flatMap((pid) =>
      readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /, '').split(' ').slice(11, 13),
    )
    .reduce((sum, ticks) => sum + 10_000 * Number(ticks), 0)

/**
 * Each client waits for its answer before it writes again.
 *
 * @param rate writes a second of all together, at most, evenly spaced
 * @returns latencies in milliseconds; `costs` in microseconds of processor time for each write, of
 *   the leader, all followers, and the clients
 */
export const load = async (system: System, clients: number, seconds: number, rate = Infinity) => {
  const times = () => [[system.leader], system.followers, [process.pid]].map(timeOf)
  const [before, began] = [times(), performance.now()]
  const latencies: number[] = []
  let asked = 0
  const client = async (): Promise<void> => {
    while (performance.now() - began < 1000 * seconds) {
      const n = asked++
      const early = began + (1000 * n) / rate - performance.now()
      if (early > 0) await setTimeout(early)
      const sent = performance.now()
      if (await system.put(`key${n % KEYS}`, String(n).padEnd(VALUE_BYTES, '.')))
        latencies.push(performance.now() - sent)
    }
  }
  await Promise.all(Array.from({ length: clients }, client))
  const done = latencies.length
  if (done === 0) throw new Error(`none of ${asked} writes was acknowledged`)
  const perSecond = (1000 * done) / (performance.now() - began)
  const costs = times().map((time, k) => (time - (before[k] ?? 0)) / done)
  latencies.sort((a, b) => a - b)
  const quantile = (share: number): number => latencies[Math.floor(share * done)] ?? 0
  return {
    done,
    failed: asked - done,
    perSecond,
    costs,
    median: quantile(0.5),
    slow: quantile(0.99),
  }
}
