import test from 'ava'
import { type Configuration, stable } from '../../src/raft/Configuration.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { AddServer, RemoveServer } from '../../src/raft/SingleServerChanges.ts'
import {
  aFollower,
  aLeader,
  configurationEntry,
  entries,
  leaderRole,
  type PlainServer,
  run,
  withConfiguration,
  withLearners,
} from './Fixtures.ts'

const servers = ['s1', 's2', 's3', 's4']
const initialVoters = ['s1', 's2']
const options = ['SingleServerChanges']
const constants = constantsOf(servers, { initialVoters, options })
const catchingUp = constantsOf(servers, { initialVoters, options: [...options, 'CatchUp'] })

/**
 * Returns a leader of term 1 that has committed its entire log. `end` and `match` are its roundEnd
 * and matchIndex for s3.
 */
const aLeaderWith = (configuration: Configuration | null, end = 0, match = 0): PlainServer => {
  const log = [
    ...entries(1),
    ...(configuration === null ? [] : [configurationEntry(1, configuration)]),
  ]
  return {
    ...aLeader({}, {}, { currentTerm: 1, log, commitIndex: log.length }),
    role: leaderRole({
      nextIndex: { s2: 1, s3: 1, s4: 1 },
      matchIndex: { s2: 0, s3: match, s4: 0 },
      roundEnd: { s2: 0, s3: end, s4: 0 },
    }),
  }
}

// Dissertation §4.1
test('AddServer adds one voter and removes it from the learners', (t) => {
  const fresh = aLeaderWith(null)
  t.deepEqual(
    run(AddServer, fresh, { j: 's3' }, constants),
    withConfiguration(fresh, stable(['s1', 's2', 's3'])),
  )
  const s = aLeaderWith(withLearners(stable(['s1', 's2']), 's3', 's4'))
  t.deepEqual(
    run(AddServer, s, { j: 's3' }, constants),
    withConfiguration(s, withLearners(stable(['s1', 's2', 's3']), 's4')),
  )
})

test('RemoveServer removes one voter, which may be the leader, and keeps the learners', (t) => {
  const s = aLeaderWith(withLearners(stable(['s1', 's2']), 's3'))
  t.deepEqual(
    run(RemoveServer, s, { j: 's2' }, constants),
    withConfiguration(s, withLearners(stable(['s1']), 's3')),
  )
  t.deepEqual(
    run(RemoveServer, s, { j: 's1' }, constants),
    withConfiguration(s, withLearners(stable(['s2']), 's3')),
  )
})

test('a leader cannot add an existing voter, remove a non-voter, or remove the last voter', (t) => {
  t.is(run(AddServer, aLeaderWith(null), { j: 's2' }, constants), null)
  t.is(run(RemoveServer, aLeaderWith(null), { j: 's3' }, constants), null)
  t.is(run(RemoveServer, aLeaderWith(stable(['s1'])), { j: 's1' }, constants), null)
})

test('bug 35: a single-server change cannot start until the previous one is committed', (t) => {
  const s = { ...aLeaderWith(stable(['s1', 's2', 's3'])), commitIndex: 1 }
  t.is(run(AddServer, s, { j: 's4' }, constants), null)
  t.is(run(RemoveServer, s, { j: 's3' }, constants), null)
})

test('bug 33: a leader must commit an entry from its own term before it adds or removes a voter', (t) => {
  const s = { ...aLeaderWith(null), currentTerm: 2 }
  t.is(run(AddServer, s, { j: 's3' }, constants), null)
  t.is(run(RemoveServer, s, { j: 's2' }, constants), null)
})

test('bug 41: with CatchUp, AddServer requires a learner that has completed a catch-up round', (t) => {
  const withLearner = withLearners(stable(['s1', 's2']), 's3')
  const canAdd = (s: PlainServer) => run(AddServer, s, { j: 's3' }, catchingUp) !== null
  t.true(canAdd(aLeaderWith(withLearner, 2, 2)))
  t.false(canAdd(aLeaderWith(withLearner, 2, 1)), 's3 has not completed its catch-up round')
  t.false(canAdd(aLeaderWith(withLearner, 0, 2)), 's3 has not started a catch-up round')
  t.false(canAdd(aLeaderWith(null, 2, 2)), 's3 is not a learner')
})

test('AddServer and RemoveServer require a leader and the SingleServerChanges option', (t) => {
  const jointConsensus = constantsOf(servers, { initialVoters, options: ['JointConsensus'] })
  t.is(run(AddServer, aLeaderWith(null), { j: 's3' }, jointConsensus), null)
  t.is(run(RemoveServer, aLeaderWith(null), { j: 's2' }, jointConsensus), null)
  t.is(run(AddServer, aFollower(), { j: 's3' }, constants), null)
  t.is(run(RemoveServer, aFollower(), { j: 's2' }, constants), null)
})
