/** Runs a search through a large value without pausing the server for long. */
import { setImmediate } from 'node:timers/promises'

export const MS_PER_TURN = 5

/** A task that yields between short steps, and returns what it has found, if anything. */
export type SteppedSearch<A = string> = Generator<void, A | undefined>

/** Runs a search without interruption. If it does not finish within `maxSteps`, `steps` is Infinity. */
export const runAtOnce = <A>(
  search: SteppedSearch<A>,
  maxSteps = Infinity,
): { readonly found: A | undefined; readonly steps: number } => {
  for (let steps = 1; steps <= maxSteps; steps++) {
    const next = search.next()
    if (next.done === true) return { found: next.value, steps }
  }
  return { found: undefined, steps: Infinity }
}

/** Runs a search, and lets I/O run every few milliseconds. Resolves to undefined if it is canceled. */
export const runInTurns = async (
  search: SteppedSearch,
  isCanceled: () => boolean,
): Promise<string | undefined> => {
  for (;;) {
    await setImmediate()
    if (isCanceled()) return undefined
    const untilMs = performance.now() + MS_PER_TURN
    do {
      const next = search.next()
      if (next.done === true) return next.value
    } while (performance.now() < untilMs)
  }
}
