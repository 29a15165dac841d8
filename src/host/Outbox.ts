/**
 * Turns the core's effects into disk and network operations. It combines the writes of a step, and
 * drops messages that carry nothing new, which is safe because Raft tolerates message loss.
 */
import type { DiskChange, LogChange } from '../raft/Effect.ts'
import { slice } from '../raft/Log.ts'
import type { AppendEntriesRequest, Message } from '../raft/Message.ts'
import type { ServerId } from '../raft/Server.ts'
import { type HostStep, leaderRequestIn } from './HostStep.ts'

/** A disk or network operation for the caller of the host to perform. */
export type IoEffect =
  /** Write the changes atomically, and wait until they are durable before going on (Figure 2). */
  | { readonly _tag: 'Persist'; readonly changes: readonly DiskChange[] }
  /** The step has now happened. If the server is traced, log the step before going on. */
  | { readonly _tag: 'Record'; readonly step: HostStep }
  /**
   * With AsynchronousStorage: start a log write, ordered after all earlier writes. Deliver one
   * WriteCompleted input once it is durable.
   */
  | { readonly _tag: 'Write'; readonly change: LogChange }
  /** Send the message. It may be lost, duplicated, delayed or reordered, but not corrupted. */
  | { readonly _tag: 'Send'; readonly message: Message }

/** A Write that has not completed. */
export interface WriteInProgress {
  /** The number of the core's Write effects that it combines. */
  readonly count: number
  /** On a follower, the request whose entries it writes. */
  readonly request: AppendEntriesRequest | null
}

/** The operations in flight. */
export interface Outbox {
  /** The writes in progress, oldest first. */
  readonly writes: readonly WriteInProgress[]
  /** On a leader, the last request sent to each peer since the last heartbeat. */
  readonly lastSent: ReadonlyMap<ServerId, Message>
}

export const emptyOutbox: Outbox = { writes: [], lastSent: new Map() }

const lastIndexIn = (m: AppendEntriesRequest): number => m.prevLogIndex + m.entries.length

/**
 * Returns true if `m` only repeats data from `last`, the previous request to the same peer. This
 * happens because the core sends all unacknowledged entries, or chunks, whenever it sends to a peer.
 */
const repeats = (last: Message | undefined, m: Message): boolean => {
  if (last?.term !== m.term) return false
  if (last.type === 'InstallSnapshotRequest' && m.type === last.type)
    return m.lastIncludedIndex === last.lastIncludedIndex && m.offset === last.offset
  return (
    last.type === 'AppendEntriesRequest' &&
    m.type === last.type &&
    m.entries.length > 0 &&
    m.prevLogIndex >= last.prevLogIndex &&
    lastIndexIn(m) === lastIndexIn(last) &&
    m.readRound === last.readRound
  )
}

const isReplication = ({ type }: Message): boolean =>
  type === 'AppendEntriesRequest' || type === 'InstallSnapshotRequest'

/** Sorts a step's effects by kind. Every step of every server passes through here, hence the loop. */
const sortEffects = ({ after, effects }: HostStep) => {
  const mutable = {
    changes: [] as DiskChange[],
    writeCount: 0,
    /** The length of the log prefix that no write changes. */
    keep: after.log.length,
    messages: [] as Message[],
  }
  for (const effect of effects)
    if (effect._tag === 'Persist') mutable.changes.push(effect.change)
    else if (effect._tag === 'Send') mutable.messages.push(effect.message)
    else if (effect._tag === 'Write') {
      mutable.writeCount++
      mutable.keep = Math.min(mutable.keep, effect.change.keep)
    }
  return mutable
}

/** Returns a step's operations in the order in which they must be performed. */
const inOrder = (
  step: HostStep,
  { changes, writeCount, keep }: ReturnType<typeof sortEffects>,
  messages: readonly Message[],
): readonly IoEffect[] => {
  const { log } = step.after
  const mutable: IoEffect[] = []
  if (changes.length > 0) mutable.push({ _tag: 'Persist', changes })
  mutable.push({ _tag: 'Record', step })
  if (writeCount > 0)
    mutable.push({ _tag: 'Write', change: { keep, append: slice(log, keep + 1, log.length) } })
  for (const message of messages) mutable.push({ _tag: 'Send', message })
  return mutable
}

/** Returns the operations for a step, including all of its messages. */
export const operationsOf = (step: HostStep): readonly IoEffect[] => {
  const sorted = sortEffects(step)
  return inOrder(step, sorted, sorted.messages)
}

const withSent = (lastSent: Outbox['lastSent'], messages: readonly Message[]) => {
  if (!messages.some(isReplication)) return lastSent
  const mutable = new Map(lastSent)
  for (const m of messages) if (isReplication(m)) mutable.set(m.dest, m)
  return mutable
}

/** Returns the operations for a step without the unnecessary messages, and the new outbox. */
export const ioOf = (
  outbox: Outbox,
  step: HostStep,
): { readonly outbox: Outbox; readonly effects: readonly IoEffect[] } => {
  const sorted = sortEffects(step)
  const count = sorted.writeCount
  const lastSent = step.event._tag === 'HeartbeatTimeout' ? emptyOutbox.lastSent : outbox.lastSent
  // A follower that starts a write responds after the write, when it can acknowledge the entries.
  const messages = sorted.messages.filter((m) =>
    m.type === 'AppendEntriesResponse' ? count === 0 : !repeats(lastSent.get(m.dest), m),
  )
  const request = leaderRequestIn(step)
  const write = { count, request: request?.type === 'AppendEntriesRequest' ? request : null }
  return {
    outbox: {
      writes: count === 0 ? outbox.writes : [...outbox.writes, write],
      lastSent: withSent(lastSent, messages),
    },
    effects: inOrder(step, sorted, messages),
  }
}
