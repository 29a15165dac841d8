/**
 * Mutants that violate Figure 2's rule that persistent state is "updated on stable storage before
 * responding to RPCs". The server's state and messages stay correct, so only the content, order, or
 * number of writes reveals these bugs.
 */
import { type Effect, persist } from '../../src/raft/Effect.ts'
import {
  BecomeLeader,
  HandleRequestVoteRequest,
  RequestVote,
  Timeout,
} from '../../src/raft/LeaderElection.ts'
import { ClientRequest, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import { strikableRules } from '../../src/sim/scenario/StrikableRule.ts'
import { defineMutant } from './Define.ts'
import { mapAccepted } from './LogReplication.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, persistSeparately, persistLast, withEffects, withoutPersist } from './Patch.ts'

/** Changes a log write so that it appends after index `length` instead of truncating first. */
const withoutTruncation = (effect: Effect, length: number): Effect =>
  effect._tag === 'Persist' && effect.change.log !== undefined
    ? persist({ log: { ...effect.change.log, keep: length } })
    : effect

const elections: readonly Mutant[] = [
  defineMutant({
    name: 'TermAndVoteNotAtomicAtTimeout',
    catalogNumber: 8,
    describe: 'a new candidate persists votedFor and currentTerm in two separate writes',
    section: '5.5',
    replaces: {
      Timeout: mapStep(Timeout, (step) => {
        const { currentTerm, votedFor } = step.server
        return { ...step, effects: persistSeparately({ votedFor }, { currentTerm })(step.effects) }
      }),
    },
  }),
  defineMutant({
    name: 'TermAndVoteNotAtomicAtNewTerm',
    catalogNumber: 8,
    describe:
      'a server that adopts a term persists currentTerm and votedFor in two separate writes',
    section: '5.5',
    replaces: {
      UpdateTerm: mapStep(UpdateTerm, (step) => {
        const { currentTerm } = step.server
        return {
          ...step,
          effects: persistSeparately({ currentTerm }, { votedFor: null })(step.effects),
        }
      }),
    },
  }),
  defineMutant({
    name: 'VotesRequestedBeforeOwnVoteOnDisk',
    catalogNumber: 8,
    describe: 'a candidate requests votes before persisting its vote for itself',
    section: '5.5',
    replaces: {
      Timeout: withEffects(Timeout, withoutPersist),
      RequestVote: withEffects(RequestVote, (effects, { currentTerm, id }) => [
        ...effects,
        persist({ currentTerm, votedFor: id }),
      ]),
    },
  }),
  defineMutant({
    name: 'VoteNotOnDisk',
    catalogNumber: 8,
    describe: 'a server grants a vote and never persists it',
    section: '5.5',
    replaces: { HandleRequestVoteRequest: withEffects(HandleRequestVoteRequest, withoutPersist) },
  }),
  defineMutant({
    name: 'VoteGrantedBeforeOnDisk',
    catalogNumber: 8,
    section: '5.5',
    describe: 'a server grants a vote before persisting it',
    replaces: strikableRules.StoredFirst.without,
  }),
  defineMutant({
    name: 'TermNotOnDisk',
    catalogNumber: 8,
    section: '5.5',
    describe: 'a server adopts a higher term without persisting it',
    replaces: { UpdateTerm: withEffects(UpdateTerm, withoutPersist) },
  }),
]

const logs: readonly Mutant[] = [
  defineMutant({
    name: 'AcknowledgedBeforeOnDisk',
    catalogNumber: 22,
    section: '5.5',
    describe: 'a follower acknowledges entries before persisting them',
    replaces: { HandleAppendEntriesRequest: withEffects(HandleAppendEntriesRequest, persistLast) },
  }),
  defineMutant({
    name: 'EntriesNotOnDisk',
    catalogNumber: 22,
    section: '5.5',
    describe: 'a follower acknowledges entries and never persists them',
    replaces: {
      HandleAppendEntriesRequest: withEffects(HandleAppendEntriesRequest, withoutPersist),
    },
  }),
  defineMutant({
    name: 'TruncationNotOnDisk',
    catalogNumber: 22,
    section: '5.5',
    describe: 'a follower truncates conflicting entries in memory but not on disk',
    replaces: {
      HandleAppendEntriesRequest: withEffects(HandleAppendEntriesRequest, (effects, { log }) =>
        effects.map((effect) => withoutTruncation(effect, log.length)),
      ),
    },
  }),
  defineMutant({
    name: 'RewritesMatchingEntries',
    catalogNumber: 15,
    section: '5.3',
    describe: 'a follower deletes matching entries from its disk and writes them again',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted(({ server, effects }, _before, m) => ({
        server,
        effects: effects.map((effect) =>
          effect._tag === 'Persist' && effect.change.log !== undefined
            ? persist({ ...effect.change, log: { keep: m.prevLogIndex, append: m.entries } })
            : effect,
        ),
      })),
    },
  }),
  defineMutant({
    name: 'CommandNotOnDisk',
    catalogNumber: 23,
    section: '5.5',
    describe: 'a leader counts its own copy of a command without persisting it',
    replaces: { ClientRequest: withEffects(ClientRequest, withoutPersist) },
  }),
  defineMutant({
    name: 'NoOpNotOnDisk',
    catalogNumber: 23,
    section: '5.5',
    describe: 'a new leader does not persist its no-op entry',
    options: { LeaderNoOp: true },
    replaces: { BecomeLeader: withEffects(BecomeLeader, withoutPersist) },
  }),
]

export const durabilityMutants: readonly Mutant[] = [...elections, ...logs]
