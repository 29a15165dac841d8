import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { spawnAdapter } from '../../../src/cli/io/adapterProcess.ts'
import { main } from '../../../src/cli/program.ts'
import { HandleRequestVoteRequest } from '../../../src/raft/LeaderElection.ts'
import { coreAdapter, type CoreAdapterOptions } from '../../adapter/coreAdapter.ts'
import { specIo } from '../specIo.ts'
import { replay, replayOn } from './replayOn.ts'

test('an incorrect rule is reported as a divergence, and the saved trace also fails check', async (t) => {
  const wrong: CoreAdapterOptions = {
    grain: 'step',
    rules: {
      HandleRequestVoteRequest: (constants, server, argument) =>
        HandleRequestVoteRequest(constants, { ...server, votedFor: null }, argument),
    },
  }
  const { code, stdout, io, files } = await replay(wrong, '--save', 'run.ndjson')
  t.is(code, 1)
  t.regex(
    stdout,
    /^seed \d: [^\n]* at event \d+, on server s\d\n {2}Figure 2.*\n.*HandleRequestVoteRequest:/,
  )
  t.regex(stdout, /\n {2}last request: {2}\{"event":\{[^\n]+\n {2}last response: \{"state":/)
  t.true(files.has('run.ndjson'))
  t.is(await main(['check', 'run.ndjson'], io), 1)
})

test('rejecting an input that the specification enables is a failure', async (t) => {
  const { code, stdout } = await replay({
    grain: 'step',
    rules: { ClientRequest: () => none },
  })
  t.is(code, 1)
  t.regex(stdout, /^seed 1: server s\d rejected ClientRequest, which the specification enables\n/)
  t.regex(stdout, /\n {2}Reason given: no rule is enabled\n/)
})

test('omitting an action that the adapter declared as automatic is a failure', async (t) => {
  const { code, stdout } = await replay({
    grain: 'step',
    rules: { AdvanceCommitIndex: () => none },
  })
  t.is(code, 1)
  t.regex(
    stdout,
    /^seed 1: server s\d did not take AdvanceCommitIndex, which the adapter declares as automatic/,
  )
})

test('a rejection is only counted if the reported state cannot show that it is wrong', async (t) => {
  const { code, stdout } = await replay(
    { grain: 'step', show: ({ currentTerm, role }) => ({ currentTerm, role }) },
    ...['--options', 'Compaction'],
  )
  t.is(code, 0, stdout)
  t.regex(stdout, /\n {2}events +\d+ accepted, [1-9]\d* rejected\n/)
})

/** Returns an adapter that behaves like the core but replaces its responses to `kind` requests. */
const withResponse = (kind: 'init' | 'event', respond: string | ((given: string) => string)) => {
  const core = coreAdapter({ grain: 'step' })
  return (line: string): string => {
    if (!line.startsWith(`{"${kind}"`)) return core(line)
    return typeof respond === 'string' ? respond : respond(core(line))
  }
}

const invalidResponses: readonly (readonly [
  title: string,
  respond: (line: string) => string,
  message: RegExp,
])[] = [
  [
    'that is not JSON',
    withResponse('event', 'ok'),
    /^seed 1: invalid JSON: "ok", expected one JSON object; the request was \{"event"/,
  ],
  ['without a state', withResponse('event', '{"sent":[]}'), /state is missing/],
  [
    'with an unknown key',
    withResponse('event', '{"state":{"term":1},"sent":[]}'),
    /state has the unknown key "term"/,
  ],
  [
    'with a sent message that is not an object',
    withResponse('event', '{"state":{},"sent":[1]}'),
    /sent\[0\] is 1, expected a message/,
  ],
  [
    'with an unknown message type',
    withResponse('event', '{"state":{},"sent":[{"type":"Vote"}]}'),
    /sent\[0\]: type is "Vote", expected one of/,
  ],
  [
    'with a message that has no destination',
    withResponse('event', '{"state":{},"sent":[{"type":"TimeoutNowRequest"}]}'),
    /sent\[0\] is missing type or dest/,
  ],
  [
    'to init without the ready field',
    withResponse('init', '{"does":[]}'),
    /^seed 1: ready is missing.*; the request was \{"init"/,
  ],
  [
    'that declines every cluster',
    withResponse('init', '{"refused":"too many"}'),
    /^the adapter declined every run: too many\n$/,
  ],
]

for (const [title, respond, message] of invalidResponses)
  test(`a response ${title} causes exit code 2`, async (t) => {
    const { code, stdout, stderr } = await replayOn(respond)
    t.deepEqual([code, stdout], [2, ''])
    t.regex(stderr, message)
  })

test('the Raft options that the adapter reports override the requested options', async (t) => {
  const { code, stdout } = await replay({ grain: 'step', options: ['LeaderNoOp'] })
  t.is(code, 0, stdout)
  t.regex(stdout, /^the core 1: conforms, 600 events in 3 runs, with the option LeaderNoOp\n/)
})

test('the note field of a message is delivered to the recipient and is not checked', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  let sent = 0
  const returned = new Set<unknown>()
  const respond = (line: string): string => {
    const { event } = JSON.parse(line) as {
      readonly event?: { readonly message?: { note: number } }
    }
    if (event?.message !== undefined) returned.add(event.message.note)
    const given = JSON.parse(core(line)) as { readonly sent?: readonly object[] }
    const noted = given.sent?.map((message) => ({ ...message, note: sent++ }))
    return JSON.stringify({ ...given, sent: noted })
  }
  const { code, stdout } = await replayOn(respond)
  t.is(code, 0, stdout)
  t.true(returned.size > 100)
  t.true([...returned].every((note) => typeof note === 'number' && note < sent))
})

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'

test('a trace that provides no inputs does not pass', async (t) => {
  const trace = `${header}\n{"server":"s1","action":"BecomeLeader"}\n{"server":"s1"}\n`
  const { code, stderr } = await replayOn(coreAdapter({ grain: 'step' }), ['run.ndjson'], {
    'run.ndjson': trace,
  })
  t.is(code, 2)
  t.regex(stderr, /^no input could be sent in any run; use a trace with actions/)
})

test('an adapter whose responses are all empty does not pass', async (t) => {
  const { code, stderr } = await replayOn(withResponse('event', '{"state":{},"sent":[]}'))
  t.is(code, 2)
  t.regex(stderr, /^nothing was compared because "state" and "sent" were empty in every response/)
})

test('runs that the adapter declines are skipped and counted', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  const declines = (line: string): string =>
    line.startsWith('{"init"') && line.includes('PreVote') ? '{"refused":"no PreVote"}' : core(line)
  const { code, stdout } = await replayOn(declines, ['a.ndjson', 'b.ndjson', 'a.ndjson'], {
    'a.ndjson': `${header.replace('}', ',"options":["PreVote"]}')}\n{"server":"s1","action":"Timeout"}\n`,
    'b.ndjson': `${header}\n{"server":"s1","action":"Timeout"}\n{"server":"s1","action":"ServeRead"}\n`,
  })
  t.is(code, 0)
  t.regex(stdout, /^the core 1: conforms, 1 event in 1 run\n {2}declined +2 runs: no PreVote\n/)
})

test('--json prints one document for both a passing and a failing run', async (t) => {
  const good = await replay({ grain: 'step' }, '--json')
  t.like(JSON.parse(good.stdout), { verdict: 'conforms', runs: 3, driven: 600, refused: 0 })
  const bad = await replay({ grain: 'step', rules: { Timeout: () => none } }, '--json')
  t.is(bad.code, 1)
  t.like(JSON.parse(bad.stdout), { verdict: 'refused', run: 'seed 1', why: 'no rule is enabled' })
})

const tooLong = `${header}\n${'{"server":"s1"}\n'.repeat(100_001)}`

for (const [title, text, message] of [
  ['is missing', undefined, /^run\.ndjson: no such file/],
  [
    'sets an initial state',
    `${header.replace('}', ',"initial":{}}')}\n{"server":"s1"}\n`,
    /^run\.ndjson:1: the header sets "initial", but/,
  ],
  ['has too many events', tooLong, /^run\.ndjson:100002: the trace has more than 100,000 events/],
] as const)
  test(`a trace that ${title} is rejected with its file name`, async (t) => {
    const files = text === undefined ? {} : { 'run.ndjson': text }
    const { code, stderr } = await replayOn(coreAdapter({ grain: 'step' }), ['run.ndjson'], files)
    t.is(code, 2)
    t.regex(stderr, message)
  })

test('replay requires a trace or an adapter', async (t) => {
  const { io, stderr } = specIo({})
  t.is(await main(['replay'], io), 2)
  t.regex(stderr(), /^nothing to replay; specify a trace file or --adapter\n$/)
})

// Run serially, because concurrent tests block the event loop and could trigger the timeout.
test.serial(
  'an adapter that exits early is reported with the end of its standard error',
  async (t) => {
    const { io, stderr } = specIo({}, { spawnAdapter })
    const command = 'echo "no such port" >&2; exit 4'
    t.is(await main(['replay', '--adapter', command], io), 2)
    t.regex(
      stderr(),
      /^seed 1: the process exited with code 4; the request was \{"init"[^\n]*\n  last lines of the adapter's standard error:\n  no such port\n/,
    )
  },
)

test('an adapter may ignore a message as if it were lost, but no other input', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  const ignoring = (part: string) => (line: string) =>
    line.includes(part) ? '{"lost":"it is deaf"}' : core(line)
  const deaf = await replayOn(ignoring('"message":'))
  t.is(deaf.code, 2)
  t.regex(deaf.stderr, /^the adapter ignored every message, so elections/)
  const some = await replayOn(ignoring('"AppendEntriesResponse"'))
  t.is(some.code, 0, some.stdout)
  t.regex(some.stdout, /\n {2}events +\d+ accepted, 0 rejected, \d+ messages ignored\n/)
  const idle = await replayOn((line) =>
    line.includes('"event":') ? '{"lost":"it is idle"}' : core(line),
  )
  t.is(idle.code, 1)
  t.regex(
    idle.stdout,
    /rejected \w+, which the specification enables\n {2}Reason given: it is idle\n/,
  )
})

test('incompatible Raft options are rejected', async (t) => {
  const { code, stderr } = await replay(
    { grain: 'step' },
    ...['--options', 'AsynchronousStorage,ConfigurationAppliedLate'],
  )
  t.is(code, 2)
  t.regex(stderr, /remove AsynchronousStorage/)
})

test('the report lists the Raft options of all runs, not only the last run', async (t) => {
  const step = '{"server":"s1","action":"Timeout"}\n'
  const { stdout } = await replayOn(coreAdapter({ grain: 'step' }), ['a.ndjson', 'b.ndjson'], {
    'a.ndjson': `${header.replace('}', ',"options":["LeaderNoOp"]}')}\n${step}`,
    'b.ndjson': `${header}\n${step}`,
  })
  t.regex(stdout, /^the core 1: conforms, 2 events in 2 runs, with the option LeaderNoOp\n/)
})
