/** Finds the trace files in directories, whether they are on disk or were dropped on the site. */
import * as E from 'fp-ts/lib/Either.js'
import { plural } from '../report/Format.ts'
import type { Problem } from './Problem.ts'

/** The operations of `Io` that have the same names, and the separator in the results of `realPath`. */
export interface DirectoryTree {
  readonly sep: string
  readonly isFile: (path: string) => Promise<boolean>
  readonly isDirectory: (path: string) => Promise<E.Either<Problem, boolean>>
  readonly realPath: (path: string) => Promise<string>
  readonly listDirectory: (path: string) => Promise<E.Either<Problem, readonly string[]>>
}

const NOT_A_FILE =
  'expected a regular file; remove it, or name it instead of its directory if it is a pipe'

const isTraceName = (name: string): boolean => /\.(ndjson|jsonl)(\.gz)?$/.test(name)

/** Returns true for a file such as the one that `gzip --keep` leaves next to a trace. */
const isCompressedCopy = (name: string, names: ReadonlySet<string>): boolean =>
  isTraceName(name) && name.endsWith('.gz') && names.has(name.slice(0, -'.gz'.length))

/** Returns true for an entry that is ignored unless the user names it. */
export const isExcluded = (name: string): boolean => name.startsWith('.') || name === 'node_modules'

/** Orders `run2` before `run10`. */
const byNumber = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })

const contains = ({ sep }: DirectoryTree, directory: string, path: string): boolean =>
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
const tracesUnder = async (
  tree: DirectoryTree,
  root: string,
): Promise<E.Either<Problem, FoundTraces>> => {
  const files: string[] = []
  const notes: string[] = []
  let otherFiles = 0
  const visited = new Set<string>()
  const stack = [root]
  const links: string[] = []
  for (let directory; (directory = stack.pop() ?? links.shift()) !== undefined;) {
    const real = await tree.realPath(directory)
    if (visited.has(real)) continue
    visited.add(real)
    const listed = await tree.listDirectory(directory)
    if (E.isLeft(listed)) return listed
    const subdirectories: string[] = []
    const names = new Set(listed.right)
    for (const name of listed.right) {
      const path = `${directory.replace(/\/+$/, '')}/${name}`
      const isDirectory = await tree.isDirectory(path)
      if (isExcluded(name)) {
        if (isTraceName(name) || E.isLeft(isDirectory) || isDirectory.right)
          notes.push(`${path}: ignored because of its name; to check it, pass it as an argument`)
        continue
      }
      if (E.isLeft(isDirectory)) return isDirectory
      if (isDirectory.right) {
        const target = await tree.realPath(path)
        if (target === real + tree.sep + name) subdirectories.push(path)
        // A link to an ancestor would add everything that surrounds the suite.
        else if (!contains(tree, target, real)) links.push(path)
        else notes.push(`${path}: ignored because it links to a directory that contains it`)
      } else if (isCompressedCopy(name, names))
        notes.push(`${path}: ignored because its uncompressed file exists`)
      else if (isTraceName(name)) {
        // Opening a named pipe would block until it has a writer.
        if (!(await tree.isFile(path))) return E.left({ file: path, message: NOT_A_FILE })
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

/** Returns the trace files under a path if it is a directory, and otherwise the path itself. */
export const tracesAt = async (
  tree: DirectoryTree,
  path: string,
): Promise<E.Either<Problem, FoundTraces>> =>
  path !== '-' && E.getOrElse(() => false)(await tree.isDirectory(path))
    ? tracesUnder(tree, path)
    : E.right({ files: [path], notes: [] })

const NO_TRACES =
  'the directory has no .ndjson or .jsonl files; name the trace files, or the directories that contain them'

/**
 * Replaces each directory with the trace files under it, removes repeated paths, and reports
 * the ignored entries. Returns a problem if a directory has no trace file or cannot be read.
 */
export const expandPaths = async (
  tree: DirectoryTree,
  paths: readonly string[],
  onNote: (note: string) => void,
): Promise<E.Either<Problem, readonly string[]>> => {
  const files: string[] = []
  for (const path of paths) {
    const found = await tracesAt(tree, path)
    if (E.isLeft(found)) return found
    for (const note of found.right.notes) onNote(note)
    if (found.right.files.length === 0) return E.left({ file: path, message: NO_TRACES })
    for (const file of found.right.files) files.push(file)
  }
  return E.right([...new Set(files)])
}
