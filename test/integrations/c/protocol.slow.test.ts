/** Tests the JSON code and the main loop of the C adapter skeleton, as both C and C++. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { TEST_TIMEOUT_MS } from '../../Timeout.ts'
import { compilers, newestCompilers } from './Compiler.ts'

const SAMPLE = String.raw` {"a":[-0.5e+3,10,true,false,null,{},[]], "\"\\\/\b\f\n\r\t":"é€\u0000\u00E9\u20ac"} `

/** Every prefix of the sample, and every change of one of its characters. */
const variants = Array.from(SAMPLE, (_, k) => [SAMPLE.slice(0, k), SAMPLE.slice(k + 1)] as const)
  .flatMap(([start, end]) => [
    start,
    ...['', ...'"\\,:[]{}01-.eu \t\0'.split('')].map((c) => start + c + end),
  ])
  .concat(String.raw`"😀\ud83d\ude00"`)

const parsed = (line: string): unknown => {
  try {
    return JSON.parse(line)
  } catch {
    return 'invalid'
  }
}

/** Compiles a program, and returns a function that runs it with the given lines as its input. */
const compile = (t: ExecutionContext, directory: string, command: readonly string[]) => {
  const program = join(directory, 'program')
  const options = { encoding: 'utf8', timeout: TEST_TIMEOUT_MS } as const
  const { status, stderr } = spawnSync('env', [...command, '-o', program], options)
  t.is(status, 0, stderr)
  return (lines: readonly string[], encoding: BufferEncoding = 'utf8') =>
    spawnSync(program, { ...options, input: Buffer.from(`${lines.join('\n')}\n`, encoding) })
}

for (const [language, compiler] of Object.entries(compilers)) {
  test.serial(`as ${language}, the JSON code agrees with JSON.parse and keeps any bytes`, (t) =>
    withTemporaryDirectory((directory) => {
      const run = compile(t, directory, [...compiler, 'test/integrations/c/echo.c'])
      const echo = (lines: readonly string[], encoding?: BufferEncoding) => {
        const { status, stdout, stderr } = run(lines, encoding)
        t.is(status, 0, stderr)
        return stdout.trimEnd().split('\n')
      }
      t.deepEqual(echo(variants).map(parsed), variants.map(parsed))

      const rejected = ['['.repeat(100_000), String.raw`"\ud800"`, String.raw`"\udc00"`]
      t.deepEqual(echo(rejected), ['invalid', 'invalid', 'invalid'])

      // A stray byte, an overlong form, a surrogate, a value above U+10FFFF and a partial character
      const malformed = ['\xff', '\xe0\x80\x80', '\xed\xa0\x80', '\xf4\x90\x80\x80', '\xe2\x82']
      const escape = (byte: string) => `\\udc${byte.charCodeAt(0).toString(16)}`
      const escaped = malformed.map((bytes) => `"${bytes.replace(/./g, escape)}"`)
      const quoted = malformed.map((bytes) => `"${bytes}"`)
      t.deepEqual(echo(quoted, 'latin1'), escaped)
      t.deepEqual(echo(escaped), escaped)
      return Promise.resolve()
    }),
  )

  test.serial(`as ${language}, a server can send while a smaller cluster replaces it`, (t) =>
    withTemporaryDirectory((directory) => {
      const adapter = join(directory, 'adapter.c')
      const create = 'struct server *s = (struct server *)malloc(sizeof *s); s->id = id; return s;'
      const destroy =
        'fputs(rjson_string(adapter_send("", s->id, 1, 0), "source"), stderr); free(s);'
      const source = readFileSync('integrations/adapters/c/adapter.c', 'utf8')
        .replace('FILLED_IN = false', 'FILLED_IN = true')
        .replace('adapter_stub("server_create");', create)
        .replace('adapter_stub("server_destroy");', destroy)
      writeFileSync(adapter, source)
      const run = compile(t, directory, [
        ...compiler,
        adapter,
        'integrations/adapters/c/protocol.c',
      ])
      const inits = ['{"init":{"servers":["a","b"]}}', '{"init":{"servers":["c"]}}']
      t.like(run([...inits, '{"reset":true}']), { status: 0, stderr: 'abc' })
      return Promise.resolve()
    }),
  )

  test.serial(`as ${language}, the skeleton exits with 2 on an invalid request`, (t) =>
    withTemporaryDirectory((directory) => {
      const sources = ['adapter.c', 'protocol.c'].map((file) => `integrations/adapters/c/${file}`)
      const run = compile(t, directory, [...compiler, ...sources])
      const init = '{"init":{"servers":["s1"],"options":[]}}'
      t.is(run([init, '{"reset":true}']).status, 0)
      for (const lines of [
        ['{"init":'],
        ['{"reset":true}'],
        ['{"init":{"servers":["s1",2]}}'],
        [init, '{"event":{"server":"s2","action":"Timeout"}}'],
        [init, '{"event":{"server":"s1"}}'],
      ]) {
        const { status, stderr } = run(lines)
        t.is(status, 2, stderr)
        t.regex(stderr, /^expected init, reset or an event/)
      }
      return Promise.resolve()
    }),
  )
}

for (const [standard, compiler] of Object.entries(newestCompilers))
  test.serial(`the skeleton and the recorder compile as ${standard} without warnings`, (t) => {
    const sources = [
      'integrations/adapters/c/adapter.c',
      'integrations/adapters/c/protocol.c',
      'test/integrations/recorders/own/voter.c',
    ]
    const options = { encoding: 'utf8', timeout: TEST_TIMEOUT_MS } as const
    const { status, stderr } = spawnSync('env', [...compiler, '-fsyntax-only', ...sources], options)
    t.is(status, 0, stderr)
  })
