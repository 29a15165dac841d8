import { readFileSync } from 'node:fs'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import { replayTrace } from '../../../src/conform/replay/replayTrace.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { HandleInstallSnapshotRequest } from '../../../src/raft/Compaction.ts'
import type { Step } from '../../../src/raft/Rule.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'

const [header, ...lines] = readFileSync(
  'traces/golden/compaction/snapshot-installed.ndjson',
  'utf8',
)
  .trimEnd()
  .split('\n')
  .map((text): unknown => JSON.parse(text))

/** Replays the trace, which ends by installing a snapshot, on a core whose handler has a bug. */
const replayWith = (bug: (step: Step) => Step) => {
  const rules: Rules = {
    HandleInstallSnapshotRequest: (...args) => O.map(bug)(HandleInstallSnapshotRequest(...args)),
  }
  const numbered = lines.map((line, k) => ({ number: k + 2, line: line as TraceLine }))
  const replay = replayTrace(header as TraceHeader, numbered, rules)
  if (E.isLeft(replay)) throw new Error(replay.left.message)
  return { step: replay.right.steps.at(-1), mismatch: replay.right.mismatch }
}

test('the bug that the README suggests fails at the line that installs the snapshot', (t) => {
  const passage = 'commitIndex: lastIncludedIndex'
  t.true(readFileSync('README.md', 'utf8').includes(passage))
  t.is(readFileSync('src/raft/Compaction.ts', 'utf8').split(passage).length, 2)
  t.like(
    replayWith((step) => ({ ...step, server: { ...step.server, commitIndex: 0 } })),
    {
      step: { line: lines.length + 1, label: { action: 'HandleInstallSnapshotRequest' } },
      mismatch: { field: { path: 'commitIndex', spec: '1', core: '0' } },
    },
  )
})

test('a wrong state machine shows in the digest', (t) => {
  const machine = { state: 'other', sessions: [] }
  const { mismatch } = replayWith((step) => ({ ...step, server: { ...step.server, machine } }))
  t.is(mismatch?.field?.path, 'digest')
})

test('a rule that matches the trace, but responds before it persists, is a mismatch', (t) => {
  const { mismatch } = replayWith((step) => ({ ...step, effects: step.effects.toReversed() }))
  t.is(mismatch?.what, 'the rule sends a message before it persists its state')
})

test('a rule that throws is a mismatch', (t) => {
  const { mismatch } = replayWith(() => {
    throw new Error('out of range')
  })
  t.is(mismatch?.what, 'the core threw an error: out of range')
})
