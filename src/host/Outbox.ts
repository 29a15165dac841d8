/**
 * Turns the core's effects into disk and network operations. It combines the writes of a step, and
 * drops premature responses, which is safe because Raft tolerates message loss.
 */
import type { DiskChange, LogChange } from '../raft/Effect.ts'
import { slice } from '../raft/Log.ts'
import type { AppendEntriesRequest, Message } from '../raft/Message.ts'
import { type HostStep, leaderRequestIn } from './HostStep.ts'

/** A disk or network operation for the caller of the host to perform. */
export type IoEffect =
  /**
   * Write the changes atomically, after every earlier Write, and wait until they are durable before going
   * on (Figure 2). See docs/reference/storage-contract.md.
   */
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

/** Returns the operations for a step, and the writes in progress after them, oldest first. */
export const ioOf = (
  writes: readonly WriteInProgress[],
  step: HostStep,
): { readonly writes: readonly WriteInProgress[]; readonly effects: readonly IoEffect[] } => {
  const sorted = sortEffects(step)
  const count = sorted.writeCount
  if (count === 0) return { writes, effects: inOrder(step, sorted, sorted.messages) }
  // A follower that starts a write responds after the write, when it can acknowledge the entries.
  const messages = sorted.messages.filter(({ type }) => type !== 'AppendEntriesResponse')
  const request = leaderRequestIn(step)
  const write = { count, request: request?.type === 'AppendEntriesRequest' ? request : null }
  return { writes: [...writes, write], effects: inOrder(step, sorted, messages) }
}
