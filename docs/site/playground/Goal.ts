/**
 * The exercises embedded in the documentation. Each has a starting scenario and a goal to reach.
 */
import { type RunMoment, type ScenarioRun, upTo } from '../../../src/sim/scenario/Run.ts'
import {
  anyViolation,
  deposedRead,
  type ExerciseCheck,
  figure7,
  figure8,
  replacement,
  snapshotSent,
  splitVote,
  staleLeader,
  twoLeaders,
} from './Outcomes.ts'
import { advance, momentIndexOf, type Player, playerOf, seek } from './Player.ts'

export interface ExerciseGoal extends ExerciseCheck {
  /** The text of the starting scenario, or the name of a scenario in `traces/scenarios`. */
  readonly scenario: string
  /**
   * The start of the scenario comment at which the reader takes over. If absent, the whole scenario
   * is available for playback.
   */
  readonly stopAt?: string
}

/** The exercises, keyed by the path of the page in `docs` that states the task. */
export const goals = {
  'learn/terms': {
    scenario: `cluster s1 s2 s3
quietly timeout s1; deliver; timeout s2; deliver s2 s3; deliver s3 s2; drop * *`,
    ...staleLeader,
  },
  'learn/leader-election': {
    scenario: 'cluster s1 s2 s3 s4',
    ...splitVote,
  },
  'learn/log-replication': {
    scenario: 'LogReplication/Figure7',
    stopAt: '(a) lacks one entry',
    ...figure7,
  },
  'learn/committing-entries': {
    scenario: 'Commitment/Figure8d',
    stopAt: '(d)',
    ...figure8,
  },
  'learn/crashes-and-partitions': {
    scenario: 'cluster s1 s2 s3\nquietly strike StoredFirst',
    ...twoLeaders,
  },
  'learn/safety': {
    scenario: 'Safety/WithoutUpToDate',
    ...anyViolation,
  },
  'practice/membership-changes': {
    scenario: `cluster s1 s2 s3 joining s4 with JointConsensus, LeaderNoOp
quietly timeout s1; deliver; heartbeat s1; deliver`,
    ...replacement,
  },
  'practice/log-compaction': {
    scenario: `cluster s1 s2 s3 with Compaction
quietly timeout s1; deliver; crash s3; client s1 a; client s1 b; deliver; heartbeat s1; deliver`,
    ...snapshotSent,
  },
  'practice/linearizable-reads': {
    scenario: 'ReadIndex/DeposedLeaderReads',
    stopAt: 's1 starts a read round',
    ...deposedRead,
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
 * command and continues to the end of the scenario, except for a closing `show`.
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
  const end = prefix.findLastIndex(({ command }) => !command.startsWith('show'))
  const [first = scenarioRun[0], ...others] = prefix.slice(at, Math.max(at, end) + 1)
  return { before: prefix.slice(0, at), run: [first, ...others] }
}

/** Returns the goal's advice for a run, or null if the run is on course or has reached the goal. */
export const adviceOf = ({ reached, advice }: ExerciseGoal, run: ScenarioRun): string | null =>
  reached(run) === null ? advice(run) : null

/** Advances playback by `ms` milliseconds, but pauses at a moment that has a new outcome. */
export const advanceToGoal = (goal: ExerciseGoal, player: Player, ms: number): Player => {
  const next = advance(player, ms)
  const { run } = next
  const [from, to] = [momentIndexOf(player), momentIndexOf(next)]
  const solved = run.findIndex((_, k) => {
    const outcome = k > from && k <= to ? goal.reached(upTo(run, k)) : null
    return outcome !== null && outcome !== goal.reached(upTo(run, from))
  })
  if (solved < 0) return next
  // Discard the moments that a free-running cluster has generated ahead of playback.
  return seek(next.isFreeRunning ? playerOf(upTo(run, solved)) : next, solved)
}
