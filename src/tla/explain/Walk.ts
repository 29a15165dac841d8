/**
 * An interpreter that evaluates an action one conjunct at a time, in the same order as the compiled
 * code, and records where each branch fails. It is slow, so it is used only for diagnostics.
 */
import type { Compiler } from '../compile/Compiler.ts'
import { patterns } from '../compile/Bounds.ts'
import type { State } from '../compile/CompiledSpec.ts'
import { isExpr } from '../compile/Walk.ts'
import type { QuantifierBound, Expr } from '../names/Ir.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import { at } from '../values/Sequence.ts'
import type { Value } from '../values/Value.ts'
import {
  assignedVariable,
  evaluateIn,
  withArguments,
  withDefinitions,
  withValue,
} from '../compile/Environment.ts'
import type { EvalEnvironment } from '../compile/Environment.ts'

export type Slots = readonly (Value | undefined)[]

export interface FailedBranch {
  readonly expr: Expr
  readonly env: EvalEnvironment
  readonly next: Slots
  readonly progress: number
  readonly error: string | undefined
}

interface BranchState {
  readonly env: EvalEnvironment
  readonly next: Slots
  /** The number of conjuncts that have held so far on this branch. */
  readonly progress: number
}

type Continuation = (next: Slots, progress: number) => void

interface Walker {
  readonly compiler: Compiler
  readonly state: State
  readonly failures: FailedBranch[]
  /** True once every conjunct has held on some branch. */
  isEnabled: boolean
}

/** The interpreter stops after this many failed branches. */
const maxFailures = 200

const value = (walker: Walker, expr: Expr, point: BranchState): Value =>
  evaluateIn(walker.compiler, expr, point.env, walker.state, point.next)

const failed = (walker: Walker, expr: Expr, point: BranchState, error?: string): void => {
  if (walker.failures.length < maxFailures) walker.failures.push({ expr, ...point, error })
}

const passed = (point: BranchState, then: Continuation, next: Slots = point.next): void => {
  then(next, point.progress + 1)
}

const test = (walker: Walker, expr: Expr, point: BranchState, then: Continuation): void => {
  if (value(walker, expr, point) === true) passed(point, then)
  else failed(walker, expr, point)
}

const all = (
  walker: Walker,
  items: readonly Expr[],
  point: BranchState,
  then: Continuation,
): void => {
  const [first, ...rest] = items
  if (first === undefined) {
    then(point.next, point.progress)
    return
  }
  visit(walker, first, point, (next, progress) => {
    all(walker, rest, { env: point.env, next, progress }, then)
  })
}

/** Returns one environment for each combination of elements that a quantifier can bind. */
const choices = (
  walker: Walker,
  bounds: readonly QuantifierBound[],
  point: BranchState,
): readonly EvalEnvironment[] =>
  patterns(bounds).reduce<readonly EvalEnvironment[]>(
    (envs, { binders, tuple, domain }) => {
      const elements = walker.compiler.base.elements(value(walker, domain, point), -1)
      return envs.flatMap((env) =>
        elements.map((element) =>
          binders.reduce((inner, binder, k) => {
            const isTuple = tuple && typeof element === 'object' && element.kind === 'Sequence'
            return withValue(inner, binder, isTuple ? at(element, k + 1) : element)
          }, env),
        ),
      )
    },
    [point.env],
  )

const exists = (
  walker: Walker,
  expr: Expr & { kind: 'Exists' | 'Forall' },
  point: BranchState,
  then: Continuation,
): void => {
  const envs = choices(walker, expr.bounds, point)
  if (envs.length === 0) failed(walker, expr, point)
  for (const env of envs) visit(walker, expr.body, { ...point, env }, then)
}

const forall = (
  walker: Walker,
  expr: Expr & { kind: 'Exists' | 'Forall' },
  point: BranchState,
  then: Continuation,
): void => {
  const envs = choices(walker, expr.bounds, point)
  const from = (k: number, next: Slots, progress: number): void => {
    const env = envs[k]
    if (env === undefined) then(next, progress)
    else visit(walker, expr.body, { env, next, progress }, (n, p) => from(k + 1, n, p))
  }
  from(0, point.next, point.progress)
}

const put = (next: Slots, variable: number, of: Value): Slots =>
  next.map((old, k) => (k === variable ? of : old))

const assign = (
  walker: Walker,
  expr: Expr & { kind: 'Builtin' },
  point: BranchState,
  then: Continuation,
): void => {
  const [left, right] = expr.args.filter(isExpr)
  const variable = left && assignedVariable(walker.compiler, left, point.env)
  if (right === undefined || variable === undefined || point.next[variable] !== undefined) {
    test(walker, expr, point, then)
    return
  }
  const of = value(walker, right, point)
  const options = expr.operator === '=' ? [of] : walker.compiler.base.elements(of, -1)
  if (options.length === 0) failed(walker, expr, point)
  for (const option of options) passed(point, then, put(point.next, variable, option))
}

const builtin = (
  walker: Walker,
  expr: Expr & { kind: 'Builtin' },
  point: BranchState,
  then: Continuation,
): void => {
  const [left, right] = expr.args.filter(isExpr)
  if (expr.operator === '=>' && left !== undefined && right !== undefined) {
    if (value(walker, left, point) === true) visit(walker, right, point, then)
    else passed(point, then)
    return
  }
  if (expr.operator === '=' || expr.operator === '\\in') assign(walker, expr, point, then)
  else test(walker, expr, point, then)
}

const unchanged = (walker: Walker, body: Expr, point: BranchState, then: Continuation): void => {
  if (body.kind === 'Variable') {
    const { index } = body
    const present = walker.state[index] as Value
    const next = point.next[index]
    if (next === undefined) then(put(point.next, index, present), point.progress)
    else if (next === present) then(point.next, point.progress)
    else failed(walker, body, point)
    return
  }
  if (body.kind === 'Apply' && body.args.length === 0) {
    unchanged(walker, body.definition.body, point, then)
    return
  }
  if (body.kind !== 'Tuple') {
    test(walker, { ...body, kind: 'Unchanged', body }, point, then)
    return
  }
  const from = (k: number, next: Slots): void => {
    const item = body.items[k]
    if (item === undefined) passed(point, then, next)
    else unchanged(walker, item, { ...point, next }, (n) => from(k + 1, n))
  }
  from(0, point.next)
}

const conditional = (
  walker: Walker,
  expr: Expr & { kind: 'Case' },
  point: BranchState,
  then: Continuation,
): void => {
  const arm = expr.arms.find(({ guard }) => value(walker, guard, point) === true)
  const chosen = arm?.value ?? expr.otherwise
  if (chosen === undefined)
    failed(walker, expr, point, 'no CASE guard is TRUE, and there is no OTHER arm')
  else visit(walker, chosen, point, then)
}

const enter = (walker: Walker, expr: Expr, point: BranchState, then: Continuation): void => {
  const { env } = point
  switch (expr.kind) {
    case 'And':
      return all(walker, expr.items, point, then)
    case 'Or':
      return expr.items.forEach((item) => visit(walker, item, point, then))
    case 'Exists':
      return exists(walker, expr, point, then)
    case 'Forall':
      return forall(walker, expr, point, then)
    case 'If': {
      const holds = value(walker, expr.test, point) === true
      return visit(walker, holds ? expr.then : expr.otherwise, point, then)
    }
    case 'Case':
      return conditional(walker, expr, point, then)
    case 'Let': {
      const inner = withDefinitions(env, expr.definitions)
      return visit(walker, expr.body, { ...point, env: inner }, then)
    }
    case 'Apply': {
      const { definition, args } = expr
      if (definition.recursive) return test(walker, expr, point, then)
      const inner = withArguments(env, definition.params, args)
      return visit(walker, definition.body, { ...point, env: inner }, then)
    }
    case 'Builtin':
      return builtin(walker, expr, point, then)
    case 'Unchanged':
      return unchanged(walker, expr.body, point, then)
    default:
      return test(walker, expr, point, then)
  }
}

const visit = (walker: Walker, expr: Expr, point: BranchState, then: Continuation): void => {
  if (walker.isEnabled || walker.failures.length >= maxFailures) return
  try {
    enter(walker, expr, point, then)
  } catch (error) {
    if (!(error instanceof TlaError)) throw error
    failed(walker, expr, point, error.diagnostic.message)
  }
}

/** Returns the first false conjunct of each branch of an action, or none if it is enabled. */
export const failedBranches = (
  compiler: Compiler,
  expr: Expr,
  env: EvalEnvironment,
  state: State,
): readonly FailedBranch[] => {
  const walker: Walker = { compiler, state, failures: [], isEnabled: false }
  visit(walker, expr, { env, next: state.map(() => undefined), progress: 0 }, () => {
    walker.isEnabled = true
  })
  return walker.isEnabled ? [] : walker.failures
}
