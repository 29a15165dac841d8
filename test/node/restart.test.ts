/** Tests that a server that fails to start, or stops, leaves nothing behind for the next start. */
import { once } from 'node:events'
import net from 'node:net'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import {
  createJournal,
  type NodeSettings,
  openJournal,
  startNode,
  tcpTransport,
  type TransportListener,
} from '../../src/node/Node.ts'
import { counter } from '../raft/counter.ts'
import { voteRequest } from '../raft/Fixtures.ts'
import {
  eventually,
  ignoreWarning,
  memoryNetwork,
  memoryStorage,
  onLeader,
  scratchDirectory,
} from './Helpers.ts'
import { onFreePort } from './transport/Sockets.ts'

type Settings = NodeSettings<number, number, number>

const PEER = 's2@127.0.0.1:1'

/** Returns the settings of a follower that never starts an election, and the changes that it stores. */
const followerOf = (id: string, overrides: Partial<Settings> = {}) => {
  const stored: unknown[] = []
  const settings: Settings = {
    id,
    machine: counter,
    storage: memoryStorage({ cluster: 'c', id, initialVoters: [id, PEER] }, stored),
    electionTimeoutMs: 3_600_000,
    trace: '',
    warn: ignoreWarning,
    ...overrides,
  }
  return { settings, stored }
}

/** Sends a server a vote request over TCP, and resolves once the server has adopted its term. */
const raiseTerm = async (
  t: ExecutionContext,
  node: Awaited<ReturnType<typeof startNode<number, number, number>>>,
  port: number,
  term: number,
): Promise<void> => {
  const { id } = await node.status()
  const hello = { protocolVersion: 1, cluster: 'c', id: PEER, initialVoters: [id, PEER] }
  const socket = net.connect(port, '127.0.0.1').on('error', ignoreWarning)
  t.teardown(() => void socket.destroy())
  for (const line of [hello, voteRequest({ source: PEER, dest: id, term })])
    socket.write(`${JSON.stringify(line)}\n`)
  await eventually(async () => (await node.status()).term === term)
}

test('a start that is retried with the same transport gets the messages alone', (t) =>
  onFreePort(async (port) => {
    const transport = tcpTransport()
    const attempt = () => followerOf(`s1@127.0.0.1:${port}`, { transport })
    const [failed, retried] = [attempt(), attempt()]
    const other = net.createServer().listen(port, '127.0.0.1')
    await once(other, 'listening')
    await t.throwsAsync(startNode(failed.settings), { code: 'EADDRINUSE' })
    await once(other.close(), 'close')
    const node = await startNode(retried.settings)
    t.teardown(node.stop)
    await raiseTerm(t, node, port, 1)
    t.deepEqual(failed.stored, [])
  }))

test('a stopped server gets no messages after its settings are used again', (t) =>
  onFreePort(async (port) => {
    const { settings } = followerOf(`s1@127.0.0.1:${port}`, { transport: tcpTransport() })
    const old = await startNode(settings)
    await old.stop()
    const node = await startNode(settings)
    t.teardown(node.stop)
    await raiseTerm(t, node, port, 1)
    t.is((await old.status()).counters.messagesReceived, 0)
  }))

test('a start is refused the transport or storage of a running server, which keeps working', (t) =>
  onFreePort(async (port) => {
    const id = `s1@127.0.0.1:${port}`
    const directory = scratchDirectory(t)
    createJournal(directory, { cluster: 'c', id, initialVoters: [id, PEER] })
    const [transport, storage] = [tcpTransport(), openJournal(directory)]
    const node = await startNode(followerOf(id, { transport, storage }).settings)
    t.teardown(node.stop)
    for (const shared of [{ transport }, { storage }])
      await t.throwsAsync(startNode(followerOf(id, shared).settings), {
        message: /is in use by a running server|was already used/,
      })
    await raiseTerm(t, node, port, 1)
  }))

test('a server that failed to start ignores a transport that keeps its listener', async (t) => {
  const listeners: TransportListener[] = []
  const listen = (listener: TransportListener) => {
    listeners.push(listener)
    return Promise.reject(new Error('no route'))
  }
  const transport = { ...memoryNetwork().transport('s1'), listen }
  const { settings, stored } = followerOf('s1', { transport })
  await t.throwsAsync(startNode(settings), { message: 'no route' })
  listeners[0]?.receive(voteRequest({ source: PEER, dest: 's1' }), PEER)
  await setImmediate()
  t.deepEqual([listeners.length, stored], [1, []])
})

test('a journal that a failed start has closed is refused', async (t) => {
  const directory = scratchDirectory(t)
  createJournal(directory, { cluster: 'c', id: 's1', initialVoters: ['s1', PEER] })
  const given = { storage: openJournal(directory), transport: memoryNetwork().transport('s1') }
  const { settings } = followerOf('s1', given)
  await t.throwsAsync(startNode({ ...settings, snapshotEvery: 0 }), { message: /^snapshotEvery/ })
  await t.throwsAsync(startNode(settings), { message: /Open it again for each start/ })
})

test('the storage is released even if the transport fails to close', async (t) => {
  const storage = join(scratchDirectory(t), 'data')
  createJournal(storage, { cluster: 'c', id: 's1', initialVoters: ['s1'] })
  const close = (): never => {
    throw new Error('cannot close')
  }
  const transport = { ...memoryNetwork().transport('s1'), close }
  const { settings } = followerOf('s1', { storage, transport, electionTimeoutMs: 10 })
  const node = await startNode(settings)
  await onLeader([node], ({ propose }) => propose(1))
  await t.throwsAsync(node.stop(), { message: 'cannot close' })
  await t.notThrowsAsync(openJournal(storage).close())
})
