/** Checks one reading of a run, by feeding its lines to the monitor and the search. */
import * as E from 'fp-ts/lib/Either.js'
import type { TraceLocation } from '../../safety/Findings.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import { createSpecCache } from '../RaftModel.ts'
import { raftSpecification } from '../raftSpecification.ts'
import { searchHeaderOf } from '../state/PendingReads.ts'
import {
  createMonitorPass,
  type MonitorFindings,
  type MonitorOptions,
  type MonitorPass,
  orderOf,
} from './MonitorPass.ts'
import type { SkippedLine } from './Obstacles.ts'
import { locate, type RunFiles } from './PerServerRun.ts'
import { openRun, readInStep, type RunReader } from './RunReader.ts'
import {
  createRunSearch,
  type RunSearch,
  type RunSearchOptions,
  type SearchFindings,
} from './SearchRun.ts'
import type { Survey } from './Survey.ts'
import type { InputProblem } from './TraceSources.ts'

export interface FeedOptions extends RunSearchOptions, MonitorOptions {
  /** Runs only the safety monitor. */
  readonly safetyOnly?: boolean
  /**
   * Set if the files are still growing. It is called when all available lines have been checked and
   * the run has not failed, and resolves to true to read the files again.
   */
  readonly waitForMore?: () => Promise<boolean>
  /** Is called after each line with the number of lines that have been read. */
  readonly onProgress?: (events: number) => void
}

export interface LinesRead {
  /** Incomplete last lines, which were ignored. */
  readonly tornLines: readonly TraceLocation[]
  /** The unknown events of etcd logs. */
  readonly skipped: readonly SkippedLine[]
}

/** The results of one reading. */
export interface Examination extends MonitorFindings, LinesRead {
  /** The files and the header of that reading. */
  readonly run: RunFiles
  /** Absent if only the safety monitor ran. */
  readonly searched: SearchFindings | undefined
}

type Read = Promise<E.Either<InputProblem, LinesRead>>

/** Reads a run's files, and gives their lines to the monitor and the search. */
export type Feed = (
  run: RunFiles,
  options: FeedOptions,
  monitor: MonitorPass,
  search?: RunSearch,
) => Read

/** Opens all files for one pass, and reports the progress. Returns the first problem, if any. */
export const readRun = async (
  run: RunFiles,
  { onProgress }: FeedOptions,
  consume: (reader: RunReader) => Promise<void>,
  onLines?: MonitorPass['add'],
): Read => {
  let lineCount = 0
  const reader = await openRun(run, (file, lines) => {
    onLines?.(file, lines)
    lines.forEach(() => onProgress?.(++lineCount))
  })
  if (E.isLeft(reader)) return reader
  await consume(reader.right).finally(reader.right.close)
  const problem = reader.right.problem()
  const { tornLines, skipped } = reader.right
  return problem === undefined ? E.right({ tornLines, skipped }) : E.left(problem)
}

/** Reads the files once. Reading a line feeds the monitor. Growing files are read until the run has failed. */
const feedInOnePass: Feed = (run, options, monitor, search) => {
  const { waitForMore, collect = [], pause } = options
  const isDecided = (): boolean =>
    waitForMore !== undefined && (monitor.violation() !== undefined || search?.hasFailed() === true)
  const consume = async (reader: RunReader): Promise<void> => {
    const hasMore = async () =>
      reader.problem() === undefined && !isDecided() && (await waitForMore?.()) === true
    const logs = reader.files.map(({ server = '', next }) => ({
      server,
      next: () => (isDecided() ? Promise.resolve(undefined) : next()),
    }))
    // Large stages run faster if each takes a batch than if they alternate, which evicts their code from the CPU's
    // caches. The HTML report asks the monitor about each line as the search reaches it, so it must not read ahead.
    const limit = waitForMore !== undefined || collect.includes('recent') ? 1 : Infinity
    const [only, another] = reader.files
    if (search !== undefined && another !== undefined)
      await search.merge(logs, waitForMore && hasMore)
    else if (search !== undefined && only !== undefined)
      do
        while (!isDecided() && reader.problem() === undefined && (await only.fill()))
          for (const line of only.take(limit).map(search.complete)) {
            search.add(line)
            const paused = pause?.()
            if (paused !== undefined) await paused
          }
      while (await hasMore())
    // The monitor reads every line, even if the search has stopped.
    do if (!isDecided()) await readInStep(reader, monitor.pick)
    while (search === undefined && (await hasMore()))
  }
  return readRun(run, options, consume, monitor.add)
}

/**
 * The merge reads per-server files in an order of its own. The monitor gets a separate pass where possible,
 * so that its result does not depend on the search.
 */
const feedAsWritten: Feed = async (run, options, monitor, search) => {
  if (search === undefined || run.files.length === 1 || options.waitForMore)
    return feedInOnePass(run, options, monitor, search)
  const monitored = await feedInOnePass(run, options, monitor)
  if (E.isLeft(monitored)) return monitored
  // The merge can take much longer than that pass.
  monitor.reportViolation()
  const onProgress = () => options.onProgress?.(monitor.lineCount())
  const merged = await readRun(run, { onProgress }, ({ files }) =>
    search.merge(files.map(({ server = '', next }) => ({ server, next }))),
  )
  return E.as(merged, monitored.right)
}

/** Reads a shared file only for the search, and only until that has ended. */
export const feedSearchOnly: Feed = (run, { pause }, _monitor, search) =>
  readRun(run, {}, async ({ files: [file] }) => {
    for (let line; (line = await file?.next()) && search?.add(search.complete(line));)
      await pause?.()
  })

/** Checks `run`, which is the surveyed run with the files or the header of one reading. */
export const examine = async (
  run: RunFiles,
  survey: Survey,
  options: FeedOptions,
  feed = feedAsWritten,
): Promise<E.Either<InputProblem, Examination>> => {
  const monitor = createMonitorPass(run, survey, options)
  const isViolationAt = (at: LineLocation): boolean => {
    const last = monitor.violation()?.witness.at(-1)
    return last?.line === at.line && last.file === locate(run, at).file
  }
  const header = { ...searchHeaderOf(survey.declared, run.header), order: orderOf(run) }
  const spec = options.safetyOnly
    ? undefined
    : createSpecCache(await raftSpecification())(run.header)
  const search = spec && createRunSearch(spec, { ...run, header }, survey, options, isViolationAt)
  // The searches of other runs go on while this one waits for a line.
  const release = search?.hold()
  try {
    const read = await feed(run, options, monitor, search)
    if (E.isLeft(read)) return read
    return E.right({ run, ...monitor.finish(), ...read.right, searched: search?.result() })
  } finally {
    release?.()
  }
}
