/**
 * Searches for the action sequences that match one trace line. The specification is a
 * nondeterministic automaton and a line shows only part of a step, so the checker runs a subset
 * construction. This module computes its transition function, from a server's possible states
 * before a line to the possible states after it.
 *
 * A line corresponds to a path of actions by one server:
 *
 * 1. Unlogged internal actions.
 * 2. At most one input, such as a message (after UpdateTerm), timeout, command or restart.
 * 3. More internal actions.
 * 4. Sends.
 *
 * If the line has an `actions` list, steps 2 to 4 follow that list, and sends and ApplyEntry may
 * repeat. The search first takes only the internal actions that the logged values require. It falls
 * back to trying all internal actions if that finds no match.
 */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue, SequenceValue } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { isPossible } from '../../mapping/Correspondence.ts'
import { isSend, namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { exceedsLog } from './Responses.ts'
import { anyInput, takeNamedAction } from './Inputs.ts'
import {
  advanceCommitIndex,
  applyEntries,
  applyListedEntries,
  isCandidate,
  chain,
  isLeader,
  namedSend,
  isPreCandidate,
  sendsOf,
} from './Moves.ts'
import { withNextIndex } from './NextIndex.ts'
import { matchesState } from '../observed/Observation.ts'
import type { Mismatch, SearchNode } from './Path.ts'
import { candidateMessages, handlerOf, mayOmitMessage, receivedBy, typeOf } from './Received.ts'
import {
  attempt,
  createLineSearch,
  rootNode,
  receive,
  type LineSearch,
  type CheckContext,
} from './CheckContext.ts'
import type { MessageType } from '../../trace/Variables.ts'
import {
  afterSends,
  beforeInput,
  closure,
  contactVariants,
  hasHigherTerm,
} from './InternalActions.ts'

export interface LineSearchResult {
  /** The end nodes of the matching paths, one per resulting state. Subsumed states are omitted. */
  readonly nodes: readonly SearchNode[]
  /** True if the received message was accepted without a known send. */
  readonly unchecked: boolean
  /** The reasons why paths failed to match. */
  readonly mismatches: readonly Mismatch[]
  readonly limitReached: boolean
  /** The unused part of the budget, in action instances and messages. */
  readonly left: number
  /** The number of messages sent so far that the line could have received. */
  readonly messages: number
  /** The candidates for the received message. Empty unless the line definitely receives one. */
  readonly received: readonly FunctionValue[]
}

export const emptySearchResult: LineSearchResult = {
  nodes: [],
  unchecked: false,
  mismatches: [],
  limitReached: false,
  left: 0,
  messages: 0,
  received: [],
}

type Message = FunctionValue | undefined

const hasUnmatchedSend = ({ unmatchedSends = [] }: SearchNode, type: MessageType): boolean =>
  unmatchedSends.some((m) => 'type' in m && m.type === type)

/**
 * Takes BecomeLeader if the line logs the role Leader, or if the line logs no role but sends an
 * AppendEntries request.
 */
const inferLeadership = (search: LineSearch, node: SearchNode): SearchNode => {
  if (!isCandidate(node)) return node
  const role = search.line.state?.role
  const wanted =
    role === 'Leader' || (role === undefined && hasUnmatchedSend(node, 'AppendEntriesRequest'))
  const [leader] = wanted ? attempt(search, node, 'BecomeLeader') : []
  return leader ?? node
}

/** Takes BecomeCandidate and then BecomeLeader, each if the line's role or sends require it. */
const inferRoleChanges = (search: LineSearch, node: SearchNode): SearchNode => {
  const wanted =
    isPreCandidate(node) &&
    (search.line.state?.role === 'Candidate' || hasUnmatchedSend(node, 'RequestVoteRequest'))
  const [candidate] = wanted ? attempt(search, node, 'BecomeCandidate') : []
  return inferLeadership(search, candidate ?? node)
}

/** Advances a leader's commitIndex to fit the logged commitIndex, lastApplied or leaderCommit. */
const inferCommit = (search: LineSearch, node: SearchNode): readonly SearchNode[] => {
  if (!isLeader(node)) return [node]
  const { commitIndex, lastApplied = 0 } = search.line.state ?? {}
  const sentCommits = (node.unmatchedSends ?? []).map((m) =>
    'leaderCommit' in m ? (m.leaderCommit ?? 0) : 0,
  )
  const goal = commitIndex ?? Math.max(0, ...sentCommits)
  if (goal > node.view.commitIndex) {
    const [committed] = attempt(search, node, 'AdvanceCommitIndex', goal)
    return [committed ?? node]
  }
  if (commitIndex !== undefined || lastApplied <= node.view.commitIndex) return [node]
  return advanceCommitIndex(search, node).filter(({ view }) => view.commitIndex >= lastApplied)
}

const inferApply = (search: LineSearch, node: SearchNode): SearchNode => {
  const goal = search.line.state?.lastApplied ?? 0
  const [applied] = goal > node.view.lastApplied ? applyEntries(search, node) : []
  return applied ?? node
}

/** Takes ServeRead if reads are pending but the line logs a readIndex of 0. */
const inferServeRead = (search: LineSearch, node: SearchNode): SearchNode => {
  const [served] =
    search.line.state?.readIndex === 0 && node.view.readIndex > 0
      ? takeNamedAction(search, node, 'ServeRead', undefined)
      : []
  return served ?? node
}

/** Takes the internal actions that the logged values require. */
const inferInternalActions = (search: LineSearch, node: SearchNode): readonly SearchNode[] =>
  inferCommit(search, inferRoleChanges(search, node)).map((committed) =>
    inferServeRead(search, inferApply(search, committed)),
  )

const recordUnmatchedSends = (
  search: LineSearch,
  { actions, unmatchedSends = [] }: SearchNode,
): void => {
  search.budget.mismatches.push({ _tag: 'SendsMore', actions, observed: unmatchedSends })
}

/** Takes one action to match the next logged send. Records a mismatch if no action can send it. */
const matchNextSend = (
  search: LineSearch,
  node: SearchNode,
  next: ObservedMessage,
): readonly SearchNode[] => {
  const type = 'type' in next ? next.type : undefined
  const before = search.budget.mismatches.length
  const reached = sendsOf(search, node, type)
  if (reached.length === 0 && search.budget.mismatches.length === before)
    recordUnmatchedSends(search, node)
  return reached
}

/**
 * Returns the nodes at which every logged send is matched. The depth-first search uses an explicit
 * stack because a line can have enough sends to overflow the call stack.
 */
const matchSends = (
  search: LineSearch,
  start: SearchNode,
  before: (node: SearchNode) => readonly SearchNode[] = (node) => [node],
): readonly SearchNode[] => {
  const done: SearchNode[] = []
  const open = [start]
  for (let node = open.pop(); node !== undefined; node = open.pop()) {
    const [next] = node.unmatchedSends ?? []
    if (next === undefined) done.push(node)
    else
      for (const ready of before(node).toReversed())
        for (const reached of matchNextSend(search, ready, next).toReversed()) open.push(reached)
  }
  return done
}

/** Returns true if the line's sends have different leaderCommit values. */
const committedBetweenSends = ({ line }: LineSearch): boolean =>
  new Set((line.sent ?? []).flatMap((m) => ('leaderCommit' in m ? (m.leaderCommit ?? []) : [])))
    .size > 1

/** Matches the logged sends while allowing internal actions between them. */
const matchInterleavedSends = (search: LineSearch, start: SearchNode): readonly SearchNode[] => {
  const { mismatches } = search.budget
  const mismatchCount = mismatches.length
  const sent = matchSends(search, start, (node) => closure(search, node))
  const settled = chain(sent, (node) => inferInternalActions(search, node))
  mismatches.splice(mismatchCount)
  return settled
}

/** Returns the node with the logged nextIndex values, if leaders may change nextIndex freely. */
const withObservedNextIndex = (search: LineSearch, node: SearchNode): SearchNode => {
  if (!search.context.isNextIndexFree) return node
  const logged = Object.entries(search.line.state?.nextIndex ?? {})
  return withNextIndex(
    search,
    node,
    logged.map(([j, N]) => [search.context.vocabulary.server(j), N]),
  )
}

/** Returns true if the node matches the line's sends and state. Otherwise, records a mismatch. */
const matchesLine = (search: LineSearch, node: SearchNode): boolean => {
  if ((node.unmatchedSends ?? []).length > 0) {
    recordUnmatchedSends(search, node)
    return false
  }
  const of = { view: node.view, configuration: () => search.context.configurations.of(node) }
  if (matchesState(of, search.line.state ?? {})) return true
  const { actions, last } = node
  search.budget.mismatches.push({ _tag: 'OtherState', actions, last, of })
  return false
}

/** Takes one action from a line's `actions` list. A send or ApplyEntry may repeat several times. */
const takeRepeatedly = (
  search: LineSearch,
  start: SearchNode,
  name: ActionName,
  m: Message,
): readonly SearchNode[] => {
  if (name === 'ApplyEntry') return applyListedEntries(search, start)
  const reached = [...takeNamedAction(search, start, name, m)]
  if (isSend(name) && start.unmatchedSends !== undefined)
    for (const node of reached) reached.push(...takeNamedAction(search, node, name, m))
  return reached
}

/** Applies entries up front if the logged lastApplied requires it but ApplyEntry is not listed. */
const inferEarlierApply = (search: LineSearch, start: SearchNode): SearchNode => {
  const { actions = [], state } = search.line
  const isBefore = !actions.includes('ApplyEntry')
  return isBefore && (state?.lastApplied ?? 0) <= start.view.commitIndex
    ? inferApply(search, start)
    : start
}

/** Takes the actions in the line's `actions` list, in order. */
const takeListedActions = (
  search: LineSearch,
  start: SearchNode,
  m: Message,
): readonly SearchNode[] =>
  (search.line.actions ?? []).reduce<readonly SearchNode[]>(
    (nodes, name) => chain(nodes, (node) => takeRepeatedly(search, node, name, m)),
    [inferEarlierApply(search, start)],
  )

/** Handles a message, first taking UpdateTerm if the receiver must adopt the message's term. */
const handleMessage = (
  search: LineSearch,
  node: SearchNode,
  m: FunctionValue,
): readonly SearchNode[] => {
  const handle = (at: SearchNode): readonly SearchNode[] =>
    receive(search, at, handlerOf(typeOf(m)), m)
  const isNamed = search.line.action === 'UpdateTerm'
  if (!isNamed && !hasHigherTerm(m, node)) return handle(node)
  const taken = receive(search, node, 'UpdateTerm', m)
  if (isNamed) return taken
  // A line that names no action may also represent UpdateTerm alone, without the handler.
  const alone = namesOf(search.line).length === 0 ? taken : []
  return [...chain(taken.length > 0 ? taken : [node], handle), ...alone]
}

/** Takes the line's input: its message, its named action, or else every possible input. */
const takeInput = (search: LineSearch, node: SearchNode, m: Message): readonly SearchNode[] => {
  if (m !== undefined) return handleMessage(search, node, m)
  const { action } = search.line
  if (action === undefined) return anyInput(search, node)
  return isSend(action) ? namedSend(search, node, action) : takeNamedAction(search, node, action, m)
}

const takeInferredActions = (
  search: LineSearch,
  start: SearchNode,
  m: Message,
  all: boolean,
): readonly SearchNode[] => {
  const afterInput = takeInput(search, start, m)
  const reached = all ? chain(afterInput, (node) => closure(search, node)) : afterInput
  const settled = chain(reached, (node) => inferInternalActions(search, node))
  const sent = chain(settled, (node) => matchSends(search, node))
  return all && sent.length === 0 && committedBetweenSends(search)
    ? chain(afterInput, (node) => matchInterleavedSends(search, node))
    : sent
}

/**
 * Returns the end nodes of the paths from `start` that match the line and receive `m`, if given.
 *
 * @param all If true, tries every internal action rather than only those that the line requires.
 */
const matchingPaths = (
  search: LineSearch,
  start: SearchNode,
  m: Message,
  all: boolean,
): readonly SearchNode[] => {
  const variants = contactVariants(search, start, m)
  const starts = chain(variants, (node) =>
    all ? closure(search, node) : beforeInput(search, node, m),
  )
  const reached = chain(starts, (node) =>
    search.line.actions === undefined
      ? takeInferredActions(search, node, m, all)
      : takeListedActions(search, node, m),
  )
  const ended = chain(reached, (node) => afterSends(search, withObservedNextIndex(search, node)))
  return ended.filter((node) => matchesLine(search, node))
}

/** Returns true if the sequence of writes `last` is a suffix of `stored`. */
const endsWithAll = (stored: SequenceValue, last: SequenceValue): boolean => {
  if (stored.length < last.length) return false
  for (let [a, b] = [stored, last]; a !== b && b.length > 0; [a, b] = [a.parent, b.parent])
    if (a.last !== b.last) return false
  return true
}

/**
 * Returns true if the first node can reach the state of `other` through unlogged steps, by letting
 * leader contact expire or completing writes. `other` is then redundant. The two nodes must differ
 * at most in `heardFromLeader` and `stored`.
 */
const subsumes = ({ view }: SearchNode, other: SearchNode): boolean =>
  (view.heardFromLeader === true || other.view.heardFromLeader === false) &&
  endsWithAll(view.stored, other.view.stored)

const mergeSent = (node: SearchNode, other: SearchNode): SearchNode =>
  other.sent.length === 0 ? node : { ...node, sent: [...node.sent, ...other.sent] }

/** Merges each node with the first retained node that subsumes it or that it subsumes. */
const removeSubsumed = (group: readonly SearchNode[]): readonly SearchNode[] => {
  const kept: SearchNode[] = []
  for (const node of group) {
    const at = kept.findIndex((known) => subsumes(known, node) || subsumes(node, known))
    const known = at < 0 ? undefined : kept[at]
    if (known === undefined) kept.push(node)
    else kept[at] = subsumes(known, node) ? mergeSent(known, node) : mergeSent(node, known)
  }
  return kept
}

/**
 * Removes duplicate and subsumed nodes. The node that replaces a removed node inherits the removed
 * node's sent messages.
 */
const distinct = (context: CheckContext, nodes: readonly SearchNode[]): readonly SearchNode[] =>
  nodes.length < 2 ? nodes : chain(context.groupForSubsumption(nodes), removeSubsumed)

/**
 * Returns true if writes are pending. The search may then need a second pass, because its first
 * pass does not try completing writes in order to match the logged values.
 */
const hasPendingWrites = ({ view }: SearchNode): boolean => view.stored.length > 1

/** Returns every message sent to the server, if the line may have omitted a received message. */
const unloggedMessages = (
  context: CheckContext,
  line: TraceLine,
  limit: number,
): readonly Message[] =>
  mayOmitMessage(context, line)
    ? candidateMessages(createLineSearch(context, line, limit), { dest: line.server }, []).map(
        ({ message }) => message,
      )
    : []

/** Describes a step whose trace line was lost. */
export interface UnloggedStep {
  /** The messages that the step may have handled. */
  readonly messages: readonly FunctionValue[]
  /** A later line whose log reveals the commands that the step may have appended. */
  readonly commandSource: TraceLine
}

/**
 * Returns the paths that match `line`, starting from any of the server's possible `states`. If no
 * path matches, the result has no nodes and its mismatches explain why. The result may be
 * incomplete if `limitReached` is set.
 *
 * @param limit The maximum number of action instances and messages to try.
 * @param unlogged Given when `line` is a placeholder for a lost line.
 */
export const searchLine = (
  context: CheckContext,
  states: readonly State[],
  line: TraceLine,
  limit: number,
  unlogged?: UnloggedStep,
): LineSearchResult => {
  const search = createLineSearch(context, line, limit, unlogged?.commandSource)
  const { budget } = search
  const observed = receivedBy(line)
  const starts = states.map((state) => rootNode(search, state))
  const views = starts.map(({ view }) => view)
  const found = observed === undefined ? [] : candidateMessages(search, observed, views)
  const messages: readonly Message[] =
    observed === undefined
      ? [undefined, ...(unlogged?.messages ?? unloggedMessages(context, line, limit))]
      : found.map(({ message }) => message)
  const isAmbiguous = starts.length > 1 && found.length > 1
  const failed: (readonly [SearchNode, Message])[] = []
  const directed = chain(starts, (start) =>
    chain(messages, (m) => {
      const isInconsistent = isAmbiguous && m !== undefined && exceedsLog(context, m, start.view)
      // A lost line has no logged values to direct the search, so try every internal action.
      const reached = isInconsistent ? [] : matchingPaths(search, start, m, unlogged !== undefined)
      if (reached.length === 0) failed.push([start, m])
      return reached
    }),
  )
  const disallowed =
    directed.length > 0
      ? undefined
      : namesOf(line).find((name) => !isPossible(name, context.options))
  const mismatches: readonly Mismatch[] =
    disallowed === undefined
      ? [...budget.mismatches]
      : [{ _tag: 'NotAllowed', action: disallowed }, ...budget.mismatches]
  const exhaustive = chain(failed, ([start, m]) =>
    directed.length === 0 || hasPendingWrites(start) ? matchingPaths(search, start, m, true) : [],
  )
  const unchecked = found.filter((received) => received.unchecked)
  return {
    nodes: distinct(context, exhaustive.length === 0 ? directed : [...directed, ...exhaustive]),
    unchecked: unchecked.length > 0,
    mismatches,
    limitReached: budget.left <= 0,
    left: budget.left,
    received: found.map(({ message }) => message),
    messages: messages.length - (observed === undefined ? 1 : unchecked.length),
  }
}
