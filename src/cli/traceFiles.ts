/** Finds and opens the trace files that are named on the command line. */
import * as E from 'fp-ts/lib/Either.js'
import { pipeSource, type TraceSource } from '../check/runs/TraceSources.ts'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'

export const runsArgument =
  'trace files, or - for standard input. Each file is a raft-trace or a trace log of etcd-io/raft. A directory stands for its .ndjson files'

/**
 * Replaces each directory with its `.ndjson` files, and removes repeated paths. Returns a problem if
 * a directory has no such file.
 */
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
  return E.right([...new Set(files)])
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
