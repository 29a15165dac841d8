import assert from 'node:assert/strict'
import test from 'ava'
import { defaultTuning } from '../../src/host/Host.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { suspendFor } from '../../src/sim/Interventions.ts'
import { appendResponse } from '../raft/Fixtures.ts'
import { put, sentIn, withLeader } from './Fixtures.ts'

/** Describes each request as "prevLogIndex+entries". */
const summary = (messages: readonly Message[]) =>
  messages.map((m) => ('entries' in m ? `${m.prevLogIndex}+${m.entries.length}` : m.type))

/**
 * Returns a leader whose requests have one entry, and whose window holds four. Messages to and from s2
 * arrive at once, and each function returns the new requests to s3 for the test to deliver.
 */
const pipeline = (options: readonly OptionName[] = []) => {
  const flowControl = { ...defaultTuning.flowControl, maxRequestBytes: 1, maxBytesInFlight: 4 * 65 }
  const c = withLeader(['ConflictHint', 'Pipelining', ...options], {
    flowControl,
    snapshotEvery: 4,
  })
  const respond = (m: Message) => sentIn(c.deliver(m))
  const route = (messages: readonly Message[]): readonly Message[] =>
    messages.flatMap((m) => (m.dest === 's3' ? [m] : route(respond(m))))
  // The responses of s2 can make a snapshot due, hence the second tick.
  const tick = () => [...route(sentIn(c.tick('s1'))), ...route(sentIn(c.tick('s1')))]
  return {
    c,
    propose: (values: string) => {
      c.submit('s1', Object.fromEntries(Array.from(values, (value) => [value, put(value)])))
      return tick()
    },
    deliver: (requests: readonly Message[]) => route(requests.flatMap(respond)),
    wait: (ms: number) => {
      suspendFor(c.world, ms)
      return tick()
    },
  }
}

test('a leader fills the window, and sends more as entries are acknowledged', (t) => {
  const { propose, deliver, wait } = pipeline()
  const window = propose('abcdef')
  t.deepEqual(summary(window), ['0+1', '1+1', '2+1', '3+1'])
  t.deepEqual(summary(wait(100)), ['4+0'])
  t.deepEqual(summary(deliver(window.slice(0, 1))), ['4+1'])
})

test('the rejections that follow one loss cause one probe, which reopens the window', (t) => {
  const { propose, deliver } = pipeline()
  const probes = deliver(propose('abcdef').slice(1))
  t.deepEqual(summary(probes), ['0+1'])
  t.deepEqual(propose('g'), [])
  t.deepEqual(summary(deliver(probes)), ['1+1', '2+1', '3+1', '4+1'])
})

test('one loss causes one probe even if the entries before it are not yet durable', (t) => {
  const { propose, deliver } = pipeline(['AsynchronousStorage'])
  t.deepEqual(summary(deliver(propose('abcd').toSpliced(1, 1))), ['1+1'])
})

test('heartbeats reveal the loss of the last request, and of a probe', (t) => {
  const { propose, deliver, wait } = pipeline()
  propose('ab')
  t.deepEqual(summary(deliver(wait(30))), ['0+1'])
  const heartbeats = wait(60)
  t.deepEqual(summary(heartbeats), ['1+0'])
  t.deepEqual(deliver(heartbeats), [])
  t.deepEqual(summary(wait(30)), ['0+1'])
})

test('a new leader follows a rejected probe with another at once', (t) => {
  const c = withLeader(['ConflictHint', 'LeaderNoOp', 'Pipelining'])
  c.isolated.add('s3')
  c.submit('s1', { a: put('a') })
  c.settle()
  c.isolated.add('s1').delete('s3')
  c.runUntil(375)
  t.deepEqual(c.timesOf('s2', 'HeartbeatTimeout'), [])
  t.is(c.server('s3').log.length, 3)
})

test('lost requests whose entries have been compacted are repeated once, after a probe', (t) => {
  const { c, propose, deliver, wait } = pipeline(['Compaction'])
  const window = propose('abcd')
  assert.equal(c.server('s1').snapshot.lastIncludedIndex, 4)
  const probes = deliver(window.slice(1))
  t.deepEqual(summary(probes), ['0+1'])
  const repeats = deliver(probes)
  t.deepEqual(summary(repeats), ['1+1', '2+1', '3+1'])
  t.deepEqual([wait(30), deliver(repeats.slice(0, 2)), wait(30)], [[], [], []])
  // The last request is lost again, and no later one is there to be rejected.
  const last = wait(30)
  t.deepEqual(summary(last), ['3+1'])
  deliver(last)
  t.deepEqual(summary(propose('e')), ['4+1'])
})

test('a rejection that arrives after the peer has caught up does not restart the window', (t) => {
  const { c, propose, deliver } = pipeline()
  const [first = assert.fail(), second = assert.fail()] = propose('abcd')
  const [late = assert.fail()] = sentIn(c.deliver(second))
  deliver([first, second])
  t.deepEqual(c.deliver(late), [])
})

test('repeated rejections neither repeat a probe nor move nextIndex below their hint', (t) => {
  for (const hint of [
    { conflictTerm: 0, conflictIndex: 4 },
    { conflictTerm: 1, conflictIndex: 1 },
  ]) {
    const c = withLeader(['ConflictHint', 'LeaderNoOp', 'Pipelining'])
    c.submit('s1', { a: put('a'), b: put('b') })
    c.settle()
    c.isolated.add('s1')
    c.runUntil(375)
    const rejection = appendResponse({ source: 's1', dest: 's2', term: 2, success: false, ...hint })
    t.deepEqual(
      Array.from({ length: 5 }).flatMap(() => sentIn(c.deliver(rejection))),
      [],
    )
    t.like(c.server('s2').role, { nextIndex: { s1: 4 } })
  }
})
