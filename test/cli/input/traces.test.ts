/** Tests traces and saved runs as users save them. */
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { filesOf, RUNS, traceOf } from '../check/RunCheck.ts'
import {
  bytesOf,
  check,
  ETCD,
  HARMLESS,
  latin1,
  powerShell,
  runOn,
  VIOLATING,
  withPrefix,
} from './SavedFiles.ts'

for (const [format, text, code] of [
  ['a trace', VIOLATING, 1],
  ['an etcd log', ETCD, 0],
] as const) {
  test(`${format} gives the same report however it is saved`, async (t) => {
    const clean = await check(text)
    t.is(clean.code, code)
    for (const [name, save] of Object.entries(HARMLESS))
      t.deepEqual(await check(save(text)), clean, name)
    t.deepEqual(await check(text.replace(/^\{/gm, '\ufeff{')), clean)
    t.like(await check(text.replace(/\}$/gm, ',"note":"café \ufffd \u{1f4ff}"}')), { code })
    t.like(await check(text.replaceAll('\n', '\n\n')), { code })
  })

  test(`${format} may be compressed, in a file of any name or on standard input`, async (t) => {
    t.deepEqual(await check(gzipSync(text)), await check(text))
    const piped = await runOn({ '-': gzipSync(text) }, 'check', '-')
    t.is(piped.code, code)
    t.deepEqual(piped, await runOn({ '-': text }, 'check', '-'))
  })

  for (const [name, contents, cause] of [
    ['CR', text.replaceAll('\n', '\r'), /^run:1: a carriage return alone separates lines/],
    ['UTF-16', powerShell(text), /^run:1: invalid UTF-8 at column 1; .*PowerShell writes UTF-16/],
    [
      'UTF-16 without a mark',
      Buffer.from(text, 'utf16le'),
      /^run:1: column 2 has a zero byte.*UTF-16/,
    ],
    ['appended UTF-16', bytesOf(text, powerShell(text)), /^run:\d\d: invalid UTF-8 at column 1/],
    ['appended gzip', bytesOf(text, gzipSync(text)), /^run:\d\d: the line is compressed with gzip/],
    [
      'Latin-1',
      latin1(text.replace(/\}\n$/, ',"note":"é"}\n')),
      /^run:\d\d: invalid UTF-8 at column \d{3};/,
    ],
    ['no newlines', text.replaceAll('\n', ''), /^run:1: another object begins at column \d+/],
    [
      'a hole of zeros',
      text.replace('\n', '\n\0\0\0'),
      /^run:2: an incomplete line is followed by a complete one at column 4/,
    ],
  ] as const)
    test(`${format} with ${name} is rejected with the cause`, async (t) => {
      const result = await check(contents)
      t.is(result.code, 2)
      t.regex(result.output, cause)
    })
}

test('a repeated header may have another line end and its own byte order mark', async (t) => {
  const [header = ''] = VIOLATING.split('\n')
  t.like(await check(`${header}\r\n\ufeff${VIOLATING}`), { code: 1 })
})

test('a seed may be any integer', async (t) => {
  const clean = await check(VIOLATING)
  for (const seed of ['1736069044123456789', '-42', '18446744073709551615'])
    t.deepEqual(await check(VIOLATING.replace('"servers"', `"seed":${seed},"servers"`)), clean)
})

test('the files of a run must have exactly the same seed', async (t) => {
  const withSeeds = (digitOf: (k: number) => number) => {
    const files = Object.entries(filesOf(RUNS.lostVote)).map(
      ([name, text], k) =>
        [
          name,
          text.replace('"servers"', `"seed":179900000000000000${digitOf(k)},"servers"`),
        ] as const,
    )
    return runOn(Object.fromEntries(files), 'check', ...files.map(([name]) => name))
  }
  t.like(await withSeeds(() => 1), { code: 1 })
  const { code, output } = await withSeeds((k) => k + 1)
  t.is(code, 2)
  t.regex(output, /seed is 1799000000000000002 here but 1799000000000000001 in/)
})

test('a syntax error is shown with its column and the text before it', async (t) => {
  const lines = VIOLATING.split('\n')
  t.deepEqual(await check(lines.with(6, (lines[6] ?? '').replace('}}', ',}}')).join('\n')), {
    code: 2,
    output: String.raw`run:7: invalid JSON: "...\":1,\"commitIndex\":0,}}" has an unexpected "}" at column 127, expected one JSON object per line; correct or remove the line
`,
  })
  t.regex(
    (await check(VIOLATING.replace(':"s1"', ':\u00a0"s1"'))).output,
    /^run:2: .* unexpected U\+00A0 at column 11,/,
  )
})

test("a logger's prefix on the lines of a trace is named", async (t) => {
  t.like(await check(withPrefix(VIOLATING)), {
    code: 2,
    output: String.raw`run:1: the line has the prefix "2027-01-05T09:00:00Z\tDEBUG\ttrace\t", expected one JSON object per line; remove the text before column 34, and log without a prefix
`,
  })
})

test('the advice does not depend on the text of a wrong value', async (t) => {
  for (const term of [' has both ', ' is missing, ', ' has the unknown key '])
    t.regex(
      (await check(traceOf([{ server: 's1', state: { currentTerm: term } }]))).output,
      /; correct the value\n$/,
    )
})

test('conform suggests checking standard input, not a file named -', async (t) => {
  t.regex((await runOn({ '-': VIOLATING }, 'conform', '-')).output, /raft-conformance check -\n/)
})

const ADAPTER = [
  '--adapter',
  'python3 examples/adapters/raft.py',
  '--init-timeout',
  '600',
  '--response-timeout',
  '600',
]

test('a saved run is replayed however it is saved, or rejected with the cause', async (t) => {
  const saved = traceOf([{ server: 's1', action: 'Timeout', note: 'café' }])
  const replay = (contents: string | Buffer) => runOn({ run: contents }, 'fuzz', ...ADAPTER, 'run')
  const clean = await replay(saved)
  t.is(clean.code, 0, clean.output)
  t.deepEqual(await replay(`\ufeff${saved.replaceAll('\n', '\r\n')}\r\n`), clean)
  for (const [contents, cause] of [
    [saved.replaceAll('\n', '\r'), /^run:1: a carriage return alone/],
    [powerShell(saved), /^run:1: invalid UTF-8.*UTF-16/],
    [latin1(saved), /^run:2: invalid UTF-8 at column 46/],
    [saved.slice(0, -3), /^run:2: the line is incomplete/],
  ] as const)
    t.regex((await replay(contents)).output, cause)
})
