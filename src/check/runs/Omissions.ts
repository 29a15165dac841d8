/**
 * Recognizes a deviation that may be due to a field that the trace omits. The search tries every value that
 * Raft can give such a field, but not every value that a benign deviation can. If a leader understates an
 * unlogged leaderCommit, for example, its follower seems not to commit. Such a run is inconclusive.
 */
import type { ActionName } from '../../raft/Actions.ts'
import type { OptionName } from '../../raft/Constants.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import type { CheckedLine } from '../Checker.ts'
import type { CoverageReport } from '../observed/Coverage.ts'
import { LOG_FIELDS } from '../observed/Observation.ts'
import { termOfEntry } from '../observed/ServerView.ts'
import { mayBeSeparateHeartbeat } from '../observed/ImpliedFields.ts'
import { receivedBy } from '../search/Received.ts'
import type { Obstacle } from './Obstacles.ts'
import type { ServerHistory } from './ServerHistory.ts'

/** A line, with the failing deviations that no earlier line has. */
export interface FailingLine {
  readonly checked: CheckedLine
  readonly names: readonly string[]
  /** The state fields that the line omits, and that the header declares to be unchanged. */
  readonly omitted: readonly string[]
  /** The lines through the run's first failing line, in the order of checking. A long prefix is cut off. */
  readonly prefix: readonly TraceLine[]
  /** A summary of each server's lines through this one. */
  readonly histories: ReadonlyMap<string, ServerHistory>
}

interface Evidence extends Pick<FailingLine, 'histories'>, Pick<CheckedLine, 'before'> {
  readonly line: TraceLine
  /** Returns true if no line of the run has the field, which is named as in the coverage report. */
  readonly neverLogs: (field: string) => boolean
  /** Returns true if the run takes the action, whether or not a line names it. */
  readonly takes: (action: ActionName) => boolean
  /** True if SingleServerChanges was inferred, although no line names a change of a single voter. */
  readonly guessesMembership: boolean
}

interface Omission {
  /** Completes the advice "log ...", by naming the field and where it belongs. */
  readonly remedy: string
  readonly applies: (evidence: Evidence) => boolean
  /** Matches the names of the deviations that a wrong guess at the field can cause. */
  readonly causes: readonly RegExp[]
}

/** Returns true if the line logs a received message of the given type, and neither end logs its field. */
const messageOmits = (
  { line, histories, neverLogs }: Evidence,
  type: MessageType,
  field: keyof ObservedMessage,
): boolean => {
  const m = line.message && receivedBy(line)
  if (m?.type !== type || m[field] !== undefined) return false
  if (histories.get(m.source ?? '')?.sentFields?.[type]?.includes(field)) return false
  // If other requests have the field, a separate heartbeat omits nothing: it has no such field.
  return !mayBeSeparateHeartbeat(m) || [`message.${field}`, `sent.${field}`].every(neverLogs)
}

/** Returns true if the line receives a message of the given type from a server that omits some sends. */
const receivesUnloggedSend = ({ line, histories }: Evidence, type: MessageType): boolean => {
  const m = receivedBy(line)
  if (m?.type !== type) return false
  return [...histories].some(
    ([server, { sentFields }]) => server === (m.source ?? server) && sentFields === undefined,
  )
}

const omitsMessages = ({ line, neverLogs }: Evidence): boolean =>
  line.message === undefined &&
  neverLogs('message.term') &&
  (receivedBy(line) !== undefined || (namesOf(line).length === 0 && neverLogs('message.type')))

/** Returns true if neither a response nor any request shows the index that a follower acknowledged. */
const omitsAcknowledgments = ({ neverLogs, histories }: Evidence): boolean =>
  neverLogs('sent.matchIndex') &&
  ['prevLogIndex', 'entries'].some(
    (field) => neverLogs(`message.${field}`) && neverLogs(`sent.${field}`),
  ) &&
  neverLogs('message.matchIndex') &&
  [...histories.values()].some(({ hasReceivedResponse }) => hasReceivedResponse)

const omitsLog = ({ neverLogs }: Evidence): boolean =>
  LOG_FIELDS.every((field) => neverLogs(`state.${field}`))

/** Returns true if the log ends with an entry that it did not have, which truncation alone cannot cause. */
const endsWithNewEntry = ({ line: { state = {} }, before }: Evidence): boolean => {
  const { lastLogIndex, lastLogTerm } = state
  if (lastLogIndex === undefined || lastLogTerm === undefined) return false
  return before().every((view) => termOfEntry(view, lastLogIndex) !== lastLogTerm)
}

const WRONG_REQUEST = [/^AppendEntriesRequest\.(?!term-)/]

const WRONG_VOTE = [/^(campaigned|pre-vote|stepped-down)-without-cause$/, /^PreVoteResponse\./]

const WRONG_FOLLOWER_COMMIT = [/^commit-index-(behind|lowered|unverified)$/]

const WRONG_LEADER_COMMIT = [
  /^(HandleAppendEntriesResponse|CompleteWrite|Server)\.(commitIndex|matchIndex)-higher$/,
  /^AdvanceCommitIndex\.disabled/,
  /^(match-index-inferred|heartbeat-uncapped)$/,
]

const WRONG_ENTRIES = [
  ...WRONG_FOLLOWER_COMMIT,
  /^(log-changed-without-cause|(message|higher-term)-ignored|acknowledged-beyond-request)$/,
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
  {
    // A short batch of entries can replace a longer, conflicting suffix.
    remedy: '"entries" in each AppendEntriesRequest',
    applies: (evidence) =>
      messageOmits(evidence, 'AppendEntriesRequest', 'entries') && endsWithNewEntry(evidence),
    causes: [/^HandleAppendEntriesRequest\.log-(shorter|lower)$/],
  },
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
    applies: ({ line: { message, sent = [] }, before, neverLogs }) =>
      sent.some(({ success }) => success !== false) &&
      neverLogs('sent.matchIndex') &&
      before().some(({ commitIndex }) => (message?.prevLogIndex ?? Infinity) < commitIndex),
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
    applies: ({ line, histories, neverLogs }) =>
      neverLogs('state.role') && histories.get(line.server)?.hasRestarted === true,
    causes: [/^AppendEntriesRequest\.sent-unexpectedly$/, ...WRONG_LEADER_COMMIT],
  },
  {
    remedy: '"snapshot" in "state"',
    applies: ({ line: { state } }) => state?.log !== undefined && state.snapshot === undefined,
    causes: [/^TakeSnapshot\.log-longer$/],
  },
  {
    // A follower may record its leader as its vote, which looks like a second vote without the message.
    remedy: 'each received "message"',
    applies: (evidence) => omitsMessages(evidence) && namesOf(evidence.line).length === 0,
    causes: [/\.votedFor-(set|different)$/],
  },
  {
    // Only single-server changes wait for the leader's first commit, but both kinds have learners.
    remedy: 'the "options" in the header',
    applies: ({ line, guessesMembership }) =>
      guessesMembership && namesOf(line).some((name) => name.endsWith('Learner')),
    causes: [/^membership-changed-early$/],
  },
  {
    remedy: 'the "action" of each line',
    applies: ({ histories }) =>
      [...histories.values()].every(({ hasNamedAction }) => !hasNamedAction),
    causes: [/\.readRound-higher$/],
  },
  {
    remedy: '"sent" on each line',
    applies: ({ line }) => line.sent === undefined,
    causes: [/^TimeoutNow\.disabled-by-matchIndex$/],
  },
  {
    // A leader gives up its lease when it sends TimeoutNow, which it may do at the end of any step.
    remedy: '"sent" on each line',
    applies: ({ line }) => line.sent === undefined && line.state?.leaseWindow === 'GivenUp',
    causes: [/\.leaseWindow-different$/],
  },
  {
    // A leader may send TimeoutNow in the middle of a step that then appends C-new or ends the transfer.
    remedy: '"sent" on each line',
    applies: (evidence) =>
      receivesUnloggedSend(evidence, 'TimeoutNowRequest') && evidence.takes('TransferLeadership'),
    causes: [/^TimeoutNowRequest\.never-sent$/, /^message-unusual$/],
  },
  {
    // A pre-vote does not change the voter's state, so only its response shows how it decided.
    remedy: '"sent" on each line',
    applies: ({ line, neverLogs }) =>
      receivedBy(line)?.type === 'PreVoteResponse' && neverLogs('sent.type'),
    causes: [/^message-unusual$/, /^PreVoteResponse\./],
  },
  {
    // A server that has a live leader may deny a vote without changing its state, even its term.
    remedy: '"sent" on each line',
    applies: ({ line, neverLogs }) => line.message?.voteGranted === false && neverLogs('sent.type'),
    causes: [/^message-unusual$/],
  },
  {
    // A busy follower may reject a valid request. Without the rejection, it seems to drop the entries.
    remedy: '"sent" on each line',
    applies: ({ line, neverLogs }) =>
      receivedBy(line)?.type === 'AppendEntriesRequest' &&
      line.sent === undefined &&
      neverLogs('sent.type') &&
      line.message?.term === line.state?.currentTerm &&
      line.state?.role === 'Follower',
    causes: [/^message-ignored$/],
  },
]

const mayRestart = (line: TraceLine): boolean =>
  namesOf(line).includes('Restart') || (namesOf(line).length === 0 && line.message === undefined)

/** Returns true if a running server lowers its commitIndex, which no message can justify. */
const lowersCommitIndex = ({ line, before }: CheckedLine): boolean =>
  !mayRestart(line) &&
  before().every(({ commitIndex }) => commitIndex > (line.state?.commitIndex ?? Infinity))

/** Returns true if a follower commits beyond the logged leaderCommit, whatever else the request holds. */
const exceedsLeaderCommit = ({ line: { message, state }, before }: CheckedLine): boolean =>
  before().every(
    ({ commitIndex }) =>
      (state?.commitIndex ?? 0) > Math.max(commitIndex, message?.leaderCommit ?? Infinity),
  )

const hasUnjustifiedCommitIndex = (checked: CheckedLine): boolean =>
  lowersCommitIndex(checked) || exceedsLeaderCommit(checked)

const commitsBeyondLog = ({ state }: TraceLine): boolean =>
  (state?.commitIndex ?? 0) > (state?.lastLogIndex ?? Infinity)

const BASIC_FIELDS = ['currentTerm', 'votedFor', 'role', 'lastLogIndex', 'lastLogTerm'] as const

/** The deviations that depend on no state other than the server's own `BASIC_FIELDS`. */
const LOCAL_DEVIATIONS = [
  /\.(disabled-by-role|currentTerm-lower)$/,
  /^(Restart|Timeout)\.(currentTerm|votedFor)-/,
  /^Timeout\.log-(longer|shorter)$/,
]

/** Matches deviations that count as `LOCAL_DEVIATIONS` only on the sender's line. */
const WRONG_VOTE_REQUEST = /^RequestVoteRequest\.lastLog/

/**
 * Returns true if a deviation cannot be the consequence of a wrong guess on an earlier line, because the
 * server has logged the values that it depends on.
 */
const isSelfEvident = ({ checked: { line }, names, histories }: FailingLine): boolean => {
  if (commitsBeyondLog(line)) return true
  const states = [histories.get(line.server)?.previous?.state, line.state]
  const patterns = receivedBy(line) ? LOCAL_DEVIATIONS : [...LOCAL_DEVIATIONS, WRONG_VOTE_REQUEST]
  return (
    namesOf(line).length > 0 &&
    states.every((state) => BASIC_FIELDS.every((field) => state?.[field] !== undefined)) &&
    names.some((name) => patterns.some((pattern) => pattern.test(name)))
  )
}

/** Returns true if commitIndex is unjustified, and its previous value was logged and not guessed. */
const showsWrongCommit = ({ checked, histories }: FailingLine): boolean =>
  histories.get(checked.line.server)?.previous?.state?.commitIndex !== undefined &&
  hasUnjustifiedCommitIndex(checked)

/**
 * Returns an obstacle if omitted fields could have caused every deviation of the first failing line, and the
 * later failures may be its consequences.
 *
 * @param inferredOptions the options that were inferred because the header lists none
 */
export const omissionAt = (
  failing: readonly FailingLine[],
  { fields, actions }: CoverageReport,
  inferredOptions: readonly OptionName[] = [],
): Obstacle | undefined => {
  const [first] = failing
  if (first === undefined || failing.some(isSelfEvident) || failing.some(showsWrongCommit))
    return undefined
  const { checked, names, histories } = first
  const { line, before } = checked
  const neverLogs = (field: string): boolean => !(field in fields)
  const takes = (action: ActionName): boolean => action in actions
  const guessesMembership =
    inferredOptions.includes('SingleServerChanges') &&
    !(takes('AddServer') || takes('RemoveServer'))
  const evidence = { line, before, histories, neverLogs, takes, guessesMembership }
  const omitted = OMISSIONS.filter(({ applies }) => applies(evidence))
  const explanations = names.map((name) =>
    omitted.filter(({ causes }) => causes.some((pattern) => pattern.test(name))),
  )
  if (explanations.some((each) => each.length === 0)) return undefined
  if (hasUnjustifiedCommitIndex(checked)) return undefined
  return {
    line: checked.number,
    reason: `this line seems to deviate (${names.join(', ')}), but a field that the trace omits may explain it`,
    remedy: `log ${[...new Set(explanations.flat().map(({ remedy }) => remedy))].join(', and ')}`,
  }
}
