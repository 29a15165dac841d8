/**
 * Keeps a search from ending most of its runs with a crash that it has already found. The search leaves
 * out an input while the same action, or the same input class, has crashed the process too often.
 */
import type { RunResult } from '../AdapterRun.ts'
import type { Schedule } from '../Schedule.ts'
import { inputClassOf } from './InputClasses.ts'

/**
 * The numbers of inputs with the same action, and of the same class, that make up for one failure. A
 * hang costs more because it takes the full time limit.
 */
const COSTS = { crash: [20, 200], hang: [500, 10_000] } as const

export interface CrashAvoidance {
  /** Returns the schedule without the inputs that are likely to crash the process. */
  readonly filter: (schedule: Schedule) => Schedule
  /** Learns from the run of the schedule that `filter` returned last. */
  readonly learn: (run: RunResult) => void
}

export const createCrashAvoidance = (): CrashAvoidance => {
  /** For each action and input class, the number of inputs so far minus the cost of their failures. */
  const credit = new Map<string, number>()
  const add = (kind: string, n: number) => credit.set(kind, (credit.get(kind) ?? 0) + n)
  /** The action and input class of the input that is awaiting its response. */
  let pending: readonly string[] = []
  return {
    filter: (schedule) =>
      function* (view) {
        const inputs = schedule(view)
        for (let next = inputs.next(); ; next = inputs.next()) {
          if (next.done === true) return next.value
          const kinds = [next.value.action, inputClassOf(view, next.value)]
          for (const kind of kinds) add(kind, 1)
          // The restart that discards a queued request is not optional.
          if (kinds.some((kind) => (credit.get(kind) ?? 0) < 0) && !view.hasPostponed()) continue
          pending = kinds
          yield next.value
          pending = []
        }
      },
    learn: ({ failure }) => {
      if (failure?.kind === 'crash' || failure?.kind === 'hang')
        for (const [k, kind] of pending.entries()) add(kind, -(COSTS[failure.kind][k] ?? 0))
      pending = []
    },
  }
}
