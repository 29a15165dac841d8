import test from 'ava'
import { AdvanceCommitIndex, ApplyEntry } from '../../src/raft/Commitment.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  configurationEntry,
  appendRequest,
  entries,
  joint,
  run,
  withLearners,
} from './Fixtures.ts'

// Figure 2, "Leaders", last rule
test('a leader commits an entry from its current term once a majority stores it', (t) => {
  const s = aLeader({ s2: 3, s3: 1 }, { s2: 2, s3: 0 }, { currentTerm: 1, log: entries(1, 1, 1) })
  t.deepEqual(run(AdvanceCommitIndex, s, { N: 2 }), {
    server: { ...s, commitIndex: 2 },
    effects: [],
  })
})

test('a leader does not commit an entry that only it stores', (t) => {
  const s = aLeader({ s2: 3, s3: 1 }, { s2: 2, s3: 0 }, { currentTerm: 1, log: entries(1, 1, 1) })
  t.is(run(AdvanceCommitIndex, s, { N: 3 }), null)
})

// §5.4.2, Figure 8
test('bug 17: a leader does not commit an entry from an earlier term by counting replicas', (t) => {
  const s = aLeader({ s2: 3, s3: 1 }, { s2: 2, s3: 0 }, { currentTerm: 4, log: entries(1, 2) })
  t.is(run(AdvanceCommitIndex, s, { N: 2 }), null)
})

// §5.4.2
test('bug 18: committing an entry from the current term also commits all earlier entries', (t) => {
  const s = aLeader({ s2: 4, s3: 1 }, { s2: 3, s3: 0 }, { currentTerm: 4, log: entries(1, 2, 4) })
  t.deepEqual(run(AdvanceCommitIndex, s, { N: 3 }), {
    server: { ...s, commitIndex: 3 },
    effects: [],
  })
})

test('AdvanceCommitIndex only increases commitIndex, and never past the end of the log', (t) => {
  const s = aLeader(
    { s2: 3, s3: 3 },
    { s2: 2, s3: 2 },
    { currentTerm: 1, log: entries(1, 1), commitIndex: 2, lastApplied: 2 },
  )
  t.is(run(AdvanceCommitIndex, s, { N: 1 }), null)
  t.is(run(AdvanceCommitIndex, s, { N: 2 }), null)
  t.is(run(AdvanceCommitIndex, s, { N: 3 }), null)
})

test('AdvanceCommitIndex is enabled only for a leader', (t) => {
  t.is(run(AdvanceCommitIndex, aFollower({ currentTerm: 1, log: entries(1) }), { N: 1 }), null)
  t.is(
    run(AdvanceCommitIndex, aCandidate(['s1'], { currentTerm: 1, log: entries(1) }), { N: 1 }),
    null,
  )
})

// Figure 2, "All Servers", first rule
test('ApplyEntry applies the next committed entry and reports its response', (t) => {
  const machine = { state: '1.1', sessions: [] }
  const s = aFollower({
    currentTerm: 1,
    log: entries(1, 1, 1),
    commitIndex: 3,
    lastApplied: 1,
    machine,
  })
  t.deepEqual(run(ApplyEntry, s, {}), {
    server: { ...s, lastApplied: 2, machine: { ...machine, state: '2.1' } },
    effects: [
      {
        _tag: 'Apply',
        index: 2,
        entry: { term: 1, value: '2.1' },
        reply: { _tag: 'Executed', response: '1.1' },
      },
    ],
  })
})

test('ApplyEntry does not apply an uncommitted entry', (t) => {
  const s = aFollower({ currentTerm: 1, log: entries(1, 1), commitIndex: 1, lastApplied: 1 })
  t.is(run(ApplyEntry, s, {}), null)
})

const commits = (
  configuration: Parameters<typeof configurationEntry>[1],
  matchIndex: Readonly<Record<'s2' | 's3', number>>,
): boolean => {
  const log = [configurationEntry(1, configuration)]
  const s = aLeader({ s2: 2, s3: 2 }, matchIndex, { currentTerm: 1, log })
  return run(AdvanceCommitIndex, s, { N: 1 }) !== null
}

// §6
test('bug 36: committing a joint configuration requires separate majorities of old and new voters', (t) => {
  const configuration = joint(['s1', 's2'], ['s1', 's3'])
  t.false(commits(configuration, { s2: 1, s3: 0 }))
  t.false(commits(configuration, { s2: 0, s3: 1 }))
  t.true(commits(configuration, { s2: 1, s3: 1 }))
})

test('bug 38: a leader outside the configuration does not count itself toward a majority', (t) => {
  t.false(commits(stable(['s2', 's3']), { s2: 1, s3: 0 }))
  t.true(commits(stable(['s2', 's3']), { s2: 1, s3: 1 }))
})

test('bug 41: a learner does not count toward committing an entry', (t) => {
  t.false(commits(withLearners(stable(['s1', 's2']), 's3'), { s2: 0, s3: 1 }))
  t.true(commits(withLearners(stable(['s1', 's2']), 's3'), { s2: 1, s3: 0 }))
})

test('with ConfigurationAppliedLate, a quorum of the previous configuration commits a new one', (t) => {
  const late = constantsOf(['s1', 's2', 's3'], { options: ['ConfigurationAppliedLate'] })
  const log = [configurationEntry(1, stable(['s2', 's3']))]
  const s = aLeader({ s2: 2, s3: 2 }, { s2: 1, s3: 0 }, { currentTerm: 1, log })
  t.deepEqual(run(AdvanceCommitIndex, s, { N: 1 }, late), {
    server: { ...s, commitIndex: 1 },
    effects: [{ _tag: 'Persist', change: { commitIndex: 1 } }],
  })
})

test('with ConfigurationAppliedLate, commitIndex is persisted before any message is sent', (t) => {
  const late = constantsOf(['s1', 's2', 's3'], { options: ['ConfigurationAppliedLate'] })
  const committed = { _tag: 'Persist', change: { commitIndex: 1 } }
  const leader = aLeader({ s2: 2, s3: 1 }, { s2: 1, s3: 0 }, { currentTerm: 1, log: entries(1) })
  t.deepEqual(run(AdvanceCommitIndex, leader, { N: 1 }, late)?.effects, [committed])
  t.deepEqual(run(AdvanceCommitIndex, leader, { N: 1 })?.effects, [])
  const s = aFollower({ currentTerm: 1, log: entries(1) })
  const m = appendRequest({ prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 })
  t.deepEqual(run(HandleAppendEntriesRequest, s, { m }, late)?.effects[0], committed)
})

test('with ConfigurationAppliedLate, the applied state is persisted before the Apply effect', (t) => {
  const late = constantsOf(['s1', 's2', 's3'], { options: ['ConfigurationAppliedLate'] })
  const entry = configurationEntry(1, stable(['s1', 's2']))
  const s = aFollower({ currentTerm: 1, log: [entry], commitIndex: 1 })
  t.deepEqual(run(ApplyEntry, s, {}, late), {
    server: { ...s, lastApplied: 1 },
    effects: [
      { _tag: 'Persist', change: { lastApplied: 1, machine: s.machine } },
      { _tag: 'Apply', index: 1, entry, reply: null },
    ],
  })
})
