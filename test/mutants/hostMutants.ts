/** Mutants of the host. All but the first are liveness bugs, which random simulation must detect. */
import type { SourceMutant } from './SourceMutant.ts'

const recovery: SourceMutant['test'] = [
  'long/recovery/Trial',
  "clusters with the runtime's settings recover from faults",
]

export const hostMutants: readonly SourceMutant[] = [
  {
    name: 'OneWriteCompletesAll',
    file: 'host/HostState',
    passage: 'RA.replicate(write.count,',
    replacement: 'RA.replicate(host.writes.reduce((n, w) => n + w.count, 0),',
    test: ['host/Outbox', 'a completed write does not make later writes count as durable'],
  },
  {
    name: 'DeposedLeaderForgetsReads',
    file: 'host/Pending',
    passage: '[...unserved, ...reads, ...nextReads]',
    replacement: '[...unserved, ...nextReads]',
    test: recovery,
  },
  {
    name: 'LostChunkNeverResent',
    file: 'host/FlowControl',
    passage: "peer.state._tag === 'Snapshot' && !isPaused(context, peer)",
    replacement: "peer.state._tag === 'Snapshot' && peer.state.awaited === null",
    test: recovery,
  },
  {
    name: 'LogRetainedForSilentFollower',
    file: 'host/Retention',
    passage: 'nowMs < position.deadlineMs',
    replacement: 'true',
    test: recovery,
  },
]
