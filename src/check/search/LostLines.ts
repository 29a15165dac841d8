/**
 * Reconstructs steps whose lines were lost because the logger crashed along with its server
 * (`"logMayLoseTail": true`). At a Restart line, a breadth-first search adds unlogged steps until
 * the persistent state matches the line. A lost step cannot affect other servers, because a step's
 * messages are sent only after its line is written.
 */
import { observedLastIndex } from '../observed/Observation.ts'
import { at, type FunctionValue, sameState, type SequenceValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { isLeader } from './Moves.ts'
import { type SearchNode, withDeviations } from './Path.ts'
import { fieldOf, numberAt, textOf, typeOf } from '../observed/Records.ts'
import type { CheckContext } from './CheckContext.ts'
import { searchLine, type LineSearchResult, type LineSearchOptions } from './Search.ts'
import { lastIncluded, lastIndex, type ServerView } from '../observed/ServerView.ts'
import { hasHigherTerm } from './InternalActions.ts'

/**
 * Returns the name of the first required field that a Restart line omits, or undefined if it has
 * them all. These fields determine the recovered state, regardless of which steps were lost.
 */
export const missingRestartField = ({ options }: CheckContext, state: ObservedState = {}) => {
  const { log, logTail, logLength, lastLogIndex, lastLogTerm } = state
  const needsApplied = options.ConfigurationAppliedLate
  const endsKnown =
    log !== undefined ||
    logTail !== undefined ||
    ((logLength ?? lastLogIndex) !== undefined && lastLogTerm !== undefined)
  const needed: readonly (readonly [name: string, told: boolean])[] = [
    ['currentTerm', state.currentTerm !== undefined],
    ['votedFor', state.votedFor !== undefined],
    ['lastLogIndex and lastLogTerm', endsKnown],
    ['snapshot', !options.Compaction || state.snapshot?.lastIncludedIndex !== undefined],
    ['commitIndex', !needsApplied || state.commitIndex !== undefined],
    ['lastApplied', !needsApplied || state.lastApplied !== undefined],
  ]
  return needed.find(([, logged]) => !logged)?.[0]
}

/**
 * Returns false if the logged state is unreachable from the node, or reachable without it. Terms
 * never decrease, a vote never changes within a term, and a leader never shortens its log.
 */
const mayLeadTo = (before: ServerView, node: SearchNode, logged: ObservedState): boolean => {
  const { view } = node
  const { currentTerm = 0, votedFor } = logged
  const isTooLong = isLeader(node) && lastIndex(view) > (observedLastIndex(logged) ?? 0)
  // An entry that a leader appends, never sends and then loses has no effect.
  if (view.currentTerm < currentTerm) return !isTooLong || lastIndex(view) <= lastIndex(before)
  const vote = textOf(view.votedFor) ?? null
  return view.currentTerm === currentTerm && (vote === null || vote === votedFor) && !isTooLong
}

/** Returns true if a durable index, which no later step can lower, is above its logged value. */
const isAhead = ({ options }: CheckContext, view: ServerView, logged: ObservedState): boolean =>
  lastIncluded(view) > (logged.snapshot?.lastIncludedIndex ?? Infinity) ||
  (options.ConfigurationAppliedLate &&
    (view.commitIndex > (logged.commitIndex ?? Infinity) ||
      view.lastApplied > (logged.lastApplied ?? Infinity)))

/** Returns true if an AppendEntries request can change the receiver's log. */
const canChangeLog = (view: ServerView, m: FunctionValue): boolean => {
  const entries = fieldOf(m, 'entries') as SequenceValue
  const end = numberAt(m, 'prevLogIndex') + entries.length
  if (entries.length === 0 || end <= lastIncluded(view)) return false
  return end > lastIndex(view) || at(view.log, end - lastIncluded(view)) !== entries.last
}

/**
 * Returns true if a message can affect the receiver's persistent state or role. With Compaction or
 * ConfigurationAppliedLate, commitIndex affects persistent state, so every message from the current
 * term counts. With membership changes, AppendEntries responses count because a leader must commit
 * entries before it appends a new configuration. A response that acknowledges no uncommitted entry
 * can only end a catch-up round.
 */
const affectsRecovery = (
  { options }: CheckContext,
  view: ServerView,
  m: FunctionValue,
): boolean => {
  if (hasHigherTerm(m, { view })) return true
  if (numberAt(m, 'term') < view.currentTerm) return false
  const type = typeOf(m)
  const isStale = type === 'AppendEntriesResponse' && numberAt(m, 'matchIndex') <= view.commitIndex
  if (isStale && !options.CatchUp) return false
  if (options.Compaction || options.ConfigurationAppliedLate) return true
  if (type === 'AppendEntriesRequest') return canChangeLog(view, m)
  return type !== 'AppendEntriesResponse' || options.JointConsensus || options.SingleServerChanges
}

/** Returns the nodes reachable from `state` by one unlogged step, and the remaining budget. */
const expandLostStep = (
  context: CheckContext,
  i: Value,
  state: State,
  restart: TraceLine,
  { limit, tolerates }: Required<Pick<LineSearchOptions, 'limit' | 'tolerates'>>,
): LineSearchResult => {
  const view = context.viewOf(state, i)
  const messages = context.sent.snapshotsTo(i).filter((m) => affectsRecovery(context, view, m))
  let left = limit
  context.sent.forEachTo(i, (m) => {
    if (affectsRecovery(context, view, m)) messages.push(m)
    return --left > 0
  })
  const unlogged = { messages: messages.map((message) => ({ message })), commandSource: restart }
  return searchLine(
    context,
    [state],
    { server: restart.server },
    { limit: left, tolerates, unlogged },
  )
}

/**
 * Searches for paths that match a Restart line, allowing lost steps before the restart. Returns the
 * matches found with the fewest lost steps, which include the safe deviations of those steps.
 *
 * @param states The server's possible states after its last logged line.
 */
export const searchLostLines = (
  context: CheckContext,
  states: readonly State[],
  restart: TraceLine,
  { limit, tolerates = 'nothing' }: LineSearchOptions,
): LineSearchResult => {
  const i = context.vocabulary.server(restart.server)
  const logged = restart.state ?? {}
  const reached = new Map<State, SearchNode['deviations']>(states.map((state) => [state, []]))
  let found: LineSearchResult = searchLine(context, states, restart, { limit, tolerates })
  let left = found.left
  // `reached` grows during the loop and acts as the queue of a breadth-first search.
  for (const [state, deviations] of reached) {
    if (found.nodes.length > 0 || left <= 0) break
    const step = expandLostStep(context, i, state, restart, { limit: left, tolerates })
    left = step.left
    const fresh = step.nodes
      .filter((node) => mayLeadTo(context.viewOf(state, i), node, logged))
      .filter(({ view }) => !isAhead(context, view, logged))
      .filter((node) => ![...reached.keys()].some((known) => sameState(known, node.state)))
    for (const node of fresh) reached.set(node.state, withDeviations(node, deviations).deviations)
    if (fresh.length === 0) continue
    const starts = fresh.map((node) => node.state)
    const tried = searchLine(context, starts, restart, { limit: left, tolerates })
    left = tried.left
    if (tried.nodes.length > 0) found = tried
  }
  const nodes = found.nodes.map((node) => withDeviations(node, reached.get(node.start) ?? []))
  return { ...found, nodes, left, limitReached: nodes.length === 0 && left <= 0 }
}
