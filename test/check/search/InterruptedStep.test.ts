/** Tests steps that a crash interrupted, of which only some writes and sends took place. */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { act, campaign, ELECTED, FIRST_REQUEST, receive, vote } from '../catalog/catalogLines.ts'
import { checkedRunOf } from '../testTraces.ts'

const header: TraceHeader = {
  ...{ format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], order: 'causal' },
}
const check = async (...lines: readonly TraceLine[]) =>
  (await checkedRunOf([header, ...lines])).conformance

test('an interrupted step may or may not have written an entry that its line does not show', async (t) => {
  const crash: TraceLine = {
    ...{ server: 's1', actions: ['ClientRequest', 'Restart'], args: { v: 'x' } },
    ...{ interrupted: true, state: { currentTerm: 1 }, sent: [] },
  }
  const withLength = async (lastLogIndex: number) =>
    (await check(...ELECTED, crash, act('s1', 'Restart', { lastLogIndex })))?.conformance
  t.deepEqual(await Promise.all([0, 1, 2].map(withLength)), ['conforms', 'conforms', 'deviates'])
})

const voteCutShort = (votedFor: string | null): TraceLine => ({
  ...{ server: 's2', actions: ['HandleRequestVoteRequest', 'Restart'] },
  ...{ message: FIRST_REQUEST, interrupted: true, state: { currentTerm: 1, votedFor }, sent: [] },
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
