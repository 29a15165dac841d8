/** Checks the saved traces of three public issues. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { checkedRunOf, failuresOf, findingsOf } from './TestTraces.ts'

const findingsIn = async (name: string) => {
  const run = await checkedRunOf(readFileSync(`traces/libraries/pysyncobj-${name}.ndjson`, 'utf8'))
  return { failures: failuresOf(run), violations: findingsOf(run).violations }
}

test('bakwc/PySyncObj#166: a follower lowers its commitIndex to that of a new leader', async (t) => {
  const { failures, violations } = await findingsIn('0.3.11-166')
  t.deepEqual(failures, ['HandleAppendEntriesRequest.commitIndex-lower at 22'])
  t.deepEqual(violations, [])
})

test('bakwc/PySyncObj#167: a leader lowers nextIndex to an entry that the follower already has', async (t) => {
  const { failures, violations } = await findingsIn('0.3.11-167')
  t.deepEqual(failures, ['next-index-too-low at 35'])
  t.deepEqual(violations, [])
})

test('bakwc/PySyncObj#169: a leader commits an entry from an earlier term by counting replicas', async (t) => {
  const { failures, violations } = await findingsIn('0.3.11-169')
  t.deepEqual(failures, ['AdvanceCommitIndex.disabled-by-currentTerm at 16'])
  t.deepEqual(violations, ['CommitOwnTerm at 16'])
})
