import { once } from 'node:events'
import net from 'node:net'
import { join } from 'node:path'
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import {
  addressOf,
  createJournal,
  isLoopback,
  openJournal,
  startNode,
  tcpTransport,
} from '../../../src/node/Node.ts'
import { counter } from '../../raft/counter.ts'
import { appendRequest, voteRequest } from '../../raft/Fixtures.ts'
import { slowTest } from '../../Sweep.ts'
import { eventually, memoryStorage, scratchDirectory } from '../Helpers.ts'
import { closing, listenAnywhere, onFreePort } from './Sockets.ts'

const line = (value: unknown): string => `${JSON.stringify(value)}\n`
const quiet = { machine: counter, electionTimeoutMs: 3_600_000, trace: '' }

/** Starts a follower on TCP. The test plays its only peer, and collects the lines sent to that peer. */
const startWithPeer = async (t: ExecutionContext) => {
  const peer = await listenAnywhere()
  const [received, warnings, accepted]: [string[], string[], net.Socket[]] = [[], [], []]
  peer.server.on('connection', (socket) => {
    accepted.push(
      socket.on('error', () => undefined).on('data', (data) => received.push(String(data))),
    )
  })
  t.teardown(async () => void (await peer.close()))
  return onFreePort(async (port) => {
    const [dest, source] = [`s1@127.0.0.1:${port}`, `s2@127.0.0.1:${peer.port}`]
    const identity = { cluster: 'c', id: dest, initialVoters: [dest, source] }
    const warn = (text: string) => warnings.push(text)
    const node = await startNode({ ...quiet, id: dest, storage: memoryStorage(identity), warn })
    t.teardown(node.stop)
    const connect = () => net.connect(port, '127.0.0.1').on('error', () => undefined)
    const hello = { protocolVersion: 1, ...identity, id: source }
    return { node, identity, hello, ends: { source, dest }, connect, received, warnings, accepted }
  })
}

test('addressOf parses ids of the form NAME@HOST:PORT', (t) => {
  t.deepEqual(addressOf('s1@db.example:7001'), { name: 's1', host: 'db.example', port: 7001 })
  t.deepEqual(addressOf('s1@[::1]:65535'), { name: 's1', host: '::1', port: 65_535 })
  for (const id of ['s1', '@h:1', 's1@h', 's1@h:0', 's1@h:65536', 's1@::1:1'])
    t.is(addressOf(id), undefined)
})

test('an address other than loopback needs TLS or a trusted network', (t) => {
  t.true(['localhost', '::1', '127.1.2.3'].every(isLoopback))
  t.false(['127.example.com', '0.0.0.0', '10.0.0.1'].some(isLoopback))
  t.regex(tcpTransport().findIdProblem('s1@10.0.0.1:1') ?? '', /not on a loopback address/)
  t.regex(tcpTransport().findIdProblem('s1') ?? '', /has no address/)
  t.is(tcpTransport({ trustNetwork: true }).findIdProblem('s1@10.0.0.1:1'), undefined)
})

test('a transport connects only while it is listening, and only to a valid address', async (t) => {
  const peer = await listenAnywhere()
  t.teardown(async () => void (await peer.close()))
  const dialed: string[] = []
  const listener = (id: string) => ({
    identity: { cluster: 'c', id, initialVoters: [id] },
    electionTimeoutMs: 3_600_000,
    maxBytesInFlight: 1024,
    receive: () => undefined,
    warn: t.fail,
  })
  const transport = tcpTransport({
    redirect: (address) => {
      if (address.name === 's1') return { ...address, port: 0 }
      dialed.push(address.name)
      return { ...address, port: peer.port }
    },
  })
  const send = (dest: string) => transport.send(voteRequest({ dest }))
  await t.throwsAsync(transport.listen(listener('s1')), { message: /has no address/ })
  send('early@127.0.0.1:1')
  await transport.listen(listener('s1@127.0.0.1:1'))
  peer.server.on('connection', (socket) => socket.destroy())
  ;['s2', 'remote@10.0.0.1:1', 'valid@127.0.0.1:1', 'valid@127.0.0.1:1'].forEach(send)
  await transport.close()
  send('late@127.0.0.1:1')
  t.deepEqual(dialed, ['valid'])
})

test('a message for a peer that is down is never encoded', async (t) => {
  const transport = tcpTransport({
    redirect: (address) => ({ ...address, port: address.name === 's1' ? 0 : 1 }),
  })
  const identity = { cluster: 'c', id: 's1@127.0.0.1:1', initialVoters: [] }
  await transport.listen({
    identity,
    electionTimeoutMs: 500,
    maxBytesInFlight: 1024,
    receive: () => undefined,
    warn: t.fail,
  })
  const toJSON = mock.fn()
  const message = { ...voteRequest({ dest: 's2@127.0.0.1:1' }), toJSON }
  for (let k = 0; k < 20; k++) transport.send(message)
  await transport.close()
  t.is(toJSON.mock.callCount(), 0)
})

/** Starts a transport whose peer is played by `accept`. Dialing any other name than s2 throws. */
const startSender = async (t: ExecutionContext, accept: (socket: net.Socket) => void) => {
  const peer = await listenAnywhere()
  peer.server.on('connection', (socket) => accept(socket.on('error', () => undefined).resume()))
  const ports: Record<string, number> = { s1: 0, s2: peer.port }
  const transport = tcpTransport({ redirect: (to) => ({ ...to, port: ports[to.name] ?? -1 }) })
  const warnings: string[] = []
  await transport.listen({
    identity: { cluster: 'c', id: 's1@127.0.0.1:1', initialVoters: [] },
    electionTimeoutMs: 10,
    maxBytesInFlight: 1024,
    receive: () => undefined,
    warn: (warning) => warnings.push(warning),
  })
  t.teardown(async () => void (await Promise.all([transport.close(), peer.close()])))
  const send = (fields = {}) =>
    transport.send({ ...voteRequest({ dest: 's2@127.0.0.1:1' }), ...fields })
  return { send, warnings }
}

test.serial('a message that cannot be sent causes a warning', async (t) => {
  const { send, warnings } = await startSender(t, () => undefined)
  for (const [fields, warning] of [
    [{ whileConnecting: 1n }, /^could not send RequestVoteRequest to s2@\S+ .*BigInt/],
    [{ whileConnected: 1n }, /BigInt/],
    [{ data: 'é'.repeat(33 << 20) }, /it is larger than 68157440 bytes/],
    [{ dest: 's3@127.0.0.1:1' }, /to s3@\S+ Port should be/],
  ] as const) {
    send(fields)
    t.regex(await eventually(() => warnings.pop()), warning)
  }
})

test('a transport moves from a silent connection to one that is acknowledged', async (t) => {
  let silent: net.Socket | undefined
  let received = ''
  const { send } = await startSender(t, (socket) => {
    silent ??= socket
    if (socket !== silent) socket.on('data', (data) => (received += String(data))).write('\n')
  })
  await eventually(() => {
    send()
    return silent?.destroyed === true && received.split('\n').length > 2
  })
  t.regex(received, /^{.*"cluster".*\n{.*"RequestVoteRequest"/)
})

test('a server acknowledges each part of an incomplete message', async (t) => {
  const { hello, connect } = await startWithPeer(t)
  const socket = connect()
  for (const part of [line(hello), '{"type":', '"Install']) {
    socket.write(part)
    t.is(String(await once(socket, 'data')), '\n')
  }
})

test('a bad line closes its connection, and the server keeps running', async (t) => {
  const { node, hello, ends, connect, warnings } = await startWithPeer(t)
  const vote = voteRequest(ends)
  const afterHello = (value: unknown) => line(hello) + line(value)
  const badCommand = appendRequest({ ...ends, entries: [{ term: 1, value: '"x"' }] })
  for (const [data, warning] of [
    ['GET / HTTP/1.1\r\n', /a line is not JSON in UTF-8$/],
    [line({ ...hello, maxSessions: 7 }), /has maxSessions 7, but this server has 4096/],
    [line({ ...hello, maxResponseBytes: 7 }), /has maxResponseBytes 7, but this server has 2048/],
    [line(null), /the first line has no protocol version$/],
    [line({ protocolVersion: 2 }), /uses protocol version 2, but this server uses version 1\. Run/],
    [line({ protocolVersion: 1 }), /the first line is not the identity of a server$/],
    ['x'.repeat(70_000), /a line is too long$/],
    [line({ ...hello, cluster: 'other' }), /belongs to the cluster "other"$/],
    [
      line({ ...hello, initialVoters: [ends.source] }),
      /were created with different initial voters/,
    ],
    [`${line(hello)}{\n`, /a line is not JSON in UTF-8$/],
    [afterHello(null), /a message is invalid: it should be a message/],
    [afterHello({ ...vote, term: '7' }), /a message is invalid: term should be/],
    [afterHello(badCommand), /a message is invalid: entries\.\w+ should be/],
    [afterHello({ ...vote, source: 's3' }), /a message is from s3 to s1@/],
    [afterHello({ ...vote, dest: 's3' }), /a message is from s2@\S+ to s3$/],
  ] as const) {
    const socket = connect()
    socket.write(Buffer.concat([Buffer.from(data), Buffer.from(line(vote))]))
    await closing(socket)
    t.regex(warnings.pop() ?? '', warning)
  }
  t.is((await node.status()).term, 0)
})

test('a line that is not UTF-8 closes its connection', async (t) => {
  const { hello, connect, warnings } = await startWithPeer(t)
  const socket = connect()
  socket.write(line({ ...hello, cluster: '\xff' }), 'latin1')
  await closing(socket)
  t.regex(warnings.pop() ?? '', /a line is not JSON in UTF-8$/)
})

test('a server reads a message in pieces, responds after its identity, and reconnects', async (t) => {
  const { node, identity, hello, ends, connect, received, accepted } = await startWithPeer(t)
  const socket = connect().setNoDelay()
  for (const piece of (line(hello) + line(voteRequest(ends))).match(/[^]{1,50}/g) ?? []) {
    socket.write(piece)
    await new Promise(setImmediate)
  }
  await eventually(() => received.join('').split('\n').length === 3)
  const response = {
    type: 'RequestVoteResponse',
    source: ends.dest,
    dest: ends.source,
    term: 1,
    voteGranted: true,
  }
  t.is(
    received.join(''),
    line({ protocolVersion: 1, ...identity, takesJournals: true }) + line(response),
  )
  accepted[0]?.destroy()
  const second = await eventually(() => {
    socket.write(line(voteRequest(ends)))
    return accepted[1]
  })
  await Promise.all([closing(socket), closing(second), node.stop()])
})

test('a start that fails releases the lock, and so does a stop', async (t) => {
  const taken = await listenAnywhere()
  t.teardown(async () => void (await taken.close()))
  const id = `s1@127.0.0.1:${taken.port}`
  const storage = join(scratchDirectory(t), 's1')
  createJournal(storage, { cluster: 'c', id, initialVoters: [id] })
  await t.throwsAsync(startNode({ ...quiet, id, storage }), { code: 'EADDRINUSE' })
  await t.throwsAsync(startNode({ ...quiet, id: 's2', storage }), { message: /belongs to s1@/ })
  await onFreePort(async (port) => {
    const settings = () => ({
      ...quiet,
      id,
      storage,
      transport: tcpTransport({ redirect: (address) => ({ ...address, port }) }),
    })
    await t.throwsAsync(startNode({ ...settings(), snapshotEvery: 0 }))
    await (await startNode(settings())).stop()
    await (await startNode(settings())).stop()
  })
  await t.notThrowsAsync(openJournal(storage).close())
})

test('a transport connects to at most 128 peers', async (t) => {
  const { send, warnings } = await startSender(t, () => undefined)
  for (let port = 1; port <= 129; port++) send({ dest: `s2@127.0.0.1:${port}` })
  t.regex(warnings.join('\n'), /^.* to s2@127.0.0.1:129: .* connections to 128 peers$/)
})

slowTest('the incomplete messages of all connections share a limit', async (t) => {
  const { hello, connect, warnings } = await startWithPeer(t)
  const part = Buffer.alloc(50 * 1024 * 1024, ' ')
  const sockets = [connect(), connect(), connect()]
  for (const socket of sockets) socket.write(line(hello), () => socket.write(part))
  await Promise.race(sockets.map(closing))
  t.regex(warnings[0] ?? '', /too many long messages are arriving at once$/)
})
