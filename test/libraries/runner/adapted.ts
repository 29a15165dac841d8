/** The libraries that have nothing but an adapter. They need Go, Cargo, Python with pip, and npm. */
import { cpSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { randomWalk } from '../../../src/adapter/Walk.ts'
import { serverIds } from '../../../src/sim/Config.ts'
import type { OptionName } from '../../../src/trace/RaftTrace.ts'
import { drive } from './drive.ts'
import { lateRefusal } from './etcd.ts'
import {
  issue,
  ours,
  type Bug,
  type LibraryCluster,
  type Library,
  type Peer,
  type Reading,
} from './Peer.ts'
import { BUILT, SOURCES, cargoBuilt, commandLine, must, printed, python } from './tools.ts'

interface Adapted extends Pick<LibraryCluster, 'differs' | 'bugs' | 'showsAll'> {
  readonly library: Library
  /** Gives the arguments of `env` that run the adapter. */
  readonly build: () => Promise<readonly string[]>
  /** How many servers a run has, and which options; each seed has the next. */
  readonly runs: readonly (readonly [number, ...OptionName[]])[]
}

const peerOf = ({ library, build, runs, ...known }: Adapted): Peer => ({
  name: library.name,
  prepare: async () => {
    const adapter = commandLine(await build())
    const log = printed((seed, steps) => {
      const [size, ...options] = runs[seed % runs.length] ?? [0]
      return drive(adapter, {
        cluster: { servers: serverIds(size), options },
        ...randomWalk(seed, steps),
      })
    })
    return [{ name: `${library.name}-${library.version}`, library, adapter, log, ...known }]
  },
})

/** A new bug, whose report has the name of its schedule. */
const scheduled = (schedule: string, bug: Bug, read: Omit<Reading, 'report'>): Bug => ({
  ...bug,
  schedule,
  read: { ...read, report: ours(schedule.replace('/', '-')) },
})

const dragonboat: Adapted = {
  library: { name: 'dragonboat', version: '3.3.8', language: 'Go' },
  build: async () => {
    const program = join(BUILT, 'dragonboat', 'program')
    await must('go', ['-C', join(SOURCES, 'dragonboat'), 'build', '-o', resolve(program)])
    return [program]
  },
  runs: [[5], [3]],
  showsAll: true,
  differs: [
    'AppendEntries.nextIndex',
    'AppendEntriesRequest.leaderCommit',
    'AppendEntriesResponse.matchIndex',
    'HandleRequestVoteResponse.role',
  ],
  bugs: [lateRefusal('internal/raft/remote.go:193', ours('dragonboat-late-refusal'))],
}

const raftIo: Adapted = {
  library: { name: 'raft-io', version: '1.0.0', language: 'Rust' },
  build: async () => [await cargoBuilt('raft-io', 'raft-io-adapter')],
  runs: [
    [4, 'PreVote', 'SingleServerChanges'],
    [3, 'PreVote', 'Compaction'],
    [3, 'PreVote'],
  ],
  differs: [
    'AppendEntries.nextIndex',
    'AppendEntries.prevLogIndex',
    'AppendEntriesResponse.matchIndex',
    'PreVoteResponse.voteGranted',
    'HandlePreVoteResponse.currentTerm',
  ],
  bugs: [
    scheduled(
      'raft-io/change-too-early',
      {
        what: 'a leader changes the voters before an entry of its term is committed',
        shows: /OwnTermFirst/,
      },
      {
        section: 'membership',
        code: 'src/node.rs:884, 1824',
        losesData: true,
        like: ['ChangeBeforeItsTermIsCommitted'],
      },
    ),
    scheduled(
      'raft-io/learner-dropped',
      { what: 'the no-op of a new leader drops the learners', shows: /LogMatching/ },
      { section: 'membership', code: 'src/node.rs:888', losesData: false },
    ),
    {
      what: 'a server whose removal is not committed stands for election no more',
      read: {
        section: 'membership',
        code: 'src/node.rs:752',
        losesData: false,
        report: ours('raft-io-stands-no-more'),
        like: ['RemovedServerStandsNoMore'],
      },
    },
    {
      what: 'commitIndex goes back',
      shows: /CommitIndexMonotonic/,
      seed: 1,
      read: {
        section: 'replication',
        code: 'src/node.rs:1532, 1582',
        losesData: false,
        report: ours('raft-io-commit-goes-back'),
        like: ['CommitIndexFallsToTheRequest'],
      },
    },
  ],
}

const simpleRaft: Adapted = {
  library: {
    name: 'simple-raft',
    version: '0.2.0',
    language: 'Rust',
    excused: {
      RefusalBelowMatchIndex:
        'after a refusal the library goes back by a whole batch on purpose (src/core.rs:734-754), and only sends more for it',
    },
  },
  build: async () => [await cargoBuilt('simple-raft', 'simple-raft-adapter')],
  runs: [[5], [3]],
  differs: [
    'AppendEntries.nextIndex',
    'AppendEntriesRequest.leaderCommit',
    'HandleAppendEntriesResponse.nextIndex',
    'NextIndexAboveMatchIndex',
  ],
}

const raftos: Adapted = {
  library: { name: 'raftos', version: '0.2.6', language: 'Python' },
  build: () => python('raftos', '0.2.6', 'adapter.py'),
  runs: [[5], [3]],
  // Who steps down for a request does not answer it.
  differs: ['AppendEntries.nextIndex', 'AppendEntriesResponse.sent', 'RequestVoteResponse.sent'],
  bugs: [
    scheduled(
      'raftos/half-is-a-majority',
      {
        what: 'half of an even cluster is a majority',
        shows: /LedByVotes.*"s1 leads term 1 by the votes of s1, s2"/,
      },
      { section: 'elections', code: 'raftos/state.py:548', losesData: true },
    ),
    scheduled(
      'raftos/old-vote',
      {
        what: 'a vote counts though it is of an earlier term, or has come before',
        shows: /LedByVotes|BecomeLeader.servers/,
      },
      {
        section: 'elections',
        code: 'raftos/state.py:29, 331-332',
        losesData: true,
        like: ['VoteOfAnEarlierTermCounts', 'VotesCountedByReply'],
      },
    ),
    scheduled(
      'raftos/vote-erased',
      {
        what: 'a server that restarts or steps down forgets its vote',
        shows: /OneVote|"field":"votedFor"[^}]*"observed":"null"/,
      },
      {
        section: 'crashes',
        code: 'raftos/state.py:375-377',
        losesData: true,
        like: ['VoteErasedOnSteppingDown', 'VoteForgottenAtRestart'],
      },
    ),
    scheduled(
      'raftos/vote-kept',
      {
        what: 'a follower keeps its vote in a later term',
        shows: /voteGranted \|-> TRUE|"field":"votedFor","expected":"Nil"/,
      },
      { section: 'terms', code: 'raftos/state.py:22-27, 440', losesData: false },
    ),
    scheduled(
      'raftos/old-answer',
      {
        what: 'an answer of an earlier term counts',
        shows: /HandleAppendEntriesResponse.matchIndex/,
      },
      {
        section: 'replication',
        code: 'raftos/state.py:29, 230-231',
        losesData: true,
        like: ['ResponseOfAnEarlierTermCounts'],
      },
    ),
    {
      what: 'a request removes acknowledged entries',
      shows: /KeepsAcknowledged/,
      seed: 1,
      read: {
        section: 'replication',
        code: 'raftos/state.py:410-413',
        losesData: true,
        report: issue('zhebrak/raftos', 26),
        like: ['CutsWhatMatches'],
      },
    },
    {
      what: 'matchIndex goes back',
      shows: /MatchIndexMonotonic/,
      read: {
        section: 'replication',
        code: 'raftos/state.py:231',
        losesData: false,
        report: issue('zhebrak/raftos', 25),
        like: ['MatchIndexGoesBack'],
      },
    },
    {
      what: 'nothing is committed behind an entry of an earlier term',
      schedule: 'raftos/stalls',
      undone: 'AdvanceCommitIndex',
      read: {
        section: 'commitment',
        code: 'raftos/state.py:255',
        losesData: false,
        report: issue('zhebrak/raftos', 30),
        like: ['SearchStopsAtAnOldTerm'],
      },
    },
  ],
}

const gaggle: Adapted = {
  library: { name: 'gaggle', version: '2.1.4', language: 'JavaScript', isOrdered: true },
  build: async () => {
    const folder = join(BUILT, 'gaggle')
    cpSync(join(SOURCES, 'gaggle'), folder, { recursive: true })
    await must('npm', ['ci', '--ignore-scripts', '--no-audit', '--prefix', folder])
    return ['node', join(folder, 'adapter.mjs')]
  },
  // Of an even number its quorum is the paper's.
  runs: [[4]],
  differs: [
    'AppendEntries.nextIndex',
    'AppendEntries.prevLogIndex',
    'AppendEntriesRequest.prevLogIndex',
    'AppendEntriesResponse.matchIndex',
  ],
  bugs: [
    scheduled(
      'gaggle/needs-all',
      { what: 'two of three are no majority', undone: 'BecomeLeader' },
      { section: 'elections', code: 'lib/gaggle.js:222, 529', losesData: false },
    ),
    scheduled(
      'gaggle/heartbeat',
      {
        what: 'a heartbeat makes a follower acknowledge and commit entries of its own',
        shows: /AcknowledgesWhatItHas|KnowsCommitted|AppendEntriesResponse.Acknowledged/,
      },
      {
        section: 'commitment',
        code: 'lib/gaggle.js:143, 621, 628',
        losesData: true,
        like: ['AcknowledgesItsLastIndex', 'CommitsWhatItHolds'],
      },
    ),
    scheduled(
      'gaggle/conflict',
      { what: 'entries that conflict stay', shows: /"field":"log"/ },
      {
        section: 'replication',
        code: 'lib/gaggle.js:592-604',
        losesData: true,
        like: ['ConflictStays'],
      },
    ),
  ],
}

export const adapted: readonly Peer[] = [dragonboat, raftIo, simpleRaft, raftos, gaggle].map(peerOf)
