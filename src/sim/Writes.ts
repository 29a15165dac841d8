/**
 * Simulates the background log writes of AsynchronousStorage. Writes complete in order after a
 * random latency, and the server is notified of each completion. A crash loses the writes that are
 * still in progress.
 */
import { afterWrite } from '../raft/Disk.ts'
import type { Effect } from '../raft/Effect.ts'
import type { Event } from '../raft/Event.ts'
import type { AppendEntriesRequest } from '../raft/Message.ts'
import { durableIndex } from '../raft/Storage.ts'
import type { SimulatedServer, SimulatedWorld } from './World.ts'

/** Schedules the completion of each write that a step starts, after all earlier writes. */
export const scheduleWrites = (
  world: SimulatedWorld,
  node: SimulatedServer,
  effects: readonly Effect[],
): void => {
  const { id, incarnation } = node
  for (const { _tag } of effects) {
    if (_tag !== 'Write') continue
    const doneAtUs = world.nowUs + world.rng.durationUs(world.config.write)
    node.lastWriteEndUs = Math.max(node.lastWriteEndUs, doneAtUs)
    world.queue.add(node.lastWriteEndUs, { _tag: 'Written', id, incarnation })
  }
}

/** Makes the oldest pending write durable, and returns the event that notifies the server. */
export const completeWrite = (node: SimulatedServer): Event => {
  node.disk = afterWrite(node.disk)
  return { _tag: 'WriteCompleted' }
}

const lastNewOf = ({ prevLogIndex, entries }: AppendEntriesRequest): number =>
  prevLogIndex + entries.length

/**
 * Remembers an AppendEntries request that the follower accepted before all of its entries were
 * durable, so that it can be redelivered and fully acknowledged once they are.
 */
export const saveUnacknowledged = (
  node: SimulatedServer,
  event: Event,
  effects: readonly Effect[],
): void => {
  if (event._tag !== 'Receive' || event.message.type !== 'AppendEntriesRequest') return
  const { message } = event
  const isPartial = effects.some(
    (effect) =>
      effect._tag === 'Send' &&
      effect.message.type === 'AppendEntriesResponse' &&
      effect.message.success &&
      effect.message.matchIndex < lastNewOf(message),
  )
  node.unacknowledged = isPartial ? message : null
}

/**
 * Returns an event that redelivers the saved AppendEntries request once its entries are durable,
 * and null otherwise. The follower then acknowledges the entries without waiting for the leader's
 * next request. Redelivery is safe because the network could have duplicated the request anyway.
 */
export const deferredAckEvent = ({ unacknowledged, server }: SimulatedServer): Event | null =>
  unacknowledged !== null && lastNewOf(unacknowledged) <= durableIndex(server)
    ? { _tag: 'Receive', message: unacknowledged }
    : null
