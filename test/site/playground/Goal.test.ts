import { existsSync, readFileSync } from 'node:fs'
import test from 'ava'
import { runAt } from '../../../docs/site/playground/Address.ts'
import {
  advanceToGoal,
  exerciseStart,
  adviceOf,
  type GoalName,
  goals,
} from '../../../docs/site/playground/Goal.ts'
import { changeEntriesOf } from '../../../docs/site/playground/Majority.ts'
import { serverMenuItems } from '../../../docs/site/playground/MenuItem.ts'
import {
  momentIndexOf,
  momentOf,
  type Player,
  playerOf,
  resume,
  runFreely,
  seek,
} from '../../../docs/site/playground/Player.ts'
import { runCommand, lastOf, type ScenarioRun, upTo } from '../../../src/sim/scenario/Run.ts'
import { PACKAGE_ROOT } from '../../../src/cli/io/PackagePaths.ts'

const loadScenario = (name: string): Promise<string | undefined> => {
  const file = new URL(`traces/scenarios/${name}.scenario`, PACKAGE_ROOT)
  return Promise.resolve(existsSync(file) ? readFileSync(file, 'utf8') : undefined)
}

const startOf = async (name: GoalName): Promise<ScenarioRun> => {
  const run = await runAt(goals[name].scenario, loadScenario)
  if (run._tag === 'Left') throw new Error(`${name}: ${run.left}`)
  return exerciseStart(goals[name], run.right).run
}

const after = (run: ScenarioRun, commands: readonly string[]): ScenarioRun =>
  commands.reduce<ScenarioRun>((before, command) => {
    const next = runCommand(before, command)
    if (next._tag === 'Left') throw new Error(`${command}: ${next.left}`)
    return next.right
  }, run)

const FIGURE_8D = ['crash s1', 'restart s5', 'timeout s5', 'deliver', 'timeout s5', 'deliver']

/** A solution to each exercise, and a pattern that the resulting outcome text must match. */
const solutions: Readonly<
  Record<GoalName, readonly [commands: readonly string[], outcome: RegExp]>
> = {
  'learn/terms': [['heartbeat s1', 'deliver first s1 s3', 'deliver first s3 s1'], /a higher term/],
  'learn/leader-election': [
    ['timeout s1', 'timeout s2', 'deliver s1 s3', 'deliver s2 s4', 'deliver'],
    /vote was split in term 1/,
  ],
  'learn/log-replication': [['deliver', 'client L N', 'deliver'], /backed up/],
  'learn/committing-entries': [FIGURE_8D, /^This is Figure 8\(d\)/],
  'learn/crashes-and-partitions': [
    [
      'timeout s1',
      'deliver first s1 s2 crash after sending 1',
      'deliver first s2 s1',
      'restart s2',
      'timeout s3',
      'deliver first s3 s2',
      'deliver first s2 s3',
    ],
    /lost its vote/,
  ],
  // This exercise is solved by playing its scenario to the end, with no extra commands.
  'learn/safety': [[], /^Violated: Leader Completeness/],
  'practice/membership-changes': [
    ['change s1 to s1 s2 s4', 'deliver'],
    /^One change took two entries/,
  ],
  'practice/log-compaction': [
    ['snapshot s1', 'restart s3', 'heartbeat s1', 'deliver', 'heartbeat s1', 'deliver'],
    /sent a snapshot/,
  ],
  'practice/linearizable-reads': [['read s1', 'deliver'], /did not serve/],
}

for (const [name, [commands, outcome]] of Object.entries(solutions))
  test(`the ${name} exercise starts unsolved and can be solved`, async (t) => {
    const goal = goals[name as GoalName]
    const run = await startOf(name as GoalName)
    t.is(goal.reached(upTo(run, 0)), null)
    const solved = after(run, commands)
    t.regex(goal.reached(solved) ?? '', outcome)
    // On the way to Figure 8(d), the advice says that x is not lost yet.
    if (name !== 'learn/committing-entries')
      for (const k of solved.keys()) t.is(adviceOf(goal, upTo(solved, k)), null)
    const page = readFileSync(new URL(`docs/${name}.md`, PACKAGE_ROOT), 'utf8')
    t.regex(page, /^<!-- component Goal -->$/m)
  })

test('the Figure 8 exercise ends in Figure 8(e) if the leader commits an entry from its own term', async (t) => {
  const run = after(await startOf('learn/committing-entries'), ['client s1 z', 'deliver'])
  t.regex(goals['learn/committing-entries'].reached(run) ?? '', /^This is Figure 8\(e\)/)
})

test('Figure 8(e) allows for a server without x that wins an earlier term on delayed votes', async (t) => {
  const name = 'learn/committing-entries'
  const votes = 'restart s5; timeout s5; drop * *; timeout s5; deliver s5 *'
  const commit = 'timeout s1; exchange s1 s2 s3; client s1 z; exchange s1 s2 s3'
  const run = after(await startOf(name), `${votes}; ${commit}; exchange s2 s3 s5`.split('; '))
  t.is(lastOf(run).history.leaders.get(5), 's5')
  t.regex(goals[name].reached(run) ?? '', /^This is Figure 8\(e\).*leader of a later term/)
})

test('the Figure 7 exercise does not credit the first leader with the work of another', async (t) => {
  const run = after(await startOf('learn/log-replication'), ['drop * *', 'timeout d', 'deliver'])
  t.regex(goals['learn/log-replication'].reached(run) ?? '', /after another election/)
})

test('each entry of a change keeps the acknowledgments that the leader has received', async (t) => {
  const start = await startOf('practice/membership-changes')
  const replace = serverMenuItems(start, 's3').find(({ name }) => name === 'Replace with s4')
  const stored = after(start, [replace?.command ?? '', 'deliver s1 *'])
  const linesAfter = (...commands: readonly string[]) =>
    changeEntriesOf(lastOf(after(stored, commands)).cluster).map(
      ({ index, isCommitted, majorities }) => [
        index,
        isCommitted,
        ...majorities.map(({ name, acknowledged }) => `${name} ${acknowledged.join()}`),
      ],
    )
  t.deepEqual(changeEntriesOf(lastOf(start).cluster), [])
  t.deepEqual(linesAfter(), [[2, false, 'old s1', 'new s1']])
  t.deepEqual(linesAfter('drop s3 s1'), [[2, false, 'old s1', 'new s1']])
  t.deepEqual(linesAfter('deliver s3 s1'), [[2, false, 'old s1,s3', 'new s1']])
  t.deepEqual(linesAfter('deliver s4 s1', 'deliver s3 s1'), [
    [2, true, 'old s1,s3', 'new s1,s4'],
    [3, false, 'new s1'],
  ])
})

const ELECT_S5 = 'restart s5; timeout s5; drop * *; timeout s5; deliver s5 *; deliver * s5'

/** Runs in which x is on a minority, and the commands that still commit it. */
const RESCUES: readonly (readonly [overwrite: string, rescue: string])[] = [
  [
    `crash s1; ${ELECT_S5}; exchange s5 s2`,
    'crash s5; drop * *; restart s1; timeout s3; deliver; client s3 z; deliver',
  ],
  // The stale leader appends an entry from term 4, which makes its log the most up-to-date.
  [
    `partition s1; ${ELECT_S5}; deliver`,
    'client s1 z; crash s5; heal; deliver; timeout s1; deliver; client s1 w; deliver',
  ],
]

for (const [overwrite, rescue] of RESCUES)
  test(`x is not declared lost after: ${overwrite}`, async (t) => {
    const goal = goals['learn/committing-entries']
    const run = after(await startOf('learn/committing-entries'), overwrite.split('; '))
    t.is(goal.reached(run), null)
    t.regex(adviceOf(goal, run) ?? '', /may still be committed/)
    t.regex(goal.reached(after(run, rescue.split('; '))) ?? '', /^This is Figure 8\(e\)/)
  })

test('later steps do not change the account of how the logs of Figure 7 were repaired', async (t) => {
  const name = 'learn/log-replication'
  const run = after(await startOf(name), [...solutions[name][0], 'crash L'])
  t.regex(goals[name].reached(run) ?? '', /backed up/)
})

test('solving an exercise violates a safety property if and only if a rule is disabled', async (t) => {
  for (const [name, [commands]] of Object.entries(solutions)) {
    const { cluster, violated } = lastOf(after(await startOf(name as GoalName), commands))
    t.is(violated.length > 0, cluster.disabledRule !== null, name)
  }
})

const outcomeShown = (name: GoalName, player: Player): string | null =>
  goals[name].reached(upTo(player.run, momentIndexOf(player)))

const playUntilPaused = (name: GoalName, start: Player, frameMs: number): Player => {
  let player = start
  while (player.isPlaying) player = advanceToGoal(goals[name], player, frameMs)
  return player
}

for (const name of Object.keys(solutions) as GoalName[])
  test(`playback of the ${name} exercise stops at the step that solves it`, async (t) => {
    const run = after(await startOf(name), [...solutions[name][0], 'show', 'show'])
    // With reduced motion, a single frame covers the whole run.
    for (const frameMs of [100, Infinity]) {
      let player = playerOf(run)
      while (outcomeShown(name, player) === null)
        player = playUntilPaused(name, resume(player), frameMs)
      t.is(goals[name].reached(upTo(run, momentIndexOf(player) - 1)), null)
      const resumed = playUntilPaused(name, resume(player), frameMs)
      t.true(momentIndexOf(resumed) > momentIndexOf(player))
      t.not(outcomeShown(name, resumed), null)
    }
  })

test('a free-running cluster stops at a split vote, with messages still in flight', async (t) => {
  const name = 'learn/leader-election'
  const run = after(await startOf(name), ['timeout s1', 'timeout s4', 'deliver s4 s3'])
  const player = playUntilPaused(name, runFreely(seek(playerOf(run), 3)), 100)
  t.regex(outcomeShown(name, player) ?? '', /vote was split in term 1/)
  t.is(lastOf(player.run).command, 'deliver first s1 s2')
  t.is(momentOf(player).cluster.inFlight.length, 6)
})

test('the Safety exercise has no step left to play after its last violation', async (t) => {
  const run = await startOf('learn/safety')
  t.is(lastOf(run).narration.at(-1), 'State Machine Safety is violated')
})

test('the stale leader can be deposed by any higher term', async (t) => {
  const run = after(await startOf('learn/terms'), ['timeout s3', 'deliver s3 s1'])
  t.not(goals['learn/terms'].reached(run), null)
})

const NEAR_MISSES: readonly (readonly [GoalName, commands: string])[] = [
  ['learn/terms', 'crash s1; restart s1; heartbeat s2; deliver'],
  ['learn/terms', 'crash s1; restart s1; timeout s1'],
  ['learn/leader-election', 'timeout s1; timeout s4; deliver s1 s2'],
  ['learn/leader-election', 'timeout s1; timeout s4; deliver s1 *'],
  ['learn/leader-election', 'timeout s1; timeout s4; drop s1 s3; deliver'],
  ['learn/leader-election', 'timeout s1; timeout s4; partition s1 s2; deliver'],
  ['learn/log-replication', 'deliver; heartbeat L; deliver'],
  ['learn/committing-entries', 'heartbeat s1; deliver; crash s1'],
  ['learn/crashes-and-partitions', 'timeout s1; deliver; timeout s2; exchange s2 s3'],
  ['practice/membership-changes', 'change s1 to s1 s2 s3 s4; deliver; change s1 to s1 s2 s4'],
  ['practice/membership-changes', 'change s1 to s1 s4; deliver'],
  ['practice/log-compaction', 'restart s3; heartbeat s1; deliver; snapshot s3'],
  ['practice/linearizable-reads', 'read s1; drop * *; restart s1; timeout s1'],
  ['practice/linearizable-reads', 'heartbeat s1; deliver'],
]

for (const [name, commands] of NEAR_MISSES)
  test(`the ${name} exercise is not solved by: ${commands}`, async (t) => {
    t.is(goals[name].reached(after(await startOf(name), commands.split('; '))), null)
  })

const REPLACE_S3 = 'change s1 to s1 s2 s4; deliver'

const LOSE_VOTE = 'timeout s1; deliver s1 s2 crash after sending 1'

const DEAD_ENDS: readonly (readonly [GoalName, commands: string, reason: RegExp])[] = [
  ['learn/terms', 'crash s1; restart s1', /s1 crashed/],
  ['learn/terms', 'heartbeat s2; deliver s2 s1 crash after sending 1', /s1 crashed/],
  ['learn/leader-election', 'timeout s1; timeout s4; drop s1 s3', /message was lost/],
  ['learn/leader-election', 'timeout s1; deliver', /^s1 has a majority of the votes in term 1/],
  ['learn/crashes-and-partitions', 'timeout s1; deliver', /^Every server has saved a vote/],
  [
    'learn/crashes-and-partitions',
    `${LOSE_VOTE}; drop s2 s1; restart s2; timeout s3; deliver`,
    /^Every server has saved a vote in term 1/,
  ],
  ['learn/safety', 'crash s3', /replaced the rest of the prepared run/],
  ['practice/membership-changes', 'change s1 to s1 s3 s4; deliver', /a change other/],
  ['practice/membership-changes', `${REPLACE_S3}; change s1 to s1 s2 s3`, /a change other/],
  ['practice/membership-changes', `change s1 to s1 s2; deliver; ${REPLACE_S3}`, /a change other/],
  ['practice/membership-changes', `${REPLACE_S3}; change s1 to s1 s4; crash s1`, /a change other/],
  ['practice/log-compaction', 'restart s3; heartbeat s1; deliver', /received entries/],
  ['practice/linearizable-reads', 'heartbeat s2; deliver', /before it received a read/],
  [
    'practice/linearizable-reads',
    'heartbeat s1; deliver; heartbeat s2; deliver; timeout s1; deliver; read s1',
    /before it received a read/,
  ],
  ['practice/linearizable-reads', 'read s1; drop * *; heartbeat s2; deliver s2 s1', /read round/],
  [
    'practice/linearizable-reads',
    'heartbeat s1; deliver s1 *; read s1; deliver s2 s1',
    /read round/,
  ],
]

for (const [name, commands, reason] of DEAD_ENDS)
  test(`the ${name} exercise suggests starting over after: ${commands}`, async (t) => {
    const run = after(upTo(await startOf(name), 0), commands.split('; '))
    const advice = adviceOf(goals[name], run) ?? ''
    t.is(goals[name].reached(run), null)
    t.regex(advice, reason)
    t.regex(advice, /Start over/)
  })

/** Attempts that fail, although the reader can go on from them. */
const DETOURS: readonly (readonly [GoalName, commands: string, reason: RegExp])[] = [
  ['learn/terms', 'partition s1', /must receive one with a higher term/],
  ['learn/log-replication', 'deliver; heartbeat L; deliver', /extra entries on c and d/],
  ['learn/log-replication', 'crash f', /^f receives nothing while it is down/],
  ['learn/log-replication', 'partition e', /between L and e\. Reconnect/],
  ['learn/log-replication', 'crash L', /only a leader can repair a log/],
  ['learn/committing-entries', 'heartbeat s1; deliver', /^Heartbeats do not commit x/],
  [
    'learn/crashes-and-partitions',
    'timeout s1; deliver s1 s2; crash s2; restart s2; timeout s3; deliver s3 s2',
    /^s2 had saved its vote before it crashed/,
  ],
  [
    'learn/crashes-and-partitions',
    'timeout s1; deliver; timeout s2; exchange s2 s3',
    /^s1 won term 1, and s2 won term 2/,
  ],
  [
    'learn/crashes-and-partitions',
    `${LOSE_VOTE}; deliver; restart s2; timeout s3; exchange s2 s3`,
    /^s1 won term 1, and s3 won term 2/,
  ],
  ['practice/membership-changes', 'crash s1', /only a leader can change the membership/],
  ['practice/log-compaction', 'snapshot s2', /^s2 has compacted only its own log/],
  ['practice/log-compaction', 'snapshot s1; heartbeat s1; deliver', /^s3 receives nothing/],
  ['practice/linearizable-reads', 'read s2', /Send one to s1/],
]

for (const [name, commands, reason] of DETOURS)
  test(`the ${name} exercise explains the failure of: ${commands}`, async (t) => {
    const run = after(await startOf(name), commands.split('; '))
    t.regex(adviceOf(goals[name], run) ?? '', reason)
  })

test('an item of a server’s menu stays when it cannot be chosen, and says why', async (t) => {
  const reasonOf = (run: ScenarioRun, item: string) =>
    serverMenuItems(run, 's3').find(({ name }) => name === item)?.disabledReason ?? ''
  const leaderless = after(await startOf('practice/membership-changes'), ['crash s1'])
  t.regex(reasonOf(leaderless, 'Replace with s4'), /^only a leader can change the membership/)
  t.is(reasonOf(await startOf('practice/linearizable-reads'), 'Read'), 's3 is not the leader')
})
