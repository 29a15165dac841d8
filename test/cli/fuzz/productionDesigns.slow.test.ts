/** Runs `fuzz` on the staged Raft with the designs of production systems, and on bugs in those designs. */
import test from 'ava'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import { createClient } from '../../../src/fuzz/Client.ts'
import { searchPlans } from '../../../src/fuzz/search/Plans.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { runWith, specFor } from '../../fuzz/Runs.ts'
import { nightlyOr } from '../../Sweep.ts'
import { checkFiles } from '../check/RunCheck.ts'
import { type FuzzOutput, fuzzStaged, savedRun, stagedCommand } from './fuzzOn.ts'

const RUNS = 30

/** Each design, and the benign deviation which shows that the runs reached it. */
const DESIGNS = {
  SnapshotsOnDemand: 'snapshot-sent-freely',
  AutomaticSnapshots: 'snapshot-taken-freely',
  CatchUpBeforeJoint: 'change-postponed',
}

for (const [design, deviation] of Object.entries(DESIGNS))
  test.serial(`a Raft with ${design} passes`, async (t) => {
    const { code, stdout } = await fuzzStaged(`DESIGN=${design}`, [
      '--runs',
      String(nightlyOr(RUNS, 8)),
    ])
    t.is(code, 0, stdout)
    t.regex(stdout, new RegExp(`benign +.*${deviation}`))
  })

/** Returns true if a line adds a learner, and commits and compacts that entry in the same step. */
const compactsNewLearner = ({ action, state }: TraceLine): boolean =>
  action === 'AddLearner' &&
  state?.snapshot?.configuration?.learners?.length === 1 &&
  state.log?.length === 0

// The search rarely starts with one voter and servers to add, so this test gives every run such a cluster.
test.serial('AutomaticSnapshots also passes in clusters that start with one voter', async (t) => {
  const spawn = () => spawnAdapter(stagedCommand('DESIGN=AutomaticSnapshots'), 2 ** 20)
  const client = createClient(spawn, { initTimeout: 600, responseTimeout: 600 })
  t.teardown(client.close)
  const required = ['SingleServerChanges', 'Compaction'] as const
  const plans = searchPlans(1, { sizes: [2, 3, 4], features: new Map(), required }, new Map())
  const lines: TraceLine[] = []
  for (let k = 0; k < nightlyOr(60, 15); k++) {
    const plan = plans.next().value
    const cluster = { ...plan.cluster, initialVoters: ['s1'] }
    const run = await runWith({ client, specFor, policy: {} }, { ...plan, cluster })
    t.deepEqual(
      [run.failure, run.results?.conformance?.stop, run.hasRecovered],
      [undefined, undefined, true],
      `run ${k + 1}`,
    )
    lines.push(...run.lines)
  }
  t.true(lines.some(compactsNewLearner))
})

const firstFinding = async (design: string, bug: string) => {
  const flags = ['--runs', String(RUNS), '--fail-fast', '--json']
  const { code, stdout, files } = await fuzzStaged(`DESIGN=${design} BUG=${bug}`, flags)
  const name = (JSON.parse(stdout) as FuzzOutput).findings[0]?.name
  return { code, name, trace: savedRun(files)['run.ndjson'] }
}

for (const [design, bug, name] of [
  [
    'SnapshotsOnDemand',
    'SentSnapshotUncommitted',
    'InstallSnapshotRequest.lastIncludedIndex-higher',
  ],
  ['SnapshotsOnDemand', 'SentSnapshotHasOldTerm', 'StateMachineSafety'],
  ['SnapshotsOnDemand', 'SentSnapshotHasOldConfiguration', 'SnapshotConfiguration'],
  ['CatchUpBeforeJoint', 'CatchUpSkipsJoint', 'entry-appended-without-cause'],
  ['CatchUpBeforeJoint', 'CatchUpSendsNothing', 'NewServerNeverCatchesUp'],
  ['CatchUpBeforeJoint', 'CatchUpNeverEnds', 'CaughtUpServerNeverAdded'],
] as const)
  test.serial(`${bug} fails with ${name}`, async (t) => {
    t.like(await firstFinding(design, bug), { code: 1, name })
  })

test.serial('SentSnapshotHasOldContents fails, and is inconclusive without digests', async (t) => {
  const found = await firstFinding('SnapshotsOnDemand', 'SentSnapshotHasOldContents')
  t.like(found, { code: 1, name: 'StateMachineDigest' })
  const trace = found.trace.replaceAll(/,"digest":"\d+"/g, '')
  const checked = await checkFiles({ 'run.ndjson': trace })
  t.is(checked.code, 3)
  t.regex(checked.stdout, /no pair of digests verifies its contents/)
  const settings = 'DESIGN=SnapshotsOnDemand BUG=SentSnapshotHasOldContents DIGEST=none'
  const fuzzed = await fuzzStaged(settings, ['run.ndjson'], { 'run.ndjson': trace })
  t.is(fuzzed.code, 3)
  t.regex(fuzzed.stdout, /no pair of digests verified a snapshot/)
})
