/** The interface between the runtime and stable storage. */
import type { Either } from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { serverIdCodec } from '../../raft/Codecs.ts'
import type { DiskChange } from '../../raft/Effect.ts'
import type { Index, ServerId } from '../../raft/Scalars.ts'
import { defaultMaxResponseBytes } from '../../raft/TypedMachine.ts'

/** The identity of a server. It is stored with the server's data, and only `forceNewCluster` changes it. */
export interface ServerIdentity {
  /** A name for the cluster. Servers reject messages from a cluster with a different name. */
  readonly cluster: string
  readonly id: ServerId
  /** The voters with which the cluster was created, even if this server joins later. */
  readonly initialVoters: readonly ServerId[]
  /**
   * The number of client sessions that the cluster keeps. Opening one more expires the least recently
   * used. It must be the same on all servers, or their states would diverge. The default is 4,096.
   */
  readonly maxSessions?: number
  /**
   * The largest response that a session saves, in bytes of JSON in UTF-8. If a response is larger, or is
   * nested more than 64 levels deep, a retry gets ResponseNotSaved. It must be the same on all servers.
   * The default is 2,048.
   */
  readonly maxResponseBytes?: number
  /**
   * Tells this storage from any other that has had the same `id`. `createJournal` ignores this field and
   * chooses a random value. A custom storage should do so too, once, when it is created.
   */
  readonly journalId?: string
}

/** The journal that a server was first known to have. */
export interface PeerJournal {
  readonly id: ServerId
  /** The `journalId` in that server's identity, or null if it had none. */
  readonly journalId: string | null
}

export const peerJournalsCodec: t.Type<readonly PeerJournal[]> = t.readonlyArray(
  t.type({ id: serverIdCodec, journalId: t.union([t.string, t.null]) }),
)

export const identityCodec: t.Type<ServerIdentity> = t.intersection([
  t.type({ cluster: t.string, id: serverIdCodec, initialVoters: t.readonlyArray(serverIdCodec) }),
  t.partial({ maxSessions: t.number, maxResponseBytes: t.number, journalId: t.string }),
])

export const SESSION_LIMITS = ['maxSessions', 'maxResponseBytes'] as const

export const sessionLimitsOf = ({
  maxSessions = 4096,
  maxResponseBytes = defaultMaxResponseBytes,
}: ServerIdentity): Record<(typeof SESSION_LIMITS)[number], number> => ({
  maxSessions,
  maxResponseBytes,
})

/**
 * A JSON value to store. `snapshotAt` says that the server took a snapshot at that index, which a restart
 * rebuilds from the entries that are stored before it.
 */
export type StoredChange = DiskChange | { readonly snapshotAt: Index }

/**
 * One server's stable storage, opened for exclusive use. Appends must take effect in the order of the
 * calls, and their promises must resolve in that order, once the data is durable. A crash must leave
 * each write either complete or absent. If a write rejects, the server stops. With these guarantees, the
 * runtime follows docs/reference/storage-contract.md.
 */
export interface StableStorage {
  /** The location of the data, for error messages. */
  readonly name: string
  readonly identity: ServerIdentity
  /**
   * Returns the changes that were stored before opening, in order, as one flat list that is empty for a new
   * server. The runtime calls this function once, and validates the changes.
   */
  readonly recover: () => readonly unknown[]
  readonly append: (changes: readonly StoredChange[]) => Promise<void>
  /**
   * Atomically replaces the changes that were appended before this call, and keeps those appended after it.
   * The new changes include the whole state, so later appends should not wait for them: clients would pause,
   * and after five seconds the disk would count as hung. The runtime makes one such call at a time.
   *
   * Resolves once the new changes are durable. Resolves to a Left if that failed but the old changes are
   * intact and appends can continue, for example if the state did not fit on the disk. Once `isCanceled`
   * returns true, the storage may give up in the same way.
   */
  readonly replace: (
    changes: readonly StoredChange[],
    isCanceled?: () => boolean,
  ) => Promise<Either<Error, void>>
  /**
   * Stores the journals of the other servers, apart from the changes, so that `replace` keeps them. Without it,
   * a server forgets them when it stops, and may then admit a peer that has lost its data.
   */
  readonly peers?: {
    /** The journals that were stored before opening. */
    readonly recovered: readonly PeerJournal[]
    /** Resolves once these further journals are durable. */
    readonly append: (journals: readonly PeerJournal[]) => Promise<void>
  }
  /** Releases the storage. Calls of `append` and `replace` may still be in progress. */
  readonly close: () => Promise<void>
}
