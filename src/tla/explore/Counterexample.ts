/** Formats a path of states as a counterexample, labeling each step with its action. */
import { setCurrentState } from '../compile/Compile.ts'
import {
  sameState,
  type ActionLabel,
  type CompiledSpec,
  type State,
} from '../compile/CompiledSpec.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import { show } from '../values/Show.ts'
import type { Value } from '../values/Value.ts'
import type { Ending, StepLabel, TraceState } from './Outcome.ts'

/** The reason that a search stopped, with the states of its counterexample as values. */
export interface ExplorationFinding {
  readonly ending: Ending
  readonly states: readonly State[]
}

/**
 * Returns the label of the first action instance, in the order of Next, that takes `from` to `to`.
 * Returns undefined if there is no such instance.
 */
export const labelOf = (
  compiled: CompiledSpec,
  from: State,
  to: State,
): ActionLabel | undefined => {
  let found: ActionLabel | undefined
  try {
    compiled.successors(from, (label, next) => {
      if (found === undefined && sameState(next, to)) found = label
    })
  } catch (error) {
    // A later branch of Next may fail to evaluate. Ignore the error, since the search stopped
    // before it reached that branch.
    if (!(error instanceof TlaError)) throw error
  }
  return found
}

const showLabel = (label: ActionLabel | undefined): StepLabel => ({
  action: label?.name ?? 'Next',
  args: (label?.args ?? []).map((value: Value) => show(value)),
})

/**
 * Converts a path that starts in an initial state to a printable trace. The search does not store
 * action labels, so this function recovers them by evaluating Next again at each step.
 */
export const describePath = (
  compiled: CompiledSpec,
  path: readonly State[],
): readonly TraceState[] => {
  const names = compiled.specification.variables.map(({ name }) => name)
  return path.map((state, k) => {
    const before = path[k - 1]
    setCurrentState(compiled, before, k)
    return {
      step: before === undefined ? undefined : showLabel(labelOf(compiled, before, state)),
      variables: names.map((name, i) => [name, show(state[i] as Value)] as const),
    }
  })
}
