/** Tests steps that a crash interrupted, of which only some writes and sends took place. */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  act,
  append,
  campaign,
  COMMITTED,
  ELECTED,
  entry,
  FIRST_REQUEST,
  PROPOSED,
  receive,
  vote,
  voteRequest,
} from '../principles/TraceLines.ts'
import { checkedRunOf, findingsOf } from '../TestTraces.ts'

const header: TraceHeader = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3'],
  order: 'causal',
}
const check = async (...lines: readonly TraceLine[]) =>
  (await checkedRunOf([header, ...lines])).conformance

test('an interrupted step may or may not have written an entry that its line does not show', async (t) => {
  const crash: TraceLine = {
    server: 's1',
    actions: ['ClientRequest', 'Restart'],
    args: { v: 'x' },
    interrupted: true,
    state: { currentTerm: 1 },
    sent: [],
  }
  const withLengths = (given: TraceHeader, lengths: readonly number[]) =>
    Promise.all(
      lengths.map(async (lastLogIndex) => {
        const lines = [...ELECTED, crash, act('s1', 'Restart', { lastLogIndex })]
        return (await checkedRunOf([given, ...lines])).conformance?.conformance
      }),
    )
  t.deepEqual(await withLengths({ ...header, options: [] }, [0, 1, 2]), [
    'conforms',
    'conforms',
    'deviates',
  ])
  // One of two entries may be a no-op, but an option that nothing shows is off.
  const lines = [...ELECTED, crash, act('s1', 'Restart', { lastLogIndex: 2 })]
  t.like(await checkedRunOf([header, ...lines]), {
    verdict: 'failed',
    undeclaredOption: 'LeaderNoOp',
  })
})

const voteCutShort = (votedFor: string | null): TraceLine => ({
  server: 's2',
  actions: ['HandleRequestVoteRequest', 'Restart'],
  message: FIRST_REQUEST,
  interrupted: true,
  state: { currentTerm: 1, votedFor },
  sent: [],
})

test('a step that wrote its term but not its vote deviates only if it is not marked', async (t) => {
  const line = voteCutShort(null)
  t.like(await check(campaign(FIRST_REQUEST), line), { conformance: 'conforms', partialSteps: 1 })
  t.like(await check(campaign(FIRST_REQUEST), { ...line, interrupted: false }), {
    conformance: 'deviates',
  })
})

test('a response that an interrupted step did not send cannot be received', async (t) => {
  const lines = [campaign(FIRST_REQUEST), voteCutShort('s1')]
  t.like(await check(...lines), { conformance: 'conforms', partialSteps: 0 })
  t.like(await check(...lines, receive(vote(FIRST_REQUEST, true), [])), { conformance: 'deviates' })
})

test('an interrupted step is accepted in a trace without a global order', async (t) => {
  const lines = [voteCutShort(null), campaign(FIRST_REQUEST)]
  const { conformance } = await checkedRunOf([{ ...header, order: 'per-server' }, ...lines])
  t.like(conformance, { conformance: 'conforms', partialSteps: 1 })
})

test('a crash does not excuse receiving a message that was never sent', async (t) => {
  const undone = { ...voteCutShort(null), state: { currentTerm: 0 } }
  for (const line of [undone, voteCutShort(null), voteCutShort('s1')])
    t.like(await check(line), { deviations: [{ name: 'RequestVoteRequest.never-sent' }] })
})

/** Returns the two lines of a step in which s1 sends an entry to s2, and then crashes. */
const sendCutShort = (previous: readonly [number, number]): readonly TraceLine[] =>
  [
    { server: 's1', action: 'AppendEntries', sent: [append('s2', previous, [entry(1)])] } as const,
    act('s1', 'Restart'),
  ].map((line) => ({ ...line, interrupted: true }))

test('a crash does not excuse the messages that a step sent', async (t) => {
  const findings = async (lines: readonly TraceLine[]) =>
    findingsOf(await checkedRunOf([header, ...lines]))
  t.like(await findings([...ELECTED, ...sendCutShort([0, 0])]), {
    unexplained: ['AppendEntries.disabled at 5'],
  })
  t.like(await findings([...PROPOSED, ...sendCutShort([1, 1])]), {
    benign: ['next-index-moved at 7'],
  })
})

test('conformance is inconclusive if every line is a partial step', async (t) => {
  const line = { ...act('s1', 'Restart', { currentTerm: 1, votedFor: null }), interrupted: true }
  t.like(await check(line), { conformance: 'inconclusive', partialSteps: 1 })
})

test('the line after an interrupted step must be a Restart, unless lines may be missing', async (t) => {
  const lines = [{ server: 's1', action: 'Timeout', interrupted: true }, act('s1', 'Timeout')]
  await t.throwsAsync(checkedRunOf([header, ...lines]), { message: /"line":3.*expected a Restart/ })
  await t.notThrowsAsync(checkedRunOf([{ ...header, mayLoseLines: true }, ...lines]))
})

test('a partial write does not deviate if the restart also recovers its applied entries', async (t) => {
  const request = voteRequest('s2', 's1', 2, [2, 1])
  const crash: TraceLine = {
    ...voteCutShort(null),
    server: 's1',
    message: request,
    state: { currentTerm: 2, votedFor: null, commitIndex: 2, lastApplied: 2 },
  }
  const result = await check(...COMMITTED, campaign(request), crash)
  t.like(result, { conformance: 'conforms', partialSteps: 1 })
})

test('a safe message that a crash does not excuse keeps its suspicious name', async (t) => {
  const sent = [{ type: 'TimeoutNowRequest', source: 's2', dest: 's1', term: 1 }] as const
  const lines = [{ server: 's2', sent, interrupted: true }, act('s2', 'Restart')]
  t.like(await check(...ELECTED, ...lines), {
    deviations: [{ name: 'message-unusual', kind: 'suspicious' }],
  })
})
