/** What there is to try in the page of each section: it has a beginning, and is reached by playing. */
import { isJoint } from '../../../src/raft/Configuration.ts'
import { termAt, toEntries } from '../../../src/raft/Log.ts'
import { latestIsCommitted } from '../../../src/raft/Membership.ts'
import type { Server, ServerId } from '../../../src/raft/Server.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import type { Moment, Run } from '../../../src/sim/scenario/Run.ts'
import type { Cluster } from '../../../src/sim/scenario/Stage.ts'
import { leaderOf } from './Look.ts'

export interface Goal {
  /** A scenario, or the name of one in `traces`. */
  readonly begins: string
  /** What the author of that one says when it is the reader's turn; without it the run is played as it is. */
  readonly upTo?: string
  /** What has come of it, and why; null: it is not reached. */
  readonly reached: (moment: Moment, before: readonly Moment[]) => string | null
}

const upIn = ({ machines }: Cluster): readonly Server[] =>
  Object.values(machines).flatMap(({ server, up }) => (up ? [server] : []))

const serverIn = ({ stage }: Moment, id: ServerId): Server | undefined => stage.machines[id]?.server

const votesFor = (servers: readonly Server[], id: ServerId): number =>
  servers.filter(({ votedFor }) => votedFor === id).length

/** Everybody has had their say in the latest term, and nobody leads it. */
const nobodyWon = ({ stage, past }: Moment): boolean => {
  const servers = upIn(stage)
  const term = Math.max(0, ...servers.map(({ currentTerm }) => currentTerm))
  return (
    servers.length === stage.constants.servers.length &&
    stage.onTheWay.length === 0 &&
    term > 0 &&
    servers.every(({ currentTerm, votedFor }) => currentTerm === term && votedFor !== null) &&
    servers.every(({ id }) => votesFor(servers, id) * 2 <= servers.length) &&
    !past.leaders.has(term)
  )
}

const haveOneLog = ({ stage }: Moment): boolean =>
  new Set(Object.values(stage.machines).map(({ server }) => JSON.stringify(toEntries(server.log))))
    .size === 1

/** Figure 8: what has become of the entry of term 2, which three servers of five had. */
const fateOfTheSecond = ({ stage, past }: Moment): string | null => {
  const [, second] = past.committed
  if (second?.entry.term === 2)
    return 'This is (e): x is committed, together with an entry of the leader’s own term, and nobody who lacks it can be elected any more.'
  const having = Object.values(stage.machines).filter(
    ({ server: { log } }) => log.length >= 2 && termAt(log, 2) === 2,
  )
  return having.length < 3
    ? 'This is (d): x was on a majority, and is overwritten. It had never been committed: that takes an entry of the leader’s own term.'
    : null
}

/** s4 votes, s3 does not, and that is committed. */
const isReplaced = ({ stage }: Moment): boolean => {
  const leader = leaderOf(stage)
  if (leader === undefined || !latestIsCommitted(stage.constants, leader)) return false
  const configuration = configurationOf(stage.constants, leader)
  const { voters } = configuration
  return !isJoint(configuration) && voters.includes('s4') && !voters.includes('s3')
}

/** By the name of the page in `docs`, which says what is asked. */
export const goals = {
  Terms: {
    begins: `cluster s1 s2 s3
quietly timeout s1; deliver; timeout s2; deliver s2 s3; deliver s3 s2; drop * *`,
    reached: (moment) =>
      serverIn(moment, 's1')?.currentTerm === 2
        ? 'Whoever meets a later term takes it, and follows. Until then s1 led a term of its own, in which it could commit nothing.'
        : null,
  },
  LeaderElection: {
    begins: 'cluster s1 s2 s3 s4',
    reached: (moment) =>
      nobodyWon(moment)
        ? 'The vote is split. Somebody tries again, and since no two have the same patience, that ends soon.'
        : null,
  },
  LogReplication: {
    begins: 'LogReplication/Figure7',
    upTo: '(a) lacks one entry',
    reached: (moment) =>
      haveOneLog(moment)
        ? 'The leader went back until the logs agreed. What c and d had more stayed until the leader had an entry for its place.'
        : null,
  },
  Commitment: {
    begins: 'Commitment/Figure8d',
    upTo: '(d)',
    reached: fateOfTheSecond,
  },
  Restart: {
    begins: 'cluster s1 s2 s3\nquietly strike StoredFirst',
    reached: ({ broken }) =>
      broken.includes('Election Safety')
        ? 'One term, two leaders: a server has forgotten its vote, and given it again. So a vote is written first, and sent then.'
        : null,
  },
  Safety: {
    begins: 'Safety/WithoutUpToDate',
    reached: ({ broken }) => (broken.length > 0 ? `Broken: ${broken.join(', ')}.` : null),
  },
  Membership: {
    begins: `cluster s1 s2 s3 joining s4 with JointConsensus, LeaderNoOp
quietly timeout s1; deliver; heartbeat s1; deliver`,
    reached: (moment) =>
      isReplaced(moment)
        ? 'Each change took two entries: while the first was under way, both majorities had to agree.'
        : null,
  },
  Compaction: {
    begins: `cluster s1 s2 s3 with Compaction
quietly timeout s1; deliver; crash s3; client s1 a; client s1 b; deliver; heartbeat s1; deliver`,
    reached: (moment) =>
      (serverIn(moment, 's3')?.snapshot.lastIncludedIndex ?? 0) > 0
        ? 'What the leader has cut off, it sends as a snapshot.'
        : null,
  },
  ReadIndex: {
    begins: 'ReadIndex/DeposedLeaderReads',
    upTo: 's1 begins a round',
    reached: (moment, before) =>
      serverIn(moment, 's1')?.currentTerm === 2 &&
      before.some(({ command }) => command === 'read s1')
        ? 'It did not answer. First it asked whether it still leads, and so it learnt of term 2.'
        : null,
  },
} as const satisfies Readonly<Record<string, Goal>>

export type GoalName = keyof typeof goals

export interface Beginning {
  readonly before: readonly Moment[]
  /** From the last moment of the beginning on. */
  readonly run: Run
}

/** A story up to where it is the reader's turn; or, without that, from where its author begins to tell it. */
export const beginningOf = ({ upTo }: Goal, story: Run): Beginning => {
  const turn = upTo === undefined ? -1 : story.findIndex(({ prose }) => prose.startsWith(upTo))
  const known = turn < 0 ? story : story.slice(0, turn)
  const isBefore = ({ quiet, command }: Moment): boolean => quiet || command.startsWith('strike')
  const at = turn < 0 ? Math.max(0, known.findLastIndex(isBefore)) : turn - 1
  const [first = story[0], ...others] = known.slice(at)
  return { before: known.slice(0, at), run: [first, ...others] }
}

/** What has come of the run; null: what was asked has not been reached yet. */
export const endingOf = ({ reached }: Goal, run: Run): string | null =>
  run.reduce<string | null>(
    (ending, moment, k) => ending ?? (k === 0 ? null : reached(moment, run.slice(0, k))),
    null,
  )
