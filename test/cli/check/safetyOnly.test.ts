/** Tests `check --safety-only`. The rules themselves are tested in test/safety. */
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'

const HEADER = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const leader = (server: string, currentTerm: number, more: object = {}) => ({
  server,
  state: { role: 'Leader', currentTerm, commitIndex: 0 },
  ...more,
})

const traceOf = (lines: readonly object[], header: object = {}): string =>
  [{ ...HEADER, ...header }, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('')

const TWO_TERMS = [leader('s1', 1), leader('s2', 2)]
const TWO_LEADERS = [leader('s1', 1), leader('s2', 1)]

const checkFiles = async (files: Readonly<Record<string, string>>, ...flags: readonly string[]) => {
  const { io, stdout, stderr } = memoryIo(files)
  const code = await main(['check', '--safety-only', ...Object.keys(files), ...flags], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

const check = (trace: string, ...flags: readonly string[]) =>
  checkFiles({ 'run.ndjson': trace }, ...flags)

test('a violation exits with 1 and shows its evidence and assumptions', async (t) => {
  const lines = [
    leader('s1', 1),
    { server: 's2', action: 'Timeout', state: { currentTerm: 1 } },
    { server: 's2', action: 'HandleRequestVoteResponse', state: { role: 'Leader' } },
  ]
  t.deepEqual(await check(traceOf(lines)), {
    code: 1,
    stdout: `run.ndjson:4: safety: violates ElectionSafety
  s1 and s2 are both leaders in term 1.
  This is a safety property of Raft, so damage has been done.
  Evidence:
    line 2: s1: role=Leader currentTerm=1 commitIndex=0
    line 4: s2 HandleRequestVoteResponse: role=Leader
  This assumes that no lines are missing (if some are, set "mayLoseLines"). Otherwise, correct the header.
  If terms are (number, server ID) pairs, log each as number * (count of servers) + (position of the ID).
  Next: fix the server or its logging.
`,
    stderr: '',
  })
})

test('further violated rules are named, and --verbose explains them', async (t) => {
  const trace = traceOf([leader('s1', 2), ...TWO_LEADERS], { mayLoseLines: true })
  const { stdout } = await check(trace)
  t.regex(stdout, /^run\.ndjson:4: safety: violates ElectionSafety\n/)
  t.regex(stdout, /^ {2}Also violated: TermMonotonicity$/m)
  t.notRegex(stdout, /assumes/)
  t.regex(
    (await check(trace, '--verbose')).stdout,
    /^ {4}TermMonotonicity \(run\.ndjson:2, run\.ndjson:3\): s1 has currentTerm 1, /m,
  )
})

test('a run without a violation exits with 0 and names the missing fields', async (t) => {
  const { code, stdout } = await check(traceOf(TWO_TERMS))
  t.is(code, 0)
  t.regex(
    stdout,
    /^run\.ndjson: safety: no violation found in 2 events\n( {2}\S+ .* not logged, so .*\n)+.*is not logged\. .*\nReached/,
  )
  const all = (await check(traceOf(TWO_TERMS), '--verbose')).stdout
  t.regex(all, /^ {2}state\.lastLogIndex is not logged, so lost entries cannot be detected\.$/m)
  t.notRegex(stdout, /Reads|currentTerm/)
})

test('--verbose gives the counts of each rule, and the first line that leaves it unsettled', async (t) => {
  const { stdout } = await check(traceOf([leader('s1', 1), { server: 's2' }]), '--verbose')
  t.true(
    stdout.includes(
      '\n    TermMonotonicity: partly checked (1 held, 1 unsettled). state.currentTerm is not always logged (line 3).\n',
    ),
  )
  t.regex(stdout, /^ {2}Not exercised by this run: .*ReadFreshness/m)
})

test('--require exits with 3 unless every named rule is fully checked', async (t) => {
  const requiring = (names: string, lines = TWO_TERMS) => check(traceOf(lines), '--require', names)
  t.regex(
    (await requiring('ElectionSafety')).stdout,
    /no run fully tested ElectionSafety\n[^]*in 2 events\n/,
  )
  const { code, stdout } = await requiring('ElectionSafety,LeaderAppendOnly,ReadFreshness')
  t.is(code, 3)
  t.regex(stdout, /in 2 events, but 1 required rule was not fully checked\n/)
  t.regex(
    stdout,
    /^ {4}LeaderAppendOnly: not checked .* state\.lastLogIndex is not logged \(line 2\)\.$/m,
  )
  t.regex(stdout, /No run exercised these safety rules:\n {4}ReadFreshness\n/)
  t.is((await requiring('ReadFreshness', TWO_LEADERS)).code, 1)
  t.is((await requiring('Freshness')).code, 2)
})

test('a run that shows no term exits with 3 and names the field to log', async (t) => {
  const { code, stdout } = await check(traceOf([{ server: 's1' }]))
  t.is(code, 3)
  t.regex(stdout, /^run\.ndjson: safety: inconclusive in 1 event\n/)
  t.regex(stdout, /The trace shows too little\. Log state\.currentTerm/)
})

test('--json gives the violations and the status of every rule', async (t) => {
  const { code, stdout } = await check(traceOf(TWO_LEADERS), '--json')
  const witness = [2, 3].map((line) => ({ file: 'run.ndjson', line }))
  const result = {
    safety: 'violates',
    events: 2,
    violations: [{ rule: 'ElectionSafety', kind: 'property', witness }],
    rules: { ElectionSafety: { status: 'violated' }, ApplyOrder: { status: 'not checked' } },
  }
  t.is(code, 1)
  t.like(JSON.parse(stdout), [{ file: 'run.ndjson', verdict: 'failed', ...result }])
})

test('accept in the header has no effect', async (t) => {
  const accepting = traceOf(TWO_LEADERS, { accept: ['HandleRequestVoteResponse.role-Leader'] })
  t.deepEqual(await check(accepting), await check(traceOf(TWO_LEADERS)))
})

test('each group is checked separately', async (t) => {
  const lines = [leader('s1', 1, { group: 'a' }), leader('s2', 1, { group: 'b' })]
  t.like(await check(traceOf(lines)), { code: 0 })
  const { code, stdout } = await check(traceOf([...lines, leader('s3', 1, { group: 'b' })]))
  t.is(code, 1)
  t.regex(stdout, /^2 runs: 1 failed, 1 passed$/m)
  t.regex(stdout, /^run\.ndjson:4, group b: safety: violates ElectionSafety$/m)
})

test('the evidence can come from the files of several servers', async (t) => {
  const files = { s1: traceOf([leader('s1', 1)]), s2: traceOf([leader('s2', 1)]), s3: traceOf([]) }
  const { code, stdout } = await checkFiles(files, '--one-run')
  t.is(code, 1)
  t.regex(stdout, /Evidence:\n {4}s1:2: s1: role=Leader .*\n {4}s2:2: s2: role=Leader /)
})

test('the files of one run must have the same declarations', async (t) => {
  const files = {
    s1: traceOf([leader('s1', 1)], { complete: ['steps'] }),
    s2: traceOf([leader('s2', 2)]),
    s3: traceOf([]),
  }
  const { code, stderr } = await checkFiles(files, '--one-run')
  t.is(code, 2)
  t.regex(stderr, /complete/)
})

test('a response that precedes its sender disproves the order of lines', async (t) => {
  const message = { type: 'RequestVoteResponse', source: 's2', term: 1, voteGranted: true }
  const { code, stdout } = await check(traceOf([leader('s1', 1, { message })]))
  t.is(code, 0)
  t.regex(stdout, /run\.ndjson:2 receives a response before it can have been sent/)
})

test('an incomplete last line is reported and ignored', async (t) => {
  const { code, stdout } = await check(traceOf(TWO_LEADERS).slice(0, -5))
  t.is(code, 0)
  t.regex(stdout, /run\.ndjson:3 is incomplete and was ignored\.\n/)
})

const UNUSABLE: readonly (readonly [string, string, RegExp])[] = [
  [
    'a misspelled key',
    traceOf([{ server: 's1', state: { comitIndex: 1 } }]),
    /^run\.ndjson:2: .*comitIndex/,
  ],
  [
    'a misspelled declaration',
    traceOf(TWO_LEADERS, { complete: ['step'] }),
    /^run\.ndjson:1: .*complete/,
  ],
  ['a trace without events', traceOf([]), /no complete event/],
  [
    'a group on only some lines',
    traceOf([leader('s1', 1), leader('s2', 1, { group: 'a' })]),
    /^run\.ndjson:3: .*set "group" on every line or on none/,
  ],
]

for (const [title, trace, message] of UNUSABLE)
  test(`${title} exits with 2`, async (t) => {
    const { code, stdout, stderr } = await check(trace)
    t.deepEqual([code, stdout], [2, ''])
    t.regex(stderr, message)
  })

for (const flags of [['--strict'], ['--accept', 'next-index-moved'], ['--cause', 'x']])
  test(`--safety-only conflicts with ${flags.join(' ')}`, async (t) => {
    const { code, stderr } = await check(traceOf(TWO_LEADERS), ...flags)
    t.is(code, 2)
    t.regex(stderr, /--safety-only.* cannot be used with/)
  })
