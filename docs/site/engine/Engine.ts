/**
 * The checker and the TLA+ engine for the pages of the site: the same code as the command's, in a worker that
 * is loaded with the first question.
 */
import type { Recent } from '../../../src/check/Recent.ts'
import type { CheckedRun, TextFile } from './check.ts'
import type { Attempt, Conjunct } from './conjuncts.ts'

export type { TextFile } from './check.ts'
export type { Attempt, Conjunct, ShownConjunct, ShownValue } from './conjuncts.ts'

/** A run as data. */
export interface ShownRun extends Omit<CheckedRun, 'recent'> {
  readonly recent?: Recent
}

/** An action that was tried for a line, by its number; so are the line, and the run among those last checked. */
export interface TriedAt {
  readonly run: number
  readonly step: number
  readonly tried: number
}

export type Question = { readonly id: number } & (
  | { readonly ask: 'check'; readonly of: readonly TextFile[] }
  | { readonly ask: 'conjuncts'; readonly of: Attempt }
  | { readonly ask: 'conjunctsAt'; readonly of: TriedAt }
)

export type Answer = { readonly id: number } & (
  { readonly value: unknown } | { readonly error: string }
)

interface Waiting {
  readonly done: (value: unknown) => void
  readonly fail: (error: Error) => void
}

const waiting = new Map<number, Waiting>()
let worker: Worker | undefined
let asked = 0

const failAll = (message: string): void => {
  for (const { fail } of waiting.values()) fail(new Error(message))
  waiting.clear()
  worker?.terminate()
  worker = undefined
}

const start = (): Worker => {
  const started = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  started.addEventListener('message', ({ data }: MessageEvent<Answer>) => {
    const { done, fail } = waiting.get(data.id) ?? {}
    waiting.delete(data.id)
    if ('error' in data) fail?.(new Error(data.error))
    else done?.(data.value)
  })
  started.addEventListener('error', ({ message }) => {
    failAll(message || 'the engine could not be loaded; reload the page to try again')
  })
  return started
}

const ask = (question: Omit<Question, 'id'>): Promise<unknown> =>
  new Promise((done, fail) => {
    worker ??= start()
    asked += 1
    waiting.set(asked, { done, fail })
    worker.postMessage({ ...question, id: asked })
  })

/**
 * Judges traces as `raft-conformance check` does: a run for each file, or one of which each server wrote its
 * own log.
 */
export const check = async (files: readonly TextFile[]): Promise<readonly ShownRun[]> =>
  (await ask({ ask: 'check', of: files })) as readonly ShownRun[]

/**
 * Each conjunct of an action as it was tried in a state: its text, whether it holds, and its values.
 *
 * Rejects where the cluster or an argument is none of the constants.
 */
export const conjuncts = async (attempt: Attempt): Promise<readonly Conjunct[]> =>
  (await ask({ ask: 'conjuncts', of: attempt })) as readonly Conjunct[]

/** The same of an action that a check has tried. */
export const conjunctsAt = async (tried: TriedAt): Promise<readonly Conjunct[]> =>
  (await ask({ ask: 'conjunctsAt', of: tried })) as readonly Conjunct[]
