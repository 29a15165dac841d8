/**
 * `npm run verify -- stages [TEXT...]`
 *
 * Runs the commands of docs/learn/write-your-own-raft.md on the Raft in test/integrations/staged. With
 * arguments, it runs only the cases whose line contains one of them.
 */
import { printLine, reportError } from '../../../scripts/running/CommandLine.ts'
import { type FuzzStage, STAGES } from '../../../src/fuzz/Stages.ts'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import { main as run } from '../../../src/cli/program.ts'
import { duration } from '../../../src/report/Format.ts'
import type { FuzzOutput } from '../../cli/fuzz/fuzzOn.ts'
import { specIo } from '../../cli/specIo.ts'

/** For each stage, the settings of a Raft that ends with it and of Rafts that lack it, and its planted bugs. */
const RAFTS: Readonly<
  Record<FuzzStage, { minimal: string; lacking: readonly string[]; bugs: readonly string[] }>
> = {
  elections: {
    minimal: 'STAGE=1 PERSIST=none CAN=none',
    lacking: ['STAGE=1 REFUSE=Timeout', 'STAGE=1 REFUSE=AppendEntries'],
    bugs: ['DenialResetsTimer', 'HeartbeatKeepsTimer', 'TimerAsInTheLesson'],
  },
  replication: {
    minimal: 'STAGE=2 PERSIST=none CAN=none',
    lacking: ['STAGE=1', 'STAGE=1 DECLINE=ClientRequest'],
    bugs: ['BatchTakesTail8'],
  },
  crashes: {
    minimal: 'STAGE=2',
    lacking: ['STAGE=2 PERSIST=none', 'STAGE=2 CAN=none'],
    bugs: ['AsInTheLesson', 'KeysSortedAsText', 'SameLengthOverwriteNotPersisted'],
  },
  compaction: {
    minimal: 'STAGE=3',
    lacking: ['STAGE=2', 'STAGE=3 REFUSE=TakeSnapshot'],
    bugs: [
      'InstallClearsLogOnDisk',
      'InstallDeletesLogFirst',
      'RecoveryKeepsConflict',
      'RecoveryTrimsOnlyInMemory',
      'SnapshotTermNotSaved',
      'VoterForgetsSnapshotTerm',
    ],
  },
  membership: {
    minimal: 'STAGE=4',
    lacking: ['STAGE=3', 'STAGE=4 REFUSE=AddServer'],
    bugs: [
      'InstallKeepsConfiguration',
      'NonVoterDoesNotVote',
      'RemovedLeaderCountsItself',
      'SnapshotTakesLatestConfiguration',
    ],
  },
}

const CASES = STAGES.flatMap((stage) => {
  const { minimal, lacking, bugs } = RAFTS[stage]
  const complete = new Set([minimal, RAFTS.membership.minimal])
  return [
    ...[...complete].map((settings) => ({ kind: 'complete', settings })),
    ...lacking.map((settings) => ({ kind: 'lacking', settings })),
    ...bugs.map((bug) => ({ kind: 'planted', settings: `BUG=${bug} ${minimal}` })),
  ].map(({ kind, settings }) => ({
    name: `${kind} ${stage} ${settings}`,
    stage,
    settings,
    expected: kind === 'complete' ? 'passed' : 'failed',
  }))
})

/** Returns true if a case has the expected verdict, and if its saved run, if any, fails in the same way. */
const holds = async ({
  name,
  stage,
  settings,
  expected,
}: (typeof CASES)[number]): Promise<boolean> => {
  const fuzz = async (args: readonly string[], given: Record<string, string> = {}) => {
    const { io, stdout, stderr, files } = specIo(given, {
      spawnAdapter,
      now: () => performance.now(),
    })
    const adapter = `${settings} python3 -B test/integrations/staged/adapter.py`
    if ((await run(['fuzz', '--json', '--adapter', adapter, ...args], io)) === 2)
      throw new Error(stderr())
    return { output: JSON.parse(stdout()) as FuzzOutput, files }
  }
  const startMs = performance.now()
  const { output, files } = await fuzz(['--stage', stage])
  const [finding] = output.findings
  const detail = finding
    ? `${finding.name} in ${finding.source}`
    : (output.why ?? `${output.search?.events ?? 0} events`)
  printLine(`${name}: ${output.verdict}, ${detail}, ${duration(performance.now() - startMs)}`)
  if (output.verdict !== expected) return false
  // A run in which no server took a step is not saved.
  if (finding === undefined || !files.has(finding.file)) return true
  const replay = await fuzz(['--fail-fast', finding.file], Object.fromEntries(files))
  return replay.output.findings[0]?.name === finding.name
}

/** Runs the command. Returns 0 if the results are as expected, 1 if not, and 2 if it could not run. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const cases = CASES.filter(
      ({ name }) => args.length === 0 || args.some((it) => name.includes(it)),
    )
    if (cases.length === 0) throw new Error('expected complete, lacking, planted, a stage or a bug')
    const wrong: string[] = []
    for (const each of cases) if (!(await holds(each))) wrong.push(each.name)
    for (const name of wrong) printLine(`Wrong verdict or replay: ${name}`)
    printLine(`${cases.length - wrong.length} of ${cases.length} cases had the expected result.`)
    return wrong.length === 0 ? 0 : 1
  } catch (error) {
    return reportError(error)
  }
}
