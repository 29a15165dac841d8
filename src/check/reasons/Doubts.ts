/** Why a line can leave a trace undecided: what a report names as the limit that was reached, and what helps. */
import type { CheckLimits } from '../known/Memory.ts'

interface Reached {
  readonly limit: (limits: CheckLimits, detail: string) => string
  /** What to log, or to ask for, so that the next run is decided. */
  readonly remedy: string
}

const action = 'name the action of each line'

export const doubts = {
  // Of the ways to explain a line some are missing, with which a later line could have conformed.
  manyInstances: {
    limit: ({ perLine }) => `${perLine} action instances for one line`,
    remedy: `${action} and all of its messages, or give a higher --per-line`,
  },
  manySends: {
    limit: ({ perLine }) => `${perLine} action instances that one line may have sent with`,
    remedy: 'log what each line sent, or give a higher --per-line',
  },
  manyStates: {
    limit: ({ states }) => `${states} states of one server`,
    remedy: `${action}, or give a higher --states`,
  },
  manyStarts: {
    limit: ({ states }, server) => `${states} states that ${server} may start in`,
    remedy: 'say commitIndex and votedFor in "initial"',
  },

  // Nothing that is known explains the line, but something may that nobody told.
  lostSteps: {
    limit: (_, untold) => `what a Restart line without ${untold} tells of steps lost before it`,
    remedy: 'show it in the line of each Restart',
  },
  commandWithoutPlace: {
    limit: () => 'what a command shown without its term and index can tell',
    remedy: 'show entries with their terms, in log or logTail',
  },
  messageFromBefore: {
    limit: () => 'what a message from before the trace can tell that is shown in part',
    remedy: 'show messages whole, or begin the trace when the servers start',
  },
  snapshotFromBefore: {
    limit: () => 'what of a snapshot had arrived before the trace',
    remedy: 'begin the trace before the snapshot is sent',
  },
  entryOfLeader: {
    limit: () => 'what a leader can have appended in a line without an action',
    remedy: `${action}, and show what a leader appends in log or logTail`,
  },
  // A property is broken, but perhaps in a log alone that the leader never had.
  logOfLeader: {
    limit: () => 'what a leader can have appended, of whose log several ends are possible',
    remedy: `${action}, and show what a leader appends in log or logTail`,
  },
} as const satisfies Readonly<Record<string, Reached>>

export type InconclusiveReason = keyof typeof doubts
