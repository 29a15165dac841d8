import { existsSync, readFileSync } from 'node:fs'
import test from 'ava'
import { runAt } from '../../../docs/site/playground/Address.ts'
import { beginningOf, endingOf, type GoalName, goals } from '../../../docs/site/playground/Goal.ts'
import { follow, lastOf, type Run, upTo } from '../../../src/sim/scenario/Run.ts'

const root = new URL('../../../../', import.meta.url)

const scenarioNamed = (name: string): Promise<string | undefined> => {
  const file = new URL(`traces/${name}.scenario`, root)
  return Promise.resolve(existsSync(file) ? readFileSync(file, 'utf8') : undefined)
}

const begun = async (name: GoalName): Promise<Run> => {
  const run = await runAt(goals[name].begins, scenarioNamed)
  if (run?._tag !== 'Right') throw new Error(`${name}: ${run?.left ?? 'no run'}`)
  return beginningOf(goals[name], run.right).run
}

const after = (run: Run, commands: readonly string[]): Run =>
  commands.reduce<Run>((before, command) => {
    const next = follow(before, command)
    if (next._tag === 'Left') throw new Error(`${command}: ${next.left}`)
    return next.right
  }, run)

const FIGURE_8D = ['crash s1', 'restart s5', 'timeout s5', 'deliver', 'timeout s5', 'deliver']

/** What a reader might do, with something of what is said then. */
const solutions: Readonly<Record<GoalName, readonly [commands: readonly string[], says: RegExp]>> =
  {
    Terms: [['heartbeat s1', 'deliver first s1 s3', 'deliver first s3 s1'], /a later term/],
    LeaderElection: [
      ['timeout s1', 'timeout s2', 'deliver s1 s3', 'deliver s2 s4', 'deliver'],
      /vote is split/,
    ],
    LogReplication: [['deliver', 'client leader M', 'deliver'], /went back/],
    Commitment: [FIGURE_8D, /^This is \(d\)/],
    Restart: [
      [
        'timeout s1',
        'deliver first s1 s2 crash after sending 1',
        'deliver first s2 s1',
        'restart s2',
        'timeout s3',
        'deliver first s3 s2',
        'deliver first s2 s3',
      ],
      /forgotten its vote/,
    ],
    // Its run is played as it is.
    Safety: [[], /^Broken: Leader Completeness/],
    Membership: [
      ['change s1 to s1 s2 s3 s4', 'deliver', 'change s1 to s1 s2 s4', 'deliver'],
      /both majorities/,
    ],
    Compaction: [
      ['snapshot s1', 'restart s3', 'heartbeat s1', 'deliver', 'heartbeat s1', 'deliver'],
      /as a snapshot/,
    ],
    ReadIndex: [['read s1', 'deliver'], /did not answer/],
  }

for (const [name, [commands, says]] of Object.entries(solutions))
  test(`what the page ${name} asks for can be reached, and is not there already`, async (t) => {
    const goal = goals[name as GoalName]
    const run = await begun(name as GoalName)
    t.is(endingOf(goal, upTo(run, 0)), null)
    t.regex(endingOf(goal, after(run, commands)) ?? '', says)
    const page = readFileSync(new URL(`docs/${name}.md`, root), 'utf8')
    t.true(/^## Play it\n\n.*\]\(Playground\.md\).*\n\n<!-- component Goal -->$/m.test(page))
  })

test('Figure 8 ends otherwise when the leader commits an entry of its own term', async (t) => {
  const run = after(await begun('Commitment'), ['client s1 z', 'deliver'])
  t.regex(endingOf(goals.Commitment, run) ?? '', /^This is \(e\)/)
})

test('no rule is broken by what is asked, unless a line is struck out', async (t) => {
  for (const [name, [commands]] of Object.entries(solutions)) {
    const { stage, broken } = lastOf(after(await begun(name as GoalName), commands))
    t.is(broken.length > 0, stage.struck !== null, name)
  }
})
