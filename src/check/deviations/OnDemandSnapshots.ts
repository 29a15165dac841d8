/**
 * Remembers the snapshots that may have been made on demand, because they were sent before the trace showed
 * that their sender had stored them.
 */
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import type { SentSnapshot, SnapshotTransfer, TransfersOfLine } from './SnapshotTransfers.ts'

interface OnDemandTracker {
  /** Takes the snapshots of each line, in the order of checking. */
  readonly add: (server: string, snapshots: TransfersOfLine) => void
  readonly has: (transfer: SnapshotTransfer) => boolean
}

export const createOnDemandTracker = (initial: TraceHeader['initial'] = {}): OnDemandTracker => {
  const keyOf = (server: string | undefined, index: number): string => `${index} ${server ?? ''}`
  /** The time at which each server's snapshot was first shown as stored. The header is at time 0. */
  const storedAt = new Map(
    Object.entries(initial).map(([id, { snapshot }]) => [
      keyOf(id, snapshot?.lastIncludedIndex ?? 0),
      0,
    ]),
  )
  /** The first send of each snapshot. */
  const sends: (SentSnapshot & { readonly time: number })[] = []
  const seen = new Set<string>()
  let time = 0
  return {
    add: (server, { stored, sent }) => {
      time++
      for (const key of stored.map((index) => keyOf(server, index)))
        if (!storedAt.has(key)) storedAt.set(key, time)
      for (const each of sent) {
        if (each.first === each.last && storedAt.has(keyOf(each.source, each.first))) continue
        const key = JSON.stringify(each)
        if (!seen.has(key)) sends.push({ ...each, time })
        seen.add(key)
      }
    },
    has: ({ source, dest, index }) =>
      sends.some(
        (sent) =>
          sent.first <= index &&
          index <= sent.last &&
          (sent.dest ?? dest) === dest &&
          (source ?? sent.source) === sent.source &&
          (storedAt.get(keyOf(sent.source, index)) ?? Infinity) > sent.time,
      ),
  }
}
