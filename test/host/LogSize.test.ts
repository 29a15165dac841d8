import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { toEntries } from '../../src/raft/Log.ts'
import { suspendFor } from '../../src/sim/Interventions.ts'
import { appendRequest } from '../raft/Fixtures.ts'
import { sweepSize } from '../Sweep.ts'
import {
  executed,
  put,
  read,
  rejection,
  sentIn,
  type QuietCluster,
  withLeader,
} from './Fixtures.ts'

/** A command whose entry counts as 100 bytes. */
const COMMAND = 'x'.repeat(36)

/** Submits commands together. Their ids are the characters of `ids`. */
const propose = (c: QuietCluster, ids: string, server = 's1') =>
  c.submit(server, Object.fromEntries(Array.from(ids, (id) => [id, put(COMMAND)])))

const commitEach = (c: QuietCluster, ids: string): void => {
  for (const id of ids) {
    propose(c, id)
    c.runUntil(c.nowMs() + 30)
  }
}

const snapshotAt = (c: QuietCluster, id: string) => c.server(id).snapshot.lastIncludedIndex

test('a server takes a snapshot once its applied entries fill half of maxLogBytes', (t) => {
  const c = withLeader(['Compaction'], { maxLogBytes: 800 })
  commitEach(c, 'abcdefg')
  t.deepEqual([snapshotAt(c, 's1'), snapshotAt(c, 's2')], [4, 4])
})

test('a leader keeps entries for a follower only up to three quarters of maxLogBytes', (t) => {
  const c = withLeader(['Compaction'], {
    maxLogBytes: 800,
    policy: { maxEntries: 1, maxChunks: 1 },
  })
  c.isolated.add('s3')
  commitEach(c, 'abcdefg')
  t.is(snapshotAt(c, 's1'), 6)
})

test('queued and uncommitted commands count toward maxLogBytes', (t) => {
  const c = withLeader(['Compaction'], { maxLogBytes: 300 })
  propose(c, 'a')
  c.tick('s1')
  propose(c, 'bcd')
  t.deepEqual([...c.results], [['d', rejection('Overloaded', 's1')]])
  c.settle()
  commitEach(c, 'e')
  t.deepEqual(c.results.get('e'), executed(COMMAND))
})

test('a full log rejects commands, but a new leader still serves reads', (t) => {
  const c = withLeader(['LeaderNoOp', 'ReadIndex'], { maxLogBytes: 200 })
  commitEach(c, 'abc')
  t.deepEqual(c.results.get('c'), rejection('LogFull', 's1'))
  const entries = [{ term: 1, value: COMMAND }]
  const request = { source: 's1', dest: 's2', term: 1, prevLogIndex: 3, prevLogTerm: 1, entries }
  t.deepEqual(c.deliver(appendRequest(request)), [])
  c.isolated.add('s1')
  c.runUntil(1000)
  c.submit('s2', { read })
  c.settle()
  t.like(c.results.get('read'), { right: { machine: { state: COMMAND } } })
})

test('a new leader whose log is full of uncommitted entries accepts the command that commits them', (t) => {
  const c = withLeader(['Compaction'], { maxLogBytes: 200 })
  propose(c, 'ab')
  sentIn(c.tick('s1')).forEach(c.deliver)
  c.isolated.add('s1')
  c.runUntil(1000)
  propose(c, 'cd', 's2')
  c.settle()
  t.deepEqual(
    [c.results.get('c'), c.results.get('d')],
    [executed(COMMAND), rejection('Overloaded', 's2')],
  )
})

/** Returns a cluster in which no write completes unless the test says so. */
const withStalledDisks = () => {
  const options = ['AsynchronousStorage', 'CheckQuorum', 'ConflictHint', 'Pipelining'] as const
  return withLeader(options, { maxUnsyncedWrites: 2, maxBatchSize: 1 })
}

test('a leader and a follower wait for their disks once maxUnsyncedWrites are in progress', (t) => {
  const c = withStalledDisks()
  propose(c, 'abcd')
  sentIn(c.tick('s1')).forEach(c.deliver)
  t.is(c.server('s1').log.length, 2)
  c.completeWrite('s1')
  sentIn(c.tick('s1')).forEach(c.deliver)
  t.deepEqual([c.server('s1').log.length, c.server('s2').log.length], [3, 2])
  c.runUntil(300)
  t.is(c.server('s2').commitIndex, 4)
})

test('a leader that waits for a hung disk steps down', (t) => {
  const c = withStalledDisks()
  propose(c, 'abc')
  while (c.nowMs() < 5500) {
    sentIn(c.tick('s1'))
      .filter(({ type }) => type === 'AppendEntriesRequest')
      .flatMap((m) => sentIn(c.deliver(m)))
      .forEach(c.deliver)
    suspendFor(c.world, 30)
  }
  t.deepEqual(c.timesOf('s1', 'QuorumContactTimeout'), [5160])
  t.deepEqual(c.results.get('c'), rejection('NotLeader', null))
})

const server = fc.constantFrom('s1', 's2', 's3')

testProp(
  'the recorded size matches the log through conflicts and snapshots',
  [fc.array(fc.tuple(server, server, fc.string()), { minLength: 8 })],
  (t, rounds) => {
    const c = withLeader(['Compaction'], { snapshotEvery: 3 })
    for (const id of ['s1', 's2', 's3'])
      c.onStep.set(id, ({ logSize, server: { log, lastApplied, snapshot } }) => {
        const texts = toEntries(log).map(
          (e) => ' '.repeat(64) + ('value' in e ? String(e.value) : ''),
        )
        const applied = texts.slice(0, lastApplied - snapshot.lastIncludedIndex)
        t.deepEqual(logSize, {
          bytes: texts.join('').length,
          appliedBytes: applied.join('').length,
        })
      })
    for (const [k, [isolated, asked, command]] of rounds.entries()) {
      c.isolated.clear()
      c.isolated.add(isolated)
      c.submit(c.leaderAt(asked) ?? asked, { [k]: put(command) })
      c.runUntil(c.nowMs() + 400)
    }
  },
  { numRuns: sweepSize(20, 3) },
)
