/**
 * Splits SPECIFICATION and PROPERTY formulas into state predicates, actions and temporal formulas.
 */
import type { Name } from '../syntax/Ast.ts'
import type { Span } from '../syntax/Span.ts'
import type { QuantifierBound, Expr, NamedExpr, OperatorDefinition } from './Ir.ts'
import { levelOfAll } from './Levels.ts'
import { mentions } from './Mentions.ts'
import { enter, standalone } from './Subformula.ts'
import type { Subformula } from './Subformula.ts'
import { isExpr } from '../compile/Walk.ts'
import { reject } from '../syntax/Diagnostic.ts'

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
 * Returns true if a formula is a liveness condition, built from WF, SF, `<>`, `~>` or TRUE. The
 * model checker ignores these conjuncts of a specification when it checks safety.
 *
 * @param entered the definitions that are being examined, which ends the descent into a recursion
 */
const isLiveness = (expr: Expr, entered: readonly OperatorDefinition[] = []): boolean => {
  const holdsFor = (part: Expr): boolean => isLiveness(part, entered)
  switch (expr.kind) {
    case 'WeakFairness':
    case 'StrongFairness':
    case 'Eventually':
    case 'LeadsTo':
      return true
    case 'Boolean':
      return expr.value
    case 'Always':
    case 'Forall':
    case 'Exists':
    case 'Let':
      return holdsFor(expr.body)
    case 'And':
    case 'Or':
      return expr.items.every(holdsFor)
    case 'If':
      return [expr.then, expr.otherwise].every(holdsFor)
    case 'Apply': {
      const { definition } = expr
      return entered.includes(definition) || isLiveness(definition.body, [...entered, definition])
    }
    case 'Builtin':
      return expr.operator === '=>' && expr.args.filter(isExpr).slice(1).every(holdsFor)
    default:
      return false
  }
}

/** Enters the LETs, definitions and parameters that hide the structure of an action or formula. */
const expand = (part: Subformula): Subformula => {
  const inner = standalone(part).level < 2 ? undefined : enter(part)
  return inner === undefined ? part : expand(inner)
}

/** Returns the conjuncts of a SPECIFICATION, looking through LETs and definitions. */
const specificationConjuncts = (part: Subformula): readonly Subformula[] => {
  const expanded = expand(part)
  const { expr, within } = expanded
  return expr.kind === 'And' && standalone(expanded).level >= 2
    ? expr.items.flatMap((item) => specificationConjuncts({ expr: item, within }))
    : [expanded]
}

export interface BehaviorSpec {
  readonly init: Expr
  readonly next: Expr
  /** The `v` of `[][Next]_v`. Absent if the configuration file gives INIT and NEXT. */
  readonly subscript?: Expr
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
 * appear in any order and inside definitions and LETs. Throws a TlaError if the formula has another
 * form.
 */
export const splitSpecification = (spec: Expr, name: Name): BehaviorSpec => {
  const inits: Expr[] = []
  const steps: { readonly next: Expr; readonly subscript: Expr }[] = []
  const fairness: Expr[] = []
  for (const conjunct of specificationConjuncts({ expr: spec, within: [] })) {
    const { expr, within } = conjunct
    const part = standalone(conjunct)
    const body = expr.kind === 'Always' ? expand({ expr: expr.body, within }) : undefined
    if (body?.expr.kind === 'BoxAction')
      steps.push({
        next: standalone({ ...body, expr: body.expr.action }),
        subscript: standalone({ ...body, expr: body.expr.subscript }),
      })
    else if (part.level <= 1) inits.push(part)
    else if (isLiveness(part)) fairness.push(part)
    else
      reject(
        'CFG110',
        `SPECIFICATION ${name.text}: this conjunct must be an initial predicate, \`[][Next]_v\`, or a fairness condition.`,
        part.span,
      )
  }
  const [step, another] = steps
  if (step === undefined)
    return reject(
      'CFG110',
      `SPECIFICATION ${name.text} has no conjunct of the form \`[][Next]_v\`.`,
      name.span,
    )
  if (another !== undefined)
    reject(
      'CFG110',
      `SPECIFICATION ${name.text} has more than one conjunct of the form \`[][Next]_v\`.`,
      another.next.span,
    )
  if (inits.length === 0)
    reject('CFG110', `SPECIFICATION ${name.text} has no initial predicate.`, name.span)
  return { init: conjunction(inits, spec), ...step, fairness }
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
