/**
 * Maps a snapshot of any number of chunks onto the specification's snapshot, which has exactly two. The
 * first request of a transfer stands for the first chunk, and the request that completes it for the
 * second. The trace therefore shows when a snapshot is installed, but not the offsets in between.
 */
import type { ObservedMessage } from './Observed.ts'
import type { TraceLine } from './RaftTrace.ts'

const isRequest = (m: ObservedMessage): boolean =>
  'type' in m && m.type === 'InstallSnapshotRequest'

const withTwoChunks = (m: ObservedMessage): ObservedMessage => {
  if (m.offset === undefined) return m
  const { data: _data, ...rest } = m
  if (m.offset === 0) return rest
  return { ...rest, offset: 1, ...(isRequest(m) && { done: true }) }
}

/**
 * Returns the line with its offsets in units of the specification's chunks. A leader sends the second
 * chunk whenever its offset is positive. A follower that still needs more chunks after a request handles
 * that request as a duplicate of the first one.
 */
export const inTwoChunks = (line: TraceLine): TraceLine => {
  const { action, args, message, state, sent = [] } = line
  const needsMore = sent.some((m) => !isRequest(m) && (m.offset ?? 0) > 0)
  const offsets = Object.entries(state?.snapshotOffset ?? {}).map(
    ([peer, offset]) => [peer, Math.min(offset, 1)] as const,
  )
  return {
    ...line,
    ...(action === 'InstallSnapshot' && args?.j !== undefined && { args: { j: args.j } }),
    ...(message !== undefined && {
      message: withTwoChunks(needsMore ? { ...message, offset: 0, done: false } : message),
    }),
    ...(offsets.length > 0 && { state: { ...state, snapshotOffset: Object.fromEntries(offsets) } }),
    sent: sent.map(withTwoChunks),
  }
}
