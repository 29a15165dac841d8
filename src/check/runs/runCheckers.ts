/** Reads the files of a run, and feeds their lines to the safety monitor, the progress tracker and the search. */
import * as E from 'fp-ts/lib/Either.js'
import { createProgressTracker } from '../../progress/ProgressTracker.ts'
import type { SafetyMonitor } from '../../safety/Monitor.ts'
import { type Obstacle, obstacleIn } from './Obstacles.ts'
import type { RunFiles } from './PerServerRun.ts'
import { createRepeatedHeaders } from './RepeatedHeaders.ts'
import { openRun, readInBatches, readInStep, type RunReader } from './RunReader.ts'
import type { RunSearch, RunSearchOptions } from './SearchRun.ts'
import type { InputProblem } from './TraceSources.ts'

export interface FeedOptions extends RunSearchOptions {
  /**
   * Set if the files are still growing. It is called when all available lines have been checked and
   * the run has not failed, and resolves to true to read the files again.
   */
  readonly waitForMore?: () => Promise<boolean>
  /** Is called after each line with the number of lines that the safety monitor has read. */
  readonly onProgress?: (events: number) => void
}

/** The consumers of a run's lines. */
interface Checkers {
  readonly monitor: SafetyMonitor
  readonly search: RunSearch | undefined
  /** Returns true if the files should be read again. */
  readonly waitForMore: () => Promise<boolean>
  /** Returns true if the files are growing and the verdict can no longer be `passed`. */
  readonly isDecided: () => boolean
}

/** Reads all files once. Returns the lines that were ignored, or the first problem. */
const readRun = async (
  run: RunFiles,
  onLine: Parameters<typeof openRun>[1],
  consume: (reader: RunReader) => Promise<void>,
): Promise<E.Either<InputProblem, Pick<RunReader, 'tornLines' | 'skipped'>>> => {
  const reader = await openRun(run, onLine)
  if (E.isLeft(reader)) return reader
  await consume(reader.right).finally(reader.right.close)
  const problem = reader.right.problem()
  const { tornLines, skipped } = reader.right
  return problem === undefined ? E.right({ tornLines, skipped }) : E.left(problem)
}

/**
 * Returns true if the monitor may read ahead of the search. A growing file is checked only up to its
 * first failure, and the HTML report asks the monitor about each line as the search reaches it.
 */
const mayReadAhead = ({ waitForMore, collect = [] }: FeedOptions): boolean =>
  waitForMore === undefined && !collect.includes('recent')

/** Feeds the search, if there is one. Reading a line also feeds the monitor. */
const consumeLines = async (
  reader: RunReader,
  options: FeedOptions,
  checkers: Checkers,
): Promise<void> => {
  const { monitor, search, isDecided } = checkers
  const waitForMore = async () => reader.problem() === undefined && checkers.waitForMore()
  const logs = reader.files.map(({ server = '', next }) => ({
    server,
    next: () => (isDecided() ? Promise.resolve(undefined) : next()),
  }))
  const [only, another] = logs
  if (search !== undefined && another !== undefined) await search.merge(logs, waitForMore)
  else if (search !== undefined && mayReadAhead(options))
    for (const file of reader.files) await readInBatches(file, search.add, options.pause)
  else if (search !== undefined && only !== undefined)
    do
      for (let line; (line = await only.next()) !== undefined;) {
        search.add(line)
        const paused = options.pause?.()
        if (paused !== undefined) await paused
      }
    while (await waitForMore())
  // The monitor reads every line, even if the search has stopped.
  do if (!isDecided()) await readInStep(reader, monitor.pick)
  while (search === undefined && (await waitForMore()))
}

/** Runs the monitor, the progress tracker and the search. Returns the first problem, if any. */
export const runCheckers = async (run: RunFiles, options: FeedOptions, checkers: Checkers) => {
  const { monitor, search } = checkers
  const { upTo = Infinity } = options
  const tracker = createProgressTracker(run.header)
  const headers = createRepeatedHeaders()
  let events = 0
  let obstacle: Obstacle | undefined
  const feedMonitor: Parameters<typeof openRun>[1] = (file, numbered) => {
    const { line, number } = numbered
    const at = { file, line: number }
    monitor.add(line, at)
    headers.add(file, numbered)
    obstacle ??= obstacleIn(run.header, numbered)
    if (number <= upTo) tracker.add(line, at)
    options.onProgress?.(++events)
  }
  // The merge reads per-server files in an order of its own. The monitor gets a separate pass where
  // possible, so that its result does not depend on the search.
  const readsTwice =
    search !== undefined &&
    run.files.length > 1 &&
    !options.waitForMore &&
    run.files.every(({ source }) => !source.peek)
  const first = readsTwice ? { ...checkers, search: undefined } : checkers
  const ignored = await readRun(run, feedMonitor, (reader) => consumeLines(reader, options, first))
  if (E.isLeft(ignored)) return ignored
  const safety = monitor.finish()
  const second = readsTwice
    ? await readRun(
        run,
        () => options.onProgress?.(events),
        ({ files }) => search.merge(files.map(({ server = '', next }) => ({ server, next }))),
      )
    : ignored
  return E.as(second, { safety, progress: tracker.result(), obstacle, headers, ...ignored.right })
}
