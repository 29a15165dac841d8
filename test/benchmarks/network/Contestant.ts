/**
 * The interface between the virtual network and a Raft implementation. A contestant runs three
 * servers, numbered from 0, and elects server 0. It keeps its own messages and writes, and the network
 * decides when each one completes. Only writes of log entries take time.
 */

/** The size of an entry without its command, both on a link and in a leader's window. */
export const ENTRY_OVERHEAD_BYTES = 64
export const TICK_MS = 10
export const HEARTBEAT_MS = 100
/** The minimum election timeout. The maximum is twice as long. */
export const ELECTION_TIMEOUT_MS = 500

/** Everything that happens to the servers at one time. */
export interface TurnInput {
  readonly nowMs: number
  /** True once per `TICK_MS`. */
  readonly isTick: boolean
  /** The ids of the messages that arrive and of the writes that become durable, in order. */
  readonly completed: readonly number[]
  /** The number of new commands for server 0. */
  readonly proposals: number
  /** True if a linearizable read arrives at server 0. */
  readonly startsRead: boolean
}

export interface StartedSend {
  readonly id: number
  readonly from: number
  readonly to: number
  /** The number of entries in the message. */
  readonly entries: number
}

export interface StartedWrite {
  readonly id: number
  readonly server: number
}

/** The operations that the servers started in a turn, and their state after it. */
export interface TurnOutput {
  readonly sends: readonly StartedSend[]
  readonly writes: readonly StartedWrite[]
  /** The number of commands that each server has applied so far. */
  readonly applied: readonly number[]
  readonly hasServedRead: boolean
  /** True if server 0 is the leader. */
  readonly isLeader: boolean
}

export interface RunningContestant {
  readonly turn: (input: TurnInput) => Promise<TurnOutput>
  readonly stop: () => void
}

/** Starts three servers with empty logs. All of their commands will have the given size. */
export type Contestant = (commandBytes: number) => RunningContestant
