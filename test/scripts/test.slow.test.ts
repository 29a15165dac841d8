import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ExecutionContext } from 'ava'
import test from 'ava'
import { PATIENCE_MS } from '../patience.ts'

const root = fileURLToPath(new URL('../../../', import.meta.url))
const runner = JSON.stringify(new URL('../../scripts/test.js', import.meta.url).href)

const IMPORT = "import test from 'ava'\n"
const GOOD = `${IMPORT}test('is good', t => t.pass())`

/** A package of its own whose only content is the given tests, run as `npm test` does. */
const runIn = (
  t: ExecutionContext,
  files: Readonly<Record<string, string>>,
  args: readonly string[],
  timeout = '20m',
) => {
  const here = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  t.teardown(() => {
    rmSync(here, { recursive: true })
  })
  symlinkSync(join(root, 'node_modules'), join(here, 'node_modules'))
  const ava = { files: ['build/test/**/*.test.js'], timeout }
  writeFileSync(join(here, 'package.json'), JSON.stringify({ type: 'module', ava }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(here, name)), { recursive: true })
    writeFileSync(join(here, name), text)
  }
  const script = `const { main } = await import(${runner})
    process.exitCode = await main(${JSON.stringify(args)})`
  const ended = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    cwd: here,
    encoding: 'utf8',
    timeout: PATIENCE_MS,
  })
  return {
    status: ended.status,
    out: ended.stdout,
    last: ended.stdout.trimEnd().split('\n').at(-1),
  }
}

test('what fails and what crashes while it is loaded is shown, and ends the run with 1', (t) => {
  const ended = runIn(
    t,
    {
      'build/test/good.test.js': GOOD,
      'build/test/bad.test.js': `${IMPORT}test('adds', t => t.is(1 + 1, 3))`,
      'build/test/crash.test.js': `${GOOD}\nthrow new Error('while loading')`,
    },
    [],
  )
  t.is(ended.status, 1)
  t.regex(ended.last ?? '', /^1 passed, [2-9] failed$/)
  t.regex(ended.out, /bad › adds\n[^]*Difference[^]*2[^]*3/)
  t.regex(ended.out, /while loading/)
})

test('a test that ends the process is a failure, whatever the runner says', (t) => {
  const exits = `${IMPORT}test('exits', async () => { setTimeout(() => process.exit(0)); await new Promise(() => {}) })`
  const ended = runIn(t, { 'build/test/a.test.js': GOOD, 'build/test/b.test.js': exits }, [])
  t.is(ended.status, 1)
  t.regex(ended.last ?? '', /[1-9] failed/)
})

test('a test that hangs is a failure', (t) => {
  const hangs = `${IMPORT}test('hangs', async t => { await new Promise(r => setTimeout(r, 60000)); t.pass() })`
  const ended = runIn(t, { 'build/test/a.test.js': GOOD, 'build/test/b.test.js': hangs }, [], '3s')
  t.is(ended.status, 1)
  t.regex(ended.out, /[1-9] failed\n$/)
})

test('a file without tests and a run without files are failures', (t) => {
  const files = { 'build/test/a.test.js': GOOD, 'build/test/empty.test.js': IMPORT }
  t.is(runIn(t, files, []).last, '1 passed, 1 failed')
  t.is(runIn(t, files, ['test/missing.test.ts']).last, '0 passed, 1 failed')
})

test('named files alone are run, by the name of their source', (t) => {
  const files = { 'build/test/a.test.js': GOOD, 'build/test/b.test.js': 'throw 1' }
  const ended = runIn(t, files, ['test/a.test.ts'])
  t.deepEqual([ended.last, ended.status], ['1 passed, 0 failed', 0])
})

test('what takes long is run on its own, and only so', (t) => {
  const files = {
    'build/test/a.test.js': GOOD,
    'build/test/b.test.js': GOOD,
    'build/test/c.slow.test.js': GOOD,
    'build/test/in/d.slow.test.js': GOOD,
    'build/test/in/e.slow.test.js': `${IMPORT}test('fails', t => t.fail())`,
  }
  t.is(runIn(t, files, []).last, '2 passed, 0 failed')
  t.is(runIn(t, files, ['--slow']).last, '2 passed, 1 failed')
})
