/** Servers of the store as processes on loopback, with all their files in one folder. */
import { type ChildProcess, fork } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import type { Config } from '../Config.ts'

export const LOOPBACK = '127.0.0.1'
export const FIVE = ['s1', 's2', 's3', 's4', 's5']

const isFree = (port: number): Promise<boolean> =>
  new Promise((done) => {
    const probe = createServer().on('error', () => done(false))
    probe.listen(port, LOOPBACK, () => probe.close(() => done(true)))
  })

/**
 * The first of twenty free ports. They lie below those that the system gives to connections, and the
 * last one stays taken, so that no other cluster moves in while the servers are down.
 */
export const freePorts = async (): Promise<number> => {
  const first = 10_000 + 20 * randomInt(1000)
  const free = await Promise.all(Array.from({ length: 20 }, (_, k) => isFree(first + k)))
  if (free.includes(false)) return freePorts()
  createServer()
    .listen(first + 19, LOOPBACK)
    .unref()
  return first
}

/** Server k, from 1, listens for clients at `port + k`, and for the others ten higher. */
export const placesOf = (ids: readonly string[], port: number): Config['servers'] =>
  Object.fromEntries(
    ids.map((id, k) => [id, { host: LOOPBACK, clientPort: port + k + 1, port: port + k + 11 }]),
  )

export interface Plan {
  readonly folder: string
  readonly servers: Config['servers']
  readonly isRecorded: boolean
  /** What a server's configuration has otherwise than usual. */
  readonly config?: (id: string) => Partial<Config>
  /** Another program than the store's own, and what it is given behind the configuration. */
  readonly program?: readonly [string, ...string[]]
  readonly nodeOptions?: (id: string) => string[]
  /** Gets each line that a server prints. */
  readonly hear?: (id: string, line: string) => void
}

export interface StoreCluster {
  readonly ids: readonly string[]
  /** Where each listens for clients. */
  readonly ports: ReadonlyMap<string, number>
  readonly traces: readonly string[]
  readonly running: ReadonlyMap<string, ChildProcess>
  /** Starts those that do not run. Rejects with the last words of one that does not come up. */
  readonly start: (ids?: readonly string[]) => Promise<void>
  /** With SIGKILL. */
  readonly kill: (ids?: readonly string[]) => Promise<void>
}

/** None runs yet. */
export const clusterOf = (plan: Plan): StoreCluster => {
  const { folder, servers, program: [program, ...args] = ['build/examples/store/main.js'] } = plan
  const ids = Object.keys(servers)
  const running = new Map<string, ChildProcess>()
  const env = { ...process.env, RAFT_TRACE: plan.isRecorded ? join(folder, 'traces') : '' }
  const usual = {
    servers,
    voters: ids,
    electionTimeout: 1000,
    batchInterval: 0,
    snapshotEvery: 1000,
    tls: null,
  }
  const start = (id: string): Promise<void> =>
    new Promise((up, fail) => {
      const file = join(folder, `${id}.json`)
      writeFileSync(
        file,
        JSON.stringify({ id, folder: id, ...usual, ...plan.config?.(id) }, null, 2),
      )
      const child = fork(program, [file, ...args], {
        env,
        silent: true,
        execArgv: plan.nodeOptions?.(id) ?? [],
      })
      running.set(id, child)
      let said = ''
      const hear = (text: Buffer): void => {
        said = String(text).trim()
        plan.hear?.(id, said)
      }
      child.stderr?.on('data', hear)
      child.stdout?.on('data', hear).on('data', () => up())
      child.on('error', fail).on('close', (code) => {
        running.delete(id)
        fail(new Error(`${id} ended with ${String(code)}: ${said}`))
      })
    })
  const kill = async (id: string): Promise<void> => {
    const child = running.get(id)
    child?.kill('SIGKILL')
    if (child !== undefined) await once(child, 'close')
  }
  mkdirSync(folder, { recursive: true })
  return {
    ids,
    ports: new Map(Object.entries(servers).map(([id, { clientPort }]) => [id, clientPort])),
    traces: ids.map((id) => join(folder, 'traces', `${id}.ndjson`)),
    running,
    start: async (some = ids) =>
      void (await Promise.all(some.filter((id) => !running.has(id)).map(start))),
    kill: async (some = ids) => void (await Promise.all(some.map(kill))),
  }
}
