/**
 * Translates a TLA+ temporal formula to a propositional `Formula`. Expands definitions, unrolls
 * quantifiers over constant sets, and compiles state predicates and actions to atoms.
 */
import { patterns } from '../compile/Bounds.ts'
import type { Compiler } from '../compile/Compiler.ts'
import {
  argumentOf,
  compileIn,
  evaluateIn,
  levelWithin,
  withArguments,
  withDefinitions,
  withValue,
} from '../compile/Environment.ts'
import type { EvalEnvironment } from '../compile/Environment.ts'
import { unsupported } from '../compile/Unsupported.ts'
import { isExpr } from '../compile/Walk.ts'
import type { QuantifierBound, Expr } from '../names/Ir.ts'
import { items } from '../values/Sequence.ts'
import type { Value } from '../values/Value.ts'
import { always, and, eventually, not, or } from './Formula.ts'
import type { Atom, Formula } from './Formula.ts'

const unsupportedForm = ({ span }: Expr): never =>
  unsupported(
    'a temporal formula of this form; use only `[]`, `<>`, `~>`, WF, SF, IF, Boolean operators and quantifiers over constant sets',
    span,
  )

const positionOf = ({ base }: Compiler, { span }: Expr): number => base.spans.push(span) - 1

const atom = (compiler: Compiler, expr: Expr, env: EvalEnvironment, of: Atom['of']): Formula => {
  const { base } = compiler
  const evaluate = compileIn(compiler, expr, env)
  const at = positionOf(compiler, expr)
  const holds: Atom['holds'] = (state, next) => {
    try {
      return base.boolean(evaluate(state, next), at)
    } catch (error) {
      throw base.locate(error, at)
    }
  }
  return { kind: 'atom', atom: { of, holds }, is: true }
}

/** Returns one environment for each assignment of values to a quantifier's bound variables. */
const choices = (
  compiler: Compiler,
  bounds: readonly QuantifierBound[],
  outer: EvalEnvironment,
): readonly EvalEnvironment[] =>
  patterns(bounds).reduce(
    (envs, { binders, tuple, domain }) => {
      if (levelWithin(compiler, domain, outer) > 0) unsupportedForm(domain)
      const { base } = compiler
      const at = positionOf(compiler, domain)
      const components = (of: Value): readonly Value[] =>
        typeof of === 'object' && of.kind === 'Sequence' && of.length === binders.length
          ? items(of)
          : base.fail('type', `expected a set of tuples of length ${binders.length}`, at)
      const rows = base
        .elements(evaluateIn(compiler, domain, outer, [], []), at)
        .map((element) => (tuple ? components(element) : [element]))
      return envs.flatMap((env) =>
        rows.map((row) =>
          binders.reduce((inner, name, k) => withValue(inner, name, row[k] as Value), env),
        ),
      )
    },
    [outer],
  )

/** Expands WF or SF according to its definition (Specifying Systems, §8.4 and §8.6). */
const fairness = (
  compiler: Compiler,
  { kind, action, subscript, mapped, span }: Expr & { kind: 'WeakFairness' | 'StrongFairness' },
  env: EvalEnvironment,
): Formula => {
  const body: Expr = { kind: 'AngleAction', action, subscript, level: 2, span }
  const taken = atom(compiler, body, env, 'change')
  const disabled = not(
    atom(compiler, { kind: 'Enabled', body, mapped, level: 1, span }, env, 'state'),
  )
  return kind === 'WeakFairness'
    ? always(eventually(or([disabled, taken])))
    : or([eventually(always(disabled)), always(eventually(taken))])
}

/**
 * Returns `premise => conclusion`. Skips the conclusion if the premise is the constant FALSE,
 * because the conclusion may then be undefined or recurse forever.
 */
const implies = (premise: Formula, conclusion: () => Formula): Formula =>
  premise.kind === 'or' && premise.items.length === 0 ? and([]) : or([not(premise), conclusion()])

const connective = (expr: Expr & { kind: 'Builtin' }, inner: (expr: Expr) => Formula): Formula => {
  const [left, right] = expr.args as readonly [Expr, Expr]
  if (expr.operator === '~') return not(inner(left))
  if (expr.operator === '=>') return implies(inner(left), () => inner(right))
  if (expr.operator !== '<=>') return unsupportedForm(expr)
  const both = [inner(left), inner(right)]
  return or([and(both), not(or(both))])
}

/**
 * Translates `expr` to a propositional formula. Throws a TlaError if `expr` has an unsupported
 * temporal form or a constant subexpression fails to evaluate.
 */
export const ground = (compiler: Compiler, expr: Expr, env: EvalEnvironment = []): Formula => {
  const level = levelWithin(compiler, expr, env)
  if (level === 0) {
    const value = evaluateIn(compiler, expr, env, [], [])
    return compiler.base.boolean(value, positionOf(compiler, expr)) ? and([]) : or([])
  }
  if (level < 3) return atom(compiler, expr, env, level === 1 ? 'state' : 'step')
  const inner = (part: Expr): Formula => ground(compiler, part, env)
  switch (expr.kind) {
    case 'And':
      return and(expr.items.map(inner))
    case 'Or':
      return or(expr.items.map(inner))
    case 'Always':
      return always(inner(expr.body))
    case 'Eventually':
      return eventually(inner(expr.body))
    case 'LeadsTo':
      return always(implies(inner(expr.left), () => eventually(inner(expr.right))))
    case 'WeakFairness':
    case 'StrongFairness':
      return fairness(compiler, expr, env)
    case 'Forall':
    case 'Exists': {
      const each = choices(compiler, expr.bounds, env).map((one) =>
        ground(compiler, expr.body, one),
      )
      return expr.kind === 'Forall' ? and(each) : or(each)
    }
    case 'If': {
      const test = inner(expr.test)
      return and([
        implies(test, () => inner(expr.then)),
        implies(not(test), () => inner(expr.otherwise)),
      ])
    }
    case 'Builtin':
      return connective(expr, inner)
    case 'Let':
      return ground(compiler, expr.body, withDefinitions(env, expr.definitions))
    case 'Apply':
      return ground(
        compiler,
        expr.definition.body,
        withArguments(env, expr.definition.params, expr.args),
      )
    case 'Local': {
      const { argument, env: outer } = argumentOf(env, expr.binder)
      return argument && isExpr(argument)
        ? ground(compiler, argument, outer)
        : unsupportedForm(expr)
    }
    default:
      return unsupportedForm(expr)
  }
}
