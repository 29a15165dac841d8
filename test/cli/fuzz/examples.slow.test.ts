/**
 * Runs the example adapters from docs/check/adapters.md, with and without their injectable bugs.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import { main } from '../../../src/cli/program.ts'
import { TEST_TIMEOUT_S } from '../../Timeout.ts'
import { specIo } from '../specIo.ts'

/** Maps the command of each example to its injectable bugs and the report expected for each bug. */
const examples = {
  'python3 examples/adapters/raft.py': {
    VotesTwice: /violates SingleVote\n/,
    CommitsOldTerm: /violates CommitOwnTerm\n/,
    CutsLog: /violates AcknowledgedEntriesKept\n/,
    FailsOnStepDown: /violates FailedCommandNotCommitted\n/,
    ForgetsClients: /never answers the command|known bug DeposedLeaderNeverAnswers/,
    SharesResponse: /violates ResponseMatchesEntry\n/,
  },
  'node examples/adapters/raft.mjs': {
    VoteNotOnDisk: /violates VoteRetention\n/,
    LongestLogWins: /unexplained: RequestVoteResponse\.voteGranted-true/,
    MatchesWholeLog: /violates AcknowledgedEntriesHeld\n/,
  },
}

const GOLDEN = 'traces/golden'
const goldenFiles = readdirSync(GOLDEN, { recursive: true, encoding: 'utf8' }).map((name) =>
  join(GOLDEN, name),
)

/** The finding of each injectable bug in a replay of the golden traces. */
const GOLDEN_FINDINGS: Readonly<Record<string, RegExp>> = {
  VotesTwice: /violates SingleVote\n/,
  CommitsOldTerm: /violates LeaderCompleteness/,
  CutsLog: /HandleAppendEntriesRequest\.log-shorter/,
  FailsOnStepDown: /violates FailedCommandNotCommitted\n/,
  VoteNotOnDisk: /violates VoteRetention\n/,
  LongestLogWins: /violates ElectionRestriction\n/,
  MatchesWholeLog: /violates AcknowledgedEntriesHeld\n/,
}

const fuzz = async (command: string, ...flags: readonly string[]) => {
  const traces = goldenFiles.filter((file) => file.endsWith('.ndjson'))
  const files = Object.fromEntries(traces.map((file) => [file, readFileSync(file, 'utf8')]))
  const { io, stdout, stderr } = specIo(files, { spawnAdapter })
  const timeouts = [
    '--response-timeout',
    String(TEST_TIMEOUT_S),
    '--init-timeout',
    String(TEST_TIMEOUT_S),
  ]
  const code = await main(['fuzz', '--adapter', command, ...timeouts, ...flags], io)
  return { code, stdout: stdout(), stderr: stderr() }
}

test.before('python3 is installed', (t) => {
  const python = spawnSync('python3', ['--version'])
  t.is(python.status, 0, 'cannot run python3, which an example adapter requires; install Python 3')
})

for (const [command, bugs] of Object.entries(examples)) {
  test(`${command} conforms`, async (t) => {
    const { code, stdout, stderr } = await fuzz(command, '--runs', '4')
    t.is(code, 0, stdout + stderr)
    t.regex(stdout, /^raft\.\w+: no bug found\n[^]*\n {2}recovery +4 of 4 runs/)
    t.notRegex(stdout, /benign/)
  })

  // These run serially, because Node warns about the signal listeners of more than ten adapters.
  test.serial(`${command} passes the golden traces`, async (t) => {
    const { code, stdout, stderr } = await fuzz(command, GOLDEN, '--verbose')
    t.is(code, 0, stdout + stderr)
    t.regex(stdout, command.endsWith('.py') ? /followed +22 of 107 / : /followed +32 of 107 /)
    t.regex(stdout, /situations +crash-during-step(, \w+-snapshot){3}\n/)
  })

  for (const [bug, finding] of Object.entries(GOLDEN_FINDINGS).filter(([name]) => name in bugs))
    test.serial(`${command} with the bug ${bug} fails the golden traces`, async (t) => {
      const { code, stdout } = await fuzz(`RAFT_BUG=${bug} ${command}`, GOLDEN)
      t.is(code, 1)
      t.regex(stdout, finding)
      t.notRegex(stdout, /waived/)
    })

  test(`every injectable bug in ${command} has a test`, (t) => {
    const text = readFileSync(command.replace(/^\S+ /, ''), 'utf8')
    const [, offered = ''] = /BUGS = \{\n([^}]*)\}/.exec(text) ?? []
    const names = [...offered.matchAll(/^ +"?(\w+)"?:/gm)].map(([, name]) => name)
    t.deepEqual(names, Object.keys(bugs))
  })

  for (const [bug, reason] of Object.entries(bugs))
    test(`${command} with the bug ${bug} fails for the expected reason`, async (t) => {
      const { code, stdout } = await fuzz(
        `RAFT_BUG=${bug} ${command}`,
        '--runs',
        '50',
        '--fail-fast',
      )
      t.is(code, 1)
      t.regex(stdout, reason)
    })
}

test('with --jobs and --fail-fast, the first finding ends every job', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'fuzz-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  // Only the job that starts its adapter first gets the bug, so the other one would search all day.
  const injectOnce = `mkdir '${directory}/taken' 2>/dev/null && export RAFT_BUG=VotesTwice`
  const { status, stdout } = spawnSync(
    process.execPath,
    [
      'build/src/cli/bin.js',
      'fuzz',
      '--jobs',
      '2',
      '--fail-fast',
      '--seconds',
      '86400',
      '--adapter',
      `${injectOnce}; python3 examples/adapters/raft.py`,
      '--response-timeout',
      String(TEST_TIMEOUT_S),
      '--init-timeout',
      String(TEST_TIMEOUT_S),
      '--save',
      join(directory, 'runs'),
    ],
    { encoding: 'utf8' },
  )
  t.is(status, 1)
  t.regex(stdout, /violates SingleVote\n[^]*\nraft\.py: 1 finding/)
  t.true(readdirSync(join(directory, 'runs')).includes('fuzz-SingleVote.ndjson'))
})

test('the trace in the help of generate finds the injected bug, and passes without it', async (t) => {
  const { io, stdout } = specIo({})
  await main(['generate', '--help'], io)
  const [, bug = '', adapter = '', file = ''] =
    /fuzz --adapter '(RAFT_BUG=\w+) (.+)' (\S+)/.exec(stdout()) ?? []
  const found = await fuzz(`${bug} ${adapter}`, file)
  t.is(found.code, 1)
  t.regex(found.stdout, /violates LeaderCompleteness/)
  t.like(await fuzz(adapter, file), { code: 0 })
})
