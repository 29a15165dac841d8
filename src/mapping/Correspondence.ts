/**
 * Pairs each action of the specification's `Next` with the core rule of the same name, and
 * enumerates the action's instances. The parameter ranges are deliberately wider than the guards of
 * the action and the rule allow, so that an instance that only one of them enables is always tried.
 */
import { type ActionName, actions, type Arguments, type Label } from '../raft/Actions.ts'
import type { Message } from '../raft/Message.ts'
import type { Command, Index, ServerId } from '../raft/Scalars.ts'
import type { Options } from '../raft/Constants.ts'
import { internalActions } from '../raft/step.ts'
import { ACTIONS, type SendName } from '../trace/RaftTrace.ts'

/** Actions that have no rule in the core. `conform` implements them itself. */
const networkActions = ['DropMessage', 'DuplicateMessage'] as const

export interface NetworkLabel {
  readonly action: (typeof networkActions)[number]
  readonly m: Message
}

/** An action instance: an action of the specification with all of its parameters bound. */
export type BoundAction = Label | NetworkLabel

export type BoundName = BoundAction['action']

/** The actions that a client, an administrator or a timer triggers. Restart and CompleteWrite count too. */
export type InputName = Exclude<
  Extract<Label, { readonly i: unknown }>['action'],
  SendName | (typeof internalActions)[number]
>

/** The names of all actions in `Next`, in order. */
export const boundNames: readonly BoundName[] = [...ACTIONS, ...networkActions]

/** Returns true if the action has a rule in `src/raft`, and false for a network action. */
export const hasRule = (label: BoundAction): label is Label => isRule(label.action)

const isRule = (name: BoundName): name is ActionName => name in actions

/**
 * Classifies an action by its trigger:
 * - rule: a core rule that handles an event or sends a message.
 * - internal: a core rule that a server repeats until the rule is no longer enabled. The rule must
 *   always change the state.
 * - network: an action of the network, with no rule in the core.
 */
export type ActionKind = 'rule' | 'internal' | 'network'

export const kindOf = (name: BoundName): ActionKind => {
  if (!isRule(name)) return 'network'
  return internalActions.some((internal) => internal === name) ? 'internal' : 'rule'
}

export const parametersOf = (name: BoundName): readonly (keyof Arguments)[] =>
  isRule(name) ? actions[name].parameters : ['m']

/** Returns true if the action removes its message argument from the network. */
export const consumes = (name: BoundName): boolean =>
  parametersOf(name).includes('m') && name !== 'UpdateTerm' && name !== 'DuplicateMessage'

/** Returns true if the given options allow the action. */
export const isPossible = (name: BoundName, options: Options): boolean => {
  if (!isRule(name)) return true
  const { requires, unless } = actions[name]
  return (
    (requires?.some((one) => options[one]) ?? true) && !(unless !== undefined && options[unless])
  )
}

const isLabel = (label: { readonly action: ActionName } & Partial<Arguments>): label is Label =>
  actions[label.action].parameters.every((name) => label[name] !== undefined)

/**
 * Binds an action's parameters from `given`, ignoring extra arguments. Returns undefined if an
 * argument is missing.
 */
export const bind = (action: ActionName, given: Partial<Arguments>): Label | undefined => {
  let label: { readonly action: ActionName } & Partial<Arguments> = { action }
  for (const name of actions[action].parameters) label = { ...label, [name]: given[name] }
  return isLabel(label) ? label : undefined
}

/** The ranges of the action parameters that do not depend on the state. */
export interface Domains {
  readonly servers: readonly ServerId[]
  readonly commands: readonly Command[]
  readonly voterSets: readonly (readonly ServerId[])[]
  /** The client IDs and sequence numbers that session requests can use. */
  readonly clientIds: readonly Index[]
  readonly sequenceNums: readonly number[]
  /** The maximum log length in the model. */
  readonly maxLog: number
}

const range = (first: number, last: number): readonly number[] =>
  Array.from({ length: last - first + 1 }, (_, k) => first + k)

/**
 * The number of chunks in a model's snapshot: one for the sessions and one for the state machine.
 */
const MAX_CHUNKS = 2

/**
 * Returns the range of parameter `n`: a sequence number, or a number of entries or snapshot chunks.
 */
const numbersOf = (action: ActionName, { sequenceNums, maxLog }: Domains): readonly number[] => {
  if (action === 'SessionRequest') return sequenceNums
  return range(0, (action === 'InstallSnapshot' ? MAX_CHUNKS : maxLog) + 1)
}

/**
 * Returns the range of each parameter. `m` has an empty range because messages depend on the state.
 */
const rangesOf = (
  action: ActionName,
  domains: Domains,
): { readonly [P in keyof Arguments]: readonly Arguments[P][] } => ({
  i: domains.servers,
  // Includes j = i, to check that neither the core nor the specification lets i send to itself.
  j: domains.servers,
  c: domains.clientIds,
  n: numbersOf(action, domains),
  v: domains.commands,
  // Include one index past the end of the longest log, to check that it cannot be committed.
  N: range(1, domains.maxLog + 1),
  newVoters: domains.voterSets,
  m: [],
})

/** Returns every instance of an action in a model, or none if the action takes a message. */
export const instancesOf = (action: ActionName, domains: Domains): readonly Label[] => {
  const ranges = rangesOf(action, domains)
  return actions[action].parameters
    .reduce<readonly Partial<Arguments>[]>(
      (given, name) =>
        given.flatMap((one) => ranges[name].map((value) => ({ ...one, [name]: value }))),
      [{}],
    )
    .map((given) => ({ action, ...given }))
    .filter(isLabel)
}

/** Returns the instances of all actions that do not take a message. */
export const instancesIn = (domains: Domains): readonly Label[] =>
  ACTIONS.flatMap((action) => instancesOf(action, domains))

/**
 * Returns every action instance that takes `m` as its argument. This includes the handlers for
 * other message types, which must be disabled in both the core and the specification.
 */
export const instancesWith = (m: Message): readonly BoundAction[] => [
  ...ACTIONS.flatMap((action) => bind(action, { m }) ?? []),
  ...networkActions.map((action) => ({ action, m })),
]
