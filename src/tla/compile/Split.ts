/**
 * Splits Next into subactions. The split descends through disjunctions, existential quantifiers,
 * and definitions that only group other actions. It stops at the operator applications that name
 * the individual actions.
 */
import type { Expr, Specification } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'
import { patterns } from './Bounds.ts'
import type { CodegenContext, CodePlace } from './Context.ts'
import { inlineArguments, levelIn } from './Names.ts'
import type { Path } from './Path.ts'
import { bind, lookup } from './Scope.ts'
import type { Scope } from './Scope.ts'
import { reaches } from './Walk.ts'
import { placeOf } from './Compiler.ts'

/** A subaction of Next, before it is compiled. */
export interface Subaction {
  readonly name: string
  readonly path: Path
  /**
   * The outermost quantifier that is enumerated at run time. Undefined if there is none, if it
   * binds a tuple, or if a guard or LET comes before it.
   */
  readonly loop: RuntimeQuantifier | undefined
}

/** The domains of a quantifier that is enumerated at run time, and their scope. */
export interface RuntimeQuantifier {
  readonly domains: readonly Expr[]
  readonly scope: Scope
}

/**
 * A quantifier with more elements than this is enumerated at run time instead of being unrolled.
 */
const maxUnrolledElements = 1000

/** Returns the elements of a constant set expression at compile time. */
export type EvaluateStatic = (expr: Expr, place: CodePlace) => readonly Value[]

interface Walk {
  readonly evaluate: EvaluateStatic
  readonly place: CodePlace
  /** The name of the definition whose body is being split. */
  readonly within: string
  readonly loop: RuntimeQuantifier | undefined
  /**
   * True if this expression is preceded by another conjunct, or is inside a LET or a quantifier
   * that is enumerated at run time.
   */
  readonly isGuarded: boolean
  /** True inside the one conjunct of a conjunction that is being split into subactions. */
  readonly isSplitConjunct: boolean
  /** The variables that earlier conjuncts may have assigned. */
  readonly assigned: ReadonlySet<number>
}

/** Returns true if `expr` consists only of operator applications under `\/`, `\E`, and LET. */
const onlyGroupsActions = (expr: Expr): boolean => {
  switch (expr.kind) {
    case 'Or':
      return expr.items.every(onlyGroupsActions)
    case 'Exists':
    case 'Let':
      return onlyGroupsActions(expr.body)
    case 'Apply':
      return true
    default:
      return false
  }
}

const isGroup = (expr: Expr): boolean =>
  (expr.kind === 'Or' || expr.kind === 'Exists' || expr.kind === 'Let') && onlyGroupsActions(expr)

/**
 * Returns true if `expr` names a disjunction or group of actions, like Next in `Next /\ Record`.
 */
const isNamedGroup = (expr: Expr): boolean =>
  expr.kind === 'Apply' &&
  expr.level === 2 &&
  !expr.definition.recursive &&
  (isGroup(expr.definition.body) || expr.definition.body.kind === 'Or')

const wrap = (parts: readonly Subaction[], around: (rest: Path) => Path): readonly Subaction[] =>
  parts.map((part) => ({ ...part, path: around(part.path) }))

const here = (walk: Walk, name: string): readonly Subaction[] => [
  { name, path: { kind: 'here', name }, loop: walk.loop },
]

/** Chooses the conjunct to split into subactions. Returns its index, or -1 if none qualifies. */
const conjunctToSplit = (items: readonly Expr[]): number => {
  const branching = items.findIndex((item) => item.level === 2 && isGroup(item))
  if (branching >= 0) return branching
  const disjunctive = items.findIndex(
    (item) => item.level === 2 && (item.kind === 'Or' || item.kind === 'Exists'),
  )
  if (disjunctive >= 0) return disjunctive
  const named = items.findIndex(isNamedGroup)
  if (named >= 0) return named
  const applied = items.flatMap((item, k) => (item.kind === 'Apply' && item.level === 2 ? [k] : []))
  return applied.length === 1 ? (applied[0] ?? -1) : -1
}

/** Returns the indexes of the variables that `expr` mentions, directly or through arguments. */
const mentionedVariables = (expr: Expr, scope: Scope): readonly number[] => {
  const found: number[] = []
  reaches(expr, (node) => {
    const ref = node.kind === 'Local' ? lookup(scope, node.binder) : undefined
    if (ref?.kind === 'inline') found.push(...mentionedVariables(ref.expr, ref.scope))
    if (node.kind === 'Variable') found.push(node.index)
    return false
  })
  return found
}

/** Returns true if `expr` depends on the state or on a name that is bound only at run time. */
const isDynamic = (expr: Expr, place: CodePlace): boolean =>
  expr.level > 0 ||
  [...place.context.freeBinders(expr)].some((binder) => {
    const ref = lookup(place.scope, binder)
    if (ref?.kind === 'inline') return isDynamic(ref.expr, { ...place, scope: ref.scope })
    return ref?.kind !== 'constant'
  })

/** Returns every way to choose one value from each list. */
export const combinations = (lists: readonly (readonly Value[])[]): readonly (readonly Value[])[] =>
  lists.reduce<readonly (readonly Value[])[]>(
    (all, list) => all.flatMap((choice) => list.map((value) => [...choice, value])),
    [[]],
  )

const staticDomains = (
  expr: Expr & { kind: 'Exists' | 'Forall' },
  walk: Walk,
): readonly (readonly Value[])[] | undefined => {
  const bound = patterns(expr.bounds)
  if (bound.some(({ domain, tuple }) => tuple || isDynamic(domain, walk.place))) return undefined
  try {
    const lists = bound.map(({ domain }) => walk.evaluate(domain, walk.place))
    const count = lists.reduce((product, list) => product * list.length, 1)
    return count > maxUnrolledElements ? undefined : lists
  } catch {
    // Defer the error to run time, because the search may never evaluate this domain.
    return undefined
  }
}

const splitExists = (
  expr: Expr & { kind: 'Exists' | 'Forall' },
  walk: Walk,
): readonly Subaction[] => {
  const bound = patterns(expr.bounds)
  const lists = staticDomains(expr, walk)
  if (lists === undefined) {
    const binders = bound.flatMap((pattern) => pattern.binders)
    let { scope } = walk.place
    for (const binder of binders) scope = bind(scope, binder, { kind: 'unknown' })
    const isFirst = !walk.isGuarded && walk.loop === undefined && !bound.some((b) => b.tuple)
    const domains = bound.map(({ domain }) => domain)
    const loop = isFirst ? { domains, scope: walk.place.scope } : walk.loop
    const inner = { ...walk, place: { ...walk.place, scope }, loop, isGuarded: true }
    const parts = split(expr.body, inner)
    return wrap(parts, (rest) => ({ kind: 'every', rest }))
  }
  return combinations(lists).flatMap((choice) => {
    let { scope } = walk.place
    bound.forEach((pattern, k) => {
      const value = choice[k] as Value
      for (const binder of pattern.binders) scope = bind(scope, binder, { kind: 'constant', value })
    })
    const parts = split(expr.body, { ...walk, place: { ...walk.place, scope } })
    return wrap(parts, (rest) => ({ kind: 'element', values: choice, rest }))
  })
}

const splitApply = (expr: Expr & { kind: 'Apply' }, walk: Walk): readonly Subaction[] => {
  const { definition, args } = expr
  const isLocal = lookup(walk.place.scope, definition) !== undefined
  const shouldSplit = isGroup(definition.body) || (walk.isSplitConjunct && isNamedGroup(expr))
  if (isLocal || definition.recursive || !shouldSplit) {
    return here(walk, definition.name)
  }
  const scope = inlineArguments(definition.params, args, walk.place)
  const place = { ...walk.place, scope }
  const inner = { ...walk, within: definition.name, place, isSplitConjunct: false }
  return wrap(split(definition.body, inner), (rest) => ({ kind: 'inside', rest }))
}

const splitAnd = (items: readonly Expr[], walk: Walk): readonly Subaction[] => {
  const { place, assigned } = walk
  const index = conjunctToSplit(items)
  const item = items[index]
  const before = items.slice(0, index).filter((other) => levelIn(other, place) === 2)
  const inner = {
    ...walk,
    isGuarded: walk.isGuarded || index > 0,
    isSplitConjunct: true,
    assigned: new Set([
      ...assigned,
      ...before.flatMap((other) => mentionedVariables(other, place.scope)),
    ]),
  }
  // Once all variables are assigned, TLC treats the remaining conjuncts as guards, so do not split
  // them.
  const isTest = inner.assigned.size === place.context.specification.variables.length
  return item === undefined || isTest
    ? here(walk, walk.within)
    : wrap(split(item, inner), (rest) => ({ kind: 'item', index, rest }))
}

const split = (expr: Expr, walk: Walk): readonly Subaction[] => {
  switch (expr.kind) {
    case 'Or':
      return expr.items.flatMap((item, index) =>
        wrap(split(item, walk), (rest) => ({ kind: 'item', index, rest })),
      )
    case 'And':
      return splitAnd(expr.items, walk)
    case 'Exists':
      return splitExists(expr, walk)
    case 'Let': {
      let { scope } = walk.place
      for (const definition of expr.definitions)
        scope = bind(scope, definition, { kind: 'unknown' })
      // A quantifier inside a LET may use the LET's definitions, so its domains cannot be compiled
      // separately.
      const parts = split(expr.body, { ...walk, place: { ...walk.place, scope }, isGuarded: true })
      return wrap(parts, (rest) => ({ kind: 'inside', rest }))
    }
    case 'Apply':
      return splitApply(expr, walk)
    default:
      return here(walk, walk.within)
  }
}

/**
 * Returns the subactions of the next-state action in source order. A subaction that has no name of
 * its own takes the name of the enclosing definition, which may be Next itself.
 */
export const splitNext = (
  specification: Specification,
  context: CodegenContext,
  evaluate: EvaluateStatic,
): readonly Subaction[] => {
  const { next } = specification
  const walk: Walk = {
    evaluate,
    place: placeOf(context, 'next'),
    within: 'Next',
    loop: undefined,
    isGuarded: false,
    isSplitConjunct: false,
    assigned: new Set(),
  }
  if (next.kind !== 'Apply' || next.args.length > 0) return split(next, walk)
  const inner = { ...walk, within: next.definition.name }
  return wrap(split(next.definition.body, inner), (rest) => ({ kind: 'inside', rest }))
}
