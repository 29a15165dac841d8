/**
 * `npm run verify -- recorders [NAME...] [--seeds N] [--steps N]`
 *
 * Uses recorders and trace readers as an application would, and checks the traces. The traces are saved
 * in `build/libraries/traces`.
 */
import { chmodSync, readFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { parseArgs } from 'node:util'
import { parseIntegerOption, printLine, reportError } from '../../../scripts/running/CommandLine.ts'
import { run } from '../../../scripts/running/Process.ts'
import { falseDeclarations } from '../../integrations/recorders/declarations.ts'
import { checkFiles, type CheckOutput, failuresOf, tracesIn } from '../runner/CheckOutput.ts'
import { BUILD_ROOT, emptyDirectory, PROGRAM, report } from '../runner/tools.ts'
import { etcdTraceLog } from './etcdTraceLog.ts'
import { hashicorpRecorder } from './hashicorp.ts'
import { lab } from './lab.ts'
import { pySyncObjRecorder } from './pysyncobj.ts'
import type { GoTest, RecordedCluster, RecorderSuite } from './RecorderSuite.ts'

const SUITES = [etcdTraceLog, hashicorpRecorder, pySyncObjRecorder, lab]

const directoryOf = ({ name }: RecordedCluster, run: number | string): string =>
  join(BUILD_ROOT, 'traces', name, String(run))

/** Returns a message for each unexpected failure, and one if the bug's seed does not show the bug. */
const findProblems = (cluster: RecordedCluster, outputs: readonly CheckOutput[]): string[] => {
  const { bug } = cluster
  const showsBug = (output: CheckOutput) => bug?.pattern.test(failuresOf(output)[0] ?? '') === true
  const problems = outputs
    .filter((output) => output.verdict !== 'passed' && !showsBug(output))
    .map((output) => `${output.file}: ${output.verdict} ${failuresOf(output).join()}`)
  if (bug === undefined) return problems
  const directory = directoryOf(cluster, bug.seed)
  return outputs.some((output) => output.file.includes(directory + sep) && showsBug(output))
    ? problems
    : [...problems, `${directory} does not show this bug: ${bug.what}`]
}

const testCluster = async (cluster: RecordedCluster, seeds: number, steps: number) => {
  const { name, bug, features = {}, minSeeds = 0 } = cluster
  const first = Array.from({ length: Math.max(seeds, minSeeds) }, (_, k) => k + 1)
  const runs: (readonly string[])[] = []
  for (const seed of new Set([...first, ...(bug ? [bug.seed] : [])])) {
    const directory = emptyDirectory(directoryOf(cluster, seed))
    await cluster.log(directory, seed, steps)
    runs.push(tracesIn(directory))
  }
  const outputs = await checkFiles(runs.flat())
  const passing = outputs.filter(({ verdict }) => verdict === 'passed')
  const texts = runs.flat().map((file) => readFileSync(file, 'utf8'))
  return report(`${name}: ${passing.length} of ${outputs.length} runs passed`, [
    ...findProblems(cluster, outputs),
    ...Object.entries(features)
      .filter(([, pattern]) => !texts.some((text) => pattern.test(text)))
      .map(([feature]) => `no run shows ${feature}; increase --seeds or --steps`),
    ...(await Promise.all(runs.map(falseDeclarations))).flat(),
  ])
}

const runGoTest = async (cluster: RecordedCluster, test: GoTest, steps: number) => {
  const { args, flags, passes, expectedOutput } = test
  chmodSync(PROGRAM, 0o755)
  const { status, output } = await run('env', [
    `RAFT_CONFORMANCE=${resolve(PROGRAM)}`,
    `RAFT_TRACE=${resolve(emptyDirectory(directoryOf(cluster, 'go-test')))}`,
    ...args(steps),
    ...flags,
  ])
  return report(
    `${cluster.name}: go test ${flags.join(' ')} ${passes ? 'passes' : 'fails'} with "${expectedOutput}"`,
    (status === 0) === passes && output.includes(expectedOutput) ? [] : [output.slice(0, 2000)],
  )
}

const suiteNamed = (name: string): RecorderSuite => {
  const suite = SUITES.find((each) => each.name === name)
  if (suite !== undefined) return suite
  const names = SUITES.map((each) => each.name).join(', ')
  throw new Error(`unknown recorder "${name}"; expected one of: ${names}`)
}

/** Runs the command. Returns 0 if the results are as expected, 1 if not, and 2 if it could not run. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        seeds: { type: 'string', default: '3' },
        steps: { type: 'string', default: '500' },
      },
    })
    const seeds = parseIntegerOption('seeds', values.seeds, 1)
    const steps = parseIntegerOption('steps', values.steps, 1)
    const outcomes: boolean[] = []
    for (const suite of positionals.length === 0 ? SUITES : positionals.map(suiteNamed))
      for (const cluster of await suite.prepare()) {
        outcomes.push(await testCluster(cluster, seeds, steps))
        if (cluster.goTest) outcomes.push(await runGoTest(cluster, cluster.goTest, steps))
      }
    const failed = outcomes.filter((isExpected) => !isExpected).length
    printLine(`${outcomes.length - failed} passed, ${failed} failed`)
    return failed === 0 ? 0 : 1
  } catch (error) {
    return reportError(error)
  }
}
