/** A trace may start where its header says; what the header leaves out is never held against it. */
import test from 'ava'
import { type Verdict } from '../../../src/check/Checker.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { checking } from '../corrupted.ts'
import { changingRun, cutRun, lessOf } from '../partsOfRuns.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const everywhere = (state: ObservedState): TraceHeader => ({
  ...header,
  initial: { s1: state, s2: state, s3: state },
})

const check = async (of: TraceHeader, ...lines: readonly TraceLine[]) =>
  checking(await raftSpecification())({ header: of, lines })

const lineOf = (verdict: Verdict): number | string =>
  verdict.verdict === 'diverges' ? verdict.divergence.line : verdict.verdict

test('a trace that was cut out of a run conforms from there on', async (t) => {
  const checked = checking(await raftSpecification())
  for (let seed = 0; seed < 24; seed++) {
    const at = 20 + seed
    t.deepEqual(checked(cutRun(changingRun(seed), at)), { verdict: 'conforms' }, `seed ${seed}`)
    const ordered = cutRun(changingRun(seed, 'ordered'), at)
    t.deepEqual(checked(ordered), { verdict: 'conforms' }, `seed ${seed}, ordered`)
  }
})

test('it conforms as well where the header tells less', async (t) => {
  const checked = checking(await raftSpecification())
  for (let seed = 0; seed < 24; seed++)
    t.deepEqual(
      checked(cutRun(changingRun(seed), 20 + seed, lessOf)),
      { verdict: 'conforms' },
      `seed ${seed}`,
    )
})

test('a cut trace diverges from the initial state', async (t) => {
  const { header: cut, lines } = cutRun(changingRun(0), 40)
  const { initial, ...without } = cut
  t.truthy(initial)
  t.is(checking(await raftSpecification())({ header: without, lines }).verdict, 'diverges')
})

/** As PySyncObj begins: with one entry of term 0. */
const withEntry = everywhere({
  ...{ currentTerm: 0, log: [{ term: 0, value: null }], commitIndex: 1, lastApplied: 1 },
})
/** As etcd begins: with a snapshot that holds the configuration. */
const withSnapshot = everywhere({
  ...{ currentTerm: 1, role: 'Follower', votedFor: null, log: [], commitIndex: 1, lastApplied: 1 },
  snapshot: { lastIncludedIndex: 1, lastIncludedTerm: 1 },
})

const asks = (term: number, lastLogTerm: number): TraceLine => ({
  ...{ server: 's1', action: 'RequestVote' },
  sent: [{ type: 'RequestVoteRequest', dest: 's2', term, lastLogIndex: 1, lastLogTerm }],
})
const stands: TraceLine = { server: 's1', action: 'Timeout' }

test('every server may start with an entry, which its requests for votes tell of', async (t) => {
  t.is((await check(withEntry, stands, asks(1, 0))).verdict, 'conforms')
  t.is(lineOf(await check(header, stands, asks(1, 0))), 3)
})

test('every server may start with a snapshot, which its requests for votes tell of', async (t) => {
  t.is((await check(withSnapshot, stands, asks(2, 1))).verdict, 'conforms')
  t.is(lineOf(await check(withSnapshot, stands, asks(2, 0))), 3)
})

test('a vote that the header tells is not given to another', async (t) => {
  const request = {
    ...{ type: 'RequestVoteRequest', source: 's1', dest: 's2', term: 2 },
    ...{ lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false },
  } as const
  const follower = { currentTerm: 2, role: 'Follower', log: [] } as const
  const grants: TraceLine = { server: 's2', message: request, state: { votedFor: 's1' } }
  const cut = (state: ObservedState): TraceHeader => ({
    ...{ ...header, inFlight: 'unknown', initial: { s2: state } },
  })
  t.is((await check(cut({ ...follower, votedFor: null }), grants)).verdict, 'conforms')
  t.is((await check(cut(follower), grants)).verdict, 'conforms')
  t.is(lineOf(await check(cut({ ...follower, votedFor: 's3' }), grants)), 2)
})

test('two leaders of one term at the start are two leaders of one term', async (t) => {
  const leader = (votedFor: string, peer: string): ObservedState => ({
    ...{ currentTerm: 2, role: 'Leader', votedFor, log: [], commitIndex: 0 },
    nextIndex: { [peer]: 1, s3: 1 },
    matchIndex: { [peer]: 0, s3: 0 },
  })
  const initial = { s1: leader('s1', 's2'), s2: leader('s2', 's1') }
  const verdict = await check({ ...header, initial }, stands)
  t.like(verdict, {
    verdict: 'diverges',
    divergence: { line: 1, event: 0, server: 's2', property: { property: 'ElectionSafety' } },
  })
})

test('a start that contradicts itself diverges at the header', async (t) => {
  const configuration = { voters: ['s1'] }
  const log = [{ term: 1, configuration: { voters: ['s2'], newVoters: [], learners: [] } }]
  const state: ObservedState = {
    ...{ currentTerm: 1, role: 'Follower', log, configuration },
  }
  const verdict = await check(everywhere(state), stands)
  t.like(verdict, {
    verdict: 'diverges',
    divergence: {
      line: 1,
      reasons: [{ _tag: 'OtherState', differences: [{ field: 'configuration' }] }],
    },
  })
})

test('a start that no server can be in diverges at the header', async (t) => {
  const differing = async (of: TraceHeader) => {
    const verdict = await check(of, stands)
    if (verdict.verdict !== 'diverges') return verdict.verdict
    return verdict.divergence.reasons.flatMap((reason) =>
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

test('a start that leaves too much open is undecided', async (t) => {
  const log = Array.from({ length: 300 }, () => ({ term: 1, value: 'x' }))
  const verdict = await check(everywhere({ currentTerm: 1, role: 'Follower', log }), stands)
  t.like(verdict, { verdict: 'undecided', line: 1 })
})

test('the rest of a snapshot leaves undecided what of it had arrived before the trace', async (t) => {
  const cut = cutRun(changingRun(4), 40)
  t.like(await check(cut.header, ...cut.lines), { verdict: 'undecided', line: 3 })
  const told = cutRun(changingRun(4), 30)
  t.is((await check(told.header, ...told.lines)).verdict, 'conforms')
})

test('a message from before the trace that is shown in part leaves it undecided', async (t) => {
  const line: TraceLine = {
    ...{ server: 's2', action: 'HandleRequestVoteRequest', state: { votedFor: 's1' } },
    message: { type: 'RequestVoteRequest', source: 's1' },
  }
  t.is((await check({ ...header, inFlight: 'unknown' }, line)).verdict, 'undecided')
  t.is((await check(header, line)).verdict, 'diverges')
})
