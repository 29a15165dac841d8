const MAX_SEEDS = 500

/**
 * Returns the first seed whose run has the situation that a test needs. A seed that is chosen by
 * hand loses that situation whenever the simulator changes its random choices.
 *
 * @throws Error if none of the first `MAX_SEEDS` seeds has the situation
 */
export const firstSeed = (hasSituation: (seed: number) => boolean): number => {
  for (let seed = 0; seed < MAX_SEEDS; seed++) if (hasSituation(seed)) return seed
  throw new Error(`no seed below ${MAX_SEEDS} has the situation that the test needs`)
}
