/** Finds and opens the trace files that are named on the command line. */
import { sep } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import type { TraceSource } from '../check/runs/TraceSources.ts'
import { decompressed } from '../trace/Gzip.ts'
import { gunzip } from './Gzip.ts'
import type { Io } from './io/Io.ts'
import { pipeSource } from './io/Pipe.ts'
import { expandPaths, tracesAt } from './TraceDirectories.ts'

export const runsArgument =
  'trace files, or - for standard input. Each file is a raft-trace or a trace log of etcd-io/raft, and may be compressed as .gz. A directory stands for all .ndjson and .jsonl files under it, except hidden ones and those in node_modules'

/** Returns the trace files that an argument stands for. A file's errors appear when it is opened. */
export const findTraces = (io: Io, path: string): ReturnType<typeof tracesAt> =>
  tracesAt({ ...io, sep }, path)

/** Replaces each directory with the trace files under it, and prints notes on the ignored entries. */
export const expandDirectories = (
  io: Io,
  paths: readonly string[],
): ReturnType<typeof expandPaths> =>
  expandPaths({ ...io, sep }, paths, (note) => {
    io.stderr([note])
  })

/** Returns the source for a regular file, which may be compressed. */
export const fileSource = (io: Io, file: string): TraceSource =>
  decompressed({ file, open: () => io.openFile(file) }, gunzip)

/**
 * Returns the source for a file on the command line. A pipe is buffered. Errors are reported when
 * the source is opened.
 */
export const sourceOf = async (io: Io, file: string): Promise<TraceSource> => {
  if (await io.isFile(file)) return fileSource(io, file)
  const stream = await io.openFile(file)
  if (E.isLeft(stream)) return { file, open: () => Promise.resolve(stream) }
  return decompressed(await pipeSource(file, stream.right), gunzip)
}
