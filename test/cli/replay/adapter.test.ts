import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { spawnAdapter } from '../../../src/cli/io/adapterProcess.ts'
import { main } from '../../../src/cli/program.ts'
import { HandleRequestVoteRequest } from '../../../src/raft/LeaderElection.ts'
import { HandlePreVoteRequest } from '../../../src/raft/PreVote.ts'
import { coreAdapter, type CoreAdapterOptions } from '../../adapter/coreAdapter.ts'
import { specIo } from '../specIo.ts'
import { replay, replayOn } from './replayOn.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'

const forgetsVote: CoreAdapterOptions = {
  grain: 'step',
  rules: {
    HandleRequestVoteRequest: (constants, server, argument) =>
      HandleRequestVoteRequest(constants, { ...server, votedFor: null }, argument),
  },
}

test('an incorrect rule is reported as a violation and a deviation, and the saved trace also fails check', async (t) => {
  const { code, stdout, io, files } = await replay(forgetsVote, '--save', 'run.ndjson')
  t.is(code, 1)
  const lastLine = files.get('run.ndjson')?.trimEnd().split('\n').length ?? 0
  t.true(stdout.startsWith(`seed 1, line ${lastLine}: safety: violates VoteRetention\n`), stdout)
  t.regex(stdout, /: deviates \(unexplained: HandleRequestVoteRequest\.votedFor-cleared\)\n/)
  t.regex(stdout, /\n {2}last request: {2}\{"event":\{[^\n]+\n {2}last response: \{"state":/)
  t.notRegex(stdout, /header/, 'an adapter has no header to correct')
  t.is(await main(['check', 'run.ndjson'], io), 1)
})

test('--verbose adds the details of a finding', async (t) => {
  t.notRegex((await replay(forgetsVote)).stdout, /Not fully checked/)
  t.regex((await replay(forgetsVote, '--verbose')).stdout, /Not fully checked/)
})

test('neither accepting its deviation nor waiving another rule hides a violation', async (t) => {
  const accept = ['--accept', 'HandleRequestVoteRequest.votedFor-cleared']
  const { code, stdout } = await replay(forgetsVote, ...accept, '--waive', 'ApplyOrder', '--json')
  t.is(code, 1)
  t.like(JSON.parse(stdout), {
    violations: [{ rule: 'VoteRetention', waived: false }],
    deviations: [{ accepted: true }],
  })
})

/** Understates leaderCommit in every request, which is a benign deviation. */
const understatesCommit = (): ((line: string) => string) => {
  const core = coreAdapter({ grain: 'step' })
  return (line) => core(line).replaceAll(/"leaderCommit":\d+/g, '"leaderCommit":0')
}

test('a benign deviation fails a run only with --strict, unless it is accepted', async (t) => {
  const lenient = await replayOn(understatesCommit())
  t.is(lenient.code, 0, lenient.stdout)
  t.regex(
    lenient.stdout,
    /: deviates \(only known benign deviations\)\n.*leader-commit-understated/,
  )
  const strict = await replayOn(understatesCommit(), ['--strict'])
  t.is(strict.code, 1)
  t.regex(strict.stdout, /^seed \d, line \d+: .* \(benign: leader-commit-understated\)\n/)
  const flags = ['--strict', '--accept', 'leader-commit-understated']
  t.is((await replayOn(understatesCommit(), flags)).code, 0)
})

test('overstating matchIndex is an unexplained deviation', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  const { code, stdout } = await replayOn((line) =>
    core(line).replace(/("success":true[^}]*"matchIndex":)\d+/, '$199'),
  )
  t.is(code, 1)
  t.regex(stdout, /deviates \(unexplained: AppendEntriesResponse\.matchIndex-higher\)/)
})

test('granting a pre-vote for a stale log is an unexplained deviation', async (t) => {
  const ignoresLog: CoreAdapterOptions = {
    grain: 'step',
    rules: {
      HandlePreVoteRequest: (constants, server, { m }) =>
        HandlePreVoteRequest(constants, server, {
          m: m.type === 'PreVoteRequest' ? { ...m, lastLogTerm: m.term } : m,
        }),
    },
  }
  const { code, stdout } = await replay(ignoresLog, '--options', 'PreVote', '--walks', '20')
  t.is(code, 1, stdout)
  t.regex(stdout, /deviates \(unexplained: PreVoteResponse\./)
})

test('a waived violation passes, and the report names only the rules that were violated', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  const forgets = (line: string): string =>
    line.includes('"Restart"')
      ? core(line).replace(/"votedFor":"s\d"/, '"votedFor":null')
      : core(line)
  const trace = `${header}\n{"server":"s1","action":"Timeout"}\n{"server":"s1","action":"Restart"}\n`
  const flags = ['--accept', 'Restart.votedFor-cleared', '--waive', 'SingleVote,VoteRetention']
  const { code, stdout } = await replayOn(forgets, ['run.ndjson', ...flags], {
    'run.ndjson': trace,
  })
  t.is(code, 0, stdout)
  t.regex(stdout, /^the core 1: safety: violates VoteRetention \(waived\) in 2 events of 1 run\n/)
})

for (const [option, name, message] of [
  ['--accept', 'AppendEntries.nextIndex', /--accept has the unknown name/],
  ['--waive', 'ElectionSafety', /--waive names ElectionSafety, a safety property/],
] as const)
  test(`${option} ${name} is rejected before the first request`, async (t) => {
    const { code, stderr } = await replayOn(() => t.fail('expected no request'), [option, name])
    t.is(code, 2)
    t.regex(stderr, message)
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
  t.regex(stdout, /^the core 1: safety: no violation found [^]*: conformance: conforms\n/)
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
  t.regex(stdout, /^the core 1: .* in 600 events of 3 runs, with the option LeaderNoOp\n/)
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
  t.is(code, 0, stdout)
  t.regex(stdout, /^the core 1: .* in 1 event of 1 run\n[^]*\n {2}declined +2 runs: no PreVote\n/)
})

test('--json prints one document for both a passing and a failing run', async (t) => {
  const good = await replay({ grain: 'step' }, '--json')
  t.like(JSON.parse(good.stdout), {
    verdict: 'passed',
    safety: 'no violation found',
    conformance: 'conforms',
    runs: 3,
    driven: 600,
    refused: 0,
  })
  const bad = await replay({ grain: 'step', rules: { Timeout: () => none } }, '--json')
  t.is(bad.code, 1)
  t.like(JSON.parse(bad.stdout), {
    verdict: 'failed',
    conformance: 'deviates',
    failure: { kind: 'rejected', run: 'seed 1', why: 'no rule is enabled' },
  })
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
  t.regex(stdout, /^the core 1: .* in 2 events of 2 runs, with the option LeaderNoOp\n/)
})
