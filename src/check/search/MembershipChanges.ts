/** Finds configuration entries in a log. Applying one can change which actions are enabled. */
import { type FunctionValue, prefix, type SequenceValue } from '../../tla/Embedding.ts'
import { field } from '../observed/Records.ts'
import { lastIncluded, type ServerView } from '../observed/ServerView.ts'

const changesMembership = (log: SequenceValue): boolean =>
  field(log.last as FunctionValue, 'configuration') !== undefined

/**
 * Caches, for each log, the position of its last configuration entry, or 0 if it has none. Logs
 * share their prefixes, so a lookup usually scans only the new entries.
 */
const lastChangeCache = new WeakMap<SequenceValue, number>()

const lastChange = (log: SequenceValue): number => {
  let at = log
  while (at.length > 0 && !lastChangeCache.has(at) && !changesMembership(at)) at = at.parent
  const found = lastChangeCache.get(at) ?? at.length
  lastChangeCache.set(log, found)
  return found
}

/** Returns the index of the first committed but unapplied configuration entry, or undefined. */
export const nextUnappliedChange = (view: ServerView): number | undefined => {
  const covered = lastIncluded(view)
  let first: number | undefined
  let last = lastChange(prefix(view.log, Math.max(0, view.commitIndex - covered)))
  while (last > 0 && covered + last > view.lastApplied) {
    first = covered + last
    last = lastChange(prefix(view.log, last - 1))
  }
  return first
}
