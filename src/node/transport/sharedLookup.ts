/**
 * Host name lookups for outgoing connections. Node runs lookups in order, on half of its thread pool,
 * which leaves the other half to the disk. Destroying a socket does not cancel its lookup. If every
 * attempt to reach a dead peer started a slow lookup, the queue would grow without bound, and a healthy
 * peer's socket would always be replaced before its lookup ran.
 */
import dns from 'node:dns'
import type { LookupFunction } from 'node:net'

/** The callbacks of each pending lookup. All transports share them, as they share the thread pool. */
const pending = new Map<string, Parameters<LookupFunction>[2][]>()

/** Looks up a host name, or joins its pending lookup. Nothing is cached, because a peer can move. */
export const sharedLookup: LookupFunction = (host, options, callback) => {
  const key = JSON.stringify([host, options])
  const waiting = pending.get(key)
  if (waiting !== undefined) return void waiting.push(callback)
  const callbacks = [callback]
  pending.set(key, callbacks)
  dns.lookup(host, options, (...result) => {
    pending.delete(key)
    for (const respond of callbacks) respond(...result)
  })
}
