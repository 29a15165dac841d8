import { cpSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { run } from '../../../scripts/running/Process.ts'
import { issueLink, type Library } from '../runner/Library.ts'
import { BUILD_ROOT, commandLine, emptyDirectory, runOrThrow, SOURCES } from '../runner/tools.ts'

const STALE_REJECTION =
  'A delayed rejection can lower `nextIndex` to `matchIndex` or below (`internal/raft/remote.go:193`). The leader only resends entries.'

const MODULE = 'github.com/lni/dragonboat/v3'

const reproduce = async (isFixed: boolean) => {
  const directory = emptyDirectory(resolve(BUILD_ROOT, 'dragonboat', 'reproducer'))
  const go = (...args: readonly string[]) => runOrThrow('go', ['-C', directory, ...args])
  cpSync(join(SOURCES, 'dragonboat', 'reproducers'), directory, { recursive: true })
  if (isFixed) {
    const { Dir } = JSON.parse(await go('mod', 'download', '-json', MODULE)) as { Dir: string }
    const copy = join(directory, 'library')
    await runOrThrow('cp', ['-R', Dir, copy])
    await runOrThrow('chmod', ['-R', 'u+w', copy])
    await runOrThrow('patch', ['-p1', '-d', copy, '-i', join(directory, 'fix.patch')])
    await go('mod', 'edit', `-replace=${MODULE}=./library`)
  }
  await go('build', '-ldflags=-s', '-o', 'program')
  return run(join(directory, 'program'), [])
}

export const dragonboat: Library = {
  id: 'dragonboat',
  name: 'dragonboat',
  url: 'https://github.com/lni/dragonboat',
  language: 'Go',
  version: '3.3.8',
  released: '2023-09-25',
  harness:
    'The adapter runs the internal `raft` package without a `NodeHost`. It replaces the storage and the state machine, and sends and saves in the same order as the library’s engine. Observers are shown as learners. A heartbeat is shown as an empty AppendEntries request at its commit index, and its response acknowledges no entries. A `nextIndex` at or below `matchIndex` is reported only when the leader handles a response from that follower. After a membership change, the library may postpone a commit until the next response.',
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
    'Client sessions, the transport and the log database are outside the `raft` package, and are not tested. Neither are witnesses and quiescence.',
    'A removed server is never added again, which the documentation of `RequestAddNode` rules out. It keeps running, although a `NodeHost` would stop it.',
    'A server applies an entry only after it has saved its `commitIndex`, and saves each update before its next input.',
    'As with etcd-io/raft, a run is inconclusive if a removed leader leaves the remaining servers unable to win an election.',
    'Proposals and reads go only to leaders, so forwarding is not tested. Of several pending reads, only the latest is checked, and only until the membership changes.',
    'The search gives only inputs that the specification allows. For example, it requests no membership change during a transfer, or before the leader has committed an entry from its term.',
  ],
  accepted: {
    'HandleAppendEntriesResponse.nextIndex-lower': STALE_REJECTION,
    RefusalBelowMatchIndex: STALE_REJECTION,
    'AbortTransfer.role-Follower':
      'One timer ends a transfer and checks the quorum, so a leader can step down in the same step.',
  },
  bugs: [
    {
      title:
        'A sole voter tells observers that an entry is committed before it has saved the entry',
      losesData: true,
      details:
        'The cluster has one voter and an observer, and the voter crashes during a write. We observed a lost write that the observer had acknowledged.',
      code: 'internal/raft/raft.go:922, engine.go:1313-1318',
      status: `No report found. ${issueLink('lni/dragonboat', 224)} discusses the early commit, but not observers.`,
      pattern: /^StateMachineSafety$/,
      report: 'dragonboat-unsaved-commit',
      reproduce,
    },
    {
      title: 'An observer ignores vote requests, even if it has been promoted without knowing it',
      losesData: false,
      details:
        'If the leader is lost before the observer learns that its promotion is committed, and the next election needs its vote, no leader is ever elected. We observed this with one voter and one observer. Observers are documented as experimental.',
      code: 'internal/raft/raft.go:2184',
      status: `No report found. ${issueLink('lni/dragonboat', 195)} has a similar symptom.`,
      pattern: /^stuck$/,
    },
  ],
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
