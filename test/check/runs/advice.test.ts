/** A report points at the cause of a failure or a gap, and its advice fits the header. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

const read = (name: string) => readFileSync(`test/check/cases/${name}.ndjson`, 'utf8')
const reportOn = async (trace: string) => (await checkTrace(trace)).explanation
const gapsIn = async (trace: string) => (await checkedRunOf(trace)).safety.gaps.join('\n')

test('a gap asks for "changes" only if the header does not declare it', async (t) => {
  const trace = read('gap-asks-for-declared-changes/run')
  const gaps = await gapsIn(trace)
  t.regex(gaps, /state\.snapshot is not logged/)
  t.notRegex(gaps, /"changes"|logTail/)
  t.regex(await gapsIn(trace.replace(',"changes"', '')), /"complete":\["changes"\]/)
})

test('a whole log whose first index is unknown is blamed on the missing snapshot', async (t) => {
  const state = { log: [{ term: 1 }, { term: 1 }] }
  const restart = JSON.stringify({ server: 's1', action: 'Restart', state })
  const trace = `${read('gap-asks-for-declared-changes/run')}${restart}\n`
  const gaps = await gapsIn(trace)
  t.regex(gaps, /state\.snapshot is not logged/)
  t.notRegex(gaps, /logTail|lastLogIndex/)
})

test('a logTail that skips an entry is not blamed on a declared "changes"', async (t) => {
  const trace = read('gap-asks-for-declared-changes/run')
    .replace('"Compaction"', '')
    .replace('"lastLogIndex":2', '"lastLogIndex":3')
    .replace('"from":2', '"from":3')
  const report = await reportOn(trace)
  t.regex(report, /do not show the entry before state\.logTail/)
  t.notRegex(report, /"changes"/)
})

test('AsynchronousStorage is suggested although an initial state has no durableIndex', async (t) => {
  const { verdict, explanation } = await checkTrace(read('storage-hint-lost-with-initial/initial'))
  t.is(verdict, 'failed')
  t.regex(explanation, /may use AsynchronousStorage/)
})

test('LeaseRead is suggested although an initial leader has no read variables', async (t) => {
  const follower = { currentTerm: 1, votedFor: 's1', role: 'Follower' }
  const s1 = {
    ...follower,
    role: 'Leader',
    nextIndex: { s2: 1, s3: 1 },
    matchIndex: { s2: 0, s3: 0 },
  }
  const initial = { s1, s2: follower, s3: follower }
  const request = { type: 'RequestVoteRequest', source: 's3', term: 2 }
  const run = await checkedRunOf([
    { format: 'raft-trace', version: 1, servers: Object.keys(initial), options: [], initial },
    { server: 's2', action: 'Restart' },
    { server: 's3', action: 'Timeout' },
    { server: 's2', message: request, state: { currentTerm: 1 }, sent: [] },
  ])
  t.is(run.undeclaredOption, 'LeaseRead')
})

test('a snapshot with a wrong term is compared with the same chunks', async (t) => {
  const trace = read('snapshot-blames-done/run')
  for (const done of ['"done":true', '"done":false'])
    t.deepEqual(failuresOf(await checkedRunOf(trace.replace('"done":true', done))), [
      'InstallSnapshotRequest.lastIncludedTerm-lower at 27',
    ])
})

/** Adds a configuration to the state on the line that removes a server. */
const withState = (trace: string, configuration: string): string =>
  trace.replace('"RemoveServer","state":{', `$&"configuration":${configuration},`)

test('a removed voter may stay as a learner that only the state lists', async (t) => {
  const trace = withState(
    read('removal-without-learners/run'),
    '{"voters":["s1","s2"],"learners":["s3"]}',
  )
  t.like(await checkTrace(trace, { accept: ['message-ignored'] }), { verdict: 'passed' })
})

test('a trace without "learners" may remove a learner that was once a voter', async (t) => {
  const voters = { voters: ['s1', 's2'] }
  const state = { lastLogIndex: 3, lastLogTerm: 1, configuration: voters }
  const removal = { server: 's1', action: 'RemoveLearner', args: { j: 's3' }, state, sent: [] }
  const trace = `${read('removal-without-learners/run')}${JSON.stringify(removal)}\n`
  t.like(await checkTrace(trace, { accept: ['message-ignored'] }), { verdict: 'passed' })
})

test('the advice for a removal that shows no configuration names "learners"', async (t) => {
  const trace = read('removal-without-learners/run').replaceAll(
    ',"configuration":{"voters":["s1","s2"]}',
    '',
  )
  const { verdict, explanation } = await checkTrace(trace)
  t.is(verdict, 'inconclusive')
  t.regex(explanation, /include "learners"/)
})

test('a removal gets the same verdict with and without an empty "learners"', async (t) => {
  const short = read('removal-without-learners/run')
  const full = short.replaceAll('"voters":', '"learners":[],"voters":')
  const onlyInState = withState(short, '{"voters":["s1","s2"]}').replaceAll(
    '{"term":1,"configuration":{"voters":["s1","s2"]}}',
    '{"term":1}',
  )
  for (const trace of [short, full, onlyInState]) {
    t.like(await checkTrace(trace), { verdict: 'failed' })
    t.like(await checkTrace(trace, { accept: ['message-ignored'] }), { verdict: 'passed' })
  }
})
