/** What a person, or a program, sees of an exploration. */
import { match } from 'ts-pattern'
import { neverOccurring, showSpan } from '../tla/Embedding.ts'
import type {
  ActionCount,
  Diagnostic,
  Ending,
  Loop,
  Outcome,
  StepLabel,
  TraceState,
  Violation,
} from '../tla/Tla.ts'
import { count, duration, megabytes, plural } from './Figures.ts'
import { showTable } from './Table.ts'

/** An outcome and what it cost. */
export type Exploration = {
  readonly outcome: Outcome
  readonly seconds: number
  /** Of the process that explored, in bytes; undefined where it was not measured. */
  readonly peakMemory: number | undefined
}

/** `holds`, `violated` and `undecided` are exit codes 0, 1 and 3; `unusable` is 2. */
export const verdictOf = (ending: Ending): 'holds' | 'violated' | 'undecided' | 'unusable' =>
  match(ending)
    .with({ _tag: 'Complete' }, () => 'holds' as const)
    .with({ _tag: 'Violated' }, () => 'violated' as const)
    .with({ _tag: 'LimitReached' }, () => 'undecided' as const)
    .with({ _tag: 'EvaluationError' }, () => 'unusable' as const)
    .exhaustive()

const showDiagnostic = ({ code, message, span }: Diagnostic): string =>
  `${span === undefined ? '' : `${showSpan(span)}: `}${message} [${code}]`

const showStep = (step: StepLabel | undefined): string => {
  if (step === undefined) return 'initial state'
  return step.args.length === 0 ? step.action : `${step.action}(${step.args.join(', ')})`
}

/** Only what changed, after the first state: a state of Raft has a dozen variables. */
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
        `${title}, ${plural(trace.length, 'state')}, changed variables only:`,
        ...trace.flatMap(showState),
      ]

const showLoop = ({ to, step }: Loop): string =>
  step === undefined
    ? `It stays in state ${to + 1} for ever: no fairness condition makes it go on.`
    : `Back to state ${to + 1}: ${showStep(step)}, and so on for ever.`

const nameViolation = (violation: Violation): string =>
  match(violation)
    .with({ kind: 'deadlock' }, () => 'Deadlock: a state without a successor is reachable')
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
    .with({ kind: 'initial predicate' }, ({ name }) => `Property ${name} is false initially`)
    .exhaustive()

const nameEnding = (ending: Ending): string =>
  match(ending)
    .with({ _tag: 'Complete' }, () => 'No violation: every reachable state was examined.')
    .with({ _tag: 'Violated' }, ({ violation }) => `${nameViolation(violation)}.`)
    .with(
      { _tag: 'EvaluationError' },
      ({ diagnostic }) => `Cannot be evaluated: ${showDiagnostic(diagnostic)}`,
    )
    .with(
      { _tag: 'LimitReached' },
      ({ limit }) => `Undecided: stopped at the limit of ${limit}; no violation so far.`,
    )
    .exhaustive()

/** What another program has said, and the run that leads there. */
const showEvidence = ({ ending, seed }: Outcome): readonly string[] => {
  const found = ending._tag === 'Violated' ? ending.violation : ending
  if ('loop' in found)
    return [...showTrace('A run that never ends', found.trace), '', showLoop(found.loop)]
  const details = 'diagnostic' in found ? found.diagnostic.details : undefined
  return [
    ...(details ?? []).map((line) => `  ${line}`),
    ...('trace' in found
      ? showTrace(seed === undefined ? 'The shortest run to it' : 'A run to it', found.trace)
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
        `WARNING: ${never.length === 1 ? 'an action' : 'actions'} of Next never occurred: ${never.join(', ')}`,
      ]

const showCosts = ({ outcome, seconds, peakMemory }: Exploration): string =>
  [
    duration(seconds * 1000),
    ...(peakMemory === undefined ? [] : [`peak memory ${megabytes(peakMemory)}`]),
    outcome.engine === 'tlc' ? 'TLC' : 'built-in engine',
    ...(outcome.seed === undefined ? [] : [`seed ${outcome.seed}`]),
  ].join(', ')

/** The whole report. */
export const showExploration = (exploration: Exploration): readonly string[] => {
  const { outcome } = exploration
  const { generated, distinct, depth, queued, actions = [] } = outcome
  const left = queued === 0 ? '' : `, ${count(queued)} not expanded`
  return [
    `${outcome.module}: ${nameEnding(outcome.ending)}`,
    ...(outcome.leftOut
      ? [`NOT CHECKED, as asked: what is temporal of ${outcome.leftOut.join(', ')}.`]
      : []),
    ...showEvidence(outcome),
    ...showActions(actions),
    ...showWarning(neverOccurring(outcome)),
    '',
    `${plural(generated, 'state')} generated, ${count(distinct)} distinct, depth ${depth}${left} (${showCosts(exploration)})`,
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
      ...('loop' in violation && { loop: { to: violation.loop.to, ...violation.loop.step } }),
    }))
    .exhaustive()

/** The same as data, for `--json`. Values are TLA+ text. */
export const explorationToJson = ({ outcome, seconds, peakMemory }: Exploration) => ({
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
