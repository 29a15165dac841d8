import test from 'ava'
import {
  applyChange,
  diskAfter,
  diskOf,
  emptyDisk,
  initialServer,
  recover,
} from '../../src/raft/Disk.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { fromEntries, toEntries } from '../../src/raft/Log.ts'
import { constantsOf, type Disk } from '../../src/raft/Server.ts'
import { deepFreeze } from './deepFreeze.ts'
import { aFollower, aLeader, entries, fromPlain, three, toPlain, voteResponse } from './examples.ts'

const plain = (disk: Disk) => ({ ...disk, log: toEntries(disk.log) })
const written: Disk = deepFreeze({
  ...emptyDisk(three()),
  currentTerm: 2,
  votedFor: 's2',
  log: fromEntries(entries(1, 2, 2)),
  commitIndex: 0,
  lastApplied: 0,
})

test('a change writes what it names and leaves the rest', (t) => {
  t.deepEqual(plain(applyChange(written, { currentTerm: 3 })), {
    ...plain(written),
    currentTerm: 3,
  })
  t.deepEqual(plain(applyChange(written, { votedFor: null })), {
    ...plain(written),
    votedFor: null,
  })
  t.deepEqual(plain(applyChange(written, {})), plain(written))
})

test('a change of the log keeps its first entries and goes on with others', (t) => {
  const added = [{ term: 3, value: 'x' }]
  t.deepEqual(toEntries(applyChange(written, { log: { keep: 1, append: added } }).log), [
    ...entries(1),
    ...added,
  ])
})

test('what the effects of a rule leave behind is the fold of its changes', (t) => {
  const after = diskAfter(written, [
    { _tag: 'Persist', change: { currentTerm: 5, votedFor: null } },
    { _tag: 'ResetElectionTimer' },
    { _tag: 'Persist', change: { votedFor: 's3' } },
    { _tag: 'Send', message: voteResponse() },
  ])
  t.deepEqual(plain(after), { ...plain(written), currentTerm: 5, votedFor: 's3' })
})

test('a server recovers from its disk as a follower that knows nothing more', (t) => {
  const durable = { currentTerm: 2, votedFor: 's1', log: entries(1, 2) }
  const leader = fromPlain(
    aLeader({ s2: 3, s3: 1 }, { s2: 2, s3: 0 }, { ...durable, commitIndex: 1, lastApplied: 1 }),
  )
  t.deepEqual(plain(diskOf(three(), leader)), {
    ...plain(emptyDisk(three())),
    ...durable,
  })
  t.deepEqual(toPlain(recover(three(), 's1', diskOf(three(), leader))), aFollower(durable))
})

test('a server begins as one that recovers from an empty disk', (t) => {
  t.deepEqual(toPlain(initialServer(three(), 's1')), aFollower())
  t.deepEqual(diskOf(three(), initialServer(three(), 's1')), emptyDisk(three()))
})

test('what is committed and applied is on disk only with ConfigurationAppliedLate', (t) => {
  const s = fromPlain(aFollower({ log: entries(1, 1), commitIndex: 2, lastApplied: 1 }))
  const late = constantsOf(['s1'], { options: ['ConfigurationAppliedLate'] })
  t.like(diskOf(three(), s), { commitIndex: 0, lastApplied: 0 })
  t.like(diskOf(late, s), { commitIndex: 2, lastApplied: 1 })
  t.like(applyChange(written, { commitIndex: 2 }), { commitIndex: 2, lastApplied: 0 })
  t.like(applyChange(written, { lastApplied: 2 }), { commitIndex: 0, lastApplied: 2 })
  t.like(recover(late, 's1', diskOf(late, s)), { commitIndex: 2, lastApplied: 1 })
})

test('a snapshot on disk takes the place of what it covers, and of what was applied', (t) => {
  const snapshot = {
    lastIncludedIndex: 2,
    lastIncludedTerm: 2,
    configuration: stable(['s1', 's2']),
    machine: { state: 'x', sessions: [] },
  }
  const after = applyChange(written, { snapshot })
  t.deepEqual(plain(after), {
    ...plain(written),
    snapshot,
    log: entries(1, 2, 2).slice(2),
    commitIndex: 2,
    lastApplied: 2,
    machine: snapshot.machine,
  })
  const { commitIndex, lastApplied, machine } = recover(three(), 's1', after)
  t.deepEqual(
    { commitIndex, lastApplied, machine },
    {
      commitIndex: 2,
      lastApplied: 2,
      machine: snapshot.machine,
    },
  )
  // What was applied behind it stays where that is durable.
  t.deepEqual(
    applyChange({ ...written, lastApplied: 3, commitIndex: 3 }, { snapshot }).machine,
    written.machine,
  )
})

test('bug 26: a snapshot on disk that ends in another term leaves nothing of the log', (t) => {
  const snapshot = {
    lastIncludedIndex: 2,
    lastIncludedTerm: 3,
    configuration: stable(['s1', 's2']),
    machine: { state: 'x', sessions: [] },
  }
  t.deepEqual(plain(applyChange(written, { snapshot })).log, [])
  // Nor does one that ends behind the log.
  const beyond = { ...snapshot, lastIncludedIndex: 4, lastIncludedTerm: 2 }
  t.deepEqual(plain(applyChange(written, { snapshot: beyond })).log, [])
})
