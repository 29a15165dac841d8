import { join } from 'node:path'
import { compileGo, withRecorder } from '../runner/go.ts'
import { issueLink, type Library } from '../runner/Library.ts'
import { commandLine, SOURCES } from '../runner/tools.ts'

const LEFT_TO_THE_APPLICATION = 'The library has no API for this, and leaves it to the application.'

export const etcd: Library = {
  id: 'etcd',
  name: 'etcd-io/raft',
  url: 'https://github.com/etcd-io/raft',
  language: 'Go',
  version: '3.7.0',
  released: '2026-06-03',
  harness:
    'The adapter runs a `RawNode` on a `MemoryStorage`, and reports the lines of the recorder that we ship. Clusters that change their membership and have an odd number of servers use `AsyncStorageWrites`, so that applying an entry is a separate step. A heartbeat is shown as an empty AppendEntries request at `matchIndex`, and its response acknowledges no entries. After a membership change, the library may postpone a confirmed read or the end of a joint configuration.',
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
    `Each write is atomic, and a server finishes every write before its next input, even with \`AsyncStorageWrites\`. The runs therefore cannot show the stale read of a sole voter that ${issueLink('etcd-io/raft', 105)} describes.`,
    'Lease-based reads are not tested, because they have no counterpart in the specification, whose leases start with a read round. Of several pending reads, only the latest is checked, unless the membership changes between confirming and serving it.',
    'Proposals and reads go only to leaders, so forwarding is not tested.',
    'The search gives only inputs that the specification allows. For example, it requests no membership change during a transfer, and no change or read before the leader has committed an entry from its term.',
    'A leader sends a snapshot only if it lists every current member, because `restore` requires a snapshot to list its recipient.',
    'A leader that applies its own removal can leave the remaining servers unable to elect a leader, if they need its vote and its log is longer. The specification has the same limit with `ConfigurationAppliedLate`, so these runs count as inconclusive.',
    '`StepDownOnRemoval` is on. The conflict hints in rejections are used, but not compared.',
  ],
  accepted: {
    AnswerFromBeforeTheRemovalCounts:
      'This is harmful only if a removed server rejoins under its old ID with an empty disk, which the documentation forbids (`doc.go:167`).',
  },
  bugs: [],
  build: async () => {
    const directory = await withRecorder(join(SOURCES, 'etcd'), 'etcd', '--recorder=etcd')
    const program = await compileGo(directory, 'program', 'adapter')
    return { adapter: commandLine([program]), hasRecorder: true }
  },
}
