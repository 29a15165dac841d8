/**
 * Stores a server's changes, and writes its snapshots in the background (§7, ADR 35).
 *
 * The stored entries already determine a snapshot that the server takes itself, so a marker with its index
 * makes it durable. From time to time, a checkpoint replaces those entries and markers with the state. The
 * snapshot is frozen, so the server keeps applying commands while it is being written.
 */
import * as E from 'fp-ts/lib/Either.js'
import { identity } from 'fp-ts/lib/function.js'
import { diskTimeoutMs } from '../../host/HostState.ts'
import type { Log } from '../../raft/Log.ts'
import { checkpointOf } from '../../raft/Replay.ts'
import type { Server } from '../../raft/Server.ts'
import { watchWrites } from './DiskWarnings.ts'
import { clearSuspicion, isSuspect } from '../machine/freeze.ts'
import { findNonJson } from '../machine/JsonValues.ts'
import { IMMEDIATE_STEPS } from '../machine/MachineCheck.ts'
import {
  addChange,
  demandCheckpoint,
  isCheckpointDue,
  isStorageFull,
  type RestartCost,
} from './RestartCost.ts'
import { checkSnapshot, type SnapshotContext, splitSnapshot } from './SnapshotCheck.ts'
import { runAtOnce } from '../machine/Steps.ts'
import type { StableStorage, StoredChange } from './Storage.ts'

/** Resolves to a Left if nothing was stored but the storage is intact. Rejects if the server must stop. */
type Attempt = Promise<E.Either<Error, void>>

export interface Checkpointer extends SnapshotContext {
  readonly storage: StableStorage
  readonly cost: RestartCost
  /** Returns the given write, and warns if it hangs. */
  readonly watchWrite: <A>(write: Promise<A>) => Promise<A>
  /** The checkpoint that is being written in the background. */
  running: Attempt | null
  /** While a checkpoint is being checked, its changes and all that have been appended since. */
  pendingChanges: StoredChange[] | null
  /** True if the last checkpoint failed its check, so that only a later state can be written. */
  isStateInvalid: boolean
  /** True while a newer snapshot waits for the running checkpoint to end. */
  isSuperseded: boolean
  isStopped: boolean
}

export const createCheckpointer = (
  given: Pick<Checkpointer, 'settings' | 'storage' | 'codec' | 'warn'>,
  cost: RestartCost,
): Checkpointer => {
  const checkpointer: Checkpointer = {
    ...given,
    cost,
    watchWrite: watchWrites(given.storage.name, diskTimeoutMs(given.settings), given.warn),
    running: null,
    pendingChanges: null,
    isStateInvalid: false,
    isSuperseded: false,
    isStopped: false,
    isCanceled: () => checkpointer.isSuperseded || checkpointer.isStopped,
  }
  return checkpointer
}

/** Appends changes, given the log before them. Resolves once they are durable. */
export const storeChanges = (
  checkpointer: Checkpointer,
  changes: readonly StoredChange[],
  log: Log,
): Promise<void> => {
  for (const change of changes) addChange(checkpointer.cost, change, log)
  checkpointer.pendingChanges?.push(...changes)
  return checkpointer.watchWrite(checkpointer.storage.append(changes))
}

/**
 * Checks the server's snapshot, and then replaces the stored changes. A caller that pauses the server
 * passes `watch` to warn if the write hangs. In the background, a long write is normal.
 */
const writeCheckpoint = async (
  checkpointer: Checkpointer,
  server: Server,
  watch: (write: Attempt) => Attempt = identity,
): Attempt => {
  const { settings, storage, cost, isCanceled } = checkpointer
  const removedBytes = cost.obsoleteBytes
  cost.replayMs = 0
  cost.hasNewSnapshot = false
  const changes = [...checkpointOf(settings.constants, server)]
  checkpointer.pendingChanges = changes
  const size =
    server.snapshot.lastIncludedIndex === 0
      ? 0
      : await checkSnapshot(checkpointer, server.snapshot).catch(E.toError)
  checkpointer.pendingChanges = null
  if (isCanceled()) return E.left(new Error('the checkpoint was canceled'))
  checkpointer.isStateInvalid = size instanceof Error
  if (size instanceof Error) return E.left(size)
  const stored = await watch(storage.replace(changes, isCanceled))
  if (E.isRight(stored)) {
    cost.stateBytes = size
    cost.obsoleteBytes -= removedBytes
  }
  return stored
}

/**
 * Starts a checkpoint in the background if one is due. Call this function between steps, when all of the
 * server's changes have been appended.
 */
export const startCheckpoint = (
  checkpointer: Checkpointer,
  server: Server,
): Attempt | undefined => {
  const { storage, cost, warn } = checkpointer
  if (checkpointer.running !== null || !isCheckpointDue(cost)) return undefined
  checkpointer.running = writeCheckpoint(checkpointer, server).then((stored) => {
    checkpointer.running = null
    if (E.isLeft(stored) && !checkpointer.isCanceled())
      warn(
        `could not write a snapshot, so ${storage.name} will grow until a retry succeeds: ${stored.left.message}`,
      )
    return stored
  })
  return checkpointer.running
}

/** Stores a snapshot together with its state. The server must take no step until the promise settles. */
export const storeFullSnapshot = async (checkpointer: Checkpointer, server: Server): Attempt => {
  const { watchWrite, running } = checkpointer
  checkpointer.isSuperseded = true
  if (running !== null) await watchWrite(running)
  checkpointer.isSuperseded = false
  return writeCheckpoint(checkpointer, server, watchWrite)
}

/** Stores a snapshot that the server has just taken, given the log before it. */
export const storeOwnSnapshot = async (
  checkpointer: Checkpointer,
  server: Server,
  log: Log,
): Attempt => {
  const { settings, storage, cost, running, isStateInvalid } = checkpointer
  // With more markers, the storage would grow without a bound while checkpoints fail or lag. Without them,
  // the log fills up and the server refuses commands.
  if (isStorageFull(cost, settings.maxLogBytes)) {
    // A retry in the background would check the same invalid state forever, even if a command has fixed it.
    if (isStateInvalid) return storeFullSnapshot(checkpointer, server)
    if (running === null) demandCheckpoint(cost)
    return E.left(new Error(`an earlier snapshot has not been written to ${storage.name} yet`))
  }
  // A state that is not JSON cannot be sent, so a follower that lags needs the log to stay in memory.
  const { state } = server.snapshot.machine
  const maxSteps = isSuspect(state) ? Infinity : IMMEDIATE_STEPS
  const { found } = runAtOnce(findNonJson({ state }), maxSteps)
  if (found !== undefined) return E.left(new Error(found))
  clearSuspicion(state)
  const split = E.tryCatch(() => splitSnapshot(checkpointer, server.snapshot), E.toError)
  if (E.isLeft(split)) return split
  await storeChanges(checkpointer, [{ snapshotAt: server.snapshot.lastIncludedIndex }], log)
  return E.right(undefined)
}
