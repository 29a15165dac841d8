/**
 * Runs the real executable on invalid input. It must exit with code 2 and print one error message,
 * with no stack trace and nothing on standard output.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ExecutionContext } from 'ava'
import test from 'ava'
import { sweep } from '../Sweep.ts'
import { TEST_TIMEOUT_MS } from '../Timeout.ts'
import { runnableUrl } from '../../src/cli/io/PackagePaths.ts'

const program = fileURLToPath(runnableUrl('src/cli/bin.ts'))

/** Maps each path to the file's contents, or to null for a directory. */
type Files = Readonly<Record<string, string | null>>

const directoryWith = (t: ExecutionContext, files: Files): string => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-conformance-'))
  t.teardown(() => {
    rmSync(directory, { recursive: true })
  })
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    if (text === null) mkdirSync(join(directory, name))
    else writeFileSync(join(directory, name), text)
  }
  return directory
}

const run = (t: ExecutionContext, files: Files, args: readonly string[]) =>
  spawnSync(process.execPath, [program, ...args], {
    cwd: directoryWith(t, files),
    encoding: 'utf8',
    timeout: TEST_TIMEOUT_MS,
  })

const CFG = 'INIT Init\nNEXT Next\n'

const specWith = (next: string): string =>
  ['---- MODULE M ----', 'VARIABLE x', 'Init == x = 0', `Next == x' = ${next}`, '===='].join('\n')

type InvalidInput = {
  readonly of: string
  readonly files: Files
  readonly args: readonly string[]
  readonly message: string
}

const invalidInputs: readonly InvalidInput[] = [
  {
    of: 'a missing configuration file',
    files: {},
    args: ['explore', 'none.cfg'],
    message: 'none.cfg: no such file or directory; check the path',
  },
  {
    of: 'a directory given as the configuration file',
    files: { 'M.cfg': null },
    args: ['explore', 'M.cfg'],
    message: 'M.cfg: is a directory, expected a file',
  },
  {
    of: 'an empty configuration file',
    files: { 'M.cfg': '', 'M.tla': specWith('0') },
    args: ['explore', 'M.cfg'],
    message:
      'M.cfg does not specify a behavior. Add either SPECIFICATION or both INIT and NEXT. [CFG112]',
  },
  {
    of: 'an empty specification',
    files: { 'M.cfg': CFG, 'M.tla': '' },
    args: ['explore', 'M.cfg'],
    message:
      'M.tla:1:1: No module found. A module must begin with the line `---- MODULE Name ----`. [TLA002]',
  },
  {
    of: 'a missing specification',
    files: { 'M.cfg': CFG },
    args: ['explore', 'M.cfg'],
    message: 'M.cfg: no .tla file in the same directory; specify the root module with --spec FILE',
  },
  {
    of: 'a specification with a syntax error',
    files: { 'M.cfg': CFG, 'M.tla': specWith('(1 +') },
    args: ['explore', 'M.cfg'],
    message: 'M.tla:5:1: Unexpected `====`. The preceding code is incomplete. [TLA001]',
  },
  {
    of: 'a specification with an undefined operator',
    files: { 'M.cfg': CFG, 'M.tla': specWith('Foo(x)') },
    args: ['explore', 'M.cfg'],
    message: 'M.tla:4:14: `Foo` is not defined here. [TLA101]',
  },
  {
    of: 'a configuration that overrides an unknown operator',
    files: { 'M.cfg': `${CFG}CONSTANT Bar <- Init\n`, 'M.tla': specWith('0') },
    args: ['explore', 'M.cfg'],
    message:
      'M.cfg:3:10: `Bar` is replaced, but module M neither declares nor defines it. [CFG103]',
  },
]

for (const { of, files, args, message } of sweep(invalidInputs, 2))
  test(`${of} is rejected with one error message`, (t) => {
    const { status, stdout, stderr } = run(t, files, args)
    t.deepEqual([status, stdout, stderr], [2, '', `${message}\n`])
  })

test('TLA+ names and strings that are special in JavaScript have no special effect', (t) => {
  const spec = [
    '---- MODULE M ----',
    'VARIABLE x',
    'constructor == "a\\"b\u2028c"',
    '__proto__ == "toString"',
    'Init == x = constructor',
    "Next == x' = IF x = constructor THEN __proto__ ELSE constructor",
    'Inv == x # __proto__',
    '====',
  ].join('\n')
  const { status, stdout, stderr } = run(t, { 'M.cfg': `${CFG}INVARIANT Inv\n`, 'M.tla': spec }, [
    'explore',
    'M.cfg',
    '--json',
  ])
  t.deepEqual([status, stderr], [1, ''])
  t.like(JSON.parse(stdout), {
    verdict: 'violated',
    violation: { kind: 'invariant', name: 'Inv' },
    states: { distinct: 2, depth: 2 },
  })
})

/** /dev/full, on which every write fails with ENOSPC, is not available on all systems. */
if (existsSync('/dev/full'))
  test('a full disk causes exit code 2 instead of a verdict', (t) => {
    const trace = '{"format":"raft-trace","version":1,"servers":["a"]}\n{"server":"a"}\n'
    const command = `"${process.execPath}" "${program}"`
    for (const args of sweep(
      ['check a.ndjson', 'simulate --steps 1000', '--help', 'init none --json'],
      1,
    )) {
      const { status, stderr } = spawnSync('sh', ['-c', `${command} ${args} > /dev/full`], {
        cwd: directoryWith(t, { 'a.ndjson': trace }),
        encoding: 'utf8',
      })
      t.deepEqual(
        [status, stderr],
        [
          2,
          'standard output: no space left on device; free up space or write to another location\n',
        ],
      )
    }
  })

test('invalid input with --json prints one JSON document to standard output', (t) => {
  const { status, stdout, stderr } = run(t, {}, ['explore', 'none.cfg', '--json'])
  t.deepEqual([status, stderr], [2, 'none.cfg: no such file or directory; check the path\n'])
  t.like(JSON.parse(stdout), { problem: { file: 'none.cfg' } })
})
