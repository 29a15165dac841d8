/**
 * Constant folding for TLA+ definitions. Replaces each expression that has a known value with that
 * value, and skips unreachable code so that its assignments are not recorded.
 */
import {
  canBe,
  constantOf,
  type Definition,
  type Facts,
  isStateIndependent,
  addFact,
  recordAssignment,
  recordValue,
  sizeOf,
  type FoldInput,
} from './Facts.ts'
import { isLiteral } from './Identities.ts'
import { argumentsOf, removeItems } from './Lists.ts'
import { simplify } from './Simplify.ts'
import {
  childIn,
  inPlaceOf,
  mentions,
  type SyntaxNode,
  replacedIn,
  token,
  booleanToken,
  withChildren,
} from './Tree.ts'

export interface FoldedDefinition extends Definition {
  /** True if the definition is inlined wherever it is used. */
  readonly isInlined: boolean
}

interface Scope {
  readonly specification: FoldInput
  readonly facts: Facts
  readonly done: Map<string, FoldedDefinition>
  /** The parameters and LET names whose values are known in this scope. */
  readonly names: ReadonlyMap<string, SyntaxNode>
}

/** The maximum number of tokens in a folded operator, or LET definition, that is inlined. */
const MAX_INLINE_TOKENS = 9
const MAX_INLINE_LET_TOKENS = 4

const lengthOf = ({ tokens }: SyntaxNode): number => tokens.split(' ').length

/** Returns `x` for the expression `x` or `x'`, and '' for any other expression. */
const variableIn = (node: SyntaxNode | undefined): string =>
  /^(\w+)(?: ')?$/.exec(node?.tokens ?? '')?.[1] ?? ''

/** Returns the key in `Facts` for a read of the form `r.f` or `x[i]`, or else undefined. */
const readIn = (node: SyntaxNode, { variables }: FoldInput): string | undefined => {
  if (node.type === 'record_value') return `.${node.children.at(-1)?.tokens ?? ''}`
  const name = node.type === 'function_evaluation' ? variableIn(node.children[0]) : ''
  return variables.has(name) ? name : undefined
}

const foldChildren = (node: SyntaxNode, scope: Scope): SyntaxNode =>
  withChildren(
    node,
    node.children.map((child) => fold(child, scope)),
  )

const define = (name: string, scope: Scope): FoldedDefinition | undefined => {
  const { specification, facts, done } = scope
  const definition = specification.definitions.get(name)
  if (done.has(name) || definition === undefined) return done.get(name)
  const { parameters, body: before } = definition
  const known = parameters.flatMap((one) => {
    const value = constantOf(facts, `${name} ${one}`)
    return value === undefined ? [] : [[one, value] as const]
  })
  const body = fold(before, { ...scope, names: new Map(known) })
  // Never inline a record or a union, which would need parentheses. Also keep a definition whose
  // body is a call like `F(i, x[i])`, because its name is clearer than the call.
  const neverInline =
    body.type === 'record_literal' ||
    body.children[1]?.type === 'cup' ||
    /^\w+ \( \w+ , \w+ \[/.test(body.tokens)
  const maxTokens = neverInline ? 0 : body.type === 'tuple_literal' ? 3 : MAX_INLINE_TOKENS
  // Without snapshots, a slice of the log is SubSeq under another name.
  const isAlias = /^SubSeq \( log \[ i \] , \w+ , \w+ \)$/.test(body.tokens)
  const folded = {
    body,
    parameters: parameters.filter((one) => mentions(body, one) || !mentions(before, one)),
    isInlined: body.tokens !== before.tokens && (isAlias || lengthOf(body) <= maxTokens),
  }
  done.set(name, folded)
  return folded
}

const foldName = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { given, definitions } = scope.specification
  const known = scope.names.get(node.tokens)
  const constant = given.get(node.tokens)
  if (known !== undefined) return inPlaceOf(node, known)
  if (constant !== undefined) return token(node, constant)
  const hasParameters = definitions.get(node.tokens)?.parameters.length !== 0
  const folded = hasParameters ? undefined : define(node.tokens, scope)
  return folded?.isInlined === true ? inPlaceOf(node, folded.body) : node
}

const foldCall = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { specification, facts } = scope
  const operator = childIn(node, 'name')
  const call = withChildren(
    node,
    node.children.map((child) => (child === operator ? child : fold(child, scope))),
  )
  const [, ...values] = argumentsOf(call.children)
  const definition = specification.definitions.get(operator.tokens)
  const parameters = definition?.parameters ?? []
  const bound = parameters.flatMap((one, k) => {
    const value = values[k]
    return value === undefined ? [] : [[one, value] as const]
  })
  for (const [one, value] of bound)
    recordValue(specification, facts, `${operator.tokens} ${one}`, value)
  const folded = define(operator.tokens, scope)
  if (definition !== undefined && folded?.isInlined === true)
    return inPlaceOf(node, fold(definition.body, { ...scope, names: new Map(bound) }))
  // SelectLastInSeq returns 0 if its predicate is always FALSE.
  const isAlwaysFalse = values.some(({ tokens }) => define(tokens, scope)?.body.tokens === 'FALSE')
  if (operator.tokens === 'SelectLastInSeq' && isAlwaysFalse) return token(node, '0')
  return simplify(
    removeItems(call, (_, k) => folded?.parameters.includes(parameters[k] ?? '') === false),
  )
}

const foldLet = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const names = new Map(scope.names)
  const inside = { ...scope, names }
  const units = node.children.filter(({ field }) => field === 'definitions')
  const kept = units.flatMap((unit) => {
    const before = childIn(unit, 'definition')
    const body = fold(before, inside)
    const isInlined = body.tokens !== before.tokens && lengthOf(body) <= MAX_INLINE_LET_TOKENS
    if (!isInlined || unit.children.some(({ field }) => field === 'parameter'))
      return [replacedIn(unit, before, body)]
    names.set(childIn(unit, 'name').tokens, body)
    return []
  })
  const expression = fold(childIn(node, 'expression'), inside)
  // Drop unused LET definitions. Work backward, because later definitions may use earlier ones.
  const used = kept.reduceRight<readonly SyntaxNode[]>((later, unit) => {
    const { tokens } = childIn(unit, 'name')
    return [...later, expression].some((one) => mentions(one, tokens)) ? [unit, ...later] : later
  }, [])
  const [first, ...others] = used
  if (first === undefined) return inPlaceOf(node, expression)
  if (others.length === 0 && childIn(first, 'name').tokens === expression.tokens)
    return inPlaceOf(node, childIn(first, 'definition'))
  const children = node.children.flatMap((child) => {
    if (child === units[0]) return [inPlaceOf(child, first), ...others]
    if (child.field === 'expression') return [expression]
    return child.field === 'definitions' ? [] : [child]
  })
  return withChildren(node, children)
}

const foldIf = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { tokens } = fold(childIn(node, 'if'), scope)
  if (tokens === 'TRUE') return inPlaceOf(node, fold(childIn(node, 'then'), scope))
  if (tokens === 'FALSE') return inPlaceOf(node, fold(childIn(node, 'else'), scope))
  return simplify(foldChildren(node, scope))
}

/** Returns the variables that an expression lists, directly or through named tuples. */
const variablesOf = (tokens: string, scope: Scope): readonly string[] =>
  (tokens.match(/\w+/g) ?? []).flatMap((name) =>
    scope.specification.variables.has(name)
      ? [name]
      : variablesOf(define(name, scope)?.body.tokens ?? '', scope),
  )

/** Shortens a conjunct to `UNCHANGED serverVars` if its tuple lists exactly those variables. */
const shortenUnchanged = (item: SyntaxNode, scope: Scope): SyntaxNode => {
  const unchanged = item.children.at(-1)
  const tuple = unchanged?.children.at(-1)
  if (tuple === undefined || unchanged?.tokens.startsWith('UNCHANGED <<') !== true) return item
  const listed = (tokens: string): string => variablesOf(tokens, scope).toSorted().join()
  if (listed(tuple.tokens) !== listed('serverVars')) return item
  return replacedIn(item, unchanged, replacedIn(unchanged, tuple, token(tuple, 'serverVars')))
}

/**
 * Folds a conjunction or disjunction list in order, stopping at an item that decides the result.
 */
const foldJunction = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const end = node.type === 'conj_list' ? 'FALSE' : 'TRUE'
  const items: SyntaxNode[] = []
  for (const item of node.children) {
    const folded = foldChildren(item, scope)
    const expression = folded.children.at(-1)
    if (expression?.tokens === end) return inPlaceOf(node, expression)
    items.push(folded)
  }
  const list = simplify(withChildren(node, items))
  if (list.type !== 'conj_list') return list
  return withChildren(
    list,
    list.children.map((item) => shortenUnchanged(item, scope)),
  )
}

/**
 * Folds `x' = value` to TRUE if x is constant, and `x' = x` to UNCHANGED x. Returns undefined for
 * any other assignment.
 */
const foldAssignment = (
  node: SyntaxNode,
  name: string,
  value: SyntaxNode,
  scope: Scope,
): SyntaxNode | undefined => {
  const { specification, facts } = scope
  recordAssignment(specification, facts, name, value)
  if (constantOf(facts, name) !== undefined) return booleanToken(node, true)
  if (value.tokens !== name) return undefined
  const children = [token(node, 'UNCHANGED'), { ...value, spaces: 1 }]
  return { ...withChildren(node, children), type: 'bound_prefix_op' }
}

/** Folds an equality or membership test using the possible values of a variable or field. */
const foldComparison = (node: SyntaxNode, name: string, scope: Scope): SyntaxNode | undefined => {
  const { facts } = scope
  const [left, symbol, right] = node.children
  if (left === undefined || symbol === undefined || right === undefined) return undefined
  const cannotBe = (one: SyntaxNode | undefined): boolean =>
    one !== undefined && isLiteral(one.tokens) && !canBe(facts, name, one.tokens)
  // Assume that a constant satisfies its type invariant, which is checked in the full
  // specification.
  if (/^(in|subseteq)$/.test(symbol.type) && constantOf(facts, name) !== undefined)
    return booleanToken(node, true)
  if (/^n?eq$/.test(symbol.type) && cannotBe(right))
    return booleanToken(node, symbol.type === 'neq')
  if (right.type !== 'finite_set_literal') return undefined
  return replacedIn(
    node,
    right,
    removeItems(right, ([one]) => cannotBe(one)),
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
  if (first.tokens === ends) return booleanToken(node, symbol.type !== 'land')
  const second = fold(right, scope)
  const folded = withChildren(node, [first, symbol, second])
  const name = variableIn(left)
  const read = readIn(left, specification)
  const field = /^"(\w+)" \\in DOMAIN/.exec(folded.tokens)?.[1]
  if (field !== undefined && !facts.has(`DOMAIN ${field}`)) return booleanToken(node, false)
  const isAssignment = symbol.type === 'eq' && specification.variables.has(name)
  const known = isAssignment
    ? foldAssignment(node, name, second, scope)
    : read === undefined
      ? undefined
      : foldComparison(folded, read, scope)
  return simplify(known ?? folded)
}

/** Removes the constant fields from a record or a set of records. */
const foldRecord = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { specification, facts } = scope
  const folded = foldChildren(node, scope)
  const dependsOnState = !isStateIndependent(specification, folded)
  const fields = folded.children.filter(({ type }) => type === 'identifier')
  for (const field of node.type === 'record_literal' ? fields : []) {
    const value = folded.children[folded.children.indexOf(field) + 2] ?? field
    recordValue(specification, facts, `.${field.tokens}`, value)
    if (dependsOnState) addFact(facts, `DOMAIN ${field.tokens}`, null)
  }
  // Keep a field that is always TRUE, because its presence identifies the kind of record.
  const isConstant = (name = '', value = ''): boolean =>
    !/^(\{ )?TRUE/.test(value) && constantOf(facts, `.${name}`) !== undefined
  const kept = removeItems(folded, ([name, , value]) => isConstant(name?.tokens, value?.tokens))
  return kept.children.length > 2 ? kept : folded
}

/** Removes the constant variables from a tuple. */
const foldTuple = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const { specification, facts } = scope
  const isConstant = ({ tokens }: SyntaxNode): boolean =>
    specification.variables.has(tokens) && constantOf(facts, tokens) !== undefined
  return simplify(removeItems(foldChildren(node, scope), (item) => item.some(isConstant)))
}

/**
 * Returns a field's value in a named record, as in `NoSnapshot.configuration`, or else undefined.
 */
const fieldOf = ({ type, children }: SyntaxNode, scope: Scope): SyntaxNode | undefined => {
  const record =
    type === 'record_value' ? define(children[0]?.tokens ?? '', scope)?.body : undefined
  const at = record?.children.findIndex(({ tokens }) => tokens === children.at(-1)?.tokens) ?? -1
  return record?.type === 'record_literal' && at > 0 ? record.children[at + 2] : undefined
}

const foldOthers = (node: SyntaxNode, scope: Scope): SyntaxNode => {
  const field = node.children.at(-1)
  if (node.type === 'except_update_record_field') {
    addFact(scope.facts, `.${field?.tokens ?? ''}`, null)
    return node
  }
  const isField = (child: SyntaxNode): boolean => node.type === 'record_value' && child === field
  const children = node.children.map((child) => (isField(child) ? child : fold(child, scope)))
  const folded = withChildren(node, children)
  if (folded.tokens.startsWith('UNCHANGED') && constantOf(scope.facts, field?.tokens) !== undefined)
    return booleanToken(node, true)
  const constant =
    constantOf(scope.facts, readIn(folded, scope.specification)) ?? fieldOf(folded, scope)
  return constant === undefined ? simplify(folded) : inPlaceOf(node, constant)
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
 * Folds a specification using abstract interpretation. Starts with the values in the initial state,
 * and folds repeatedly until no new value is found. Returns the final facts, and a function that
 * looks up a folded definition.
 *
 * @param initial the name of the initial predicate
 * @param others the other definitions to keep, such as the next-state relation and the properties
 */
export const foldAll = (specification: FoldInput, initial: string, others: readonly string[]) => {
  const facts: Facts = new Map()
  const inRound = (names: readonly string[]): ((name: string) => FoldedDefinition | undefined) => {
    const scope = {
      specification,
      facts,
      done: new Map<string, FoldedDefinition>(),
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
