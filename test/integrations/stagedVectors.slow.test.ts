/** Runs the test vectors on the Raft in `staged`, changing only the Python runner's settings. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { run } from '../../scripts/running/Process.ts'
import { CAPABILITY_FIELDS } from '../../scripts/vectors/Capabilities.ts'
import { publishedFiles } from '../../scripts/vectors/Published.ts'

const RUNNER = readFileSync('integrations/runners/python/runner.py', 'utf8')
const ABSENT_FIELDS = ['machine', ...CAPABILITY_FIELDS]
const OPTIONS_BY_STAGE = { 2: [], 3: ['Compaction'], 4: ['Compaction', 'SingleServerChanges'] }

const pythonSet = (names: readonly string[]): string => `set(${JSON.stringify(names)})`

const runVectors = (
  stage: keyof typeof OPTIONS_BY_STAGE,
  env: readonly string[] = [],
  overrides: Readonly<Record<string, string>> = {},
) => {
  const settings = {
    OPTIONS: pythonSet(OPTIONS_BY_STAGE[stage]),
    IGNORED: pythonSet(ABSENT_FIELDS),
    UNLESS: '"unless"',
    ...overrides,
  }
  const source = Object.entries(settings).reduce(
    (text, [name, value]) => text.replace(new RegExp(`^${name} = .*`, 'm'), `${name} = ${value}`),
    RUNNER,
  )
  const command = ['python3', '-B', '-c', source, ...publishedFiles()]
  return run('env', ['PYTHONPATH=test/integrations/staged', `STAGE=${stage}`, ...env, ...command])
}

for (const stage of [2, 3, 4] as const)
  test.serial(
    `the correct Raft passes every vector that applies with STAGE=${stage}`,
    async (t) => {
      const { status, output } = await runVectors(stage)
      t.is(status, 0, output)
      t.regex(output, / 0 failed, 0 differed/)
      t.regex(output, /^Skipped the vectors that need: .*Learners.*SnapshotChunks/m)
      t.notRegex(output, /electionTimerReset|extra timer resets/)
    },
  )

/** Each bug, with the first stage that can have it and the field in which it shows. */
const bugs = [
  ['AsInTheLesson', 2, 'durable/deleted'],
  ['SameLengthOverwriteNotPersisted', 2, 'durable/log'],
  ['DenialResetsTimer', 2, 'electionTimerReset'],
  ['HeartbeatKeepsTimer', 2, 'electionTimerReset'],
  ['VoterForgetsSnapshotTerm', 3, 'sent/0/voteGranted'],
  ['NonVoterDoesNotVote', 4, 'after/votedFor'],
  ['RemovedLeaderCountsItself', 4, 'after/role'],
  ['InstallKeepsConfiguration', 4, 'after/snapshot/configuration'],
  ['SnapshotTakesLatestConfiguration', 4, 'after/snapshot/configuration'],
] as const

for (const [bug, stage, field] of bugs)
  test.serial(`${bug} fails a vector at ${field}`, async (t) => {
    const { status, output } = await runVectors(stage, [`BUG=${bug}`])
    t.is(status, 1)
    t.true(output.includes(` failed at /${field}`), output)
  })

for (const [bug, stage] of bugs.filter(([, , field]) => field.startsWith('durable')))
  test.serial(
    `ignoring durable hides ${bug}, and the runner lists the field as untested`,
    async (t) => {
      const { status, output } = await runVectors(stage, [`BUG=${bug}`], {
        IGNORED: pythonSet(['durable', 'applied']),
      })
      t.is(status, 0)
      t.regex(output, /^Untested fields: applied, durable$/m)
    },
  )

test.serial('resets that are not reported are listed as untested', async (t) => {
  const { status, output } = await runVectors(2, ['BUG=HeartbeatKeepsTimer', 'RESETS=none'])
  t.is(status, 0)
  t.regex(output, /^Untested fields: .*electionTimerReset/m)
})

test.serial('an accepted reset on a denied vote passes with a note', async (t) => {
  const { status, output } = await runVectors(2, ['BUG=DenialResetsTimer'], {
    ACCEPT_RESET_ON_DENIED_VOTE: 'True',
  })
  t.is(status, 0)
  t.regex(output, /^Allowed extra timer resets on: HandleRequestVoteRequest$/m)
})
