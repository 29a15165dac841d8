import test from 'ava'
import { Restart } from '../../src/raft/Restart.ts'
import { stable } from '../../src/raft/Configuration.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import {
  aCandidate,
  aFollower,
  aFollowerWithContact,
  aLeader,
  aPreCandidate,
  configurationEntry,
  entries,
  run,
} from './Fixtures.ts'

// Figure 2, "State": persistent and volatile state
test('bug 46: a restarted leader keeps its term, vote and log, and resets commitIndex and lastApplied', (t) => {
  const durable = { currentTerm: 2, votedFor: 's1', log: entries(1, 2) }
  const s = aLeader(
    { s2: 3, s3: 1 },
    { s2: 2, s3: 0 },
    { ...durable, commitIndex: 2, lastApplied: 2, machine: { state: '2.2', sessions: [] } },
  )
  t.deepEqual(run(Restart, s, {}), { server: aFollower(durable), effects: [] })
})

test('a restarted candidate keeps its own vote but forgets the votes that it received', (t) => {
  const s = aCandidate(['s1', 's2'], { currentTerm: 3 })
  t.deepEqual(run(Restart, s, {}), {
    server: aFollower({ currentTerm: 3, votedFor: 's1' }),
    effects: [],
  })
})

test('bug 13: a restart clears heardFromLeader and ends a pre-vote', (t) => {
  const kept = { currentTerm: 2, votedFor: 's2', log: entries(1) }
  t.deepEqual(run(Restart, aFollowerWithContact(kept), {})?.server, aFollower(kept))
  t.deepEqual(run(Restart, aPreCandidate(['s1', 's2'], kept), {})?.server, aFollower(kept))
})

test('with ConfigurationAppliedLate, commitIndex and lastApplied survive a restart', (t) => {
  const late = constantsOf(['s1', 's2', 's3'], { options: ['ConfigurationAppliedLate'] })
  const log = [configurationEntry(1, stable(['s1', 's2'])), ...entries(1)]
  const s = aFollower({ currentTerm: 1, log, commitIndex: 2, lastApplied: 1 })
  t.deepEqual(run(Restart, s, {}, late), {
    server: aFollower({ currentTerm: 1, log, commitIndex: 2, lastApplied: 1 }),
    effects: [],
  })
})

// §7
test('a restarted server resumes from its snapshot and discards any partially received snapshot', (t) => {
  const machine = { state: 'x', sessions: [] }
  const snapshot = {
    lastIncludedIndex: 2,
    lastIncludedTerm: 1,
    configuration: stable(['s1', 's2', 's3']),
    machine,
  }
  const durable = { currentTerm: 2, snapshot, log: entries(1, 1, 2, 2).slice(2) }
  const s = aFollower({
    ...durable,
    commitIndex: 4,
    lastApplied: 3,
    machine: { state: 'y', sessions: [] },
    incoming: { term: 2, lastIncludedIndex: 6, data: [{ sessions: [] }] },
  })
  t.deepEqual(run(Restart, s, {}), {
    server: aFollower({ ...durable, commitIndex: 2, lastApplied: 2, machine }),
    effects: [],
  })
})
