/**
 * A differential test with the core as its oracle. Three servers run the core on an unreliable network.
 * Each AppendEntries request also goes to the code under test, which must compute the same result.
 *
 * In a clone, run `npm run build` and `node build/examples/differential.js`. In a project that has the
 * package, fp-ts, typescript and @types/node, copy this file to differential.mts and run:
 *
 *   npx tsc --strict --module nodenext --types node differential.mts && node differential.mjs
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import {
  type AppendEntriesRequest,
  configure,
  defaultPolicy,
  emptyDisk,
  type Entry,
  type Event,
  type Message,
  recover,
  step,
  toPlainState,
} from 'raft-conformance'

interface Receiver {
  readonly currentTerm: number
  readonly log: readonly Entry[]
  readonly commitIndex: number
}

/** The code under test: the receiver of AppendEntries in Figure 2. Replace it with a call to yours. */
const appendEntries = ({ currentTerm, log, commitIndex }: Receiver, m: AppendEntriesRequest) => {
  const matches = m.prevLogIndex === 0 || log[m.prevLogIndex - 1]?.term === m.prevLogTerm
  if (m.term < currentTerm || !matches) return { success: false, log, commitIndex }
  const hasAll = m.entries.every(({ term }, k) => log[m.prevLogIndex + k]?.term === term)
  const lastNew = m.prevLogIndex + m.entries.length
  return {
    success: true,
    log: hasAll ? log : [...log.slice(0, m.prevLogIndex), ...m.entries],
    commitIndex: Math.max(commitIndex, Math.min(m.leaderCommit, lastNew)),
  }
}

const ids = ['s1', 's2', 's3']
const configured = configure({ initialVoters: ids })
if (E.isLeft(configured)) throw new Error(configured.left)
const constants = configured.right
const servers = new Map(ids.map((id) => [id, recover(constants, id, emptyDisk(constants))]))
const network: Message[] = []

let seed = 1
/** Returns an integer from 0 to `limit` - 1. The sequence is fixed, so that a failure repeats. */
const random = (limit: number) => (seed = (seed * 48271) % 2147483647) % limit

/** Returns a server and its next event. Any recent message can arrive, so some do twice or never. */
const nextEvent = (value: string): [string, Event] => {
  const [id, percent] = [ids[random(ids.length)], random(100)]
  assert.ok(id)
  const message = network.at(-1 - random(8))
  if (percent < 3 || message === undefined) return [id, { _tag: 'ElectionTimeout' }]
  if (percent < 10) return [id, { _tag: 'HeartbeatTimeout' }]
  if (percent < 25) return [id, { _tag: 'ClientRequest', value }]
  return [message.dest, { _tag: 'Receive', message }]
}

for (let k = 0; k < 10_000; k++) {
  const [id, event] = nextEvent(`command ${k}`)
  const before = servers.get(id)
  assert.ok(before)
  // Short requests leave a follower with entries that the leader has not yet checked.
  const policy = { ...defaultPolicy, maxEntries: 1 + random(2) }
  const { server, effects } = step(constants, before, event, policy)
  const sent = effects.filter((effect) => effect._tag === 'Send').map(({ message }) => message)
  servers.set(id, server)
  network.push(...sent)
  if (event._tag !== 'Receive' || event.message.type !== 'AppendEntriesRequest') continue
  const { log, commitIndex } = toPlainState(server)
  // The code under test gets copies, or it could modify entries that the oracle shares.
  const actual = appendEntries(
    structuredClone(toPlainState(before)),
    structuredClone(event.message),
  )
  const response = sent.find((message) => message.type === 'AppendEntriesResponse')
  assert.deepEqual(actual, { success: response?.success, log, commitIndex })
}

// Any two implementations agree while all logs are empty, for example if `step` ignores every command.
for (const { id, machine } of servers.values())
  assert.notDeepEqual(machine.state, constants.machine.initial, `nothing was replicated to ${id}`)
console.log('The code under test agrees with the core.')
