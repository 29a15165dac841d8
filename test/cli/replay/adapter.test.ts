import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { converse } from '../../../src/cli/io/conversation.ts'
import { main } from '../../../src/cli/program.ts'
import { HandleRequestVoteRequest } from '../../../src/raft/LeaderElection.ts'
import { coreAdapter, type CoreAdapter } from '../../adapter/coreAdapter.ts'
import { specIo } from '../specIo.ts'
import { replay, replayOn } from './replayOn.ts'

test('a wrong rule diverges, is explained, and what was saved diverges for check too', async (t) => {
  const wrong: CoreAdapter = {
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
    /^seed \d: [^\n]* at event \d+, on server s\d\n {2}Figure 2.*\n.*HandleRequestVoteRequest /,
  )
  t.regex(stdout, /\n {2}asked: {4}\{"event":\{[^\n]+\n {2}answered: \{"state":/)
  t.true(files.has('run.ndjson'))
  t.is(await main(['check', 'run.ndjson'], io), 1)
})

test('a refusal of what the specification enables is a divergence', async (t) => {
  const { code, stdout } = await replay({
    grain: 'step',
    rules: { ClientRequest: () => none },
  })
  t.is(code, 1)
  t.regex(stdout, /^seed 1: server s\d refuses ClientRequest, which the specification enables\n/)
  t.regex(stdout, /\n {2}It says: no rule is enabled\n/)
})

test('what the implementation says that it does by itself has to be done', async (t) => {
  const { code, stdout } = await replay({
    grain: 'step',
    rules: { AdvanceCommitIndex: () => none },
  })
  t.is(code, 1)
  t.regex(stdout, /^seed 1: server s\d has not done AdvanceCommitIndex, which it says that it does/)
})

test('what a state leaves out leaves open whether a refusal is right, which is then counted', async (t) => {
  const { code, stdout } = await replay(
    { grain: 'step', show: ({ currentTerm, role }) => ({ currentTerm, role }) },
    ...['--options', 'Compaction'],
  )
  t.is(code, 0, stdout)
  t.regex(stdout, /\n {2}events +\d+ driven, [1-9]\d* refused\n/)
})

/** Answers as the core does, but the lines of one kind otherwise. */
const otherwise = (kind: 'init' | 'event', answer: string | ((given: string) => string)) => {
  const core = coreAdapter({ grain: 'step' })
  return (line: string): string => {
    if (!line.startsWith(`{"${kind}"`)) return core(line)
    return typeof answer === 'string' ? answer : answer(core(line))
  }
}

const nonsense: readonly (readonly [
  title: string,
  answer: (line: string) => string,
  message: RegExp,
])[] = [
  [
    'that is no JSON',
    otherwise('event', 'ok'),
    /^seed 1: broken JSON: "ok", expected one JSON object; it was asked \{"event"/,
  ],
  ['without its state', otherwise('event', '{"sent":[]}'), /state is missing/],
  [
    'with an unknown key',
    otherwise('event', '{"state":{"term":1},"sent":[]}'),
    /state has the unknown key "term"/,
  ],
  [
    'that sends no message',
    otherwise('event', '{"state":{},"sent":[1]}'),
    /sent\[0\] is 1, expected a message/,
  ],
  [
    'that sends a wrong message',
    otherwise('event', '{"state":{},"sent":[{"type":"Vote"}]}'),
    /sent\[0\]: type is "Vote", expected one of/,
  ],
  [
    'that sends to nobody',
    otherwise('event', '{"state":{},"sent":[{"type":"TimeoutNowRequest"}]}'),
    /sent\[0\] lacks type or dest/,
  ],
  [
    'that is not ready',
    otherwise('init', '{"does":[]}'),
    /^seed 1: ready is missing.*; it was asked \{"init"/,
  ],
  [
    'that declines every cluster',
    otherwise('init', '{"refused":"too many"}'),
    /^no run was accepted: too many\n$/,
  ],
]

for (const [title, answer, message] of nonsense)
  test(`an answer ${title} is reported as such`, async (t) => {
    const { code, stdout, stderr } = await replayOn(answer)
    t.deepEqual([code, stdout], [2, ''])
    t.regex(stderr, message)
  })

test('what the implementation says of its options counts, not what was asked for', async (t) => {
  const { code, stdout } = await replay({ grain: 'step', options: ['LeaderNoOp'] })
  t.is(code, 0, stdout)
  t.regex(stdout, /^the core 1: conforms, 600 events in 3 runs, with the option LeaderNoOp\n/)
})

test('what a message has under note comes back to its receiver, and is not judged', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  let sent = 0
  const returned = new Set<unknown>()
  const answer = (line: string): string => {
    const { event } = JSON.parse(line) as {
      readonly event?: { readonly message?: { note: number } }
    }
    if (event?.message !== undefined) returned.add(event.message.note)
    const given = JSON.parse(core(line)) as { readonly sent?: readonly object[] }
    const noted = given.sent?.map((message) => ({ ...message, note: sent++ }))
    return JSON.stringify({ ...given, sent: noted })
  }
  const { code, stdout } = await replayOn(answer)
  t.is(code, 0, stdout)
  t.true(returned.size > 100)
  t.true([...returned].every((note) => typeof note === 'number' && note < sent))
})

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'

test('a trace of which nothing can be asked for is no pass', async (t) => {
  const trace = `${header}\n{"server":"s1","action":"BecomeLeader"}\n{"server":"s1"}\n`
  const { code, stderr } = await replayOn(coreAdapter({ grain: 'step' }), ['run.ndjson'], {
    'run.ndjson': trace,
  })
  t.is(code, 2)
  t.regex(stderr, /^nothing could be asked for in any run; expected a trace whose inputs/)
})

test('answers that say nothing are no pass', async (t) => {
  const { code, stderr } = await replayOn(otherwise('event', '{"state":{},"sent":[]}'))
  t.is(code, 2)
  t.regex(stderr, /^nothing was compared, since no answer has anything in "state" or "sent"/)
})

test('a cluster that is declined is left out and counted', async (t) => {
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

test('--json gives one document, of a pass and of a divergence', async (t) => {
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
    'starts elsewhere',
    `${header.replace('}', ',"initial":{}}')}\n{"server":"s1"}\n`,
    /^run\.ndjson:1: the header gives "initial", but/,
  ],
  [
    'is too long to be held',
    tooLong,
    /^run\.ndjson:100002: an implementation is driven by 100000 lines at most/,
  ],
] as const)
  test(`a trace that ${title} is refused by its name`, async (t) => {
    const files = text === undefined ? {} : { 'run.ndjson': text }
    const { code, stderr } = await replayOn(coreAdapter({ grain: 'step' }), ['run.ndjson'], files)
    t.is(code, 2)
    t.regex(stderr, message)
  })

test('without a trace the core has nothing to replay', async (t) => {
  const { io, stderr } = specIo({})
  t.is(await main(['replay'], io), 2)
  t.regex(stderr(), /^name a trace to replay on the core, or an implementation with --adapter\n$/)
})

// Alone: the others keep this process busy, and its clock would run out before it looks.
test.serial('a process that does not answer is reported with its last words', async (t) => {
  const { io, stderr } = specIo({}, { converse })
  const command = 'echo "no such port" >&2; exit 4'
  t.is(await main(['replay', '--adapter', command], io), 2)
  t.regex(
    stderr(),
    /^seed 1: it ended with exit code 4; it was asked \{"init"[^\n]*\n  its standard error ends with:\n  no such port\n/,
  )
})

test('a message may be ignored, as if it were lost, and nothing else', async (t) => {
  const core = coreAdapter({ grain: 'step' })
  const ignoring = (part: string) => (line: string) =>
    line.includes(part) ? '{"lost":"it is deaf"}' : core(line)
  const deaf = await replayOn(ignoring('"message":'))
  t.is(deaf.code, 2)
  t.regex(deaf.stderr, /^every message was ignored, so nothing of elections/)
  const some = await replayOn(ignoring('"AppendEntriesResponse"'))
  t.is(some.code, 0, some.stdout)
  t.regex(some.stdout, /\n {2}events +\d+ driven, 0 refused, \d+ messages ignored\n/)
  const idle = await replayOn((line) =>
    line.includes('"event":') ? '{"lost":"it is idle"}' : core(line),
  )
  t.is(idle.code, 1)
  t.regex(idle.stdout, /refuses \w+, which the specification enables\n {2}It says: it is idle\n/)
})

test('options that do not go together drive nothing', async (t) => {
  const { code, stderr } = await replay(
    { grain: 'step' },
    ...['--options', 'AsynchronousStorage,ConfigurationAppliedLate'],
  )
  t.is(code, 2)
  t.regex(stderr, /leave out AsynchronousStorage/)
})

test('the options of all runs are named, not those of the last', async (t) => {
  const step = '{"server":"s1","action":"Timeout"}\n'
  const { stdout } = await replayOn(coreAdapter({ grain: 'step' }), ['a.ndjson', 'b.ndjson'], {
    'a.ndjson': `${header.replace('}', ',"options":["LeaderNoOp"]}')}\n${step}`,
    'b.ndjson': `${header}\n${step}`,
  })
  t.regex(stdout, /^the core 1: conforms, 2 events in 2 runs, with the option LeaderNoOp\n/)
})
