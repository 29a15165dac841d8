/** Reads the files that `fuzz` needs: the test vectors, and the traces to replay. */
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import type { SavedRun } from '../../adapter/Fuzz.ts'
import { type AdapterVector, vectorCodec } from '../../adapter/Vectors.ts'
import { count } from '../../report/Format.ts'
import { parseJson } from '../../trace/Json.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { openTraceFile } from '../traceFiles.ts'

/** The maximum number of events in a replayed trace, which must fit in memory. */
const MAX_EVENTS = 100_000

/** Calls `read` for each file in turn, and returns the first problem or all results. */
const readEach = async <A>(
  files: readonly string[],
  read: (file: string) => Promise<E.Either<Problem, A>>,
): Promise<E.Either<Problem, readonly A[]>> => {
  const all: A[] = []
  for (const file of files) {
    const one = await read(file)
    if (E.isLeft(one)) return one
    all.push(one.right)
  }
  return E.right(all)
}

const readVectorFile = async (io: Io, file: string) =>
  E.flatMap(await io.readText(file), (text): E.Either<Problem, readonly AdapterVector[]> => {
    const value: unknown = E.toUnion(parseJson(text))
    return t.array(vectorCodec).is(value)
      ? E.right(value)
      : E.left({ file, message: 'expected a list of test vectors; reinstall raft-conformance' })
  })

/** Returns the package's test vectors. */
export const readVectors = async (io: Io): Promise<E.Either<Problem, readonly AdapterVector[]>> => {
  const directory = join(io.packageRoot, 'traces', 'vectors', 'v1')
  const names = await io.listDirectory(directory)
  if (E.isLeft(names)) return names
  const lists = await readEach(names.right, (name) => readVectorFile(io, join(directory, name)))
  return E.map((all: readonly (readonly AdapterVector[])[]) => all.flat())(lists)
}

const readSavedRun = async (io: Io, file: string): Promise<E.Either<Problem, SavedRun>> => {
  const opened = await openTraceFile(io, file, [])
  if (E.isLeft(opened)) return opened
  const { header, batches } = opened.right
  const lines: TraceLine[] = []
  for await (const batch of batches) {
    if (E.isLeft(batch)) return batch
    for (const { line, number } of batch.right.lines)
      if (lines.push(line) > MAX_EVENTS)
        return E.left({
          file,
          line: number,
          message: `the trace has more than ${count(MAX_EVENTS)} events, the limit for fuzz; shorten the trace`,
        })
  }
  return header.initial === undefined
    ? E.right({ file, header, lines })
    : E.left({
        file,
        line: 1,
        message:
          'the header sets "initial", but an adapter always starts in the initial state; use a trace without "initial"',
      })
}

/** Returns the traces in the given files. */
export const readSavedRuns = (io: Io, files: readonly string[]) =>
  readEach(files, (file) => readSavedRun(io, file))
