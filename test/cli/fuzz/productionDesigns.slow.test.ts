/** Runs `fuzz` on an independent Raft with the designs of production systems, and on bugs in those designs. */
import test from 'ava'
import { checkFiles } from '../check/RunCheck.ts'
import { type FuzzOutput, fuzzStaged, savedRun } from './fuzzOn.ts'

const RUNS = ['--runs', '30']

/** Each design, and the benign deviation which shows that the runs reached it. */
const DESIGNS = {
  SnapshotsOnDemand: 'snapshot-sent-freely',
  AutomaticSnapshots: 'snapshot-taken-freely',
  CatchUpBeforeJoint: 'change-postponed',
}

for (const [design, deviation] of Object.entries(DESIGNS))
  test.serial(`a Raft with ${design} passes`, async (t) => {
    const { code, stdout } = await fuzzStaged(`DESIGN=${design}`, RUNS)
    t.is(code, 0, stdout)
    t.regex(stdout, new RegExp(`benign +.*${deviation}`))
  })

const firstFinding = async (design: string, bug: string) => {
  const flags = [...RUNS, '--fail-fast', '--json']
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
  ['CatchUpBeforeJoint', 'CatchUpSkipsJoint', 'AppendEntriesRequest.sent-unexpectedly'],
] as const)
  test.serial(`${bug} fails with ${name}`, async (t) => {
    t.like(await firstFinding(design, bug), { code: 1, name })
  })

test.serial(
  'SentSnapshotHasOldContents fails, and so does its trace without digests',
  async (t) => {
    const found = await firstFinding('SnapshotsOnDemand', 'SentSnapshotHasOldContents')
    t.like(found, { code: 1, name: 'StateMachineDigest' })
    const trace = found.trace.replaceAll(/,"digest":"\d+"/g, '')
    const { code, stdout } = await checkFiles({ 'run.ndjson': trace })
    t.is(code, 1)
    t.regex(stdout, /suspicious: snapshot-unverified/)
  },
)
