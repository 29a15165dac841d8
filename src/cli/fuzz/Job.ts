/** The main process's end of one further job of `fuzz --jobs`. */
import * as E from 'fp-ts/lib/Either.js'
import {
  emptyResults,
  type FuzzResults,
  type PerformTask,
  type SearchStart,
  type TaskOutcome,
} from '../../fuzz/Campaign.ts'
import type { AdapterFailure, AdapterResult } from '../../fuzz/Client.ts'
import type { FuzzFinding } from '../../fuzz/Findings.ts'
import type { InitRequest } from '../../trace/Adapter.ts'
import type { ProgramCopy } from '../io/Io.ts'
import { type JobMessage, type JobRequest, STOP_SEARCH } from './JobServer.ts'

/** Replaces an adapter's failure if the process of a job has died. */
interface LostJob extends AdapterFailure {
  readonly isLostJob: true
}

export const isLostJob = (failure: AdapterFailure): boolean => 'isLostJob' in failure

const failedTask = (failure: AdapterFailure): TaskOutcome => ({
  value: E.left(failure),
  findings: [],
  results: emptyResults(),
  takenAsNew: new Set(),
  hangs: 0,
})

/** If a job dies, or cannot start its adapter, all of its work fails. */
export interface FuzzJob {
  /** Resolves when the adapter has responded or failed. */
  readonly ready: Promise<void>
  readonly perform: PerformTask
  readonly search: (start: SearchStart, seed: number) => AdapterResult<FuzzResults>
  readonly stopSearch: () => void
  /** Resolves when the job has replied to every request so far. */
  readonly idle: () => Promise<unknown>
  /** Abandons the job's work, and resolves when it has ended. */
  readonly close: () => Promise<void>
}

/** @param cluster resolves with the request with which the job is to start its adapter */
export const startJob = (
  number: number,
  connect: (onMessage: (message: unknown) => void) => ProgramCopy,
  cluster: Promise<InitRequest>,
  onFinding: (finding: FuzzFinding) => void,
): FuzzJob => {
  const waiting: ((reply: E.Either<AdapterFailure, unknown>) => void)[] = []
  let lastReply: Promise<unknown> = Promise.resolve()
  let failure: AdapterFailure | undefined
  const copy = connect((posted) => {
    const message = posted as JobMessage
    if ('finding' in message) onFinding(message.finding)
    else waiting.shift()?.(E.right(message.reply))
  })
  const exited = copy.exited.then(() => {
    const message = `job ${number} ended without a result; run it again without --jobs`
    const lost: LostJob = { isLostJob: true, kind: 'protocol', message, request: '', stderr: '' }
    failure ??= lost
    for (const resolve of waiting.splice(0)) resolve(E.left(lost))
  })
  const ask = <Reply>(request: JobRequest): AdapterResult<Reply> => {
    if (failure !== undefined) return Promise.resolve(E.left(failure))
    lastReply = new Promise((resolve) => waiting.push(resolve))
    copy.send(request)
    return lastReply as AdapterResult<Reply>
  }
  const ready = cluster.then(async (first) => {
    const started = E.flatten(await ask<E.Either<AdapterFailure, unknown>>({ cluster: first }))
    if (E.isRight(started)) return
    const message = `${started.left.message} in job ${number}, but not in job 1; make sure that copies of the adapter share no files or ports`
    failure ??= { ...started.left, message }
  })
  return {
    ready,
    perform: async (task) => E.getOrElse(failedTask)(await ask<TaskOutcome>({ task })),
    search: async (start, seed) => {
      await ready
      return E.flatten(await ask<E.Either<AdapterFailure, FuzzResults>>({ search: start, seed }))
    },
    stopSearch: () => copy.send(STOP_SEARCH),
    idle: () => lastReply,
    close: () => {
      copy.disconnect()
      return exited
    },
  }
}
