/** Stops a check with a message before V8 would abort the process for lack of memory. */
import * as E from 'fp-ts/lib/Either.js'
import type { FeedOptions } from '../../check/runs/examine.ts'
import type { TraceSource } from '../../check/runs/TraceSources.ts'
import type { Io } from '../io/Io.ts'
import { problemOfSystemError, systemErrorCode } from '../io/SystemError.ts'
import type { Problem } from '../Problem.ts'

/** V8 aborts early if garbage collection is ineffective in a heap that is fuller than this. */
const USABLE_HEAP = 0.8

/** The room for young objects, which a collection can move to the old generation all at once. */
const YOUNG_BYTES = 20 << 20

/**
 * The share of the heap by which the old generation must exceed its usable size before garbage is
 * collected. Otherwise, a heap that stays just below that size would be collected over and over.
 */
const SLACK = 0.05

/** Measuring the heap for every line would slow down a long trace. */
const CALLS_PER_MEASUREMENT = 64

interface HeapGuard {
  /** Returns options that measure the heap while a run is checked. */
  readonly options: <Options extends FeedOptions>(options: Options) => Options
  /** Returns a source that measures the heap while a file is loaded in full. */
  readonly source: (source: TraceSource) => TraceSource
}

/**
 * Returns a guard that throws an error with the code ENOMEM if the heap is nearly full. A problem in the
 * stream of lines would not do, because a scan before the check would take it for the end of the file.
 */
export const createHeapGuard = (io: Io): HeapGuard => {
  let limit = Infinity
  let calls = 0
  const exceeds = (slack: number, bytes: number): boolean => {
    const heap = io.heap()
    // The estimate is too high while the young generation is small, as it is after a collection.
    limit = Math.min(limit, heap.limit)
    const usable = Math.min(USABLE_HEAP * limit, Math.max(limit - YOUNG_BYTES, limit / 2))
    return heap.used - heap.young + bytes > usable + slack * limit
  }
  const reserve = (bytes: number, path?: string): void => {
    if (!exceeds(SLACK, bytes)) return
    io.collectGarbage()
    if (exceeds(0, bytes))
      throw Object.assign(new Error('the heap is full'), { code: 'ENOMEM', path })
  }
  const measure = (): void => {
    if (++calls % CALLS_PER_MEASUREMENT === 0) reserve(0)
  }
  return {
    options: (options) => ({
      ...options,
      onProgress: (events: number) => {
        measure()
        options.onProgress?.(events)
      },
      pause: () => {
        measure()
        return options.pause?.()
      },
    }),
    source: (source) => ({
      ...source,
      reserveMemory: (bytes) => {
        reserve(bytes, source.file)
      },
    }),
  }
}

/** Converts the error of a guard into a problem, so that the other runs and the reports still finish. */
export const outOfMemory =
  (file?: string) =>
  (error: unknown): E.Either<Problem, never> => {
    if (systemErrorCode(error) !== 'ENOMEM') throw error
    return E.left(problemOfSystemError((error as NodeJS.ErrnoException).path ?? file, error))
  }
