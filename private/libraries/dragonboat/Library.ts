import { join, resolve } from 'node:path'
import { runOrThrow } from '../../../scripts/running/Process.ts'
import { BUILD_ROOT } from '../../../test/integrations/recorders/suites/Tools.ts'
import { ignoresLeader } from '../etcd/IgnoredLeader.ts'
import { goReproducer } from '../runner/Go.ts'
import { issueLink, type Library } from '../runner/Library.ts'
import { commandLine, SOURCES } from '../runner/Tools.ts'
import { needsObserverVote, sendsNoHeartbeats, sentUnsavedCommit } from './Conditions.ts'

const STALE_REJECTION =
  'A delayed rejection can lower `nextIndex` to `matchIndex` or below (`internal/raft/remote.go:193`). The leader only resends entries.'

const reproducer = (name: string) =>
  goReproducer('dragonboat', 'github.com/lni/dragonboat/v3', ['./internal/raft'], name)

export const dragonboat: Library = {
  id: 'dragonboat',
  name: 'dragonboat',
  url: 'https://github.com/lni/dragonboat',
  language: 'Go',
  version: '3.3.8',
  released: '2023-09-25',
  harness:
    'The adapter runs the internal `raft` package without a `NodeHost`. It replaces the storage and the state machine, and sends and saves in the same order as the library’s engine. Observers are shown as learners. Some commands reach the leader through a follower. Followers also forward reads, whose messages travel unseen with the next message to the same server, and every served read is checked for freshness. A heartbeat is shown as an empty AppendEntries request at its commit index, and its response acknowledges no entries. A `nextIndex` at or below `matchIndex` is reported only when the leader handles a response from that follower. After a membership change, the library may postpone a commit until the next response.',
  lacks: {
    PreVote: 'Version 3 has no such setting or message type.',
    JointConsensus: 'A `ConfigChange` names one node.',
    CatchUp: 'The application decides when to promote an observer.',
    LeaseRead: 'Every linearizable read goes through `ReadIndex`.',
    chunks: 'The transport reassembles a snapshot before the Raft layer sees it.',
  },
  alwaysUses: {
    LeaderNoOp: '`becomeLeader` appends an empty entry.',
    ConfigurationAppliedLate: 'A change takes effect in `ApplyConfigChange`.',
  },
  restrictions: [
    'If a voter denies its vote and then grants it in the same campaign, the grant is lost, because the library counts only the first response.',
    'Client sessions, quiescence, the transport and the log database are outside the `raft` package, so the adapter cannot step them. Witnesses are not tested, because the specification has no server without log contents.',
    'A removed server is never added again, because such a request “will always be rejected” (`RequestAddNode`). It keeps running, although a `NodeHost` would stop it.',
    'Each update is saved in one write and before the next input, as the engine does with `SaveRaftState`.',
    'A server applies an entry only after it has saved its `commitIndex`, although the engine may apply it first. The specification needs a durable `commitIndex` for configurations that take effect when applied.',
    'As with etcd-io/raft, a run is inconclusive if a removed leader leaves the remaining servers unable to win an election.',
  ],
  accepted: {
    'next-index-too-low': STALE_REJECTION,
    StaleRejectionLowersNextIndex: STALE_REJECTION,
  },
  bugs: [
    {
      title:
        'A sole voter tells observers that an entry is committed before it has saved the entry',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The cluster has one voter and an observer, and the voter crashes during a write. We observed a lost write that the observer had acknowledged.',
      code: 'internal/raft/raft.go:922, engine.go:1313-1318',
      status: `No report found. ${issueLink('lni/dragonboat', 224)} discusses the early commit, but not observers.`,
      pattern: /^StateMachineSafety$/,
      condition: sentUnsavedCommit,
      report: 'dragonboat-unsaved-commit',
      reproduce: reproducer('unsaved-commit'),
    },
    {
      title: 'An observer ignores vote requests, even if it has been promoted without knowing it',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'If the leader is lost before the observer learns that its promotion is committed, and the next election needs its vote, no leader is ever elected. We observed this with one voter and one observer. Observers are documented as experimental.',
      code: 'internal/raft/raft.go:2184',
      status: `No report found. ${issueLink('lni/dragonboat', 195)} has a similar symptom.`,
      pattern: /^stuck$/,
      condition: needsObserverVote,
      galleryTests: ['LearnerIgnoresVoteRequests'],
      reproduce: reproducer('observer-vote'),
    },
    {
      title:
        'A leader that becomes the only voter during a read stops sending heartbeats to observers',
      impact: 'other',
      foundBy: 'unknown',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'Observers get no heartbeats while a read is unconfirmed, and no voter is left to confirm it. We observed that an observer does not catch up after a lost message.',
      code: 'internal/raft/raft.go:846',
      status: 'No report found',
      pattern: /^(AppendEntries|InstallSnapshot)\.disabled$/,
      condition: sendsNoHeartbeats,
      reproduce: reproducer('observer-heartbeat'),
    },
  ],
  uncountedFindings: [{ pattern: /^stuck$/, condition: ignoresLeader }],
  build: async () => {
    const program = resolve(BUILD_ROOT, 'dragonboat', 'adapter')
    await runOrThrow('go', [
      '-C',
      join(SOURCES, 'dragonboat'),
      'build',
      '-ldflags=-s',
      '-o',
      program,
    ])
    return { adapter: commandLine([program]) }
  },
}
