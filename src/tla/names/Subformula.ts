/**
 * A part of a formula, together with the LETs and operator applications that bind its names. This
 * allows a formula such as `Spec(3)` to be taken apart without substituting into it.
 */
import { uses, isExpr } from '../compile/Walk.ts'
import { applicationLevel } from './ApplicationLevel.ts'
import type { Expr } from './Ir.ts'

type Enclosing = Extract<Expr, { kind: 'Let' | 'Apply' }>

export interface Subformula {
  readonly expr: Expr
  /** The LETs and applications that were entered to reach `expr`, outermost first. */
  readonly within: readonly Enclosing[]
}

/** Wraps `body` in a copy of `outer` that binds only the names that `body` uses. */
const enclose = (body: Expr, outer: Enclosing): Expr => {
  const { level, span } = body
  if (outer.kind === 'Let') {
    const definitions = outer.definitions.filter((definition) => uses(body, definition))
    return definitions.length === 0 ? body : { kind: 'Let', definitions, body, level, span }
  }
  const isUsed = outer.definition.params.map((param) => uses(body, param))
  if (!isUsed.includes(true)) return body
  const params = outer.definition.params.filter((_, k) => isUsed[k])
  const args = outer.args.filter((_, k) => isUsed[k])
  const definition = { ...outer.definition, params, body, level }
  return { kind: 'Apply', definition, args, level: applicationLevel(definition, args), span }
}

/** Returns an expression that has the meaning of the subformula and no free names. */
export const standalone = ({ expr, within }: Subformula): Expr => within.reduceRight(enclose, expr)

/**
 * Returns the body of a LET or of an applied definition, or the argument for a parameter. Returns
 * undefined for any other expression, and for a recursive definition.
 */
export const enter = ({ expr, within }: Subformula): Subformula | undefined => {
  if (expr.kind === 'Let') return { expr: expr.body, within: [...within, expr] }
  if (expr.kind === 'Apply' && !expr.definition.recursive)
    return { expr: expr.definition.body, within: [...within, expr] }
  if (expr.kind !== 'Local') return undefined
  const at = within.findLastIndex(
    (outer) => outer.kind === 'Apply' && outer.definition.params.includes(expr.binder),
  )
  const call = within[at]
  const arg =
    call?.kind === 'Apply' ? call.args[call.definition.params.indexOf(expr.binder)] : undefined
  return arg !== undefined && isExpr(arg) ? { expr: arg, within: within.slice(0, at) } : undefined
}
