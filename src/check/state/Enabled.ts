/** Determines whether an input is enabled on a server, before the input is delivered and logged. */
import type { ActionName } from '../../raft/Actions.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import { possibleFields } from '../../trace/ImpossibleValues.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { typeOf } from '../observed/Records.ts'
import { lastIncluded } from '../observed/ServerView.ts'
import { takeNamedAction } from '../search/Inputs.ts'
import { chain, commitEachIndex } from '../search/Moves.ts'
import { matchesState } from '../observed/Observation.ts'
import type { SearchNode } from '../search/Path.ts'
import { candidateMessages, handlerOf } from '../search/Received.ts'
import { observable, type LineSearch } from '../search/CheckContext.ts'
import { attempt, receive } from '../search/Take.ts'
import { closure, contactVariants } from '../search/InternalActions.ts'
import { type CheckerState, startSearch } from './CheckerState.ts'

/** Whether an input is enabled in all, some or none of a server's possible states. */
export type Enabledness = 'always' | 'sometimes' | 'never'

/** An input, described like a trace line but without the resulting state and sent messages. */
export type ProposedInput = Pick<TraceLine, 'server' | 'args' | 'message' | 'shortened'> & {
  readonly action: ActionName
}

/**
 * Returns the nodes reached by delivering `m`. If the implementation runs UpdateTerm automatically,
 * the server first adopts the message's higher term, unless it must disregard the message.
 */
const deliver = (
  search: LineSearch,
  node: SearchNode,
  m: FunctionValue,
  name: ActionName,
  { automaticActions }: InputContext,
): readonly SearchNode[] => {
  const taken = receive(search, node, 'UpdateTerm', m)
  if (name === 'UpdateTerm') return taken
  const begins = automaticActions.has('UpdateTerm') && taken.length > 0 ? taken : [node]
  return chain(begins, (at) => receive(search, at, handlerOf(typeOf(m)), m))
}

/** Actions that depend on lastApplied and may have to wait until more entries are applied. */
const dependsOnApplied: ReadonlySet<ActionName> = new Set([
  'TakeSnapshot',
  'ServeRead',
  'ServeLeaseRead',
])

/** The facts about a server that are needed to decide whether an input is enabled. */
export interface InputContext {
  /** The state that the server reported most recently. The server has taken no step since then. */
  readonly reportedState: ObservedState
  /** The actions that the implementation takes automatically as part of a step. */
  readonly automaticActions: ReadonlySet<ActionName>
  /** True if a server that does not report lastApplied is taken to have applied all committed entries. */
  readonly assumesApplied?: boolean
}

/**
 * Returns true if a correct leader may reject a requested send. Only the leader knows whether a follower needs
 * the snapshot, because it may keep entries that the snapshot covers.
 */
const mayRejectSend = (
  { view }: SearchNode,
  { action, args: { j } = {} }: ProposedInput,
  { reportedState }: InputContext,
): boolean => {
  if (j === undefined) return false
  const mayNeedSnapshot = Math.max(reportedState.nextIndex?.[j] ?? 1, 1) <= lastIncluded(view)
  return action === 'InstallSnapshot' || (action === 'AppendEntries' && mayNeedSnapshot)
}

/**
 * Returns whether the input is enabled at one node. The result is 'sometimes' if the input depends
 * on entries that the server may have applied without reporting lastApplied, on a lease that heartbeats
 * may have renewed, or on entries that a leader may have kept under its snapshot.
 */
const canTake = (
  search: LineSearch,
  start: SearchNode,
  input: ProposedInput,
  m: FunctionValue | undefined,
  inputContext: InputContext,
): Enabledness => {
  const { action } = input
  const byName = (node: SearchNode) => takeNamedAction(search, node, action, m).length > 0
  if (m !== undefined)
    return deliver(search, start, m, action, inputContext).length > 0 ? 'always' : 'never'
  // A lease without a read round exists only if heartbeats renew it, which an adapter need not do.
  if (action === 'LeaseLapsed' && attempt(search, start, action).length === 0)
    return byName(start) ? 'sometimes' : 'never'
  if (action === 'ServeLeaseRead' && start.view.readRound === 0) return 'never'
  if (mayRejectSend(start, input, inputContext)) return byName(start) ? 'sometimes' : 'never'
  if (!dependsOnApplied.has(action)) {
    // Leader contact that expires automatically always does so before an election timeout fires.
    const expires = inputContext.automaticActions.has('LeaderContactLapsed')
    const nodes = expires ? contactVariants(search, start, undefined) : [start]
    return nodes.some(byName) ? 'always' : 'never'
  }
  if (attempt(search, start, action).length > 0) return 'always'
  if (inputContext.reportedState.lastApplied !== undefined || !byName(start)) return 'never'
  return inputContext.assumesApplied === true ? 'always' : 'sometimes'
}

/** For each internal action, the fields that reveal whether it ran. Any one of them is enough. */
const revealingFields: Partial<Record<ActionName, readonly (keyof ObservedState)[]>> = {
  BecomeCandidate: ['role'],
  BecomeLeader: ['role'],
  StepDown: ['role'],
  AdvanceCommitIndex: ['commitIndex'],
  AppendNewConfiguration: ['log', 'logTail', 'logLength', 'lastLogIndex'],
  ApplyEntry: ['lastApplied'],
  ServeRead: ['readIndex'],
}

/**
 * Returns whether an input is enabled in all, some or none of a server's possible states, after
 * any internal actions that are consistent with the reported state. Returns 'sometimes' rather than
 * a definite result if the search reaches its limit.
 */
export const enabledness = (
  checkerState: CheckerState,
  proposed: ProposedInput,
  inputContext: InputContext,
): Enabledness => {
  const input = {
    ...proposed,
    ...(proposed.message && { message: possibleFields(proposed.message) }),
  }
  const { search, starts } = startSearch(checkerState, input)
  const [m] =
    input.message === undefined
      ? []
      : candidateMessages(search, input.message, []).map(({ message }) => message)
  if (input.message !== undefined && m === undefined) return 'never'
  // The closure is expensive, and adds nothing if the reported state rules out unseen internal actions.
  const hidesActions = Object.entries(revealingFields).some(
    ([name, fields]) =>
      name !== 'ServeRead' &&
      fields.every((each) => inputContext.reportedState[each] === undefined),
  )
  const nodes = starts
    .flatMap((root) => (hidesActions ? closure(search, root) : [root]))
    .filter((node) => matchesState(observable(search.context, node), inputContext.reportedState))
  const results = new Set(nodes.map((node) => canTake(search, node, input, m, inputContext)))
  const [only] = results
  if (only === undefined) return 'never'
  return results.size === 1 && search.budget.left > 0 ? only : 'sometimes'
}

/**
 * Returns the internal actions that the implementation should have taken automatically but did not.
 * Such an action is still enabled in every possible state, and the server reported a field that
 * the action would have changed.
 */
export const pendingInternalActions = (
  checkerState: CheckerState,
  server: ServerId,
  { reportedState, automaticActions }: InputContext,
): readonly ActionName[] => {
  const { search, starts } = startSearch(checkerState, { server })
  const take = (node: SearchNode, name: ActionName) =>
    name === 'AdvanceCommitIndex' ? commitEachIndex(search, node) : attempt(search, node, name)
  return [...automaticActions]
    .filter((name) =>
      revealingFields[name]?.some((variable) => reportedState[variable] !== undefined),
    )
    .filter((name) => starts.every((node) => take(node, name).length > 0))
}
