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
  options: [
    ...FEATURES.filter(
      (name) => world.has(name) || (name === 'ReadIndex' && world.has('LeaseRead')),
    ),
    ...(world.has('LeaseRead') ? (['CheckQuorum'] as const) : []),
  ],
  complete: ['changes', 'steps', 'received'],
  order: 'real-time',
  membership: changesVoters(world) ? 'on-append' : 'fixed',
})

/** Returns the digest of the state machine, and of its earlier states within a step that applied entries. */
export const digestsOf = ({ machine, applied }: TrueServer, before: TrueServer) => {
  const batch = Math.min(applied.length - before.applied.length, machine.length)
  const earlierDigests = Array.from({ length: batch - 1 }, (_, k) =>
    machine.slice(0, k + 1 - batch).join(),
  )
  return { digest: machine.join(), ...(batch > 1 && { earlierDigests }) }
}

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
    if (id !== server.id)
      matchIndex[id] = server.role === 'Leader' ? (server.peers.get(id)?.match ?? 0) : 0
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
    ...(world.has('Compaction') && { snapshot: snapshotOf(server) }),
    ...(world.has('AsynchronousStorage') && { durableIndex: server.durableIndex }),
    ...(changesVoters(world) && { configuration: votersAt(world, server) }),
  }
}
