/**
 * Runs the checker on trace files. This module must not depend on Node.js, because the website also
 * runs it in the browser.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, map, right } from 'fp-ts/lib/Either.js'
import { createChecker, type Checker } from '../../check/Checker.ts'
import { placeOf, type Verdict } from '../../check/Verdict.ts'
import { tolerating, type TolerantChecker } from '../../check/deviations/TolerantChecker.ts'
import { defaultLimits } from '../../check/state/CheckerState.ts'
import { withLeadership } from '../../check/Leadership.ts'
import { withRecentHistory } from '../../check/RecentHistory.ts'
import { withLineExplanation } from '../../check/LineExplanation.ts'
import { withOrder } from '../../check/shrink/Order.ts'
import { createSpecCache } from '../../check/RaftModel.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import type { CheckedTrace } from '../../report/Check.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { checkInitialStates, noEvent } from '../../trace/read.ts'
import { createInferredOptions } from '../../trace/InferredOptions.ts'
import type { FileIo } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { followUpOf, validateOutputFiles, type DivergenceOptions } from './divergenceFiles.ts'
import type { FollowSession } from './follow.ts'
import { readMergedLines, readTraceLines, type TraceLineStream } from './reread.ts'
import { recheckInCausalOrder } from './outOfOrder.ts'
import { nameOf, type PerServerRun } from './perServerRun.ts'
import { groupsIn, ioForGroup } from './groups.ts'
import { groupIntoRuns, type NamedRun, type GroupingOptions } from './runs.ts'
import { checkServerLogs } from './serverLogs.ts'
import { openTraceFile, type TraceFile, type TraceOptions } from '../traceFiles.ts'

/** The options that control how runs are checked and which details are collected. */
export interface CheckRunOptions extends TraceOptions, GroupingOptions, DivergenceOptions {
  readonly accept: readonly string[]
  readonly explain?: number
  readonly perLine: number
  readonly states: number
  /** The line number of the last trace line to check. By default, the entire file is checked. */
  readonly upTo?: number
  /** Extra information to collect: the most recent steps, or the `leader` command's analysis. */
  readonly collect?: 'steps' | 'leader'
  /** Set by `--follow`, when the trace files are still being written. */
  readonly following?: FollowSession
}

/** The maximum number of steps in an HTML report. This keeps the page to roughly a megabyte. */
export const MAX_SHOWN_STEPS = 200

const withCollectors = (
  checker: Checker,
  spec: CompiledSpec,
  header: TraceHeader,
  { collect }: CheckRunOptions,
): Checker => {
  if (collect === 'leader') return withLeadership(checker, header)
  return collect === 'steps' ? withRecentHistory(checker, spec, header, MAX_SHOWN_STEPS) : checker
}

/** Returns the recent steps or leadership information that the checker collected, if any. */
const collectedDetails = (
  { recent, leadership }: Checker,
  verdict: Verdict,
): Pick<CheckedTrace, 'recent' | 'leadership'> => ({
  ...(recent && { recent: recent(verdict.verdict === 'diverges') }),
  ...(leadership && { leadership: leadership() }),
})

/**
 * Infers the Raft options from the trace lines. Returns an empty object if the header already lists
 * the options or no line implies an option.
 */
const inferOptions = async (
  io: FileIo,
  files: readonly string[],
  header: TraceHeader,
): Promise<Pick<TraceHeader, 'options'>> => {
  if (header.options !== undefined) return {}
  const inferred = createInferredOptions()
  for (const file of files) {
    // A pipe can be read only once, so it cannot be scanned in advance.
    const lines = (await io.isFile(file)) ? readTraceLines(openTraceFile(io, file, [])) : []
    for await (const line of lines) if (line._tag === 'Right') inferred.add(line.right)
  }
  const options = inferred.names()
  return options.length === 0 ? {} : { options }
}

/**
 * Returns the header extended with the inferred Raft options and the deviations from `--accept`.
 * Returns a problem if the header's initial states are invalid under those options.
 */
const resolveHeader = async (
  io: FileIo,
  files: readonly string[],
  header: TraceHeader,
  { accept }: CheckRunOptions,
): Promise<Either<Problem, TraceHeader>> => {
  const resolved = {
    ...header,
    ...(await inferOptions(io, files, header)),
    ...(accept.length > 0 && { accept: [...(header.accept ?? []), ...accept] }),
  }
  const message = checkInitialStates(resolved)
  return message === undefined ? right(resolved) : left({ file: files[0] ?? '', line: 1, message })
}

type SpecForHeader = (header: TraceHeader) => CompiledSpec

const checkerFor = (
  specFor: SpecForHeader,
  header: TraceHeader,
  { perLine, states }: CheckRunOptions,
): Checker => createChecker(specFor(header), header, { ...defaultLimits, perLine, states })

const MIXED_GROUPS =
  'group differs from the earlier lines; set "group" on every line or on none, and save a trace with several groups to a file instead of piping it'

/**
 * Feeds trace lines to the checker until it returns a verdict, the file ends, or line `upTo` has
 * been checked. Returns the verdict and the servers seen, or a problem if the input is invalid.
 */
const checkLines = async (
  checker: TolerantChecker,
  file: string,
  batches: TraceFile['batches'],
  { upTo = Number.POSITIVE_INFINITY, following }: CheckRunOptions,
) => {
  const servers = new Set<string>()
  const groups = new Set<string | undefined>()
  let end: { readonly tornLine?: number } = {}
  for await (const batch of batches) {
    if (isLeft(batch)) return batch
    const { lines, pauses, ...rest } = batch.right
    for (const { line, number } of lines) {
      if (number > upTo) return right({ verdict: checker.end(), servers })
      servers.add(line.server)
      if (groups.add(line.group).size > 1)
        return left({ file, line: number, message: MIXED_GROUPS })
      const verdict = checker.line(line, number)
      if (verdict !== undefined) return right({ verdict, servers })
    }
    end = rest
    following?.reportProgress(checker)
    if (pauses && (await following?.waitForMore(checker)) === false) break
  }
  if (servers.size === 0) return left({ file, ...noEvent })
  return right({ verdict: checker.end(), servers, ...end })
}

const LINE_NOT_CHECKED =
  'cannot explain this line because it is not an event that the checker processed; choose an event before the line where checking stopped'

/** Checks a run that is stored in a single trace file. */
const checkFile = async (
  io: FileIo,
  file: string,
  specFor: SpecForHeader,
  options: CheckRunOptions,
): Promise<Either<Problem, CheckedTrace>> => {
  const started = io.now()
  const opened = await openTraceFile(options.following?.io ?? io, file, options.itfOptions)
  if (isLeft(opened)) return opened
  const resolvedHeader = await resolveHeader(io, [file], opened.right.header, options)
  if (isLeft(resolvedHeader)) return resolvedHeader
  const header = resolvedHeader.right
  const newChecker = (traceHeader: TraceHeader): Checker =>
    checkerFor(specFor, traceHeader, options)
  const reread = (): TraceLineStream => readTraceLines(openTraceFile(io, file, options.itfOptions))
  const explained = withLineExplanation(
    withCollectors(newChecker(header), specFor(header), header, options),
    options.explain ?? 0,
  )
  const checker = tolerating(explained, header.accept)
  const checked = await checkLines(checker, file, opened.right.batches, options)
  if (checked._tag === 'Left') return checked
  const { verdict, servers, ...end } = checked.right
  const taken = explained.explanation()
  if (options.explain !== undefined && taken === undefined)
    return left({ file, line: options.explain, message: LINE_NOT_CHECKED })
  const seconds = (io.now() - started) / 1000
  const [only, another] = servers
  const reordered =
    verdict.verdict === 'diverges' && file !== '-' && options.collect !== 'leader'
      ? await recheckInCausalOrder(() => newChecker(header), reread, verdict.divergence)
      : undefined
  const common = {
    file,
    options: header.options ?? [],
    optionsShown: opened.right.header.options === undefined,
    report: checker.report(),
    ...(only === undefined || another !== undefined ? {} : { onlyServer: only }),
    ...(taken && { taken }),
    ...end,
    seconds,
  }
  if (reordered !== undefined)
    return right({
      ...common,
      verdict: { verdict: 'conforms' },
      report: reordered.report,
      outOfOrder: reordered.order,
    })
  const followUp = await followUpOf(io, options, [file], verdict, {
    header,
    newChecker: (traceHeader) => checker.forRecheck(newChecker(traceHeader)),
    reread,
  })
  if (isLeft(followUp)) return followUp
  return right({
    ...common,
    verdict,
    differences: checker.deviations(),
    ...followUp.right,
    ...collectedDetails(checker, verdict),
  })
}

/**
 * Returns the file in which to report a verdict for a run with per-server files. This is the
 * server's own file, or for an initial state, the file whose header declares that state. If the run
 * conforms, returns the run's name.
 */
const fileOf = (run: PerServerRun, verdict: Verdict): string => {
  const at = placeOf(verdict)
  const log = run.logs.find(({ server }) => server === at?.server)
  return (at?.line === 1 ? run.initialStates.get(at.server) : log)?.file ?? nameOf(run)
}

/** Checks one run that consists of a separate trace file per server. */
const checkMergedRun = async (
  io: FileIo,
  run: PerServerRun,
  specFor: SpecForHeader,
  options: CheckRunOptions,
): Promise<Either<Problem, CheckedTrace>> => {
  if ((options.explain ?? options.upTo) !== undefined)
    return left({
      message: `--${options.upTo === undefined ? 'explain' : 'line'} requires a single trace file, but this run has one file per server; combine them into one file`,
    })
  const started = io.now()
  const files = run.logs.map(({ file }) => file)
  const resolvedHeader = await resolveHeader(io, files, run.header, options)
  if (isLeft(resolvedHeader)) return resolvedHeader
  const header = resolvedHeader.right
  const ordered = withOrder(checkerFor(specFor, header, options), header.servers)
  const checker = withCollectors(ordered, specFor(header), header, options)
  const tolerant = tolerating(checker, header.accept)
  const { following } = options
  const checked = await checkServerLogs(following?.io ?? io, run, checker, tolerant, following)
  if (checked._tag === 'Left') return checked
  const { verdict, torn } = checked.right
  const report = checker.report()
  if (report.events === 0 && verdict.verdict === 'conforms')
    return left({ message: 'the trace files contain only headers, expected at least one event' })
  const seconds = (io.now() - started) / 1000
  const followUp = await followUpOf(io, options, files, verdict, {
    header,
    newChecker: (traceHeader) => tolerant.forRecheck(checkerFor(specFor, traceHeader, options)),
    reread: () => readMergedLines(io, run, ordered.order()),
  })
  if (followUp._tag === 'Left') return followUp
  return right({
    file: fileOf(run, verdict),
    logs: files,
    options: header.options ?? [],
    optionsShown: run.header.options === undefined,
    verdict,
    differences: tolerant.deviations(),
    report,
    tornLogs: torn,
    ...followUp.right,
    seconds,
    ...collectedDetails(checker, verdict),
  })
}

const TOO_MANY_GROUPS = 'the trace has more than 1,000 Raft groups; filter it to fewer groups'

/** Checks one run. Resolves to its result, or to a problem if the input is invalid. */
export type RunCheck = () => Promise<Either<Problem, CheckedTrace>>

/**
 * Returns a check function for each run, keyed by name. Each Raft group in a multi-Raft trace gets
 * its own function. Returns undefined if a trace has too many groups.
 */
const checksFor = async (
  io: FileIo,
  runs: readonly NamedRun[],
  specFor: SpecForHeader,
  options: CheckRunOptions,
) => {
  const checks = new Map<string, RunCheck>()
  for (const { name, run } of runs) {
    const checkWith = (fileIo: FileIo) => () =>
      run === undefined
        ? checkFile(fileIo, name, specFor, options)
        : checkMergedRun(fileIo, run, specFor, options)
    const groups = await groupsIn(io, run === undefined ? [name] : run.logs.map(({ file }) => file))
    if (groups === 'too many') return undefined
    if (groups.length === 0) checks.set(name, checkWith(io))
    for (const group of groups)
      checks.set(`${name}, group ${group}`, async () =>
        map((trace: CheckedTrace) => ({ ...trace, file: `${trace.file}, group ${group}` }))(
          await checkWith(ioForGroup(io, group))(),
        ),
      )
  }
  return checks
}

/**
 * Groups trace files into runs and returns a function that checks each run, keyed by the run's
 * name. Returns a problem if the files or options are inconsistent.
 */
export const prepareChecks = async (
  io: FileIo,
  files: readonly string[],
  options: CheckRunOptions,
): Promise<Either<Problem, ReadonlyMap<string, RunCheck>>> => {
  const specFor = createSpecCache(await raftSpecification())
  const runs = await groupIntoRuns(io, files, options)
  if (isLeft(runs)) return runs
  const { io: previewIo, runs: grouped } = runs.right
  const reason = await validateOutputFiles(io, options, files, grouped.length)
  if (reason !== undefined) return left(reason)
  const checks = await checksFor(previewIo, grouped, specFor, options)
  return checks === undefined ? left({ message: TOO_MANY_GROUPS }) : right(checks)
}
