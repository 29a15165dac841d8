import { makeValueIds } from '../tla/Embedding.ts'
import type { Action, CompiledSpec, State, Value } from '../tla/Tla.ts'
import type { Bounds } from './Bounds.ts'
import { makeRowSpace, type RowSpace } from './RowSpace.ts'
import type { SpecRunner } from './SpecRunner.ts'

const directBounds = (machine: CompiledSpec, space: RowSpace): Bounds => {
  const { constraints, actionConstraints, invariants, actionProperties } = machine.specification
  const states = constraints.map((named) => machine.predicate(named))
  const steps = actionConstraints.map((named) => machine.actionPredicate(named))
  const invariantTests = invariants.map((named) => machine.predicate(named))
  const propertyTests = actionProperties.map((named) => machine.actionPredicate(named))
  const isAllowed = (from: State, to: State): boolean => steps.every((holds) => holds(from, to))
  return {
    hasActionProperties: propertyTests.length > 0,
    inModel: (from, to) => {
      const state = space.decode(to)
      return (
        states.every((holds) => holds(state)) &&
        (from === undefined || steps.length === 0 || isAllowed(space.decode(from), state))
      )
    },
    violatedInvariant: (row) => {
      const state = space.decode(row)
      return invariants[invariantTests.findIndex((holds) => !holds(state))]?.name
    },
    violatedActionProperty: (from, to) => {
      if (propertyTests.length === 0) return undefined
      const [before, after] = [space.decode(from), space.decode(to)]
      return actionProperties[propertyTests.findIndex((holds) => !holds(before, after))]?.name
    },
  }
}

/** Returns a SpecRunner that evaluates an action instance on every call, without memoization. */
export const directSpecRunner = (machine: CompiledSpec): SpecRunner => {
  const { specification } = machine
  const space = makeRowSpace(specification, specification.variables.map(makeValueIds))
  const bound: { readonly action: Action; readonly args: readonly Value[] }[] = []
  const next = new Int32Array(space.width)
  let state: State = []

  return {
    machine,
    space,
    bounds: directBounds(machine, space),
    bind: (name, args) => bound.push({ action: machine.action(name), args }) - 1,
    goTo: (row) => {
      state = space.decode(row)
    },
    run: (handle) => {
      const instance = bound[handle]
      if (instance === undefined) throw new Error(`unknown action handle ${String(handle)}`)
      const successors = instance.action.run(instance.args, state)
      const first = successors[0]
      if (first !== undefined) space.encode(first, next)
      return successors.length
    },
    next,
  }
}
