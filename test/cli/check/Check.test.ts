import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { ACTIONS } from '../../../src/trace/RaftTrace.ts'
import { specIo } from '../specIo.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
const timeout =
  '{"server":"s1","action":"Timeout","state":{"currentTerm":1,"role":"Candidate"},"sent":[]}'
const timeouts = [1, 2, 3, 4, 5].map((term) => timeout.replace(':1,', `:${String(term)},`))

const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('')

/** Runs `check` on a trace with the given lines and returns the exit code and output. */
const check = async (lines: readonly string[], ...flags: readonly string[]) => {
  const { io, stdout, stderr } = specIo({ 'run.ndjson': textOf(lines) })
  const code = await main(['check', 'run.ndjson', ...flags], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

const rejects = test.macro({
  exec: async (t, lines: readonly string[], message: string) => {
    t.deepEqual(await check(lines), { code: 2, stdout: '', stderr: `${message}\n` })
  },
  title: (title) => `check rejects ${title ?? ''}`,
})

test(
  'an empty file',
  rejects,
  [],
  'run.ndjson: the file is empty, expected a raft-trace; write a header line followed by one line per event',
)
test(
  'a trace that has only a header',
  rejects,
  [header],
  'run.ndjson: the trace has no complete event, expected at least one; make sure that the servers log their steps and flush their output',
)
test(
  'an etcd trace log that has no steps',
  rejects,
  [
    '{"tag":"trace","event":{"name":"InitState","nid":"1","state":{"term":0,"vote":"0","commit":0},"role":"StateFollower","log":0,"conf":[["1"],[]]}}',
  ],
  'run.ndjson: the trace has no complete event, expected at least one; make sure that the servers log their steps and flush their output',
)
test('check rejects a trace whose only event is incomplete', async (t) => {
  const { io, stderr } = specIo({ 'run.ndjson': `${header}\n{"server":"s1","act` })
  t.is(await main(['check', 'run.ndjson'], io), 2)
  t.is(
    stderr(),
    'run.ndjson: the trace has no complete event, expected at least one; make sure that the servers log their steps and flush their output\n',
  )
})
test(
  'invalid JSON and reports its line number',
  rejects,
  [header, ...timeouts, '{"server"', timeout],
  'run.ndjson:7: invalid JSON: "{\\"server\\"" has an unexpected end at column 10, expected one JSON object per line; correct or remove the line',
)
test(
  'an unknown action',
  rejects,
  [header, '{"server":"s1","action":"Elect"}'],
  `run.ndjson:2: action is "Elect", expected one of ${ACTIONS.join(', ')}; correct the value`,
)
test(
  'a field of the wrong type',
  rejects,
  [header, '{"server":"s1","state":{"currentTerm":"1"}}'],
  'run.ndjson:2: state.currentTerm is "1", expected an integer from -1000000000 to 1000000000; correct the value',
)
test(
  'an unknown key',
  rejects,
  [header, '{"server":"s1","term":1}'],
  'run.ndjson:2: the line has the unknown key "term", expected one of server, group, action, actions, args, message, shortened, state, sent, digest, earlierDigests, executed, applied, reads, results, rejectedChanges, diskLost, interrupted, note; correct the key, or move custom data to the top-level "note" field',
)
test(
  'a server that is not listed in the header',
  rejects,
  [header, '{"server":"s9","action":"Timeout"}'],
  'run.ndjson:2: server is "s9", expected a server listed in the header (s1, s2, s3); correct the ID or add it to the header',
)
test(
  'a header with an unknown format',
  rejects,
  ['{"format":"raft","version":1,"servers":["s1"]}', timeout],
  'run.ndjson:1: format is "raft", expected "raft-trace"; correct the value (a trace must begin with a header: {"format":"raft-trace","version":1,"servers":[...]})',
)
test(
  'an initial state that omits a required variable',
  rejects,
  [`${header.slice(0, -1)},"initial":{"s1":{}}}`, timeout],
  'run.ndjson:1: the initial state of "s1" is missing currentTerm, which cannot be inferred; add it to the header',
)

test('an initial state that violates a property is reported at the header line', async (t) => {
  const entry = (value: string) =>
    `{"currentTerm":1,"role":"Follower","votedFor":null,"commitIndex":0,"log":[{"term":1,"value":"${value}"}]}`
  const initial = `"initial":{"s1":${entry('x')},"s2":${entry('y')}}`
  const { code, stdout } = await check([`${header.slice(0, -1)},${initial}}`, timeout])
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:1: safety: violates LogMatching\n[^]*line 1: the initial state in the header\n/,
  )
})

test('a missing file does not prevent other files from being checked', async (t) => {
  const { io, stdout, stderr } = specIo({ 'run.ndjson': textOf([header, timeout]) })
  t.is(await main(['check', 'no.ndjson', 'run.ndjson'], io), 2)
  t.is(stderr(), 'no.ndjson: no such file or directory; check the path\n')
  t.regex(stdout(), /^2 runs: 1 unusable, 1 passed\n/)
})

test('a server ID such as __proto__ is invalid input, whatever the lines show', async (t) => {
  const { code, stderr } = await check([
    '{"format":"raft-trace","version":1,"servers":["s0","__proto__","s2"]}',
    '{"server":"s0","state":{"role":"Leader"}}',
  ])
  t.is(code, 2)
  t.regex(stderr, /^run\.ndjson:1: the server ID "__proto__" is reserved/)
})

test('other unusual server IDs are treated as ordinary names', async (t) => {
  const servers = ['length', 'prototype', '10', 'a"b\u2028']
  const lines = servers.map((server) =>
    JSON.stringify({ server, action: 'Timeout', state: { votedFor: server, currentTerm: 1 } }),
  )
  const { code } = await check([
    JSON.stringify({ format: 'raft-trace', version: 1, servers }),
    ...lines,
  ])
  t.is(code, 0)
})

test('a deviation shows the false conjunct and its location in the specification', async (t) => {
  const { code, stdout } = await check([header, '{"server":"s1","action":"BecomeLeader"}'])
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:2: conformance: deviates .*\n {2}s1 took BecomeLeader, which is not enabled\.\n {2}Figure 2: a candidate becomes leader.*\n {2}spec\/LeaderElection\.tla:\d+:\d+: role\[i\] = "Candidate" is false \(sections 5\.2 and 5\.4\.1 of the paper\)\n {4}role\[i\] = "Follower"\n/,
  )
})

test('a deviation shows the expected and observed values of a mismatched field', async (t) => {
  const { code, stdout } = await check([
    header,
    timeout.replace('"currentTerm":1', '"currentTerm":2'),
  ])
  t.is(code, 1)
  t.regex(stdout, /\n {2}s1 has currentTerm = 2 \(expected 1\) after Timeout\.\n/)
})

test('a violation names the Figure 3 property', async (t) => {
  const lead = '"state":{"role":"Leader","currentTerm":1}}'
  const single = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
  const vote = (from: string, granted: boolean): string =>
    `{"type":"RequestVoteResponse","source":"${from}","dest":"s1","term":1,"voteGranted":${String(granted)}}`
  const request =
    '{"type":"RequestVoteRequest","source":"s1","dest":"s2","term":1,"lastLogIndex":0,"lastLogTerm":0}'
  const { code, stdout } = await check([
    single,
    timeout,
    `{"server":"s1","action":"RequestVote","sent":[${request}]}`,
    `{"server":"s2","message":${request},"sent":[${vote('s2', true)}]}`,
    `{"server":"s1","message":${vote('s2', true)},${lead}`,
    `{"server":"s3",${lead}`,
  ])
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:6: safety: violates ElectionSafety\n {2}s1 and s3 are both leaders in term 1\.\n[^]* {4}line 5: s1 .*\n {4}line 6: s3/,
  )
})

test('check reports a received message that was never sent', async (t) => {
  const { stdout } = await check([
    header,
    '{"server":"s1","message":{"type":"RequestVoteResponse","source":"s2","dest":"s1","term":0,"voteGranted":true}}',
  ])
  t.regex(stdout, /s1 received a RequestVoteResponse that no earlier line of s2 can have sent/)
})

test('reaching the --per-line limit makes the verdict inconclusive', async (t) => {
  const { code, stdout } = await check([header, timeout, '{"server":"s1"}'], '--per-line', '1')
  t.is(code, 3)
  t.regex(
    stdout,
    /^run\.ndjson:\d: conformance: inconclusive\n.*: reached the limit of 1 action instance per line\.\n {2}Next: /,
  )
})

test('check --json prints one document with a verdict per trace', async (t) => {
  const { code, stdout } = await check(
    [header, '{"server":"s1","action":"BecomeLeader"}'],
    '--json',
  )
  t.is(code, 1)
  const [document] = JSON.parse(stdout) as readonly Record<string, unknown>[]
  t.like(document, {
    file: 'run.ndjson',
    verdict: 'failed',
    safety: 'inconclusive',
    conformance: 'deviates',
    events: 1,
  })
})

test('--json has an entry for a trace that cannot be read, next to the others', async (t) => {
  const { io, stdout } = specIo({ 'good.ndjson': textOf([header, timeout]) })
  t.is(await main(['check', '--json', 'good.ndjson', 'none.ndjson'], io), 2)
  t.like(JSON.parse(stdout()), [
    { file: 'good.ndjson', conformance: 'conforms' },
    { file: 'none.ndjson', verdict: 'unusable', problem: { file: 'none.ndjson' } },
  ])
})

test('standard input is read once if it is named twice', async (t) => {
  const { io, stdout } = specIo({ '-': textOf([header, timeout]), empty: '' })
  // Like a pipe, the input is empty after it has been read.
  const reads = ['-']
  const openFile = () => io.openFile(reads.shift() ?? 'empty')
  await main(['check', '--json', '-', '-'], {
    ...io,
    openFile,
    isFile: () => Promise.resolve(false),
  })
  const results = JSON.parse(stdout()) as readonly { readonly conformance?: string }[]
  t.deepEqual(
    results.map(({ conformance }) => conformance),
    ['conforms'],
  )
})

test('a terminal shows the number of events read, and erases it before the report', async (t) => {
  let milliseconds = 0
  const { io, stderr } = specIo(
    { 'run.ndjson': textOf([header, ...timeouts]) },
    { stderrIsTerminal: true, now: () => (milliseconds += 1000) },
  )
  await main(['check', 'run.ndjson'], io)
  t.regex(stderr(), /\d events? read/)
  t.true(stderr().endsWith('\r\u001b[2K'))
})
