/** State and action predicates, memoized by the values that they read. */
import { evaluator } from '../compile/Compiler.ts'
import type { State } from '../compile/CompiledSpec.ts'
import type { Expr } from '../names/Ir.ts'
import { createMemoized } from './Memoized.ts'
import type { Memoized } from './Memoized.ts'
import { ifRecordable } from './Recording.ts'
import type { MemoCompiler } from './MemoCompiler.ts'

export interface Predicates {
  state: (expr: Expr) => Memoized<boolean>
  step: (expr: Expr) => Memoized<boolean>
}

type Test = (state: State, next: State) => boolean

export const createPredicates = (memoCompiler: MemoCompiler): Predicates => {
  const { compiled, compiler, linker, recorder, budget, decode, ids } = memoCompiler
  const width = ids.length
  const known = new Map<Expr, Memoized<boolean>>()
  const named = (expr: Expr) => ({ name: '', expr })
  const create = (expr: Expr, isStep: boolean): Memoized<boolean> => {
    const found = known.get(expr)
    if (found !== undefined) return found
    const test = ifRecordable(() => evaluator({ ...compiler, linker }, expr, [], 'boolean') as Test)
    const holds = isStep ? compiled.actionPredicate(named(expr)) : compiled.predicate(named(expr))
    const both = (row: Int32Array): readonly [State, State] => [
      decode(row),
      isStep ? decode(row, width) : [],
    ]
    const plain = (row: Int32Array): boolean => holds(...both(row))
    const created: Memoized<boolean> =
      test === undefined
        ? { isPlain: () => true, at: plain }
        : createMemoized({ recorder, budget, decode: both, recorded: test, plain })
    known.set(expr, created)
    return created
  }
  return { state: (expr) => create(expr, false), step: (expr) => create(expr, true) }
}
