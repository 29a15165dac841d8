/** Evaluating a subexpression where it stands: with the names that are bound around it. */
import { assignable as assignableIn } from './Assignment.ts'
import { definitionOf, placeOf } from './Compiler.ts'
import type { Compiler } from './Compiler.ts'
import type { Place } from './Context.ts'
import { value } from './Expression.ts'
import type { State } from './Machine.ts'
import { bindDefinitions, inlineArguments, levelIn } from './Names.ts'
import { arrowBody, bind } from './Scope.ts'
import type { Argument, Binder, Definition, Expr, Level } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'

/** What was bound on the way to an expression, outermost first. */
type Step =
  | { readonly kind: 'value'; readonly binder: Binder; readonly value: Value }
  | {
      readonly kind: 'arguments'
      readonly params: readonly Binder[]
      readonly args: readonly Argument[]
    }
  | { readonly kind: 'let'; readonly definitions: readonly Definition[] }

export type Environment = readonly Step[]

export const withValue = (env: Environment, binder: Binder, value: Value): Environment => [
  ...env,
  { kind: 'value', binder, value },
]

export const withArguments = (
  env: Environment,
  params: readonly Binder[],
  args: readonly Argument[],
): Environment => [...env, { kind: 'arguments', params, args }]

export const withDefinitions = (
  env: Environment,
  definitions: readonly Definition[],
): Environment => [...env, { kind: 'let', definitions }]

/** The same bindings as a scope of the compiler; values become parameters of the code. */
const replay = (env: Environment, place: Place): Place =>
  env.reduce<Place>((inner, step, k) => {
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

const valuesOf = (env: Environment): readonly Value[] =>
  env.map((step) => (step.kind === 'value' ? step.value : false))

/** The argument that a parameter stands for, and what is bound around that. */
export const argumentOf = (
  env: Environment,
  param: Binder,
): { readonly argument: Argument | undefined; readonly env: Environment } => {
  const at = env.findLastIndex((step) => step.kind === 'arguments' && step.params.includes(param))
  const step = env[at]
  const argument = step?.kind === 'arguments' ? step.args[step.params.indexOf(param)] : undefined
  return { argument, env: env.slice(0, at) }
}

/** The level of an expression with what its parameters stand for. */
export const levelWithin = ({ linker }: Compiler, expr: Expr, env: Environment): Level =>
  levelIn(expr, replay(env, placeOf(linker.context, 'evaluate')))

/** An expression as a function of a state and the next values, which throws as evaluation does. */
export const compileIn = (
  { linker, base }: Compiler,
  expr: Expr,
  env: Environment,
): ((state: State, next: readonly (Value | undefined)[]) => Value) => {
  const run = linker.link((context) => {
    const place = replay(env, placeOf(context, 'evaluate'))
    return `(s,n,v)=>${arrowBody(place.block, value(expr, place))}`
  }) as (s: State, n: readonly (Value | undefined)[], v: readonly Value[]) => Value
  const values = valuesOf(env)
  return (state, next) => base.normal(run(state, next, values), -1)
}

/** The value of an expression; throws as evaluation does. */
export const evaluateIn = (
  compiler: Compiler,
  expr: Expr,
  env: Environment,
  state: State,
  next: readonly (Value | undefined)[],
): Value => compileIn(compiler, expr, env)(state, next)

/** The variable that `x' = e` or `x' \in S` gives a value to. */
export const assignedVariable = (
  compiler: Compiler,
  expr: Expr,
  env: Environment,
): number | undefined => {
  let found: number | undefined
  compiler.linker.link((context) => {
    const scope = { bindings: undefined, state: 's', next: 'n', mode: 'next' } as const
    found = assignableIn(expr, replay(env, { context, scope, block: { declarations: [] } }))
    return 'undefined'
  })
  return found
}

/** An action with its parameters bound. Throws a TlaError if the root module defines no such operator. */
export const instanceOf = (
  compiler: Compiler,
  action: string,
  args: readonly Value[],
): { readonly body: Expr; readonly env: Environment } => {
  const { params, body } = definitionOf(compiler.specification, action)
  const env = params.reduce<Environment>(
    (outer, param, k) => withValue(outer, param, args[k] as Value),
    [],
  )
  return { body, env }
}

/** The next values before any conjunct has given one. */
export const nothingYet = (state: State): readonly undefined[] => state.map(() => undefined)
