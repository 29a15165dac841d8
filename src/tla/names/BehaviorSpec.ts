/**
 * Splits SPECIFICATION and PROPERTY formulas into state predicates, actions and temporal formulas.
 */
import type { Name } from '../syntax/Ast.ts'
import type { Span } from '../syntax/Span.ts'
import { reject } from './Context.ts'
import type { QuantifierBound, Expr, NamedExpr } from './Ir.ts'
import { isExpr, levelOfAll } from './Levels.ts'
import { mentions } from './Mentions.ts'

/**
 * Expands action-level and temporal definitions that have no parameters, to expose the structure of
 * a formula such as `Spec`.
 */
const expandDefinitions = (expr: Expr): Expr =>
  expr.kind === 'Apply' && expr.level >= 2 && expr.definition.params.length === 0
    ? expandDefinitions(expr.definition.body)
    : expr

/** Returns the conjuncts of a formula, expanding definitions that have no parameters. */
const conjuncts = (expr: Expr): readonly Expr[] => {
  if (expr.level < 2) return [expr]
  const formula = expandDefinitions(expr)
  return formula.kind === 'And' ? formula.items.flatMap(conjuncts) : [formula]
}

/**
 * Returns true if a formula is a liveness condition, built from WF, SF, `<>` or `~>`. The model
 * checker ignores these conjuncts of a specification when it checks safety.
 */
const isLiveness = (expr: Expr): boolean => {
  switch (expr.kind) {
    case 'WeakFairness':
    case 'StrongFairness':
    case 'Eventually':
    case 'LeadsTo':
      return true
    case 'Always':
      return isLiveness(expr.body)
    case 'Forall':
    case 'Exists':
    case 'Let':
      return isLiveness(expr.body)
    case 'And':
    case 'Or':
      return expr.items.every(isLiveness)
    case 'Apply':
      return isLiveness(expr.definition.body)
    case 'Builtin': {
      const conclusion = expr.operator === '=>' ? expr.args[1] : undefined
      return conclusion !== undefined && isExpr(conclusion) && isLiveness(conclusion)
    }
    default:
      return false
  }
}

export interface BehaviorSpec {
  readonly init: Expr
  readonly next: Expr
  readonly fairness: readonly Expr[]
}

const conjunction = (items: readonly Expr[], source: Expr): Expr => {
  const [only] = items
  return items.length === 1 && only !== undefined
    ? only
    : { kind: 'And', items, level: levelOfAll(items), span: source.span }
}

/**
 * Splits a formula of the form `Init /\ [][Next]_v /\ fairness` into its parts. The conjuncts may
 * appear in any order and inside definitions. Throws a TlaError if the formula has another form.
 */
export const splitSpecification = (spec: Expr, name: Name): BehaviorSpec => {
  const inits: Expr[] = []
  const steps: Expr[] = []
  const fairness: Expr[] = []
  for (const part of conjuncts(spec)) {
    const body = part.kind === 'Always' ? expandDefinitions(part.body) : undefined
    if (body?.kind === 'BoxAction') steps.push(body.action)
    else if (part.level <= 1) inits.push(part)
    else if (isLiveness(part)) fairness.push(part)
    else
      reject(
        'CFG110',
        `SPECIFICATION ${name.text}: this conjunct must be an initial predicate, \`[][Next]_v\`, or a fairness condition.`,
        part.span,
      )
  }
  const [next, another] = steps
  if (next === undefined)
    return reject(
      'CFG110',
      `SPECIFICATION ${name.text} has no conjunct of the form \`[][Next]_v\`.`,
      name.span,
    )
  if (another !== undefined)
    reject(
      'CFG110',
      `SPECIFICATION ${name.text} has more than one conjunct of the form \`[][Next]_v\`.`,
      another.span,
    )
  if (inits.length === 0)
    reject('CFG110', `SPECIFICATION ${name.text} has no initial predicate.`, name.span)
  return { init: conjunction(inits, spec), next, fairness }
}

export interface PropertyGroups {
  readonly invariants: readonly NamedExpr[]
  readonly actionProperties: readonly NamedExpr[]
  readonly initialPredicates: readonly NamedExpr[]
  readonly temporalProperties: readonly NamedExpr[]
}

/**
 * One conjunct of a PROPERTY, classified as an invariant, an action property, an initial predicate
 * or a temporal property.
 */
interface PropertyConjunct {
  readonly of: keyof PropertyGroups
  readonly expr: Expr
}

interface Quantified {
  readonly bounds: readonly QuantifierBound[]
  readonly span: Span
}

/**
 * Moves a universal quantifier over a constant set inside a conjunct. For example,
 * `\A x \in S : []P` becomes `[](\A x \in S : P)`. An action property whose subscript mentions
 * `x` cannot be rewritten this way, so it is checked as a temporal property.
 */
const underForall = (
  { bounds, span }: Quantified,
  conjunct: PropertyConjunct,
): PropertyConjunct => {
  const over = (body: Expr): Expr => ({
    kind: 'Forall',
    bounds,
    body,
    level: body.level,
    span,
  })
  const { expr } = conjunct
  if (expr.kind !== 'BoxAction') return { ...conjunct, expr: over(expr) }
  const binders = bounds.flatMap((b) => b.binders)
  if (binders.some((binder) => mentions(expr.subscript, binder)))
    return { of: 'temporalProperties', expr: over({ kind: 'Always', body: expr, level: 3, span }) }
  return { ...conjunct, expr: { ...expr, action: over(expr.action) } }
}

const classifyConjuncts = (property: Expr, name: Name): readonly PropertyConjunct[] =>
  conjuncts(property).flatMap((part): readonly PropertyConjunct[] => {
    if (part.level <= 1) return [{ of: 'initialPredicates', expr: part }]
    const constant = part.kind === 'Forall' && part.bounds.every((b) => b.domain.level === 0)
    if (part.kind === 'Forall' && constant)
      return classifyConjuncts(part.body, name).map((conjunct) => underForall(part, conjunct))
    const body = part.kind === 'Always' ? expandDefinitions(part.body) : undefined
    if (body !== undefined && body.level <= 1) return [{ of: 'invariants', expr: body }]
    if (body?.kind === 'BoxAction') return [{ of: 'actionProperties', expr: body }]
    if (part.level === 3) return [{ of: 'temporalProperties', expr: part }]
    return reject(
      'CFG111',
      `PROPERTY ${name.text}: this is an action, not a temporal formula. Write \`[][A]_v\` or \`[]<><<A>>_v\`.`,
      part.span,
    )
  })

/**
 * Splits a PROPERTY into conjuncts and groups them by how they are checked. Throws a TlaError if a
 * conjunct is a bare action.
 */
export const splitProperty = (property: Expr, name: Name): PropertyGroups => {
  const classified = classifyConjuncts(property, name)
  const group = (of: keyof PropertyGroups): readonly NamedExpr[] =>
    classified.filter((d) => d.of === of).map(({ expr }) => ({ name: name.text, expr }))
  return {
    invariants: group('invariants'),
    actionProperties: group('actionProperties'),
    initialPredicates: group('initialPredicates'),
    temporalProperties: group('temporalProperties'),
  }
}
