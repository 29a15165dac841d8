/** Mutants of the core that are safe but prevent progress. They measure the strength of the search. */
import assert from 'node:assert/strict'
import * as O from 'fp-ts/lib/Option.js'
import { defineMutant } from '../../../../scripts/mutants/Define.ts'
import type { Mutant } from '../../../../scripts/mutants/Mutant.ts'
import { mutants } from '../../../../scripts/mutants/mutants.ts'
import {
  mapArgument,
  mapMessages,
  mapStep,
  onlyIf,
  withRole,
} from '../../../../scripts/mutants/Patch.ts'
import { overrideProgress } from '../../../../scripts/mutants/Progress.ts'
import { vectorMutants } from '../../../../scripts/mutants/vectorMutants.ts'
import { AdvanceCommitIndex } from '../../../../src/raft/Commitment.ts'
import {
  HandleInstallSnapshotRequest,
  HandleInstallSnapshotResponse,
} from '../../../../src/raft/Compaction.ts'
import { HandleRequestVoteRequest } from '../../../../src/raft/LeaderElection.ts'
import { termAt } from '../../../../src/raft/Log.ts'
import {
  HandleAppendEntriesRequest,
  HandleAppendEntriesResponse,
} from '../../../../src/raft/LogReplication.ts'
import type { AppendEntriesRequest } from '../../../../src/raft/Message.ts'
import { HandlePreVoteRequest } from '../../../../src/raft/PreVote.ts'
import type { Server } from '../../../../src/raft/Server.ts'

const existing = (name: string): Mutant =>
  [...mutants, ...vectorMutants].find((mutant) => mutant.name === name) ??
  assert.fail(`there is no mutant named ${name}`)

/** A term that no log matches and that is less up-to-date than every log. */
const INVALID_TERM = -1

const conflicts = (m: AppendEntriesRequest, { log, snapshot }: Server): boolean =>
  m.entries.some(({ term }, k) => {
    const index = m.prevLogIndex + k + 1
    return index > snapshot.lastIncludedIndex && index <= log.length && termAt(log, index) !== term
  })

/** The reason why the search cannot detect a mutant, by the mutant's name. */
export const UNDETECTABLE: ReadonlyMap<string, string> = new Map([
  ['HeartbeatKeepsTimer', 'the cluster makes progress between the needless elections'],
  ['NoCommitAbove1000', 'no log grows that long'],
])

export const livenessMutants: readonly Mutant[] = [
  existing('SnapshotAcknowledgedBeforeDurable'),
  existing('CandidateNeverRetriesElection'),
  existing('AbortedTransferBlocksCommands'),
  existing('ReadsNeverServed'),
  existing('HeartbeatKeepsTimer'),
  defineMutant({
    name: 'PreVoteDenialHidesVoterTerm',
    section: 'D 9.6',
    options: { PreVote: true },
    describe: 'a denied pre-vote carries the pre-candidate’s term instead of the voter’s term',
    replaces: {
      HandlePreVoteRequest: mapStep(HandlePreVoteRequest, (step, _before, { m }) =>
        mapMessages(step, (response) =>
          response.type === 'PreVoteResponse' && !response.voteGranted
            ? { ...response, term: m.term - 1 }
            : response,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'VotesOnlyForIdenticalLog',
    section: '5.4.1',
    describe: 'a server votes only for a candidate whose log is as long as its own',
    replaces: {
      HandleRequestVoteRequest: mapArgument(HandleRequestVoteRequest, ({ m }, s) => ({
        m:
          m.type === 'RequestVoteRequest' && m.lastLogIndex !== s.log.length
            ? { ...m, lastLogTerm: INVALID_TERM }
            : m,
      })),
    },
  }),
  defineMutant({
    name: 'RejectsConflictingEntries',
    section: '5.3',
    describe: 'a follower rejects a request instead of overwriting its conflicting entries',
    replaces: {
      HandleAppendEntriesRequest: mapArgument(HandleAppendEntriesRequest, ({ m }, s) => ({
        m:
          m.type === 'AppendEntriesRequest' && conflicts(m, s)
            ? { ...m, prevLogTerm: INVALID_TERM }
            : m,
      })),
    },
  }),
  defineMutant({
    name: 'NeverLowersNextIndex',
    section: '5.3',
    describe: 'a leader does not lower nextIndex after a rejection',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress((correct, before, m) =>
        m.success ? correct : before,
      ),
    },
  }),
  defineMutant({
    name: 'IgnoresLeaderCommit',
    section: '5.3',
    describe: 'a follower ignores leaderCommit',
    replaces: {
      HandleAppendEntriesRequest: mapArgument(HandleAppendEntriesRequest, ({ m }) => ({
        m: m.type === 'AppendEntriesRequest' ? { ...m, leaderCommit: 0 } : m,
      })),
    },
  }),
  defineMutant({
    name: 'NoCommitAbove1000',
    section: '5.3',
    describe: 'a leader commits no entry after index 1,000',
    replaces: { AdvanceCommitIndex: onlyIf(AdvanceCommitIndex, (_s, { N }) => N <= 1000) },
  }),
  defineMutant({
    name: 'PipelinesWithoutConflictHint',
    section: 'D 10.2',
    options: { Pipelining: true },
    describe: 'a pipelining leader ignores the hint in a rejection',
    replaces: {
      HandleAppendEntriesResponse: mapArgument(HandleAppendEntriesResponse, ({ m }) => ({
        m: m.type === 'AppendEntriesResponse' ? { ...m, conflictIndex: 0 } : m,
      })),
    },
  }),
  defineMutant({
    name: 'NextIndexNotAdvancedAfterSnapshot',
    section: '7',
    options: { Compaction: true },
    describe: 'a leader does not advance nextIndex after a follower has installed its snapshot',
    replaces: {
      HandleInstallSnapshotResponse: mapStep(HandleInstallSnapshotResponse, (step, { role }) =>
        role._tag === 'Leader' && step.server.role._tag === 'Leader'
          ? withRole(step, { ...step.server.role, nextIndex: role.nextIndex })
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'ForgetsSnapshotChunks',
    section: '7',
    options: { Compaction: true },
    describe: 'a follower does not keep the snapshot chunks that it has received',
    replaces: {
      HandleInstallSnapshotRequest: mapStep(HandleInstallSnapshotRequest, (step) => ({
        ...step,
        server: { ...step.server, incoming: null },
      })),
    },
  }),
  defineMutant({
    name: 'NeverLeavesJointConfiguration',
    section: '6',
    options: { JointConsensus: true },
    describe: 'a leader never appends C-new',
    replaces: { AppendNewConfiguration: () => O.none },
  }),
]
