/** Tests `fuzz --lab` without Go. test/integrations/lab has the tests with real solutions. */
import { existsSync } from 'node:fs'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import type { Io } from '../../../src/cli/io/Io.ts'
import { runCommand, temporaryDirectory } from '../../../src/cli/io/Programs.ts'
import { main } from '../../../src/cli/program.ts'
import { inMemoryAdapter } from '../../fuzz/coreAdapter.ts'
import { specIo } from '../specIo.ts'
import { basic, type Responder, searchOnly } from './fuzzOn.ts'

type Ended = Partial<Awaited<ReturnType<Io['runCommand']>>>

const ALL_PARTS = ['elections', 'replication', 'crashes', 'compaction']

const surveyed = (...lines: readonly object[]): Ended => ({
  stdout: [{ parts: ALL_PARTS, isComplete: true }, ...lines]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join(''),
})

/** Runs `fuzz` with the given ends of the compiler and of the first run. */
const fuzzLab = async (
  flags: readonly string[],
  ends: readonly Ended[] = [],
  respond: Responder = basic(),
) => {
  const pending = [...ends]
  const counts = { directories: 0, processes: 0 }
  const { io, stdout, stderr } = specIo(
    { 'labs/src/raft1/raft.go': '' },
    {
      runCommand: () => Promise.resolve({ code: 0, stdout: '', stderr: '', ...pending.shift() }),
      temporaryDirectory: () => {
        counts.directories++
        return E.right({ path: '/build', remove: () => void counts.directories-- })
      },
      spawnAdapter: () => {
        counts.processes++
        return inMemoryAdapter(respond)
      },
    },
  )
  const code = await main(['fuzz', ...flags], io)
  return { code, stdout: stdout(), stderr: stderr(), ...counts }
}

const LAB = ['--lab', 'labs']

for (const [flags, ends, message] of [
  [[], [], /^specify either --adapter COMMAND, or --lab DIRECTORY/],
  [[...LAB, '--adapter', 'x'], [], /^specify either/],
  [['--lab', '.'], [], /^\.: cannot find raft\.go/],
  [['--lab', 'other'], [], /^other: no such file or directory/],
  [['--lab', 'labs/src/raft1/raft.go'], [{ code: 1, stderr: 'no build' }], /no build/],
  [[...LAB, '--stage', 'membership'], [], /^the lab has no membership changes/],
  [LAB, [{ code: 127 }], /^cannot run "go"/],
  [
    LAB,
    [{ code: 1, stderr: 'no build\n# raft\nraft.go:1:2: x\nexit status 1\n' }],
    /^labs: no build\n {2}raft\.go:1:2: x\n$/,
  ],
  [LAB, [{}, surveyed({ unsupported: 'it holds pre-votes' })], /^labs: it holds pre-votes\n$/],
] as const)
  test(`fuzz exits with 2, and leaves no directory, after ${String(message)}`, async (t) => {
    const { stderr, ...result } = await fuzzLab(flags, ends)
    t.like(result, { code: 2, directories: 0 })
    t.regex(stderr, message)
  })

for (const [end, headline] of [
  [
    { code: 1, ...surveyed({ isComplete: false, bug: { name: 'spinning', why: 'at raft.go:3' } }) },
    /^spinning: at raft\.go:3\n/,
  ],
  [
    { code: 2, stderr: 'panic: boom\n' },
    /^crash: the process exited with code 2\n.*\n +panic: boom/,
  ],
  [{ code: 0 }, /^crash: the process exited with code 0\n/],
  [{ code: undefined }, /^hang: the process did not finish within 60 s\n/],
] as const)
  test(`a first run that ends with ${String(headline)} is the only finding`, async (t) => {
    const { stdout, ...result } = await fuzzLab(LAB, [{}, end])
    t.like(result, { code: 1, processes: 0 })
    t.regex(stdout, headline)
    t.regex(stdout, /^Replay it: npx raft-conformance fuzz --lab labs$/m)
  })

test('the report says what was left out, and never mentions the adapter', async (t) => {
  const survey = surveyed({ unidentified: ['votedFor', 'RequestVote.term'] })
  const { code, stdout } = await fuzzLab([...LAB, ...searchOnly(1), '--verbose'], [{}, survey])
  t.is(code, 0)
  t.regex(stdout, /^No field was recognized as votedFor, so a lost vote shows only once/m)
  t.regex(stdout, /^No field was recognized as RequestVote\.term, so it was not checked\./m)
  t.notRegex(stdout, /adapter/)
})

test('a solution is tested up to the first part that it lacks', async (t) => {
  const survey = surveyed({ parts: ['elections', 'crashes'] })
  const { stdout } = await fuzzLab([...LAB, '--runs', '1'], [{}, survey])
  t.regex(stdout, /^Start accepts no command, so only elections were tested\.$/m)
})

test('a stage whose part is unwritten is incomplete, and nothing is run', async (t) => {
  const survey = surveyed({ parts: ['elections'] })
  const { stdout, ...result } = await fuzzLab([...LAB, '--stage', 'replication'], [{}, survey])
  t.like(result, { code: 1, processes: 0 })
  t.regex(stdout, /not complete.*\n +missing +Start accepts no command \(part B\)\n$/)
})

test('a solution that got stuck in the first run cannot pass', async (t) => {
  const survey = surveyed({ unreached: 'apply a command' })
  const { code, stdout } = await fuzzLab([...LAB, ...searchOnly(1)], [{}, survey])
  t.is(code, 3)
  t.regex(stdout, /inconclusive: the servers did not apply a command in the first run/)
})

test('a command returns its output and exit code, and its directory can be removed', async (t) => {
  const directory = temporaryDirectory()
  if (E.isLeft(directory)) return t.fail(directory.left.message)
  const { path, remove } = directory.right
  const script =
    "fs.writeFileSync('file', ''); console.log(1); console.error(2); process.exitCode = 3"
  const ended = await runCommand(`"${process.execPath}" -e "${script}"`, path, 600)
  t.like(ended, { code: 3, stdout: '1\n', stderr: '2\n' })
  remove()
  t.false(existsSync(path))
})
