/** The file operations that the journal and the trace share. None follows a link that someone has planted. */
import fs from 'node:fs'
import { constants } from 'node:os'
import { promisify } from 'node:util'
import * as t from 'io-ts'
import { PRIVATE_MODE } from './Permissions.ts'

export const IS_WINDOWS = process.platform === 'win32'

/** Opens a path for syncing. Windows needs write access, which other systems do not grant for a directory. */
const openForSync = (path: string): number => fs.openSync(path, IS_WINDOWS ? 'r+' : 'r')

/** Syncs a file or a directory. The latter makes the creation or renaming of its files durable. */
export const syncPath = (path: string): void => {
  const fd = openForSync(path)
  try {
    fs.fsyncSync(fd)
  } finally {
    fs.closeSync(fd)
  }
}

/** Like `syncPath`, but without blocking the event loop. */
export const syncPathInBackground = async (path: string): Promise<void> => {
  const fd = openForSync(path)
  await promisify(fs.fsync)(fd).finally(() => fs.closeSync(fd))
}

/** Throws if a file that is written in place is a symbolic link, through which the writes could go anywhere. */
export const rejectLink = (path: string): void => {
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink())
    throw new Error(
      `${path} is a symbolic link. Replace it with its target, or link the whole directory instead.`,
    )
}

/**
 * Opens a file, but throws ELOOP if it is a symbolic link, which someone may have planted after
 * `rejectLink` checked the path. Windows lacks O_NOFOLLOW, and has only that earlier check.
 * A file that this function creates is private.
 */
export const openUnlessLink = (path: string, flags: number): number =>
  fs.openSync(path, flags | fs.constants.O_NOFOLLOW, PRIVATE_MODE)

/** Opens a file whose parts are read on demand, but throws ELOOP if it is a symbolic link. */
export const openBytes = (path: string) => {
  const { size: length } = fs.statSync(path)
  const fd = openUnlessLink(path, fs.constants.O_RDONLY)
  const subarray = (start: number, end: number): Uint8Array => {
    const bytes = Buffer.allocUnsafe(Math.min(end, length) - start)
    // A short read must not pass for a torn write.
    if (fs.readSync(fd, bytes, 0, bytes.length, start) < bytes.length)
      throw new Error(`${path} could not be read at byte ${start}. Check the disk.`)
    return bytes
  }
  return { length, subarray, [Symbol.dispose]: () => fs.closeSync(fd) }
}

/**
 * Truncates a file to `length` bytes, but throws ELOOP if it is a symbolic link. It opens the file again,
 * because Windows cannot truncate through a descriptor that is open for appending.
 */
export const truncateUnlessLink = (path: string, length: number): void => {
  const fd = openUnlessLink(path, fs.constants.O_RDWR)
  try {
    fs.ftruncateSync(fd, length)
  } finally {
    fs.closeSync(fd)
  }
}

/** Node has no name for EDQUOT, and gives it the code "Unknown system error -122" on Linux. */
const quotaErrorCodec = t.type({ errno: t.literal(-constants.errno.EDQUOT) })
const spaceErrorCodec = t.type({ code: t.keyof({ ENOSPC: null, EDQUOT: null }) })

/** Returns true for an error of `appendText` that freeing space would cure. */
export const isOutOfSpace = (error: unknown): boolean => spaceErrorCodec.is(error)

/** Appends to an open file. An exceeded disk quota throws an error with the code EDQUOT. */
export const appendText = (fd: number, text: string): void => {
  try {
    fs.appendFileSync(fd, text)
  } catch (cause) {
    if (!quotaErrorCodec.is(cause)) throw cause
    const error = new Error('EDQUOT: disk quota exceeded, write', { cause })
    throw Object.assign(error, { code: 'EDQUOT' })
  }
}
