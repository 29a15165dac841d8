/** Finds the conditions that decide whether a TLA+ action is enabled, and what it then does. */
import {
  compilerOf,
  type Expr,
  childrenOf,
  instanceOf,
  withArguments,
} from '../../../src/tla/Embedding.ts'
import type { CompiledSpec, State, Value } from '../../../src/tla/Tla.ts'
import {
  bodyOf,
  type Condition,
  conditionOf,
  type ConditionScope,
  isFixed,
  textOf,
  valueOf,
} from './Condition.ts'

/** The source of a top-level TLA+ definition. */
export interface DefinitionSource {
  readonly name: string
  readonly file: string
  readonly firstLine: number
  readonly lines: readonly string[]
}

export interface ActionExplanation {
  readonly isEnabled: boolean
  /** The conjuncts that do not refer to the next state. */
  readonly guards: readonly Condition[]
  /** The conditions of the IF expressions that the action evaluates. Empty if it is disabled. */
  readonly branches: readonly Condition[]
  /** The action, followed by the predicates that its branches and guards use. */
  readonly sources: readonly DefinitionSource[]
  /** The options and the core's source text, if Raft was specialized to the run's options. */
  readonly specialized?: { readonly options: readonly string[]; readonly core: string }
}

const ACTION_LEVEL = 2

const guardsIn = (expr: Expr, scope: ConditionScope): readonly Condition[] => {
  if (expr.kind === 'And') return expr.items.flatMap((item) => guardsIn(item, scope))
  if (expr.level < ACTION_LEVEL) return [conditionOf(expr, scope)]
  if (expr.kind === 'If')
    return guardsIn(valueOf(expr.test, scope) === true ? expr.then : expr.otherwise, scope)
  return expr.kind === 'Let' || expr.kind === 'Apply' ? guardsIn(...bodyOf(expr, scope)) : []
}

/** Operators whose IF expressions implement arithmetic or a data structure, not a rule of Raft. */
const UTILITIES = new Set([
  'Min',
  'Max',
  'TermAt',
  'ConfigurationOf',
  'LatestConfiguration',
  'Send',
  'Discard',
  'Reply',
])

/**
 * The targets that only an option uses. The full specification computes them in every run, but without
 * reads, for example, `m.readRound > 0` is always false and decides nothing.
 */
const OPTION_OF_TARGET = new Map([
  ["readAcks'", 'ReadIndex'],
  ['readRound', 'ReadIndex'],
  ['BackOff', 'ConflictHint'],
])

/** Specialized Raft defines no options, and has only the targets that it uses. */
const isUnused = (target: string, { spec }: ConditionScope): boolean => {
  const option = OPTION_OF_TARGET.get(target) ?? ''
  return spec.specification.definitions.has(option) && spec.evaluate(option, []) === false
}

const branchesInExcept = (
  { base, clauses }: Expr & { readonly kind: 'Except' },
  scope: ConditionScope,
  target: string,
): readonly Condition[] =>
  clauses.flatMap(({ path, at, value, span }) => {
    const { level } = base
    const oldValue = path.reduce<Expr>(
      (outer, key) =>
        'field' in key
          ? { kind: 'Field', record: outer, field: key.field, span, level }
          : { kind: 'FunctionApply', fn: outer, args: [key.index], span, level },
      base,
    )
    return branchesIn(value, { ...scope, env: withArguments(scope.env, [at], [oldValue]) }, target)
  })

/** Returns the condition of each IF that is evaluated in `expr`, which is a part of `target`. */
const branchesIn = (expr: Expr, scope: ConditionScope, target: string): readonly Condition[] => {
  // Under a quantifier or in a function constructor, a condition has no single value.
  if ('bounds' in expr || 'bound' in expr) return []
  if (isUnused(target, scope)) return []
  if (expr.kind === 'Let') return branchesIn(...bodyOf(expr, scope), target)
  if (expr.kind === 'Except') return branchesInExcept(expr, scope, target)
  if (expr.kind === 'Record')
    return expr.fields.flatMap(([name, value]) => branchesIn(value, scope, name))
  if (expr.kind === 'If') {
    const test = conditionOf(expr.test, scope)
    if (test.holds === null) return []
    const taken = test.holds ? expr.then : expr.otherwise
    const text = `${test.holds ? 'THEN' : 'ELSE'} ${textOf(taken, scope)}`
    const rest = branchesIn(taken, scope, target)
    return isFixed(expr.test, scope) ? rest : [{ ...test, selects: [{ target, text }] }, ...rest]
  }
  const children = childrenOf(expr)
  // An IF in an operand, as in Len(IF ...), selects only a part of the target's value.
  const operand = expr.kind === 'And' ? target : target.replace(/^(part of )?/, 'part of ')
  const childTarget = children[0]?.kind === 'Prime' ? textOf(children[0], scope) : operand
  const isRule = expr.kind === 'Apply' && !UTILITIES.has(expr.definition.name)
  return [
    ...children
      .filter(({ level }) => expr.kind !== 'And' || level === ACTION_LEVEL)
      .flatMap((child) => branchesIn(child, scope, childTarget)),
    ...(isRule ? branchesIn(...bodyOf(expr, scope), expr.definition.name) : []),
  ]
}

const flatten = (conditions: readonly Condition[]): readonly Condition[] =>
  conditions.flatMap((condition) => [condition, ...flatten(condition.parts)])

const conjunctsOf = ({ connective, parts }: Condition): readonly Condition[] =>
  connective === 'and' ? parts.flatMap((part) => [part, ...conjunctsOf(part)]) : []

/** Gives a condition and its conjuncts the branches that their occurrences in `tests` select. */
const withSelections = (condition: Condition, tests: readonly Condition[]): Condition => {
  const { text, connective, parts } = condition
  return {
    ...condition,
    selects: tests.filter((test) => test.text === text).flatMap(({ selects = [] }) => selects),
    parts: connective === 'and' ? parts.map((part) => withSelections(part, tests)) : parts,
  }
}

/** Merges each condition into an earlier one that it repeats, or into a conjunct of another. */
const withoutRepeats = (conditions: readonly Condition[]): readonly Condition[] => {
  const texts = conditions.map(({ text }) => text)
  const nested = conditions.flatMap(conjunctsOf).map(({ text }) => text)
  return conditions
    .filter(({ text }, k) => texts.indexOf(text) === k && !nested.includes(text))
    .map((condition) => withSelections(condition, conditions))
}

/** Returns the source of a definition, or nothing for a definition in a LET. */
const sourcesOf = ({ specification }: CompiledSpec, name: string): readonly DefinitionSource[] => {
  const definition = specification.definitions.get(name)
  if (definition === undefined) return []
  const { file, line: firstLine } = definition.span
  const lines =
    specification.sources
      .get(file)
      ?.split('\n')
      .slice(firstLine - 1) ?? []
  // All lines of a definition except the first are indented.
  const length = lines.findIndex((line, k) => k > 0 && !line.startsWith(' '))
  return [{ name, file, firstLine, lines: lines.slice(0, length) }]
}

/** An action with its arguments, and the state in which to evaluate it. */
interface ActionInState {
  readonly spec: CompiledSpec
  readonly action: string
  readonly args: readonly Value[]
  readonly state: State
}

/** Evaluates an action's conditions. Throws if the specification does not define the action. */
export const explainAction = ({ spec, action, args, state }: ActionInState): ActionExplanation => {
  const { body, env } = instanceOf(compilerOf(spec), action, args)
  const scope = { spec, state, env }
  const guards = guardsIn(body, scope)
  const isEnabled = guards.every(({ holds }) => holds === true)
  const branches = isEnabled ? withoutRepeats(branchesIn(body, scope, action)) : []
  const used = flatten([...branches, ...guards]).flatMap(({ definition }) => definition ?? [])
  const sources = [...new Set([action, ...used])].flatMap((name) => sourcesOf(spec, name))
  return { isEnabled, guards, branches, sources }
}
