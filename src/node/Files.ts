/** The file operations that the journal and the trace share. None follows a link that someone has planted. */
import fs from 'node:fs'
import { PRIVATE_MODE } from './Permissions.ts'

export const IS_WINDOWS = process.platform === 'win32'

/** Opens a path for syncing. Windows needs write access, which other systems do not grant for a directory. */
export const openForSync = (path: string): number => fs.openSync(path, IS_WINDOWS ? 'r+' : 'r')

/** Syncs a file or a directory. The latter makes the creation or renaming of its files durable. */
export const syncPath = (path: string): void => {
  const fd = openForSync(path)
  try {
    fs.fsyncSync(fd)
  } finally {
    fs.closeSync(fd)
  }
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
