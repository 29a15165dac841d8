/** Runs a search through a large value without pausing the server for long. */
import { setImmediate } from 'node:timers/promises'
import type { HostSettings } from '../../host/Host.ts'

export const MS_PER_TURN = 5
/** A pause shorter than this can come from the garbage collector or the scheduler. */
const LONG_PAUSE_MS = 250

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

/** The server that a task pauses. */
export interface PauseContext {
  readonly settings: HostSettings
  readonly warn: (warning: string) => void
}

/** Runs a task that cannot be interrupted, and warns if it takes long enough to risk an election. */
export const warnIfSlow = <A>(
  { settings, warn }: PauseContext,
  warning: string,
  task: () => A,
): A => {
  const startMs = performance.now()
  const result = task()
  const limitMs = Math.max(LONG_PAUSE_MS, settings.electionTimeoutMs.least / 2)
  if (performance.now() - startMs >= limitMs)
    warn(
      `processing the state paused the server for over ${limitMs} ms, which can cause an election. ${warning}`,
    )
  return result
}
