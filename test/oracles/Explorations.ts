/** Cross-checks the built-in model checker against TLC on the Raft models and their mutants. */
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import process from 'node:process'
import { parseTlcOutput } from '../../src/cli/explore/TlcOutput.ts'
import { count } from '../../src/report/Format.ts'
import { compareWithRenumbered, LIVENESS, withoutRenumbering } from '../spec/Renumbering.ts'
import { specMutants } from '../mutants/Spec.ts'
import { withTemporaryDirectory, run } from '../../scripts/running/Process.ts'
import {
  checkingSafetyRules,
  ruleCheckModels,
  SAFETY_RULE_MODELS,
  safetyRuleModels,
  withoutSafetyRule,
} from './SafetyRules.ts'
import type { OracleComparison, Task } from './Task.ts'
import { configPath, configText } from '../spec/loadModel.ts'
import { runTlc, type OracleTlcJob } from './Tlc.ts'
import { writeMutant } from './Variant.ts'

const SPEC = resolve('spec')
const MODELS = join(SPEC, 'models')
const BASIC = resolve('docs/basic')
const PROGRAM = join('build', 'src', 'cli', 'bin.js')

/** One model checker's result for a model. If the run failed, `verdict` contains the error. */
interface ModelResult {
  readonly verdict: string
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  /** The number of states in the counterexample, or 0 if there is none. */
  readonly traceLength: number
}

interface TimedResult {
  readonly result: ModelResult
  readonly seconds: number
}

/** The fields of the `explore --json` output that are compared. */
interface ExploreJson {
  readonly verdict: string
  readonly violation?: { readonly name?: string }
  readonly trace?: readonly unknown[]
  readonly states: { readonly generated: number; readonly distinct: number; readonly depth: number }
}

const failed = (output: string): ModelResult => ({
  verdict: `failed: ${output.trim().slice(-500)}`,
  generated: 0,
  distinct: 0,
  depth: 0,
  traceLength: 0,
})

const builtinResult = async ({ config, spec, libraries }: OracleTlcJob): Promise<ModelResult> => {
  const options = ['--spec', spec, ...libraries.flatMap((directory) => ['--library', directory])]
  const ended = await run(process.execPath, [PROGRAM, 'explore', config, ...options, '--json'])
  if (ended.status !== 0 && ended.status !== 1) return failed(ended.output)
  const json = JSON.parse(ended.stdout) as ExploreJson
  return {
    verdict: json.verdict === 'violated' ? `violates ${json.violation?.name ?? '?'}` : json.verdict,
    ...json.states,
    traceLength: json.trace?.length ?? 0,
  }
}

/** Runs TLC on a job and returns its verdict and state counts. */
export const tlcResult = async (jar: string, job: OracleTlcJob): Promise<ModelResult> => {
  const ended = await runTlc(jar, job)
  const { ending, generated, distinct, depth } = parseTlcOutput(ended.output, '')
  const counts = { generated, distinct, depth }
  if (ending._tag === 'Complete') return { verdict: 'holds', ...counts, traceLength: 0 }
  if (ending._tag !== 'Violated') return failed(ended.output)
  const { violation } = ending
  const name = 'name' in violation ? violation.name : violation.kind
  const traceLength = 'trace' in violation ? violation.trace.length : 0
  return { verdict: `violates ${name}`, ...counts, traceLength }
}

const timed = async (result: Promise<ModelResult>): Promise<TimedResult> => {
  const started = Date.now()
  return { result: await result, seconds: (Date.now() - started) / 1000 }
}

const seconds = (ours: TimedResult, tlc: TimedResult): string =>
  `built-in ${ours.seconds.toFixed(1)} s, TLC ${tlc.seconds.toFixed(1)} s`

/** Runs both model checkers sequentially, so that a task uses only one process at a time. */
const explore = async (jar: string, job: OracleTlcJob) => {
  const ours = await timed(builtinResult(job))
  const tlc = await timed(tlcResult(jar, job))
  return { ours, tlc }
}

/**
 * Formats the results of the built-in model checker and TLC with `show`. The comparison passes only
 * if both equal `expected`.
 */
const compare = (
  subject: string,
  expected: string,
  { ours, tlc }: { readonly ours: TimedResult; readonly tlc: TimedResult },
  show: (result: ModelResult) => string,
): OracleComparison => {
  const shown = { ours: show(ours.result), tlc: show(tlc.result) }
  const agrees = shown.ours === expected && shown.tlc === expected
  const differences = `expected ${expected}; built-in: ${shown.ours}; TLC: ${shown.tlc}`
  return { subject, agrees, result: `${agrees ? expected : differences} (${seconds(ours, tlc)})` }
}

interface Expected {
  readonly spec: string
  readonly generated: number
  readonly distinct: number
  readonly depth: number
}

const showCounts = ({ generated, distinct, depth }: Omit<Expected, 'spec'>): string =>
  `${count(generated)} generated, ${count(distinct)} distinct, depth ${String(depth)}`

/** Returns a job's file paths. May first write the files into the task's temporary directory. */
type JobFactory = (directory: string) => OracleTlcJob

/**
 * Returns a task that expects both model checkers to find no violation and to report the given
 * state counts and depth.
 */
const countsTask = (
  jar: string,
  name: string,
  createJob: JobFactory,
  expected: Omit<Expected, 'spec'>,
): Task => {
  const show = (result: ModelResult) => `${result.verdict}, ${showCounts(result)}`
  const expectedResult = `holds, ${showCounts(expected)}`
  const compareIn = async (directory: string) => [
    compare(name, expectedResult, await explore(jar, createJob(directory)), show),
  ]
  return { name, run: () => withTemporaryDirectory(compareIn) }
}

/**
 * Returns a job for a safety rule model. Copies the root module next to the configuration file,
 * where TLC expects to find it.
 */
const safetyRuleJob =
  (root: 'MCSafetyRules' | 'MCRefinement', config: string): JobFactory =>
  (directory) => {
    const job = {
      config: join(directory, 'Model.cfg'),
      spec: join(directory, `${root}.tla`),
      libraries: [SPEC, MODELS],
    }
    copyFileSync(join(SAFETY_RULE_MODELS, `${root}.tla`), job.spec)
    writeFileSync(job.config, config)
    return job
  }

const configOf = (directory: string, model: string): string =>
  readFileSync(join(directory, `${model}.cfg`), 'utf8')

/**
 * The maximum number of generated states in a "small" model. TLC checks such a model in seconds,
 * even on a slow machine.
 */
const SMALL_MODEL_STATES = 30_000

const ownModelTasks = (jar: string, which: 'all' | 'small'): readonly Task[] => {
  const text = readFileSync(join(MODELS, 'expected.json'), 'utf8')
  const models = JSON.parse(text) as Readonly<Record<string, Expected>>
  return Object.entries(models)
    .filter(([, { generated }]) => which === 'all' || generated <= SMALL_MODEL_STATES)
    .flatMap(([model, expected]) => {
      const taskIn = (directory: string, subject: string, libraries: readonly string[]): Task => {
        const config = directory === MODELS ? configPath(model) : join(directory, `${model}.cfg`)
        const job = { config, spec: join(directory, expected.spec), libraries }
        return countsTask(jar, `${subject} ${model}`, () => job, expected)
      }
      // The generated basic Raft specification must have the same counts as the full one.
      const hasBasicModel = existsSync(join(BASIC, `${model}.cfg`))
      return [
        taskIn(MODELS, 'model', [SPEC]),
        ...(hasBasicModel ? [taskIn(BASIC, 'basic Raft model', [])] : []),
      ]
    })
}

/**
 * Returns tasks that compare the state counts of all models, or only the small ones. The small set
 * includes every MCSafetyRules model and no MCRefinement model.
 */
export const modelTasks = (jar: string, which: 'all' | 'small'): readonly Task[] => [
  ...ownModelTasks(jar, which),
  ...Object.entries(safetyRuleModels()).map(([model, expected]) => {
    const job = safetyRuleJob('MCSafetyRules', configOf(SAFETY_RULE_MODELS, model))
    return countsTask(jar, `safety rules ${model}`, job, expected)
  }),
  ...Object.entries(which === 'all' ? ruleCheckModels() : {}).map(([model, expected]) => {
    const job = safetyRuleJob('MCRefinement', checkingSafetyRules(configText(model)))
    return countsTask(jar, `safety rules hold in ${model}`, job, expected)
  }),
]

const showViolation = ({ verdict, traceLength }: ModelResult) =>
  `${verdict}, ${String(traceLength)} states`

/** Returns one task per disabled safety rule. Each expects the recorded violation and depth. */
const disabledRuleTasks = (jar: string): readonly Task[] =>
  Object.entries(safetyRuleModels()).flatMap(([model, { without }]) =>
    Object.entries(without).map(([rule, violation]) => {
      const name = `safety rules ${model} without ${rule}`
      const expectedResult = `violates ${violation.property}, ${String(violation.depth)} states`
      const config = withoutSafetyRule(configOf(SAFETY_RULE_MODELS, model), rule, violation)
      const compareIn = async (directory: string) => {
        const job = safetyRuleJob('MCSafetyRules', config)(directory)
        return [compare(name, expectedResult, await explore(jar, job), showViolation)]
      }
      return { name, run: () => withTemporaryDirectory(compareIn) }
    }),
  )

/**
 * Returns one task per unsafe specification mutant. Each expects the recorded violation and depth.
 */
const specMutantTasks = (jar: string): readonly Task[] =>
  specMutants.flatMap((mutant) => {
    const { breaks } = mutant
    if (breaks === undefined) return []
    const name = `mutant ${mutant.name}`
    const expectedResult = `violates ${breaks.property}, ${String(breaks.depth)} states`
    const compareIn = async (directory: string) => {
      writeMutant(SPEC, directory, mutant, breaks)
      const config = join(directory, `${breaks.model}.cfg`)
      const job = { config, spec: join(directory, 'MCSafety.tla'), libraries: [] }
      return [compare(name, expectedResult, await explore(jar, job), showViolation)]
    }
    return [{ name, run: () => withTemporaryDirectory(compareIn) }]
  })

/**
 * Returns tasks in which both model checkers must find a violation: one per unsafe specification
 * mutant, and one per disabled safety rule.
 */
export const mutantTasks = (jar: string): readonly Task[] => [
  ...specMutantTasks(jar),
  ...disabledRuleTasks(jar),
]

const RENUMBERED_PAIRS = 10_000

const checkRenumbering = async (model: string): Promise<OracleComparison> => {
  const different = compareWithRenumbered(await withoutRenumbering(model), RENUMBERED_PAIRS)
  const result =
    different === undefined
      ? 'the steps or states differ'
      : `same steps; terms differ in ${count(different)} states`
  return { subject: `liveness ${model}, renumbered`, agrees: different !== undefined, result }
}

/**
 * Compares the results for a liveness model. For a violation, only the verdict is compared, because
 * TLC does not name the temporal property and may stop before it has found all states.
 */
const compareLiveness = async (
  jar: string,
  model: string,
  expected: string,
): Promise<OracleComparison> => {
  const job = {
    config: resolve(LIVENESS, `${model}.cfg`),
    spec: resolve(LIVENESS, 'MCTiming.tla'),
    libraries: [SPEC],
  }
  const { ours, tlc } = await explore(jar, job)
  const show = (result: ModelResult) =>
    result.verdict === 'holds' ? `holds, ${showCounts(result)}` : showViolation(result)
  const isSame =
    expected === 'holds'
      ? show(tlc.result) === show(ours.result)
      : tlc.result.verdict === 'violates '
  return {
    subject: `liveness ${model}`,
    agrees: ours.result.verdict === expected && isSame,
    result: `${show(ours.result)}; TLC: ${show(tlc.result)} (${seconds(ours, tlc)})`,
  }
}

/**
 * Returns two tasks per liveness model. The first compares the built-in model checker's verdict
 * with TLC's. The second checks that renumbering terms, which keeps the model finite, does not
 * change the model's behavior.
 */
export const livenessTasks = (jar: string): readonly Task[] => {
  const text = readFileSync(join(LIVENESS, 'expected.json'), 'utf8')
  return Object.entries(JSON.parse(text) as Record<string, string>).flatMap(([name, expected]) => [
    { name, run: async () => [await compareLiveness(jar, name, expected)] },
    { name, run: async () => [await checkRenumbering(name)] },
  ])
}
