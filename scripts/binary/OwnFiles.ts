/**
 * Replaces `node:fs/promises` in the executable. The program treats the executable's path as its
 * package directory. Paths under that directory are read from the embedded files, and all other
 * paths from disk.
 */
import { promises as disk, type PathLike } from 'node:fs'
import { relative, sep } from 'node:path'
import { getAsset, getAssetKeys } from 'node:sea'
import { fileURLToPath } from 'node:url'

export const {
  appendFile,
  lstat,
  mkdir,
  mkdtemp,
  open,
  realpath,
  rename,
  rm,
  truncate,
  writeFile,
} = disk

/** The paths of the embedded files, relative to the package root. */
const names = getAssetKeys().toSorted()

/** Returns a path relative to the executable, or null if the path is not under the executable. */
const embeddedName = (path: PathLike): string | null => {
  const text = path instanceof URL ? fileURLToPath(path) : path.toString()
  const isEmbedded = text.startsWith(process.execPath + sep)
  return isEmbedded ? relative(process.execPath, text).replaceAll(sep, '/') : null
}

const notFound = (path: PathLike): Error =>
  Object.assign(new Error(`${path.toString()} is not embedded in the executable`), {
    code: 'ENOENT',
  })

export const readFile = async (
  path: PathLike,
  encoding?: BufferEncoding,
): Promise<Buffer | string> => {
  const name = embeddedName(path)
  if (name === null) return disk.readFile(path, encoding ?? null)
  if (!names.includes(name)) throw notFound(path)
  const bytes = Buffer.from(getAsset(name))
  return encoding === undefined ? bytes : bytes.toString(encoding)
}

export const readdir = async (path: PathLike): Promise<readonly string[]> => {
  const directory = embeddedName(path)
  if (directory === null) return disk.readdir(path)
  const inside = names.filter((name) => name.startsWith(`${directory}/`))
  return [...new Set(inside.map((name) => name.slice(directory.length + 1).replace(/\/.*/, '')))]
}

export const stat = async (path: PathLike): Promise<{ readonly isFile: () => boolean }> => {
  const name = embeddedName(path)
  return name === null ? disk.stat(path) : { isFile: () => names.includes(name) }
}
