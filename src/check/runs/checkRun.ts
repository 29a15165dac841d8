/** Checks one run: feeds its lines to the safety monitor, the progress tracker and the search. */
import * as E from 'fp-ts/lib/Either.js'
import type { OptionName } from '../../raft/Constants.ts'
import { findHeaderContradiction } from '../../safety/Contradictions.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import {
  createLoggedFields,
  hasBasicVariables,
  type LoggedFields,
  noteFields,
} from '../../safety/LoggedFields.ts'
import type { SafetyMonitor } from '../../safety/Monitor.ts'
import type { SafetyResult } from '../../safety/SafetyResult.ts'
import { createInferredOptions, withDeclaredMembership } from '../../trace/InferredOptions.ts'
import type { LineLocation, TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import { checkInitialStates, noEvent } from '../../trace/Read.ts'
import type { ConformanceResult } from '../ConformanceResult.ts'
import type { ProgressResult } from '../../progress/ProgressResult.ts'
import { createProgressTracker } from '../../progress/ProgressTracker.ts'
import { createSpecCache } from '../RaftModel.ts'
import { raftSpecification } from '../raftSpecification.ts'
import { searchHeaderOf } from '../state/PendingReads.ts'
import { type CheckPolicy, findPolicyError, isWaived, type Verdict, verdictOf } from '../Verdict.ts'
import { findLoggingMistake, type LoggingMistake } from './LoggingMistakes.ts'
import {
  missingLines,
  type Obstacle,
  obstacleIn,
  type SkippedLine,
  stopAtObstacle,
} from './Obstacles.ts'
import { omissionAt } from './Omissions.ts'
import { searchInCausalOrder } from './OutOfOrder.ts'
import { locate, mapFiles, type RunFiles } from './PerServerRun.ts'
import { createRepeatedHeaders, failingLinesOf } from './RepeatedHeaders.ts'
import { openRun, readInBatches, readInStep, type RunReader } from './RunReader.ts'
import {
  createRunSearch,
  type RunSearch,
  type RunSearchOptions,
  type SearchDetails,
} from './SearchRun.ts'
import { createTolerantMonitor } from './TolerantMonitor.ts'
import { decodeSources, type InputProblem, scanLines } from './TraceSources.ts'
import { findUndeclaredOption } from './UndeclaredOption.ts'

export interface RunOptions extends RunSearchOptions, CheckPolicy {
  /** Runs only the safety monitor. */
  readonly safetyOnly?: boolean
  /**
   * Set if the files are still growing. It is called when all available lines have been checked and
   * the run has not failed, and resolves to true to read the files again.
   */
  readonly waitForMore?: () => Promise<boolean>
  /** Is called after each line with the number of lines that the safety monitor has read. */
  readonly onProgress?: (events: number) => void
  /** Is called at most once, if a long run violates a rule that is not waived. The check continues. */
  readonly onViolation?: (violation: EarlyViolation) => void
}

/** A violation in a run whose check has not finished. */
export interface EarlyViolation {
  readonly run: string
  readonly rule: string
  readonly at: TraceLocation | undefined
}

export interface CheckedRun extends Partial<SearchDetails> {
  readonly run: RunFiles
  /** The run's header, with the inferred options and the names given to `accept` and `waive`. */
  readonly header: TraceHeader
  readonly policy: CheckPolicy
  readonly verdict: Verdict
  readonly safety: SafetyResult
  /** Does not affect the verdict. */
  readonly progress: ProgressResult
  /** Absent if only the safety monitor ran. */
  readonly conformance?: ConformanceResult
  /** The contents of the lines that prove the most serious violation, if they could be reread. */
  readonly witness: readonly (TraceLocation & { readonly content: TraceLine })[]
  /** A known logging mistake that fits the most serious failure. It does not affect the verdict. */
  readonly loggingMistake?: LoggingMistake | undefined
  /** The first line that receives a message before it is sent, if the lines had to be reordered. */
  readonly reorderedAt?: LineLocation
  /** An option that the header lacks, and with which the first failing line would not fail. */
  readonly undeclaredOption?: OptionName | undefined
  /** The fields that make the first failing line fail, and that it omits as unchanged. */
  readonly assumedUnchanged?: readonly string[]
  /** A repeated header that the failure follows without a restart, and that may begin a second run. */
  readonly secondRunAt?: TraceLocation | undefined
  /** Incomplete last lines, which were ignored. */
  readonly tornLines: readonly TraceLocation[]
  /** The first line with an impossible value, such as a negative index. */
  readonly impossibleAt?: TraceLocation | undefined
  /** The unknown events of etcd logs. */
  readonly skipped: readonly SkippedLine[]
}

/** The most text of one run that is kept in memory in decoded form. Other files are streamed. */
const MAX_DECODED_BYTES = 2 << 20

const withShortFilesDecoded = async (run: RunFiles): Promise<RunFiles> => {
  const sources = run.files.map(({ source }) => source)
  const decoded = await decodeSources(sources, MAX_DECODED_BYTES)
  return mapFiles(run, (source) => ({ ...source, decoded: decoded.get(source) }))
}

/** Returns the header with the options that it and its lines imply, and with the caller's names added. */
const resolveHeader = async (
  { header, files }: RunFiles,
  options: RunOptions,
): Promise<TraceHeader> => {
  const inferred = createInferredOptions(header.membership)
  if (header.options === undefined)
    for (const { source } of files)
      for await (const { line } of scanLines(source)) inferred.add(line)
  const implied = withDeclaredMembership(header.options ?? inferred.names(), header)
  const accept = [...new Set([...(header.accept ?? []), ...(options.accept ?? [])])]
  const waive = [...new Set([...(header.waive ?? []), ...(options.waive ?? [])])]
  return {
    ...header,
    ...(implied.length > 0 && { options: implied }),
    ...(accept.length > 0 && { accept }),
    ...(waive.length > 0 && { waive }),
  }
}

/** The number of lines of each file that `previewFields` reads at most. */
const PREVIEW_LINES = 2000

/**
 * Returns the fields that the first lines log. If lines show only changes, the checks need to know in
 * advance that a variable is logged, or they cannot assume that the variable has its initial value.
 */
const previewFields = async ({ header, files }: RunFiles) => {
  const logged = createLoggedFields()
  if (header.complete?.includes('changes'))
    for (const { source } of files)
      for await (const { line, number } of scanLines(source)) {
        noteFields(logged, line)
        if (number > PREVIEW_LINES || hasBasicVariables(logged)) break
      }
  return logged
}

const monitorFor = (run: RunFiles, { waitForMore }: RunOptions, logged: LoggedFields) => {
  const { header, files } = run
  const headerAt = (server: string): TraceLocation => locate(run, { server, line: 1 })
  if (files.length === 1)
    return createTolerantMonitor(header, header.order ?? 'causal', headerAt, logged)
  // Files that are still growing do not yet show every server's last steps.
  const complete = (header.complete ?? []).filter((kind) => kind !== 'steps' || !waitForMore)
  return createTolerantMonitor({ ...header, complete }, 'per-server', headerAt, logged)
}

/** Rereads the lines that prove the most serious violation. */
const readWitness = async (
  { files }: RunFiles,
  { violations }: SafetyResult,
  policy: CheckPolicy,
) => {
  const { witness = [] } = violations.find((each) => !isWaived(each, policy)) ?? {}
  const found: CheckedRun['witness'][number][] = []
  for (const { source } of files) {
    const wanted = new Set(
      witness.filter(({ file, line }) => file === source.file && line > 1).map(({ line }) => line),
    )
    const last = Math.max(0, ...wanted)
    if (last > 0)
      for await (const { line: content, number: line } of scanLines(source)) {
        if (line > last) break
        if (wanted.has(line)) found.push({ file: source.file, line, content })
      }
  }
  return found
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
const mayReadAhead = ({ waitForMore, collect = [] }: RunOptions): boolean =>
  waitForMore === undefined && !collect.includes('recent')

/** Feeds the search, if there is one. Reading a line also feeds the monitor. */
const consumeLines = async (
  reader: RunReader,
  options: RunOptions,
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
const runCheckers = async (run: RunFiles, options: RunOptions, checkers: Checkers) => {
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

/** Returns the first error in a run's resolved header or in the options for that run. */
const findSetupProblem = (
  { name, header, files }: RunFiles,
  options: RunOptions,
): InputProblem | undefined => {
  const message =
    findPolicyError(header) ?? checkInitialStates(header) ?? findHeaderContradiction(header)
  if (message !== undefined) return { file: files[0].source.file, line: 1, message }
  return files.length > 1 && (options.explain ?? options.upTo) !== undefined
    ? {
        file: name,
        message:
          'a line number requires a single trace file, but this run has one file per server; combine them into one file',
      }
    : undefined
}

const hasEnded = (search: RunSearch | undefined): boolean =>
  search !== undefined && (search.tally.firstFailure() !== undefined || search.tally.hasStopped())

/** Returns the result of a search, or of a second one if the lines were only out of order. */
const resultOfSearch = async (
  { header, files }: RunFiles,
  search: RunSearch,
  newSearch: (order: NonNullable<TraceHeader['order']>) => RunSearch,
) => {
  const result = search.result()
  const failure = search.tally.firstFailure()
  // The analysis of leadership needs the lines in the order of the file.
  if (failure === undefined || files.length > 1 || result.leadership !== undefined) return result
  const reordered = await searchInCausalOrder(files[0].source, header, search, newSearch)
  if (reordered === undefined) return result
  if (!reordered.tally.hasStopped()) return { ...reordered.result(), reorderedAt: failure.first }
  return header.order === 'per-server' ? reordered.result() : result
}

/** Makes a search inconclusive if an obstacle or an omitted field may have caused its first failure. */
const reviewFailure = async (
  run: RunFiles,
  { failing, conformance: found, ...details }: Awaited<ReturnType<typeof resultOfSearch>>,
  obstacle: Obstacle | undefined,
  { strict, isInferred }: { readonly strict: boolean; readonly isInferred: boolean },
) => {
  const omission = omissionAt(failing, found.coverage, isInferred ? run.header.options : [])
  const conformance = stopAtObstacle(
    stopAtObstacle(found, run, obstacle, strict),
    run,
    omission,
    strict,
  )
  const [first] = failing
  if (first === undefined) return { ...details, conformance }
  const undeclaredOption = await findUndeclaredOption(run.header, first)
  const differing = (first.checked.divergence?.reasons ?? []).flatMap((reason) =>
    reason._tag === 'OtherState' ? reason.differences.map(({ field }) => field) : [],
  )
  const assumedUnchanged = first.omitted.filter((field) => differing.includes(field))
  return { ...details, conformance, undeclaredOption, assumedUnchanged }
}

/** The number of lines after which the monitor is asked for violations. A shorter run gets only its report. */
const VIOLATION_INTERVAL = 2000

/** Returns options whose `onProgress` also passes the run's first violation to `onViolation`. */
const withViolationReport = (
  { name }: RunFiles,
  options: RunOptions,
  violation: () => SafetyResult['violations'][number] | undefined,
): RunOptions => {
  const { onProgress, onViolation } = options
  if (onViolation === undefined) return options
  let lines = 0
  let isReported = false
  return {
    ...options,
    onProgress: (events) => {
      onProgress?.(events)
      if (isReported || ++lines % VIOLATION_INTERVAL !== 0) return
      const found = violation()
      if (found === undefined) return
      isReported = true
      onViolation({ run: name, rule: found.rule, at: found.witness.at(-1) })
    },
  }
}

/** Returns the problem with a run that has no events. */
const noEventsIn = (
  { name }: RunFiles,
  { safety, tornLines, skipped }: Pick<CheckedRun, 'safety' | 'tornLines' | 'skipped'>,
): InputProblem => {
  // A server whose only lines are cut off or unknown did take steps, and initial states can be unsafe.
  const isIdle = tornLines.length === 0 && skipped.length === 0 && safety.violations.length === 0
  return { file: name, ...noEvent, ...(isIdle && { isEmptyRun: true }) }
}

/** Checks one run. Returns a problem if its input is invalid or has no events. */
export const checkRun = async (
  given: RunFiles,
  options: RunOptions,
): Promise<E.Either<InputProblem, CheckedRun>> => {
  const decoded = options.waitForMore ? given : await withShortFilesDecoded(given)
  const header = await resolveHeader(decoded, options)
  const run = { ...decoded, header }
  const problem = findSetupProblem(run, options)
  if (problem !== undefined) return E.left(problem)
  const { accept = [], waive = [] } = header
  const policy = { accept, waive, strict: options.strict === true, require: options.require ?? [] }

  const logged = await previewFields(run)
  const monitor = monitorFor(run, options, { ...logged })
  const violation = () => monitor.violations().find((each) => !isWaived(each, policy))
  const isViolationAt = (at: LineLocation): boolean => {
    const last = violation()?.witness.at(-1)
    return last?.line === at.line && last.file === locate(run, at).file
  }
  const spec = options.safetyOnly ? undefined : createSpecCache(await raftSpecification())(header)
  const searchHeader = searchHeaderOf(given.header, header)
  const newSearch =
    spec &&
    ((order: NonNullable<TraceHeader['order']>) =>
      createRunSearch(spec, { ...searchHeader, order }, options, logged, isViolationAt))
  const search = newSearch?.(run.files.length > 1 ? 'per-server' : (header.order ?? 'causal'))
  const isDecided = (): boolean =>
    options.waitForMore !== undefined && (violation() !== undefined || hasEnded(search))
  const waitForMore = async () => !isDecided() && (await options.waitForMore?.()) === true

  const reporting = withViolationReport(run, options, violation)
  const monitored = await runCheckers(run, reporting, { monitor, search, waitForMore, isDecided })
  if (E.isLeft(monitored)) return monitored
  const { safety, progress, tornLines, skipped, headers } = monitored.right
  if (safety.events === 0) return E.left(noEventsIn(run, monitored.right))
  const searched = search && newSearch && (await resultOfSearch(run, search, newSearch))
  const obstacle = missingLines(header, skipped) ?? monitored.right.obstacle
  const review = { strict: policy.strict, isInferred: given.header.options === undefined }
  const reviewed =
    searched && (await reviewFailure({ ...run, header: searchHeader }, searched, obstacle, review))
  return E.right({
    run: given,
    header,
    policy,
    safety,
    progress,
    tornLines,
    skipped,
    ...reviewed,
    impossibleAt: monitor.firstImpossible(),
    secondRunAt: headers.before(failingLinesOf(run, safety, reviewed?.conformance, policy)),
    verdict: verdictOf(safety, reviewed?.conformance, policy),
    witness: await readWitness(run, safety, policy),
    loggingMistake: await findLoggingMistake(run, safety, reviewed?.conformance, policy),
  })
}
