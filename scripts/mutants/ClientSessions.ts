/**
 * Mutants of client sessions, which give commands exactly-once semantics (§8, dissertation §6.3).
 */
import { none } from 'fp-ts/lib/Option.js'
import { ApplyEntry } from '../../src/raft/Commitment.ts'
import { TakeSnapshot } from '../../src/raft/Compaction.ts'
import { persist } from '../../src/raft/Effect.ts'
import {
  type Entry,
  entryAt,
  isRegistration,
  isSessionRequest,
  type SessionRequestEntry,
  termAt,
} from '../../src/raft/Log.ts'
import { type NoParameters, type Rule, taken } from '../../src/raft/Rule.ts'
import type { Index, ServerId } from '../../src/raft/Scalars.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import type { Server } from '../../src/raft/Server.ts'
import {
  type ApplyResult,
  applied,
  type AppliedState,
  type Session,
} from '../../src/raft/StateMachine.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, withEffects } from './Patch.ts'

/** Returns an ApplyEntry rule that uses `machineAfter` to compute the result of each entry. */
const applyEntriesWith =
  (
    machineAfter: (constants: Constants, server: Server, entry: Entry, index: Index) => ApplyResult,
  ): Rule<NoParameters> =>
  (constants, s) => {
    if (s.lastApplied >= s.commitIndex) return none
    const index = s.lastApplied + 1
    const entry = entryAt(s.log, index)
    const { machine, reply } = machineAfter(constants, s, entry, index)
    const change = { lastApplied: index, machine }
    return taken({ ...s, ...change }, [
      ...(constants.options.ConfigurationAppliedLate ? [persist(change)] : []),
      { _tag: 'Apply', index, entry, reply },
    ])
  }

/** Like `applyEntriesWith`, but uses `machineAfter` only for session requests. */
const applyRequestsWith = (
  machineAfter: (
    constants: Constants,
    server: Server,
    request: SessionRequestEntry,
    index: Index,
  ) => ApplyResult,
): Rule<NoParameters> =>
  applyEntriesWith((constants, s, entry, index) =>
    isSessionRequest(entry)
      ? machineAfter(constants, s, entry, index)
      : applied(constants, s.machine, entry, index),
  )

const sessionOf = ({ sessions }: AppliedState, clientId: Index): Session | undefined =>
  sessions.find((session) => session.clientId === clientId)

/** Returns the applied state with the sequence number of client `id` reset to 0. */
const resetSequenceNum = (machine: AppliedState, id: Index): AppliedState => ({
  ...machine,
  sessions: machine.sessions.map((session) =>
    session.clientId === id ? { ...session, sequenceNum: 0 } : session,
  ),
})

const newSession = (id: Index): Session => ({
  clientId: id,
  sequenceNum: 0,
  response: null,
  lastIndex: 0,
})

/**
 * Discards a new session if the session table is full, except on s1. The outcome therefore depends
 * on the server and not only on the log.
 */
const expireNewestSession = (
  constants: Constants,
  id: ServerId,
  before: AppliedState,
  after: ApplyResult,
): ApplyResult =>
  id !== 's1' && before.sessions.length >= constants.maxSessions
    ? { ...after, machine: before }
    : after

const section = 'D 6.3' as const
const options = { ClientSessions: true, Compaction: false } as const

export const sessionMutants: readonly Mutant[] = [
  defineMutant({
    name: 'RetryAtNewLeaderExecutedTwice',
    catalogNumber: 61,
    describe: 'a command that a client retries with a new leader is executed twice',
    section,
    options,
    replaces: {
      ApplyEntry: applyRequestsWith((constants, { log, snapshot, machine }, entry, index) => {
        const known = sessionOf(machine, entry.clientId)
        const isFromOtherTerm =
          known !== undefined &&
          known.lastIndex >= snapshot.lastIncludedIndex &&
          termAt(log, known.lastIndex) !== entry.term
        const adjusted = isFromOtherTerm ? resetSequenceNum(machine, entry.clientId) : machine
        return applied(constants, adjusted, entry, index)
      }),
    },
  }),
  defineMutant({
    name: 'SequenceNumberUnchecked',
    catalogNumber: 61,
    section,
    options,
    describe: 'a server records each request’s sequence number but never checks it',
    replaces: {
      ApplyEntry: applyRequestsWith((constants, { machine }, entry, index) =>
        applied(constants, resetSequenceNum(machine, entry.clientId), entry, index),
      ),
    },
  }),
  defineMutant({
    name: 'SupersededRequestExecuted',
    catalogNumber: 61,
    section,
    options: { ClientSessions: true },
    describe: 'a server executes a request that is older than the latest one in its session',
    replaces: {
      ApplyEntry: applyRequestsWith((constants, { machine }, entry, index) => {
        const known = sessionOf(machine, entry.clientId)
        const isPast = known !== undefined && entry.sequenceNum < known.sequenceNum
        const adjusted = isPast ? resetSequenceNum(machine, entry.clientId) : machine
        return applied(constants, adjusted, entry, index)
      }),
    },
  }),
  defineMutant({
    name: 'UnknownSessionOpened',
    catalogNumber: 45,
    section,
    options,
    describe: 'a request for an unknown session creates the session and is executed',
    replaces: {
      ApplyEntry: applyRequestsWith((constants, { machine }, entry, index) => {
        const known = sessionOf(machine, entry.clientId)
        const sessions =
          known === undefined ? [...machine.sessions, newSession(entry.clientId)] : machine.sessions
        return applied(constants, { ...machine, sessions }, entry, index)
      }),
    },
  }),
  defineMutant({
    name: 'NondeterministicSessionExpiry',
    catalogNumber: 45,
    section,
    options,
    describe: 'servers disagree on which session expires, because some expire the newest one',
    replaces: {
      ApplyEntry: applyEntriesWith((constants, { id, machine }, entry, index) => {
        const after = applied(constants, machine, entry, index)
        return isRegistration(entry) ? expireNewestSession(constants, id, machine, after) : after
      }),
    },
  }),
  defineMutant({
    name: 'DuplicateDoesNotPreventExpiry',
    catalogNumber: 45,
    section,
    options,
    describe: 'a duplicate request does not keep its session from expiring',
    replaces: {
      ApplyEntry: applyRequestsWith((constants, { machine }, entry, index) => {
        const after = applied(constants, machine, entry, index)
        const known = sessionOf(machine, entry.clientId)
        return known !== undefined && entry.sequenceNum <= known.sequenceNum
          ? { ...after, machine }
          : after
      }),
    },
  }),
  defineMutant({
    name: 'DuplicateGetsNewResponse',
    section,
    options,
    affectsOnlyApplication: true,
    describe: 'a duplicate request gets the current state instead of the original response',
    replaces: {
      ApplyEntry: applyRequestsWith((constants, { machine }, entry, index) => {
        const after = applied(constants, machine, entry, index)
        const known = sessionOf(machine, entry.clientId)
        return known?.sequenceNum === entry.sequenceNum
          ? { ...after, reply: { _tag: 'Executed', response: machine.state } }
          : after
      }),
    },
  }),
  defineMutant({
    name: 'SessionsLeftOutOfTheSnapshot',
    catalogNumber: 31,
    section,
    options: { ...options, Compaction: true },
    describe: 'a snapshot includes the state machine’s state but not the client sessions',
    replaces: {
      TakeSnapshot: mapStep(TakeSnapshot, ({ server }) => {
        const { machine } = server.snapshot
        const snapshot = { ...server.snapshot, machine: { ...machine, sessions: [] } }
        return { server: { ...server, snapshot }, effects: [persist({ snapshot })] }
      }),
    },
  }),
  defineMutant({
    name: 'LastAppliedPersistedWithoutStateMachine',
    catalogNumber: 46,
    section: 'D 4.1',
    options: { ConfigurationAppliedLate: true },
    describe: 'a server persists lastApplied without the state machine',
    replaces: {
      ApplyEntry: withEffects(ApplyEntry, (effects) =>
        effects.map((effect) => {
          if (effect._tag !== 'Persist') return effect
          const { machine: _, ...change } = effect.change
          return persist(change)
        }),
      ),
    },
  }),
]
