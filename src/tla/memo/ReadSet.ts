/**
 * Static analysis of the variables that an expression reads and the names that it captures from its
 * enclosing scope. A memoized result is keyed by both.
 */
import type { CodePlace } from '../compile/Context.ts'
import { lookup } from '../compile/Scope.ts'
import { nondeterministic } from '../compile/Standard.ts'
import { boundIn, childrenOf, isExpr, reaches } from '../compile/Walk.ts'
import type { Argument, Binder, OperatorDefinition, Expr } from '../names/Ir.ts'

/** The bound names and parameterless LET definitions that an expression takes from its scope. */
export interface Captures {
  readonly binders: readonly Binder[]
  readonly definitions: readonly OperatorDefinition[]
}

export interface ReadSet {
  /** The indexes of the variables that are read in the current state. */
  readonly variables: ReadonlySet<number>
  /** The indexes of the variables that are read in the next state. */
  readonly primed: ReadonlySet<number>
  readonly captures: Captures
}

interface Search {
  readonly place: CodePlace
  readonly variables: Set<number>
  readonly primed: Set<number>
  readonly binders: Set<Binder>
  readonly definitions: Set<OperatorDefinition>
  readonly bound: Set<Binder>
  readonly visited: Set<OperatorDefinition>
  readonly visitedPrimed: Set<OperatorDefinition>
  /** Subexpressions to skip, because they have been hoisted. */
  readonly without: ReadonlySet<Expr>
  /** True while the traversal is inside a primed expression. */
  isPrimed: boolean
  /** True if the traversal found a construct whose reads cannot be determined. */
  opaque: boolean
}

const opaqueKinds = new Set<Expr['kind']>(['Unchanged', 'BoxAction', 'AngleAction', 'Enabled'])

const visitDefinition = (definition: OperatorDefinition, search: Search): void => {
  // In a recursive call, the definition's parameters are also bound in the enclosing scope.
  if (definition.params.some((param) => lookup(search.place.scope, param) !== undefined)) {
    search.opaque = true
  }
  const ref = lookup(search.place.scope, definition)
  if (ref?.kind === 'lazy' || ref?.kind === 'value') {
    search.definitions.add(definition)
    return
  }
  if (ref !== undefined) search.opaque = true
  const visited = search.isPrimed ? search.visitedPrimed : search.visited
  if (visited.has(definition)) return
  visited.add(definition)
  for (const param of definition.params) search.bound.add(param)
  explore(definition.body, search)
}

const useVariable = (index: number, search: Search): void => {
  if (search.isPrimed) search.primed.add(index)
  else search.variables.add(index)
}

const useBinder = (binder: Binder, search: Search): void => {
  if (search.bound.has(binder)) return
  const ref = lookup(search.place.scope, binder)
  if (ref?.kind === 'inline' && ref.expr.kind === 'Variable') {
    useVariable(ref.expr.index, search)
    search.binders.add(binder)
  } else if (ref?.kind === 'value' || ref?.kind === 'parameter' || ref?.kind === 'lazy') {
    search.binders.add(binder)
  } else if (ref?.kind !== 'constant') search.opaque = true
  else search.binders.add(binder)
}

const exploreArguments = (args: readonly Argument[], search: Search): void => {
  for (const arg of args) {
    if (isExpr(arg)) continue
    if (arg.kind === 'DefinitionRef') visitDefinition(arg.definition, search)
    if (arg.kind === 'BinderRef' && !search.bound.has(arg.binder)) search.opaque = true
  }
}

const explore = (expr: Expr, search: Search): void => {
  if (search.without.has(expr)) return
  if (opaqueKinds.has(expr.kind)) search.opaque = true
  if (expr.kind === 'Builtin' && nondeterministic.has(expr.operator)) search.opaque = true
  if (expr.kind === 'Variable') useVariable(expr.index, search)
  // Mark the names that this node binds up front. Binders are unique, so none can shadow another.
  for (const binder of boundIn(expr)) search.bound.add(binder)
  if (expr.kind === 'Local') useBinder(expr.binder, search)
  if (expr.kind === 'ApplyLocal' && !search.bound.has(expr.binder)) search.opaque = true
  if (expr.kind === 'Apply' || expr.kind === 'ApplyLocal' || expr.kind === 'Builtin') {
    exploreArguments(expr.args, search)
  }
  if (expr.kind === 'Apply') {
    // If the definition primes a parameter, its argument is read in the next state without a prime
    // at the call site. Treat the reads as unknown.
    if (search.place.context.strictness.primesParameter(expr.definition)) search.opaque = true
    visitDefinition(expr.definition, search)
  }
  if (expr.kind === 'Let') for (const d of expr.definitions) search.visited.add(d)
  const { isPrimed } = search
  search.isPrimed ||= expr.kind === 'Prime'
  for (const child of childrenOf(expr)) explore(child, search)
  search.isPrimed = isPrimed
}

/**
 * Returns the variables and captured names that `expr` reads, ignoring the subexpressions in
 * `without`. Returns undefined if they cannot be determined.
 */
export const readSetOf = (
  expr: Expr,
  place: CodePlace,
  without: ReadonlySet<Expr> = new Set(),
): ReadSet | undefined => {
  const search: Search = {
    place,
    variables: new Set(),
    primed: new Set(),
    isPrimed: place.scope.state === place.scope.next,
    binders: new Set(),
    definitions: new Set(),
    bound: new Set(),
    visited: new Set(),
    visitedPrimed: new Set(),
    without,
    opaque: false,
  }
  explore(expr, search)
  if (search.opaque) return undefined
  return {
    variables: search.variables,
    primed: search.primed,
    captures: { binders: [...search.binders], definitions: [...search.definitions] },
  }
}

const lazyOperators = new Set([
  'SUBSET',
  'Seq',
  '..',
  'Nat',
  'Int',
  'STRING',
  'SeqOf',
  'BoundedSeq',
  'TupleOf',
])
const setOperators = new Set(['\\cup', '\\cap', '\\', 'UNION'])
const lazyKinds = new Set<Expr['kind']>(['FunctionSet', 'RecordSet', 'Product'])

const infiniteOperators = new Set(['Nat', 'Int', 'STRING', 'Seq'])

const isInfinite = (expr: Expr): boolean =>
  reaches(expr, (node) => node.kind === 'Builtin' && infiniteOperators.has(node.operator))

/** Returns true if `domain` may be large enough that a filter over it is evaluated lazily. */
const isLarge = (domain: Expr): boolean =>
  !(domain.kind === 'Builtin' && domain.operator === '..') &&
  (mayBeLazy(domain) || isInfinite(domain))

/**
 * Returns true if `expr` may yield a lazy set or function, which memoizing would have to enumerate.
 */
export const mayBeLazy = (expr: Expr): boolean => {
  if (lazyKinds.has(expr.kind)) return true
  switch (expr.kind) {
    case 'Builtin':
      if (lazyOperators.has(expr.operator)) return true
      return setOperators.has(expr.operator) && expr.args.filter(isExpr).some(mayBeLazy)
    case 'SetFilter':
      return isLarge(expr.bound.domain)
    case 'Function':
      return expr.bounds.some(({ domain }) =>
        expr.self === undefined ? isInfinite(domain) : isLarge(domain),
      )
    case 'If':
      return mayBeLazy(expr.then) || mayBeLazy(expr.otherwise)
    case 'Case':
      return (
        expr.arms.some((arm) => mayBeLazy(arm.value)) ||
        (expr.otherwise !== undefined && mayBeLazy(expr.otherwise))
      )
    case 'Mapped':
    case 'Let':
      return mayBeLazy(expr.body)
    case 'Apply':
      return !expr.definition.recursive && mayBeLazy(expr.definition.body)
    default:
      return false
  }
}
