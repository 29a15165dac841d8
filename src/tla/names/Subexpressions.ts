/** Selects subexpressions by position, as in `A!1` (Lamport, TLA+ Version 2, §6.2). */
import type { ArgumentSyntax, Syntax } from '../syntax/Ast.ts'

const operandsOf = (syntax: Syntax): readonly ArgumentSyntax[] => {
  if (syntax.bullets) return [{ ...syntax, bullets: syntax.bullets - 1 }]
  switch (syntax.kind) {
    case 'And':
    case 'Or': {
      const { items, isList } = syntax
      // An infix chain is left-associative, so `a /\ b /\ c` has the operands `a /\ b` and `c`.
      return isList || items.length === 2
        ? items
        : [{ ...syntax, items: items.slice(0, -1) }, ...items.slice(-1)]
    }
    case 'Tuple':
    case 'SetEnum':
      return syntax.items
    case 'Reference':
      return syntax.path.length === 0 ? syntax.args : []
    case 'If':
      return [syntax.test, syntax.then, syntax.otherwise]
    default:
      return []
  }
}

/**
 * Returns the subexpression at a path of one-based operand positions. Returns undefined if an
 * operand does not exist or the path goes through an unsupported construct.
 */
export const subexpressionAt = (
  syntax: Syntax,
  [position, ...rest]: readonly number[],
): Syntax | undefined => {
  if (position === undefined) return syntax
  const operand = operandsOf(syntax)[position - 1]
  return operand === undefined || operand.kind === 'Lambda' || operand.kind === 'Symbol'
    ? undefined
    : subexpressionAt(operand, rest)
}
