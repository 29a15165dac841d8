/**
 * A summary of each server's steps in each term. It is the history that the principles need, and the
 * evidence for whether a deviation is usual.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { field, fieldOf, numberAt, textOf } from '../observed/Records.ts'
import { lastIndex, type ServerView } from '../observed/ServerView.ts'
import type { UndoLog } from '../UndoLog.ts'

/**
 * The highest values that one server may have had, or may have sent, in one term. Past states are kept as views,
 * because a state would keep an interned function for each of its variables.
 */
export interface TermRecord {
  readonly commitIndex: number
  readonly lastApplied: number
  readonly readRound: number
  /** The last index that the server acknowledged, or -1 if it accepted no request of the leader. */
  readonly acknowledged: number
  /** The last index of any request that the server may have accepted, even if it is still writing it. */
  readonly accepted: number
  /** The matchIndex that the leader certainly has for the server, if its responses omit that field. */
  readonly counted: number
  /** True if the server has accepted or rejected a request from the leader of the term. */
  readonly hasResponded: boolean
  /** True if the server has logged a send that may be a separate heartbeat. */
  readonly sendsHeartbeats: boolean
  /** The prevLogIndex of the last two requests, if the server has rejected them. */
  readonly rejections: readonly number[]
  /** The server's latest state after a line that does not log its sends, if there is such a line. */
  readonly unloggedSender: ServerView | undefined
  /** The last log index after the server's latest line in the term. */
  readonly lastIndex: number
  /** The highest last log index after a line that does not log its sends. */
  readonly lastSendableIndex: number
  /** With Pipelining, the last index that the leader may have sent without the trace showing it. */
  readonly lastPipelinedIndex: number
  /** The IDs of the servers whose pre-votes, even stale ones, the server received as a pre-candidate. */
  readonly preVoters: readonly string[]
  /** The last index of a snapshot that the server has partly received, or 0 if it has said that it holds no chunk. */
  readonly partialSnapshot: number
  /** The server's snapshots, oldest first. */
  readonly snapshots: readonly FunctionValue[]
  /** True if the server led the term. */
  readonly hasLed: boolean
  /** The server's latest state as a candidate in the term, if it was one. */
  readonly asCandidate: ServerView | undefined
  /** The server's latest state as a follower in the term, if it was one. */
  readonly asFollower: ServerView | undefined
  /** True if the server has crashed since it was last a follower in the term. */
  readonly hasCrashed: boolean
  /** The last state before that crash in which the server may have sent messages without logging them. */
  readonly senderBeforeCrash: State | undefined
}

interface ServerState {
  readonly server: Value
  readonly state: State
  readonly view: ServerView
}

export interface TermRecords {
  readonly get: (server: Value, term: number) => TermRecord | undefined
  /** Returns a server's records by term. */
  readonly of: (server: Value) => ReadonlyMap<number, TermRecord>
  /** Returns the highest commitIndex that a server has had in any term. */
  readonly highestCommit: (server: Value) => number
  readonly recordState: (reached: ServerState, omitsSends: boolean) => void
  /** Returns the server's latest state, in any term, after a line that does not log its sends. */
  readonly latestUnloggedSender: (server: Value) => State | undefined
  /** Call this before `recordState` for the line that restarts the server. */
  readonly recordCrash: (server: Value) => void
  /** Records that a leader may have pipelined its whole log without the trace showing it. */
  readonly recordPipelined: (leader: ServerState) => void
  readonly recordHeartbeat: (leader: ServerState) => void
  readonly recordReceive: (server: Value, view: ServerView, line: TraceLine) => void
  readonly recordCounted: (server: Value, term: number, matchIndex: number) => void
  /**
   * Call this once per line.
   *
   * @param mustReject true if only a rejection fits the line, even if it omits `success`
   */
  readonly recordResponse: (server: Value, line: TraceLine, mustReject: boolean) => void
  /** @param handledTerm the term of the message that the sender was handling, if it is known */
  readonly recordSend: (message: FunctionValue, handledTerm?: number) => void
  /** Returns the values that garbage collection must keep. */
  readonly roots: () => readonly Value[]
}

/** The number of snapshots kept per server and term, which bounds memory use. */
const MAX_SNAPSHOTS = 16

/** Returns the last index that a message acknowledges, or -1 if it is not an acknowledgment. */
export const acknowledgedBy = (message: FunctionValue): number => {
  if (field(message, 'success') === true) return numberAt(message, 'matchIndex')
  const isInstalled = field(message, 'done') === true && field(message, 'data') === undefined
  return isInstalled ? numberAt(message, 'lastIncludedIndex') : -1
}

/** Returns the sender of the granted pre-vote that a line receives, unless it is for a later round. */
export const preVoterOf = ({ message = {} }: TraceLine, view: ServerView): string | undefined =>
  message.type === 'PreVoteResponse' &&
  message.voteGranted === true &&
  (message.term ?? 0) <= view.currentTerm + 1
    ? message.source
    : undefined

/** The fields that only grow. */
type Maximum =
  | 'commitIndex'
  | 'lastApplied'
  | 'readRound'
  | 'acknowledged'
  | 'counted'
  | 'lastSendableIndex'
  | 'lastPipelinedIndex'
  | 'partialSnapshot'

const EMPTY_RECORD: TermRecord = {
  commitIndex: 0,
  lastApplied: 0,
  readRound: 0,
  acknowledged: -1,
  accepted: 0,
  counted: 0,
  hasResponded: false,
  sendsHeartbeats: false,
  unloggedSender: undefined,
  lastIndex: 0,
  lastSendableIndex: 0,
  lastPipelinedIndex: 0,
  rejections: [],
  preVoters: [],
  partialSnapshot: 0,
  snapshots: [],
  hasLed: false,
  asCandidate: undefined,
  asFollower: undefined,
  hasCrashed: false,
  senderBeforeCrash: undefined,
}

/** Most states share most of their values, so a list with duplicates would be many times as long. */
const valuesIn = (servers: Iterable<ReadonlyMap<number, TermRecord>>): readonly Value[] => {
  const values = new Set<Value>()
  for (const records of servers)
    for (const record of records.values()) {
      const { snapshots, unloggedSender, asCandidate, asFollower, senderBeforeCrash } = record
      const views = [unloggedSender, asCandidate, asFollower]
      for (const each of [snapshots, senderBeforeCrash, ...views])
        for (const value of Object.values<Value>(each ?? {})) values.add(value)
    }
  return [...values]
}

const recordCrash = (
  undo: UndoLog,
  records: ReadonlyMap<number, TermRecord>,
  sender: State | undefined,
): void => {
  for (const record of records.values()) {
    if (record.hasCrashed) continue
    undo.assign(record, 'hasCrashed', true)
    undo.assign(record, 'senderBeforeCrash', sender)
  }
}

const recordRole = (undo: UndoLog, record: TermRecord, view: ServerView): void => {
  const role = textOf(view.role)
  if (role === 'Leader') undo.assign(record, 'hasLed', true)
  if (role === 'Candidate') undo.assign(record, 'asCandidate', view)
  if (role !== 'Follower') return
  undo.assign(record, 'asFollower', view)
  if (record.hasCrashed) undo.assign(record, 'hasCrashed', false)
}

const recordSnapshot = (undo: UndoLog, record: TermRecord, snapshot: FunctionValue): void => {
  if (record.snapshots.at(-1) !== snapshot && !record.snapshots.includes(snapshot))
    undo.assign(record, 'snapshots', [...record.snapshots, snapshot].slice(-MAX_SNAPSHOTS))
}

/** Returns the last index of the snapshot that the server is receiving in its current term, or 0. */
const partialSnapshotOf = (view: ServerView): number => {
  const incoming = view.incoming as FunctionValue
  return field(incoming, 'term') === view.currentTerm ? numberAt(incoming, 'lastIncludedIndex') : 0
}

/** Forgets a partial snapshot if the line responds to one of its chunks by asking for the first one. */
const forgetPartialSnapshot = (
  undo: UndoLog,
  records: ReadonlyMap<number, TermRecord>,
  { message: request, sent = [] }: TraceLine,
): void => {
  if (request?.lastIncludedTerm === undefined) return
  if (!sent.some((m) => m.term === request.term && m.offset === 0 && m.done === false)) return
  for (const record of records.values())
    if (record.partialSnapshot === request.lastIncludedIndex)
      undo.assign(record, 'partialSnapshot', 0)
}

/**
 * Remembers the end of a request that the line may accept, and the position of one that it rejects. Any other
 * response ends the series of rejections.
 */
const recordOutcome = (
  undo: UndoLog,
  records: ReadonlyMap<number, TermRecord>,
  { message: { term = 0, prevLogIndex, entries = [] } = {}, sent }: TraceLine,
  mustReject: boolean,
): void => {
  const record = records.get(term)
  if (record === undefined || prevLogIndex === undefined) return
  if (sent?.some(({ success = !mustReject }) => !success))
    undo.assign(record, 'rejections', [...record.rejections.slice(-1), prevLogIndex])
  else if (record.rejections.length > 0) undo.assign(record, 'rejections', [])
  const last = prevLogIndex + entries.length
  if (!mustReject && last > record.accepted) undo.assign(record, 'accepted', last)
}

export const createTermRecords = (undo: UndoLog, servers: readonly Value[]): TermRecords => {
  const records = new Map<Value, ReadonlyMap<number, TermRecord>>(
    servers.map((server) => [server, new Map()]),
  )
  const commits: ReadonlyMap<Value, number> = new Map()
  const senders: ReadonlyMap<Value, State> = new Map()
  const of = (server: Value) => records.get(server) as ReadonlyMap<number, TermRecord>
  const recordOf = (server: Value, term: number): TermRecord => {
    const ofServer = of(server)
    const known = ofServer.get(term)
    if (known !== undefined) return known
    const record = { ...EMPTY_RECORD }
    undo.set(ofServer, term, record)
    return record
  }
  const raise = (record: TermRecord, key: Maximum, to: number) => {
    if (to > record[key]) undo.assign(record, key, to)
  }
  const highestCommit = (server: Value): number => commits.get(server) ?? 0
  const raiseCommit = (server: Value, to: number): void => {
    if (to > highestCommit(server)) undo.set(commits, server, to)
  }
  return {
    get: (server, term) => records.get(server)?.get(term),
    of,
    highestCommit,
    latestUnloggedSender: (server) => senders.get(server),
    recordCrash: (server) => recordCrash(undo, of(server), senders.get(server)),
    recordState: ({ server, state, view }, omitsSends) => {
      const record = recordOf(server, view.currentTerm)
      raise(record, 'commitIndex', view.commitIndex)
      raise(record, 'lastApplied', view.lastApplied)
      raise(record, 'readRound', view.readRound)
      raiseCommit(server, view.commitIndex)
      if (record.lastIndex !== lastIndex(view)) undo.assign(record, 'lastIndex', lastIndex(view))
      if (omitsSends) undo.assign(record, 'unloggedSender', view)
      if (omitsSends) undo.set(senders, server, state)
      if (omitsSends) raise(record, 'lastSendableIndex', lastIndex(view))
      recordRole(undo, record, view)
      raise(record, 'partialSnapshot', partialSnapshotOf(view))
      recordSnapshot(undo, record, view.snapshot as FunctionValue)
    },
    recordPipelined: ({ server, view }) => {
      raise(recordOf(server, view.currentTerm), 'lastPipelinedIndex', lastIndex(view))
    },
    recordHeartbeat: ({ server, view }) => {
      undo.assign(recordOf(server, view.currentTerm), 'sendsHeartbeats', true)
    },
    recordReceive: (server, view, line) => {
      const voter = preVoterOf(line, view)
      if (voter === undefined || textOf(view.role) !== 'PreCandidate') return
      const record = recordOf(server, view.currentTerm)
      if (!record.preVoters.includes(voter))
        undo.assign(record, 'preVoters', [...record.preVoters, voter])
    },
    recordCounted: (server, term, matchIndex) => {
      if (matchIndex > 0) raise(recordOf(server, term), 'counted', matchIndex)
    },
    recordResponse: (server, line, mustReject) => {
      forgetPartialSnapshot(undo, of(server), line)
      recordOutcome(undo, of(server), line, mustReject)
    },
    recordSend: (message, handledTerm = Infinity) => {
      const acknowledged = acknowledgedBy(message)
      const leaderCommit = field(message, 'leaderCommit') as number | undefined
      const rejects = field(message, 'success') === false
      const responds = acknowledged >= 0 || (rejects && handledTerm >= numberAt(message, 'term'))
      if (!responds && leaderCommit === undefined) return
      const record = recordOf(fieldOf(message, 'source'), numberAt(message, 'term'))
      if (responds && !record.hasResponded) undo.assign(record, 'hasResponded', true)
      raise(record, 'acknowledged', acknowledged)
      raise(record, 'commitIndex', leaderCommit ?? 0)
      raiseCommit(fieldOf(message, 'source'), leaderCommit ?? 0)
      raise(record, 'readRound', (field(message, 'readRound') ?? 0) as number)
    },
    roots: () => [...valuesIn(records.values()), ...[...senders.values()].flat()],
  }
}
