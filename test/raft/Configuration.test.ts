import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import deepEqual from 'deep-eql'
import {
  type Configuration,
  isJoint,
  isVoter,
  membersOf,
  sameConfiguration,
  sameServers,
  serverSet,
  stable,
  votersOf,
  withoutServers,
  withServer,
} from '../../src/raft/Configuration.ts'
import { joint, withLearners } from './Fixtures.ts'

const allServers = ['s1', 's2', 's3', 's4']
const anyOrder = fc.array(fc.constantFrom(...allServers), { maxLength: 6 })
const someServers = fc.subarray(allServers)
const configurations: fc.Arbitrary<Configuration> = fc.record({
  voters: someServers,
  newVoters: someServers,
  learners: someServers,
})

testProp('serverSet sorts its input and removes duplicates', [anyOrder], (t, list) => {
  const set = serverSet(list)
  t.deepEqual(set, [...new Set(list)].toSorted())
  t.deepEqual(serverSet(list.toReversed()), set)
  t.deepEqual(serverSet(set), set)
})

testProp(
  'withServer adds a server exactly once, and withoutServers removes it',
  [anyOrder, fc.constantFrom(...allServers)],
  (t, list, id) => {
    const set = serverSet(list)
    t.deepEqual(
      withServer(set, id).filter((other) => other === id),
      [id],
    )
    t.deepEqual(
      withoutServers(withServer(set, id), [id]),
      set.filter((other) => other !== id),
    )
  },
)

test('a configuration is joint only if it has new voters', (t) => {
  t.deepEqual(stable(['s2', 's1', 's2']), { voters: ['s1', 's2'], newVoters: [], learners: [] })
  t.false(isJoint(stable(['s1'])))
  t.true(isJoint(joint(['s1'], ['s2'])))
})

test('votersOf returns the old and new voters, and membersOf adds the learners', (t) => {
  const configuration = withLearners(joint(['s1', 's3'], ['s1', 's2']), 's4')
  t.deepEqual(votersOf(configuration), ['s1', 's2', 's3'])
  t.deepEqual(membersOf(configuration), ['s1', 's2', 's3', 's4'])
})

testProp('isVoter agrees with votersOf', [configurations], (t, configuration) => {
  t.deepEqual(
    allServers.filter((id) => isVoter(configuration, id)),
    votersOf(configuration),
  )
})

testProp(
  'sameServers and sameConfiguration test for structural equality',
  [configurations, configurations],
  (t, a, b) => {
    t.is(sameServers(a.voters, b.voters), deepEqual(a.voters, b.voters))
    t.is(sameConfiguration(a, b), deepEqual(a, b))
    t.true(sameConfiguration(a, structuredClone(a)))
    t.is(
      sameConfiguration(a, { ...a, newVoters: b.newVoters }),
      deepEqual(a.newVoters, b.newVoters),
    )
    t.is(sameConfiguration(a, { ...a, learners: b.learners }), deepEqual(a.learners, b.learners))
  },
)
