/** The reasons why a trace can be inconclusive, each with its message and a suggested remedy. */
import type { LineLocation } from '../../trace/RaftTrace.ts'
import type { CheckLimits } from '../state/CheckerState.ts'

interface InconclusiveMessage {
  readonly reason: (limits: CheckLimits, detail: string) => string
  /** The field to log or the option to pass in order to get a conclusive verdict. */
  readonly remedy: string
}

const counted = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? '' : 's'}`

const logActions = 'log the action on each line'

const inconclusiveReasons = {
  // The search was cut short, so it may have missed states or messages that a later line needs.
  tooManyInstances: {
    reason: ({ perLine }) => `reached the limit of ${counted(perLine, 'action instance')} per line`,
    remedy: `${logActions} along with all of its messages, or raise --per-line`,
  },
  tooManySends: {
    reason: ({ perLine }) =>
      `reached the limit of ${counted(perLine, 'action instance')} while listing the messages that this line may have sent`,
    remedy: 'log "sent" on each line, or raise --per-line',
  },
  tooManyStates: {
    reason: ({ states }) => `reached the limit of ${counted(states, 'possible state')} per server`,
    remedy: `${logActions}, or raise --states`,
  },
  tooManyInitialStates: {
    reason: ({ states }, server) =>
      `reached the limit of ${counted(states, 'possible initial state')} for ${server}`,
    remedy: 'add commitIndex and votedFor to "initial" in the header',
  },

  // The trace lacks information that is needed to match the line.
  lostSteps: {
    reason: (_, missingField) =>
      `this Restart line omits ${missingField}, so the steps lost in the crash cannot be reconstructed`,
    remedy: 'log all persistent state on each Restart line',
  },
  commandWithoutIndex: {
    reason: () =>
      'this line shows a command without its term or index, so the command cannot be matched to a log entry',
    remedy: 'log entries with their terms in "log" or "logTail"',
  },
  preTraceMessage: {
    reason: () =>
      "this line may have received a message from before the trace began, but it logs only some of the message's fields",
    remedy: 'log every field of each message, or begin the trace when the servers start',
  },
  preTraceSnapshot: {
    reason: () => 'this line may continue a snapshot transfer that started before the trace began',
    remedy: 'begin the trace before the snapshot is sent',
  },
  guessedEntry: {
    reason: () => 'this line may depend on entries that a leader appended but did not log',
    remedy: `${logActions}, and log each entry that a leader appends in "log" or "logTail". In a configuration, include "learners", even if it is empty`,
  },
  unknownSnapshot: {
    reason: () =>
      'this line deviates, and it shows a snapshot far beyond every entry that is known to be committed',
    remedy:
      'declare an existing snapshot under "initial" in the header, or correct lastIncludedIndex',
  },
  unknownBatch: {
    reason: ({ perLine }) =>
      `this line appends more than ${counted(perLine, 'command')} that it does not show`,
    remedy: 'correct the index, log the entries in "logTail", or raise --per-line',
  },
  contradictoryHeader: {
    reason: (_, server) => `the specification has no state that matches "initial" for ${server}`,
    remedy: 'correct "initial" in the header',
  },
} as const satisfies Readonly<Record<string, InconclusiveMessage>>

export type InconclusiveReason = keyof typeof inconclusiveReasons

/** Returns true if the line was too large to search, so that its closest valid step would be too costly as well. */
export const isLimit = (reason: InconclusiveReason): boolean =>
  !['commandWithoutIndex', 'preTraceMessage', 'preTraceSnapshot', 'guessedEntry'].includes(reason)

/** The line at which the search stopped. Later lines were not checked for conformance. */
export interface SearchStop extends LineLocation {
  /** The limit that was reached or the information that is missing, as a clause. */
  readonly reason: string
  /** The way to get a conclusive result, as an imperative clause. */
  readonly remedy: string
}

/** Describes a stop at `at`. `detail` is the server or field that the message names. */
export const stopAt = (
  at: LineLocation,
  cause: InconclusiveReason,
  limits: CheckLimits,
  detail = '',
): SearchStop => {
  const { reason, remedy } = inconclusiveReasons[cause]
  return { ...at, reason: reason(limits, detail), remedy }
}
