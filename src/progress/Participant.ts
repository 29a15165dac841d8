/** Follows how one server reacts to leaders and elections, by that server's own lines. */
import type { ServerId, Term } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import type { LoggedMessage } from '../safety/MonitoredStep.ts'
import { isQuorum, type VoterSets } from '../safety/Voters.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import { repeated } from './Exchanges.ts'
import type { LeaderTerm, RunTraits } from './LeaderTerm.ts'
import {
  type ElectionStall,
  type Repetition,
  STALL_EXCHANGES,
  type UnusedQuorum,
} from './ProgressResult.ts'
import { ignoredTermOn, isLeaderRequest, receivedType } from './Received.ts'

/** The phase of a server's own election, and its term if the trace shows it. */
interface Candidacy {
  readonly isPreVote: boolean
  readonly term: Term | undefined
}

export interface Participant {
  /** The latest requests in a row, all from one term, to which the server has not reacted. */
  ignored: (Repetition & { readonly term: Term }) | undefined
  /** The highest term whose leader the server has been or has heard from. */
  leaderTerm: Term
  /** The elections that the server has started or been asked to vote in since that contact. */
  elections: number
  /** The latest election that it has started since then, and the value of `elections` after it. */
  started: { readonly at: TraceLocation; readonly elections: number } | undefined
  /** The first vote request that it has received since that contact. */
  firstAsked: TraceLocation | undefined
  /** True if the server has logged a heartbeat, so that the absence of heartbeats is evidence. */
  logsHeartbeats: boolean
  /** The term of the latest denial that the server received without adopting it. */
  ignoredTerm: Term | undefined
  candidacy: Candidacy | undefined
  /** The servers that have responded to its current election, if it has one. */
  responders: Set<ServerId> | undefined
  /** Its latest elections in a row that failed although a quorum responded. */
  failed: Repetition | undefined
  /** The other servers that have granted their votes in the current phase of its election. */
  grants: readonly ServerId[]
  /** That phase, and the line on which the grants became a quorum, if they have. */
  won: (Candidacy & { readonly at: TraceLocation }) | undefined
  /** The elections since the last contact with a leader that it won and then started over. */
  unusedQuorum: UnusedQuorum | undefined
}

export const newParticipant = (): Participant => ({
  ignored: undefined,
  leaderTerm: -1,
  elections: 0,
  started: undefined,
  firstAsked: undefined,
  logsHeartbeats: false,
  ignoredTerm: undefined,
  candidacy: undefined,
  responders: undefined,
  failed: undefined,
  grants: [],
  won: undefined,
  unusedQuorum: undefined,
})

const mayRespondToLeader = ({ type }: LoggedMessage): boolean =>
  type === undefined || type === 'AppendEntriesResponse' || type === 'InstallSnapshotResponse'

const acceptsEntries = ({ success }: LoggedMessage): boolean => success === true

/** Returns true if a line that receives a request of `term` shows no reaction to it. */
const ignores = ({ state = {}, sent }: TraceLine, term: Term): boolean => {
  const { role = 'Follower', currentTerm = term } = state
  return sent !== undefined || role !== 'Follower' || currentTerm < term
}

const recordLeaderRequest = (self: Participant, line: TraceLine, term: Term, at: TraceLocation) => {
  const { offset = 0 } = line.message ?? {}
  const before = self.ignored?.term === term ? self.ignored : undefined
  if (!ignores(line, term)) self.ignored = undefined
  // A follower may respond only to the last chunk of a snapshot.
  else if (offset === 0) self.ignored = { term, ...repeated(before, at) }
}

const recordContact = (self: Participant, term: Term): void => {
  self.leaderTerm = term
  self.elections = 0
  self.started = undefined
  self.firstAsked = undefined
  self.candidacy = undefined
  self.responders = undefined
  self.failed = undefined
  self.won = undefined
  self.unusedQuorum = undefined
}

/** The term and the voters of the server after a line. */
interface Standing {
  readonly term: Term
  readonly voters: VoterSets
}

/** Returns the candidacy that a line shows by its action, its role or its requests. */
const candidacyOn = (line: TraceLine): Candidacy | undefined => {
  const { role, currentTerm } = line.state ?? {}
  const names = namesOf(line)
  const sent = line.sent ?? []
  const asksForPreVote = sent.some(({ type }) => type === 'PreVoteRequest')
  if (role === 'PreCandidate' || asksForPreVote || names.includes('BecomePreCandidate'))
    return { isPreVote: true, term: currentTerm }
  const request = sent.find(({ type }) => type === 'RequestVoteRequest')
  return role === 'Candidate' || request !== undefined || names.includes('Timeout')
    ? { isPreVote: false, term: currentTerm ?? request?.term }
    : undefined
}

/** Returns true if a line starts an election. The vote that follows a pre-vote is the same election. */
const startsElection = (self: Participant, line: TraceLine, now: Candidacy): boolean => {
  const names = namesOf(line)
  if (names.length > 0) return names.includes('Timeout') || names.includes('BecomePreCandidate')
  const { candidacy: before, responders } = self
  if (before === undefined) return true
  if (before.isPreVote !== now.isPreVote) return now.isPreVote
  if (!now.isPreVote) return (now.term ?? 0) > (before.term ?? Infinity)
  // A pre-vote keeps the term, so a new one shows only by asking a server that has responded.
  const sent = line.sent ?? []
  return sent.some(({ type, dest = '' }) => type === 'PreVoteRequest' && responders?.has(dest))
}

/** Records a response to a vote or pre-vote request. A grant counts only in its own term and phase. */
const recordVote = (self: Participant, line: TraceLine, voters: VoterSets, at: TraceLocation) => {
  const { candidacy } = self
  const { source, term, voteGranted } = line.message ?? {}
  if (source === undefined) return
  self.responders?.add(source)
  if (candidacy?.term === undefined || voteGranted !== true) return
  const isPreVote = receivedType(line) === 'PreVoteResponse'
  if (isPreVote !== candidacy.isPreVote || term !== candidacy.term + (isPreVote ? 1 : 0)) return
  if (!self.grants.includes(source)) self.grants = [...self.grants, source]
  if (isQuorum(voters, (id) => id === line.server || self.grants.includes(id)))
    self.won ??= { ...candidacy, at }
}

/** Ends a pre-vote or a vote, because the server has begun `next`. */
const endPhase = (self: Participant, server: ServerId, next: Candidacy): void => {
  const { won, unusedQuorum } = self
  self.grants = []
  self.won = undefined
  if (won === undefined) return
  const { isPreVote, term, at } = won
  const hasCampaigned = isPreVote && (!next.isPreVote || next.term !== term)
  if (hasCampaigned) return
  const before = unusedQuorum?.isPreVote === isPreVote ? unusedQuorum : undefined
  self.unusedQuorum = { server, isPreVote, ...repeated(before, at) }
}

const recordElection = (
  self: Participant,
  line: TraceLine,
  voters: VoterSets,
  at: TraceLocation,
) => {
  const type = receivedType(line)
  if (type === 'RequestVoteRequest' || type === 'PreVoteRequest') {
    self.elections += 1
    self.firstAsked ??= at
  }
  self.ignoredTerm = ignoredTermOn(line) ?? self.ignoredTerm
  if (type === 'RequestVoteResponse' || type === 'PreVoteResponse')
    recordVote(self, line, voters, at)
  if (line.state?.role === 'Follower' || namesOf(line).includes('Restart'))
    self.candidacy = undefined
  const candidacy = candidacyOn(line)
  if (candidacy === undefined) return
  const starts = startsElection(self, line, candidacy)
  const startsPhase = starts || candidacy.isPreVote !== self.candidacy?.isPreVote
  if (startsPhase) endPhase(self, line.server, candidacy)
  if (startsPhase || candidacy.term !== undefined) self.candidacy = candidacy
  if (!starts) return
  const { responders } = self
  const reachedQuorum = responders !== undefined && isQuorum(voters, (id) => responders.has(id))
  self.failed = reachedQuorum ? repeated(self.failed, at) : undefined
  self.elections += 1
  self.started = { at, elections: self.elections }
  self.responders = new Set([line.server])
}

export const recordOwnLine = (
  self: Participant,
  line: TraceLine,
  { term, voters }: Standing,
  at: TraceLocation,
): void => {
  const { message, state, sent } = line
  const requestTerm = message?.term ?? term
  if (isLeaderRequest(receivedType(line)) && requestTerm >= term) {
    self.logsHeartbeats ||= message?.entries?.length === 0
    recordLeaderRequest(self, line, requestTerm, at)
    recordContact(self, requestTerm)
  }
  if (sent?.some(acceptsEntries)) recordContact(self, Math.max(term, self.leaderTerm))
  if (sent?.some(mayRespondToLeader) || namesOf(line).includes('Restart')) self.ignored = undefined
  recordElection(self, line, voters, at)
  if (state?.role === 'Leader') recordContact(self, term)
}

/**
 * Returns the line since which a server has evidently had no leader. A trace may omit heartbeats,
 * so silence counts only for a server that logs them. Any other must have started a recent election.
 */
const leaderlessSince = (run: RunTraits, self: Participant): TraceLocation | undefined => {
  const { started, elections, logsHeartbeats, firstAsked } = self
  if (started !== undefined && elections - started.elections < STALL_EXCHANGES) return started.at
  return logsHeartbeats && !run.mayLoseLines ? firstAsked : undefined
}

/** Returns true if a server has lost contact with a leader whose term it has not left. */
const hasLost = (run: RunTraits, leader: LeaderTerm, id: ServerId, self: Participant): boolean => {
  const since = leaderlessSince(run, self)
  // A server that has never heard from this leader may be about to.
  if (since === undefined || self.leaderTerm < leader.term) return false
  const response = leader.followers.get(id)?.response?.at
  return !(run.isOrdered && response?.file === since.file && response.line > since.line)
}

/** A correct server may occasionally time out or crash just after the deciding vote. */
const MAX_USUAL_UNUSED_QUORUMS = 2

/**
 * Returns the longest series of failed elections by one candidate, if a quorum has had no leader for
 * as many elections as a warning needs. An election that reaches no quorum ends a series, because
 * faults explain it. `leader` is a server that still claims to lead.
 */
export const findElectionStall = (
  run: RunTraits,
  servers: ReadonlyMap<ServerId, Standing & { readonly participant: Participant }>,
  leader: LeaderTerm | undefined,
): ElectionStall | undefined => {
  const leaderless = new Map(
    [...servers].filter(
      ([id, { term, participant }]) =>
        participant.elections >= STALL_EXCHANGES &&
        (leader === undefined || term > leader.term || hasLost(run, leader, id, participant)),
    ),
  )
  const [unusedQuorum] = [...leaderless.values()]
    .flatMap(({ participant }) => participant.unusedQuorum ?? [])
    .filter(({ exchanges }) => exchanges > MAX_USUAL_UNUSED_QUORUMS)
    .toSorted((a, b) => b.exchanges - a.exchanges)
  const stalls = [...leaderless]
    .flatMap(([candidate, { term, voters, participant }]): readonly ElectionStall[] => {
      const { failed, ignoredTerm = 0 } = participant
      if (failed === undefined || failed.exchanges < STALL_EXCHANGES) return []
      if (!isQuorum(voters, (id) => leaderless.has(id))) return []
      return [
        {
          kind: 'elections-fail',
          candidate,
          ...failed,
          ...(ignoredTerm > term && { ignoredTerm }),
          ...(unusedQuorum && { unusedQuorum }),
        },
      ]
    })
    .toSorted((a, b) => b.exchanges - a.exchanges)
  // A candidate that ignores a quorum or a higher term is at fault, even if another one has lost more often.
  return (
    stalls.find(({ candidate }) => candidate === unusedQuorum?.server) ??
    stalls.find(({ ignoredTerm }) => ignoredTerm !== undefined) ??
    stalls[0]
  )
}
