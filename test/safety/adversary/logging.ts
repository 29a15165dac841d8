/** Writes the adversary's true state as raft-trace lines. */
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'
import { FEATURES } from './Switches.ts'
import {
  type AdversaryWorld,
  endOfLog,
  snapshotOf,
  type TrueEntry,
  type TrueServer,
  votersAt,
} from './World.ts'

const changesVoters = ({ has }: AdversaryWorld): boolean =>
  has('SingleServerChanges') || has('JointConsensus')

export const headerOf = (world: AdversaryWorld): TraceHeader => ({
  format: 'raft-trace',
  version: 1,
  servers: world.servers.map(({ id }) => id),
  initialVoters: world.initialVoters,
  options: FEATURES.filter(world.has),
  complete: ['changes', 'steps', 'received'],
  order: 'real-time',
  membership: changesVoters(world) ? 'on-append' : 'fixed',
})

export const digestOf = ({ applied }: TrueServer): string =>
  applied.map(({ term, value }) => `${term}${value ?? ''}`).join()

/** Returns the part of the log that differs from `before` and is not in the snapshot. */
const tailOf = ({ log, snapshotIndex }: TrueServer, before: readonly TrueEntry[]) => {
  const changed = log.findIndex((entry, k) => entry !== before[k])
  const skipped = Math.max(snapshotIndex, changed < 0 ? log.length : changed)
  return { from: skipped + 1, entries: log.slice(skipped) }
}

/** Returns the server's state, with a `logTail` if the log `before` the step is given. */
export const stateOf = (
  world: AdversaryWorld,
  server: TrueServer,
  before: readonly TrueEntry[] | undefined,
): ObservedState => {
  const matchIndex: Record<string, number> = {}
  for (const { id } of world.servers)
    if (id !== server.id) matchIndex[id] = server.peers.get(id)?.match ?? 0
  return {
    currentTerm: server.term,
    votedFor: server.votedFor,
    role: server.role,
    commitIndex: server.commitIndex,
    lastApplied: server.applied.length,
    votesGranted: [...server.votes],
    matchIndex,
    ...endOfLog(server),
    ...(before === undefined
      ? { log: server.log.slice(server.snapshotIndex) }
      : { logTail: tailOf(server, before) }),
    ...(world.has('Compaction') && { snapshot: snapshotOf(world, server) }),
    ...(changesVoters(world) && { configuration: votersAt(world, server) }),
  }
}
