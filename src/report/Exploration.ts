/** Formats the results of model checking (`explore`) as text and as JSON. */
import { match } from 'ts-pattern'
import { neverOccurring, showSpan } from '../tla/Embedding.ts'
import type {
  ActionCount,
  Diagnostic,
  Ending,
  Loop,
  ExplorationOutcome,
  StepLabel,
  TraceState,
  Violation,
} from '../tla/Tla.ts'
import { count, duration, megabytes, plural } from './Format.ts'
import { showTable } from './Table.ts'

/** The outcome of a model checking run, with the time and memory that it took. */
export type TimedExploration = {
  readonly outcome: ExplorationOutcome
  readonly seconds: number
  /** The model checker's peak memory use in bytes, or undefined if it was not measured. */
  readonly peakMemory: number | undefined
}

/**
 * Returns the verdict of a model checking run. The exit codes are 0 for `holds`, 1 for `violated`,
 * 2 for `unusable`, and 3 for `inconclusive`.
 */
export const verdictOf = (ending: Ending): 'holds' | 'violated' | 'inconclusive' | 'unusable' =>
  match(ending)
    .with({ _tag: 'Complete' }, () => 'holds' as const)
    .with({ _tag: 'Violated' }, () => 'violated' as const)
    .with({ _tag: 'LimitReached' }, () => 'inconclusive' as const)
    .with({ _tag: 'EvaluationError' }, () => 'unusable' as const)
    .exhaustive()

const showDiagnostic = ({ code, message, span }: Diagnostic): string =>
  `${span === undefined ? '' : `${showSpan(span)}: `}${message} [${code}]`

const showStep = (step: StepLabel | undefined): string => {
  if (step === undefined) return 'initial state'
  return step.args.length === 0 ? step.action : `${step.action}(${step.args.join(', ')})`
}

/**
 * Returns the variables whose values differ from `before`, or all variables for the first state.
 */
const changedVariables = (state: TraceState, before: TraceState | undefined) =>
  state.variables.filter(([, value], i) => before?.variables[i]?.[1] !== value)

const showState = (
  state: TraceState,
  k: number,
  trace: readonly TraceState[],
): readonly string[] => {
  const changed = changedVariables(state, trace[k - 1])
  const width = Math.max(0, ...changed.map(([name]) => name.length))
  return [
    '',
    `State ${k + 1}: ${showStep(state.step)}`,
    ...changed.map(([name, value]) => `  ${name.padEnd(width)} = ${value}`),
    ...(changed.length === 0 ? ['  (nothing changed)'] : []),
  ]
}

const showTrace = (title: string, trace: readonly TraceState[]): readonly string[] =>
  trace.length === 0
    ? []
    : [
        '',
        `${title} (${plural(trace.length, 'state')}, showing changed variables only):`,
        ...trace.flatMap(showState),
      ]

const showLoop = ({ to, step }: Loop): string =>
  step === undefined
    ? `The behavior stutters in state ${to + 1} forever, because no fairness condition requires another step.`
    : `Back to state ${to + 1}: ${showStep(step)}. This loop repeats forever.`

const describeViolation = (violation: Violation): string =>
  match(violation)
    .with({ kind: 'deadlock' }, () => 'Deadlock: reached a state that has no successor')
    .with(
      { kind: 'assumption' },
      { kind: 'postcondition' },
      { kind: 'unnamed' },
      ({ diagnostic }) => showDiagnostic(diagnostic),
    )
    .with(
      { kind: 'assertion' },
      ({ diagnostic }) => `An assertion failed: ${showDiagnostic(diagnostic)}`,
    )
    .with({ kind: 'invariant' }, ({ name }) => `Invariant ${name} is violated`)
    .with({ kind: 'action property' }, ({ name }) => `Action property ${name} is violated`)
    .with({ kind: 'temporal property' }, ({ name }) =>
      name === '' ? 'A temporal property is violated' : `Temporal property ${name} is violated`,
    )
    .with(
      { kind: 'initial predicate' },
      ({ name }) => `Property ${name} is false in an initial state`,
    )
    .exhaustive()

const describeEnding = (ending: Ending): string =>
  match(ending)
    .with({ _tag: 'Complete' }, () => 'No violation found. Every reachable state was checked.')
    .with({ _tag: 'Violated' }, ({ violation }) => `${describeViolation(violation)}.`)
    .with(
      { _tag: 'EvaluationError' },
      ({ diagnostic }) => `Evaluation failed: ${showDiagnostic(diagnostic)}`,
    )
    .with(
      { _tag: 'LimitReached' },
      ({ limit }) => `Inconclusive: reached the limit of ${limit} without finding a violation.`,
    )
    .exhaustive()

/**
 * Formats the details of a violation or error: any additional diagnostics and the counterexample. A
 * counterexample from random simulation or from TLC, whose workers race, need not be the shortest.
 */
const showEvidence = ({ ending, seed, engine }: ExplorationOutcome): readonly string[] => {
  const found = ending._tag === 'Violated' ? ending.violation : ending
  const isShortest = seed === undefined && engine === 'builtin'
  if ('loop' in found && found.isPrefix !== true)
    return [
      ...showTrace('Counterexample with an infinite loop', found.trace),
      '',
      showLoop(found.loop),
    ]
  const details = 'diagnostic' in found ? found.diagnostic.details : undefined
  return [
    ...(details ?? []).map((line) => `  ${line}`),
    ...('trace' in found
      ? showTrace(isShortest ? 'Shortest counterexample' : 'Counterexample', found.trace)
      : []),
  ]
}

const ACTION_COLUMNS = [
  { heading: 'action', align: 'left' },
  { heading: 'generated', align: 'right' },
  { heading: 'distinct', align: 'right' },
] as const

const showActions = (actions: readonly ActionCount[]): readonly string[] => {
  const rows = actions.map((a) => [a.action, count(a.generated), count(a.distinct)])
  return rows.length === 0 ? [] : ['', ...showTable(ACTION_COLUMNS, rows)]
}

const showWarning = (never: readonly string[]): readonly string[] =>
  never.length === 0
    ? []
    : [
        '',
        `WARNING: ${never.length === 1 ? 'this action' : 'these actions'} of Next never occurred: ${never.join(', ')}`,
      ]

const showResourceUse = ({ outcome, seconds, peakMemory }: TimedExploration): string =>
  [
    duration(seconds * 1000),
    ...(peakMemory === undefined ? [] : [`peak memory ${megabytes(peakMemory)}`]),
    outcome.engine === 'tlc' ? 'TLC' : 'built-in model checker',
    ...(outcome.seed === undefined ? [] : [`seed ${outcome.seed}`]),
  ].join(', ')

/** Formats the full `explore` report: verdict, counterexample, per-action counts, and totals. */
export const showExploration = (exploration: TimedExploration): readonly string[] => {
  const { outcome } = exploration
  const { generated, distinct, depth, queued, actions = [] } = outcome
  // TLC does not report the depth after a liveness violation.
  const depthSuffix = depth === 0 && outcome.engine === 'tlc' ? '' : `, depth ${depth}`
  const queuedSuffix = queued === 0 ? '' : `, ${count(queued)} still queued`
  return [
    `${outcome.module}: ${describeEnding(outcome.ending)}`,
    ...(outcome.leftOut
      ? [
          `NOT CHECKED (skipped on request): the temporal formulas in ${outcome.leftOut.join(', ')}.`,
        ]
      : []),
    ...showEvidence(outcome),
    ...showActions(actions),
    ...showWarning(neverOccurring(outcome)),
    '',
    `${plural(generated, 'state')} generated, ${count(distinct)} distinct${depthSuffix}${queuedSuffix} (${showResourceUse(exploration)})`,
  ]
}

const traceToJson = (trace: readonly TraceState[]) =>
  trace.map(({ step, variables }) => ({
    ...(step !== undefined && { action: step.action, args: step.args }),
    variables: Object.fromEntries(variables),
  }))

const endingToJson = (ending: Ending) =>
  match(ending)
    .with({ _tag: 'Complete' }, () => ({}))
    .with({ _tag: 'LimitReached' }, ({ limit }) => ({ limit }))
    .with({ _tag: 'EvaluationError' }, ({ diagnostic, trace }) => ({
      problem: diagnostic,
      trace: traceToJson(trace),
    }))
    .with({ _tag: 'Violated' }, ({ violation }) => ({
      violation: {
        kind: violation.kind,
        ...('name' in violation && { name: violation.name }),
        ...('diagnostic' in violation && { problem: violation.diagnostic }),
      },
      ...('trace' in violation && { trace: traceToJson(violation.trace) }),
      ...('loop' in violation &&
        violation.isPrefix !== true && { loop: { to: violation.loop.to, ...violation.loop.step } }),
    }))
    .exhaustive()

/** Returns the `explore` report as a JSON document for `--json`. Values are in TLA+ syntax. */
export const explorationToJson = ({ outcome, seconds, peakMemory }: TimedExploration) => ({
  verdict: verdictOf(outcome.ending),
  module: outcome.module,
  engine: outcome.engine,
  ...endingToJson(outcome.ending),
  ...(outcome.leftOut && { leftOut: outcome.leftOut }),
  ...(outcome.seed !== undefined && { seed: outcome.seed }),
  states: {
    generated: outcome.generated,
    distinct: outcome.distinct,
    depth: outcome.depth,
    queued: outcome.queued,
  },
  ...(outcome.actions !== undefined && {
    actions: outcome.actions,
    neverOccurring: neverOccurring(outcome),
  }),
  seconds: Number(seconds.toFixed(3)),
  ...(peakMemory !== undefined && { peakMemory }),
})
