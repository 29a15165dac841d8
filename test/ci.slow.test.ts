import { spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { parse } from 'yaml'

/** Runs a copy of `.ci/run` in an empty tree, with `npm` replaced by a shell script. */
const runCi = (
  t: ExecutionContext,
  npm: string,
  stages: readonly string[] = [],
  { hasPrivate = true } = {},
) => {
  const bin = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  t.teardown(() => {
    rmSync(bin, { recursive: true })
  })
  writeFileSync(join(bin, 'npm'), `#!/bin/sh\n${npm}\n`, { mode: 0o755 })
  cpSync('.ci', join(bin, '.ci'), { recursive: true })
  if (hasPrivate) mkdirSync(`${bin}/private`)
  const PATH = `${bin}${delimiter}${process.env['PATH'] ?? ''}`
  const { status, stdout, stderr } = spawnSync('bash', ['.ci/run', ...stages], {
    cwd: bin,
    encoding: 'utf8',
    env: { ...process.env, PATH, TMPDIR: bin, CHROMIUM: 'unused' },
  })
  return { status, stdout, stderr, last: stdout.trimEnd().split('\n').at(-1) }
}

interface Matrix {
  readonly stage: readonly string[]
  readonly include: readonly { readonly stage: string; readonly shard: string }[]
}

const { matrix } = (
  parse(readFileSync('.github/workflows/ci.yml', 'utf8')) as {
    jobs: { stage: { strategy: { matrix: Matrix } } }
  }
).jobs.stage.strategy

const PASSES = 'echo "5 passed, 0 failed"'

test('.ci/run runs the same stages as the GitHub workflow', (t) => {
  const { status, stdout, last } = runCi(t, PASSES)
  const stages = [...stdout.matchAll(/^=== (\w+)$/gm)].map(([, name]) => name)
  t.deepEqual(stages.toSorted(), [...matrix.stage, 'slow'].toSorted())
  t.deepEqual([status, last], [0, '28 passed, 0 failed'])
})

test('the workflow has a job for every shard of the slow stage', (t) => {
  const { include } = matrix
  t.true(include.length > 0)
  t.deepEqual(
    include,
    include.map((_, k) => ({ stage: 'slow', shard: `${k + 1}/${include.length}` })),
  )
})

test('the most expensive checks are listed by their CPU time, with the lines of a file added up', (t) => {
  const costs = String.raw`printf '70 test/a\n90.2 test/b\n30 test/a\n' >"$TEST_COSTS"`
  const { stdout } = runCi(t, `${costs}; ${PASSES}`, ['quick'])
  t.regex(stdout, /most expensive checks\n +100 {2}quick: test\/a\n +90 {2}quick: test\/b\n/)
})

test('without the private directory, its stages are reported as not run', (t) => {
  const { status, stdout, last } = runCi(t, PASSES, [], { hasPrivate: false })
  t.deepEqual(stdout.match(/^\w+(?= +not run)/gm), ['libraries', 'private'])
  t.deepEqual([status, last], [0, '22 passed, 0 failed'])
  const alone = runCi(t, 'exit 1', ['private'], { hasPrivate: false })
  t.like(alone, { status: 0, last: '0 passed, 0 failed' })
})

test('a failure in a background stage fails the run', (t) => {
  const { status, last } = runCi(t, `${PASSES}; test "$2" != lint`)
  t.deepEqual([status, last], [1, '27 passed, 1 failed'])
})

test('the output of a failed stage is repeated just before the summary', (t) => {
  const { stdout } = runCi(t, `if [ "$3" = --browser ]; then echo the cause; exit 1; fi; ${PASSES}`)
  t.deepEqual(stdout.match(/^=== \w+ failed/gm), ['=== browser failed'])
  t.regex(stdout, /=== browser failed.*\nthe cause\n\nCPU /)
})

test('a test stage fails without its closing line or with a nonzero exit code', (t) => {
  t.like(runCi(t, 'true', ['quick']), { status: 1, last: '0 passed, 1 failed' })
  t.like(runCi(t, `${PASSES}; exit 1`, ['quick']), { status: 1, last: '5 passed, 1 failed' })
})

test('a stage whose result cannot be recorded fails', (t) => {
  const removesResults = `rm -r "$(dirname "$0")"/tmp.*; ${PASSES}`
  t.like(runCi(t, removesResults, ['lint']), { status: 1, last: '0 passed, 1 failed' })
})

test('an unknown stage is rejected before any stage runs', (t) => {
  const { status, stdout, stderr } = runCi(t, PASSES, ['quick', 'qiuck'])
  t.deepEqual([status, stdout], [2, ''])
  t.regex(stderr, /Unknown stage "qiuck"/)
})

test('no test file has a name that ava would ignore', (t) => {
  const files = readdirSync('test', { recursive: true, encoding: 'utf8' })
  t.deepEqual(
    files.filter((file) => file.endsWith('.test.ts') && /(^|[\\/])_/.test(file)),
    [],
  )
})
