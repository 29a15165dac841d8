/** Tests which digests verify a snapshot that a leader makes on demand. */
import test from 'ava'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkFiles, checkText, filesOf, traceOf } from '../../cli/check/RunCheck.ts'
import {
  accepted,
  act,
  append,
  entry,
  installed,
  omitSends,
  propose,
  PROPOSED,
  receive,
  replicate,
  sendSnapshot,
  snapshot,
  takeSnapshot,
  type TraceLines,
  TWO_ENTRIES,
  vote,
  voteRequest,
} from '../principles/TraceLines.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

const HEADER = { servers: ['s1', 's2', 's3'], options: ['Compaction'] }

/** s1 has committed two entries with s2, and has logged enough for the safety monitor. */
const COMMITTED = [
  ...PROPOSED,
  ...replicate(append('s2', [0, 0], TWO_ENTRIES), {
    currentTerm: 1,
    commitIndex: 2,
    lastLogIndex: 2,
    lastLogTerm: 1,
  }),
]

const REQUEST = snapshot('s3', 2)

type Request = Omit<ReturnType<typeof snapshot>, 'source' | 'term'> & {
  readonly source: string
  readonly term: number
}

const withDigest = (line: TraceLine, digest?: string): TraceLine =>
  digest === undefined ? line : { ...line, digest }

const apply = (server: string, lastApplied: number, digest?: string): TraceLine =>
  withDigest(act(server, 'ApplyEntry', { lastApplied }), digest)

const install = (request: Request, digest?: string): TraceLine => {
  const { source, dest, term, lastIncludedIndex } = request
  const state = {
    currentTerm: term,
    lastApplied: lastIncludedIndex,
    snapshot: { lastIncludedIndex },
  }
  return withDigest(
    receive(
      request,
      [{ ...installed(REQUEST), source: dest, dest: source, term, lastIncludedIndex }],
      state,
    ),
    digest,
  )
}

/** s1 applies two entries, and s3 installs a snapshot of them that s1 has not stored. */
const transfer = (leader?: string, follower?: string): TraceLines => [
  ...COMMITTED,
  apply('s1', 2, leader),
  sendSnapshot(REQUEST),
  install(REQUEST, follower),
]

/** s1 commits a third entry with s2. */
const THIRD = [propose('s1'), ...replicate(append('s2', [2, 1], [entry(1)], 2), { commitIndex: 3 })]

/** Returns the line of the first unverified snapshot, or else the verdict. */
const outcomeOf = async (lines: TraceLines, header: object = {}) => {
  const { verdict, conformance } = await checkedRunOf(traceOf(lines, { ...HEADER, ...header }))
  return verdict === 'inconclusive' ? conformance?.unverified?.line : verdict
}

const INSTALLED_AT = transfer().length + 1

test('the digests of the leader and the follower at the snapshot decide the verdict', async (t) => {
  t.is(await outcomeOf(transfer('a', 'a')), 'passed')
  t.is(await outcomeOf(transfer('a', 'b')), 'failed')
})

test('without both digests, the run is inconclusive at the line that installs the snapshot', async (t) => {
  for (const lines of [transfer(), transfer('a'), transfer(undefined, 'a')]) {
    t.is(await outcomeOf(lines), INSTALLED_AT)
    t.is(await outcomeOf(omitSends('s1', lines)), INSTALLED_AT)
  }
})

test('the report and the JSON result say what to log, for per-server files too', async (t) => {
  const headers = { s1: HEADER, s2: HEADER, s3: HEADER }
  const split = (lines: TraceLines) =>
    filesOf(
      lines.map((line) => ({ ...line })),
      headers,
    )
  const { code, stdout } = await checkFiles(split(transfer('a')))
  t.is(code, 3)
  t.regex(stdout, /s3\.ndjson:2: conformance: inconclusive/)
  t.regex(stdout, /s3 installed a snapshot through index 2 that s1 may have made on demand/)
  t.regex(stdout, /Next: log "lastApplied" and "digest" on every server/)
  const json = await checkText(traceOf(transfer('a'), HEADER), '--json')
  t.regex(json.stdout, /"stop": ?\{[^}]*no pair of digests verifies/)
  t.like(await checkFiles(split(transfer('a', 'a'))), { code: 0 })
})

test('a later digest of a server that applied the entries verifies the snapshot', async (t) => {
  const announced = replicate(append('s2', [2, 1], [], 2))
  t.is(await outcomeOf([...transfer(undefined, 'a'), ...announced, apply('s2', 2, 'a')]), 'passed')
})

test('a pair of digests at a later index verifies the snapshot, but one at an earlier index does not', async (t) => {
  const request = append('s3', [2, 1], [entry(1)], 3)
  const later = [
    ...THIRD,
    act('s1', 'AppendEntries', {}, [request]),
    receive(request, [accepted(request, 3)]),
    apply('s1', 3, 'b'),
    apply('s3', 3, 'b'),
  ]
  t.is(await outcomeOf([...transfer(), ...later]), 'passed')
  const earlier = [
    ...COMMITTED,
    apply('s1', 1, 'a'),
    apply('s1', 2),
    sendSnapshot(REQUEST),
    { ...install(REQUEST, 'b'), earlierDigests: ['a'] },
  ]
  t.is(await outcomeOf(earlier), earlier.length + 1)
})

test('earlierDigests count as digests', async (t) => {
  const batch = { ...apply('s1', 3, 'b'), earlierDigests: ['a'] }
  const lines = [...COMMITTED, ...THIRD, batch, sendSnapshot(REQUEST), install(REQUEST, 'a')]
  t.is(await outcomeOf(lines), 'passed')
})

test('two followers that install the same snapshot do not verify each other', async (t) => {
  const other = snapshot('s4', 2)
  const header = { servers: ['s1', 's2', 's3', 's4'], initialVoters: ['s1', 's2', 's3'] }
  const both = (leader?: string) => [
    ...transfer(leader, 'a'),
    sendSnapshot(other),
    install(other, 'a'),
  ]
  t.is(await outcomeOf(both(), header), INSTALLED_AT)
  t.is(await outcomeOf(both('a'), header), 'passed')
})

test('a server that installs the stored copy of an unverified snapshot does not verify it', async (t) => {
  const election = voteRequest('s3', 's2', 2, [2, 1])
  const copy = { ...snapshot('s4', 2), source: 's3', term: 2 }
  const lines = [
    ...transfer(undefined, 'a'),
    act('s3', 'Timeout', {}, [election]),
    receive(election, [vote(election, true)]),
    receive(vote(election, true), [], { role: 'Leader' }),
    act('s3', 'InstallSnapshot', {}, [copy]),
    install(copy, 'a'),
  ]
  const header = { servers: ['s1', 's2', 's3', 's4'], initialVoters: ['s1', 's2', 's3'] }
  t.is(await outcomeOf(lines, header), INSTALLED_AT)
})

test('the digests after a second snapshot do not verify the first', async (t) => {
  const second = snapshot('s3', 3)
  const lines = [...THIRD, apply('s1', 3, 'b'), sendSnapshot(second), install(second, 'b')]
  t.is(await outcomeOf([...transfer('a'), ...lines]), INSTALLED_AT)
  t.is(await outcomeOf([...transfer('a', 'a'), ...lines]), 'passed')
})

test('a snapshot that the leader stores only after it has sent one still needs digests', async (t) => {
  const sent = transfer().slice(0, -1)
  t.is(await outcomeOf([...sent, takeSnapshot('s1', 2), install(REQUEST)]), INSTALLED_AT + 1)
})

test('a snapshot that is installed in a step that a crash interrupts still needs digests', async (t) => {
  const { state = {} } = install(REQUEST)
  const actions = ['HandleInstallSnapshotRequest', 'Restart'] as const
  const crash = { server: 's3', actions, interrupted: true, message: REQUEST, sent: [] }
  const lines = [...transfer('a').slice(0, -1), { ...crash, state }]
  t.is(await outcomeOf(lines), INSTALLED_AT)
})

test('a stored snapshot needs no digests, and neither does one that no follower installs', async (t) => {
  const stored = [...COMMITTED, takeSnapshot('s1', 2), sendSnapshot(REQUEST), install(REQUEST)]
  t.is(await outcomeOf(stored), 'passed')
  t.is(await outcomeOf(transfer().slice(0, -1)), 'passed')
})

test('a leader that never logs lastApplied is not accused of exceeding it', async (t) => {
  const lines = [sendSnapshot(REQUEST), install(REQUEST)]
  t.is(await outcomeOf([...COMMITTED, ...lines]), INSTALLED_AT - 1)
  const run = await checkedRunOf(traceOf([...COMMITTED, apply('s1', 1), ...lines], HEADER))
  t.deepEqual(failuresOf(run), [`snapshot-unverified at ${INSTALLED_AT - 1}`])
})

test('accepting snapshot-unverified does not replace the digests', async (t) => {
  for (const name of ['snapshot-unverified', 'InstallSnapshot.snapshot-unverified'])
    t.is(await outcomeOf(transfer(), { accept: [name] }), INSTALLED_AT)
})

test('a line without an action is no evidence that the leader stored the snapshot', async (t) => {
  const idle = { server: 's1', state: {}, sent: [] }
  const request = snapshot('s4', 2)
  const header = { servers: ['s1', 's2', 's3', 's4'], initialVoters: ['s1', 's2', 's3'] }
  const after = (line: TraceLine) => [
    ...COMMITTED,
    apply('s1', 2),
    line,
    sendSnapshot(request),
    install(request),
  ]
  t.is(await outcomeOf(after(idle), header), INSTALLED_AT + 1)
  const shown = { ...idle, state: { snapshot: { lastIncludedIndex: 2 } } }
  t.is(await outcomeOf(after(shown), header), 'passed')
  t.is(await outcomeOf(after(act('s1', 'TakeSnapshot', {})), header), 'passed')
})

test('a guessed snapshot needs digests only if the leader names the step that sends it', async (t) => {
  const { action: _action, ...unnamed } = sendSnapshot(REQUEST)
  const idle = { server: 's1', state: {}, sent: [] }
  const sentBy = (line: TraceLine) => [...COMMITTED, apply('s1', 2), idle, line, install(REQUEST)]
  t.is(await outcomeOf(sentBy(sendSnapshot(REQUEST))), INSTALLED_AT + 1)
  t.is(await outcomeOf(sentBy(unnamed)), 'passed')
})

/** s1 sends a snapshot on a line without `sent`. */
const unlogged = (args: TraceLine['args'] = {}): TraceLine => ({
  server: 's1',
  action: 'InstallSnapshot',
  args,
})

test('an unlogged request needs digests, whatever the leader applies or stores afterward', async (t) => {
  const applied = { server: 's1', state: { lastApplied: 2 } }
  for (const later of [[applied], [applied, takeSnapshot('s1', 2)]]) {
    const lines = [...COMMITTED, apply('s1', 1), unlogged(), ...later, install(REQUEST)]
    t.is(await outcomeOf(lines), lines.length + 1)
  }
})

test('an unlogged request must have a possible number of chunks, and another recipient', async (t) => {
  const outcomeWith = (args: TraceLine['args']) =>
    outcomeOf([...COMMITTED, apply('s1', 2), unlogged(args)])
  for (const n of [1, 2]) t.is(await outcomeWith({ j: 's3', n }), 'passed')
  for (const n of [0, 3]) t.is(await outcomeWith({ j: 's3', n }), 'failed')
  t.is(await outcomeWith({ j: 's1' }), 'failed')
})

test('a leader that has applied nothing has no snapshot for an unlogged request', async (t) => {
  const lines = [...COMMITTED, { ...unlogged(), state: { lastApplied: 0 } }]
  t.is(await outcomeOf(lines), 'failed')
})
