/** Conservative static analyses of TLA+ expressions: result type, branching, and strictness. */
import type { Argument, Binder, OperatorDefinition, Expr } from '../names/Ir.ts'
import { isExpr, reaches } from './Walk.ts'

const booleanOperators = new Set([
  '=',
  '#',
  '<',
  '>',
  '<=',
  '>=',
  '~',
  '=>',
  '<=>',
  '\\in',
  '\\notin',
  '\\subseteq',
  'IsFiniteSet',
  'Assert',
  'Print',
  'PrintT',
])

/** Returns true if `expr` always yields a Boolean, so that it needs no runtime type check. */
export const isBoolean = (expr: Expr): boolean => {
  switch (expr.kind) {
    case 'Boolean':
    case 'And':
    case 'Or':
    case 'Exists':
    case 'Forall':
    case 'Unchanged':
    case 'BoxAction':
    case 'AngleAction':
      return true
    case 'Builtin':
      return booleanOperators.has(expr.operator) && expr.operator !== 'Print'
    case 'If':
      return isBoolean(expr.then) && isBoolean(expr.otherwise)
    case 'Let':
      return isBoolean(expr.body)
    default:
      return false
  }
}

const branchKinds = new Set<Expr['kind']>(['Or', 'Exists', 'BoxAction', 'AngleAction'])

/** Returns the subexpressions that are compiled as actions, and so can branch, if `expr` is. */
const conjunctsOf = (expr: Expr): readonly Expr[] => {
  switch (expr.kind) {
    case 'And':
    case 'Or':
      return expr.items
    case 'Exists':
    case 'Forall':
    case 'Mapped':
    case 'Let':
      return [expr.body]
    case 'If':
      return [expr.then, expr.otherwise]
    case 'Case':
      return [...expr.arms.map((arm) => arm.value), ...(expr.otherwise ? [expr.otherwise] : [])]
    case 'Builtin':
      return expr.operator === '=>' ? expr.args.filter(isExpr).slice(1) : []
    default:
      return []
  }
}

/**
 * Returns a function that reports whether an expression can produce more than one branch when it is
 * a conjunct of an action. TLC expands every disjunction, quantifier, and definition in that
 * position, whatever its level.
 */
export const createMayBranch = (): ((expr: Expr) => boolean) => {
  const known = new Map<OperatorDefinition, boolean>()
  const ofDefinition = (definition: OperatorDefinition): boolean => {
    const found = known.get(definition)
    if (found !== undefined) return found
    known.set(definition, false)
    const result = mayBranch(definition.body)
    known.set(definition, result)
    return result
  }
  const ofArgument = (arg: Argument): boolean =>
    arg.kind === 'Lambda'
      ? mayBranch(arg.body)
      : arg.kind !== 'DefinitionRef'
        ? isExpr(arg) && mayBranch(arg)
        : ofDefinition(arg.definition)
  /**
   * Returns true if the body of the function `fn` may branch. This includes constant functions,
   * although TLC expands only some of them (see FunctionConjunct.ts).
   */
  const bodyMayBranch = (fn: Expr): boolean => {
    const literal = fn.kind === 'Apply' ? fn.definition.body : fn
    return literal.kind === 'Function' && mayBranch(literal.body)
  }
  const mayBranch = (expr: Expr): boolean => {
    if (branchKinds.has(expr.kind)) return true
    if (expr.kind === 'Apply') {
      return ofDefinition(expr.definition) || expr.args.some(ofArgument)
    }
    if (expr.kind === 'FunctionApply') return bodyMayBranch(expr.fn)
    return conjunctsOf(expr).some(mayBranch)
  }
  return mayBranch
}

/** Returns the children that are evaluated every time `expr` is. */
const alwaysEvaluated = (expr: Expr): readonly Expr[] => {
  switch (expr.kind) {
    case 'And':
    case 'Or':
      return expr.items.slice(0, 1)
    case 'If':
      return [expr.test]
    case 'Case':
      return expr.arms.slice(0, 1).map((arm) => arm.guard)
    case 'Builtin':
      return expr.operator === '=>'
        ? expr.args.filter(isExpr).slice(0, 1)
        : expr.args.filter(isExpr)
    case 'FunctionApply':
      return [expr.fn, ...expr.args]
    case 'Field':
      return [expr.record]
    case 'Except':
      return [expr.base]
    case 'Function':
    case 'SetMap':
    case 'Exists':
    case 'Forall':
      return expr.bounds.slice(0, 1).map((bound) => bound.domain)
    case 'SetFilter':
    case 'Choose':
      return [expr.bound.domain]
    case 'Tuple':
    case 'SetEnum':
      return expr.items
    case 'Record':
      return expr.fields.map(([, value]) => value)
    case 'Let':
      return [expr.body]
    default:
      return []
  }
}

export interface Strictness {
  /** Returns true if the body always evaluates `param`, so its argument needs no thunk. */
  strict: (definition: OperatorDefinition, param: Binder) => boolean
  /** Returns true if the definition primes a parameter. Such a definition must be inlined. */
  primesParameter: (definition: OperatorDefinition) => boolean
}

const createPrimesParameter = (): Strictness['primesParameter'] => {
  const known = new Map<OperatorDefinition, boolean>()
  /**
   * Returns true if `test` holds for a subexpression of `node` that may be evaluated in the next
   * state.
   */
  const primes = (node: Expr, test: (node: Expr) => boolean): boolean => {
    switch (node.kind) {
      case 'Prime':
      case 'Unchanged':
      case 'Enabled':
        return reaches(node, test)
      case 'BoxAction':
      case 'AngleAction':
        return reaches(node.subscript, test)
      case 'Apply':
        return primesParameter(node.definition) && reaches(node, test)
      default:
        return false
    }
  }
  const primesParameter = (definition: OperatorDefinition): boolean => {
    const found = known.get(definition)
    if (found !== undefined) return found
    known.set(definition, false)
    const { params, body, level } = definition
    const mentions = (node: Expr): boolean =>
      (node.kind === 'Local' || node.kind === 'ApplyLocal') && params.includes(node.binder)
    const result = params.length > 0 && level > 0 && reaches(body, (node) => primes(node, mentions))
    known.set(definition, result)
    return result
  }
  return primesParameter
}

/** Returns a memoized strictness analysis for the parameters of definitions. */
export const createStrictness = (): Strictness => {
  const known = new Map<OperatorDefinition, ReadonlySet<Binder>>()
  const strictParams = (definition: OperatorDefinition): ReadonlySet<Binder> => {
    const found = known.get(definition)
    if (found !== undefined) return found
    known.set(definition, new Set())
    const used = new Set<Binder>()
    collect(definition.body, used)
    known.set(definition, used)
    return used
  }
  const collect = (expr: Expr, used: Set<Binder>): void => {
    if (expr.kind === 'Local') used.add(expr.binder)
    if (expr.kind === 'Apply') {
      const strict = strictParams(expr.definition)
      for (const binder of strict) if (!expr.definition.params.includes(binder)) used.add(binder)
      expr.definition.params.forEach((param, k) => {
        const arg = expr.args[k]
        if (arg !== undefined && strict.has(param) && isExpr(arg)) collect(arg, used)
      })
    }
    for (const child of alwaysEvaluated(expr)) collect(child, used)
  }
  return {
    strict: (definition, param) => param.arity === 0 && strictParams(definition).has(param),
    primesParameter: createPrimesParameter(),
  }
}
