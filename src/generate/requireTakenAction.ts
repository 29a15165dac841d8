/**
 * Makes an action in a goal mean that the step took that action. In TLA+, an action holds for any step
 * with the same effect: a leader that steps down can satisfy Restart(i), although it did not crash.
 */
import { boundNames } from '../mapping/Correspondence.ts'
import { childrenOf, type Expr, isExpr, type OperatorDefinition } from '../tla/Embedding.ts'

/** Returns the parts of a formula that are about its step, which excludes those under ENABLED. */
const partsOf = (expr: Expr): readonly Expr[] => {
  if (expr.kind === 'Enabled') return []
  const definitions = expr.kind === 'Let' ? expr.definitions.map(({ body }) => body) : []
  return [expr, ...[...definitions, ...childrenOf(expr)].flatMap(partsOf)]
}

/**
 * Rewrites a definition `Goal(action, arguments)` in place, before it is compiled. Each action `A(x, y)`
 * becomes `A(x, y) /\ action = k /\ arguments = <<x, y>>`, where k is the index of A in `boundNames`.
 */
export const requireTakenAction = ({ params, body }: OperatorDefinition): void => {
  for (const part of new Set(partsOf(body))) {
    if (part.kind !== 'Apply') continue
    const { definition, args, span, level } = part
    const value = boundNames.findIndex((name) => name === definition.name)
    if (value < 0) continue
    const tests = params.map((binder, k): Expr => {
      const taken: Expr = { kind: 'Local', binder, span, level: 0 }
      const named: Expr =
        k === 0
          ? { kind: 'Number', value, span, level: 0 }
          : { kind: 'Tuple', items: args.filter(isExpr), span, level }
      return { kind: 'Builtin', operator: '=', args: [taken, named], span, level }
    })
    Object.assign(part, { kind: 'And', items: [{ ...part }, ...tests] })
  }
}
