/** Evaluates a subexpression on its own, given the bindings that are in scope at its position. */
import { assignable as assignableIn } from './Assignment.ts'
import { definitionOf, placeOf } from './Compiler.ts'
import type { Compiler } from './Compiler.ts'
import type { CodePlace } from './Context.ts'
import { value } from './Expression.ts'
import type { State } from './CompiledSpec.ts'
import { bindDefinitions, inlineArguments, levelIn } from './Names.ts'
import { arrowBody, bind } from './Scope.ts'
import type { Argument, Binder, OperatorDefinition, Expr, Level } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'

/**
 * The names bound by one construct that encloses an expression, such as a quantifier, an operator
 * call or a LET. An environment lists these outermost first.
 */
type Step =
  | { readonly kind: 'value'; readonly binder: Binder; readonly value: Value }
  | {
      readonly kind: 'arguments'
      readonly params: readonly Binder[]
      readonly args: readonly Argument[]
    }
  | { readonly kind: 'let'; readonly definitions: readonly OperatorDefinition[] }

export type EvalEnvironment = readonly Step[]

export const withValue = (env: EvalEnvironment, binder: Binder, value: Value): EvalEnvironment => [
  ...env,
  { kind: 'value', binder, value },
]

export const withArguments = (
  env: EvalEnvironment,
  params: readonly Binder[],
  args: readonly Argument[],
): EvalEnvironment => [...env, { kind: 'arguments', params, args }]

export const withDefinitions = (
  env: EvalEnvironment,
  definitions: readonly OperatorDefinition[],
): EvalEnvironment => [...env, { kind: 'let', definitions }]

/** Converts `env` to a compiler scope. The generated code reads bound values from the array `v`. */
const replay = (env: EvalEnvironment, place: CodePlace): CodePlace =>
  env.reduce<CodePlace>((inner, step, k) => {
    switch (step.kind) {
      case 'value': {
        const js = `v[${String(k)}]`
        return { ...inner, scope: bind(inner.scope, step.binder, { kind: 'value', js }) }
      }
      case 'arguments':
        return { ...inner, scope: inlineArguments(step.params, step.args, inner) }
      case 'let':
        return { ...inner, scope: bindDefinitions(step.definitions, inner) }
    }
  }, place)

const valuesOf = (env: EvalEnvironment): readonly Value[] =>
  env.map((step) => (step.kind === 'value' ? step.value : false))

/**
 * Returns the argument bound to `param`, if any, and the environment of the argument's call site.
 */
export const argumentOf = (
  env: EvalEnvironment,
  param: Binder,
): { readonly argument: Argument | undefined; readonly env: EvalEnvironment } => {
  const at = env.findLastIndex((step) => step.kind === 'arguments' && step.params.includes(param))
  const step = env[at]
  const argument = step?.kind === 'arguments' ? step.args[step.params.indexOf(param)] : undefined
  return { argument, env: env.slice(0, at) }
}

/** Returns the level of `expr` after substituting arguments for parameters. */
export const levelWithin = ({ linker }: Compiler, expr: Expr, env: EvalEnvironment): Level =>
  levelIn(expr, replay(env, placeOf(linker.context, 'evaluate')))

/**
 * Compiles `expr` into a function of the current state and the possibly incomplete next state. The
 * function throws a TlaError if evaluation fails.
 */
export const compileIn = (
  { linker, base }: Compiler,
  expr: Expr,
  env: EvalEnvironment,
): ((state: State, next: readonly (Value | undefined)[]) => Value) => {
  const run = linker.link((context) => {
    const place = replay(env, placeOf(context, 'evaluate'))
    return `(s,n,v)=>${arrowBody(place.block, value(expr, place))}`
  }) as (s: State, n: readonly (Value | undefined)[], v: readonly Value[]) => Value
  const values = valuesOf(env)
  return (state, next) => base.normal(run(state, next, values), -1)
}

/** Compiles and evaluates `expr` in `env`. Throws a TlaError if evaluation fails. */
export const evaluateIn = (
  compiler: Compiler,
  expr: Expr,
  env: EvalEnvironment,
  state: State,
  next: readonly (Value | undefined)[],
): Value => compileIn(compiler, expr, env)(state, next)

/** Returns the index of `x` if `expr` is `x'` or a name for it, and undefined otherwise. */
export const assignedVariable = (
  compiler: Compiler,
  expr: Expr,
  env: EvalEnvironment,
): number | undefined => assignableIn(expr, replay(env, placeOf(compiler.linker.context, 'next')))

/**
 * Returns the body of the named action and an environment that binds its parameters to `args`.
 * Throws a TlaError if the root module does not define the action.
 */
export const instanceOf = (
  compiler: Compiler,
  action: string,
  args: readonly Value[],
): { readonly body: Expr; readonly env: EvalEnvironment } => {
  const { params, body } = definitionOf(compiler.specification, action)
  const env = params.reduce<EvalEnvironment>(
    (outer, param, k) => withValue(outer, param, args[k] as Value),
    [],
  )
  return { body, env }
}
