/** Limits the number of incoming connections in a way that keeps one source from displacing the others. */
import type { Socket } from 'node:net'

/** Open sockets, oldest first. Each has a function that returns its current group. */
export type SocketPool = Map<Socket, () => string>

/**
 * Adds a socket until it closes. If the pool then has more than `limit`, closes the oldest socket of the
 * largest group. Refusing the new socket instead would let idle connections lock out a peer. Closing the
 * oldest of all would let a stranger who reconnects quickly interrupt each of the peer's handshakes.
 */
export const addToPool = (
  pool: SocketPool,
  limit: number,
  socket: Socket,
  group: () => string,
): void => {
  pool.set(socket, group)
  socket.once('close', () => pool.delete(socket))
  if (pool.size <= limit) return
  const groups = new Map<string, { readonly oldest: Socket; readonly size: number }>()
  for (const [member, groupOf] of pool) {
    const key = groupOf()
    const { oldest = member, size = 0 } = groups.get(key) ?? {}
    groups.set(key, { oldest, size: size + 1 })
  }
  const { oldest } = [...groups.values()].reduce((a, b) => (b.size > a.size ? b : a))
  pool.delete(oldest)
  oldest.destroy()
}
