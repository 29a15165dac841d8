/**
 * Mutates each condition in the specification. A vector covers a condition if mutating the
 * condition changes the vector's outcome.
 *
 * All mutations are compiled into one specification, in which the variable `fault` selects the
 * active mutation. This technique is known as mutant schemata. `Options` also becomes a variable,
 * so that one compilation serves every set of options.
 */
import type { ActionName } from '../../src/raft/Actions.ts'
import {
  type Builtin,
  type OperatorDefinition,
  definitionOf,
  type Expr,
  type Level,
  sourceText,
} from '../../src/tla/Embedding.ts'
import type { Specification } from '../../src/tla/Tla.ts'
import { isObject } from '../../src/trace/Codec.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'

/** A mutation of one condition in the specification. */
export interface ConditionMutation {
  /** The value of the variable `fault` that activates this mutation. Numbering starts at 1. */
  readonly number: number
  readonly kind: 'conjunct' | 'disjunct' | 'boundary'
  /** The name of the definition that contains the condition. */
  readonly within: string
  /**
   * Describes the situation in which the mutated condition differs from the original, such as "`N >
   * commitIndex[i]` is false".
   */
  readonly claim: string
}

type Variant = readonly [kind: ConditionMutation['kind'], claim: string, mutated: Expr]

const builtin = ({ span }: Expr, operator: Builtin, ...args: Expr[]): Expr => ({
  kind: 'Builtin',
  operator,
  args,
  span,
  level: 1,
})

const number = ({ span }: Expr, value: number): Expr => ({ kind: 'Number', value, span, level: 0 })

/**
 * Words that mark an equality as a comparison of numbers. TLA+ has no types that would show this.
 */
const NUMERIC_NAMES = /term|index|offset|round|included|applied/i

/**
 * Returns off-by-one mutations of a comparison, or mutations that replace a Min or Max call with
 * one of its arguments.
 */
const boundaries = (expr: Expr, quote: (of: Expr) => string): readonly Variant[] => {
  const [a, b] = 'args' in expr ? (expr.args as readonly Expr[]) : []
  if (a === undefined || b === undefined) return []
  // Max(0, a - b) is how the specification subtracts natural numbers, so it is not a condition.
  if (expr.kind === 'Apply' && quote(expr).startsWith('`Max(0, ')) return []
  if (expr.kind === 'Apply' && ['Min', 'Max'].includes(expr.definition.name))
    return [
      ['boundary', `${quote(expr)} returns its first argument`, b],
      ['boundary', `${quote(expr)} returns its second argument`, a],
    ]
  if (expr.kind !== 'Builtin' || expr.level > 1) return []
  const plusOne = (of: Expr) => builtin(expr, '+', of, number(expr, 1))
  const left = builtin(expr, expr.operator, plusOne(a), b)
  const right = builtin(expr, expr.operator, a, plusOne(b))
  const also = (other: Expr): Expr => ({ ...expr, kind: 'Or', items: [expr, other] })
  if (expr.operator === '=' && NUMERIC_NAMES.test(quote(expr)))
    return [
      ['boundary', `${quote(expr)} fails because the left side is 1 too low`, also(left)],
      ['boundary', `${quote(expr)} fails because the left side is 1 too high`, also(right)],
    ]
  if (!['<', '<=', '>', '>='].includes(expr.operator)) return []
  const [stricter, looser] = expr.operator.startsWith('<') ? [left, right] : [right, left]
  return [
    ['boundary', `${quote(expr)} holds at the boundary`, stricter],
    ['boundary', `${quote(expr)} fails at the boundary`, looser],
  ]
}

/**
 * Returns the mutation that drops a conjunct or disjunct. Skips expressions with primed variables.
 */
const omissions = (
  expr: Expr,
  parent: unknown,
  quote: (of: Expr) => string,
): readonly Variant[] => {
  if (expr.level > 1 || (parent !== 'And' && parent !== 'Or')) return []
  const mutated: Expr = { kind: 'Boolean', value: parent === 'And', span: expr.span, level: 0 }
  return [
    parent === 'And'
      ? ['conjunct', `${quote(expr)} is false`, mutated]
      : ['disjunct', `${quote(expr)} is true`, mutated],
  ]
}

/** Treats `x \in {a, b}` as a disjunction, and returns the mutations that drop one element. */
const members = (expr: Expr, quote: (of: Expr) => string): readonly Variant[] => {
  const [x, set] = expr.kind === 'Builtin' && expr.operator === '\\in' ? (expr.args as Expr[]) : []
  if (x === undefined || set?.kind !== 'SetEnum') return []
  return set.items.map((item, k) => [
    'disjunct',
    `${quote(x)} is ${quote(item)}`,
    builtin(expr, '\\in', x, { ...set, items: set.items.toSpliced(k, 1) }),
  ])
}

/** Modules that are not mutated, because they define helpers such as bags, Min and Max. */
const HELPER_MODULES = ['Network', 'RaftState']

/**
 * Syntax tree keys whose values are shared instead of copied, because those values are compared by
 * identity and contain no expressions.
 */
const SHARED_KEYS = ['span', 'binder', 'binders', 'params', 'at', 'self']

const atLeastStateLevel = (level: Level): Level => (level === 0 ? 1 : level)

export interface MutatedSpec {
  /** The specification with all mutations, and with the added variables `fault` and `Options`. */
  readonly specification: Specification
  /** The mutations in each action, including those in the definitions that the action uses. */
  readonly faultsOf: ReadonlyMap<ActionName, ReadonlySet<ConditionMutation>>
}

/** Returns a copy of the specification with every mutation, each guarded by a test of `fault`. */
export const withMutations = (given: Specification): MutatedSpec => {
  const quote = ({ span }: Expr) => `\`${sourceText(given, span).replace(/ +/g, ' ')}\``
  const added = ({ span }: Expr, k: number): Expr => ({
    kind: 'Variable',
    index: given.variables.length + k,
    span,
    level: 1,
  })
  const copies = new Map<
    OperatorDefinition,
    { copy: OperatorDefinition; faults: Set<ConditionMutation> }
  >()
  let count = 0

  const define = (definition: OperatorDefinition) => {
    const faults = new Set<ConditionMutation>()
    const known = copies.get(definition) ?? {
      copy: {
        ...definition,
        level: atLeastStateLevel(definition.level),
        body: rewrite(definition.body, definition, faults) as Expr,
      },
      faults,
    }
    copies.set(definition, known)
    return known
  }

  const rewrite = (
    node: unknown,
    within: OperatorDefinition,
    found: Set<ConditionMutation>,
    parent?: unknown,
  ): unknown => {
    if (Array.isArray(node)) return node.map((item) => rewrite(item, within, found, parent))
    if (isDefinition(node)) {
      const { copy, faults } = define(node)
      faults.forEach((fault) => found.add(fault))
      return copy
    }
    if (!isObject(node)) return node
    const parts: unknown = Object.fromEntries(
      Object.entries(node).map(([key, part]) => [
        key,
        SHARED_KEYS.includes(key) ? part : rewrite(part, within, found, node['kind']),
      ]),
    )
    if (!('level' in node)) return parts
    const rewritten = parts as Expr
    if (rewritten.kind === 'Constant')
      return given.constants[rewritten.index]?.name === 'Options' ? added(rewritten, 1) : rewritten
    const expr = {
      ...rewritten,
      level: 'value' in rewritten ? 0 : atLeastStateLevel(rewritten.level),
    }
    if (HELPER_MODULES.includes(within.module)) return expr
    return [
      ...omissions(expr, parent, quote),
      ...members(expr, quote),
      ...boundaries(expr, quote),
    ].reduce<Expr>((otherwise, [kind, claim, then]) => {
      found.add({ number: ++count, kind, within: within.name, claim })
      const test = builtin(expr, '=', added(expr, 0), number(expr, count))
      return { kind: 'If', test, then, otherwise, span: expr.span, level: expr.level }
    }, expr)
  }

  const definitions = new Map(given.definitions)
  const faultsOf = new Map<ActionName, ReadonlySet<ConditionMutation>>()
  for (const action of ACTIONS) {
    const { copy, faults } = define(definitionOf(given, action))
    const at = { span: copy.span, level: 2 } as const
    const kept = [0, 1].map((k): Expr => ({ ...at, kind: 'Unchanged', body: added(copy.body, k) }))
    definitions.set(action, { ...copy, body: { ...at, kind: 'And', items: [copy.body, ...kept] } })
    faultsOf.set(action, faults)
  }
  const { span } = definitionOf(given, 'Next')
  const variables = [...given.variables, { name: 'fault', span }, { name: 'Options', span }]
  return { specification: { ...given, definitions, variables }, faultsOf }
}

const isDefinition = (node: unknown): node is OperatorDefinition =>
  isObject(node) && 'recursive' in node
