/** The operands of an expression, as `A!1` counts them (TLA+ Version 2, 6.2). */
import type { ArgumentSyntax, Syntax } from '../syntax/Ast.ts'

const operandsOf = (syntax: Syntax): readonly ArgumentSyntax[] => {
  if (syntax.bullets) return [{ ...syntax, bullets: syntax.bullets - 1 }]
  switch (syntax.kind) {
    case 'And':
    case 'Or': {
      const { items, isList } = syntax
      // `a /\ b /\ c` is `(a /\ b) /\ c`.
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

/** undefined where there is no such operand, or the way to it leads through another construct. */
export const partAt = (
  syntax: Syntax,
  [position, ...rest]: readonly number[],
): Syntax | undefined => {
  if (position === undefined) return syntax
  const operand = operandsOf(syntax)[position - 1]
  return operand === undefined || operand.kind === 'Lambda' || operand.kind === 'Symbol'
    ? undefined
    : partAt(operand, rest)
}
