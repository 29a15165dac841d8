import test from 'ava'
import { type Configuration, stable } from '../../src/raft/Configuration.ts'
import { AddLearner, RemoveLearner, StartRound, StepDown } from '../../src/raft/Membership.ts'
import { constantsOf, type Leader } from '../../src/raft/Server.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  configurationEntry,
  entries,
  joint,
  leaderRole,
  type PlainServer,
  run,
  withConfiguration,
  withLearners,
} from './Fixtures.ts'

const servers = ['s1', 's2', 's3']
const initialVoters = ['s1', 's2']
const jointConsensus = constantsOf(servers, {
  initialVoters,
  options: ['JointConsensus', 'CatchUp'],
})
const singleServer = constantsOf(servers, { initialVoters, options: ['SingleServerChanges'] })
const appliedLate = constantsOf(servers, {
  initialVoters,
  options: ['JointConsensus', 'ConfigurationAppliedLate'],
})

const initial = stable(initialVoters)
const withLearner = withLearners(initial, 's3')

/**
 * Returns a leader of term 2 whose log holds the given configurations and then one entry from term
 * 2. All of the entries are committed.
 */
const aSettledLeader = (
  configurations: readonly Configuration[] = [],
  fields: Partial<PlainServer> = {},
  role: Partial<Leader> = {},
): PlainServer => {
  const log = [
    ...configurations.map((configuration) => configurationEntry(1, configuration)),
    ...entries(2),
  ]
  return {
    ...aLeader({}, {}, { currentTerm: 2, log, commitIndex: log.length }),
    role: leaderRole({ nextIndex: { s2: 2, s3: 1 }, matchIndex: { s2: 1, s3: 0 }, ...role }),
    ...fields,
  }
}

// Dissertation §4.2.1
test('bug 41: AddLearner adds a learner and clears its catch-up round', (t) => {
  const before = aSettledLeader([], {}, { roundEnd: { s2: 0, s3: 4 } })
  t.deepEqual(
    run(AddLearner, before, { j: 's3' }, jointConsensus),
    withConfiguration(aSettledLeader([], {}, { roundEnd: { s2: 0, s3: 0 } }), withLearner),
  )
  t.not(run(AddLearner, before, { j: 's3' }, singleServer), null)
})

test('AddLearner is not enabled for an existing member', (t) => {
  t.is(run(AddLearner, aSettledLeader(), { j: 's2' }, jointConsensus), null)
  t.is(run(AddLearner, aSettledLeader([withLearner]), { j: 's3' }, jointConsensus), null)
})

test('RemoveLearner removes a learner but not a voter', (t) => {
  const s = aSettledLeader([withLearner])
  t.deepEqual(run(RemoveLearner, s, { j: 's3' }, jointConsensus), withConfiguration(s, initial))
  t.is(run(RemoveLearner, s, { j: 's2' }, jointConsensus), null)
})

test('changing learners requires a membership option and a voting leader with no transfer in progress', (t) => {
  const assertDisabled = (s: PlainServer, constants = jointConsensus) => {
    t.is(run(AddLearner, s, { j: 's3' }, constants), null)
    t.is(run(RemoveLearner, s, { j: 's3' }, constants), null)
  }
  assertDisabled(aFollower({ currentTerm: 1 }))
  assertDisabled(aSettledLeader([], {}, { transferTarget: 's2' }))
  assertDisabled(aSettledLeader([stable(['s2'])]))
  assertDisabled(aSettledLeader(), constantsOf(servers, { initialVoters }))
})

test('bug 35: learners cannot be added or removed while a membership change is in progress', (t) => {
  const pending = aSettledLeader([withLearner], { commitIndex: 0 })
  const between = aSettledLeader([joint(['s1', 's2'], ['s1', 's3'])])
  t.is(run(RemoveLearner, pending, { j: 's3' }, jointConsensus), null)
  t.is(run(AddLearner, between, { j: 's9' }, jointConsensus), null)
})

// Dissertation §4.1, as corrected on the raft-dev mailing list in 2015
test('bug 33: with SingleServerChanges, AddLearner requires a committed entry from the current term', (t) => {
  const nothing = aSettledLeader([], { commitIndex: 0 })
  const old = { ...aSettledLeader([], { commitIndex: 1 }), log: [...entries(1, 2)] }
  t.is(run(AddLearner, nothing, { j: 's3' }, singleServer), null)
  t.is(run(AddLearner, old, { j: 's3' }, singleServer), null)
  t.not(run(AddLearner, old, { j: 's3' }, jointConsensus), null)
  t.not(run(AddLearner, { ...old, commitIndex: 2 }, { j: 's3' }, singleServer), null)
})

test('with ConfigurationAppliedLate, a change cannot start until the previous one is applied', (t) => {
  const s = aSettledLeader([withLearner])
  t.is(run(RemoveLearner, { ...s, lastApplied: 0 }, { j: 's3' }, appliedLate), null)
  t.not(run(RemoveLearner, { ...s, lastApplied: 1 }, { j: 's3' }, appliedLate), null)
})

const withRound = (end: number, match: number) =>
  aSettledLeader(
    [withLearner],
    {},
    { roundEnd: { s2: 0, s3: end }, matchIndex: { s2: 1, s3: match } },
  )

test('bug 41: a catch-up round ends at the current last index, and rounds do not overlap', (t) => {
  t.deepEqual(run(StartRound, withRound(0, 0), { j: 's3' }, jointConsensus), {
    server: withRound(2, 0),
    effects: [],
  })
  t.is(run(StartRound, withRound(2, 1), { j: 's3' }, jointConsensus), null)
  t.deepEqual(
    run(StartRound, withRound(1, 1), { j: 's3' }, jointConsensus)?.server,
    withRound(2, 1),
  )
})

test('StartRound requires CatchUp, a leader, and a learner other than the leader itself', (t) => {
  const outside = aSettledLeader([withLearners(stable(['s2']), 's1')])
  t.is(run(StartRound, withRound(0, 0), { j: 's3' }, singleServer), null)
  t.is(run(StartRound, withRound(0, 0), { j: 's2' }, jointConsensus), null)
  t.is(run(StartRound, outside, { j: 's1' }, jointConsensus), null)
  t.is(
    run(
      StartRound,
      aFollower({ log: [configurationEntry(1, withLearner)] }),
      { j: 's3' },
      jointConsensus,
    ),
    null,
  )
})

// §6, dissertation §4.2.2
test('bug 38: a removed leader steps down only once its removal is committed', (t) => {
  const s = aSettledLeader([stable(['s2'])])
  t.deepEqual(run(StepDown, s, {}, jointConsensus), {
    server: aFollower({ currentTerm: 2, votedFor: 's1', log: s.log, commitIndex: 2 }),
    effects: [],
  })
  t.is(run(StepDown, { ...s, commitIndex: 0 }, {}, jointConsensus), null)
})

test('StepDown is not enabled for a voter, in a joint configuration, or for a non-leader', (t) => {
  const log = [configurationEntry(1, stable(['s2']))]
  t.is(run(StepDown, aSettledLeader(), {}, jointConsensus), null)
  t.is(run(StepDown, aSettledLeader([joint(['s1'], ['s2'])]), {}, jointConsensus), null)
  t.is(run(StepDown, aFollower({ log, commitIndex: 1 }), {}, jointConsensus), null)
  t.is(run(StepDown, aCandidate(['s1'], { log, commitIndex: 1 }), {}, jointConsensus), null)
})

test('with ConfigurationAppliedLate, a removed leader steps down only once its removal is applied', (t) => {
  const s = aSettledLeader([stable(['s2'])])
  t.is(run(StepDown, { ...s, lastApplied: 0 }, {}, appliedLate), null)
  t.not(run(StepDown, { ...s, lastApplied: 1 }, {}, appliedLate), null)
})
