/**
 * 32-bit structural hashes. Equal values have equal hashes, even across interners and workers. A
 * collection's hash is a sum over its elements or key-value pairs, so it can be updated
 * incrementally when one element changes.
 */
import type { Value } from './Value.ts'

/**
 * Applies the MurmurHash3 finalizer, so that each input bit flips about half of the output bits.
 */
const mix = (hash: number): number => {
  let h = hash
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return h ^ (h >>> 16)
}

/**
 * A value that may have a hash, which lazy values lack. Reading the `hash` property is faster than
 * first testing for it with `in`.
 */
type Hashed = Partial<Record<'hash', number>>

/** Returns the structural hash of `value`, or 0 for a lazy value. */
export const hashOf = (value: Value): number => {
  if (typeof value === 'number') return mix(value ^ 0x1b873593)
  if (typeof value === 'boolean') return value ? 0x7f4a7c15 : 0x3c6ef372
  return (value as Hashed).hash ?? 0
}

/** Returns the contribution of an element with this hash to the hash of a set. */
export const ofElement = (hash: number): number => mix(hash + 0x51ed270b)

/** Returns the contribution of one key-value pair to a function's hash, given their two hashes. */
export const ofPair = (key: number, image: number): number =>
  mix(Math.imul(key, 0x9e3779b1) + image)

export const seeds = {
  set: 0x243f6a88,
  function: 0x03707344,
  sequence: 0x082efa98,
  string: 0x38d01377,
  model: 0x7c0ac29b,
} as const

/** Hashes a string with FNV-1a, starting from `seed`, and mixes the result. */
export const ofText = (seed: number, text: string): number => {
  let h = seed
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193)
  return mix(h + text.length)
}
