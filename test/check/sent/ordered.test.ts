/** On an ordered network, messages may be lost, but none is overtaken and none arrives twice. */
import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { createRaftMachine } from '../../../src/check/RaftMachine.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'

const header: TraceHeader = {
  ...{ format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], network: 'ordered' },
}

const request = (term: number, dest = 's2') =>
  ({
    ...{ type: 'RequestVoteRequest', source: 's1', dest, term },
    ...{ lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false },
  }) as const

const stands = (term: number, ...sent: readonly ObservedMessage[]): TraceLine => ({
  ...{ server: 's1', action: 'Timeout', state: { currentTerm: term }, sent },
})
const receives = (message: ObservedMessage): TraceLine => ({ server: 's2', message })
const silent: TraceLine = { server: 's1', action: 'Timeout' }

/** Cut out of a run, in which s1 is a candidate of term 1. */
const cut: TraceHeader = {
  ...{ ...header, inFlight: 'unknown' },
  initial: {
    s1: { ...{ currentTerm: 1, role: 'Candidate', log: [], votesGranted: ['s1'] }, votedFor: 's1' },
  },
}

const check = async (lines: readonly TraceLine[], of: TraceHeader = header) => {
  const checker = createChecker(createRaftMachine(await raftSpecification(), of), of)
  const verdicts = lines.map((line, k) => checker.line(line, k + 2))
  return { verdict: verdicts.find((verdict) => verdict !== undefined), report: checker.report() }
}

test('messages that arrive in the order of their sends conform, also if some are lost', async (t) => {
  const sends = [1, 2, 3].map((term) => stands(term, request(term)))
  const { verdict, report } = await check([...sends, receives(request(1)), receives(request(3))])
  t.is(verdict, undefined)
  t.deepEqual(report.order, { compared: 2, notCompared: 0 })
})

test('a message that was overtaken diverges, with the lines that contradict each other', async (t) => {
  const lines = [
    stands(1, request(1)),
    stands(2, request(2)),
    receives(request(2)),
    receives(request(1)),
  ]
  const { verdict } = await check(lines)
  t.like(verdict, {
    verdict: 'diverges',
    divergence: {
      line: 5,
      reasons: [
        {
          ...{ _tag: 'Overtaken', sentAt: { server: 's1', line: 2 } },
          by: { sentAt: { server: 's1', line: 3 }, receivedAt: { server: 's2', line: 4 } },
        },
      ],
    },
  })
  t.is((await check(lines, { ...header, network: 'unordered' })).verdict, undefined)
})

test('a message arrives as often as it was sent', async (t) => {
  const once = [stands(1, request(1)), receives(request(1))]
  t.is((await check([...once, receives(request(1))])).verdict?.verdict, 'diverges')
  const again: TraceLine = { server: 's1', action: 'RequestVote', sent: [request(1)] }
  t.is((await check([...once, again, receives(request(1))])).verdict, undefined)
})

test('without its sends nothing is known of the order, and the report says so', async (t) => {
  const lines = [silent, silent, receives(request(2)), receives(request(1))]
  const { verdict, report } = await check(lines)
  t.is(verdict, undefined)
  t.deepEqual(report.order, { compared: 0, notCompared: 2 })
})

test('a message from before the trace does not arrive behind one of the trace', async (t) => {
  const sends = stands(2, request(2))
  t.is((await check([sends, receives(request(1)), receives(request(2))], cut)).verdict, undefined)
  t.like(await check([sends, receives(request(2)), receives(request(1))], cut), {
    verdict: {
      divergence: { line: 4, reasons: [{ _tag: 'Overtaken', by: { sentAt: { line: 2 } } }] },
    },
  })
})

test('a message that was sent in the trace may have been sent before it as well', async (t) => {
  const again: TraceLine = { server: 's1', action: 'RequestVote', sent: [request(1)] }
  const sends = [again, stands(2, request(2)), { ...again, sent: [request(2)] }]
  const lines = [...sends, receives(request(1)), receives(request(1))]
  t.is((await check(lines, cut)).verdict, undefined)
  t.is((await check(lines, { ...cut, inFlight: 'none' })).verdict?.verdict, 'diverges')
})

test('a message of a later term than its sender had before the trace is not from there', async (t) => {
  t.is((await check([receives(request(1))], cut)).verdict, undefined)
  t.is((await check([receives(request(2))], cut)).verdict?.verdict, 'diverges')
})
