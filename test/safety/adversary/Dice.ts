/** Seeded random choices. The adversary has its own generator so that it shares no code with src. */

export interface Dice {
  /** Returns an integer from 0 up to but not including `n`. */
  readonly below: (n: number) => number
  readonly chance: (probability: number) => boolean
  readonly pick: <A>(items: readonly [A, ...A[]]) => A
  /** Returns a random item, or undefined if the list is empty. */
  readonly among: <A>(items: readonly A[]) => A | undefined
}

/** Returns a SplitMix32 generator. */
export const createDice = (seed: number): Dice => {
  let state = Math.imul(seed + 1, 0x85ebca6b)
  const next = (): number => {
    state = (state + 0x9e3779b9) | 0
    const a = Math.imul(state ^ (state >>> 16), 0x21f0aaad)
    const b = Math.imul(a ^ (a >>> 15), 0x735a2d97)
    return ((b ^ (b >>> 15)) >>> 0) / 2 ** 32
  }
  const below = (n: number): number => Math.floor(next() * n)
  return {
    below,
    chance: (probability) => next() < probability,
    pick: (items) => items[below(items.length)] ?? items[0],
    among: (items) => items[below(items.length)],
  }
}
