/**
 * A disk that keeps only what was synced. Within a server `node:fs` is wrapped, and notes beside the
 * server's folder how much of each file is synced, and which file the journal's name stood for when
 * the folder was. When the server is dead, `cutPower` drops all the rest.
 */
import fs from 'node:fs'
import { dirname, join } from 'node:path'

export type DiskFault =
  /** The next write gets half way, and fails with ENOSPC. */
  | 'full'
  /** The next write gets half way, and the process is killed. */
  | 'tear'
  /** No sync that the server does not wait for ends any more. */
  | 'stall'

/** A sync takes up to so much longer, so that crashes meet writes under way. */
const SLOWNESS_MS = 20

const notesOf = (folder: string) => ({
  journal: join(folder, 'journal'),
  /** A hard link to the file whose name is synced. */
  named: join(`${folder}.synced`, 'journal'),
  /** A file as long as what is synced: its length changes at once or not at all. */
  mark: (inode: number) => join(`${folder}.synced`, String(inode)),
})

/** Wraps `node:fs` for the files of a folder. @returns how to bring about a fault */
export const wrapDisk = (folder: string): ((fault: DiskFault) => void) => {
  const { journal, named, mark } = notesOf(folder)
  const real = { ...fs }
  const paths = new Map<unknown, string>()
  let fault: DiskFault | undefined
  const synced = ({ ino, size }: fs.Stats): void => {
    if (size > fs.statSync(mark(ino)).size) fs.truncateSync(mark(ino), size)
  }
  fs.mkdirSync(dirname(named), { recursive: true })
  fs.openSync = (path, ...rest) => {
    const file = real.openSync(path, ...rest)
    paths.set(file, String(path))
    const { ino, size } = fs.fstatSync(file)
    if (dirname(String(path)) === folder && size === 0) fs.writeFileSync(mark(ino), '')
    return file
  }
  fs.appendFileSync = (file, data) => {
    const fails =
      (fault === 'full' || fault === 'tear') && dirname(paths.get(file) ?? '') === folder
    real.appendFileSync(file, fails ? data.slice(0, data.length >> 1) : data)
    if (fails && fault === 'tear') process.kill(process.pid, 'SIGKILL')
    if (fails) throw new Error('ENOSPC: no space left on device, write')
  }
  fs.fdatasyncSync = (file) => {
    real.fdatasyncSync(file)
    synced(fs.fstatSync(file))
  }
  fs.fsyncSync = (file) => {
    real.fsyncSync(file)
    if (paths.get(file) !== folder) return
    fs.rmSync(`${named}.new`, { force: true })
    fs.linkSync(journal, `${named}.new`)
    fs.renameSync(`${named}.new`, named)
  }
  const fdatasync = (file: number, done: fs.NoParamCallback): void => {
    const before = fs.fstatSync(file)
    const end: fs.NoParamCallback = (error) => {
      if (fault === 'stall') return
      if (error === null) synced(before)
      done(error)
    }
    setTimeout(() => real.fdatasync(file, end), SLOWNESS_MS * Math.random())
  }
  Object.assign(fs, { fdatasync })
  return (next) => {
    fault = next
  }
}

/** Leaves of a dead server's folder what was synced. @returns how many bytes that cuts off the journal */
export const cutPower = (folder: string): number => {
  const { journal, named, mark } = notesOf(folder)
  const { size: written } = fs.statSync(journal)
  for (const name of fs.readdirSync(folder)) fs.rmSync(join(folder, name))
  if (!fs.existsSync(named)) return written
  fs.linkSync(named, journal)
  const { ino, size } = fs.statSync(journal)
  const kept = fs.statSync(mark(ino)).size
  fs.truncateSync(journal, kept)
  return size - kept
}
