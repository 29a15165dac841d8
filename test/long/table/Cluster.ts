/** Three processes that replicate a table, and their client. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import { reservePorts } from '../../../examples/store/cluster/Cluster.ts'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { type ServerProcess, startServerProcess } from '../ServerProcess.ts'
import type {
  KillPoint,
  TableArguments,
  TableRequest,
  TableSettings,
  TableStatus,
} from './Server.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

const SCRIPT = fileURLToPath(runnableUrl('test/long/table/Server.ts'))
const RETRY_MS = 20
const TIMEOUT_MS = 120_000

const createServers = (root: string, firstPort: number, settings: TableSettings) => {
  const idOf = (k: number): string => `s${k}@127.0.0.1:${firstPort + k}`
  const voters = [1, 2, 3].map(idOf)
  const running = new Map<string, ServerProcess<TableRequest>>()
  const storageOf = (id: string): string => join(root, encodeURIComponent(id))
  let failure: Error | undefined

  const start = async (id: string, killPoint?: KillPoint): Promise<void> => {
    const identity = { cluster: 'table', id, initialVoters: voters }
    const args: TableArguments = { ...settings, identity, storage: storageOf(id), killPoint }
    const onCrash = (cause: string): void => {
      running.delete(id)
      if (cause !== 'SIGKILL' || settings.watchesPhases !== true)
        failure ??= new Error(`${id} exited with ${cause}`)
    }
    const command = [SCRIPT, JSON.stringify(args)]
    running.set(id, await startServerProcess(process.execPath, command, onCrash))
  }

  const kill = async (...ids: readonly string[]): Promise<void> => {
    for (const id of ids) {
      await running.get(id)?.kill()
      running.delete(id)
    }
  }

  /** Sends a request that must succeed, and returns its response. */
  const call = async (id: string, request: TableRequest): Promise<unknown> => {
    const result = await running.get(id)?.call(request)
    if (result !== undefined && E.isRight(result)) return result.right
    const reason = result === undefined ? 'it is not running' : JSON.stringify(result.left)
    throw failure ?? new Error(`${request._tag} failed on ${id}: ${reason}`)
  }

  const status = async (id: string) => (await call(id, { _tag: 'Status' })) as TableStatus

  /** Repeats `attempt` until it returns true. Throws if that takes too long, or a server has failed. */
  const waitFor = async (goal: string, attempt: () => Promise<boolean>): Promise<void> => {
    const deadlineMs = performance.now() + TIMEOUT_MS
    while (failure === undefined) {
      if (await attempt()) return
      if (performance.now() > deadlineMs) failure = new Error(`timed out waiting for ${goal}`)
      await sleep(RETRY_MS)
    }
    throw failure
  }

  const close = (): Promise<void> => {
    failure ??= new Error('the cluster is closed')
    return kill(...running.keys())
  }

  return { idOf, voters, running, storageOf, start, kill, call, status, waitFor, close }
}

type Servers = ReturnType<typeof createServers>

const createClient = ({ voters, running, call, status, waitFor }: Servers) => {
  const acknowledged: number[] = []
  let leader = ''
  let nextWrite = 0

  /** Sends a request to the presumed leader, and returns true if it succeeds. */
  const attempt = async (request: TableRequest): Promise<boolean> => {
    const id = leader
    const result = await running.get(id)?.call(request)
    const succeeded = result !== undefined && E.isRight(result)
    const ids = [...running.keys()]
    leader = succeeded ? id : (ids[(ids.indexOf(id) + 1) % ids.length] ?? '')
    return succeeded
  }

  /** Attempts `count` concurrent writes, each with a new number. Returns how many have failed. */
  const write = async (count: number): Promise<number> => {
    const writes = Array.from({ length: count }, () => nextWrite++)
    const results = await Promise.all(writes.map((write) => attempt({ _tag: 'Write', write })))
    acknowledged.push(...writes.filter((_, k) => results[k]))
    return results.filter((succeeded) => !succeeded).length
  }

  /** Finds the leader, and waits until all running servers have applied its log. */
  const settle = async (): Promise<void> => {
    await waitFor('a leader', async () => (await write(1)) === 0)
    const { lastApplied } = await status(leader)
    for (const id of running.keys())
      await waitFor(`${id} to catch up`, async () => (await status(id)).lastApplied >= lastApplied)
  }

  /** Throws unless every running server has applied every acknowledged write exactly once. */
  const audit = async (): Promise<void> => {
    await settle()
    for (const id of running.keys()) {
      const writes = (await call(id, { _tag: 'ListWrites' })) as readonly number[]
      const applied = new Set(writes)
      const lost = acknowledged.filter((each) => !applied.has(each))
      if (lost.length > 0) throw new Error(`${id} lacks ${lost.length} of the acknowledged writes`)
      if (applied.size < writes.length) throw new Error(`${id} has applied a write twice`)
    }
  }

  const follower = (): string => voters.find((id) => id !== leader) ?? ''

  return { acknowledged, attempt, write, settle, audit, leader: () => leader, follower }
}

export type TableCluster = Servers & ReturnType<typeof createClient>

/** Calls `use` with a new cluster whose table has the given size, and removes the cluster afterward. */
export const withTableCluster = <A>(
  settings: TableSettings,
  megabytes: number,
  use: (cluster: TableCluster) => Promise<A>,
): Promise<A> =>
  withTemporaryDirectory(async (root) => {
    const servers = createServers(root, await reservePorts(), settings)
    const client = createClient(servers)
    try {
      await Promise.all(servers.voters.map((id) => servers.start(id)))
      for (let pages = 1; pages <= megabytes; pages++)
        await servers.waitFor(`page ${pages}`, () => client.attempt({ _tag: 'Resize', pages }))
      await client.settle()
      return await use({ ...servers, ...client })
    } finally {
      await servers.close()
    }
  })
