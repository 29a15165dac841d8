import {
  createFormulas,
  createMemo,
  type Memo,
  type MemoInstance,
  writeSuccessor,
} from '../tla/Embedding.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import type { Bounds } from './Bounds.ts'
import { makeRowSpace } from './RowSpace.ts'
import type { SpecRunner } from './SpecRunner.ts'

const memoBounds = (memo: Memo): Bounds => {
  const { constraints, actionConstraints, invariants, actionProperties } =
    memo.compiled.specification
  const states = createFormulas(memo, constraints)
  const steps = actionConstraints.map(({ expr }) => memo.stepPredicate(expr))
  const invariantTests = createFormulas(memo, invariants)
  const propertyTests = actionProperties.map(({ expr }) => memo.stepPredicate(expr))
  const pair = new Int32Array(2 * memo.width)
  const pairOf = (from: Int32Array, to: Int32Array): Int32Array => {
    pair.set(from)
    pair.set(to, memo.width)
    return pair
  }
  const isAllowed = (from: Int32Array, to: Int32Array): boolean =>
    steps.every((holds) => holds.at(pairOf(from, to)))
  return {
    hasActionProperties: propertyTests.length > 0,
    inModel: (from, to) =>
      states.firstFalse(to) < 0 &&
      (from === undefined || steps.length === 0 || isAllowed(from, to)),
    violatedInvariant: (row) =>
      invariants.length === 0 ? undefined : invariants[invariantTests.firstFalse(row)]?.name,
    violatedActionProperty: (from, to) =>
      propertyTests.length === 0
        ? undefined
        : actionProperties[propertyTests.findIndex((holds) => !holds.at(pairOf(from, to)))]?.name,
  }
}

/** Returns a SpecRunner that memoizes each action instance by the values that it reads. */
export const memoSpecRunner = (machine: CompiledSpec): SpecRunner => {
  const memo = createMemo(machine)
  const space = makeRowSpace(machine.specification, memo.ids)
  const bound: MemoInstance[] = []
  const next = new Int32Array(space.width)
  let current: Int32Array = next
  return {
    machine,
    space,
    bounds: memoBounds(memo),
    bind: (name, args) => bound.push(memo.action(name, args)) - 1,
    goTo: (row) => {
      current = row
    },
    run: (handle) => {
      const instance = bound[handle]
      if (instance === undefined) throw new Error(`unknown action handle ${String(handle)}`)
      const successors = instance.at(current)
      const first = successors[0]
      if (first !== undefined) writeSuccessor(first, current, next)
      return successors.length
    },
    next,
  }
}
