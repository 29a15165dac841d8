/** Starts the worker threads of `check`, and limits the memory that they use together. */
import { availableParallelism, totalmem } from 'node:os'
import { Worker } from 'node:worker_threads'
import type { Io } from './Io.ts'

const WORKER_HEAP_MB = 512
const MAX_WORKERS = 15

/** Returns one worker for each additional core, as long as their heaps fit in half of the memory. */
export const maxWorkers = (): number => {
  const megabytes = Math.min(totalmem(), process.constrainedMemory() || Infinity) / 2 ** 20
  const affordable = Math.floor(megabytes / 2 / WORKER_HEAP_MB)
  return Math.min(availableParallelism() - 1, affordable, MAX_WORKERS)
}

/** Returns a function that starts a thread from a script's URL or source code. */
export const workerStarter =
  (script: URL | string, heapMb = WORKER_HEAP_MB): Io['startWorker'] =>
  (workerData, onMessage) => {
    const worker = new Worker(script, {
      eval: typeof script === 'string',
      workerData,
      resourceLimits: { maxOldGenerationSizeMb: heapMb },
    })
    worker.on('message', onMessage)
    // The main thread repeats a failed worker's run, and reports the error if it happens again.
    worker.on('error', () => undefined)
    return {
      exited: new Promise((resolve) => worker.once('exit', resolve)),
      terminate: () => worker.terminate(),
    }
  }
