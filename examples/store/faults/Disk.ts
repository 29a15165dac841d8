/**
 * Disk fault injection, including simulated power failures.
 *
 * In the server process, `wrapDisk` wraps `node:fs` to track the durable state: the synced length
 * of each file, and the file that was named "journal" when the directory was last synced. It stores
 * this state next to the server's directory. After the server is killed, `cutPower` discards
 * everything that was not durable.
 */
import fs from 'node:fs'
import { dirname, join } from 'node:path'

export type DiskFault =
  /** The disk is full: every further write stops halfway and fails with ENOSPC. */
  | 'full'
  /** A torn write: the next write stops halfway and the process is killed. */
  | 'tear'
  /** A stalled disk: asynchronous syncs never complete. Blocking syncs are not affected. */
  | 'stall'

/** The line that a server prints when a write is torn. */
export const TORN_WRITE = 'torn write'

/** The maximum delay added to an asynchronous sync, so that crashes hit unsynced writes. */
const MAX_SYNC_DELAY_MS = 20

const trackingPaths = (directory: string) => ({
  journal: join(directory, 'journal'),
  /** A hard link to the file that was the journal when the directory was last synced. */
  durableJournal: join(`${directory}.synced`, 'journal'),
  /**
   * Returns the path of a marker file whose size equals the number of synced bytes in the file with
   * this inode. A size is used because it can be updated atomically.
   */
  lengthMarker: (inode: number) => join(`${directory}.synced`, String(inode)),
})

/** Wraps `node:fs` to track the files in `directory`. Returns a function that injects a fault. */
export const wrapDisk = (directory: string): ((fault: DiskFault) => void) => {
  const { journal, durableJournal, lengthMarker } = trackingPaths(directory)
  const real = { ...fs }
  const paths = new Map<unknown, string>()
  let fault: DiskFault | undefined
  const markSynced = ({ ino, size }: fs.Stats): void => {
    if (size > fs.statSync(lengthMarker(ino)).size) fs.truncateSync(lengthMarker(ino), size)
  }
  fs.mkdirSync(dirname(durableJournal), { recursive: true })
  fs.openSync = (path, ...rest) => {
    const file = real.openSync(path, ...rest)
    paths.set(file, String(path))
    const { ino, size } = fs.fstatSync(file)
    // An empty file is new, even if it reuses the inode of a deleted file.
    if (dirname(String(path)) === directory && (size === 0 || !fs.existsSync(lengthMarker(ino))))
      fs.writeFileSync(lengthMarker(ino), '')
    return file
  }
  fs.appendFileSync = (file, data) => {
    const fails =
      (fault === 'full' || fault === 'tear') && dirname(paths.get(file) ?? '') === directory
    real.appendFileSync(file, fails ? data.slice(0, data.length >> 1) : data)
    if (fails && fault === 'tear') {
      fs.writeSync(process.stderr.fd, `${TORN_WRITE}\n`)
      process.kill(process.pid, 'SIGKILL')
    }
    if (fails) throw new Error('ENOSPC: no space left on device, write')
  }
  fs.fdatasyncSync = (file) => {
    real.fdatasyncSync(file)
    markSynced(fs.fstatSync(file))
  }
  const markNameSynced = (file: number): void => {
    if (paths.get(file) !== directory) return
    fs.rmSync(`${durableJournal}.new`, { force: true })
    fs.linkSync(journal, `${durableJournal}.new`)
    fs.renameSync(`${durableJournal}.new`, durableJournal)
  }
  fs.fsyncSync = (file) => {
    real.fsyncSync(file)
    markNameSynced(file)
  }
  const fsync = (file: number, done: fs.NoParamCallback): void =>
    real.fsync(file, (error) => {
      if (fault === 'stall') return
      if (error === null) markNameSynced(file)
      done(error)
    })
  const fdatasync = (file: number, done: fs.NoParamCallback): void => {
    const before = fs.fstatSync(file)
    const end: fs.NoParamCallback = (error) => {
      if (fault === 'stall') return
      if (error === null) markSynced(before)
      done(error)
    }
    setTimeout(() => real.fdatasync(file, end), MAX_SYNC_DELAY_MS * Math.random())
  }
  Object.assign(fs, { fsync, fdatasync })
  return (next) => {
    fault = next
  }
}

/**
 * Simulates a power failure by discarding all unsynced data in a dead server's directory. Returns
 * the number of bytes removed from the journal.
 */
export const cutPower = (directory: string): number => {
  const { journal, durableJournal, lengthMarker } = trackingPaths(directory)
  const { size: written } = fs.statSync(journal)
  for (const name of fs.readdirSync(directory))
    if (name !== 'lock') fs.rmSync(join(directory, name))
  if (!fs.existsSync(durableJournal)) return written
  fs.linkSync(durableJournal, journal)
  const { ino, size } = fs.statSync(journal)
  const kept = fs.statSync(lengthMarker(ino)).size
  fs.truncateSync(journal, kept)
  return size - kept
}
