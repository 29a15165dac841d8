/**
 * Libraries that are tested only through an adapter, without a recorder. Building them requires Go,
 * Cargo, Python with pip, and npm.
 */
import { cpSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { OptionName } from '../../../src/raft/Server.ts'
import { randomMix } from '../../../src/adapter/search/Plans.ts'
import { randomWalk } from '../../../src/adapter/search/RandomWalk.ts'
import { serverIds } from '../../../src/sim/Config.ts'
import { newRng } from '../../../src/sim/Rng.ts'
import { drive } from './drive.ts'
import { staleRejection } from './etcd.ts'
import {
  issueLink,
  reportLink,
  savedTracePath,
  type LibraryBug,
  type LibraryCluster,
  type Library,
  type LibrarySuite,
  type BugAnalysis,
} from './LibrarySuite.ts'
import {
  BUILD_ROOT,
  SOURCES,
  cargoBuild,
  commandLine,
  runOrThrow,
  printed,
  python,
} from './tools.ts'

interface AdaptedLibrary extends Pick<LibraryCluster, 'accept' | 'bugs' | 'logsFullState'> {
  readonly library: Library
  /** Builds the adapter and returns the `env` arguments that run it. */
  readonly build: () => Promise<readonly string[]>
  /** The cluster size and options of each run. Successive seeds cycle through this list. */
  readonly runs: readonly (readonly [number, ...OptionName[]])[]
}

const suiteOf = ({ library, build, runs, ...known }: AdaptedLibrary): LibrarySuite => ({
  name: library.name,
  prepare: async () => {
    const adapter = commandLine(await build())
    const log = printed((seed, steps) => {
      const [size, ...options] = runs[seed % runs.length] ?? [0]
      const schedule = randomWalk(seed, steps, randomMix(newRng(seed)), new Map())
      return drive(adapter, { servers: serverIds(size), options }, schedule)
    })
    return [
      {
        name: `${library.name}-${library.version}`,
        library,
        adapter,
        log,
        isDriven: true,
        ...known,
      },
    ]
  },
})

/** Returns a bug with a saved trace, such as `raftos-0.2.6-stale-vote`, and our report `raftos-stale-vote`. */
const reportedBug = (
  trace: string,
  bug: LibraryBug,
  analysis: Omit<BugAnalysis, 'report'>,
): LibraryBug => ({
  ...bug,
  savedTrace: savedTracePath(trace),
  analysis: { ...analysis, report: reportLink(trace.replace(/-[\d.]+-/, '-')) },
})

const dragonboat: AdaptedLibrary = {
  library: { name: 'dragonboat', version: '3.3.8', language: 'Go' },
  build: async () => {
    const program = join(BUILD_ROOT, 'dragonboat', 'program')
    await runOrThrow('go', ['-C', join(SOURCES, 'dragonboat'), 'build', '-o', resolve(program)])
    return [program]
  },
  runs: [[5], [3]],
  logsFullState: true,
  bugs: [staleRejection('internal/raft/remote.go:193', reportLink('dragonboat-stale-rejection'))],
}

const raftIo: AdaptedLibrary = {
  library: { name: 'raft-io', version: '1.0.0', language: 'Rust' },
  build: async () => [await cargoBuild('raft-io', 'raft-io-adapter')],
  runs: [
    [4, 'PreVote', 'SingleServerChanges'],
    [3, 'PreVote', 'Compaction'],
    [3, 'PreVote'],
  ],
  accept: [
    // A pre-candidate counts pre-votes from any earlier term (src/node.rs:1343). The election itself
    // still needs a quorum of votes.
    'HandlePreVoteResponse.currentTerm-higher+role-Candidate',
    'HandlePreVoteResponse.currentTerm-higher+role-Candidate+votedFor-set',
    'RequestVoteRequest.sent-unexpectedly',
    // A follower responds to a stale snapshot with the index of its own, which is committed.
    'InstallSnapshotResponse.lastIncludedIndex-higher',
  ],
  bugs: [
    reportedBug(
      'raft-io-1.0.0-change-too-early',
      {
        what: 'a leader changes the membership before committing an entry from its term',
        pattern: /ChangeAfterOwnCommit|Server.disabled-by-commitIndex/,
      },
      {
        section: 'membership',
        code: 'src/node.rs:884, 1824',
        losesData: true,
        like: ['ChangeBeforeItsTermIsCommitted'],
      },
    ),
    reportedBug(
      'raft-io-1.0.0-learner-dropped',
      {
        what: "a new leader's no-op drops the learners",
        pattern: /HandleRequestVoteResponse.log-longer|AppendEntriesRequest.sent-unexpectedly/,
      },
      { section: 'membership', code: 'src/node.rs:888', losesData: false },
    ),
    {
      what: 'a server stops campaigning before its removal is committed',
      analysis: {
        section: 'membership',
        code: 'src/node.rs:752',
        losesData: false,
        report: reportLink('raft-io-removal-deadlock'),
        like: ['RemovedServerStandsNoMore'],
      },
    },
    {
      what: 'commitIndex decreases',
      pattern: /HandleAppendEntriesRequest.commitIndex-lower/,
      analysis: {
        section: 'replication',
        code: 'src/node.rs:1532, 1582',
        losesData: false,
        report: reportLink('raft-io-commit-index-decreases'),
        like: ['CommitIndexFallsToTheRequest'],
      },
    },
  ],
}

const simpleRaft: AdaptedLibrary = {
  library: {
    name: 'simple-raft',
    version: '0.2.0',
    language: 'Rust',
    excused: {
      RefusalBelowMatchIndex:
        'after a rejection, the library deliberately backs up by a full batch (src/core.rs:734-754), which only resends entries',
    },
  },
  build: async () => [await cargoBuild('simple-raft', 'simple-raft-adapter')],
  runs: [[5], [3]],
  // After a rejection, the leader deliberately backs up by a full batch, even below matchIndex.
  accept: ['HandleAppendEntriesResponse.nextIndex-lower'],
}

const raftos: AdaptedLibrary = {
  library: { name: 'raftos', version: '0.2.6', language: 'Python' },
  build: () => python('raftos', '0.2.6', 'adapter.py'),
  runs: [[5], [3]],
  // A server does not respond to a request that makes it step down.
  accept: ['AppendEntriesResponse.not-sent', 'RequestVoteResponse.not-sent'],
  bugs: [
    reportedBug(
      'raftos-0.2.6-half-is-a-majority',
      {
        what: 'half of an even-sized cluster counts as a majority',
        pattern: /ElectionQuorum/,
      },
      { section: 'elections', code: 'raftos/state.py:548', losesData: true },
    ),
    reportedBug(
      'raftos-0.2.6-stale-vote',
      {
        what: 'a candidate counts stale and duplicate votes',
        pattern: /ElectionQuorum|role-Leader|AppendEntriesRequest.sent-unexpectedly/,
      },
      {
        section: 'elections',
        code: 'raftos/state.py:29, 331-332',
        losesData: true,
        like: ['VoteOfAnEarlierTermCounts', 'VotesCountedByReply'],
      },
    ),
    reportedBug(
      'raftos-0.2.6-vote-erased',
      {
        what: 'a server that restarts or steps down forgets its vote',
        pattern: /SingleVote|VoteRetention|votedFor-cleared/,
      },
      {
        section: 'crashes',
        code: 'raftos/state.py:375-377',
        losesData: true,
        like: ['VoteErasedOnSteppingDown', 'VoteForgottenAtRestart'],
      },
    ),
    reportedBug(
      'raftos-0.2.6-vote-kept',
      {
        what: 'a follower keeps its old vote after adopting a higher term',
        pattern: /votedFor-set/,
      },
      { section: 'terms', code: 'raftos/state.py:22-27, 440', losesData: false },
    ),
    reportedBug(
      'raftos-0.2.6-stale-response',
      {
        what: 'a leader counts a response from an earlier term',
        pattern: /HandleAppendEntriesResponse.matchIndex-higher/,
      },
      {
        section: 'replication',
        code: 'raftos/state.py:29, 230-231',
        losesData: true,
        like: ['ResponseOfAnEarlierTermCounts'],
      },
    ),
    {
      what: 'a follower truncates entries that it has acknowledged',
      pattern: /AcknowledgedEntriesKept|HandleAppendEntriesRequest.log-shorter/,
      analysis: {
        section: 'replication',
        code: 'raftos/state.py:410-413',
        losesData: true,
        report: issueLink('zhebrak/raftos', 26),
        like: ['CutsWhatMatches'],
      },
    },
    {
      what: 'matchIndex decreases',
      pattern: /matchIndex-lower/,
      analysis: {
        section: 'replication',
        code: 'raftos/state.py:231',
        losesData: false,
        report: issueLink('zhebrak/raftos', 25),
        like: ['MatchIndexGoesBack'],
      },
    },
    {
      what: 'an uncommitted entry from an earlier term blocks all later commits',
      savedTrace: savedTracePath('raftos-0.2.6-stalls'),
      missingAction: 'AdvanceCommitIndex',
      analysis: {
        section: 'commitment',
        code: 'raftos/state.py:255',
        losesData: false,
        report: issueLink('zhebrak/raftos', 30),
        like: ['SearchStopsAtAnOldTerm'],
      },
    },
  ],
}

const gaggle: AdaptedLibrary = {
  library: { name: 'gaggle', version: '2.1.4', language: 'JavaScript', isOrdered: true },
  build: async () => {
    const directory = join(BUILD_ROOT, 'gaggle')
    cpSync(join(SOURCES, 'gaggle'), directory, { recursive: true })
    await runOrThrow('npm', ['ci', '--ignore-scripts', '--no-audit', '--prefix', directory])
    return ['node', join(directory, 'adapter.mjs')]
  },
  // Gaggle computes the correct quorum size only for an even number of servers.
  runs: [[4]],
  bugs: [
    reportedBug(
      'gaggle-2.1.4-quorum-too-large',
      { what: 'two of three servers do not count as a majority', missingAction: 'BecomeLeader' },
      { section: 'elections', code: 'lib/gaggle.js:222, 529', losesData: false },
    ),
    reportedBug(
      'gaggle-2.1.4-heartbeat',
      {
        what: 'a heartbeat makes a follower acknowledge and commit unverified entries',
        pattern:
          /AcknowledgedEntriesHeld|AppendEntriesResponse.matchIndex-higher|HandleAppendEntriesRequest.commitIndex-higher/,
      },
      {
        section: 'commitment',
        code: 'lib/gaggle.js:143, 621, 628',
        losesData: true,
        like: ['AcknowledgesItsLastIndex', 'CommitsWhatItHolds'],
      },
    ),
    reportedBug(
      'gaggle-2.1.4-conflict',
      {
        what: 'a follower keeps conflicting entries',
        pattern: /LogMatching|HandleAppendEntriesRequest.log-different/,
      },
      {
        section: 'replication',
        code: 'lib/gaggle.js:592-604',
        losesData: true,
        like: ['ConflictStays'],
      },
    ),
  ],
}

export const adapted: readonly LibrarySuite[] = [
  dragonboat,
  raftIo,
  simpleRaft,
  raftos,
  gaggle,
].map(suiteOf)
