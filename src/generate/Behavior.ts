/** Takes steps of the specification, and builds random behaviors from them. No core rule is run. */
import { directSpecRunner } from '../conform/directSpecRunner.ts'
import { type ConformSetup, setUp } from '../conform/setUp.ts'
import { atomsOf } from '../mapping/Atoms.ts'
import { type BoundAction, boundNames, hasRule, isPossible } from '../mapping/Correspondence.ts'
import type { Server } from '../raft/Server.ts'
import { newRng } from '../sim/Rng.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import type { StepTest } from './Goal.ts'
import { leaderCrashes } from './LeaderCrashes.ts'
import { scheduleWithWorkload } from './Workload.ts'

/** A step of the specification. The states are encoded as rows (see `RowSpace.ts`). */
export interface Transition {
  /** The ID of the action instance (see `Bindings.ts`). */
  readonly instance: number
  readonly label: BoundAction
  readonly before: Int32Array
  readonly after: Int32Array
}

/** Consecutive steps from a walker's first state, including the steps of the network. */
export type SpecBehavior = readonly Transition[]

/** A compiled model, with functions that read its states and take its steps. */
export interface Walker {
  readonly setup: ConformSetup
  /** Returns the state at the end of a behavior. */
  readonly lastState: (behavior: SpecBehavior) => Int32Array
  readonly serversIn: (state: Int32Array) => readonly Server[]
  /** Returns the IDs of the messages in flight. */
  readonly messagesIn: (state: Int32Array) => Int32Array
  /** Takes the first of the instances that is enabled and stays within the model's bounds, if any. */
  readonly takeFirst: (state: Int32Array, instances: Iterable<number>) => Transition | undefined
  /** Returns true if a server took the step, so that it has a line in a trace, and it reaches the goal. */
  readonly reachesGoal: (step: Transition) => boolean
}

/** Returns the actions that the model's options rule out. Trying them would only waste time. */
const impossibleActions = ({ specification, interner }: CompiledSpec): readonly string[] => {
  const { options } = atomsOf(specification, interner).constants
  return boundNames.filter((name) => !isPossible(name, options))
}

/** Returns a walker for a model, which starts in the initial state and has no goal. */
export const makeWalker = (machine: CompiledSpec): Walker => {
  const spec = directSpecRunner(machine)
  const setup = setUp(spec, impossibleActions(machine), {})
  const { bindings, bags, states, messagesCell } = setup.sides
  const { space } = spec
  const initial = new Int32Array(space.width)
  space.encode(machine.initialStates()[0] ?? [], initial)
  return {
    setup,
    lastState: (behavior) => behavior.at(-1)?.after ?? initial,
    serversIn: (state) => setup.atoms.serverIds.map((_, k) => states.server(states.at(state, k))),
    messagesIn: (state) => bags.messagesOf(state[messagesCell] ?? 0),
    takeFirst: (before, instances) => {
      spec.goTo(before)
      // A random schedule proposes the same disabled instances many times.
      const tried = new Set<number>()
      for (const instance of instances) {
        if (tried.has(instance)) continue
        tried.add(instance)
        const { handle, label } = bindings.instance(instance)
        if (spec.run(handle) > 0 && spec.bounds.inModel(before, spec.next))
          return { instance, label, before, after: spec.next.slice() }
      }
      return undefined
    },
    reachesGoal: () => false,
  }
}

/** Returns a walker that starts at the end of `prefix` and has the given goal. */
export const towardGoal = (walker: Walker, prefix: SpecBehavior, isReached: StepTest): Walker => {
  const { bindings, spec } = walker.setup.sides
  const start = walker.lastState(prefix)
  return {
    ...walker,
    lastState: (behavior) => behavior.at(-1)?.after ?? start,
    reachesGoal: ({ instance, label, before, after }) => {
      if (!hasRule(label)) return false
      const taken = bindings.instance(instance)
      return isReached({
        action: taken.action,
        args: bindings.argumentsOf(taken),
        before: spec.space.decode(before),
        after: spec.space.decode(after),
      })
    },
  }
}

/** Returns the number of steps that servers take in a behavior, which is the length of its trace. */
export const lengthOf = (behavior: SpecBehavior): number =>
  behavior.filter(({ label }) => hasRule(label)).length

/** Yields the instances that `choose` returns, without end. */
const repeatedly = function* (choose: () => readonly number[]): Generator<number> {
  for (;;) yield* choose()
}

/** The parameters of a random behavior. */
export interface RunParameters {
  readonly seed: number
  /** The number of steps that the servers take. */
  readonly steps: number
  /** Whether leaders crash often (see `LeaderCrashes.ts`). By default, they do not. */
  readonly crashesLeaders?: boolean
}

/** A random behavior, which ends early if it reaches the goal. */
export interface RandomBehavior {
  readonly behavior: SpecBehavior
  readonly isGoalReached: boolean
}

/**
 * Returns a random behavior that depends only on the model and `run`.
 * A next step always exists, because Restart is always enabled and exceeds no bound.
 */
export const randomBehavior = (walker: Walker, run: RunParameters): RandomBehavior => {
  const { seed, steps, crashesLeaders = false } = run
  const schedule = scheduleWithWorkload(walker.setup, seed)
  const { sides, atoms } = walker.setup
  const forcedAction = crashesLeaders ? leaderCrashes(newRng(seed + 1), atoms.commands) : undefined
  const behavior: Transition[] = []
  for (let taken = 0; taken < steps;) {
    const state = walker.lastState(behavior)
    const servers = walker.serversIn(state)
    const messages = walker.messagesIn(state)
    const instances = repeatedly(() => schedule(behavior.length + 1, servers, messages))
    const forced = forcedAction?.(servers)
    const step =
      (forced && walker.takeFirst(state, [sides.bindings.numberOf(forced)])) ??
      walker.takeFirst(state, instances)
    if (step === undefined) break
    behavior.push(step)
    if (walker.reachesGoal(step)) return { behavior, isGoalReached: true }
    if (hasRule(step.label)) taken++
  }
  return { behavior, isGoalReached: false }
}
