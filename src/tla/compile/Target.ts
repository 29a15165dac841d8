/** The default code generation target, which stores next-state values directly in an array. */
import type { Argument, Expr } from '../names/Ir.ts'
import type { Target } from './Action.ts'
import type { CodePlace } from './Context.ts'
import { value } from './Expression.ts'
import { levelIn } from './Names.ts'
import type { AssignmentStatus } from './AssignmentStatus.ts'
import { isComplete } from './AssignmentStatus.ts'
import { isExpr } from './Walk.ts'

const infallibleKinds = new Set<Expr['kind']>([
  'Number',
  'String',
  'Boolean',
  'Constant',
  'Local',
  'Variable',
])

/**
 * Returns code that builds a step's label. The label omits arguments that are actions or may
 * branch. It also omits arguments whose evaluation fails, since the action may never use them.
 */
export const labelOf = (name: string, args: readonly Argument[], place: CodePlace): string => {
  const shown = args
    .filter(isExpr)
    .filter((arg) => levelIn(arg, place) < 2 && !place.context.mayBranch(arg))
  const values = shown.map((arg) => value(arg, place))
  const list = shown.every((arg) => infallibleKinds.has(arg.kind))
    ? `[${values.join(',')}]`
    : `attempts([${values.map((js) => `()=>${js}`).join(',')}])`
  return `({name:${place.context.embed({ text: name })}.text,args:${list}})`
}

/**
 * Returns a code generator that stores next-state values in the array `slots` and reads current
 * values from the array `state`.
 */
export const plainTarget = (slots: string, state = 's'): Target => {
  const slot = (variable: number): string => `${slots}[${String(variable)}]`
  const present = (variable: number): string => `${state}[${String(variable)}]`
  return {
    slots,
    assign: (variable, to, place) =>
      to === 'unchanged'
        ? `${slot(variable)}=${present(variable)};`
        : `${slot(variable)}=normal(${value(to, place)},${place.context.at(to.span)});`,
    assignJs: (variable, js) => `${slot(variable)}=${js};`,
    read: slot,
    clear: (variable) => `${slot(variable)}=undefined;`,
    equals: (variable, to, place) =>
      to === 'unchanged'
        ? `${slot(variable)}===${present(variable)}`
        : `eq(${slot(variable)},${value(to, place)},${place.context.at(to.span)})`,
    label: (name, args, place) => `label=${labelOf(name, args, place)};`,
  }
}

/**
 * Returns code that throws if a branch leaves a variable unassigned, or '' if that cannot happen.
 */
export const complete = (
  slots: string,
  status: AssignmentStatus,
  expr: Expr,
  place: CodePlace,
): string =>
  isComplete(status) ? '' : `complete(${slots},${place.context.at(bodyOf(expr).span)});`

/** Resolves a parameterless name to its definition's body, a more useful location for an error. */
const bodyOf = (expr: Expr): Expr =>
  expr.kind === 'Apply' && expr.args.length === 0 ? bodyOf(expr.definition.body) : expr
