/** What an expression of TLA+ is whose parts are known. */
import { lawOf } from './Laws.ts'
import { argumentsOf, joined, without } from './Lists.ts'
import {
  childIn,
  inPlaceOf,
  type SyntaxNode,
  replacedIn,
  token,
  truth,
  withChildren,
} from './Tree.ts'

/** The simpler node, if there is one. */
type Rule = (node: SyntaxNode) => SyntaxNode | undefined

const infix: Rule = (node) => {
  const [left, symbol, right] = node.children
  if (left === undefined || symbol === undefined || right === undefined) return undefined
  const law = lawOf(symbol.type, left.words, right.words)
  if (law !== undefined) return law === 'left' ? left : law === 'right' ? right : token(node, law)
  // What is asked by one letter, i or j, is whether a server is one.
  return /^(not)?in$/.test(symbol.type) && right.words === 'Server' && /^\w$/.test(left.words)
    ? truth(node, symbol.type === 'in')
    : undefined
}

const expressionIn = (item: SyntaxNode): SyntaxNode | undefined => item.children.at(-1)

const unchangedIn = (item: SyntaxNode): SyntaxNode | undefined => {
  const expression = expressionIn(item)
  return expression?.children[0]?.words === 'UNCHANGED' ? expression.children[1] : undefined
}

/** A variable that does not change is named with others, if they come next. */
const unchangedTogether = (items: readonly SyntaxNode[]): readonly SyntaxNode[] =>
  items.flatMap((item, at) => {
    const [before, next] = [items[at - 1], items[at + 1]]
    const [variable, list] = [before && unchangedIn(before), unchangedIn(item)]
    const isVariable = (node: SyntaxNode | undefined): boolean => node?.type === 'identifier_ref'
    const isList = (node: SyntaxNode | undefined): boolean => node?.type === 'tuple_literal'
    if (isVariable(list) && isList(next && unchangedIn(next))) return []
    return variable !== undefined && list !== undefined && isVariable(variable) && isList(list)
      ? [replacedIn(item, list, joined(list, variable))]
      : [item]
  })

const junction: Rule = (node) => {
  const unit = node.type === 'conj_list' ? 'TRUE' : 'FALSE'
  const parts = node.children.flatMap((item) => {
    const inner = expressionIn(item)
    if (inner?.words === unit) return []
    return inner?.type === node.type
      ? inner.children.map((one) => inPlaceOf({ ...item, startsLine: true }, one))
      : [item]
  })
  const [first, ...others] = unchangedTogether(parts)
  if (first === undefined) return token(node, unit)
  if (others.length === 0) return expressionIn(first)
  const list = withChildren(node, [inPlaceOf(node.children[0] ?? first, first), ...others])
  return list.words === node.words ? undefined : list
}

const prefix: Rule = (node) => {
  const [symbol, operand] = node.children
  if (symbol === undefined || operand === undefined) return undefined
  if (node.words === 'DOMAIN << >>') return token(node, '{ }')
  if (node.words === 'UNCHANGED << >>') return truth(node, true)
  if (/^~ (TRUE|FALSE)$/.test(node.words)) return truth(node, operand.words === 'FALSE')
  const [only, ...others] =
    operand.type === 'tuple_literal' ? argumentsOf(operand.children.slice(1, -1)) : []
  return symbol.words === 'UNCHANGED' && only !== undefined && others.length === 0
    ? withChildren(node, [symbol, inPlaceOf(operand, only)])
    : undefined
}

/** A list of variables within another one. */
const tuple: Rule = (node) => {
  const inner = node.children.find(({ type }) => type === 'tuple_literal')
  if (inner === undefined) return undefined
  const [first, ...others] = inner.children.slice(1, -1)
  if (first === undefined) return without(node, ([item]) => item === inner)
  const children = node.children.flatMap((child) =>
    child === inner ? [inPlaceOf(inner, first), ...others] : [child],
  )
  return withChildren(node, children)
}

const conditional: Rule = (node) => {
  const [test, yes, no] = ['if', 'then', 'else'].map((field) => childIn(node, field))
  if (yes?.words === no?.words || test?.words === `${no?.words ?? ''} = ${yes?.words ?? ''}`)
    return no
  return no?.type === 'if_then_else' && childIn(no, 'if').words === test?.words
    ? replacedIn(node, no, inPlaceOf(no, childIn(no, 'else')))
    : undefined
}

const quantification: Rule = (node) => {
  const body = childIn(node, 'expression')
  const end = childIn(node, 'quantifier').type === 'forall' ? 'TRUE' : 'FALSE'
  return body.words === end ? body : undefined
}

const call: Rule = (node) => {
  const [, first, second] = argumentsOf(node.children)
  if (/^(Len|Cardinality) \( (<< >>|\{ \}) \)$/.test(node.words)) return token(node, '0')
  if (/^Max \( (0|0 - .*) , \d+ \)$/.test(node.words)) return second
  if (/^Max \( \d+ , 0 \)$/.test(node.words)) return first
  return /^SubSeq \( (.*) , 1 , Len \( \1 \) \)$/.test(node.words) ? first : undefined
}

/** An update that leaves what is there. */
const except: Rule = (node) =>
  /^\[ (\w+) EXCEPT ! (.*) = (?:@|\1 \2) \]$/.test(node.words) ? node.children[1] : undefined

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

/** The node, or a simpler one in its place. */
export const simplified = (node: SyntaxNode): SyntaxNode => {
  const simpler = rules[node.type]?.(node)
  return simpler === undefined ? node : simplified(inPlaceOf(node, simpler))
}
