import { readFileSync } from 'node:fs'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import { createSpecCache, fullRaft } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { DIFFERENT_STATES } from '../../../src/conform/Comparison.ts'
import { replayTrace } from '../../../src/conform/replay/replayTrace.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import { AdvanceCommitIndex } from '../../../src/raft/Commitment.ts'
import { HandleInstallSnapshotRequest } from '../../../src/raft/Compaction.ts'
import { HandleRequestVoteRequest } from '../../../src/raft/LeaderElection.ts'
import { termAt } from '../../../src/raft/Log.ts'
import { type Step, taken } from '../../../src/raft/Rule.ts'
import { showReplay } from '../../../src/report/Replays.ts'
import { TlaError } from '../../../src/tla/Embedding.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'

const specFor = createSpecCache(await raftSpecification(fullRaft))

const replay = (name: string, rules: Rules, specOf = specFor) => {
  const [header, ...lines] = readFileSync(`traces/golden/${name}.ndjson`, 'utf8')
    .trimEnd()
    .split('\n')
    .map((text): unknown => JSON.parse(text))
  const numbered = lines.map((line, k) => ({ number: k + 2, line: line as TraceLine }))
  const result = replayTrace(header as TraceHeader, numbered, { specFor: specOf, rules })
  if (E.isLeft(result)) throw new Error(result.left.message)
  return { ...result.right, isAtLastLine: result.right.steps.length === lines.length }
}

/** Replays a trace that ends by installing a snapshot, on a core whose handler has a bug. */
const replayWith = (bug: (step: Step) => Step) =>
  replay('compaction/snapshot-installed', {
    HandleInstallSnapshotRequest: (...args) => O.map(bug)(HandleInstallSnapshotRequest(...args)),
  })

test('a core that would commit an entry of an earlier term fails the trace of Figure 8', (t) => {
  const result = replay('safety/figure-8', {
    AdvanceCommitIndex: (constants, s, { N }) => {
      const currentTerm = N <= s.log.length && N > s.commitIndex ? termAt(s.log, N) : s.currentTerm
      return AdvanceCommitIndex(constants, { ...s, currentTerm }, { N })
    },
  })
  t.true(result.isAtLastLine)
  const report = showReplay({ file: 'run', ...result }, { files: new Map(), verbose: false })
  t.regex(
    report.join('\n'),
    /^> after that line, AdvanceCommitIndex[^]*TermAt\(i, N\) = currentTerm/m,
  )
})

test('the bug that the README suggests fails at the line that installs the snapshot', (t) => {
  const passage = 'commitIndex: lastIncludedIndex'
  t.true(readFileSync('README.md', 'utf8').includes(passage))
  t.is(readFileSync('src/raft/Compaction.ts', 'utf8').split(passage).length, 2)
  t.like(
    replayWith((step) => ({ ...step, server: { ...step.server, commitIndex: 0 } })),
    {
      isAtLastLine: true,
      mismatch: { what: DIFFERENT_STATES, field: { path: 'commitIndex', spec: '1', core: '0' } },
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

test('an action that only the specification enables is a mismatch', (t) => {
  const { mismatch } = replay('replication/commit', { AdvanceCommitIndex: () => O.none })
  t.is(mismatch?.what, 'the action is enabled in the specification but not in the core')
})

test('an error in the specification is not reported as a disabled action', (t) => {
  const { mismatch } = replay('elections/first-leader', {}, (header) => ({
    ...specFor(header),
    action: () => {
      throw new TlaError({ code: 'TLA403', message: 'out of range' })
    },
  }))
  t.regex(mismatch?.what ?? '', /^the specification fails to evaluate \w+ \(out of range\)$/)
})

test('a handler that accepts a later term is found, although the trace adopts the term first', (t) => {
  const { mismatch } = replay('elections/first-leader', {
    HandleRequestVoteRequest: (constants, s, { m }) =>
      m.term > s.currentTerm ? taken(s, []) : HandleRequestVoteRequest(constants, s, { m }),
  })
  t.like(mismatch, { action: { action: 'HandleRequestVoteRequest' } })
})

test('every server is searched for extra actions, even before it has a line', (t) => {
  for (const id of ['s1', 's2', 's3']) {
    const { steps, mismatch } = replay('elections/first-leader', {
      StepDown: (_constants, s) => (s.id === id ? taken(s, []) : O.none),
    })
    t.like([steps.length, mismatch], [1, { action: { action: 'StepDown', i: id } }])
  }
})
