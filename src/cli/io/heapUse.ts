import { totalmem } from 'node:os'
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { resourceLimits } from 'node:worker_threads'
import type { Io } from './Io.ts'

/** The limit that V8 reports, which is the same for the lifetime of a thread. */
const reportedLimit = getHeapStatistics().heap_size_limit

/** The most that V8 reserves for the young generation by default. */
const MAX_YOUNG_BYTES = 192 * 2 ** 20

/** Returns the memory of the machine, or of the container if that is less. */
export const memoryMegabytes = (): number =>
  Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) / 2 ** 20)

/**
 * Returns the size of the old generation that this thread was started with, or else Infinity. V8 does
 * not report it, and the estimate in `heapUse` is too high if the young generation never grows, as in a
 * run that keeps all that it allocates. A size counts only if it explains the reported limit, because
 * another flag may override it.
 */
const requestedLimit = (): number => {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ')
  const sizes = flags
    .matchAll(/--max[-_]old[-_]space[-_]size([-_]percentage)?[= ]+"?([\d.]+)/g)
    .map(([, isPercentage, size]) => Number(size) * (isPercentage ? memoryMegabytes() / 100 : 1))
  const limit = [...sizes, resourceLimits.maxOldGenerationSizeMb ?? Infinity]
    .map((megabytes) => Math.floor(megabytes) * 2 ** 20)
    .findLast((bytes) => bytes < reportedLimit && reportedLimit <= bytes + MAX_YOUNG_BYTES)
  return limit ?? Infinity
}

const maxLimit = requestedLimit()

/**
 * Measures the old generation of V8's heap, because V8 aborts when that generation cannot grow.
 * Its pages count in full, since their free space may be too fragmented to use. Young objects count
 * too, since they may all be promoted.
 */
export const heapUse: Io['heap'] = () => {
  let used = 0
  let young = 0
  let limit = reportedLimit
  for (const space of getHeapSpaceStatistics()) {
    const isYoung = space.space_name === 'new_space'
    used += isYoung ? space.space_used_size : space.space_size
    if (isYoung) young = space.space_used_size
    // The reported limit includes the young generation, which is 1.5 times the new space.
    if (isYoung) limit -= 1.5 * space.space_size
  }
  return { used, young, limit: Math.min(limit, maxLimit) }
}

let gc: NodeJS.GCFunction | undefined

/**
 * Collects garbage as V8 does just before it would abort. An ordinary collection leaves the old
 * generation fragmented, so a run that fits in the heap could be reported as out of memory.
 */
export const collectGarbage: Io['collectGarbage'] = () => {
  if (gc === undefined) setFlagsFromString('--expose-gc')
  gc ??= runInNewContext('gc') as NodeJS.GCFunction
  gc({ type: 'major', execution: 'sync', flavor: 'last-resort' })
}
