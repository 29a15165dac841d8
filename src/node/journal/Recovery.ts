/**
 * Recovery from failures that Raft does not tolerate. Each function can lose acknowledged writes, so an
 * operator must decide to call it. Never call one automatically at startup.
 */
import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import * as t from 'io-ts'
import { type Configuration, stable } from '../../raft/Configuration.ts'
import { damageError, lockJournal, readJournal, releaseLock, storedIdentity } from './Journal.ts'
import { copyJournal, type JournalHeader, writeJournal } from './JournalWriter.ts'

/** The result of a recovery. */
export interface RecoveryReport {
  /** The path of a copy of the old journal. Never start a server from it. */
  readonly backup: string
  /** The number of damaged or incomplete bytes that were discarded from the end of the journal. */
  readonly discardedBytes: number
}

/** The settings of `forceNewCluster`. */
export interface NewClusterSettings {
  /** A name that this cluster has never had. It keeps the old servers and sessions out. */
  readonly cluster: string
  /** Accepts a corrupt journal, and discards the first damaged record and all later ones. */
  readonly discardDamage?: boolean
}

/** Copies a stopped server's journal, and then atomically replaces it with the result of `edit`. */
const rewrite = (
  directory: string,
  edit: (
    old: ReturnType<typeof readJournal>,
    path: string,
  ) => JournalHeader & { readonly changes: readonly unknown[] },
): RecoveryReport => {
  const { path, lockFd } = lockJournal(directory)
  try {
    const old = readJournal(path)
    const { identity, peers, changes } = edit(old, path)
    const backup = `${path}.backup-${randomUUID()}`
    copyJournal(path, backup)
    writeJournal(path, { identity, peers }, changes)
    return { backup, discardedBytes: fs.statSync(backup).size - old.length }
  } finally {
    releaseLock(lockFd)
  }
}

/**
 * Discards a damaged tail that has no complete record, such as the zeros that a power failure can leave.
 * Nothing is lost if the tail was never synced. If the disk instead destroyed synced data, the server
 * forgets votes and entries, and the cluster can lose acknowledged writes or elect two leaders in a
 * term. The two cases look the same, so replace the server instead if the others have a quorum.
 *
 * @throws Error if the server is running, or if the journal is intact or has other damage
 */
export const repairJournal = (directory: string): RecoveryReport =>
  rewrite(directory, (old, path) => {
    if (old.damage === undefined) throw new Error(`${path} needs no repair. Start the server.`)
    if (!old.damage.isTail) throw damageError(path, old.damage)
    return old
  })

const logChangeCodec = t.type({ append: t.UnknownArray })

/** Replaces the configuration in a stored change's snapshot and entries. The start validates the rest. */
const withConfiguration = (change: unknown, configuration: Configuration): unknown => {
  if (!t.UnknownRecord.is(change)) return change
  const replace = (value: unknown): unknown =>
    t.UnknownRecord.is(value) && 'configuration' in value ? { ...value, configuration } : value
  const { snapshot, log } = change
  return {
    ...change,
    snapshot: replace(snapshot),
    log: logChangeCodec.is(log) ? { ...log, append: log.append.map(replace) } : log,
  }
}

/**
 * Makes a stopped server the only voter of a new cluster, after a quorum has been lost for good.
 * Acknowledged writes that this server did not store are lost, and every entry that it did store is
 * committed. Stop all old servers first, and call this function for only one of them. A later request in
 * any of the old sessions gets UnknownSession.
 *
 * @throws Error if the server is running, the name is unchanged, or the journal is corrupt
 */
export const forceNewCluster = (
  directory: string,
  { cluster, discardDamage = false }: NewClusterSettings,
): RecoveryReport =>
  rewrite(directory, ({ identity, changes, damage }, path) => {
    if (damage !== undefined && !discardDamage) throw damageError(path, damage)
    if (cluster === identity.cluster)
      throw new Error(
        `${path} already belongs to the cluster ${JSON.stringify(cluster)}. Choose a new name, so ` +
          'that the old servers cannot rejoin.',
      )
    const initialVoters = [identity.id]
    return {
      identity: storedIdentity({ ...identity, cluster, initialVoters }),
      peers: [],
      changes: changes.map((change) => withConfiguration(change, stable(initialVoters))),
    }
  })
