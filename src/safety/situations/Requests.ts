/**
 * Recognizes the situations of a server that receives a request. In each one, a single check decides
 * the outcome. For example, a voter that has already voted would deny an outdated candidate even
 * without comparing logs, so that step does not test the comparison.
 */
import { commonPrefix, termAt } from '../LeaderLogs.ts'
import type { LoggedMessage, MonitoredStep } from '../MonitoredStep.ts'
import { knownEqual, knownLess } from '../Unknown.ts'
import {
  all,
  equal,
  less,
  type LoggedTruth,
  not,
  onlyUpdatesTerm,
  type RecognizerContext,
  shown,
} from './Recognizer.ts'

type RequestRecognizer = (context: RecognizerContext, step: MonitoredStep, m: LoggedMessage) => void

/** Returns whether the server had an entry with this index and term before the step. */
const hadEntry = (
  { monitor, logOwner }: RecognizerContext,
  { lengthBefore }: MonitoredStep,
  index: number,
  term: number | undefined,
): LoggedTruth => {
  if (index === 0) return true
  if (lengthBefore === undefined) return 'state.lastLogIndex'
  if (index > lengthBefore || knownLess(logOwner, term)) return false
  if (logOwner === undefined) return 'state.lastLogTerm'
  return equal(termAt(monitor.logs, logOwner, index), term, 'state.logTail')
}

/** Returns whether the server is in the request's term after the step. */
const isCurrent = ({ term }: MonitoredStep, m: LoggedMessage): LoggedTruth =>
  m.term === undefined ? 'message.term' : equal(term, m.term, 'state.currentTerm')

/** Returns the term of the server's last entry before the step, if it is known. */
const lastTermBefore = (
  { monitor, logOwner }: RecognizerContext,
  { lengthBefore }: MonitoredStep,
) =>
  logOwner === undefined || lengthBefore === undefined
    ? undefined
    : termAt(monitor.logs, logOwner, lengthBefore)

const recognizePreVoteRequest: RequestRecognizer = (context, step, m) => {
  const { before, lengthBefore } = step
  const lastTerm = lastTermBefore(context, step)
  context.count(
    'outdated-pre-vote',
    shown(m.term, 'message.term'),
    shown(m.lastLogIndex, 'message.lastLogIndex'),
    shown(m.lastLogTerm, 'message.lastLogTerm'),
    less(before.currentTerm, m.term, 'state.currentTerm'),
    // A server that may still hear from a leader denies the request without comparing logs.
    before.role === 'Candidate' || equal(before.role, 'PreCandidate', 'state.role'),
    knownEqual(m.lastLogTerm, lastTerm)
      ? less(m.lastLogIndex, lengthBefore, 'state.lastLogIndex')
      : less(m.lastLogTerm, lastTerm, 'state.lastLogTerm'),
    step.showsSent || 'sent',
  )
}

const recognizeVoteRequest: RequestRecognizer = (context, step, m) => {
  const { count } = context
  const { before, state, server, lengthBefore: length } = step
  const lastTerm = lastTermBefore(context, step)
  const isDecided = all(
    isCurrent(step, m),
    // Some implementations deny every vote in a term whose leader they know.
    server.followedTerm !== m.term,
    shown(m.lastLogIndex, 'message.lastLogIndex'),
    shown(m.lastLogTerm, 'message.lastLogTerm'),
    shown(length, 'state.lastLogIndex'),
    step.showsSent || shown(state.votedFor, 'state.votedFor'),
  )
  const mayVote =
    knownLess(before.currentTerm, m.term) || equal(before.votedFor, null, 'state.votedFor')
  const isOlder = less(m.lastLogTerm, lastTerm, 'state.lastLogTerm')
  // An equal length would not expose a voter that grants if the log is newer or strictly longer.
  const isLonger = less(length, m.lastLogIndex, 'state.lastLogIndex')
  const isShorter = all(
    equal(m.lastLogTerm, lastTerm, 'state.lastLogTerm'),
    less(m.lastLogIndex, length, 'state.lastLogIndex'),
  )
  count('shorter-log', isDecided, mayVote, isShorter)
  count('longer-older-log', isDecided, mayVote, isOlder, isLonger)
  const votedForAnother = all(
    not(mayVote),
    not(equal(before.votedFor, m.source, 'message.source')),
    before.votedFor !== server.id,
  )
  count('second-candidate', isDecided, votedForAnother, not(isOlder), not(isShorter))
}

/** Recognizes a request that passes the consistency check, and ends before the follower's log. */
const recognizeShortRequest = (
  context: RecognizerContext,
  step: MonitoredStep,
  { term, prevLogIndex = 0, entries = [], leaderCommit }: LoggedMessage,
  isAcceptable: LoggedTruth,
): void => {
  const { monitor, logOwner, count } = context
  const { before, state, server, lengthBefore = Infinity } = step
  const last = prevLogIndex + entries.length
  const lastTerm = entries.at(-1)?.term ?? termAt(monitor.logs, term ?? 0, last)
  const hadAll = entries.length === 0 || hadEntry(context, step, last, lastTerm)
  const isShort = all(
    isAcceptable,
    less(last, step.lengthBefore, 'state.lastLogIndex'),
    shown(server.logLength, 'state.lastLogIndex'),
  )
  count('conflicting-suffix', isShort, not(hadAll))
  count(
    'delayed-append',
    isShort,
    entries.length > 0,
    equal(logOwner, term, 'state.lastLogTerm'),
    // Some implementations answer a request that starts before commitIndex without reading it.
    !knownLess(prevLogIndex, before.commitIndex),
  )
  const wronglyCommitted = Math.min(leaderCommit ?? Infinity, lengthBefore)
  count(
    'commit-beyond-request',
    isShort,
    hadAll,
    less(last, leaderCommit, 'message.leaderCommit'),
    logOwner === undefined
      ? 'state.lastLogTerm'
      : commonPrefix(monitor.logs, term, logOwner).most < wronglyCommitted,
    shown(state.commitIndex, 'state.commitIndex'),
  )
}

const recognizeAppendRequest: RequestRecognizer = (context, step, m) => {
  const { count } = context
  const { before, state, server, lengthBefore } = step
  const { prevLogIndex = 0, entries = [] } = m
  const last = prevLogIndex + entries.length
  count(
    'candidate-loses',
    equal(before.role, 'Candidate', 'state.role'),
    isCurrent(step, m),
    equal(before.currentTerm, m.term, 'state.currentTerm'),
    shown(state.votedFor, 'state.votedFor'),
  )
  const isLogged = all(
    shown(m.term, 'message.term'),
    shown(m.prevLogIndex, 'message.prevLogIndex'),
    shown(m.prevLogTerm, 'message.prevLogTerm'),
    shown(m.entries, 'message.entries'),
  )
  // A heartbeat in etcd's style has no consistency check.
  if (m.entries?.length === 0 && m.prevLogTerm === undefined) return
  const matches =
    isLogged === true ? hadEntry(context, step, prevLogIndex, m.prevLogTerm) : isLogged
  const showsOutcome =
    step.showsSent || (knownLess(lengthBefore, last) && server.logLength !== undefined) || 'sent'
  count(
    'stale-leader',
    matches,
    less(m.term, before.currentTerm, 'state.currentTerm'),
    showsOutcome,
  )
  count(
    m.entries?.length === 0 ? 'mismatched-heartbeat' : 'mismatched-append',
    isCurrent(step, m),
    not(matches),
    !knownLess(lengthBefore, prevLogIndex),
    showsOutcome,
  )
  recognizeShortRequest(context, step, m, all(isCurrent(step, m), matches))
}

const recognizeSnapshot: RequestRecognizer = (context, step, m) => {
  const { count } = context
  const { before, state, server, lengthBefore } = step
  const { lastIncludedIndex: index, lastIncludedTerm: term } = m
  const isComplete = all(
    isCurrent(step, m),
    m.done !== false && step.sent.every(({ done }) => done !== false),
    shown(index, 'message.lastIncludedIndex'),
    shown(state.commitIndex, 'state.commitIndex'),
    shown(server.logLength, 'state.lastLogIndex'),
  )
  count('stale-snapshot', isComplete, less(index, before.commitIndex, 'state.commitIndex'))
  const endsInLog = all(
    isComplete,
    less(before.commitIndex, index, 'state.commitIndex'),
    less(index, lengthBefore, 'state.lastLogIndex'),
    shown(term, 'message.lastIncludedTerm'),
  )
  const matches =
    index === undefined ? 'message.lastIncludedIndex' : hadEntry(context, step, index, term)
  count('matching-snapshot', endsInLog, matches)
  count('conflicting-snapshot', endsInLog, not(matches))
}

/**
 * Returns true if a request extends a log that came from the same leader, or is a heartbeat for it.
 * Almost all requests do, and none of them counts toward a situation.
 */
const isRoutine = (
  { logOwner }: RecognizerContext,
  { term, lengthBefore = Infinity }: MonitoredStep,
  m: LoggedMessage,
): boolean =>
  knownEqual(logOwner, m.term) &&
  term === m.term &&
  m.entries !== undefined &&
  (m.entries.length === 0 || (m.prevLogIndex ?? 0) + m.entries.length >= lengthBefore)

export const recognizeRequest = (context: RecognizerContext, step: MonitoredStep): void => {
  const { message: m, previousAt } = step
  if (m === undefined || previousAt === undefined || onlyUpdatesTerm(step)) return
  if (m.type === 'AppendEntriesRequest' && !isRoutine(context, step, m))
    recognizeAppendRequest(context, step, m)
  else if (m.type === 'RequestVoteRequest') recognizeVoteRequest(context, step, m)
  else if (m.type === 'PreVoteRequest') recognizePreVoteRequest(context, step, m)
  else if (m.type === 'InstallSnapshotRequest') recognizeSnapshot(context, step, m)
}
