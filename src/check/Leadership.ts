/**
 * Who leads, and if nobody does, who could win an election and who would refuse whom: from what a check
 * knows of each server, and from the messages that came or did not. What the trace leaves open is told as
 * unknown.
 */
import { type Configuration, isVoter } from '../raft/Configuration.ts'
import { isQuorum } from '../raft/Quorum.ts'
import type { ServerId, Term } from '../raft/Server.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import type { Checker } from './Checker.ts'
import type { ElectionView } from './known/Standing.ts'
import { createHearing, type Reachability } from './Hearing.ts'
import { isUpToDate } from './observed/Records.ts'
import { inTurn, savedMaps } from './Restore.ts'

export type Answer = 'yes' | 'no' | 'unknown'

/** Why a server would not vote for another. */
export type Refusal = 'NotReached' | 'LogGoesFurther' | 'HearsFromLeader'

/** Whether a server would vote for another in the next term. */
export interface Vote {
  readonly server: ServerId
  readonly answer: Answer
  readonly why?: Refusal
}

export interface Heard {
  readonly from: ServerId
  readonly term: Term
  readonly line: number
}

/** One server; what is absent differs between the states that fit, or never happened. */
export interface Stand extends Partial<ElectionView> {
  readonly server: ServerId
  /** It has done nothing since its last line, and nothing that was sent to it has come. */
  readonly isDown: boolean
  /** Its last line. */
  readonly lastLine?: number
  /** The last message of a leader that it accepted. */
  readonly heard?: Heard
  /** Whether it and the leader hear each other. */
  readonly hearsLeader?: boolean
  readonly votes: readonly Vote[]
  readonly couldWin: Answer
}

export interface Leadership {
  /** The last line that was read. */
  readonly line: number
  /** Who leads the latest term that has a leader; absent if nobody does. */
  readonly leader?: { readonly server: ServerId; readonly term: Term | undefined }
  /** Whether somebody leads. */
  readonly isLed: Answer
  /** Whether who hears from a leader votes for nobody. */
  readonly isLoyal: boolean
  /** Whether too few voters are up for any election. */
  readonly isMajorityDown: boolean
  readonly servers: readonly Stand[]
  /** Servers whose lines never say what they sent: whom they reach is not known. */
  readonly silentAboutSends: readonly ServerId[]
}

const answerOf = (cases: readonly boolean[]): Answer =>
  cases.every(Boolean) ? 'yes' : cases.some(Boolean) ? 'unknown' : 'no'

/** What holds in all of the states. */
const common = (standings: readonly ElectionView[]): Partial<ElectionView> => {
  const [first, ...others] = standings
  return Object.fromEntries(
    Object.entries(first ?? {}).filter(([name, value]) =>
      others.every(
        (other) => JSON.stringify(other[name as keyof ElectionView]) === JSON.stringify(value),
      ),
    ),
  )
}

/** Those of several states that elections cannot tell apart, once. */
const distinct = (standings: readonly ElectionView[]): readonly ElectionView[] => [
  ...new Map(standings.map((one) => [JSON.stringify(one), one])).values(),
]

/** The cluster as it is known behind the last line. */
interface Cluster {
  readonly servers: readonly ServerId[]
  readonly standings: ReadonlyMap<ServerId, readonly ElectionView[]>
  readonly hearing: Reachability
  /** Whether who hears from a leader votes for nobody. */
  readonly isLoyal: boolean
}

/** Whether two servers hear each other. */
const areLinked = ({ hearing }: Cluster, a: ServerId, b: ServerId): boolean =>
  !hearing.isDown(a) && !hearing.isDown(b) && !hearing.isCut(a, b) && !hearing.isCut(b, a)

const standingsIn = ({ standings }: Cluster, id: ServerId) => standings.get(id) ?? []

const voteOf = (cluster: Cluster, candidate: ServerId, server: ServerId): Vote => {
  const [own, others] = [standingsIn(cluster, candidate), standingsIn(cluster, server)]
  const { isLoyal } = cluster
  if (!areLinked(cluster, candidate, server)) return { server, answer: 'no', why: 'NotReached' }
  const accepts = own.flatMap(({ end }) => others.map((other) => isUpToDate(end, other.end)))
  const hears = others.map(({ role, heardFromLeader }) => role === 'Leader' || heardFromLeader)
  if (answerOf(accepts) === 'no') return { server, answer: 'no', why: 'LogGoesFurther' }
  if (isLoyal && answerOf(hears) === 'yes') return { server, answer: 'no', why: 'HearsFromLeader' }
  const isCertain = answerOf(accepts) === 'yes' && (!isLoyal || answerOf(hears) === 'no')
  return { server, answer: isCertain ? 'yes' : 'unknown' }
}

/** Whether those who say yes are a quorum, with or without those of whom it is not known. */
const decided = (
  configurations: readonly Configuration[],
  server: ServerId,
  votes: readonly Vote[],
): Answer => {
  const having = (...answers: readonly Answer[]) =>
    votes.filter(({ answer }) => answers.includes(answer)).map((vote) => vote.server)
  const isEnough = (voters: readonly ServerId[]) =>
    answerOf(
      configurations.map((one) => isVoter(one, server) && isQuorum(one, [server, ...voters])),
    )
  if (isEnough(having('yes')) === 'yes') return 'yes'
  return isEnough(having('yes', 'unknown')) === 'no' ? 'no' : 'unknown'
}

const configurationsOf = (cluster: Cluster, id: ServerId): readonly Configuration[] =>
  standingsIn(cluster, id).map(({ configuration }) => configuration)

/** Who hears from a leader does not even stand, where that counts. */
const electionOf = (cluster: Cluster, server: ServerId): Pick<Stand, 'votes' | 'couldWin'> => {
  const hears = answerOf(standingsIn(cluster, server).map((one) => one.heardFromLeader))
  const votes = cluster.servers
    .filter((id) => id !== server && configurationsOf(cluster, server).some((c) => isVoter(c, id)))
    .map((id) => voteOf(cluster, server, id))
  const couldWin = decided(configurationsOf(cluster, server), server, votes)
  return { votes, couldWin: hears === 'yes' ? 'no' : couldWin }
}

/** Whether a server leads: in its role, of a term that is not over for a quorum, which it reaches. */
const leads = (cluster: Cluster, server: ServerId): Answer => {
  const own = standingsIn(cluster, server)
  const isLeader = answerOf(own.map(({ role }) => role === 'Leader'))
  const followers = cluster.servers
    .filter((id) => id !== server)
    .map((id): Vote => {
      const follows = answerOf(
        standingsIn(cluster, id).flatMap((follower) =>
          own.map(({ currentTerm }) => follower.currentTerm <= currentTerm),
        ),
      )
      return { server: id, answer: areLinked(cluster, server, id) ? follows : 'no' }
    })
  const isFollowed = decided(configurationsOf(cluster, server), server, followers)
  return isLeader === 'no' || isFollowed === 'no'
    ? 'no'
    : isLeader === 'yes' && isFollowed === 'yes'
      ? 'yes'
      : 'unknown'
}

const leaderOf = (cluster: Cluster): Pick<Leadership, 'leader' | 'isLed'> => {
  const answers = cluster.servers.map((server) => ({ server, answer: leads(cluster, server) }))
  const [leader] = answers
    .filter(({ answer }) => answer === 'yes')
    .map(({ server }) => ({ server, term: common(standingsIn(cluster, server)).currentTerm }))
    .toSorted((a, b) => (b.term ?? 0) - (a.term ?? 0))
  if (leader !== undefined) return { leader, isLed: 'yes' }
  return { isLed: answers.some(({ answer }) => answer === 'unknown') ? 'unknown' : 'no' }
}

const leadershipOf = (
  cluster: Cluster,
  heard: ReadonlyMap<ServerId, Heard>,
  line: number,
): Leadership => {
  const { servers, hearing, isLoyal } = cluster
  const { leader, isLed } = leaderOf(cluster)
  const up = servers.filter((id) => !hearing.isDown(id))
  return {
    line,
    ...(leader !== undefined && { leader }),
    isLed,
    isLoyal,
    isMajorityDown: servers
      .flatMap((id) => configurationsOf(cluster, id))
      .every((configuration) => !isQuorum(configuration, up)),
    servers: servers.map((server) => {
      const [lastLine, from] = [hearing.lastLine(server), heard.get(server)]
      return {
        server,
        isDown: hearing.isDown(server),
        ...common(standingsIn(cluster, server)),
        ...(lastLine !== undefined && { lastLine }),
        ...(from !== undefined && { heard: from }),
        ...(leader !== undefined && { hearsLeader: areLinked(cluster, leader.server, server) }),
        ...electionOf(cluster, server),
      }
    }),
    silentAboutSends: servers.filter((id) => hearing.lastLine(id) && !hearing.tellsSends(id)),
  }
}

const fromLeader = ['HandleAppendEntriesRequest', 'HandleInstallSnapshotRequest']

const isFromLeader = (line: TraceLine): boolean =>
  namesOf(line).some((name) => fromLeader.includes(name)) ||
  (line.message !== undefined &&
    'type' in line.message &&
    fromLeader.includes(`Handle${line.message.type}`))

/** A checker that can say at any time who leads. */
export const watchingLeadership = (
  checker: Checker,
  { servers, options = [] }: TraceHeader,
): Checker & { readonly leadership: () => Leadership } => {
  const hearing = createHearing(servers)
  const heard = new Map<ServerId, Heard>()
  let last = 1
  /** An earlier leader is heard by nobody who knows of a later term. */
  const noteHeard = (line: TraceLine, number: number): void => {
    const { source, term } = line.message ?? {}
    if (
      source !== undefined &&
      term === checker.view(line.server).currentTerm &&
      isFromLeader(line)
    )
      heard.set(line.server, { from: source, term, line: number })
  }
  return {
    ...checker,
    line: (line, number) => {
      const verdict = checker.line(line, number)
      hearing.take(line, number)
      noteHeard(line, number)
      last = number
      return verdict
    },
    goOn: (line, number, difference) => {
      const behind = checker.goOn(line, number, difference)
      noteHeard(line, number)
      return behind
    },
    save: () => {
      const saved = checker.save()
      return { ...saved, restore: inTurn(hearing.save(), savedMaps(heard), saved.restore) }
    },
    leadership: () => {
      const standings = new Map(servers.map((id) => [id, distinct(checker.standings(id))]))
      const isLoyal = options.includes('PreVote') || options.includes('CheckQuorum')
      return leadershipOf({ servers, standings, hearing, isLoyal }, heard, last)
    },
  }
}
