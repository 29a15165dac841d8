import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { run, runOrThrow, withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { servedIds } from '../../../src/trace/Requests.ts'
import { BUILD_ROOT, emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'
import { sendsTimeoutNow } from '../runner/FailedStep.ts'
import type { Library, ThreadedHarness } from '../runner/Library.ts'
import { mavenProject } from '../runner/Maven.ts'
import { SOURCES } from '../runner/Tools.ts'

const VERSION = '1.4.1'
const SOURCE = join(SOURCES, 'sofa-jraft')
const BUILD = resolve(BUILD_ROOT, 'sofa-jraft')
const JARS = join(BUILD, 'jars')
const JARS_SHA256 = 'e48ac68d6d56b0457615253cf95352c90edfe122edd688469eac8695bcc9a6e3'
/** The number of trace lines per run. */
const LINES = 2500

const { installJars, compile } = mavenProject('sofa-jraft', JARS, JARS_SHA256)

const build = async (): Promise<ThreadedHarness> => {
  await installJars()
  const classes = emptyDirectory(join(BUILD, 'classes'))
  cpSync(join(SOURCE, 'META-INF'), join(classes, 'META-INF'), { recursive: true })
  const flags = await compile(classes, [
    ...readdirSync(join(SOURCE, 'harness')).map((file) => join(SOURCE, 'harness', file)),
    'integrations/recorders/java/rafttrace/Recorder.java',
  ])
  return {
    record: (directory, seed) =>
      withTemporaryDirectory((snapshots) =>
        runOrThrow('env', [
          `RAFT_TRACE=${directory}`,
          'java',
          ...flags,
          'harness.Main',
          String(seed),
          String(LINES),
          snapshots,
        ]),
      ),
  }
}

/** Extracts the library's file that a patch changes into a directory, and applies the patch. Returns the file. */
const patchedSource = async (directory: string, patch: string): Promise<string> => {
  const [file = ''] = /(?<=^--- a\/).*/.exec(readFileSync(patch, 'utf8')) ?? []
  const sources = join(JARS, `jraft-core-${VERSION}-sources.jar`)
  await runOrThrow('sh', ['-c', 'cd "$0" && jar xf "$1" "$2"', directory, sources, file])
  await runOrThrow('patch', [join(directory, file), patch])
  return join(directory, file)
}

const reproducer = (name: string) => async (isFixed: boolean) => {
  await installJars()
  const path = (file: string) => join(SOURCE, 'reproducers', file)
  return withTemporaryDirectory(async (directory) => {
    const fix = isFixed ? [await patchedSource(directory, path(`${name}.patch`))] : []
    const flags = await compile(directory, [path('Group.java'), path(`${name}.java`), ...fix])
    return run('java', [...flags, name, directory])
  })
}

const isLeaseRead = (lines: readonly TraceLine[]): boolean =>
  servedIds(lines.at(-1)?.reads).some((id) => id.startsWith('lease'))

/** Returns the servers that have responded to the latest read round in the lines of a leader's term. */
const confirmersIn = (lines: readonly TraceLine[]): readonly (string | undefined)[] => {
  const start = lines.findLastIndex(({ action }) => action === 'BeginReadRound')
  const round = lines[start]?.sent?.[0]?.readRound
  return lines
    .slice(start)
    .flatMap(({ message }) =>
      message?.success && message.readRound === round ? message.source : [],
    )
}

/**
 * Returns true if the leader of the last line's term has a joint configuration or is not a voter. If
 * it served its own read round, the responses must also be a quorum by the library's count.
 */
const readsDuringChange = (lines: readonly TraceLine[]): boolean => {
  const last = lines.at(-1)
  const ofLeader = lines.filter(
    ({ state }) => state?.role === 'Leader' && state.currentTerm === last?.state?.currentTerm,
  )
  const { server = '', state } = ofLeader.findLast((it) => it.state?.configuration) ?? {}
  const { voters = [server], newVoters = [] } = state?.configuration ?? {}
  const counted = newVoters.length > 0 ? newVoters : voters
  const confirmers = confirmersIn(ofLeader)
  const responses = counted.filter((voter) => confirmers.includes(voter)).length
  return (
    (newVoters.length > 0 || !voters.includes(server)) &&
    (last?.action !== 'ServeRead' || 2 * (responses + 1) > counted.length)
  )
}

/** Returns true if the last line's configuration has one voter, or one new voter if it is joint. */
const restartsWithOneVoter = (lines: readonly TraceLine[]): boolean => {
  const { voters = [], newVoters = [] } = lines.at(-1)?.state?.configuration ?? {}
  return (newVoters.length > 0 ? newVoters : voters).length === 1
}

export const sofaJraft: Library = {
  id: 'sofa-jraft',
  name: 'SOFAJRaft',
  url: 'https://github.com/sofastack/sofa-jraft',
  language: 'Java',
  version: VERSION,
  released: '2026-06-15',
  isThreaded: true,
  harness:
    "Five nodes run with the library's Disruptor threads and snapshot files. The harness replaces the transport, the log and vote storage, the clock, the timers and the thread pools, and reads private fields after each step. It derives the pre-candidate role, read rounds and acknowledged indexes from the messages. It omits errors, responses that a node discards, and the calls that the trace format lacks: forwarded reads, snapshot downloads and TimeoutNow responses.",
  lacks: {
    SingleServerChanges:
      'Every membership change goes through a joint configuration (`ConfigurationCtx.nextStage`).',
    ClientSessions: 'A `Task` has no client ID or sequence number.',
    ConfigurationAppliedLate:
      'A node uses a configuration as soon as it appends it (`NodeImpl.checkAndSetConfiguration`).',
  },
  alwaysUses: {
    PreVote: '`NodeImpl.handleElectionTimeout` always starts with pre-votes.',
  },
  restrictions: [
    'A node gets its next input only when its threads are idle, because the harness could not otherwise read a consistent state. Races between its handlers are therefore not tested.',
    "A log write ends within its step, and a crash between two writes also loses the messages of that step. A slower write would block the vote handlers, which wait for the disk on the harness's only scheduler thread.",
    'A snapshot download and its retries take place within one step, for the same reason: `installSnapshot` blocks its thread until the download ends.',
    "Lease reads are checked only for freshness, because the library's lease comes from heartbeats and not from the read rounds of the specification.",
    '`resetPeers` is not used, because its documentation says that it gives up consistency.',
    'A learner is removed before it becomes a voter, because `ConfigurationEntry.isValid` rejects a direct promotion.',
  ],
  accepted: {
    'message-unusual':
      'A leader that has removed itself tells a follower to start an election. Voters still apply the election restriction.',
    'stepped-down-without-cause':
      'A leader adopts the term of a TimeoutNow response, which the specification lacks. A server may move to a later term at any time.',
    'ServeRead.unconfirmed':
      'A lease read needs no responses. The proof does not cover leases, and the header cannot declare this one.',
  },
  acceptedIf: {
    'ServeRead.unconfirmed': isLeaseRead,
    'message-unusual': sendsTimeoutNow,
    'stepped-down-without-cause': (lines) => lines.at(-1)?.action === 'UpdateTerm',
  },
  bugs: [
    {
      title: 'A read during a membership change needs no majority of the old voters',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'In a joint configuration, a leader confirms a `ReadOnlySafe` read with the new voters alone. It also counts itself when it is not one of them. If the old voters have elected another leader, the read misses acknowledged writes (observed).',
      code: 'NodeImpl.java:1590-1596, 1613-1621, 1655-1665',
      status: 'No report found',
      pattern: /^(ServeRead\.(disabled|unconfirmed)|ReadFreshness)$/,
      traceCondition: readsDuringChange,
      report: 'sofa-jraft-stale-read',
      reproduce: reproducer('StaleRead'),
    },
    {
      title: 'A restart during a change to one voter marks the whole log as committed',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A node restarts with a joint configuration whose new side has one voter. If it then leads, a follower can apply an entry that a later leader replaces, and the state machines diverge (observed). The search also counts restarts with a stable configuration of one voter under this bug, although we saw no damage from those.',
      code: 'NodeImpl.java:1138-1143',
      status: 'No report found',
      pattern: /^(commit-index-unverified|Restart\.commitIndex-higher)$/,
      traceCondition: restartsWithOneVoter,
      report: 'sofa-jraft-uncommitted-apply',
      reproduce: reproducer('UncommittedApply'),
    },
    {
      title: "A voter elects a new leader during the old leader's lease",
      impact: 'safety',
      foundBy: 'unknown',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A follower that restarts within the lease (900 ms by default) grants a pre-vote at once, and a `ReadOnlyLeaseBased` read on the old leader then misses an acknowledged write, without any clock drift (observed with an election timeout of six seconds). A delayed vote request or TimeoutNow request has the same effect, because a vote never depends on the lease (inferred).',
      code: 'NodeImpl.java:1802, 1899-1933',
      status: 'No report found',
      pattern: /^ReadFreshness$/,
      traceCondition: isLeaseRead,
      report: 'sofa-jraft-stale-lease',
      reproduce: reproducer('StaleLease'),
    },
    {
      title: 'A replicator throws "already has a snapshot reader"',
      impact: 'none',
      foundBy: 'unknown',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A failed heartbeat makes a replicator forget that it is sending a snapshot. If its block timer then fires, it tries to send another one and throws (observed). The exception ends only that task, and the first snapshot stays in flight (inferred).',
      code: 'Replicator.java:623-638, 1209',
      status: 'No report found',
      reproduce: reproducer('SecondReader'),
    },
  ],
  build,
}
