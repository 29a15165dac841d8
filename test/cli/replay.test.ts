import test from 'ava'
import { main } from '../../src/cli/program.ts'
import type { Io } from '../../src/cli/io/Io.ts'
import { memoryIo } from './memoryIo.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
const timeout =
  '{"server":"s1","action":"Timeout","state":{"currentTerm":1,"role":"Candidate"},"sent":[]}'
const request =
  '{"type":"RequestVoteRequest","source":"s1","dest":"s2","term":1,"lastLogIndex":0,"lastLogTerm":0}'
const requestVote = `{"server":"s1","action":"RequestVote","args":{"j":"s2"},"sent":[${request}]}`

/** Replays one trace on the core, and returns the exit code and the output. */
const replayText = async (
  text: string,
  flags: readonly string[] = [],
  overrides: Partial<Io> = {},
) => {
  const { io, stdout, stderr } = memoryIo({ 'run.ndjson': text }, overrides)
  const code = await main(['replay', 'run.ndjson', ...flags], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

const textOf = (...lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('')

test('a matching trace passes, and the report lists the replayed actions', async (t) => {
  const { code, stdout, stderr } = await replayText(textOf(header, timeout, requestVote))
  t.deepEqual([code, stderr], [0, ''])
  t.regex(
    stdout,
    /^run\.ndjson: the core conforms, 2 events\n {2}actions +Timeout 1, RequestVote 1/,
  )
})

test('an action that the core does not enable is reported as a mismatch', async (t) => {
  const { code, stdout } = await replayText(
    textOf(header, '{"server":"s1","action":"BecomeLeader"}'),
  )
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:2: the core deviates\n {2}The rule is not enabled in the core:\n {6}\{"action":"BecomeLeader","i":"s1"\}\n/,
  )
})

test('a state mismatch is reported field by field', async (t) => {
  const { code, stdout } = await replayText(textOf(header, timeout.replace(':1,', ':2,')))
  t.is(code, 1)
  t.regex(stdout, /^run\.ndjson:2: [^]*currentTerm: expected 1, observed 2\n/)
})

test('a message mismatch reports both the missing and the unexpected message', async (t) => {
  const other = requestVote.replace('"lastLogIndex":0', '"lastLogIndex":1')
  const { code, stdout } = await replayText(textOf(header, timeout, other))
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:3: [^]*The core sends [^\n]*RequestVoteRequest[^\n]*does not show\n/,
  )
  t.regex(stdout, /The trace shows [^\n]*"lastLogIndex":1[^\n]*the core does not send\n/)
})

test('a line without the arguments of its action cannot be replayed', async (t) => {
  t.deepEqual(await replayText(textOf(header, '{"server":"s1","action":"ClientRequest"}')), {
    code: 2,
    stdout: '',
    stderr:
      'run.ndjson:2: the line is missing args.v, which replay requires; add it, or use check, which can infer it\n',
  })
})

test('a truncated last line is skipped and reported', async (t) => {
  const { code, stdout } = await replayText(`${textOf(header, timeout)}{"server":"s1"`)
  t.is(code, 0)
  t.regex(stdout, /conforms, 1 event\n[^]*line 3 is incomplete and was ignored\n/)
})

test('an empty file is rejected', async (t) => {
  const { code, stdout, stderr } = await replayText('')
  t.deepEqual([code, stdout], [2, ''])
  t.regex(stderr, /^run\.ndjson: the file is empty, expected a raft-trace/)
})

for (const [field, value] of [
  ['initial', '{}'],
  ['network', '"ordered"'],
  ['logMayLoseTail', 'true'],
])
  test(`a header that sets "${field ?? ''}" is rejected instead of ignored`, async (t) => {
    const text = textOf(`${header.slice(0, -1)},"${field ?? ''}":${value ?? ''}}`, timeout)
    const { code, stderr } = await replayText(text)
    t.is(code, 2)
    t.regex(stderr, new RegExp(`^run\\.ndjson:1: the header sets "${field ?? ''}"`))
  })

test('an interrupted step is rejected instead of reported as a difference', async (t) => {
  const line =
    '{"server":"s1","actions":["Timeout","Restart"],"interrupted":true,"state":{"currentTerm":0}}'
  const { code, stderr } = await replayText(textOf(header, line))
  t.is(code, 2)
  t.regex(stderr, /^run\.ndjson:2: the step is interrupted/)
})

test('each trace gets its own verdict, and the most severe verdict sets the exit code', async (t) => {
  const { io, stdout, stderr } = memoryIo({
    'good.ndjson': textOf(header, timeout),
    'bad.ndjson': textOf(header, timeout.replace(':1,', ':2,')),
  })
  t.is(await main(['replay', 'good.ndjson', 'bad.ndjson'], io), 1)
  t.regex(stdout(), /^good\.ndjson: the core conforms[^]*\nbad\.ndjson:2: the core deviates\n/)
  t.is(await main(['replay', 'none.ndjson', 'bad.ndjson'], io), 2)
  t.is(stderr(), 'none.ndjson: no such file or directory; check the path\n')
})

test('--json prints one document with a verdict for each trace', async (t) => {
  const { io, stdout } = memoryIo({ 'good.ndjson': textOf(header, timeout) })
  t.is(await main(['replay', '--json', 'good.ndjson', 'none.ndjson'], io), 2)
  t.like(JSON.parse(stdout()), [
    { file: 'good.ndjson', verdict: 'conforms' },
    { file: 'none.ndjson', verdict: 'unusable' },
  ])
})

test('a terminal shows the number of events read and then erases the progress line', async (t) => {
  let milliseconds = 0
  const { code, stderr } = await replayText(textOf(header, timeout), [], {
    stderrIsTerminal: true,
    now: () => (milliseconds += 1000),
  })
  t.is(code, 0)
  t.regex(stderr, /run\.ndjson: 1 event\b/)
  t.true(stderr.endsWith('\r\u001b[2K'))
})
