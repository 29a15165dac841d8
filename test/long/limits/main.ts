/**
 * `npm run verify -- limits`
 *
 * Overloads three servers that have the default settings, 512 MB heaps and 256 file descriptors. The
 * check fails if a server exits, a phase never ends, or a server lacks an acknowledged write.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import { reservePorts } from '../../../examples/store/cluster/Cluster.ts'
import {
  exitOnSignals,
  printLine,
  printTableHeader,
  printTableRow,
  reportError,
} from '../../../scripts/running/CommandLine.ts'
import { createJournal } from '../../../src/node/Node.ts'
import { flood } from '../../node/transport/Sockets.ts'
import { type ServerProcess, startServerProcess } from '../ServerProcess.ts'
import type { LimitsRequest } from './Server.ts'
import { runnableUrl } from '../../../src/cli/io/PackagePaths.ts'

const PHASE_TIMEOUT_MS = 600_000
const MAX_BACKOFF_MS = 4000

const fail = (problem: string): never => {
  printLine(`FAILED: ${problem}`)
  return process.exit(1)
}

/** Starts a server with a small heap and few file descriptors. Needs a POSIX shell. */
const startServer = (id: string, directory: string): Promise<ServerProcess<LimitsRequest>> => {
  const script = fileURLToPath(runnableUrl('test/long/limits/Server.ts'))
  const command = [process.execPath, '--max-old-space-size=512', script, id, directory]
  const args = ['-c', 'ulimit -n 256 && exec "$@"', 'sh', ...command]
  return startServerProcess('sh', args, (cause) => fail(`${id} exited with ${cause}`))
}

const createClient = (servers: ReadonlyMap<string, ServerProcess<LimitsRequest>>) => {
  const acknowledged: number[] = []
  let leader = ''
  let nextWrite = 0
  let retries = 0

  const send = (request: LimitsRequest) => {
    if (!servers.has(leader)) leader = [...servers.keys()][retries % servers.size] ?? ''
    return (servers.get(leader) ?? fail('no server is running')).call(request)
  }

  /** Sends requests until one succeeds, and returns that request. */
  const retry = async <Request extends LimitsRequest>(next: () => Request): Promise<Request> => {
    for (let backoffMs = 100; ; backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS)) {
      const request = next()
      const result = await send(request)
      if (E.isRight(result)) return request
      if (result.left._tag === 'Invalid') fail(result.left.message)
      if ('leader' in result.left) leader = result.left.leader ?? ''
      retries++
      await sleep(backoffMs * Math.random())
    }
  }

  /** Completes `count` writes. Each attempt has its own number, so no number may be applied twice. */
  const write = async (
    _tag: Extract<LimitsRequest, { write: number }>['_tag'],
    count = 1,
    concurrency = 1,
  ): Promise<void> => {
    let started = 0
    const work = async (): Promise<void> => {
      while (started++ < count)
        acknowledged.push((await retry(() => ({ _tag, write: nextWrite++ }))).write)
    }
    await Promise.all(Array.from({ length: concurrency }, work))
  }

  /** Waits until every server has applied a new write, and checks that it has all earlier ones. */
  const audit = async (): Promise<void> => {
    await write('SmallWrite')
    for (const [id, server] of servers) {
      let writes: readonly unknown[] = []
      while (!writes.includes(acknowledged.at(-1))) {
        await sleep(50)
        const listed = E.toUnion(await server.call({ _tag: 'ListWrites' }))
        writes = Array.isArray(listed) ? listed : fail(`${id} did not list its writes`)
      }
      const applied = new Set(writes)
      const lost = acknowledged.filter((each) => !applied.has(each))
      if (lost.length > 0) fail(`${id} lacks ${lost.length} of the acknowledged writes`)
      if (applied.size < writes.length) fail(`${id} has applied a write twice`)
    }
  }

  return { retry, write, audit, acknowledged, leader: () => leader, retries: () => retries }
}

export const main = async (args: readonly string[]): Promise<number> => {
  if (args.length > 0) return reportError('Usage: npm run verify -- limits')
  exitOnSignals()
  const root = mkdtempSync(join(tmpdir(), 'raft-limits-'))
  process.setMaxListeners(0).on('exit', () => rmSync(root, { recursive: true, maxRetries: 3 }))
  const firstPort = await reservePorts()
  const idOf = (k: number): string => `s${k}@127.0.0.1:${firstPort + k}`
  const initialVoters = [1, 2, 3].map(idOf)
  const servers = new Map<string, ServerProcess<LimitsRequest>>()
  const client = createClient(servers)

  const start = async (id: string): Promise<void> => {
    servers.set(id, await startServer(id, join(root, id)))
  }
  const create = (id: string): Promise<void> => {
    createJournal(join(root, id), { cluster: 'limits', id, initialVoters })
    return start(id)
  }
  const restart = async (id: string): Promise<void> => {
    await servers.get(id)?.kill()
    servers.delete(id)
    await client.write('SmallWrite', 100, 10)
    await start(id)
    await client.audit()
  }
  const phase = async (name: string, run: () => Promise<unknown>): Promise<void> => {
    const startMs = performance.now()
    const retriesBefore = client.retries()
    const timer = setTimeout(fail, PHASE_TIMEOUT_MS, `the phase "${name}" did not end`)
    await run()
    await client.audit()
    clearTimeout(timer)
    const seconds = (performance.now() - startMs) / 1000
    printTableRow(name, seconds.toFixed(1), String(client.retries() - retriesBefore))
  }

  printTableHeader('Phase', 'Seconds', 'Retries')
  await phase('Start', () => Promise.all(initialVoters.map(create)))
  await phase('2,000 commands of 256 KiB, 500 at a time', () =>
    client.write('LargeWrite', 2000, 500),
  )
  await phase('10,000 sessions with 70 KB responses', () =>
    client.write('SessionWrite', 10_000, 100),
  )
  await phase('A leader crash during a flood of idle connections', async () => {
    const floods = await Promise.all([1, 2, 3].map((k) => flood(firstPort + k, 300)))
    await restart(client.leader())
    for (const stop of floods) stop()
  })
  await phase('A rolling restart', async () => {
    for (const id of initialVoters) await restart(id)
  })
  await phase('A new member', async () => {
    await create(idOf(4))
    await client.retry(() => ({ _tag: 'SetVoters', voters: [...servers.keys()] }))
  })
  await Promise.all([...servers.values()].map(({ kill }) => kill()))
  printLine(
    `\nAll ${servers.size} servers have all ${client.acknowledged.length} acknowledged writes.`,
  )
  return 0
}
