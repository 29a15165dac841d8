/**
 * A memoization layer over a compiled specification. It represents a state as a row with one value
 * ID per variable, so two states are equal if and only if their rows are. The layer is purely a
 * cache, and the compiled specification gives the same results without it.
 */
import { compilerOf } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/CompiledSpec.ts'
import type { Expr } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'
import { createIds, idOf, type ValueIds, valueIdsOf } from '../explore/ValueIds.ts'
import type { Ids } from '../explore/ValueIds.ts'
import { createActions } from './Actions.ts'
import type { MemoInstance } from './Actions.ts'
import { createBudget } from './Budget.ts'
import { createGroups } from './Groups.ts'
import type { ActionGroup } from './Groups.ts'
import { createPredicates } from './Predicates.ts'
import type { Memoized } from './Memoized.ts'
import { createRecorder } from './Recorder.ts'
import { recording } from './Recording.ts'
import { createSites } from './Sites.ts'
import { createSuccessors } from './Successors.ts'
import type { MemoCompiler } from './MemoCompiler.ts'

export interface Memo {
  readonly compiled: CompiledSpec
  /** The length of a row, which is the number of variables. */
  readonly width: number
  /** The value IDs of each variable. */
  readonly ids: readonly ValueIds[]
  rowOf: (state: State) => Int32Array
  stateOf: (rows: Int32Array, offset?: number) => State
  /**
   * Returns the named action with its parameters bound. Equal arguments share a cache. Throws a
   * TlaError if the root module does not define the action.
   */
  action: (name: string, args: readonly Value[]) => MemoInstance
  /** The subactions of Next, in groups that read similar data. */
  readonly next: readonly ActionGroup[]
  /** Returns a memoized state predicate. */
  predicate: (expr: Expr) => Memoized<boolean>
  /**
   * Returns a memoized action predicate. It reads two adjacent rows, the state and its successor.
   */
  stepPredicate: (expr: Expr) => Memoized<boolean>
}

/** Returns a memoization layer for `compiled`, with empty caches. */
export const createMemo = (compiled: CompiledSpec, budget = createBudget()): Memo => {
  const compiler = compilerOf(compiled)
  const width = compiled.specification.variables.length
  const ids: readonly Ids[] = Array.from({ length: width }, createIds)
  const sites = createSites(compiler, ids, budget)
  const recorder = createRecorder(compiler.base, ids, sites, budget)
  const decode = (rows: Int32Array, offset = 0): State =>
    ids.map((variable, k) => variable.values[rows[offset + k] as number] as Value)
  const memoCompiler: MemoCompiler = {
    compiled,
    compiler,
    ids,
    sites,
    recorder,
    successor: createSuccessors(ids, budget),
    linker: compiler.withFlavor(recording(sites), recorder.library),
    budget,
    decode,
  }
  const predicates = createPredicates(memoCompiler)
  return {
    compiled,
    width,
    ids: ids.map(valueIdsOf),
    rowOf: (state) => Int32Array.from(state, (value, k) => idOf(ids[k] as Ids, value)),
    stateOf: decode,
    action: createActions(memoCompiler),
    next: createGroups(memoCompiler),
    predicate: predicates.state,
    stepPredicate: predicates.step,
  }
}
