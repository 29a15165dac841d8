/**
 * The exercises embedded in the documentation. Each has a starting scenario and a goal to reach.
 */
import { isJoint } from '../../../src/raft/Configuration.ts'
import { isConfigurationEntry, termAt, toEntries } from '../../../src/raft/Log.ts'
import { latestIsCommitted } from '../../../src/raft/Membership.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import type { Server } from '../../../src/raft/Server.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import { type RunMoment, type ScenarioRun, upTo } from '../scenario/Run.ts'
import { leaderOf } from './Display.ts'
import { advance, momentIndexOf, type Player, playerOf, seek } from './Player.ts'

export interface ExerciseGoal {
  /** The text of the starting scenario, or the name of a scenario in `traces/scenarios`. */
  readonly scenario: string
  /**
   * The start of the scenario comment at which the reader takes over. If absent, the whole scenario
   * is available for playback.
   */
  readonly stopAt?: string
  /**
   * Returns an explanation of the outcome if the goal is reached in `moment`, and null otherwise.
   */
  readonly reached: (moment: RunMoment, before: readonly RunMoment[]) => string | null
}

const serverIn = (moment: RunMoment | undefined, id: ServerId): Server | undefined =>
  moment?.cluster.nodes[id]?.server

/** Returns true if s1 was the leader of term 1 until this step, in which it saw a higher term. */
const isDeposed = (moment: RunMoment, before: readonly RunMoment[]): boolean => {
  const { role, currentTerm } = serverIn(before.at(-1), 's1') ?? {}
  const newTerm = serverIn(moment, 's1')?.currentTerm ?? 0
  return role?._tag === 'Leader' && currentTerm === 1 && newTerm > 1
}

const hasPendingRead = (server: Server | undefined): boolean =>
  server?.role._tag === 'Leader' && server.role.readIndex > 0

const latestTerm = ({ cluster }: RunMoment): number =>
  Math.max(...Object.values(cluster.nodes).map(({ server }) => server.currentTerm))

const votesFor = (servers: readonly Server[], id: ServerId): number =>
  servers.filter(({ votedFor }) => votedFor === id).length

/** Returns true if the step drops a message, or loses one to a partition or a crashed server. */
const losesMessage = ({ command, narration: [opening = ''] }: RunMoment): boolean =>
  command.startsWith('drop') ||
  (command.startsWith('deliver') && !opening.includes(' receives from '))

/**
 * Returns true if every server has voted in the latest term, no candidate has a majority, and no
 * message was lost during that term. The messages still in flight cannot change any vote.
 */
const isSplitVote = (moment: RunMoment, before: readonly RunMoment[]): boolean => {
  const servers = Object.values(moment.cluster.nodes).map(({ server }) => server)
  const term = latestTerm(moment)
  return (
    servers.every(({ currentTerm, votedFor }) => currentTerm === term && votedFor !== null) &&
    servers.every(({ id }) => votesFor(servers, id) * 2 <= servers.length) &&
    !before.some((earlier) => losesMessage(earlier) && latestTerm(earlier) === term)
  )
}

const allLogsMatch = ({ cluster }: RunMoment): boolean =>
  new Set(Object.values(cluster.nodes).map(({ server }) => JSON.stringify(toEntries(server.log))))
    .size === 1

/** Returns the outcome of Figure 7 once all logs match. Electing c or d is also a solution. */
const figure7Outcome = (moment: RunMoment): string | null => {
  if (!allLogsMatch(moment)) return null
  return leaderOf(moment.cluster)?.currentTerm === 8
    ? 'The leader backed up until each log matched its own. Servers c and d kept their extra entries until a new entry conflicted with them.'
    : 'The logs match after another election. A follower deletes an entry only if it conflicts with an entry from the leader.'
}

/**
 * Returns the outcome of Figure 8 for entry 2, which starts out on three of the five servers.
 * Returns null while the entry is still on a majority but is not committed.
 */
const figure8Outcome = ({ cluster, history }: RunMoment): string | null => {
  const [, second] = history.committed
  if (second?.entry.term === 2)
    return 'This is Figure 8(e): x is committed along with an entry from the leader’s own term. A server without x can no longer be elected.'
  const replicas = Object.values(cluster.nodes).filter(
    ({ server: { log } }) => log.length >= 2 && termAt(log, 2) === 2,
  )
  return replicas.length < 3
    ? 'This is Figure 8(d): x was on a majority but has been overwritten. It was never committed, because that requires an entry from the leader’s own term.'
    : null
}

/** Returns the outcome once the leader has committed a configuration in which s4 replaces s3. */
const replacementOutcome = ({ cluster }: RunMoment): string | null => {
  const leader = leaderOf(cluster)
  if (leader === undefined || !latestIsCommitted(cluster.constants, leader)) return null
  const configuration = configurationOf(cluster.constants, leader)
  if (isJoint(configuration) || configuration.voters.toSorted().join() !== 's1,s2,s4') return null
  return toEntries(leader.log).filter(isConfigurationEntry).length === 2
    ? 'One change took two entries. The joint configuration required separate majorities of the old and new voters. The new configuration required only the new voters.'
    : 's4 has replaced s3, but one change would have been enough. Start over, and choose “Replace with s4” in the menu of s3.'
}

/** The exercises, keyed by the path of the page in `docs` that states the task. */
export const goals = {
  'learn/terms': {
    scenario: `cluster s1 s2 s3
quietly timeout s1; deliver; timeout s2; deliver s2 s3; deliver s3 s2; drop * *`,
    reached: (moment, before) =>
      isDeposed(moment, before)
        ? 's1 saw a higher term, adopted it, and became a follower. As a stale leader, it could no longer commit entries.'
        : null,
  },
  'learn/leader-election': {
    scenario: 'cluster s1 s2 s3 s4',
    reached: (moment, before) =>
      isSplitVote(moment, before)
        ? 'The vote is split. The servers will time out and try again, and randomized timeouts make another split unlikely.'
        : null,
  },
  'learn/log-replication': {
    scenario: 'LogReplication/Figure7',
    stopAt: '(a) lacks one entry',
    reached: figure7Outcome,
  },
  'learn/committing-entries': {
    scenario: 'Commitment/Figure8d',
    stopAt: '(d)',
    reached: figure8Outcome,
  },
  'learn/crashes-and-partitions': {
    scenario: 'cluster s1 s2 s3\nquietly strike StoredFirst',
    reached: ({ violated }) =>
      violated.includes('Election Safety')
        ? 'Two leaders in one term: a server lost its vote in a crash and voted again. A server must persist its vote before it responds.'
        : null,
  },
  'learn/safety': {
    scenario: 'Safety/WithoutUpToDate',
    reached: ({ violated }) => (violated.length > 0 ? `Violated: ${violated.join(', ')}.` : null),
  },
  'practice/membership-changes': {
    scenario: `cluster s1 s2 s3 joining s4 with JointConsensus, LeaderNoOp
quietly timeout s1; deliver; heartbeat s1; deliver`,
    reached: replacementOutcome,
  },
  'practice/log-compaction': {
    scenario: `cluster s1 s2 s3 with Compaction
quietly timeout s1; deliver; crash s3; client s1 a; client s1 b; deliver; heartbeat s1; deliver`,
    reached: (moment, before) =>
      serverIn(before.at(-1), 's3')?.log.length === 0 &&
      (serverIn(moment, 's3')?.snapshot.lastIncludedIndex ?? 0) > 0
        ? 'The leader had compacted the entries that s3 needed, so it sent a snapshot instead.'
        : null,
  },
  'practice/linearizable-reads': {
    scenario: 'ReadIndex/DeposedLeaderReads',
    stopAt: 's1 starts a read round',
    reached: (moment, before) =>
      isDeposed(moment, before) && hasPendingRead(serverIn(before.at(-1), 's1'))
        ? 's1 did not serve the read. It first checked whether it was still the leader, and learned of a higher term.'
        : null,
  },
} as const satisfies Readonly<Record<string, ExerciseGoal>>

export type GoalName = keyof typeof goals

export interface ExerciseStart {
  readonly before: readonly RunMoment[]
  /** The playable part of the run. It starts with the state that the reader sees first. */
  readonly run: ScenarioRun
}

/**
 * Splits a scenario into hidden setup moments and the playable run. With `stopAt`, the playable run
 * is the single moment before that comment. Otherwise, it starts at the last `quietly` or `strike`
 * command and continues to the end of the scenario.
 */
export const exerciseStart = (
  { stopAt }: ExerciseGoal,
  scenarioRun: ScenarioRun,
): ExerciseStart => {
  const stopIndex =
    stopAt === undefined ? -1 : scenarioRun.findIndex(({ prose }) => prose.startsWith(stopAt))
  const prefix = stopIndex < 0 ? scenarioRun : scenarioRun.slice(0, stopIndex)
  const isSetup = ({ quiet, command }: RunMoment): boolean => quiet || command.startsWith('strike')
  const at = stopIndex < 0 ? Math.max(0, prefix.findLastIndex(isSetup)) : stopIndex - 1
  const [first = scenarioRun[0], ...others] = prefix.slice(at)
  return { before: prefix.slice(0, at), run: [first, ...others] }
}

/** Returns the outcome for the last moment that reaches the goal, or null if no moment does. */
export const outcomeOf = ({ reached }: ExerciseGoal, run: ScenarioRun): string | null =>
  run.reduceRight<string | null>(
    (outcome, moment, k) => outcome ?? (k === 0 ? null : reached(moment, run.slice(0, k))),
    null,
  )

/** Advances playback by `ms` milliseconds, but pauses at a moment that has a new outcome. */
export const advanceToGoal = (goal: ExerciseGoal, player: Player, ms: number): Player => {
  const next = advance(player, ms)
  const { run } = next
  const [from, to] = [momentIndexOf(player), momentIndexOf(next)]
  const solved = run.findIndex((moment, k) => {
    const outcome = k > from && k <= to ? goal.reached(moment, run.slice(0, k)) : null
    return outcome !== null && outcome !== outcomeOf(goal, upTo(run, from))
  })
  if (solved < 0) return next
  // Discard the moments that a free-running cluster has generated ahead of playback.
  return seek(next.isFreeRunning ? playerOf(upTo(run, solved)) : next, solved)
}
