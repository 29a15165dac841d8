/** Tests of reconnection in virtual time. Each test plays the network, on sockets that never connect. */
import { Socket } from 'node:net'
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import { openLink } from '../../../src/node/transport/PeerLink.ts'
import { voteRequest } from '../../raft/Fixtures.ts'

const start = (t: ExecutionContext) => {
  let nowMs = 0
  mock.method(performance, 'now', () => nowMs)
  t.teardown(() => mock.restoreAll())
  const sockets: (Socket & { connecting: boolean })[] = []
  /** For each message, the number of the socket that it was written to. */
  const written: number[] = []
  const send = openLink({
    silenceMs: 500,
    dial: () => {
      const socket = Object.assign(new Socket(), { connecting: true })
      sockets.push(socket)
      return socket
    },
    write: (socket) => written.push(sockets.indexOf(socket)),
    onClosed: () => undefined,
  })
  const connect = (k: number) => Object.assign(sockets[k] ?? {}, { connecting: false })
  return {
    sockets,
    written,
    connect,
    acknowledge: (k: number) => {
      connect(k)
      sockets[k]?.emit('data', '\n')
    },
    idleFor: (ms: number) => (nowMs += ms),
    sendFor: (ms: number) => {
      for (const endMs = nowMs + ms; nowMs < endMs; nowMs += 100) send(voteRequest({}))
    },
    open: () => sockets.flatMap((socket, k) => (socket.destroyed ? [] : [k])),
  }
}

for (const phase of ['after', 'before'])
  test.serial(`a link that is partitioned ${phase} it connects probes once per timeout`, (t) => {
    const { sendFor, acknowledge, open, written } = start(t)
    if (phase === 'after') acknowledge(0)
    sendFor(60_100)
    t.deepEqual(open(), [0, 120])
    acknowledge(120)
    t.is(written.at(-1), 120, 'the message that started the probe is sent again')
    sendFor(500)
    t.deepEqual(open(), [120])
    sendFor(100)
    t.deepEqual(open(), [120, 121], 'the new connection is watched too')
  })

test.serial('a link that makes progress or is idle is not probed', (t) => {
  const { sendFor, idleFor, acknowledge, sockets } = start(t)
  for (let k = 0; k < 100; k++) {
    sendFor(400)
    acknowledge(0)
  }
  idleFor(5000)
  sendFor(400)
  t.is(sockets.length, 1)
})

test.serial('a blocked peer gets one probe, and keeps its connection', (t) => {
  const { sendFor, connect, acknowledge, open, written } = start(t)
  acknowledge(0)
  sendFor(600)
  connect(1)
  sendFor(5000)
  t.deepEqual(open(), [0, 1])
  acknowledge(0)
  acknowledge(1)
  t.deepEqual(open(), [0])
  t.false(written.includes(1))
})

test.serial('a probe that fails is repeated after a timeout, until the link closes', (t) => {
  const { sendFor, open, sockets } = start(t)
  sendFor(600)
  sockets[1]?.destroy()
  sendFor(400)
  t.deepEqual(open(), [0])
  sendFor(100)
  t.deepEqual(open(), [0, 2])
  for (const socket of sockets) socket.destroy()
  sendFor(5000)
  t.deepEqual(open(), [])
})
