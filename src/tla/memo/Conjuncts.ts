/**
 * Splits formulas into conjuncts that each read few variables. A conjunct that reads a single
 * variable can then be checked with one table lookup.
 */
import type { Expr, NamedExpr } from '../names/Ir.ts'
import type { CodePlace } from '../compile/Context.ts'
import { readSetOf } from './ReadSet.ts'

/** Flattens conjunctions, and rewrites `\A x : P /\ Q` as `(\A x : P) /\ (\A x : Q)`. */
const conjunctsOf = (expr: Expr): readonly Expr[] => {
  if (expr.kind === 'And') return expr.items.flatMap(conjunctsOf)
  if (expr.kind === 'Forall') {
    const parts = conjunctsOf(expr.body)
    return parts.length === 1 ? [expr] : parts.map((body) => ({ ...expr, body }))
  }
  if (expr.kind === 'Apply' && expr.definition.params.length === 0 && !expr.definition.recursive) {
    return conjunctsOf(expr.definition.body)
  }
  return [expr]
}

export interface FormulaConjunct {
  /** The index of the formula that contains this conjunct. */
  readonly formula: number
  readonly expr: Expr
  /** The variables that the conjunct reads, or undefined if they cannot be determined. */
  readonly variables: readonly number[] | undefined
}

/** Returns the conjuncts of all `formulas`, in source order. */
export const splitFormulas = (
  formulas: readonly NamedExpr[],
  place: CodePlace,
): readonly FormulaConjunct[] =>
  formulas.flatMap(({ expr }, formula) =>
    conjunctsOf(expr).map((part): FormulaConjunct => {
      const readSet = readSetOf(part, place)
      return { formula, expr: part, variables: readSet && [...readSet.variables] }
    }),
  )
