/** Checks a run in which each server wrote its own trace file. */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { Checker } from '../../check/Checker.ts'
import type { Verdict } from '../../check/Verdict.ts'
import type { TolerantChecker } from '../../check/deviations/TolerantChecker.ts'
import { checkLogs, mergeLimits, type ServerLog } from '../../check/merge/Merge.ts'
import { plural } from '../../report/Format.ts'
import { openTrace, type NumberedLine, type OpenTrace } from '../../trace/read.ts'
import type { FileIo } from '../io/Io.ts'
import type { FollowSession } from './follow.ts'
import type { PerServerRun, ServerFile } from './perServerRun.ts'
import type { Problem } from '../Problem.ts'
import { progress } from '../progress.ts'

interface OpenLog extends ServerFile {
  readonly trace: OpenTrace
  /** The error that stopped the file from being read to the end, if any. */
  problem?: Problem
  tornLine?: number
}

interface OpenLogs {
  readonly logs: readonly OpenLog[]
  readonly close: () => Promise<void>
}

/**
 * Opens all per-server trace files of a run. If one cannot be opened, closes the others and returns
 * the problem.
 */
export const openServerLogs = async (
  io: FileIo,
  run: PerServerRun,
): Promise<Either<Problem, OpenLogs>> => {
  const logs: OpenLog[] = []
  const close = async (): Promise<void> => {
    for (const { trace } of logs) await trace.close()
  }
  for (const log of run.logs) {
    const trace = await openLog(io, log.file)
    if (isLeft(trace)) {
      await close()
      return trace
    }
    logs.push({ ...log, trace: trace.right })
  }
  return right({ logs, close })
}

const openLog = (io: FileIo, file: string): Promise<Either<Problem, OpenTrace>> =>
  pipe(
    () => io.openFile(file),
    TE.flatMap((text) => () => openTrace(text)),
    TE.mapLeft((problem) => ({ file, ...problem })),
  )()

const wrongServerProblem = (
  { file, server }: OpenLog,
  { line, number }: NumberedLine,
): Problem => ({
  file,
  line: number,
  message: `server is "${line.server}", but the earlier lines are from ${server}; write one file per server`,
})

/**
 * Yields the lines of one server's trace file. Stops at the first invalid line and records the
 * error in `log.problem`. With `--follow`, yields undefined whenever it reaches the current end of
 * the file.
 */
export async function* linesOfServer(log: OpenLog): AsyncGenerator<NumberedLine | undefined, void> {
  for await (const batch of log.trace.batches) {
    if (isLeft(batch)) {
      log.problem = { file: log.file, ...batch.left }
      return
    }
    const { lines, tornLine, pauses } = batch.right
    if (pauses) yield undefined
    for (const line of lines) {
      if (line.line.server !== log.server) {
        log.problem = wrongServerProblem(log, line)
        return
      }
      yield line
    }
    if (tornLine !== undefined) log.tornLine = tornLine
  }
}

export interface CheckedLogs {
  readonly verdict: Verdict
  /** The locations, as `file:line`, of incomplete final lines that were ignored. */
  readonly torn: readonly string[]
}

/**
 * Merges a run's per-server trace files in causal order and checks them. Returns the verdict, or a
 * problem if a file cannot be read.
 *
 * @param checker a checker for the run's combined header
 * @param tolerant a wrapper around `checker` that continues after deviations and collects them
 */
export const checkServerLogs = async (
  io: FileIo,
  run: PerServerRun,
  checker: Checker,
  tolerant: TolerantChecker,
  following?: FollowSession,
): Promise<Either<Problem, CheckedLogs>> => {
  const opened = await openServerLogs(io, run)
  if (isLeft(opened)) return opened
  const { logs, close } = opened.right
  const status = progress(io)
  let read = 0
  const serverLog = (log: OpenLog): ServerLog => {
    const lines = linesOfServer(log)
    const next = async (): Promise<NumberedLine | undefined> => {
      read++
      following?.reportProgress(tolerant)
      status.update(() => `${plural(logs.length, 'file')}: ${plural(read, 'line')} read`)
      return (await lines.next()).value ?? undefined
    }
    return { server: log.server, next }
  }
  const firstProblem = () => logs.find((log) => log.problem !== undefined)?.problem
  const waitForMore =
    following && (async () => firstProblem() === undefined && following.waitForMore(tolerant))
  try {
    const verdict = tolerant.end(
      await checkLogs(checker, logs.map(serverLog), mergeLimits, tolerant, waitForMore),
    )
    const problem = firstProblem()
    if (problem !== undefined) return left(problem)
    const torn = logs.flatMap(({ file, tornLine }) =>
      tornLine === undefined ? [] : [`${file}:${tornLine}`],
    )
    return right({ verdict, torn })
  } finally {
    status.clear()
    await close()
  }
}
