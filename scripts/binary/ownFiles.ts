/**
 * Stands for `node:fs/promises` in the executable, which the program takes for the folder of its package: what
 * lies below the path of the executable is read from it, everything else from the disk.
 */
import { promises as disk, type PathLike } from 'node:fs'
import { relative, sep } from 'node:path'
import { getAsset } from 'node:sea'
import { fileURLToPath } from 'node:url'

export const { appendFile, lstat, mkdir, mkdtemp, open, realpath, rename, rm, writeFile } = disk

/** The paths of the files in the executable, from the top of the package. */
const names = JSON.parse(getAsset('files.json', 'utf8')) as readonly string[]

/** null: not below the executable. */
const ownName = (path: PathLike): string | null => {
  const text = path instanceof URL ? fileURLToPath(path) : path.toString()
  const isOwn = text.startsWith(process.execPath + sep)
  return isOwn ? relative(process.execPath, text).replaceAll(sep, '/') : null
}

const absent = (path: PathLike): Error =>
  Object.assign(new Error(`${path.toString()} is not in the executable`), { code: 'ENOENT' })

export const readFile = async (
  path: PathLike,
  encoding?: BufferEncoding,
): Promise<Buffer | string> => {
  const name = ownName(path)
  if (name === null) return disk.readFile(path, encoding)
  if (!names.includes(name)) throw absent(path)
  const bytes = Buffer.from(getAsset(name))
  return encoding === undefined ? bytes : bytes.toString(encoding)
}

export const readdir = async (path: PathLike): Promise<readonly string[]> => {
  const folder = ownName(path)
  if (folder === null) return disk.readdir(path)
  const inside = names.filter((name) => name.startsWith(`${folder}/`))
  return [...new Set(inside.map((name) => name.slice(folder.length + 1).replace(/\/.*/, '')))]
}

export const stat = async (path: PathLike): Promise<{ readonly isFile: () => boolean }> => {
  const name = ownName(path)
  return name === null ? disk.stat(path) : { isFile: () => names.includes(name) }
}
