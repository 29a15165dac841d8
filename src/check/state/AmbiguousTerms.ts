/**
 * Handles leaders whose log is ambiguous. If a leader's line names no action, it may have appended
 * one of several entries, such as a command or a session registration. The checker derives the
 * leader's messages from one possible log, and switches logs if a follower receives other entries.
 */
import { commonLength, prefix } from '../../tla/Embedding.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { endsWith } from '../observed/Observation.ts'
import { lastIndex, termOfEntry } from '../observed/ServerView.ts'
import { isCompleteEntry } from '../observed/Vocabulary.ts'
import { isLeader } from '../search/Moves.ts'
import type { Mismatch, SearchNode } from '../search/Path.ts'
import { type CheckerState, setStates, startSearch, viewsOf } from './CheckerState.ts'

/** Marks a leader's term as ambiguous if its possible logs conflict, and unmarks it otherwise. */
export const updateAmbiguousTerms = (
  { context, ambiguousTerms, guessedTerms }: CheckerState,
  nodes: readonly SearchNode[],
): void => {
  const { undo } = context
  if (nodes.length === 1 && ambiguousTerms.size === 0) return
  const leading = nodes.filter(isLeader)
  const [longest, ...others] = leading
    .map(context.fullLogOf)
    .toSorted((a, b) => b.length - a.length)
  const term = leading[0]?.view.currentTerm
  if (longest === undefined || term === undefined) return
  // Logs that are prefixes of the longest log do not conflict with it.
  const conflicts = others.some((log) => commonLength(longest, log) < log.length)
  undo.set(ambiguousTerms, term, conflicts || undefined)
  if (conflicts) undo.add(guessedTerms, term)
}

/**
 * Returns true if a line may depend on leader entries that the checker guessed, in which case a
 * mismatch is inconclusive. A guess outlives its term, because it affects elections for as long as
 * a log has no entry from a later term. Returns false if the line lowers the term, which no guess
 * could explain.
 */
export const mayDependOnGuessedLog = (
  checkerState: CheckerState,
  { message, server, state }: TraceLine,
): boolean => {
  const { guessedTerms } = checkerState
  if (guessedTerms.size === 0) return false
  const views = viewsOf(checkerState, server)
  if (views.every(({ currentTerm }) => currentTerm > (state?.currentTerm ?? Infinity))) return false
  // A message whose term is not logged may raise the server's term to any value.
  const newTerm = message?.term ?? state?.currentTerm ?? (message === undefined ? 0 : Infinity)
  const mayLackEntriesOf = (term: number): boolean =>
    views.some(
      (view) =>
        (termOfEntry(view, lastIndex(view)) ?? 0) <= term &&
        term <= Math.max(view.currentTerm, newTerm),
    )
  return [...guessedTerms].some((term) => term === message?.term || mayLackEntriesOf(term))
}

/**
 * Returns true if a line receives a message that seems never to have been sent, in a term whose
 * leader still has several possible logs. It may have been sent from a log that the checker did not
 * choose, so it is no evidence of a deviation.
 */
export const mayReceiveFromOtherLog = (
  { ambiguousTerms }: CheckerState,
  { message }: TraceLine,
  mismatches: readonly Mismatch[],
): boolean =>
  ambiguousTerms.has(message?.term ?? 0) && mismatches.some(({ _tag }) => _tag === 'NeverSent')

/**
 * Narrows an ambiguous leader's possible states to those whose logs agree with the entries that a
 * follower received. This is sound because a leader never overwrites its entries (Figure 3).
 */
export const narrowLeaderStates = (checkerState: CheckerState, { message }: TraceLine): void => {
  const { context, ambiguousTerms } = checkerState
  if (ambiguousTerms.size === 0 || message === undefined || !('prevLogIndex' in message)) return
  const { source, term = 0, prevLogIndex = 0, entries = [] } = message
  if (source === undefined || !ambiguousTerms.has(term)) return
  if (entries.length === 0 || !entries.every(isCompleteEntry)) return
  const end = prevLogIndex + entries.length
  const { search, starts } = startSearch(checkerState, { server: source })
  const isSender = (node: SearchNode): boolean =>
    isLeader(node) && node.view.currentTerm === term && lastIndex(node.view) >= end
  const fitting = starts.filter(
    (node) => !isSender(node) || endsWith(prefix(context.fullLogOf(node), end), entries),
  )
  const logs = fitting.filter(isSender).map(context.fullLogOf)
  if (logs.length === 0 || fitting.length === starts.length) return
  setStates(checkerState, search.i, fitting)
  for (const log of logs) context.sent.keepLog(search.i, term, log)
}
