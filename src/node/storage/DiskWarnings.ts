/** Warnings about a server's own disk, and about the disks of its followers. */
import * as O from 'fp-ts/lib/Option.js'
import { findLostEntries } from '../../host/Host.ts'
import type { Message } from '../../raft/Message.ts'
import type { Index, ServerId } from '../../raft/Scalars.ts'
import type { Server } from '../../raft/Server.ts'

/**
 * Returns a function that watches a write and returns it. It warns if writes are pending and none completes
 * for `timeoutMs`. It has its own timer, because the host gets no ticks while it waits for a Persist.
 */
export const watchWrites = (name: string, timeoutMs: number, warn: (warning: string) => void) => {
  let pending = 0
  let isHung = false
  // Refreshing one timer costs much less than creating and clearing a timer for each write.
  const timer = setTimeout(() => {
    isHung = pending > 0
    if (isHung)
      warn(
        `${name} has completed no write for ${timeoutMs} ms, so this server counts as failed. Check its disk, unless it is installing a large snapshot.`,
      )
  }, timeoutMs).unref()
  const onSettled = (): void => {
    if (--pending > 0) timer.refresh()
    if (isHung) warn(`${name} is responding again`)
    isHung = false
  }
  return <A>(write: Promise<A>): Promise<A> => {
    if (++pending === 1) timer.refresh()
    void write.then(onSettled, onSettled)
    return write
  }
}

/**
 * Returns a function that examines each received message, and warns about a follower that keeps lacking
 * acknowledged entries for `timeoutMs`. One rejection proves nothing, because a later acknowledgment may
 * have overtaken it.
 */
export const watchFollowers = (timeoutMs: number, warn: (warning: string) => void) => {
  const suspects = new Map<ServerId, { readonly matchIndex: Index; readonly sinceMs: number }>()
  return (server: Server, message: Message, nowMs: number): void => {
    if (server.role._tag !== 'Leader') return suspects.clear()
    if (message.type !== 'AppendEntriesResponse') return
    const { source } = message
    const matchIndex = server.role.matchIndex[source] ?? 0
    if (message.success && message.matchIndex >= matchIndex) suspects.delete(source)
    const loss = findLostEntries(server, message)
    if (O.isNone(loss)) return
    const suspect = suspects.get(source)
    if (suspect?.matchIndex !== matchIndex) suspects.set(source, { matchIndex, sinceMs: nowMs })
    else if (nowMs - suspect.sinceMs >= timeoutMs) warn(loss.value)
  }
}
