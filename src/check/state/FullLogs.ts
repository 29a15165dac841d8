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
import type { Value } from '../../tla/Tla.ts'
import { termAt } from '../observed/Records.ts'
import { includedTerm, lastIncluded, type ServerView } from '../observed/ServerView.ts'
import type { Vocabulary } from '../observed/Vocabulary.ts'

/** A server's variables and its full log, which is undefined if the compacted prefix is unknown. */
export interface ViewWithFullLog {
  readonly view: ServerView
  readonly log: SequenceValue | undefined
}

/** Returns `log` extended with all but the first `from` elements of `entries`. */
const appended = (
  { append }: Interner,
  log: SequenceValue,
  entries: SequenceValue,
  from: number,
): SequenceValue => {
  const backwards: Value[] = []
  for (let s = entries; s.length > from; s = s.parent) backwards.push(s.last)
  return backwards.reduceRight(append, log)
}

/**
 * Returns the entries that the snapshot in `after` covers, or undefined if they are unknown. They
 * come from the committed entries or, if this same line commits them, from the server's previous
 * log.
 */
const compactedPrefix = (
  { log }: ViewWithFullLog,
  after: ServerView,
  committed: SequenceValue,
): SequenceValue | undefined => {
  const length = lastIncluded(after)
  if (length <= committed.length) return prefix(committed, length)
  return log !== undefined && length <= log.length && termAt(log, length) === includedTerm(after)
    ? prefix(log, length)
    : undefined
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
    return appended(interner, prefix(log, lastIncluded(view) + shared), after.log, shared)
  }
  const start = compactedPrefix(before, after, committed)
  return start && appended(interner, start, after.log, 0)
}

/**
 * Returns a function that builds a full log with a placeholder for each compacted entry. All logs
 * share one placeholder prefix, because a snapshot can cover up to a million entries.
 */
export const createPlaceholderLogs = (
  interner: Interner,
  { unknownCommand }: Pick<Vocabulary, 'unknownCommand'>,
): ((view: ServerView) => SequenceValue) => {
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
