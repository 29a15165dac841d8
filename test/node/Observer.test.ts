import assert from 'node:assert/strict'
import test from 'ava'
import {
  createObserver,
  type NodeEvent,
  observeStep,
  unreachablePeers,
} from '../../src/node/Observer.ts'
import { dataOf } from '../../src/raft/StateMachine.ts'
import { suspendFor } from '../../src/sim/Interventions.ts'
import {
  changeTo,
  put,
  sentIn,
  type QuietCluster,
  quietCluster,
  withLeader,
} from '../host/Fixtures.ts'

const observe = (c: QuietCluster, id: string) => {
  const observer = createObserver(c.settings, c.server(id), (warning) => assert.fail(warning))
  const events: NodeEvent[] = []
  observer.listeners.add((event) => events.push(event))
  c.onStep.set(id, (host, step) => observeStep(observer, host, step))
  const eventsUntil = (endMs: number) => {
    c.runUntil(endMs)
    return Promise.resolve().then(() => events.splice(0))
  }
  return { observer, eventsUntil }
}

test('a leader reports its election, silent peers, and the loss of its quorum', async (t) => {
  const c = quietCluster(['CheckQuorum'])
  const { observer, eventsUntil } = observe(c, 's1')
  t.like(await eventsUntil(150), [{ role: 'Candidate' }, { role: 'Leader' }, { leader: 's1' }])
  c.isolated.add('s3')
  t.deepEqual(await eventsUntil(329), [])
  t.deepEqual(await eventsUntil(390), [{ _tag: 'PeerUnreachable', peer: 's3' }])
  t.deepEqual(unreachablePeers(observer), ['s3'])
  c.isolated.clear()
  t.deepEqual(await eventsUntil(420), [{ _tag: 'PeerReachable', peer: 's3' }])
  c.isolated.add('s1')
  t.like(await eventsUntil(720), [
    { peer: 's2' },
    { peer: 's3' },
    { role: 'Follower' },
    { leader: null },
  ])
  t.deepEqual(unreachablePeers(observer), [])
})

test('a leader reports each configuration, and forgets a removed peer', async (t) => {
  const c = quietCluster(['JointConsensus'])
  const { observer, eventsUntil } = observe(c, 's1')
  c.isolated.add('s3')
  await eventsUntil(600)
  c.submit('s1', { change: changeTo(['s1', 's2']) })
  t.like(await eventsUntil(900), [
    { _tag: 'MembershipChanged', configuration: { newVoters: ['s1', 's2'] } },
    { _tag: 'MembershipChanged', configuration: c.configurationAt('s2') },
  ])
  t.deepEqual(unreachablePeers(observer), [])
})

test('the counters tell a snapshot that was taken from one that was installed', (t) => {
  const c = quietCluster(['Compaction', 'JointConsensus'], { snapshotEvery: 2 })
  const [leader, learner] = [observe(c, 's1'), observe(c, 's4')]
  c.runUntil(150)
  c.submit('s1', { a: put('a'), b: put('b') })
  c.runUntil(600)
  c.submit('s1', { change: changeTo(['s1', 's2', 's3'], ['s4']) })
  c.runUntil(900)
  t.like(leader.observer.counters, { snapshotsTaken: 1, snapshotsInstalled: 0 })
  t.like(learner.observer.counters, { snapshotsTaken: 0, snapshotsInstalled: 1 })
})

test('a leader warns if its log fills up before a snapshot transfer has finished', (t) => {
  const c = withLeader(['Compaction'], { maxLogBytes: 80 })
  const warnings: string[] = []
  const observer = createObserver(c.settings, c.server('s1'), (text) => warnings.push(text))
  c.onStep.set('s1', (host, step) => observeStep(observer, host, step))
  const commit = (value: string) => {
    c.submit('s1', { [value]: put(value) })
    c.settle()
  }
  c.isolated.add('s3')
  commit('a')
  commit('b')
  suspendFor(c.world, 30)
  sentIn(c.tick('s1'))
    .flatMap((m) => sentIn(c.deliver(m)))
    .forEach(c.deliver)
  t.deepEqual(warnings, [])
  commit('c')
  t.regex(warnings.join(), /^a new snapshot restarted the transfer to s3/)
})

test('a follower warns if new terms restart its snapshot transfer more than once', (t) => {
  const c = quietCluster(['Compaction'])
  const warnings: string[] = []
  const observer = createObserver(c.settings, c.server('s3'), (text) => warnings.push(text))
  c.onStep.set('s3', (host, step) => observeStep(observer, host, step))
  const chunks = dataOf(c.settings.constants, c.server('s1').machine)
  const send = (term: number, lastIncludedIndex: number, done: boolean) =>
    c.deliver({
      type: 'InstallSnapshotRequest',
      source: 's1',
      dest: 's3',
      term,
      lastIncludedIndex,
      lastIncludedTerm: 1,
      configuration: c.configurationAt('s1'),
      offset: 0,
      data: done ? chunks : chunks.slice(0, 1),
      done,
    })
  send(1, 5, false)
  send(2, 5, true)
  for (const term of [3, 3, 4, 4]) send(term, 9, false)
  t.deepEqual(warnings, [])
  for (const term of [5, 5]) send(term, 9, false)
  t.is(warnings.length, 1)
  t.regex(warnings.join(), /^new terms have restarted the snapshot transfer .* 2 times\. .* s1,/)
})
