/** Helpers for tests of the runtime. Every wait is for a condition, so none depends on timing. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { ExecutionContext } from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import type {
  Message,
  NodeResult,
  ServerIdentity,
  StableStorage,
  StoredChange,
  Transport,
  TransportListener,
} from '../../src/node/Node.ts'

/** A `warn` setting for tests that are not about warnings. On a busy machine, any server may report a slow disk. */
export const ignoreWarning = (): void => undefined

/** Creates a directory that is removed when the test ends. */
export const scratchDirectory = (t: ExecutionContext): string => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-node-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  return directory
}

/** Resolves to the first result of `find` that is neither undefined nor false. */
export const eventually = async <A>(
  find: () => A | undefined | false | Promise<A | undefined | false>,
): Promise<A> => {
  for (;;) {
    const found = await find()
    if (found !== undefined && found !== false) return found
    await setTimeout(2)
  }
}

/** Repeats a request on each node in turn until one succeeds. Only leader changes may fail it. */
export const onLeader = <N, A>(
  nodes: readonly N[],
  request: (node: N) => NodeResult<A>,
): Promise<A> =>
  eventually(async () => {
    for (const node of nodes) {
      const result = await request(node)
      if (E.isRight(result)) return result
      assert.match(result.left._tag, /^(Rejected|OutcomeUnknown)$/)
    }
    return undefined
  }).then(({ right }) => right)

const throughJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

/** Returns a storage that keeps its changes in `stored`, and can be used for several starts. */
export const memoryStorage = (identity: ServerIdentity, stored: unknown[] = []): StableStorage => {
  const write = (keep: number, changes: readonly StoredChange[]): Promise<void> => {
    stored.splice(keep, Infinity, ...changes.map(throughJson))
    return Promise.resolve()
  }
  return {
    name: 'memory',
    identity,
    recover: () => stored,
    append: (changes) => write(stored.length, changes),
    replace: (changes) => write(0, changes).then(E.right),
    close: () => Promise.resolve(),
  }
}

/** Returns a network within this process. It records every message, and delivers it at once. */
export const memoryNetwork = () => {
  const listeners = new Map<string, TransportListener>()
  const sent: Message[] = []
  const receive = (m: Message) => listeners.get(m.dest)?.receive(throughJson(m), m.source)
  const transport = (id: string): Transport => ({
    findIdProblem: (other) => (other === 'nowhere' ? 'nowhere has no address' : undefined),
    listen: (listener) => Promise.resolve(void listeners.set(id, listener)),
    send: (message) => {
      sent.push(message)
      assert.equal(receive(message), undefined)
    },
    close: () => Promise.resolve(void listeners.delete(id)),
  })
  return { sent, receive, transport }
}
