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
 * 4. Sends. With LeaseRead, TimeoutNow may also come before step 3.
 *
 * If the line has an `actions` list, steps 2 to 4 follow that list, and sends and ApplyEntry may
 * repeat. The search first takes only the internal actions that the logged values require. It falls
 * back to trying all internal actions if that finds no match.
 */
import { matchingPaths } from './MatchingPaths.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import { isPossible } from '../../mapping/Correspondence.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { ServerView } from '../observed/ServerView.ts'
import { heartbeatInstead, lastChunkInstead } from '../principles/Messages.ts'
import { mayBeSeparateHeartbeat } from '../observed/ImpliedFields.ts'
import { FEW_STATES } from './GuessedInputs.ts'
import { withLoggedRound, withoutSpareRounds } from './ReadRounds.ts'
import { exceedsLog } from './Responses.ts'
import { chain, isLeader } from './Moves.ts'
import { type Mismatch, type SearchNode, withDeviations, withMismatch } from './Path.ts'
import {
  type CandidateMessage,
  candidateMessages,
  deliverableMessages,
  mayOmitMessage,
  receivedBy,
} from './Received.ts'
import {
  createLineSearch,
  type LineSearch,
  rootNode,
  stepFrom,
  type CheckContext,
} from './CheckContext.ts'
import type { Strategy } from './Strategy.ts'
import { CHANGE_ACTIONS } from '../../progress/Reconfiguration.ts'
import { endsWithAll } from '../observed/Records.ts'

export interface LineSearchResult {
  /** The end nodes of the matching paths, one per resulting state. Subsumed states are omitted. */
  readonly nodes: readonly SearchNode[]
  /** True if the received message was accepted without a known send. */
  readonly unchecked: boolean
  /** The reasons why paths failed to match. */
  readonly mismatches: readonly Mismatch[]
  readonly limitReached: boolean
  /** True if the paths include only some of the writes of the step before a crash. */
  readonly isPartial?: boolean
  /** The unused part of the budget, in action instances and messages. */
  readonly left: number
  /** The number of messages sent so far that the line could have received. */
  readonly messages: number
  /** The candidates for the received message. Empty unless the line definitely receives one. */
  readonly received: readonly FunctionValue[]
}

type Message = FunctionValue | undefined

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
 * node's sent messages. Nodes with fewer deviations are preferred and come first.
 */
const distinct = (search: LineSearch, nodes: readonly SearchNode[]): readonly SearchNode[] => {
  if (nodes.length < 2) return nodes
  const ranked = nodes.toSorted((a, b) => a.deviations.length - b.deviations.length)
  return withoutSpareRounds(
    search,
    chain(search.context.groupForSubsumption(ranked), removeSubsumed),
  )
}

const isExact = ({ mismatches }: SearchNode): boolean => mismatches.length === 0

/**
 * Returns true if writes are pending. The search may then need a second pass, because its first
 * pass does not try completing writes in order to match the logged values.
 */
const hasPendingWrites = ({ view }: SearchNode): boolean => view.stored.length > 1

/** The actions that can become enabled when a leader commits. */
const NEED_COMMIT: readonly string[] = [
  ...CHANGE_ACTIONS,
  'AppendNewConfiguration',
  'BeginReadRound',
  'ServeRead',
  'ServeLeaseRead',
  'StepDown',
]

/**
 * Returns true if the line may rely on a commit that it does not list and that the leader has not yet
 * made. The search then needs a second pass, even if another possible state has already made the commit.
 */
const needsUnlistedCommit = (line: TraceLine, node: SearchNode): boolean => {
  const { actions, state, sent = [] } = line
  if (!isLeader(node)) return false
  if (namesOf(line).some((name) => NEED_COMMIT.includes(name))) return true
  return (
    actions?.includes('AdvanceCommitIndex') === false &&
    [state?.commitIndex, state?.lastApplied, ...sent.map((m) => m.leaderCommit)].some(
      (index = 0) => index > node.view.commitIndex,
    )
  )
}

/** Returns the messages that the server may have received, if the line may have omitted one. */
const unloggedMessages = (
  { context, line, limit, strategy }: LineSearch,
  views: readonly ServerView[],
): readonly CandidateMessage[] =>
  mayOmitMessage(context, line)
    ? deliverableMessages(
        createLineSearch(context, line, limit, strategy),
        { dest: line.server },
        views,
      )
    : []

/** Adds the last chunk of each candidate that is a whole snapshot, if the line shows no offset. */
const withLastChunks = (
  search: LineSearch,
  [start]: readonly SearchNode[],
  candidates: readonly CandidateMessage[],
): readonly CandidateMessage[] =>
  candidates.flatMap((candidate) => {
    const step = start && lastChunkInstead(stepFrom(search, start), candidate.message)
    const [message] = step?.sends ?? []
    return step && message
      ? [candidate, { ...candidate, message, deviations: step.deviations }]
      : [candidate]
  })

/**
 * Adds the separate heartbeat that the line may have received. One with a logged leaderCommit is added even
 * if a request of Raft fits the line, because the leader's next line may fit only the heartbeat's response.
 */
const withHeartbeat = (
  search: LineSearch,
  [start]: readonly SearchNode[],
  observed: ObservedMessage,
  candidates: readonly CandidateMessage[],
): readonly CandidateMessage[] => {
  const [latest] = candidates
  if (!start || !latest || !search.line.message || !mayBeSeparateHeartbeat(observed))
    return candidates
  if (!search.strategy.mayDeviate && observed.leaderCommit === undefined) return candidates
  const step = heartbeatInstead(stepFrom(search, start), observed, latest.message)
  const [message] = step?.sends ?? []
  return step && message && candidates.every((known) => known.message !== message)
    ? [...candidates, { ...latest, message, deviations: step.deviations }]
    : candidates
}

/** Returns the start node with the deviations that receiving `candidate` implies. */
const receiving = (
  start: SearchNode,
  { deviations = [], mismatch }: Partial<CandidateMessage> = {},
): SearchNode =>
  withDeviations(mismatch === undefined ? start : withMismatch(start, mismatch), deviations)

export interface LineSearchOptions {
  /** The maximum number of action instances and messages to try. */
  readonly limit: number
  readonly strategy: Strategy
  /** Given when the line is a placeholder for a lost line, or for an interrupted step. */
  readonly unlogged?: UnloggedStep
}

/** Describes a step whose outcome the trace does not show. */
interface UnloggedStep {
  /** The messages that the step may have handled, if not those that its line allows. */
  readonly messages?: readonly CandidateMessage[]
  /** A later line whose log reveals the commands that the step may have appended. */
  readonly commandSource: TraceLine
}

/**
 * Returns the paths that match `line`, starting from any of the server's possible `states`. If no
 * path matches, the result has no nodes and its mismatches explain why. The result may be
 * incomplete if `limitReached` is set.
 */
export const searchLine = (
  context: CheckContext,
  states: readonly State[],
  line: TraceLine,
  { limit, strategy, unlogged }: LineSearchOptions,
): LineSearchResult => {
  const search = createLineSearch(
    context,
    line,
    limit,
    strategy,
    unlogged?.commandSource,
    states.length > FEW_STATES,
  )
  const { budget } = search
  const observed = receivedBy(line)
  const roots = states.map((state) => rootNode(search, state))
  const starts = withLoggedRound(search, roots)
  const views = starts.map(({ view }) => view)
  const sent =
    observed === undefined
      ? []
      : withHeartbeat(search, starts, observed, candidateMessages(search, observed, views))
  const found = strategy.mayDeviate ? withLastChunks(search, starts, sent) : sent
  const messages: readonly (CandidateMessage | undefined)[] =
    observed === undefined
      ? [undefined, ...(unlogged?.messages ?? unloggedMessages(search, views))]
      : found
  const isAmbiguous = starts.length > 1 && found.length > 1
  const failed: (readonly [SearchNode, Message])[] = []
  const directed = chain(starts, (root) =>
    chain(messages, (candidate) => {
      const [start, m] = [receiving(root, candidate), candidate?.message]
      const isInconsistent = isAmbiguous && m !== undefined && exceedsLog(context, m, start.view)
      // A lost line has no logged values to direct the search, so try every internal action.
      const reached = isInconsistent ? [] : matchingPaths(search, start, m, unlogged !== undefined)
      if (!reached.some(isExact)) failed.push([start, m])
      return reached
    }),
  )
  const isMatched = directed.some(isExact)
  const disallowed = isMatched
    ? undefined
    : namesOf(line).find((name) => !isPossible(name, context.options))
  const mismatches: readonly Mismatch[] =
    disallowed === undefined
      ? [...budget.mismatches]
      : [{ _tag: 'NotAllowed', action: disallowed }, ...budget.mismatches]
  const exhaustive = chain(failed, ([start, m]) =>
    !isMatched || hasPendingWrites(start) || needsUnlistedCommit(line, start)
      ? matchingPaths(search, start, m, true)
      : [],
  )
  const nodes = exhaustive.length === 0 ? directed : [...directed, ...exhaustive]
  return {
    nodes: strategy.mayMismatch ? nodes : distinct(search, nodes),
    unchecked: found.some(({ unchecked }) => unchecked),
    mismatches,
    limitReached: budget.left <= 0,
    left: budget.left,
    received: found.map(({ message }) => message),
    messages: messages.filter((one) => one && !one.unchecked && !one.isRedundant).length,
  }
}
