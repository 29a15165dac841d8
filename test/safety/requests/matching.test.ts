/** Tests that requests from before the trace, repeated commands and stray effects neither hide nor cause findings. */
import test from 'ava'
import type { ObservedEntry } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import type { CommandResults } from '../../../src/trace/Requests.ts'
import { monitorLines } from '../ScriptedTraces.ts'
import {
  apply,
  arrive,
  BEGIN,
  ELECTED,
  executions,
  HEADER,
  reads,
  serve,
  statusOf,
  succeed,
  suspicionIn,
} from './SoleVoter.ts'

const tell = (results: CommandResults): TraceLine => ({ server: 's2', results })
const UNKNOWN = tell({ unknown: ['a'] })

/** Returns the finding of a run in which both servers begin with `log`, and s1 then leads term 2. */
const findingAfter = (
  log: readonly ObservedEntry[],
  lines: readonly TraceLine[],
  commitIndex = 0,
  header: Partial<TraceHeader> = {},
) => {
  const start = { currentTerm: 1, role: 'Follower', log, commitIndex } as const
  const state = { role: 'Leader', currentTerm: 2, log, commitIndex, lastApplied: 0 } as const
  const { violations, suspectedViolation } = monitorLines([{ ...ELECTED, state }, ...lines], {
    ...HEADER,
    initial: { s1: start, s2: start },
    ...header,
  })
  return violations[0]?.message ?? suspectedViolation?.doubt
}

const A = { term: 1, value: 'a' }

test('each entry of an initial log allows one answer without an arrival', (t) => {
  const answers = (count: number) => [arrive('a'), ...Array.from({ length: count }, () => UNKNOWN)]
  for (const [log, commitIndex] of [
    [[A, A], 0],
    [[A, A], 2],
    [[A, { term: 1 }], 0],
  ] as const) {
    t.is(findingAfter(log, answers(3), commitIndex), undefined)
    t.is(
      findingAfter(log, answers(4), commitIndex),
      'A request may have arrived before the trace began',
    )
  }
})

test('a result needs an arrival, unless the trace began in the middle of a run', (t) => {
  const lines = [UNKNOWN, arrive('a'), UNKNOWN]
  t.is(statusOf('AnsweredAtMostOnce')(lines), 'violated')
  t.is(findingAfter([], lines), undefined)
})

test('the response of an initial entry needs no arrival', (t) => {
  const applied = [1, 2].map((index) => ({ index, response: index }))
  const lines = [arrive('a'), { ...apply(2, { term: 2, value: 'a' }), applied }, succeed('a', 2)]
  t.is(findingAfter([A], lines), undefined)
})

test('a lost tail may have had the arrival of a forwarded command, but not of one that is answered', (t) => {
  const lines: readonly TraceLine[] = [{ server: 's2', action: 'Restart' }, apply(1, 'a', {})]
  t.is(executions(lines, { logMayLoseTail: true }), 'not checked')
  t.is(suspicionIn(lines, { logMayLoseTail: true }), undefined)
  t.is(suspicionIn([...lines, UNKNOWN], { logMayLoseTail: true }), 'AnsweredAtMostOnce')
})

test('the effect of an entry that is never committed does not hide the others', (t) => {
  const stray: TraceLine = { server: 's2', applied: [{ index: 9 }] }
  const lines = [stray, arrive('a'), apply(1, 'a', { writes: { x: 1 } })]
  t.is(executions([...lines, apply(2, 'a', {})]), 'violated')
  t.is(reads([...lines, BEGIN, serve('x', 2)]), 'violated')
})

test("a retry's own value is suspected, even if another client has sent the same command", (t) => {
  const request = (clientId: number) => ({ value: 'a', clientId, sequenceNum: 1 })
  const lines = [
    tell({ arrived: ['a', 'a', 'a'] }),
    apply(1, request(7), { response: 1 }),
    apply(2, request(8), { response: 2 }),
    apply(3, request(7), { skipped: true, response: 99 }),
  ]
  t.is(suspicionIn([...lines, succeed('a', 1), succeed('a', 2), succeed('a', 1)]), undefined)
  t.is(suspicionIn([...lines, succeed('a', 1), succeed('a', 99)]), 'ResponseMatchesEntry')
  t.is(suspicionIn([...lines, succeed('a', 99), succeed('a', 1)]), 'ResponseMatchesEntry')
})

test('a false failure or value does not pass because its command is in many terms', (t) => {
  const terms = Array.from({ length: 20 }, (_, k) => k + 1).flatMap(
    (term): readonly TraceLine[] => [
      { server: 's1', action: 'Timeout', state: { role: 'Leader', currentTerm: term } },
      { ...apply(term, { term, value: 'a' }, { response: term }), results: { arrived: ['a'] } },
      ...(term < 20 ? [{ server: 's1', results: { succeeded: ['a'] } }] : []),
    ],
  )
  const ending = (results: CommandResults) =>
    suspicionIn([...terms, { server: 's1', results }], { complete: ['changes'] })
  t.is(ending({ succeeded: [{ command: 'a', value: 20 }] }), undefined)
  t.is(ending({ succeeded: [{ command: 'a', value: 0 }] }), 'ResponseMatchesEntry')
  t.is(ending({ failed: ['a'] }), 'FailedCommandNotCommitted')
})

test('a read does not confirm the value of unwritten keys if an uncommitted entry may explain it', (t) => {
  const { state, ...step } = apply(1, 'a')
  const pending = [arrive('a'), { ...step, state: { ...state, commitIndex: 0, lastApplied: 0 } }]
  const lines = [...pending, BEGIN, serve('x', 0)]
  const commits = (x: number): TraceLine => ({
    server: 's1',
    action: 'AdvanceCommitIndex',
    state: { commitIndex: 1, lastApplied: 1 },
    applied: [{ index: 1, writes: { x } }],
  })
  t.is(suspicionIn(lines), 'ReadMatchesState')
  t.is(suspicionIn([...lines, commits(0)]), 'ReadMatchesState')
  t.is(suspicionIn([...lines, commits(1)]), undefined)
  t.is(suspicionIn([...pending, BEGIN, serve('x', null)]), undefined)
})
