/**
 * A site is an expression that reads exactly one variable. It is compiled separately, as a function
 * of that variable and of the values that it captures from its enclosing scope.
 */
import { placeOf } from '../compile/Compiler.ts'
import type { Compiler } from '../compile/Compiler.ts'
import { plain } from '../compile/Context.ts'
import type { CodePlace } from '../compile/Context.ts'
import { value } from '../compile/Expression.ts'
import type { State } from '../compile/CompiledSpec.ts'
import { arrowBody, bind, lookup } from '../compile/Scope.ts'
import type { Scope } from '../compile/Scope.ts'
import type { Expr } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'
import { idOf } from '../explore/ValueIds.ts'
import type { MemoBudget } from './Budget.ts'
import { createProjection, createUpdate, resultFor } from './Columns.ts'
import type { Ids } from '../explore/ValueIds.ts'
import type { MemoColumn, ProjectionColumn, UpdateColumn } from './Columns.ts'
import type { Captures } from './ReadSet.ts'
import { createShape } from './Shape.ts'

type Evaluate = (state: State, captured: readonly Value[]) => Value

export interface Site {
  /** The index of the variable that the expression reads. */
  readonly variable: number
  /** Evaluates the expression in a state, without memoization. */
  readonly evaluate: Evaluate
  readonly projections: ValueTrie<ProjectionColumn>
  readonly updates: ValueTrie<UpdateColumn>
  /**
   * The cached results of the expression on `x'`, where `x` is its variable. They are keyed by the
   * memoized update that computes `x'` from `x`.
   */
  readonly pending: Map<MemoColumn, ValueTrie<ProjectionColumn>>
}

/** A trie that implements a map whose keys are lists of values. */
export interface ValueTrie<T> {
  readonly next: Map<Value, ValueTrie<T>>
  value: T | undefined
}

export const createValueTrie = <T>(): ValueTrie<T> => ({ next: new Map(), value: undefined })

/** Returns the trie node for `key`, creating it if necessary. */
export const nodeAt = <T>(root: ValueTrie<T>, key: readonly Value[]): ValueTrie<T> => {
  let node = root
  for (const value of key) {
    let next = node.next.get(value)
    if (next === undefined) {
      next = createValueTrie()
      node.next.set(value, next)
    }
    node = next
  }
  return node
}

/**
 * Returns the captured names whose values must be passed to a site. Aliases of a state variable are
 * omitted.
 */
export const passedCaptures = (captures: Captures, place: CodePlace): Captures => ({
  definitions: captures.definitions,
  binders: captures.binders.filter((binder) => lookup(place.scope, binder)?.kind !== 'inline'),
})

/** Returns the scope for compiling a site, in which the captured values are `c[0]`, `c[1]`, etc. */
const siteScope = (captures: Captures, place: CodePlace, inner: Scope): Scope => {
  let scope = inner
  for (const binder of captures.binders) {
    const ref = lookup(place.scope, binder)
    if (ref?.kind === 'inline') scope = bind(scope, binder, { ...ref, scope: inner })
  }
  const { binders, definitions } = passedCaptures(captures, place)
  const keys = [...binders, ...definitions]
  keys.forEach((key, k) => {
    scope = bind(scope, key, { kind: 'value', js: `c[${String(k)}]` })
  })
  return scope
}

export interface Sites {
  /**
   * Returns the `Site` for `expr`, its compiled form as a function of `variable`. The caller
   * evaluates the `hoisted` subexpressions and passes their values after those of `captures`.
   */
  site: (
    expr: Expr,
    variable: number,
    captures: Captures,
    place: CodePlace,
    hoisted?: readonly Expr[],
  ) => Site
  projection: (site: Site, side: number, captured: readonly Value[]) => ProjectionColumn
  update: (site: Site, captured: readonly Value[]) => UpdateColumn
  /**
   * Returns a memoized function of a variable's current value that computes its next value with
   * `update` and then evaluates the expression `site` on the result.
   */
  pending: (site: Site, captured: readonly Value[], update: MemoColumn) => ProjectionColumn
}

const compileSite = (
  compiler: Compiler,
  expr: Expr,
  captures: Captures,
  place: CodePlace,
  hoisted: readonly Expr[],
): Evaluate =>
  compiler.linker.link((shared) => {
    const { binders, definitions } = passedCaptures(captures, place)
    const first = binders.length + definitions.length
    const substitutes = new Map(hoisted.map((of, k) => [of, `c[${String(first + k)}]`]))
    const flavor = { ...plain, intercept: (of: Expr) => substitutes.get(of) }
    const at = placeOf({ ...shared, flavor }, 'evaluate')
    // A site receives a single state, and reads both primed and unprimed variables from it.
    const scope = siteScope(captures, place, { ...at.scope, next: 's' })
    const js = value(expr, { ...at, scope })
    return `(s,c,n)=>${arrowBody(at.block, `normal(${js},${shared.at(expr.span)})`)}`
  }) as Evaluate

/** Creates the site registry. Structurally identical expressions share a site and its caches. */
export const createSites = (compiler: Compiler, ids: readonly Ids[], budget: MemoBudget): Sites => {
  const shape = createShape()
  const known = new Map<string, Site>()
  const width = ids.length
  const scratch = new Array<Value>(width)
  const evaluateWith = (site: Site, captured: readonly Value[]) => {
    const { variable, evaluate } = site
    return (of: Value): Value => {
      scratch[variable] = of
      return evaluate(scratch, captured)
    }
  }
  /** Returns a key that records which captured names are aliases of which state variables. */
  const describe = (captures: Captures, place: CodePlace): string =>
    captures.binders
      .map((binder) => {
        const ref = lookup(place.scope, binder)
        return ref?.kind === 'inline' && ref.expr.kind === 'Variable' ? ref.expr.index : ''
      })
      .join()
  return {
    site: (expr, variable, captures, place, hoisted = []) => {
      const keys = [...captures.binders, ...captures.definitions]
      const key = `${String(variable)} ${describe(captures, place)} ${shape(expr, keys, hoisted)}`
      const found = known.get(key)
      if (found !== undefined) return found
      const site: Site = {
        variable,
        evaluate: compileSite(compiler, expr, captures, place, hoisted),
        projections: createValueTrie(),
        updates: createValueTrie(),
        pending: new Map(),
      }
      known.set(key, site)
      return site
    },
    projection: (site, side, captured) => {
      const node = nodeAt(site.projections, [side, ...captured])
      const { variable } = site
      const cell = variable + side * width
      node.value ??= createProjection(
        cell,
        ids[variable] as Ids,
        budget,
        evaluateWith(site, captured),
      )
      return node.value
    },
    pending: (site, captured, update) => {
      const known = site.pending.get(update) ?? createValueTrie<ProjectionColumn>()
      site.pending.set(update, known)
      const node = nodeAt(known, captured)
      const evaluate = evaluateWith(site, captured)
      node.value ??= createProjection(update.cell, update.source, budget, (present) => {
        const id = resultFor(update, idOf(update.source, present)) - 1
        return evaluate(update.source.values[id] as Value)
      })
      return node.value
    },
    update: (site, captured) => {
      const node = nodeAt(site.updates, captured)
      const { variable } = site
      node.value ??= createUpdate(
        variable,
        ids[variable] as Ids,
        budget,
        evaluateWith(site, captured),
      )
      return node.value
    },
  }
}
