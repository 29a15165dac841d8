import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import {
  addsQuorum,
  isQuorum,
  quorumsOverlap,
  sameVoters,
  showVoters,
  type VoterSets,
} from '../../src/safety/Voters.ts'

const SERVERS = ['a', 'b', 'c', 'd', 'e', 'f']

const SUBSETS = Array.from({ length: 2 ** SERVERS.length }, (_, bits) =>
  SERVERS.filter((_id, k) => ((bits >> k) & 1) === 1),
)

const configurations = fc.record({
  voters: fc.shuffledSubarray(SERVERS, { minLength: 1 }),
  newVoters: fc.oneof(fc.constant<readonly string[]>([]), fc.shuffledSubarray(SERVERS)),
})

/** Returns every quorum, by enumerating all subsets of the servers. */
const quorumsOf = ({ voters, newVoters }: VoterSets) =>
  SUBSETS.filter((subset) =>
    [voters, newVoters].every(
      (ids) => ids.length === 0 || subset.filter((id) => ids.includes(id)).length > ids.length / 2,
    ),
  )

testProp('isQuorum agrees with brute force', [configurations], (t, a) => {
  t.deepEqual(
    SUBSETS.filter((subset) => isQuorum(a, (id) => subset.includes(id))),
    quorumsOf(a),
  )
})

testProp('quorumsOverlap agrees with brute force', [configurations, configurations], (t, a, b) => {
  const others = quorumsOf(b)
  t.is(
    quorumsOverlap(a, b),
    quorumsOf(a).every((p) => others.every((q) => p.some((id) => q.includes(id)))),
  )
})

testProp('addsQuorum agrees with brute force', [configurations, configurations], (t, a, b) => {
  const previous = quorumsOf(a)
  t.is(
    addsQuorum(a, b),
    quorumsOf(b).some((quorum) => !previous.includes(quorum)),
  )
})

const firstVoters = (length: number): VoterSets => ({
  voters: Array.from({ length }, (_, k) => `s${k}`),
  newVoters: [],
})

test('changes to a configuration of 51 voters are decided', (t) => {
  const voters = firstVoters(51)
  t.true(quorumsOverlap(voters, firstVoters(52)))
  t.true(quorumsOverlap(voters, firstVoters(50)))
  t.false(quorumsOverlap(voters, firstVoters(49)))
  t.true(quorumsOverlap(voters, { ...voters, newVoters: ['s0'] }))
  t.false(addsQuorum(voters, firstVoters(50)))
  t.true(addsQuorum(firstVoters(50), voters))
})

test('the order of voters does not matter', (t) => {
  const joint = { voters: ['b', 'a'], newVoters: ['c'] }
  t.true(sameVoters(joint, { voters: ['a', 'b'], newVoters: ['c'] }))
  t.false(sameVoters(joint, { voters: ['a', 'b', 'c'], newVoters: [] }))
  t.is(showVoters(joint), '{a, b} joint with {c}')
})
