/** Temporal properties on the graph of a complete search: is there a fair behaviour against one? */
import { compilerOf, memoised } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/Machine.ts'
import { usesRegisters } from '../compile/Standard.ts'
import { unsupported } from '../compile/Unsupported.ts'
import { and, itemsOf, not } from '../temporal/Formula.ts'
import type { Atom, Formula } from '../temporal/Formula.ts'
import { ground } from '../temporal/Ground.ts'
import { findLasso } from '../temporal/Lasso.ts'
import type { Behaviours, Lasso } from '../temporal/Lasso.ts'
import { describePath } from './Counterexample.ts'
import type { Finding } from './Counterexample.ts'
import type { StateGraph } from './StateGraph.ts'

/** One way in which a fair behaviour would violate the property of this name. */
export interface Objection {
  readonly name: string
  readonly formula: Formula
}

/** Throws a TlaError where a property, or the fairness that it may assume, cannot be compiled. */
export const objectionsOf = (machine: CompiledSpec): readonly Objection[] => {
  const { temporalProperties, fairness } = machine.specification
  if (temporalProperties.length === 0) return []
  const changing = [...fairness, ...temporalProperties.map(({ expr }) => expr)].find(usesRegisters)
  if (changing) unsupported('TLCGet or TLCSet in a temporal formula', changing.span)
  const compiler = compilerOf(machine)
  const fair = fairness.map((expr) => ground(compiler, expr))
  return temporalProperties.flatMap(({ name, expr }) =>
    itemsOf('or', not(ground(compiler, expr))).map((way) => ({
      name,
      formula: and([way, ...fair]),
    })),
  )
}

/** Pieces of work between two looks at the limits. */
const STRIDE = 1 << 10
const [UNKNOWN, HOLDS, FAILS] = [0, 1, 2]

/** An atom is evaluated where it is asked about, once; most are asked about in few places. */
const behavioursOf = (
  { interner }: CompiledSpec,
  graph: StateGraph,
  evaluating: (state: number) => void,
): Behaviours => {
  let work = 0
  const tick = (): void => {
    if (work++ % STRIDE === 0) interner.guard.look()
  }
  const truth = memoised(({ of, holds }: Atom) => {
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

/** The same behaviour without stuttering, its loop begun as early as can be and gone round once. */
const shortened = ({ stutters }: StateGraph, lasso: Lasso): Lasso => {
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

/** Under a VIEW the graph goes on from a state that only looks like `from`; a run must not. */
const successorLike = (machine: CompiledSpec, from: State, like: State): State => {
  const { view } = machine.specification
  if (view === undefined) return like
  const wanted = machine.evaluate(view, [], like)
  const alike: State[] = []
  machine.successors(from, (_, next) => {
    if (machine.evaluate(view, [], next) === wanted) alike.push(next)
  })
  return alike.find((next) => next.every((value, k) => value === like[k])) ?? alike[0] ?? like
}

const findingOf = (
  machine: CompiledSpec,
  graph: StateGraph,
  name: string,
  lasso: Lasso,
): Finding => {
  const { stem, loop } = shortened(graph, lasso)
  const run = [graph.stateAt(graph.sourceOf((lasso.stem[0] ?? lasso.loop[0]) as number))]
  for (const step of [...stem, ...loop])
    run.push(successorLike(machine, run.at(-1) as State, graph.stateAfter(step)))
  const described = describePath(machine, run)
  const length = stem.length + Math.max(loop.length, 1)
  const trace = described.slice(0, length)
  const back = { to: stem.length, step: described[length]?.step }
  return {
    ending: { _tag: 'Violated', violation: { kind: 'temporal property', name, trace, loop: back } },
    states: run.slice(0, length),
  }
}

/**
 * The first objection that a behaviour bears out. Throws as evaluation does.
 *
 * @param evaluating is told each state before a formula is evaluated in it
 */
export const checkLiveness = (
  machine: CompiledSpec,
  objections: readonly Objection[],
  graph: StateGraph,
  evaluating: (state: number) => void,
): Finding | undefined => {
  const behaviours = behavioursOf(machine, graph, evaluating)
  for (const { name, formula } of objections) {
    const lasso = findLasso(behaviours, formula)
    if (lasso !== undefined) return findingOf(machine, graph, name, lasso)
  }
  return undefined
}
