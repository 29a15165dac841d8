import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import type { Configuration } from '../../src/raft/Configuration.ts'
import { initialServer } from '../../src/raft/Disk.ts'
import { fromEntries } from '../../src/raft/Log.ts'
import {
  type Constants,
  constantsOf,
  forEachPeer,
  type Server,
  type ServerId,
} from '../../src/raft/Server.ts'
import {
  type TargetMembership,
  membershipWithout,
  nextChange,
  randomMembership,
} from '../../src/sim/Administration.ts'
import type { CatchUpProgress } from '../../src/sim/CatchUp.ts'
import { newRng } from '../../src/sim/Rng.ts'
import { leaderRole } from '../raft/fixtures.ts'

const ids = ['s1', 's2', 's3', 's4', 's5']
const joint = constantsOf(ids, { options: ['JointConsensus'] })
const jointRounds = constantsOf(ids, { options: ['JointConsensus', 'CatchUp'] })
const single = constantsOf(ids, { options: ['SingleServerChanges'] })
const singleRounds = constantsOf(ids, { options: ['SingleServerChanges', 'CatchUp'] })

/** Returns s1 as the leader of the given configuration, which is committed by default. */
const leaderOf = (
  constants: Constants,
  voters: readonly ServerId[],
  learners: readonly ServerId[] = [],
  commitIndex = 1,
): Server => {
  const configuration: Configuration = { voters, newVoters: [], learners }
  return {
    ...initialServer(constants, 's1'),
    currentTerm: 1,
    votedFor: 's1',
    log: fromEntries([{ term: 1, configuration }]),
    role: leaderRole({
      nextIndex: forEachPeer(constants, 's1', 2),
      matchIndex: forEachPeer(constants, 's1', 0),
    }),
    commitIndex,
    lastApplied: commitIndex,
  }
}

const target = (
  voters: readonly ServerId[],
  learners: readonly ServerId[] = [],
): TargetMembership => ({
  voters,
  learners,
})

const all =
  (progress: CatchUpProgress) =>
  (_id: ServerId): CatchUpProgress =>
    progress

test('with joint consensus, one change reaches the target membership', (t) => {
  t.deepEqual(
    nextChange(joint, leaderOf(joint, ['s1', 's2']), target(['s2', 's3', 's4']), all('NextRound')),
    { _tag: 'ChangeConfiguration', newVoters: ['s2', 's3', 's4'] },
  )
})

test('with single-server changes, servers are added before others are removed', (t) => {
  const next = (voters: readonly ServerId[]) =>
    nextChange(single, leaderOf(single, voters), target(['s2', 's3']), all('NextRound'))
  t.deepEqual(next(['s1', 's2']), { _tag: 'AddServer', server: 's3' })
  t.deepEqual(next(['s1', 's2', 's3']), { _tag: 'RemoveServer', server: 's1' })
  t.is(next(['s2', 's3']), null)
})

test('with CatchUp, a new server joins as a learner, catches up in rounds, and becomes a voter', (t) => {
  const next = (learners: readonly ServerId[], progress: CatchUpProgress, constants: Constants) =>
    nextChange(
      constants,
      leaderOf(constants, ['s1', 's2'], learners),
      target(['s1', 's2', 's3']),
      all(progress),
    )
  for (const constants of [jointRounds, singleRounds]) {
    t.deepEqual(next([], 'NextRound', constants), { _tag: 'AddLearner', server: 's3' })
    t.deepEqual(next(['s3'], 'NextRound', constants), { _tag: 'StartRound', server: 's3' })
    t.is(next(['s3'], 'InProgress', constants), null)
    t.deepEqual(next(['s3'], 'TooSlow', constants), { _tag: 'RemoveLearner', server: 's3' })
  }
  t.deepEqual(next(['s3'], 'CaughtUp', singleRounds), { _tag: 'AddServer', server: 's3' })
  t.deepEqual(next(['s3'], 'CaughtUp', jointRounds), {
    _tag: 'ChangeConfiguration',
    newVoters: ['s1', 's2', 's3'],
  })
})

test('learners are added and removed to match the target membership', (t) => {
  const next = (learners: readonly ServerId[], wanted: readonly ServerId[]) =>
    nextChange(joint, leaderOf(joint, ['s1'], learners), target(['s1'], wanted), all('NextRound'))
  t.deepEqual(next([], ['s4']), { _tag: 'AddLearner', server: 's4' })
  t.deepEqual(next(['s4'], []), { _tag: 'RemoveLearner', server: 's4' })
  t.is(next(['s4'], ['s4']), null)
})

test('during a membership change, a catch-up round can start but another change cannot', (t) => {
  const waiting = leaderOf(jointRounds, ['s1', 's2'], ['s3'], 0)
  const wanted = target(['s1', 's2', 's3'], ['s4'])
  t.deepEqual(nextChange(jointRounds, waiting, wanted, all('NextRound')), {
    _tag: 'StartRound',
    server: 's3',
  })
  t.is(nextChange(jointRounds, waiting, wanted, all('CaughtUp')), null)
})

test('membershipWithout removes a server, and returns null if no voter remains', (t) => {
  t.deepEqual(membershipWithout(target(['s1', 's2'], ['s3']), 's2'), target(['s1'], ['s3']))
  t.is(membershipWithout(target(['s1']), 's1'), null)
})

testProp(
  'a random membership has at least one voter and no duplicate servers',
  [fc.maxSafeNat()],
  (t, seed) => {
    const { voters, learners } = randomMembership(joint, newRng(seed))
    t.true(voters.length > 0)
    t.is(new Set([...voters, ...learners]).size, voters.length + learners.length)
    t.true([...voters, ...learners].every((id) => ids.includes(id)))
  },
)
