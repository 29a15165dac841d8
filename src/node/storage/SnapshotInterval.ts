/**
 * Brings a snapshot forward when `apply` is slow. A restart applies the entries after the last snapshot
 * again, so with 10,000 commands of 5 ms, a cluster that restarts would commit nothing for 50 seconds.
 */
import type { Host, HostSettings } from '../../host/Host.ts'
import type { Index } from '../../raft/Scalars.ts'

/** The time in `apply` after which a snapshot is due. */
const MAX_APPLY_MS = 1000

/** The entries that a server has applied since its last snapshot, or its last attempt at one. */
export interface SnapshotInterval {
  readonly start: Index
  readonly applyMs: number
  /**
   * The host's settings for this interval. Lowering `snapshotEvery`, instead of forcing a snapshot, lets a
   * leader postpone it as usual for a follower that is catching up.
   */
  readonly settings: HostSettings
}

/** Returns the interval after a turn in which the server spent `spentMs` applying entries. */
export const intervalAfter = (
  configured: HostSettings,
  before: SnapshotInterval,
  { server, compactedAt }: Host<unknown>,
  spentMs: number,
): SnapshotInterval => {
  const start = Math.max(compactedAt.index, server.snapshot.lastIncludedIndex)
  if (start !== before.start) return { start, applyMs: 0, settings: configured }
  if (spentMs === 0) return before
  const applyMs = before.applyMs + spentMs
  const snapshotEvery = server.lastApplied - start
  const isDue = applyMs >= MAX_APPLY_MS && snapshotEvery < before.settings.snapshotEvery
  return { start, applyMs, settings: isDue ? { ...configured, snapshotEvery } : before.settings }
}
