/** Summarizes what one server has logged, for recognizing logging mistakes in one pass. */
import type { ObservedState } from '../../trace/Observed.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { observedLastIndex } from '../observed/Observation.ts'

/** The latest logged values, and facts about all lines so far. */
export interface LoggingSummary {
  term: number
  snapshot: ObservedState['snapshot']
  configuration?: ObservedState['configuration']
  lastIndex?: number | undefined
  /** The latest term in which the server has been the leader. */
  ledTerm?: number
  /** The server's term before its latest pre-vote. */
  preVoteTerm?: number
  /** The candidates that the server votes for in `term`. A copy of the summary also gets the later ones. */
  votes: Set<string>
  /** The first state that shows a position in the log. */
  firstPosition?: ObservedState
  hasBeenPreCandidate?: boolean
  /** True if a pre-vote has asked about, or moved the server to, another term than its current one. */
  preVotesInOtherTerm?: boolean
  hasExchangedMessage?: boolean
  /** The number of the last line on which the server leads although it has not exchanged any message. */
  leadsAloneUntil: number
}

export const startSummary = ({
  currentTerm = 0,
  votedFor,
  snapshot,
}: ObservedState = {}): LoggingSummary => ({
  term: currentTerm,
  snapshot,
  votes: new Set(votedFor ? [votedFor] : []),
  leadsAloneUntil: 0,
})

export const asksForPreVotes = (line: TraceLine): boolean =>
  namesOf(line).includes('BecomePreCandidate') ||
  (line.sent ?? []).some(({ type }) => type === 'PreVoteRequest')

/** Yields the candidates that a line votes for. A server's vote for itself counts only if it campaigns. */
function* realVotes(line: TraceLine): Iterable<string> {
  const { server, state: { role, votedFor } = {}, sent = [] } = line
  if (role === 'Leader' || (role === 'Candidate' && !asksForPreVotes(line))) yield server
  if (typeof votedFor === 'string' && votedFor !== server) yield votedFor
  for (const message of sent) {
    const candidate = message.dest ?? line.message?.source
    if (message.type === 'RequestVoteRequest') yield server
    if (message.type === 'RequestVoteResponse' && message.voteGranted && candidate) yield candidate
  }
}

/** Returns true if a line shows that its step neither received nor sent a message. */
const isLocal = (line: TraceLine): boolean => {
  const names = namesOf(line)
  const mayReceive = names.length === 0 || names.some((name) => name.startsWith('Handle'))
  return !mayReceive && line.message === undefined && (line.sent ?? []).length === 0
}

const POSITIONS = ['lastLogIndex', 'lastLogTerm', 'commitIndex', 'lastApplied']

export const extendSummary = (summary: LoggingSummary, line: TraceLine, number: number): void => {
  const { state = {}, sent = [] } = line
  const { currentTerm = summary.term, role } = state
  if (asksForPreVotes(line)) {
    const asked = sent.filter(({ type }) => type === 'PreVoteRequest').map(({ term }) => term)
    summary.preVotesInOtherTerm ||= [currentTerm, ...asked].some(
      (term = summary.term) => term !== summary.term,
    )
    summary.preVoteTerm = summary.term
  }
  if (currentTerm !== summary.term) summary.votes = new Set()
  for (const candidate of realVotes(line)) summary.votes.add(candidate)
  summary.term = currentTerm
  summary.snapshot = state.snapshot ?? summary.snapshot
  summary.configuration = state.configuration ?? summary.configuration
  summary.lastIndex =
    observedLastIndex(state, summary.snapshot?.lastIncludedIndex) ?? summary.lastIndex
  if (POSITIONS.some((field) => field in state)) summary.firstPosition ??= state
  summary.hasBeenPreCandidate ||= role === 'PreCandidate'
  summary.hasExchangedMessage ||= !isLocal(line)
  if (role === 'Leader') summary.ledTerm = currentTerm
  if (role === 'Leader' && !summary.hasExchangedMessage) summary.leadsAloneUntil = number
}
