import { mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import type { Problem } from '../Problem.ts'
import { problemOfSystemError, systemErrorCode } from './SystemError.ts'

const problemOf = (file: string, error: unknown): Problem =>
  systemErrorCode(error) === 'EEXIST'
    ? {
        file,
        message:
          'already exists, so nothing was written; move the file or choose another directory',
      }
    : problemOfSystemError(file, error)

/**
 * Creates new files and their parent directories. If a file already exists or a write fails,
 * removes everything created so far and returns a `Problem`.
 *
 * @param base the directory against which relative paths are resolved
 * @param texts the contents of each file, keyed by the path to show in error messages
 */
export const createFiles = async (
  base: string,
  texts: ReadonlyMap<string, string>,
): Promise<E.Either<Problem, void>> => {
  const created: string[] = []
  for (const [file, text] of texts) {
    const path = resolve(base, file)
    try {
      const directory = await mkdir(dirname(path), { recursive: true })
      if (directory !== undefined) created.push(directory)
      // The `wx` flag makes the existence check and the creation a single atomic operation.
      await writeFile(path, text, { flag: 'wx' })
      created.push(path)
    } catch (error) {
      for (const createdPath of created.toReversed())
        await rm(createdPath, { recursive: true, force: true })
      return E.left(problemOf(file, error))
    }
  }
  return E.right(undefined)
}
