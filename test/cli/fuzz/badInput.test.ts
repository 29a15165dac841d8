/** Tests that `fuzz` neither passes nor blames the implementation if its input is invalid or too poor. */
import test from 'ava'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import { main } from '../../../src/cli/program.ts'
import { coreAdapter } from '../../fuzz/coreAdapter.ts'
import { specIo } from '../specIo.ts'
import { basic, fuzzOn, type Responder, searchOnly } from './fuzzOn.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'

/** Returns an adapter that behaves like the core but has a fixed response to one kind of request. */
const withResponse = (kind: 'init' | 'event', response: string): Responder => {
  const core = basic()
  const request = kind === 'init' ? /^\{"(init|reset)"/ : /^\{"event"/
  return (line) => (request.test(line) ? response : core(line))
}

for (const [title, kind, response, message] of [
  [
    'that is not JSON',
    'event',
    'ok',
    /^the adapter failed: invalid JSON: "ok".*\n {2}request: \{"event"/,
  ],
  ['without a state', 'event', '{"sent":[]}', /state is missing/],
  [
    'with an unknown key',
    'event',
    '{"state":{"term":1},"sent":[]}',
    /state has the unknown key "term"/,
  ],
  ['with an unknown timer', 'event', '{"state":{},"sent":[],"timers":["x"]}', /timers\[0\] is "x"/],
  [
    'with a message that is not an object',
    'event',
    '{"state":{},"sent":[1]}',
    /sent\[0\] is 1, expected a message/,
  ],
  [
    'with an unknown message type',
    'event',
    '{"state":{},"sent":[{"type":"Vote"}]}',
    /sent\[0\]: type is "Vote"/,
  ],
  [
    'with a message without a recipient',
    'event',
    '{"state":{},"sent":[{"type":"TimeoutNowRequest"}]}',
    /missing type or dest/,
  ],
  [
    'with a message to an unknown server',
    'event',
    '{"state":{},"sent":[{"type":"TimeoutNowRequest","dest":"0"}]}',
    /dest "0", expected one of s1/,
  ],
  [
    'to init without the ready field',
    'init',
    '{"does":[]}',
    /ready is missing.*\n {2}request: \{"init"/,
  ],
  [
    'with incompatible options',
    'init',
    '{"ready":true,"does":[],"options":["LeaseRead"]}',
    /LeaseRead requires/,
  ],
  [
    'that refuses every cluster',
    'init',
    '{"refused":"too many"}',
    /^the adapter refused every cluster: too many\n$/,
  ],
] as const)
  test(`a response ${title} causes exit code 2`, async (t) => {
    const { code, stdout, stderr, files } = await fuzzOn(withResponse(kind, response), [
      '--runs',
      '1',
    ])
    t.deepEqual([code, stdout, files.size], [2, '', 0])
    t.regex(stderr, message)
  })

for (const [flags, message] of [
  [['--accept', 'AppendEntries.nextIndex'], /--accept has the unknown name/],
  [['--waive', 'ElectionSafety'], /--waive names ElectionSafety, a safety property/],
  [['--only', 'walks'], /Expected any of gallery, crashes, search/],
] as const)
  test(`${flags.join(' ')} is rejected before the first request`, async (t) => {
    const { code, stderr } = await fuzzOn(() => t.fail('expected no request'), flags)
    t.is(code, 2)
    t.regex(stderr, message)
  })

for (const [title, text, message] of [
  ['is missing', undefined, /^run\.ndjson: no such file/],
  ['has no events', `${header}\n`, /^run\.ndjson: the trace has no complete event/],
  ['has an invalid line', `${header}\n{"server":1}\n`, /^run\.ndjson:2: server is 1/],
  [
    'ends in an incomplete line',
    `${header}\n{"server":"s1"}\n{"server":`,
    /^run\.ndjson:3: the line is incomplete/,
  ],
  [
    'has several groups',
    `${header}\n{"server":"s1","group":"a"}\n{"server":"s1","group":"b"}\n`,
    /^run\.ndjson:3: "group" differs from that of the first event/,
  ],
  [
    'sets an initial state',
    `${header.replace('}', ',"initial":{}}')}\n{"server":"s1"}\n`,
    /^run\.ndjson:1: the header sets "initial", but/,
  ],
  [
    'has too many events',
    `${header}\n${'{"server":"s1"}\n'.repeat(100_001)}`,
    /^run\.ndjson:100002: the trace has more than 100,000 events/,
  ],
] as const)
  test(`a trace that ${title} is rejected with its file name`, async (t) => {
    const files = text === undefined ? {} : { 'run.ndjson': text }
    const { code, stderr } = await fuzzOn(basic(), ['run.ndjson'], files)
    t.is(code, 2)
    t.regex(stderr, message)
  })

test('responses that show too little are inconclusive', async (t) => {
  const sparse = coreAdapter({ grain: 'step', options: [], show: () => ({}) })
  const { code, stdout } = await fuzzOn(sparse, searchOnly(2))
  t.is(code, 3)
  t.regex(stdout, /^the core 1: inconclusive: the responses show too little/)
  t.like(await fuzzOn(sparse, ['--only', 'gallery']), { code: 3 })
})

test('a replay is inconclusive if the adapter refuses the cluster or no input applies', async (t) => {
  const given = { 'run.ndjson': `${header}\n{"server":"s1","action":"ClientRequest"}\n` }
  t.like(await fuzzOn(withResponse('init', '{"refused":"no"}'), ['run.ndjson'], given), { code: 3 })
  t.like(await fuzzOn(basic(), ['run.ndjson'], given), { code: 3 })
})

const timeout = `${header}\n{"server":"s1","action":"Timeout"}\n`

test('an adapter that reports nothing does not pass a replay', async (t) => {
  const empty = withResponse('event', '{"state":{},"sent":[]}')
  t.like(await fuzzOn(empty, ['run.ndjson'], { 'run.ndjson': timeout }), { code: 3 })
})

test('a replay supplies a missing command, and skips an incomplete input', async (t) => {
  const lines = ['Timeout', 'ClientRequest', 'TransferLeadership'].map(
    (action) => `{"server":"s1","action":"${action}"}`,
  )
  const text = [
    header.replace(',"s2","s3"]', '],"options":["LeadershipTransfer"]'),
    ...lines,
    '',
  ].join('\n')
  const { code, stdout } = await fuzzOn(coreAdapter({ grain: 'step' }), ['run.ndjson'], {
    'run.ndjson': text,
  })
  t.is(code, 3)
  t.regex(
    stdout,
    /inconclusive: run\.ndjson:4: skipped TransferLeadership on s1, because the line needs "j" in "args"\n/,
  )
  t.regex(stdout, /replayed +1 trace, 2 events, 1 input skipped/)
})

test('a replay is inconclusive if the adapter cannot crash where the saved run did', async (t) => {
  const given = { 'run.ndjson': timeout.replace('"Timeout"', '$&,"note":{"crash":1}') }
  const core = basic()
  const cannotCrash = (line: string) => core(line).replace('"crash",', '')
  t.like(await fuzzOn(core, ['run.ndjson'], given), { code: 0 })
  t.like(await fuzzOn(cannotCrash, ['run.ndjson'], given), { code: 3 })
})

test('saving a run never overwrites an input or an earlier finding', async (t) => {
  const rejects = withResponse('event', '{"refused":"no"}')
  const file = 'fuzz-rejected-Timeout.ndjson'
  const { files } = await fuzzOn(rejects, [file], { [file]: timeout })
  t.deepEqual([files.get(file), files.has('fuzz-rejected-Timeout-2.ndjson')], [timeout, true])
  t.like(await fuzzOn(rejects, [file, '--save', file], { [file]: timeout }), { code: 2 })
})

// These run serially, because concurrent tests block the event loop and could trigger the timeout.
test.serial('a process that exits before its first response is a broken adapter', async (t) => {
  const { io, stderr } = specIo({}, { spawnAdapter })
  t.is(await main(['fuzz', '--adapter', 'echo "no such port" >&2; exit 4'], io), 2)
  t.regex(stderr(), /^the adapter failed: the process exited with code 4\n[^]*\n {2}no such port\n/)
})

test.serial(
  'a process that exits at its first event has crashed, and the run is saved',
  async (t) => {
    const { io, stdout, files } = specIo({}, { spawnAdapter })
    const command = `while read -r line; do case $line in *event*) echo panic >&2; exit 1;; esac; echo '{"ready":true,"does":[]}'; done`
    t.is(await main(['fuzz', '--adapter', command, '--runs', '2'], io), 1)
    t.regex(
      stdout(),
      /^fuzz-crash\.ndjson:2: crash: the process exited with code 1\n.*\n {4}panic\n/,
    )
    t.regex(stdout(), /--adapter 'while read .* echo '\\''\{"ready"/)
    t.regex(files.get('fuzz-crash.ndjson') ?? '', /\n\{"server":"s\d","action":"\w+"\}\n$/)
  },
)

test('a trace that is named twice is replayed once', async (t) => {
  const { stdout } = await fuzzOn(basic(), ['-', '-'], { '-': timeout })
  t.regex(stdout, /replayed +1 trace,/)
})
