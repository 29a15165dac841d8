/**
 * Tracks which fields occur anywhere in a trace. With `"complete":["changes"]`, a variable that
 * occurs keeps its value, even its initial one, until a line shows another. The others are unknown.
 */
import type { ObservedState } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'

export const createLoggedFields = () => ({
  currentTerm: false,
  votedFor: false,
  role: false,
  commitIndex: false,
  lastApplied: false,
  durableIndex: false,
  /** True if any field shows the length of the log. */
  lastLogIndex: false,
  /** True if any field shows the term of an entry. */
  lastLogTerm: false,
  /** True if `log` or `logTail` is logged. */
  logTail: false,
  snapshot: false,
  digest: false,
  reads: false,
  results: false,
  /** True if `applied` or `executed` is logged. */
  applied: false,
  message: false,
  sent: false,
})

/** For each field, true once a line of any server has shown it. */
export type LoggedFields = ReturnType<typeof createLoggedFields>

const noteVariables = (logged: LoggedFields, state: ObservedState): void => {
  logged.currentTerm ||= state.currentTerm !== undefined
  logged.votedFor ||= state.votedFor !== undefined
  logged.role ||= state.role !== undefined
  logged.commitIndex ||= state.commitIndex !== undefined
  logged.lastApplied ||= state.lastApplied !== undefined
  logged.durableIndex ||= state.durableIndex !== undefined
  logged.logTail ||= (state.log ?? state.logTail) !== undefined
  logged.lastLogIndex ||= logged.logTail || (state.lastLogIndex ?? state.logLength) !== undefined
  logged.lastLogTerm ||= logged.logTail || state.lastLogTerm !== undefined
  logged.snapshot ||= state.snapshot !== undefined
}

/** Adds the fields of a line to `logged`. */
export const noteFields = (logged: LoggedFields, line: TraceLine): void => {
  logged.digest ||= line.digest !== undefined
  logged.reads ||= line.reads !== undefined
  logged.results ||= line.results !== undefined
  logged.applied ||= line.applied !== undefined || line.executed !== undefined
  logged.message ||= line.message !== undefined
  logged.sent ||= line.sent !== undefined
  if (line.state !== undefined) noteVariables(logged, line.state)
}

const BASIC_VARIABLES = [
  'currentTerm',
  'votedFor',
  'role',
  'commitIndex',
  'lastApplied',
  'lastLogIndex',
  'lastLogTerm',
] as const

/** Returns true once lines have shown every variable of basic Raft that the monitor reads. */
export const hasBasicVariables = (logged: LoggedFields): boolean =>
  BASIC_VARIABLES.every((name) => logged[name])
