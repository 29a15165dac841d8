/** A server whose disk completes no write for 5,000 ms counts as failed. */
import test from 'ava'
import { RUNTIME_OPTIONS } from '../../src/node/RuntimeSettings.ts'
import { resumeDisk, stallDisk } from '../../src/sim/Interventions.ts'
import { changeTo, done, put, rejection, withLeader } from './Fixtures.ts'

/** Returns a cluster in which the given servers have one write in progress since time 150. */
const withStalled = (...ids: readonly string[]) => {
  const c = withLeader(RUNTIME_OPTIONS)
  for (const id of ids) stallDisk(c.world, id)
  c.submit('s1', { first: put('x') })
  c.settle()
  return c
}

test('a follower does not count toward a live quorum while its disk hangs', (t) => {
  const c = withStalled('s2')
  c.runUntil(5150)
  c.submit('s1', { early: changeTo(['s1', 's2']) })
  c.runUntil(5600)
  t.deepEqual(c.results.get('early'), rejection('NoLiveQuorum', 's1'))
  t.is(c.leaderAt('s2'), 's1')
  resumeDisk(c.world, 's2')
  c.submit('s1', { late: changeTo(['s1', 's2']) })
  c.runUntil(5900)
  t.deepEqual(c.results.get('late'), done)
})

test('a leader steps down if a single write hangs', (t) => {
  const c = withStalled('s1')
  c.runUntil(5160)
  t.deepEqual(c.timesOf('s1', 'QuorumContactTimeout'), [5160])
})

test('slow disks keep their leader, although writes are always pending', (t) => {
  const ids = ['s1', 's2', 's3']
  const c = withStalled(...ids)
  for (const round of [1, 2, 3]) {
    c.submit('s1', { [round]: put('x') })
    c.runUntil(c.nowMs() + 4900)
    for (const id of ids) c.completeWrite(id)
  }
  c.settle()
  t.like(c.server('s1'), { currentTerm: 1, commitIndex: 4, role: { _tag: 'Leader' } })
})
