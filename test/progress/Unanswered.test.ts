/** Each trace is a model's reconstruction of a bug in a small Raft, and not a run of the cited system. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../src/cli/program.ts'
import { createProgressTracker } from '../../src/progress/ProgressTracker.ts'
import { showProgressResult } from '../../src/report/Progress.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { memoryIo } from '../cli/memoryIo.ts'

const textOf = (name: string): string => readFileSync(`test/progress/${name}.ndjson`, 'utf8')

/** Hoverbear/old-raft-rs#115: s1 is deposed, and never answers the command v2. */
const DEPOSED = 'client-never-answered'
/** tikv/tikv#4764: the follower s2 loses the read r2. */
const LOST_READ = 'follower-read-lost'

type Edit = (lines: readonly TraceLine[]) => readonly TraceLine[]

const resultOf = (name: string, edit: Edit, fields: Partial<TraceHeader> = {}) => {
  const [header, ...lines] = textOf(name)
    .trim()
    .split('\n')
    .map((text): unknown => JSON.parse(text))
  const tracker = createProgressTracker({ ...(header as TraceHeader), ...fields })
  for (const [k, line] of edit(lines as TraceLine[]).entries())
    tracker.add(line, { file: 'run', line: k + 2 })
  return tracker.result()
}

const followedBy =
  (...more: readonly TraceLine[]): Edit =>
  (lines) => [...lines, ...more]

for (const [name, message] of [
  [
    DEPOSED,
    /run.ndjson:30: warning: s1 does not answer the command "v2"\n.*Leader s2 has a quorum, and s1 kept up/,
  ],
  [LOST_READ, /run.ndjson:30: warning: s2 does not answer the read "r2"/],
] as const)
  test(`progress reports ${name}`, async (t) => {
    const { io, stdout } = memoryIo({ 'run.ndjson': textOf(name) })
    t.is(await main(['progress', 'run.ndjson'], io), 1)
    t.regex(stdout(), message)
  })

test('any answer or a restart ends the wait', (t) => {
  const endings: readonly (readonly [string, TraceLine])[] = [
    [DEPOSED, { server: 's1', results: { unknown: ['v2'] } }],
    [DEPOSED, { server: 's1', results: { failed: ['v2'] } }],
    [DEPOSED, { server: 's1', results: { succeeded: [{ command: 'v2', value: 1 }] } }],
    [DEPOSED, { server: 's1', action: 'Restart' }],
    [LOST_READ, { server: 's2', reads: { refused: ['r2'] } }],
    [LOST_READ, { server: 's2', reads: { served: [{ id: 'r2', value: 1 }] } }],
  ]
  for (const [name, line] of endings)
    t.is(resultOf(name, followedBy(line)).progress, 'no stall found')
})

test("another server's answer does not, and neither does one answer for two arrivals", (t) => {
  const answer = { server: 's1', results: { unknown: ['v2'] } }
  t.is(resultOf(DEPOSED, followedBy({ ...answer, server: 's2' })).progress, 'stuck')
  const twice: Edit = (lines) => [{ server: 's1', results: { arrived: ['v2'] } }, ...lines, answer]
  t.is(resultOf(DEPOSED, twice).progress, 'stuck')
})

test('a request may wait if the header does not declare outcomes, or if it is recent', (t) => {
  t.is(resultOf(DEPOSED, followedBy(), { complete: ['changes'] }).progress, 'no stall found')
  t.deepEqual(resultOf(DEPOSED, followedBy(), { mayLoseLines: true }).warnings, [])
  t.is(resultOf(LOST_READ, (lines) => lines.slice(0, 80)).progress, 'no stall found')
})

test('a server that has not applied its log is not blamed, but a long wait is inconclusive', (t) => {
  const result = resultOf(LOST_READ, (lines) =>
    [...lines, ...lines.slice(60), ...lines.slice(60)].map((line) =>
      line.server === 's2' ? { ...line, state: { ...line.state, lastApplied: 1 } } : line,
    ),
  )
  t.like(result, { progress: 'inconclusive', gaps: ['unanswered'] })
  t.regex(showProgressResult('run', result).join('\n'), /A request has waited for a long time/)
})

test('a follower is not blamed while its leader has no quorum', (t) => {
  const servers = ['s1', 's2', 's3', 's4', 's5', 's6', 's7']
  t.deepEqual(resultOf(LOST_READ, followedBy(), { servers }).warnings, [])
})
