/**
 * Relates an open journal to its path, which an operator can repoint, unmount or delete while the server
 * runs. Appends go to the open file, but a restart reads the file at the path.
 */
import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import * as O from 'fp-ts/lib/Option.js'

/** Identifies a file for as long as it is open. An inode number can exceed 2^53, as on overlayfs and Windows. */
export type Inode = Readonly<Record<'dev' | 'ino', bigint>>

/** An open journal, with the path and the lock file that it was opened with. */
export interface JournalFile {
  readonly path: string
  readonly fd: number
  readonly inode: Inode
  readonly lockFd: number
}

export const inodeOf = (fd: number): Inode => fs.fstatSync(fd, { bigint: true })

const statAt = (path: string): Inode | undefined =>
  O.toUndefined(O.tryCatch(() => fs.statSync(path, { bigint: true })))

const isSameFile = (open: Inode, found: Inode | undefined): boolean =>
  open.dev === found?.dev && open.ino === found.ino

/**
 * Throws if a restart would lack the records in the open file, because the file has been deleted or its path
 * leads to another one. A path that leads nowhere is no reason to stop: the records are intact, and a restart
 * is refused until the operator restores the path.
 */
export const checkPath = ({ path, fd, inode }: JournalFile): void => {
  const found = statAt(path)
  if (isSameFile(inode, found)) return
  if (fs.fstatSync(fd).nlink === 0)
    throw new Error(
      `${path} was deleted or replaced while the server was running, so its data is lost. ` +
        'Remove the server from the cluster, and add one with a new id.',
    )
  if (found !== undefined)
    throw new Error(
      `${path} is no longer the file that this server opened, so a restart would lose its writes. ` +
        'A link or a mount in that path has changed. Restore it before you start the server again.',
    )
}

/**
 * Returns a path that leads to the open file, if there is one. On Linux, it follows a directory that has been
 * renamed, or whose link has been removed, so that checkpoints can continue there.
 */
export const locate = ({ path, inode, lockFd }: JournalFile): string | undefined => {
  if (isSameFile(inode, statAt(path))) return path
  const lockPath = O.tryCatch(() => fs.readlinkSync(`/proc/self/fd/${lockFd}`))
  const moved = O.isSome(lockPath) ? join(dirname(lockPath.value), basename(path)) : path
  return isSameFile(inode, statAt(moved)) ? moved : undefined
}

/**
 * Like `locate`, but throws if no path leads to the file. After a volume is unmounted, a checkpoint would
 * otherwise create a journal under the mount point, and the volume would miss all later writes.
 */
export const requireLocation = (journal: JournalFile): string => {
  const location = locate(journal)
  if (location !== undefined) return location
  throw new Error(
    `${journal.path} no longer leads to this server's journal. Restore the link or the mount in that path.`,
  )
}
