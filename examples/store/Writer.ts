/**
 * Packs concurrent writes into one command. The runtime already appends concurrent commands in one
 * step, but every server spends more time on an entry than on a small write inside an entry.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { NodeResult, SessionPosition } from 'raft-conformance/node'
import type { StoreNode, StoreWrite } from './Store.ts'

/** Performs a write, and resolves to the key's previous value. */
export type Writer = (write: StoreWrite, session?: SessionPosition) => NodeResult<string | null>

/** Further writes wait while this many commands are in flight, and then form the next command. */
const MAX_IN_FLIGHT = 2
/** The limit in characters. Even if JSON escapes all of them, the runtime accepts the command. */
const MAX_COMMAND_LENGTH = 40_000
/** An upper bound on the characters that a write needs in addition to its key and value. */
const WRITE_OVERHEAD = 20

const responseAt = (k: number) => E.map((values: readonly (string | null)[]) => values[k] ?? null)

/** Returns a writer for a running server. A write in a session always has its own command. */
export const createWriter = (node: StoreNode): Writer => {
  const queue: { write: StoreWrite; resolve: (result: Awaited<ReturnType<Writer>>) => void }[] = []
  let inFlight = 0
  const flush = (): void => {
    while (queue.length > 0 && inFlight < MAX_IN_FLIGHT) {
      let length = 0
      const excess = queue.findIndex(({ write: [, key, value] }, k) => {
        length += key.length + value.length + WRITE_OVERHEAD
        return k > 0 && length > MAX_COMMAND_LENGTH
      })
      const batch = queue.splice(0, excess < 0 ? queue.length : excess)
      inFlight++
      void node.propose(batch.map(({ write }) => write)).then((result) => {
        inFlight--
        batch.forEach(({ resolve }, k) => resolve(responseAt(k)(result)))
        if (queue.length > 0) setImmediate(flush)
      })
    }
  }
  return (write, session) =>
    session === undefined
      ? new Promise((resolve) => {
          if (queue.push({ write, resolve }) === 1) setImmediate(flush)
        })
      : node.propose([write], session).then(responseAt(0))
}
