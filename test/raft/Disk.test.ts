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
import {
  aFollower,
  aLeader,
  entries,
  fromPlain,
  threeServers,
  toPlain,
  voteResponse,
} from './Fixtures.ts'

const comparable = (disk: Disk) => ({ ...disk, log: toEntries(disk.log) })
const written: Disk = deepFreeze({
  ...emptyDisk(threeServers()),
  currentTerm: 2,
  votedFor: 's2',
  log: fromEntries(entries(1, 2, 2)),
  commitIndex: 0,
  lastApplied: 0,
})

test('applyChange writes only the fields in the change', (t) => {
  t.deepEqual(comparable(applyChange(written, { currentTerm: 3 })), {
    ...comparable(written),
    currentTerm: 3,
  })
  t.deepEqual(comparable(applyChange(written, { votedFor: null })), {
    ...comparable(written),
    votedFor: null,
  })
  t.deepEqual(comparable(applyChange(written, {})), comparable(written))
})

test('a log change truncates the log and then appends its entries', (t) => {
  const added = [{ term: 3, value: 'x' }]
  t.deepEqual(toEntries(applyChange(written, { log: { keep: 1, append: added } }).log), [
    ...entries(1),
    ...added,
  ])
})

test('diskAfter applies the Persist effects in order and ignores timers and messages', (t) => {
  const after = diskAfter(written, [
    { _tag: 'Persist', change: { currentTerm: 5, votedFor: null } },
    { _tag: 'ResetElectionTimer' },
    { _tag: 'Persist', change: { votedFor: 's3' } },
    { _tag: 'Send', message: voteResponse() },
  ])
  t.deepEqual(comparable(after), { ...comparable(written), currentTerm: 5, votedFor: 's3' })
})

test('a server recovers as a follower with only its persistent state', (t) => {
  const durable = { currentTerm: 2, votedFor: 's1', log: entries(1, 2) }
  const leader = fromPlain(
    aLeader({ s2: 3, s3: 1 }, { s2: 2, s3: 0 }, { ...durable, commitIndex: 1, lastApplied: 1 }),
  )
  t.deepEqual(comparable(diskOf(threeServers(), leader)), {
    ...comparable(emptyDisk(threeServers())),
    ...durable,
  })
  t.deepEqual(
    toPlain(recover(threeServers(), 's1', diskOf(threeServers(), leader))),
    aFollower(durable),
  )
})

test('a new server equals one that recovers from an empty disk', (t) => {
  t.deepEqual(toPlain(initialServer(threeServers(), 's1')), aFollower())
  t.deepEqual(
    diskOf(threeServers(), initialServer(threeServers(), 's1')),
    emptyDisk(threeServers()),
  )
})

test('commitIndex and lastApplied are persistent only with ConfigurationAppliedLate', (t) => {
  const s = fromPlain(aFollower({ log: entries(1, 1), commitIndex: 2, lastApplied: 1 }))
  const late = constantsOf(['s1'], { options: ['ConfigurationAppliedLate'] })
  t.like(diskOf(threeServers(), s), { commitIndex: 0, lastApplied: 0 })
  t.like(diskOf(late, s), { commitIndex: 2, lastApplied: 1 })
  t.like(applyChange(written, { commitIndex: 2 }), { commitIndex: 2, lastApplied: 0 })
  t.like(applyChange(written, { lastApplied: 2 }), { commitIndex: 0, lastApplied: 2 })
  t.like(recover(late, 's1', diskOf(late, s)), { commitIndex: 2, lastApplied: 1 })
})

test('persisting a snapshot replaces the entries that it covers and any older applied state', (t) => {
  const snapshot = {
    lastIncludedIndex: 2,
    lastIncludedTerm: 2,
    configuration: stable(['s1', 's2']),
    machine: { state: 'x', sessions: [] },
  }
  const after = applyChange(written, { snapshot })
  t.deepEqual(comparable(after), {
    ...comparable(written),
    snapshot,
    log: entries(1, 2, 2).slice(2),
    commitIndex: 2,
    lastApplied: 2,
    machine: snapshot.machine,
  })
  const { commitIndex, lastApplied, machine } = recover(threeServers(), 's1', after)
  t.deepEqual(
    { commitIndex, lastApplied, machine },
    {
      commitIndex: 2,
      lastApplied: 2,
      machine: snapshot.machine,
    },
  )
  // If the disk's state machine is already ahead of the snapshot, the snapshot does not replace it.
  t.deepEqual(
    applyChange({ ...written, lastApplied: 3, commitIndex: 3 }, { snapshot }).machine,
    written.machine,
  )
})

test('bug 26: persisting a snapshot whose last entry conflicts with the log discards the entire log', (t) => {
  const snapshot = {
    lastIncludedIndex: 2,
    lastIncludedTerm: 3,
    configuration: stable(['s1', 's2']),
    machine: { state: 'x', sessions: [] },
  }
  t.deepEqual(comparable(applyChange(written, { snapshot })).log, [])
  // A snapshot that ends after the last log entry also discards the entire log.
  const beyond = { ...snapshot, lastIncludedIndex: 4, lastIncludedTerm: 2 }
  t.deepEqual(comparable(applyChange(written, { snapshot: beyond })).log, [])
})
