/** Chunks of snapshots, lost, repeated, reordered and of several snapshots at once (7, 5.5). */
import { fc, testProp } from '@fast-check/ava'
import { isNone } from 'fp-ts/lib/Option.js'
import { keyValueStoreInPieces } from '../../src/sim/KeyValueStore.ts'
import { HandleInstallSnapshotRequest } from '../../src/raft/Compaction.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import type { InstallSnapshotRequest, InstallSnapshotResponse } from '../../src/raft/Message.ts'
import { constantsOf, type Server, type Snapshot } from '../../src/raft/Server.ts'
import { dataOf } from '../../src/raft/StateMachine.ts'
import { deepFreeze } from './deepFreeze.ts'

const constants = constantsOf(['s1', 's2', 's3'], {
  options: ['Compaction'],
  machine: keyValueStoreInPieces(1),
})

/** A snapshot whose every piece tells which one it is of. */
const upTo = (lastIncludedIndex: number, keys: readonly string[]): Snapshot => ({
  lastIncludedIndex,
  lastIncludedTerm: 1,
  configuration: stable(['s1', 's2', 's3']),
  machine: {
    state: Object.fromEntries(keys.map((key) => [key, `of ${lastIncludedIndex}`])),
    sessions: [{ clientId: 1, sequenceNum: 1, response: null, lastIndex: lastIncludedIndex }],
  },
})

const older = upTo(2, ['a', 'b', 'c'])
const newer = upTo(4, ['a', 'b', 'c', 'd'])
const lengthOf = ({ machine }: Snapshot): number => dataOf(constants, machine).length

/** The chunk of a snapshot from an offset on, of at most n pieces. */
const chunk = (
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

const received = (
  s: Server,
  m: InstallSnapshotRequest,
): { readonly server: Server; readonly answer: InstallSnapshotResponse } => {
  const result = HandleInstallSnapshotRequest(constants, deepFreeze(s), { m })
  if (isNone(result)) throw new Error('a chunk of the current term is always answered')
  const { server, effects } = result.value
  const sent = effects.flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : []))
  const [answer] = sent
  if (answer?.type !== 'InstallSnapshotResponse' || sent.length > 1)
    throw new Error('a chunk has one answer')
  return { server, answer }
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
    .map(({ snapshot, offset, n }) => chunk(snapshot, offset, n)),
  { maxLength: 40 },
)

const snapshotAt = (lastIncludedIndex: number): Snapshot =>
  lastIncludedIndex === older.lastIncludedIndex ? older : newer

testProp(
  'bug 32: whatever chunks arrive, a snapshot is installed whole or not at all',
  [someChunks],
  (t, chunks) => {
    let s = receiver
    for (const m of chunks) {
      const { server, answer } = received(s, m)
      if (server.incoming !== null) {
        const { lastIncludedIndex, data } = server.incoming
        const whole = dataOf(constants, snapshotAt(lastIncludedIndex).machine)
        t.deepEqual(data, whole.slice(0, data.length))
        t.true(data.length < whole.length)
      }
      t.true(server.snapshot.lastIncludedIndex >= s.snapshot.lastIncludedIndex)
      if (server.snapshot !== s.snapshot) {
        t.deepEqual(server.snapshot, snapshotAt(m.lastIncludedIndex))
        t.deepEqual(server.machine, server.snapshot.machine)
        t.is(server.lastApplied, server.snapshot.lastIncludedIndex)
      }
      t.is(answer.done, server.commitIndex >= m.lastIncludedIndex)
      s = server
    }
    t.pass()
  },
)

testProp(
  'bug 25: whatever has arrived before, a sender that goes by the answers gets its snapshot through',
  [someChunks, fc.integer({ min: 1, max: 5 })],
  (t, chunks, n) => {
    let s = chunks.reduce((before, m) => received(before, m).server, receiver)
    let offset = 0
    // The first answer may only tell where to go on.
    for (let sends = 0; sends <= lengthOf(newer); sends++) {
      const { server, answer } = received(s, chunk(newer, offset, n))
      if (answer.done) {
        t.deepEqual(server.snapshot, newer)
        return
      }
      s = server
      offset = answer.offset
    }
    t.fail('the snapshot is never installed')
  },
)
