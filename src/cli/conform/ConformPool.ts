/** A pool of worker threads for `conform`. Each model is compared entirely within one worker. */
import { MessageChannel, type MessagePort } from 'node:worker_threads'
import type { Either } from 'fp-ts/lib/Either.js'
import type { ConformProgress } from '../../conform/Search.ts'
import type { ModelComparison } from '../../report/Conformance.ts'
import type { CatalogModel } from './ModelCatalog.ts'
import type { Problem } from '../Problem.ts'
import { runnableUrl } from '../io/PackagePaths.ts'

/** The message sent to a worker, with the port on which the worker reports its progress. */
export interface PostedTask {
  readonly model: CatalogModel
  readonly port: MessagePort
}

export type RunTask = (
  model: CatalogModel,
  progress: (progress: ConformProgress) => void,
) => Promise<Either<Problem, ModelComparison>>

const isProgress = (message: unknown): message is ConformProgress =>
  typeof message === 'object' && message !== null && 'transitions' in message

export interface Pool {
  readonly run: RunTask
  /** Calls a function that a module exports, in one of the threads. */
  readonly call: (moduleUrl: string, name: string, argument: unknown) => Promise<unknown>
  readonly close: () => Promise<void>
}

/** Returns a pool that starts up to `workers` threads as it needs them. The caller must close the pool. */
export const startPool = async (workers: number): Promise<Pool> => {
  // Import lazily, because the bundle loads this module to print help but cannot import packages.
  const { Tinypool } = await import('tinypool')
  const pool = new Tinypool({
    filename: runnableUrl('src/cli/conform/ConformWorker.ts').href,
    name: 'compareInWorker',
    minThreads: 0,
    maxThreads: workers,
  })
  return {
    run: async (model, progress) => {
      const { port1, port2 } = new MessageChannel()
      port1.on('message', (message: unknown) => {
        if (isProgress(message)) progress(message)
      })
      const posted: PostedTask = { model, port: port2 }
      try {
        // tinypool takes an array, but derives its type from the wrong overload of `postMessage`.
        const result: unknown = await pool.run(posted, { transferList: [port2] as never })
        return result as Either<Problem, ModelComparison>
      } finally {
        port1.close()
      }
    },
    call: (filename, name, argument) => pool.run(argument, { filename, name }),
    close: () => pool.destroy(),
  }
}
