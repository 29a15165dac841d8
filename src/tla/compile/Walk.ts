/** Traversals of the expression tree, and the analysis of free and bound names. */
import type { Argument, Binder, OperatorDefinition, Expr } from '../names/Ir.ts'
import { memoize } from './memoize.ts'

export const isExpr = (arg: Argument): arg is Expr =>
  arg.kind !== 'Lambda' &&
  arg.kind !== 'DefinitionRef' &&
  arg.kind !== 'BuiltinRef' &&
  arg.kind !== 'BinderRef'

/** Returns the arguments that `expr` passes as operators. */
const operatorArguments = (expr: Expr): readonly Argument[] => {
  if (expr.kind !== 'Apply' && expr.kind !== 'ApplyLocal' && expr.kind !== 'Builtin') return []
  return expr.args.filter((arg) => !isExpr(arg))
}

/** Returns the definitions that `expr` itself applies or passes as operator arguments. */
const definitionsUsed = (expr: Expr): readonly OperatorDefinition[] => {
  const used = expr.kind === 'Apply' ? [expr.definition] : []
  for (const arg of operatorArguments(expr))
    if (arg.kind === 'DefinitionRef') used.push(arg.definition)
  return used
}

/** Returns the direct subexpressions of `expr`. A LET's definitions come before its body. */
export const childrenOf = (expr: Expr): readonly Expr[] => {
  switch (expr.kind) {
    case 'Number':
    case 'String':
    case 'Boolean':
    case 'Constant':
    case 'Variable':
    case 'Local':
    case 'Unsupported':
      return []
    case 'Apply':
    case 'ApplyLocal':
    case 'Builtin':
      return expr.args.map((arg) => (arg.kind === 'Lambda' ? arg.body : arg)).filter(isExpr)
    case 'FunctionApply':
      return [expr.fn, ...expr.args]
    case 'Field':
      return [expr.record]
    case 'Function':
    case 'SetMap':
    case 'Exists':
    case 'Forall':
      return [...expr.bounds.map(({ domain }) => domain), expr.body]
    case 'SetFilter':
    case 'Choose':
      return [expr.bound.domain, expr.body]
    case 'Except':
      return [
        expr.base,
        ...expr.clauses.flatMap(({ path, value }) => [
          ...path.flatMap((step) => ('index' in step ? step.index : [])),
          value,
        ]),
      ]
    case 'FunctionSet':
      return [expr.domain, expr.range]
    case 'Record':
    case 'RecordSet':
      return expr.fields.map(([, value]) => value)
    case 'Tuple':
    case 'SetEnum':
    case 'Product':
    case 'And':
    case 'Or':
      return expr.items
    case 'If':
      return [expr.test, expr.then, expr.otherwise]
    case 'Case':
      return expr.arms.flatMap(({ guard, value }) => [guard, value]).concat(expr.otherwise ?? [])
    case 'Let':
      return [...expr.definitions.map(({ body }) => body), expr.body]
    case 'Prime':
    case 'Unchanged':
    case 'Mapped':
    case 'Enabled':
    case 'Always':
    case 'Eventually':
      return [expr.body]
    case 'BoxAction':
    case 'AngleAction':
    case 'WeakFairness':
    case 'StrongFairness':
      return [expr.action, expr.subscript]
    case 'LeadsTo':
      return [expr.left, expr.right]
  }
}

/** Returns true if `test` holds for any node of `expr` or of a definition that it uses. */
export const reaches = (expr: Expr, test: (node: Expr) => boolean): boolean => {
  const visited = new Set<OperatorDefinition>()
  const inDefinition = (definition: OperatorDefinition): boolean => {
    if (visited.has(definition)) return false
    visited.add(definition)
    return search(definition.body)
  }
  const search = (node: Expr): boolean =>
    test(node) || childrenOf(node).some(search) || definitionsUsed(node).some(inDefinition)
  return search(expr)
}

/** Returns true if `expr` or a definition that it uses refers to `name`. */
export const uses = (expr: Expr, name: Binder | OperatorDefinition): boolean =>
  reaches(expr, (node) => [...bindersUsed(node), ...definitionsUsed(node)].includes(name))

/** Returns the names that `expr` binds in at least one of its children. */
export const boundIn = (expr: Expr): readonly Binder[] => {
  switch (expr.kind) {
    case 'Function':
      return [...expr.bounds.flatMap((b) => b.binders), ...(expr.self ? [expr.self] : [])]
    case 'SetMap':
    case 'Exists':
    case 'Forall':
      return expr.bounds.flatMap((b) => b.binders)
    case 'SetFilter':
    case 'Choose':
      return expr.bound.binders
    case 'Except':
      return expr.clauses.map((clause) => clause.at)
    case 'Let':
      return expr.definitions.flatMap((definition) => definition.params)
    case 'Apply':
    case 'ApplyLocal':
    case 'Builtin':
      return operatorArguments(expr).flatMap((arg) => (arg.kind === 'Lambda' ? arg.params : []))
    default:
      return []
  }
}

const bindersUsed = (expr: Expr): readonly Binder[] => {
  const used = expr.kind === 'Local' || expr.kind === 'ApplyLocal' ? [expr.binder] : []
  for (const arg of operatorArguments(expr)) if (arg.kind === 'BinderRef') used.push(arg.binder)
  return used
}

/** Returns the binders of both lists, without repeats. Most expressions have so few that a `Set` would be slower. */
const union = (a: readonly Binder[], b: readonly Binder[]): readonly Binder[] =>
  b.length === 0 ? a : a.concat(b.filter((binder) => !a.includes(binder)))

const without = (a: readonly Binder[], b: readonly Binder[]): readonly Binder[] =>
  b.length === 0 ? a : a.filter((binder) => !b.includes(binder))

const collectFree = (
  expr: Expr,
  visited: Set<OperatorDefinition>,
  isClosed: (definition: OperatorDefinition) => boolean,
): readonly Binder[] => {
  let free = bindersUsed(expr)
  // A LET's definitions are its children, and count as visited only inside it. In
  // `F(p) == LET h == p  g == F(0) + h IN ...`, the search of g first reaches h through F, which binds
  // p. It must visit h again to find that p is free in g.
  const local = expr.kind === 'Let' ? expr.definitions.filter((each) => !visited.has(each)) : []
  for (const definition of local) visited.add(definition)
  for (const child of childrenOf(expr)) free = union(free, collectFree(child, visited, isClosed))
  for (const definition of local) visited.delete(definition)
  free = without(free, boundIn(expr))
  for (const definition of definitionsUsed(expr)) {
    if (visited.has(definition) || isClosed(definition)) continue
    visited.add(definition)
    free = union(free, without(collectFree(definition.body, visited, isClosed), definition.params))
  }
  return free
}

/**
 * Returns a memoized function that finds the free parameters and quantified variables of an
 * expression. The result includes those of referenced definitions, because a LET definition can use
 * names from its enclosing scope.
 */
export const createFreeBinders = (): ((expr: Expr) => ReadonlySet<Binder>) => {
  // Most definitions use no name but their own parameters, and need not be searched a second time.
  const closed = new Map<OperatorDefinition, boolean>()
  const isClosed = (definition: OperatorDefinition): boolean => {
    const known = closed.get(definition)
    if (known !== undefined) return known
    // A recursive definition counts as open until its search has finished.
    closed.set(definition, false)
    const free = collectFree(definition.body, new Set([definition]), isClosed)
    const result = free.every((binder) => definition.params.includes(binder))
    closed.set(definition, result)
    return result
  }
  return memoize((expr) => new Set(collectFree(expr, new Set(), isClosed)))
}
