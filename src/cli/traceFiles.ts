/** Opens trace files for `check`, `progress`, and `replay`. */
import type { OptionName } from '../raft/Server.ts'
import { openSource, pipeSource, textSource, type TraceSource } from '../check/runs/TraceSources.ts'
import { headerText, lineText } from '../trace/write.ts'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { runOfItf } from '../conform/generate/RunItf.ts'
import { tryTraceOfRun } from '../conform/generate/RunTrace.ts'
import { readSpecRun } from '../trace/tlc.ts'
import type { Lines, TraceProblem } from '../trace/lines.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'
import { noEvent, type NumberedLine, type OpenTrace } from '../trace/read.ts'
import type { FileIo, Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'
import { statusLine } from './statusLine.ts'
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

/** Converts a behavior of the specification into the raft-trace that the servers would log. */
const traceOfRun = (text: string, options: readonly OptionName[]): E.Either<TraceProblem, string> =>
  pipe(
    readSpecRun(text),
    E.mapLeft(({ message }) => message),
    E.flatMap((trace) => runOfItf(trace, options)),
    E.flatMap(tryTraceOfRun),
    E.bimap(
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
    open: () => Promise.resolve(E.left(problem)),
  })
  if (isSpecBehavior(file))
    return pipe(
      await io.readText(file),
      E.flatMap((text) => traceOfRun(text, itfOptions)),
      E.match(
        (problem) => failing({ file, ...problem }),
        (trace) => textSource(file, trace),
      ),
    )
  if (await io.isFile(file)) return { file, open: () => io.openFile(file) }
  const stream = await io.openFile(file)
  return E.isLeft(stream) ? failing(stream.left) : pipeSource(file, stream.right)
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
): Promise<E.Either<Problem, TraceFile>> =>
  pipe(
    await openSource(await sourceOf(io, file, itfOptions)),
    E.map((trace) => ({ header: trace.header, batches: readLines(io, file, trace) })),
  )
