/**
 * The conditions of the specification, each with a way to get it wrong. A vector covers one if its step
 * then ends otherwise: so a conjunct is not merely the only false one, it is also seen to matter.
 *
 * All these faults are put into one specification, with a variable that says which is switched on. The
 * options become a variable too, so that it is compiled once for all of them.
 */
import type { ActionName } from '../../src/raft/Actions.ts'
import {
  type Builtin,
  type Definition,
  definitionOf,
  type Expr,
  type Level,
  sourceText,
} from '../../src/tla/Embedding.ts'
import type { Specification } from '../../src/tla/Tla.ts'
import { isObject } from '../../src/trace/Codec.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'

export interface Fault {
  /** The value of the variable `fault` that switches it on, from 1. */
  readonly number: number
  readonly kind: 'conjunct' | 'disjunct' | 'boundary'
  /** The definition that it is in. */
  readonly within: string
  /** What is so where the fault shows: "`N > commitIndex[i]` is false". */
  readonly claim: string
}

type Variant = readonly [kind: Fault['kind'], claim: string, wrong: Expr]

const builtin = ({ span }: Expr, operator: Builtin, ...args: Expr[]): Expr => ({
  kind: 'Builtin',
  operator,
  args,
  span,
  level: 1,
})

const number = ({ span }: Expr, value: number): Expr => ({ kind: 'Number', value, span, level: 0 })

/** TLA+ has no types: that an equation is of numbers is told by its names. */
const OF_NUMBERS = /term|index|offset|round|included|applied/i

/** A comparison that is off by one, either way; and a minimum or maximum that is always the same side. */
const boundaries = (expr: Expr, quote: (of: Expr) => string): readonly Variant[] => {
  const [a, b] = 'args' in expr ? (expr.args as readonly Expr[]) : []
  if (a === undefined || b === undefined) return []
  if (expr.kind === 'Apply' && ['Min', 'Max'].includes(expr.definition.name))
    return [
      ['boundary', `${quote(expr)} is the first of the two`, b],
      ['boundary', `${quote(expr)} is the second of the two`, a],
    ]
  if (expr.kind !== 'Builtin' || expr.level > 1) return []
  const more = (of: Expr) => builtin(expr, '+', of, number(expr, 1))
  const left = builtin(expr, expr.operator, more(a), b)
  const right = builtin(expr, expr.operator, a, more(b))
  const also = (other: Expr): Expr => ({ ...expr, kind: 'Or', items: [expr, other] })
  if (expr.operator === '=' && OF_NUMBERS.test(quote(expr)))
    return [
      ['boundary', `${quote(expr)} fails by one too few`, also(left)],
      ['boundary', `${quote(expr)} fails by one too many`, also(right)],
    ]
  if (!['<', '<=', '>', '>='].includes(expr.operator)) return []
  const [stricter, laxer] = expr.operator.startsWith('<') ? [left, right] : [right, left]
  return [
    ['boundary', `${quote(expr)} only just holds`, stricter],
    ['boundary', `${quote(expr)} only just fails`, laxer],
  ]
}

/** A conjunct or disjunct that is left out. What gives a variable its next value is no condition. */
const omissions = (
  expr: Expr,
  parent: unknown,
  quote: (of: Expr) => string,
): readonly Variant[] => {
  if (expr.level > 1 || (parent !== 'And' && parent !== 'Or')) return []
  const wrong: Expr = { kind: 'Boolean', value: parent === 'And', span: expr.span, level: 0 }
  return [
    parent === 'And'
      ? ['conjunct', `${quote(expr)} is false`, wrong]
      : ['disjunct', `${quote(expr)} is true`, wrong],
  ]
}

/** `x \in {a, b}` is a disjunction too. */
const members = (expr: Expr, quote: (of: Expr) => string): readonly Variant[] => {
  const [x, set] = expr.kind === 'Builtin' && expr.operator === '\\in' ? (expr.args as Expr[]) : []
  if (x === undefined || set?.kind !== 'SetEnum') return []
  return set.items.map((item, k) => [
    'disjunct',
    `${quote(x)} is ${quote(item)}`,
    builtin(expr, '\\in', x, { ...set, items: set.items.toSpliced(k, 1) }),
  ])
}

/** Bags, and the insides of Min and Max, are no rules of Raft. */
const PLUMBING = ['Network', 'RaftState']

/** What is known by its identity, and has no expression in it. */
const KEPT = ['span', 'binder', 'binders', 'params', 'at', 'self']

const ofState = (level: Level): Level => (level === 0 ? 1 : level)

interface Faulty {
  /** With two more variables: `fault` and `Options`. */
  readonly specification: Specification
  /** Those in an action, and in all that it uses. */
  readonly faultsOf: ReadonlyMap<ActionName, ReadonlySet<Fault>>
}

export const withFaults = (given: Specification): Faulty => {
  const quote = ({ span }: Expr) => `\`${sourceText(given, span).replace(/ +/g, ' ')}\``
  const added = ({ span }: Expr, k: number): Expr => ({
    kind: 'Variable',
    index: given.variables.length + k,
    span,
    level: 1,
  })
  const copies = new Map<Definition, { copy: Definition; faults: Set<Fault> }>()
  let count = 0

  const define = (definition: Definition) => {
    const faults = new Set<Fault>()
    const known = copies.get(definition) ?? {
      copy: {
        ...definition,
        level: ofState(definition.level),
        body: rewrite(definition.body, definition, faults) as Expr,
      },
      faults,
    }
    copies.set(definition, known)
    return known
  }

  const rewrite = (
    node: unknown,
    within: Definition,
    found: Set<Fault>,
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
        KEPT.includes(key) ? part : rewrite(part, within, found, node['kind']),
      ]),
    )
    if (!('level' in node)) return parts
    const plain = parts as Expr
    if (plain.kind === 'Constant')
      return given.constants[plain.index]?.name === 'Options' ? added(plain, 1) : plain
    const expr = { ...plain, level: 'value' in plain ? 0 : ofState(plain.level) }
    if (PLUMBING.includes(within.module)) return expr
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
  const faultsOf = new Map<ActionName, ReadonlySet<Fault>>()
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

const isDefinition = (node: unknown): node is Definition => isObject(node) && 'recursive' in node
