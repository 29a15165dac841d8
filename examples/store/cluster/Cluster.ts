/** Runs store servers as child processes on loopback, with all their files in one directory. */
import { type ChildProcess, fork } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import type { Config } from '../Config.ts'

export const LOOPBACK = '127.0.0.1'
export const FIVE_SERVERS = ['s1', 's2', 's3', 's4', 's5']

const isFree = (port: number): Promise<boolean> =>
  new Promise((done) => {
    const probe = createServer().on('error', () => done(false))
    probe.listen(port, LOOPBACK, () => probe.close(() => done(true)))
  })

/**
 * Finds 20 consecutive free ports below the ephemeral range and returns the first. This process
 * keeps listening on the last port, so that no other cluster takes the range while servers are
 * down.
 */
export const reservePorts = async (): Promise<number> => {
  const first = 10_000 + 20 * randomInt(1000)
  const free = await Promise.all(Array.from({ length: 20 }, (_, k) => isFree(first + k)))
  if (free.includes(false)) return reservePorts()
  createServer()
    .listen(first + 19, LOOPBACK)
    .unref()
  return first
}

/** Assigns server k (counting from 1) the client port `port + k` and peer port `port + k + 10`. */
export const assignAddresses = (ids: readonly string[], port: number): Config['servers'] =>
  Object.fromEntries(
    ids.map((id, k) => [id, { host: LOOPBACK, clientPort: port + k + 1, port: port + k + 11 }]),
  )

export interface StoreClusterOptions {
  readonly directory: string
  readonly servers: Config['servers']
  readonly recordTraces: boolean
  /** Returns a server's overrides of the default configuration. */
  readonly config?: (id: string) => Partial<Config>
  /**
   * A script to run instead of the store's main.js, followed by extra arguments. The script
   * receives the path of the configuration file before those arguments.
   */
  readonly program?: readonly [string, ...string[]]
  readonly nodeOptions?: (id: string) => string[]
  /** Called with each chunk of text that a server writes to stdout or stderr, trimmed. */
  readonly onOutput?: (id: string, line: string) => void
}

export interface StoreCluster {
  readonly ids: readonly string[]
  /** The client port of each server. */
  readonly ports: ReadonlyMap<string, number>
  readonly traces: readonly string[]
  readonly running: ReadonlyMap<string, ChildProcess>
  /**
   * Starts the given servers (default: all) unless they are already running. If a server exits
   * during startup, the promise rejects with that server's last output.
   */
  readonly start: (ids?: readonly string[]) => Promise<void>
  /** Kills the given servers (default: all) with SIGKILL and waits for them to exit. */
  readonly kill: (ids?: readonly string[]) => Promise<void>
}

/** Creates a cluster and its directory, without starting any servers. */
export const createStoreCluster = (options: StoreClusterOptions): StoreCluster => {
  const {
    directory,
    servers,
    program: [program, ...args] = ['build/examples/store/main.js'],
  } = options
  const ids = Object.keys(servers)
  const running = new Map<string, ChildProcess>()
  const env = { ...process.env, RAFT_TRACE: options.recordTraces ? join(directory, 'traces') : '' }
  const defaults = {
    servers,
    voters: ids,
    electionTimeout: 1000,
    batchInterval: 0,
    snapshotEvery: 1000,
    tls: null,
  }
  const start = (id: string): Promise<void> =>
    new Promise((resolve, reject) => {
      const file = join(directory, `${id}.json`)
      writeFileSync(
        file,
        JSON.stringify({ id, folder: id, ...defaults, ...options.config?.(id) }, null, 2),
      )
      const child = fork(program, [file, ...args], {
        env,
        silent: true,
        execArgv: options.nodeOptions?.(id) ?? [],
      })
      running.set(id, child)
      let lastOutput = ''
      const onOutput = (text: Buffer): void => {
        lastOutput = String(text).trim()
        options.onOutput?.(id, lastOutput)
      }
      child.stderr?.on('data', onOutput)
      child.stdout?.on('data', onOutput).on('data', () => resolve())
      child.on('error', reject).on('close', (code) => {
        running.delete(id)
        reject(new Error(`${id} exited with code ${String(code)}: ${lastOutput}`))
      })
    })
  const kill = async (id: string): Promise<void> => {
    const child = running.get(id)
    child?.kill('SIGKILL')
    if (child !== undefined) await once(child, 'close')
  }
  mkdirSync(directory, { recursive: true })
  return {
    ids,
    ports: new Map(Object.entries(servers).map(([id, { clientPort }]) => [id, clientPort])),
    traces: ids.map((id) => join(directory, 'traces', `${id}.ndjson`)),
    running,
    start: async (selected = ids) =>
      void (await Promise.all(selected.filter((id) => !running.has(id)).map(start))),
    kill: async (selected = ids) => void (await Promise.all(selected.map(kill))),
  }
}
