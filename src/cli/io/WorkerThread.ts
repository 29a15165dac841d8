/** Starts the worker threads of `check`, and limits the memory that they use together. */
import { availableParallelism } from 'node:os'
import { setFlagsFromString } from 'node:v8'
import { Worker } from 'node:worker_threads'
import { heapUse, memoryMegabytes } from './heapUse.ts'
import { messageOf } from './Cloning.ts'
import type { Io } from './Io.ts'

const MAX_HEAP_MB = 512
const MAX_WORKERS = 15

/** A user's lower limit also applies to each worker. A run that needs a higher one moves to the main thread. */
const workerHeapMb = (): number => Math.min(MAX_HEAP_MB, Math.floor(heapUse().limit / 2 ** 20))

/** Returns one worker for each additional core, as long as their heaps fit in half of the memory. */
export const maxWorkers = (): number => {
  const affordable = Math.floor(memoryMegabytes() / 2 / workerHeapMb())
  return Math.min(availableParallelism() - 1, affordable, MAX_WORKERS)
}

/** Returns a function that starts a thread from a script's URL or source code. */
export const workerStarter =
  (script: URL | string, heapMb = workerHeapMb()): Io['startWorker'] =>
  (workerData, onMessage) => {
    // This flag would override `resourceLimits`. V8 reads it only when it creates a heap.
    setFlagsFromString('--max-old-space-size=0')
    const worker = new Worker(script, {
      eval: typeof script === 'string',
      workerData,
      resourceLimits: { maxOldGenerationSizeMb: heapMb },
    })
    worker.on('message', (posted) => onMessage(messageOf(posted)))
    // The main thread repeats a failed worker's run, and reports the error if it happens again.
    worker.on('error', () => undefined)
    return {
      exited: new Promise((resolve) => worker.once('exit', resolve)),
      terminate: () => worker.terminate(),
    }
  }
