import { readFileSync } from 'node:fs'
import test from 'ava'
import type { Io } from '../../../src/cli/io/Io.ts'
import { main } from '../../../src/cli/program.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { assertFlawless } from '../../generate/assertFlawless.ts'
import { specIo } from '../specIo.ts'

const tla = String.raw

const generate = async (
  args: readonly string[],
  given: Readonly<Record<string, string>> = {},
  overrides: Partial<Io> = {},
) => {
  const { io, stdout, stderr, files } = specIo(given, overrides)
  const code = await main(['generate', ...args], io)
  return { code, stdout: stdout(), stderr: stderr(), files }
}

const parse = (text: string) => {
  const [header = '', ...lines] = text.trimEnd().split('\n')
  return {
    header: JSON.parse(header) as TraceHeader,
    lines: lines.map((line) => JSON.parse(line) as TraceLine),
  }
}

test('a random trace has one line per step, and records its command', async (t) => {
  const args = '--servers 4 --voters 3 --options PreVote --steps 40 --seed 7'
  const { code, stdout, stderr } = await generate(args.split(' '))
  t.is(code, 0)
  t.is(stderr, 'Wrote a trace with 40 steps of spec/Raft.tla to standard output.\n')
  const { header, lines } = parse(stdout)
  t.is(header.note, `raft-conformance generate ${args}`)
  t.is(lines.length, 40)
  await assertFlawless(t, stdout)
})

test('--runs writes a directory, and each trace depends only on its own seed', async (t) => {
  const runs = await generate('--steps 60 --seed 9 --runs 2 -o runs --json'.split(' '))
  t.like(JSON.parse(runs.stdout), {
    verdict: 'generated',
    traces: [
      { file: 'runs/seed-09.ndjson', steps: 60 },
      { file: 'runs/seed-10.ndjson', command: 'raft-conformance generate --steps 60 --seed 10' },
    ],
  })
  const single = await generate('--steps 60 --seed 10 -o one.ndjson'.split(' '))
  t.is(single.files.get('one.ndjson'), runs.files.get('runs/seed-10.ndjson'))
})

test('--runs does not mix its traces with other files', async (t) => {
  const listDirectory: Io['listDirectory'] = () =>
    Promise.resolve({ _tag: 'Right', right: ['old.ndjson'] })
  const args = ['--runs', '1', '-o', 'runs']
  const directory = await generate(args, { 'runs/old.ndjson': '' }, { listDirectory })
  t.is(directory.code, 2)
  t.regex(directory.stderr, /^runs: is not empty/)
  const file = await generate(args, { runs: '' })
  t.regex(file.stderr, /^runs: is a file, expected a directory/)
})

for (const [args, message] of [
  ['--voters 4', /--voters 4 exceeds the number of servers/],
  ['--runs 2', /add --out DIRECTORY/],
  ['--runs 2 --goal FALSE -o runs', /cannot be used with option '--goal/],
  ['--runs 1000 -o runs', /400,000 steps, expected at most 200,000/],
  ['--json', /cannot both use standard output/],
  ['--options LeaseRead', /LeaseRead requires ReadIndex and CheckQuorum/],
] as const)
  test(`generate ${args} is a usage error`, async (t) => {
    const { code, stderr } = await generate(args.split(' '))
    t.is(code, 2)
    t.regex(stderr, message)
  })

test('a goal that names an action gives a trace without unnecessary steps', async (t) => {
  const goal = tla`\E i \in Server : BecomeLeader(i)`
  const { code, stdout } = await generate(['--steps', '60', '--goal', goal])
  t.is(code, 0)
  const { header, lines } = parse(stdout)
  t.is(header.note, `raft-conformance generate --steps 60 --seed 1 --goal '${goal}'`)
  t.deepEqual(
    lines.map(({ action }) => action),
    [
      'Timeout',
      'RequestVote',
      'UpdateTerm',
      'HandleRequestVoteRequest',
      'HandleRequestVoteResponse',
      'BecomeLeader',
    ],
  )
})

test('a goal about a state ends the trace in the first state that satisfies it', async (t) => {
  const args = ['--servers', '2', '--steps', '100', '--goal', 'commitIndex["s1"] > 0']
  const { stdout } = await generate(args)
  t.like(parse(stdout).lines.at(-1), { server: 's1', action: 'AdvanceCommitIndex' })
})

test('a trace that has only a restart has no logging gaps', async (t) => {
  const args = ['--servers', '1', '--options', 'ReadIndex', '--goal', 'Restart("s1")']
  const { stdout } = await generate(args)
  t.is(parse(stdout).lines.length, 1)
  await assertFlawless(t, stdout)
})

for (const [title, goal, column, message] of [
  ['a syntax error', 'role["s1"] = ] 1', 14, /Unexpected `]`/],
  ['an incomplete formula', 'role["s1"] =', 13, /The formula is incomplete/],
  ['an empty formula', '', 1, /The formula is incomplete/],
  ['an unknown name', 'TRUE /\\ rol["s1"] = 1', 9, /`rol`/],
  ['a temporal formula', '<>(role["s1"] = "Leader")', 1, /temporal formula/],
  ['a value that is not Boolean', 'currentTerm["s1"]', 1, /Boolean|TRUE or FALSE/i],
  ['a primed value that is not Boolean', `currentTerm'["s1"]`, 1, /Boolean|TRUE or FALSE/i],
  ['an error in a later state', 'currentTerm["s1"] > 0 /\\ log["s1"][9].term = 1', 26, /9/],
  ['an error inside an operator', 'TRUE /\\ LastIndex("s7") > 0', 9, /s7/],
  ['an action passed by name', 'LET Do(A(_)) == A("s1") IN Do(Restart)', 28, /with its arguments/],
  [
    'an action shared with ENABLED',
    'LET T == Timeout("s1") IN ~T /\\ ENABLED T',
    33,
    /with its arguments/,
  ],
  ['a second line', 'FALSE\nOther == 1', 6, /on one line/],
  ['a second definition', 'FALSE Other == 1', 7, /Unexpected `Other`/],
  ['a definition after a parenthesis', 'FALSE) Other == (1', 6, /Unexpected `\)`/],
  ['the end of the module', 'FALSE ====', 7, /Unexpected `====`/],
  ['a step of the network', 'TRUE /\\ DropMessage(1)', 9, /no line for a step of the network/],
  ['a formula that holds initially', 'role["s1"] = "Follower"', 1, /initial state/],
] as const)
  test(`a goal with ${title} is an error that points into the formula`, async (t) => {
    const { code, stdout, stderr } = await generate(['--goal', goal])
    const [first = '', ...rest] = stderr.trimEnd().split('\n')
    t.deepEqual([code, stdout], [2, ''])
    t.regex(first, new RegExp(`^--goal, column ${column}: `))
    t.regex(first, message)
    t.deepEqual(rest, [`  ${goal.replace(/\n.*/, '')}`, `  ${'^'.padStart(column)}`])
  })

test('an unreached goal is inconclusive, reports progress, and keeps an old trace', async (t) => {
  let time = 0
  const { stdout: old } = await generate(['--steps', '1'])
  const { code, stdout, stderr, files } = await generate(
    ['--steps', '1', '--goal', 'currentTerm["s1"] > 1', '-o', 'old.ndjson', '--json'],
    { 'old.ndjson': old },
    { now: () => (time += 20) },
  )
  t.is(code, 3)
  t.regex(stderr, /^searching: 250 of at most 500 runs for the goal\n/)
  t.regex(stderr, /not reached in 500 random runs of up to 1 step.*\nIt may be unreachable/)
  t.like(JSON.parse(stdout), { verdict: 'inconclusive', runs: 500 })
  t.is(files.get('old.ndjson'), old)
})

test('a string that the model lacks gets a warning, and a server without quotes a hint', async (t) => {
  const typo = await generate(['--steps', '1', '--goal', 'role["s1"] = "leader"'])
  t.regex(typo.stderr, /^warning: The goal has the string "leader"; did you mean "Leader"\?/)
  const { stderr } = await generate(['--goal', 'commitIndex[s1] > 0'])
  t.regex(stderr, /A server's ID is a string, so write "s1"\./)
})

test("an invalid goal gets a hint only if it has one of JavaScript's operators", async (t) => {
  const hint = tla`In TLA+, write = for ==, # for !=, ~ for !, /\ for && and \/ for ||.`
  for (const [goal, hasHint] of [
    ['commitIndex["s1"] == 1', true],
    ['commitIndex["s1"] === 1', true],
    ['commitIndex["s1"] != 0', true],
    ['commitIndex["s1"] > 0 && commitIndex["s2"] > 0', true],
    ['Timeout("s1") || Timeout("s2")', true],
    ['!Timeout("s1")', true],
    ['LET n == 1 IN commitIndex["s1"] == n', true],
    ['LET n == 1 IN typo = n', false],
    ['typo = [commitIndex EXCEPT !["s1"] = 1]', false],
    ['typo = "&&"', false],
  ] as const) {
    const { code, stderr } = await generate(['--goal', goal])
    t.deepEqual([code, stderr.includes(hint)], [2, hasHint], stderr)
  }
})

test('a goal that the options rule out gets a warning at once, and advice at the end', async (t) => {
  const goal = tla`\E i \in Server : StepDown(i) \/ InstallsSnapshot(i) \/ Timeout(i)`
  const { code, stderr } = await generate(['--steps', '1', '--options', 'PreVote', '--goal', goal])
  t.is(code, 3)
  t.regex(stderr, /^warning: The goal uses InstallsSnapshot, which needs Compaction; add it/)
  t.regex(stderr, /\nThe goal uses StepDown, which needs JointConsensus or SingleServerChanges/)
  t.regex(stderr, /\nThe goal uses Timeout, which cannot occur with PreVote/)
})

const withGoals = (flags: string, ...goals: readonly string[]) =>
  generate([...flags.split(' '), ...goals.flatMap((goal) => ['--goal', goal])])

const stepsIn = (trace: string): readonly string[] =>
  parse(trace).lines.map(({ server, action }) => `${server} ${String(action)}`)

test('goals are reached in order, and one that already holds adds no steps', async (t) => {
  const goals = ['Timeout("s2")', 'currentTerm["s1"] = 0', 'Timeout("s1")', 'Timeout("s1")']
  const { stdout, stderr } = await withGoals('--steps 20', ...goals)
  t.deepEqual(stepsIn(stdout), ['s2 Timeout', 's1 Timeout', 's1 Timeout'])
  t.regex(stderr, /It reaches the goals in order/)
  const note = String(parse(stdout).header.note)
  t.true(note.endsWith(goals.map((goal) => `--goal '${goal}'`).join(' ')))
})

test('an earlier goal is reached in another way if it rules out a later one', async (t) => {
  // The first search is the same each time, so it rules out the second goal for one of the servers.
  for (const id of ['s1', 's2', 's3']) {
    const { code } = await withGoals(
      '--steps 4',
      tla`\E i \in Server : Timeout(i)`,
      `currentTerm["${id}"] = 0`,
    )
    t.is(code, 0)
  }
})

test('the goal that was not reached is named', async (t) => {
  const { code, stdout, stderr } = await withGoals(
    '--steps 1 --json -o out',
    'Timeout("s1")',
    'FALSE',
    'TRUE',
  )
  t.is(code, 3)
  t.regex(stderr, /^Goal 2 of 3 was not reached in 500 random runs.*\n {2}FALSE\n/)
  t.like(JSON.parse(stdout), { goal: 2 })
})

test('an error in a later goal points into that goal', async (t) => {
  for (const error of [']', 'unknown', 'LastIndex("s7") > 0', 'Timeout("s7")']) {
    const { stderr } = await withGoals('--steps 4', 'Timeout("s1")', tla`TRUE /\ ${error}`)
    t.regex(stderr, /^--goal 2 of 2, column 9: .*\n {2}TRUE /m)
  }
})

test('an action in a goal excludes other steps with the same effect', async (t) => {
  // Restarting any of these followers changes nothing.
  const { stdout } = await withGoals(
    '--steps 4',
    'Restart("s3")',
    'LET Crash(i) == Restart(i) IN Crash("s1")',
    tla`Restart("s2") /\ ENABLED Timeout("s1")`,
  )
  t.deepEqual(stepsIn(stdout), ['s3 Restart', 's1 Restart', 's2 Restart'])
  const leader = await withGoals(
    '--steps 60 --options CheckQuorum',
    tla`role["s1"] = "Leader" /\ Restart("s1")`,
  )
  t.is(stepsIn(leader.stdout).at(-1), 's1 Restart')
})

test('the step need not take an action that reaches ENABLED through a definition', async (t) => {
  const { stdout } = await withGoals(
    '--steps 4',
    tla`LET T == Timeout("s1") IN Restart("s2") /\ ENABLED T`,
    tla`LET Can(A) == ENABLED A IN Restart("s3") /\ Can(Timeout("s1"))`,
    'LET Do(A(_)) == A("s1") IN Do(LAMBDA i : Restart(i))',
    'LET Do(A(_)) == A("s3")  Crash(i) == Restart(i) IN Do(Crash)',
  )
  t.deepEqual(stepsIn(stdout), ['s2 Restart', 's3 Restart', 's1 Restart', 's3 Restart'])
})

test('a server or a command that the model lacks gets a warning', async (t) => {
  const goal = tla`Restart("s7") \/ ClientRequest("s1", "z") \/ ClientRequest("s2", "x")`
  const { stderr } = await withGoals('--steps 1', goal)
  t.deepEqual(stderr.match(/(?<=^warning: ).*/gm), [
    'The goal has the server "s7", but the model has only s1, s2, s3.',
    'The goal has the command "z", but the model has only x, y.',
  ])
})

test('every expression in the documented vocabulary is defined', async (t) => {
  const page = readFileSync('docs/reference/command-line.md', 'utf8')
  const table = page.slice(page.indexOf('| Expression |'), page.indexOf('#### Actions'))
  const expressions = (table.match(/(?<=^\| )`[^|]+/gm) ?? []).join().replaceAll('`', '')
  t.regex(expressions, /LastIndex/)
  const goal = `LET All(i, j, k, e, c) == <<${expressions}>> IN Timeout("s1")`
  t.like(await withGoals('--steps 4', goal), { code: 0 })
})

test('joint consensus can move to sets that add, keep and drop servers', async (t) => {
  for (const voters of ['{"s3"}', '{"s1", "s3"}', '{"s2", "s3"}']) {
    const flags = '--voters 1 --options JointConsensus --steps 10'
    t.like(await withGoals(flags, `ChangeConfiguration("s1", ${voters})`), { code: 0 })
  }
})

test('session requests come mostly from registered clients, and include retries', async (t) => {
  const total = { requests: 0, registered: 0, distinct: 0 }
  // One run has only a few requests.
  for (let seed = 1; seed <= 10; seed++) {
    const { stdout } = await generate(
      `--servers 1 --options ClientSessions --seed ${seed}`.split(' '),
    )
    const log = parse(stdout).lines.flatMap(({ state }) => state?.logTail?.entries ?? [])
    const registered = log
      .filter(
        ({ clientId = 0 }, k) =>
          Number(clientId) <= k && log[Number(clientId) - 1]?.registration === true,
      )
      .map(({ clientId, sequenceNum, value }) => JSON.stringify([clientId, sequenceNum, value]))
    total.requests += log.filter(({ clientId }) => clientId !== undefined).length
    total.registered += registered.length
    total.distinct += new Set(registered).size
  }
  t.true(total.registered > total.requests / 2)
  t.true(total.distinct < total.registered)
})
