/** Keeps the files that hold the application's data private, unless an operator has chosen otherwise. */
import fs from 'node:fs'
import * as O from 'fp-ts/lib/Option.js'

/** The mode of a new file, which only its owner can read. */
export const PRIVATE_MODE = 0o600
const OWNER_BITS = 0o700

/** Returns a mode that grants the group and the other users only what both of them had. */
const withoutGroupRights = (mode: number): number => {
  const shared = mode & (mode >> 3) & 0o7
  return (mode & OWNER_BITS) | (shared << 3) | shared
}

/**
 * Gives a new file the owner, group and mode of the file at `path`, as far as the process and the file
 * system allow. If the group cannot be kept, its rights are dropped, because they would go to other users.
 */
export const copyPermissions = (path: string, fd: number): void => {
  const attempt = (change: () => void): void => void O.tryCatch(change)
  const old = O.toUndefined(O.tryCatch(() => fs.statSync(path)))
  if (old === undefined) return
  const mode = old.mode & 0o777
  // Skip a chown that would change nothing. Under systemd's SystemCallFilter=~@privileged, the call
  // kills the process instead of failing.
  attempt(() => fs.fstatSync(fd).gid === old.gid || fs.fchownSync(fd, -1, old.gid))
  attempt(() =>
    fs.fchmodSync(fd, fs.fstatSync(fd).gid === old.gid ? mode : withoutGroupRights(mode)),
  )
  // Otherwise, a repair by root would leave a journal that the server cannot open.
  attempt(() => fs.fstatSync(fd).uid === old.uid || fs.fchownSync(fd, old.uid, -1))
}
