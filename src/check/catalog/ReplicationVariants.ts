/** The benign variants of the actions by which a follower handles entries and snapshots. */
import { prefix } from '../../tla/Embedding.ts'
import { field, fieldOf, numberAt, textOf } from '../observed/Records.ts'
import { durableIndex, lastIncluded, lastIndex, termOfEntry } from '../observed/ServerView.ts'
import {
  type ActionInSearch,
  isCurrent,
  messageOf,
  respond,
  responseField,
  type ActionVariant,
  withLog,
} from './ActionInSearch.ts'

/** Handles the request as if it were a heartbeat that follows the entry at `prevLogIndex`. */
const handleAsHeartbeat = (attempt: ActionInSearch, prevLogIndex: number, leaderCommit = 0) => {
  const { context, line, state, view } = attempt
  const { vocabulary } = context
  const request = messageOf(attempt)
  const source = textOf(fieldOf(request, 'source')) ?? ''
  const heartbeat = vocabulary.request(
    { type: 'AppendEntriesRequest', source, dest: line.server, term: view.currentTerm },
    {
      prevLogIndex,
      prevLogTerm: termOfEntry(view, prevLogIndex) ?? 0,
      entries: vocabulary.interner.sequence([]),
      leaderCommit,
      readRound: field(request, 'readRound') ?? 0,
    },
  )
  return context.run('HandleAppendEntriesRequest', [heartbeat], state)
}

export const acknowledgeCommitIndex: ActionVariant = (attempt) => {
  const { view, line } = attempt
  const acknowledgesSnapshot =
    lastIncluded(view) > 0 && line.sent?.some((m) => m.matchIndex === lastIncluded(view)) === true
  const index = acknowledgesSnapshot ? lastIncluded(view) : view.commitIndex
  return isCurrent(attempt) && numberAt(messageOf(attempt), 'prevLogIndex') < index
    ? handleAsHeartbeat(attempt, index)
    : undefined
}

export const understateMatchIndex: ActionVariant = (attempt) => {
  const { context, line, expected } = attempt
  const matchIndex = line.sent?.find((m) => m.matchIndex !== undefined)?.matchIndex ?? Infinity
  const [response] = expected?.sends ?? []
  if (expected === undefined || response === undefined) return undefined
  const lower =
    matchIndex < numberAt(response, 'matchIndex') &&
    context.vocabulary.withObservedFields(response, { matchIndex })
  return lower ? { state: expected.state, sends: [lower] } : undefined
}

/** The first half of a delayed acknowledgment. `TruthfulMessages.ts` allows the second half. */
export const withholdAcknowledgment: ActionVariant = (attempt) => {
  const { context, server, expected } = attempt
  if (expected === undefined || responseField(attempt, 'success') !== true) return undefined
  const after = context.viewOf(expected.state, server)
  return durableIndex(after) < lastIndex(after) ? { state: expected.state, sends: [] } : undefined
}

export const rejectInSnapshot: ActionVariant = (attempt) => {
  const { view } = attempt
  const index = numberAt(messageOf(attempt), 'prevLogIndex')
  return isCurrent(attempt) && lastIncluded(view) > 0 && index <= lastIncluded(view)
    ? handleAsHeartbeat(attempt, lastIndex(view) + 1)
    : undefined
}

export const truncateOnRejection: ActionVariant = (attempt) => {
  const { view, expected } = attempt
  const index = numberAt(messageOf(attempt), 'prevLogIndex')
  const conflicts = isCurrent(attempt) && responseField(attempt, 'success') === false
  if (expected === undefined || !conflicts || index <= view.commitIndex || index > lastIndex(view))
    return undefined
  const log = prefix(view.log, index - 1 - lastIncluded(view))
  return { ...expected, state: withLog(attempt, expected.state, log) }
}

export const changeConflictHint: ActionVariant = (attempt) => {
  const { context, line, expected } = attempt
  const [response] = expected?.sends ?? []
  const { conflictTerm, conflictIndex } = line.sent?.find((m) => m.success === false) ?? {}
  const isRejected = context.options.ConflictHint && responseField(attempt, 'success') === false
  if (expected === undefined || response === undefined || !isRejected) return undefined
  const changed = context.vocabulary.withObservedFields(response, {
    ...(conflictTerm !== undefined && { conflictTerm }),
    ...(conflictIndex !== undefined && { conflictIndex }),
  })
  return changed && changed !== response ? { state: expected.state, sends: [changed] } : undefined
}

export const acknowledgeSnapshotAsEntries: ActionVariant = (attempt) => {
  const { context, server, line, expected } = attempt
  if (expected === undefined) return undefined
  if (!isCurrent(attempt))
    return {
      ...expected,
      sends: respond(attempt, { type: 'AppendEntriesResponse', success: false }),
    }
  if (responseField(attempt, 'done') !== true) return undefined
  // A follower that already has the snapshot's entries may acknowledge its commitIndex instead.
  const { commitIndex } = context.viewOf(expected.state, server)
  const matchIndex = line.sent?.some((m) => m.matchIndex === commitIndex)
    ? commitIndex
    : numberAt(messageOf(attempt), 'lastIncludedIndex')
  const sends = respond(attempt, { type: 'AppendEntriesResponse', success: true, matchIndex })
  return { state: expected.state, sends }
}

export const omitChunkResponse: ActionVariant = (attempt) => {
  const { line, expected } = attempt
  const isPartial = field(messageOf(attempt), 'done') === false
  return expected && isPartial && line.sent ? { state: expected.state, sends: [] } : undefined
}

export const commitThroughSnapshot: ActionVariant = (attempt) => {
  const { view } = attempt
  const index = numberAt(messageOf(attempt), 'lastIncludedIndex')
  const hasEntry = termOfEntry(view, index) === numberAt(messageOf(attempt), 'lastIncludedTerm')
  return isCurrent(attempt) && index > view.commitIndex && hasEntry
    ? handleAsHeartbeat(attempt, index, index)
    : undefined
}

/** Installs the snapshot as if its last entry were not committed yet, but keeps commitIndex. */
export const installCommittedSnapshot: ActionVariant = (attempt) => {
  const { context, server, state, view, action, args } = attempt
  const { commitIndex } = view
  const index = numberAt(messageOf(attempt), 'lastIncludedIndex')
  const hasEntry = termOfEntry(view, index) === numberAt(messageOf(attempt), 'lastIncludedTerm')
  if (!isCurrent(attempt) || !hasEntry || index <= lastIncluded(view) || index > commitIndex)
    return undefined
  const outcome = context.run(action, args, context.put(state, server, { commitIndex: index - 1 }))
  return outcome && { ...outcome, state: context.put(outcome.state, server, { commitIndex }) }
}
