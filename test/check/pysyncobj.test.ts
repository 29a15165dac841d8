/** Runs of released versions of PySyncObj, as `test/libraries/pysyncobj` logs them, and their bugs. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { checking } from './corrupted.ts'

const verdictOn = async (name: string) => {
  const text = readFileSync(`traces/peers/pysyncobj-${name}.ndjson`, 'utf8')
  const [header, ...lines] = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as unknown)
  return checking(await raftSpecification())({
    header: header as TraceHeader,
    lines: lines as readonly TraceLine[],
  })
}

const diverges = (line: number, explanation: object) => ({
  verdict: 'diverges',
  divergence: { line, ...explanation },
})

test('issue 166: commitIndex of a follower goes back to that of a new leader', async (t) => {
  const property = { property: 'CommitIndexMonotonic' }
  t.like(await verdictOn('0.3.11-166'), diverges(22, { property }))
})

test('issue 167: nextIndex goes back to what the follower is known to have', async (t) => {
  const differences = [{ field: 'nextIndex', expected: '[s1 |-> 4, s3 |-> 4]' }]
  t.like(await verdictOn('0.3.11-167'), diverges(35, { reasons: [{ differences }] }))
})

test('issue 169: a leader commits an entry of an earlier term by counting', async (t) => {
  const conjuncts = [{ text: 'TermAt(i, N) = currentTerm[i]' }]
  const reasons = [{ action: 'AdvanceCommitIndex("s2", 1)', conjuncts }]
  t.like(await verdictOn('0.3.11-169'), diverges(16, { reasons }))
})

test('up to 0.3.15 a server forgets its term and its vote when it restarts', async (t) => {
  const differences = [{ field: 'currentTerm' }, { field: 'votedFor' }]
  t.like(await verdictOn('0.3.12-restart'), diverges(4, { reasons: [{ differences }] }))
})

test('an answer of an earlier term raises matchIndex, since answers tell no term', async (t) => {
  const differences = [{ field: 'matchIndex' }]
  t.like(await verdictOn('0.3.17-old-answer'), diverges(35, { reasons: [{ differences }] }))
})

test('a follower removes what it knows to be committed', async (t) => {
  const differences = [{ field: 'logTail' }, { field: 'commitIndex' }]
  t.like(await verdictOn('0.3.17-removed'), diverges(61, { reasons: [{ differences }] }))
})

test('a committed entry is lost, and Leader Completeness with it', async (t) => {
  // The header accepts that it forgets what it has acknowledged, so the check goes on behind that.
  const checked = await checkTrace(
    readFileSync('traces/peers/pysyncobj-0.3.17-lost.ndjson', 'utf8'),
  )
  t.is(checked.line, 112)
  t.regex(
    checked.explanation,
    /: breaks LeaderCompleteness at .*\n {2}s3 leads term 2 without the entry/,
  )
})

test('a follower commits what it has not compared when a piece of a snapshot arrives', async (t) => {
  const differences = [{ field: 'commitIndex', expected: '1' }]
  t.like(await verdictOn('0.3.17-not-compared'), diverges(56, { reasons: [{ differences }] }))
})

test('a snapshot that comes late takes back what is committed', async (t) => {
  const property = { property: 'CommitIndexMonotonic' }
  t.like(await verdictOn('0.3.17-taken-back'), diverges(56, { property }))
})

test('a crash empties a log that is being compacted', async (t) => {
  const reasons = [{ actions: ['Restart'], differences: [{ field: 'logTail' }] }]
  t.like(await verdictOn('0.3.17-crash'), diverges(32, { reasons }))
})

test('a leader takes a change of the membership before the last one is committed', async (t) => {
  const reasons = [{ action: 'RemoveServer("s3", "s2")' }]
  t.like(await verdictOn('0.3.17-changes-at-once'), diverges(14, { reasons }))
})

test('a server that applies a change makes it again, after a later one', async (t) => {
  const differences = [{ field: 'configuration' }]
  const reasons = [{ actions: ['ApplyEntry'], differences }]
  t.like(await verdictOn('0.3.17-changes-again'), diverges(37, { reasons }))
})

test('a snapshot brings a change of the membership that it does not cover', async (t) => {
  const differences = [{ field: 'configuration' }]
  t.like(await verdictOn('0.3.17-covers-too-much'), diverges(52, { reasons: [{ differences }] }))
})
