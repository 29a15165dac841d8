/**
 * Packs concurrent writes into one command. The runtime already appends concurrent commands in one
 * step, but every server spends more time on an entry than on a small write inside an entry. Writes that
 * arrive while a command is in flight wait for it, and then form the next command.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { NodeResult, SessionPosition } from 'raft-conformance/node'
import type { StoreNode, StoreWrite, WriteResult } from './Store.ts'

/** Performs a write, and resolves to its result. */
export type Writer = (write: StoreWrite, session?: SessionPosition) => NodeResult<WriteResult>

/** The limit in characters. Even if JSON escapes all of them, the runtime accepts the command. */
const MAX_COMMAND_LENGTH = 40_000
/** An upper bound on the characters that a write needs in addition to its key and value. */
const WRITE_OVERHEAD = 20
/** The runtime cannot see the writes that wait here, so they need their own limit. */
const MAX_QUEUED_WRITES = 4096
const OVERLOADED = E.left({ _tag: 'Rejected', reason: 'Overloaded', leader: null } as const)

const responseAt = (k: number) => E.map((values: readonly WriteResult[]) => values[k] ?? null)

/** Returns a writer for a running server. A write in a session always has its own command. */
export const createWriter = (node: Pick<StoreNode, 'propose'>): Writer => {
  const queue: { write: StoreWrite; resolve: (result: Awaited<ReturnType<Writer>>) => void }[] = []
  const proposeAll = async (): Promise<void> => {
    while (queue.length > 0) {
      let length = 0
      const excess = queue.findIndex(({ write: [, key, value] }, k) => {
        length += key.length + value.length + WRITE_OVERHEAD
        return k > 0 && length > MAX_COMMAND_LENGTH
      })
      const batch = queue.slice(0, excess < 0 ? queue.length : excess)
      const result = await node.propose(batch.map(({ write }) => write))
      queue.splice(0, batch.length)
      batch.forEach(({ resolve }, k) => resolve(responseAt(k)(result)))
    }
  }
  return (write, session) =>
    session === undefined
      ? new Promise((resolve) => {
          if (queue.length >= MAX_QUEUED_WRITES) resolve(OVERLOADED)
          else if (queue.push({ write, resolve }) === 1) void proposeAll()
        })
      : node.propose([write], session).then(responseAt(0))
}
