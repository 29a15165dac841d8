/** TiKV's raft-rs, which needs Cargo. */
import { lateRefusal } from './etcd.ts'
import { issue, type Peer } from './Peer.ts'
import { cargoBuilt, recorded, withTrace } from './tools.ts'

/** What a run uses of what the library offers; each seed has the next of them. */
const OPTIONS = [
  'PreVote,CheckQuorum,LeadershipTransfer',
  'PreVote',
  '',
  'SingleServerChanges,Compaction,PreVote',
] as const

export const raftRs: Peer = {
  name: 'raft-rs',
  prepare: async () => {
    const program = await cargoBuilt('raft-rs', 'raft-rs-cluster')
    return [
      {
        name: 'raft-rs-0.7.0',
        library: { name: 'raft-rs', version: '0.7.0', language: 'Rust' },
        log: recorded((seed, steps) => [
          ...[program, String(seed), String(steps), seed % 3 === 2 ? '3' : '5'],
          OPTIONS[seed % OPTIONS.length] ?? '',
        ]),
        adapter: withTrace('raft-rs', [program]),
        bugs: [
          { ...lateRefusal('src/tracker/progress.rs:194', issue('tikv/raft-rs', 555)), seed: 14 },
        ],
      },
    ]
  },
}
