/** The variables of a server, as far as the trace shows them. */
import type { ObservedState } from '../trace/Observed.ts'

/**
 * Copies the variables that the monitor reads from a logged state. Every key is present, so that
 * all states have one shape and JavaScript engines can read them quickly.
 */
export const knownStateOf = (shown: ObservedState | undefined) => ({
  currentTerm: shown?.currentTerm,
  votedFor: shown?.votedFor,
  role: shown?.role,
  commitIndex: shown?.commitIndex,
  lastApplied: shown?.lastApplied,
  durableIndex: shown?.durableIndex,
  configuration: shown?.configuration,
  matchIndex: shown?.matchIndex,
  snapshot: shown?.snapshot,
  log: shown?.log,
  logTail: shown?.logTail,
  lastLogIndex: shown?.lastLogIndex ?? shown?.logLength,
  lastLogTerm: shown?.lastLogTerm,
})

export type MutableState = ReturnType<typeof knownStateOf>

/** A server's variables, each of which is undefined if it is unknown. */
export type KnownState = Readonly<MutableState>
