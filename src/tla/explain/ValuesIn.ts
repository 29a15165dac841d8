/** Collects the values of the subexpressions that show why a conjunct is false. */
import { compilerOf } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/CompiledSpec.ts'
import { childrenOf } from '../compile/Walk.ts'
import type { Expr } from '../names/Ir.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import { show } from '../values/Show.ts'
import type { Value } from '../values/Value.ts'
import { evaluateIn } from '../compile/Environment.ts'
import { sourceText } from './SourceText.ts'
import type { FailedBranch } from './Walk.ts'

export interface NamedValue {
  /** The source text of the name or subexpression. */
  readonly text: string
  readonly shown: string
}

const maxValues = 12

const isPath = (expr: Expr): boolean =>
  expr.kind === 'FunctionApply' || expr.kind === 'Field' || expr.kind === 'Apply'

/** Visits the subexpressions worth reporting: names, calls, and paths like `log[i]` or `m.term`. */
const visitReportable = (expr: Expr, visit: (found: Expr) => void): void => {
  if (expr.kind === 'Variable' || expr.kind === 'Local') visit(expr)
  if (expr.kind === 'Prime' || isPath(expr)) visit(expr)
  if (expr.kind === 'Prime') return
  if (expr.kind === 'FunctionApply') for (const arg of expr.args) visitReportable(arg, visit)
  else if (expr.kind === 'Field') {
    if (expr.record.kind === 'Local') visit(expr.record)
    else visitReportable(expr.record, visit)
  } else for (const child of childrenOf(expr)) visitReportable(child, visit)
}

/**
 * Rules out an unassigned primed variable, which is undefined at run time despite its static type.
 */
const hasValue = (value: Value | undefined): boolean => value !== undefined

/**
 * Returns the values of up to `maxValues` subexpressions of the conjunct. Skips any that cannot be
 * evaluated, such as those that use a variable bound inside the conjunct.
 */
export const valuesIn = (
  compiled: CompiledSpec,
  failure: FailedBranch,
  state: State,
): readonly NamedValue[] => {
  const found = new Map<string, NamedValue>()
  visitReportable(failure.expr, (part) => {
    const text = sourceText(compiled.specification, part.span)
    if (found.size >= maxValues || found.has(text) || text === '') return
    try {
      const value = evaluateIn(compilerOf(compiled), part, failure.env, state, failure.next)
      if (hasValue(value)) found.set(text, { text, shown: show(value) })
    } catch (error) {
      if (!(error instanceof TlaError)) throw error
    }
  })
  return [...found.values()]
}
