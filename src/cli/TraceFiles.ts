/** Finds and opens the trace files that are named on the command line. */
import { sep } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { pipeSource, type TraceSource } from '../check/runs/TraceSources.ts'
import { plural } from '../report/Format.ts'
import { decompressed } from '../trace/Gzip.ts'
import { gunzip, isGzipName } from './Gzip.ts'
import type { Io } from './io/Io.ts'
import type { Problem } from './Problem.ts'

export const runsArgument =
  'trace files, or - for standard input. Each file is a raft-trace or a trace log of etcd-io/raft, and may be compressed as .gz. A directory stands for all .ndjson and .jsonl files under it, except hidden ones and those in node_modules'

const NOT_A_FILE =
  'expected a regular file; remove it, or name it instead of its directory if it is a pipe'

const isTraceName = (name: string): boolean => /\.(ndjson|jsonl)(\.gz)?$/.test(name)

/** Returns true for a file such as the one that `gzip --keep` leaves next to a trace. */
const isCompressedCopy = (name: string, names: ReadonlySet<string>): boolean =>
  isTraceName(name) && isGzipName(name) && names.has(name.slice(0, -'.gz'.length))

const isExcluded = (name: string): boolean => name.startsWith('.') || name === 'node_modules'

/** Orders `run2` before `run10`. */
const byNumber = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })

const contains = (directory: string, path: string): boolean =>
  (path + sep).startsWith(directory.endsWith(sep) ? directory : directory + sep)

interface FoundTraces {
  readonly files: readonly string[]
  /** Messages about the entries that were ignored. */
  readonly notes: readonly string[]
}

/**
 * Returns the trace files under a directory, or a problem if an entry cannot be examined.
 * Symbolic links are followed last, so that a run does not take the name of a link such as `latest`.
 */
const tracesUnder = async (io: Io, root: string): Promise<E.Either<Problem, FoundTraces>> => {
  const files: string[] = []
  const notes: string[] = []
  let otherFiles = 0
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
    const names = new Set(listed.right)
    for (const name of listed.right) {
      const path = `${directory.replace(/\/+$/, '')}/${name}`
      const isDirectory = await io.isDirectory(path)
      if (isExcluded(name)) {
        if (isTraceName(name) || E.isLeft(isDirectory) || isDirectory.right)
          notes.push(`${path}: ignored because of its name; to check it, pass it as an argument`)
        continue
      }
      if (E.isLeft(isDirectory)) return isDirectory
      if (isDirectory.right) {
        const target = await io.realPath(path)
        if (target === real + sep + name) subdirectories.push(path)
        // A link to an ancestor would add everything that surrounds the suite.
        else if (!contains(target, real)) links.push(path)
        else notes.push(`${path}: ignored because it links to a directory that contains it`)
      } else if (isCompressedCopy(name, names))
        notes.push(`${path}: ignored because its uncompressed file exists`)
      else if (isTraceName(name)) {
        // Opening a named pipe would block until it has a writer.
        if (!(await io.isFile(path))) return E.left({ file: path, message: NOT_A_FILE })
        files.push(path)
      } else otherFiles++
    }
    for (const path of subdirectories.toSorted(byNumber).reverse()) stack.push(path)
  }
  if (otherFiles > 0)
    notes.push(
      `${root}: ignored ${plural(otherFiles, 'file')} without the extension .ndjson or .jsonl`,
    )
  return E.right({ files, notes })
}

/** Returns the trace files that an argument stands for. A file's errors appear when it is opened. */
export const findTraces = async (io: Io, path: string): Promise<E.Either<Problem, FoundTraces>> =>
  path !== '-' && E.getOrElse(() => false)(await io.isDirectory(path))
    ? tracesUnder(io, path)
    : E.right({ files: [path], notes: [] })

const NO_TRACES =
  'the directory has no .ndjson or .jsonl files; name the trace files, or the directories that contain them'

/**
 * Replaces each directory with the trace files under it, removes repeated paths, and prints notes on
 * the ignored entries. Returns a problem if a directory has no trace file or cannot be read.
 */
export const expandDirectories = async (
  io: Io,
  paths: readonly string[],
): Promise<E.Either<Problem, readonly string[]>> => {
  const files: string[] = []
  for (const path of paths) {
    const found = await findTraces(io, path)
    if (E.isLeft(found)) return found
    for (const note of found.right.notes) io.stderr([note])
    if (found.right.files.length === 0) return E.left({ file: path, message: NO_TRACES })
    for (const file of found.right.files) files.push(file)
  }
  return E.right([...new Set(files)])
}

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
  const source = await pipeSource(file, stream.right)
  // A pipe that is too long to buffer cannot be validated before it is read.
  return source.peek === undefined ? decompressed(source, gunzip) : source
}
