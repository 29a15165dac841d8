/** What a rule asks of the world around it, in the order in which it is to be done. */
import type { ClientResponse } from './ClientSessions.ts'
import type { Entry } from './Log.ts'
import type { Message } from './Message.ts'
import type { AppliedState } from './StateMachine.ts'
import type { Index, ServerId, Snapshot, Term } from './Server.ts'

/** What a host is to do, in the order of the list that it stands in. */
export type Effect =
  /**
   * Put this on stable storage, whole or not at all, before anything behind it is done (Figure 2,
   * 5.5). Those of one step may be written together.
   */
  | { readonly _tag: 'Persist'; readonly change: DiskChange }
  /**
   * Begin to write a change of the log, behind the writes that have begun before; when it is on
   * stable storage the server is to be told so, by WriteCompleted (dissertation, 10.2.1).
   */
  | { readonly _tag: 'Write'; readonly change: LogChange }
  /** It may be lost, repeated, late or overtaken, but arrives as it is or not at all (5.1, 5.5). */
  | { readonly _tag: 'Send'; readonly message: Message }
  /** Begin a new election timeout, of a new random length (5.2). */
  | { readonly _tag: 'ResetElectionTimer' }
  /** Begin the time of a lease anew, from now (dissertation, 6.4.1). */
  | { readonly _tag: 'ResetLeaseTimer' }
  /**
   * Answer the reads that wait for a round, or, during a lease, the one that has just come, from the
   * state machine as it is: all entries up to `index`, at least, are applied (dissertation, 6.4).
   */
  | { readonly _tag: 'AnswerRead'; readonly round: number; readonly index: Index }
  /**
   * A committed entry has been applied to the state machine (5.3): whoever waits for the entry of
   * this index and term gets the answer; null: the entry is nobody's.
   */
  | {
      readonly _tag: 'Apply'
      readonly index: Index
      readonly entry: Entry
      readonly answer: ClientResponse | null
    }

/** The log keeps its entries up to index `keep` and continues with `append`. */
export interface LogChange {
  readonly keep: Index
  readonly append: readonly Entry[]
}

/** What changes on disk; what is absent stays. It is plain JSON. */
export interface DiskChange {
  readonly currentTerm?: Term
  readonly votedFor?: ServerId | null
  readonly log?: LogChange
  /** The log goes on behind it (7). */
  readonly snapshot?: Snapshot
  /** With `ConfigurationAppliedLate` alone. */
  readonly commitIndex?: Index
  /** With `ConfigurationAppliedLate` alone. */
  readonly lastApplied?: Index
  /** With `ConfigurationAppliedLate` alone. */
  readonly machine?: AppliedState
}

export const persist = (change: DiskChange): Effect => ({ _tag: 'Persist', change })

/** What an effect writes of the log, at once or in its own time. */
export const logChangeOf = (effect: Effect): LogChange | undefined => {
  if (effect._tag === 'Write') return effect.change
  return effect._tag === 'Persist' ? effect.change.log : undefined
}

export const send = (message: Message): Effect => ({ _tag: 'Send', message })

export const answerRead = (round: number, index: Index): Effect => ({
  _tag: 'AnswerRead',
  round,
  index,
})

export const resetElectionTimer: Effect = { _tag: 'ResetElectionTimer' }
