/**
 * The default storage: a write-ahead log in a single file, inside a locked data directory. The first
 * records, called the base, hold the format's version, the server's identity, its peers' journals and its
 * state as of the last checkpoint. They are always written to a temporary file and renamed, so they can never
 * be torn. Each later record holds one atomic write: a list of changes, or `{ peers }` with further journals.
 */
import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { tryLock, unlock } from 'fs-native-extensions'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { serverIdCodec } from '../../raft/Codecs.ts'
import { serverSet } from '../../raft/Configuration.ts'
import {
  IS_WINDOWS,
  openBytes,
  openUnlessLink,
  rejectLink,
  syncPath,
  truncateUnlessLink,
} from './Files.ts'
import {
  BACKUP_FORMAT,
  decodeJournal,
  FORMAT,
  type JournalCorruption,
  PREVIOUS_FORMAT,
} from './JournalFormat.ts'
import { inodeOf } from './JournalPath.ts'
import { openWriter, temporaryOf, writeJournal } from './JournalWriter.ts'
import { addPiece } from '../storage/Pieces.ts'
import {
  identityCodec,
  type PeerJournal,
  peerJournalsCodec,
  type ServerIdentity,
  sessionLimitsOf,
  type StableStorage,
} from '../storage/Storage.ts'

const REPLACE_SERVER =
  'This server may have acknowledged data that it no longer has. Remove it from the cluster, and add ' +
  'a server with a new id and a new data directory.'

const versionCodec = t.type({ format: t.string })
const firstRecordCodec = t.type({ identity: identityCodec })
const peersCodec = t.type({ peers: peerJournalsCodec })
const endOfBaseCodec = t.type({ endsBase: t.literal(true) })

/**
 * Locks a data directory until `releaseLock` is called or the process ends. The lock is on a
 * separate file, because the journal itself is replaced by each checkpoint. Only a new directory
 * gets a new lock file, because a running server may still hold the lock on one that was deleted.
 */
const lock = (directory: string): number => {
  const path = join(directory, 'lock')
  if (fs.existsSync(join(directory, 'journal')) && !fs.existsSync(path))
    throw new Error(
      `${path} is missing. Make sure that no server is using ${directory}, and then create it as an empty file.`,
    )
  rejectLink(path)
  // Windows cannot lock a file that is open only for appending.
  const fd = openUnlessLink(path, fs.constants.O_RDWR | fs.constants.O_CREAT)
  if (tryLock(fd)) return fd
  fs.closeSync(fd)
  throw new Error(
    `${directory} is in use by a running server. Stop that server, or give each server its own directory.`,
  )
}

/** Releases a lock. Closing is not enough, because a process that is being spawned shares the file. */
export const releaseLock = (fd: number): void => {
  unlock(fd)
  fs.closeSync(fd)
}

/** Returns the absolute path of a data directory, which keeps its meaning if the process changes its directory. */
const resolveDirectory = (directory: unknown): string => {
  if (typeof directory !== 'string' || directory === '')
    throw new Error(`The data directory is ${JSON.stringify(directory)}. Expected a path.`)
  return resolve(directory)
}

/** Locks a data directory that has a journal. */
export const lockJournal = (given: string) => {
  const directory = resolveDirectory(given)
  const path = join(directory, 'journal')
  // Unlike existsSync, this does not take a directory that cannot be searched for a lost journal.
  if (fs.statSync(path, { throwIfNoEntry: false }) === undefined)
    throw new Error(
      `${directory} has no journal. Check the path, and any link or mount in it. ` +
        `If this server has never run, create the directory first (createJournal). ` +
        'If it has lost its data, remove it from the cluster and add a server with a new id.',
    )
  rejectLink(path)
  return { path, lockFd: lock(directory) }
}

/** Validates an identity, and returns it in the form in which it is stored, with a new `journalId`. */
export const storedIdentity = (identity: ServerIdentity): ServerIdentity => {
  const { cluster, id, initialVoters } = identity
  const limits = sessionLimitsOf(identity)
  for (const [name, limit] of Object.entries(limits))
    if (!Number.isSafeInteger(limit) || limit < 1)
      throw new Error(
        `Invalid ${name} ${JSON.stringify(limit)}. Expected an integer of at least 1.`,
      )
  const isValid: boolean = identityCodec.is(identity)
  if (!isValid || cluster === '' || initialVoters.length === 0)
    throw new Error(
      `Invalid server identity ${JSON.stringify(identity)}. Expected a cluster name, an id and at ` +
        `least one initial voter, where each id is ${serverIdCodec.name}.`,
    )
  return {
    cluster,
    id,
    initialVoters: serverSet(initialVoters),
    ...limits,
    journalId: randomUUID(),
  }
}

/** Like `createJournal`, but the journal begins with `changes`. */
export const createJournalWith = (
  directory: string,
  identity: ServerIdentity,
  changes: readonly unknown[],
): void => {
  const stored = storedIdentity(identity)
  const absolute = resolveDirectory(directory)
  const firstCreated = fs.mkdirSync(absolute, { recursive: true }) ?? absolute
  const lockFd = lock(directory)
  try {
    const path = join(directory, 'journal')
    if (fs.existsSync(path))
      throw new Error(
        `${directory} already has a journal. Start that server, or use another directory.`,
      )
    writeJournal(path, { identity: stored, peers: [] }, changes)
    // NTFS logs directory changes in order, so the new parents are already durable.
    if (IS_WINDOWS) return
    for (let child = absolute; child !== dirname(firstCreated); child = dirname(child))
      syncPath(dirname(child))
  } finally {
    releaseLock(lockFd)
  }
}

/**
 * Creates the data directory of a new server, including any missing parents. Call this function once
 * per server id, and never to recover from a lost disk. A server that returns without its data can vote
 * twice in a term and help to overwrite committed entries, so the peers that know its id refuse it.
 *
 * @throws Error if the identity is invalid, the directory already has a journal, or I/O fails
 */
export const createJournal = (directory: string, identity: ServerIdentity): void =>
  createJournalWith(directory, identity, [])

/** Returns an error that says where a journal is damaged, and what to do. */
export const damageError = (path: string, { line, problem, isTail }: JournalCorruption): Error =>
  new Error(
    `${path}:${line}: ${problem}. ${REPLACE_SERVER} If the other servers have no quorum, see ` +
      (isTail === true ? 'repairJournal.' : 'forceNewCluster and its setting discardDamage.'),
  )

/** Reads the journal up to any damage, without changing it. Throws unless its base is intact. */
export const readJournal = (path: string) => {
  const fail = (line: number, problem: string): never => {
    throw new Error(
      `${path}:${line}: ${problem}. The journal cannot be recovered. ${REPLACE_SERVER}`,
    )
  }
  using bytes = openBytes(path)
  const { payloads, length, last, damage } = decodeJournal(bytes)
  const [first] = payloads
  if (first === undefined) return fail(1, damage?.problem ?? 'the first record is incomplete')
  if (versionCodec.is(first) && first.format === BACKUP_FORMAT)
    throw new Error(
      `${path} is a backup. Move it away, and start a new cluster with restoreBackup.`,
    )
  if (versionCodec.is(first) && first.format !== FORMAT && first.format !== PREVIOUS_FORMAT)
    throw new Error(
      `${path}:1: the journal has the format "${first.format}", but this version reads only ` +
        `"${FORMAT}" and "${PREVIOUS_FORMAT}". Start the server with the version of raft-conformance that wrote the journal.`,
    )
  if (!versionCodec.is(first) || !firstRecordCodec.is(first))
    return fail(1, `the first record is not in the format "${FORMAT}"`)
  const baseLength = payloads.findIndex(endOfBaseCodec.is) + 1
  if (baseLength === 0)
    return fail(payloads.length + 1, damage?.problem ?? 'the snapshot is incomplete')
  const changes: unknown[] = []
  const peers: PeerJournal[] = []
  for (const [k, payload] of payloads.entries()) {
    const hasPeers = peersCodec.is(payload)
    if (hasPeers) peers.push(...payload.peers)
    if (hasPeers && k >= baseLength) continue
    if (!addPiece(changes, k < baseLength ? payload : { path: [], members: payload }))
      fail(k + 1, 'the record does not continue the list of changes')
  }
  return { format: first.format, identity: first.identity, peers, changes, last, length, damage }
}

/**
 * Atomically rewrites a journal in the current format. If its server has run, it gets no `journalId`, because
 * peers that were upgraded earlier already know it without one.
 */
const migrate = (
  path: string,
  old: ReturnType<typeof readJournal>,
): ReturnType<typeof readJournal> => {
  const { changes } = old
  const identity = changes.length === 0 ? storedIdentity(old.identity) : old.identity
  try {
    return { ...old, identity, ...writeJournal(path, { identity, peers: [] }, changes) }
  } catch (cause) {
    throw new Error(
      `${path} could not be migrated to the format "${FORMAT}": ${E.toError(cause).message}. ` +
        'Make room for a second copy of the journal in its directory, and start the server again.',
      { cause },
    )
  }
}

const openLocked = (path: string, lockFd: number): StableStorage => {
  const read = readJournal(path)
  if (read.damage !== undefined) throw damageError(path, read.damage)
  const { identity, peers, changes, last, length } =
    read.format === FORMAT ? read : migrate(path, read)
  fs.rmSync(temporaryOf(path), { force: true }) // A crash can leave an unfinished checkpoint.
  truncateUnlessLink(path, length) // Discard a torn write.
  const fd = openUnlessLink(path, fs.constants.O_WRONLY | fs.constants.O_APPEND)
  try {
    fs.fdatasyncSync(fd) // A killed process can leave records that are complete but not durable.
    syncPath(dirname(path))
  } catch (error) {
    fs.closeSync(fd)
    throw error
  }
  const writer = openWriter(
    { identity, peers },
    { path, fd, inode: inodeOf(fd), lockFd, last, length },
  )
  let closed: Promise<void> | undefined
  let isRecovered = false
  return {
    name: path,
    identity,
    recover: () => {
      if (isRecovered) throw new Error(`${path} was already used. Open it again for each start.`)
      isRecovered = true
      // Hand the changes over, so that they are not kept in memory after they are compacted.
      return changes.splice(0)
    },
    append: writer.append,
    replace: writer.replace,
    peers: writer.peers,
    close: () => (closed ??= writer.close().finally(() => releaseLock(lockFd))),
  }
}

/**
 * Locks and opens a data directory that `createJournal` created. Discards an incomplete last record,
 * which is what a torn write leaves. A file that has lost its end for another reason looks the same.
 * A journal of the previous format is rewritten in the current one.
 *
 * @throws Error if the directory has no journal or lock file, is in use, is corrupt or has another
 *   version. The message names the file and line, and says what to do. The journal is left unchanged.
 */
export const openJournal = (directory: string): StableStorage => {
  const { path, lockFd } = lockJournal(directory)
  try {
    return openLocked(path, lockFd)
  } catch (error) {
    releaseLock(lockFd)
    throw error
  }
}
