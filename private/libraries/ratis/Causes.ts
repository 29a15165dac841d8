/** Tests a trace of Apache Ratis for the cause of its failure. The lines end with the failing one. */
import deepEqual from 'deep-eql'
import type { ObservedEntry } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { servedIds } from '../../../src/trace/Requests.ts'
import { receivedAs } from '../runner/FailedStep.ts'

type Lines = readonly TraceLine[]

/** Returns the lines of the last line's server. */
const ownLines = (lines: Lines): Lines =>
  lines.filter(({ server }) => server === lines.at(-1)?.server)

/** Returns the configuration of the last line's server. */
const configurationAfter = (lines: Lines) =>
  ownLines(lines).findLast(({ state }) => state?.configuration)?.state?.configuration

/** Returns the entries that one server's lines have logged, by index. Compacted entries stay. */
const logAfter = (own: Lines): readonly (ObservedEntry | undefined)[] => {
  const log: ObservedEntry[] = []
  for (const { from, entries } of own.flatMap(({ state }) => state?.logTail ?? [])) {
    log.length = from
    log.push(...entries)
  }
  return log
}

/** Returns true for a configuration entry, including one that the harness logs as a command. */
const isConfiguration = (entry: ObservedEntry | undefined): boolean =>
  entry?.configuration !== undefined || entry?.value === 'same configuration'

/** Returns the trace through each line that may have sent the last line's message. */
const sendsOf = (lines: Lines): readonly Lines[] =>
  lines.flatMap(({ sent = [] }, k) =>
    sent.some((message) => deepEqual(message, lines.at(-1)?.message))
      ? [lines.slice(0, k + 1)]
      : [],
  )

/** Returns the first index and the entries of the last line's AppendEntries request. */
const appendOf = (lines: Lines) => {
  const { prevLogIndex = 0, entries = [] } = lines.at(-1)?.message ?? {}
  return { first: prevLogIndex + 1, entries }
}

/**
 * Returns true if an earlier read of the term can have had the served read's index. The trace does not
 * show when a follower's read reaches the leader, so such a read can have had any index.
 */
export const followsEarlierRead = (lines: Lines): boolean => {
  const [id = ''] = servedIds(lines.at(-1)?.reads)
  const begins = lines.filter(({ reads }) => reads?.begun)
  const position = begins.findIndex(({ reads }) => reads?.begun?.includes(id))
  const read = begins[position]?.state
  return begins
    .slice(0, Math.max(0, position))
    .some(
      ({ state }) =>
        state?.currentTerm === read?.currentTerm &&
        (state?.role !== 'Leader' ||
          read?.role !== 'Leader' ||
          state.commitIndex === read.commitIndex),
    )
}

/** Returns true if the last line appends the first entry of its leader's term. */
export const startsTerm = (lines: Lines): boolean => {
  const [before, after] = ownLines(lines).slice(-2)
  return before?.state?.lastLogTerm !== after?.state?.lastLogTerm
}

/** Returns true if a server's configuration differs from that of the leader that appended its last entry. */
const hasWrongConfiguration = (lines: Lines): boolean => {
  const { lastLogIndex, lastLogTerm } = lines.at(-1)?.state ?? {}
  const append = lines.findIndex(
    ({ state }) => state?.lastLogIndex === lastLogIndex && state?.lastLogTerm === lastLogTerm,
  )
  return !deepEqual(configurationAfter(lines.slice(0, append + 1)), configurationAfter(lines))
}

/** Returns true if a request ends before a configuration in the log, or has one at or after a conflict. */
export const dropsLoggedConfiguration = (lines: Lines): boolean => {
  const { first, entries } = appendOf(lines)
  const log = logAfter(ownLines(lines).slice(0, -1))
  const conflict = entries.findIndex(({ term }, k) => (log[first + k]?.term ?? term) !== term)
  const dropped = conflict < 0 ? log.slice(first + entries.length) : entries.slice(conflict)
  return entries.length > 0 && dropped.some(isConfiguration) && hasWrongConfiguration(lines)
}

/** Returns true if a request removes a configuration that came with a snapshot request, and brings none. */
export const dropsSnapshotConfiguration = (lines: Lines): boolean => {
  const { first, entries } = appendOf(lines)
  const sends = lines.flatMap((line, k) =>
    line.server === lines.at(-1)?.server && receivedAs(line, 'InstallSnapshotRequest')
      ? sendsOf(lines.slice(0, k + 1))
      : [],
  )
  return (
    entries.length > 0 &&
    !entries.some(isConfiguration) &&
    hasWrongConfiguration(lines) &&
    sends.some((send) => logAfter(ownLines(send)).slice(first).some(isConfiguration))
  )
}

/**
 * Returns a value for each send of the last line's snapshot request whose configuration the follower now
 * uses. It is true if the follower has a later term, or entries that the leader appended after the send.
 */
const stalenessOfSends = (lines: Lines): readonly boolean[] => {
  const { currentTerm, lastLogTerm, lastLogIndex = 0 } = lines.at(-1)?.state ?? {}
  return sendsOf(lines)
    .filter((send) => deepEqual(configurationAfter(send), configurationAfter(lines)))
    .map((send) => {
      const leader = send.at(-1)?.state ?? {}
      const isOvertaken = lastLogTerm === currentTerm && lastLogIndex > (leader.lastLogIndex ?? 0)
      return currentTerm !== leader.currentTerm || isOvertaken
    })
}

/** Returns true if a follower adopts the configuration in a snapshot request that is out of date. */
export const adoptsStaleConfiguration = (lines: Lines): boolean =>
  stalenessOfSends(lines).includes(true)

/** Returns true if a follower adopts its leader's latest configuration before it has the entry. */
export const adoptsConfigurationEarly = (lines: Lines): boolean =>
  stalenessOfSends(lines).includes(false)

/** Returns true if the follower's entry at the snapshot's index had another term than the snapshot. */
export const conflictsWithSnapshot = (lines: Lines): boolean => {
  const { lastIncludedIndex = 0, lastIncludedTerm } = lines.at(-1)?.message ?? {}
  const entry = logAfter(ownLines(lines).slice(0, -1))[lastIncludedIndex]
  return entry !== undefined && entry.term !== lastIncludedTerm
}

/** Returns true if the latest server to win a vote or a pre-vote is a sole voter that is adding a second one. */
export const winsInSingleMode = (lines: Lines): boolean => {
  const win = lines.findLastIndex(
    ({ action }) => action === 'BecomeCandidate' || action === 'BecomeLeader',
  )
  const winner = lines[win]?.server ?? ''
  const { voters, newVoters = [] } = configurationAfter(lines.slice(0, win + 1)) ?? {}
  return deepEqual(voters, [winner]) && newVoters.length === 2 && newVoters.includes(winner)
}
