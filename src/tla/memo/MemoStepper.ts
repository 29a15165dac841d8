/**
 * A `Stepper` backed by the memoization layer. Generating a successor takes a few table lookups and
 * one hash update per changed variable. After a complete search, the total state counts match the
 * plain stepper's exactly.
 */
import { makeKeying } from '../explore/Keying.ts'
import { rowHash } from '../explore/Stepper.ts'
import type { Stepper, StateVisitor } from '../explore/Stepper.ts'
import type { Value } from '../values/Value.ts'
import { createFormulas } from './Formulas.ts'
import type { Formulas } from './Formulas.ts'
import type { Memo } from './Memo.ts'
import { applyStep, createAppliedStep } from './Steps.ts'
import type { Successor } from './Successors.ts'

interface StepTests {
  firstFalse: (pair: Int32Array) => number
}

const createStepTests = (
  memo: Memo,
  formulas: Memo['compiled']['specification']['actionProperties'],
): StepTests => {
  const tests = formulas.map(({ expr }) => memo.stepPredicate(expr))
  return { firstFalse: (pair) => tests.findIndex((test) => !test.at(pair)) }
}

interface ModelFormulas {
  readonly constraints: Formulas
  readonly invariants: Formulas
  readonly initial: Formulas
  readonly actionConstraints: StepTests
  readonly actionProperties: StepTests
  readonly hasActionConstraints: boolean
}

const modelFormulasOf = (memo: Memo): ModelFormulas => {
  const { specification } = memo.compiled
  return {
    constraints: createFormulas(memo, specification.constraints),
    invariants: createFormulas(memo, specification.invariants),
    initial: createFormulas(memo, specification.initialPredicates),
    actionConstraints: createStepTests(memo, specification.actionConstraints),
    actionProperties: createStepTests(memo, specification.actionProperties),
    hasActionConstraints: specification.actionConstraints.length > 0,
  }
}

/** Returns a stepper that generates successors and checks formulas through `memo`. */
export const makeMemoStepper = (memo: Memo): Stepper<Value> => {
  const { compiled, width } = memo
  const row = new Int32Array(width)
  /**
   * Two adjacent rows, which action predicates read: the state being expanded and the successor
   * being visited.
   */
  const pair = new Int32Array(2 * width)
  const keying = makeKeying(compiled, row, memo.ids)
  const isKeyed = keying.key !== row
  const modelFormulas = modelFormulasOf(memo)
  const actions = [...new Set(compiled.instances.map(({ name }) => name))]
  const indexOf = new Map(actions.map((name, index) => [name, index]))
  const applied = createAppliedStep(width)
  const { violates } = modelFormulas.constraints
  /**
   * A successor that violates a constraint is discarded, so its construction can stop early unless
   * an invariant or action property must be checked on it.
   */
  const { invariants, actionProperties } = compiled.specification
  const stopEarly = invariants.length === 0 && actionProperties.length === 0
  let baseHash = 0

  const writeNext = (): void => {
    pair.set(row, width)
  }
  const isAllowedStep = (): boolean => {
    if (!modelFormulas.hasActionConstraints) return true
    writeNext()
    return modelFormulas.actionConstraints.firstFalse(pair) < 0
  }
  const isInModel = (): boolean =>
    !applied.violatesConstraint && modelFormulas.constraints.othersHold(row) && isAllowedStep()
  const actionOf = (successor: Successor): number => {
    if (successor.action < 0) successor.action = indexOf.get(successor.label?.name ?? '') ?? 0
    return successor.action
  }
  const step = (successor: Successor, visit: StateVisitor): boolean => {
    applyStep(successor, row, violates, applied, stopEarly)
    const inModel = isInModel()
    const hash = (baseHash + applied.hash) | 0
    const key = isKeyed && inModel ? keying.write(hash) : hash
    const stop = visit(actionOf(successor), key, inModel)
    const { changed, count } = applied
    for (let k = 0; k < count; k++) row[changed[k] as number] = pair[changed[k] as number] as number
    return stop
  }
  const stepAll = (successors: readonly Successor[], visit: StateVisitor): boolean => {
    for (const successor of successors) if (step(successor, visit)) return true
    return false
  }

  return {
    width,
    row,
    key: keying.key,
    actions,
    initialStates: (visit) => {
      for (const state of compiled.initialStates()) {
        row.set(memo.rowOf(state))
        const hash = rowHash(row, 0, width)
        const inModel = modelFormulas.constraints.firstFalse(row) < 0
        if (visit(0, inModel ? keying.write(hash) : hash, inModel)) return
      }
    },
    successors: (rows, offset, visit) => {
      for (let v = 0; v < width; v++) row[v] = pair[v] = rows[offset + v] as number
      baseHash = rowHash(row, 0, width)
      const each = (successors: readonly Successor[]): boolean => stepAll(successors, visit)
      for (const group of memo.next) if (group(pair, each)) return
    },
    violatedInvariant: () => modelFormulas.invariants.firstFalse(row),
    violatedInitialPredicate: () => modelFormulas.initial.firstFalse(row),
    violatedActionProperty: () => {
      writeNext()
      return modelFormulas.actionProperties.firstFalse(pair)
    },
    decode: memo.stateOf,
  }
}
