/**
 * Whether a graph of states has a behaviour that satisfies a formula. If so, it has one that ends
 * in a loop: a fair cycle in the product of the graph and the formula's tableau.
 */
import { fairCycle, firstFairNode } from './FairCycle.ts'
import type { Condition, EdgeTest } from './FairCycle.ts'
import { and, itemsOf, not, or } from './Formula.ts'
import type { Formula } from './Formula.ts'
import { integers, push } from './Graph.ts'
import type { Graph } from './Graph.ts'
import { createTableau } from './Tableau.ts'
import type { Tableau, Truth } from './Tableau.ts'

/** States and steps, stuttering among them. */
export interface Behaviours extends Graph {
  /** The states below this number are initial. */
  readonly initial: number
  readonly truth: Truth
  /** Called for each piece of work; throws to end it. */
  readonly tick: () => void
}

/** The steps from an initial state on, and those that are then repeated for ever. */
export interface Lasso {
  readonly stem: readonly number[]
  readonly loop: readonly number[]
}

/** undefined if one step does not decide the formula. */
const testOf = (formula: Formula, truth: Truth): EdgeTest | undefined => {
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

/** F, of `[]<>F`. */
const recurring = (formula: Formula): readonly Formula[] =>
  formula.kind === 'always' && formula.body.kind === 'eventually' ? [formula.body.body] : []

/** `<>[]A \/ []<>B`, or a half of it, speaks of the loop alone; in the tableau each would double it. */
const conditionOf = (formula: Formula, truth: Truth): Condition | undefined => {
  const items = itemsOf('or', formula)
  const asking = items.map(not).flatMap(recurring)
  const answering = items.flatMap(recurring)
  if (asking.length > 1 || asking.length + answering.length < items.length) return undefined
  const asks = testOf(and(asking), truth)
  const answers = testOf(or(answering), truth)
  return asks && answers && { asks, answers }
}

/** The pairs of a state and of what is demanded from it on, numbered breadth first. */
const productOf = (system: Behaviours, tableau: Tableau) => {
  const [state, demands, parent, arrival] = [integers(), integers(), integers(), integers()]
  const [first, target, steps] = [integers(), integers(), integers()]
  const numbers: Int32Array[] = []
  const nodeOf = (to: number, left: number, from: number, step: number): number => {
    const known = (numbers[left] ??= new Int32Array(system.nodes).fill(-1))
    if (known[to] === -1) {
      known[to] = state.length
      push(state, to)
      push(demands, left)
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
      for (const left of tableau.after(demands.at[node] as number, step)) {
        push(target, nodeOf(system.target[step] as number, left, node, step))
        push(steps, step)
      }
    push(first, target.length)
  }
  return {
    graph: { nodes: state.length, first: first.at, target: target.at },
    stepOf: (edge: number) => steps.at[edge] as number,
    demandsAfter: (edge: number) => demands.at[target.at[edge] as number] as number,
    stepsTo: (node: number): readonly number[] => {
      const stem: number[] = []
      for (let at = node; at >= system.initial; at = parent.at[at] as number)
        stem.push(arrival.at[at] as number)
      return stem.reverse()
    },
  }
}

/** A behaviour that satisfies the formula; undefined if there is none. */
export const findLasso = (system: Behaviours, formula: Formula): Lasso | undefined => {
  const conjuncts = itemsOf('and', formula)
  const ofLoop = conjuncts.map((conjunct) => conditionOf(conjunct, system.truth))
  const tableau = createTableau(and(conjuncts.filter((_, k) => !ofLoop[k])), system.truth)
  const { graph, stepOf, demandsAfter, stepsTo } = productOf(system, tableau)
  const conditions = [
    ...tableau.fulfilments().map((isFree): Condition => ({
      asks: () => true,
      answers: (edge) => isFree(demandsAfter(edge)),
    })),
    ...ofLoop
      .filter((condition) => condition !== undefined)
      .map(({ asks, answers }): Condition => ({
        asks: (edge) => asks(stepOf(edge)),
        answers: (edge) => answers(stepOf(edge)),
      })),
  ]
  const start = firstFairNode(graph, conditions)
  if (start === undefined) return undefined
  return { stem: stepsTo(start), loop: fairCycle(graph, conditions, start).map(stepOf) }
}
