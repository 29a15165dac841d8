import { once } from 'node:events'
import { Socket } from 'node:net'
import test from 'ava'
import { addToPool, type SocketPool } from '../../../src/node/transport/SocketPool.ts'

test('a full pool closes the oldest socket of its largest group', async (t) => {
  const pool: SocketPool = new Map()
  const add = (group: string): Socket => {
    const socket = new Socket()
    addToPool(pool, 3, socket, () => [group])
    return socket
  }
  const peer = add('peer')
  const others = ['stranger', 'stranger', 'stranger', 'stranger', 'late peer'].map(add)
  t.false(peer.destroyed)
  t.deepEqual(
    others.map(({ destroyed }) => destroyed),
    [true, true, true, false, false],
  )
  await once(peer.destroy(), 'close')
  t.is(pool.size, 2)
})

test('many small subgroups do not displace a socket of another group', (t) => {
  const pool: SocketPool = new Map()
  const sockets = ['peer a', 'unknown b', 'unknown c', 'unknown d', 'unknown d'].map((groups) => {
    const socket = new Socket()
    addToPool(pool, 3, socket, () => groups.split(' '))
    return socket
  })
  t.deepEqual(
    sockets.map(({ destroyed }) => destroyed),
    [false, true, false, true, false],
  )
})
