/**
 * Mutants of ReadIndex, which serves read-only queries without a log entry (§8, dissertation §6.4).
 */
import { none } from 'fp-ts/lib/Option.js'
import { withServer } from '../../src/raft/Configuration.ts'
import { answerRead, type Effect } from '../../src/raft/Effect.ts'
import {
  HandleAppendEntriesRequest,
  HandleAppendEntriesResponse,
} from '../../src/raft/LogReplication.ts'
import type { AppendEntriesResponse } from '../../src/raft/Message.ts'
import { BeginReadRound, ServeRead } from '../../src/raft/ReadIndex.ts'
import { type Received, type Rule, taken } from '../../src/raft/Rule.ts'
import type { Leader, Server } from '../../src/raft/Server.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, isHalf, mapMessages, withEffects } from './Patch.ts'

const section = 'D 6.4'
const options = { ReadIndex: true }

/**
 * Returns an AppendEntries response handler that also counts a response toward the current read
 * round's quorum whenever `counts` returns true.
 */
const confirmedBy = (
  counts: (m: AppendEntriesResponse, leader: Leader, server: Server) => boolean,
): Rule<Received> =>
  mapStep(HandleAppendEntriesResponse, (step, before, { m }) => {
    const { role } = step.server
    if (m.type !== 'AppendEntriesResponse' || role._tag !== 'Leader') return step
    if (!counts(m, role, before)) return step
    const readAcks = withServer(role.readAcks, m.source)
    return { ...step, server: { ...step.server, role: { ...role, readAcks } } }
  })

export const readIndexMutants: readonly Mutant[] = [
  defineMutant({
    name: 'ReadRoundCommitsPastLastNewEntry',
    catalogNumber: 16,
    section,
    options,
    describe: 'during a read round, a follower commits up to min(leaderCommit, its own last index)',
    replaces: {
      HandleAppendEntriesRequest: mapStep(
        HandleAppendEntriesRequest,
        ({ server, effects }, { currentTerm }, { m }) => {
          if (m.type !== 'AppendEntriesRequest') return { server, effects }
          if (m.readRound === 0 || m.term !== currentTerm) return { server, effects }
          const known = Math.min(m.leaderCommit, server.log.length)
          return {
            server: { ...server, commitIndex: Math.max(server.commitIndex, known) },
            effects,
          }
        },
      ),
    },
  }),
  defineMutant({
    name: 'StaleTermResponseConfirmsRead',
    catalogNumber: 43,
    describe: 'a response from an earlier term confirms the current read round',
    section,
    options,
    replaces: {
      HandleAppendEntriesResponse: confirmedBy(
        (m, { readRound }, { currentTerm }) =>
          readRound > 0 && m.readRound > 0 && m.term < currentTerm,
      ),
    },
  }),
  defineMutant({
    name: 'ReadServedBeforeCommitInTerm',
    catalogNumber: 42,
    describe: 'a leader serves reads before it has committed an entry from its own term',
    section,
    options,
    replaces: {
      BeginReadRound: (constants, s) => {
        if (!constants.options.ReadIndex || s.role._tag !== 'Leader') return none
        const { readRound } = s.role
        const role: Leader = {
          ...s.role,
          readRound: readRound + 1,
          readIndex: s.commitIndex,
          readAcks: [],
        }
        return taken({ ...s, role }, [])
      },
    },
  }),
  defineMutant({
    name: 'StaleRoundResponseConfirmsRead',
    catalogNumber: 43,
    describe: 'a response from an earlier read round confirms the current round',
    section,
    options,
    replaces: {
      HandleAppendEntriesResponse: confirmedBy(
        (m, _leader, { currentTerm }) => m.readRound > 0 && m.term === currentTerm,
      ),
    },
  }),
  defineMutant({
    name: 'ReadAcksKeptForNextRound',
    catalogNumber: 43,
    section,
    options,
    describe: 'a leader carries the confirmations of one read round over to the next',
    replaces: {
      BeginReadRound: mapStep(BeginReadRound, (step, { role: before }) => {
        const { role } = step.server
        if (role._tag !== 'Leader' || before._tag !== 'Leader') return step
        return {
          ...step,
          server: { ...step.server, role: { ...role, readAcks: before.readAcks } },
        }
      }),
    },
  }),
  defineMutant({
    name: 'StaleTermReadRoundEchoed',
    catalogNumber: 43,
    section,
    options,
    describe: 'a server echoes the read round of a request from an earlier term',
    replaces: {
      HandleAppendEntriesRequest: mapStep(
        HandleAppendEntriesRequest,
        (step, _before, { m: request }) =>
          mapMessages(step, (m) =>
            m.type === 'AppendEntriesResponse' && request.type === 'AppendEntriesRequest'
              ? { ...m, readRound: request.readRound }
              : m,
          ),
      ),
    },
  }),
  defineMutant({
    name: 'ReadsConfirmedByHalf',
    catalogNumber: 53,
    section,
    options,
    describe: 'a leader serves reads that half of the servers, rounded down, have confirmed',
    replaces: {
      ServeRead: (constants, s, argument) => {
        if (s.role._tag !== 'Leader' || s.role.readIndex === 0) return none
        const { readRound, readIndex, readAcks } = s.role
        return s.lastApplied >= readIndex && isHalf(constants, readAcks.length + 1)
          ? taken({ ...s, role: { ...s.role, readIndex: 0 } }, [answerRead(readRound, readIndex)])
          : ServeRead(constants, s, argument)
      },
    },
  }),
]

const mapReadResponse = (
  change: (response: Effect & { readonly _tag: 'AnswerRead' }) => readonly Effect[],
) =>
  withEffects(ServeRead, (effects) =>
    effects.flatMap((effect) => (effect._tag === 'AnswerRead' ? change(effect) : [effect])),
  )

/**
 * Mutants that keep the server's state correct but respond to reads incorrectly. Only the
 * AnswerRead effects reveal these bugs.
 */
export const readResponseMutants: readonly Mutant[] = [
  defineMutant({
    name: 'ReadsNeverServed',
    section,
    options,
    describe: 'a leader completes a read round without responding to the reads',
    affectsOnlyApplication: true,
    replaces: { ServeRead: mapReadResponse(() => []) },
  }),
  defineMutant({
    name: 'ServesReadsOfPreviousRound',
    section,
    options,
    describe: 'a leader responds to the reads of the previous round instead of the current round',
    affectsOnlyApplication: true,
    replaces: {
      ServeRead: mapReadResponse((response) => [{ ...response, round: response.round - 1 }]),
    },
  }),
  defineMutant({
    name: 'ServesReadsAtRoundStart',
    section,
    options,
    describe: 'a leader responds to reads when their round starts, and again when it is confirmed',
    affectsOnlyApplication: true,
    replaces: {
      BeginReadRound: withEffects(BeginReadRound, (effects, { commitIndex }) => [
        ...effects,
        answerRead(1, commitIndex),
      ]),
    },
  }),
]
