/** Mutants of sending and handling AppendEntries requests (§5.3). */
import { appendAll, truncate, lastTerm, slice, toEntries } from '../../src/raft/Log.ts'
import {
  AppendEntries,
  ClientRequest,
  HandleAppendEntriesRequest,
} from '../../src/raft/LogReplication.ts'
import type { AppendEntriesRequest } from '../../src/raft/Message.ts'
import { type Received, type Rule, type Step, taken } from '../../src/raft/Rule.ts'
import type { Server } from '../../src/raft/Server.ts'
import { persist } from '../../src/raft/Effect.ts'
import { isSome } from 'fp-ts/lib/Option.js'
import { strikableRules } from '../../src/sim/scenario/StrikableRule.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import {
  accepts,
  mapStep,
  mapArgument,
  onlyIf,
  mapMessages,
  withEntries,
  withRole,
} from './Patch.ts'

/** Returns an AppendEntries handler that applies `change` to each step that accepts a request. */
export const mapAccepted = (
  change: (step: Step, before: Server, m: AppendEntriesRequest) => Step,
): Rule<Received> =>
  mapStep(HandleAppendEntriesRequest, (step, before, { m }) =>
    m.type === 'AppendEntriesRequest' && accepts(step) ? change(step, before, m) : step,
  )

/** Returns an AppendEntries handler that overrides fields of the request before handling it. */
export const overrideRequest = (
  override: (m: AppendEntriesRequest, s: Server) => Partial<AppendEntriesRequest>,
): Rule<Received> =>
  mapArgument(HandleAppendEntriesRequest, ({ m }, s) => ({
    m: m.type === 'AppendEntriesRequest' ? { ...m, ...override(m, s) } : m,
  }))

const lastNew = (m: AppendEntriesRequest): number => m.prevLogIndex + m.entries.length

const withCommitIndex = (
  commitIndex: (s: Step, before: Server, m: AppendEntriesRequest) => number,
) =>
  mapAccepted((step, before, m) => ({
    ...step,
    server: { ...step.server, commitIndex: commitIndex(step, before, m) },
  }))

const commits: readonly Mutant[] = [
  defineMutant({
    name: 'FollowerCommitsPastLastNewEntry',
    catalogNumber: 16,
    describe: 'a follower commits up to its own last index instead of the request’s last index',
    section: '5.3',
    replaces: {
      HandleAppendEntriesRequest: withCommitIndex(({ server }, { commitIndex }, m) =>
        Math.max(commitIndex, Math.min(m.leaderCommit, server.log.length)),
      ),
    },
  }),
  defineMutant({
    name: 'FollowerCommitsPastEndOfLog',
    catalogNumber: 16,
    section: '5.3',
    describe: 'a follower adopts leaderCommit even if it is past the end of its log',
    replaces: {
      HandleAppendEntriesRequest: withCommitIndex((_step, { commitIndex }, m) =>
        Math.max(commitIndex, m.leaderCommit),
      ),
    },
  }),
  defineMutant({
    name: 'CommitIndexDecreases',
    catalogNumber: 16,
    describe: 'a delayed request lowers commitIndex',
    section: '5.3',
    replaces: {
      HandleAppendEntriesRequest: withCommitIndex((_step, _before, m) =>
        Math.min(m.leaderCommit, lastNew(m)),
      ),
    },
  }),
  defineMutant({
    name: 'RejectedRequestAdvancesCommitIndex',
    catalogNumber: 16,
    section: '5.3',
    describe: 'a follower advances commitIndex for a request that it rejects',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, before, { m }) =>
        m.type === 'AppendEntriesRequest' && m.term === before.currentTerm && !accepts(step)
          ? {
              ...step,
              server: {
                ...step.server,
                commitIndex: Math.max(
                  before.commitIndex,
                  Math.min(m.leaderCommit, before.log.length),
                ),
              },
            }
          : step,
      ),
    },
  }),
]

const logs: readonly Mutant[] = [
  defineMutant({
    name: 'TruncatesWithoutConflict',
    catalogNumber: 15,
    describe: 'a follower truncates its log after a request’s entries, even if they all match',
    section: '5.3',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted((step, before, m) =>
        withEntries(
          step,
          before,
          toEntries(appendAll(truncate(before.log, m.prevLogIndex), m.entries)),
        ),
      ),
    },
  }),
  defineMutant({
    name: 'ConflictingEntriesNotTruncated',
    catalogNumber: 15,
    describe: 'a follower keeps entries that conflict with the request',
    section: '5.3',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted((step, before, m) =>
        withEntries(step, before, [
          ...toEntries(before.log),
          ...m.entries.slice(before.log.length - m.prevLogIndex),
        ]),
      ),
    },
  }),
  defineMutant({
    name: 'EntriesStoredWithRequestTerm',
    section: '5.3',
    describe: 'a follower stores entries with the request’s term instead of their own',
    replaces: {
      HandleAppendEntriesRequest: overrideRequest((m) => ({
        entries: m.entries.map((entry) => ({ ...entry, term: m.term })),
      })),
    },
  }),
  defineMutant({
    name: 'PrevLogTermUnchecked',
    section: '5.3',
    describe: 'the consistency check ignores prevLogTerm',
    replaces: strikableRules.LogMatches.without,
  }),
  defineMutant({
    name: 'HeartbeatSkipsConsistencyCheck',
    catalogNumber: 14,
    section: '5.3',
    describe: 'a follower accepts a heartbeat without running the consistency check',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, before, { m }) =>
        m.type === 'AppendEntriesRequest' && m.term === before.currentTerm && m.entries.length === 0
          ? mapMessages(step, (response) =>
              response.type === 'AppendEntriesResponse'
                ? { ...response, success: true, matchIndex: m.prevLogIndex }
                : response,
            )
          : step,
      ),
    },
  }),
]

/** Handles a request from an earlier term as if it were from the current term. */
const obeyAnyTerm: Rule<Received> = (constants, s, { m }) => {
  const term = Math.max(m.term, s.currentTerm)
  const obeyed = HandleAppendEntriesRequest(constants, s, { m: { ...m, term } })
  return isSome(obeyed) || m.term > s.currentTerm || m.type !== 'AppendEntriesRequest'
    ? obeyed
    : HandleAppendEntriesRequest(constants, s, { m })
}

const responses: readonly Mutant[] = [
  defineMutant({
    name: 'AcknowledgesPastLastNewEntry',
    catalogNumber: 19,
    describe: 'a follower acknowledges its own last index instead of the request’s last index',
    section: '5.3',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted((step) =>
        mapMessages(step, (response) =>
          response.type === 'AppendEntriesResponse'
            ? { ...response, matchIndex: step.server.log.length }
            : response,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'VoteErasedOnSteppingDown',
    catalogNumber: 7,
    describe: 'a candidate clears votedFor when it steps down within its term',
    section: '5.2',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, before) =>
        before.role._tag === 'Candidate' && step.server.role._tag === 'Follower'
          ? {
              server: { ...step.server, votedFor: null },
              effects: [persist({ votedFor: null }), ...step.effects],
            }
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'StaleTermEntriesAccepted',
    section: '5.1',
    describe: 'a follower accepts entries from the leader of an earlier term',
    replaces: { HandleAppendEntriesRequest: obeyAnyTerm },
  }),
  defineMutant({
    name: 'CandidateIgnoresTheLeader',
    section: '5.2',
    describe: 'a candidate does not step down when it hears from the leader of its term',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, { role }) =>
        role._tag === 'Candidate' ? withRole(step, role) : step,
      ),
    },
  }),
  defineMutant({
    name: 'ConflictIndexIsPrevLogIndex',
    section: '5.3',
    options: { ConflictHint: true },
    describe:
      'a rejection’s conflictIndex is prevLogIndex instead of the first index of conflictTerm',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, _before, { m }) =>
        mapMessages(step, (response) =>
          response.type === 'AppendEntriesResponse' &&
          m.type === 'AppendEntriesRequest' &&
          response.conflictTerm > 0
            ? { ...response, conflictIndex: m.prevLogIndex }
            : response,
        ),
      ),
    },
  }),
]

const requests: readonly Mutant[] = [
  defineMutant({
    name: 'SendsOneEntryTooMany',
    catalogNumber: 47,
    section: '5.3',
    describe: 'an AppendEntries request carries one entry too many',
    replaces: {
      AppendEntries: mapStep(AppendEntries, (step, s) =>
        mapMessages(step, (m) =>
          m.type === 'AppendEntriesRequest'
            ? { ...m, entries: slice(s.log, m.prevLogIndex + 1, lastNew(m) + 1) }
            : m,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'PrevLogTermOfTheLastEntry',
    section: '5.3',
    describe: 'a leader sets prevLogTerm to its last log term instead of the term at prevLogIndex',
    replaces: {
      AppendEntries: mapStep(AppendEntries, (step, s) =>
        mapMessages(step, (m) =>
          m.type === 'AppendEntriesRequest' ? { ...m, prevLogTerm: lastTerm(s.log) } : m,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'HeartbeatIgnoresNextIndex',
    catalogNumber: 14,
    section: '5.3',
    describe: 'a heartbeat’s prevLogIndex is the leader’s last index instead of nextIndex - 1',
    replaces: {
      AppendEntries: mapStep(AppendEntries, (step, s, { n }) =>
        mapMessages(step, (m) =>
          m.type === 'AppendEntriesRequest' && n === 0
            ? { ...m, prevLogIndex: s.log.length, prevLogTerm: lastTerm(s.log) }
            : m,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'CandidateAppendsCommand',
    section: '5.3',
    describe: 'a candidate appends a client command to its log',
    replaces: {
      ClientRequest: (constants, s, argument) => {
        if (s.role._tag !== 'Candidate') return ClientRequest(constants, s, argument)
        const entry = { term: s.currentTerm, value: argument.v }
        const change = { keep: s.log.length, append: [entry] }
        return taken({ ...s, log: appendAll(s.log, [entry]) }, [persist({ log: change })])
      },
    },
  }),
  defineMutant({
    name: 'NoEntriesSentAtMatchIndexZero',
    section: '5.3',
    describe: 'a leader sends only heartbeats to a follower whose matchIndex is 0',
    replaces: {
      AppendEntries: onlyIf(
        AppendEntries,
        ({ role }, { j, n }) => n === 0 || (role._tag === 'Leader' && role.matchIndex[j] !== 0),
      ),
    },
  }),
]

export const replicationMutants: readonly Mutant[] = [
  ...commits,
  ...logs,
  ...responses,
  ...requests,
]
