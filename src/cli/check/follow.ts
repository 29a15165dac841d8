/**
 * Implements `check --follow`, which checks the trace files of one run while the servers are still
 * appending to them. ADR 0022 explains why this cannot report a false divergence.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, isRight, left, right } from 'fp-ts/lib/Either.js'
import type { TolerantChecker } from '../../check/deviations/TolerantChecker.ts'
import { plural } from '../../report/Format.ts'
import type { FileIo, Io, Watch } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { groupsIn } from './groups.ts'
import { createPreviewer } from './preview.ts'

export interface FollowSession {
  /**
   * File access for files that are still growing. At the current end of a file, the stream signals
   * that no data is available yet instead of ending.
   */
  readonly io: FileIo
  /**
   * Prints the verdict so far, at most once per second and only if new events have been checked.
   */
  readonly reportProgress: (checker: TolerantChecker) => void
  /**
   * Waits briefly after all available lines have been checked. Returns true if the files should be
   * read again. Returns false if the verdict so far is not `conforms` or a file was removed,
   * replaced, or truncated. After Ctrl-C, returns true one last time so that no written line is
   * missed.
   */
  readonly waitForMore: (checker: TolerantChecker) => Promise<boolean>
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
  for (let attempt = 0; ; attempt++) {
    const first = await createPreviewer(io).preview(file)
    if (isLeft(first)) return first.left
    if (first.right.header.options === undefined)
      return {
        file,
        line: 1,
        message:
          '--follow requires "options" in the header; list the options in use, or [] for none',
      }
    if (first.right.servers.length > 0) return undefined
    if (attempt === 0) io.stderr([`${file}: waiting for the first event`])
    const paused = await pause()
    if (isRight(paused) && paused.right === 'interrupted') return undefined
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
): Promise<Either<Problem, FollowSession>> => {
  const watch = io.watch()
  let problem: Problem | undefined
  for (const file of files) problem ??= await waitForFirstEvent(io, watch, file)
  if (problem !== undefined) return left(problem)
  if ((await groupsIn(io, files)).length > 0)
    return left({
      message: '--follow does not support traces with "group" fields; run check without --follow',
    })
  let lastReport = { at: Number.NEGATIVE_INFINITY, events: 0 }
  let isFinalRead = false
  return right({
    io: {
      ...io,
      stderrIsTerminal: false,
      openFile: (file) => Promise.resolve(right(watch.read(file))),
    },
    reportProgress: (checker) => {
      if (io.now() - lastReport.at < PROGRESS_INTERVAL_MS) return
      const { events } = checker.report()
      if (events === lastReport.events) return
      lastReport = { at: io.now(), events }
      io.stderr([`so far: ${checker.end().verdict}, ${plural(events, 'event')}`])
    },
    waitForMore: async (checker) => {
      if (isFinalRead || checker.end().verdict !== 'conforms') return false
      const paused = await watch.pause()
      if (isLeft(paused)) problem = paused.left
      else isFinalRead = paused.right === 'interrupted'
      return problem === undefined
    },
    problem: () => problem,
  })
}
