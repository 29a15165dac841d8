/** Evaluates a TLA+ predicate as a tree that follows its connectives and definitions. */
import {
  attempt,
  compilerOf,
  type EvalEnvironment,
  evaluateIn,
  type Expr,
  isExpr,
  reaches,
  show,
  sourceText,
  withArguments,
  withDefinitions,
  withValue,
} from '../../../src/tla/Embedding.ts'
import type { CompiledSpec, Span, State, Value } from '../../../src/tla/Tla.ts'

/** The branch that an IF expression takes. */
export interface TakenBranch {
  /** The innermost primed variable, record field or definition whose value contains the IF. */
  readonly target: string
  /** The source text, on one line, starting with THEN or ELSE. */
  readonly text: string
}

export interface Condition {
  /** The source text, on one line. */
  readonly text: string
  readonly span: Span
  /** Null if the condition is undefined, such as the term of an entry that does not exist. */
  readonly holds: boolean | null
  /** The condition with values in place of its operands, such as `1 > 2`. */
  readonly values?: string | undefined
  /** The name of the definition that `parts` come from. */
  readonly definition?: string
  /** How `parts` combine. Absent if the condition has the value of its only part. */
  readonly connective?: 'and' | 'or' | 'not' | 'implies'
  readonly parts: readonly Condition[]
  /** The branches that an action takes because of this condition. */
  readonly selects?: readonly TakenBranch[]
}

/** The state in which an expression is evaluated, and the names that are bound around it. */
export interface ConditionScope {
  readonly spec: CompiledSpec
  readonly state: State
  readonly env: EvalEnvironment
}

/** Returns the value of an expression, or undefined if it has none in this state. */
export const valueOf = (expr: Expr, { spec, env, state }: ConditionScope): Value | undefined => {
  const result = attempt(() => evaluateIn(compilerOf(spec), expr, env, state, []))
  return result._tag === 'Right' ? result.right : undefined
}

/** Returns the body of a LET or of an applied operator, and the scope of that body. */
export const bodyOf = (
  expr: Expr & { readonly kind: 'Let' | 'Apply' },
  scope: ConditionScope,
): readonly [Expr, ConditionScope] =>
  expr.kind === 'Let'
    ? [expr.body, { ...scope, env: withDefinitions(scope.env, expr.definitions) }]
    : [
        expr.definition.body,
        { ...scope, env: withArguments(scope.env, expr.definition.params, expr.args) },
      ]

/** Returns true if the constants alone decide a predicate, for example by disabling an option. */
export const isFixed = (expr: Expr, scope: ConditionScope): boolean => {
  if (!reaches(expr, ({ kind }) => kind === 'Variable' || kind === 'Local')) return true
  if (expr.kind === 'Apply') return isFixed(...bodyOf(expr, scope))
  if (expr.kind !== 'And' && expr.kind !== 'Or') return false
  return expr.items.some(
    (item) => isFixed(item, scope) && valueOf(item, scope) === (expr.kind === 'Or'),
  )
}

export const textOf = ({ span }: Expr, { spec }: ConditionScope): string =>
  sourceText(spec.specification, span).replace(/ +/g, ' ')

/** A longer value, such as a whole message, keeps its name. */
const MAX_VALUE_CHARS = 48

const showOperand = (expr: Expr, scope: ConditionScope): string => {
  const value = valueOf(expr, scope)
  const shown = value === undefined ? '?' : show(value)
  return shown.length > MAX_VALUE_CHARS ? textOf(expr, scope) : shown
}

type Expansion = Omit<Condition, 'text' | 'span' | 'holds'>

const expandCall = (expr: Expr & { readonly kind: 'Apply' }, scope: ConditionScope): Expansion => {
  const { name } = expr.definition
  const args = expr.args.filter(isExpr)
  const body = conditionOf(...bodyOf(expr, scope))
  const { connective, parts } = body
  const isList = body.definition === undefined && (connective === 'and' || connective === 'or')
  return {
    definition: name,
    values: args.every(({ kind }) => kind === 'Local')
      ? undefined
      : `${name}(${args.map((arg) => showOperand(arg, scope)).join(', ')})`,
    ...(isList ? { connective, parts } : { parts: [body] }),
  }
}

const expandBuiltin = (
  { operator, args }: Expr & { readonly kind: 'Builtin' },
  scope: ConditionScope,
): Expansion => {
  const operands = args.filter(isExpr)
  if (operator === '~' || operator === '=>')
    return {
      connective: operator === '~' ? 'not' : 'implies',
      parts: operands.map((operand) => conditionOf(operand, scope)),
    }
  const shown = operands.map((operand) => showOperand(operand, scope))
  // A true equation such as role[i] = "Leader" already states its value.
  const isObvious = operator === '=' && operands[1]?.kind === 'String' && shown[0] === shown[1]
  return { values: isObvious ? undefined : shown.join(` ${operator} `), parts: [] }
}

/** Expands a quantifier over one variable to its first witness or counterexample, if any. */
const expandQuantifier = (
  { kind, bounds, body }: Expr & { readonly kind: 'Exists' | 'Forall' },
  scope: ConditionScope,
): Expansion => {
  const [binder, another] = bounds.flatMap(({ binders }) => binders)
  const domain = bounds[0] && valueOf(bounds[0].domain, scope)
  if (binder === undefined || another !== undefined || domain === undefined) return { parts: [] }
  const scopeFor = (value: Value) => ({ ...scope, env: withValue(scope.env, binder, value) })
  const found = compilerOf(scope.spec)
    .base.elements(domain, -1)
    .find((value) => valueOf(body, scopeFor(value)) === (kind === 'Exists'))
  return found === undefined
    ? { parts: [] }
    : { values: `${binder.name} = ${show(found)}`, parts: [conditionOf(body, scopeFor(found))] }
}

const expand = (expr: Expr, scope: ConditionScope): Expansion => {
  if (expr.kind === 'And' || expr.kind === 'Or')
    return {
      connective: expr.kind === 'And' ? 'and' : 'or',
      parts: expr.items.map((item) => conditionOf(item, scope)),
    }
  if (expr.kind === 'Builtin') return expandBuiltin(expr, scope)
  if (expr.kind === 'Exists' || expr.kind === 'Forall') return expandQuantifier(expr, scope)
  return expr.kind === 'Apply' ? expandCall(expr, scope) : { parts: [] }
}

/** Evaluates a predicate that has no primes and no recursion, and all of its subformulas. */
export const conditionOf = (expr: Expr, scope: ConditionScope): Condition => {
  if (expr.kind === 'Let') return conditionOf(...bodyOf(expr, scope))
  const value = valueOf(expr, scope)
  const holds = typeof value === 'boolean' ? value : null
  return { text: textOf(expr, scope), span: expr.span, holds, ...expand(expr, scope) }
}
