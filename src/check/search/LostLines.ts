/**
 * Reconstructs steps whose lines were lost because the logger crashed along with its server
 * (`"logMayLoseTail": true`). At a Restart line, a breadth-first search adds unlogged steps until
 * the persistent state matches the line. The crash may have prevented some of the last step's writes. A
 * lost step cannot affect other servers, because its messages are sent only after its line is written.
 */
import { observedLastIndex } from '../observed/Observation.ts'
import { at, type FunctionValue, sameState, type SequenceValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { PARTIAL_WRITE } from '../principles/Deviations.ts'
import { isLeader } from './Moves.ts'
import { type SearchNode, withDeviations } from './Path.ts'
import { fieldOf, numberAt, textOf, typeOf } from '../observed/Records.ts'
import { type CheckContext, createLineSearch, rootNode } from './CheckContext.ts'
import { partialWrites } from './PartialWrites.ts'
import { searchLine, type LineSearchResult, type LineSearchOptions } from './Search.ts'
import { lastIncluded, lastIndex, type ServerView, termOfEntry } from '../observed/ServerView.ts'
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
 * ConfigurationAppliedLate, or if the server recovers a higher commitIndex, commitIndex affects persistent
 * state, so every message from the current term counts. A follower may record the sender of a heartbeat as its
 * vote. With membership changes, AppendEntries responses count because a leader must commit
 * entries before it appends a new configuration. A response that acknowledges no uncommitted entry
 * can only end a catch-up round.
 */
const affectsRecovery = (
  { options }: CheckContext,
  view: ServerView,
  m: FunctionValue,
  { commitIndex = 0, votedFor }: ObservedState = {},
): boolean => {
  if (hasHigherTerm(m, { view })) return true
  if (numberAt(m, 'term') < view.currentTerm) return false
  const type = typeOf(m)
  const isStale = type === 'AppendEntriesResponse' && numberAt(m, 'matchIndex') <= view.commitIndex
  if (isStale && !options.CatchUp) return false
  if (options.Compaction || options.ConfigurationAppliedLate) return true
  if (commitIndex > view.commitIndex) return true
  const source = fieldOf(m, 'source')
  const mayRecordVote = source !== view.votedFor && textOf(source) === votedFor
  if (type === 'AppendEntriesRequest') return mayRecordVote || canChangeLog(view, m)
  return type !== 'AppendEntriesResponse' || options.JointConsensus || options.SingleServerChanges
}

/** Returns the nodes reachable from `state` by one unlogged step, and the remaining budget. */
const expandLostStep = (
  context: CheckContext,
  i: Value,
  state: State,
  restart: TraceLine,
  { limit, strategy }: LineSearchOptions,
): LineSearchResult => {
  const view = context.viewOf(state, i)
  const messages = context.sent
    .snapshotsTo(i)
    .filter((m) => affectsRecovery(context, view, m, restart.state))
  let left = limit
  context.sent.forEachTo(i, (m) => {
    if (affectsRecovery(context, view, m, restart.state)) messages.push(m)
    return --left > 0
  })
  const unlogged = { messages: messages.map((message) => ({ message })), commandSource: restart }
  return searchLine(
    context,
    [state],
    { server: restart.server },
    { limit: left, strategy, unlogged },
  )
}

/** Returns true if the disk has the logged term, vote, snapshot index and last index. */
const fitsRecovered = (disk: ServerView, logged: ObservedState): boolean => {
  const vote = textOf(disk.votedFor) ?? null
  const { currentTerm = disk.currentTerm, votedFor = vote, snapshot } = logged
  return (
    currentTerm === disk.currentTerm &&
    votedFor === vote &&
    (snapshot?.lastIncludedIndex ?? lastIncluded(disk)) === lastIncluded(disk) &&
    observedLastIndex(logged, lastIncluded(disk)) === lastIndex(disk)
  )
}

/**
 * Returns true if the disk has the vote of a step's new term, but not that term. A Timeout can always have
 * been lost, so this unsafe order of writes would explain every forgotten vote.
 */
const hasVoteBeforeTerm = (before: ServerView, disk: ServerView, after: ServerView): boolean =>
  disk.currentTerm < after.currentTerm && disk.votedFor !== before.votedFor

/** Searches for paths that match a Restart line after only some of the writes of one of `steps`. */
const searchPartialSteps = (
  context: CheckContext,
  steps: readonly SearchNode[],
  restart: TraceLine,
  options: LineSearchOptions,
): LineSearchResult => {
  const { server, state: logged = {} } = restart
  const starts = new Map<State, SearchNode['deviations']>()
  for (const step of steps) {
    const before = context.viewOf(step.start, step.server)
    for (const state of partialWrites(context, { server, sent: [] }, step, logged)) {
      const disk = context.viewOf(state, step.server)
      if (!fitsRecovered(disk, logged) || hasVoteBeforeTerm(before, disk, step.view)) continue
      if ([...starts.keys()].some((known) => sameState(known, state))) continue
      starts.set(state, step.deviations)
    }
  }
  const found = searchLine(context, [...starts.keys()], restart, options)
  const nodes = found.nodes.map((node) => withDeviations(node, starts.get(node.start) ?? []))
  return { ...found, nodes, isPartial: true }
}

/**
 * Searches for paths that match a Restart line after a part of an asynchronous write. No line needs to be
 * lost for that, because the step that started the write has already ended.
 */
export const searchPendingWrites = (
  context: CheckContext,
  states: readonly State[],
  restart: TraceLine,
  options: LineSearchOptions,
): LineSearchResult => {
  const search = createLineSearch(context, restart, 0)
  const writing = states
    .map((state) => withDeviations(rootNode(search, state), [PARTIAL_WRITE]))
    .filter(({ view }) => view.stored.length > 1)
  return searchPartialSteps(context, writing, restart, options)
}

/**
 * Returns true if a match has replaced the last entry, but the line shows only the length of the log. The
 * search must then go on, because a truncation that the crash interrupted can leave the same length.
 */
const guessesReplacement = (
  before: readonly ServerView[],
  match: ServerView,
  { lastLogTerm, logTail }: ObservedState,
): boolean => {
  const last = lastIndex(match)
  if (lastLogTerm !== undefined || logTail?.entries.length !== 0 || match.log.length === 0)
    return false
  return before.every(
    (view) => last <= lastIndex(view) && termOfEntry(view, last) !== termOfEntry(match, last),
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
  { limit, strategy }: LineSearchOptions,
): LineSearchResult => {
  const i = context.vocabulary.server(restart.server)
  const logged = restart.state ?? {}
  const reached = new Map<State, SearchNode['deviations']>(states.map((state) => [state, []]))
  const direct = searchLine(context, states, restart, { limit, strategy })
  const views = states.map((state) => context.viewOf(state, i))
  const nodes = [...direct.nodes]
  const isDone = () => nodes.some(({ view }) => !guessesReplacement(views, view, logged))
  const keep = (node: SearchNode): void => {
    if (!nodes.some((known) => sameState(known.state, node.state))) nodes.push(node)
  }
  let { left } = direct
  let hasWhole = nodes.length > 0
  // `reached` grows during the loop and acts as the queue of a breadth-first search.
  for (const [state, deviations] of reached) {
    if (isDone() || left <= 0) break
    const step = expandLostStep(context, i, state, restart, { limit: left, strategy })
    left = step.left
    const fresh = step.nodes
      .filter((node) => mayLeadTo(context.viewOf(state, i), node, logged))
      .filter(({ view }) => !isAhead(context, view, logged))
      .filter((node) => ![...reached.keys()].some((known) => sameState(known, node.state)))
    for (const node of fresh) reached.set(node.state, withDeviations(node, deviations).deviations)
    const starts = fresh.map((node) => node.state)
    const whole = searchLine(context, starts, restart, { limit: left, strategy })
    left = whole.left
    hasWhole ||= whole.nodes.length > 0
    for (const node of whole.nodes) keep(withDeviations(node, reached.get(node.start) ?? []))
    if (isDone()) break
    const steps = step.nodes.map((node) => withDeviations(node, deviations))
    const partial = searchPartialSteps(context, steps, restart, { limit: left, strategy })
    left = partial.left
    partial.nodes.forEach(keep)
  }
  return {
    ...direct,
    nodes,
    left,
    isPartial: !hasWhole,
    limitReached: nodes.length === 0 && left <= 0,
  }
}
