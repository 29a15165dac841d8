import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ExecutionContext } from 'ava'
import test from 'ava'
import { TEST_TIMEOUT_MS } from '../Timeout.ts'
import { PACKAGE_ROOT, runnableUrl } from '../../src/cli/io/PackagePaths.ts'

const root = fileURLToPath(PACKAGE_ROOT)
const runner = JSON.stringify(runnableUrl('scripts/test.ts').href)

const IMPORT = "import test from 'ava'\n"
const GOOD = `${IMPORT}test('is good', t => t.pass())`

/** Runs the `npm test` script in a temporary package that contains only the given test files. */
const runIn = (
  t: ExecutionContext,
  files: Readonly<Record<string, string>>,
  args: readonly string[],
  timeout = '20m',
) => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  t.teardown(() => {
    rmSync(directory, { recursive: true })
  })
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))
  const ava = { files: ['test/**/*.test.ts'], timeout }
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ type: 'module', ava }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), text)
  }
  const script = `const { main } = await import(${runner})
    process.exitCode = await main(${JSON.stringify(args)})`
  const result = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    cwd: directory,
    encoding: 'utf8',
    timeout: TEST_TIMEOUT_MS,
  })
  return {
    status: result.status,
    out: result.stdout,
    last: result.stdout.trimEnd().split('\n').at(-1),
  }
}

test('a failed test and a file that throws while loading are reported, with exit code 1', (t) => {
  const result = runIn(
    t,
    {
      'build/test/good.test.js': GOOD,
      'build/test/bad.test.js': `${IMPORT}test('adds', t => t.is(1 + 1, 3))`,
      'build/test/crash.test.js': `${GOOD}\nthrow new Error('while loading')`,
    },
    [],
  )
  t.is(result.status, 1)
  t.regex(result.last ?? '', /^1 passed, [2-9] failed$/)
  t.regex(result.out, /bad › adds\n[^]*Difference[^]*2[^]*3/)
  t.regex(result.out, /while loading/)
  t.notRegex(result.out, /is good/)
})

test('a test that exits the process counts as a failure', (t) => {
  const exits = `${IMPORT}test('exits', async () => { setTimeout(() => process.exit(0)); await new Promise(() => {}) })`
  const result = runIn(t, { 'build/test/a.test.js': GOOD, 'build/test/b.test.js': exits }, [])
  t.is(result.status, 1)
  t.regex(result.last ?? '', /[1-9] failed/)
})

test('a test that hangs counts as a failure', (t) => {
  const hangs = `${IMPORT}test('hangs', async t => { await new Promise(r => setTimeout(r, 60000)); t.pass() })`
  const result = runIn(t, { 'build/test/a.test.js': GOOD, 'build/test/b.test.js': hangs }, [], '3s')
  t.is(result.status, 1)
  t.regex(result.out, /[1-9] failed\n$/)
})

test('a file without tests and a run without files each count as a failure', (t) => {
  const files = { 'build/test/a.test.js': GOOD, 'build/test/empty.test.js': IMPORT }
  t.is(runIn(t, files, []).last, '1 passed, 1 failed')
  t.is(runIn(t, files, ['--slow']).status, 2)
  t.is(runIn(t, files, ['test/a.test.ts', 'test/missing.test.ts']).status, 2)
})

test('a skipped test is a failure', (t) => {
  // This string is input for the test wrapper. It does not skip any test of this repository.
  const skipped = `${GOOD}\ntest.skip('is skipped', () => {})`
  t.is(runIn(t, { 'build/test/a.test.js': skipped }, []).last, '1 passed, 1 failed')
})

test('the files of a directory share a process, and keep their own titles', (t) => {
  const counts = (expected: number) => `${IMPORT}
    await new Promise((done) => setTimeout(done))
    const macro = test.macro({ exec: (t, n) => t.is(++globalThis.count, n), title: (s) => s + '!' })
    globalThis.count = 0
    test('counts', macro, ${expected})`
  const files = {
    'build/test/a.test.js': counts(1),
    'build/test/in/b.test.js': counts(1),
    'build/test/in/deep/c.test.js': counts(2),
    'build/test/in/deep/d.test.js': counts(0),
  }
  const { out, last } = runIn(t, files, [])
  t.is(last, '3 passed, 1 failed')
  t.regex(out, /in › deep › d › counts!/)
})

test('a file without tests and a nested test are failures in a shared process too', (t) => {
  const { out, last } = runIn(
    t,
    {
      'build/test/one/a.test.js': GOOD,
      'build/test/one/empty.test.js': IMPORT,
      'build/test/two/nested.test.js': `${IMPORT}test('a', t => { t.pass(); test('b', t => t.pass()) })`,
    },
    [],
  )
  t.is(last, '0 passed, 2 failed')
  t.regex(out, /one\/empty.test.js declares no test/)
})

test('naming a test’s source file runs only that file', (t) => {
  const files = { 'build/test/a.test.js': GOOD, 'build/test/b.test.js': 'throw 1' }
  const result = runIn(t, files, ['test/a.test.ts'])
  t.deepEqual([result.last, result.status], ['1 passed, 0 failed', 0])
})

test('--match selects tests by their own titles, in a directory and in a batch', (t) => {
  const files = { 'build/test/in/a.test.js': `${GOOD}\ntest('fails', t => t.fail())` }
  t.is(runIn(t, files, ['--match', 'is g*', 'test/in']).last, '1 passed, 0 failed')
  t.is(runIn(t, files, ['-m', 'is good']).last, '1 passed, 0 failed')
  t.is(runIn(t, files, ['--match=!fails']).last, '1 passed, 0 failed')
  t.is(runIn(t, files, ['--match=absent']).status, 1)
})

test('--tap reaches ava, and --help runs no test', (t) => {
  // This string is input for the test wrapper, which must count a skip as a failure in TAP output too.
  const files = { 'build/test/a.test.js': `${GOOD}\ntest.skip('is skipped', () => {})` }
  t.regex(runIn(t, files, ['--tap']).out, /^TAP version[^]*\n1 passed, 1 failed\n$/)
  const help = runIn(t, files, ['--help'])
  t.is(help.status, 0)
  t.regex(help.out, /^Usage: npm test/)
})

test('slow tests run only with --slow, which excludes the quick tests', (t) => {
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

test('a sweep is sampled in the quick tier, and runs in full with --slow or by name', (t) => {
  const files = {
    'build/test/Sweep.js': `export * from '${runnableUrl('test/Sweep.ts').href}'`,
    'build/test/in/a.test.js': GOOD,
    'build/test/in/b.test.js': `${IMPORT}import { sweep } from '../Sweep.js'
      for (const n of sweep([0, 1, 2, 3, 4, 5], 2)) test('tries ' + n, t => t.is(n % 3, 0))`,
  }
  t.is(runIn(t, files, []).last, '3 passed, 0 failed')
  t.is(runIn(t, files, ['--slow']).last, '2 passed, 4 failed')
  t.is(runIn(t, files, ['test/in/b.test.ts']).last, '2 passed, 4 failed')
})

test('a test that is the same in both tiers is not repeated beside a slow one', (t) => {
  const files = {
    'build/test/Sweep.js': `export * from '${runnableUrl('test/Sweep.ts').href}'`,
    'build/test/in/a.test.js': `${GOOD}
      import { slowTest } from '../Sweep.js'
      slowTest('is slow', t => t.fail())`,
  }
  t.is(runIn(t, files, []).last, '1 passed, 0 failed')
  t.is(runIn(t, files, ['--slow']).last, '0 passed, 1 failed')
  t.is(runIn(t, files, ['test/in/a.test.ts']).last, '1 passed, 1 failed')
})

test('each file is in exactly one shard', (t) => {
  const files = {
    'build/test/a.slow.test.js': GOOD,
    'build/test/b.slow.test.js': `${IMPORT}test('fails', t => t.fail())`,
    'build/test/c.slow.test.js': GOOD,
  }
  t.is(runIn(t, files, ['--slow', '--shard', '1/2']).last, '2 passed, 0 failed')
  t.is(runIn(t, files, ['--slow', '--shard', '2/2']).last, '0 passed, 1 failed')
  for (const shard of ['0/2', '3/2', '1'])
    t.is(runIn(t, files, ['--slow', '--shard', shard]).status, 2)
})
