/** Finds and opens the trace files that are named on the command line. */
import { sep } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { pipeSource, type TraceSource } from '../check/runs/TraceSources.ts'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'

export const runsArgument =
  'trace files, or - for standard input. Each file is a raft-trace or a trace log of etcd-io/raft. A directory stands for all .ndjson files in it and in its subdirectories'

const NOT_A_FILE =
  'expected a regular file; remove it, or name it instead of its directory if it is a pipe'

const isIgnored = (name: string): boolean => name.startsWith('.') || name === 'node_modules'

/** Orders `run2` before `run10`. */
const byNumber = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })

const contains = (directory: string, path: string): boolean =>
  (path + sep).startsWith(directory.endsWith(sep) ? directory : directory + sep)

/**
 * Returns the `.ndjson` files under a directory, or a problem if a subdirectory cannot be read.
 * Symbolic links are followed last, so that a run does not take the name of a link such as `latest`.
 */
const tracesUnder = async (io: Io, root: string): Promise<E.Either<Problem, readonly string[]>> => {
  const files: string[] = []
  const visited = new Set<string>()
  const stack = [root]
  const links: string[] = []
  for (let directory; (directory = stack.pop() ?? links.shift()) !== undefined;) {
    const real = await io.realPath(directory)
    if (visited.has(real)) continue
    visited.add(real)
    const listed = await io.listDirectory(directory)
    if (E.isLeft(listed)) return listed
    const subdirectories: string[] = []
    for (const name of listed.right.filter((each) => !isIgnored(each))) {
      const path = `${directory.replace(/\/+$/, '')}/${name}`
      if (await io.isDirectory(path)) {
        const target = await io.realPath(path)
        if (target === real + sep + name) subdirectories.push(path)
        // A link to an ancestor would add everything that surrounds the suite.
        else if (!contains(target, real)) links.push(path)
      } else if (name.endsWith('.ndjson')) {
        // Opening a named pipe would block until it has a writer.
        if (!(await io.isFile(path))) return E.left({ file: path, message: NOT_A_FILE })
        files.push(path)
      }
    }
    for (const path of subdirectories.toSorted(byNumber).reverse()) stack.push(path)
  }
  return E.right(files)
}

const NO_TRACES =
  'the directory has no .ndjson files; name the trace files, or the directories that contain them'

/**
 * Replaces each directory with the `.ndjson` files under it, and removes repeated paths. Returns a
 * problem if a directory has no such file.
 */
export const expandDirectories = async (
  io: Io,
  paths: readonly string[],
): Promise<E.Either<Problem, readonly string[]>> => {
  const files: string[] = []
  for (const path of paths) {
    const isDirectory = path !== '-' && (await io.isDirectory(path))
    const found = isDirectory ? await tracesUnder(io, path) : E.right([path])
    if (E.isLeft(found)) return found
    if (found.right.length === 0) return E.left({ file: path, message: NO_TRACES })
    for (const file of found.right) files.push(file)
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
