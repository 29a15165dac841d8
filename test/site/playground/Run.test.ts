import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { type Either, isRight } from 'fp-ts/lib/Either.js'
import { addressOf, runAt, runOf } from '../../../docs/site/playground/Address.ts'
import { endTimeMs, timelineOf, visibleMessagesAt } from '../../../docs/site/playground/Timeline.ts'
import { lastOf, type ScenarioRun } from '../../../src/sim/scenario/Run.ts'
import { runScenario } from '../../../src/sim/scenario/Scenario.ts'
import { sweep } from '../../Sweep.ts'
import { PACKAGE_ROOT } from '../../../src/cli/io/PackagePaths.ts'

const traces = new URL('traces/scenarios/', PACKAGE_ROOT)

const scenarios = readdirSync(traces, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.scenario'))
  .map((name) => [name, readFileSync(new URL(name, traces), 'utf8')] as const)

const loadNothing = (): Promise<undefined> => Promise.resolve(undefined)

const unwrap = (run: Either<string, ScenarioRun>): ScenarioRun => {
  if (run._tag === 'Left') throw new Error(run.left)
  return run.right
}

const errorOf = (scenario: string): string | undefined => {
  const run = runOf(scenario)
  return isRight(run) ? undefined : run.left.split('\n')[0]
}

test('every scenario runs the same in the playground, in the scenario runner, and from its URL', async (t) => {
  t.true(scenarios.length >= 30)
  for (const [name, text] of sweep(scenarios, 4)) {
    const expected = runScenario(text)
    const actual = unwrap(runOf(text))
    t.deepEqual(lastOf(actual).cluster.lines, isRight(expected) ? expected.right.lines : [], name)
    const linked = unwrap(await runAt(addressOf(actual), loadNothing))
    t.deepEqual(lastOf(linked).cluster, lastOf(actual).cluster, name)
  }
})

test('a URL uses a single deliver command where the run delivers all messages in order', async (t) => {
  const address = 'cluster s1 s2 s3;timeout s1;deliver;client s1 x;deliver;crash s1'
  const run = unwrap(await runAt(address, loadNothing))
  t.is(addressOf(run), address)
  const partial = unwrap(
    await runAt('cluster s1 s2;timeout s1;deliver s1 s2;crash s1', loadNothing),
  )
  t.is(addressOf(partial), 'cluster s1 s2;timeout s1;deliver first s1 s2;crash s1')
})

test('every scenario has a consistent timeline, and violates Figure 3 if and only if it disables a rule', (t) => {
  for (const [name, text] of sweep(scenarios, 4)) {
    const run = unwrap(runOf(text))
    const timeline = timelineOf(run)
    const { violated, cluster } = lastOf(run)
    t.is(violated.length > 0, cluster.disabledRule !== null, name)
    t.deepEqual(
      timeline.timesMs,
      timeline.timesMs.toSorted((a, b) => a - b),
      name,
    )
    t.is(
      visibleMessagesAt(timeline, endTimeMs(timeline)).length,
      lastOf(run).cluster.inFlight.length,
      name,
    )
  }
})

test('an invalid scenario reports the failing command and the reason', (t) => {
  t.is(errorOf('timeout s1'), 'timeout s1: a scenario must start with: cluster ID...')
  t.is(errorOf(''), 'a scenario must start with: cluster ID...')
  t.is(errorOf('cluster s1 s2\ncrash s3'), 'crash s3: unknown server s3; expected one of s1, s2')
  t.is(
    errorOf('cluster s1 s2\ncluster s1'),
    'cluster s1: a scenario can have only one cluster command',
  )
  t.is(
    errorOf('cluster s1 s2\npartition s3'),
    'partition s3: unknown server s3; expected one of s1, s2',
  )
  t.is(
    errorOf('cluster s1 s2\npartition s1 s2'),
    'partition s1 s2: a partition needs a server on each side',
  )
  t.regex(errorOf('cluster s1 s2\nhop') ?? '', /^hop: invalid command "hop"/)
  t.is(
    errorOf('cluster s1 s2\nstrike Quorum'),
    'strike Quorum: cannot disable unknown rule Quorum; expected one of SingleVote, UpToDate, LogMatches, CommitOwnTerm, StoredFirst',
  )
})
