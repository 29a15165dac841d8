/** Tests the ends of files that a crash has cut, padded or appended to. */
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { sweep } from '../../Sweep.ts'
import { filesOf, RUNS, traceOf } from '../check/RunCheck.ts'
import { bytesOf, check, type Contents, ETCD, runOn, VIOLATING, withPrefix } from './SavedFiles.ts'

/** Has every kind of token, characters of two to four bytes, and a note that looks like an event. */
const LAST = String.raw`{"server":"s2", "note":["é€😀\u00e9\"\\",-1.5e+3,true,false,null,{"server":"s1"},[]]}`

const ETCD_LAST = ETCD.replace(/[^]*\n(?=.)/, '').replace('}\n', ',"key":"é€😀"}')

/** Returns every beginning of a line, except for the whole line. */
const cutsOf = (line: string): readonly Buffer[] =>
  Array.from({ length: Buffer.byteLength(line) - 1 }, (_, k) =>
    Buffer.from(line).subarray(0, k + 1),
  )

const NOTE = /^ {2}\S+:\d+ is incomplete and was ignored\.\n/m

const perServer = (end: Contents, server: string) => {
  const files = filesOf(RUNS.lostVote)
  const name = `${server}.ndjson`
  return runOn(
    { ...files, [name]: bytesOf(files[name] ?? '', end) },
    'check',
    ...Object.keys(files),
  )
}

for (const [name, code, line, run] of [
  ['a passing trace', 0, LAST, (end) => check(bytesOf(traceOf(RUNS.conforming), end))],
  ['a failing trace', 1, LAST, (end) => check(bytesOf(traceOf(RUNS.lostVote), end))],
  [
    'a trace with zeros after it',
    1,
    LAST,
    (end) => check(bytesOf(traceOf(RUNS.lostVote), end, end.length > 0 ? '\0\0' : '')),
  ],
  ['a compressed trace', 1, LAST, (end) => check(gzipSync(bytesOf(traceOf(RUNS.lostVote), end)))],
  ["a server's file", 1, LAST, (end) => perServer(end, 's2')],
  ["a server's file without other events", 1, LAST, (end) => perServer(end, 's3')],
  ['an etcd log', 0, ETCD_LAST, (end) => check(bytesOf(ETCD, end))],
  [
    'an etcd log with a prefix',
    0,
    withPrefix(ETCD_LAST),
    (end) => check(bytesOf(withPrefix(ETCD), end)),
  ],
] satisfies [string, number, string, (end: Contents) => ReturnType<typeof check>][])
  test(`${name} that is cut at any byte of its last line gets the report of its complete events`, async (t) => {
    const whole = await run('')
    t.is(whole.code, code, whole.output)
    for (const cut of sweep(cutsOf(line), 5)) {
      const { code: exit, output } = await run(cut)
      t.deepEqual({ code: exit, output: output.replace(NOTE, '') }, whole, cut.toString())
      if (cut.includes('{"')) t.regex(output, NOTE)
    }
  })

test('a complete last event is checked although zeros follow it', async (t) => {
  const { code, output } = await check(`${VIOLATING.trimEnd()}${'\0'.repeat(64)}`)
  t.regex(output, /run:26 is incomplete and was ignored/)
  t.deepEqual({ code, output: output.replace(NOTE, '') }, await check(VIOLATING))
  t.like(await check(`${traceOf(RUNS.conforming)}\0\0\0`), { code: 0 })
})

for (const [name, text, cause] of [
  [
    'text after an event',
    `${VIOLATING.trimEnd()}exit status 1`,
    /^run:25: "exit status 1" follows the object at column 137, .*keep the object/,
  ],
  [
    'two events',
    VIOLATING.trimEnd().replace(/\n(?=.*$)/, ''),
    /^run:24: another object begins at column \d+/,
  ],
  ['only text', `${VIOLATING}exit status 1`, /^run:26: invalid JSON: "exit status 1"/],
  [
    'a syntax error',
    VIOLATING.replace(/\}\}\n$/, ',}}'),
    /^run:25: invalid JSON: .* at column 136/,
  ],
  [
    'text after an etcd event',
    `${ETCD.trimEnd()}exit status 1`,
    /^run:60: "exit status 1" follows/,
  ],
] as const)
  test(`a last line with ${name} is not ignored`, async (t) => {
    const { code, output } = await check(text)
    t.is(code, 2)
    t.regex(output, cause)
  })

test('the advice for a Restart that was appended to a torn line keeps the Restart', async (t) => {
  const restart = JSON.stringify(RUNS.lostVote[3])
  const start = traceOf(RUNS.conforming)
  for (const cut of cutsOf('{"server":"s2","args":{"v":"é"},"sent":[{"term":1}]}'))
    for (const newline of ['\n', ''])
      t.deepEqual(await check(bytesOf(start, cut, restart, newline)), {
        code: 2,
        output: `run:5: an incomplete line is followed by a complete one at column ${cut.toString().length + 1}, as after a crash and a restart; delete only the text before that column\n`,
      })
})

test('a whole event after a torn line is not taken for a part of a note', async (t) => {
  const noted = '{"server":"s1","action":"Restart","note":"n"}'
  for (const text of [
    `${VIOLATING}{"server":"s2","state":${noted}`,
    `${VIOLATING}{"server":"s2","note":{"k":1},"sent":[${noted}`,
    `${ETCD}{"level":"info","note":"n","data":${ETCD_LAST}`,
  ]) {
    const { code, output } = await check(text)
    t.is(code, 2)
    t.regex(output, /^run:\d+: an incomplete line is followed by a complete one/)
  }
})
