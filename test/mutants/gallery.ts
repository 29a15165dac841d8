/** For each bug of the gallery, the cores that have it. */
import { gallery } from '../../src/adapter/gallery/Gallery.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { HandleInstallSnapshotRequest, TakeSnapshot } from '../../src/raft/Compaction.ts'
import { persist } from '../../src/raft/Effect.ts'
import { HandleRequestVoteRequest } from '../../src/raft/LeaderElection.ts'
import { emptyLog, toEntries } from '../../src/raft/Log.ts'
import { ClientRequest, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import type { Server } from '../../src/raft/Server.ts'
import { configurationOf, configurationUpTo } from '../../src/raft/ServerConfiguration.ts'
import { AddServer } from '../../src/raft/SingleServerChanges.ts'
import { isQuorum } from '../../src/raft/Quorum.ts'
import type { CoreAdapter } from '../adapter/coreAdapter.ts'
import { electedIf } from './LeaderElection.ts'
import { commitsIf } from './Membership.ts'
import { mutants } from './mutants.ts'
import { accepts, altered, mistaken, withRole } from './patch.ts'

export type Wrong = Omit<CoreAdapter, 'grain'>

/** Mutants that have the bug of a row of another name. */
export const rowOf: Readonly<Record<string, string>> = {
  ServerAddedBeforeItsTermIsCommitted: 'ChangeBeforeItsTermIsCommitted',
  ServerRemovedBeforeItsTermIsCommitted: 'ChangeBeforeItsTermIsCommitted',
  ExecutesWhateverComes: 'NewLeaderExecutesAgain',
  NextIndexDownToMatchIndex: 'RefusalBelowMatchIndex',
  VoteNotOnDisk: 'VoteForgottenAtRestart',
}

const votingBy = (logOf: (s: Server) => Server['log']): Rules => ({
  HandleRequestVoteRequest: mistaken(
    HandleRequestVoteRequest,
    (s) => ({ ...s, log: logOf(s) }),
    ({ log }) => ({ log }),
  ),
})

/** The bugs that no mutant has, or not by itself. */
const others: Readonly<Record<string, Wrong>> = {
  TermTakenInTheMiddleOfAStep: {
    interrupted: (before) => ({
      ClientRequest: mistaken(
        ClientRequest,
        (s) => ({ ...s, role: before.role }),
        ({ role }) => ({ role }),
      ),
    }),
  },
  VoteByAnOldEndOfTheLog: { interrupted: ({ log }) => votingBy(() => log) },
  VoteByAnEmptyLog: { rules: votingBy(({ log }) => (log.entry === null ? emptyLog : log)) },
  // The mutant of this name lists a voter twice, which the core's own count does not heed.
  VotesCountedByReply: {
    rules: {
      BecomeLeader: electedIf((constants, s, votes) =>
        new Set(votes).size < votes.length
          ? votes.length * 2 > constants.servers.length
          : isQuorum(configurationOf(constants, s), votes),
      ),
    },
    show: ({ votesGranted: _twice, ...state }) => state,
  },
  CommitIndexFallsToTheRequest: {
    rules: {
      HandleAppendEntriesRequest: altered(HandleAppendEntriesRequest, (step, before, { m }) => {
        if (
          m.type !== 'AppendEntriesRequest' ||
          !accepts(step) ||
          m.leaderCommit <= before.commitIndex
        )
          return step
        const commitIndex = Math.min(m.leaderCommit, m.prevLogIndex + m.entries.length)
        return { ...step, server: { ...step.server, commitIndex } }
      }),
    },
  },
  // The core has no configuration beside its log that could be wrong: this one only shows one.
  ChangeMadeAgainWhenApplied: {
    show: (state, s) => {
      const applied = configurationUpTo(s, s.lastApplied)
      const latest = configurationUpTo(s, s.log.length)
      const isChange = state.log.some(
        (entry, k) => k + 1 === s.lastApplied && 'configuration' in entry,
      )
      return { ...state, configuration: isChange ? applied : latest }
    },
  },
  DemotedLeaderCommitsAlone: {
    rules: {
      AdvanceCommitIndex: commitsIf((constants, s, holders) => {
        const configuration = configurationOf(constants, s)
        return (
          configuration.voters.length + configuration.newVoters.length === 1 ||
          isQuorum(configuration, holders)
        )
      }),
    },
  },
  RemovedServerCountsItsOwnVote: {
    rules: {
      BecomeLeader: electedIf((constants, s, votes) => {
        const configuration = configurationOf(constants, s)
        return configuration.newVoters.length > 0
          ? isQuorum(configuration, votes)
          : votes.length * 2 > configuration.voters.length
      }),
    },
  },
  AnswerFromBeforeTheRemovalCounts: {
    rules: {
      AddServer: altered(AddServer, (step, { role }, { j }) =>
        role._tag === 'Leader'
          ? withRole(step, { ...role, matchIndex: { ...role.matchIndex, [j]: 0 } })
          : step,
      ),
    },
  },
  ChunkCommits: {
    rules: {
      HandleInstallSnapshotRequest: altered(HandleInstallSnapshotRequest, ({ server, effects }) => {
        const told = Math.min(server.incoming?.lastIncludedIndex ?? 0, server.log.length)
        return { server: { ...server, commitIndex: Math.max(server.commitIndex, told) }, effects }
      }),
    },
  },
  CrashInCompactionLosesTheLog: {
    rules: {
      TakeSnapshot: altered(TakeSnapshot, ({ server, effects }) => {
        if (server.stored.length > 0) return { server, effects }
        const keep = server.snapshot.lastIncludedIndex
        const anew = [[], toEntries(server.log)].map((append) => persist({ log: { keep, append } }))
        return { server, effects: [...effects, ...anew] }
      }),
    },
  },
}

/** Each wrong core, with the name of its bug in the gallery. */
export const wrongCores: readonly {
  readonly name: string
  readonly bug: string
  readonly core: Wrong
}[] = gallery.flatMap(({ name: bug }) => {
  const other = others[bug]
  const own = mutants.filter(({ name }) => (rowOf[name] ?? name) === bug)
  if (own.length === 0) return other ? [{ name: bug, bug, core: other }] : []
  return own.map(({ name, replaces }) => ({
    name,
    bug,
    core: { ...other, rules: { ...replaces, ...other?.rules } },
  }))
})
