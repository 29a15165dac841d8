/**
 * Test fixtures for servers and messages, and a helper that runs one action on frozen inputs. By
 * default, the server under test is s1, and messages are from s2 in term 1.
 */
import { isNone } from 'fp-ts/lib/Option.js'
import { type Configuration, stable } from '../../src/raft/Configuration.ts'
import type { Effect } from '../../src/raft/Effect.ts'
import { appendAll, type Entry, startAfter, toEntries } from '../../src/raft/Log.ts'
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  PreVoteRequest,
  PreVoteResponse,
  RequestVoteRequest,
  RequestVoteResponse,
  TimeoutNowRequest,
} from '../../src/raft/Message.ts'
import type { Rule } from '../../src/raft/Rule.ts'
import type { Index, ServerId, Term } from '../../src/raft/Scalars.ts'
import type { Constants, Options } from '../../src/raft/Constants.ts'
import {
  constantsOf,
  follower,
  noSnapshot,
  type Leader,
  optionsNamed,
  type PerPeer,
  type Server,
  type Snapshot,
} from '../../src/raft/Server.ts'
import { initialMachine, register } from '../../src/raft/StateMachine.ts'
import { deepFreeze } from './deepFreeze.ts'

/**
 * A server whose logs are arrays of their uncompacted entries, so that tests can compare servers
 * with deepEqual. `snapshot` is null if the server has no snapshot.
 */
export type PlainServer = Omit<Server, 'log' | 'stored' | 'snapshot'> & {
  readonly log: readonly Entry[]
  readonly stored: readonly (readonly Entry[])[]
  readonly snapshot: Snapshot | null
}

export const toPlain = (server: Server): PlainServer => ({
  ...server,
  log: toEntries(server.log),
  stored: server.stored.map(toEntries),
  snapshot: server.snapshot.lastIncludedIndex === 0 ? null : server.snapshot,
})

export const fromPlain = (plain: PlainServer, constants: Constants = threeServers()): Server => {
  const snapshot = plain.snapshot ?? noSnapshot(constants)
  const start = startAfter(snapshot.lastIncludedIndex, snapshot.lastIncludedTerm)
  const logOf = (entries: readonly Entry[]) => appendAll(start, entries)
  return { ...plain, snapshot, log: logOf(plain.log), stored: plain.stored.map(logOf) }
}

export const noOptions: Options = optionsNamed([])

export const threeServers = (options: Partial<Options> = {}): Constants => ({
  ...constantsOf(['s1', 's2', 's3']),
  options: { ...noOptions, ...options },
})

/**
 * Returns one entry per given term. Each entry's command is the string "index.term", such as "2.1".
 */
export const entries = (...terms: readonly Term[]): readonly Entry[] =>
  terms.map((term, k) => ({ term, value: `${k + 1}.${term}` }))

/** Returns the joint configuration with the given old and new voters. */
export const joint = (
  voters: readonly ServerId[],
  newVoters: readonly ServerId[],
): Configuration => ({ ...stable(voters), newVoters })

export const withLearners = (
  configuration: Configuration,
  ...learners: readonly ServerId[]
): Configuration => ({ ...configuration, learners })

/** Returns a configuration entry. */
export const configurationEntry = (term: Term, configuration: Configuration): Entry => ({
  term,
  configuration,
})

/** Returns the expected result when leader `s` appends and persists a configuration entry. */
export const withConfiguration = (s: PlainServer, configuration: Configuration): PlainStep => {
  const entry = configurationEntry(s.currentTerm, configuration)
  return {
    server: { ...s, log: [...s.log, entry] },
    effects: [{ _tag: 'Persist', change: { log: { keep: s.log.length, append: [entry] } } }],
  }
}

const defaultServer: PlainServer = {
  id: 's1',
  currentTerm: 0,
  votedFor: null,
  log: [],
  stored: [],
  snapshot: null,
  role: follower,
  commitIndex: 0,
  lastApplied: 0,
  machine: initialMachine({ machine: register }),
  incoming: null,
}

export const aFollower = (fields: Partial<PlainServer> = {}): PlainServer => ({
  ...defaultServer,
  ...fields,
})

/** Returns a follower that has heard from a leader within the minimum election timeout. */
export const aFollowerWithContact = (fields: Partial<PlainServer> = {}): PlainServer => ({
  ...defaultServer,
  role: { _tag: 'Follower', heardFromLeader: true },
  ...fields,
})

export const aPreCandidate = (
  votesGranted: readonly ServerId[],
  fields: Partial<PlainServer> = {},
): PlainServer => ({
  ...defaultServer,
  role: { _tag: 'PreCandidate', votesGranted },
  ...fields,
})

export const aCandidate = (
  votesGranted: readonly ServerId[],
  fields: Partial<PlainServer> = {},
): PlainServer => ({
  ...defaultServer,
  votedFor: 's1',
  role: { _tag: 'Candidate', votesGranted, leadershipTransfer: false },
  ...fields,
})

/** Returns a leader role. By default, no transfer, catch-up round or read is in progress. */
export const leaderRole = (
  fields: Pick<Leader, 'nextIndex' | 'matchIndex'> & Partial<Leader>,
): Leader => ({
  _tag: 'Leader',
  snapshotOffset: Object.fromEntries(Object.keys(fields.nextIndex).map((j) => [j, 0])),
  roundEnd: Object.fromEntries(Object.keys(fields.nextIndex).map((j) => [j, 0])),
  transferTarget: null,
  readRound: 0,
  readIndex: 0,
  readAcks: [],
  leaseWindow: 'Closed',
  ...fields,
})

export const aLeader = (
  nextIndex: PerPeer<Index>,
  matchIndex: PerPeer<Index>,
  fields: Partial<PlainServer> = {},
): PlainServer => ({
  ...defaultServer,
  votedFor: 's1',
  role: leaderRole({ nextIndex, matchIndex }),
  ...fields,
})

/** Returns a candidate whose election was started by a TimeoutNow request. */
export const aTransferCandidate = (
  votesGranted: readonly ServerId[],
  fields: Partial<PlainServer> = {},
): PlainServer => ({
  ...aCandidate(votesGranted, fields),
  role: { _tag: 'Candidate', votesGranted, leadershipTransfer: true },
})

const envelope = { source: 's2', dest: 's1', term: 1 }

export const voteRequest = (fields: Partial<RequestVoteRequest> = {}): RequestVoteRequest => ({
  type: 'RequestVoteRequest',
  ...envelope,
  lastLogIndex: 0,
  lastLogTerm: 0,
  leadershipTransfer: false,
  ...fields,
})

export const voteResponse = (fields: Partial<RequestVoteResponse> = {}): RequestVoteResponse => ({
  type: 'RequestVoteResponse',
  ...envelope,
  voteGranted: true,
  ...fields,
})

export const preVoteRequest = (fields: Partial<PreVoteRequest> = {}): PreVoteRequest => ({
  type: 'PreVoteRequest',
  ...envelope,
  lastLogIndex: 0,
  lastLogTerm: 0,
  ...fields,
})

export const preVoteResponse = (fields: Partial<PreVoteResponse> = {}): PreVoteResponse => ({
  type: 'PreVoteResponse',
  ...envelope,
  voteGranted: true,
  ...fields,
})

export const timeoutNow = (fields: Partial<TimeoutNowRequest> = {}): TimeoutNowRequest => ({
  type: 'TimeoutNowRequest',
  ...envelope,
  ...fields,
})

export const appendRequest = (
  fields: Partial<AppendEntriesRequest> = {},
): AppendEntriesRequest => ({
  type: 'AppendEntriesRequest',
  ...envelope,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
  readRound: 0,
  ...fields,
})

export const appendResponse = (
  fields: Partial<AppendEntriesResponse> = {},
): AppendEntriesResponse => ({
  type: 'AppendEntriesResponse',
  ...envelope,
  success: true,
  matchIndex: 0,
  conflictTerm: 0,
  conflictIndex: 0,
  readRound: 0,
  ...fields,
})

/** Returns the effect that sends an AppendEntries response from s1 to s2. */
export const sendAppendResponse = (fields: Partial<AppendEntriesResponse>) =>
  ({
    _tag: 'Send',
    message: appendResponse({ source: 's1', dest: 's2', ...fields }),
  }) as const

export interface PlainStep {
  readonly server: PlainServer
  readonly effects: readonly Effect[]
}

/** Runs a rule on deeply frozen inputs. Returns its result, or null if it is not enabled. */
export const run = <A>(
  rule: Rule<A>,
  server: PlainServer,
  argument: A,
  constants: Constants = threeServers(),
): PlainStep | null => {
  const result = rule(
    deepFreeze(constants),
    deepFreeze(fromPlain(server, constants)),
    deepFreeze(argument),
  )
  if (isNone(result)) return null
  return { server: toPlain(result.value.server), effects: result.value.effects }
}
