/**
 * The logs of servers with what their snapshots cover, as Figure 3 speaks of them. A snapshot covers
 * committed entries alone, so what a server itself no longer has stands in the record of what was
 * committed.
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

/** A server's variables and its whole log; undefined where the record lacks what was discarded. */
export interface Whole {
  readonly view: ServerView
  readonly log: SequenceValue | undefined
}

/** A log with the entries of another behind its first `from` ones. */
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
 * What a snapshot covers: what is known to be committed, or, where the line itself commits it, what
 * the server had up to the same entry.
 */
const covered = (
  { log }: Whole,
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
 * The whole log of a server after a line.
 *
 * @param before the same server before it
 * @param committed all entries that are known to be committed
 */
export const wholeLog = (
  interner: Interner,
  before: Whole,
  after: ServerView,
  committed: SequenceValue,
): SequenceValue | undefined => {
  const { view, log } = before
  if (lastIncluded(after) === 0) return after.log
  if (after.snapshot === view.snapshot) {
    if (after.log === view.log || log === undefined) return log
    const shared = commonLength(view.log, after.log)
    return appended(interner, prefix(log, lastIncluded(view) + shared), after.log, shared)
  }
  const start = covered(before, after, committed)
  return start && appended(interner, start, after.log, 0)
}

/**
 * The logs of servers whose snapshots cover what nobody tells any more: something stands for each of
 * those entries. It is made once for all, since a snapshot may cover a million of them.
 */
export const createForgotten = (
  interner: Interner,
  { unknownCommand }: Pick<Vocabulary, 'unknownCommand'>,
): ((view: ServerView) => SequenceValue) => {
  const entry = unknownCommand(-1, 0)
  let longest = interner.empty
  const forgotten = (length: number): SequenceValue => {
    if (longest.length < length) {
      while (longest.length < length) longest = interner.append(longest, entry)
      interner.pin(longest)
    }
    return prefix(longest, length)
  }
  return (view) => {
    const index = lastIncluded(view)
    const last = unknownCommand(includedTerm(view) as number, index)
    return items(view.log).reduce(interner.append, interner.append(forgotten(index - 1), last))
  }
}
