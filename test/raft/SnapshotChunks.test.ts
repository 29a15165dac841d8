/**
 * Tests snapshot transfer when chunks are lost, duplicated, reordered, or interleaved with the
 * chunks of another snapshot (§5.5, §7).
 */
import { fc, testProp } from '@fast-check/ava'
import { isNone } from 'fp-ts/lib/Option.js'
import { chunkedKeyValueStore } from '../../src/sim/KeyValueStore.ts'
import { HandleInstallSnapshotRequest } from '../../src/raft/Compaction.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import type { InstallSnapshotRequest, InstallSnapshotResponse } from '../../src/raft/Message.ts'
import { constantsOf, type Server, type Snapshot } from '../../src/raft/Server.ts'
import { dataOf } from '../../src/raft/StateMachine.ts'
import { deepFreeze } from './deepFreeze.ts'

const constants = constantsOf(['s1', 's2', 's3'], {
  options: ['Compaction'],
  machine: chunkedKeyValueStore(1),
})

/** Returns a snapshot in which every chunk contains `lastIncludedIndex`, to detect mixed chunks. */
const makeSnapshot = (lastIncludedIndex: number, keys: readonly string[]): Snapshot => ({
  lastIncludedIndex,
  lastIncludedTerm: 1,
  configuration: stable(['s1', 's2', 's3']),
  machine: {
    state: Object.fromEntries(keys.map((key) => [key, `of ${lastIncludedIndex}`])),
    sessions: [{ clientId: 1, sequenceNum: 1, response: null, lastIndex: lastIncludedIndex }],
  },
})

const older = makeSnapshot(2, ['a', 'b', 'c'])
const newer = makeSnapshot(4, ['a', 'b', 'c', 'd'])
const lengthOf = ({ machine }: Snapshot): number => dataOf(constants, machine).length

/** Returns a request that carries up to `n` chunks of a snapshot, starting at `offset`. */
const chunkRequest = (
  { machine, ...covered }: Snapshot,
  offset: number,
  n: number,
): InstallSnapshotRequest => {
  const data = dataOf(constants, machine)
  return {
    type: 'InstallSnapshotRequest',
    source: 's2',
    dest: 's1',
    term: 2,
    ...covered,
    offset,
    data: data.slice(offset, offset + n),
    done: offset + n >= data.length,
  }
}

const handleRequest = (
  s: Server,
  m: InstallSnapshotRequest,
): { readonly server: Server; readonly response: InstallSnapshotResponse } => {
  const result = HandleInstallSnapshotRequest(constants, deepFreeze(s), { m })
  if (isNone(result))
    throw new Error('HandleInstallSnapshotRequest should be enabled in the current term')
  const { server, effects } = result.value
  const sent = effects.flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : []))
  const [response] = sent
  if (response?.type !== 'InstallSnapshotResponse' || sent.length > 1)
    throw new Error('expected exactly one InstallSnapshot response')
  return { server, response }
}

const receiver: Server = { ...initialServer(constants, 's1'), currentTerm: 2 }

const someChunks = fc.array(
  fc
    .record({
      snapshot: fc.constantFrom(older, newer),
      offset: fc.integer({ min: 0, max: 4 }),
      n: fc.integer({ min: 1, max: 5 }),
    })
    .filter(({ snapshot, offset, n }) => offset + n <= lengthOf(snapshot))
    .map(({ snapshot, offset, n }) => chunkRequest(snapshot, offset, n)),
  { maxLength: 40 },
)

const snapshotAt = (lastIncludedIndex: number): Snapshot =>
  lastIncludedIndex === older.lastIncludedIndex ? older : newer

testProp(
  'bug 32: for any sequence of chunks, a snapshot is installed completely or not at all',
  [someChunks],
  (t, chunks) => {
    let s = receiver
    for (const m of chunks) {
      const { server, response } = handleRequest(s, m)
      if (server.incoming !== null) {
        const { lastIncludedIndex, data } = server.incoming
        const allChunks = dataOf(constants, snapshotAt(lastIncludedIndex).machine)
        t.deepEqual(data, allChunks.slice(0, data.length))
        t.true(data.length < allChunks.length)
      }
      t.true(server.snapshot.lastIncludedIndex >= s.snapshot.lastIncludedIndex)
      if (server.snapshot !== s.snapshot) {
        t.deepEqual(server.snapshot, snapshotAt(m.lastIncludedIndex))
        t.deepEqual(server.machine, server.snapshot.machine)
        t.is(server.lastApplied, server.snapshot.lastIncludedIndex)
      }
      t.is(response.done, server.commitIndex >= m.lastIncludedIndex)
      s = server
    }
    t.pass()
  },
)

testProp(
  'bug 25: a sender that resumes at each reported offset completes the transfer from any state',
  [someChunks, fc.integer({ min: 1, max: 5 })],
  (t, chunks, n) => {
    let s = chunks.reduce((before, m) => handleRequest(before, m).server, receiver)
    let offset = 0
    // Allow one extra request, because the first response may only report the offset to resume at.
    for (let sends = 0; sends <= lengthOf(newer); sends++) {
      const { server, response } = handleRequest(s, chunkRequest(newer, offset, n))
      if (response.done) {
        t.deepEqual(server.snapshot, newer)
        return
      }
      s = server
      offset = response.offset
    }
    t.fail('the snapshot was never installed')
  },
)
