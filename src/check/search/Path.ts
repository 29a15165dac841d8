/**
 * Paths of actions of one server: what a line of a trace can stand for. A point of a path is a
 * state of the specification in which the network is empty, since what was sent is kept apart
 * (`SentMessages`): of an action it holds the sends alone (`spec/CheckedRaft.tla`).
 */
import type { ActionName } from '../../raft/Actions.ts'
import { type FunctionValue, sameState, type SetValue, TlaError } from '../../tla/Embedding.ts'
import type { Action, CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { Overtaken } from '../sent/Links.ts'
import { matchesMessage, type Difference, type Observable } from '../observed/Observation.ts'
import type { ServerVariable } from '../../mapping/Projection.ts'
import type { ServerView, ViewOf } from '../observed/ServerView.ts'

/** An action with its parameters bound, and where it was tried. */
export interface Attempt {
  readonly action: ActionName
  readonly args: readonly Value[]
  readonly state: State
}

/** An action that was taken, behind others. */
export interface Taken extends Attempt {
  readonly before: Taken | undefined
}

export interface SearchNode {
  /** Whose path it is. */
  readonly server: Value
  /** Where it began. */
  readonly start: State
  readonly state: State
  /** The server's share of the state. */
  readonly view: ServerView
  /** What was sent on the way here. */
  readonly sent: readonly FunctionValue[]
  /** Observed sends that no action explains yet; undefined if sends were not observed. */
  readonly unexplained: readonly ObservedMessage[] | undefined
  /** The actions taken, one in a row named once. */
  readonly actions: readonly ActionName[]
  /** The last of them; one for each time that it was evaluated. */
  readonly last: Taken | undefined
  /** On the way a leader sent from elsewhere than its nextIndex. */
  readonly movesNextIndex: boolean
}

/** Why a path ended before it explained its line. */
export type Mismatch =
  /** The line names an action that the options of the trace do not allow. */
  | { readonly _tag: 'NotAllowed'; readonly action: ActionName }
  | ({ readonly _tag: 'NotEnabled' } & Attempt)
  | {
      readonly _tag: 'NeverSent'
      readonly message: ObservedMessage
      /** Where the message that was sent and is most like it differs; undefined if there is none. */
      readonly nearest: () => readonly Difference[] | undefined
    }
  /** The link keeps its order, and a later message has arrived on it. */
  | ({ readonly _tag: 'Overtaken'; readonly message: ObservedMessage } & Overtaken)
  /** The message received is to another server. */
  | { readonly _tag: 'NotAddressed'; readonly message: ObservedMessage }
  /** What the line names handles no message of this type. */
  | {
      readonly _tag: 'NotHandled'
      readonly actions: readonly ActionName[]
      readonly message: ObservedMessage
    }
  /** The action sends what the line does not have. */
  | ({
      readonly _tag: 'SendsOther'
      readonly message: FunctionValue
      readonly observed: readonly ObservedMessage[]
    } & Attempt)
  /** The line has sends that no action of the path explains. */
  | {
      readonly _tag: 'SendsMore'
      readonly actions: readonly ActionName[]
      readonly observed: readonly ObservedMessage[]
    }
  /** Everything is enabled, but leads to another state. */
  | {
      readonly _tag: 'OtherState'
      readonly actions: readonly ActionName[]
      readonly last: Taken | undefined
      readonly of: Observable
    }

/** The actions that led to a point, in their order. */
export const wayTo = ({ last }: Pick<SearchNode, 'last'>): readonly Attempt[] => {
  const way: Attempt[] = []
  for (let one = last; one !== undefined; one = one.before) way.push(one)
  return way.reverse()
}

/** What was tried before a path ended. */
export const triedBefore = (obstacle: Mismatch): readonly Attempt[] => {
  if (obstacle._tag === 'OtherState') return wayTo(obstacle)
  return 'state' in obstacle ? [obstacle] : []
}

/** The evaluations that a line may still cost, and what stood in the way so far. */
export interface Budget {
  left: number
  readonly obstacles: Mismatch[]
}

/**
 * Takes one action with its parameters bound: the point behind it, or none where it is not enabled or
 * sends what was not observed.
 */
export type Take = (
  point: SearchNode,
  name: ActionName,
  args: readonly Value[],
  effort: Budget,
) => readonly SearchNode[]

/** `observed` without the first element that fits the message; undefined if none does. */
const without = (
  observed: readonly ObservedMessage[],
  message: FunctionValue,
): readonly ObservedMessage[] | undefined => {
  const at = observed.findIndex((candidate) => matchesMessage(message, candidate))
  return at < 0 ? undefined : observed.toSpliced(at, 1)
}

/**
 * Where the action leads; nowhere where it cannot be evaluated. No server gets into such a state, but
 * a guess at what it received may: a line that shows little of a message can stand for several.
 */
const successor = (action: Action, args: readonly Value[], state: State): State | undefined => {
  try {
    return action.run(args, state)[0]
  } catch (error) {
    if (error instanceof TlaError) return undefined
    throw error
  }
}

export const createTake = (machine: CompiledSpec, viewOf: ViewOf): Take => {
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
  /** The very same state where the action only sends, as most do; `next` is the action's own copy. */
  const withoutSends = (next: Value[], before: State): State => {
    next[messages] = emptySet
    return sameState(next, before) ? before : next
  }
  return (point, name, args, effort) => {
    if (effort.left <= 0) return []
    effort.left--
    const { state } = point
    const next = successor(actionOf(name), args, state)
    if (next === undefined) {
      effort.obstacles.push({ _tag: 'NotEnabled', action: name, args, state })
      return []
    }
    const sends = (next[messages] as SetValue).items as readonly FunctionValue[]
    let unexplained = point.unexplained
    for (const send of sends) {
      if (unexplained === undefined) break
      const rest = without(unexplained, send)
      if (rest === undefined) {
        const observed = unexplained
        effort.obstacles.push({
          _tag: 'SendsOther',
          action: name,
          args,
          state,
          message: send,
          observed,
        })
        return []
      }
      unexplained = rest
    }
    const reached = withoutSends(next as Value[], state)
    const { server, start, sent, actions, last, movesNextIndex } = point
    return [
      {
        server,
        start,
        state: reached,
        view: reached === state ? point.view : viewOf(reached, server),
        sent: sends.length === 0 ? sent : [...sent, ...sends],
        unexplained,
        actions: actions.at(-1) === name ? actions : [...actions, name],
        last: { action: name, args, state, before: last },
        movesNextIndex,
      },
    ]
  }
}

/** The point with another value of a variable of its server, where no action needs to be evaluated. */
export type Assign = (
  point: SearchNode,
  variable: Extract<ServerVariable, 'lastApplied' | 'stored' | 'nextIndex'>,
  value: Value,
) => SearchNode

/** Rows of entries are applied with it, so it takes no more than it must. */
export const createAssign = ({ interner, specification }: CompiledSpec, viewOf: ViewOf): Assign => {
  const positionOf = (variable: string): number =>
    specification.variables.findIndex(({ name }) => name === variable)
  const positions = {
    lastApplied: positionOf('lastApplied'),
    nextIndex: positionOf('nextIndex'),
    stored: positionOf('stored'),
  }
  return (point, variable, value) => {
    const position = positions[variable]
    const ofServers = point.state[position] as FunctionValue
    const place = ofServers.domain.items.indexOf(point.server)
    const state = point.state.with(position, interner.replace(ofServers, place, value))
    return { ...point, state, view: viewOf(state, point.server) }
  }
}
