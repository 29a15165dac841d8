import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { type Configuration, serverSet, stable } from '../../src/raft/Configuration.ts'
import { isQuorum } from '../../src/raft/Quorum.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { joint, withLearners } from './Fixtures.ts'

const ids = (count: number) => Array.from({ length: count }, (_, k) => `s${k + 1}`)

const allServers = ids(6)
const servers = fc.subarray(allServers)
const voters = fc.subarray(allServers, { minLength: 1 })

const intersect = (some: readonly ServerId[], others: readonly ServerId[]): boolean =>
  some.some((id) => others.includes(id))

/** Returns every subset of the six servers that is a quorum of `configuration`. */
const quorumsOf = (configuration: Configuration): readonly (readonly ServerId[])[] =>
  subsetsOf(allServers).filter((some) => isQuorum(configuration, some))

function subsetsOf(all: readonly ServerId[]): readonly (readonly ServerId[])[] {
  const [first, ...rest] = all
  if (first === undefined) return [[]]
  const without = subsetsOf(rest)
  return [...without, ...without.map((some) => [first, ...some])]
}

const quorumsIntersect = (a: Configuration, b: Configuration): boolean =>
  quorumsOf(a).every((some) => quorumsOf(b).every((others) => intersect(some, others)))

test('bug 53: a quorum needs strictly more than half of the voters', (t) => {
  const smallest = [1, 2, 3, 4, 5, 6, 7].map(
    (size) => ids(size).findIndex((_, k) => isQuorum(stable(ids(size)), ids(k + 1))) + 1,
  )
  t.deepEqual(smallest, [1, 2, 2, 3, 3, 4, 4])
})

test('the empty set is not a quorum', (t) => {
  t.false(isQuorum(stable(ids(1)), []))
})

// §6: agreement requires separate majorities of the old and new voters
test('bug 36: a majority of the union of old and new voters is not enough for a joint quorum', (t) => {
  const configuration = joint(['s1', 's2', 's3'], ['s3', 's4', 's5'])
  t.false(isQuorum(configuration, ['s1', 's2', 's3']))
  t.false(isQuorum(configuration, ['s3', 's4', 's5']))
  t.false(isQuorum(configuration, ['s1', 's2', 's4']))
  t.true(isQuorum(configuration, ['s1', 's2', 's4', 's5']))
  t.true(isQuorum(configuration, ['s1', 's3', 's4']))
})

testProp(
  'any two quorums of one configuration intersect',
  [voters, fc.subarray(allServers), servers],
  (t, old, next, learners) => {
    const configuration = withLearners(joint(old, next), ...learners)
    t.true(quorumsIntersect(configuration, configuration))
  },
)

testProp(
  'every joint quorum intersects every quorum of the old and new configurations',
  [voters, voters],
  (t, old, next) => {
    t.true(quorumsIntersect(joint(old, next), stable(old)))
    t.true(quorumsIntersect(joint(old, next), stable(next)))
  },
)

testProp(
  'bug 33: quorums of configurations that differ by one voter always intersect',
  [fc.subarray(allServers, { minLength: 2 }), fc.nat()],
  (t, more, k) => {
    const less = more.filter((_, index) => index !== k % more.length)
    t.true(quorumsIntersect(stable(more), stable(less)))
  },
)

test('quorums of configurations that differ by two or more voters can be disjoint', (t) => {
  t.false(quorumsIntersect(stable(['s1', 's2', 's3']), stable(['s1', 's2', 's3', 's4', 's5'])))
  t.false(quorumsIntersect(stable(['s1', 's2']), stable(['s3', 's2', 's4'])))
})

testProp(
  'non-voters do not affect a quorum, and a superset of a quorum is a quorum',
  [voters, servers, servers, servers],
  (t, old, next, some, others) => {
    const configuration = joint(old, next)
    const counting = some.filter((id) => old.includes(id) || next.includes(id))
    t.is(isQuorum(configuration, some), isQuorum(configuration, counting))
    t.is(isQuorum(withLearners(configuration, ...others), some), isQuorum(configuration, some))
    if (isQuorum(configuration, some))
      t.true(isQuorum(configuration, serverSet([...some, ...others])))
  },
)
