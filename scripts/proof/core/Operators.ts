/** Translates operators. Each one takes only the types for which JavaScript converts nothing. */
import ts from 'typescript'
import { convert, fieldOf, isOptional } from './Conversions.ts'
import { LABEL } from './Names.ts'
import { demand, reject } from './Rejection.ts'
import { type CoreScope, infer, narrowed, termOf, typeAt } from './Scope.ts'
import {
  absenceOf,
  BOOL,
  type CoreType,
  INT,
  isNullable,
  isPrimitive,
  NEVER,
  optionOf,
  required,
  sameType,
  showType,
  type TypedTerm,
} from './Types.ts'
import { alternativesOf } from './TypeTable.ts'

/** Translates `left === right`, without enclosing parentheses. */
const equality = (scope: CoreScope, node: ts.BinaryExpression): string => {
  const [left, right] = [narrowed(scope, node.left), narrowed(scope, node.right)]
  const [a, b] = [left.type, right.type]
  if (b.kind === 'Option' && b.of === NEVER && b.absent !== 'none' && absenceOf(a) === b.absent)
    return `${left.term}.isNone`
  demand(
    isPrimitive(a) && isPrimitive(b),
    'expected numbers, strings or booleans, because objects are compared by reference',
  )
  demand(
    required(a) === required(b) && (!isNullable(a) || !isNullable(b) || sameType(a, b)),
    'expected both sides to have the same type',
  )
  const type = isNullable(a) ? a : b
  return `decide (${convert(left, type)} = ${convert(right, type)})`
}

/** Translates `left ?? right`. */
const fallback = (scope: CoreScope, node: ts.BinaryExpression, hint?: CoreType): TypedTerm => {
  const { term, type: left } = narrowed(scope, node.left)
  demand(
    left.kind === 'Option' && isNullable(left) && !isNullable(left.of),
    'expected a left side that can be null or undefined, but not both',
  )
  const type = hint ?? typeAt(scope, node)
  const option = convert({ term, type: left }, optionOf(left.absent, type))
  return { term: `(${option}.getD ${termOf(scope, node.right, type)})`, type }
}

/** Translates `'key' in object`. */
const hasProperty = (scope: CoreScope, { left, right }: ts.BinaryExpression): string => {
  demand(ts.isStringLiteral(left), 'expected a string literal before `in`')
  const { term, type } = infer(scope, right)
  demand(showType(type) !== LABEL, 'a label may have more fields than its action needs')
  demand(showType(type) !== 'Event', 'an event may have more fields than its tag needs')
  const field = fieldOf(type, left.text)
  demand(isOptional(field), 'expected a field that can be missing')
  // The value may be any member of the larger union, but the compiler narrows as if it could not.
  const members = alternativesOf(scope.sources.checker.getTypeAtLocation(right))
  demand(
    members
      .flatMap((member) => scope.types.unions.get(member)?.types ?? [])
      .every((other) => members.includes(other) || other.getProperty(left.text) === undefined),
    `a larger union has another member with the field ${left.text}`,
  )
  return `${term}.${field.name}.isSome`
}

export const translateBinary = (
  scope: CoreScope,
  node: ts.BinaryExpression,
  hint?: CoreType,
): TypedTerm => {
  const operator = node.operatorToken.getText()
  const infix = (type: CoreType, symbol = operator) =>
    `(${termOf(scope, node.left, type)} ${symbol} ${termOf(scope, node.right, type)})`
  switch (operator) {
    case '+':
    case '-':
    case '*':
      return { term: infix(INT), type: INT }
    case '<':
    case '>':
      return { term: `(decide ${infix(INT)})`, type: BOOL }
    case '<=':
      return { term: `(decide ${infix(INT, '≤')})`, type: BOOL }
    case '>=':
      return { term: `(decide ${infix(INT, '≥')})`, type: BOOL }
    case '&&':
    case '||':
      return { term: infix(BOOL), type: BOOL }
    case '===':
      return { term: `(${equality(scope, node)})`, type: BOOL }
    case '!==':
      return { term: `(!${equality(scope, node)})`, type: BOOL }
    case 'in':
      return { term: hasProperty(scope, node), type: BOOL }
    case '??':
      return fallback(scope, node, hint)
    default:
      return reject(`the operator ${operator} is not supported`)
  }
}

export const translatePrefix = (
  scope: CoreScope,
  { operator, operand }: ts.PrefixUnaryExpression,
): TypedTerm => {
  if (operator === ts.SyntaxKind.MinusToken)
    return { term: `(-${termOf(scope, operand, INT)})`, type: INT }
  demand(operator === ts.SyntaxKind.ExclamationToken, 'expected the operator - or !')
  return { term: `(!${termOf(scope, operand, BOOL)})`, type: BOOL }
}
