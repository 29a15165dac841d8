/** Takes, saves and restores backups (ADR 46). */
import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { dirname, resolve } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { stable } from '../../raft/Configuration.ts'
import type { Json } from '../../raft/EncodedMachine.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import { syncPathInBackground } from '../journal/Files.ts'
import { createJournalWith } from '../journal/Journal.ts'
import { MAX_UNSYNCED_BYTES } from '../journal/JournalWriter.ts'
import { PRIVATE_MODE } from '../journal/Permissions.ts'
import { checkSnapshot, type SnapshotContext } from '../storage/SnapshotCheck.ts'
import type { ServerIdentity } from '../storage/Storage.ts'
import { encodeBackup, readBackup, readRecords } from './BackupFormat.ts'

/** The contents of a backup file, as a stream that can be read once. */
export type BackupStream = AsyncIterable<string | Uint8Array>

/**
 * Returns the snapshot with which a restored cluster begins. It has no sessions, because the ids that
 * clients hold are valid only under the old cluster's name.
 */
const firstSnapshot = <S>(id: ServerId, state: S) => ({
  lastIncludedIndex: 1,
  lastIncludedTerm: 1,
  configuration: stable([id]),
  machine: { state, sessions: [] },
})

/** Yields a backup of a frozen state. Throws before the first line if no server could start from that state. */
export async function* streamBackup(
  context: SnapshotContext,
  identity: ServerIdentity,
  state: Json,
): BackupStream {
  // The state is in memory, so the backup can finish even if the server stops.
  await checkSnapshot({ ...context, isCanceled: () => false }, firstSnapshot(identity.id, state))
  for (const line of encodeBackup({ identity, state })) {
    yield line
    await setImmediate()
  }
}

const writeDurably = async (path: string, backup: BackupStream): Promise<void> => {
  await using file = await fs.promises.open(path, 'ax', PRIVATE_MODE)
  let unsynced = 0
  for await (const part of backup) {
    await file.appendFile(part)
    unsynced += part.length
    if (unsynced < MAX_UNSYNCED_BYTES) continue
    await file.datasync()
    unsynced = 0
  }
  await file.datasync()
}

/** Keeps a mistyped path from replacing a journal, or the only good backup. */
const rejectExisting = (path: string): void => {
  if (fs.lstatSync(path, { throwIfNoEntry: false }) !== undefined)
    throw new Error(`${path} already exists. Give each backup a new name.`)
}

/**
 * Writes a backup to a new file that only its owner can read, and resolves once that file is durable. The
 * backup comes from `node.backup()`, directly or over a network. The file gets its name only after all of
 * its checksums have been verified. A crash can leave a file whose name ends in `.partial`.
 *
 * @throws Error (as a rejection) if the file exists, the backup is incomplete or damaged, or I/O fails
 */
export const saveBackup = async (file: string, backup: BackupStream): Promise<void> => {
  const path = resolve(file)
  const partial = `${path}.${randomUUID()}.partial`
  rejectExisting(path)
  try {
    await writeDurably(partial, backup)
    const records = readRecords(partial, path)
    while (records.next().done !== true) await setImmediate()
    rejectExisting(path)
    fs.renameSync(partial, path)
    await syncPathInBackground(dirname(path))
  } finally {
    await fs.promises.rm(partial, { force: true })
  }
}

/**
 * Creates the data directory of a new cluster's only voter, with the state in a backup file. The cluster
 * keeps the old session limits, but a request in any of the old sessions gets UnknownSession. `cluster` must
 * be a name that the cluster has never had, which keeps the old servers out.
 *
 * @throws Error if the backup is incomplete or damaged, the name is the backup's, the id is invalid, the
 *   directory already has a journal, or I/O fails. No journal is created then.
 */
export const restoreBackup = (
  file: string,
  directory: string,
  { cluster, id }: Pick<ServerIdentity, 'cluster' | 'id'>,
): void => {
  const { identity, state } = readBackup(file)
  if (cluster === identity.cluster)
    throw new Error(
      `${file} is a backup of the cluster ${JSON.stringify(cluster)}. Choose a new name, so that ` +
        'the old servers cannot join the restored cluster.',
    )
  createJournalWith(directory, { ...identity, cluster, id, initialVoters: [id] }, [
    { currentTerm: 1, votedFor: null, snapshot: firstSnapshot(id, state) },
  ])
}
