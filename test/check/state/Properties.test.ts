import test from 'ava'
import {
  createPropertyMonitor,
  type ServerTransition,
} from '../../../src/check/state/Properties.ts'
import { textOf } from '../../../src/check/observed/Records.ts'
import type { ServerView } from '../../../src/check/observed/ServerView.ts'
import { createInterner, type SequenceValue } from '../../../src/tla/Embedding.ts'
import type { Value } from '../../../src/tla/Tla.ts'

const interner = createInterner()
const follower = interner.string('Follower')
const leader = interner.string('Leader')
const s1 = interner.string('s1')
const s2 = interner.string('s2')
const s3 = interner.string('s3')

/** Builds a log from shorthand entries, where `2a` is command a in term 2. */
const log = (...entries: readonly string[]): SequenceValue =>
  interner.sequence(
    entries.map((text) =>
      interner.record([
        ['term', Number(text[0])],
        ['value', interner.string(text.slice(1))],
      ]),
    ),
  )
const byPeer = (two: number, three: number): Value =>
  interner.record([
    ['s2', two],
    ['s3', three],
  ])

const nothing = interner.record([['lastIncludedIndex', 0]])

const initial: ServerView = {
  currentTerm: 0,
  votedFor: interner.modelValue('Nil'),
  log: interner.empty,
  stored: interner.empty,
  role: follower,
  commitIndex: 0,
  lastApplied: 0,
  snapshot: nothing,
  machine: nothing,
  incoming: nothing,
  heardFromLeader: false,
  votesGranted: interner.emptySet,
  leadershipTransfer: false,
  nextIndex: byPeer(1, 1),
  matchIndex: byPeer(0, 0),
  snapshotOffset: byPeer(0, 0),
  roundEnd: byPeer(0, 0),
  transferTarget: interner.modelValue('Nil'),
  readRound: 0,
  readIndex: 0,
  readAcks: interner.emptySet,
  leaseWindow: interner.string('Closed'),
}

/**
 * Returns a property monitor and two helpers. `then` records a transition, and `violationOf` checks
 * a transition without recording it. Transitions get consecutive line numbers, starting at 2.
 */
const trace = () => {
  const properties = createPropertyMonitor(interner.empty, leader)
  const views = new Map<Value, ServerView>()
  let line = 1
  const change = (server: Value, to: Partial<ServerView>, restarted = false): ServerTransition => {
    const before = views.get(server) ?? initial
    const after = { ...before, ...to }
    line += 1
    return {
      at: { server: textOf(server) ?? '', line },
      before,
      after,
      logs: { before: before.log, after: after.log },
      restarted,
    }
  }
  return {
    properties,
    then: (server: Value, to: Partial<ServerView>): void => {
      const next = change(server, to)
      views.set(server, next.after)
      properties.record(next)
    },
    violationOf: (server: Value, to: Partial<ServerView>, restarted = false) =>
      properties.violated(change(server, to, restarted)),
  }
}

test('Election Safety rejects a second leader in a term, even after the first steps down', (t) => {
  const { then, violationOf } = trace()
  then(s1, { currentTerm: 2, role: leader })
  then(s1, { role: follower })
  t.like(violationOf(s2, { currentTerm: 2, role: leader }), {
    property: 'ElectionSafety',
    earlier: { line: 2 },
  })
  t.is(violationOf(s2, { currentTerm: 3, role: leader }), undefined)
  t.is(violationOf(s1, { currentTerm: 2, role: leader }), undefined)
})

test('Leader Append-Only lets a follower overwrite or delete entries, but not a leader', (t) => {
  const { then, violationOf } = trace()
  then(s1, { currentTerm: 2, role: leader, log: log('1a', '2b') })
  t.like(violationOf(s1, { log: log('1a', '2c') }), { property: 'LeaderAppendOnly' })
  t.like(violationOf(s1, { log: log('1a') }), { property: 'LeaderAppendOnly' })
  t.is(violationOf(s1, { log: log('1a', '2b', '2c') }), undefined)
  t.is(violationOf(s1, { role: follower, currentTerm: 3, log: log('1a') }), undefined)
})

test('Log Matching rejects logs that share an index and term but differ up to that index', (t) => {
  const { then, violationOf } = trace()
  then(s1, { log: log('1a', '2b') })
  t.like(violationOf(s2, { log: log('1x', '2b') }), {
    property: 'LogMatching',
    earlier: { line: 2 },
  })
  t.like(violationOf(s2, { log: log('1a', '2c') }), { property: 'LogMatching' })
  t.is(violationOf(s2, { log: log('1a', '3c') }), undefined)
  t.is(violationOf(s2, { log: log('1a', '2b', '3c') }), undefined)
})

test('Log Matching also checks the first newly appended entry', (t) => {
  const { then, violationOf } = trace()
  then(s1, { log: log('1a', '2b') })
  then(s2, { log: log('1a') })
  t.like(violationOf(s2, { log: log('1a', '2c') }), { property: 'LogMatching' })
})

test('Leader Completeness rejects a later leader that lacks a committed entry', (t) => {
  const { then, violationOf } = trace()
  then(s1, { currentTerm: 2, role: leader, log: log('2a', '2b'), commitIndex: 2 })
  t.like(violationOf(s2, { currentTerm: 3, role: leader, log: log('2a') }), {
    property: 'LeaderCompleteness',
    earlier: { line: 2 },
  })
  t.is(violationOf(s2, { currentTerm: 3, role: leader, log: log('2a', '2b') }), undefined)
  t.like(violationOf(s2, { currentTerm: 5, role: leader }), { property: 'LeaderCompleteness' })
})

test('Leader Completeness uses the term in which an entry was committed, not created', (t) => {
  const { then, violationOf } = trace()
  then(s1, { currentTerm: 4, role: leader, log: log('1a'), commitIndex: 1 })
  t.is(violationOf(s2, { currentTerm: 3, role: leader, log: log() }), undefined)
  t.like(violationOf(s2, { currentTerm: 5, role: leader, log: log() }), {
    property: 'LeaderCompleteness',
  })
})

test('State Machine Safety rejects applying an entry that differs from the committed entry', (t) => {
  const { then, violationOf } = trace()
  then(s1, { currentTerm: 2, role: leader, log: log('1a', '2b'), commitIndex: 2 })
  t.like(violationOf(s3, { log: log('1a', '3c'), commitIndex: 2, lastApplied: 2 }), {
    property: 'StateMachineSafety',
    earlier: { line: 2 },
  })
  t.is(violationOf(s3, { log: log('1a', '3c'), commitIndex: 1, lastApplied: 1 }), undefined)
})

test('commitIndex may decrease only on a restart', (t) => {
  const { then, violationOf } = trace()
  then(s1, { log: log('1a'), commitIndex: 1 })
  t.like(violationOf(s1, { commitIndex: 0 }), { property: 'CommitIndexMonotonic' })
  t.is(violationOf(s1, { commitIndex: 0 }, true), undefined)
})

test("a leader's matchIndex never decreases within a term and stays below nextIndex", (t) => {
  const { then, violationOf } = trace()
  const leads = { currentTerm: 2, role: leader, log: log('2a', '2b') }
  then(s1, { ...leads, matchIndex: byPeer(1, 0), nextIndex: byPeer(2, 1) })
  t.like(violationOf(s1, { matchIndex: byPeer(0, 0) }), { property: 'MatchIndexMonotonic' })
  t.like(violationOf(s1, { matchIndex: byPeer(2, 0) }), { property: 'NextIndexAboveMatchIndex' })
  t.is(violationOf(s1, { matchIndex: byPeer(2, 0), nextIndex: byPeer(3, 1) }), undefined)
})

test('a property is counted as evaluated only on transitions to which it applies', (t) => {
  const { properties, then, violationOf } = trace()
  t.true(Object.values(properties.evaluations()).every((n) => n === 0))
  then(s1, { currentTerm: 2, role: leader, log: log('2a'), commitIndex: 1 })
  violationOf(s2, { currentTerm: 3, role: leader, log: log('2a'), lastApplied: 1, commitIndex: 1 })
  t.like(properties.evaluations(), {
    ElectionSafety: 1,
    LogMatching: 1,
    LeaderCompleteness: 1,
    StateMachineSafety: 1,
    CommitIndexMonotonic: 1,
    LeaderAppendOnly: 0,
  })
})
