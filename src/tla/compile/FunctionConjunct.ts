/**
 * Compiles a function application `f[x]` that is a conjunct of an action.
 *
 * If TLC has not already evaluated `f`, it expands the function's body like a definition's, so
 * `f[x]` branches wherever the body does. TLC evaluates constant functions before the search
 * starts, except for recursive functions defined in a LET.
 */
import type { Expr } from '../names/Ir.ts'
import { block, conjunct, guard } from './Action.ts'
import type { Flow } from './Action.ts'
import type { CodePlace } from './Context.ts'
import { value } from './Expression.ts'
import { inScope } from './Names.ts'
import { bind, lookup } from './Scope.ts'
import { widen } from './AssignmentStatus.ts'

type Application = Expr & { kind: 'FunctionApply' }
type Literal = Expr & { kind: 'Function' }

interface ScopedLiteral {
  readonly fn: Literal
  readonly place: CodePlace
}

const isPrecomputed = (fn: Literal): boolean => fn.level === 0 && fn.self === undefined

/**
 * For `f[x]`, returns the `[y \in S |-> e]` that defines `f`, with its scope. Returns undefined if
 * `f[x]` must be evaluated as a value instead of being expanded to `e`.
 */
const literalOf = ({ fn }: Application, place: CodePlace): ScopedLiteral | undefined => {
  if (fn.kind === 'Function') return { fn, place }
  if (fn.kind !== 'Apply' || fn.definition.params.length > 0) return undefined
  const ref = lookup(place.scope, fn.definition)
  const { body } = fn.definition
  if (body.kind !== 'Function') return undefined
  if (ref === undefined) return isPrecomputed(body) ? undefined : { fn: body, place }
  return ref.kind === 'lazy' ? { fn: body, place: inScope(ref.scope, place) } : undefined
}

/**
 * Returns true if `fn` binds exactly one variable per argument and has no tuple patterns. Only then
 * can the application be replaced by the function's body.
 */
const canExpand = (fn: Literal, { args }: Application): boolean =>
  fn.bounds.every(({ tuple }) => !tuple) &&
  fn.bounds.flatMap(({ binders }) => binders).length === args.length

/** Returns a JavaScript function that takes the arguments and a continuation and runs the body. */
const expandedFunction = (
  name: string,
  { fn, place }: ScopedLiteral,
  expr: Application,
  flow: Flow,
): string => {
  const { context } = place
  const at = context.at(expr.span)
  const then = context.fresh('k')
  let scope =
    fn.self === undefined
      ? place.scope
      : bind(place.scope, fn.self, {
          kind: 'value',
          js: value(expr.fn, flow.place),
          expander: name,
        })
  const tests: string[] = []
  const names = fn.bounds.flatMap(({ binders, domain }) =>
    binders.map((binder) => {
      const js = context.fresh('p')
      tests.push(`isIn(${js},${value(domain, place)},${at})`)
      scope = bind(scope, binder, { kind: 'value', js })
      return js
    }),
  )
  const argument = names.length === 1 ? names.join('') : `sequenceOf([${names.join(',')}],${at})`
  const outside = `apply(${value(expr.fn, flow.place)},${argument},${at});`
  const body = block(flow, (inner) =>
    conjunct(fn.body, {
      ...inner,
      place: { ...inner.place, scope },
      status: 'm'.repeat(flow.status.length),
      then: () => `${then}();`,
      path: undefined,
    }),
  )
  return `(${[...names, then].join(',')})=>{if(!(${tests.join('&&')})){${outside}}else${body}}`
}

const call = (name: string, { args, span }: Application, flow: Flow): string => {
  const { place } = flow
  const at = place.context.at(span)
  const passed = args.map((arg) => `normal(${value(arg, place)},${at})`)
  return `${name}(${[...passed, `()=>{${flow.then(widen(flow.status))}}`].join(',')});`
}

/** Returns statements that run the continuation once per way to satisfy the application `expr`. */
export const functionConjunct = (expr: Application, flow: Flow): string => {
  const { place } = flow
  if (expr.fn.kind === 'Local') {
    const ref = lookup(place.scope, expr.fn.binder)
    if (ref?.kind === 'value' && ref.expander !== undefined) return call(ref.expander, expr, flow)
  }
  const found = literalOf(expr, place)
  if (found === undefined || !canExpand(found.fn, expr)) return guard(expr, flow)
  const name = place.context.fresh('a')
  return block(flow, (inner) => {
    const code = expandedFunction(name, found, expr, inner)
    return `const ${name}=${code};${call(name, expr, inner)}`
  })
}
