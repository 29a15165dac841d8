/** Tests etcd's Raft library. Requires Go. */
import { join } from 'node:path'
import { compileGo, withRecorder } from './go.ts'
import {
  issueLink,
  type LibraryBug,
  type LibraryCluster,
  type LibrarySuite,
} from './LibrarySuite.ts'
import { recorded } from './tools.ts'

const MODULE_DIRECTORY = join('test', 'libraries', 'etcd')

/** The options that each run enables. Successive seeds cycle through this list. */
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

/** Returns the bug fixed by etcd-io/raft#149, which raft-rs and dragonboat also have. */
export const staleRejection = (code: string, report: string): LibraryBug => ({
  what: 'a stale rejection lowers nextIndex to matchIndex or below',
  pattern: /^(HandleAppendEntriesResponse|AppendEntries)\.nextIndex-lower$/,
  isContained: true,
  analysis: {
    section: 'replication',
    code,
    losesData: false,
    report,
    like: ['RefusalBelowMatchIndex'],
  },
})

export const etcd: LibrarySuite = {
  name: 'etcd',
  prepare: async () => {
    const directory = await withRecorder(MODULE_DIRECTORY, 'etcd', '--recorder=etcd')
    const v37 = await compileGo(directory, 'program', 'v37')
    const v35 = await compileGo(directory, 'program', 'v35')
    return [
      {
        name: 'etcd-3.7.0',
        library: { ...LIBRARY, version: '3.7.0' },
        log: logOf(v37, OPTIONS),
        logsFullState: true,
        adapter: `'${v37}' -adapter`,
        walks: true,
      },
      {
        name: 'etcd-3.5.0',
        library: { ...LIBRARY, version: '3.5.0' },
        log: logOf(v35, ['']),
        bugs: [
          { ...staleRejection('tracker/progress.go:190', issueLink('etcd-io/raft', 149)), seed: 5 },
        ],
      },
    ]
  },
}
