/**
 * A `Stepper` backed by the memoization layer. Generating a successor takes a few table lookups and
 * one hash update per changed variable. After a complete search, the total state counts match the
 * plain stepper's exactly.
 *
 * The stepper collects a batch of cached successors before it visits them, so that the search can
 * prefetch their slots in its table of states.
 */
import { makeKeying } from '../explore/Keying.ts'
import { rowHash } from '../explore/Stepper.ts'
import type { Prefetch, Stepper, StateVisitor } from '../explore/Stepper.ts'
import type { Value } from '../values/Value.ts'
import { createFormulas } from './Formulas.ts'
import type { Formulas } from './Formulas.ts'
import type { SuccessorSink } from './Groups.ts'
import type { Memo } from './Memo.ts'
import { addStep, applyStep, BATCH_SIZE, createStepBatch, undoStep } from './Steps.ts'
import type { StepBatch } from './Steps.ts'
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

/** Returns a sink that adds each successor to `batch`, and calls `flush` when the batch is full. */
const createSink = (
  batch: StepBatch,
  actions: readonly string[],
  flush: SuccessorSink['flush'],
): SuccessorSink => {
  const indexOf = new Map(actions.map((name, index) => [name, index]))
  return {
    flush,
    add: (successors) => {
      for (let k = 0; k < successors.length; k++) {
        const successor = successors[k] as Successor
        if (successor.action < 0) successor.action = indexOf.get(successor.label?.name ?? '') ?? 0
        addStep(batch, successor, successor.action)
        if (batch.count === BATCH_SIZE && flush()) return true
      }
      return false
    },
  }
}

/** Passes the successors of `row` to `sink`, until the sink stops the search. */
const expand = ({ next }: Memo, row: Int32Array, sink: SuccessorSink): void => {
  try {
    for (const group of next) if (group(row, sink)) return
  } catch (error) {
    // A violation in a postponed successor comes before an evaluation error in a later one.
    if (!sink.flush()) throw error
  }
  sink.flush()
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
  /**
   * A successor that violates a constraint is discarded, so its construction can stop early unless
   * an invariant or action property must be checked on it.
   */
  const { invariants, actionProperties } = compiled.specification
  const stopEarly = invariants.length === 0 && actionProperties.length === 0
  const batch = createStepBatch(pair, modelFormulas.constraints.violates, stopEarly)
  let visit: StateVisitor = () => true
  let prefetch: Prefetch | undefined

  const writeNext = (): void => {
    pair.set(row, width)
  }
  const isAllowedStep = (): boolean => {
    if (!modelFormulas.hasActionConstraints) return true
    writeNext()
    return modelFormulas.actionConstraints.firstFalse(pair) < 0
  }
  const visitStep = (step: number): boolean => {
    const action = batch.actions[step] as number
    const isViolating = batch.violations[step] !== 0
    if (isViolating && stopEarly) return visit(action, 0, false)
    applyStep(batch, step, row)
    const inModel = !isViolating && modelFormulas.constraints.othersHold(row) && isAllowedStep()
    const hash = batch.hashes[step] as number
    const stop = visit(action, isKeyed && inModel ? keying.write(hash) : hash, inModel)
    undoStep(batch, step, row)
    return stop
  }
  const sink = createSink(batch, actions, () => {
    const { count } = batch
    batch.count = 0
    if (!isKeyed) prefetch?.(batch.hashes, count)
    for (let step = 0; step < count; step++) if (visitStep(step)) return true
    return false
  })

  return {
    width,
    row,
    key: keying.key,
    actions,
    initialStates: (visitInitial) => {
      for (const state of compiled.initialStates()) {
        row.set(memo.rowOf(state))
        const hash = rowHash(row, 0, width)
        const inModel = modelFormulas.constraints.firstFalse(row) < 0
        if (visitInitial(0, inModel ? keying.write(hash) : hash, inModel)) return
      }
    },
    successors: (rows, offset, visitor, _level, prefetcher) => {
      for (let v = 0; v < width; v++) row[v] = pair[v] = rows[offset + v] as number
      batch.fromHash = rowHash(row, 0, width)
      visit = visitor
      prefetch = prefetcher
      expand(memo, pair, sink)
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
