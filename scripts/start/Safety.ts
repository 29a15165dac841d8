/** The safety check of `npm start`: small models of the specification, and the monitored runs. */
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import type { Io } from '../../src/cli/io/Io.ts'
import { problemOfDiagnostic, showProblem } from '../../src/cli/Problem.ts'
import { compileModelLazily } from '../../src/cli/spec/SpecFiles.ts'
import { namesIn } from '../../src/mapping/Atoms.ts'
import {
  type ConformanceReport,
  monitoredRunsOf,
  unsafeRunsOf,
} from '../../src/report/Conformance.ts'
import { showExploration } from '../../src/report/Exploration.ts'
import { count, plural, wrapText } from '../../src/report/Format.ts'
import { SCREEN_WIDTH } from '../../src/report/Screen.ts'
import type { UnsafeBehavior } from '../../src/report/Unsafety.ts'
import { SAFETY_RULE_NAMES, type SafetyRule } from '../../src/safety/Rules.ts'
import { explore, type TraceState } from '../../src/tla/Tla.ts'
import { OPTIONS } from '../../src/trace/RaftTrace.ts'
import { FIGURE_3 } from '../proof/Signatures.ts'
import type { StartCheck } from './Checks.ts'
import { NOT_RUN } from './Summary.ts'

interface SafetyModel {
  /** The properties that the model must check, in addition to those of Figure 3. */
  readonly properties: readonly string[]
  /** The action that the model is about. The model is vacuous if the action never occurs. */
  readonly action: string
}

/** Models in `spec/models/safety` for the situations that the random runs rarely reach. */
export const SAFETY_MODELS: Readonly<Record<string, SafetyModel>> = {
  SessionRetries: { properties: ['AppliedOnce'], action: 'SessionRequest' },
  PipelinedRequests: { properties: ['ReplicatedIsStored'], action: 'AdvanceCommitIndex' },
  SnapshotToLearner: { properties: ['SnapshotSafety'], action: 'HandleInstallSnapshotRequest' },
  JointQuorums: { properties: [], action: 'AppendNewConfiguration' },
  AbortedTransfer: { properties: [], action: 'AbortTransfer' },
  ReadsWithLearner: { properties: ['ReadsAreCurrent'], action: 'ServeRead' },
  LeaseHandover: {
    properties: ['LeaseIsExclusive', 'LeaseReadsAreCurrent'],
    action: 'LeaseLapsed',
  },
}

/** The result of exploring one model. A model is `Unusable` if it gives no verdict. */
export type ModelSafety = { readonly model: string } & (
  | {
      readonly _tag: 'Holds'
      readonly states: number
      readonly checked: readonly string[]
      readonly options: readonly string[]
    }
  | { readonly _tag: 'Violated'; readonly behavior: UnsafeBehavior }
  | { readonly _tag: 'Unusable'; readonly reason: string; readonly details: readonly string[] }
)

const unsafeBehavior = (
  model: string,
  violated: string,
  trace: readonly TraceState[],
): UnsafeBehavior => ({
  violated,
  source: `model ${model}`,
  explanation: [
    'To see every state, run:',
    `node build/src/cli/bin.js explore spec/models/safety/${model}.cfg --spec spec/models/MCSafety.tla --library spec`,
  ],
  steps: trace.flatMap(({ step }) => (step ? [`${step.action}(${step.args.join(', ')})`] : [])),
})

/** Checks the safety properties in every state of one model. */
export const exploreSafetyModel = async (io: Io, model: string): Promise<ModelSafety> => {
  const expected = SAFETY_MODELS[model]
  if (expected === undefined) throw new Error(`${model} is not a safety model`)
  const { properties, action } = expected
  const unusable = (reason: string, details: readonly string[] = []): ModelSafety => ({
    _tag: 'Unusable',
    model,
    reason,
    details,
  })
  const startedMs = io.now()
  const library = join(io.packageRoot, 'spec')
  const compiled = await compileModelLazily(io, {
    config: join(library, 'models', 'safety', `${model}.cfg`),
    spec: join(library, 'models', 'MCSafety.tla'),
    libraries: [library],
  })
  if (E.isLeft(compiled)) return unusable('is invalid', showProblem(compiled.left))

  const { invariants, actionProperties } = compiled.right.specification
  const checked = [...invariants, ...actionProperties].map(({ name }) => name)
  const missing = [...FIGURE_3, ...properties].find((name) => !checked.includes(name))
  if (missing !== undefined) return unusable(`does not check ${missing}`)

  const explored = explore(compiled.right)
  if (E.isLeft(explored))
    return unusable('is invalid', showProblem(problemOfDiagnostic(explored.left)))
  const { outcome } = explored.right
  const { ending, distinct, actions = [] } = outcome
  if (ending._tag === 'Violated' && 'name' in ending.violation) {
    const { name, trace } = ending.violation
    return { _tag: 'Violated', model, behavior: unsafeBehavior(model, name, trace) }
  }
  if (ending._tag !== 'Complete') {
    const seconds = (io.now() - startedMs) / 1000
    return unusable('fails', showExploration({ outcome, seconds, peakMemory: undefined }))
  }
  const options = namesIn(compiled.right.specification, 'Options')
  return actions.some((row) => row.action === action && row.distinct > 0)
    ? { _tag: 'Holds', model, states: distinct, checked, options }
    : unusable(`never takes ${action}`)
}

/** Returns the models' results in order, up to the first violation. */
export const untilViolation = async (
  models: readonly (() => Promise<ModelSafety>)[],
): Promise<readonly ModelSafety[]> => {
  const results: ModelSafety[] = []
  for (const model of models) {
    const result = await model()
    results.push(result)
    if (result._tag === 'Violated') break
  }
  return results
}

export interface SafetyCheck extends StartCheck {
  /** The violations that were found. The status is `UNSAFE` if there are any. */
  readonly unsafe: readonly UnsafeBehavior[]
}

const listed = (label: string, names: readonly string[]): readonly string[] =>
  names.length === 0
    ? []
    : wrapText(`${label}: ${names.join(', ')}`, SCREEN_WIDTH - 4).map(
        (line, k) => (k === 0 ? '  ' : '    ') + line,
      )

/** The specification has no clients and no state machine, so its runs never evaluate these rules. */
const CLIENT_RULES: readonly SafetyRule[] = [
  'SucceededCommandCommitted',
  'FailedCommandNotCommitted',
  'ExecutedAtMostOnce',
  'ResponseMatchesEntry',
  'ReadMatchesState',
  'AnsweredAtMostOnce',
]

const RULES = SAFETY_RULE_NAMES.filter((rule) => !CLIENT_RULES.includes(rule))

/** Names the properties and rules that were checked, and the rules and options that were not. */
const summarizeSafe = (report: ConformanceReport, models: readonly ModelSafety[]): StartCheck => {
  const held = models.filter((result) => result._tag === 'Holds')
  const states = held.reduce((sum, result) => sum + result.states, 0)
  const { steps, evaluated, options } = monitoredRunsOf(report)
  const inModels = `Figure 3, reads, leases and sessions hold in ${plural(held.length, 'small model')} (${plural(states, 'state')})`
  const inRuns = `${evaluated.length} of ${RULES.length} safety rules hold in ${plural(steps, 'step')} of random runs`
  const evidence = [...(held.length > 0 ? [inModels] : []), ...(steps > 0 ? [inRuns] : [])]
  if (evidence.length === 0) return { ...NOT_RUN, details: [] }
  const skipped = RULES.filter((rule) => !evaluated.includes(rule))
  const covered = [...options, ...held.flatMap((result) => result.options)]
  const uncovered = OPTIONS.filter((name) => !covered.includes(name))
  const gaps = uncovered.length > 0 ? [`not checked with ${uncovered.join(', ')}`] : []
  return {
    // Random runs alone miss whole classes of mistakes, for which the models exist.
    status: held.length > 0 ? 'ok' : 'inconclusive',
    evidence: (held.length > 0
      ? [...evidence, ...gaps]
      : [`${inRuns}, but no model was checked`]
    ).join('\n'),
    details: [
      ...(held.length > 0 ? ['Properties that hold in every state of a safety model:'] : []),
      ...held.flatMap((result) =>
        listed(`${result.model} (${plural(result.states, 'state')})`, result.checked),
      ),
      `Rules of the safety monitor, in ${count(steps)} steps of random runs:`,
      ...listed('Evaluated', evaluated),
      ...listed('Never evaluated', skipped),
    ],
  }
}

/**
 * Combines the safety models with the monitored random runs of `report`. The status is `UNSAFE` if
 * either found a violation, `FAILED` if a model is unusable, and `ok` only if the models were checked.
 */
export const checkSafety = (
  report: ConformanceReport,
  models: readonly ModelSafety[],
): SafetyCheck => {
  const unsafe = [
    ...models.flatMap((result) => (result._tag === 'Violated' ? [result.behavior] : [])),
    ...unsafeRunsOf(report),
  ]
  const [first] = unsafe
  if (first !== undefined) {
    const evidence = `the specification violates ${first.violated} in ${first.source}`
    return { status: 'UNSAFE', evidence, details: [], unsafe }
  }
  const unusable = models.find((result) => result._tag === 'Unusable')
  if (unusable === undefined) return { ...summarizeSafe(report, models), unsafe }
  const { model, reason, details } = unusable
  return { status: 'FAILED', evidence: `the model ${model} ${reason}`, details, unsafe }
}
