/** A stateful random number generator, which makes all of a run's random choices from one seed. */
import type { RangeMs } from '../host/HostSettings.ts'
import { seeded, xoshiro128 } from './Random.ts'

export interface Rng {
  /** Returns true with the given probability. */
  readonly happens: (probability: number) => boolean
  /** Returns a uniform integer from 0 to bound - 1, where 1 <= bound <= 2^32. */
  readonly below: (bound: number) => number
  /** Returns a uniform number in [0, 1). */
  readonly fraction: () => number
  /** Returns a uniform duration in microseconds, from a range that is given in milliseconds. */
  readonly durationUs: (span: RangeMs) => number
  /** Returns a random element, or undefined if there are no choices. */
  readonly oneOf: <A>(choices: readonly A[]) => A | undefined
}

/** The simulator's clock counts microseconds, whereas its configuration is in milliseconds. */
export const US_PER_MS = 1000

/** Returns a generator for the given seed, an integer from 0 to 2^53 - 1. */
export const newRng = (seed: number): Rng => {
  const draw = xoshiro128(seeded(seed))
  const below = (bound: number): number => {
    // Rejection sampling avoids modulo bias: discard values from the last multiple of `bound` up.
    const limit = 2 ** 32 - (2 ** 32 % bound)
    let sample = draw()
    while (sample >= limit) sample = draw()
    return sample % bound
  }
  return {
    // Probability 0 draws no random number, so a disabled fault does not affect the run.
    happens: (probability) => probability > 0 && draw() < probability * 2 ** 32,
    below,
    fraction: () => draw() / 2 ** 32,
    durationUs: ({ least, most }) => least * US_PER_MS + below((most - least) * US_PER_MS + 1),
    oneOf: (choices) => (choices.length === 0 ? undefined : choices[below(choices.length)]),
  }
}
