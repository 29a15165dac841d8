/** Changes to the schedule of a simulation, with which a test brings about an exact order of events. */
import type { Message } from '../raft/Message.ts'
import type { ServerId } from '../raft/Scalars.ts'
import { completeWrite, crash, restart } from './Machine.ts'
import { US_PER_MS } from './Rng.ts'
import { nodeOf, type SimulatedWorld } from './World.ts'

/** Advances the clock as if every server were suspended. The events of that period become overdue. */
export const suspendFor = (world: SimulatedWorld, durationMs: number): void => {
  world.nowUs += durationMs * US_PER_MS
}

/** Removes the messages between servers from the network, and returns them in order of arrival. */
export const interceptMessages = ({ queue }: SimulatedWorld): readonly Message[] =>
  queue
    .remove(({ _tag }) => _tag === 'Arrival')
    .flatMap((event) => (event._tag === 'Arrival' ? [event.message] : []))

/** Schedules messages to arrive at the current time. */
export const releaseMessages = (world: SimulatedWorld, messages: readonly Message[]): void => {
  for (const message of messages) world.queue.add(world.nowUs, { _tag: 'Arrival', message })
}

const unscheduleWrites = (world: SimulatedWorld, id: ServerId, limit?: number) => {
  const { incarnation } = nodeOf(world, id)
  return world.queue.remove(
    (event) => event._tag === 'Written' && event.id === id && event.incarnation === incarnation,
    limit,
  )
}

const rescheduleWrites = (world: SimulatedWorld, id: ServerId, timeUs: number): void => {
  nodeOf(world, id).lastWriteEndUs = timeUs
  for (const event of unscheduleWrites(world, id)) world.queue.add(timeUs, event)
}

/** Keeps a server's current and future background writes from completing. */
export const stallDisk = (world: SimulatedWorld, id: ServerId): void => {
  rescheduleWrites(world, id, Infinity)
}

/** Ends a stall, and schedules the server's writes in progress to complete at the current time. */
export const resumeDisk = (world: SimulatedWorld, id: ServerId): void => {
  rescheduleWrites(world, id, world.nowUs)
}

/** Completes a server's oldest background write ahead of schedule, even on a stalled disk. */
export const completeWriteNow = (world: SimulatedWorld, id: ServerId): void => {
  unscheduleWrites(world, id, 1)
  completeWrite(world, nodeOf(world, id))
}

/** Crashes a server, and restarts it without any downtime. */
export const restartNow = (world: SimulatedWorld, id: ServerId): void => {
  const node = nodeOf(world, id)
  crash(world, node)
  world.queue.remove((event) => event._tag === 'Restart' && event.id === id)
  restart(world, node)
}
