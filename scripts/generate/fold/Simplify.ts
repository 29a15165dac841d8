/** Rewrite rules that simplify a TLA+ expression whose operands have already been folded. */
import { applyIdentity } from './Identities.ts'
import { argumentsOf, appendItem, removeItems } from './Lists.ts'
import {
  childIn,
  inPlaceOf,
  type SyntaxNode,
  replacedIn,
  token,
  booleanToken,
  withChildren,
} from './Tree.ts'

/** Returns a simpler equivalent node, or undefined if the rule does not apply. */
type Rule = (node: SyntaxNode) => SyntaxNode | undefined

const infix: Rule = (node) => {
  const [left, symbol, right] = node.children
  if (left === undefined || symbol === undefined || right === undefined) return undefined
  const identity = applyIdentity(symbol.type, left.tokens, right.tokens)
  if (identity !== undefined)
    return identity === 'left' ? left : identity === 'right' ? right : token(node, identity)
  // Assume that a single-letter name such as i or j is always a member of Server.
  return /^(not)?in$/.test(symbol.type) && right.tokens === 'Server' && /^\w$/.test(left.tokens)
    ? booleanToken(node, symbol.type === 'in')
    : undefined
}

const expressionIn = (item: SyntaxNode): SyntaxNode | undefined => item.children.at(-1)

const unchangedIn = (item: SyntaxNode): SyntaxNode | undefined => {
  const expression = expressionIn(item)
  return expression?.children[0]?.tokens === 'UNCHANGED' ? expression.children[1] : undefined
}

/** Merges `UNCHANGED x` into an `UNCHANGED <<...>>` conjunct that directly follows it. */
const mergeUnchanged = (items: readonly SyntaxNode[]): readonly SyntaxNode[] =>
  items.flatMap((item, at) => {
    const [before, next] = [items[at - 1], items[at + 1]]
    const [variable, list] = [before && unchangedIn(before), unchangedIn(item)]
    const isVariable = (node: SyntaxNode | undefined): boolean => node?.type === 'identifier_ref'
    const isList = (node: SyntaxNode | undefined): boolean => node?.type === 'tuple_literal'
    if (isVariable(list) && isList(next && unchangedIn(next))) return []
    return variable !== undefined && list !== undefined && isVariable(variable) && isList(list)
      ? [replacedIn(item, list, appendItem(list, variable))]
      : [item]
  })

const junction: Rule = (node) => {
  const unit = node.type === 'conj_list' ? 'TRUE' : 'FALSE'
  const parts = node.children.flatMap((item) => {
    const inner = expressionIn(item)
    if (inner?.tokens === unit) return []
    return inner?.type === node.type
      ? inner.children.map((one) => inPlaceOf({ ...item, startsLine: true }, one))
      : [item]
  })
  const [first, ...others] = mergeUnchanged(parts)
  if (first === undefined) return token(node, unit)
  if (others.length === 0) return expressionIn(first)
  const list = withChildren(node, [inPlaceOf(node.children[0] ?? first, first), ...others])
  return list.tokens === node.tokens ? undefined : list
}

const prefix: Rule = (node) => {
  const [symbol, operand] = node.children
  if (symbol === undefined || operand === undefined) return undefined
  if (node.tokens === 'DOMAIN << >>') return token(node, '{ }')
  if (node.tokens === 'UNCHANGED << >>') return booleanToken(node, true)
  if (/^~ (TRUE|FALSE)$/.test(node.tokens)) return booleanToken(node, operand.tokens === 'FALSE')
  const [only, ...others] =
    operand.type === 'tuple_literal' ? argumentsOf(operand.children.slice(1, -1)) : []
  return symbol.tokens === 'UNCHANGED' && only !== undefined && others.length === 0
    ? withChildren(node, [symbol, inPlaceOf(operand, only)])
    : undefined
}

/** Flattens a nested tuple of variables. */
const tuple: Rule = (node) => {
  const inner = node.children.find(({ type }) => type === 'tuple_literal')
  if (inner === undefined) return undefined
  const [first, ...others] = inner.children.slice(1, -1)
  if (first === undefined) return removeItems(node, ([item]) => item === inner)
  const children = node.children.flatMap((child) =>
    child === inner ? [inPlaceOf(inner, first), ...others] : [child],
  )
  return withChildren(node, children)
}

const conditional: Rule = (node) => {
  const [test, yes, no] = ['if', 'then', 'else'].map((field) => childIn(node, field))
  if (yes?.tokens === no?.tokens || test?.tokens === `${no?.tokens ?? ''} = ${yes?.tokens ?? ''}`)
    return no
  return no?.type === 'if_then_else' && childIn(no, 'if').tokens === test?.tokens
    ? replacedIn(node, no, inPlaceOf(no, childIn(no, 'else')))
    : undefined
}

const quantification: Rule = (node) => {
  const body = childIn(node, 'expression')
  const end = childIn(node, 'quantifier').type === 'forall' ? 'TRUE' : 'FALSE'
  return body.tokens === end ? body : undefined
}

const call: Rule = (node) => {
  const [, first, second] = argumentsOf(node.children)
  if (/^(Len|Cardinality) \( (<< >>|\{ \}) \)$/.test(node.tokens)) return token(node, '0')
  if (/^Max \( (0|0 - .*) , \d+ \)$/.test(node.tokens)) return second
  if (/^Max \( \d+ , 0( - [\w .]+)? \)$/.test(node.tokens)) return first
  // Max(Max(0, a), b + 1) is Max(a, b + 1), because b is not negative.
  if (first !== undefined && /^Max \( Max \( 0 , [^()]* \) , [^-]* \+ 1 \)$/.test(node.tokens)) {
    const [, , inner = first] = argumentsOf(first.children)
    return replacedIn(node, first, inPlaceOf(first, inner))
  }
  return /^SubSeq \( (.*) , 1 , Len \( \1 \) \)$/.test(node.tokens) ? first : undefined
}

/** Removes an EXCEPT update that assigns the existing value. */
const except: Rule = (node) =>
  /^\[ (\w+) EXCEPT ! (.*) = (?:@|\1 \2) \]$/.test(node.tokens) ? node.children[1] : undefined

const COMPOUND =
  /^(bound_infix_op|bound_prefix_op|if_then_else|.*_list|bounded_quantification|let_in|tuple_literal)$/

const parentheses: Rule = ({ children: [, inside] }) =>
  inside === undefined || COMPOUND.test(inside.type) ? undefined : inside

const rules: Readonly<Record<string, Rule>> = {
  bound_infix_op: infix,
  bound_prefix_op: prefix,
  conj_list: junction,
  disj_list: junction,
  tuple_literal: tuple,
  if_then_else: conditional,
  bounded_quantification: quantification,
  bound_op: call,
  except,
  parentheses,
}

/** Applies the rewrite rules to a node until none matches, and returns the result. */
export const simplify = (node: SyntaxNode): SyntaxNode => {
  const simpler = rules[node.type]?.(node)
  return simpler === undefined ? node : simplify(inPlaceOf(node, simpler))
}
