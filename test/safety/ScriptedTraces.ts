/** Builds short traces of three servers and runs the safety monitor on them. */
import { createLoggedFields, noteFields } from '../../src/safety/LoggedFields.ts'
import { createMonitor } from '../../src/safety/Monitor.ts'
import type { SafetyResult } from '../../src/safety/SafetyResult.ts'
import type { ObservedEntry, ObservedState } from '../../src/trace/Observed.ts'
import { FORMAT, type TraceHeader, type TraceLine, VERSION } from '../../src/trace/RaftTrace.ts'

/** A whole log. A number stands for a command from that term. */
type ShortLog = readonly (number | ObservedEntry)[]

const entriesOf = (log: ShortLog): readonly ObservedEntry[] =>
  log.map((entry) => (typeof entry === 'number' ? { term: entry, value: 'x' } : entry))

/** Returns a builder of lines that name no action, and so may stand for any steps. */
const inRole =
  (role: 'Follower' | 'Candidate' | 'Leader') =>
  (server: string, currentTerm: number, log: ShortLog, more: ObservedState = {}): TraceLine => ({
    server,
    state: { role, currentTerm, log: entriesOf(log), commitIndex: 0, ...more },
  })

export const follower = inRole('Follower')
export const candidate = inRole('Candidate')
export const leader = inRole('Leader')

/** Returns a step in which a follower, whose line is `after`, votes for `source`. */
export const grantVote = (
  after: TraceLine,
  source: string,
  lastLogIndex = 0,
  lastLogTerm = 0,
): TraceLine => {
  const term = after.state?.currentTerm ?? 0
  return {
    ...after,
    message: { type: 'RequestVoteRequest', source, term, lastLogIndex, lastLogTerm },
    state: { ...after.state, votedFor: source },
    sent: [{ type: 'RequestVoteResponse', dest: source, term, voteGranted: true }],
  }
}

/** Returns a step in which a follower, whose line is `after`, acknowledges `log` to leader s1. */
export const acknowledge = (after: TraceLine, log: ShortLog): TraceLine => {
  const term = after.state?.currentTerm ?? 0
  const entries = entriesOf(log)
  return {
    ...after,
    message: {
      type: 'AppendEntriesRequest',
      source: 's1',
      term,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries,
    },
    sent: [
      { type: 'AppendEntriesResponse', dest: 's1', term, success: true, matchIndex: log.length },
    ],
  }
}

/** Returns the monitor's result for `lines`, which follow a header on line 1. */
export const monitorLines = (
  lines: readonly TraceLine[],
  header: Partial<TraceHeader> = {},
): SafetyResult => {
  const logged = createLoggedFields()
  for (const line of lines) noteFields(logged, line)
  const monitor = createMonitor(
    { format: FORMAT, version: VERSION, servers: ['s1', 's2', 's3'], ...header },
    header.order ?? 'causal',
    () => ({ file: 'run', line: 1 }),
    logged,
  )
  for (const [k, line] of lines.entries()) monitor.add(line, { file: 'run', line: k + 2 })
  return monitor.finish()
}
