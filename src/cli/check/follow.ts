/**
 * Implements `check --follow`, which checks the trace files of one run while the servers are still
 * appending to them. ADR 0022 explains why this cannot report a false deviation.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { checkRuns, type CheckRunsOptions, type PendingRun } from '../../check/runs/checkRuns.ts'
import { openSource } from '../../check/runs/TraceSources.ts'
import { plural } from '../../report/Format.ts'
import { isGzipName } from '../Gzip.ts'
import type { Io, Watch } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { expandDirectories } from '../TraceFiles.ts'
import { createHeapGuard } from './HeapGuard.ts'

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
  if (isGzipName(file))
    return { file, message: '--follow does not support .gz files; run check without --follow' }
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

/** Returns the servers in a file's current header, or none if the header cannot be read. */
const serversIn = async (io: Io, file: string): Promise<readonly string[]> => {
  const trace = await openSource({ file, open: () => io.openFile(file) })
  if (E.isLeft(trace)) return []
  await trace.right.close()
  return trace.right.header.servers
}

/** Returns the options that make a check wait for new lines, and the problem that ended the wait. */
const waitingWith = (io: Io, watch: Watch) => {
  let problem: Problem | undefined
  let [events, reported, reportedAt, isFinalRead] = [0, 0, Number.NEGATIVE_INFINITY, false]
  const reportProgress = (): void => {
    if (events === reported || io.now() - reportedAt < PROGRESS_INTERVAL_MS) return
    ;[reported, reportedAt] = [events, io.now()]
    io.stderr([`so far: ${plural(events, 'event')} read`])
  }
  return {
    onProgress: (count: number) => {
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
  }
}

/**
 * Waits until every file has an event, then returns the run that the files form. Its check starts over
 * if a server adds an id to its header, and then includes any new files in the given directories.
 * Returns a problem if a file is missing, compressed or a pipe, if a header omits `options`, or if the trace has
 * several Raft groups.
 */
export const follow = async (
  io: Io,
  paths: readonly string[],
  options: CheckRunsOptions,
  watch: Watch = io.watch(),
): Promise<E.Either<Problem, readonly PendingRun[]>> => {
  const files = await expandDirectories(io, paths)
  if (E.isLeft(files)) return files
  const declared = new Map<string, readonly string[]>()
  for (const file of files.right) {
    const problem = await waitForFirstEvent(io, watch, file)
    if (problem !== undefined) return E.left(problem)
    declared.set(file, await serversIn(io, file))
  }
  const sources = files.right.map((file) => ({
    file,
    open: () => Promise.resolve(E.right(watch.read(file))),
    peek: () => io.openFile(file),
  }))
  const { problem: watchProblem, ...waiting } = waitingWith(io, watch)
  const runs = await checkRuns(
    sources,
    createHeapGuard(io).options({ ...options, ...waiting, oneRun: sources.length > 1 }),
  )
  const checkOrStartOver = async ({ check }: PendingRun): ReturnType<PendingRun['check']> => {
    const checked = await check()
    // The result is void if a file was replaced, because the check did not see that file's later sends.
    for (const [file, before] of declared) {
      if ((await serversIn(io, file)).every((id) => before.includes(id))) continue
      io.stderr([`${file}: the header lists a new server; starting over`])
      return pipe(
        () => follow(io, paths, options, watch),
        // The files form one run, because Raft groups were rejected.
        TE.flatMap(([run]) => (run as PendingRun).check),
      )()
    }
    const problem = watchProblem()
    return problem === undefined ? checked : E.left(problem)
  }
  return pipe(
    runs,
    E.map((pending) => pending.map((run) => ({ ...run, check: () => checkOrStartOver(run) }))),
  )
}
