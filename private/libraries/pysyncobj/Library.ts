/** Describes PySyncObj. Requires Python with pip, and `patch` for the reproducers. */
import { cpSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { run, runOrThrow, withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { BUILD_ROOT } from '../../../test/integrations/recorders/suites/Tools.ts'
import { issueLink, type Library, type LibraryBug } from '../runner/Library.ts'
import { commandLine, python, SOURCES } from '../runner/Tools.ts'
import * as conditions from './Conditions.ts'

const ID = 'pysyncobj'
const VERSION = '0.3.17'

/** Returns a function that runs a program from `reproducers` on a copy of the library. */
const reproducer =
  (program: string, fix = program): NonNullable<LibraryBug['reproduce']> =>
  (isFixed) =>
    withTemporaryDirectory(async (copy) => {
      const directory = resolve(SOURCES, ID, 'reproducers')
      await python(ID, VERSION, 'adapter.py') // Installs the library.
      cpSync(join(BUILD_ROOT, `${ID}-${VERSION}`, ID), join(copy, ID), { recursive: true })
      if (isFixed) await runOrThrow('patch', ['-p1', '-d', copy, '-i', `${directory}/${fix}.patch`])
      return run('env', [`PYTHONPATH=${copy}`, 'python3', '-B', `${directory}/${program}.py`])
    })

const NO_REPORT = 'No report found'

const bugs: readonly LibraryBug[] = [
  {
    title: 'A follower truncates entries that it has acknowledged',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'A resent batch deletes the entries after it, which happens once several batches are in flight. We observed lost writes after the leader failed, with the default batch size.',
    code: 'syncobj.py:991-1004',
    status: NO_REPORT,
    pattern:
      /^(AcknowledgedEntriesKept$|log-changed-without-cause$|HandleAppendEntriesRequest\.log-shorter)/,
    condition: conditions.truncatesWithoutConflict,
    report: 'pysyncobj-log-truncation',
    reproduce: reproducer('log_truncation'),
  },
  {
    title: 'A leader counts a response from an earlier term',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'Responses carry no term, so one that arrives after its recipient is reelected sets matchIndex or nextIndex for the new log. We observed a lost write with five servers.',
    code: 'syncobj.py:1070-1082',
    status: NO_REPORT,
    pattern:
      /^(AcknowledgedEntriesHeld$|next-index-too-(low|high)$|HandleAppendEntriesResponse\.(match|next)Index-higher)/,
    condition: conditions.countsEarlierResponse,
    galleryTests: ['ResponseOfAnEarlierTermCounts'],
    report: 'pysyncobj-stale-response',
    reproduce: reproducer('stale_response'),
  },
  {
    title: 'A snapshot chunk makes a follower commit unverified entries',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'A follower with uncommitted entries applies them when the first chunk of a snapshot arrives. We observed a successful response for a write that no other server stored.',
    code: 'syncobj.py:1032-1033',
    status: NO_REPORT,
    pattern:
      /^(StateMachineSafety$|commit-index-unverified$|HandleInstallSnapshotRequest\.commitIndex-higher)/,
    condition: conditions.commitsOnChunk,
    galleryTests: ['ChunkAdvancesCommitIndex'],
    report: 'pysyncobj-chunk-commits',
    reproduce: reproducer('chunk_commits'),
  },
  {
    title: 'A stale snapshot discards committed entries',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'A follower replaces its whole log with a snapshot that the leader has sent twice. We observed a lost write after the leader failed.',
    code: 'syncobj.py:1022-1025',
    status: NO_REPORT,
    pattern:
      /^(AcknowledgedEntriesKept$|commit-index-lowered$|HandleInstallSnapshotRequest\.((snapshot|commitIndex|lastApplied)-lower|log-shorter))/,
    condition: conditions.installsStaleSnapshot,
    report: 'pysyncobj-stale-snapshot',
    reproduce: reproducer('stale_snapshot'),
  },
  {
    title: 'A restart during compaction empties the log',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'A server that stops after it writes a snapshot, and before it has trimmed its journal, restarts without the later entries. We observed a lost write after the leader failed as well.',
    code: 'syncobj.py:1489-1495, journal.py:252-256',
    status: NO_REPORT,
    pattern: /^(AcknowledgedEntriesKept|TakeSnapshot\.log-shorter)$/,
    condition: conditions.crashesInCompaction,
    galleryTests: ['CrashInCompactionLosesTheLog'],
    report: 'pysyncobj-compaction-crash',
    reproduce: reproducer('compaction_crash'),
  },
  {
    title: 'A membership change starts before the previous one is committed',
    impact: 'other',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'The check for a pending change has no effect. The documentation tells callers to wait for each change; we observed a lost write with a caller that does not.',
    code: 'syncobj.py:1361-1369',
    status: NO_REPORT,
    pattern:
      /^(OneChangeAtATime|committed-by-unusual-quorum|(Add|Remove)Server\.disabled-by-commitIndex)$/,
    condition: conditions.changesDuringChange,
    traceCondition: conditions.recordsChangeDuringChange,
    galleryTests: ['ServerRemovedDuringAChange', 'ServerRemovedDuringAnAddition'],
    report: 'pysyncobj-concurrent-changes',
    reproduce: reproducer('concurrent_changes'),
  },
  {
    title: 'A superseded membership change takes effect again',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'Applying a change repeats it, although a later entry has reversed it. We observed two disjoint majorities and a lost write, with a caller that waits for each change.',
    code: 'syncobj.py:887-890',
    status: NO_REPORT,
    pattern: /^(ApplyEntry|HandleAppendEntriesRequest)\.configuration-different$/,
    condition: conditions.reappliesChange,
    galleryTests: ['ApplyRestoresOlderConfiguration'],
    report: 'pysyncobj-change-reapplied',
    reproduce: reproducer('change_reapplied'),
  },
  {
    title: 'A restarted server ignores the membership changes in its log',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'After a restart, a change takes effect only when it is applied again. We observed two disjoint majorities and a lost write, after a restart that closely followed two changes.',
    code: 'syncobj.py:624-627, 885-890',
    status: `No report found; ${issueLink('bakwc/PySyncObj', 133)} is related`,
    pattern: /^(\w+\.configuration-different|stuck)$/,
    condition: conditions.ignoresChangesAtRestart,
    traceCondition: conditions.recordsRestartWithChange,
    report: 'pysyncobj-change-reapplied',
    reproduce: reproducer('restart_membership', 'change_reapplied'),
  },
  {
    title: 'A snapshot includes a membership change from after its last index',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'A follower that installs the snapshot keeps the change even if it is never committed. We observed two disjoint majorities and a lost write after one further change.',
    code: 'syncobj.py:1469-1470',
    status: NO_REPORT,
    pattern: /^SnapshotConfiguration$/,
    condition: conditions.snapshotsLaterChange,
    galleryTests: ['SnapshotTakesLatestConfiguration'],
    report: 'pysyncobj-snapshot-membership',
    reproduce: reproducer('snapshot_membership'),
  },
  {
    title: 'A restarted follower reports the result of another command',
    impact: 'safety',
    foundBy: 'reading',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'The IDs of forwarded commands start over after a restart, so a late response can complete the wrong call. We found this in the code, and observed a successful response for a write that no server stored.',
    code: 'syncobj.py:271, 562-564, 1043-1061',
    status: NO_REPORT,
    report: 'pysyncobj-request-id-reused',
    reproduce: reproducer('request_id_reused'),
  },
  {
    title: 'A follower with a conflicting entry never catches up if it is several batches behind',
    impact: 'other',
    foundBy: 'unknown',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'The rejection of the last batch overwrites the lower nextIndex from the rejection of the first, so the leader repeats the same attempts. We observed a connected majority that commits nothing, with the default batch size. By the code, this lasts until the leader compacts its log.',
    code: 'syncobj.py:1077-1078',
    status: NO_REPORT,
    pattern: /^stuck$/,
    condition: conditions.conflictIsOverwritten,
    reproduce: reproducer('stuck_follower'),
  },
]

const NO_READS = 'Reads use the local object, without any check of leadership.'
const ONE_CHANGE =
  '`addNodeToCluster` and `removeNodeFromCluster` change one voter, as soon as the entry is appended (`syncobj.py:526`, `1009-1013`).'

export const pySyncObj: Library = {
  id: ID,
  name: 'PySyncObj',
  url: 'https://github.com/bakwc/PySyncObj',
  language: 'Python',
  version: VERSION,
  released: '2026-08-30',
  harness:
    'The adapter runs `SyncObj` with its file journal, its dumps and our recorder, and replaces the transport and the clock. It completes each message with the fields that the trace format needs, and leaves a server out of its own configuration while its log says that it is no voter. Unlike the TCP transport, it delivers requests from servers that the recipient does not know, except for the vote requests of a removed server. Commands arrive at the leader or at a follower, which forwards them. The recorder stops at the first crash in the middle of a step, because it delays sends and would hide a late write. A leadership transfer is pending in the adapter until the target has caught up, because the library denies it before then.',
  lacks: {
    PreVote: 'An election timeout increments the term at once (`syncobj.py:635-640`).',
    CheckQuorum:
      'A leader steps down after `leaderFallbackTimeout`, but there is no leader stickiness: every vote request with a higher term is honored (`syncobj.py:920`).',
    ConflictHint:
      'A rejection gives only the next index to try, and no conflicting term (`syncobj.py:985-990`).',
    JointConsensus: ONE_CHANGE,
    CatchUp: ONE_CHANGE,
    ConfigurationAppliedLate: ONE_CHANGE,
    ReadIndex: NO_READS,
    LeaseRead: NO_READS,
    ClientSessions: 'Commands carry no client ID, and are not deduplicated (`syncobj.py:892-907`).',
    AsynchronousStorage: 'The tick that appends an entry also writes it (`journal.py:218-225`).',
    reordering: 'Each pair of servers shares one TCP connection (`transport.py`).',
  },
  alwaysUses: { LeaderNoOp: 'Every new leader appends a no-op (`syncobj.py:1225-1227`).' },
  restrictions: [
    `A crash kills the process, but loses no completed write. The library does not sync its files (${issueLink('bakwc/PySyncObj', 84)}).`,
    'A new server starts no election until its log has the entry that adds it, because the search fires only the timers that the specification enables. In the library it would, but it has no TCP connection to a server that lacks that entry.',
    'If a snapshot chunk is lost, so are the later chunks of that transfer. A reconnection in the middle of a long transfer is not simulated.',
    'Snapshots are taken synchronously, without `fork`.',
    'A forwarded command reaches the leader at once, because the specification has no such message. Only the response can be delayed or lost.',
    '`leaderFallbackTimeout` never expires, because the specification allows that step only together with leader stickiness.',
    'Read-only nodes and commands that are larger than a batch are not exercised. The adapter protocol has neither servers outside the configuration that receive entries nor fragments of an entry.',
  ],
  accepted: {},
  bugs,
  build: async () => ({
    adapter: commandLine(await python(ID, VERSION, 'adapter.py')),
    hasRecorder: true,
  }),
}
