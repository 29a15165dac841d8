/** etcd's Raft, which needs Go. */
import { join } from 'node:path'
import { compiled, withRecorder } from './go.ts'
import { issue, type Bug, type LibraryCluster, type Peer } from './Peer.ts'
import { recorded } from './tools.ts'

const FOLDER = join('test', 'libraries', 'etcd')

/** What a run uses of what the library offers; each seed has the next of them. */
const OPTIONS = [
  'JointConsensus,Compaction,LeadershipTransfer',
  'PreVote,CheckQuorum,LeadershipTransfer',
  '',
  'SingleServerChanges,Compaction,PreVote,CheckQuorum',
  'PreVote,Compaction',
] as const

const LIBRARY = { name: 'etcd raft', language: 'Go' }

const logOf = (program: string, options: readonly string[]): LibraryCluster['log'] =>
  recorded((seed, steps) => [
    program,
    `-servers=${seed % 2 === 0 ? '3' : '5'}`,
    `-options=${options[seed % options.length] ?? ''}`,
    ...[`-seed=${String(seed)}`, `-steps=${String(steps)}`],
  ])

/** The flaw that the library has passed on to those that were written after it. */
export const lateRefusal = (code: string, report: string): Bug => ({
  what: 'a late refusal takes nextIndex back to matchIndex',
  shows: /NextIndexAboveMatchIndex/,
  read: {
    section: 'replication',
    code,
    losesData: false,
    report,
    like: ['RefusalBelowMatchIndex'],
  },
})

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
        name: 'etcd-3.7.0',
        library: { ...LIBRARY, version: '3.7.0' },
        log: logOf(released, OPTIONS),
        showsAll: true,
        differs: DIFFERS,
        adapter: `'${released}' -adapter`,
        walks: true,
      },
      {
        name: 'etcd-3.5.0',
        library: { ...LIBRARY, version: '3.5.0' },
        log: logOf(old, ['']),
        bugs: [{ ...lateRefusal('tracker/progress.go:190', issue('etcd-io/raft', 149)), seed: 5 }],
      },
    ]
  },
}
