/**
 * Reads `stored`, the log on disk followed by the log after each pending write, without visiting every write.
 * A batch leaves thousands of them, but almost all only append to the log before them. Positions start at 1.
 */
import { at, commonLength, type Interner, items, type SequenceValue } from '../../tla/Embedding.ts'

/** A write that removes entries. */
interface Truncation {
  /** The position of the log after the write. */
  readonly position: number
  /** The number of entries that the write keeps. */
  readonly kept: number
}

/** Values of `stored` share their prefixes, so a lookup usually scans only the new writes. */
const truncationCache = new WeakMap<SequenceValue, readonly Truncation[]>()

const NONE: readonly Truncation[] = []

/** Returns the pending writes that remove entries, oldest first. */
const truncationsIn = (stored: SequenceValue): readonly Truncation[] => {
  if (stored.length < 2) return NONE
  const found: Truncation[] = []
  let rest = stored
  for (; rest.length > 1 && !truncationCache.has(rest); rest = rest.parent) {
    const [before, after] = [rest.parent.last as SequenceValue, rest.last as SequenceValue]
    const kept = after.parent === before ? before.length : commonLength(before, after)
    if (kept < before.length) found.push({ position: rest.length, kept })
  }
  const known = truncationCache.get(rest) ?? NONE
  const all = found.length === 0 ? known : [...known, ...found.reverse()]
  if (rest !== stored) truncationCache.set(stored, all)
  return all
}

/** Returns the number of entries that the oldest pending write keeps, or undefined if it removes none. */
export const keptByTruncation = (stored: SequenceValue): number | undefined =>
  truncationsIn(stored).find(({ position }) => position === 2)?.kept

/** Returns the number of entries in the log at `position`. */
export const lengthAt = (stored: SequenceValue, position: number): number =>
  (at(stored, position) as SequenceValue).length

/** Returns the number of entries that are durable once the log at `position` is on disk. */
export const durableLengthAt = (stored: SequenceValue, position: number): number =>
  truncationsIn(stored).reduce(
    (least, write) => (write.position > position ? Math.min(least, write.kept) : least),
    lengthAt(stored, position),
  )

/** Returns the value of `stored` once the log at `position` is on disk. */
export const storedFrom = (
  interner: Interner,
  stored: SequenceValue,
  position: number,
): SequenceValue => interner.sequence(items(stored).slice(position - 1))

/** Returns the last position that is reached from `position` by writes that only append. */
export const endOfAppends = (stored: SequenceValue, position: number): number =>
  (truncationsIn(stored).find((write) => write.position > position)?.position ??
    stored.length + 1) - 1

/** Returns the first position in `low..high` that satisfies a monotonic condition, or else `high`. */
export const firstPosition = (
  low: number,
  high: number,
  holds: (position: number) => boolean,
): number => {
  if (low >= high) return high
  const middle = Math.floor((low + high) / 2)
  return holds(middle) ? firstPosition(low, middle, holds) : firstPosition(middle + 1, high, holds)
}
