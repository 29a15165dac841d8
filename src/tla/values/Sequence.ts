/**
 * Read operations on sequences. Each prefix of a sequence is one of its ancestors, which jump
 * pointers reach in logarithmic time (Myers, "An applicative random-access stack", 1983).
 */
import type { SequenceValue, Value } from './Value.ts'

/** The longest sequence that caches its elements in an array when it is read. */
const maxFlatLength = 64

/** Returns the first `length` elements. `length` must be in 0..Len(sequence). */
export const prefix = (sequence: SequenceValue, length: number): SequenceValue => {
  let s = sequence
  while (s.length > length) s = s.jump.length >= length ? s.jump : s.parent
  return s
}

/** Returns the element at `index`, which must be in 1..Len(sequence). */
export const at = (sequence: SequenceValue, index: number): Value => {
  const flat = sequence.flat
  if (flat !== undefined) return flat[index - 1] as Value
  if (sequence.length > maxFlatLength) return prefix(sequence, index).last
  return items(sequence)[index - 1] as Value
}

/** Returns the elements as an array, which the caller must not modify. */
export const items = (sequence: SequenceValue): readonly Value[] => {
  if (sequence.flat !== undefined) return sequence.flat
  const result = new Array<Value>(sequence.length)
  let s = sequence
  while (s.flat === undefined) {
    result[s.length - 1] = s.last
    s = s.parent
  }
  for (let k = 0; k < s.length; k++) result[k] = s.flat[k] as Value
  if (sequence.length <= maxFlatLength) sequence.flat = result
  return result
}

/**
 * Returns the shortest prefixes in which `a` and `b` differ. The sequences must be distinct and of
 * equal length. Jump distances depend only on length, so the two can be traversed in lockstep.
 */
const differing = (a: SequenceValue, b: SequenceValue): readonly [SequenceValue, SequenceValue] => {
  let s = a
  let t = b
  while (s.parent !== t.parent) {
    if (s.jump === t.jump) {
      s = s.parent
      t = t.parent
    } else {
      s = s.jump
      t = t.jump
    }
  }
  return [s, t]
}

/** Returns the first pair of differing elements in two distinct sequences of equal length. */
export const firstDifference = (a: SequenceValue, b: SequenceValue): readonly [Value, Value] => {
  const [s, t] = differing(a, b)
  return [s.last, t.last]
}

/** Returns the length of the longest common prefix of `a` and `b`. */
export const commonLength = (a: SequenceValue, b: SequenceValue): number => {
  const length = Math.min(a.length, b.length)
  const [s, t] = [prefix(a, length), prefix(b, length)]
  return s === t ? length : differing(s, t)[0].length - 1
}
