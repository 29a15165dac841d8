/**
 * Recognizes the situations of a server that counts responses. A miscounted response shows only if it
 * completes a quorum, or if the line has matchIndex.
 */
import { acknowledgedIndex, type LoggedMessage, type MonitoredStep } from '../MonitoredStep.ts'
import { knownLess } from '../Unknown.ts'
import { isQuorum } from '../Voters.ts'
import {
  all,
  equal,
  less,
  type Recognizer,
  type RecognizerContext,
  shown,
  withVoters,
} from './Recognizer.ts'

export const createCandidateRecognizer = (context: RecognizerContext): Recognizer => {
  const { monitor, count } = context
  const newElection = (term?: number) => ({
    term,
    votes: new Set<string>(),
    staleVotes: new Set<string>(),
    duplicates: 0,
  })
  let election = newElection()
  return ({ message: m, before, state, server, term }) => {
    if (m?.type !== 'RequestVoteResponse' || m.voteGranted === false) return
    if (election.term !== term) election = newElection(term)
    const { votes, staleVotes } = election
    const isLogged = all(
      shown(m.source, 'message.source'),
      shown(m.term, 'message.term'),
      shown(m.voteGranted, 'message.voteGranted'),
      shown(term, 'state.currentTerm'),
    )
    if (isLogged !== true || m.source === undefined) {
      count('stale-vote', isLogged)
      return count('duplicate-vote', isLogged)
    }
    if (m.source === server.id || knownLess(term, m.term)) return
    if (m.term !== term) staleVotes.add(m.source)
    else if (votes.has(m.source)) election.duplicates++
    else votes.add(m.source)
    const hasVoted = (id: string): boolean => id === server.id || votes.has(id)
    const mustWait = all(
      equal(before.role, 'Candidate', 'state.role'),
      shown(state.role, 'state.role'),
      // Otherwise, an unlogged vote could have elected the candidate.
      state.role !== 'Leader' || monitor.complete.has('received'),
      withVoters(context, (voters) => !isQuorum(voters, hasVoted)),
    )
    const winsWithStale = withVoters(context, (voters) =>
      isQuorum(voters, (id) => hasVoted(id) || staleVotes.has(id)),
    )
    const winsWithDuplicates = withVoters(
      context,
      ({ voters, newVoters }) =>
        newVoters.length === 0 &&
        2 * (voters.filter(hasVoted).length + election.duplicates) > voters.length,
    )
    count('stale-vote', staleVotes.size > 0, mustWait, winsWithStale)
    count('duplicate-vote', election.duplicates > 0, mustWait, winsWithDuplicates)
  }
}

/** A server's latest term as leader. */
interface LedTerm {
  readonly term: number
  /** The length of the leader's log at its election. */
  readonly inherited: number | undefined
  /** The highest index that each follower has acknowledged to the leader. */
  readonly acknowledged: Map<string, number>
  /** True if the latest message of this term raised an index in `acknowledged`. */
  hasAdvanced: boolean
  /** The latest matchIndex that the server has logged since its election. */
  matchIndex: Readonly<Record<string, number>> | undefined
}

const recognizeAcknowledgment = (
  context: RecognizerContext,
  { before, state, server, lengthBefore: length = 0 }: MonitoredStep,
  { source = '', term, matchIndex: index = 0 }: LoggedMessage,
  led: LedTerm,
): void => {
  const { monitor, count } = context
  const { inherited = 0, acknowledged } = led
  const { commitIndex = 0 } = before
  const isOnQuorum = (wanted: number, assumed?: string) =>
    withVoters(context, (voters) =>
      isQuorum(
        voters,
        (id) => id === server.id || id === assumed || (acknowledged.get(id) ?? 0) >= wanted,
      ),
    )
  /** Returns whether the line would differ if the leader set the follower's matchIndex to `wrong`. */
  const wouldShow = (wrong: number) =>
    (acknowledged.get(source) ?? 0) < wrong &&
    (state.matchIndex?.[source] !== undefined ||
      (monitor.logsChanges && led.matchIndex !== undefined) ||
      (wrong > Math.max(inherited, commitIndex) &&
        isOnQuorum(wrong) === false &&
        isOnQuorum(wrong, source) === true) ||
      'state.matchIndex')
  if (term !== led.term) return count('stale-acknowledgment', index <= length, wouldShow(index))
  // A heartbeat response acknowledges nothing new, and may never reach the code that sets matchIndex.
  if (led.hasAdvanced && index < length) count('partial-acknowledgment', wouldShow(length))
  // It is safe to commit an entry that another leader has committed.
  const uncommitted = Math.max(commitIndex, monitor.committed?.index ?? 0) + 1
  if (uncommitted <= index && index <= inherited)
    count('old-term-on-majority', isOnQuorum(uncommitted), isOnQuorum(inherited + 1) !== true)
}

const recognizeAppendResponse = (
  context: RecognizerContext,
  step: MonitoredStep,
  m: LoggedMessage,
  led: LedTerm | undefined,
): void => {
  const { count } = context
  const { before, state } = step
  const leads = all(
    equal(before.role, 'Leader', 'state.role'),
    shown(m.term, 'message.term'),
    shown(step.term, 'state.currentTerm'),
  )
  if (m.success !== true)
    count('higher-term-response', leads, less(before.currentTerm, m.term, 'state.currentTerm'))
  if (m.success === false || knownLess(before.currentTerm, m.term)) return
  const isLogged = all(
    leads,
    shown(m.source, 'message.source'),
    shown(m.success, 'message.success'),
    // If other responses have an index, this one answers a heartbeat.
    m.matchIndex !== undefined || (!led?.acknowledged.size && 'message.matchIndex'),
    shown(led?.inherited, 'state.lastLogIndex'),
    shown(state.commitIndex, 'state.commitIndex'),
  )
  if (isLogged === true && led !== undefined) return recognizeAcknowledgment(context, step, m, led)
  count('stale-acknowledgment', isLogged, less(m.term, step.term, 'state.currentTerm'))
  count('partial-acknowledgment', isLogged)
  count('old-term-on-majority', isLogged, led?.inherited !== 0)
}

/** Counts an election after which the matchIndex of the server's `earlier` term would be wrong. */
const recognizeReelection = (
  { monitor, count }: RecognizerContext,
  { state }: MonitoredStep,
  earlier: LedTerm,
): void => {
  const isShown = (id: string): boolean =>
    state.matchIndex?.[id] !== undefined || (monitor.logsChanges && earlier.matchIndex?.[id] === 0)
  const followers = [...earlier.acknowledged.keys()]
  count('reelected-leader', followers.length > 0, followers.some(isShown) || 'state.matchIndex')
}

export const createLeaderRecognizer = (context: RecognizerContext): Recognizer => {
  let led: LedTerm | undefined
  return (step) => {
    const { message: m, leaderTerm, state, server } = step
    if (step.restarts) led = undefined
    if (leaderTerm !== undefined && leaderTerm !== led?.term) {
      if (led !== undefined) recognizeReelection(context, step, led)
      // A server that leads in the header's initial state may already have entries of its own.
      const inherited = step.before.role === 'Leader' ? 0 : step.lengthBefore
      led = {
        term: leaderTerm,
        inherited,
        acknowledged: new Map(),
        hasAdvanced: false,
        matchIndex: undefined,
      }
    }
    if (led !== undefined) led.matchIndex = state.matchIndex ?? led.matchIndex
    if (m === undefined || m.source === server.id) return
    if (led !== undefined && m.source !== undefined && m.term === leaderTerm) {
      const index = acknowledgedIndex(m)
      led.hasAdvanced = index > (led.acknowledged.get(m.source) ?? 0)
      if (led.hasAdvanced) led.acknowledged.set(m.source, index)
      // Most responses acknowledge the leader's whole log, and count toward no situation.
      if (index === step.lengthBefore && knownLess(led.inherited, index)) return
    }
    if (m.type === 'AppendEntriesResponse') recognizeAppendResponse(context, step, m, led)
  }
}
