/**
 * A seeded pseudorandom number generator, xoshiro128** (Blackman and Vigna, 2018). It uses only
 * 32-bit integer arithmetic, so a seed produces the same sequence on every platform. The functions
 * are pure: each draw returns a value and the next state.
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

/** Returns a uniform integer from 0 to 2^32 - 1, and the next state. */
export const draw32 = ([a, b, c, d]: RngState): readonly [number, RngState] => {
  const value = Math.imul(rotateLeft(Math.imul(b, 5) >>> 0, 7), 9) >>> 0
  const c1 = c ^ a
  const d1 = d ^ b
  const next: RngState = [(a ^ d1) >>> 0, (b ^ c1) >>> 0, (c1 ^ (b << 9)) >>> 0, rotateLeft(d1, 11)]
  return [value, next]
}

/** Returns a uniform integer from 0 to bound - 1 (1 <= bound <= 2^32), and the next state. */
export const draw = (rng: RngState, bound: number): readonly [number, RngState] => {
  // Rejection sampling avoids modulo bias: discard values from the last multiple of `bound` up.
  const limit = 2 ** 32 - (2 ** 32 % bound)
  let sample = draw32(rng)
  while (sample[0] >= limit) sample = draw32(sample[1])
  return [sample[0] % bound, sample[1]]
}

/** Returns true with the given probability (at a resolution of 2^-32), and the next state. */
export const chance = (rng: RngState, probability: number): readonly [boolean, RngState] => {
  const [n, next] = draw32(rng)
  return [n < probability * 2 ** 32, next]
}
