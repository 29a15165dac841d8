/** Limits the number of incoming connections in a way that keeps one source from displacing the others. */
import type { Socket } from 'node:net'
import { groupBy } from 'fp-ts/lib/ReadonlyNonEmptyArray.js'

/** Open sockets, oldest first. Each has a function that returns its current groups, widest first. */
export type SocketPool = Map<Socket, () => readonly string[]>

interface Member {
  readonly socket: Socket
  readonly groups: readonly string[]
}

/** Returns the largest group at this level, narrowed to its largest subgroup at each further level. */
const largestGroup = (members: readonly Member[], level: number): readonly Member[] => {
  if (members.every(({ groups }) => level >= groups.length)) return members
  const byName = groupBy(({ groups }: Member) => groups[level] ?? '')(members)
  const largest = Object.values(byName).reduce((a, b) => (b.length > a.length ? b : a))
  return largestGroup(largest, level + 1)
}

/**
 * Adds a socket until it closes. If the pool then has more than `limit`, closes the oldest socket of the
 * largest group. Refusing the new socket instead would let idle connections lock out a peer. Closing the
 * oldest of all would let a stranger who reconnects quickly interrupt each of the peer's handshakes.
 */
export const addToPool = (
  pool: SocketPool,
  limit: number,
  socket: Socket,
  groups: () => readonly string[],
): void => {
  pool.set(socket, groups)
  socket.once('close', () => pool.delete(socket))
  if (pool.size <= limit) return
  const members = Array.from(pool, ([member, groupsOf]) => ({ socket: member, groups: groupsOf() }))
  const oldest = largestGroup(members, 0)[0]?.socket ?? socket
  pool.delete(oldest)
  oldest.destroy()
}
