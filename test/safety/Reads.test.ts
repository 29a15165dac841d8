import test from 'ava'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import type { ReadMarks } from '../../src/trace/Requests.ts'
import { follower, leader, monitorLines } from './ScriptedTraces.ts'

const at = (commitIndex: number, lastApplied: number) => ({ commitIndex, lastApplied })
const reading = (line: TraceLine): TraceLine => ({
  ...line,
  reads: { begun: ['r'], served: ['r'] },
})
const freshness = (order: NonNullable<TraceHeader['order']>, ...lines: readonly TraceLine[]) =>
  monitorLines(lines, { order, options: ['ReadIndex'] }).rules.ReadFreshness

test('a leader may serve a read before it applies its own commits, but only in their term', (t) => {
  const committed = leader('s1', 1, [1], at(1, 0))
  t.is(freshness('real-time', committed, reading(committed)).violated, 0)
  for (const order of ['real-time', 'per-server'] as const) {
    const reelected = leader('s1', 2, [1, 2], at(2, 0))
    t.is(freshness(order, committed, reelected, reading(reelected)).violated, 1, order)
  }
})

test('a read reflects the entries that its leader applied before a restart in the same term', (t) => {
  const restarted = { ...leader('s1', 1, [1], at(1, 0)), action: 'Restart' } as const
  t.is(freshness('per-server', leader('s1', 1, [1], at(1, 1)), reading(restarted)).violated, 1)
})

test('a read reflects every earlier read, even one on a follower', (t) => {
  const lagging = leader('s1', 1, [1], at(1, 0))
  const ahead = follower('s2', 1, [1], at(1, 1))
  t.is(freshness('real-time', lagging, ahead, reading(lagging)).violated, 0)
  t.is(freshness('real-time', lagging, reading(ahead), reading(lagging)).violated, 1)
  t.is(freshness('causal', lagging, reading(ahead), reading(lagging)).violated, 0)
})

test('a read need not reflect an entry that is applied after it begins', (t) => {
  const begins = { ...follower('s2', 1, []), reads: { begun: ['r'] } }
  const serves = { ...follower('s2', 1, [], at(0, 0)), reads: { served: ['r'] } }
  t.is(freshness('real-time', begins, leader('s1', 1, [1], at(1, 1)), serves).violated, 0)
})

const ORDERS = ['per-server', 'causal', 'real-time'] as const
const empty = follower('s2', 1, [], at(0, 0))
const request = { type: 'AppendEntriesRequest', source: 's1', term: 1, leaderCommit: 1 } as const

const LESSONS: Readonly<Record<string, TraceLine>> = {
  'its commitIndex': follower('s2', 1, [1], at(1, 0)),
  'its lastApplied': { server: 's2', state: { role: 'Follower', currentTerm: 1, lastApplied: 1 } },
  'a request that it rejects': { ...empty, message: { ...request, prevLogIndex: 1 } },
  'a request, with no state logged': { server: 's2', message: request },
  'a snapshot chunk': {
    ...empty,
    message: { type: 'InstallSnapshotRequest', source: 's1', term: 1, lastIncludedIndex: 1 },
  },
}

for (const [source, learns] of Object.entries(LESSONS))
  test(`a read reflects a commit that its server knows from ${source}`, (t) => {
    const committed = leader('s1', 1, [1], at(1, 1))
    const behind = follower('s2', 1, [1], at(0, 0))
    const restarts = { ...behind, action: 'Restart' } as const
    const begins = { ...empty, reads: { begun: ['r'] } }
    const serves = { ...behind, reads: { served: ['r'] } }
    const caughtUp = follower('s2', 1, [1], at(1, 1))
    const elected = leader('s2', 2, [1, 2], at(2, 0))
    for (const order of ORDERS) {
      const violations = (...lines: readonly TraceLine[]) =>
        freshness(order, ...lines, committed).violated
      t.is(violations(learns, reading(behind)), 1, order)
      t.is(violations(learns, restarts, reading(behind)), 1, `${order}, after a restart`)
      t.is(violations(learns, elected, reading(elected)), 1, `${order}, as the next leader`)
      t.is(violations(learns, reading(caughtUp)), 0, `${order}, after applying it`)
      t.is(violations(begins, learns, serves), 0, `${order}, after the read began`)
    }
  })

test('a read may begin before the message of its own step arrives', (t) => {
  t.is(freshness('causal', reading({ ...empty, message: request })).violated, 0)
})

test('a read reflects the commitIndex that the header gives its follower', (t) => {
  const { state = {} } = follower('s2', 1, [1], at(1, 0))
  const { rules } = monitorLines([reading({ server: 's2', state })], { initial: { s2: state } })
  t.is(rules.ReadFreshness.violated, 1)
})

test('without real-time order, a read is fresh only if a quorum confirms a later round', (t) => {
  const state = leader('s1', 1, [1], at(1, 1))
  const sends = (readRound: number): TraceLine => ({
    ...state,
    sent: [{ type: 'AppendEntriesRequest', dest: 's2', term: 1, readRound }],
  })
  const response = (readRound: number) =>
    ({ type: 'AppendEntriesResponse', source: 's2', term: 1, readRound }) as const
  const echoes = (received: number, term = 1): TraceLine => ({
    ...follower('s2', term, [1], at(1, 1)),
    message: { type: 'AppendEntriesRequest', source: 's1', term: 1, readRound: received },
    sent: [response(2)],
  })
  const unsettledWith = (confirmed: number, echo: TraceLine) =>
    freshness('per-server', sends(1), { ...sends(2), reads: { begun: ['r'] } }, echo, {
      ...state,
      message: response(confirmed),
      sent: [],
      reads: { served: ['r'] },
    }).unknown
  t.is(unsettledWith(2, echoes(2)), 0)
  t.is(unsettledWith(1, echoes(2)), 1, 'the round began before the read')
  t.is(unsettledWith(2, echoes(1)), 1, 'the follower confirms a round that it has not received')
  t.is(unsettledWith(2, echoes(2, 2)), 1, 'the follower is already in a later term')
})

test('a lease read counts even if its line has empty lists of read IDs', (t) => {
  const deposed = {
    ...leader('s1', 1, [], at(0, 0)),
    action: 'ServeLeaseRead',
    reads: { served: [] },
  } as const
  t.is(freshness('real-time', leader('s2', 2, [2], at(1, 1)), deposed).violated, 1)
})

test('a crash during a lease read does not make the read look stale', (t) => {
  const crashed = {
    server: 's1',
    actions: ['ServeLeaseRead', 'Restart'],
    interrupted: true,
    state: { role: 'Follower', currentTerm: 1, commitIndex: 0, lastApplied: 0 },
  } as const
  t.is(freshness('real-time', leader('s1', 1, [1], at(1, 1)), crashed).violated, 0)
})

test('a leader may serve a read from its earlier term before it commits in the new one', (t) => {
  const inTerm = (term: number, log: readonly number[], reads: ReadMarks): TraceLine => ({
    ...leader('s1', term, log, { commitIndex: 1, lastApplied: 1 }),
    reads,
  })
  const servesIn = (begunIn: number) =>
    monitorLines([
      inTerm(1, [1, 1], begunIn === 1 ? { begun: ['r'] } : {}),
      inTerm(3, [1, 1, 3], begunIn === 3 ? { begun: ['r'] } : {}),
      inTerm(3, [1, 1, 3], { served: ['r'] }),
    ]).rules.ReadAfterOwnCommit.violated
  t.deepEqual([servesIn(1), servesIn(3)], [0, 1])
})

/** Returns the number of violations if s1 begins a read in term 1, and serves it at `commitIndex` in term 3. */
const servedAfterReelection = (
  { before = [], responders = [], commitIndex = 1 }: ReelectedLeader,
  header: Partial<TraceHeader>,
): number => {
  const log = [1, 2, 2]
  const leads = leader('s1', 1, [1], at(1, 1))
  const lines: readonly TraceLine[] = [
    leads,
    ...before,
    { server: 's1', reads: { begun: ['r'] } },
    ...responders.map((source): TraceLine => ({
      ...leads,
      message: { type: 'AppendEntriesResponse', source, term: 1 },
    })),
    { ...follower('s1', 2, log, at(1, 1)), action: 'HandleAppendEntriesRequest' },
    { ...leader('s1', 3, log, at(commitIndex, commitIndex)), reads: { served: ['r'] } },
  ]
  return monitorLines(lines, header).rules.ReadAfterOwnCommit.violated
}

interface ReelectedLeader {
  readonly before?: readonly TraceLine[]
  readonly responders?: readonly string[]
  readonly commitIndex?: number
}

test('a read from an earlier term needs a quorum or a lease in that term, or the index of a later leader', (t) => {
  for (const order of ORDERS) {
    const five = { order, servers: ['s1', 's2', 's3', 's4', 's5'] }
    t.is(servedAfterReelection({}, five), 1)
    t.is(servedAfterReelection({ responders: ['s2', 's2'] }, five), 1)
    t.is(servedAfterReelection({ responders: ['s2', 's3'] }, five), 0)
    t.is(servedAfterReelection({}, { ...five, options: ['LeaseRead'] }), 0)
    t.is(servedAfterReelection({ commitIndex: 2 }, five), 0)
  }
})

test('a delayed response does not confirm a read that began after a later leader committed', (t) => {
  const deposed = { before: [leader('s2', 2, [1, 2], at(2, 2))], responders: ['s3'] }
  t.is(servedAfterReelection(deposed, { order: 'causal' }), 1)
  t.is(servedAfterReelection(deposed, { order: 'per-server' }), 0)
})
