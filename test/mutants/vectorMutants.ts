/**
 * Additional core mutants for selecting test vectors. None of these bugs corresponds to a single
 * wrong condition in the specification. `conform` compares every transition and does not need them,
 * but the vectors are a small sample that must be chosen to catch them.
 */
import { InstallSnapshot } from '../../src/raft/Compaction.ts'
import { HandleRequestVoteRequest, RequestVote } from '../../src/raft/LeaderElection.ts'
import { truncate, type Entry, toEntries } from '../../src/raft/Log.ts'
import { AppendEntries, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import type { AppendEntriesRequest } from '../../src/raft/Message.ts'
import { RequestPreVote } from '../../src/raft/PreVote.ts'
import type { Rule } from '../../src/raft/Rule.ts'
import { follower } from '../../src/raft/Server.ts'
import { defineMutant } from './define.ts'
import { mapAccepted } from './LogReplication.ts'
import type { Mutant } from './Mutant.ts'
import {
  mapStep,
  mapArgument,
  withAlteredState,
  mapMessages,
  withEntries,
  withRole,
} from './patch.ts'

/**
 * Returns rules in which `logAfter` computes the follower's log after it accepts a request with
 * entries. If `logAfter` returns undefined, the correct log is used.
 */
const withLogAfter = (
  logAfter: (log: readonly Entry[], m: AppendEntriesRequest) => readonly Entry[] | undefined,
) => ({
  HandleAppendEntriesRequest: mapAccepted((step, before, m) => {
    const log = m.entries.length > 0 ? logAfter(toEntries(before.log), m) : undefined
    return log ? withEntries(step, before, log) : step
  }),
})

const usingCommittedLog = <A>(rule: Rule<A>): Rule<A> =>
  withAlteredState(
    rule,
    (s) => ({ ...s, log: truncate(s.log, s.commitIndex) }),
    ({ log }) => ({ log }),
  )

export const vectorMutants: readonly Mutant[] = [
  defineMutant({
    name: 'AsksByWhatIsCommitted',
    section: '5.4.1',
    describe: 'a candidate advertises its last committed entry instead of its last log entry',
    replaces: { RequestVote: usingCommittedLog(RequestVote) },
  }),
  defineMutant({
    name: 'AsksForPreVotesByWhatIsCommitted',
    section: 'D 9.6',
    options: { PreVote: true },
    describe: 'a pre-candidate advertises its last committed entry instead of its last log entry',
    replaces: { RequestPreVote: usingCommittedLog(RequestPreVote) },
  }),
  defineMutant({
    name: 'RoundNotSent',
    section: 'D 6.4',
    options: { ReadIndex: true },
    describe: 'a leader omits the read round from its AppendEntries requests',
    replaces: {
      AppendEntries: mapStep(AppendEntries, (step) =>
        mapMessages(step, (m) => ({ ...m, readRound: 0 })),
      ),
    },
  }),
  defineMutant({
    name: 'SnapshotOfThePresentTerm',
    section: '7',
    options: { Compaction: true },
    describe: 'a leader sends its current term as the snapshot’s lastIncludedTerm',
    replaces: {
      InstallSnapshot: mapStep(InstallSnapshot, (step) =>
        mapMessages(step, (m) => ({ ...m, lastIncludedTerm: m.term })),
      ),
    },
  }),
  defineMutant({
    name: 'OldLeaderDeposes',
    section: '5.1',
    describe: 'a leader steps down when it receives a request from an earlier term',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, { role }) =>
        role._tag === 'Leader' ? withRole(step, follower) : step,
      ),
    },
  }),
  defineMutant({
    name: 'VoteErasedByAHeartbeat',
    catalogNumber: 7,
    section: '5.2',
    describe: 'a follower clears votedFor when it accepts an AppendEntries request',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted((step, { role }) =>
        role._tag === 'Follower' ? { ...step, server: { ...step.server, votedFor: null } } : step,
      ),
    },
  }),
  defineMutant({
    name: 'ShorterLogOfALaterTermRefused',
    catalogNumber: 4,
    section: '5.4.1',
    describe: 'a server denies its vote to a candidate with a shorter log but a higher last term',
    replaces: {
      HandleRequestVoteRequest: mapArgument(HandleRequestVoteRequest, ({ m }, { log }) => ({
        m:
          m.type === 'RequestVoteRequest' && m.lastLogIndex < log.length
            ? { ...m, lastLogTerm: 0 }
            : m,
      })),
    },
  }),
  defineMutant({
    name: 'OverwritesInPlace',
    catalogNumber: 15,
    section: '5.3',
    describe: 'a follower overwrites a conflicting entry but keeps the entries after it',
    replaces: withLogAfter((log, m) =>
      log.toSpliced(m.prevLogIndex, m.entries.length, ...m.entries),
    ),
  }),
  defineMutant({
    name: 'CutsBehindOldEntries',
    catalogNumber: 15,
    section: '5.3',
    describe:
      'a delayed request with entries truncates the follower’s log, although a heartbeat does not',
    replaces: withLogAfter((log, m) => [...log.slice(0, m.prevLogIndex), ...m.entries]),
  }),
  defineMutant({
    name: 'FirstEntryDecides',
    section: '5.3',
    describe: 'a follower ignores all entries of a request if it already has the first one',
    replaces: withLogAfter((log, m) =>
      log[m.prevLogIndex]?.term === m.entries[0]?.term ? log : undefined,
    ),
  }),
]
