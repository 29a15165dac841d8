/**
 * Implements `check --follow`, which checks the trace files of one run while the servers are still
 * appending to them. ADR 0022 explains why this cannot report a false deviation.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { RunOptions } from '../../check/runs/checkRun.ts'
import { openSource, type TraceSource } from '../../check/runs/TraceSources.ts'
import { plural } from '../../report/Format.ts'
import type { Io, Watch } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'

export interface FollowSession extends Required<Pick<RunOptions, 'waitForMore' | 'onProgress'>> {
  /** Sources that signal that no data is available yet, instead of ending. */
  readonly sources: readonly TraceSource[]
  /** Returns a problem that invalidates the verdict, such as a trace file that was truncated. */
  readonly problem: () => Problem | undefined
}

const PROGRESS_INTERVAL_MS = 1000

/**
 * Waits until a trace file has its first event, which identifies the server that writes it, or
 * until Ctrl-C. Returns a problem if the file cannot be followed, and undefined otherwise.
 */
const waitForFirstEvent = async (
  io: Io,
  { pause }: Watch,
  file: string,
): Promise<Problem | undefined> => {
  if (!(await io.isFile(file)))
    return {
      file,
      message: 'no such file; --follow requires existing files and does not support pipes',
    }
  const source = { file, open: () => io.openFile(file) }
  for (let attempt = 0; ; attempt++) {
    const trace = await openSource(source)
    if (E.isLeft(trace)) return trace.left
    const { header, batches, close } = trace.right
    if (header.options === undefined) {
      await close()
      return {
        file,
        line: 1,
        message:
          '--follow requires "options" in the header; list the options in use, or [] for none',
      }
    }
    for await (const batch of batches) {
      if (E.isLeft(batch)) return { file, ...batch.left }
      const [first] = batch.right.lines
      if (first?.line.group !== undefined)
        return {
          file,
          line: first.number,
          message: '--follow does not support "group"; run check without --follow',
        }
      if (first !== undefined) return undefined
    }
    if (attempt === 0) io.stderr([`${file}: waiting for the first event`])
    const paused = await pause()
    if (E.isRight(paused) && paused.right === 'interrupted') return undefined
  }
}

/**
 * Waits until every file has an event, then returns a session for following the files. Returns a
 * problem if a file is missing or is a pipe, if a header omits `options`, or if the trace has
 * several Raft groups.
 */
export const follow = async (
  io: Io,
  files: readonly string[],
): Promise<E.Either<Problem, FollowSession>> => {
  const watch = io.watch()
  let problem: Problem | undefined
  for (const file of files) problem ??= await waitForFirstEvent(io, watch, file)
  if (problem !== undefined) return E.left(problem)
  let [events, reported, reportedAt, isFinalRead] = [0, 0, Number.NEGATIVE_INFINITY, false]
  const reportProgress = (): void => {
    if (events === reported || io.now() - reportedAt < PROGRESS_INTERVAL_MS) return
    ;[reported, reportedAt] = [events, io.now()]
    io.stderr([`so far: ${plural(events, 'event')} read`])
  }
  return E.right({
    sources: files.map((file) => ({
      file,
      open: () => Promise.resolve(E.right(watch.read(file))),
      peek: () => io.openFile(file),
    })),
    onProgress: (count) => {
      events = count
      if (count % 1000 === 0) reportProgress()
    },
    // After Ctrl-C, the files are read one last time so that no written line is missed.
    waitForMore: async () => {
      if (isFinalRead) return false
      reportProgress()
      const paused = await watch.pause()
      if (E.isLeft(paused)) problem = paused.left
      else isFinalRead = paused.right === 'interrupted'
      return problem === undefined
    },
    problem: () => problem,
  })
}
