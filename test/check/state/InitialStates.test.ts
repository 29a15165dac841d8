/**
 * Traces that start from the states in their header. Omitted fields must not cause a deviation.
 */
import test from 'ava'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { firstSeed } from '../../firstSeed.ts'
import { sweepSize } from '../../Sweep.ts'
import { checkedRunOf, createTraceChecker, findingsOf, unexplainedLine } from '../TestTraces.ts'
import { membershipRun, suffixOfRun, withoutOptionalFields } from '../PartialRuns.ts'
import {
  accepted,
  append,
  entry,
  propose,
  receive,
  replicate,
  send,
  takeSnapshot,
} from '../principles/TraceLines.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const everywhere = (state: ObservedState): TraceHeader => ({
  ...header,
  initial: { s1: state, s2: state, s3: state },
})

const check = async (of: TraceHeader, ...lines: readonly TraceLine[]) =>
  createTraceChecker(await raftSpecification())({ header: of, lines })

test('a trace that starts in the middle of a run conforms', async (t) => {
  const checked = createTraceChecker(await raftSpecification())
  for (let seed = 0; seed < sweepSize(24, 3); seed++) {
    const at = 20 + seed
    t.deepEqual(
      checked(suffixOfRun(membershipRun(seed), at)),
      { conformance: 'conforms' },
      `seed ${seed}`,
    )
    const ordered = suffixOfRun(membershipRun(seed, 'ordered'), at)
    t.deepEqual(checked(ordered), { conformance: 'conforms' }, `seed ${seed}, ordered`)
  }
})

test('a trace that starts mid-run conforms even if the header omits optional fields', async (t) => {
  const checked = createTraceChecker(await raftSpecification())
  for (let seed = 0; seed < sweepSize(24, 3); seed++)
    t.deepEqual(
      checked(suffixOfRun(membershipRun(seed), 20 + seed, withoutOptionalFields)),
      { conformance: 'conforms' },
      `seed ${seed}`,
    )
})

test('a trace that starts mid-run deviates if the header has no initial states', async (t) => {
  const { header: cut, lines } = suffixOfRun(membershipRun(0), 40)
  const { initial, ...without } = cut
  t.truthy(initial)
  t.is(
    createTraceChecker(await raftSpecification())({ header: without, lines }).conformance,
    'deviates',
  )
})

/** Initial states like those of PySyncObj, with one entry from term 0. */
const withEntry = everywhere({
  currentTerm: 0,
  log: [{ term: 0, value: null }],
  commitIndex: 1,
  lastApplied: 1,
})
/** Initial states like those of etcd, with a snapshot that holds the configuration. */
const withSnapshot = everywhere({
  currentTerm: 1,
  role: 'Follower',
  votedFor: null,
  log: [],
  commitIndex: 1,
  lastApplied: 1,
  snapshot: { lastIncludedIndex: 1, lastIncludedTerm: 1 },
})

const requestsVote = (term: number, lastLogTerm: number): TraceLine => ({
  server: 's1',
  action: 'RequestVote',
  sent: [{ type: 'RequestVoteRequest', dest: 's2', term, lastLogIndex: 1, lastLogTerm }],
})
const campaigns: TraceLine = { server: 's1', action: 'Timeout' }

test('servers may start with a log entry, which their vote requests must reflect', async (t) => {
  t.is((await check(withEntry, campaigns, requestsVote(1, 0))).conformance, 'conforms')
  t.is(unexplainedLine(await check(header, campaigns, requestsVote(1, 0))), 3)
})

test('servers may start with a snapshot, which their vote requests must reflect', async (t) => {
  t.is((await check(withSnapshot, campaigns, requestsVote(2, 1))).conformance, 'conforms')
  t.is(unexplainedLine(await check(withSnapshot, campaigns, requestsVote(2, 0))), 3)
})

test('a server whose initial votedFor is set cannot vote for another candidate in that term', async (t) => {
  const request = {
    type: 'RequestVoteRequest',
    source: 's1',
    dest: 's2',
    term: 2,
    lastLogIndex: 0,
    lastLogTerm: 0,
    leadershipTransfer: false,
  } as const
  const follower = { currentTerm: 2, role: 'Follower', log: [] } as const
  const grants: TraceLine = { server: 's2', message: request, state: { votedFor: 's1' } }
  const cut = (state: ObservedState): TraceHeader => ({
    ...header,
    inFlight: 'unknown',
    initial: { s2: state },
  })
  t.is((await check(cut({ ...follower, votedFor: null }), grants)).conformance, 'conforms')
  t.is((await check(cut(follower), grants)).conformance, 'conforms')
  t.is(unexplainedLine(await check(cut({ ...follower, votedFor: 's3' }), grants)), 2)
})

test('two initial leaders in the same term violate Election Safety', async (t) => {
  const leader = (votedFor: string, peer: string): ObservedState => ({
    currentTerm: 2,
    role: 'Leader',
    votedFor,
    log: [],
    commitIndex: 0,
    nextIndex: { [peer]: 1, s3: 1 },
    matchIndex: { [peer]: 0, s3: 0 },
  })
  const initial = { s1: leader('s1', 's2'), s2: leader('s2', 's1') }
  const run = await checkedRunOf([
    { ...header, initial },
    { server: 's3', action: 'Timeout' },
  ])
  t.deepEqual(findingsOf(run).violations, ['ElectionSafety at 1'])
})

test('an initial configuration that contradicts the initial log deviates at the header', async (t) => {
  const configuration = { voters: ['s1'] }
  const log = [{ term: 1, configuration: { voters: ['s2'], newVoters: [], learners: [] } }]
  const state: ObservedState = {
    currentTerm: 1,
    role: 'Follower',
    log,
    configuration,
  }
  const { checked } = await check(everywhere(state), campaigns)
  t.like(checked, {
    divergence: {
      line: 1,
      reasons: [{ _tag: 'OtherState', differences: [{ field: 'configuration' }] }],
    },
  })
})

test('an unreachable initial state deviates at the header', async (t) => {
  const differing = async (of: TraceHeader) => {
    const { conformance, checked } = await check(of, campaigns)
    if (checked?.divergence === undefined) return conformance
    return checked.divergence.reasons.flatMap((reason) =>
      reason._tag === 'OtherState' ? reason.differences.map(({ field }) => field) : [],
    )
  }
  const candidate = { role: 'Candidate', log: [], votesGranted: ['s1'] } as const
  const start = { ...candidate, currentTerm: 1, votedFor: 's1' }
  t.deepEqual(await differing({ ...header, initial: { s1: start } }), 'conforms')
  for (const [name, wrong] of [
    ['votedFor', { currentTerm: 0 }],
    ['votedFor', { votedFor: 's2' }],
    ['leadershipTransfer', { leadershipTransfer: true }],
  ] as const)
    t.deepEqual(await differing({ ...header, initial: { s1: { ...start, ...wrong } } }), [name])
})

test('a header that allows too many initial states is inconclusive', async (t) => {
  const log = Array.from({ length: 300 }, () => ({ term: 1, value: 'x' }))
  const verdict = await check(everywhere({ currentTerm: 1, role: 'Follower', log }), campaigns)
  t.like(verdict, { conformance: 'inconclusive', checked: { stop: { line: 1 } } })
})

test('a trace that starts in the middle of a snapshot transfer is inconclusive', async (t) => {
  const installsLaterChunk = ({ line: { message, state } }: { readonly line: TraceLine }) =>
    message?.type === 'InstallSnapshotRequest' &&
    message.offset !== 0 &&
    state?.snapshot !== undefined
  const run = membershipRun(firstSeed((seed) => membershipRun(seed).steps.some(installsLaterChunk)))
  const cut = suffixOfRun(run, run.steps.findIndex(installsLaterChunk))
  t.like(await check(cut.header, ...cut.lines), {
    conformance: 'inconclusive',
    checked: { stop: { line: 2, remedy: 'begin the trace before the snapshot is sent' } },
  })
  const firstChunk = run.steps.findIndex(({ line }) => namesOf(line).includes('InstallSnapshot'))
  const beforeTransfer = suffixOfRun(run, firstChunk)
  t.is((await check(beforeTransfer.header, ...beforeTransfer.lines)).conformance, 'conforms')
})

test('a partially logged message from before the trace began is inconclusive', async (t) => {
  const line: TraceLine = {
    server: 's2',
    action: 'HandleRequestVoteRequest',
    state: { votedFor: 's1' },
    message: { type: 'RequestVoteRequest', source: 's1' },
  }
  t.is((await check({ ...header, inFlight: 'unknown' }, line)).conformance, 'inconclusive')
  t.is((await check(header, line)).conformance, 'deviates')
})

test('entries are known after compaction even if no initial state has a commitIndex', async (t) => {
  const snapshot = { lastIncludedIndex: 1, lastIncludedTerm: 1 }
  const follower = { currentTerm: 1, role: 'Follower', snapshot } as const
  const zeros = { s2: 0, s3: 0 }
  const peers = { nextIndex: { s2: 2, s3: 2 }, matchIndex: zeros, snapshotOffset: zeros }
  const s1 = { ...follower, ...peers, role: 'Leader', log: [entry(1)] } as const
  const request = append('s2', [1, 1], [entry(1)], 1)
  const result = await check(
    { ...header, options: ['Compaction'], initial: { s1, s2: follower, s3: follower } },
    ...replicate(request, { commitIndex: 2 }),
    takeSnapshot('s1', 2),
    propose('s1'),
    send(append('s2', [2, 1], [entry(1)], 2)),
    receive(request, [accepted(request, 2)]),
  )
  t.is(result.conformance, 'conforms')
})
