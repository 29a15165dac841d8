import test from 'ava'
import { optionsNamed } from '../../src/raft/Server.ts'
import {
  bind,
  boundNames,
  instancesIn,
  instancesOf,
  instancesWith,
  isPossible,
  kindOf,
  parametersOf,
} from '../../src/mapping/Correspondence.ts'

const domains = {
  servers: ['s1', 's2'],
  commands: ['x', 'y'],
  voterSets: [['s2']],
  clientIds: [1],
  sequenceNums: [1, 2],
  maxLog: 2,
}
const message = {
  type: 'RequestVoteResponse',
  source: 's1',
  dest: 's2',
  term: 1,
  voteGranted: true,
} as const

test('parameter ranges include instances that are never enabled, such as sending to oneself', (t) => {
  const labels = instancesOf('AppendEntries', domains)
  t.is(labels.length, 2 * 2 * (domains.maxLog + 2))
  t.true(labels.some((label) => label.action === 'AppendEntries' && label.i === label.j))
})

test('every action has instances, each with exactly the parameters of the action', (t) => {
  const labels = [...instancesIn(domains), ...instancesWith(message)]
  t.deepEqual(new Set(labels.map(({ action }) => action)), new Set(boundNames))
  for (const label of labels)
    t.deepEqual(Object.keys(label), ['action', ...parametersOf(label.action)])
})

test('bind ignores extra arguments and returns undefined if one is missing', (t) => {
  t.deepEqual(bind('RequestVote', { i: 's1', j: 's2', n: 3 }), {
    action: 'RequestVote',
    i: 's1',
    j: 's2',
  })
  t.is(bind('RequestVote', { i: 's1', n: 3 }), undefined)
})

test('an action is possible only if an option enables it and no option excludes it', (t) => {
  const possible = (...options: readonly string[]) =>
    (['Timeout', 'LeaderContactLapsed', 'DropMessage'] as const).filter((name) =>
      isPossible(name, optionsNamed(options)),
    )
  t.deepEqual(possible(), ['Timeout', 'DropMessage'])
  t.deepEqual(possible('CheckQuorum'), ['Timeout', 'LeaderContactLapsed', 'DropMessage'])
  t.deepEqual(possible('PreVote'), ['LeaderContactLapsed', 'DropMessage'])
})

test('kindOf classifies actions as rule, internal, or network', (t) => {
  t.deepEqual((['Timeout', 'BecomeLeader', 'DropMessage'] as const).map(kindOf), [
    'rule',
    'internal',
    'network',
  ])
})
