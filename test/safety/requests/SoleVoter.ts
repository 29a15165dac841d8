/** Builds runs in which the sole voter s1 executes commands, and clients talk to s2. */
import type { SafetyRule } from '../../../src/safety/Rules.ts'
import type { ObservedEntry } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import type { AppliedEntry } from '../../../src/trace/Requests.ts'
import { monitorLines } from '../ScriptedTraces.ts'

export const HEADER: Partial<TraceHeader> = {
  servers: ['s1', 's2'],
  initialVoters: ['s1'],
  complete: ['changes', 'steps', 'arrivals'],
  order: 'real-time',
}

export const ELECTED: TraceLine = {
  server: 's1',
  action: 'Timeout',
  state: { role: 'Leader', currentTerm: 1, log: [], commitIndex: 0, lastApplied: 0 },
}

/** Returns the step in which the sole voter appends, commits and applies a command. */
export const apply = (
  index: number,
  entry: string | ObservedEntry,
  effect?: Omit<AppliedEntry, 'index'>,
): TraceLine => ({
  server: 's1',
  action: 'ClientRequest',
  state: {
    logTail: {
      from: index,
      entries: [{ term: 1, ...(typeof entry === 'string' ? { value: entry } : entry) }],
    },
    commitIndex: index,
    lastApplied: index,
  },
  ...(effect && { applied: [{ index, ...effect }] }),
})

export const arrive = (command: string): TraceLine => ({
  server: 's2',
  results: { arrived: [command] },
})
export const succeed = (command: string, value: unknown): TraceLine => ({
  server: 's2',
  results: { succeeded: [{ command, value }] },
})
export const BEGIN: TraceLine = { server: 's1', reads: { begun: ['r'] } }
export const serve = (key: string, value: unknown): TraceLine => ({
  server: 's1',
  reads: { served: [{ id: 'r', key, value }] },
})

export const statusOf =
  (rule: SafetyRule) =>
  (lines: readonly TraceLine[], header: Partial<TraceHeader> = {}) =>
    monitorLines([ELECTED, ...lines], { ...HEADER, ...header }).rules[rule].status

export const executions = statusOf('ExecutedAtMostOnce')
export const responses = statusOf('ResponseMatchesEntry')
export const reads = statusOf('ReadMatchesState')
export const successes = statusOf('SucceededCommandCommitted')

export const suspicionIn = (lines: readonly TraceLine[], header: Partial<TraceHeader> = {}) =>
  monitorLines([ELECTED, ...lines], { ...HEADER, ...header }).suspectedViolation?.rule
