/** Compiles applications of built-in operators. */
import type { Argument, Expr } from '../names/Ir.ts'
import { registerOperators } from '../names/Standard.ts'
import type { Span } from '../syntax/Span.ts'
import { images } from './Bounds.ts'
import { closedOperator } from './Closed.ts'
import type { CodePlace } from './Context.ts'
import { boolean, value } from './Expression.ts'
import { operator } from './Names.ts'
import { standard } from './Standard.ts'
import { unsupported } from './Unsupported.ts'
import { isExpr } from './Walk.ts'

type Application = Expr & { kind: 'Builtin' }

/** Maps each core operator that evaluates all its operands to its runtime library function. */
const strict: ReadonlyMap<string, string> = new Map([
  ['=', 'eq'],
  ['#', 'ne'],
  ['\\in', 'isIn'],
  ['\\notin', 'isNotIn'],
  ['\\subseteq', 'subset'],
  ['\\cup', 'union'],
  ['\\cap', 'intersection'],
  ['\\', 'difference'],
  ['SUBSET', 'powerSet'],
  ['UNION', 'bigUnion'],
  ['DOMAIN', 'domainOf'],
  ['+', 'add'],
  ['-', 'subtract'],
  ['*', 'multiply'],
  ['\\div', 'quotient'],
  ['%', 'modulo'],
  ['^', 'power'],
  ['-.', 'negate'],
  ['<', 'less'],
  ['<=', 'lessOrEqual'],
  ['>', 'greater'],
  ['>=', 'greaterOrEqual'],
  ['..', 'interval'],
  ['<=>', 'equivalent'],
  ['Seq', 'seqSet'],
])

const nullary: ReadonlyMap<string, string> = new Map([
  ['Nat', 'nat'],
  ['Int', 'int'],
  ['STRING', 'strings'],
  ['BOOLEAN', 'booleans'],
])

const exprs = (expr: Application): readonly Expr[] => expr.args.filter(isExpr)

/** Compiles `x \in {...}` or `x \in a..b` without building the set, or else returns undefined. */
const membership = (expr: Application, place: CodePlace): string | undefined => {
  const [element, set] = exprs(expr)
  if (element === undefined || set === undefined || set.level === 0) return undefined
  const at = place.context.at(expr.span)
  if (set.kind === 'SetEnum' && set.items.length > 0) {
    const items = set.items.map((item) => value(item, place)).join(',')
    return `isOneOf(${value(element, place)},[${items}],${at})`
  }
  if (set.kind === 'Builtin' && set.operator === '..') {
    const [low, high] = exprs(set)
    if (low === undefined || high === undefined) return undefined
    return `isBetween(${value(element, place)},${value(low, place)},${value(high, place)},${at})`
  }
  return undefined
}

const bigUnion = (expr: Application, place: CodePlace): string | undefined => {
  const [set] = exprs(expr)
  const at = place.context.at(expr.span)
  if (set?.kind === 'SetEnum') {
    return `unionOf([${set.items.map((item) => value(item, place)).join(',')}],${at})`
  }
  return set?.kind === 'SetMap'
    ? `unionOf(imageList(${images(set, place)},${at}),${at})`
    : undefined
}

/** Compiles operators that short-circuit or have a fast path. Returns undefined for all others. */
const special = (expr: Application, place: CodePlace): string | undefined => {
  const [first, second] = exprs(expr)
  switch (expr.operator) {
    case '~':
      return first && `!${boolean(first, place)}`
    case '=>':
      return first && second && `(!${boolean(first, place)}||${boolean(second, place)})`
    case '\\in':
      return membership(expr, place)
    case '\\notin': {
      const js = membership(expr, place)
      return js && `!${js}`
    }
    case 'TLCGet':
      return (
        first &&
        `${functionName('TLCGet', expr.span, place)}(${value(first, place)},${place.context.at(expr.span)},${place.scope.state})`
      )
    case 'UNION':
      return bigUnion(expr, place)
    default:
      return undefined
  }
}

const argument = (arg: Argument, place: CodePlace): string =>
  isExpr(arg) ? value(arg, place) : operator(arg, place)

/**
 * Operators that cache the results of a closed predicate (see Closed.ts). They receive the
 * predicate's cache key as an extra last argument.
 */
const cachingOperators: ReadonlySet<string> = new Set(['SelectLastInSeq'])

const closedTest = (expr: Application, { context }: CodePlace): readonly string[] => {
  if (!cachingOperators.has(expr.operator)) return []
  const closed = closedOperator(expr.args[1], context)
  return closed === undefined ? [] : [context.embed(closed)]
}

/** Compiles an application of a built-in operator. Throws a TlaError if it is not implemented. */
export const builtin = (expr: Application, place: CodePlace): string => {
  const js = special(expr, place)
  if (js !== undefined) return js
  const constant = nullary.get(expr.operator)
  if (constant !== undefined) return constant
  const args = [
    ...expr.args.map((arg) => argument(arg, place)),
    place.context.at(expr.span),
    ...closedTest(expr, place),
  ]
  return `${functionName(expr.operator, expr.span, place)}(${args.join(',')})`
}

const functionName = (name: string, span: Span, place: CodePlace): string => {
  const core = strict.get(name)
  if (core !== undefined) return core
  const found = standard(place.context.base).get(name)
  if (found === undefined) {
    return unsupported(
      `the operator ${name} is not implemented by the built-in model checker`,
      span,
    )
  }
  return place.context.embed(found)
}

/**
 * Compiles a built-in operator that is itself used as an argument. The result is a JavaScript
 * function that takes one or two values or thunks.
 */
export const builtinFunction = (name: string, span: Span, place: CodePlace): string => {
  const at = place.context.at(span)
  if (registerOperators.has(name))
    unsupported(`${name} as an operator argument (wrap it in a LAMBDA)`, span)
  const logical = new Map([
    ['~', `a=>!bool(force(a),${at})`],
    ['=>', `(a,b)=>!bool(force(a),${at})||bool(force(b),${at})`],
    ['/\\', `(a,b)=>bool(force(a),${at})&&bool(force(b),${at})`],
    ['\\/', `(a,b)=>bool(force(a),${at})||bool(force(b),${at})`],
  ])
  const js = logical.get(name)
  if (js !== undefined) return `(${js})`
  const fn = functionName(name, span, place)
  return `((a,b)=>b===undefined?${fn}(force(a),${at}):${fn}(force(a),force(b),${at}))`
}
