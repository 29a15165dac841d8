/** Tests `conform FILE...` end to end, on the golden traces and on edited copies of them. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { sweep } from '../../Sweep.ts'
import { specIo } from '../specIo.ts'

const read = (name: string): string => readFileSync(`traces/golden/${name}`, 'utf8')
const SNAPSHOT = read('compaction/snapshot-installed.ndjson')
const lines = SNAPSHOT.trimEnd().split('\n')

const conform = async (text: string, ...args: string[]) => {
  const { io, stdout, stderr } = specIo({ 'run.ndjson': text })
  const code = await main(['conform', 'run.ndjson', ...args], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

/** Edits the first line that has `marker`. Returns the trace, and the number of that line. */
const edited = (marker: string, passage: string | RegExp, replacement: string) => {
  const k = lines.findIndex((line) => line.includes(marker))
  const line = lines[k]?.replace(passage, replacement)
  if (line === undefined || line === lines[k]) throw new Error(`cannot edit ${marker}`)
  return { text: `${lines.with(k, line).join('\n')}\n`, number: k + 1 }
}

const action = (name: string): string => `"action":"${name}"`

test('the core matches every golden trace', async (t) => {
  const names = readdirSync('traces/golden', { recursive: true, encoding: 'utf8' })
  for (const name of sweep(names.filter((one) => one.endsWith('.ndjson')).sort(), 4)) {
    const steps = read(name).trimEnd().split('\n').length - 1
    t.deepEqual(await conform(read(name)), {
      code: 0,
      stdout: `Result: the core matches the specification in ${steps} steps of 1 trace.\n`,
      stderr: '',
    })
  }
})

test('--verbose shows the changes of every step side by side', async (t) => {
  const { stdout } = await conform(SNAPSHOT, '--verbose')
  t.regex(stdout, /^ +specification +core$/m)
  t.is(stdout.match(/^line \d+, /gm)?.length, lines.length - 1)
  t.regex(stdout, /^line \d+, AdvanceCommitIndex: .*\n {4}commitIndex +1 +1$/m)
  t.notRegex(stdout, /^ {2}>|.{121}/m)
})

const MISMATCHES = [
  ['AdvanceCommitIndex', '"commitIndex":1', '"commitIndex":2', 'commitIndex', '2', '1'],
  ['AdvanceCommitIndex', '"commitIndex":1', '', 'commitIndex', '0', '1'],
  ['BecomeLeader', '"role":"Leader"', '"role":"Leader","currentTerm":7', 'currentTerm', '7', '1'],
  ['ClientRequest', '"term":1', '"term":2', 'log[1].term', '2', '1'],
  ['AppendEntries', '"leaderCommit":0', '"leaderCommit":1', 'sent[1].leaderCommit', '1', '0'],
  ['RequestVote', /"sent":.*/, '"sent":[]}', 'sent[1]', '(absent)', '{'],
  ['ApplyEntry', /"digest":"\w+"/, '"digest":"0"', 'digest', '"0"', '"'],
  ['Timeout', '"logLength":0', '"logLength":3', 'logLength', '3', '0'],
] as const

for (const [name, passage, replacement, field, spec, core] of MISMATCHES)
  test(`a mismatch names the line, ${field} and the values ${spec} and ${core}`, async (t) => {
    const { text, number } = edited(action(name), passage, replacement)
    const { code, stdout } = await conform(text)
    t.is(code, 1)
    t.true(stdout.startsWith(`run.ndjson:${number}: the replay fails at this line\n`), stdout)
    t.regex(stdout, /^Mismatch: the core matches the specification, but not the trace/m)
    const values = `First difference: ${field}\n  specification  ${spec}\n  core           ${core}`
    t.true(stdout.includes(values), stdout)
    t.regex(stdout, new RegExp(`^ {2}> [^]*^Rule: +${name} at src/raft/\\w+\\.ts:\\d+$`, 'm'))
  })

test('--json has the line and the field of a mismatch', async (t) => {
  const { text, number } = edited(action('TakeSnapshot'), '"from":2', '"from":9')
  const { code, stdout } = await conform(text, '--json', '--verbose')
  t.is(code, 1)
  const field = { path: 'lastLogIndex', spec: '8', core: '1' }
  t.like(JSON.parse(stdout), {
    verdict: 'deviates',
    traces: [{ file: 'run.ndjson', replayed: number - 1, mismatch: { line: number, field } }],
  })
})

test('the names of the servers and the order within a set do not matter', async (t) => {
  for (const name of ['10', 'length', 'a-stranger'])
    t.like(await conform(SNAPSHOT.replaceAll('"s3"', `"${name}"`)), { code: 0 })
})

const UNREPLAYABLE = [
  ['"format"', 'spec/Raft.tla', 'my-raft', 'not a trace of the specification'],
  ['"format"', '"changes",', '', 'does not declare'],
  ['"format"', '"version":1', '"version":1,"inFlight":"unknown"', 'initial state'],
  ['"format"', '"version":1', '"version":1,"mayLoseLines":true', 'lines may be missing'],
  [action('BecomeLeader'), action('BecomeLeader'), '"actions":["BecomeLeader"]', 'exactly one'],
  [action('BecomeLeader'), ',"sent":[]', '', 'no "sent"'],
  [action('BecomeLeader'), '"sent"', '"interrupted":true,"sent"', 'has "interrupted"'],
  [action('AppendEntries'), /,"n":\d/, '', 'needs args.j, args.n'],
  [action('AdvanceCommitIndex'), '"N":1', '"N":5', 'does not enable this AdvanceCommitIndex'],
  [action('RequestVote'), ',"leadershipTransfer":false', '', 'lacks a field'],
  [action('ApplyEntry'), /,"digest":"\w+"/, '', 'no "digest"'],
  [action('HandleAppendEntriesRequest'), '"prevLogTerm":0,', '', 'no earlier line sends'],
  [action('HandleAppendEntriesResponse'), '"matchIndex":1', '"matchIndex":9', 'no earlier line'],
] as const

for (const [marker, passage, replacement, reason] of UNREPLAYABLE)
  test(`a trace that cannot be replayed points to check: ${reason}`, async (t) => {
    const { text, number } = edited(marker, passage, replacement)
    const { code, stdout, stderr } = await conform(text)
    t.deepEqual([code, stdout], [2, ''])
    t.true(stderr.startsWith(`run.ndjson:${number}: cannot replay this trace, because`), stderr)
    t.true(stderr.includes(reason), stderr)
    t.regex(stderr, /check run\.ndjson\n$/)
  })

test('a trace without steps, or with a torn last line, is invalid input', async (t) => {
  t.like(await conform(`${lines[0] ?? ''}\n`), { code: 2, stdout: '' })
  const torn = await conform(SNAPSHOT.slice(0, -20))
  t.like(torn, { code: 2, stdout: '' })
  t.regex(torn.stderr, new RegExp(`^run.ndjson:${lines.length}: the line is incomplete`))
})

test('traces cannot be combined with models or their options', async (t) => {
  t.regex((await conform(SNAPSHOT, 'PlainRaft')).stderr, /^PlainRaft: no such file/)
  t.regex((await conform(SNAPSHOT, '--workers', '1')).stderr, /apply only to models/)
})

test('a read that is missing, invented or served too early is a mismatch', async (t) => {
  const { io, stdout } = specIo({})
  await main(
    [
      'generate',
      '--servers',
      '1',
      '--options',
      'ReadIndex,LeaderNoOp',
      '--goal',
      'ServeRead("s1")',
    ],
    io,
  )
  t.like(await conform(stdout()), { code: 0 })
  for (const [passage, replacement, field] of [
    ['"begun":["r1"]', '"begun":[]', 'reads.begun'],
    ['"served":["r1"', '"served":["other"', 'reads.served'],
    ['"begun":["r1"]', '"begun":["r1"],"served":["r1"]', 'reads.served'],
  ] as const) {
    const result = await conform(stdout().replace(passage, replacement))
    t.is(result.code, 1)
    t.true(result.stdout.includes(`First difference: ${field}`), result.stdout)
  }
})
