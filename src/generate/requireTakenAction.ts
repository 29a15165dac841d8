/**
 * Makes an action in a goal mean that the step took that action. In TLA+, an action holds for any step
 * with the same effect: a leader that steps down can satisfy Restart(i), although it did not crash.
 */
import { boundNames } from '../mapping/Correspondence.ts'
import {
  childrenOf,
  type Expr,
  isExpr,
  type OperatorDefinition,
  reaches,
} from '../tla/Embedding.ts'

/** The level of a TLA+ formula about a step. */
export const ACTION_LEVEL = 2

/** Returns the index of an action in `boundNames`, or -1 for any other operator. */
const actionIndex = ({ name }: OperatorDefinition): number =>
  boundNames.findIndex((action) => action === name)

const operatorsPassedBy = (expr: Expr): readonly OperatorDefinition[] =>
  expr.kind === 'Apply'
    ? expr.args.flatMap((arg) => (arg.kind === 'DefinitionRef' ? [arg.definition] : []))
    : []

/**
 * Returns the parts of a formula, including those of the LET definitions that it uses. It does not look
 * inside a part that is about a state, such as ENABLED A, because the step need not take that action.
 */
const partsOf = (formula: Expr): readonly Expr[] => {
  const parts = new Set([formula])
  for (const part of parts) {
    if (part.level < ACTION_LEVEL) continue
    const used = part.kind === 'Apply' ? [part.definition, ...operatorsPassedBy(part)] : []
    const local = used.map(({ body }) => body).filter(({ span }) => span.file === formula.span.file)
    const children = part.kind === 'Let' ? [part.body] : childrenOf(part)
    for (const next of [...local, ...children]) parts.add(next)
  }
  return [...parts]
}

/**
 * Returns a part of a formula that `requireTakenAction` would get wrong: one that passes an action
 * by name, or that shares an action between ENABLED and the step.
 */
export const findIndirectAction = (formula: Expr): Expr | undefined => {
  const parts = partsOf(formula)
  const isRewritten = (node: Expr): boolean =>
    node.kind === 'Apply' && actionIndex(node.definition) >= 0 && parts.includes(node)
  return parts.find((part) =>
    part.level < ACTION_LEVEL
      ? reaches(part, isRewritten)
      : operatorsPassedBy(part).some((operator) => actionIndex(operator) >= 0),
  )
}

/**
 * Rewrites a definition `Goal(action, arguments)` in place, before it is compiled. Each action `A(x, y)`
 * becomes `A(x, y) /\ action = k /\ arguments = <<x, y>>`, where k is the index of A in `boundNames`.
 */
export const requireTakenAction = ({ params, body }: OperatorDefinition): void => {
  for (const part of partsOf(body)) {
    if (part.kind !== 'Apply') continue
    const { definition, args, span, level } = part
    const value = actionIndex(definition)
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
