/** TiKV's raft-rs, which needs Cargo. */
import { join, resolve } from 'node:path'
import { run } from '../running/Process.ts'
import type { Peer } from './Peer.ts'

const MANIFEST = join('test', 'peers', 'raft-rs', 'Cargo.toml')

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
    const folder = resolve('build', 'peers', 'raft-rs')
    const { status, output } = await run('cargo', [
      ...['build', '--release', '--locked', '--manifest-path', MANIFEST, '--target-dir', folder],
    ])
    if (status !== 0) throw new Error(`Cargo could not build ${MANIFEST}:\n${output}`)
    const logs = (seed: number): string => resolve('build', 'peers', 'raft-rs-0.7.0', String(seed))
    return [
      {
        name: 'raft-rs-0.7.0',
        command: 'env',
        args: (seed, steps) => [
          ...[`RAFT_TRACE=${logs(seed)}`, join(folder, 'release', 'raft-rs-cluster')],
          ...[String(seed), String(steps), seed % 3 === 2 ? '3' : '5'],
          OPTIONS[seed % OPTIONS.length] ?? '',
        ],
        logs,
        // The recorder knows what the library does otherwise than the paper.
        differs: [],
        bugs: [
          {
            what: 'nextIndex not above matchIndex',
            shows: 'NextIndexAboveMatchIndex',
            seed: 14,
          },
        ],
      },
    ]
  },
}
