/** The steps of Raft within a run of a model that has more variables, as `MCTiming` has its clock. */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { compilerOf, createInstances, sameState } from '../../tla/Embedding.ts'
import type { Label, CompiledSpec, State, Value } from '../../tla/Tla.ts'
import { serverVariables } from '../../mapping/Projection.ts'

/** A state, and what led to it. */
export interface Step {
  readonly label: Label | undefined
  readonly state: State
}

/** With `messages`. They come first in a module that extends Raft. */
const WIDTH = serverVariables.length + 1

const isMessage = (value: Value): boolean => typeof value === 'object' && value.kind === 'Function'

/** Where terms are counted anew one message is under way at a time, and its terms may differ. */
const isLike = (a: Label, b: Label): boolean =>
  a.name === b.name && a.args.every((arg, k) => isMessage(arg) || arg === b.args[k])

/**
 * The run under the names of Raft's own actions, without the steps that change nothing of Raft. `Renumber`
 * is left out, too: the actions behind it are taken with terms that go on rising.
 *
 * @returns why not, where any other step is none of Raft
 */
export const stepsOfRaft = (
  machine: CompiledSpec,
  run: readonly Step[],
): Either<string, readonly Step[]> => {
  const { variables, definitions } = machine.specification
  const next = definitions.get('Next')?.body
  const own = variables.slice(0, WIDTH)
  const extendsRaft = serverVariables.every((name) => own.some((one) => one.name === name))
  if (!extendsRaft || next === undefined || variables.length === WIDTH) return right(run)
  const specification = { ...machine.specification, variables: own, next }
  const instances = createInstances({ ...compilerOf(machine), specification })
  const stepsFrom = (from: State) => {
    const steps: (Step & { readonly label: Label })[] = []
    for (const { successors } of instances)
      successors(from, (label, state) => steps.push({ label, state }))
    return steps
  }
  const states = run.map(({ state }) => state.slice(0, WIDTH))
  const taken: Step[] = states.slice(0, 1).map((state) => ({ label: undefined, state }))
  for (const [k, to] of states.entries()) {
    const [from, reached] = [states[k - 1], taken.at(-1)?.state ?? []]
    const name = run[k]?.label?.name
    if (from === undefined || sameState(from, to) || name === 'Renumber') continue
    // An answer that tells nothing new leads to the same state, whether it is handled or lost.
    const step = stepsFrom(from).find(
      ({ label, state }) =>
        sameState(state, to) && (name !== 'Lose' || label.name === 'DropMessage'),
    )
    const same =
      step && !sameState(from, reached)
        ? stepsFrom(reached).find(({ label }) => isLike(label, step.label))
        : step
    if (same === undefined) return left(`no action of Raft leads to state ${k + 1}`)
    taken.push(same)
  }
  return right(taken)
}
