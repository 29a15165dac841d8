import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../src/cli/program.ts'
import type { Subcommand } from '../../src/cli/Subcommand.ts'
import { subcommand } from '../../src/cli/Subcommand.ts'
import { version } from '../../src/cli/version.ts'
import { TlaError } from '../../src/tla/Embedding.ts'
import { memoryIo } from './memoryIo.ts'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

/** Returns a subcommand named `act` that exits with the result of `action`. */
const fakeCommand =
  (action: () => 0 | 1 | 2 | 3): Subcommand =>
  (_io, finish) =>
    subcommand({
      name: 'act',
      summary: 'act',
      description: 'Acts\nat once.\n\nThen rests.',
      exits: { ok: 'a' },
      examples: [],
    }).action(() => {
      finish(action())
    })

const run = async (args: readonly string[], action: () => 0 | 1 | 2 | 3 = () => 0) => {
  const memory = memoryIo()
  const code = await main(args, memory.io, [fakeCommand(action)])
  return { code, out: memory.stdout(), err: memory.stderr() }
}

const throwing = (error: unknown) => (): 0 => {
  throw error
}

test('--version prints the version in package.json', async (t) => {
  const manifest: unknown = JSON.parse(readFileSync(new URL('package.json', PACKAGE_ROOT), 'utf8'))
  t.like(manifest, { version })
  t.deepEqual(await run(['--version']), { code: 0, out: `${version}\n`, err: '' })
})

test('--help prints the usage and exit codes to standard output', async (t) => {
  const { code, out, err } = await run(['--help'])
  t.deepEqual([code, err], [0, ''])
  t.regex(out, /Usage: raft-conformance/)
  t.regex(out, /3 {2}inconclusive, for example because a limit was reached/)
})

test('a missing command prints the help to standard error and exits with code 2', async (t) => {
  const { code, out, err } = await run([])
  t.deepEqual([code, out], [2, ''])
  t.regex(err, /Usage: raft-conformance/)
})

for (const [args, expected] of [
  [['acct'], /unknown command 'acct'[^]*Did you mean act\?/],
  [['act', '--jason'], /unknown option '--jason'[^]*Did you mean --json\?/],
  [['act', 'surplus'], /too many arguments/],
] as const)
  test(`"${args.join(' ')}" is rejected with a hint and exit code 2`, async (t) => {
    const { code, out, err } = await run(args)
    t.deepEqual([code, out], [2, ''])
    t.regex(err, expected)
    t.regex(err, /run with --help for usage/)
  })

for (const code of [0, 1, 2, 3] as const)
  test(`the program returns exit code ${code} from its subcommand`, async (t) => {
    t.is((await run(['act'], () => code)).code, code)
  })

test('a model checker error is printed with its location and no stack trace', async (t) => {
  const span = { file: 'M.tla', line: 4, column: 2, endLine: 4, endColumn: 3 }
  const thrown = new TlaError({ code: 'TLA102', message: 'undefined operator Foo', span })
  t.deepEqual(await run(['act'], throwing(thrown)), {
    code: 2,
    out: '',
    err: 'M.tla:4:2: undefined operator Foo [TLA102]\n',
  })
})

test('an operating system error is not reported as an internal error', async (t) => {
  const thrown = Object.assign(new Error('ENOSPC: x'), { code: 'ENOSPC', syscall: 'write' })
  const { code, err } = await run(['act'], throwing(thrown))
  t.deepEqual(
    [code, err],
    [2, 'no space left on device; free up space or write to another location\n'],
  )
})

test('an unexpected exception is reported as an internal error without a stack trace', async (t) => {
  const { code, err } = await run(['act'], throwing(new Error('broken invariant')))
  t.is(code, 2)
  t.is(
    err,
    'internal error, please report it: broken invariant (run with --debug for a stack trace)\n',
  )
})

test('--debug prints the stack trace of an internal error', async (t) => {
  const { code, err } = await run(['act', '--debug'], throwing(new Error('broken invariant')))
  t.is(code, 2)
  t.regex(err, /broken invariant\n +at /)
})

test('a thrown value that is not an Error is still reported', async (t) => {
  t.regex((await run(['act', '--debug'], throwing('odd'))).err, /please report it:\nodd\n/)
})

test('the help joins the lines of a description but keeps its paragraphs', async (t) => {
  const { code, out } = await run(['act', '--help'])
  t.is(code, 0)
  t.regex(out, /\nActs at once\.\n\nThen rests\.\n/)
})

test('the help omits the default value of a boolean flag', async (t) => {
  const { out } = await run(['help', 'act'])
  t.regex(out, /--json +print the result as JSON\n/)
})

for (const command of [
  'check run.ndjson --cause',
  'check run.ndjson --junit',
  'check run.ndjson --html',
  'fuzz --adapter raft --save',
  'simulate --out',
  'simulate --history',
  'generate --out',
])
  test(`${command} rejects an empty path, a dash, or another option`, async (t) => {
    for (const value of ['', '-', '--debug']) {
      const memory = memoryIo({})
      t.is(await main([...command.split(' '), value], memory.io), 2)
      t.regex(memory.stderr(), /Expected a path/)
      t.is(memory.files.size, 0)
    }
  })

for (const command of [
  'init',
  'check',
  'check run.ndjson',
  'progress',
  'conform',
  'fuzz --adapter raft',
  'explore',
  'explore Model.cfg --spec',
  'explore Model.cfg --library',
])
  test(`${command} rejects an empty path`, async (t) => {
    const memory = memoryIo({})
    t.is(await main([...command.split(' '), ''], memory.io), 2)
    t.regex(memory.stderr(), /Expected a path/)
  })

test('fuzz rejects an empty adapter command', async (t) => {
  for (const value of ['', ' ']) {
    const memory = memoryIo({})
    t.is(await main(['fuzz', '--adapter', value], memory.io), 2)
    t.regex(memory.stderr(), /Expected a command/)
  }
})
