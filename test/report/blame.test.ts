/** Tests that a report names the cause of a failure, and that a similar bug is not excused. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { checkedRun } from './checkedRun.ts'

const read = (name: string): string => readFileSync(`test/check/cases/${name}/run.ndjson`, 'utf8')

/** Replaces text on one line of a trace. The header is line 1. */
const edit = (trace: string, number: number, from: string | RegExp, to: string): string => {
  const lines = trace.split('\n')
  const edited = lines.with(number - 1, lines[number - 1]?.replace(from, to) ?? '').join('\n')
  if (edited === trace) throw new Error(`line ${number} does not contain ${String(from)}`)
  return edited
}

const failureOf = async (trace: string): Promise<string> => {
  const { verdict, explanation } = await checkTrace(trace)
  if (verdict !== 'failed') throw new Error(`the verdict is ${verdict}, expected failed`)
  return explanation
}

test('a line that names no input hides entries only if its log grows without them', async (t) => {
  const statusOf = async (trace: string) =>
    (await checkedRun(trace)).safety.rules.LogMatching.status
  const trace = read('apply-line')
  t.like(await checkTrace(trace, { require: ['LogMatching'] }), { verdict: 'passed' })
  t.is(await statusOf(edit(trace, 11, '"action":"ApplyEntry",', '')), 'checked')
  t.is(await statusOf(edit(trace, 11, '"lastLogIndex":1', '"lastLogIndex":2')), 'partly checked')
  t.is(await statusOf(edit(trace, 1, ',"changes"', '')), 'partly checked')
})

test('a snapshot within another step needs neither lastApplied nor commitIndex', async (t) => {
  const trace = read('snapshot-without-last-applied')
  t.like(await checkTrace(trace), { verdict: 'passed' })
  t.like(await checkTrace(trace.replaceAll(/"commitIndex":\d,/g, '')), { verdict: 'passed' })
})

test('a snapshot of unapplied or uncommitted entries fails', async (t) => {
  const trace = read('snapshot-without-last-applied')
  for (const state of ['"commitIndex":1,"lastApplied":0', '"commitIndex":0'])
    t.regex(await failureOf(edit(trace, 7, '"commitIndex":1', state)), /snapshot-higher/)
})

test('a snapshot fails if a run that logs every change of lastApplied shows none', async (t) => {
  const trace = edit(
    read('snapshot-without-last-applied'),
    5,
    '"state":{',
    '"state":{"lastApplied":0,',
  )
  t.regex(await failureOf(trace), /snapshot-higher/)
  t.like(await checkTrace(edit(trace, 1, ',"changes"', '')), { verdict: 'passed' })
})

test('an unlogged heartbeat is reported as a missing send', async (t) => {
  const report = await failureOf(read('unlogged-heartbeat'))
  t.regex(
    report,
    /never-sent.*no earlier line of s1 sent.*closest one is on line 5.*Log every send/s,
  )
  t.notRegex(report, /expected|--accept/)
})

test('a field that is lost in transit is named, although the message fits its sender', async (t) => {
  const trace = read('unlogged-heartbeat').split('\n').slice(0, 7).join('\n')
  const lost = edit(trace, 7, /"(matchIndex|commitIndex|lastApplied)":1/g, '"$1":0')
  t.regex(await failureOf(lost), /line 6.*serialization of matchIndex, which/s)
})

test('a message that does not fit its sender is reported by its fields', async (t) => {
  const report = await failureOf(
    edit(read('unlogged-heartbeat'), 8, '"leaderCommit":1', '"leaderCommit":2'),
  )
  t.regex(report, /leaderCommit-higher/)
  t.notRegex(report, /logging mistake/)
})

test('a leader without a majority is reported by its votes, and not by its no-op', async (t) => {
  const report = await failureOf(read('early-leader'))
  t.regex(
    report,
    /s1 became leader with votes from \{s1\}, which is not a majority of \{s1, s2\}\./,
  )
  t.notRegex(report, /only appends|"initial"/)
})

test('a candidate with an unexpected entry is reported by that entry', async (t) => {
  const trace = edit(read('early-leader'), 2, '"Leader"', '"Candidate"')
  t.regex(await failureOf(trace), /s1 has entry 1 .*"initial"/s)
})

test('a lastLogTerm of 0 after a snapshot fails without a claim of damage', async (t) => {
  const trace = read('last-term-zero')
  const restart = '{"server":"s1","action":"Restart","state":{"lastLogIndex":1,"lastLogTerm":0}}\n'
  const corrected = edit(trace, 12, '"lastLogTerm":0', '"lastLogTerm":1')
  const onLeader = edit(trace, 12, /"s1"(.*)"Follower"/, '"s2"$1"Leader"')
  for (const variant of [trace, corrected + restart, onLeader]) {
    const report = await failureOf(variant)
    t.regex(report, /^.*\n {2}A compacted log's last term is that of its snapshot/)
    t.notRegex(report, /damage|different entries/)
  }
})

test('a snapshot that agrees with a wrong lastLogTerm is damage', async (t) => {
  const trace = edit(read('last-term-zero'), 12, /(Log|Included)Term":\d/g, '$1Term":2')
  t.regex(await failureOf(trace), /damage has been done/)
})

test('a snapshot with a wrong term is not blamed on a correct lastLogTerm', async (t) => {
  const trace = edit(read('last-term-zero'), 12, '"lastLogTerm":0', '"lastLogTerm":1')
  for (const term of [0, 2]) {
    const report = await failureOf(edit(trace, 12, 'IncludedTerm":1', `IncludedTerm":${term}`))
    t.regex(report, /damage has been done/)
    t.notRegex(report, /Use lastIncludedTerm/)
  }
})

test('a pre-vote in the current term gets the advice to add one', async (t) => {
  const trace = read('pre-vote-current-term')
  for (const variant of [trace, trace.replaceAll(/,"sent":.*\]/g, '')]) {
    const report = await failureOf(variant)
    t.regex(report, /add one to the logged term of each PreVoteRequest/)
    t.notRegex(report, /wrong variables|--accept/)
  }
})

test('a pre-vote that raises or skips a term gets no such advice', async (t) => {
  const trace = read('pre-vote-current-term')
  const raises = edit(trace, 2, /"(currentTerm|term)":0/g, '"$1":1')
  const skips = edit(trace, 2, '"term":0', '"term":2')
  for (const variant of [raises, skips]) t.notRegex(await failureOf(variant), /add one/)
})
