/** Tests the reader on recorded etcd logs in which events are added, renamed or damaged. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { checkedRunOf, findingsOf } from '../../check/TestTraces.ts'
import { isFullRun, sweep } from '../../Sweep.ts'

const linesOf = (path: string): readonly string[] =>
  readFileSync(path, 'utf8').trimEnd().split('\n')

const log = linesOf('traces/libraries/etcd-3.7.0-trace-log.ndjson')

const UNKNOWN = '{"tag":"trace","event":{"name":"ReduceNextIndex","nid":"1"}}'

const renamed = (lines: readonly string[], k: number): readonly string[] =>
  lines.with(k, (lines[k] ?? '').replace('"name":"', '"name":"Fork'))

test('unknown events are skipped with a note, and no rule is then fully checked', async (t) => {
  const text = log.flatMap((line) => [line, UNKNOWN]).join('\n')
  const { verdict, explanation } = await checkTrace(text)
  t.is(verdict, 'passed')
  t.regex(explanation, /Skipped 240 unknown events, starting with "ReduceNextIndex" at trace:2\./)
  const checkedRules = async (trace: string) =>
    Object.values((await checkedRunOf(trace, { safetyOnly: true })).safety.rules).filter(
      ({ status }) => status === 'checked',
    ).length
  t.not(await checkedRules(log.join('\n')), 0)
  t.is(await checkedRules(text), 0)
})

test('a correct run does not fail if any one kind of step has an unknown name', async (t) => {
  const names = log.map((line) => /"name":"(\w+)"/.exec(line)?.[1])
  const verdicts = new Set<string>()
  for (const name of sweep(new Set(names), 3)) {
    const { verdict, explanation } = await checkTrace(
      renamed(log, names.lastIndexOf(name)).join('\n'),
    )
    t.not(verdict, 'failed', explanation)
    verdicts.add(verdict)
  }
  if (isFullRun) t.true(verdicts.has('inconclusive'))
})

test('an unknown event in one file can explain a line of another file', async (t) => {
  const lines = renamed(
    log,
    log.findIndex((line) => line.includes('"SendRequestVoteRequest"')),
  )
  const files = Object.fromEntries(
    ['4', '3', '2', '1'].map((id) => [
      id,
      lines.filter((line) => /"nid":"(\d)"/.exec(line)?.[1] === id).join('\n'),
    ]),
  )
  const { verdict, explanation } = await checkTrace(files)
  t.is(verdict, 'inconclusive', explanation)
  t.regex(explanation, /a skipped event may explain this line/)
})

test('an unknown event may be a restart, but may not be part of the bootstrap', async (t) => {
  const restarts = linesOf('test/trace/etcd/etcd-restart-before-apply.ndjson')
  const k = restarts.findLastIndex((line) => line.includes('"InitState"'))
  t.like(await checkTrace(renamed(restarts, k).join('\n'), { safetyOnly: true }), {
    verdict: 'passed',
  })
  t.regex((await checkTrace(renamed(log, 4).join('\n'))).explanation, /an incomplete bootstrap/)
})

test('a known event with an unknown type of message is skipped', async (t) => {
  const preVote = log.find((line) => line.includes('"MsgVote"'))?.replace('MsgVote', 'MsgPreVote')
  const { verdict, explanation } = await checkTrace([...log, preVote].join('\n'))
  t.is(verdict, 'passed')
  t.regex(
    explanation,
    /Skipped 1 unknown event, starting with "SendRequestVoteRequest \(MsgPreVote\)"/,
  )
})

test('a deviation before the first unknown event is still reported', async (t) => {
  const k =
    log.findIndex((line, at) => at > 120 && line.includes('"SendAppendEntriesResponse"')) + 1
  const longer = log.with(k, (log[k] ?? '').replace(/"log":(\d+)/, '"log":1$1'))
  const after = await checkedRunOf([...longer, UNKNOWN].join('\n'))
  t.deepEqual(findingsOf(after), findingsOf(await checkedRunOf(longer.join('\n'))))
  t.is(after.verdict, 'failed')
  const before = await checkedRunOf(longer.toSpliced(k, 0, UNKNOWN).join('\n'))
  t.deepEqual(
    [before.conformance?.conformance, findingsOf(before).unexplained],
    ['inconclusive', []],
  )
})

test('a log with only unknown events is bad input', async (t) => {
  t.like(await checkTrace(UNKNOWN), { verdict: 'unusable', line: 1 })
})

const snapshots = linesOf('test/trace/etcd/etcd-snapshot.ndjson')
const sendsSnapshot = snapshots.findIndex((line) => line.includes('"MsgSnap"'))

const SNAPSHOT_DAMAGE: Readonly<Record<string, readonly [string | RegExp, string]>> = {
  'covers no entry': ['"entries":27', '"entries":0'],
  'has its last index in another field': ['"index":0', '"index":27'],
  'belongs to an unknown event': ['SendAppendEntriesRequest', 'SendChunk'],
  'has another type': [/SendAppendEntriesRequest(.*)MsgSnap/, 'SendSnapshot$1MsgApp'],
  'is missing': [/SendAppendEntriesRequest(.*)"msg"/, 'SendSnapshot$1"other"'],
}

for (const [title, [from, to]] of Object.entries(SNAPSHOT_DAMAGE))
  test(`a snapshot message that ${title} is bad input`, async (t) => {
    const damaged = snapshots.with(
      sendsSnapshot,
      (snapshots[sendsSnapshot] ?? '').replace(from, to),
    )
    const { verdict, line, explanation } = await checkTrace(damaged.join('\n'))
    t.deepEqual([verdict, line], ['unusable', sendsSnapshot + 1])
    t.regex(explanation, /the snapshot message .* cannot be interpreted/)
  })

for (const start of ['Fork', 'InitState'])
  test(`the events after ${start} are checked if the server does not finish a restart`, async (t) => {
    const on3 = (name: string, term: number, role: string): string => {
      const state = { term, vote: '3', commit: 5 }
      const event = { name, nid: '3', state, role, log: 6, conf: [['1', '2', '3'], []] }
      return JSON.stringify({ tag: 'trace', event })
    }
    const usurper = [
      ...[start, 'ApplyConfChange'].map((name) => on3(name, 0, 'StateFollower')),
      ...['BecomeLeader', 'Replicate', 'Ready'].map((name) => on3(name, 2, 'StateLeader')),
    ]
    const { explanation } = await checkTrace([...log, ...usurper].join('\n'), { safetyOnly: true })
    t.regex(explanation, /violates ElectionSafety/)
  })

test('an index that has wrapped around is a deviation', async (t) => {
  const k = log.findIndex((line) => /"SendAppendEntriesRequest".*"MsgApp"/.test(line))
  const wrapped = log.with(k, (log[k] ?? '').replace(/"index":\d+/, '"index":18446744073709551615'))
  t.regex(
    findingsOf(await checkedRunOf(wrapped.join('\n'))).unexplained.join(),
    /prevLogIndex-lower/,
  )
})
