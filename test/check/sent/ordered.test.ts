/** Tests ordered networks, which may drop messages but never reorder or duplicate them. */
import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { compileRaftSpec } from '../../../src/check/RaftModel.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { merged } from '../merge/MergedRuns.ts'
import {
  accepted,
  append,
  entry,
  PROPOSED,
  receive,
  replicate,
  send,
  TWO_ENTRIES,
} from '../principles/TraceLines.ts'
import { firstFinding } from '../TestTraces.ts'

const header: TraceHeader = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3'],
  network: 'ordered',
}

const request = (term: number, dest = 's2') =>
  ({
    type: 'RequestVoteRequest',
    source: 's1',
    dest,
    term,
    lastLogIndex: 0,
    lastLogTerm: 0,
    leadershipTransfer: false,
  }) as const

const campaigns = (term: number, ...sent: readonly ObservedMessage[]): TraceLine => ({
  server: 's1',
  action: 'Timeout',
  state: { currentTerm: term },
  sent,
})
const receives = (message: ObservedMessage): TraceLine => ({ server: 's2', message })
const silent: TraceLine = { server: 's1', action: 'Timeout' }

/** The header of a trace that starts in the middle of a run, with s1 a candidate in term 1. */
const cut: TraceHeader = {
  ...header,
  inFlight: 'unknown',
  initial: {
    s1: { currentTerm: 1, role: 'Candidate', log: [], votesGranted: ['s1'], votedFor: 's1' },
  },
}

const check = async (lines: readonly TraceLine[], of: TraceHeader = header) => {
  const checker = createChecker(compileRaftSpec(await raftSpecification(), of), of)
  return { ...firstFinding(checker, lines), order: checker.messages().order }
}

test('messages delivered in send order conform even if some are dropped', async (t) => {
  const sends = [1, 2, 3].map((term) => campaigns(term, request(term)))
  const { conformance, order } = await check([...sends, receives(request(1)), receives(request(3))])
  t.is(conformance, 'conforms')
  t.deepEqual(order, { compared: 2, notCompared: 0 })
})

test('a reordered message deviates, and the report names the conflicting lines', async (t) => {
  const lines = [
    campaigns(1, request(1)),
    campaigns(2, request(2)),
    receives(request(2)),
    receives(request(1)),
  ]
  const { checked } = await check(lines)
  t.like(checked, {
    divergence: {
      line: 5,
      reasons: [
        {
          _tag: 'Overtaken',
          sentAt: { server: 's1', line: 2 },
          by: { sentAt: { server: 's1', line: 3 }, receivedAt: { server: 's2', line: 4 } },
        },
      ],
    },
  })
  t.is((await check(lines, { ...header, network: 'unordered' })).conformance, 'conforms')
})

test('a message cannot be delivered more often than it was sent', async (t) => {
  const once = [campaigns(1, request(1)), receives(request(1))]
  t.is((await check([...once, receives(request(1))])).conformance, 'deviates')
  const again: TraceLine = { server: 's1', action: 'RequestVote', sent: [request(1)] }
  t.is((await check([...once, again, receives(request(1))])).conformance, 'conforms')
})

test('delivery order is reported as not compared if sends are not logged', async (t) => {
  const lines = [silent, silent, receives(request(2)), receives(request(1))]
  const { conformance, order } = await check(lines)
  t.is(conformance, 'conforms')
  t.deepEqual(order, { compared: 0, notCompared: 2 })
})

test('a message sent before the trace cannot arrive after one sent during the trace', async (t) => {
  const sends = campaigns(2, request(2))
  t.is(
    (await check([sends, receives(request(1)), receives(request(2))], cut)).conformance,
    'conforms',
  )
  t.like(await check([sends, receives(request(2)), receives(request(1))], cut), {
    checked: {
      divergence: { line: 4, reasons: [{ _tag: 'Overtaken', by: { sentAt: { line: 2 } } }] },
    },
  })
})

test('a message sent during the trace may also have been sent before the trace began', async (t) => {
  const again: TraceLine = { server: 's1', action: 'RequestVote', sent: [request(1)] }
  const sends = [again, campaigns(2, request(2)), { ...again, sent: [request(2)] }]
  const lines = [...sends, receives(request(1)), receives(request(1))]
  t.is((await check(lines, cut)).conformance, 'conforms')
  t.is((await check(lines, { ...cut, inFlight: 'none' })).conformance, 'deviates')
})

test('a message cannot predate the trace if its term exceeds the initial term of its sender', async (t) => {
  t.is((await check([receives(request(1))], cut)).conformance, 'conforms')
  t.is((await check([receives(request(2))], cut)).conformance, 'deviates')
})

test('a shortened request conforms on an ordered network, also in per-server logs', async (t) => {
  const shortened = append('s2', [0, 0], [entry(1)])
  const lines: readonly TraceLine[] = [
    ...PROPOSED,
    ...replicate(append('s2', [0, 0])),
    send(append('s2', [0, 0], TWO_ENTRIES)),
    { ...receive(shortened, [accepted(shortened, 1)]), shortened: true },
    receive(accepted(shortened, 1)),
  ]
  t.is((await check(lines)).conformance, 'conforms')
  t.deepEqual((await merged({ header, lines })).deviations, [])
})
