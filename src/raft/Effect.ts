/** The rules perform no I/O. Instead, they return a list of effects for the host to perform. */
import type { Entry } from './Log.ts'
import type { Message } from './Message.ts'
import type { AppliedState, ClientResponse } from './StateMachine.ts'
import type { Index, ServerId, Term } from './Scalars.ts'
import type { Snapshot } from './Server.ts'

/**
 * An instruction to the host. The host must perform effects in the order in which they are listed,
 * except that it restarts a timer as soon as `step` returns.
 */
export type Effect =
  /**
   * Write the change to stable storage atomically, after all earlier writes and before performing
   * any later effect (Figure 2). See docs/reference/storage-contract.md.
   */
  | { readonly _tag: 'Persist'; readonly change: DiskChange }
  /**
   * Start an asynchronous log write, ordered after all earlier writes (dissertation §10.2.1).
   * Deliver a WriteCompleted event once the write is durable.
   */
  | { readonly _tag: 'Write'; readonly change: LogChange }
  /** Send the message. It may be lost, duplicated, delayed or reordered, but not corrupted. */
  | { readonly _tag: 'Send'; readonly message: Message }
  /**
   * Restart the election timer with a new random timeout (§5.2). Do not wait for a Persist, and
   * discard any undelivered timeout of the old timer. With `LeaseRead`, a follower whose old timer
   * expires during the write would otherwise confirm the leader's lease and then campaign.
   */
  | { readonly _tag: 'ResetElectionTimer' }
  /** Restart the lease timer (dissertation §6.4.1). Deliver LeaseTimeout when it expires. */
  | { readonly _tag: 'ResetLeaseTimer' }
  /**
   * Serve reads from the state machine that this step returned, which has applied at least the entries
   * through `index` (dissertation §6.4). The effect covers the reads waiting for `round` or, under a
   * lease, the read that just arrived.
   */
  | { readonly _tag: 'AnswerRead'; readonly round: number; readonly index: Index }
  /**
   * A committed entry has been applied to the state machine (§5.3). Send `reply` to the client, if
   * any, that is waiting for the entry with this index and term. The reply is null if the entry did
   * not come from a client.
   */
  | {
      readonly _tag: 'Apply'
      readonly index: Index
      readonly entry: Entry
      readonly reply: ClientResponse | null
    }

/** A log update: keep the entries through index `keep`, delete the rest, and then add `append`. */
export interface LogChange {
  readonly keep: Index
  readonly append: readonly Entry[]
}

/** An atomic update to the disk, serializable as JSON. Absent fields keep their values. */
export interface DiskChange {
  readonly currentTerm?: Term
  readonly votedFor?: ServerId | null
  readonly log?: LogChange
  /** A new snapshot, which replaces the log entries that it covers (§7). */
  readonly snapshot?: Snapshot
  /** The new commitIndex, which is persisted only with `ConfigurationAppliedLate`. */
  readonly commitIndex?: Index
  /** The new lastApplied, which is persisted only with `ConfigurationAppliedLate`. */
  readonly lastApplied?: Index
  /** The new state of the state machine, which is persisted only with `ConfigurationAppliedLate`. */
  readonly machine?: AppliedState
}

export const persist = (change: DiskChange): Effect => ({ _tag: 'Persist', change })

/** Returns the log change in a Persist or Write effect, or undefined if the effect has none. */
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
