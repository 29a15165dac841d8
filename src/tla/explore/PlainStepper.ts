/**
 * A `Stepper` without memoization. It computes every successor by evaluating the compiled
 * specification, so it serves as the reference for the counts of the memoizing stepper.
 */
import { setCurrentState } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/CompiledSpec.ts'
import type { NamedExpr } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'
import { makeKeying } from './Keying.ts'
import { cellHash, rowHash, type Stepper, type StateVisitor } from './Stepper.ts'
import { makeValueIds, type ValueIds } from './ValueIds.ts'

type Predicate = (state: State) => boolean
type StepPredicate = (state: State, next: State) => boolean

/** The step being visited, which the property checks read, and whether the visitor has stopped. */
interface Visited {
  from: State
  to: State
  stopped: boolean
}

const firstFalse = (predicates: readonly Predicate[], state: State): number =>
  predicates.findIndex((holds) => !holds(state))

const firstFalseStep = (predicates: readonly StepPredicate[], from: State, to: State): number =>
  predicates.findIndex((holds) => !holds(from, to))

/**
 * Encodes `to` into `row` and returns the row's hash. Most steps change only a few variables, so
 * the ids and the hash are updated incrementally from the predecessor `base`.
 */
const writeRow = (
  ids: readonly ValueIds[],
  row: Int32Array,
  base: { readonly state: State; readonly row: Int32Array; readonly hash: number },
  to: State,
): number => {
  let hash = base.hash
  for (let i = 0; i < row.length; i++) {
    const before = base.row[i] ?? 0
    const value = to[i] ?? 0
    const id = value === base.state[i] ? before : (ids[i]?.idOf(value) ?? 0)
    row[i] = id
    if (id !== before) hash = (hash - cellHash(i, before) + cellHash(i, id)) | 0
  }
  return hash
}

const decodeWith =
  (ids: readonly ValueIds[]) =>
  (rows: Int32Array, offset: number): readonly Value[] =>
    ids.map((variable, i) => variable.valueOf(rows[offset + i] ?? 0))

/** Returns the distinct action names and, for each action instance, the index of its name. */
const actionIndex = (compiled: CompiledSpec): { names: string[]; of: number[] } => {
  const names = [...new Set(compiled.instances.map(({ name }) => name))]
  return { names, of: compiled.instances.map(({ name }) => names.indexOf(name)) }
}

const predicatesOf = (compiled: CompiledSpec) => {
  const { invariants, initialPredicates, constraints, actionProperties, actionConstraints } =
    compiled.specification
  const states = (list: readonly NamedExpr[]): Predicate[] => list.map((e) => compiled.predicate(e))
  const steps = (list: readonly NamedExpr[]): StepPredicate[] =>
    list.map((e) => compiled.actionPredicate(e))
  return {
    invariants: states(invariants),
    initialPredicates: states(initialPredicates),
    constraints: states(constraints),
    actionProperties: steps(actionProperties),
    actionConstraints: steps(actionConstraints),
  }
}

/** Creates a stepper that evaluates the specification at every step, without memoization. */
export const makePlainStepper = (compiled: CompiledSpec): Stepper<Value> => {
  const width = compiled.specification.variables.length
  const ids = Array.from({ length: width }, makeValueIds)
  const decode = decodeWith(ids)
  const predicates = predicatesOf(compiled)
  const { constraints, actionConstraints } = predicates
  const actions = actionIndex(compiled)
  const row = new Int32Array(width)
  const keying = makeKeying(compiled, row, ids)
  const visited: Visited = { from: [], to: [], stopped: false }

  const visitState = (
    action: number,
    hash: number,
    to: State,
    inModel: boolean,
    visit: StateVisitor,
  ): void => {
    visited.to = to
    visited.stopped = visit(action, inModel ? keying.write(hash) : 0, inModel)
  }

  const isStopped = (): boolean => visited.stopped

  const initialStates = (visit: StateVisitor): void => {
    visited.stopped = false
    const states = compiled.initialStates()
    setCurrentState(compiled, undefined, 0)
    for (const to of states) {
      for (let i = 0; i < width; i++) row[i] = ids[i]?.idOf(to[i] ?? 0) ?? 0
      visitState(0, rowHash(row, 0, width), to, firstFalse(constraints, to) < 0, visit)
      if (isStopped()) return
    }
  }

  const successors = (rows: Int32Array, offset: number, visit: StateVisitor, level = 1): void => {
    const from = decode(rows, offset)
    const hash = rowHash(rows, offset, width)
    const base = { state: from, row: rows.subarray(offset, offset + width), hash }
    setCurrentState(compiled, from, level)
    visited.from = from
    visited.stopped = false
    for (const [index, instance] of compiled.instances.entries()) {
      const action = actions.of[index] ?? 0
      instance.successors(from, (_label, to) => {
        if (isStopped()) return
        const toHash = writeRow(ids, row, base, to)
        const inModel =
          firstFalse(constraints, to) < 0 && firstFalseStep(actionConstraints, from, to) < 0
        visitState(action, toHash, to, inModel, visit)
      })
      if (isStopped()) return
    }
  }

  return {
    width,
    row,
    key: keying.key,
    actions: actions.names,
    initialStates,
    successors,
    violatedInvariant: () => firstFalse(predicates.invariants, visited.to),
    violatedInitialPredicate: () => firstFalse(predicates.initialPredicates, visited.to),
    violatedActionProperty: () =>
      firstFalseStep(predicates.actionProperties, visited.from, visited.to),
    decode,
  }
}
