/** Bugs in released versions of PySyncObj, in traces recorded by `test/libraries/pysyncobj`. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { createTraceChecker } from './testTraces.ts'

const verdictOn = async (name: string) => {
  const text = readFileSync(`traces/peers/pysyncobj-${name}.ndjson`, 'utf8')
  const [header, ...lines] = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as unknown)
  return createTraceChecker(await raftSpecification())({
    header: header as TraceHeader,
    lines: lines as readonly TraceLine[],
  })
}

const diverges = (line: number, explanation: object) => ({
  verdict: 'diverges',
  divergence: { line, ...explanation },
})

test('bakwc/PySyncObj#166: a follower lowers its commitIndex to that of a new leader', async (t) => {
  const property = { property: 'CommitIndexMonotonic' }
  t.like(await verdictOn('0.3.11-166'), diverges(22, { property }))
})

test('bakwc/PySyncObj#167: a leader lowers nextIndex to an entry that the follower already has', async (t) => {
  const differences = [{ field: 'nextIndex', expected: '[s1 |-> 4, s3 |-> 4]' }]
  t.like(await verdictOn('0.3.11-167'), diverges(35, { reasons: [{ differences }] }))
})

test('bakwc/PySyncObj#169: a leader commits an entry from an earlier term by counting replicas', async (t) => {
  const conjuncts = [{ text: 'TermAt(i, N) = currentTerm[i]' }]
  const reasons = [{ action: 'AdvanceCommitIndex("s2", 1)', conjuncts }]
  t.like(await verdictOn('0.3.11-169'), diverges(16, { reasons }))
})

test('PySyncObj through 0.3.15 loses currentTerm and votedFor on restart', async (t) => {
  const differences = [{ field: 'currentTerm' }, { field: 'votedFor' }]
  t.like(await verdictOn('0.3.12-restart'), diverges(4, { reasons: [{ differences }] }))
})

test('a PySyncObj leader raises matchIndex on a stale response, because responses carry no term', async (t) => {
  const differences = [{ field: 'matchIndex' }]
  t.like(await verdictOn('0.3.17-old-answer'), diverges(35, { reasons: [{ differences }] }))
})

test('a PySyncObj follower removes entries that it knows are committed', async (t) => {
  const differences = [{ field: 'logTail' }, { field: 'commitIndex' }]
  t.like(await verdictOn('0.3.17-removed'), diverges(61, { reasons: [{ differences }] }))
})

test('PySyncObj loses a committed entry, which violates Leader Completeness', async (t) => {
  // The trace violates the safety rule KeepsAcknowledged before it loses the entry. The header
  // accepts violations of that rule, so checking continues.
  const checked = await checkTrace(
    readFileSync('traces/peers/pysyncobj-0.3.17-lost.ndjson', 'utf8'),
  )
  t.is(checked.line, 112)
  t.regex(
    checked.explanation,
    /: breaks LeaderCompleteness at .*\n {2}s3 is leader of term 2, but its log lacks the entry/,
  )
})

test('a PySyncObj follower commits unverified entries when it receives a snapshot chunk', async (t) => {
  const differences = [{ field: 'commitIndex', expected: '1' }]
  t.like(await verdictOn('0.3.17-not-compared'), diverges(56, { reasons: [{ differences }] }))
})

test('a delayed snapshot lowers the commitIndex of a PySyncObj follower', async (t) => {
  const property = { property: 'CommitIndexMonotonic' }
  t.like(await verdictOn('0.3.17-taken-back'), diverges(56, { property }))
})

test('a crash during compaction empties the log of a PySyncObj server', async (t) => {
  const reasons = [{ actions: ['Restart'], differences: [{ field: 'logTail' }] }]
  t.like(await verdictOn('0.3.17-crash'), diverges(32, { reasons }))
})

test('a PySyncObj leader starts a membership change before the previous one is committed', async (t) => {
  const reasons = [{ action: 'RemoveServer("s3", "s2")' }]
  t.like(await verdictOn('0.3.17-changes-at-once'), diverges(14, { reasons }))
})

test('a PySyncObj server reverts to an older configuration when it applies that entry', async (t) => {
  const differences = [{ field: 'configuration' }]
  const reasons = [{ actions: ['ApplyEntry'], differences }]
  t.like(await verdictOn('0.3.17-changes-again'), diverges(37, { reasons }))
})

test('a PySyncObj snapshot includes a membership change from beyond its last index', async (t) => {
  const differences = [{ field: 'configuration' }]
  t.like(await verdictOn('0.3.17-covers-too-much'), diverges(52, { reasons: [{ differences }] }))
})
