/** The safety rules for terms, votes and elections (§5.1, §5.2, §5.4.1). */
import { valueFor, withValue } from './ByServer.ts'
import { assuming, check, count, type FactAssumption, recordGap, type Witness } from './Findings.ts'
import type { CoverageGap } from './Gaps.ts'
import {
  type EntryFact,
  inheritedLength,
  logOf,
  recordEntry,
  recordOwnFrom,
  termAt,
} from './LeaderLogs.ts'
import {
  acknowledgedIndex,
  grantsVote,
  type LoggedMessage,
  mayHandle,
  mayReceiveEntries,
  type MonitoredStep,
  type LeaderEvidence,
} from './MonitoredStep.ts'
import {
  type MonitorState,
  type ServerFacts,
  type TermFacts,
  termFacts,
  type VoteFact,
} from './MonitorState.ts'
import { allStepsRead, type Assumptions, checkQuorum, possibleConfigurations } from './Quorums.ts'
import { logGapOf } from './ServerLog.ts'
import type { SafetyRule } from './Rules.ts'
import { mayBeAddingSecondVoter } from './SoleVoter.ts'
import { knownLess } from './Unknown.ts'
import { boundOf } from './UpperBounds.ts'

/** Returns true if a log that ends with `a` is less up to date than one that ends with `b`. */
const isBehind = (a: EntryFact, b: EntryFact): boolean =>
  a.term < b.term || (a.term === b.term && a.index < b.index)

const showLogEnd = ({ index, term }: EntryFact): string =>
  `lastLogIndex ${index} and lastLogTerm ${term}`

/** Returns the index and term of an entry only if both are known. */
const knownEntry = (
  index: number | undefined,
  term: number | undefined,
  at: Witness | undefined,
): EntryFact | undefined =>
  index === undefined || term === undefined || at === undefined ? undefined : { index, term, at }

/** Returns the last entry that `candidate` had while it campaigned in `term`, if it is known. */
const candidateLogEnd = (monitor: MonitorState, term: number, candidate: string) => {
  const end = valueFor(termFacts(monitor, term).candidateLogEnds, candidate)
  return knownEntry(end?.index, end?.term, end?.at)
}

/** Checks that the winner of `term` did not overstate its log, and records that log. */
const checkLogClaim = (monitor: MonitorState, term: number, winner: string): void => {
  const { claimedLogEnds, candidateLogEnds } = termFacts(monitor, term)
  const claimed = valueFor(claimedLogEnds, winner)
  const actual = candidateLogEnd(monitor, term, winner)
  if (claimed !== undefined && actual !== undefined) {
    const holds = check(monitor.findings, 'CandidateLogClaim', !isBehind(actual, claimed), () => [
      `${winner} won term ${term} by claiming ${showLogEnd(claimed)}, but its log had ${showLogEnd(actual)}.`,
      actual.at,
      claimed.at,
    ])
    if (holds === false) return
  }
  const end = valueFor(candidateLogEnds, winner) ?? claimed
  if (end === undefined) return
  if (end.term !== undefined) recordEntry(monitor.logs, term, { ...end, term: end.term })
  recordOwnFrom(monitor.logs, { index: end.index + 1, term, at: end.at })
}

/**
 * After the last line, marks CandidateLogClaim as not fully checked if a leader's RequestVote
 * requests are logged, but the log that it had as a candidate is not.
 */
export const countUncomparedClaims = (monitor: MonitorState): void => {
  for (const [term, { leader, claimedLogEnds }] of monitor.terms) {
    const claimed = leader && valueFor(claimedLogEnds, leader.id)
    if (leader && claimed && candidateLogEnd(monitor, term, leader.id) === undefined)
      recordGap(monitor.findings, ['CandidateLogClaim'], 'candidateLog', claimed.at)
  }
}

/** Records the last entry that `candidate` claimed in a RequestVote request for `term`. */
export const recordLogClaim = (
  monitor: MonitorState,
  term: number,
  candidate: string,
  claimed: EntryFact,
): void => {
  const facts = termFacts(monitor, term)
  const earlier = valueFor(facts.claimedLogEnds, candidate)
  if (earlier !== undefined && !isBehind(earlier, claimed)) return
  facts.claimedLogEnds = withValue(facts.claimedLogEnds, candidate, claimed)
  if (facts.leader?.id === candidate) checkLogClaim(monitor, term, candidate)
}

const hasVoted = ({ votes, extraVotes }: TermFacts, voter: string, candidate: string): boolean =>
  valueFor(votes, voter)?.candidate === candidate ||
  extraVotes.some((vote) => vote.voter === voter && vote.candidate === candidate)

/**
 * Returns true if `vote` is for the elected leader of its term, and the voter may already have set
 * votedFor to that leader. Some implementations do so when the leader first contacts them.
 */
const confirmsLeader = (
  monitor: MonitorState,
  step: MonitoredStep,
  voter: ServerFacts,
  { term, candidate }: VoteFact,
): boolean => {
  const { currentTerm, votedFor } = voter === step.server ? step.before : voter.state
  const leader = termFacts(monitor, term).leader?.id
  // Without an order between the servers' lines, the leader's own lines may not have been read yet.
  if (votedFor === candidate && voter.maxLeaderTerm >= term)
    return leader === candidate || (leader === undefined && monitor.order === 'per-server')
  const mayHaveRecorded = votedFor === undefined || knownLess(term, currentTerm)
  return leader === candidate && voter.followedTerm >= term && mayHaveRecorded
}

/** Records a vote that `step` shows, and checks that it is the voter's only one in that term. */
export const recordVote = (
  monitor: MonitorState,
  step: MonitoredStep,
  server: ServerFacts,
  vote: VoteFact,
): void => {
  const voter = server.id
  const facts = termFacts(monitor, vote.term)
  const first = valueFor(facts.votes, voter) ?? vote
  if (first.candidate !== vote.candidate && confirmsLeader(monitor, step, server, vote)) return
  facts.votes = withValue(facts.votes, voter, first)
  if (!hasVoted(facts, voter, vote.candidate))
    facts.extraVotes = [...facts.extraVotes, { voter, candidate: vote.candidate }]
  check(monitor.findings, 'SingleVote', first.candidate === vote.candidate, () => [
    `${voter} voted for both ${first.candidate} and ${vote.candidate} in term ${vote.term}.`,
    first.at,
    vote.at,
  ])
}

/** Records a leader, and checks that it is the only one in its term and was elected by a quorum. */
export const recordLeader = (monitor: MonitorState, leader: ServerFacts, fact: LeaderEvidence) => {
  const { term, at, logged, step } = fact
  const { id } = leader
  const facts = termFacts(monitor, term)
  const known = facts.leader
  const first = known ?? { id, at }
  check(monitor.findings, 'ElectionSafety', first.id === id, () => [
    `${first.id} and ${id} are both leaders in term ${term}.`,
    first.at,
    at,
  ])
  if (known !== undefined && (known.id !== id || known.confirmed || !logged)) return
  facts.leader = { id, at: first.at, confirmed: logged }
  monitor.latestLeaderTerm = Math.max(monitor.latestLeaderTerm, term)
  if (monitor.initializing) return
  checkLogClaim(monitor, term, id)
  const length = inheritedLength(logOf(monitor.logs, term))
  const log = length === undefined ? undefined : { index: length, length }
  // A later step may show voters that the leader adopted after the election.
  const wins = step?.before.role === 'Candidate' && step.before.currentTerm === term
  const configurations = possibleConfigurations(monitor, term, log, wins ? step : undefined)
  const mayWinAlone = mayBeAddingSecondVoter(
    monitor,
    leader,
    { term, length },
    configurations ?? [],
  )
  checkQuorum(monitor, {
    rule: 'ElectionQuorum',
    key: `election in ${term}`,
    term,
    at,
    configurations,
    exemption: mayWinAlone ? () => 'quorum' : undefined,
    mayHaveActed: (voter) =>
      valueFor(facts.votes, voter.id) !== undefined
        ? hasVoted(facts, voter.id, id)
        : boundOf(voter.may.votedFor, term, id) > 0,
    // Without an order between the servers' lines, a vote may have been cast after the election.
    hasActed: (voter) =>
      hasVoted(facts, voter.id, id) &&
      (monitor.order !== 'per-server' || valueFor(facts.receivedVotes, voter.id) !== undefined),
    leader: {
      id,
      logged,
      countsItself: true,
      mayHaveHeard: (voter) => boundOf(leader.may.votesReceived, term, voter) > 0,
    },
    describe: (servers, voters) =>
      `${id} is the leader in term ${term}, but only ${servers} can have voted for it, which is not a quorum of the voters ${voters}.`,
  })
}

const reachTerm = ({ server, at }: MonitoredStep, term: number | undefined): void => {
  if (term === undefined || term <= server.minTerm) return
  server.minTerm = term
  server.minTermAt = at
}

const checkTerm = ({ findings }: MonitorState, step: MonitoredStep): void => {
  const { server, sent, term, at } = step
  // A server that leads, votes or acknowledges entries in a term must never return to a lower one.
  for (const m of sent)
    if (m.type === 'AppendEntriesRequest' || grantsVote(m) || acknowledgedIndex(m) > 0)
      reachTerm(step, m.term)
  if (term === undefined) return
  check(findings, 'TermMonotonicity', term >= server.minTerm, () => [
    `${server.id} has currentTerm ${term}, but it had already reached term ${server.minTerm}.`,
    server.minTermAt,
    at,
  ])
  reachTerm(step, term)
}

/**
 * Returns the vote that a step proves, if any. `votedFor` alone is not proof, because some
 * implementations set it to the leader when they first hear from that leader.
 */
const voteIn = (step: MonitoredStep): VoteFact | undefined => {
  const { server, before, term, message, at } = step
  const grant = step.sent.find(grantsVote)
  if (grant?.term !== undefined && grant.dest !== undefined)
    return { term: grant.term, candidate: grant.dest, at }
  const candidate = step.state.votedFor ?? undefined
  if (term === undefined || candidate === undefined) return undefined
  const hasChanged =
    knownLess(before.currentTerm, term) ||
    (before.currentTerm === term && before.votedFor !== undefined && before.votedFor !== candidate)
  const isVote =
    candidate === server.id ||
    server.maxLeaderTerm < term ||
    (message?.type === 'RequestVoteRequest' && hasChanged)
  return isVote ? { term, candidate, at } : undefined
}

/** Returns the last entry of the candidate that received `vote`, if it is known. */
const logEndOfCandidate = (monitor: MonitorState, step: MonitoredStep, vote: VoteFact) => {
  const { type, source, term, lastLogIndex, lastLogTerm } = step.message ?? {}
  const isRequest = type === 'RequestVoteRequest' && source === vote.candidate && term === vote.term
  const requested = isRequest ? knownEntry(lastLogIndex, lastLogTerm, step.at) : undefined
  if (requested !== undefined || monitor.order === 'per-server') return requested
  const end =
    valueFor(termFacts(monitor, vote.term).claimedLogEnds, vote.candidate) ??
    candidateLogEnd(monitor, vote.term, vote.candidate)
  return end && { ...end, at: assuming(end.at, ['causal']) }
}

/** Returns the last entry of the voter's log, or else the last entry that it has acknowledged. */
const logEndOfVoter = ({ logs }: MonitorState, { server, at }: MonitoredStep) => {
  const prefix =
    knownEntry(server.logLength, server.logOwner, server.logOwnerAt ?? at) ?? server.acknowledged
  return prefix && knownEntry(prefix.index, termAt(logs, prefix.term, prefix.index), prefix.at)
}

/**
 * Checks that the candidate's log is at least as up to date as the voter's (§5.4.1).
 *
 * @param ifNew undefined if the voter may be repeating a vote after a leader extended its log
 */
const checkElectionRestriction = (
  monitor: MonitorState,
  step: MonitoredStep,
  vote: VoteFact,
  ifNew: Assumptions,
): void => {
  const { findings } = monitor
  const { server } = step
  const theirs = logEndOfCandidate(monitor, step, vote)
  const ours = logEndOfVoter(monitor, step)
  if (theirs === undefined)
    return count(findings, 'ElectionRestriction', step.line.message ? 'claimedLog' : 'message')
  if (ours === undefined) return count(findings, 'ElectionRestriction', logGapOf(server))
  // Acknowledged entries give only a lower bound on the voter's log.
  const isExact = server.logLength !== undefined && server.logOwner !== undefined
  const holds = isBehind(theirs, ours)
    ? ifNew === undefined && 'lateVote'
    : isExact || logGapOf(server)
  check(findings, 'ElectionRestriction', holds, () => [
    `${server.id} has entry ${ours.index} from term ${ours.term}, but it voted for ${vote.candidate}, which has only ${showLogEnd(theirs)}.`,
    ours.at,
    theirs.at,
    assuming(step.at, ifNew ?? []),
  ])
}

/** Returns the missing field if `m` may grant a vote, but is logged too sparsely to check. */
const hiddenVoteIn = ({
  type,
  voteGranted,
  dest,
  term,
}: LoggedMessage): CoverageGap | undefined => {
  if ((type ?? 'RequestVoteResponse') !== 'RequestVoteResponse' || voteGranted === false)
    return undefined
  if (type === undefined || dest === undefined || term === undefined) return 'envelope'
  return voteGranted === undefined ? 'voteGranted' : undefined
}

/** Returns the missing field if `m` may request a vote, but is logged too sparsely to check. */
const hiddenClaimIn = (m: LoggedMessage): CoverageGap | undefined => {
  if (m.type === undefined) return 'envelope'
  if (m.type !== 'RequestVoteRequest') return undefined
  if (m.term === undefined) return 'envelope'
  return m.lastLogIndex === undefined || m.lastLogTerm === undefined ? 'claimedLog' : undefined
}

/** Marks `rules` as not fully checked if the step's sent messages are unlogged or lack a field. */
const countHiddenSends = (
  { findings }: MonitorState,
  { showsSent, sent }: MonitoredStep,
  rules: readonly SafetyRule[],
  gapIn: (m: LoggedMessage) => CoverageGap | undefined,
): void => {
  const gap = showsSent ? sent.map(gapIn).find((each) => each !== undefined) : 'sent'
  if (gap !== undefined) recordGap(findings, rules, gap)
}

/**
 * Returns the assumptions under which no leader of `term` or a later one has reached the step's server, or
 * undefined if one may have. A step that was lost in a crash may have handled any request, but only one that
 * another server has sent.
 */
const noLeaderContact = (
  monitor: MonitorState,
  { server }: MonitoredStep,
  term: number,
): Assumptions => {
  if (server.maxLeaderTerm < term) return []
  if (monitor.header.logMayLoseTail !== true || monitor.latestLeaderTerm >= term) return undefined
  const assumed: FactAssumption[] = []
  for (const other of monitor.servers.values()) {
    if (other === server) continue
    const read = allStepsRead(monitor, other, term, false)
    const mayHaveSent = other.minTerm > term || boundOf(other.may.requestsSent, term, server.id) > 0
    if (read === undefined || mayHaveSent) return undefined
    assumed.push(...read)
  }
  return assumed
}

const checkVote = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, message } = step
  // A faulty server can grant a vote without recording it, so votedFor cannot rule a vote out.
  if (mayHandle(step, 'RequestVoteRequest'))
    countHiddenSends(monitor, step, ['SingleVote', 'ElectionRestriction'], hiddenVoteIn)
  const vote = voteIn(step)
  if (vote === undefined) return
  recordVote(monitor, step, server, vote)
  const isFirst = server.vote?.term !== vote.term
  if (isFirst) server.vote = vote
  if (vote.candidate === server.id) return
  const wasAsked =
    step.sent.some(grantsVote) ||
    (message?.type === 'RequestVoteRequest' &&
      (isFirst || (message.source === vote.candidate && message.term === vote.term)))
  const ifNew = noLeaderContact(monitor, step, vote.term)
  if (wasAsked && (ifNew !== undefined || isFirst))
    checkElectionRestriction(monitor, step, vote, ifNew)
  else if (isFirst) count(monitor.findings, 'ElectionRestriction', 'message')
}

const checkVoteRetention = ({ findings }: MonitorState, step: MonitoredStep): void => {
  const { server, state, term, at } = step
  const { vote } = server
  if (vote === undefined || vote.term !== term || state.votedFor === undefined) return
  check(findings, 'VoteRetention', state.votedFor !== null, () => [
    `${server.id} voted for ${vote.candidate} in term ${vote.term}, but its votedFor is null later in that term.`,
    vote.at,
    at,
  ])
}

/** Returns true if a step may send AppendEntries without showing the term that its server leads. */
const mayLeadUnseen = (step: MonitoredStep): boolean =>
  step.leaderTerm === undefined &&
  (step.showsSent
    ? step.sent.some(({ type, term }) => type === 'AppendEntriesRequest' && term === undefined)
    : step.inputUnknown || step.actions.includes('AppendEntries'))

/** Returns true if the server is a candidate in `term`, and has heard from no leader of `term`. */
export const isCandidateIn = (step: MonitoredStep, term: number): boolean =>
  step.state.role === 'Candidate' && step.term === term && step.server.maxLeaderTerm < term

/** Records the log with which a server campaigns, if the step shows a campaign. */
const recordCandidateLog = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, term, leaderTerm, at } = step
  if (term === undefined) return
  // A sole voter starts and wins its election in one step.
  const winsAtOnce =
    knownLess(step.before.currentTerm, leaderTerm) && !step.restarts && !mayReceiveEntries(step)
  // A line with only BecomeCandidate names no input, but its new term cannot have a leader yet.
  const begins = step.line.action === 'BecomeCandidate' && step.state.role === 'Candidate'
  if (!winsAtOnce && !begins && !isCandidateIn(step, term)) return
  const index = winsAtOnce ? step.lengthBefore : server.logLength
  const owner = winsAtOnce ? step.ownerBefore : server.logOwner
  if (index === undefined || owner === undefined) return
  const end = { index, term: termAt(monitor.logs, owner, index), at }
  const facts = termFacts(monitor, term)
  facts.candidateLogEnds = withValue(facts.candidateLogEnds, server.id, end)
}

/** Checks the term and the vote of a step, and records candidates and senders of AppendEntries. */
export const checkElections = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, at } = step
  checkTerm(monitor, step)
  checkVote(monitor, step)
  checkVoteRetention(monitor, step)
  if ((step.state.role ?? 'Candidate') === 'Candidate')
    countHiddenSends(monitor, step, ['CandidateLogClaim'], hiddenClaimIn)
  recordCandidateLog(monitor, step)
  for (const m of step.sent)
    if (m.type === 'AppendEntriesRequest' && m.term !== undefined && m.term !== step.leaderTerm)
      recordLeader(monitor, server, { term: m.term, at, logged: true })
  if (mayLeadUnseen(step))
    count(monitor.findings, 'ElectionSafety', step.showsSent ? 'envelope' : 'sent')
}
