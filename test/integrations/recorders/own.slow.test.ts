/**
 * Checks that the general recorders of all languages write identical traces. The test programs contain
 * the code samples that appear in each recorder's documentation.
 */
import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import test from 'ava'
import { TEST_TIMEOUT_MS } from '../../Timeout.ts'
import { compilers } from '../c/Compiler.ts'

const PROGRAMS = resolve('test/integrations/recorders/own')
const NOTE = 'a "quote", a \\ and\na new line'

const PYTHON = [`PYTHONPATH=${resolve('integrations/recorders/python')}`, 'python3', '-B']

/** For each language, the commands that build (if needed) and run its test program. */
const programs: Readonly<Record<string, { build?: readonly string[]; run: readonly string[] }>> = {
  C: { build: [...compilers.C, `${PROGRAMS}/voter.c`], run: ['./a.out'] },
  'C++': { build: [...compilers['C++'], `${PROGRAMS}/voter.c`], run: ['./a.out'] },
  Go: {
    build: [
      'sh',
      '-c',
      'mkdir rafttrace && cp "$0" rafttrace && cp "$1" . && go mod init voter && go build',
      resolve('integrations/recorders/go/rafttrace/trace.go'),
      `${PROGRAMS}/voter.go`,
    ],
    run: ['./voter'],
  },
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
  Python: { run: [...PYTHON, `${PROGRAMS}/voter.py`] },
  // The user's crate sets the recorder's edition, so this test uses an older one than ours.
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
  test(`the ${language} recorder writes only if RAFT_TRACE is set, keeps only flushed lines after a kill, and separates runs`, (t) => {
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

    t.is(start('RAFT_TRACE=traces/1', ...run, 's1', NOTE).signal, 'SIGKILL')
    appendFileSync(join(cwd, 'traces/1/s2.ndjson'), '{"server":"s2","act')
    succeeds('RAFT_TRACE=traces/1', ...run, 's3', NOTE)
    t.deepEqual(linesIn(join(cwd, 'traces/1')), linesIn(`${PROGRAMS}/run`))
    const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
    // These runs have a server with the ID `n:/_1`.
    for (const n of [1, 2])
      t.deepEqual(linesIn(join(cwd, `traces/1/a_test-${n}`)), [['n_%2f%5f1.ndjson', [header]]])

    const { status, stderr } = start('RAFT_TRACE=traces/1/s1.ndjson', ...run, 's1', NOTE)
    t.not(status, 0)
    t.regex(stderr, /traces\/1\/s1\.ndjson/)
  })

for (const [language, command] of Object.entries({
  C: ['sh', '-c', '"$@" && ./a.out', 'sh', ...compilers.C, `${PROGRAMS}/threads.c`],
  Python: [...PYTHON, `${PROGRAMS}/threads.py`],
}))
  test(`the ${language} recorder writes each line once and in order if several threads flush it`, (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
    t.teardown(() => rmSync(cwd, { recursive: true }))
    const options = { cwd, encoding: 'utf8', timeout: TEST_TIMEOUT_MS } as const
    const { status, stderr } = spawnSync('env', ['RAFT_TRACE=.', ...command], options)
    t.is(status, 0, stderr)
    const header = { format: 'raft-trace', version: 1, servers: ['s1'] }
    const lines = Array.from({ length: 8000 }, (_, note) => ({ server: 's1', note }))
    t.deepEqual(linesIn(cwd), [['s1.ndjson', [header, ...lines]]])
  })
