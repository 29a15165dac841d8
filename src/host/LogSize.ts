/**
 * Keeps the log within `maxLogBytes`. Once the applied entries take half of that, the server takes a
 * snapshot, which a leader may postpone for a slow follower until they take three quarters. If the log
 * fills up anyway, a leader rejects commands and a follower drops them.
 */
import { logChangeOf } from '../raft/Effect.ts'
import { type Entry, isRegistration, type Log, slice } from '../raft/Log.ts'
import type { Message } from '../raft/Message.ts'
import type { Index } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import type { HostSettings } from './HostSettings.ts'
import type { HostStep } from './HostStep.ts'

/** The size of the entries after the snapshot. */
export interface LogSize {
  readonly bytes: number
  /** The part that a snapshot would discard. */
  readonly appliedBytes: number
}

/** The approximate size of an entry without its command. */
export const ENTRY_BYTES = 64

/** Returns the size of an entry, counting one byte per UTF-16 code unit of its command. */
export const entryBytes = (entry: Entry): number =>
  ENTRY_BYTES + ('value' in entry ? (entry.value?.length ?? 0) : 0)

const bytesBetween = (log: Log, after: Index, through: Index): number =>
  slice(log, after + 1, through).reduce((sum, entry) => sum + entryBytes(entry), 0)

/** Measures a server's whole log. */
export const logSizeOf = ({ log, lastApplied }: Server): LogSize => ({
  bytes: bytesBetween(log, 0, log.length),
  appliedBytes: bytesBetween(log, 0, lastApplied),
})

/** Returns the size after a step. Except after a snapshot, it measures only the entries that changed. */
export const logSizeAfter = (size: LogSize, { before, after, effects }: HostStep): LogSize => {
  if (after.snapshot !== before.snapshot) return logSizeOf(after)
  const keep = effects.reduce(
    (least, effect) => Math.min(least, logChangeOf(effect)?.keep ?? least),
    before.log.length,
  )
  const deleted = bytesBetween(before.log, keep, before.log.length)
  const appended = bytesBetween(after.log, keep, after.log.length)
  const applied = bytesBetween(after.log, before.lastApplied, after.lastApplied)
  return { bytes: size.bytes - deleted + appended, appliedBytes: size.appliedBytes + applied }
}

/** Returns true if the size of the log calls for a snapshot. */
export const isLogLarge = ({ maxLogBytes }: HostSettings, { appliedBytes }: LogSize): boolean =>
  appliedBytes >= maxLogBytes / 2

/** Returns true if a snapshot can no longer wait for a follower. */
export const isSnapshotUrgent = ({ maxLogBytes }: HostSettings, size: LogSize): boolean =>
  size.appliedBytes >= 0.75 * maxLogBytes

/** Returns true if only a snapshot can make room for another command. */
export const isLogFull = ({ maxLogBytes }: HostSettings, { appliedBytes }: LogSize): boolean =>
  appliedBytes >= maxLogBytes

/** Returns true if the server must wait for its disk before it appends more commands. */
export const isDiskBehind = ({ maxUnsyncedWrites }: HostSettings, { stored }: Server): boolean =>
  stored.length > maxUnsyncedWrites

export const isFromClient = (entry: Entry): boolean =>
  isRegistration(entry) || ('value' in entry && entry.value !== null)

/**
 * Returns true for a request whose commands a follower cannot take now. The follower drops it, and the
 * leader sends it again. Heartbeats and a new leader's no-op still get through.
 *
 * Uncommitted entries alone never make a follower refuse more, because it may need the later entries
 * to commit or replace them. The leader's own limit bounds them instead.
 */
export const lacksRoomFor = (
  settings: HostSettings,
  s: Server,
  size: LogSize,
  m: Message,
): boolean => {
  if (m.type !== 'AppendEntriesRequest' || m.term !== s.currentTerm) return false
  const isApplyingBehind = size.bytes >= settings.maxLogBytes && s.lastApplied < s.commitIndex
  const isFull = isDiskBehind(settings, s) || isLogFull(settings, size) || isApplyingBehind
  return isFull && m.entries.some(isFromClient)
}
