/**
 * Structural hashes of 32 bits, equal for equal values of any interner
 * and of any worker. The hash of a set is a sum over its elements, that of a function or sequence
 * a sum over its pairs, so a change of one element changes the hash by a difference.
 */
import type { Value } from './Value.ts'

/** The finalizer of MurmurHash3: every bit of the input changes half of the output's bits. */
const mix = (hash: number): number => {
  let h = hash
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return h ^ (h >>> 16)
}

/** What is lazy has none; to ask first, with `in`, takes longer than to read. */
type Hashed = Partial<Record<'hash', number>>

export const hashOf = (value: Value): number => {
  if (typeof value === 'number') return mix(value ^ 0x1b873593)
  if (typeof value === 'boolean') return value ? 0x7f4a7c15 : 0x3c6ef372
  return (value as Hashed).hash ?? 0
}

/** What an element with this hash adds to that of a set. */
export const ofElement = (hash: number): number => mix(hash + 0x51ed270b)

/** What `key -> image` adds to the hash of a function or sequence, by their hashes. */
export const ofPair = (key: number, image: number): number =>
  mix(Math.imul(key, 0x9e3779b1) + image)

export const seeds = {
  set: 0x243f6a88,
  function: 0x03707344,
  sequence: 0x082efa98,
  string: 0x38d01377,
  model: 0x7c0ac29b,
} as const

export const ofText = (seed: number, text: string): number => {
  let h = seed
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193)
  return mix(h + text.length)
}
