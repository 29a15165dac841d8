/** Chooses the faults that last through a phase of a recovery, and decides whether Raft tolerates them. */
import { type Configuration, membersOf } from '../raft/Configuration.ts'
import { isQuorum } from '../raft/Quorum.ts'
import type { ServerId } from '../raft/Scalars.ts'
import {
  compareLogs,
  electionAction,
  isRequestable,
  mayRequest,
  reportedEntriesAfter,
  reportedState,
  type ScheduleView,
} from './Schedule.ts'
import { termAt } from './search/InputClasses.ts'

export interface Outage {
  /** The servers that take no steps and receive nothing. They keep their state. */
  readonly down: readonly ServerId[]
  /** The one-way links that lose every message. */
  readonly cut: readonly (readonly [source: ServerId, dest: ServerId])[]
}

export const NO_OUTAGE: Outage = { down: [], cut: [] }

export const runningServers = ({ servers }: ScheduleView, { down }: Outage): readonly ServerId[] =>
  servers.filter((server) => !down.includes(server))

export const reaches = ({ down, cut }: Outage, source: ServerId, dest: ServerId): boolean =>
  !down.includes(source) &&
  !down.includes(dest) &&
  !cut.some(([from, to]) => from === source && to === dest)

/** Returns the members of a server's configuration that it can exchange messages with. */
export const connectedMembers = (view: ScheduleView, outage: Outage, server: ServerId) =>
  membersOf(view.statusOf(server).configuration).filter(
    (j) => reaches(outage, server, j) && reaches(outage, j, server),
  )

/** Returns the running leader with the highest term, if there is one. */
export const leaderOf = (view: ScheduleView, outage: Outage): ServerId | undefined =>
  runningServers(view, outage)
    .filter((server) => view.statusOf(server).role === 'Leader')
    .toSorted((a, b) => view.statusOf(b).currentTerm - view.statusOf(a).currentTerm)[0]

/** Returns false if a server trusts a leader, and no input can make the time pass that ends this trust. */
const canForgetLeader = (view: ScheduleView, server: ServerId): boolean =>
  !view.statusOf(server).heardFromLeader ||
  (['LeaderContactLapsed', electionAction(view)] as const).some((action) =>
    mayRequest(view, { server, action }),
  )

/**
 * Returns true if one of the `available` servers can win an election with their votes. Only the
 * candidate's configuration counts, because a server votes even if it does not know that it is a voter.
 */
const canElect = (view: ScheduleView, outage: Outage, available: readonly ServerId[]): boolean =>
  available.some((candidate) => {
    const { configuration, isNonVoter = false } = view.statusOf(candidate)
    const supporters = connectedMembers(view, outage, candidate).filter(
      (j) =>
        available.includes(j) && compareLogs(view, candidate, j) >= 0 && canForgetLeader(view, j),
    )
    return !isNonVoter && isQuorum(configuration, supporters)
  })

/**
 * Returns true if the specification could commit a command during the outage, starting from the servers'
 * current states. As in a recovery, a server that hears from a leader never times out.
 */
export const canSpecificationProgress = (view: ScheduleView, outage: Outage): boolean => {
  const running = runningServers(view, outage)
  const leader = leaderOf(view, outage)
  if (leader === undefined) return canElect(view, outage, running)
  const { currentTerm, configuration } = view.statusOf(leader)
  const members = connectedMembers(view, outage, leader)
  if (members.some((j) => view.statusOf(j).currentTerm > currentTerm))
    return canElect(view, outage, running)
  // A leader never resends entries that a follower has acknowledged, even if the follower has lost them.
  const { matchIndex = {} } = reportedState(view, leader)
  if (isQuorum(configuration, members))
    return members.every((j) => (matchIndex[j] ?? 0) <= view.statusOf(j).end[1])
  // Without CheckQuorum, a leader that cannot commit stays in office and keeps its followers.
  const held = isRequestable(view, 'QuorumContactLapsed') ? [] : [leader, ...members]
  return canElect(
    view,
    outage,
    running.filter((server) => !held.includes(server)),
  )
}

/**
 * Returns the configurations that a leader may come to use: those of the servers whose logs reach the
 * highest applied index, and those in their later entries.
 */
const liveConfigurations = (view: ScheduleView): readonly Configuration[] => {
  const states = view.servers.map((server) => reportedState(view, server))
  const applied = Math.max(...states.map((state) => state.lastApplied ?? state.commitIndex ?? 0))
  return view.servers
    .filter((server) => view.statusOf(server).end[1] >= applied)
    .flatMap((server) => {
      const { configuration } = view.statusOf(server)
      const later = reportedEntriesAfter(view, server, applied).flatMap(
        ({ entry }) => entry.configuration ?? [],
      )
      return [
        configuration,
        ...later.map(({ voters = configuration.voters, newVoters = [] }) => ({
          voters,
          newVoters,
          learners: [],
        })),
      ]
    })
}

/**
 * Returns true if the cluster can spare the servers that are down. An election is not enough: a server that
 * has not applied its own removal can win one, and then leave the remaining voters without a quorum.
 */
const isTolerated = (view: ScheduleView, outage: Outage): boolean =>
  liveConfigurations(view).every((each) => isQuorum(each, runningServers(view, outage))) &&
  canSpecificationProgress(view, outage)

/**
 * Takes down as many more servers as the specification tolerates. The leader and the most up-to-date
 * logs go first, so that the rest need an election and have the most to repair.
 */
const worsen = (view: ScheduleView, outage: Outage): Outage => {
  const leader = leaderOf(view, NO_OUTAGE)
  const leads = (server: ServerId): number => Number(server === leader)
  return runningServers(view, outage)
    .toSorted((a, b) => leads(b) - leads(a) || compareLogs(view, b, a))
    .reduce((tolerated, server) => {
      const worse = { ...tolerated, down: [...tolerated.down, server].toSorted() }
      return isTolerated(view, worse) ? worse : tolerated
    }, outage)
}

/** Returns an outage that leaves a bare quorum, or undefined if the cluster needs every server. */
const bareQuorum = (view: ScheduleView): Outage | undefined => {
  const outage = worsen(view, NO_OUTAGE)
  return outage.down.length > 0 ? outage : undefined
}

/**
 * Returns an outage in which the leader reaches only one server, whose vote the rest of a bare quorum
 * needs. If the two would form a quorum, their link works only from the leader. Returns undefined if there
 * is no such outage, or without PreVote and CheckQuorum, which Raft needs in order to tolerate it.
 */
const partialPartition = (view: ScheduleView): Outage | undefined => {
  const leader = leaderOf(view, NO_OUTAGE)
  if (leader === undefined || !view.options.PreVote || !isRequestable(view, 'QuorumContactLapsed'))
    return undefined
  const withoutLeader = worsen(view, { down: [leader], cut: [] })
  const quorum = runningServers(view, withoutLeader)
  const { configuration } = view.statusOf(leader)
  const bridge = quorum
    .filter((server) => membersOf(configuration).includes(server))
    .toSorted((a, b) => compareLogs(view, b, a))[0]
  if (bridge === undefined || !isTolerated(view, withoutLeader)) return undefined
  const others = quorum.filter((server) => server !== bridge)
  const unheard = isQuorum(configuration, [leader, bridge]) ? quorum : others
  return {
    down: withoutLeader.down.filter((server) => server !== leader),
    cut: [...others.map((j) => [leader, j] as const), ...unheard.map((j) => [j, leader] as const)],
  }
}

/** Returns true if some server is known to have an entry that the leader will overwrite. */
const hasConflictingLog = (view: ScheduleView): boolean => {
  const leader = leaderOf(view, NO_OUTAGE)
  return (
    leader !== undefined &&
    view.servers.some((server) => {
      const [term, index] = view.statusOf(server).end
      const expected = termAt(reportedState(view, leader), index) ?? term
      return index > view.statusOf(leader).end[1] || term !== expected
    })
  )
}

/**
 * The phases of a recovery. Each returns its outage, or undefined if it does not apply. A second bare
 * quorum costs another election, which is worthwhile only if the servers that were down have conflicting logs.
 */
export const OUTAGES: readonly ((view: ScheduleView) => Outage | undefined)[] = [
  bareQuorum,
  (view) => partialPartition(view) ?? (hasConflictingLog(view) ? bareQuorum(view) : undefined),
  () => NO_OUTAGE,
]
