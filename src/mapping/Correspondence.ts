/**
 * The correspondence between the specification and the core: for each action of `Next` the rule of its
 * name, in every instance. Over what parameters range is declared here, wider than where either side is
 * enabled, so that an instance that only one of the two can take is seen whichever it is.
 */
import { type ActionName, actions, type Arguments, type Label } from '../raft/Actions.ts'
import type { Message } from '../raft/Message.ts'
import type { Command, Index, Options, ServerId } from '../raft/Server.ts'
import { internalActions } from '../raft/step.ts'
import { ACTIONS } from '../trace/RaftTrace.ts'

/** What the network does, of which the core knows nothing; `conform` computes it by itself. */
const networkActions = ['DropMessage', 'DuplicateMessage'] as const

export interface NetworkLabel {
  readonly action: (typeof networkActions)[number]
  readonly m: Message
}

/** An action of the specification with its parameters bound. */
export type BoundAction = Label | NetworkLabel

export type BoundName = BoundAction['action']

/** The actions of `Next`, in its order. */
export const boundNames: readonly BoundName[] = [...ACTIONS, ...networkActions]

/** Is it an action with a rule in `src/raft`? */
export const hasRule = (label: BoundAction): label is Label => isRule(label.action)

const isRule = (name: BoundName): name is ActionName => name in actions

/**
 * - rule: of `src/raft`, on an event or for a send;
 * - internal: of `src/raft`, and enabled only where it changes the state, since servers take these
 *   to a fixed point;
 * - network: of the network alone.
 */
export type Kind = 'rule' | 'internal' | 'network'

export const kindOf = (name: BoundName): Kind => {
  if (!isRule(name)) return 'network'
  return internalActions.some((internal) => internal === name) ? 'internal' : 'rule'
}

export const parametersOf = (name: BoundName): readonly (keyof Arguments)[] =>
  isRule(name) ? actions[name].parameters : ['m']

/** Whether the message that an action concerns leaves the network with it. */
export const consumes = (name: BoundName): boolean =>
  parametersOf(name).includes('m') && name !== 'UpdateTerm' && name !== 'DuplicateMessage'

/** Whether an action can occur in a model with these options. */
export const isPossible = (name: BoundName, options: Options): boolean => {
  if (!isRule(name)) return true
  const { under, unless } = actions[name]
  return (under?.some((one) => options[one]) ?? true) && !(unless !== undefined && options[unless])
}

const isLabel = (label: { readonly action: ActionName } & Partial<Arguments>): label is Label =>
  actions[label.action].parameters.every((name) => label[name] !== undefined)

/** The action with those of the arguments that are its own; undefined where one is missing. */
export const bind = (action: ActionName, given: Partial<Arguments>): Label | undefined => {
  let label: { readonly action: ActionName } & Partial<Arguments> = { action }
  for (const name of actions[action].parameters) label = { ...label, [name]: given[name] }
  return isLabel(label) ? label : undefined
}

/** Over what the parameters of a model range that do not depend on its state. */
export interface Domains {
  readonly servers: readonly ServerId[]
  readonly commands: readonly Command[]
  readonly voterSets: readonly (readonly ServerId[])[]
  /** The ids and the numbers that the requests of a session may bear. */
  readonly clientIds: readonly Index[]
  readonly sequenceNums: readonly number[]
  /** The longest log of a state within the model. */
  readonly maxLog: number
}

const range = (first: number, last: number): readonly number[] =>
  Array.from({ length: last - first + 1 }, (_, k) => first + k)

/** The pieces of a snapshot in a model: the sessions, and the state of the machine. */
const MOST_PIECES = 2

/** How many entries, or pieces of a snapshot, are sent; or the number of a request. */
const numbersOf = (action: ActionName, { sequenceNums, maxLog }: Domains): readonly number[] => {
  if (action === 'SessionRequest') return sequenceNums
  return range(0, (action === 'InstallSnapshot' ? MOST_PIECES : maxLog) + 1)
}

/** Over what each parameter of an action ranges; a message is no matter of the model. */
const rangesOf = (
  action: ActionName,
  domains: Domains,
): { readonly [P in keyof Arguments]: readonly Arguments[P][] } => ({
  i: domains.servers,
  // Also a server with itself: neither side may send to itself.
  j: domains.servers,
  c: domains.clientIds,
  n: numbersOf(action, domains),
  v: domains.commands,
  // nextIndex may lie behind the log.
  N: range(1, domains.maxLog + 1),
  newVoters: domains.voterSets,
  m: [],
})

/** The instances of an action in a model, but for those that concern a message. */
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

/** The instances whose parameters do not depend on the state of the model. */
export const instancesIn = (domains: Domains): readonly Label[] =>
  ACTIONS.flatMap((action) => instancesOf(action, domains))

/** What can happen to a message: all handlers, also those of other types of message. */
export const instancesWith = (m: Message): readonly BoundAction[] => [
  ...ACTIONS.flatMap((action) => bind(action, { m }) ?? []),
  ...networkActions.map((action) => ({ action, m })),
]
