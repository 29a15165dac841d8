/**
 * Determines for the `progress` command which server is leader and, if there is no
 * leader, which servers could win the next election. It uses each server's possible states and the
 * estimated reachability between servers, and reports `unknown` when the trace is ambiguous.
 */
import { type Configuration, isVoter } from '../raft/Configuration.ts'
import { isQuorum } from '../raft/Quorum.ts'
import type { ServerId, Term } from '../raft/Server.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import type { CheckedLine, Checker } from './Checker.ts'
import type { ElectionView } from './state/ElectionView.ts'
import { createReachability, type Reachability } from './Reachability.ts'
import { isUpToDate } from './observed/Records.ts'

export type Prediction = 'yes' | 'no' | 'unknown'

/** The reason why a server would not grant its vote to a candidate. */
export type VoteDenialReason = 'NotReached' | 'LogGoesFurther' | 'HearsFromLeader'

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
  /** The number of the server's latest trace line, if it has any. */
  readonly lastLine?: number
  /**
   * The last AppendEntries or InstallSnapshot request that the server received from the leader of
   * what was then its current term.
   */
  readonly heard?: LeaderContact
  /** True if the server and the leader can reach each other. Absent if there is no leader. */
  readonly hearsLeader?: boolean
  readonly votes: readonly PredictedVote[]
  readonly couldWin: Prediction
}

/** The cluster's leadership after a trace line. */
export interface Leadership {
  /** The number of the last trace line that was read. */
  readonly line: number
  /** The leader that a quorum still follows. If there are several, the one in the highest term. */
  readonly leader?: { readonly server: ServerId; readonly term: Term | undefined }
  /** Whether the cluster has a leader. */
  readonly isLed: Prediction
  /** True if servers that hear from a leader refuse to elect another (PreVote or CheckQuorum). */
  readonly isLoyal: boolean
  /** True if the servers that are up do not form a quorum of any server's configuration. */
  readonly isMajorityDown: boolean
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
      others.every(
        (other) => JSON.stringify(other[name as keyof ElectionView]) === JSON.stringify(value),
      ),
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

/** Predicts whether `server` would vote for `candidate` in a new term (§5.4.1). */
const predictVote = (
  cluster: ClusterKnowledge,
  candidate: ServerId,
  server: ServerId,
): PredictedVote => {
  const [own, others] = [viewsIn(cluster, candidate), viewsIn(cluster, server)]
  const { isLoyal } = cluster
  if (!canCommunicate(cluster, candidate, server))
    return { server, answer: 'no', why: 'NotReached' }
  const accepts = own.flatMap(({ end }) => others.map((other) => isUpToDate(end, other.end)))
  const hears = others.map(({ role, heardFromLeader }) => role === 'Leader' || heardFromLeader)
  if (combine(accepts) === 'no') return { server, answer: 'no', why: 'LogGoesFurther' }
  if (isLoyal && combine(hears) === 'yes') return { server, answer: 'no', why: 'HearsFromLeader' }
  const isCertain = combine(accepts) === 'yes' && (!isLoyal || combine(hears) === 'no')
  return { server, answer: isCertain ? 'yes' : 'unknown' }
}

/**
 * Returns whether `server` is a voter with a quorum of votes, including its own. The result is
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
    combine(configurations.map((one) => isVoter(one, server) && isQuorum(one, [server, ...voters])))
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
  const couldWin = hasQuorum(configurationsOf(cluster, server), server, votes)
  return { votes, couldWin: hears === 'yes' ? 'no' : couldWin }
}

/**
 * Returns whether `server` is an effective leader: it has the Leader role and can reach a quorum of
 * servers that have not moved to a higher term.
 */
const isEffectiveLeader = (cluster: ClusterKnowledge, server: ServerId): Prediction => {
  const own = viewsIn(cluster, server)
  const isLeader = combine(own.map(({ role }) => role === 'Leader'))
  const followers = cluster.servers
    .filter((id) => id !== server)
    .map((id): PredictedVote => {
      const follows = combine(
        viewsIn(cluster, id).flatMap((follower) =>
          own.map(({ currentTerm }) => follower.currentTerm <= currentTerm),
        ),
      )
      return { server: id, answer: canCommunicate(cluster, server, id) ? follows : 'no' }
    })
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

const leadershipOf = (
  cluster: ClusterKnowledge,
  heard: ReadonlyMap<ServerId, LeaderContact>,
  line: number,
): Leadership => {
  const { servers, reachability, isLoyal } = cluster
  const { leader, isLed } = leaderOf(cluster)
  const up = servers.filter((id) => !reachability.isDown(id))
  return {
    line,
    ...(leader !== undefined && { leader }),
    isLed,
    isLoyal,
    isMajorityDown: servers
      .flatMap((id) => configurationsOf(cluster, id))
      .every((configuration) => !isQuorum(configuration, up)),
    servers: servers.map((server) => {
      const [lastLine, from] = [reachability.lastLine(server), heard.get(server)]
      return {
        server,
        isDown: reachability.isDown(server),
        ...commonFields(viewsIn(cluster, server)),
        ...(lastLine !== undefined && { lastLine }),
        ...(from !== undefined && { heard: from }),
        ...(leader !== undefined && {
          hearsLeader: canCommunicate(cluster, leader.server, server),
        }),
        ...predictElection(cluster, server),
      }
    }),
    silentAboutSends: servers.filter(
      (id) => reachability.lastLine(id) && !reachability.logsSends(id),
    ),
  }
}

const leaderRequestHandlers = ['HandleAppendEntriesRequest', 'HandleInstallSnapshotRequest']

const isFromLeader = (line: TraceLine): boolean =>
  namesOf(line).some((name) => leaderRequestHandlers.includes(name)) ||
  (line.message !== undefined &&
    'type' in line.message &&
    leaderRequestHandlers.includes(`Handle${line.message.type}`))

/** Returns a reducer over a checker's results that reports the leadership after the last line. */
export const createLeadershipTracker = (
  checker: Checker,
  { servers, options = [] }: TraceHeader,
) => {
  const reachability = createReachability(servers)
  const heard = new Map<ServerId, LeaderContact>()
  let last = 1
  return {
    add: ({ line, number, nodes }: CheckedLine): void => {
      reachability.observe(line, number)
      last = number
      // A request from an earlier term is no contact with the leader.
      const { source, term } = line.message ?? {}
      if (
        source !== undefined &&
        term !== undefined &&
        term === nodes[0]?.view.currentTerm &&
        isFromLeader(line)
      )
        heard.set(line.server, { from: source, term, line: number })
    },
    result: (): Leadership => {
      const electionViews = new Map(servers.map((id) => [id, distinct(checker.electionViews(id))]))
      const isLoyal = options.includes('PreVote') || options.includes('CheckQuorum')
      return leadershipOf({ servers, electionViews, reachability, isLoyal }, heard, last)
    },
  }
}
