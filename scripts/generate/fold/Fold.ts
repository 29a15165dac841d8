/**
 * Folds what is known into the definitions of a specification: an expression whose value is known
 * becomes that value, and what can never be reached is not looked at.
 */
import {
  canBe,
  constantOf,
  type Definition,
  type Facts,
  isFixed,
  learn,
  learnAssigned,
  learnValue,
  sizeOf,
  type Specification,
} from './Facts.ts'
import { isLiteral } from './Laws.ts'
import { argumentsOf, without } from './Lists.ts'
import { simplified } from './Simplify.ts'
import {
  childIn,
  inPlaceOf,
  mentions,
  type SyntaxNode,
  replacedIn,
  token,
  truth,
  withChildren,
} from './Tree.ts'

export interface Folded extends Definition {
  /** It is put where its name was. */
  readonly isShort: boolean
}

interface Scope {
  readonly specification: Specification
  readonly facts: Facts
  readonly done: Map<string, Folded>
  /** Parameters and names of LET that are known here. */
  readonly names: ReadonlyMap<string, SyntaxNode>
}

/** Definitions, and names of LET, that folding has brought down to so many tokens need no name. */
const SHORT = 9
const SHORT_IN_LET = 4

const lengthOf = ({ words }: SyntaxNode): number => words.split(' ').length

/** The variable of `x` and of `x'`, or ''. */
const variableIn = (node: SyntaxNode | undefined): string =>
  /^(\w+)(?: ')?$/.exec(node?.words ?? '')?.[1] ?? ''

/** What is read of a record or of the state, `r.f` or `x[i]`, by the name that facts have it under. */
const readIn = (node: SyntaxNode, { variables }: Specification): string | undefined => {
  if (node.type === 'record_value') return `.${node.children.at(-1)?.words ?? ''}`
  const name = node.type === 'function_evaluation' ? variableIn(node.children[0]) : ''
  return variables.has(name) ? name : undefined
}

const foldChildren = (node: SyntaxNode, scope: Scope): SyntaxNode =>
  withChildren(
    node,
    node.children.map((child) => fold(child, scope)),
  )

const define = (name: string, scope: Scope): Folded | undefined => {
  const { specification, facts, done } = scope
  const definition = specification.definitions.get(name)
  if (done.has(name) || definition === undefined) return done.get(name)
  const { parameters, body: before } = definition
  const known = parameters.flatMap((one) => {
    const value = constantOf(facts, `${name} ${one}`)
    return value === undefined ? [] : [[one, value] as const]
  })
  const body = fold(before, { ...scope, names: new Map(known) })
  // A union would need parentheses; and who calls one with a value of its own says something.
  const isWhole =
    body.type === 'record_literal' ||
    body.children[1]?.type === 'cup' ||
    /^\w+ \( \w+ , \w+ \[/.test(body.words)
  const most = isWhole ? 0 : body.type === 'tuple_literal' ? 3 : SHORT
  const folded = {
    body,
    parameters: parameters.filter((one) => mentions(body, one) || !mentions(before, one)),
    isShort: body.words !== before.words && lengthOf(body) <= most,
  }
  done.set(name, folded)
  return folded
}

const foldName = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { given, definitions } = scope.specification
  const known = scope.names.get(node.words)
  const constant = given.get(node.words)
  if (known !== undefined) return inPlaceOf(node, known)
  if (constant !== undefined) return token(node, constant)
  const hasParameters = definitions.get(node.words)?.parameters.length !== 0
  const folded = hasParameters ? undefined : define(node.words, scope)
  return folded?.isShort === true ? inPlaceOf(node, folded.body) : node
}

const foldCall = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { specification, facts } = scope
  const operator = childIn(node, 'name')
  const call = withChildren(
    node,
    node.children.map((child) => (child === operator ? child : fold(child, scope))),
  )
  const [, ...values] = argumentsOf(call.children)
  const definition = specification.definitions.get(operator.words)
  const parameters = definition?.parameters ?? []
  const bound = parameters.flatMap((one, k) => {
    const value = values[k]
    return value === undefined ? [] : [[one, value] as const]
  })
  for (const [one, value] of bound)
    learnValue(specification, facts, `${operator.words} ${one}`, value)
  const folded = define(operator.words, scope)
  if (definition !== undefined && folded?.isShort === true)
    return inPlaceOf(node, fold(definition.body, { ...scope, names: new Map(bound) }))
  // No element of a sequence is what nothing is.
  const isNothing = values.some(({ words }) => define(words, scope)?.body.words === 'FALSE')
  if (operator.words === 'SelectLastInSeq' && isNothing) return token(node, '0')
  return simplified(
    without(call, (_, k) => folded?.parameters.includes(parameters[k] ?? '') === false),
  )
}

const foldLet = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const names = new Map(scope.names)
  const inside = { ...scope, names }
  const units = node.children.filter(({ field }) => field === 'definitions')
  const kept = units.flatMap((unit) => {
    const before = childIn(unit, 'definition')
    const body = fold(before, inside)
    const isShort = body.words !== before.words && lengthOf(body) <= SHORT_IN_LET
    if (!isShort || unit.children.some(({ field }) => field === 'parameter'))
      return [replacedIn(unit, before, body)]
    names.set(childIn(unit, 'name').words, body)
    return []
  })
  const expression = fold(childIn(node, 'expression'), inside)
  // Each may be used by those behind it.
  const used = kept.reduceRight<readonly SyntaxNode[]>((behind, unit) => {
    const { words } = childIn(unit, 'name')
    return [...behind, expression].some((one) => mentions(one, words)) ? [unit, ...behind] : behind
  }, [])
  const [first, ...others] = used
  if (first === undefined) return inPlaceOf(node, expression)
  if (others.length === 0 && childIn(first, 'name').words === expression.words)
    return inPlaceOf(node, childIn(first, 'definition'))
  const children = node.children.flatMap((child) => {
    if (child === units[0]) return [inPlaceOf(child, first), ...others]
    if (child.field === 'expression') return [expression]
    return child.field === 'definitions' ? [] : [child]
  })
  return withChildren(node, children)
}

const foldIf = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { words } = fold(childIn(node, 'if'), scope)
  if (words === 'TRUE') return inPlaceOf(node, fold(childIn(node, 'then'), scope))
  if (words === 'FALSE') return inPlaceOf(node, fold(childIn(node, 'else'), scope))
  return simplified(foldChildren(node, scope))
}

/** In the order in which they are evaluated: behind a conjunct that is false nothing is reached. */
const foldJunction = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const end = node.type === 'conj_list' ? 'FALSE' : 'TRUE'
  const items: SyntaxNode[] = []
  for (const item of node.children) {
    const folded = foldChildren(item, scope)
    const expression = folded.children.at(-1)
    if (expression?.words === end) return inPlaceOf(node, expression)
    items.push(folded)
  }
  return simplified(withChildren(node, items))
}

/** A variable that never changes needs no assignment; nor does one that stays as it is. */
const foldAssignment = (
  node: SyntaxNode,
  name: string,
  value: SyntaxNode,
  scope: Scope,
): SyntaxNode | undefined => {
  const { specification, facts } = scope
  learnAssigned(specification, facts, name, value)
  if (constantOf(facts, name) !== undefined) return truth(node, true)
  if (value.words !== name) return undefined
  const children = [token(node, 'UNCHANGED'), { ...value, spaces: 1 }]
  return { ...withChildren(node, children), type: 'bound_prefix_op' }
}

/** What is asked of a variable or a field, by what it can be. */
const foldQuestion = (node: SyntaxNode, name: string, scope: Scope): SyntaxNode | undefined => {
  const { facts } = scope
  const [left, symbol, right] = node.children
  if (left === undefined || symbol === undefined || right === undefined) return undefined
  const cannotBe = (one: SyntaxNode | undefined): boolean =>
    one !== undefined && isLiteral(one.words) && !canBe(facts, name, one.words)
  // What never changes was held to its type where it does.
  if (/^(in|subseteq)$/.test(symbol.type) && constantOf(facts, name) !== undefined)
    return truth(node, true)
  if (/^n?eq$/.test(symbol.type) && cannotBe(right)) return truth(node, symbol.type === 'neq')
  if (right.type !== 'finite_set_literal') return undefined
  return replacedIn(
    node,
    right,
    without(right, ([one]) => cannotBe(one)),
  )
}

const foldInfix = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { specification, facts } = scope
  const [left, symbol, right] = node.children
  if (left === undefined || symbol === undefined || right === undefined) return node
  const first = fold(left, scope)
  const ends = new Map([
    ['land', 'FALSE'],
    ['lor', 'TRUE'],
    ['implies', 'FALSE'],
  ]).get(symbol.type)
  if (first.words === ends) return truth(node, symbol.type !== 'land')
  const second = fold(right, scope)
  const folded = withChildren(node, [first, symbol, second])
  const name = variableIn(left)
  const read = readIn(left, specification)
  const field = /^"(\w+)" \\in DOMAIN/.exec(folded.words)?.[1]
  if (field !== undefined && !facts.has(`DOMAIN ${field}`)) return truth(node, false)
  const isAssignment = symbol.type === 'eq' && specification.variables.has(name)
  const known = isAssignment
    ? foldAssignment(node, name, second, scope)
    : read === undefined
      ? undefined
      : foldQuestion(folded, read, scope)
  return simplified(known ?? folded)
}

/** Of a record, or a set of records, what is always the same is left out. */
const foldRecord = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { specification, facts } = scope
  const folded = foldChildren(node, scope)
  const dependsOnState = !isFixed(specification, folded)
  const fields = folded.children.filter(({ type }) => type === 'identifier')
  for (const field of node.type === 'record_literal' ? fields : []) {
    const value = folded.children[folded.children.indexOf(field) + 2] ?? field
    learnValue(specification, facts, `.${field.words}`, value)
    if (dependsOnState) learn(facts, `DOMAIN ${field.words}`, null)
  }
  // Where a field is TRUE, what counts is that it is there.
  const isConstant = (name = '', value = ''): boolean =>
    !/^(\{ )?TRUE/.test(value) && constantOf(facts, `.${name}`) !== undefined
  const kept = without(folded, ([name, , value]) => isConstant(name?.words, value?.words))
  return kept.children.length > 2 ? kept : folded
}

/** Variables that never change are left out of a list of variables. */
const foldTuple = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { specification, facts } = scope
  const isConstant = ({ words }: SyntaxNode): boolean =>
    specification.variables.has(words) && constantOf(facts, words) !== undefined
  return simplified(without(foldChildren(node, scope), (item) => item.some(isConstant)))
}

/** A field of a record that has a name: `NoSnapshot.configuration`. */
const fieldOf = ({ type, children }: SyntaxNode, scope: Scope): SyntaxNode | undefined => {
  const record = type === 'record_value' ? define(children[0]?.words ?? '', scope)?.body : undefined
  const at = record?.children.findIndex(({ words }) => words === children.at(-1)?.words) ?? -1
  return record?.type === 'record_literal' && at > 0 ? record.children[at + 2] : undefined
}

const foldOthers = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const field = node.children.at(-1)
  if (node.type === 'except_update_record_field') {
    learn(scope.facts, `.${field?.words ?? ''}`, null)
    return node
  }
  const isField = (child: SyntaxNode): boolean => node.type === 'record_value' && child === field
  const children = node.children.map((child) => (isField(child) ? child : fold(child, scope)))
  const folded = withChildren(node, children)
  if (folded.words.startsWith('UNCHANGED') && constantOf(scope.facts, field?.words) !== undefined)
    return truth(node, true)
  const constant =
    constantOf(scope.facts, readIn(folded, scope.specification)) ?? fieldOf(folded, scope)
  return constant === undefined ? simplified(folded) : inPlaceOf(node, constant)
}

const kinds: Readonly<Record<string, (node: SyntaxNode, scope: Scope) => SyntaxNode>> = {
  identifier_ref: foldName,
  bound_op: foldCall,
  let_in: foldLet,
  if_then_else: foldIf,
  conj_list: foldJunction,
  disj_list: foldJunction,
  bound_infix_op: foldInfix,
  record_literal: foldRecord,
  set_of_records: foldRecord,
  tuple_literal: foldTuple,
}

const fold = (node: SyntaxNode, scope: Scope): SyntaxNode =>
  node.children.length === 0 && node.type !== 'identifier_ref'
    ? node
    : (kinds[node.type] ?? foldOthers)(node, scope)

/**
 * Folds with what is known of all states that can be reached: what the first one is, and what follows
 * from that, until nothing new can happen.
 *
 * @param initial the definition of the first state
 * @param others all that may be asked for later: the next-state relation, properties
 */
export const foldAll = (
  specification: Specification,
  initial: string,
  others: readonly string[],
) => {
  const facts: Facts = new Map()
  const inRound = (names: readonly string[]): ((name: string) => Folded | undefined) => {
    const scope = {
      specification,
      facts,
      done: new Map<string, Folded>(),
      names: new Map<string, SyntaxNode>(),
    }
    names.forEach((name) => define(name, scope))
    return (name) => define(name, scope)
  }
  inRound([initial])
  for (;;) {
    const before = sizeOf(facts)
    const defined = inRound([initial, ...others])
    if (sizeOf(facts) === before) return { define: defined, facts }
  }
}
