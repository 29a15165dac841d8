/**
 * Gives the site's pages access to the trace checker and the model checker. Both run in a Web
 * Worker, which starts on the first request and uses the same code as the command line.
 */
import type { RecentHistory } from '../../../src/check/RecentHistory.ts'
import type { AttemptedAction } from '../playground/AttemptedAction.ts'
import type { ActionExplanation } from './ActionExplanation.ts'
import type { CheckProgress, CheckRequest, DisplayedCheck, DisplayedRun } from './check.ts'

/** A checked run without its functions, which cannot be copied out of the worker. */
export interface SerializedRun extends Omit<DisplayedRun, 'recent'> {
  readonly recent?: RecentHistory
}

/** Locates `runs[run].recent.steps[step].tried[tried]` in the results of the most recent check. */
export interface AttemptLocation {
  readonly run: number
  readonly step: number
  readonly tried: number
}

export type WorkerRequest = { readonly id: number } & (
  | { readonly method: 'check'; readonly payload: CheckRequest }
  | { readonly method: 'explain'; readonly payload: AttemptedAction }
  | { readonly method: 'explainAt'; readonly payload: AttemptLocation }
)

export type WorkerResponse = { readonly id: number } & (
  { readonly value: unknown } | { readonly error: string } | { readonly progress: CheckProgress }
)

interface PendingRequest {
  readonly resolve: (value: unknown) => void
  readonly reject: (error: Error) => void
  /** Present for a check. */
  readonly onProgress: ((progress: CheckProgress) => void) | undefined
}

const pending = new Map<number, PendingRequest>()
let worker: Worker | undefined
let lastRequestId = 0

const rejectAll = (message: string): void => {
  for (const { reject } of pending.values()) reject(new Error(message))
  pending.clear()
  worker?.terminate()
  worker = undefined
}

const startWorker = (): Worker => {
  const started = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  started.addEventListener('message', ({ data }: MessageEvent<WorkerResponse>) => {
    const { resolve, reject, onProgress } = pending.get(data.id) ?? {}
    if ('progress' in data) {
      onProgress?.(data.progress)
      return
    }
    pending.delete(data.id)
    if ('error' in data) reject?.(new Error(data.error))
    else resolve?.(data.value)
  })
  started.addEventListener('error', ({ message }) => {
    rejectAll(message || 'could not load the checker; reload the page to try again')
  })
  return started
}

const callWorker = (
  request: Omit<WorkerRequest, 'id'>,
  onProgress?: PendingRequest['onProgress'],
): Promise<unknown> =>
  new Promise((resolve, reject) => {
    worker ??= startWorker()
    lastRequestId += 1
    pending.set(lastRequestId, { resolve, reject, onProgress })
    worker.postMessage({ ...request, id: lastRequestId })
  })

/** Checks traces as `raft-conformance check` does. Call `cancelCheck` first if another check is running. */
export const check = async (
  request: CheckRequest,
  onProgress: (progress: CheckProgress) => void,
): Promise<DisplayedCheck<SerializedRun>> =>
  (await callWorker(
    { method: 'check', payload: request },
    onProgress,
  )) as DisplayedCheck<SerializedRun>

/** Rejects the running check, if any. A busy worker reads no messages, so it is terminated. */
export const cancelCheck = (): void => {
  if ([...pending.values()].some(({ onProgress }) => onProgress !== undefined))
    rejectAll('the check was canceled')
}

/**
 * Evaluates the conditions of an action in a given cluster state.
 *
 * Rejects if the cluster state or an argument does not fit the specification's constants.
 */
export const explain = async (query: AttemptedAction): Promise<ActionExplanation> =>
  (await callWorker({ method: 'explain', payload: query })) as ActionExplanation

/** Evaluates the conditions of an action that the most recent `check` attempted. */
export const explainAt = async (tried: AttemptLocation): Promise<ActionExplanation> =>
  (await callWorker({ method: 'explainAt', payload: tried })) as ActionExplanation
