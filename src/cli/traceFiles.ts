/** What the commands that read traces have in common: `check` and `replay`. */
import type { Either } from 'fp-ts/lib/Either.js'
import { bimap, flatMap, isLeft, left, mapLeft, right } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { runOfItf } from '../conform/generate/RunItf.ts'
import { showRun } from '../conform/generate/RunTrace.ts'
import { readSpecRun } from '../trace/tlc.ts'
import type { Lines, TraceProblem } from '../trace/lines.ts'
import type { OptionName, TraceHeader } from '../trace/RaftTrace.ts'
import { noEvent, openTrace, type NumberedLine, type OpenTrace } from '../trace/read.ts'
import type { FileIo } from './io/Io.ts'
import type { Problem } from './Problem.ts'
import { progress } from './progress.ts'
import type { CommonOptions } from './Subcommand.ts'
import { count } from '../report/Figures.ts'

/** What `check` and `replay` are told of the traces. */
export interface TraceOptions extends CommonOptions {
  readonly itfOptions: readonly OptionName[]
}

export const tracesArgument =
  'files, or - for standard input: a raft-trace, or the trace log of etcd ("tag":"trace" in its first line), or, if its name ends in .json, a run of the specification, in the Informal Trace Format or as TLC writes it with -dumpTrace json'

/** By its name, since the whole of such a file is one document. */
export const isRunOfSpec = (file: string): boolean => file.endsWith('.json')

/** A trace of which every problem names the file. */
export interface TraceFile {
  readonly header: TraceHeader
  /** To be read once, with `for await`. */
  readonly batches: AsyncIterable<Lines<NumberedLine, Problem>>
}

/** The lines of a trace; on a terminal it shows how many were read. */
async function* readLines(
  io: FileIo,
  file: string,
  { batches }: Pick<OpenTrace, 'batches'>,
): AsyncGenerator<Lines<NumberedLine, Problem>, void> {
  const shown = progress(io)
  let events = 0
  try {
    for await (const batch of batches) {
      if (isLeft(batch)) {
        yield left({ file, ...batch.left })
        return
      }
      events += batch.right.lines.length
      shown.update(() => `${file}: ${count(events)} events`)
      yield batch
    }
    if (events === 0) yield left({ file, ...noEvent })
  } finally {
    shown.clear()
  }
}

/** A run of the specification, as the raft-trace that the servers would have logged. */
const traceOfRun = (
  text: string,
  options: readonly OptionName[],
): Either<TraceProblem, Omit<OpenTrace, 'close'>> =>
  pipe(
    readSpecRun(text),
    mapLeft(({ message }) => message),
    flatMap((trace) => runOfItf(trace, options)),
    flatMap(showRun),
    bimap(
      (message) => ({ message }),
      ({ header, lines }) => ({
        header,
        batches: [right({ lines: lines.map((line, k) => ({ line, number: k + 2 })) })],
      }),
    ),
  )

/**
 * Opens one trace: lines, or a run of the specification in one document of JSON.
 *
 * @param itfOptions the options under which the specification ran, which that format does not tell
 */
export const openTraceFile = async (
  io: FileIo,
  file: string,
  itfOptions: readonly OptionName[],
): Promise<Either<Problem, TraceFile>> => {
  const text = isRunOfSpec(file) ? await io.readText(file) : await io.openFile(file)
  if (isLeft(text)) return text
  const trace =
    typeof text.right === 'string'
      ? traceOfRun(text.right, itfOptions)
      : await openTrace(text.right)
  return isLeft(trace)
    ? left({ file, ...trace.left })
    : right({ header: trace.right.header, batches: readLines(io, file, trace.right) })
}
