/**
 * Appends records to the journal, and replaces its file while the appends continue.
 *
 * After an I/O error, the journal accepts no further writes. The file's contents are then unknown, and
 * retrying an fsync can report success without writing the data.
 */
import fs from 'node:fs'
import { dirname } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import {
  appendText,
  isOutOfSpace,
  openUnlessLink,
  syncPath,
  syncPathInBackground,
  truncateUnlessLink,
} from './Files.ts'
import { encodeRecord, FORMAT, type LastRecord, noRecord } from './JournalFormat.ts'
import { checkPath, inodeOf, type JournalFile, locate, requireLocation } from './JournalPath.ts'
import { copyPermissions, PRIVATE_MODE } from './Permissions.ts'
import { piecesOf } from '../storage/Pieces.ts'
import type { PeerJournal, ServerIdentity, StableStorage } from '../storage/Storage.ts'

/** The bytes of a new file after which the event loop gets to run. */
const BYTES_PER_TURN = 256 * 1024
/** The unsynced size at which a new file is synced. One large sync at the end would delay the log's syncs. */
export const MAX_UNSYNCED_BYTES = 4 * 1024 * 1024

/** A file that is open for appending records. */
interface RecordFile {
  fd: number
  last: LastRecord
  /** The size of the complete records in bytes. */
  length: number
}

const appendRecord = (file: RecordFile, payload: unknown): void => {
  const { line, bytes, last } = encodeRecord(file.last, payload)
  appendText(file.fd, line)
  file.last = last
  file.length += bytes
}

/** The contents of a journal other than its changes. */
export interface JournalHeader {
  readonly identity: ServerIdentity
  readonly peers: readonly PeerJournal[]
}

/** Yields the records with which a journal begins. Each holds one piece of the changes. */
function* baseOf(
  { identity, peers }: JournalHeader,
  changes: readonly unknown[],
): Generator<object> {
  const header = { format: FORMAT, identity, peers }
  let previous: object | undefined
  for (const { path, members } of piecesOf(changes)) {
    if (previous !== undefined) yield previous
    previous = { ...(previous === undefined && header), path, members }
  }
  const last = previous ?? { ...header, path: [], members: [] }
  yield { ...last, endsBase: true }
}

export const temporaryOf = (path: string): string => `${path}.new`

/** Creates the file that will become the journal. It is private until `copyPermissions`. */
const openTemporary = (path: string): RecordFile => {
  fs.rmSync(temporaryOf(path), { force: true })
  const fd = fs.openSync(temporaryOf(path), 'ax', PRIVATE_MODE)
  return { fd, last: noRecord, length: 0 }
}

/** Makes a durable copy of a journal. `copyFileSync` would keep its mode, but grant it to another group. */
export const copyJournal = (path: string, copy: string): void => {
  const buffer = Buffer.allocUnsafe(BYTES_PER_TURN)
  const source = openUnlessLink(path, fs.constants.O_RDONLY)
  let fd: number | undefined
  try {
    fd = fs.openSync(copy, 'ax', PRIVATE_MODE)
    for (let length; (length = fs.readSync(source, buffer)) > 0;)
      fs.appendFileSync(fd, buffer.subarray(0, length))
    copyPermissions(path, fd)
    fs.fsyncSync(fd)
  } catch (error) {
    fs.rmSync(copy, { force: true })
    throw error
  } finally {
    fs.closeSync(source)
    if (fd !== undefined) fs.closeSync(fd)
  }
  syncPath(dirname(copy))
}

/** Atomically creates or replaces a journal that is not open. Returns the position of its end. */
export const writeJournal = (
  path: string,
  header: JournalHeader,
  changes: readonly unknown[],
): Omit<RecordFile, 'fd'> => {
  const file = openTemporary(path)
  try {
    for (const record of baseOf(header, changes)) appendRecord(file, record)
    copyPermissions(path, file.fd)
    fs.fdatasyncSync(file.fd)
    fs.renameSync(temporaryOf(path), path)
    syncPath(dirname(path))
    return { last: file.last, length: file.length }
  } finally {
    fs.closeSync(file.fd)
    fs.rmSync(temporaryOf(path), { force: true }) // It is left over if it did not fit on the disk.
  }
}

/** A new file that will take the journal's place. */
interface Replacement {
  readonly file: RecordFile
  /** The records that the old file has received since the replacement began, and that the new one lacks. */
  readonly tail: unknown[]
  readonly isCanceled: () => boolean
  /** Set if the new file was emptied to make room for the log. */
  error: Error | null
}

/** A journal that is open for writing. */
interface OpenJournal extends RecordFile, Omit<JournalFile, 'fd'> {
  header: JournalHeader
  /** Resolves once all requested writes have been made or have failed. They may not be durable yet. */
  lastWrite: Promise<unknown>
  /** The latest sync that was requested. It rejects if any earlier sync failed. */
  lastSync: Promise<void>
  /** True if `lastSync` has not started, so that it will cover a write made now. */
  isSyncQueued: boolean
  /** Resolves once no sync is using `fd`. Unlike `lastSync`, it never waits for a write. */
  runningSync: Promise<unknown>
  /** Set if `fd` is a new file that failed to take the journal's name, so that syncing it is futile. */
  installError?: Error
  /** The first error from a write or a sync. */
  error: Error | null
  replacement: Replacement | null
}

const fdatasync = (fd: number): Promise<void> =>
  new Promise((done, fail) => fs.fdatasync(fd, (error) => (error === null ? done() : fail(error))))

/**
 * Linux can keep the pages of a failed sync in its cache and never write them. A process that starts before
 * a reboot would read those records, and append to a file that has a hole on the disk.
 */
const syncError = (path: string, cause: unknown): Error =>
  new Error(
    `${path}: a sync failed: ${E.toError(cause).message}. ` +
      'Reboot the machine before you start this server again, or replace the server.',
    { cause },
  )

/**
 * Resolves once all earlier writes are durable, in the file that a restart would read. Writes made during a
 * sync share the next one.
 */
const sync = (journal: OpenJournal): Promise<void> => {
  if (journal.isSyncQueued) return journal.lastSync
  journal.isSyncQueued = true
  journal.lastSync = journal.lastSync.then(async () => {
    await journal.lastWrite // Writes that were requested together share a sync.
    journal.isSyncQueued = false
    if (journal.installError !== undefined) throw journal.installError
    const synced = fdatasync(journal.fd).then(
      () => checkPath(journal),
      (cause: unknown) => {
        throw syncError(journal.path, cause)
      },
    )
    journal.runningSync = synced.catch((cause: unknown) => (journal.error ??= E.toError(cause)))
    return synced
  })
  return journal.lastSync
}

/** Runs a function that writes to the journal, after all earlier ones, and then syncs. */
const write = async <A>(journal: OpenJournal, perform: () => A | Promise<A>): Promise<A> => {
  const written = journal.lastWrite.then(() =>
    journal.error === null ? perform() : Promise.reject(journal.error),
  )
  journal.lastWrite = written.catch((cause: unknown) => (journal.error ??= E.toError(cause)))
  const result = await written
  await sync(journal)
  return result
}

/**
 * Appends a record to the current file. If the disk is full during a replacement, the replacement gives up
 * its space. Otherwise, a snapshot that does not fit would stop a server whose log does.
 */
const appendOrMakeRoom = (journal: OpenJournal, record: unknown): void => {
  try {
    appendRecord(journal, record)
  } catch (cause) {
    if (journal.replacement === null || !isOutOfSpace(cause)) throw cause
    journal.replacement.error = E.toError(cause)
    const path = requireLocation(journal)
    truncateUnlessLink(temporaryOf(path), 0)
    truncateUnlessLink(path, journal.length)
    appendRecord(journal, record)
  }
}

/** Writes records to the new file and syncs it, without blocking the event loop for long. */
const copy = async (replacement: Replacement, records: Iterable<unknown>): Promise<void> => {
  const { file } = replacement
  let [pausedAt, syncedAt] = [file.length, file.length]
  for (const record of records) {
    appendRecord(file, record)
    if (file.length - pausedAt < BYTES_PER_TURN) continue
    pausedAt = file.length
    if (file.length - syncedAt < MAX_UNSYNCED_BYTES) await setImmediate()
    else {
      syncedAt = file.length
      await fdatasync(file.fd)
    }
    if (replacement.error !== null) throw replacement.error
    if (replacement.isCanceled()) throw new Error('the replacement was canceled')
  }
  await fdatasync(file.fd)
}

const discardReplacement = (journal: OpenJournal): void => {
  const { replacement } = journal
  if (replacement === null) return
  journal.replacement = null
  fs.closeSync(replacement.file.fd)
  const path = locate(journal)
  if (path !== undefined) fs.rmSync(temporaryOf(path), { force: true })
}

/** Like `copy`, but on failure deletes the new file, whose space the log may need, and returns a Left. */
const copyOrDiscard = async (
  journal: OpenJournal,
  replacement: Replacement,
  records: Iterable<unknown>,
): Promise<E.Either<Error, void>> => {
  const error = await copy(replacement, records).then(() => replacement.error, E.toError)
  if (error === null) return E.right(undefined)
  discardReplacement(journal)
  return E.left(error)
}

/** Makes a complete and durable file the journal, which is at `path` and has no sync running. */
const switchTo = async (journal: OpenJournal, path: string, file: RecordFile): Promise<void> => {
  const oldFd = journal.fd
  Object.assign(journal, file, { inode: inodeOf(file.fd), replacement: null })
  try {
    fs.closeSync(oldFd) // Windows cannot replace a file that is open.
    await promisify(fs.rename)(temporaryOf(path), path)
    await syncPathInBackground(dirname(path))
  } catch (cause) {
    throw (journal.installError = E.toError(cause))
  }
}

/**
 * Yields the base, and then the records that have been appended meanwhile. Copying those takes time too, so
 * it repeats for as long as it gains on the appends.
 */
function* withTail(base: Iterable<unknown>, { tail }: Replacement): Generator {
  yield* base
  let previous = Infinity
  while (tail.length < previous) {
    previous = tail.length
    yield* tail.splice(0)
  }
}

/**
 * Writes the new file while the old one takes appends. Appends wait only at the end, while the last of them
 * are copied and the file is renamed. Until then, a crash leaves the old file, which is complete.
 */
const replace = async (
  journal: OpenJournal,
  changes: readonly unknown[],
  isCanceled: () => boolean,
): Promise<E.Either<Error, void>> => {
  if (journal.error !== null) throw journal.error
  const opened = E.tryCatch(() => openTemporary(requireLocation(journal)), E.toError)
  if (E.isLeft(opened)) return opened
  const replacement: Replacement = { file: opened.right, tail: [], isCanceled, error: null }
  journal.replacement = replacement
  const records = withTail(baseOf(journal.header, changes), replacement)
  const copied = await copyOrDiscard(journal, replacement, records)
  if (E.isLeft(copied)) return copied
  // Any later append is queued after the switch and goes to the new file, so it must not be copied too.
  const rest = replacement.tail.splice(0)
  return write(journal, async () => {
    copyPermissions(locate(journal) ?? journal.path, replacement.file.fd)
    const completed = await copyOrDiscard(journal, replacement, rest)
    if (E.isLeft(completed)) return completed
    await journal.runningSync
    const path = E.tryCatch(() => requireLocation(journal), E.toError)
    if (E.isLeft(path)) return path
    await switchTo(journal, path.right, replacement.file)
    return completed
  })
}

/** Returns the functions that write to a journal, given its file. Closing waits for all earlier calls. */
export const openWriter = (
  header: JournalHeader,
  file: RecordFile & JournalFile,
): Required<Pick<StableStorage, 'append' | 'replace' | 'peers' | 'close'>> => {
  const done = Promise.resolve()
  const idle = { lastWrite: done, lastSync: done, runningSync: done, isSyncQueued: false }
  const journal: OpenJournal = { header, ...file, ...idle, error: null, replacement: null }
  let replacing: Promise<E.Either<Error, void>> | undefined
  let isClosed = false
  const refuse = (reason: string) => Promise.reject(new Error(`${file.path} is ${reason}`))
  const append = (record: unknown): Promise<void> => {
    if (isClosed) return refuse('closed')
    journal.replacement?.tail.push(record)
    return write(journal, () => appendOrMakeRoom(journal, record))
  }
  return {
    append,
    peers: {
      recovered: header.peers,
      append: (peers) => {
        journal.header = { ...journal.header, peers: [...journal.header.peers, ...peers] }
        return append({ peers })
      },
    },
    replace: (changes, isCanceled = () => false) => {
      if (isClosed) return refuse('closed')
      if (replacing !== undefined) return refuse('already being replaced')
      replacing = replace(journal, changes, isCanceled).finally(() => {
        replacing = undefined
        discardReplacement(journal) // The new file is left over if a failed append prevented the switch.
      })
      return replacing
    },
    close: async () => {
      isClosed = true
      await Promise.allSettled([replacing, journal.lastWrite])
      await Promise.allSettled([journal.lastSync])
      fs.closeSync(journal.fd)
    },
  }
}
