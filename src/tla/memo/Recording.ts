/**
 * The recording flavor of generated code. Each maximal subexpression that reads exactly one
 * variable compiles to a memoized read. An assignment `x' = e` compiles to a memoized update if `e`
 * depends only on `x`, bound names, and hoistable reads of other variables. Any other expression
 * compiles normally, with reads for its subexpressions, which is correct but caches less.
 */
import type { Target } from '../compile/Action.ts'
import type { Flavor, CodePlace } from '../compile/Context.ts'
import { value } from '../compile/Expression.ts'
import { constant, lazy, levelIn, versionOf } from '../compile/Names.ts'
import { arrowBody, bind, createBlock, lookup } from '../compile/Scope.ts'
import { labelOf } from '../compile/Target.ts'
import { isExpr } from '../compile/Walk.ts'
import type { Binder, OperatorDefinition, Expr } from '../names/Ir.ts'
import { hoistsOf } from './Hoists.ts'
import { mayBeLazy, readSetOf } from './ReadSet.ts'
import type { Captures, ReadSet } from './ReadSet.ts'
import { passedCaptures } from './Sites.ts'
import type { Sites } from './Sites.ts'

const notRecordable = 'this code cannot be recorded'

/** Runs `compile`. Returns undefined if the code cannot be recorded and must run unmemoized. */
export const ifRecordable = <T>(compile: () => T): T | undefined => {
  try {
    return compile()
  } catch (error) {
    if (error instanceof Error && error.message === notRecordable) return undefined
    throw error
  }
}

const giveUp = (): never => {
  throw new Error(notRecordable)
}

/**
 * Returns code that evaluates a captured name. If the name is bound to a formula that may branch,
 * the code does not cache the value, because a cached formula no longer branches.
 */
const captured = (key: Binder | OperatorDefinition, place: CodePlace): string => {
  const ref = lookup(place.scope, key)
  switch (ref?.kind) {
    case 'value':
      return ref.js
    case 'constant':
      return constant(ref.value, place.context)
    case 'parameter':
      return `force(${ref.js})`
    case 'lazy':
      return versionOf(ref, place).peek
    default:
      return giveUp()
  }
}

interface CaptureCode {
  readonly js: readonly string[]
  /**
   * True if the expression uses a lazily evaluated name from its enclosing scope. Evaluating that
   * name early may fail or read the state.
   */
  readonly isSpeculative: boolean
  /**
   * True if the expression uses a name for a formula that branches only until its value is cached.
   * Memoizing the expression would skip that caching and change the number of branches.
   */
  readonly mayBranchLater: boolean
}

const captureCode = (captures: Captures, place: CodePlace): CaptureCode => {
  const { binders, definitions } = passedCaptures(captures, place)
  const keys = [...binders, ...definitions]
  return {
    js: keys.map((key) => captured(key, place)),
    isSpeculative: keys.some((key) => {
      const kind = lookup(place.scope, key)?.kind
      return kind === 'lazy' || kind === 'parameter'
    }),
    mayBranchLater: keys.some((key) => {
      const ref = lookup(place.scope, key)
      return ref?.kind === 'lazy' && ref.branching === 'once' && place.context.mayBranch(ref.expr)
    }),
  }
}

const isPrimed = (place: CodePlace): boolean => place.scope.state === place.scope.next

/** Returns a thunk that evaluates `expr` in source order, and each lazy name only when needed. */
const inOrder = (expr: Expr, place: CodePlace): string => {
  const block = createBlock()
  const js = value(expr, { ...place, block, scope: { ...place.scope, inOrder: true } })
  return `()=>${arrowBody(block, js)}`
}

const first = (variables: ReadonlySet<number>): number => [...variables][0] ?? 0

/**
 * Returns code for a memoized read of one variable in the current state, a complete next state, or
 * a next state that is being assigned. Returns undefined if the captured names must not be
 * evaluated early.
 */
const readJs = (
  expr: Expr,
  readSet: ReadSet,
  place: CodePlace,
  sites: Sites,
): string | undefined => {
  const { js, isSpeculative, mayBranchLater } = captureCode(readSet.captures, place)
  const mustNotSpeculate = isSpeculative && place.scope.inOrder === true
  if (mustNotSpeculate || mayBranchLater) return undefined
  const isNext = readSet.primed.size > 0
  const variable = first(isNext ? readSet.primed : readSet.variables)
  const of = place.context.embed(sites.site(expr, variable, readSet.captures, place))
  const isPending = isNext && place.scope.mode === 'next'
  const from = isPending ? place.scope.next : isNext ? '1' : '0'
  const name = isPending ? 'readPending' : 'read'
  if (!isSpeculative) return `${name}(${of},${from},[${js.join(',')}])`
  return `${name}Or(${of},${from},()=>[${js.join(',')}],${inOrder(expr, place)})`
}

/**
 * Compiles a primed call that reads several variables. The code records a dependency on the entire
 * value of each.
 */
const fullReadJs = (expr: Expr, readSet: ReadSet, place: CodePlace, sites: Sites): string => {
  const { js } = captureCode(readSet.captures, place)
  const variables = [...readSet.primed]
  const site = sites.site(expr, first(readSet.primed), readSet.captures, place)
  const given = String(place.scope.mode === 'evaluate')
  const args = [place.context.embed(site), `[${variables.join(',')}]`, given]
  return `evaluateWithFullReads(${[...args, `[${js.join(',')}]`, place.scope.state].join(',')})`
}

const interceptPrimed = (
  expr: Expr,
  readSet: ReadSet | undefined,
  place: CodePlace,
  sites: Sites,
): string | undefined => {
  if (expr.kind !== 'Apply' && expr.kind !== 'ApplyLocal') return undefined
  if (readSet === undefined) return giveUp()
  if (readSet.primed.size === 0) return undefined
  return expr.kind === 'Apply' ? fullReadJs(expr, readSet, place, sites) : undefined
}

/**
 * Returns true if the definition reads primed variables that are still being assigned. Such a
 * definition must be inlined, because its compiled function expects a complete next state.
 */
const primesSlots = (definition: OperatorDefinition, place: CodePlace): boolean =>
  place.scope.mode === 'next' &&
  definition.level >= 2 &&
  lookup(place.scope, definition) === undefined

const expanded = (expr: Expr & { kind: 'Apply' }, place: CodePlace): string => {
  const { definition, args } = expr
  if (definition.recursive) return giveUp()
  let { scope } = place
  definition.params.forEach((param, k) => {
    const arg = args[k]
    if (arg === undefined) return
    const ref = isExpr(arg)
      ? lazy(arg, place)
      : ({ kind: 'inline operator', operator: arg, scope: place.scope } as const)
    scope = bind(scope, param, ref)
  })
  return value(definition.body, { ...place, scope })
}

export const recording = (sites: Sites): Flavor => ({
  checkCall: (definition, place) => {
    if (primesSlots(definition, place)) giveUp()
  },
  intercept: (expr, place) => {
    if (expr.kind === 'Enabled') return giveUp()
    if (expr.kind === 'Local' || expr.kind === 'Prime') return undefined
    if (levelIn(expr, place) === 0) return undefined
    if (expr.kind === 'Variable' && isPrimed(place) && place.scope.mode === 'next') {
      return `assigned(readSlot(${String(expr.index)},${place.scope.state}),${String(expr.index)})`
    }
    const readSet = readSetOf(expr, place)
    const read =
      readSet !== undefined &&
      readSet.variables.size + readSet.primed.size === 1 &&
      !mayBeLazy(expr) &&
      readJs(expr, readSet, place, sites)
    if (typeof read === 'string') return read
    if (isPrimed(place)) return interceptPrimed(expr, readSet, place, sites)
    return expr.kind === 'Apply' && primesSlots(expr.definition, place)
      ? expanded(expr, place)
      : undefined
  },
})

/**
 * Compiles `expr` as a memoized update of `variable`. Returns undefined if `expr` cannot be
 * memoized as an update.
 */
const updateJs = (
  variable: number,
  expr: Expr,
  place: CodePlace,
  sites: Sites,
): string | undefined => {
  const hoisted = hoistsOf(expr, variable, place)
  const readSet = hoisted && readSetOf(expr, place, new Set(hoisted))
  if (!hoisted || !readSet?.variables.has(variable)) return undefined
  const { js, mayBranchLater } = captureCode(readSet.captures, place)
  if (mayBranchLater) return undefined
  const values = [...js, ...hoisted.map((of) => value(of, place))].join(',')
  const site = place.context.embed(sites.site(expr, variable, readSet.captures, place, hoisted))
  return `update(${String(variable)},${site},()=>[${values}],${inOrder(expr, place)})`
}

/** Returns a target that assigns slots like `plainTarget` and records how each was computed. */
export const recordingTarget = (sites: Sites): Target => {
  const slot = (variable: number): string => `n[${String(variable)}]`
  const normal = (js: string, of: Expr, place: CodePlace): string =>
    `normal(${js},${place.context.at(of.span)})`
  return {
    slots: 'n',
    assign: (variable, to, place) => {
      const v = String(variable)
      if (to === 'unchanged') return `${slot(variable)}=s[${v}];put(${v},'unchanged');`
      const update = updateJs(variable, to, place, sites)
      return update === undefined
        ? `${slot(variable)}=${normal(value(to, place), to, place)};put(${v},'constant');`
        : `${slot(variable)}=${normal(update, to, place)};`
    },
    assignJs: (variable, js) => `${slot(variable)}=${js};put(${String(variable)},'constant');`,
    read: (variable) => `readSlot(${String(variable)},n)`,
    clear: (variable) => `${slot(variable)}=undefined;`,
    equals: (variable, to, place) => {
      const read = `readSlot(${String(variable)},n)`
      if (to !== 'unchanged') return `eq(${read},${value(to, place)},${place.context.at(to.span)})`
      const present: Expr = { kind: 'Variable', index: variable, level: 1, span: noSpan }
      return `${read}===${value(present, place)}`
    },
    label: (name, args, place) => `label=${labelOf(name, args, place)};`,
  }
}

const noSpan = { file: '', line: 0, column: 0, endLine: 0, endColumn: 0 }
