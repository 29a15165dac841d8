/**
 * A seeded pseudorandom number generator, xoshiro128** (Blackman and Vigna, 2018). It uses only
 * 32-bit integer arithmetic, so a seed produces the same sequence on every platform.
 */

/** The generator's state: four 32-bit words, which are never all zero. */
export type RngState = readonly [number, number, number, number]

const rotateLeft = (x: number, k: number): number => ((x << k) | (x >>> (32 - k))) >>> 0

const GOLDEN_RATIO = 0x9e3779b9

/** Returns the k-th output of SplitMix32, so that similar seeds produce unrelated states. */
const splitMix32 = (seed: number, k: number): number => {
  const z0 = (seed + Math.imul(GOLDEN_RATIO, k)) >>> 0
  const z1 = Math.imul(z0 ^ (z0 >>> 16), 0x21f0aaad)
  const z2 = Math.imul(z1 ^ (z1 >>> 15), 0x735a2d97)
  return (z2 ^ (z2 >>> 15)) >>> 0
}

/** Returns the initial state for a seed, which must be an integer from 0 to 2^53 - 1. */
export const seeded = (seed: number): RngState => {
  const low = seed >>> 0
  const high = Math.floor(seed / 2 ** 32)
  return [
    splitMix32(low, 1),
    (splitMix32(low, 2) ^ splitMix32(high, 3)) >>> 0,
    splitMix32(low, 4),
    splitMix32(high, 5) | 1,
  ]
}

/** Returns a generator of uniform integers from 0 to 2^32 - 1 that starts in the given state. */
export const xoshiro128 = (state: RngState): (() => number) => {
  let [a, b, c, d] = state
  return () => {
    const value = Math.imul(rotateLeft(Math.imul(b, 5), 7), 9) >>> 0
    const shifted = b << 9
    c ^= a
    d ^= b
    b ^= c
    a ^= d
    c ^= shifted
    d = rotateLeft(d, 11)
    return value
  }
}
