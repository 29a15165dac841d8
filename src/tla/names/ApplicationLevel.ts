/** Computes the level of an application of a defined operator (Specifying Systems, §17.2). */
import { childrenOf, uses, isExpr } from '../compile/Walk.ts'
import type { Argument, Binder, Expr, Level, OperatorDefinition } from './Ir.ts'
import { levelOf, maxLevel } from './Levels.ts'

/** Returns true if `param` occurs in the body of `definition`, but only inside ENABLED. */
const isOnlyInEnabled = (definition: OperatorDefinition, param: Binder | undefined): boolean => {
  if (param === undefined || definition.recursive || !uses(definition.body, param)) return false
  const visited = new Set<OperatorDefinition>()
  // A definition from a LET can use the parameter without receiving it as an argument.
  const inDefinition = (used: OperatorDefinition): boolean => {
    if (visited.has(used)) return false
    visited.add(used)
    return isOutside(used.body)
  }
  const inArgument = (arg: Argument): boolean => {
    if (isExpr(arg)) return isOutside(arg)
    if (arg.kind === 'Lambda') return isOutside(arg.body)
    if (arg.kind === 'DefinitionRef') return inDefinition(arg.definition)
    return arg.kind === 'BinderRef' && arg.binder === param
  }
  const isOutside = (expr: Expr): boolean => {
    switch (expr.kind) {
      case 'Enabled':
        return false
      case 'Local':
        return expr.binder === param
      case 'Let':
        return isOutside(expr.body)
      case 'ApplyLocal':
        return expr.binder === param || expr.args.some(inArgument)
      case 'Builtin':
        return expr.args.some(inArgument)
      case 'Apply': {
        const { definition: callee, args } = expr
        return (
          inDefinition(callee) ||
          args.some((arg, k) => inArgument(arg) && !isOnlyInEnabled(callee, callee.params[k]))
        )
      }
      default:
        return childrenOf(expr).some(isOutside)
    }
  }
  return !isOutside(definition.body)
}

/**
 * Returns the highest level among the definition and its arguments. An action counts as a state
 * predicate if the definition uses it only inside ENABLED, as in `Can(A) == ENABLED A`.
 */
export const applicationLevel = (
  definition: OperatorDefinition,
  args: readonly Argument[],
): Level => {
  const levels = args.map((arg, k) => {
    const level = levelOf(arg)
    const mayBeLower = level === 2 && definition.level === 1
    return mayBeLower && isOnlyInEnabled(definition, definition.params[k]) ? 1 : level
  })
  return maxLevel([definition.level, ...levels])
}
