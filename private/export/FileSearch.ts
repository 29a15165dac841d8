/** Applies a search for leaks to the names and contents of files. */
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { join, relative } from 'node:path'
import { gunzipSync } from 'node:zlib'

/** A passage that must not be published, with its offset in the searched text. */
export interface Leak {
  readonly offset: number
  readonly detail: string
}

export type LeakFinder = (text: string) => readonly Leak[]

const MAX_UNPACKED_BYTES = 2 ** 28

/** The size above which a binary file is taken for an executable. */
const EXECUTABLE_BYTES = 2 ** 24

/** The first bytes of gzip, zip, xz, Zstandard, LZ4, 7z, bzip2 and tar files, in hexadecimal. */
const ARCHIVE =
  /^(1f8b|504b0304|fd377a58|28b52ffd|04224d18|377abcaf|425a68..3141|.{514}7573746172(00|2020))/

/** Returns the text of a file, which may be gzipped. Throws for any other kind of archive. */
const textOf = (path: string): string => {
  if (lstatSync(path).isSymbolicLink()) return readlinkSync(path)
  const stored = readFileSync(path)
  const isGzip = stored.toString('hex', 0, 2) === '1f8b'
  const bytes = isGzip ? gunzipSync(stored, { maxOutputLength: MAX_UNPACKED_BYTES }) : stored
  if (ARCHIVE.test(bytes.toString('hex', 0, 264)) || path.endsWith('.br'))
    throw new Error('unsupported archive')
  const text = bytes.toString('latin1')
  // UTF-16, which starts with a byte order mark, pads each ASCII character with a null byte.
  if (/^(\xff\xfe|\xfe\xff)/.test(text)) return text.replaceAll('\0', '')
  // A gzip header can hold the file's original name.
  if (isGzip) return `${text}\n${stored.toString('latin1', 10, stored.indexOf(0, 10))}`
  // The short pieces between an executable's null bytes are machine code.
  if (bytes.length > EXECUTABLE_BYTES && text.includes('\0'))
    return (text.match(/(?<![^\0])[^\0]{64}[^\0]*/g) ?? []).join('\n')
  return text
}

const searchContents = (find: LeakFinder, root: string, file: string): readonly string[] => {
  try {
    const text = textOf(join(root, file))
    return find(text).map(
      ({ offset, detail }) => `${file}:${text.slice(0, offset).split('\n').length}: ${detail}`,
    )
  } catch (error) {
    return [`${file}:1: cannot be searched (${String(error)}); expected a plain or gzipped file`]
  }
}

const filesIn = (root: string): readonly string[] =>
  readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)))

/**
 * Returns a message with the file and line of each leak. A file that cannot be searched counts as
 * a leak. The paths in `files` and in the messages are relative to `root`.
 */
export const searchFiles = (
  find: LeakFinder,
  root: string,
  files = filesIn(root),
): readonly string[] =>
  files.flatMap((file) => [
    ...find(file).map(({ detail }) => `${file}: in the file name: ${detail}`),
    ...new Set(searchContents(find, root, file)),
  ])
