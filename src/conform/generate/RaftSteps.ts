/**
 * Extracts the Raft steps from a run of a model that has extra variables, such as the clock in
 * `MCTiming`.
 */
import * as E from 'fp-ts/lib/Either.js'
import { compilerOf, createInstances, sameState } from '../../tla/Embedding.ts'
import type { ActionLabel, CompiledSpec, State, Value } from '../../tla/Tla.ts'
import { serverVariables } from '../../mapping/Projection.ts'

/** A state and the action that produced it. `label` is undefined for the initial state. */
export interface LabeledState {
  readonly label: ActionLabel | undefined
  readonly state: State
}

/**
 * The number of Raft variables, including `messages`. A module that extends Raft lists them first.
 */
const RAFT_VARIABLE_COUNT = serverVariables.length + 1

const isMessage = (value: Value): boolean => typeof value === 'object' && value.kind === 'Function'

/**
 * Returns true if two labels are equal apart from their message arguments, whose Raft terms may
 * have been renumbered. Ignoring the message is safe because models that renumber terms have only
 * one message in flight.
 */
const equalExceptMessages = (a: ActionLabel, b: ActionLabel): boolean =>
  a.name === b.name && a.args.every((arg, k) => isMessage(arg) || arg === b.args[k])

/**
 * Projects a run onto Raft's variables and labels each step with the corresponding Raft action.
 * Drops steps that leave those variables unchanged. Also drops `Renumber` steps, which lower the
 * terms to keep a model finite, and replays later actions with the unlowered terms.
 *
 * Returns the run unchanged unless the model extends Raft with extra variables. Returns an error
 * message if a step matches no Raft action.
 */
export const raftSteps = (
  machine: CompiledSpec,
  run: readonly LabeledState[],
): E.Either<string, readonly LabeledState[]> => {
  const { variables, definitions } = machine.specification
  const next = definitions.get('Next')?.body
  const own = variables.slice(0, RAFT_VARIABLE_COUNT)
  const extendsRaft = serverVariables.every((name) => own.some((one) => one.name === name))
  if (!extendsRaft || next === undefined || variables.length === RAFT_VARIABLE_COUNT)
    return E.right(run)
  const specification = { ...machine.specification, variables: own, next }
  const instances = createInstances({ ...compilerOf(machine), specification })
  const stepsFrom = (from: State) => {
    const steps: (LabeledState & { readonly label: ActionLabel })[] = []
    for (const { successors } of instances)
      successors(from, (label, state) => steps.push({ label, state }))
    return steps
  }
  const states = run.map(({ state }) => state.slice(0, RAFT_VARIABLE_COUNT))
  const taken: LabeledState[] = states.slice(0, 1).map((state) => ({ label: undefined, state }))
  for (const [k, to] of states.entries()) {
    const [from, reached] = [states[k - 1], taken.at(-1)?.state ?? []]
    const name = run[k]?.label?.name
    if (from === undefined || sameState(from, to) || name === 'Renumber') continue
    // Handling a redundant response and dropping it lead to the same state. If the model's own
    // action was `Lose` (message loss), label the step DropMessage rather than as a handler.
    const step = stepsFrom(from).find(
      ({ label, state }) =>
        sameState(state, to) && (name !== 'Lose' || label.name === 'DropMessage'),
    )
    const same =
      step && !sameState(from, reached)
        ? stepsFrom(reached).find(({ label }) => equalExceptMessages(label, step.label))
        : step
    if (same === undefined)
      return E.left(`no Raft action leads to state ${k + 1} of the counterexample`)
    taken.push(same)
  }
  return E.right(taken)
}
