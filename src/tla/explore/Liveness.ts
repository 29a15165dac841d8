/**
 * Checks temporal properties on the complete state graph by searching for a fair behavior that
 * violates one of them.
 */
import { compilerOf } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/CompiledSpec.ts'
import { usesRegisters } from '../compile/Standard.ts'
import { unsupported } from '../compile/Unsupported.ts'
import { and, itemsOf, not } from '../temporal/Formula.ts'
import type { Atom, Formula } from '../temporal/Formula.ts'
import { ground } from '../temporal/Ground.ts'
import { findLasso } from '../temporal/Lasso.ts'
import type { LabeledGraph, Lasso } from '../temporal/Lasso.ts'
import { describePath } from './Counterexample.ts'
import type { ExplorationFinding } from './Counterexample.ts'
import type { StateGraph } from './StateGraph.ts'
import { memoize } from '../compile/memoize.ts'

/**
 * One disjunct of a negated temporal property, conjoined with the specification's fairness
 * conditions. Any behavior that satisfies `formula` violates the property called `name`.
 */
export interface NegatedProperty {
  readonly name: string
  readonly formula: Formula
}

/**
 * Negates each temporal property and returns one entry per disjunct of the negation. Throws a
 * TlaError if a property or a fairness condition cannot be compiled.
 */
export const negateProperties = (compiled: CompiledSpec): readonly NegatedProperty[] => {
  const { temporalProperties, fairness } = compiled.specification
  if (temporalProperties.length === 0) return []
  const withRegisters = [...fairness, ...temporalProperties.map(({ expr }) => expr)].find(
    usesRegisters,
  )
  if (withRegisters) unsupported('TLCGet or TLCSet in a temporal formula', withRegisters.span)
  const compiler = compilerOf(compiled)
  const fair = fairness.map((expr) => ground(compiler, expr))
  return temporalProperties.flatMap(({ name, expr }) =>
    itemsOf('or', not(ground(compiler, expr))).map((disjunct) => ({
      name,
      formula: and([disjunct, ...fair]),
    })),
  )
}

/** The number of work units between checks of the time and memory limits. */
const LIMIT_CHECK_INTERVAL = 1 << 10
const [UNKNOWN, HOLDS, FAILS] = [0, 1, 2]

/**
 * Adds the evaluation of atoms (the state and step predicates in a temporal formula) to a state
 * graph. Atoms are evaluated on demand and cached, because the liveness check needs most atoms in
 * only a few states.
 */
const withAtomEvaluation = (
  { interner }: CompiledSpec,
  graph: StateGraph,
  evaluating: (state: number) => void,
): LabeledGraph => {
  let work = 0
  const tick = (): void => {
    if (work++ % LIMIT_CHECK_INTERVAL === 0) interner.guard.check()
  }
  const truth = memoize(({ of, holds }: Atom) => {
    const known = new Uint8Array(of === 'state' ? graph.nodes : graph.steps)
    return (step: number): boolean => {
      if (of === 'change' && graph.stutters(step)) return false
      const from = graph.sourceOf(step)
      const at = of === 'state' ? from : step
      if (known[at] === UNKNOWN) {
        tick()
        evaluating(from)
        known[at] = holds(graph.stateAt(from), of === 'state' ? [] : graph.stateAfter(step))
          ? HOLDS
          : FAILS
      }
      return known[at] === HOLDS
    }
  })
  return { ...graph, truth, tick }
}

/**
 * Shortens a lasso by removing stuttering steps, reducing the loop to a single period, and starting
 * the loop as early as possible.
 */
const shortenLasso = ({ stutters }: StateGraph, lasso: Lasso): Lasso => {
  const stem = lasso.stem.filter((step) => !stutters(step))
  const rounds = lasso.loop.filter((step) => !stutters(step))
  const period = rounds.findIndex((_, last) =>
    rounds.every((step, k) => step === rounds[(k + last + 1) % rounds.length]),
  )
  const loop = rounds.slice(0, period + 1)
  while (stem.length > 0 && stem.at(-1) === loop.at(-1)) {
    loop.unshift(stem.pop() as number)
    loop.pop()
  }
  return { stem, loop }
}

/**
 * Returns a successor of `from` that has the same view as `like`, preferring `like` itself. With a
 * VIEW, the graph may continue from a different state that has the same view as `from`, but a
 * counterexample must consist of real steps.
 */
const successorWithSameView = (compiled: CompiledSpec, from: State, like: State): State => {
  const { view } = compiled.specification
  if (view === undefined) return like
  const wanted = compiled.evaluate(view, [], like)
  const candidates: State[] = []
  compiled.successors(from, (_, next) => {
    if (compiled.evaluate(view, [], next) === wanted) candidates.push(next)
  })
  return (
    candidates.find((next) => next.every((value, k) => value === like[k])) ?? candidates[0] ?? like
  )
}

const findingOf = (
  compiled: CompiledSpec,
  graph: StateGraph,
  name: string,
  lasso: Lasso,
): ExplorationFinding => {
  const { stem, loop } = shortenLasso(graph, lasso)
  const run = [graph.stateAt(graph.sourceOf((lasso.stem[0] ?? lasso.loop[0]) as number))]
  for (const step of [...stem, ...loop])
    run.push(successorWithSameView(compiled, run.at(-1) as State, graph.stateAfter(step)))
  const described = describePath(compiled, run)
  const length = stem.length + Math.max(loop.length, 1)
  const trace = described.slice(0, length)
  const back = { to: stem.length, step: described[length]?.step }
  return {
    ending: { _tag: 'Violated', violation: { kind: 'temporal property', name, trace, loop: back } },
    states: run.slice(0, length),
  }
}

/**
 * Returns a counterexample for the first negated property that some behavior satisfies, or
 * undefined if all temporal properties hold. Throws a TlaError if evaluation fails.
 *
 * @param evaluating called with a state's number before a formula is evaluated in that state
 */
export const checkLiveness = (
  compiled: CompiledSpec,
  negations: readonly NegatedProperty[],
  graph: StateGraph,
  evaluating: (state: number) => void,
): ExplorationFinding | undefined => {
  const system = withAtomEvaluation(compiled, graph, evaluating)
  for (const { name, formula } of negations) {
    const lasso = findLasso(system, formula)
    if (lasso !== undefined) return findingOf(compiled, graph, name, lasso)
  }
  return undefined
}
