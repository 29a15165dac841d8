import { join } from 'node:path'
import { compileGo, withRecorder } from '../../../test/integrations/recorders/suites/Tools.ts'
import { goReproducer } from '../runner/Go.ts'
import { issueLink, type Library } from '../runner/Library.ts'
import { commandLine, SOURCES } from '../runner/Tools.ts'
import { ignoresLeader } from './IgnoredLeader.ts'
import { followsRemovedLeader, UNCONFIRMED_READ } from './RemovedLeader.ts'

/** Selects the root package's tests, except those whose timeouts can expire on a busy machine. */
const TEST_ARGS = ['-skip=^Test(Node|BlockProposal|CommitPagination)', '.']

const reproducer = (name: string) => goReproducer('etcd', 'go.etcd.io/raft/v3', TEST_ARGS, name)

const LEFT_TO_THE_APPLICATION = 'The library has no API for this, and leaves it to the application.'

export const etcd: Library = {
  id: 'etcd',
  name: 'etcd-io/raft',
  url: 'https://github.com/etcd-io/raft',
  language: 'Go',
  version: '3.7.0',
  released: '2026-06-03',
  harness:
    'The adapter runs a `RawNode` on a `MemoryStorage`, and reports the lines of the recorder that we ship. Clusters that change their membership and have an odd number of servers use `StepDownOnRemoval` and `AsyncStorageWrites`, so that applying an entry is a separate step. The others use neither, and can crash in the middle of a step. Some commands reach the leader through a follower. Followers also forward reads, whose messages travel unseen with the next message to the same server, and every served read is checked for freshness. A heartbeat is shown as an empty AppendEntries request at `matchIndex`, and its response acknowledges no entries. After a membership change, the library may postpone a confirmed read or the end of a joint configuration.',
  lacks: {
    CatchUp: LEFT_TO_THE_APPLICATION,
    ClientSessions: LEFT_TO_THE_APPLICATION,
    chunks: 'A `MsgSnap` carries a whole snapshot.',
  },
  alwaysUses: {
    LeaderNoOp: '`becomeLeader` appends an empty entry.',
    ConfigurationAppliedLate: 'A change takes effect in `ApplyConfChange`.',
    ProgressReset: '`initProgress` creates a new `Progress` for a server that joins.',
  },
  restrictions: [
    'If a voter denies its vote and then grants it in the same campaign, the grant is lost, because the library counts only the first response.',
    'A server finishes every write before its next input, even with `AsyncStorageWrites`, and syncs every `HardState`. Our specification cannot express a delayed write of that state.',
    'A snapshot is written together with its `HardState`, because `loadState` panics unless the commit index lies within the stored log.',
    'Lease-based reads are not tested. The search has no clock, and the documentation of `ReadOnlyLeaseBased` says that with unbounded clock drift, “ReadIndex is not safe”.',
    'A leader sends a snapshot only if it lists every current member. `restore` ignores a snapshot that lacks its recipient, and logs that this “should never happen”.',
    'A leader that applies its own removal can leave the remaining servers unable to elect a leader, if they need its vote and its log is longer. The specification has the same limit with `ConfigurationAppliedLate`, so these runs count as inconclusive.',
    'The conflict hints in rejections are used, but not compared, because the specification has a different kind of hint.',
  ],
  accepted: {
    ResponseFromBeforeRemovalCounts:
      'This is harmful only if a removed server rejoins under its old ID with an empty disk, which the documentation forbids (`doc.go:167`).',
  },
  bugs: [
    {
      title:
        'A crash between writing entries and their commit index lets a server campaign with an outdated configuration',
      impact: 'safety',
      foundBy: 'reading',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The application writes the entries and the `HardState` of a `Ready` separately, as the README allows, and a follower that is two membership changes behind crashes in between. With a stand-alone program, we observed two leaders that applied different entries at one index. The search has not reached this case.',
      code: 'raft.go:983, README.md:116',
      status: `The requirement is known from ${issueLink('etcd-io/etcd', 7625)}, but is not documented. We found no report of a lost write.`,
      report: 'etcd-lost-commit-index',
      reproduce: reproducer('lost-commit-index'),
    },
    {
      title: 'A removed or demoted leader serves reads without confirmation if one voter remains',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The leader of two voters gives up its vote. `StepDownOnRemoval` is off, which is the default, and the application keeps the leader running. We observed a stale read with `ReadOnlySafe`.',
      code: 'raft.go:1356',
      status: `Fixed by ${issueLink('etcd-io/raft', 536)} and its backport ${issueLink('etcd-io/raft', 542)}, neither of which is released. We withhold it, because it reveals the same bug in raft-rs.`,
      pattern: UNCONFIRMED_READ,
      condition: followsRemovedLeader,
      report: 'etcd-removed-leader-read',
      reproduce: reproducer('removed-leader-read'),
    },
    {
      title: 'A sole voter serves reads before it has committed an entry from its term',
      impact: 'safety',
      foundBy: 'reading',
      latestRelease: 'affected',
      isPublic: true,
      details:
        'A sole voter loses a commit index that it did not have to sync, restarts, and gets a read right after its election. With a stand-alone program, we observed a stale read with `ReadOnlySafe`. The search cannot reach this case.',
      code: 'raft.go:1356, rawnode.go:191',
      status: `Known as ${issueLink('etcd-io/raft', 105)}. The main branch has a fix, which is not released.`,
      report: 'etcd-sole-voter-read',
      reproduce: reproducer('sole-voter-read'),
    },
    {
      title: 'A server panics if it denies a pre-vote in term 0',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The cluster starts with empty logs. A server writes its first entry, as the README allows, and crashes before it writes its `HardState`. It restarts in term 0 with a log that makes it deny a pre-vote. We observed the panic.',
      code: 'raft.go:532, 1261, README.md:116',
      status: 'No report found',
      pattern: /^crash$/,
      condition: ({ failure }) =>
        failure?.kind === 'crash' &&
        failure.stderr.includes('term should be set when sending MsgPreVoteResp'),
      reproduce: reproducer('term-zero-panic'),
    },
  ],
  uncountedFindings: [{ pattern: /^stuck$/, condition: ignoresLeader }],
  build: async () => {
    const directory = await withRecorder(join(SOURCES, 'etcd'), 'etcd', '--recorder=etcd')
    const program = await compileGo(directory, 'program', 'adapter')
    return { adapter: commandLine([program]), hasRecorder: true }
  },
}
