/**
 * Uses recorders and trace readers as an application would, and checks the traces. The traces are saved
 * in `build/libraries/traces`.
 */
import { chmodSync, readFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import process from 'node:process'
import { parseArgs } from 'node:util'
import {
  parseIntegerOption,
  printLine,
  report,
  reportError,
} from '../../../../scripts/running/CommandLine.ts'
import { run } from '../../../../scripts/running/Process.ts'
import { falseDeclarations } from '../Declarations.ts'
import { checkFiles, type CheckOutput, failuresOf, tracesIn } from './CheckOutput.ts'
import {
  type GoTest,
  type RecordedCluster,
  type RecorderSuite,
  runRecorded,
  type Scenario,
} from './RecorderSuite.ts'
import { BUILD_ROOT, emptyDirectory, PROGRAM } from './Tools.ts'

const directoryOf = ({ name }: RecordedCluster, run: number | string): string =>
  join(BUILD_ROOT, 'traces', name, String(run))

/** Returns the end of a message if a scenario that must not pass lacks its expected result. */
const missingResult = ({ violates = '', inconclusive }: Scenario, output?: CheckOutput) => {
  if (inconclusive === undefined)
    return output?.violations.some(({ rule }) => rule === violates)
      ? undefined
      : `does not violate ${violates}`
  const isExpected =
    output?.verdict === 'inconclusive' && inconclusive.test(output.stop?.reason ?? '')
  return isExpected ? undefined : `is not inconclusive for a reason like ${String(inconclusive)}`
}

/** Returns a message for each unexpected failure, and for each expected one that is missing. */
const findProblems = (cluster: RecordedCluster, outputs: readonly CheckOutput[]): string[] => {
  const { bug, scenarios = {} } = cluster
  const isIn = (run: number | string) => (output: CheckOutput) =>
    (output.file + sep).includes(directoryOf(cluster, run) + sep)
  const failing = Object.entries(scenarios).filter(
    ([, { violates, inconclusive }]) => (violates ?? inconclusive) !== undefined,
  )
  const missed = failing.flatMap(([name, scenario]) => {
    const expected = missingResult(scenario, outputs.find(isIn(name)))
    return expected === undefined ? [] : `${directoryOf(cluster, name)} ${expected}`
  })
  const showsBug = (output: CheckOutput) => bug?.pattern.test(failuresOf(output)[0] ?? '') === true
  const problems = outputs
    .filter((output) => output.verdict !== 'passed' && !showsBug(output))
    .filter((output) => !failing.some(([name]) => isIn(name)(output)))
    .map((output) => `${output.file}: ${output.verdict} ${failuresOf(output).join()}`)
    .concat(missed)
  if (bug === undefined) return problems
  return outputs.filter(isIn(bug.seed)).some(showsBug)
    ? problems
    : [...problems, `${directoryOf(cluster, bug.seed)} does not show this bug: ${bug.what}`]
}

/** Returns a message for each scenario in which `progress` has an unexpected result. */
const findProgressProblems = async (cluster: RecordedCluster): Promise<readonly string[]> => {
  const problems: string[] = []
  for (const [name, { passesProgress }] of Object.entries(cluster.scenarios ?? {})) {
    if (passesProgress === undefined) continue
    const directory = directoryOf(cluster, name)
    const { status, output } = await run(process.execPath, [PROGRAM, 'progress', directory])
    // The result is inconclusive (3) if the trace has too few requests to the stopped servers.
    const expected = passesProgress ? [0] : [1, 3]
    if (!expected.some((code) => code === status))
      problems.push(
        `${directory}: progress exited with ${String(status)}, expected ${expected.join(' or ')}\n${output}`,
      )
  }
  return problems
}

const testCluster = async (cluster: RecordedCluster, seeds: number, steps: number) => {
  const { name, log, bug, features = {}, scenarios = {}, minSeeds = 0 } = cluster
  const first = Array.from({ length: Math.max(seeds, minSeeds) }, (_, k) => k + 1)
  const runs: (readonly string[])[] = []
  const record = async (run: number | string, write: (directory: string) => Promise<unknown>) => {
    const directory = emptyDirectory(directoryOf(cluster, run))
    await write(directory)
    runs.push(tracesIn(directory))
  }
  if (log !== undefined)
    for (const seed of new Set([...first, ...(bug ? [bug.seed] : [])]))
      await record(seed, (directory) => log(directory, seed, steps))
  for (const [scenario, { args }] of Object.entries(scenarios))
    await record(scenario, (directory) => runRecorded(directory, args))
  const outputs = await checkFiles(runs.flat())
  const passing = outputs.filter(({ verdict }) => verdict === 'passed')
  const texts = runs.flat().map((file) => readFileSync(file, 'utf8'))
  return report(`${name}: ${passing.length} of ${outputs.length} runs passed`, [
    ...findProblems(cluster, outputs),
    ...(await findProgressProblems(cluster)),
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

const suiteNamed = (suites: readonly RecorderSuite[], name: string): RecorderSuite => {
  const suite = suites.find((each) => each.name === name)
  if (suite !== undefined) return suite
  const names = suites.map((each) => each.name).join(', ')
  throw new Error(`unknown recorder "${name}"; expected one of: ${names}`)
}

/**
 * Runs the suites that `args` names, or all of them. Returns 0 if the results are as expected, 1 if
 * not, and 2 if a suite could not run.
 */
export const runSuites = async (
  suites: readonly RecorderSuite[],
  args: readonly string[],
): Promise<number> => {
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
    const named = positionals.map((name) => suiteNamed(suites, name))
    for (const suite of named.length === 0 ? suites : named)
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
