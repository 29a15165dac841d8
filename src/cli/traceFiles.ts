/** Opens trace files for `check`, `leader`, and `replay`. */
import { openSource, pipeSource, textSource, type TraceSource } from '../check/runs/TraceSources.ts'
import { headerText, lineText } from '../trace/write.ts'
import type { Either } from 'fp-ts/lib/Either.js'
import { bimap, flatMap, isLeft, left, mapLeft, right } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { runOfItf } from '../conform/generate/RunItf.ts'
import { tryTraceOfRun } from '../conform/generate/RunTrace.ts'
import { readSpecRun } from '../trace/tlc.ts'
import type { Lines, TraceProblem } from '../trace/lines.ts'
import type { OptionName, TraceHeader } from '../trace/RaftTrace.ts'
import { noEvent, type NumberedLine, type OpenTrace } from '../trace/read.ts'
import type { FileIo, Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'
import { progress } from './progress.ts'
import type { CommonOptions } from './Subcommand.ts'
import { plural } from '../report/Format.ts'

/** The options shared by the commands that read traces. */
export interface TraceOptions extends CommonOptions {
  readonly itfOptions: readonly OptionName[]
}

export const tracesArgument =
  "trace files, or - for standard input. Each file is a raft-trace, a trace log of etcd-io/raft, or a .json file in the Informal Trace Format (ITF) or from TLC's -dumpTrace json"

export const runsArgument = `${tracesArgument}. A directory stands for its .ndjson files`

/** Replaces each directory with its `.ndjson` files. Returns a problem if a directory has none. */
export const expandDirectories = async (
  io: Io,
  paths: readonly string[],
): Promise<Either<Problem, readonly string[]>> => {
  const files: string[] = []
  for (const path of paths) {
    const listed = path === '-' ? undefined : await io.listDirectory(path)
    if (listed === undefined || isLeft(listed)) {
      files.push(path)
      continue
    }
    const names = listed.right.filter((name) => name.endsWith('.ndjson'))
    if (names.length === 0)
      return left({
        file: path,
        message: 'the directory has no .ndjson files; name the trace files, or another directory',
      })
    for (const name of names) files.push(`${path.replace(/\/+$/, '')}/${name}`)
  }
  return right(files)
}

/**
 * Returns true if `file` ends in `.json` and is therefore read as a behavior of the specification.
 * The name decides because such a file is a single JSON document that cannot be read line by line.
 */
export const isSpecBehavior = (file: string): boolean => file.endsWith('.json')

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
  io: FileIo,
  file: string,
  { batches }: Pick<OpenTrace, 'batches'>,
): AsyncGenerator<Lines<NumberedLine, Problem>, void> {
  const progressLine = progress(io)
  let events = 0
  try {
    for await (const batch of batches) {
      if (isLeft(batch)) {
        yield left({ file, ...batch.left })
        return
      }
      events += batch.right.lines.length
      progressLine.update(() => `${file}: ${plural(events, 'event')}`)
      yield batch
    }
    if (events === 0) yield left({ file, ...noEvent })
  } finally {
    progressLine.clear()
  }
}

/** Converts a behavior of the specification into the raft-trace that the servers would log. */
const traceOfRun = (text: string, options: readonly OptionName[]): Either<TraceProblem, string> =>
  pipe(
    readSpecRun(text),
    mapLeft(({ message }) => message),
    flatMap((trace) => runOfItf(trace, options)),
    flatMap(tryTraceOfRun),
    bimap(
      (message) => ({ message }),
      ({ header, lines }) => [headerText(header), ...lines.map(lineText), ''].join('\n'),
    ),
  )

/**
 * Returns the source for a file on the command line. A `.json` behavior is converted to a raft-trace,
 * and a pipe is buffered. Errors are reported when the source is opened.
 */
export const sourceOf = async (
  io: FileIo,
  file: string,
  itfOptions: readonly OptionName[],
): Promise<TraceSource> => {
  const failing = (problem: Problem): TraceSource => ({
    file,
    open: () => Promise.resolve(left(problem)),
  })
  if (isSpecBehavior(file)) {
    const text = await io.readText(file)
    const trace = isLeft(text) ? text : traceOfRun(text.right, itfOptions)
    return isLeft(trace) ? failing({ file, ...trace.left }) : textSource(file, trace.right)
  }
  if (await io.isFile(file)) return { file, open: () => io.openFile(file) }
  const stream = await io.openFile(file)
  return isLeft(stream) ? failing(stream.left) : pipeSource(file, stream.right)
}

/**
 * Opens a line-based trace or a `.json` behavior of the specification. Returns a `Problem` if the
 * file cannot be read, or if its header or JSON document is invalid.
 *
 * @param itfOptions the Raft options of a `.json` behavior, which that format does not record
 */
export const openTraceFile = async (
  io: FileIo,
  file: string,
  itfOptions: readonly OptionName[],
): Promise<Either<Problem, TraceFile>> => {
  const trace = await openSource(await sourceOf(io, file, itfOptions))
  return isLeft(trace)
    ? trace
    : right({ header: trace.right.header, batches: readLines(io, file, trace.right) })
}
