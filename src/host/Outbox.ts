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

/** Returns the operations for a step, in the order in which they must be performed. */
export const operationsOf = (step: HostStep): readonly IoEffect[] => {
  const { after, effects } = step
  const changes = effects.filter((each) => each._tag === 'Persist').map(({ change }) => change)
  const writes = effects.filter((each) => each._tag === 'Write')
  const keep = writes.reduce((least, { change }) => Math.min(least, change.keep), after.log.length)
  const writeEffect = (): IoEffect => ({
    _tag: 'Write',
    change: { keep, append: slice(after.log, keep + 1, after.log.length) },
  })
  return [
    ...(changes.length === 0 ? [] : [{ _tag: 'Persist', changes } as const]),
    { _tag: 'Record', step },
    ...(writes.length === 0 ? [] : [writeEffect()]),
    ...effects.filter((each) => each._tag === 'Send'),
  ]
}

/** Returns the operations for a step without the unnecessary messages, and the new outbox. */
export const ioOf = (
  outbox: Outbox,
  step: HostStep,
): { readonly outbox: Outbox; readonly effects: readonly IoEffect[] } => {
  const count = step.effects.filter(({ _tag }) => _tag === 'Write').length
  const lastSent = step.event._tag === 'HeartbeatTimeout' ? emptyOutbox.lastSent : outbox.lastSent
  // A follower that starts a write responds after the write, when it can acknowledge the entries.
  const isNecessary = (m: Message): boolean =>
    m.type === 'AppendEntriesResponse' ? count === 0 : !repeats(lastSent.get(m.dest), m)
  const effects = operationsOf(step).filter(
    (each) => each._tag !== 'Send' || isNecessary(each.message),
  )
  const request = leaderRequestIn(step)
  const write = { count, request: request?.type === 'AppendEntriesRequest' ? request : null }
  return {
    outbox: {
      writes: count === 0 ? outbox.writes : [...outbox.writes, write],
      lastSent: effects.reduce(
        (sent, each) =>
          each._tag === 'Send' && isReplication(each.message)
            ? new Map(sent).set(each.message.dest, each.message)
            : sent,
        lastSent,
      ),
    },
    effects,
  }
}
