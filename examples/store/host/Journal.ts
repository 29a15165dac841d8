/**
 * Stable storage: a write-ahead log in a single file. Each record is one line with a CRC-32
 * checksum, so recovery reads a record either completely or not at all.
 *
 * Every I/O error is thrown and must terminate the process. After a failed write or fsync, the
 * file's contents are unknown, and retrying the fsync can report success without writing the data.
 */
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'

export interface Journal<Item> {
  readonly path: string
  fd: number
  /** Callbacks waiting for the next sync, in write order. */
  readonly syncCallbacks: (() => void)[]
  isSyncing: boolean
  /** The records that were in the file when it was opened. */
  readonly recovered: readonly Item[]
  /** The length of the incomplete last record that was discarded on opening, or 0 if none. */
  readonly tornBytes: number
}

const checksum = (text: string): string => crc32(text).toString(16).padStart(8, '0')

const encodeRecord = (record: unknown): string => {
  const text = JSON.stringify(record)
  return `${checksum(text)} ${text}\n`
}

const hasValidChecksum = (line: string): boolean => line.startsWith(`${checksum(line.slice(9))} `)

/** Syncs the directory that contains `path`, which makes the file's creation or rename durable. */
const syncParentDirectory = (path: string): void => {
  const directory = fs.openSync(dirname(path), 'r')
  fs.fsyncSync(directory)
  fs.closeSync(directory)
}

/**
 * Opens the journal in `directory`, creating both if necessary, and reads its records. Discards an
 * incomplete last line, which comes from a write that never finished.
 *
 * @throws Error if a complete line has a bad checksum. That record may have been acknowledged, so
 *   discarding it would be unsafe.
 */
export const openJournal = <Item>(directory: string): Journal<Item> => {
  if (!fs.existsSync(directory)) fs.mkdirSync(directory)
  const path = join(directory, 'journal')
  const fd = fs.openSync(path, 'a')
  const lines = fs.readFileSync(path, 'utf8').split('\n').slice(0, -1)
  const corrupt = lines.findIndex((line) => !hasValidChecksum(line))
  if (corrupt >= 0)
    throw new Error(`${path}:${corrupt + 1}: checksum mismatch; replace this server with a new one`)
  const length = lines.reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0)
  const tornBytes = fs.fstatSync(fd).size - length
  fs.ftruncateSync(fd, length) // Duty 6: discard a torn last record.
  fs.fdatasyncSync(fd) // Duty 6: a killed process may have left unsynced writes.
  syncParentDirectory(path)
  syncParentDirectory(directory)
  const recovered = lines.map((line) => JSON.parse(line.slice(9)) as Item)
  return { path, fd, syncCallbacks: [], isSyncing: false, recovered, tornBytes }
}

/** Appends a record and blocks until it is on stable storage. */
export const appendSync = <Item>({ fd }: Journal<Item>, record: Item): void => {
  fs.appendFileSync(fd, encodeRecord(record))
  fs.fdatasyncSync(fd)
}

/** Syncs all earlier writes together (group commit). Later writes share the next sync. */
const sync = (journal: Journal<unknown>): void => {
  if (journal.isSyncing || journal.syncCallbacks.length === 0) return
  const callbacks = journal.syncCallbacks.splice(0)
  journal.isSyncing = true
  fs.fdatasync(journal.fd, (error) => {
    if (error !== null) throw error
    for (const done of callbacks) done() // Duty 3: a write completes only after its sync.
    journal.isSyncing = false
    sync(journal)
  })
}

/** Appends a record without waiting for the sync. Calls `done` once the record is durable. */
export const append = <Item>(journal: Journal<Item>, record: Item, done: () => void): void => {
  fs.appendFileSync(journal.fd, encodeRecord(record))
  journal.syncCallbacks.push(done)
  sync(journal)
}

/** Atomically replaces all records with `record`. A crash leaves either the old or the new file. */
export const replace = <Item>(journal: Journal<Item>, record: Item): void => {
  const { path, fd: old } = journal
  journal.fd = fs.openSync(`${path}.new`, 'w')
  appendSync(journal, record) // Duty 3: sync the snapshot before discarding entries.
  fs.renameSync(`${path}.new`, path)
  syncParentDirectory(path) // Duty 3: make the rename durable.
  // A sync of the old file may still be running, so close that file after the next sync.
  journal.syncCallbacks.push(() => fs.closeSync(old))
}
