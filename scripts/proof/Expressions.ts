/**
 * Translates a resolved TLA+ expression to a Lean term, node for node, and rejects every construct
 * that it does not know. `spec/proof/Tla.lean` defines the operators. This file is trusted.
 */
import { match, P } from 'ts-pattern'
import type { Expr } from '../../src/tla/Embedding.ts'
import { bind, declare, fieldName, type LeanScope, reject } from './Scope.ts'
import { type LeanTypes, RECORDS, SORTS } from './Signatures.ts'

type Node<Kind extends Expr['kind']> = Expr & { readonly kind: Kind }
type Bound = Node<'SetFilter'>['bound']
type Argument = Node<'Builtin'>['args'][number]
type Clause = Node<'Except'>['clauses'][number]

/** No operator here or in `PREFIX` may yield a negative number, because a number is a `Nat`. */
const INFIX: Readonly<Record<string, string>> = {
  '=': '=',
  '#': '≠',
  '<': '<',
  '>': '>',
  '<=': '≤',
  '>=': '≥',
  '+': '+',
  '*': '*',
  '=>': '→',
  '\\in': '∈',
  '\\notin': '∉',
  '\\subseteq': '⊆',
  '\\cup': '∪',
  '\\cap': '∩',
  '\\': '\\',
  '\\o': '++',
}

const PREFIX: Readonly<Record<string, string>> = {
  '~': '¬',
  '..': 'range',
  ':>': 'Map.single',
  '@@': 'Map.merge',
  SUBSET: 'subsets',
  DOMAIN: 'domain',
  Cardinality: 'cardinality',
  Nat: 'univ (α := Nat)',
  Len: 'List.length',
  SubSeq: 'subSeq',
  Append: 'append',
  Head: 'head',
  Tail: 'tail',
  SelectLastInSeq: 'selectLast',
}

const call = (...parts: readonly string[]): string => `(${parts.join(' ')})`

/** Returns the scope under a prime. Substituting a LET argument can lead to a second prime. */
const primed = (scope: LeanScope, node: Pick<Expr, 'span'>): LeanScope =>
  scope.state === 's' ? { ...scope, state: "s'" } : reject('a double prime', node)

/** Translates an argument. An operator argument must be a constant-level, top-level definition. */
const argument = (node: Argument, scope: LeanScope): string => {
  if ('level' in node) return expression(node, scope)
  if (node.kind !== 'DefinitionRef' || node.definition.level > 0 || scope.lets.has(node.definition))
    return reject('this operator argument', node)
  scope.define(node.definition)
  return node.definition.name
}

const isDifference = (node: Argument): node is Node<'Builtin'> & { operator: '-' } =>
  node.kind === 'Builtin' && node.operator === '-' && node.args.length === 2

/**
 * Translates an argument for which a negative number has the same effect as 0. Only such an argument
 * may be a difference, because Lean's `-` stops at 0. Unspecified values that differ only in such an
 * argument, such as `s[-1]` and `s[0]`, are therefore equal in Lean.
 */
const truncated = (node: Argument, scope: LeanScope): string =>
  isDifference(node)
    ? call(node.args.map((arg) => argument(arg, scope)).join(' - '))
    : argument(node, scope)

/** Returns true for `Max(0, e)`, provided that `Max` has its usual definition. */
const isMaxWithZero = ({ definition, args: [first] }: Node<'Apply'>, scope: LeanScope): boolean => {
  const { name, params, body } = definition
  if (name !== 'Max' || first?.kind !== 'Number' || first.value !== 0) return false
  const inner = params.reduce((outer, param, k) => bind(outer, param, () => `#${k}`), scope)
  return expression(body, inner) === '(if (#0 > #1) then #0 else #1)'
}

/** Translates an expression that must not be Nil, such as the index in `f[transferTarget[i]]`. */
const nonNil = (node: Expr, scope: LeanScope): string => {
  const { specification, signature } = scope
  const variable =
    node.kind === 'FunctionApply' && node.fn.kind === 'Variable' ? node.fn : undefined
  const type = variable && signature.variables[specification.variables[variable.index]?.name ?? '']
  const term = expression(node, scope)
  return type?.startsWith('Node → Option ') ? call('present', term) : term
}

/** Translates a construct that binds variables, as in `forAll S fun x => body`. */
const binding = (
  operator: string,
  bounds: readonly Bound[],
  body: Expr,
  scope: LeanScope,
): string => {
  const [bound, ...others] = bounds
  if (bound === undefined) return expression(body, scope)
  const [variable, ...binders] = bound.binders
  if (variable === undefined) return binding(operator, others, body, scope)
  if (bound.tuple) return reject('a tuple of bound variables', bound.domain)
  const isQuantifier = operator === 'forAll' || operator === 'forSome'
  if (!isQuantifier && binders.length + others.length > 0)
    return reject('more than one bound variable', bound.domain)
  const [name, inner] = declare(scope, variable)
  const rest = binding(operator, [{ ...bound, binders }, ...others], body, inner)
  return call(operator, expression(bound.domain, scope), 'fun', name, '=>', rest)
}

const functionOf = ({ self, bounds, body }: Node<'Function'>, scope: LeanScope): string => {
  if (self === undefined) return binding('function', bounds, body, scope)
  const [name, inner] = declare(scope, self)
  return call('recursive fun', name, '=>', binding('function', bounds, body, inner))
}

const record = (node: Node<'Record'>, scope: LeanScope): string => {
  const given = node.fields.map(([name]) => name)
  const fits = ([, fields]: readonly [string, LeanTypes]): boolean =>
    given.every((name) => name in fields || `${name}?` in fields) &&
    Object.keys(fields).every((name) => name.endsWith('?') || given.includes(name))
  const [type, fields] =
    Object.entries(RECORDS).find(fits) ?? reject('a record that has no signature', node)
  const assignments = node.fields.map(([name, value]) => {
    if (!(name in fields)) return `${name}? := some ${expression(value, scope)}`
    return `${fieldName(name)} := ${(fields[name] === 'Node' ? nonNil : expression)(value, scope)}`
  })
  return `({ ${assignments.join(', ')} } : ${type})`
}

const except = (base: string, path: Clause['path'], clause: Clause, scope: LeanScope): string => {
  const [step, ...rest] = path
  if (step === undefined) {
    const old = ({ state }: LeanScope) => (state === scope.state ? base : reject("@'", clause))
    return expression(clause.value, bind(scope, clause.at, old))
  }
  if ('field' in step) {
    const field = fieldName(step.field)
    return `{ ${base} with ${field} := ${except(`${base}.${field}`, rest, clause, scope)} }`
  }
  const index = nonNil(step.index, scope)
  // This makes Lean find the function's type first, and convert the new value to fit it.
  const value = call('by exact id', except(call('app', base, index), rest, clause, scope))
  return call('except', base, index, value)
}

/** Returns the variables of an UNCHANGED operand. */
export const variablesIn = (node: Expr): readonly Node<'Variable'>[] => {
  if (node.kind === 'Variable') return [node]
  if (node.kind === 'Tuple') return node.items.flatMap(variablesIn)
  if (node.kind === 'Apply' && node.args.length === 0) return variablesIn(node.definition.body)
  return reject('UNCHANGED of anything but variables', node)
}

const unchanged = (node: Expr, scope: LeanScope): string =>
  call(
    variablesIn(node)
      .map((each) => `${expression(each, primed(scope, node))} = ${expression(each, scope)}`)
      .join(' ∧ '),
  )

const application = (node: Node<'Apply'>, scope: LeanScope): string => {
  const { definition, args } = node
  const { name, params, level } = definition
  if (definition.recursive) return reject('a recursive operator', node)
  const argumentAt = (k: number) => args[k] ?? reject('a missing argument', node)
  // A LET definition is expanded. As in TLA+, its arguments are substituted, not evaluated.
  if (scope.lets.has(definition)) {
    const substitute = (inner: LeanScope, param: (typeof params)[number], k: number) =>
      bind(inner, param, ({ state, taken }) => argument(argumentAt(k), { ...scope, state, taken }))
    return expression(definition.body, params.reduce(substitute, scope))
  }
  if (isMaxWithZero(node, scope)) return truncated(argumentAt(1), scope)
  if (scope.signature.abstracted.includes(name))
    return level === 0 && args.length === 0 ? name : reject(`a non-constant ${name}`, node)
  if (level === 3) return reject('a temporal operator inside a formula', node)
  // Lean evaluates arguments, which is the same as substitution unless the operator primes them.
  const primedParams = scope.define(definition)
  for (const [k, param] of params.entries()) {
    if (!primedParams.has(param)) continue
    const arg = argumentAt(k)
    // The argument's level does not tell, because it ignores what a LET parameter stands for.
    // Translating the argument under a prime also passes the restriction on to our own callers.
    const isAction = 'level' in arg && arg.level > 1
    if (isAction || argument(arg, scope) !== argument(arg, primed(scope, arg)))
      reject('a state-dependent argument that gets primed', arg)
  }
  const states = level === 0 ? [] : [scope.state]
  if (level === 2) states.push(primed(scope, node).state)
  return call(name, ...states, ...args.map((arg) => argument(arg, scope)))
}

const builtin = (node: Node<'Builtin'>, scope: LeanScope): string => {
  const { operator } = node
  if (operator === '-')
    return reject('a difference that could be negative', node, 'write Max(0, a - b)')
  // If a bound is 0 or less, the result is empty or unspecified, whatever that bound is.
  const args = node.args.map((arg) => (operator === 'SubSeq' ? truncated : argument)(arg, scope))
  const [left = '', right = ''] = args
  const last = node.args.at(-1)
  // Comparing with each element lets a server be compared with Nil.
  if (operator === '\\in' && last?.kind === 'SetEnum' && last.items.length > 0)
    return call(last.items.map((item) => `${left} = ${expression(item, scope)}`).join(' ∨ '))
  const [infix, prefix] = [INFIX[operator], PREFIX[operator]]
  if (infix !== undefined) return call(left, infix, right)
  return call(prefix ?? reject(`the operator ${operator}`, node), ...args)
}

const functionApplication = (node: Node<'FunctionApply'>, scope: LeanScope): string => {
  const [index, ...others] = node.args
  if (index === undefined || others.length > 0) return reject('f[a, b]', node)
  const fn = expression(node.fn, scope)
  // Lean would take a constructor for a sequence, even if its domain includes 0.
  if (isDifference(index) && fn.includes('(function '))
    return reject('a difference as the index of a function constructor', node)
  // A sequence has no element at 0 or below. Lean rejects any other kind of function here.
  if (isDifference(index)) return call('app', `(${fn} : List _)`, truncated(index, scope))
  return index.kind === 'Number' && (index.value === 1 || index.value === 2)
    ? call(`component${index.value}`, fn)
    : call('app', fn, nonNil(index, scope))
}

const constant = (node: Node<'Constant'>, { specification, signature }: LeanScope): string => {
  const name = specification.constants[node.index]?.name ?? ''
  if (name === 'Nil') return 'nil'
  if (name in SORTS) return `(univ : Set ${SORTS[name]})`
  return name in signature.constants ? name : reject(`the constant ${name}`, node)
}

/** Translates `<<a, b>>` as a sequence. */
export const sequence = ({ items }: Node<'Tuple'>, scope: LeanScope): string =>
  `[${items.map((item) => expression(item, scope)).join(', ')}]`

/** Translates a tuple. Only its type tells an empty function from an empty sequence. */
const tuple = (node: Node<'Tuple'>, scope: LeanScope): string => {
  if (node.items.length === 0) return 'emptyTuple'
  if (node.items.length !== 2) return sequence(node, scope)
  return call(node.items.map((item) => expression(item, scope)).join(', '))
}

const enumeration = ({ items }: Node<'SetEnum'>, scope: LeanScope): string =>
  items.length === 0
    ? '∅'
    : call("setOf fun x' =>", items.map((item) => `x' = ${expression(item, scope)}`).join(' ∨ '))

/** Returns the Lean term for a constant, state or action expression. Throws a `TlaError`. */
export const expression = (node: Expr, scope: LeanScope): string => {
  const of = (child: Expr): string => expression(child, scope)
  return match(node)
    .with({ kind: 'Number' }, ({ value }) => `(${value} : Nat)`)
    .with({ kind: 'String', value: P.string.regex(/^[\w ]*$/) }, ({ value }) => `"${value}"`)
    .with({ kind: 'Boolean' }, ({ value }) => (value ? 'True' : 'False'))
    .with({ kind: 'Constant' }, (e) => constant(e, scope))
    .with(
      { kind: 'Variable' },
      ({ index }) => `${scope.state}.${scope.specification.variables[index]?.name}`,
    )
    .with({ kind: 'Local' }, (e) => scope.bindings.get(e.binder)?.(scope) ?? reject('a name', e))
    .with({ kind: 'Let' }, ({ definitions, body }) =>
      expression(body, { ...scope, lets: new Set([...scope.lets, ...definitions]) }),
    )
    .with({ kind: 'Apply' }, (e) => application(e, scope))
    .with({ kind: 'Builtin' }, (e) => builtin(e, scope))
    .with({ kind: 'FunctionApply' }, (e) => functionApplication(e, scope))
    .with({ kind: 'Function' }, (e) => functionOf(e, scope))
    .with({ kind: 'Field' }, (e) => `${of(e.record)}.${fieldName(e.field)}`)
    .with({ kind: 'Record' }, (e) => record(e, scope))
    .with({ kind: 'Except' }, ({ base, clauses }) =>
      clauses.reduce((term, clause) => except(term, clause.path, clause, scope), of(base)),
    )
    .with({ kind: 'Tuple' }, (e) => tuple(e, scope))
    .with({ kind: 'SetEnum' }, (e) => enumeration(e, scope))
    .with({ kind: 'SetFilter' }, (e) => binding('filter', [e.bound], e.body, scope))
    .with({ kind: 'SetMap' }, (e) => binding('image', e.bounds, e.body, scope))
    .with({ kind: 'Choose' }, (e) => binding('choose', [e.bound], e.body, scope))
    .with({ kind: 'Forall' }, (e) => binding('forAll', e.bounds, e.body, scope))
    .with({ kind: 'Exists' }, (e) => binding('forSome', e.bounds, e.body, scope))
    .with({ kind: 'If' }, (e) =>
      call('if', of(e.test), 'then', of(e.then), 'else', of(e.otherwise)),
    )
    .with({ kind: 'And' }, ({ items }) => call(items.map(of).join(' ∧\n    ')))
    .with({ kind: 'Or' }, ({ items }) => call(items.map(of).join(' ∨\n    ')))
    .with({ kind: 'Prime' }, (e) => expression(e.body, primed(scope, e)))
    .with({ kind: 'Unchanged' }, ({ body }) => unchanged(body, scope))
    .with({ kind: 'BoxAction' }, (e) => call(of(e.action), '∨', unchanged(e.subscript, scope)))
    .with(P._, (e) => reject(`an expression of kind ${e.kind}`, e))
    .exhaustive()
}

/** Returns the Lean term for a conjunction of state predicates and formulas `[][A]_v`. */
export const temporalFormula = (node: Expr, scope: LeanScope): string => {
  if (node.level <= 1) return call('initially run fun s =>', expression(node, scope))
  if (node.kind === 'And')
    return call(node.items.map((item) => temporalFormula(item, scope)).join(' ∧ '))
  if (node.kind === 'Always' && node.body.kind === 'BoxAction')
    return call("always run fun s s' =>", expression(node.body, scope))
  return reject('this temporal formula', node)
}
