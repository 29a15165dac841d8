/** Runs store servers as child processes on loopback, with all their files in one directory. */
import { type ChildProcess, fork } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { createJournal } from 'raft-conformance/node'
import type { Config } from '../Config.ts'

export const LOOPBACK = '127.0.0.1'
export const FIVE_SERVERS = ['s1', 's2', 's3', 's4', 's5']

/** The number of ports that a cluster reserves, which is enough for servers s1 to s14. */
const RESERVED_PORTS = 150

const tryListen = (port: number): Promise<Server | null> =>
  new Promise((done) => {
    const server = createServer().on('error', () => done(null))
    server.listen(port, LOOPBACK, () => done(server.unref()))
  })

/**
 * Finds a range of free ports below the ephemeral range and returns the first. This process keeps
 * listening on the last port, so that no other cluster takes the range while servers are down.
 */
export const reservePorts = async (): Promise<number> => {
  const first = 10_000 + RESERVED_PORTS * randomInt(140)
  if ((await tryListen(first + RESERVED_PORTS - 1)) === null) return reservePorts()
  const probes = await Promise.all(
    Array.from({ length: RESERVED_PORTS - 1 }, (_, k) => tryListen(first + k)),
  )
  await Promise.all(probes.flatMap((probe) => (probe ? [once(probe.close(), 'close')] : [])))
  return probes.includes(null) ? reservePorts() : first
}

/** Returns the peer port of the server named sK, which is `firstPort` + 10K. */
export const peerPortOf = (firstPort: number, name: string): number =>
  firstPort + 10 * Number(name.slice(1))

/** Returns the NAME in an id of the form NAME@HOST:PORT. */
export const nameOf = (id: string): string => id.replace(/@.*/, '')

export interface StoreClusterOptions {
  readonly directory: string
  /** The names of the initial voters. A name is "s" followed by a positive integer. */
  readonly names: readonly string[]
  /** The start of the cluster's port range. */
  readonly firstPort: number
  readonly recordTraces: boolean
  /** Returns a server's overrides of the default configuration. */
  readonly config?: (name: string) => Partial<Config>
  /** The script and arguments that start a server, to which the configuration's path is appended. */
  readonly program?: readonly [string, ...string[]]
  /** Called with each chunk of text that a server writes to stdout or stderr, trimmed. */
  readonly onOutput?: (name: string, line: string) => void
}

/** A cluster whose servers are addressed by name. */
export interface StoreCluster {
  /** Returns the names of the servers that have been added and not retired. */
  readonly names: () => readonly string[]
  readonly idOf: (name: string) => string
  /** The HTTP port of each server. */
  readonly ports: ReadonlyMap<string, number>
  /** Returns the paths of all traces, including those of retired servers. */
  readonly traces: () => readonly string[]
  readonly running: ReadonlyMap<string, ChildProcess>
  /** Creates a server's files, without starting the server or changing the membership. */
  readonly add: (name: string) => void
  /** Kills a server permanently. */
  readonly retire: (name: string) => Promise<void>
  /**
   * Starts the given servers (default: all) unless they are already running. If a server exits
   * during startup, the promise rejects with that server's last output.
   */
  readonly start: (names?: readonly string[]) => Promise<void>
  /** Kills the given servers (default: all) with SIGKILL and waits for them to exit. */
  readonly kill: (names?: readonly string[]) => Promise<void>
}

const startServer = (
  options: StoreClusterOptions,
  running: Map<string, ChildProcess>,
  name: string,
): Promise<void> =>
  new Promise((resolve, reject) => {
    const { directory, recordTraces, program } = options
    const [script, ...args] = program ?? ['build/examples/store/main.js', 'start']
    const child = fork(script, [...args, join(directory, `${name}.json`)], {
      env: { ...process.env, RAFT_TRACE: recordTraces ? join(directory, 'traces') : '' },
      silent: true,
      execArgv: [],
    })
    running.set(name, child)
    let lastOutput = ''
    const onOutput = (text: Buffer): void => {
      lastOutput = String(text).trim()
      options.onOutput?.(name, lastOutput)
    }
    child.stderr?.on('data', onOutput)
    child.stdout?.on('data', onOutput).on('data', () => resolve())
    child.on('error', reject).on('close', (code) => {
      running.delete(name)
      reject(new Error(`${name} exited with code ${String(code)}: ${lastOutput}`))
    })
  })

/**
 * Creates a cluster and its files, without starting any servers. A server whose configuration file
 * already exists keeps its data directory, and never gets a new one.
 */
export const createStoreCluster = (options: StoreClusterOptions): StoreCluster => {
  const { directory, firstPort } = options
  const ports = new Map<string, number>()
  const running = new Map<string, ChildProcess>()
  const names = (): readonly string[] => [...ports.keys()]
  const idOf = (name: string): string => `${name}@${LOOPBACK}:${peerPortOf(firstPort, name)}`
  const add = (name: string): void => {
    const file = join(directory, `${name}.json`)
    const config: Config = {
      id: idOf(name),
      cluster: 'example',
      initialVoters: options.names.map(idOf),
      directory: name,
      electionTimeoutMs: 1000,
      snapshotEvery: 1000,
      tls: null,
      ...options.config?.(name),
    }
    if (!existsSync(file)) createJournal(join(directory, config.directory), config)
    writeFileSync(file, JSON.stringify(config, null, 2))
    ports.set(name, peerPortOf(firstPort, name) + 1)
  }
  const kill = async (name: string): Promise<void> => {
    const child = running.get(name)
    child?.kill('SIGKILL')
    if (child !== undefined) await once(child, 'close')
  }
  mkdirSync(directory, { recursive: true })
  options.names.forEach(add)
  return {
    names,
    idOf,
    ports,
    traces: () =>
      readdirSync(join(directory, 'traces'))
        .filter((file) => file.endsWith('.ndjson'))
        .map((file) => join(directory, 'traces', file)),
    running,
    add,
    retire: (name) => {
      ports.delete(name)
      return kill(name)
    },
    start: async (selected = names()) => {
      const stopped = selected.filter((name) => !running.has(name))
      await Promise.all(stopped.map((name) => startServer(options, running, name)))
    },
    kill: async (selected = names()) => void (await Promise.all(selected.map(kill))),
  }
}
