/**
 * Searches a state graph for a behavior that satisfies a temporal formula. If such a behavior
 * exists, there is also one in the shape of a lasso, which corresponds to a fair cycle in the
 * product of the graph and the formula's tableau.
 */
import { fairCycle, firstFairNode } from './FairCycle.ts'
import type { StreettCondition, EdgeTest } from './FairCycle.ts'
import { and, itemsOf, not, or } from './Formula.ts'
import type { Formula } from './Formula.ts'
import { createIntList, push } from './Graph.ts'
import type { DirectedGraph } from './Graph.ts'
import { createTableau } from './Tableau.ts'
import type { Tableau, AtomEvaluator } from './Tableau.ts'

/** A state graph that includes stuttering steps and can evaluate atoms on its edges. */
export interface LabeledGraph extends DirectedGraph {
  /** The number of initial states. They have the lowest state numbers. */
  readonly initial: number
  readonly truth: AtomEvaluator
  /** Called once per unit of work. It may throw to abort the search. */
  readonly tick: () => void
}

/**
 * An infinite behavior as step numbers: a `stem` from an initial state, then a repeating `loop`.
 */
export interface Lasso {
  readonly stem: readonly number[]
  readonly loop: readonly number[]
}

/**
 * Returns a test that evaluates a formula on one step, or undefined if the formula contains a
 * temporal operator.
 */
const testOf = (formula: Formula, truth: AtomEvaluator): EdgeTest | undefined => {
  if ('body' in formula) return undefined
  if (formula.kind === 'atom') {
    const holds = truth(formula.atom)
    return (step) => holds(step) === formula.is
  }
  const tests = formula.items.map((item) => testOf(item, truth))
  if (!tests.every((test) => test !== undefined)) return undefined
  return formula.kind === 'and'
    ? (step) => tests.every((test) => test(step))
    : (step) => tests.some((test) => test(step))
}

/** Returns `[F]` if the formula has the form `[]<>F`, and otherwise an empty array. */
const recurring = (formula: Formula): readonly Formula[] =>
  formula.kind === 'always' && formula.body.kind === 'eventually' ? [formula.body.body] : []

/**
 * Converts a formula of the form `<>[]A \/ []<>B`, `<>[]A` or `[]<>B` to a Streett condition, and
 * returns undefined for any other form. These formulas constrain only the loop of a lasso, and each
 * one would double the size of the tableau if it were included there.
 */
const conditionOf = (formula: Formula, truth: AtomEvaluator): StreettCondition | undefined => {
  const items = itemsOf('or', formula)
  const triggering = items.map(not).flatMap(recurring)
  const fulfilling = items.flatMap(recurring)
  if (triggering.length > 1 || triggering.length + fulfilling.length < items.length)
    return undefined
  const triggers = testOf(and(triggering), truth)
  const fulfills = testOf(or(fulfilling), truth)
  return triggers && fulfills && { triggers, fulfills }
}

/**
 * Builds the product of a state graph and a tableau. Each node pairs a state with the obligations
 * that must hold from that state on. Nodes are numbered in breadth-first order.
 */
const productOf = (system: LabeledGraph, tableau: Tableau) => {
  const [state, obligations, parent, arrival] = [
    createIntList(),
    createIntList(),
    createIntList(),
    createIntList(),
  ]
  const [first, target, steps] = [createIntList(), createIntList(), createIntList()]
  const numbers: Int32Array[] = []
  const nodeOf = (to: number, remaining: number, from: number, step: number): number => {
    const known = (numbers[remaining] ??= new Int32Array(system.nodes).fill(-1))
    if (known[to] === -1) {
      known[to] = state.length
      push(state, to)
      push(obligations, remaining)
      push(parent, from)
      push(arrival, step)
    }
    return known[to] as number
  }
  for (let initial = 0; initial < system.initial; initial++) nodeOf(initial, 0, -1, -1)
  push(first, 0)
  for (let node = 0; node < state.length; node++) {
    system.tick()
    const from = state.at[node] as number
    for (let step = system.first[from] as number; step !== system.first[from + 1]; step++)
      for (const remaining of tableau.after(obligations.at[node] as number, step)) {
        push(target, nodeOf(system.target[step] as number, remaining, node, step))
        push(steps, step)
      }
    push(first, target.length)
  }
  return {
    graph: { nodes: state.length, first: first.at, target: target.at },
    stepOf: (edge: number) => steps.at[edge] as number,
    obligationsAfter: (edge: number) => obligations.at[target.at[edge] as number] as number,
    stepsTo: (node: number): readonly number[] => {
      const stem: number[] = []
      for (let at = node; at >= system.initial; at = parent.at[at] as number)
        stem.push(arrival.at[at] as number)
      return stem.reverse()
    },
  }
}

/**
 * Returns a lasso that satisfies the formula, or undefined if no behavior of `system` satisfies it.
 */
export const findLasso = (system: LabeledGraph, formula: Formula): Lasso | undefined => {
  const conjuncts = itemsOf('and', formula)
  const ofLoop = conjuncts.map((conjunct) => conditionOf(conjunct, system.truth))
  const tableau = createTableau(and(conjuncts.filter((_, k) => !ofLoop[k])), system.truth)
  const { graph, stepOf, obligationsAfter, stepsTo } = productOf(system, tableau)
  const conditions = [
    ...tableau.eventualities().map((isFree): StreettCondition => ({
      triggers: () => true,
      fulfills: (edge) => isFree(obligationsAfter(edge)),
    })),
    ...ofLoop
      .filter((condition) => condition !== undefined)
      .map(({ triggers, fulfills }): StreettCondition => ({
        triggers: (edge) => triggers(stepOf(edge)),
        fulfills: (edge) => fulfills(stepOf(edge)),
      })),
  ]
  const start = firstFairNode(graph, conditions)
  if (start === undefined) return undefined
  return { stem: stepsTo(start), loop: fairCycle(graph, conditions, start).map(stepOf) }
}
