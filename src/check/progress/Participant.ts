/** Follows how one server reacts to leaders and elections, by that server's own lines. */
import type { ServerId, Term } from '../../raft/Server.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import type { LoggedMessage } from '../../safety/MonitoredStep.ts'
import { isQuorum, type VoterSets } from '../../safety/Voters.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { repeated } from './Exchanges.ts'
import { type ElectionStall, type Repetition, STALL_EXCHANGES } from './ProgressResult.ts'
import { isLeaderRequest, receivedType } from './Received.ts'

export interface Participant {
  /** The latest requests in a row, all from one term, to which the server has not reacted. */
  ignored: (Repetition & { readonly term: Term }) | undefined
  /** The highest term whose leader the server has been or has heard from. */
  leaderTerm: Term
  /** The elections that the server has started or been asked to vote in since that contact. */
  elections: number
  /** The servers that have responded to its current election, if it has one. */
  responders: Set<ServerId> | undefined
  /** Its latest elections in a row that failed although a quorum responded. */
  failed: Repetition | undefined
}

export const newParticipant = (): Participant => ({
  ignored: undefined,
  leaderTerm: -1,
  elections: 0,
  responders: undefined,
  failed: undefined,
})

const mayRespondToLeader = ({ type }: LoggedMessage): boolean =>
  type === undefined || type === 'AppendEntriesResponse' || type === 'InstallSnapshotResponse'

/** Returns true if a line that receives a request of `term` shows no reaction to it. */
const ignores = ({ state = {}, sent }: TraceLine, term: Term): boolean => {
  const { role = 'Follower', currentTerm = term } = state
  return sent !== undefined || role !== 'Follower' || currentTerm < term
}

const recordLeaderRequest = (self: Participant, line: TraceLine, term: Term, at: TraceLocation) => {
  const { offset = 0 }: LoggedMessage = line.message ?? {}
  const before = self.ignored?.term === term ? self.ignored : undefined
  if (!ignores(line, term)) self.ignored = undefined
  // A follower may respond only to the last chunk of a snapshot.
  else if (offset === 0) self.ignored = { ...repeated(before, at), term }
}

const recordContact = (self: Participant, term: Term): void => {
  self.leaderTerm = term
  self.elections = 0
  self.responders = undefined
  self.failed = undefined
}

/** The term and the voters of the server after a line. */
interface Standing {
  readonly term: Term
  readonly voters: VoterSets
}

const recordElection = (
  self: Participant,
  line: TraceLine,
  voters: VoterSets,
  at: TraceLocation,
) => {
  const type = receivedType(line)
  const source = line.message?.source
  if (type === 'RequestVoteRequest' || type === 'PreVoteRequest') self.elections += 1
  if (source !== undefined && (type === 'RequestVoteResponse' || type === 'PreVoteResponse'))
    self.responders?.add(source)
  if (!namesOf(line).some((name) => name === 'Timeout' || name === 'BecomePreCandidate')) return
  const { responders } = self
  const reachedQuorum = responders !== undefined && isQuorum(voters, (id) => responders.has(id))
  self.failed = reachedQuorum ? repeated(self.failed, at) : undefined
  self.elections += 1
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
    recordLeaderRequest(self, line, requestTerm, at)
    recordContact(self, requestTerm)
  }
  if (sent?.some(mayRespondToLeader) || namesOf(line).includes('Restart')) self.ignored = undefined
  recordElection(self, line, voters, at)
  if (state?.role === 'Leader') recordContact(self, term)
}

/**
 * Returns the longest series of failed elections by one candidate, if a quorum has had no leader for
 * as many elections as a warning needs. An election that reaches no quorum ends a series, because
 * faults explain it. `leaderTerm` is the term of a server that still claims to lead, which
 * the others may be about to hear from.
 */
export const findElectionStall = (
  servers: ReadonlyMap<ServerId, Standing & { readonly participant: Participant }>,
  leaderTerm = -1,
): ElectionStall | undefined => {
  const leaderless = new Map(
    [...servers].filter(
      ([, { term, participant }]) =>
        participant.elections >= STALL_EXCHANGES &&
        (term > leaderTerm || participant.leaderTerm >= leaderTerm),
    ),
  )
  return [...leaderless]
    .flatMap(([candidate, { voters, participant }]): readonly ElectionStall[] =>
      participant.failed !== undefined && isQuorum(voters, (id) => leaderless.has(id))
        ? [{ kind: 'elections-fail', candidate, ...participant.failed }]
        : [],
    )
    .toSorted((a, b) => b.exchanges - a.exchanges)[0]
}
