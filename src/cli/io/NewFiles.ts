import {
  closeSync,
  lstatSync,
  mkdirSync,
  openSync,
  rmdirSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { constFalse } from 'fp-ts/lib/function.js'
import type { Problem } from '../Problem.ts'
import { removeOnExit } from './AtomicFile.ts'
import { problemOfSystemError, systemErrorCode } from './SystemError.ts'

const problemOf = (file: string, error: unknown): Problem =>
  systemErrorCode(error) === 'EEXIST'
    ? {
        file,
        message:
          'already exists, so nothing was written; move the file or choose another directory',
      }
    : problemOfSystemError(file, error)

const IS_LINK = 'is a symbolic link, so nothing was written; remove it or choose another directory'

const directoriesBetween = (outer: string, inner: string): readonly string[] =>
  inner.length <= outer.length ? [inner] : [...directoriesBetween(outer, dirname(inner)), inner]

/** Leaves a directory in place if another process has put something into it. */
const remove = (path: string): void =>
  void E.tryCatch(() => (lstatSync(path).isDirectory() ? rmdirSync : unlinkSync)(path), E.toError)

const isLink = (path: string): boolean =>
  E.toUnion(E.tryCatch(() => lstatSync(path).isSymbolicLink(), constFalse))

/** Returns a directory between `root` and a file that is a symbolic link, if there is one. */
const findLinkedDirectory = (root: string, path: string): string | undefined =>
  directoriesBetween(root, dirname(path)).slice(1).find(isLink)

/** Adds what it creates to `created`. It is synchronous, so that a signal handler finds that list complete. */
const createFile = (path: string, text: string, created: string[]): void => {
  const parent = dirname(path)
  const outermost = mkdirSync(parent, { recursive: true })
  if (outermost !== undefined) created.push(...directoriesBetween(outermost, parent))
  // The `wx` flag makes the existence check and the creation a single atomic operation.
  const fd = openSync(path, 'wx')
  created.push(path)
  try {
    writeFileSync(fd, text)
  } finally {
    closeSync(fd)
  }
}

/**
 * Creates new files and their parent directories. If a file already exists or a write fails,
 * removes everything created so far and returns a `Problem`. An interrupt removes them too.
 *
 * @param base the directory against which relative paths are resolved
 * @param texts the contents of each file, keyed by the path to show in error messages
 * @param root the directory that the user chose. A link below it could lead anywhere, so it is a `Problem`.
 */
export const createFiles = async (
  base: string,
  texts: ReadonlyMap<string, string>,
  root: string,
): Promise<E.Either<Problem, void>> => {
  const created: string[] = []
  const removeAll = (): void => created.toReversed().forEach(remove)
  const stopListening = removeOnExit(removeAll)
  try {
    for (const [file, text] of texts) {
      const link = findLinkedDirectory(resolve(base, root), resolve(base, file))
      if (link !== undefined) {
        removeAll()
        return E.left({ file: relative(base, link), message: IS_LINK })
      }
      try {
        createFile(resolve(base, file), text, created)
      } catch (error) {
        removeAll()
        return E.left(problemOf(file, error))
      }
      await setImmediate()
    }
    return E.right(undefined)
  } finally {
    stopListening()
  }
}
