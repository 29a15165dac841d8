import type { Expr } from '../names/Ir.ts'
import type { CodegenContext } from './Context.ts'
import { isExpr } from './Walk.ts'

/**
 * Returns true if `expr` is FALSE, tests for a string that a constant set of strings lacks, or names such
 * a formula. Models disable actions in these ways, and compiling those actions would take longer than
 * searching a small model. None of these forms can fail, and the code that they guard could never run.
 */
export const isAlwaysFalse = (expr: Expr, context: CodegenContext): boolean => {
  if (expr.kind === 'Boolean') return !expr.value
  if (expr.kind === 'Apply')
    return !expr.definition.recursive && isAlwaysFalse(expr.definition.body, context)
  if (expr.kind !== 'Builtin' || expr.operator !== '\\in') return false
  const [element, domain] = expr.args.filter(isExpr)
  if (element?.kind !== 'String' || domain?.kind !== 'Constant') return false
  const set = context.specification.constants[domain.index]?.value
  return (
    set?.kind === 'Set' &&
    set.items.every((item) => item.kind === 'String' && item.value !== element.value)
  )
}
