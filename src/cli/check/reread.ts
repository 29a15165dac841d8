/** Rereads the trace lines of a run in the order in which they were checked. */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, right } from 'fp-ts/lib/Either.js'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { FileIo } from '../io/Io.ts'
import type { PerServerRun } from './perServerRun.ts'
import type { Problem } from '../Problem.ts'
import { linesOfServer, openServerLogs } from './serverLogs.ts'
import type { TraceFile } from '../traceFiles.ts'

/** A stream of trace lines. It yields a problem if a file is missing or cannot be parsed. */
export type TraceLineStream = AsyncGenerator<Either<Problem, TraceLine>, void>

/** Yields the lines of one trace file, or the problem that prevents reading it. */
export async function* readTraceLines(
  opening: Promise<Either<Problem, TraceFile>>,
): TraceLineStream {
  const trace = await opening
  if (isLeft(trace)) yield trace
  else
    for await (const batch of trace.right.batches)
      if (isLeft(batch)) yield batch
      else for (const { line } of batch.right.lines) yield right(line)
}

/**
 * Yields the lines of a run's per-server files, merged into one sequence.
 *
 * @param order for each position in the sequence, the server whose file supplies the next line
 */
export async function* readMergedLines(
  io: FileIo,
  run: PerServerRun,
  order: readonly string[],
): TraceLineStream {
  const opened = await openServerLogs(io, run)
  if (isLeft(opened)) {
    yield opened
    return
  }
  const { logs, close } = opened.right
  const lines = new Map(logs.map((log) => [log.server, linesOfServer(log)]))
  try {
    for (const server of order) {
      const next = await lines.get(server)?.next()
      if (next?.value === undefined) return
      yield right(next.value.line)
    }
  } finally {
    await close()
  }
}
