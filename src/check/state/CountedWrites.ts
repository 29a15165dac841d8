/**
 * With AsynchronousStorage, a response without a logged matchIndex leaves open whether the follower had
 * completed its write. If the leader's lines then show that it counted the entries, the write must have
 * been complete, and a crash of the follower cannot lose them.
 */
import type { State } from '../../tla/Tla.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { durableLengthAt, firstPosition, storedFrom } from '../observed/PendingWrites.ts'
import { durableIndex, lastIncluded, lastIndex, peerIndex } from '../observed/ServerView.ts'
import type { CheckContext } from '../search/CheckContext.ts'
import { isLeader } from '../search/Moves.ts'
import type { SearchNode } from '../search/Path.ts'
import { type CheckerState, statesOf } from './CheckerState.ts'

/** Records the matchIndex that a leader certainly has for the sender of a line's message. */
export const recordCounted = (
  { vocabulary, terms, sent }: CheckContext,
  { server, message: { source = server, matchIndex } = {} }: TraceLine,
  nodes: readonly SearchNode[],
): void => {
  const [first] = nodes
  if (!first || source === server || matchIndex !== undefined || !nodes.every(isLeader)) return
  const j = vocabulary.server(source)
  const counted = Math.min(...nodes.map(({ view }) => peerIndex(view.matchIndex, j)))
  const term = first.view.currentTerm
  const { counted: known = 0, commitIndex = 0 } = terms.get(j, term) ?? {}
  if (counted <= known) return
  // A follower may acknowledge a snapshot of entries that it knows to be committed but is still writing.
  const response = {
    type: 'InstallSnapshotResponse',
    source,
    dest: server,
    term,
    lastIncludedIndex: counted,
    offset: 0,
    done: true,
  } as const
  if (counted <= commitIndex && sent.has(vocabulary.withDefaults(response))) return
  terms.recordCounted(j, term, counted)
}

/** Counts the unwritten entries that a snapshot covers. Each can still have a sync, until a later entry is written. */
export const recordCovered = (context: CheckContext, line: TraceLine, node: SearchNode): void => {
  const [before, after] = [context.viewOf(node.start, node.server), node.view]
  let count = context.coveredWrites.get(line.server) ?? 0
  // An installed snapshot also covers entries that the server never had.
  const end = lastIndex(node.actions.includes('HandleInstallSnapshotRequest') ? before : after)
  if (lastIncluded(after) > lastIncluded(before))
    count += Math.max(0, end - durableIndex(before) - (lastIndex(after) - durableIndex(after)))
  count -= namesOf(line).filter((name) => name === 'CompleteWrite').length
  const isOver =
    count <= 0 || node.actions.includes('Restart') || durableIndex(after) > lastIncluded(after)
  context.undo.set(context.coveredWrites, line.server, isOver ? undefined : count)
}

/** Completes the writes that a leader has counted, if the line shows what is durable or restarts its server. */
export const completeCountedWrites = (checkerState: CheckerState, line: TraceLine): void => {
  const { context, states } = checkerState
  const showsDisk = line.state?.durableIndex !== undefined || namesOf(line).includes('Restart')
  if (!context.options.AsynchronousStorage || !showsDisk) return
  const i = context.vocabulary.server(line.server)
  const { interner } = context.vocabulary
  const complete = (state: State): readonly State[] => {
    const view = context.viewOf(state, i)
    const { stored } = view
    const counted = context.terms.get(i, view.currentTerm)?.counted ?? 0
    // A line without an action may have been matched with a crash, which cannot have lost those entries.
    if (lastIndex(view) < counted) return []
    const isDurable = (at: number) => lastIncluded(view) + durableLengthAt(stored, at) >= counted
    const position = firstPosition(1, stored.length, isDurable)
    return [
      position > 1
        ? context.put(state, i, { stored: storedFrom(interner, stored, position) })
        : state,
    ]
  }
  const completed = statesOf(checkerState, line.server).flatMap(complete)
  if (completed.length > 0) context.undo.set(states, i, completed)
}
