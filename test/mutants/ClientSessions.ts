/**
 * Section 8, "the state machine ... executes the command" once, done wrong: what is remembered of a
 * client, for how long, and what is made of it when a request comes again.
 */
import { none } from 'fp-ts/lib/Option.js'
import { type Applied, applied } from '../../src/raft/ClientSessions.ts'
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
import type { Constants, Index, Server, ServerId } from '../../src/raft/Server.ts'
import type { AppliedState, Session } from '../../src/raft/StateMachine.ts'
import { fromBug, other } from './define.ts'
import type { Mutant } from './Mutant.ts'
import { altered, withEffects } from './patch.ts'

/** ApplyEntry with another notion of what an entry makes of the machine. */
const applyingBy =
  (
    machineAfter: (constants: Constants, server: Server, entry: Entry, index: Index) => Applied,
  ): Rule<NoParameters> =>
  (constants, s) => {
    if (s.lastApplied >= s.commitIndex) return none
    const index = s.lastApplied + 1
    const entry = entryAt(s.log, index)
    const { machine, answer } = machineAfter(constants, s, entry, index)
    const change = { lastApplied: index, machine }
    return taken({ ...s, ...change }, [
      ...(constants.options.ConfigurationAppliedLate ? [persist(change)] : []),
      { _tag: 'Apply', index, entry, answer },
    ])
  }

/** The same, wrong only for requests of sessions. */
const requestsBy = (
  machineAfter: (
    constants: Constants,
    server: Server,
    request: SessionRequestEntry,
    index: Index,
  ) => Applied,
): Rule<NoParameters> =>
  applyingBy((constants, s, entry, index) =>
    isSessionRequest(entry)
      ? machineAfter(constants, s, entry, index)
      : applied(constants, s.machine, entry, index),
  )

const sessionOf = ({ sessions }: AppliedState, clientId: Index): Session | undefined =>
  sessions.find((session) => session.clientId === clientId)

/** The machine as if its client had asked for nothing yet. */
const forgetting = (machine: AppliedState, id: Index): AppliedState => ({
  ...machine,
  sessions: machine.sessions.map((session) =>
    session.clientId === id ? { ...session, sequenceNum: 0 } : session,
  ),
})

const opened = (id: Index): Session => ({
  clientId: id,
  sequenceNum: 0,
  response: null,
  lastIndex: 0,
})

/** What a server makes of a registration that does not go by the log alone. */
const keepsTheOldest = (
  constants: Constants,
  id: ServerId,
  before: AppliedState,
  after: Applied,
): Applied =>
  id !== 's1' && before.sessions.length >= constants.maxSessions
    ? { ...after, machine: before }
    : after

const section = 'D 6.3' as const
const options = { ClientSessions: true, Compaction: false } as const

export const sessionMutants: readonly Mutant[] = [
  fromBug(39, {
    name: 'NewLeaderExecutesAgain',
    section,
    options,
    replaces: {
      ApplyEntry: requestsBy((constants, { log, snapshot, machine }, entry, index) => {
        const known = sessionOf(machine, entry.clientId)
        const isOfAnother =
          known !== undefined &&
          known.lastIndex >= snapshot.lastIncludedIndex &&
          termAt(log, known.lastIndex) !== entry.term
        const knows = isOfAnother ? forgetting(machine, entry.clientId) : machine
        return applied(constants, knows, entry, index)
      }),
    },
  }),
  fromBug(39, {
    name: 'ExecutesWhateverComes',
    section,
    options,
    describe: 'the number of a request is remembered, but not looked at',
    replaces: {
      ApplyEntry: requestsBy((constants, { machine }, entry, index) =>
        applied(constants, forgetting(machine, entry.clientId), entry, index),
      ),
    },
  }),
  other({
    name: 'OnlyTheLastIsRepeated',
    section,
    options: { ClientSessions: true },
    describe:
      'a request before the last one of its session is executed, since its number is another',
    replaces: {
      ApplyEntry: requestsBy((constants, { machine }, entry, index) => {
        const known = sessionOf(machine, entry.clientId)
        const isPast = known !== undefined && entry.sequenceNum < known.sequenceNum
        const knows = isPast ? forgetting(machine, entry.clientId) : machine
        return applied(constants, knows, entry, index)
      }),
    },
  }),
  other({
    name: 'UnknownSessionOpened',
    section,
    options,
    describe: 'a request of a session that is not known opens it, and is executed',
    replaces: {
      ApplyEntry: requestsBy((constants, { machine }, entry, index) => {
        const known = sessionOf(machine, entry.clientId)
        const sessions =
          known === undefined ? [...machine.sessions, opened(entry.clientId)] : machine.sessions
        return applied(constants, { ...machine, sessions }, entry, index)
      }),
    },
  }),
  other({
    name: 'ExpiryOfItsOwn',
    section,
    options,
    describe: 'which session expires is not the same on every server: on some, the newest',
    replaces: {
      ApplyEntry: applyingBy((constants, { id, machine }, entry, index) => {
        const after = applied(constants, machine, entry, index)
        return isRegistration(entry) ? keepsTheOldest(constants, id, machine, after) : after
      }),
    },
  }),
  other({
    name: 'RepetitionIsNoUse',
    section,
    options,
    describe: 'a session that is used by a request that comes again expires all the same',
    replaces: {
      ApplyEntry: requestsBy((constants, { machine }, entry, index) => {
        const after = applied(constants, machine, entry, index)
        const known = sessionOf(machine, entry.clientId)
        return known !== undefined && entry.sequenceNum <= known.sequenceNum
          ? { ...after, machine }
          : after
      }),
    },
  }),
  other({
    name: 'RepetitionAnsweredAnew',
    section,
    options,
    breaks: 'application',
    describe: 'a request that comes again is answered from the state of now, not as the first time',
    replaces: {
      ApplyEntry: requestsBy((constants, { machine }, entry, index) => {
        const after = applied(constants, machine, entry, index)
        const known = sessionOf(machine, entry.clientId)
        return known?.sequenceNum === entry.sequenceNum
          ? { ...after, answer: { _tag: 'Executed', response: machine.state } }
          : after
      }),
    },
  }),
  other({
    name: 'SessionsLeftOutOfTheSnapshot',
    section,
    options: { ...options, Compaction: true },
    describe: 'a snapshot holds the state of the machine, but not the sessions',
    replaces: {
      TakeSnapshot: altered(TakeSnapshot, ({ server }) => {
        const { machine } = server.snapshot
        const snapshot = { ...server.snapshot, machine: { ...machine, sessions: [] } }
        return { server: { ...server, snapshot }, effects: [persist({ snapshot })] }
      }),
    },
  }),
  other({
    name: 'MachineNotWrittenWithLastApplied',
    section: 'D 4.1',
    options: { ConfigurationAppliedLate: true },
    breaks: 'durability',
    describe: 'lastApplied is durable where the state machine is not',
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
