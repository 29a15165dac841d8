import test from 'ava'
import { diskOf } from '../../src/raft/Disk.ts'
import {
  applyChange,
  checkpointOf,
  type Constants,
  type DiskChange,
  emptyDisk,
  type Event,
  recover,
  step,
  toEntries,
  toPlainState,
} from '../../src/raft/Raft.ts'
import { constantsOf } from '../../src/raft/Server.ts'

const constants = constantsOf(['s1'], { options: ['Compaction', 'AsynchronousStorage'] })
const empty = emptyDisk(constants)
const { machine } = empty
const entries = (...terms: number[]) => terms.map((term) => ({ term, value: 'x' }))
const log = (keep: number, ...terms: number[]) => ({ log: { keep, append: entries(...terms) } })
const snapshot = (lastIncludedIndex: number, lastIncludedTerm: number) => ({
  snapshot: { ...empty.snapshot, lastIncludedIndex, lastIncludedTerm },
})
const disk = applyChange(empty, {
  currentTerm: 4,
  votedFor: 's1',
  ...snapshot(2, 2),
  ...log(2, 2, 3),
  commitIndex: 3,
})

test('a change with a snapshot and a log keeps both', (t) => {
  t.like(toPlainState(disk), { ...snapshot(2, 2), log: entries(2, 3), stored: [4], lastApplied: 2 })
})

test('a change may repeat the stored term, vote or snapshot', (t) => {
  for (const change of [{}, { currentTerm: 4 }, { votedFor: 's1' }, snapshot(2, 2)])
    t.deepEqual(applyChange(disk, change), disk)
  t.deepEqual(applyChange(empty, snapshot(0, 0)), empty)
})

const REJECTED: readonly (readonly [unknown, string])[] = [
  [null, 'is malformed: change should be an object'],
  [[log(4, 4)], 'is malformed: change should be an object'],
  [log(4, 4).log, 'is malformed: change should be an object with keys from'],
  [log(3.5), 'change.log.keep should be a nonnegative integer'],
  [{ lastApplied: 3, machine: { sessions: [] } }, 'change.machine.state should be a JSON value'],
  [{ currentTerm: 3 }, 'lowers currentTerm from 4 to 3'],
  [{ votedFor: null }, 'replaces the vote for s1 in term 4'],
  [snapshot(1, 1), 'the stored snapshot reaches index 2'],
  [snapshot(3, 3), 'must be at most 2'],
  [snapshot(9, 1), 'must be at least 2'],
  [snapshot(9, 5), 'must be at most 4'],
  [log(5), 'the log ends at index 4'],
  [log(1, 2), 'the snapshot reaches index 2'],
  [{ ...snapshot(4, 3), ...log(3, 3) }, 'the snapshot reaches index 4'],
  [log(2, 4), 'commitIndex is 3'],
  [log(4, 2), 'term 2 at index 5, but that term must be at least 3'],
  [log(4, 4, 3), 'term 3 at index 6, but that term must be at least 4'],
  [log(4, 5), 'at most currentTerm, 4'],
  [{ commitIndex: 2 }, 'has commitIndex 2, expected 3 to 4'],
  [{ commitIndex: 5 }, 'has commitIndex 5, expected 3 to 4'],
  [{ lastApplied: 1, machine }, 'has lastApplied 1, expected 2 to 3'],
  [{ lastApplied: 4, machine }, 'has lastApplied 4, expected 2 to 3'],
  [{ lastApplied: 3 }, 'only one of lastApplied and machine'],
  [{ machine }, 'only one of lastApplied and machine'],
]

test('a change that is malformed or cannot follow the disk is an error', (t) => {
  for (const [change, text] of REJECTED)
    t.throws(() => applyChange(disk, change as DiskChange), { message: new RegExp(text) })
})

test('a snapshot that is stored before an earlier Write is an error', (t) => {
  const replay = (...changes: DiskChange[]) =>
    [{ currentTerm: 1 }, ...changes].reduce(applyChange, empty)
  t.is(replay(log(0, 1), snapshot(1, 1)).log.length, 1)
  t.throws(() => replay(snapshot(1, 1), log(0, 1)), { message: /in order.*storage-contract/ })
})

const request: Event = { _tag: 'ClientRequest', value: 'x' }
const leaderAfter = (settings: Constants, events: readonly Event[]) =>
  [{ _tag: 'ElectionTimeout' } as const, ...events].reduce(
    (server, event) => step(settings, server, event).server,
    recover(settings, 's1', emptyDisk(settings)),
  )

test('a checkpoint recreates the disk', (t) => {
  for (const options of [
    [],
    ['Compaction'],
    ['Compaction', 'SingleServerChanges', 'ConfigurationAppliedLate'],
  ] as const) {
    const settings = constantsOf(['s1'], { options })
    const server = leaderAfter(settings, [request, { _tag: 'TakeSnapshot' }, request])
    t.is(server.lastApplied, 2)
    t.deepEqual(
      checkpointOf(settings, server).reduce(applyChange, emptyDisk(settings)),
      diskOf(settings, server),
    )
  }
})

test('a checkpoint includes the writes in progress', (t) => {
  const changes = checkpointOf(constants, leaderAfter(constants, [request]))
  t.deepEqual(toEntries(changes.reduce(applyChange, empty).log), entries(1))
})

test('the plain state of a server with 30 writes in progress is less than 2 KB of JSON', (t) => {
  const plain = toPlainState(leaderAfter(constants, Array<Event>(30).fill(request)))
  t.is(plain.log.length, 30)
  t.true(JSON.stringify(plain).length < 2000)
})
