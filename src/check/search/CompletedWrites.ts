/** Completes the asynchronous writes that a line does not list. */
import { namesOf } from '../../trace/RaftTrace.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import {
  durableLengthAt,
  endOfAppends,
  firstPosition,
  keptByTruncation,
  lengthAt,
  storedFrom,
} from '../observed/PendingWrites.ts'
import { durableIndex, lastIncluded } from '../observed/ServerView.ts'
import {
  hidesReadIndex,
  isLargeBatch,
  isListedTwice,
  lowestHiddenCommit,
  notableIndexes,
} from './Batches.ts'
import type { LineSearch } from './CheckContext.ts'
import { isLeader, repeating, type SearchMove } from './Moves.ts'
import type { SearchNode } from './Path.ts'
import { mayOmitMessage, receivedBy } from './Received.ts'
import { attempt } from './Take.ts'

/**
 * If the search must try each of more pending writes than this, it gives up and the line is inconclusive.
 * Each completed write copies the list of remaining writes, so memory use is quadratic.
 */
const MAX_PENDING_WRITES = 2_000

const TRUNCATING_REQUESTS: readonly string[] = ['AppendEntriesRequest', 'InstallSnapshotRequest']

/** Returns an upper bound for durableIndex during the line. Only discarding entries can lower it. */
const maxDurableIndex = ({ line, strategy }: LineSearch, mayTruncate: boolean): number =>
  mayTruncate || strategy.mayDeviate ? Infinity : (line.state?.durableIndex ?? Infinity)

const mayNameTruncation = ({ line }: LineSearch): boolean => {
  const names = namesOf(line)
  return (
    names.length === 0 ||
    TRUNCATING_REQUESTS.some((type) => names.some((name) => name === `Handle${type}`))
  )
}

const mayReceiveTruncation = ({ context, line }: LineSearch): boolean => {
  const received = receivedBy(line)
  if (received === undefined) return mayOmitMessage(context, line)
  return received.type === undefined || TRUNCATING_REQUESTS.includes(received.type)
}

/**
 * Returns true if a line that receives no message shows that the oldest write of a large batch is still pending.
 * Completing that write copies the list of the others, which would make a batch of unnamed steps quadratic.
 */
export const rulesOutWrite = (search: LineSearch, { view }: SearchNode): boolean =>
  view.stored.length > 1 &&
  isLargeBatch(search, view.stored.length - 1) &&
  lastIncluded(view) + durableLengthAt(view.stored, 2) > maxDurableIndex(search, false)

/** Returns true if the line names a restart, or receives no message and may hide a restart. */
export const mayRestart = ({ line, strategy }: LineSearch, { view }: SearchNode): boolean => {
  const names = namesOf(line)
  if (names.length > 0) return names.includes('Restart')
  // In Raft, a restart forgets all commits after the snapshot, so a line that applies such entries has none.
  const { commitIndex = 0, lastApplied = 0 } = line.state ?? {}
  return strategy.mayDeviate || Math.max(commitIndex, lastApplied) <= lastIncluded(view)
}

/** Returns true if a line may send a response without showing its matchIndex. */
export const hidesMatchIndex = ({ line: { sent } }: LineSearch): boolean =>
  sent === undefined || sent.some((one) => !('matchIndex' in one))

/** Returns true if the server may recover a log whose end the line does not show. */
const hidesRecoveredLog = (search: LineSearch, node: SearchNode): boolean => {
  const { line } = search
  const { state, actions = [] } = line
  const isNamed = namesOf(line).length > 0
  if (!mayRestart(search, node) || (!isNamed && (line.message || state?.role === 'Leader')))
    return false
  // The same step can append entries after the restart.
  return observedLastIndex(state) === undefined || actions.length > 1 || state?.role === 'Leader'
}

/** Returns true if each number of completed writes can lead to its own state or message. */
const needsEveryWrite = (search: LineSearch, node: SearchNode): boolean => {
  if (hidesRecoveredLog(search, node)) return true
  if (search.line.state?.durableIndex !== undefined) return false
  if (isListedTwice(search, 'CompleteWrite')) return true
  if (!isLeader(node)) return hidesMatchIndex(search)
  if (hidesReadIndex(search) && !search.strategy.skipsAhead) return true
  return durableIndex(node.view) >= lowestHiddenCommit(search)
}

/** Returns the first position after `from` that stores a notable index, or is next to a truncation. */
const nextNotablePosition = (search: LineSearch, node: SearchNode, from: number): number => {
  const { stored } = node.view
  const end = endOfAppends(stored, from)
  if (end <= from) return from + 1
  const lastIndexAt = (position: number) => lastIncluded(node.view) + lengthAt(stored, position)
  const [index = Infinity] = notableIndexes(search, node, lastIndexAt(from))
  return firstPosition(from + 1, end, (position) => lastIndexAt(position) >= index)
}

/** Completes writes until the log at `position` is on disk. Only the last of them is evaluated. */
const completeThrough = (search: LineSearch, node: SearchNode, position: number) => {
  const { assign, vocabulary } = search.context
  const stored = storedFrom(vocabulary.interner, node.view.stored, position - 1)
  return attempt(search, assign(node, { stored }), 'CompleteWrite')
}

/** Completes the writes through the next notable one. */
const completeBatch: SearchMove = (search, node) => {
  const { line } = search
  const { stored } = node.view
  const listed = (line.actions ?? []).filter((name) => name === 'CompleteWrite').length
  // The search must also stop early enough to leave the writes that the line lists.
  const position = Math.min(
    ...[...new Set([0, listed])].map((left) => nextNotablePosition(search, node, 1 + left) - left),
  )
  const durable = lastIncluded(node.view) + durableLengthAt(stored, position)
  if (durable > maxDurableIndex(search, mayReceiveTruncation(search))) return []
  return completeThrough(search, node, position)
}

/** Completes the oldest pending write, or in a large batch all writes through the next notable one. */
export const completeNext: SearchMove = (search, node) => {
  const pending = node.view.stored.length - 1
  if (pending < 1) return []
  if (isLargeBatch(search, pending) && !needsEveryWrite(search, node))
    return completeBatch(search, node)
  if (pending >= MAX_PENDING_WRITES) search.budget.left = 0
  const bound = maxDurableIndex(search, mayNameTruncation(search))
  return attempt(search, node, 'CompleteWrite').filter(({ view }) => durableIndex(view) <= bound)
}

/**
 * Takes a line's CompleteWrite. If the write replaces entries, and the line cannot show whether the sync covered only
 * their deletion, the write may stay pending. Otherwise, a second sync or a crash would be a false alarm.
 */
export const completeNamedWrite: SearchMove = (search, node) => {
  const { context, line, i } = search
  const kept = keptByTruncation(node.view.stored)
  const whole = attempt(search, node, 'CompleteWrite')
  const [done] = whole
  if (!done || kept === undefined || !namesOf(line).includes('CompleteWrite')) return whole
  if (line.state?.durableIndex !== undefined && durableIndex(done.view) > durableIndex(node.view))
    return whole
  const n = lastIncluded(node.view) + kept
  const { state } = context.run('CompletePartOfWrite', [i, n], node.state) ?? done
  return [...whole, { ...done, state, view: context.viewOf(state, i) }]
}

/**
 * Takes the CompleteWrite at position `k` of a line's list. Each write copies the list of the others, so in a
 * large batch, the last of several consecutive occurrences completes them all.
 */
export const completeListedWrites = (search: LineSearch, node: SearchNode, k: number) => {
  const { actions = [] } = search.line
  if (!isLargeBatch(search, actions.length)) return completeNamedWrite(search, node)
  if (actions[k + 1] === 'CompleteWrite') return [node]
  let count = 1
  while (actions[k - count] === 'CompleteWrite') count++
  return completeThrough(search, node, Math.min(count, node.view.stored.length) + 1)
}

/** Returns the nodes reached by completing zero or more of the pending writes, in order. */
export const completions: SearchMove = (search, start) => repeating(search, [start], completeNext)
