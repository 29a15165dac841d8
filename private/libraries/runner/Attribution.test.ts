import { readFileSync } from 'node:fs'
import test from 'ava'
import { type RunResult, uncheckedRun } from '../../../src/fuzz/AdapterRun.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkedRunOf } from '../../../test/check/TestTraces.ts'
import { dqlite } from '../dqlite/Library.ts'
import { hashicorp } from '../hashicorp/Library.ts'
import { openraft } from '../openraft/Library.ts'
import { sofaJraft } from '../sofa-jraft/Library.ts'
import { attributedFailure, attributedTraceFailure } from './Attribution.ts'
import type { Library, LibraryBug } from './Library.ts'
import { forgetsVote } from './ToyLibrary.ts'

const specFor = createSpecCache(await raftSpecification())

const readTrace = (file: string) =>
  readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line): unknown => JSON.parse(line)) as [TraceHeader, ...TraceLine[]]

/** Returns the name under which a search would count a deviation at a line of a saved trace. */
const attribute = (library: Library, trace: string, name: string, line: number) =>
  attributedTraceFailure(library, {
    file: `private/traces/${library.id}-${library.version}-${trace}.ndjson`,
    deviations: [{ name, kind: 'unexplained', accepted: false, first: { line } }],
    violations: [],
  })

test('a read counts as a bug of SOFAJRaft only during a membership change', (t) => {
  const name = 'ServeRead.disabled'
  t.is(attribute(sofaJraft, 'joint-read', name, 213), name)
  t.is(attribute(sofaJraft, 'joint-read', name, 50), `other-cause-of-${name}`)
})

test('a restart counts as a bug of openraft only if it interrupted the installation of a snapshot', (t) => {
  const name = 'Restart.snapshot-higher'
  t.is(attribute(openraft, 'early-purge', name, 238), name)
  t.is(attribute(openraft, 'early-purge', name, 50), `other-cause-of-${name}`)
})

test('a new term counts as the heartbeat race of hashicorp/raft only if it is lower', (t) => {
  const name = 'UpdateTerm.disabled-by-currentTerm'
  t.is(attribute(hashicorp, 'term-lowered', name, 212), name)
  t.is(attribute(hashicorp, 'term-lowered', name, 211), `other-cause-of-${name}`)
})

test('an unusual campaign of dqlite is accepted only if it retries a transfer', (t) => {
  const name = 'campaigned-without-cause'
  const isAcceptedAt = (line: number) =>
    attribute(dqlite, 'transfer-flag-kept', name, line) === undefined
  // Line 9 begins an ordinary pre-vote, and line 17 the first election of the transfer.
  t.deepEqual([9, 17, 21].map(isAcceptedAt), [false, false, true])
})

test('a harmless failure needs its condition, and hides neither a bug nor a safety violation', (t) => {
  const library: Library = {
    ...sofaJraft,
    acceptedIf: { 'BecomeLeader.disabled': (lines) => lines.length < 100 },
  }
  const nameOf = (line: number, later: readonly string[], rules: readonly string[] = []) =>
    attributedTraceFailure(library, {
      file: 'private/traces/sofa-jraft-1.4.1-joint-read.ndjson',
      deviations: ['BecomeLeader.disabled', ...later].map((name, k) => ({
        name,
        kind: 'unexplained',
        accepted: false,
        first: { line: k === 0 ? line : 213 },
      })),
      violations: rules.map((rule) => ({ rule, waived: false, witness: [{ line: 213 }] })),
    })
  t.is(nameOf(50, ['Restart.log-different']), 'harmless-BecomeLeader.disabled')
  t.is(nameOf(150, []), 'other-cause-of-BecomeLeader.disabled')
  t.is(nameOf(50, ['Restart.log-different', 'ServeRead.disabled']), 'ServeRead.disabled')
  t.is(nameOf(50, [], ['ElectionSafety']), 'ElectionSafety')
})

test('a harmless suspicious deviation hides no later failure', (t) => {
  const deviations = ['message-unusual', 'Restart.log-different'].map((name) => ({
    name,
    kind: 'suspicious',
    accepted: false,
    first: { line: 50 },
  }))
  const file = 'private/traces/sofa-jraft-1.4.1-joint-read.ndjson'
  const nameIf = (isHarmless: boolean) =>
    attributedTraceFailure(
      { ...sofaJraft, acceptedIf: { 'message-unusual': () => isHarmless } },
      { file, deviations, violations: [] },
    )
  t.is(nameIf(true), 'Restart.log-different')
  t.is(nameIf(false), 'other-cause-of-message-unusual')
})

const bugWith = (pattern: RegExp, condition: (run: RunResult) => boolean): LibraryBug => ({
  ...forgetsVote,
  pattern,
  condition,
})

test('a failure with the name of a known bug is unexplained unless it meets the condition', (t) => {
  const library = { ...sofaJraft, bugs: [bugWith(/^crash$/, ({ scheduled }) => scheduled === 1)] }
  const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
  const failure = { kind: 'crash', message: '', stderr: '' } as const
  const nameAfter = (scheduled: number) =>
    attributedFailure(
      library,
      { header, lines: [], scheduled, hasRecovered: false, tolerated: [], failure },
      specFor(header),
    )
  t.is(nameAfter(1), 'crash')
  t.is(nameAfter(2), 'other-cause-of-crash')
})

test('a run of an adapter fails at any occurrence of an accepted name that misses its condition', async (t) => {
  const name = 'acknowledged-beyond-request'
  const [header, ...once] = readTrace('traces/deviations/ack-beyond-request.ndjson')
  const lines = [...once, ...once.slice(-1), ...once.slice(-1)]
  const { safety, conformance } = await checkedRunOf([header, ...lines])
  const results = { safety, ...(conformance && { conformance }) }
  const nameUpTo = (limit: number) =>
    attributedFailure(
      {
        ...sofaJraft,
        acceptedIf: { [name]: ({ length }) => length <= limit },
        bugs: [bugWith(/^acknowledged/, (run) => run.lines.length === once.length + 1)],
      },
      { header, lines, scheduled: lines.length, hasRecovered: true, tolerated: [], results },
      specFor(header),
    )
  t.is(nameUpTo(lines.length), undefined)
  t.is(nameUpTo(once.length), name)
  t.is(nameUpTo(0), `other-cause-of-${name}`)
})

test('a missing entry counts as a bug of dqlite only if its acknowledgment was false', async (t) => {
  const name = 'AcknowledgedEntriesKept'
  const [header, ...lines] = readTrace('private/traces/dqlite-0.15.0-own-end-acknowledged.ndjson')
  const { safety } = await checkedRunOf([header, ...lines])
  const run: RunResult = {
    ...uncheckedRun(header, lines, { kind: 'checked', names: [name] }),
    results: { safety },
  }
  t.is(attributedFailure(dqlite, run, specFor(header)), name)
  const withEntries = lines.map((line) =>
    line.message?.entries === undefined
      ? line
      : { ...line, message: { ...line.message, entries: [{ term: 1 }] } },
  )
  t.is(
    attributedFailure(dqlite, { ...run, lines: withEntries }, specFor(header)),
    `other-cause-of-${name}`,
  )
})

/** Returns the name for a run of dqlite in which one server takes these steps, and then fails. */
const dqliteName = (name: string, ...steps: readonly Omit<TraceLine, 'server'>[]) => {
  const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
  const lines = steps.map((step) => ({ server: 's1', ...step }))
  const run = uncheckedRun(header, lines, { kind: 'checked', names: [name] })
  return attributedFailure(dqlite, run, specFor(header))
}

const request = { type: 'AppendEntriesRequest', prevLogIndex: 0, leaderCommit: 1 } as const
const configuration = { voters: ['s1', 's2'] }
const changing = { commitIndex: 0, log: [{ term: 1, configuration }] }

test('a wrong commit of dqlite is blamed on the harness only if shortening caused it', (t) => {
  const name = 'StateMachineSafety'
  const nameIf = (shortened: boolean, commitIndex: number, ...entries: { term: number }[]) =>
    dqliteName(name, { message: { ...request, entries }, shortened, state: { commitIndex } })
  t.is(nameIf(true, 1), `harmless-${name}`)
  t.is(nameIf(false, 1), name)
  t.is(nameIf(true, 1, { term: 1 }), name)
  t.is(nameIf(true, 2), name)
})

test('two uncommitted changes count as a bug of dqlite only if a restart separates them', (t) => {
  const name = 'RemoveServer.disabled-by-commitIndex'
  const nameAfter = (action: 'Restart' | 'AddServer') =>
    dqliteName(name, { action, state: changing }, { action: 'RemoveServer' })
  t.is(nameAfter('Restart'), name)
  t.is(nameAfter('AddServer'), `other-cause-of-${name}`)
})

test('a completed write counts as a bug of dqlite only if a replaced configuration remains', (t) => {
  const name = 'CompleteWrite.commitIndex-higher'
  const nameWith = (voters: readonly string[]) =>
    dqliteName(
      name,
      { action: 'Restart', state: changing },
      { message: { ...request, entries: [{ term: 2 }] } },
      { action: 'CompleteWrite', state: { configuration: { voters } } },
    )
  t.is(nameWith(configuration.voters), name)
  t.is(nameWith(['s1']), `other-cause-of-${name}`)
})
