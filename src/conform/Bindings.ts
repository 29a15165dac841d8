/**
 * Enumerates a model's action instances (actions with all parameters bound) and gives each an ID.
 */
import type { Arguments } from '../raft/Actions.ts'
import type { Value } from '../tla/Tla.ts'
import type { Atoms, Names } from '../mapping/Atoms.ts'
import {
  type BoundAction,
  boundNames,
  consumes,
  type Domains,
  instancesIn,
  instancesWith,
  type ActionKind,
  kindOf,
  parametersOf,
} from '../mapping/Correspondence.ts'
import { type EnvironmentGuard, environmentGuards } from '../mapping/Environment.ts'
import type { Bags } from './Bags.ts'
import type { SpecRunner } from './SpecRunner.ts'

export interface ActionInstance {
  readonly label: BoundAction
  /** The action's index in `boundNames`, the list of all action names in Next. */
  readonly action: number
  readonly kind: ActionKind
  /** The index of the server that takes the action, or -1 for a network action. */
  readonly serverIndex: number
  /** The ID of the message argument, or -1 if the action has none. */
  readonly message: number
  /** The ID of the message that the action removes from the network, or -1 if it removes none. */
  readonly consumed: number
  /** The action's cluster-wide guard, if it has one. */
  readonly environment: EnvironmentGuard | undefined
  /** The handle that `SpecRunner.run` takes for this instance. */
  readonly handle: number
}

export interface Bindings {
  /** The IDs of the instances that have no message argument and therefore apply in every state. */
  readonly fixed: readonly number[]
  /** Returns the IDs of the instances that take the given message as their argument. */
  readonly ofMessage: (message: number) => readonly number[]
  readonly instance: (number: number) => ActionInstance
  /** Returns an instance's arguments as TLA+ values, in the specification's parameter order. */
  readonly argumentsOf: (instance: ActionInstance) => readonly Value[]
  /**
   * Returns the ID of an action instance, assigning a new ID if necessary. Also accepts instances
   * that the model excludes or whose arguments are out of range.
   */
  readonly numberOf: (label: BoundAction) => number
}

/**
 * Converts an action's arguments to TLA+ values, in the specification's parameter order. `message`
 * is the value to use for parameter `m`.
 */
export const alphaArguments = (
  label: BoundAction,
  atoms: Names,
  message: Value,
): readonly Value[] => {
  const given: Partial<Arguments> = label
  return parametersOf(label.action).map((parameter) => {
    switch (parameter) {
      case 'i':
      case 'j':
        return atoms.server.alpha(String(given[parameter]))
      case 'v':
        return atoms.command.alpha(String(given[parameter]))
      case 'c':
      case 'n':
      case 'N':
        return Number(given[parameter])
      case 'newVoters':
        return atoms.servers.alpha(given.newVoters ?? [])
      case 'm':
        return message
    }
  })
}

const keyOf = (label: BoundAction, message: number): string =>
  'm' in label ? `${label.action} ${String(message)}` : JSON.stringify(label)

export const makeBindings = (
  domains: Domains,
  leavesOut: ReadonlySet<string>,
  atoms: Atoms,
  bags: Bags,
  spec: SpecRunner,
): Bindings => {
  const instances: ActionInstance[] = []
  const numbers = new Map<string, number>()
  const byMessage: (readonly number[])[] = []

  const isCompared = ({ action }: BoundAction): boolean => !leavesOut.has(action)

  const argumentsOf = (label: BoundAction, message: number): readonly Value[] =>
    alphaArguments(label, atoms, message < 0 ? false : bags.messageValue(message))

  const bound = (label: BoundAction, message: number): ActionInstance => {
    const kind = kindOf(label.action)
    const actor = 'm' in label ? label.m.dest : label.i
    return {
      label,
      action: boundNames.indexOf(label.action),
      kind,
      serverIndex: kind === 'network' ? -1 : atoms.serverIds.indexOf(actor),
      message,
      consumed: consumes(label.action) ? message : -1,
      environment: environmentGuards[label.action],
      handle: spec.bind(label.action, argumentsOf(label, message)),
    }
  }

  const numberOf = (label: BoundAction): number => {
    const message = 'm' in label ? bags.numberOf(label.m) : -1
    const key = keyOf(label, message)
    const known = numbers.get(key)
    if (known !== undefined) return known
    const number = instances.push(bound(label, message)) - 1
    numbers.set(key, number)
    return number
  }

  return {
    fixed: instancesIn(domains).filter(isCompared).map(numberOf),
    ofMessage: (message) => {
      const known = byMessage[message]
      if (known !== undefined) return known
      const found = instancesWith(bags.message(message)).filter(isCompared).map(numberOf)
      byMessage[message] = found
      return found
    },
    instance: (number) => {
      const found = instances[number]
      if (found === undefined) throw new Error(`unknown action instance ID ${String(number)}`)
      return found
    },
    argumentsOf: ({ label, message }) => argumentsOf(label, message),
    numberOf,
  }
}
