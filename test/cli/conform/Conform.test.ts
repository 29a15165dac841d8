/** Tests the `conform` command end to end, on an in-memory package with one small model. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { main } from '../../../src/cli/program.ts'
import { smallModel } from '../../spec/smallModel.ts'
import { slowTest } from '../../Sweep.ts'
import { memoryIo } from '../memoryIo.ts'

const spec = join(nodeIo().packageRoot, 'spec')

const modules = (directory: string, at: string): readonly (readonly [string, string])[] =>
  readdirSync(directory)
    .filter((name) => name.endsWith('.tla'))
    .map((name) => [`${at}/${name}`, readFileSync(join(directory, name), 'utf8')])

/** The real specification's modules, keyed by their paths in the in-memory package. */
const specification = Object.fromEntries([
  ...modules(spec, '/package/spec'),
  ...modules(join(spec, 'models'), '/package/spec/models'),
])

const counts = { spec: 'MCRaft.tla', generated: 1275, distinct: 175, depth: 18, leavesOut: {} }

interface PackageOverrides {
  readonly expected?: unknown
  readonly files?: Readonly<Record<string, string>>
}

const runConform = async (args: readonly string[], { expected, files }: PackageOverrides = {}) => {
  const memory = memoryIo({
    ...specification,
    '/package/spec/models/conformance/Small.cfg': smallModel(),
    '/package/spec/models/expected.json': JSON.stringify(expected ?? { Small: counts }),
    '/package/spec/models/random/runs.json': '{}',
    ...files,
  })
  const code = await main(['conform', ...args], memory.io)
  return { code, stdout: memory.stdout(), stderr: memory.stderr() }
}

const CONFORMING_REPORT = `model  verdict   states  by rules  by network  disabled  steps  time
Small  conforms     175     1,018         256    18,462  1,528  0 ms

action                       kind      occurred  in models
Timeout                      rule           272          1
RequestVote                  rule            40          1
BecomeLeader                 internal         6          1
ClientRequest                rule            78          1
AppendEntries                rule           100          1
AdvanceCommitIndex           internal         6          1
ApplyEntry                   internal        38          1
Restart                      rule           350          1
UpdateTerm                   internal         4          1
HandleRequestVoteRequest     rule            24          1
HandleRequestVoteResponse    rule            20          1
HandleAppendEntriesRequest   rule            46          1
HandleAppendEntriesResponse  rule            34          1
DropMessage                  network        128          1
DuplicateMessage             network        128          1

The specification and the core agree on every transition.
Compared 1,018 transitions of the rules in src/raft (2,160 distinct rule applications).
Replayed 1,528 steps of the core in the specification (1,088 actions).
Finished in 0 ms with 1 worker.
`

test.serial(
  'a conforming model is reported with one row per model and one row per action',
  async (t) => {
    t.deepEqual(await runConform(['Small']), { code: 0, stdout: CONFORMING_REPORT, stderr: '' })
  },
)

test.serial('--json prints the verdict and the counts of each model', async (t) => {
  const { code, stdout } = await runConform(['Small', '--json'])
  const document = JSON.parse(stdout) as {
    readonly verdict: string
    readonly models: readonly { readonly model: string; readonly generated: number }[]
  }
  t.is(code, 0)
  t.is(document.verdict, 'conforms')
  t.deepEqual(
    document.models.map(({ model, generated }) => [model, generated]),
    [['Small', counts.generated]],
  )
})

test.serial('an unexpected state count causes exit code 1', async (t) => {
  const { code, stdout } = await runConform([], { expected: { Small: { ...counts, distinct: 7 } } })
  t.is(code, 1)
  t.true(stdout.includes('Small: distinct: 175, expected 7'), stdout)
  t.true(
    stdout.includes('FAILED: could not show that the specification and the core agree'),
    stdout,
  )
})

slowTest('an action that a model disables without declaring it causes exit code 1', async (t) => {
  const cfg = `${smallModel()}  Restart <- Never\n`
  const { code, stdout } = await runConform([], {
    files: { '/package/spec/models/conformance/Small.cfg': cfg },
  })
  t.is(code, 1)
  t.true(stdout.includes('Small: vacuous: Restart never occurs'), stdout)
  t.true(stdout.includes('vacuous: Restart never occurs in any model'), stdout)
})

const requestVoteLine =
  readFileSync(join(spec, 'LeaderElection.tla'), 'utf8')
    .split('\n')
    .indexOf('RequestVote(i, j) ==') + 1

const MISMATCH_REPORT = `Mismatch: the action is enabled in the core but not in the specification
Counterexample (model Small, 2 steps):
    1. s1 times out and starts an election
>   2. s1 requests a vote from s2
First difference: messages[RequestVoteRequest]
  specification  (absent)
  core           [term |-> 1, type |-> "RequestVoteRequest", source |-> "s1", dest |-> "s2", lastLogIndex |-> 0,
                 lastLogTerm |-> 0, leadershipTransfer |-> FALSE]
The specification disables the action at spec/LeaderElection.tla:${requestVoteLine + 1} (sections 5.2 and 5.4.1 of the paper):
  role[i] = "Leader" is false
    role[i] = "Candidate"
    i = "s1"
Rule:   RequestVote in src/raft
Action: RequestVote at spec/LeaderElection.tla:${requestVoteLine}

FAILED: could not show that the specification and the core agree.
Compared 6 transitions of the rules in src/raft (107 distinct rule applications).
Replayed 0 steps of the core in the specification (0 actions).
Finished in 0 ms with 1 worker.
`

const withSpecChange = (passage: string, replacement: string) => {
  const file = '/package/spec/LeaderElection.tla'
  const text = specification[file] ?? ''
  if (!text.includes(passage)) throw new Error(`${file} does not contain ${passage}`)
  return { files: { [file]: text.replace(passage, replacement) } }
}

test.serial(
  'a mismatch is reported with a counterexample, both results, and the false conjunct',
  async (t) => {
    const given = withSpecChange(
      '/\\ role[i] = "Candidate"\n  /\\ j',
      '/\\ role[i] = "Leader"\n  /\\ j',
    )
    const { code, stdout } = await runConform([], given)
    t.is(code, 1)
    t.is(stdout, MISMATCH_REPORT)
  },
)

slowTest('without model names, --up-to selects the models by their number of states', async (t) => {
  const expected = { Small: counts, Large: { ...counts, distinct: 13_001 } }
  const { stdout } = await runConform(['--json'], { expected })
  const { models } = JSON.parse(stdout) as { readonly models: readonly { model: string }[] }
  t.deepEqual(
    models.map(({ model }) => model),
    ['Small'],
  )
  t.deepEqual(await runConform(['--up-to', '174'], { expected }), {
    code: 2,
    stdout: '',
    stderr: 'every model has more than 174 states; increase --up-to\n',
  })
})

const randomFiles = {
  '/package/spec/models/random/Long.cfg': smallModel(
    'MaxTerm = 9 MaxLog = 9 MaxMessages = 9 MaxCopies = 2',
  ),
  '/package/spec/models/random/runs.json': JSON.stringify({ Long: { runs: 2, steps: 300 } }),
}

test.serial(
  'random runs are included by default, and must cover every action themselves',
  async (t) => {
    const runs = {
      '/package/spec/models/random/runs.json': '{ "Long": { "runs": 2, "steps": 1 } }',
    }
    const { code, stdout } = await runConform(['--workers', '1', '--verbose'], {
      files: { ...randomFiles, ...runs },
    })
    t.is(code, 1)
    t.true(stdout.includes('These counts include 2 random runs (2 steps in all).'), stdout)
    t.true(stdout.includes('vacuous: ApplyEntry never occurs in any random run'), stdout)
    t.false(stdout.includes('vacuous: ApplyEntry never occurs in any model'), stdout)
  },
)

test.serial(
  'a mismatch in a random run is reported with the seed and the last steps',
  async (t) => {
    const { files } = withSpecChange('/\\ UpToDate(m, i)', '/\\ UpToDate(m, i) /\\ m.term < 3')
    const { code, stdout } = await runConform(['Long'], { files: { ...randomFiles, ...files } })
    t.is(code, 1)
    t.regex(
      stdout,
      /\(model Long, seed [12], (\d+) steps\):\n +\(\d+ earlier steps\)\n(?: +\d+\. .*\n){20}> +\1\. /,
    )
  },
)

test.serial('an unknown model causes exit code 2 and lists the known models', async (t) => {
  t.deepEqual(await runConform(['Smal']), {
    code: 2,
    stdout: '',
    stderr: 'unknown model Smal; expected one of Small\n',
  })
})

test.serial('an invalid model catalog causes exit code 2', async (t) => {
  const file = '/package/spec/models/expected.json'
  const noJson = await runConform([], { files: { [file]: '{' } })
  t.is(noJson.code, 2)
  t.true(noJson.stderr.startsWith(`${file}: invalid JSON: `), noJson.stderr)
  const noCounts = await runConform([], { expected: { Small: { spec: 'MCRaft.tla' } } })
  t.is(noCounts.code, 2)
  t.is(
    noCounts.stderr,
    `${file}: invalid model catalog; each model needs spec, generated, distinct, depth, and leavesOut\n`,
  )
})

test.serial('a model in which Nil is an integer causes exit code 2', async (t) => {
  const cfg = smallModel().replace('Nil = Nil', 'Nil = 0')
  const { code, stderr } = await runConform([], {
    files: { '/package/spec/models/conformance/Small.cfg': cfg },
  })
  t.is(code, 2)
  t.is(
    stderr,
    '/package/spec/models/conformance/Small.cfg: servers, commands, and Nil must be model values or strings\n',
  )
})

test.serial(
  'a syntax error in a configuration causes exit code 2 and reports the line',
  async (t) => {
    const cfg = `${smallModel()}CONSTANTS = 3\n`
    const { code, stderr } = await runConform([], {
      files: { '/package/spec/models/conformance/Small.cfg': cfg },
    })
    t.is(code, 2)
    t.regex(stderr, /^\/package\/spec\/models\/conformance\/Small\.cfg:15:/)
  },
)

test.serial('conform shows its progress on a terminal', async (t) => {
  const memory = memoryIo(
    {
      ...specification,
      '/package/spec/models/conformance/Small.cfg': smallModel(),
      '/package/spec/models/expected.json': JSON.stringify({ Small: counts }),
      '/package/spec/models/random/runs.json': '{}',
    },
    { stderrIsTerminal: true },
  )
  t.is(await main(['conform', 'Small'], memory.io), 0)
  t.regex(memory.stderr(), /conform: 0\.0% of 175 states, 0 transitions compared/)
})
