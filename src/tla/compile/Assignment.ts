/** Compiles the conjuncts that assign variables: `x' = e`, `x' \in S`, and `UNCHANGED e`. */
import type { Expr } from '../names/Ir.ts'
import { shareContinuation } from './Action.ts'
import type { Flow } from './Action.ts'
import type { CodePlace } from './Context.ts'
import { slotOf } from './Enabled.ts'
import { value } from './Expression.ts'
import { inScope } from './Names.ts'
import { lookup, primed } from './Scope.ts'
import type { Ref } from './Scope.ts'
import { markAssigned, statusOf } from './AssignmentStatus.ts'
import { isExpr } from './Walk.ts'

/** Returns the expression that a parameterless name refers to, or undefined if there is none. */
const expansion = (expr: Expr, place: CodePlace): { expr: Expr; place: CodePlace } | undefined => {
  const of = (ref: Ref | undefined): { expr: Expr; place: CodePlace } | undefined =>
    ref?.kind === 'lazy' || ref?.kind === 'inline'
      ? { expr: ref.expr, place: inScope(ref.scope, place) }
      : undefined
  if (expr.kind === 'Mapped') return { expr: expr.body, place }
  if (expr.kind === 'Local') return of(lookup(place.scope, expr.binder))
  if (expr.kind !== 'Apply' || expr.args.length > 0) return undefined
  return of(lookup(place.scope, expr.definition)) ?? { expr: expr.definition.body, place }
}

const hasSlot = (expr: Expr & { kind: 'Mapped' }, { scope }: CodePlace): boolean =>
  scope.mapped?.includes(expr.variable) === true

const variableOf = (expr: Expr, place: CodePlace): number | undefined => {
  if (expr.kind === 'Variable') return expr.index
  if (expr.kind === 'Mapped' && hasSlot(expr, place)) return slotOf(expr.variable, place)
  const inner = expansion(expr, place)
  return inner && variableOf(inner.expr, inner.place)
}

/**
 * Returns the slot that `expr` assigns as the left side of `=` or `\in`, or undefined if it is not
 * assignable. The variable must be primed in an action and unprimed in the initial predicate.
 */
export const assignable = (expr: Expr, place: CodePlace): number | undefined => {
  if (place.scope.mode === 'initial') return variableOf(expr, place)
  if (expr.kind === 'Prime') return variableOf(expr.body, place)
  const inner = expansion(expr, place)
  return inner && assignable(inner.expr, inner.place)
}

/**
 * Compiles `x' = to`. The code assigns `x'` if it has no value yet, and otherwise tests it for
 * equality.
 */
const assign = (variable: number, to: Expr | 'unchanged', flow: Flow): string => {
  const { target, place } = flow
  const known = statusOf(flow.status, variable)
  const test = (then: string): string => `if(${target.equals(variable, to, place)}){${then}}`
  if (known === 'y') return test(flow.then(flow.status))
  const after = markAssigned(flow.status, variable)
  const fill = (then: string): string =>
    `${target.assign(variable, to, place)}${then}${target.clear(variable)}`
  if (known === 'n') return fill(flow.then(after))
  const isEmpty = `${target.slots}[${String(variable)}]===undefined`
  return shareContinuation(
    flow,
    (then) => `if(${isEmpty}){${fill(then(after))}}else ${test(then(after))}`,
  )
}

const choose = (variable: number, set: Expr, flow: Flow): string => {
  const { target, place } = flow
  const { context } = place
  const at = context.at(set.span)
  const known = statusOf(flow.status, variable)
  const slot = `${target.slots}[${String(variable)}]`
  const after = markAssigned(flow.status, variable)
  const test = (then: string): string =>
    `if(isIn(${target.read(variable)},${value(set, place)},${at})){${then}}`
  if (known === 'y') return test(flow.then(flow.status))
  const each = (then: string): string => {
    const x = context.fresh('x')
    const fill = target.assignJs(variable, x)
    return `for(const ${x} of elements(${value(set, place)},${at})){${fill}${then}${target.clear(variable)}}`
  }
  if (known === 'n') return each(flow.then(after))
  return shareContinuation(
    flow,
    (then) => `if(${slot}===undefined){${each(then(after))}}else ${test(then(after))}`,
  )
}

/** Compiles `x' = e` or `x' \in S`. Returns undefined for any other expression. */
export const assignment = (expr: Expr & { kind: 'Builtin' }, flow: Flow): string | undefined => {
  if (expr.operator !== '=' && expr.operator !== '\\in') return undefined
  const [left, right] = expr.args.filter(isExpr)
  if (left === undefined || right === undefined) return undefined
  const variable = assignable(left, flow.place)
  if (variable === undefined) return undefined
  return expr.operator === '=' ? assign(variable, right, flow) : choose(variable, right, flow)
}

/**
 * Compiles `UNCHANGED body`. Variables, tuples of variables, and names defined as either become
 * assignments. Any other expression `e` becomes the guard `e = e'`.
 */
export const unchanged = (body: Expr, flow: Flow): string => {
  if (body.kind === 'Variable') return assign(body.index, 'unchanged', flow)
  if (body.kind === 'Mapped' && hasSlot(body, flow.place))
    return assign(slotOf(body.variable, flow.place), body, flow)
  if (body.kind === 'Tuple') {
    const from = (k: number, inner: Flow): string => {
      const item = body.items[k]
      if (item === undefined) return flow.then(inner.status)
      return unchanged(item, { ...inner, then: (status) => from(k + 1, { ...inner, status }) })
    }
    return from(0, flow)
  }
  const inner = expansion(body, flow.place)
  if (inner !== undefined) {
    return unchanged(inner.expr, { ...flow, place: inner.place })
  }
  const { place } = flow
  const next = value(body, { ...place, scope: primed(place.scope) })
  const at = place.context.at(body.span)
  return `if(eq(${value(body, place)},${next},${at})){${flow.then(flow.status)}}`
}
