/** Opens trace files for `check`, `progress`, and `replay`. */
import { openSource, pipeSource, type TraceSource } from '../check/runs/TraceSources.ts'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { Lines } from '../trace/lines.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'
import { noEvent, type NumberedLine, type OpenTrace } from '../trace/read.ts'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'
import { statusLine } from './statusLine.ts'
import { plural } from '../report/Format.ts'

export const tracesArgument =
  'trace files, or - for standard input. Each file is a raft-trace or a trace log of etcd-io/raft'

export const runsArgument = `${tracesArgument}. A directory stands for its .ndjson files`

/** Replaces each directory with its `.ndjson` files. Returns a problem if a directory has none. */
export const expandDirectories = async (
  io: Io,
  paths: readonly string[],
): Promise<E.Either<Problem, readonly string[]>> => {
  const files: string[] = []
  for (const path of paths) {
    const listed = path === '-' ? undefined : await io.listDirectory(path)
    if (listed === undefined || E.isLeft(listed)) {
      files.push(path)
      continue
    }
    const names = listed.right.filter((name) => name.endsWith('.ndjson'))
    if (names.length === 0)
      return E.left({
        file: path,
        message:
          'the directory has no .ndjson files; name the trace files, or the directories that contain them',
      })
    for (const name of names) files.push(`${path.replace(/\/+$/, '')}/${name}`)
  }
  return E.right(files)
}

/** A trace file that is open for reading. Errors from reading it include the file name. */
export interface TraceFile {
  readonly header: TraceHeader
  /** The trace's lines in batches. Can be iterated only once. */
  readonly batches: AsyncIterable<Lines<NumberedLine, Problem>>
}

/**
 * Yields the lines of a trace in batches while showing progress. Yields a `Problem` and stops if a
 * line is invalid or the trace has no events.
 */
async function* readLines(
  io: Io,
  file: string,
  { batches }: Pick<OpenTrace, 'batches'>,
): AsyncGenerator<Lines<NumberedLine, Problem>, void> {
  const progressLine = statusLine(io)
  let events = 0
  try {
    for await (const batch of batches) {
      if (E.isLeft(batch)) {
        yield E.left({ file, ...batch.left })
        return
      }
      events += batch.right.lines.length
      progressLine.update(() => `${file}: ${plural(events, 'event')}`)
      yield batch
    }
    if (events === 0) yield E.left({ file, ...noEvent })
  } finally {
    progressLine.clear()
  }
}

/**
 * Returns the source for a file on the command line. A pipe is buffered. Errors are reported when
 * the source is opened.
 */
export const sourceOf = async (io: Io, file: string): Promise<TraceSource> => {
  if (await io.isFile(file)) return { file, open: () => io.openFile(file) }
  const stream = await io.openFile(file)
  return E.isLeft(stream)
    ? { file, open: () => Promise.resolve(stream) }
    : pipeSource(file, stream.right)
}

/** Opens a trace. Returns a `Problem` if the file cannot be read or its header is invalid. */
export const openTraceFile = async (io: Io, file: string): Promise<E.Either<Problem, TraceFile>> =>
  pipe(
    await openSource(await sourceOf(io, file)),
    E.map((trace) => ({ header: trace.header, batches: readLines(io, file, trace) })),
  )
