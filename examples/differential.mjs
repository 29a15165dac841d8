/**
 * A differential test with the core as its oracle. Three servers run the core on an unreliable network.
 * Each AppendEntries request also goes to the code under test, which must compute the same result.
 */
import assert from 'node:assert/strict'
import { configure, defaultPolicy, emptyDisk, recover, step, toPlainState } from 'raft-conformance'

/** The code under test: the receiver of AppendEntries in Figure 2. Replace it with a call to yours. */
const appendEntries = ({ currentTerm, log, commitIndex }, m) => {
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
const { right: constants } = configure({ initialVoters: ids })
const servers = new Map(ids.map((id) => [id, recover(constants, id, emptyDisk(constants))]))
const network = []

let seed = 1
/** Returns an integer from 0 to `limit` - 1. The sequence is fixed, so that a failure repeats. */
const random = (limit) => (seed = (seed * 48271) % 2147483647) % limit

/** Returns a server and its next event. Any recent message can arrive, so some do twice or never. */
const nextEvent = (value) => {
  const [id, percent] = [ids[random(ids.length)], random(100)]
  const message = network.at(-1 - random(8))
  if (percent < 3 || message === undefined) return [id, { _tag: 'ElectionTimeout' }]
  if (percent < 10) return [id, { _tag: 'HeartbeatTimeout' }]
  if (percent < 25) return [id, { _tag: 'ClientRequest', value }]
  return [message.dest, { _tag: 'Receive', message }]
}

for (let k = 0; k < 10_000; k++) {
  const [id, event] = nextEvent(`command ${k}`)
  const before = servers.get(id)
  // Short requests leave a follower with entries that the leader has not yet checked.
  const policy = { ...defaultPolicy, maxEntries: 1 + random(2) }
  const { server, effects } = step(constants, before, event, policy)
  const sent = effects.filter(({ _tag }) => _tag === 'Send').map(({ message }) => message)
  servers.set(id, server)
  network.push(...sent)
  if (event.message?.type !== 'AppendEntriesRequest') continue
  const { log, commitIndex } = toPlainState(server)
  // The code under test gets copies, or it could modify entries that the oracle shares.
  const actual = appendEntries(...structuredClone([toPlainState(before), event.message]))
  assert.deepEqual(actual, { success: sent[0].success, log, commitIndex })
}

// Any two implementations agree while all logs are empty, for example if `step` ignores every command.
for (const { id, machine } of servers.values())
  assert.notDeepEqual(machine.state, constants.machine.initial, `nothing was replicated to ${id}`)
console.log('The code under test agrees with the core.')
