/**
 * Reconstructs a server's full log, including the prefix that its snapshot replaced, because a
 * leader's requests are stored as ranges of its full log. A snapshot covers only committed entries, so the
 * prefix can usually be copied from the checker's record of committed entries.
 */
import {
  commonLength,
  type Interner,
  items,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import { hasEntry, slice } from '../observed/Records.ts'
import { includedTerm, lastIncluded, type ServerView } from '../observed/ServerView.ts'
import type { Vocabulary } from '../observed/Vocabulary.ts'

/** A server's variables and its full log, which is undefined if the compacted prefix is unknown. */
export interface ViewWithFullLog {
  readonly view: ServerView
  readonly log: SequenceValue | undefined
}

/**
 * Returns a server's full log after a line, or undefined if its compacted prefix is unknown.
 *
 * @param before the server's variables and full log before the line
 * @param committed all entries that are known to be committed
 */
export const reconstructFullLog = (
  interner: Interner,
  before: ViewWithFullLog,
  after: ServerView,
  committed: SequenceValue,
): SequenceValue | undefined => {
  const { view, log } = before
  if (after.snapshot === view.snapshot && log !== undefined) {
    if (after.log === view.log) return log
    const shared = commonLength(view.log, after.log)
    const added = slice(after.log, shared, after.log.length - shared)
    return added.reduce(interner.append, prefix(log, lastIncluded(view) + shared))
  }
  const length = lastIncluded(after)
  const from = (source: SequenceValue) =>
    items(after.log).reduce(interner.append, prefix(source, length))
  if (length <= committed.length) return from(committed)
  // If this same line commits the compacted entries, only the server's previous log has them.
  return log && hasEntry(log, length, includedTerm(after)) ? from(log) : undefined
}

/**
 * Returns a function that builds a full log with a placeholder for each compacted entry. All logs
 * share one placeholder prefix, because a snapshot can cover up to a million entries.
 */
export const createPlaceholderLogs = ({
  interner,
  unknownCommand,
}: Vocabulary): ((view: ServerView) => SequenceValue) => {
  const entry = unknownCommand(-1, 0)
  let longest = interner.empty
  const placeholders = (length: number): SequenceValue => {
    if (longest.length < length) {
      while (longest.length < length) longest = interner.append(longest, entry)
      interner.pin(longest)
    }
    return prefix(longest, length)
  }
  return (view) => {
    const index = lastIncluded(view)
    const last = unknownCommand(includedTerm(view), index)
    return items(view.log).reduce(interner.append, interner.append(placeholders(index - 1), last))
  }
}
