/** Tests how `check` treats several files as per-server files of one run or as separate runs. */
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { specIo } from '../specIo.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] }
const request = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
} as const
const vote = {
  type: 'RequestVoteResponse',
  source: 's2',
  dest: 's1',
  term: 1,
  voteGranted: true,
} as const
const s1Lines: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout', state: { currentTerm: 1 } },
  { server: 's1', action: 'HandleRequestVoteResponse', message: vote, state: { role: 'Leader' } },
]
const s2Lines: readonly TraceLine[] = [
  { server: 's2', action: 'HandleRequestVoteRequest', message: request },
]

const file = (lines: readonly TraceLine[], given: Partial<TraceHeader> = {}): string =>
  [{ ...header, ...given }, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('')

const check = async (files: Readonly<Record<string, string>>, ...flags: readonly string[]) => {
  const { io, stdout, stderr } = specIo(files)
  const code = await main(['check', ...Object.keys(files), ...flags], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

test('per-server files that exchange messages are merged into one run', async (t) => {
  const { code, stdout, stderr } = await check({
    's1.ndjson': file(s1Lines),
    's2.ndjson': file(s2Lines),
  })
  t.is(stderr, '')
  t.regex(
    stdout,
    /^s1\.ndjson \+ s2\.ndjson: safety: .* in 3 events\n( {2}.*\n)+s1\.ndjson \+ s2\.ndjson: conformance: conforms\nReached/,
  )
  t.is(code, 0)
})

test('a shortened request waits for the longer one, even if an equal request was sent', async (t) => {
  const heartbeat = {
    type: 'AppendEntriesRequest',
    source: 's1',
    dest: 's2',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  } as const
  const response = {
    type: 'AppendEntriesResponse',
    source: 's2',
    dest: 's1',
    term: 1,
    success: true,
    matchIndex: 0,
  } as const
  const receipt = {
    server: 's2',
    action: 'HandleAppendEntriesRequest',
    message: heartbeat,
  } as const
  const longer = { ...heartbeat, entries: [{ term: 1, value: 'x' }] }
  const { stdout } = await check({
    's1.ndjson': file([
      ...s1Lines,
      { server: 's1', action: 'AppendEntries', sent: [heartbeat] },
      { server: 's1', action: 'HandleAppendEntriesResponse', message: response },
      { server: 's1', action: 'ClientRequest', args: { v: 'x' }, sent: [longer] },
    ]),
    's2.ndjson': file([...s2Lines, receipt, { ...receipt, shortened: true }]),
  })
  t.regex(stdout, /conformance: conforms/)
})

test('files with lines from several servers are checked as separate runs', async (t) => {
  const run = file([...s1Lines.slice(0, 1), ...s2Lines, ...s1Lines.slice(1)])
  const { code, stdout } = await check({ 'a.ndjson': run, 'b.ndjson': run })
  t.regex(stdout, /^2 runs: 2 passed\n/)
  t.is(code, 0)
})

test('per-server files are grouped into runs by directory', async (t) => {
  const combined = file([...s1Lines.slice(0, 1), ...s2Lines, ...s1Lines.slice(1)])
  const { code, stdout } = await check(
    {
      'sample.ndjson': combined,
      'a/s1.ndjson': file(s1Lines),
      'a/s2.ndjson': file(s2Lines),
      'b/s1.ndjson': file(s1Lines),
      'b/s2.ndjson': file(s2Lines),
    },
    '--verbose',
  )
  t.deepEqual(stdout.match(/^\S.*conforms/gm), [
    'sample.ndjson: conformance: conforms',
    'a: conformance: conforms',
    'b: conformance: conforms',
  ])
  t.is(code, 0)
})

test('the per-server files of one run may be in different directories', async (t) => {
  const logs = { 's1/log.ndjson': file(s1Lines), 's2/log.ndjson': file(s2Lines) }
  t.regex((await check(logs)).stdout, /^s1\/log\.ndjson \+ s2\/log\.ndjson: conformance: conforms/m)
})

test('per-server files may be pipes, which are opened only once', async (t) => {
  const { io, stdout } = specIo({ 's1.ndjson': file(s1Lines), 's2.ndjson': file(s2Lines) })
  const opened = new Set<string>()
  const pipes = {
    ...io,
    isFile: () => Promise.resolve(false),
    openFile: (path: string) => {
      t.false(opened.has(path))
      opened.add(path)
      return io.openFile(path)
    },
  }
  t.is(await main(['check', 's1.ndjson', 's2.ndjson'], pipes), 0)
  t.regex(stdout(), /^s1\.ndjson \+ s2\.ndjson: conformance: conforms/m)
})

test('a directory whose per-server files do not form a run is rejected', async (t) => {
  const { code, stderr } = await check({
    'a/s1.ndjson': file(s1Lines),
    'a/s2.ndjson': file(s2Lines),
    'b/s1.ndjson': file(s1Lines),
    'b/old.ndjson': file(s1Lines),
  })
  t.regex(stderr, /^b\/old\.ndjson: both this file and b\/s1\.ndjson have lines from s1/)
  t.is(code, 2)
})

test('--one-run and --separate-runs override the automatic grouping of files', async (t) => {
  const logs = { 's1.ndjson': file(s1Lines), 's2.ndjson': file(s2Lines) }
  const { code, stdout } = await check(logs, '--separate-runs')
  t.regex(stdout, /^s1\.ndjson:3: .*RequestVoteResponse\.never-sent[^]*\n2 runs: 2 failed\n/)
  t.is(code, 1)
  const same = { 'a.ndjson': file(s1Lines.slice(0, 1)), 'b.ndjson': file(s1Lines.slice(0, 1)) }
  t.regex((await check(same)).stdout, /^2 runs: 2 passed\n/)
  t.regex((await check(same, '--one-run')).stderr, /^b\.ndjson: both this file and a\.ndjson/)
})

test('a deviation in a merged run names the file, the line, and all merged files', async (t) => {
  const wrong = s2Lines.map((line) => ({ ...line, state: { currentTerm: 4 } }))
  const { code, stdout } = await check({ 's1.ndjson': file(s1Lines), 's2.ndjson': file(wrong) })
  t.regex(stdout, /^s2\.ndjson:2: conformance: deviates [^]*^s1\.ndjson \+ s2\.ndjson: safety: /m)
  t.is(code, 1)
})

/** Returns the initial state of a leader in term 2 of a two-server cluster. */
const leaderOf = (server: string, peer: string): ObservedState => ({
  currentTerm: 2,
  role: 'Leader',
  votedFor: server,
  commitIndex: 0,
  log: [],
  nextIndex: { [peer]: 1 },
  matchIndex: { [peer]: 0 },
})
const restarts = (server: string): TraceLine => ({ server, action: 'Restart' })
const initialStates = { s1: leaderOf('s1', 's2'), s2: leaderOf('s2', 's1') }

test('every report attributes an invalid initial state to the header that declares it', async (t) => {
  const { io, stdout, stderr, files } = specIo({
    's1.ndjson': file([restarts('s1')], { initial: { s1: initialStates.s1 } }),
    's2.ndjson': file([restarts('s2')], { initial: { s2: initialStates.s2 } }),
  })
  const inGitHub = { ...io, environment: { GITHUB_ACTIONS: 'true' } }
  const options = ['--one-run', '--cause', 'cause.ndjson', '--junit', 'report.xml']
  t.is(await main(['check', 's1.ndjson', 's2.ndjson', ...options], inGitHub), 1)
  t.regex(
    stdout(),
    /^s2\.ndjson:1: safety: violates ElectionSafety\n[^]* {4}s1\.ndjson:1: the initial state in the header\n {4}s2\.ndjson:1: the initial/,
  )
  t.regex(stderr(), /^::error file=s2\.ndjson,line=1,/m)
  t.regex(
    files.get('report.xml') ?? '',
    /<failure message="safety: violates ElectionSafety.*>s2\.ndjson:1: /,
  )
  t.regex(stdout(), /not written: the run has no failing deviation/)
})

test("an invalid initial state declared in another server's file is reported in that file", async (t) => {
  const logs = {
    's1.ndjson': file([restarts('s1')], { initial: initialStates }),
    's2.ndjson': file([restarts('s2')]),
  }
  t.regex(
    (await check(logs, '--one-run')).stdout,
    /^s1\.ndjson:1: safety: violates ElectionSafety\n/,
  )
})

test("too many possible initial states are reported as inconclusive in that server's file", async (t) => {
  const initial = { s2: { currentTerm: 1, role: 'Follower', log: [{ term: 1 }] } } as const
  const logs = {
    's1.ndjson': file([restarts('s1')], { initial }),
    's2.ndjson': file([restarts('s2')], { initial }),
  }
  const { code, stdout } = await check(logs, '--one-run', '--states', '1')
  t.regex(
    stdout,
    /^s2\.ndjson:1: conformance: inconclusive\n.*: reached the limit of 1 possible initial state for s2/m,
  )
  t.is(code, 3)
})

test("--json points to the header when a violation involves another server's initial state", async (t) => {
  const initial = { s1: initialStates.s1 }
  const leads: TraceLine = { server: 's2', actions: ['Timeout'], state: { currentTerm: 1 } }
  const wins: TraceLine = { server: 's2', state: { role: 'Leader', currentTerm: 2 } }
  const logs = {
    's1.ndjson': file([restarts('s1')], { initial }),
    's2.ndjson': file([leads, wins], { initial }),
  }
  const { stdout } = await check(logs, '--one-run', '--json')
  t.like((JSON.parse(stdout) as readonly object[])[0], {
    violations: [
      {
        rule: 'ElectionSafety',
        witness: [
          { file: 's1.ndjson', line: 1 },
          { file: 's2.ndjson', line: 3 },
        ],
      },
    ],
  })
})

test('--html labels each step with its line number in the per-server file', async (t) => {
  const { io, files } = specIo({ 's1.ndjson': file(s1Lines), 's2.ndjson': file(s2Lines) })
  t.is(await main(['check', 's1.ndjson', 's2.ndjson', '--html', 'run.html'], io), 0)
  const named = [...(files.get('run.html') ?? '').matchAll(/aria-label="Line (\d+)"/g)]
  t.deepEqual(
    named.map(([, line]) => line),
    ['2', '2', '3'],
  )
})

test("checking only one server's file suggests passing the other files", async (t) => {
  const { code, stdout } = await check({ 's1.ndjson': file(s1Lines) })
  t.is(code, 1)
  t.regex(
    stdout,
    /the sender's line is missing\. If each server writes its own file, pass all of the files\.\n/,
  )
})

test("an idle server's file may contain only a header", async (t) => {
  const servers = ['s1', 's2', 's3']
  const { code } = await check({
    's1.ndjson': file(s1Lines, { servers }),
    's2.ndjson': file(s2Lines, { servers }),
    's3.ndjson': file([], { servers }),
  })
  t.is(code, 0)
})

test('an incomplete last line in a per-server file is ignored', async (t) => {
  const { code, stdout } = await check({
    's1.ndjson': `${file(s1Lines)}{"server":"s1","act`,
    's2.ndjson': file(s2Lines),
  })
  t.regex(stdout, /\n {2}s1\.ndjson:4 is incomplete and was ignored\.\n/)
  t.is(code, 0)
})

const rejects = test.macro({
  exec: async (t, files: Readonly<Record<string, string>>, message: string, flag?: string) => {
    const { code, stdout, stderr } = await check(files, ...(flag === undefined ? [] : [flag]))
    t.deepEqual({ code, stdout, stderr }, { code: 2, stdout: '', stderr: `${message}\n` })
  },
  title: (title) => `merging per-server files fails for ${title ?? ''}`,
})
const orSeparate = 'or pass --separate-runs if each file is a separate run'

test(
  'conflicting headers',
  rejects,
  { 's1.ndjson': file(s1Lines), 's2.ndjson': file(s2Lines, { options: ['PreVote'] }) },
  `s2.ndjson:1: options is ["PreVote"] here but [] in s1.ndjson, expected the same value in all files of a run; correct the header, ${orSeparate}`,
)
test(
  'a server with two files',
  rejects,
  { 's1.ndjson': file(s1Lines), 'old.ndjson': file(s1Lines) },
  `old.ndjson: both this file and s1.ndjson have lines from s1, expected one file per server; concatenate them, put each run in its own directory, ${orSeparate}`,
)
test(
  'a server with no file',
  rejects,
  {
    's1.ndjson': file(s1Lines, { servers: ['s1', 's2', 's3'] }),
    's2.ndjson': file(s2Lines, { servers: ['s1', 's2', 's3'] }),
  },
  `no trace file for s3, expected one per server in the header; add the file (a header is enough for an idle server), ${orSeparate}`,
)
test(
  'a file with lines from several servers',
  rejects,
  { 's1.ndjson': file(s1Lines), 'all.ndjson': file([...s1Lines, ...s2Lines]) },
  `all.ndjson: the file has lines from both s1 and s2, expected one file per server; split the file, ${orSeparate}`,
)
test(
  'an invalid line',
  rejects,
  { 's1.ndjson': `${file(s1Lines)}{"server":"s1","acton":1}\n`, 's2.ndjson': file(s2Lines) },
  's1.ndjson:4: the line has the unknown key "acton", expected one of server, group, action, actions, args, message, shortened, state, sent, digest, earlierDigests, executed, applied, reads, results, rejectedChanges, diskLost, interrupted, note; correct the key, or move custom data to the top-level "note" field',
)
test(
  'files without events',
  rejects,
  { 's1.ndjson': file([]), 's2.ndjson': file([]) },
  's1.ndjson + s2.ndjson: the trace has no complete event, expected at least one; make sure that the servers log their steps and flush their output',
  '--one-run',
)
test(
  'a file that is not a trace',
  rejects,
  { 's1.ndjson': file(s1Lines), 's2.ndjson': 'no trace\n' },
  's2.ndjson:1: invalid JSON: "no trace" has an unexpected "n" at column 1, expected one JSON object per line; correct or remove the line (a trace must begin with a header: {"format":"raft-trace","version":1,"servers":[...]})',
  '--one-run',
)

test('a line from another server is detected after the first 1,000 lines of a per-server file', async (t) => {
  const many = Array.from({ length: 1000 }, (): TraceLine => ({ server: 's2', action: 'Restart' }))
  const { code, stderr } = await check({
    's1.ndjson': file(s1Lines),
    's2.ndjson': file([...s2Lines, ...many, ...s1Lines]),
  })
  t.is(code, 2)
  t.is(
    stderr,
    's2.ndjson:1003: server is "s1", but the earlier lines are from s2; write one file per server, or pass --separate-runs if each file is a separate run\n',
  )
})
