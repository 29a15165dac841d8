/**
 * Generates runs of the specification: random walks, and the shortest run to each of a set of
 * goals.
 */
import { sameState } from '../../src/tla/Embedding.ts'
import type { CompiledSpec, State } from '../../src/tla/Tla.ts'
import type { SpecRun, SpecStep } from './RunTrace.ts'

const withinBounds = (machine: CompiledSpec): ((state: State) => boolean) => {
  const constraints = machine.specification.constraints.map(machine.predicate)
  return (state) => constraints.every((holds) => holds(state))
}

const stepsFrom = (machine: CompiledSpec, state: State): readonly SpecStep[] => {
  const steps: SpecStep[] = []
  machine.successors(state, (label, next) => steps.push({ label, state: next }))
  return steps
}

const initialOf = (machine: CompiledSpec): State => {
  const [initial, another] = machine.initialStates()
  if (initial === undefined || another !== undefined)
    throw new Error('expected a specification with exactly one initial state')
  return initial
}

/**
 * Returns a random walk of up to `length` steps. Every step changes the state and satisfies the
 * model's state constraints. The walk picks an action first and then one of its instances, so that
 * actions with many instances do not crowd out the others.
 *
 * @param choose returns a random integer from 0 to `bound - 1`
 * @param rare actions that disrupt progress, such as timeouts and restarts
 * @param rarity rare actions are eligible with probability 1 / `rarity` at each step, and always
 *   when no other action is enabled
 */
export const walk = (
  machine: CompiledSpec,
  length: number,
  choose: (bound: number) => number,
  rare: ReadonlySet<string>,
  rarity: number,
): SpecRun => {
  const initial = initialOf(machine)
  const inBounds = withinBounds(machine)
  const pick = <A>(from: readonly A[]): A | undefined => from[choose(from.length)]
  const steps: SpecStep[] = []
  let at = initial
  while (steps.length < length) {
    const possible = stepsFrom(machine, at).filter(
      ({ state }) => !sameState(state, at) && inBounds(state),
    )
    const actions = [...new Set(possible.map(({ label }) => label.name))]
    const usual = actions.filter((name) => !rare.has(name))
    const action = pick(usual.length === 0 || choose(rarity) === 0 ? actions : usual)
    const step = pick(possible.filter(({ label }) => label.name === action))
    if (step === undefined) break
    steps.push(step)
    at = step.state
  }
  return { initial, steps }
}

interface Node {
  readonly step: SpecStep
  readonly from: Node | undefined
}

const runTo = (initial: State, node: Node): SpecRun => {
  const steps: SpecStep[] = []
  for (let at: Node | undefined = node; at !== undefined; at = at.from) steps.unshift(at.step)
  return { initial, steps }
}

/**
 * Returns a function that assigns a number to each distinct value. Values are interned, so equal
 * values are identical and get the same number.
 */
const createNumbering = () => {
  const numbers = new Map<unknown, number>()
  return (value: unknown): number => {
    const known = numbers.get(value)
    if (known !== undefined) return known
    numbers.set(value, numbers.size)
    return numbers.size - 1
  }
}

/** Returns the names of the goals that a run reaches, given the run's last two actions. */
export type Goals = (last: string, before: string | undefined) => readonly string[]

/**
 * Returns the shortest run to each goal that is found, by goal name. Uses breadth-first search over
 * (state, last action) pairs.
 *
 * @param maxVisited the search stops after visiting about this many (state, last action) pairs
 * @param goalCount the search stops after finding this many goals; Infinity if the number is
 *   unknown
 */
export const shortestRuns = (
  machine: CompiledSpec,
  goals: Goals,
  maxVisited: number,
  goalCount: number,
): ReadonlyMap<string, SpecRun> => {
  const initial = initialOf(machine)
  const inBounds = withinBounds(machine)
  const number = createNumbering()
  const seen = new Set<string>()
  const keyOf = (state: State): string => state.map(number).join(' ')
  /** The actions that are enabled in each state whose successors have been queued. */
  const expanded = new Map<string, readonly string[]>()
  const found = new Map<string, SpecRun>()
  const queue: (Node | undefined)[] = [undefined]
  for (const from of queue) {
    if (seen.size >= maxVisited || found.size >= goalCount) break
    const [state, before] = [from?.step.state ?? initial, from?.step.label.name]
    const reachesNoNewGoal = (action: string) =>
      goals(action, before).every((goal) => found.has(goal))
    if (expanded.get(keyOf(state))?.every(reachesNoNewGoal)) continue
    const steps = stepsFrom(machine, state)
    expanded.set(
      keyOf(state),
      steps.map(({ label }) => label.name),
    )
    for (const step of steps) {
      const node: Node = { step, from }
      for (const goal of goals(step.label.name, before))
        if (!found.has(goal)) found.set(goal, runTo(initial, node))
      const key = `${step.label.name} ${keyOf(step.state)}`
      if (seen.has(key) || !inBounds(step.state)) continue
      seen.add(key)
      queue.push(node)
    }
  }
  return found
}
