/**
 * Search nodes and the transitions between them. A path is a sequence of actions by one server that
 * may match a trace line.
 *
 * The state in a node always has an empty `messages` set, because sent messages are stored
 * separately in `SentMessages`. After an action is evaluated, `messages` therefore holds exactly
 * the messages that the action sent (see spec/CheckedRaft.tla).
 */
import type { SafeDeviation } from '../principles/Deviations.ts'
import type { RunAction } from '../principles/Step.ts'
import type { ActionName } from '../../raft/Actions.ts'
import { type FunctionValue, sameState, type SetValue, TlaError } from '../../tla/Embedding.ts'
import type { Action, CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { Overtaken } from '../sent/Links.ts'
import type { FieldDifference, Observable } from '../observed/Observation.ts'
import type { ServerView } from '../observed/ServerView.ts'

/** An action with its arguments, and the state in which it was evaluated. */
export interface ActionAttempt {
  readonly action: ActionName
  readonly args: readonly Value[]
  readonly state: State
}

/** An action on a path, linked to the action before it. */
export interface PathStep extends ActionAttempt {
  readonly before: PathStep | undefined
}

export interface SearchNode {
  /** The server that takes the actions. */
  readonly server: Value
  /** The server's state before the trace line, from which the search reached this node. */
  readonly start: State
  readonly state: State
  /** The projection of `state` onto the server. */
  readonly view: ServerView
  /** The messages sent along the path. */
  readonly sent: readonly FunctionValue[]
  /** The logged sends that no action has matched yet. Undefined if the line does not log sends. */
  readonly unmatchedSends: readonly ObservedMessage[] | undefined
  /** The names of the actions taken, with consecutive repeats collapsed. */
  readonly actions: readonly ActionName[]
  /**
   * The last action taken to reach this node, linked to the earlier ones. Unlike `actions`, this
   * list includes every repeat of an action.
   */
  readonly last: PathStep | undefined
  /** The safe deviations on the path, without repeats. */
  readonly deviations: readonly SafeDeviation[]
  /** The mismatches that the path has tolerated. Empty unless its strategy has `mayMismatch`. */
  readonly mismatches: readonly Mismatch[]
}

/** A mismatch that holds no TLA+ values, so that a report can show it as it is. */
export type PlainMismatch =
  /** The network is ordered, and the message was already delivered or a later one overtook it. */
  | ({ readonly _tag: 'Overtaken'; readonly message: ObservedMessage } & Overtaken)
  /** The received message is addressed to a different server. */
  | { readonly _tag: 'NotAddressed'; readonly message: ObservedMessage }
  /** None of the actions that the line names can handle a message of this type. */
  | {
      readonly _tag: 'NotHandled'
      readonly actions: readonly ActionName[]
      readonly message: ObservedMessage
    }
  /** The line logs messages that no action on the path sends. */
  | {
      readonly _tag: 'SendsMore'
      readonly actions: readonly ActionName[]
      readonly observed: readonly ObservedMessage[]
      /** The field without which the first message would be true, if there is such a field. */
      readonly differences?: readonly FieldDifference[]
    }

/** The reason why a path failed to match its trace line. */
export type Mismatch =
  | PlainMismatch
  /** The line names an action that the trace's options do not allow. */
  | { readonly _tag: 'NotAllowed'; readonly action: ActionName }
  | ({ readonly _tag: 'NotEnabled' } & ActionAttempt)
  | {
      readonly _tag: 'NeverSent'
      readonly message: ObservedMessage
      /**
       * Returns the fields that differ from the most similar sent message, or undefined if no
       * similar message was sent.
       */
      readonly nearest: () => readonly FieldDifference[] | undefined
    }
  /** The action sends a message that the line does not log. */
  | ({
      readonly _tag: 'SendsOther'
      readonly message: FunctionValue
      readonly observed: readonly ObservedMessage[]
    } & ActionAttempt)
  /** Every action is enabled, but the resulting state differs from the logged state. */
  | {
      readonly _tag: 'OtherState'
      readonly actions: readonly ActionName[]
      readonly last: PathStep | undefined
      readonly of: Observable
    }

/** Returns the actions that lead to a node, from first to last. */
export const pathTo = ({ last }: Pick<SearchNode, 'last'>): readonly ActionAttempt[] => {
  const path: ActionAttempt[] = []
  for (let one = last; one !== undefined; one = one.before) path.push(one)
  return path.reverse()
}

/**
 * Returns the actions involved in a mismatch: the entire path for a state mismatch, the failing
 * action if there is one, and otherwise none.
 */
export const attemptsOf = (mismatch: Mismatch): readonly ActionAttempt[] => {
  if (mismatch._tag === 'OtherState') return pathTo(mismatch)
  return 'state' in mismatch ? [mismatch] : []
}

/** The number of evaluations left for a line, and the mismatches found so far. */
export interface Budget {
  left: number
  readonly mismatches: Mismatch[]
}

/**
 * Returns the state after an action, or undefined if the action is not enabled or raises a TLA+
 * evaluation error. A real server never causes such an error, but a wrong guess about a partially
 * logged message can.
 */
const successor = (action: Action, args: readonly Value[], state: State): State | undefined => {
  try {
    return action.run(args, state)[0]
  } catch (error) {
    if (error instanceof TlaError) return undefined
    throw error
  }
}

export const createRunAction = (spec: CompiledSpec): RunAction => {
  const messages = spec.specification.variables.findIndex(({ name }) => name === 'messages')
  return (name, args, state) => {
    // The successor is the action's own copy, so it is safe to mutate.
    const next = successor(spec.action(name), args, state) as Value[] | undefined
    if (next === undefined) return undefined
    const sends = (next[messages] as SetValue).items as readonly FunctionValue[]
    next[messages] = spec.interner.emptySet
    // Returning the same object for an unchanged state lets callers reuse its view.
    return { state: sameState(next, state) ? state : next, sends }
  }
}

/** Returns the node with additional safe deviations. */
export const withDeviations = (node: SearchNode, names: readonly SafeDeviation[]): SearchNode =>
  names.length === 0 ? node : { ...node, deviations: [...new Set([...node.deviations, ...names])] }

/** Returns the node with an additional tolerated mismatch. */
export const withMismatch = (node: SearchNode, mismatch: Mismatch): SearchNode => ({
  ...node,
  mismatches: [...node.mismatches, mismatch],
})

/** Returns the node after it has tolerated a logged send that no action sends. */
export const withExtraSend = (node: SearchNode, logged: ObservedMessage): SearchNode => {
  const { actions, unmatchedSends = [] } = node
  const rest = { ...node, unmatchedSends: unmatchedSends.filter((m) => m !== logged) }
  return withMismatch(rest, { _tag: 'SendsMore', actions, observed: [logged] })
}

const sameItems = <T>(a: readonly T[] = [], b: readonly T[] = []): boolean =>
  a.length === b.length && a.every((item, k) => item === b[k])

/** Merges the nodes from which the same paths continue. The remaining node has the sends of all. */
export const mergeEquivalent = (nodes: readonly SearchNode[]): readonly SearchNode[] => {
  if (nodes.length < 2) return nodes
  const kept: SearchNode[] = []
  for (const node of nodes) {
    const at = kept.findIndex(
      (known) =>
        sameItems(known.unmatchedSends, node.unmatchedSends) &&
        sameItems(known.deviations, node.deviations) &&
        sameItems(known.mismatches, node.mismatches) &&
        sameState(known.state, node.state),
    )
    const known = kept[at]
    if (known === undefined) kept.push(node)
    else {
      const sent = new Set(known.sent)
      kept[at] = { ...known, sent: [...known.sent, ...node.sent.filter((m) => !sent.has(m))] }
    }
  }
  return kept
}
