/**
 * With AsynchronousStorage, a disk that takes its time: writes reach it one after the other, and the
 * server is told of each when it is done. A crash loses those that are under way.
 */
import { durableIndex } from '../raft/AsynchronousStorage.ts'
import { written } from '../raft/Disk.ts'
import type { Effect } from '../raft/Effect.ts'
import type { Event } from '../raft/Event.ts'
import type { AppendEntriesRequest } from '../raft/Message.ts'
import type { SimulatedServer, World } from './World.ts'

/** The writes that a step begins; none is done before those that began earlier. */
export const beginWrites = (
  world: World,
  node: SimulatedServer,
  effects: readonly Effect[],
): void => {
  const { id, life } = node
  for (const { _tag } of effects) {
    if (_tag !== 'Write') continue
    const done = world.now + world.dice.within(world.config.write)
    node.lastWrite = Math.max(node.lastWrite, done)
    world.agenda.add(node.lastWrite, { _tag: 'Written', id, life })
  }
}

/** The oldest write reaches the disk; what the server is told. */
export const endWrite = (node: SimulatedServer): Event => {
  node.disk = written(node.disk)
  return { _tag: 'WriteCompleted' }
}

const lastNewOf = ({ prevLogIndex, entries }: AppendEntriesRequest): number =>
  prevLogIndex + entries.length

/** A follower keeps the last request that it accepted and could not acknowledge to its end. */
export const keepRequest = (
  node: SimulatedServer,
  event: Event,
  effects: readonly Effect[],
): void => {
  if (event._tag !== 'Receive' || event.message.type !== 'AppendEntriesRequest') return
  const { message } = event
  const isOpen = effects.some(
    (effect) =>
      effect._tag === 'Send' &&
      effect.message.type === 'AppendEntriesResponse' &&
      effect.message.success &&
      effect.message.matchIndex < lastNewOf(message),
  )
  node.unacknowledged = isOpen ? message : null
}

/**
 * When all of that request is on disk, the follower looks at it once more, as if it had come twice:
 * so its leader need not wait for the answer to the next one.
 */
export const acknowledge = ({ unacknowledged, server }: SimulatedServer): Event | null =>
  unacknowledged !== null && lastNewOf(unacknowledged) <= durableIndex(server)
    ? { _tag: 'Receive', message: unacknowledged }
    : null
