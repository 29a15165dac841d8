/** Checks the logs of one run, a file for each server. */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import type { Checker, Verdict } from '../../check/Checker.ts'
import type { GoingOn } from '../../check/differences/GoingOn.ts'
import { checkLogs, mergeLimits, type ServerLog } from '../../check/merge/Merge.ts'
import { count } from '../../report/Figures.ts'
import { openTrace, type NumberedLine, type OpenTrace } from '../../trace/read.ts'
import type { FileIo } from '../io/Io.ts'
import type { Following } from './follow.ts'
import type { OneRun, ServerFile } from './oneRun.ts'
import type { Problem } from '../Problem.ts'
import { progress } from '../progress.ts'

interface OpenLog extends ServerFile {
  readonly trace: OpenTrace
  /** What ended the reading of it. */
  problem?: Problem
  tornLine?: number
}

interface OpenLogs {
  readonly logs: readonly OpenLog[]
  readonly close: () => Promise<void>
}

/** Opens all logs of a run; one has no lines if the server did nothing. */
export const openServerLogs = async (
  io: FileIo,
  run: OneRun,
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

const stranger = ({ file, server }: OpenLog, { line, number }: NumberedLine): Problem => ({
  file,
  line: number,
  message: `server is "${line.server}", but the lines before are of ${server}, expected the log of one server; write a file for each`,
})

/**
 * The lines of one server, up to one that cannot be used: nothing after it can be judged. Where a log
 * that grows has no more just now, there is undefined.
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
        log.problem = stranger(log, line)
        return
      }
      yield line
    }
    if (tornLine !== undefined) log.tornLine = tornLine
  }
}

export interface CheckedLogs {
  readonly verdict: Verdict
  /** Last lines that were cut off and left out, as `file:line`. */
  readonly torn: readonly string[]
}

/**
 * @param checker for the header that the logs share
 * @param differences of its lines from the paper
 */
export const checkServerLogs = async (
  io: FileIo,
  run: OneRun,
  checker: Checker,
  differences: GoingOn,
  following?: Following,
): Promise<Either<Problem, CheckedLogs>> => {
  const opened = await openServerLogs(io, run)
  if (isLeft(opened)) return opened
  const { logs, close } = opened.right
  const shown = progress(io)
  let read = 0
  const serverLog = (log: OpenLog): ServerLog => {
    const lines = linesOfServer(log)
    const next = async (): Promise<NumberedLine | undefined> => {
      read++
      following?.tell(differences)
      shown.update(() => `${logs.length} logs: ${count(read)} lines read`)
      return (await lines.next()).value ?? undefined
    }
    return { server: log.server, next }
  }
  const unusable = () => logs.find((log) => log.problem !== undefined)?.problem
  const grows = following && (async () => unusable() === undefined && following.goesOn(differences))
  try {
    const verdict = differences.end(
      await checkLogs(checker, logs.map(serverLog), mergeLimits, differences, grows),
    )
    const problem = unusable()
    if (problem !== undefined) return left(problem)
    const torn = logs.flatMap(({ file, tornLine }) =>
      tornLine === undefined ? [] : [`${file}:${tornLine}`],
    )
    return right({ verdict, torn })
  } finally {
    shown.clear()
    await close()
  }
}
