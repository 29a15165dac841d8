import test from 'ava'
import { initialServer } from '../../src/raft/Disk.ts'
import type { Label } from '../../src/raft/Actions.ts'
import { fromEntries } from '../../src/raft/Log.ts'
import { constantsOf, forEachPeer, type Server } from '../../src/raft/Server.ts'
import { progressOf, type Rounds, roundsAfter } from '../../src/sim/CatchUp.ts'
import { leaderRole } from '../raft/fixtures.ts'

const constants = constantsOf(['s1', 's2', 's3'])

const leader = (matchIndex: number, roundEnd: number): Server => ({
  ...initialServer(constants, 's1'),
  currentTerm: 1,
  votedFor: 's1',
  log: fromEntries([{ term: 1, value: 'x' }]),
  role: leaderRole({
    nextIndex: forEachPeer(constants, 's1', matchIndex + 1),
    matchIndex: { s2: matchIndex, s3: 0 },
    roundEnd: { s2: roundEnd, s3: 0 },
  }),
})

const StartRound: Label = { action: 'StartRound', i: 's1', j: 's2' }

test('a learner that has had no catch-up round needs one', (t) => {
  t.is(progressOf(undefined, 100), 'NextRound')
})

test('a catch-up round lasts until the learner has every entry from the start of the round', (t) => {
  const startedAtUs = roundsAfter(new Map(), leader(0, 5), [StartRound], 10)
  t.deepEqual(startedAtUs, new Map([['s2', { number: 1, startedAtUs: 10, endedAtUs: null }]]))
  t.is(progressOf(startedAtUs.get('s2'), 100), 'InProgress')
  t.deepEqual(roundsAfter(startedAtUs, leader(4, 5), [], 40), startedAtUs)
  const endedAtUs = roundsAfter(startedAtUs, leader(5, 5), [], 50)
  t.deepEqual(endedAtUs, new Map([['s2', { number: 1, startedAtUs: 10, endedAtUs: 50 }]]))
  t.deepEqual(roundsAfter(endedAtUs, leader(6, 5), [], 90), endedAtUs)
})

test('a catch-up round ends immediately if the learner already has the entries', (t) => {
  const { startedAtUs, endedAtUs } =
    roundsAfter(new Map(), leader(5, 5), [StartRound], 10).get('s2') ?? {}
  t.deepEqual([startedAtUs, endedAtUs], [10, 10])
})

test('a learner has caught up only if its last round took less than the limit', (t) => {
  const round = { number: 9, startedAtUs: 100, endedAtUs: 200 }
  t.is(progressOf(round, 101), 'CaughtUp')
  t.is(progressOf(round, 100), 'NextRound')
})

test('the leader gives up on a learner after ten slow catch-up rounds', (t) => {
  let rounds: Rounds = new Map()
  for (let number = 1; number <= 10; number += 1) {
    t.is(progressOf(rounds.get('s2'), 100), 'NextRound')
    rounds = roundsAfter(rounds, leader(0, 5), [StartRound], number * 1000)
    rounds = roundsAfter(rounds, leader(5, 5), [], number * 1000 + 500)
    t.is(rounds.get('s2')?.number, number)
  }
  t.is(progressOf(rounds.get('s2'), 100), 'TooSlow')
})

test('catch-up rounds are reset when leadership changes or the learner is added again', (t) => {
  const before: Rounds = new Map([['s2', { number: 3, startedAtUs: 0, endedAtUs: null }]])
  t.deepEqual(
    roundsAfter(before, leader(0, 0), [{ action: 'BecomeLeader', i: 's1' }], 9),
    new Map(),
  )
  t.deepEqual(
    roundsAfter(before, leader(0, 0), [{ action: 'AddLearner', i: 's1', j: 's2' }], 9),
    new Map(),
  )
  const follower: Server = {
    ...leader(0, 0),
    role: { _tag: 'Follower', heardFromLeader: false },
  }
  t.deepEqual(roundsAfter(before, follower, [], 9), new Map())
})
