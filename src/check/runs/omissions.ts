/**
 * Recognizes a deviation that may be due to a field that the trace omits. The search tries every value that
 * Raft can give such a field, but not every value that a benign deviation can. If a leader understates an
 * unlogged leaderCommit, for example, its follower seems not to commit. Such a run is inconclusive.
 */
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import type { CheckedLine } from '../Checker.ts'
import type { CoverageReport } from '../observed/Coverage.ts'
import { LOG_FIELDS } from '../observed/Observation.ts'
import { mayBeSeparateHeartbeat } from '../principles/Messages.ts'
import { receivedBy } from '../search/Received.ts'
import type { Obstacle } from './obstacles.ts'

/** The first line with deviations that fail a run. */
export interface FailingLine {
  readonly checked: CheckedLine
  readonly names: readonly string[]
  /** The lines through this one, in the order of checking. A long prefix is cut off. */
  readonly prefix: readonly TraceLine[]
}

interface Evidence extends Pick<FailingLine, 'prefix'> {
  readonly line: TraceLine
  /** Returns true if no line of the run has the field, which is named as in the coverage report. */
  readonly neverLogs: (field: string) => boolean
}

interface Omission {
  /** The field and its place, as the object of "log". */
  readonly remedy: string
  readonly applies: (evidence: Evidence) => boolean
  /** Matches the names of the deviations that a wrong guess at the field can cause. */
  readonly causes: readonly RegExp[]
}

/** Returns true if the line logs a received message of the given type, but not one of its fields. */
const messageOmits = (
  { line, neverLogs }: Evidence,
  type: MessageType,
  field: keyof ObservedMessage,
): boolean => {
  const m = line.message && receivedBy(line)
  if (m?.type !== type || m[field] !== undefined) return false
  // If other requests have the field, a separate heartbeat omits nothing: it has no such field.
  return !mayBeSeparateHeartbeat(m) || neverLogs(`message.${field}`)
}

const omitsMessages = ({ line, neverLogs }: Evidence): boolean =>
  line.message === undefined &&
  neverLogs('message.term') &&
  (receivedBy(line) !== undefined || namesOf(line).length === 0)

/** Returns true if neither a response nor any request shows the index that a follower acknowledged. */
const omitsAcknowledgments = ({ neverLogs, prefix }: Evidence): boolean =>
  neverLogs('sent.matchIndex') &&
  ['prevLogIndex', 'entries'].some(
    (field) => neverLogs(`message.${field}`) && neverLogs(`sent.${field}`),
  ) &&
  neverLogs('message.matchIndex') &&
  prefix.some((line) => receivedBy(line)?.type === 'AppendEntriesResponse')

const omitsLog = ({ neverLogs }: Evidence): boolean =>
  LOG_FIELDS.every((field) => neverLogs(`state.${field}`))

const WRONG_REQUEST = [/^AppendEntriesRequest\.(?!term-)/]

const WRONG_VOTE = [/^(campaigned|stepped-down)-without-cause$/, /^PreVoteResponse\./]

const WRONG_FOLLOWER_COMMIT = [/^commit-index-(behind|unverified)$/]

const WRONG_LEADER_COMMIT = [
  /^(HandleAppendEntriesResponse|CompleteWrite|Server)\.(commitIndex|matchIndex)-higher$/,
  /^AdvanceCommitIndex\.disabled/,
  /^match-index-inferred$/,
]

const WRONG_ENTRIES = [
  ...WRONG_FOLLOWER_COMMIT,
  /^(log-changed-without-cause|message-ignored|acknowledged-beyond-request)$/,
  /^AppendEntriesResponse\.(matchIndex|success)-/,
  /^HandleAppendEntriesRequest\.(log-longer|log-higher|commitIndex-higher)$/,
]

const inMessage = (
  type: MessageType,
  field: keyof ObservedMessage,
  causes: readonly RegExp[],
): Omission => ({
  remedy: `"${field}" in each ${type}`,
  applies: (evidence) => messageOmits(evidence, type, field),
  causes,
})

const OMISSIONS: readonly Omission[] = [
  inMessage('AppendEntriesRequest', 'prevLogIndex', WRONG_ENTRIES),
  inMessage('AppendEntriesRequest', 'entries', WRONG_ENTRIES),
  inMessage('AppendEntriesRequest', 'leaderCommit', WRONG_FOLLOWER_COMMIT),
  inMessage('AppendEntriesRequest', 'term', WRONG_REQUEST),
  {
    remedy: '"matchIndex" in each AppendEntriesResponse',
    applies: omitsAcknowledgments,
    causes: WRONG_LEADER_COMMIT,
  },
  inMessage('PreVoteResponse', 'voteGranted', WRONG_VOTE),
  inMessage('RequestVoteResponse', 'voteGranted', WRONG_VOTE),
  {
    remedy: 'each received "message"',
    applies: omitsMessages,
    causes: [...WRONG_LEADER_COMMIT, ...WRONG_VOTE],
  },
  {
    remedy: 'each received "message"',
    applies: (evidence) =>
      omitsMessages(evidence) &&
      [undefined, 'AppendEntriesRequest'].includes(receivedBy(evidence.line)?.type),
    causes: WRONG_ENTRIES,
  },
  {
    // etcd ignores a request that starts below commitIndex, and acknowledges commitIndex instead.
    remedy: '"matchIndex" in each AppendEntriesResponse',
    applies: ({ line: { message, state, sent }, neverLogs }) =>
      sent !== undefined &&
      neverLogs('sent.matchIndex') &&
      (message?.prevLogIndex ?? Infinity) < (state?.commitIndex ?? 0),
    causes: [/^(commit-index-behind|message-ignored)$/],
  },
  {
    remedy: '"entries" in each AppendEntriesRequest',
    applies: (evidence) =>
      receivedBy(evidence.line)?.type === 'AppendEntriesResponse' &&
      omitsLog(evidence) &&
      ['message.entries', 'sent.entries'].every(evidence.neverLogs),
    causes: [/^AppendEntriesResponse\.matchIndex-higher$/, ...WRONG_LEADER_COMMIT],
  },
  {
    remedy: '"lastLogIndex" and "lastLogTerm" in "state"',
    applies: omitsLog,
    causes: [
      /^AppendEntriesRequest\.(sent-unexpectedly|entries-longer)$/,
      /^Restart\.durableIndex-lower$/,
    ],
  },
  {
    remedy: '"commitIndex" in "state"',
    applies: ({ line, neverLogs }) => neverLogs('state.commitIndex') && line.interrupted !== true,
    causes: [/\.(lastApplied-higher|configuration-different)$/, /^Restart\.role-Leader$/],
  },
  {
    // Only its role shows that a leader has kept leading after a restart.
    remedy: '"role" in "state"',
    applies: ({ line, prefix, neverLogs }) =>
      neverLogs('state.role') &&
      prefix.some((each) => each.server === line.server && namesOf(each).includes('Restart')),
    causes: [/^AppendEntriesRequest\.sent-unexpectedly$/, ...WRONG_LEADER_COMMIT],
  },
  {
    remedy: '"snapshot" in "state"',
    applies: ({ line: { state } }) => state?.log !== undefined && state.snapshot === undefined,
    causes: [/^TakeSnapshot\.log-longer$/],
  },
  {
    // A follower may record its leader as its vote, which only the message tells from a second vote.
    remedy: 'each received "message"',
    applies: (evidence) => omitsMessages(evidence) && namesOf(evidence.line).length === 0,
    causes: [/\.votedFor-(set|different)$/],
  },
  {
    remedy: 'the "action" of each line',
    applies: ({ prefix }) => prefix.every((line) => namesOf(line).length === 0),
    causes: [/\.readRound-higher$/],
  },
  {
    remedy: '"sent" on each line',
    applies: ({ line }) => line.sent === undefined,
    causes: [/^TimeoutNow\.disabled-by-matchIndex$/],
  },
  {
    // A pre-vote leaves no mark on the voter's state, so only its response shows how it decided.
    remedy: '"sent" on each line',
    applies: ({ line, neverLogs }) =>
      receivedBy(line)?.type === 'PreVoteResponse' && neverLogs('sent.type'),
    causes: [/^message-unusual$/, /^PreVoteResponse\./],
  },
]

const mayRestart = (line: TraceLine): boolean =>
  namesOf(line).includes('Restart') || (namesOf(line).length === 0 && line.message === undefined)

/** Returns true if a running server lowers its commitIndex, which no message can call for. */
const lowersCommitIndex = ({ line, before }: CheckedLine): boolean =>
  !mayRestart(line) &&
  before().every(({ commitIndex }) => commitIndex > (line.state?.commitIndex ?? Infinity))

/** Returns true if a follower commits beyond the logged leaderCommit, whatever else the request holds. */
const exceedsLeaderCommit = ({ line: { message, state }, before }: CheckedLine): boolean =>
  before().every(
    ({ commitIndex }) =>
      (state?.commitIndex ?? 0) > Math.max(commitIndex, message?.leaderCommit ?? Infinity),
  )

/** Returns an obstacle if omitted fields can have caused every failing deviation of the line. */
export const omissionAt = (
  { checked, names, prefix }: FailingLine,
  { fields }: CoverageReport,
): Obstacle | undefined => {
  const evidence = { line: checked.line, prefix, neverLogs: (field: string) => !(field in fields) }
  const omitted = OMISSIONS.filter(({ applies }) => applies(evidence))
  const causes = names.map((name) =>
    omitted.filter(({ causes }) => causes.some((pattern) => pattern.test(name))),
  )
  if (causes.some((each) => each.length === 0)) return undefined
  if (lowersCommitIndex(checked) || exceedsLeaderCommit(checked)) return undefined
  return {
    line: checked.number,
    reason: `this line seems to deviate (${names.join(', ')}), but a field that the trace omits may explain it`,
    remedy: `log ${[...new Set(causes.flat().map(({ remedy }) => remedy))].join(', and ')}`,
  }
}
