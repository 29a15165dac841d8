import test from 'ava'
import { stable } from '../../src/raft/Configuration.ts'
import { AppendNewConfiguration, ChangeConfiguration } from '../../src/raft/JointConsensus.ts'
import { constantsOf, type Leader } from '../../src/raft/Server.ts'
import {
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

const servers = ['s1', 's2', 's3', 's4']
const initialVoters = ['s1', 's2']
const constants = constantsOf(servers, { initialVoters, options: ['JointConsensus'] })
const catchingUp = constantsOf(servers, { initialVoters, options: ['JointConsensus', 'CatchUp'] })
const appliedLate = constantsOf(servers, {
  initialVoters,
  options: ['JointConsensus', 'ConfigurationAppliedLate'],
})

const aLeaderWith = (
  log: PlainServer['log'],
  commitIndex: number,
  role: Partial<Leader> = {},
): PlainServer => ({
  ...aLeader({}, {}, { currentTerm: 3, log, commitIndex }),
  role: leaderRole({
    nextIndex: { s2: 1, s3: 1, s4: 1 },
    matchIndex: { s2: 0, s3: 0, s4: 0 },
    ...role,
  }),
})

// §6: from C-old to C-old,new
test('a membership change starts by appending a joint configuration', (t) => {
  const s = aLeaderWith(entries(1), 0)
  t.deepEqual(
    run(ChangeConfiguration, s, { newVoters: ['s3', 's2'] }, constants),
    withConfiguration(s, joint(['s1', 's2'], ['s2', 's3'])),
  )
})

test('promoted learners leave the set of learners, and other learners stay in it', (t) => {
  const s = aLeaderWith([configurationEntry(1, withLearners(stable(['s1', 's2']), 's3', 's4'))], 1)
  t.deepEqual(
    run(ChangeConfiguration, s, { newVoters: ['s1', 's3'] }, constants),
    withConfiguration(s, withLearners(joint(['s1', 's2'], ['s1', 's3']), 's4')),
  )
})

test('ChangeConfiguration requires a leader, different voters, and no change in progress', (t) => {
  const tryChange = (s: PlainServer, newVoters: readonly string[]) =>
    run(ChangeConfiguration, s, { newVoters }, constants)
  t.is(tryChange(aLeaderWith([], 0), ['s2', 's1']), null)
  t.is(tryChange(aLeaderWith([configurationEntry(1, stable(['s1', 's3']))], 0), ['s1', 's2']), null)
  t.is(
    tryChange(aLeaderWith([configurationEntry(1, joint(['s1', 's2'], ['s1']))], 1), ['s3']),
    null,
  )
  t.is(tryChange(aFollower(), ['s1']), null)
})

test('ChangeConfiguration requires JointConsensus', (t) => {
  const single = constantsOf(servers, { initialVoters, options: ['SingleServerChanges'] })
  const s = aLeaderWith(entries(3), 1)
  t.is(run(ChangeConfiguration, s, { newVoters: ['s1'] }, single), null)
})

test('bug 41: with CatchUp, every new voter must have completed a catch-up round', (t) => {
  const tryChange = (learners: readonly string[], end: number, match: number) => {
    const log = [
      configurationEntry(1, withLearners(stable(['s1', 's2']), ...learners)),
      ...entries(1),
    ]
    const s = aLeaderWith(log, 1, {
      roundEnd: { s2: 0, s3: end, s4: 1 },
      matchIndex: { s2: 0, s3: match, s4: 1 },
    })
    return run(ChangeConfiguration, s, { newVoters: ['s1', 's3', 's4'] }, catchingUp) !== null
  }
  t.true(tryChange(['s3', 's4'], 2, 2))
  t.false(tryChange(['s3', 's4'], 2, 1), 's3 has not completed its catch-up round')
  t.false(tryChange(['s3', 's4'], 0, 2), 's3 has not started a catch-up round')
  t.false(tryChange(['s4'], 2, 2), 's3 is not a learner')
})

test('bug 41: existing voters do not need to catch up', (t) => {
  t.not(run(ChangeConfiguration, aLeaderWith([], 0), { newVoters: ['s1'] }, catchingUp), null)
})

// §6: from C-old,new to C-new
test('bug 36: a leader appends C-new only after C-old,new is committed', (t) => {
  const s = aLeaderWith(
    [configurationEntry(3, withLearners(joint(['s1', 's2'], ['s2', 's3']), 's4'))],
    1,
  )
  t.deepEqual(
    run(AppendNewConfiguration, s, {}, constants),
    withConfiguration(s, withLearners(stable(['s2', 's3']), 's4')),
  )
  t.is(run(AppendNewConfiguration, { ...s, commitIndex: 0 }, {}, constants), null)
})

test('bug 36: a new leader completes a change from an earlier term exactly once', (t) => {
  const s = aLeaderWith(
    [configurationEntry(1, joint(['s1', 's2'], ['s2', 's3'])), ...entries(3)],
    2,
  )
  const after = withConfiguration(s, stable(['s2', 's3']))
  t.deepEqual(run(AppendNewConfiguration, s, {}, constants), after)
  t.is(run(AppendNewConfiguration, after.server, {}, constants), null)
})

test('AppendNewConfiguration requires a leader with a joint configuration and no transfer in progress', (t) => {
  const log = [configurationEntry(3, joint(['s1', 's2'], ['s2', 's3']))]
  t.is(
    run(AppendNewConfiguration, aLeaderWith(log, 1, { transferTarget: 's2' }), {}, constants),
    null,
  )
  t.is(run(AppendNewConfiguration, aFollower({ log, commitIndex: 1 }), {}, constants), null)
  t.is(run(AppendNewConfiguration, aLeaderWith(entries(3), 1), {}, constants), null)
})

test('with ConfigurationAppliedLate, a leader appends C-new only after C-old,new is applied', (t) => {
  const s = aLeaderWith([configurationEntry(3, joint(['s1', 's2'], ['s2', 's3']))], 1)
  t.is(run(AppendNewConfiguration, s, {}, appliedLate), null)
  const applied = { ...s, lastApplied: 1 }
  t.deepEqual(
    run(AppendNewConfiguration, applied, {}, appliedLate),
    withConfiguration(applied, stable(['s2', 's3'])),
  )
})
