/**
 * Checks that the generic Java, Python, Rust, and TypeScript recorders write identical traces. The
 * test programs contain the code samples that appear in each recorder's documentation.
 */
import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import test from 'ava'
import { TEST_TIMEOUT_MS } from '../../timeout.ts'

const PROGRAMS = resolve('test/integrations/recorders/own')
const NOTE = 'a "quote", a \\ and\na new line'

/** For each language, the commands that build (if needed) and run its test program. */
const programs: Readonly<Record<string, { build?: readonly string[]; run: readonly string[] }>> = {
  Java: {
    build: [
      'javac',
      '-d',
      '.',
      '-sourcepath',
      resolve('integrations/recorders/java'),
      `${PROGRAMS}/Voter.java`,
    ],
    run: ['java', '-cp', '.', 'Voter'],
  },
  Python: {
    run: [
      `PYTHONPATH=${resolve('integrations/recorders/python')}`,
      'python3',
      '-B',
      `${PROGRAMS}/voter.py`,
    ],
  },
  Rust: { build: ['rustc', '--edition=2021', `${PROGRAMS}/voter.rs`], run: ['./voter'] },
  TypeScript: {
    run: [process.execPath, resolve('build/test/integrations/recorders/own/voter.js')],
  },
}

const linesIn = (directory: string) =>
  readdirSync(directory)
    .filter((file) => file.endsWith('.ndjson'))
    .map((file) => {
      const lines = readFileSync(join(directory, file), 'utf8').trimEnd().split('\n')
      return [file, lines.map((line): unknown => JSON.parse(line))]
    })

for (const [language, { build, run }] of Object.entries(programs))
  test(`the ${language} recorder writes only if RAFT_TRACE is set, keeps only flushed lines after a crash, and separates runs`, (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
    t.teardown(() => rmSync(cwd, { recursive: true }))
    const start = (...args: readonly string[]) =>
      spawnSync('env', args, { cwd, encoding: 'utf8', timeout: TEST_TIMEOUT_MS })
    const succeeds = (...args: readonly string[]): void => {
      const { status, stderr } = start(...args)
      t.is(status, 0, stderr)
    }
    if (build !== undefined) succeeds(...build)
    const before = readdirSync(cwd)
    succeeds('-u', 'RAFT_TRACE', ...run, 's1', NOTE)
    t.deepEqual(readdirSync(cwd), before)

    succeeds('RAFT_TRACE=traces/1', ...run, 's1', NOTE)
    appendFileSync(join(cwd, 'traces/1/s2.ndjson'), '{"server":"s2","act')
    succeeds('RAFT_TRACE=traces/1', ...run, 's3', NOTE)
    t.deepEqual(linesIn(join(cwd, 'traces/1')), linesIn(`${PROGRAMS}/run`))
    const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
    for (const n of [1, 2, 3, 4])
      t.deepEqual(linesIn(join(cwd, `traces/1/a_test-${n}`)), [['s1.ndjson', [header]]])

    const { status, stderr } = start('RAFT_TRACE=traces/1/s1.ndjson', ...run, 's1', NOTE)
    t.not(status, 0)
    t.regex(stderr, /traces\/1\/s1\.ndjson/)
  })
