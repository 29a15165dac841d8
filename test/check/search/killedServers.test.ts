/** Tests servers that are killed between the writes of a step. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { ObservedEntry, ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { sweep } from '../../Sweep.ts'
import {
  accepted,
  act,
  append,
  COMMITTED,
  elect,
  ELECTED,
  entry,
  omitSends,
  propose,
  PROPOSED,
  receive,
  send,
  TWO_ENTRIES,
  vote,
  voteRequest,
} from '../principles/TraceLines.ts'
import { checkedRunOf, findingsOf } from '../TestTraces.ts'

const readCase = (name: string): string => readFileSync(`test/check/cases/${name}.ndjson`, 'utf8')

const CLEAN = { violations: [], unexplained: [], benign: [] }

for (const [name, verdict, partialSteps] of [
  ['half-batch', 'passed', 1],
  ['entries-before-commit-index', 'passed', 1],
  ['control-interrupted', 'passed', 1],
  ['control-whole-batch', 'passed', 0],
  ['control-invented-entry', 'failed', 0],
] as const)
  test(`the verdict of the killed server in ${name} is ${verdict}`, async (t) => {
    const run = await checkedRunOf(readCase(`killed-within-a-write/${name}`))
    t.like(run, { verdict, conformance: { partialSteps } })
  })

test('an interrupted step may record the leader as its vote', async (t) => {
  const run = await checkedRunOf(readCase('crash-after-vote-for-leader/run'))
  t.deepEqual(findingsOf(run), { ...CLEAN, benign: ['voted-for-leader at 7'] })
})

const header: TraceHeader = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3'],
  logMayLoseTail: true,
}

const check = async (lines: readonly TraceLine[], fields: Partial<TraceHeader> = {}) =>
  findingsOf(await checkedRunOf([{ ...header, ...fields }, ...lines]))

test('a lost heartbeat may record the leader as the vote', async (t) => {
  const lines = [
    ...ELECTED,
    act('s3', 'Timeout', { currentTerm: 1, votedFor: 's3' }),
    send(append('s3', [0, 0])),
  ]
  const restart = { server: 's3', state: { currentTerm: 1, votedFor: 's1', log: [] } }
  for (const name of [{ action: 'Restart' }, { actions: ['Restart'] }] as const)
    t.deepEqual(await check([...lines, { ...restart, ...name }]), {
      ...CLEAN,
      benign: ['voted-for-leader at 7'],
    })
})

test('a lost heartbeat may save commitIndex', async (t) => {
  const disk = { currentTerm: 1, votedFor: 's1', log: TWO_ENTRIES, commitIndex: 2 }
  const lines = [...COMMITTED, send(append('s2', [2, 1], [], 2)), act('s2', 'Restart', disk)]
  t.deepEqual(await check(lines), { ...CLEAN, benign: ['commit-index-learned at 11'] })
})

test('an asynchronous write may be partial after the term of its leader has ended', async (t) => {
  const request = append('s2', [0, 0], TWO_ENTRIES)
  const recovering = (log: readonly ObservedEntry[]) =>
    check(
      [
        ...PROPOSED,
        send(request),
        receive(request, [accepted(request, 0)]),
        act('s2', 'Timeout'),
        act('s2', 'Restart', { log }),
      ],
      { logMayLoseTail: false, options: ['AsynchronousStorage'] },
    )
  t.deepEqual(await recovering([entry(1)]), { ...CLEAN, benign: ['log-repaired at 10'] })
  t.is((await recovering([{ term: 1, value: 'invented' }])).unexplained.length, 1)
})

const electOfFive = (leader: string, term: number, lastVoter = 's5'): readonly TraceLine[] => {
  const request = voteRequest(leader, lastVoter, term)
  return [
    ...elect(voteRequest(leader, 's4', term), { role: 'Candidate', currentTerm: term }),
    act(leader, 'RequestVote', { role: 'Candidate', currentTerm: term }, [request]),
    receive(request, [vote(request, true)]),
    receive(vote(request, true), [], { role: 'Leader', currentTerm: term, log: [] }),
  ]
}

const FIVE = { servers: ['s1', 's2', 's3', 's4', 's5'] }
const OLD_REQUEST = append('s2', [0, 0], TWO_ENTRIES)

/** Only s2 has acknowledged the two entries of s1. */
const ACKNOWLEDGED = [
  ...electOfFive('s1', 1),
  propose('s1'),
  propose('s1'),
  send(OLD_REQUEST),
  receive(OLD_REQUEST, [accepted(OLD_REQUEST, 2)], { currentTerm: 1, log: TWO_ENTRIES }),
]

/** s3 also leads term 2, and has sent a conflicting entry to s2. */
const CONFLICTING = [
  ...ACKNOWLEDGED,
  act('s3', 'Timeout'),
  ...electOfFive('s3', 2),
  propose('s3'),
  send({ ...append('s2', [0, 0], [entry(2)]), source: 's3', term: 2 }),
]

const recovers = (state: ObservedState) =>
  act('s2', 'Restart', { currentTerm: 1, votedFor: null, ...state })

test('a lost step may replace acknowledged entries before it saves the term', async (t) => {
  for (const log of [[entry(1)], [], [entry(2)]]) {
    const lateResponse = receive(accepted(OLD_REQUEST, 2))
    const lines = [...CONFLICTING, recovers({ log }), lateResponse, act('s2', 'Timeout', { log })]
    t.deepEqual(await check(lines, FIVE), CLEAN)
    const byServer = lines.toSorted((a, b) => a.server.localeCompare(b.server))
    t.deepEqual(await check(byServer, { ...FIVE, order: 'per-server' }), CLEAN)
  }
})

test('a lost step cannot delete acknowledged entries without a later leader', async (t) => {
  for (const order of ['causal', 'per-server'] as const)
    t.like(await check([...ACKNOWLEDGED, recovers({ log: [entry(1)] })], { ...FIVE, order }), {
      violations: ['AcknowledgedEntriesKept at 12'],
    })
})

test('a later leader excuses lost entries only if it may have sent the server a request', async (t) => {
  const toOther = send({ ...append('s4', [0, 0], [entry(2)]), source: 's3', term: 2 })
  const lines = [...CONFLICTING.slice(0, -1), toOther, recovers({ log: [] })]
  for (const order of ['causal', 'per-server'] as const) {
    const fields = { ...FIVE, order, complete: ['steps'] } as const
    t.deepEqual((await check(lines, fields)).violations, ['AcknowledgedEntriesKept at 21'])
    t.deepEqual((await check(omitSends('s3', lines), fields)).violations, [])
    t.deepEqual((await check(lines, { ...fields, mayLoseLines: true })).violations, [])
  }
  // Without "complete", the leader's lines may end before it sends the request.
  t.deepEqual((await check(lines, { ...FIVE, order: 'per-server' })).violations, [])
})

test('a lost heartbeat cannot delete acknowledged entries before it saves the term', async (t) => {
  const heartbeat = send({ ...append('s2', [0, 0]), source: 's3', term: 2 })
  const lines = [...CONFLICTING.slice(0, -1), heartbeat, recovers({ log: [] })]
  t.like(await check(lines, FIVE), { suspicious: ['log-changed-without-cause at 21'] })
})

for (const [leader, election] of [
  ['the server itself', electOfFive('s2', 2)],
  ['a leader that needed its vote', [act('s3', 'Timeout'), ...electOfFive('s3', 2, 's2')]],
] as const)
  test(`the later election of ${leader} does not excuse lost entries`, async (t) => {
    const lines = [...ACKNOWLEDGED, recovers({ log: [] }), ...election]
    t.like(await check(lines, { ...FIVE, order: 'per-server' }), {
      violations: ['AcknowledgedEntriesKept at 12'],
    })
  })

test('a vote that arrives after the election leaves a lost step excused', async (t) => {
  const request = voteRequest('s3', 's2', 2)
  const lines = [
    ...CONFLICTING.toSpliced(ACKNOWLEDGED.length + 2, 0, act('s3', 'RequestVote', {}, [request])),
    recovers({ log: [] }),
    receive(request, [vote(request, true)]),
    receive(vote(request, true)),
  ]
  t.deepEqual(await check(lines, { ...FIVE, order: 'per-server' }), CLEAN)
})

test('a server must keep the acknowledged entries that a lost step has left', async (t) => {
  const lines = [
    ...CONFLICTING,
    recovers({ log: [entry(1)] }),
    act('s2', 'Timeout', { currentTerm: 2, log: [] }),
  ]
  t.like(await check(lines, { ...FIVE, complete: ['steps', 'received'] }), {
    violations: ['AcknowledgedEntriesKept at 22'],
  })
})

test('a restart that shows only the length of the log may have kept or replaced an entry', async (t) => {
  const restart = recovers({ currentTerm: 2, logTail: { from: 2, entries: [] } })
  for (const lastLogTerm of [1, 2])
    t.deepEqual(
      await check([...CONFLICTING, restart, act('s2', 'Timeout', { lastLogTerm })], FIVE),
      CLEAN,
    )
})

type Disk = Required<Pick<ObservedState, 'currentTerm' | 'votedFor' | 'log'>>

const diskAfter = (line: TraceLine | undefined): Disk => {
  const { currentTerm = 0, votedFor = null, log = [] } = line?.state ?? {}
  return { currentTerm, votedFor, log }
}

/** Yields the disk after each write of a step: the term, the vote, each deletion and each new entry. */
function* writesBetween(before: Disk, after: Disk): Iterable<Disk> {
  if (before.currentTerm !== after.currentTerm) yield { ...before, currentTerm: after.currentTerm }
  if (before.votedFor !== after.votedFor) yield { ...after, log: before.log }
  const shared = before.log.filter(({ term }, k) => term === after.log[k]?.term).length
  for (let n = before.log.length - 1; n >= shared; n--)
    yield { ...after, log: before.log.slice(0, n) }
  for (let n = shared + 1; n <= after.log.length; n++)
    yield { ...after, log: after.log.slice(0, n) }
}

test('a Raft with separate writes passes if it is killed at any write, unless a follower corrupts its log', async (t) => {
  const [, ...texts] = readCase('killed-within-a-write/separate-writes').trimEnd().split('\n')
  const lines = texts.map((text) => JSON.parse(text) as TraceLine)
  const kills = lines.flatMap((line, k) => {
    const earlier = lines.slice(0, k)
    const before = diskAfter(earlier.findLast(({ server }) => server === line.server))
    return [...writesBetween(before, diskAfter(line))].map((disk) => ({ earlier, line, disk }))
  })
  const verdictOf = async ({ earlier, line, disk }: (typeof kills)[number], log = disk.log) => {
    const restart = act(line.server, 'Restart', { ...disk, log })
    return (await checkedRunOf([{ ...header, options: ['LeaderNoOp'] }, ...earlier, restart]))
      .verdict
  }
  for (const kill of sweep(kills, 8))
    t.is(await verdictOf(kill), 'passed', JSON.stringify(kill.disk))
  const appending = kills.filter(({ line }) => line.action === 'HandleAppendEntriesRequest')
  t.true(appending.length > 0)
  for (const kill of sweep(appending, 2)) {
    const { currentTerm, log } = kill.disk
    const invented = { term: currentTerm, value: 'invented' }
    t.is(await verdictOf(kill, [...log, invented]), 'failed')
    t.is(await verdictOf(kill, [...log.slice(0, -1), invented]), 'failed')
  }
})
