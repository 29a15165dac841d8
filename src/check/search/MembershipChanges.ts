/** Where in a log the membership changes: all that applying an entry can decide of what follows. */
import { type FunctionValue, prefix, type SequenceValue } from '../../tla/Embedding.ts'
import { field } from '../observed/Records.ts'
import { lastIncluded, type ServerView } from '../observed/ServerView.ts'

const changesMembership = (log: SequenceValue): boolean =>
  field(log.last as FunctionValue, 'configuration') !== undefined

/** By log, the length up to its last such entry. Logs grow by little, so each is looked through once. */
const known = new WeakMap<SequenceValue, number>()

const lastChange = (log: SequenceValue): number => {
  let at = log
  while (at.length > 0 && !known.has(at) && !changesMembership(at)) at = at.parent
  const found = known.get(at) ?? at.length
  known.set(log, found)
  return found
}

/** The index of the first entry that changes the membership and is committed, but not applied. */
export const changeToApply = (view: ServerView): number | undefined => {
  const covered = lastIncluded(view)
  let first: number | undefined
  let last = lastChange(prefix(view.log, Math.max(0, view.commitIndex - covered)))
  while (last > 0 && covered + last > view.lastApplied) {
    first = covered + last
    last = lastChange(prefix(view.log, last - 1))
  }
  return first
}
