/** The general recorders write the same run, from the lines that their pages show. */
import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import test from 'ava'
import { PATIENCE_MS } from '../../patience.ts'

const OWN = resolve('test/integrations/recorders/own')
const NOTE = 'a "quote", a \\ and\na new line'

/** By language: how its program is built in the present folder, if it has to be, and how it is run. */
const programs: Readonly<Record<string, { build?: readonly string[]; run: readonly string[] }>> = {
  Java: {
    build: [
      'javac',
      '-d',
      '.',
      '-sourcepath',
      resolve('integrations/recorders/java'),
      `${OWN}/Voter.java`,
    ],
    run: ['java', '-cp', '.', 'Voter'],
  },
  Python: {
    run: [
      `PYTHONPATH=${resolve('integrations/recorders/python')}`,
      'python3',
      '-B',
      `${OWN}/voter.py`,
    ],
  },
  Rust: { build: ['rustc', '--edition=2021', `${OWN}/voter.rs`], run: ['./voter'] },
  TypeScript: {
    run: [process.execPath, resolve('build/test/integrations/recorders/own/voter.js')],
  },
}

const linesIn = (folder: string) =>
  readdirSync(folder).map((file) => {
    const lines = readFileSync(join(folder, file), 'utf8').trimEnd().split('\n')
    return [file, lines.map((line): unknown => JSON.parse(line))]
  })

for (const [language, { build, run }] of Object.entries(programs))
  test(`${language}: nothing is written unless asked for, and then what was flushed, over a crash`, (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
    t.teardown(() => rmSync(cwd, { recursive: true }))
    const start = (...args: readonly string[]) =>
      spawnSync('env', args, { cwd, encoding: 'utf8', timeout: PATIENCE_MS })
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
    t.deepEqual(linesIn(join(cwd, 'traces/1')), linesIn(`${OWN}/run`))

    const { status, stderr } = start('RAFT_TRACE=traces/1/s1.ndjson', ...run, 's1', NOTE)
    t.not(status, 0)
    t.regex(stderr, /traces\/1\/s1\.ndjson/)
  })
