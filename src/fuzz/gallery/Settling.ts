/** Lets a leader and its peers work without any fault, for the gallery runs that need an operation to end. */
import type { ServerId } from '../../raft/Scalars.ts'
import { deliver, type GalleryCluster } from './GalleryCluster.ts'
import { offerHeartbeats } from './Heartbeats.ts'
import { RETRY_HEARTBEATS } from './SnapshotSteps.ts'

/** The number of deliveries after which a heartbeat is due, even if the servers never stop sending. */
const DELIVERIES_PER_HEARTBEAT = 100
/** Ends the wait for servers that never stop sending, before the run reaches its own limit. */
const MAX_INPUTS = 600

/**
 * Delivers the messages among a leader and `peers` in order, with a heartbeat whenever none is left. Returns true
 * as soon as `isDone` does, and false if it does not within `RETRY_HEARTBEATS`.
 *
 * @param onQuiet is called before each heartbeat, with the number of earlier ones
 */
export const settles = async (
  c: GalleryCluster,
  [leader, ...peers]: readonly [ServerId, ...ServerId[]],
  isDone: () => boolean,
  onQuiet?: (heartbeats: number) => Promise<void>,
): Promise<boolean> => {
  const group: readonly unknown[] = [leader, ...peers]
  const limit = c.inputs.length + MAX_INPUTS
  for (let heartbeats = 0; ; heartbeats++) {
    for (let k = 0; k < DELIVERIES_PER_HEARTBEAT && !isDone(); k++) {
      const next = c.network
        .inFlight()
        .find(({ message }) => group.includes(message.source) && group.includes(message.dest))
      if (next === undefined) break
      await deliver(c, next)
    }
    if (!isDone()) await onQuiet?.(heartbeats)
    if (isDone()) return true
    if (heartbeats === RETRY_HEARTBEATS || c.inputs.length >= limit) return false
    await offerHeartbeats(c, leader, peers)
  }
}
