/** Models and mutants of the specification, explored by our own engine and by TLC. */
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import process from 'node:process'
import { parseTlcOutput } from '../../src/cli/explore/TlcOutput.ts'
import { count } from '../../src/report/Figures.ts'
import { comparedWithRenumbered, LIVENESS, withRisingTerms } from '../spec/renumbering.ts'
import { specMutants } from '../mutants/spec.ts'
import { inTemporaryFolder, run } from '../../scripts/running/Process.ts'
import {
  keepingPromises,
  keptModels,
  PROMISES,
  promisesModels,
  withoutPromise,
} from './Promises.ts'
import type { Judgement, Task } from './Task.ts'
import { configPath, configText } from '../spec/loadModel.ts'
import { runTlc, type TlcJob } from './Tlc.ts'
import { writeMutant } from './Variant.ts'

const SPEC = resolve('spec')
const MODELS = join(SPEC, 'models')
const PLAIN = resolve('docs/basic')
const PROGRAM = join('build', 'src', 'cli', 'bin.js')

/** What both engines say of a model; in words where something went wrong. */
interface Answer {
  readonly verdict: string
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  /** Length of the run to a violation, in states. */
  readonly run: number
}

interface Explored {
  readonly answer: Answer
  readonly seconds: number
}

/** The part of `explore --json` that is compared. */
interface ExploreJson {
  readonly verdict: string
  readonly violation?: { readonly name?: string }
  readonly trace?: readonly unknown[]
  readonly states: { readonly generated: number; readonly distinct: number; readonly depth: number }
}

const failed = (output: string): Answer => ({
  verdict: `failed: ${output.trim().slice(-500)}`,
  generated: 0,
  distinct: 0,
  depth: 0,
  run: 0,
})

const builtinAnswer = async ({ config, spec, libraries }: TlcJob): Promise<Answer> => {
  const options = ['--spec', spec, ...libraries.flatMap((folder) => ['--library', folder])]
  const ended = await run(process.execPath, [PROGRAM, 'explore', config, ...options, '--json'])
  if (ended.status !== 0 && ended.status !== 1) return failed(ended.output)
  const json = JSON.parse(ended.stdout) as ExploreJson
  return {
    verdict: json.verdict === 'violated' ? `violates ${json.violation?.name ?? '?'}` : json.verdict,
    ...json.states,
    run: json.trace?.length ?? 0,
  }
}

export const tlcAnswer = async (jar: string, job: TlcJob): Promise<Answer> => {
  const ended = await runTlc(jar, job)
  const { ending, generated, distinct, depth } = parseTlcOutput(ended.output, '')
  const counts = { generated, distinct, depth }
  if (ending._tag === 'Complete') return { verdict: 'holds', ...counts, run: 0 }
  if (ending._tag !== 'Violated') return failed(ended.output)
  const { violation } = ending
  const name = 'name' in violation ? violation.name : violation.kind
  const run = 'trace' in violation ? violation.trace.length : 0
  return { verdict: `violates ${name}`, ...counts, run }
}

const timed = async (answer: Promise<Answer>): Promise<Explored> => {
  const started = Date.now()
  return { answer: await answer, seconds: (Date.now() - started) / 1000 }
}

const seconds = (ours: Explored, tlc: Explored): string =>
  `built-in ${ours.seconds.toFixed(1)} s, TLC ${tlc.seconds.toFixed(1)} s`

/** One after the other, so that a task is one process at any time. */
const explore = async (jar: string, job: TlcJob) => {
  const ours = await timed(builtinAnswer(job))
  const tlc = await timed(tlcAnswer(jar, job))
  return { ours, tlc }
}

/** Agreement is that both say what is expected. */
const judge = (
  subject: string,
  expected: string,
  { ours, tlc }: { readonly ours: Explored; readonly tlc: Explored },
  show: (answer: Answer) => string,
): Judgement => {
  const said = { ours: show(ours.answer), tlc: show(tlc.answer) }
  const agrees = said.ours === expected && said.tlc === expected
  const differences = `expected ${expected}; built-in: ${said.ours}; TLC: ${said.tlc}`
  return { subject, agrees, answer: `${agrees ? expected : differences} (${seconds(ours, tlc)})` }
}

interface Expected {
  readonly spec: string
  readonly generated: number
  readonly distinct: number
  readonly depth: number
}

const showCounts = ({ generated, distinct, depth }: Omit<Expected, 'spec'>): string =>
  `${count(generated)} generated, ${count(distinct)} distinct, depth ${String(depth)}`

/** Where a job's files are, or are written into a folder that is there as long as the task. */
type JobIn = (folder: string) => TlcJob

/** The same three counts, and no violation. */
const countsTask = (
  jar: string,
  name: string,
  jobIn: JobIn,
  expected: Omit<Expected, 'spec'>,
): Task => {
  const show = (answer: Answer) => `${answer.verdict}, ${showCounts(answer)}`
  const right = `holds, ${showCounts(expected)}`
  const judgeIn = async (folder: string) => [
    judge(name, right, await explore(jar, jobIn(folder)), show),
  ]
  return { name, run: () => inTemporaryFolder(judgeIn) }
}

/** A root module of the promises, and beside it, where TLC looks for it, a configuration. */
const promisesJob =
  (root: 'MCPromises' | 'MCKept', config: string): JobIn =>
  (folder) => {
    const job = {
      config: join(folder, 'Model.cfg'),
      spec: join(folder, `${root}.tla`),
      libraries: [SPEC, MODELS],
    }
    copyFileSync(join(PROMISES, `${root}.tla`), job.spec)
    writeFileSync(job.config, config)
    return job
  }

const configOf = (folder: string, model: string): string =>
  readFileSync(join(folder, `${model}.cfg`), 'utf8')

/** Most states that a small model generates: TLC counts them in some seconds, on a slow machine too. */
const SMALL = 30_000

const ownModelTasks = (jar: string, which: 'all' | 'small'): readonly Task[] => {
  const text = readFileSync(join(MODELS, 'expected.json'), 'utf8')
  const models = JSON.parse(text) as Readonly<Record<string, Expected>>
  return Object.entries(models)
    .filter(([, { generated }]) => which === 'all' || generated <= SMALL)
    .flatMap(([model, expected]) => {
      const taskIn = (folder: string, subject: string, libraries: readonly string[]): Task => {
        const config = folder === MODELS ? configPath(model) : join(folder, `${model}.cfg`)
        const job = { config, spec: join(folder, expected.spec), libraries }
        return countsTask(jar, `${subject} ${model}`, () => job, expected)
      }
      // Plain Raft is the same Raft: the same counts.
      const isPlain = existsSync(join(PLAIN, `${model}.cfg`))
      return [taskIn(MODELS, 'model', [SPEC]), ...(isPlain ? [taskIn(PLAIN, 'plain', [])] : [])]
    })
}

/** All models, or the small ones: those of the promises are, those in which our Raft keeps them not. */
export const modelTasks = (jar: string, which: 'all' | 'small'): readonly Task[] => [
  ...ownModelTasks(jar, which),
  ...Object.entries(promisesModels()).map(([model, expected]) => {
    const job = promisesJob('MCPromises', configOf(PROMISES, model))
    return countsTask(jar, `promises ${model}`, job, expected)
  }),
  ...Object.entries(which === 'all' ? keptModels() : {}).map(([model, expected]) => {
    const job = promisesJob('MCKept', keepingPromises(configText(model)))
    return countsTask(jar, `promises kept in ${model}`, job, expected)
  }),
]

const showViolation = ({ verdict, run }: Answer) => `${verdict}, ${String(run)} states`

/** Every promise that is not kept, in the model in which that breaks a property: at the same depth. */
const promiseTasks = (jar: string): readonly Task[] =>
  Object.entries(promisesModels()).flatMap(([model, { without }]) =>
    Object.entries(without).map(([promise, unkept]) => {
      const name = `promises ${model} without ${promise}`
      const right = `violates ${unkept.property}, ${String(unkept.depth)} states`
      const config = withoutPromise(configOf(PROMISES, model), promise, unkept)
      const judgeIn = async (folder: string) => {
        const job = promisesJob('MCPromises', config)(folder)
        return [judge(name, right, await explore(jar, job), showViolation)]
      }
      return { name, run: () => inTemporaryFolder(judgeIn) }
    }),
  )

/** Every mutant of the specification that breaks a property: by name, at the same depth. */
const specMutantTasks = (jar: string): readonly Task[] =>
  specMutants.flatMap((mutant) => {
    const { breaks } = mutant
    if (breaks === undefined) return []
    const name = `mutant ${mutant.name}`
    const right = `violates ${breaks.property}, ${String(breaks.depth)} states`
    const judgeIn = async (folder: string) => {
      writeMutant(SPEC, folder, mutant, breaks)
      const config = join(folder, `${breaks.model}.cfg`)
      const job = { config, spec: join(folder, 'MCSafety.tla'), libraries: [] }
      return [judge(name, right, await explore(jar, job), showViolation)]
    }
    return [{ name, run: () => inTemporaryFolder(judgeIn) }]
  })

/** What must break a property, and does. */
export const mutantTasks = (jar: string): readonly Task[] => [
  ...specMutantTasks(jar),
  ...promiseTasks(jar),
]

const RENUMBERED_PAIRS = 10_000

const judgeRenumbering = async (model: string): Promise<Judgement> => {
  const different = comparedWithRenumbered(await withRisingTerms(model), RENUMBERED_PAIRS)
  const answer =
    different === undefined
      ? 'other steps'
      : `the same steps; terms differ in ${count(different)} states`
  return { subject: `liveness ${model}, renumbered`, agrees: different !== undefined, answer }
}

/** TLC names no temporal property, and may find its lasso before it has all states. */
const judgeLiveness = async (jar: string, model: string, expected: string): Promise<Judgement> => {
  const job = {
    config: resolve(LIVENESS, `${model}.cfg`),
    spec: resolve(LIVENESS, 'MCTiming.tla'),
    libraries: [SPEC],
  }
  const { ours, tlc } = await explore(jar, job)
  const show = (answer: Answer) =>
    answer.verdict === 'holds' ? `holds, ${showCounts(answer)}` : showViolation(answer)
  const isSame =
    expected === 'holds'
      ? show(tlc.answer) === show(ours.answer)
      : tlc.answer.verdict === 'violates '
  return {
    subject: `liveness ${model}`,
    agrees: ours.answer.verdict === expected && isSame,
    answer: `${show(ours.answer)}; TLC: ${show(tlc.answer)} (${seconds(ours, tlc)})`,
  }
}

/** Raft's liveness with what it assumes, and a lasso without each assumption. */
export const livenessTasks = (jar: string): readonly Task[] => {
  const text = readFileSync(join(LIVENESS, 'expected.json'), 'utf8')
  return Object.entries(JSON.parse(text) as Record<string, string>).flatMap(([name, expected]) => [
    { name, run: async () => [await judgeLiveness(jar, name, expected)] },
    { name, run: async () => [await judgeRenumbering(name)] },
  ])
}
