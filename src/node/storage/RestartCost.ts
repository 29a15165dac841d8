/**
 * Estimates the work of a restart, which decides when to write a checkpoint. One is due when replaying the
 * changes that it would remove takes as long as loading the state. A restart then takes about twice the
 * minimum, and the cost of checkpoints per entry does not grow with the state (dissertation §5.1.2).
 */
import { entryBytes } from '../../host/LogSize.ts'
import { type Log, slice } from '../../raft/Log.ts'
import type { StoredChange } from './Storage.ts'

/** The rough speed at which a restart reads a state. It reads commands at half of this speed. */
const STATE_BYTES_PER_MS = 100_000
/** The rough time to replay an entry or a vote, apart from its size and the time in `apply`. */
const REPLAY_MS = 0.02
/** The approximate size of a stored term and vote. */
const VOTE_BYTES = 128
/** The size of the obsolete changes that are worth removing even if the server takes no snapshot. */
const SPARE_BYTES = 16 * 1024 * 1024

export interface RestartCost {
  /** The approximate size of the stored state. */
  stateBytes: number
  /** The approximate size of the stored changes that have been overwritten or compacted. */
  obsoleteBytes: number
  /** The time to replay the changes that have become obsolete since the last attempt at a checkpoint. */
  replayMs: number
  /** True if the server has taken a snapshot since that attempt. */
  hasNewSnapshot: boolean
}

const replayMsOf = (count: number, bytes: number): number =>
  count * REPLAY_MS + (2 * bytes) / STATE_BYTES_PER_MS

/** Returns the size of each entry or vote that a change makes obsolete, given the log before it. */
const sizesObsoletedBy = (change: StoredChange, log: Log): readonly number[] => {
  if ('snapshotAt' in change) return slice(log, 1, change.snapshotAt).map(entryBytes)
  if (change.log === undefined) return [VOTE_BYTES]
  return slice(log, change.log.keep + 1, log.length).map(entryBytes)
}

/** Accounts for a stored change, given the log before it. */
export const addChange = (cost: RestartCost, change: StoredChange, log: Log): void => {
  const sizes = sizesObsoletedBy(change, log)
  const bytes = sizes.reduce((sum, size) => sum + size, 0)
  cost.obsoleteBytes += bytes
  cost.replayMs += replayMsOf(sizes.length, bytes)
  cost.hasNewSnapshot ||= 'snapshotAt' in change
}

/**
 * Returns true if a checkpoint is worth writing. It does not always wait for a snapshot, because a cluster
 * that keeps electing leaders without committing anything never takes one.
 */
export const isCheckpointDue = (cost: RestartCost): boolean => {
  // A failed attempt resets only the time, so the second condition spaces the retries.
  const hasMuchToRemove =
    cost.obsoleteBytes >= SPARE_BYTES && cost.replayMs >= replayMsOf(0, SPARE_BYTES)
  return (
    (cost.hasNewSnapshot || hasMuchToRemove) &&
    cost.replayMs >= cost.stateBytes / STATE_BYTES_PER_MS
  )
}

/** Makes a checkpoint due at once. */
export const demandCheckpoint = (cost: RestartCost): void => {
  cost.replayMs = Infinity
  cost.hasNewSnapshot = true
}

/** Returns true if the storage must not collect any more compacted entries. */
export const isStorageFull = (cost: RestartCost, maxLogBytes: number): boolean =>
  cost.obsoleteBytes >= 2 * Math.max(cost.stateBytes, maxLogBytes, SPARE_BYTES)
