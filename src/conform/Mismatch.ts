/** Turns a mismatch found by `conform` into plain data, with the steps that lead to it. */
import type { BoundAction } from '../mapping/Correspondence.ts'
import { type ExplainedConjunct, type StateTable, pathTo } from '../tla/Embedding.ts'
import { runSpec, sameRow, type Sides } from './Comparison.ts'
import { type DifferingField, differingMessage, differingValue } from './DifferingField.ts'
import type { CoreFault } from './Fault.ts'
import type { ConformFinding } from './Finding.ts'
import type { ConformSetup } from './setUp.ts'

export interface ConformMismatch extends CoreFault {
  /** The steps before the mismatch, on which the core and the specification agree. */
  readonly steps: readonly BoundAction[]
  /** The number of earlier steps that `steps` omits. */
  readonly omittedSteps?: number
  /** The action at which the mismatch occurred, if any. */
  readonly action?: BoundAction | undefined
  /** For a mismatch in `step`, the event as JSON and the actions that `step` reported. */
  readonly step?: { readonly event: string; readonly labels: readonly BoundAction[] } | undefined
  /** The seed of the random run. Absent in an exhaustive search. */
  readonly seed?: number | undefined
  /** The first false conjunct, if the action is disabled in the specification. */
  readonly why?: ExplainedConjunct | undefined
}

/** Returns the number of steps in a counterexample, including the step that fails. */
export const depthOf = ({ steps, omittedSteps = 0, action, step }: ConformMismatch): number =>
  omittedSteps + steps.length + (action === undefined && step === undefined ? 0 : 1)

/**
 * Finds an action instance that leads from one state to another. The state table stores only parent
 * pointers, so the action has to be recomputed.
 */
const actionBetween = (sides: Sides, from: Int32Array, to: Int32Array): BoundAction | undefined => {
  const { spec, bindings, bags } = sides
  const messages = bags.messagesOf(from[sides.messagesCell] as number)
  spec.goTo(from)
  return [...bindings.fixed, ...[...messages].flatMap((m) => bindings.ofMessage(m))]
    .map(bindings.instance)
    .find(({ handle }) => runSpec(spec, handle) === 1 && sameRow(spec.next, to))?.label
}

/** The number of steps that are recomputed for a random run, which may have thousands. */
const RANDOM_RUN_TAIL = 20

/** Returns the actions between consecutive states, as far back as they can be recomputed. */
const stepsThrough = (sides: Sides, rows: readonly Int32Array[]): readonly BoundAction[] => {
  const steps: BoundAction[] = []
  for (let k = rows.length - 1; k > 0; k--) {
    const action = actionBetween(sides, rows[k - 1] as Int32Array, rows[k] as Int32Array)
    if (action === undefined) break
    steps.unshift(action)
  }
  return steps
}

/** Compares the servers' variables before the messages, which are computed from the variables. */
const differingField = (
  { sides, atoms }: ConformSetup,
  spec: Int32Array | undefined,
  core: Int32Array | undefined,
): DifferingField | undefined => {
  if (spec === undefined || core === undefined) return undefined
  const { space } = sides.spec
  const at = (row: Int32Array, cell: number) => space.ids(cell).valueOf(row[cell] as number)
  const cell = spec.findIndex((id, k) => k !== sides.messagesCell && id !== core[k])
  const name = space.names[cell]
  return name === undefined
    ? differingMessage(at(spec, sides.messagesCell), at(core, sides.messagesCell))
    : differingValue(name, at(spec, cell), at(core, cell), atoms.serverIds)
}

/**
 * Converts a mismatch that is recorded as IDs into plain data, and reconstructs the run that leads
 * to it from the table of visited states.
 *
 * @param why explains why an action instance is disabled in the specification in the given state
 */
export const mismatchOf = (
  setup: ConformSetup,
  table: StateTable,
  finding: ConformFinding,
  why: (instance: number, row: Int32Array) => ExplainedConjunct | undefined,
): ConformMismatch => {
  const { sides } = setup
  const { what, field, thrownIn, instance, step, disabledAt, seed } = finding
  const rows = pathTo(table, finding.state, sides.spec.space.width)
  const steps = stepsThrough(sides, seed === undefined ? rows : rows.slice(-RANDOM_RUN_TAIL - 1))
  const labelOf = (number: number): BoundAction => sides.bindings.instance(number).label
  // A side that does not enable the action stays in the last state.
  const { spec = rows.at(-1), core = rows.at(-1) } = finding
  return {
    what,
    steps,
    omittedSteps: Math.max(0, rows.length - 1 - steps.length),
    action: instance < 0 ? undefined : labelOf(instance),
    step: step && { event: step.event, labels: step.labels.map(labelOf) },
    seed,
    field: field ?? differingField(setup, spec, core),
    thrownIn,
    why: disabledAt && why(instance, disabledAt),
  }
}
