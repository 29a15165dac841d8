/**
 * Determines for the `progress` command which server is leader and, if there is no
 * leader, which servers could win the next election. It uses each server's possible states and the
 * estimated reachability between servers, and reports `unknown` when the trace is ambiguous.
 */
import deepEqual from 'deep-eql'
import { type Configuration, isVoter } from '../raft/Configuration.ts'
import { isQuorum } from '../raft/Quorum.ts'
import type { ServerId, Term } from '../raft/Scalars.ts'
import type { NumberedLine } from '../trace/OpenTrace.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'
import { type ElectionView, isUpToDate } from './ElectionView.ts'
import { createReachability, type Reachability } from './Reachability.ts'
import { isLeaderRequest, receivedType } from './Received.ts'
import { createSeenVotes, type SeenVotes } from './SeenVotes.ts'

export type Prediction = 'yes' | 'no' | 'unknown'

/** The reason why a server would not grant its vote to a candidate. */
export type VoteDenialReason = 'NotReached' | 'LogGoesFurther' | 'HearsFromLeader' | 'TermIsHigher'

/** A prediction of whether `server` would vote for a given candidate in the next term. */
export interface PredictedVote {
  readonly server: ServerId
  readonly answer: Prediction
  readonly why?: VoteDenialReason
}

export interface LeaderContact {
  readonly from: ServerId
  readonly term: Term
  readonly line: number
}

/**
 * One server's election status. An `ElectionView` field is omitted if it differs between the
 * server's possible states.
 */
export interface ElectionStatus extends Partial<ElectionView> {
  readonly server: ServerId
  /** True if the server appears to be down: it has stayed silent while others sent it messages. */
  readonly isDown: boolean
  /** True if the server has no lines although lines may be missing, so that its state is unknown. */
  readonly isUnknown?: true
  /** The number of the server's latest trace line, if it has any. */
  readonly lastLine?: number
  /**
   * The last AppendEntries or InstallSnapshot request that the server received from the leader of
   * what was then its current term.
   */
  readonly heard?: LeaderContact
  /** True if the server and the leader can reach each other. Absent if there is no leader. */
  readonly hearsLeader?: boolean
  /** True if the leader's configuration does not include the server. */
  readonly isOutsider?: true
  /** For a leader that has lost its quorum, the other voters that still follow it. */
  readonly followedOnlyBy?: readonly ServerId[]
  /** The servers that received a vote request for this server's term and did not adopt the term. */
  readonly refusedBy: readonly ServerId[]
  /** The responses to this server's elections since it last had a leader. */
  readonly seenVotes: readonly SeenVotes[]
  readonly votes: readonly PredictedVote[]
  readonly couldWin: Prediction
}

/** The cluster's leadership after a trace line. */
export interface Leadership {
  /** The highest number of a trace line that was read. */
  readonly line: number
  /** True if the search stopped at that line, so that no later line was read. */
  readonly hasStopped: boolean
  /** The leader that a quorum still follows. If there are several, the one in the highest term. */
  readonly leader?: { readonly server: ServerId; readonly term: Term | undefined }
  /** Whether the cluster has a leader. */
  readonly isLed: Prediction
  /** True if servers that hear from a leader refuse to elect another (PreVote or CheckQuorum). */
  readonly isLoyal: boolean
  /** True if the servers that are up do not form a quorum of any server's configuration. */
  readonly isMajorityDown: boolean
  /** The followers of a leader without a quorum whose votes a candidate lacks for a quorum. */
  readonly blockers: readonly ServerId[]
  readonly servers: readonly ElectionStatus[]
  /** Servers that never log their sends, so that their outgoing links cannot be assessed. */
  readonly silentAboutSends: readonly ServerId[]
}

/** Returns `yes` if all cases are true, `no` if all are false, and `unknown` otherwise. */
const combine = (cases: readonly boolean[]): Prediction =>
  cases.every(Boolean) ? 'yes' : cases.some(Boolean) ? 'unknown' : 'no'

/** Returns the fields that have the same value in all of a server's possible states. */
const commonFields = (electionViews: readonly ElectionView[]): Partial<ElectionView> => {
  const [first, ...others] = electionViews
  return Object.fromEntries(
    Object.entries(first ?? {}).filter(([name, value]) =>
      others.every((other) => deepEqual(other[name as keyof ElectionView], value)),
    ),
  )
}

/**
 * Removes duplicates, which come from states that differ only in variables unrelated to elections.
 */
const distinct = (electionViews: readonly ElectionView[]): readonly ElectionView[] => [
  ...new Map(electionViews.map((one) => [JSON.stringify(one), one])).values(),
]

/** The known state of the cluster after the last trace line. */
interface ClusterKnowledge {
  readonly servers: readonly ServerId[]
  readonly electionViews: ReadonlyMap<ServerId, readonly ElectionView[]>
  readonly reachability: Reachability
  readonly seenVotes: (candidate: ServerId, voter: ServerId) => SeenVotes | undefined
  /** The servers without a line, if lines may be missing. They can be in any state. */
  readonly unknown: readonly ServerId[]
  /** True if servers that hear from a leader refuse to elect another (PreVote or CheckQuorum). */
  readonly isLoyal: boolean
}

/** Returns true if both servers are up and can reach each other in both directions. */
const canCommunicate = ({ reachability }: ClusterKnowledge, a: ServerId, b: ServerId): boolean =>
  !reachability.isDown(a) &&
  !reachability.isDown(b) &&
  !reachability.isPartitioned(a, b) &&
  !reachability.isPartitioned(b, a)

const viewsIn = ({ electionViews }: ClusterKnowledge, id: ServerId) => electionViews.get(id) ?? []

const seenVotesOf = (cluster: ClusterKnowledge, candidate: ServerId, voter: ServerId) => {
  const seen = cluster.seenVotes(candidate, voter)
  if (seen?.isPreVote !== true || cluster.unknown.includes(voter)) return seen
  // Some voters deny a pre-vote with the term that it proposes, although they are not in that term.
  const isEcho = viewsIn(cluster, voter).every(({ currentTerm }) => currentTerm < (seen.term ?? 0))
  return isEcho ? { ...seen, isTermIgnored: false } : seen
}

/** A few denials are normal after a split vote. With more, the trace contradicts a predicted grant. */
const MAX_USUAL_DENIALS = 3

/** Predicts whether `server` would vote for `candidate` in a new term (§5.4.1). */
const predictVote = (
  cluster: ClusterKnowledge,
  candidate: ServerId,
  server: ServerId,
): PredictedVote => {
  const [own, others] = [viewsIn(cluster, candidate), viewsIn(cluster, server)]
  const { isLoyal, unknown } = cluster
  const seen = seenVotesOf(cluster, candidate, server)
  const isBehind = own.every(({ currentTerm }) => currentTerm < (seen?.term ?? 0))
  if (seen?.isTermIgnored === true && seen.isPreVote && isBehind)
    return { server, answer: 'no', why: 'TermIsHigher' }
  if (unknown.includes(candidate) || unknown.includes(server)) return { server, answer: 'unknown' }
  if (!canCommunicate(cluster, candidate, server))
    return { server, answer: 'no', why: 'NotReached' }
  const accepts = own.flatMap(({ end }) => others.map((other) => isUpToDate(end, other.end)))
  const hears = others.map(({ role, heardFromLeader }) => role === 'Leader' || heardFromLeader)
  if (combine(accepts) === 'no') return { server, answer: 'no', why: 'LogGoesFurther' }
  if (isLoyal && combine(hears) === 'yes') return { server, answer: 'no', why: 'HearsFromLeader' }
  const isCertain = combine(accepts) === 'yes' && (!isLoyal || combine(hears) === 'no')
  const keepsDenying = seen?.isGranted === false && seen.responses > MAX_USUAL_DENIALS
  return { server, answer: isCertain && !keepsDenying ? 'yes' : 'unknown' }
}

/**
 * Returns whether `server` has a quorum of votes. Its own vote counts if it is a voter. The result is
 * `unknown` if it depends on an unknown vote or on which of the configurations is in effect.
 */
const hasQuorum = (
  configurations: readonly Configuration[],
  server: ServerId,
  votes: readonly PredictedVote[],
): Prediction => {
  const serversVoting = (...answers: readonly Prediction[]) =>
    votes.filter(({ answer }) => answers.includes(answer)).map((vote) => vote.server)
  const isEnough = (voters: readonly ServerId[]) =>
    combine(configurations.map((one) => isQuorum(one, [server, ...voters])))
  if (isEnough(serversVoting('yes')) === 'yes') return 'yes'
  return isEnough(serversVoting('yes', 'unknown')) === 'no' ? 'no' : 'unknown'
}

const configurationsOf = (cluster: ClusterKnowledge, id: ServerId): readonly Configuration[] =>
  viewsIn(cluster, id).map(({ configuration }) => configuration)

/** Predicts an election by `server`. A server that hears from a leader does not campaign at all. */
const predictElection = (
  cluster: ClusterKnowledge,
  server: ServerId,
): Pick<ElectionStatus, 'votes' | 'couldWin'> => {
  const hears = combine(viewsIn(cluster, server).map((one) => one.heardFromLeader))
  const votes = cluster.servers
    .filter((id) => id !== server && configurationsOf(cluster, server).some((c) => isVoter(c, id)))
    .map((id) => predictVote(cluster, server, id))
  const mayCampaign = combine(viewsIn(cluster, server).map(({ isNonVoter }) => !isNonVoter))
  const couldWin = hasQuorum(configurationsOf(cluster, server), server, votes)
  if (hears === 'yes' || mayCampaign === 'no' || couldWin === 'no') return { votes, couldWin: 'no' }
  return { votes, couldWin: mayCampaign === 'yes' ? couldWin : 'unknown' }
}

/** Returns whether each other server can reach `server` and has not moved to a higher term. */
const followersOf = (cluster: ClusterKnowledge, server: ServerId): readonly PredictedVote[] => {
  const own = viewsIn(cluster, server)
  return cluster.servers
    .filter((id) => id !== server)
    .map((id): PredictedVote => {
      if ([server, id].some((one) => cluster.unknown.includes(one)))
        return { server: id, answer: 'unknown' }
      const follows = combine(
        viewsIn(cluster, id).flatMap((follower) =>
          own.map(({ currentTerm }) => follower.currentTerm <= currentTerm),
        ),
      )
      return { server: id, answer: canCommunicate(cluster, server, id) ? follows : 'no' }
    })
}

const hasLeaderRole = (cluster: ClusterKnowledge, server: ServerId): Prediction =>
  cluster.unknown.includes(server)
    ? 'unknown'
    : combine(viewsIn(cluster, server).map(({ role }) => role === 'Leader'))

/**
 * Returns whether `server` has the Leader role and a quorum follows it. A leader that is removing
 * itself need not be a voter (dissertation §4.2.2).
 */
const isEffectiveLeader = (cluster: ClusterKnowledge, server: ServerId): Prediction => {
  const isLeader = hasLeaderRole(cluster, server)
  const followers = followersOf(cluster, server)
  const isFollowed = hasQuorum(configurationsOf(cluster, server), server, followers)
  return isLeader === 'no' || isFollowed === 'no'
    ? 'no'
    : isLeader === 'yes' && isFollowed === 'yes'
      ? 'yes'
      : 'unknown'
}

const leaderOf = (cluster: ClusterKnowledge): Pick<Leadership, 'leader' | 'isLed'> => {
  const answers = cluster.servers.map((server) => ({
    server,
    answer: isEffectiveLeader(cluster, server),
  }))
  const [leader] = answers
    .filter(({ answer }) => answer === 'yes')
    .map(({ server }) => ({ server, term: commonFields(viewsIn(cluster, server)).currentTerm }))
    .toSorted((a, b) => (b.term ?? 0) - (a.term ?? 0))
  if (leader !== undefined) return { leader, isLed: 'yes' }
  return { isLed: answers.some(({ answer }) => answer === 'unknown') ? 'unknown' : 'no' }
}

/** Returns the voters that still follow `server` if it is a leader without a quorum. */
const remainingFollowers = (cluster: ClusterKnowledge, server: ServerId) =>
  hasLeaderRole(cluster, server) === 'yes' && isEffectiveLeader(cluster, server) === 'no'
    ? followersOf(cluster, server)
        .filter(({ answer }) => answer !== 'no')
        .map((follower) => follower.server)
        .filter((id) => configurationsOf(cluster, server).some((c) => isVoter(c, id)))
    : undefined

/**
 * Returns the servers that keep a candidate from winning only because they still hear from a
 * running leader, for the candidate that needs the fewest of them (dissertation §9.6).
 */
const blockersOf = (cluster: ClusterKnowledge, statuses: readonly ElectionStatus[]) => {
  const isKeptInContact = ({ server, heard }: ElectionStatus): boolean =>
    heard !== undefined &&
    hasLeaderRole(cluster, heard.from) === 'yes' &&
    !cluster.reachability.isDown(heard.from) &&
    !cluster.reachability.isPartitioned(heard.from, server)
  const inContact = statuses.filter(isKeptInContact).map(({ server }) => server)
  const blocks = ({ server, why }: PredictedVote) =>
    why === 'HearsFromLeader' && inContact.includes(server)
  const [fewest = []] = statuses
    .filter(({ server, role, votes }) => {
      const freed = votes.map((vote) => (blocks(vote) ? { ...vote, answer: 'yes' as const } : vote))
      const wouldWin = hasQuorum(configurationsOf(cluster, server), server, freed) === 'yes'
      return wouldWin && role !== 'Leader' && !inContact.includes(server)
    })
    .map(({ votes }) => votes.filter(blocks).map(({ server }) => server))
    .toSorted((a, b) => a.length - b.length)
  return fewest
}

/** The latest messages of two kinds that each server has received. */
interface Contacts {
  readonly heard: Map<ServerId, LeaderContact>
  /** A vote request whose term the server did not adopt. */
  readonly refused: Map<ServerId, { readonly from: ServerId; readonly term: Term }>
}

const statusOf = (
  cluster: ClusterKnowledge,
  { heard, refused }: Contacts,
  leader: ServerId | undefined,
  server: ServerId,
): ElectionStatus => {
  const { reachability } = cluster
  const [lastLine, from] = [reachability.lastLine(server), heard.get(server)]
  const isUnknown = cluster.unknown.includes(server)
  const view = isUnknown ? {} : commonFields(viewsIn(cluster, server))
  const followedOnlyBy = remainingFollowers(cluster, server)
  const isOutsider =
    leader !== undefined &&
    leader !== server &&
    configurationsOf(cluster, leader).every(
      (c) => !isVoter(c, server) && !c.learners.includes(server),
    )
  return {
    server,
    isDown: !isUnknown && reachability.isDown(server),
    ...(isUnknown && { isUnknown }),
    ...view,
    ...(lastLine !== undefined && { lastLine }),
    ...(from !== undefined && { heard: from }),
    ...(leader !== undefined && { hearsLeader: canCommunicate(cluster, leader, server) }),
    ...(isOutsider && { isOutsider }),
    ...(followedOnlyBy !== undefined && { followedOnlyBy }),
    refusedBy: cluster.servers.filter(
      (id) => refused.get(id)?.from === server && refused.get(id)?.term === view.currentTerm,
    ),
    seenVotes: cluster.servers.flatMap((voter) => seenVotesOf(cluster, server, voter) ?? []),
    ...predictElection(cluster, server),
  }
}

const leadershipOf = (
  cluster: ClusterKnowledge,
  contacts: Contacts,
): Omit<Leadership, 'line' | 'hasStopped'> => {
  const { servers, reachability, isLoyal } = cluster
  const { leader, isLed } = leaderOf(cluster)
  const statuses = servers.map((server) => statusOf(cluster, contacts, leader?.server, server))
  const up = statuses.filter(({ isDown }) => !isDown).map(({ server }) => server)
  return {
    ...(leader !== undefined && { leader }),
    isLed,
    isLoyal,
    isMajorityDown: servers
      .flatMap((id) => configurationsOf(cluster, id))
      .every((configuration) => !isQuorum(configuration, up)),
    blockers: isLed === 'no' ? blockersOf(cluster, statuses) : [],
    servers: statuses,
    silentAboutSends: servers.filter(
      (id) => reachability.lastLine(id) && !reachability.logsSends(id),
    ),
  }
}

/** A trace line, with the role and term that its server has afterward, if they are known. */
export interface LeadershipStep extends NumberedLine {
  readonly role: string | undefined
  readonly currentTerm: Term | undefined
  /** True if no later line will be read. */
  readonly stops: boolean
}

/**
 * Returns a reducer over a trace's steps that reports the leadership after the last one.
 *
 * @param viewsOf returns one view for each state that a server can be in after the latest step
 */
export const createLeadershipTracker = (
  viewsOf: (id: ServerId) => readonly ElectionView[],
  { servers, options = [], mayLoseLines = false, order }: TraceHeader,
) => {
  const isOrdered = order !== 'per-server'
  const reachability = createReachability(servers, isOrdered)
  const contacts: Contacts = { heard: new Map(), refused: new Map() }
  const votes = createSeenVotes(isOrdered)
  let last = 1
  let hasStopped = false
  return {
    add: ({ line, number, role, currentTerm, stops }: LeadershipStep): void => {
      reachability.observe(line, number, role)
      last = Math.max(last, number)
      hasStopped ||= stops
      votes.add(line)
      if (role === 'Leader') votes.forget(line.server)
      const { source: from, term } = line.message ?? {}
      if (from === undefined || term === undefined) return
      // A request from an earlier term is no contact with the leader.
      if (term === currentTerm && isLeaderRequest(receivedType(line))) {
        contacts.heard.set(line.server, { from, term, line: number })
        votes.forget(line.server)
      }
      if (receivedType(line) !== 'RequestVoteRequest') return
      if (term > (line.state?.currentTerm ?? term))
        contacts.refused.set(line.server, { from, term })
      else contacts.refused.delete(line.server)
    },
    result: (): Leadership => {
      const electionViews = new Map(servers.map((id) => [id, distinct(viewsOf(id))]))
      const isLoyal = options.includes('PreVote') || options.includes('CheckQuorum')
      const unknown = servers.filter(
        (id) => mayLoseLines && reachability.lastLine(id) === undefined,
      )
      const cluster = {
        servers,
        electionViews,
        reachability,
        isLoyal,
        seenVotes: votes.of,
        unknown,
      }
      return { line: last, hasStopped, ...leadershipOf(cluster, contacts) }
    },
  }
}
