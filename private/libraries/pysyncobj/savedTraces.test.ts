/** Bugs in released versions of PySyncObj, in saved traces. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { checkedRunOf, failuresOf, findingsOf } from '../../../test/check/TestTraces.ts'

const findingsIn = async (name: string) => {
  const run = await checkedRunOf(readFileSync(`private/traces/pysyncobj-${name}.ndjson`, 'utf8'))
  return { failures: failuresOf(run), violations: findingsOf(run).violations }
}

test('PySyncObj through 0.3.15 loses currentTerm and votedFor on restart', async (t) => {
  const { failures, violations } = await findingsIn('0.3.12-restart')
  t.deepEqual(failures, ['Restart.currentTerm-lower at 4'])
  t.deepEqual(violations, ['TermMonotonicity at 4'])
})

test('a PySyncObj leader raises matchIndex on a stale response, because responses carry no term', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-stale-response')
  t.deepEqual(failures, ['HandleAppendEntriesResponse.matchIndex-higher at 35'])
  t.deepEqual(violations, [])
})

test('a PySyncObj follower removes entries that it knows are committed', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-removed')
  t.deepEqual(failures, [
    'HandleAppendEntriesRequest.log-shorter at 61',
    'HandleAppendEntriesRequest.commitIndex-lower at 61',
  ])
  t.deepEqual(violations, ['AcknowledgedEntriesKept at 61'])
})

test('PySyncObj loses a committed entry, which violates Leader Completeness', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-lost')
  t.deepEqual(failures, ['HandleAppendEntriesRequest.log-shorter at 106'])
  t.deepEqual(violations, ['LeaderCompleteness at 112', 'AcknowledgedEntriesKept at 106'])
})

test('a PySyncObj follower commits unverified entries when it receives a snapshot chunk', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-chunk-commits')
  t.deepEqual(failures, ['HandleAppendEntriesRequest.commitIndex-higher at 56'])
  t.deepEqual(violations, ['StateMachineSafety at 56'])
})

test('a delayed snapshot lowers the commitIndex of a PySyncObj follower', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-stale-snapshot')
  t.deepEqual(failures, [
    'HandleAppendEntriesRequest.log-shorter at 56',
    'HandleAppendEntriesRequest.commitIndex-lower at 56',
  ])
  t.deepEqual(violations, ['AcknowledgedEntriesKept at 56'])
})

test('a crash during compaction empties the log of a PySyncObj server', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-crash')
  t.deepEqual(failures, ['Restart.log-shorter at 32'])
  t.deepEqual(violations, ['AcknowledgedEntriesKept at 32'])
})

test('a PySyncObj leader starts a membership change before the previous one is committed', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-concurrent-changes')
  t.deepEqual(failures, ['RemoveServer.disabled-by-commitIndex at 14'])
  t.deepEqual(violations, ['OneChangeAtATime at 14'])
})

test('a PySyncObj server reverts to an older configuration when it applies that entry', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-change-reapplied')
  t.deepEqual(failures, ['ApplyEntry.configuration-different at 37'])
  t.deepEqual(violations, [])
})

test('a PySyncObj snapshot includes a membership change from beyond its last index', async (t) => {
  const { failures, violations } = await findingsIn('0.3.17-snapshot-membership')
  t.deepEqual(failures, ['HandleAppendEntriesRequest.configuration-different at 52'])
  t.deepEqual(violations, [])
})
