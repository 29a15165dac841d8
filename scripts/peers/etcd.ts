/** etcd's Raft, which needs Go. */
import { join } from 'node:path'
import { compiled, recording, withRecorder } from './go.ts'
import type { Cluster, Peer } from './Peer.ts'

const FOLDER = join('test', 'peers', 'etcd')

/** What a run uses of what the library offers; each seed has the next of them. */
const OPTIONS = [
  'JointConsensus,Compaction,LeadershipTransfer',
  'PreVote,CheckQuorum,LeadershipTransfer',
  '',
  'SingleServerChanges,Compaction,PreVote,CheckQuorum',
  'PreVote,Compaction',
] as const

const argumentsOf =
  (options: readonly string[]): Cluster['args'] =>
  (seed, steps) => [
    `-servers=${seed % 2 === 0 ? '3' : '5'}`,
    `-options=${options[seed % options.length] ?? ''}`,
    ...[`-seed=${String(seed)}`, `-steps=${String(steps)}`],
  ]

/** For the adapter, which has no header. Leaders send ahead of the answers; a heartbeat follows what the peer is known to have. */
const DIFFERS = [
  'AppendEntries.nextIndex',
  'AppendEntries.prevLogIndex',
  'AppendEntriesResponse.matchIndex',
  'BecomeCandidate.servers',
  'PreVoteResponse.voteGranted',
]

export const etcd: Peer = {
  name: 'etcd',
  prepare: async () => {
    const folder = await withRecorder(FOLDER, 'etcd', '--recorder=etcd')
    const released = await compiled(folder, 'program', 'v37')
    const old = await compiled(folder, 'program', 'v35')
    return [
      {
        ...recording('etcd-3.7.0', released, argumentsOf(OPTIONS)),
        showsAll: true,
        differs: DIFFERS,
        adapter: `'${released}' -adapter`,
      },
      {
        ...recording('etcd-3.5.0', old, argumentsOf([''])),
        bugs: [
          {
            what: 'etcd-io/raft 149, nextIndex not above matchIndex',
            shows: '"property":"NextIndexAboveMatchIndex"',
            seed: 5,
          },
        ],
      },
    ]
  },
}
