/**
 * Rejects expressions that need parentheses in TLA+, such as `a = b = c` or `A /\ B \/ C`.
 *
 * The tree-sitter grammar accepts these expressions, because it makes every infix operator
 * left-associative and gives it the highest precedence in its range. That simplification produces
 * the correct tree for every valid expression.
 */
import { childIn, inField } from './Cst.ts'
import type { CstNode } from './Cst.ts'
import { TlaError } from './Diagnostic.ts'
import { bindsTighter, infixOperators, postfixOperators, prefixOperators } from './Operators.ts'
import type { OperatorSymbol } from './Operators.ts'

const tables = new Map([
  ['bound_infix_op', infixOperators],
  ['bound_prefix_op', prefixOperators],
  ['bound_postfix_op', postfixOperators],
])

/**
 * Returns the operator of a prefix, infix or postfix application, or undefined for any other node.
 */
const operatorOf = (node: CstNode): OperatorSymbol | undefined => {
  const [symbol] = inField(node, 'symbol')
  if (symbol === undefined) return undefined
  return tables.get(node.type)?.get(symbol.type)
}

const conflict = (a: OperatorSymbol, b: OperatorSymbol, node: CstNode): never => {
  throw new TlaError({
    code: 'TLA007',
    message: `The precedence of \`${a.name}\` and \`${b.name}\` is ambiguous here. Add parentheses.`,
    span: childIn(node, 'symbol').span,
  })
}

const checkInfix = (node: CstNode, outer: OperatorSymbol): void => {
  const lhs = childIn(node, 'lhs')
  const rhs = childIn(node, 'rhs')
  const left = operatorOf(lhs)
  if (left !== undefined && !bindsTighter(left, outer) && !(left.name === outer.name && outer.left))
    conflict(left, outer, node)
  const right = operatorOf(rhs)
  if (right !== undefined && rhs.type === 'bound_infix_op' && !bindsTighter(right, outer))
    conflict(outer, right, node)
}

/** Throws a TlaError if a node's operator has a precedence conflict with an operand's operator. */
export const checkPrecedence = (node: CstNode): void => {
  const outer = operatorOf(node)
  if (outer === undefined) return
  if (node.type === 'bound_infix_op') {
    checkInfix(node, outer)
    return
  }
  // Two consecutive prefix operators, or two consecutive postfix operators, are never ambiguous.
  const [operand] = [...inField(node, 'rhs'), ...inField(node, 'lhs')]
  const inner = operand === undefined ? undefined : operatorOf(operand)
  if (inner !== undefined && operand?.type !== node.type && !bindsTighter(inner, outer))
    conflict(outer, inner, node)
}
