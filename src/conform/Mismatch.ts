/**
 * Turns a mismatch found by `conform` into a readable report, with a counterexample and the
 * variable values in the specification and in the core.
 */
import type { Arguments } from '../raft/Actions.ts'
import { type ExplainedConjunct, show, type StateTable, pathTo } from '../tla/Embedding.ts'
import { type BoundAction, parametersOf } from '../mapping/Correspondence.ts'
import { runSpec, sameRow, type Sides } from './Comparison.ts'
import type { ConformFinding } from './Finding.ts'

/** Variable names with their values in TLA+ syntax. */
export type FormattedState = readonly (readonly [variable: string, value: string])[]

export interface MismatchStep {
  /** The action and its arguments, or `Init` for the first state. */
  readonly action: string
  readonly state: FormattedState
}

export interface ConformMismatch {
  readonly what: string
  /** The action instance at which the mismatch occurred, if any. */
  readonly action?: string
  readonly step?: { readonly event: string; readonly labels: readonly string[] }
  /**
   * The number of states in the counterexample. This is 1 if the first step from the initial
   * state mismatches, and 0 if the initial state itself does.
   */
  readonly depth: number
  /** A shortest counterexample or, for a random run, the counterexample's last states. */
  readonly run: readonly MismatchStep[]
  /** The seed of the random run. Absent in an exhaustive search. */
  readonly seed?: number
  /**
   * The variables whose next values differ between the specification and the core. If only one
   * side's successor was recorded, lists the variables that this successor changes.
   */
  readonly variables: readonly {
    readonly name: string
    readonly before: string
    readonly spec: string
    readonly core: string
  }[]
  /** The first false conjunct, if the action is disabled in the specification. */
  readonly why?: ExplainedConjunct
}

/**
 * Formats an action instance as `AppendEntries(i = s1, j = s2, n = 0)`. Messages appear as JSON.
 */
export const showAction = (label: BoundAction): string => {
  const given: Partial<Arguments> = label
  const bound = parametersOf(label.action).map((parameter) => {
    const argument = given[parameter]
    return `${parameter} = ${typeof argument === 'string' ? argument : JSON.stringify(argument)}`
  })
  return `${label.action}(${bound.join(', ')})`
}

const showRow = ({ spec }: Sides, row: Int32Array): FormattedState =>
  spec.space
    .decode(row)
    .map((value, cell) => [spec.space.names[cell] as string, show(value)] as const)

/**
 * Finds the action instance that leads from one state to another, or returns `?`. The state table
 * stores only parent pointers, so the action has to be recomputed.
 */
const actionBetween = (sides: Sides, from: Int32Array, to: Int32Array): string => {
  const { spec, bindings, bags } = sides
  const messages = bags.messagesOf(from[sides.messagesCell] as number)
  const candidates = [...bindings.fixed, ...[...messages].flatMap((m) => bindings.ofMessage(m))]
  spec.goTo(from)
  const found = candidates.find(
    (number) => runSpec(spec, bindings.instance(number).handle) === 1 && sameRow(spec.next, to),
  )
  return found === undefined ? '?' : showAction(bindings.instance(found).label)
}

/** The number of states that are shown of a random run, which may have thousands. */
const RANDOM_RUN_TAIL = 5

/** Formats the states from position `first` on, each with the action that leads to it. */
const showRun = (
  sides: Sides,
  rows: readonly Int32Array[],
  first: number,
): readonly MismatchStep[] =>
  rows.slice(first).map((row, k) => {
    const before = rows[first + k - 1]
    return {
      action: before === undefined ? 'Init' : actionBetween(sides, before, row),
      state: showRow(sides, row),
    }
  })

const NOT_ENABLED = '(not enabled)'

const differingVariables = (
  sides: Sides,
  before: Int32Array | undefined,
  { spec, core }: ConformFinding,
): ConformMismatch['variables'] => {
  const { space } = sides.spec
  const text = (row: Int32Array | undefined, cell: number, absent: string): string =>
    row === undefined ? absent : show(space.ids(cell).valueOf(row[cell] as number))
  if (spec === undefined && core === undefined) return []
  return space.names.flatMap((name, cell) => {
    const a = spec ?? before
    const b = core ?? before
    return a?.[cell] === b?.[cell]
      ? []
      : [
          {
            name,
            before: text(before, cell, ''),
            spec: text(spec, cell, NOT_ENABLED),
            core: text(core, cell, NOT_ENABLED),
          },
        ]
  })
}

/**
 * Converts a mismatch that is recorded as IDs into a readable report, and reconstructs the run that
 * leads to it from the table of visited states.
 *
 * @param why explains why an action instance is disabled in the specification in the given state
 */
export const mismatchOf = (
  sides: Sides,
  table: StateTable,
  finding: ConformFinding,
  why: (instance: number, row: Int32Array) => ExplainedConjunct | undefined,
): ConformMismatch => {
  const { bindings } = sides
  const { disabledAt, seed } = finding
  const rows = pathTo(table, finding.state, sides.spec.space.width)
  const first = seed === undefined ? 0 : Math.max(0, rows.length - RANDOM_RUN_TAIL)
  const explanation = disabledAt && why(finding.instance, disabledAt)
  const shown = (instance: number): string => showAction(bindings.instance(instance).label)
  return {
    what: finding.description,
    ...(finding.instance < 0 ? {} : { action: shown(finding.instance) }),
    ...(finding.step === undefined
      ? {}
      : { step: { event: finding.step.event, labels: finding.step.labels.map(shown) } }),
    depth: rows.length,
    run: showRun(sides, rows, first),
    ...(seed === undefined ? {} : { seed }),
    variables: differingVariables(sides, rows.at(-1), finding),
    ...(explanation === undefined ? {} : { why: explanation }),
  }
}
