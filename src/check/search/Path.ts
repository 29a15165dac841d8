/**
 * Search nodes and the transitions between them. A path is a sequence of actions by one server that
 * may match a trace line.
 *
 * The state in a node always has an empty `messages` set, because sent messages are stored
 * separately in `SentMessages`. After an action is evaluated, `messages` therefore holds exactly
 * the messages that the action sent (see spec/CheckedRaft.tla).
 */
import type { ActionName } from '../../raft/Actions.ts'
import { type FunctionValue, sameState, type SetValue, TlaError } from '../../tla/Embedding.ts'
import type { Action, CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { Overtaken } from '../sent/Links.ts'
import { matchesMessage, type FieldDifference, type Observable } from '../observed/Observation.ts'
import type { ServerVariable } from '../../mapping/Projection.ts'
import type { ServerView, ViewOf } from '../observed/ServerView.ts'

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
  /**
   * True if reaching this node required a leader to change nextIndex without receiving a response,
   * which deviates from the specification.
   */
  readonly movesNextIndex: boolean
}

/** The reason why a path failed to match its trace line. */
export type Mismatch =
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
  /** The action sends a message that the line does not log. */
  | ({
      readonly _tag: 'SendsOther'
      readonly message: FunctionValue
      readonly observed: readonly ObservedMessage[]
    } & ActionAttempt)
  /** The line logs messages that no action on the path sends. */
  | {
      readonly _tag: 'SendsMore'
      readonly actions: readonly ActionName[]
      readonly observed: readonly ObservedMessage[]
    }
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
 * Evaluates one action instance and charges it to the budget. Returns the successor node, or no
 * nodes if the budget is exhausted, the action is not enabled, or it sends a message that is
 * missing from the logged sends. The last two cases record a mismatch.
 */
export type TakeAction = (
  node: SearchNode,
  name: ActionName,
  args: readonly Value[],
  budget: Budget,
) => readonly SearchNode[]

/** Returns `observed` without its first match for `message`, or undefined if nothing matches. */
const removeMatch = (
  observed: readonly ObservedMessage[],
  message: FunctionValue,
): readonly ObservedMessage[] | undefined => {
  const at = observed.findIndex((candidate) => matchesMessage(message, candidate))
  return at < 0 ? undefined : observed.toSpliced(at, 1)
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

export const createTake = (machine: CompiledSpec, viewOf: ViewOf): TakeAction => {
  const { emptySet } = machine.interner
  const compiled = new Map<ActionName, Action>()
  const messages = machine.specification.variables.findIndex(({ name }) => name === 'messages')
  const actionOf = (name: ActionName): Action => {
    const known = compiled.get(name)
    if (known !== undefined) return known
    const action = machine.action(name)
    compiled.set(name, action)
    return action
  }
  /**
   * Clears `messages` in `next`, which is safe to mutate because it is the action's own copy.
   * Returns `before` itself if nothing else changed, so that callers can reuse its view.
   */
  const withoutSends = (next: Value[], before: State): State => {
    next[messages] = emptySet
    return sameState(next, before) ? before : next
  }
  return (node, name, args, budget) => {
    if (budget.left <= 0) return []
    budget.left--
    const { state } = node
    const next = successor(actionOf(name), args, state)
    if (next === undefined) {
      budget.mismatches.push({ _tag: 'NotEnabled', action: name, args, state })
      return []
    }
    const sends = (next[messages] as SetValue).items as readonly FunctionValue[]
    let unmatchedSends = node.unmatchedSends
    for (const send of sends) {
      if (unmatchedSends === undefined) break
      const rest = removeMatch(unmatchedSends, send)
      if (rest === undefined) {
        const observed = unmatchedSends
        budget.mismatches.push({
          _tag: 'SendsOther',
          action: name,
          args,
          state,
          message: send,
          observed,
        })
        return []
      }
      unmatchedSends = rest
    }
    const reached = withoutSends(next as Value[], state)
    const { server, start, sent, actions, last, movesNextIndex } = node
    return [
      {
        server,
        start,
        state: reached,
        view: reached === state ? node.view : viewOf(reached, server),
        sent: sends.length === 0 ? sent : [...sent, ...sends],
        unmatchedSends,
        actions: actions.at(-1) === name ? actions : [...actions, name],
        last: { action: name, args, state, before: last },
        movesNextIndex,
      },
    ]
  }
}

/** Returns the node with one of its server's variables replaced, without evaluating an action. */
export type Assign = (
  node: SearchNode,
  variable: Extract<ServerVariable, 'lastApplied' | 'stored' | 'nextIndex'>,
  value: Value,
) => SearchNode

/** Creates an `Assign` function. Variable positions are precomputed because this is a hot path. */
export const createAssign = ({ interner, specification }: CompiledSpec, viewOf: ViewOf): Assign => {
  const positionOf = (variable: string): number =>
    specification.variables.findIndex(({ name }) => name === variable)
  const positions = {
    lastApplied: positionOf('lastApplied'),
    nextIndex: positionOf('nextIndex'),
    stored: positionOf('stored'),
  }
  return (node, variable, value) => {
    const position = positions[variable]
    const ofServers = node.state[position] as FunctionValue
    const place = ofServers.domain.items.indexOf(node.server)
    const state = node.state.with(position, interner.replace(ofServers, place, value))
    return { ...node, state, view: viewOf(state, node.server) }
  }
}
