/** Tests TiKV's raft-rs. Requires Cargo. */
import { staleRejection } from './etcd.ts'
import { issueLink, type LibrarySuite } from './LibrarySuite.ts'
import { cargoBuild, recorded, withTrace } from './tools.ts'

/** The options that each run enables. Successive seeds cycle through this list. */
const OPTIONS = [
  'PreVote,CheckQuorum,LeadershipTransfer',
  'PreVote',
  '',
  'SingleServerChanges,Compaction,PreVote',
] as const

export const raftRs: LibrarySuite = {
  name: 'raft-rs',
  prepare: async () => {
    const program = await cargoBuild('raft-rs', 'raft-rs-cluster')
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
          {
            ...staleRejection('src/tracker/progress.rs:194', issueLink('tikv/raft-rs', 555)),
            seed: 14,
          },
        ],
      },
    ]
  },
}
