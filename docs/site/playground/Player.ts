/** The playback state of a run. It is immutable, and each user action returns a new `Player`. */
import type { Either } from 'fp-ts/lib/Either.js'
import { right } from 'fp-ts/lib/Either.js'
import { mayCampaign } from '../../../src/raft/LeaderElection.ts'
import type { Server } from '../../../src/raft/Server.ts'
import type { Cluster } from '../scenario/Cluster.ts'
import { crosses } from '../scenario/Partition.ts'
import { leaderAmong, runningServers } from './Display.ts'
import {
  endTimeMs,
  type Timeline,
  timelineOf,
  FLIGHT_MS,
  momentIndexAt,
  electionTimeoutMs,
} from './Timeline.ts'
import { runCommand, lastOf, type RunMoment, type ScenarioRun, upTo } from '../scenario/Run.ts'

export interface Player {
  readonly run: ScenarioRun
  readonly timeline: Timeline
  readonly timeMs: number
  readonly isPlaying: boolean
  /** True if the player extends the run automatically, as if the cluster were running by itself. */
  readonly isFreeRunning: boolean
  /**
   * The moment at which playback last resumed. Playback pauses at the next new scenario comment.
   */
  readonly resumeIndex: number
}

/** Returns a paused player at the start of the run. */
export const playerOf = (run: ScenarioRun): Player => ({
  run,
  timeline: timelineOf(run),
  timeMs: 0,
  isPlaying: false,
  isFreeRunning: false,
  resumeIndex: 0,
})

/** Returns the index of the moment that is currently displayed. */
export const momentIndexOf = ({ timeline, timeMs }: Player): number =>
  momentIndexAt(timeline, timeMs)

export const momentOf = (player: Player): RunMoment =>
  player.run[momentIndexOf(player)] ?? lastOf(player.run)

/** Returns true if a moment's command only prints the cluster's state or its messages. */
const isPrintOnly = ({ command }: RunMoment): boolean => /^(show|messages)\b/.test(command)

/**
 * Returns the index of the step that the rule panel explains. A step that only prints has nothing
 * to explain, so it stands for the next step, or for the previous one at the end of the run.
 */
export const explainedIndexOf = (player: Player): number => {
  const index = momentIndexOf(player)
  const next = player.run.findIndex((moment, k) => k >= index && !isPrintOnly(moment))
  return next < 0 ? player.run.findLastIndex((moment) => !isPrintOnly(moment)) : next
}

/**
 * Returns the narration to display for a moment. Omits sent messages and the output of the `show`
 * and `messages` commands, because the diagram already contains that information.
 */
export const narrationOf = (moment: RunMoment): readonly string[] =>
  isPrintOnly(moment)
    ? []
    : moment.narration
        .filter((line) => !line.startsWith('  ->'))
        .map((line) => line.trim().replace('->', '→'))

export const isAtEnd = (player: Player): boolean => player.timeMs >= endTimeMs(player.timeline)

/** Returns the time at which playback pauses: just before the next scenario comment, or the end. */
const nextPauseMs = ({ run, timeline, resumeIndex }: Player): number => {
  const next = run.findIndex(
    ({ prose, quiet }, k) =>
      k > resumeIndex && !quiet && prose !== '' && prose !== run[k - 1]?.prose,
  )
  return next < 0 ? endTimeMs(timeline) : Math.max(0, (timeline.timesMs[next] ?? 0) - 1)
}

/** Returns the scenario comment that introduces the next moment, or the last comment at the end. */
export const commentOf = (player: Player): string =>
  (player.run[momentIndexOf(player) + 1] ?? momentOf(player)).prose

/** A scenario comment, and the first and last of the steps that it introduces. */
export interface Passage {
  readonly prose: string
  readonly from: number
  readonly to: number
}

/**
 * Returns the passage that contains a step. A passage lasts until the scenario's next comment.
 * Returns null if no comment precedes the step, or if the step is not part of the scenario.
 */
const passageAt = (run: ScenarioRun, index: number): Passage | null => {
  const isStart = ({ prose, line }: RunMoment, k: number): boolean =>
    line === 0 || (prose !== '' && prose !== run[k - 1]?.prose)
  const from = run.findLastIndex((moment, k) => k <= index && isStart(moment, k))
  const next = run.findIndex((moment, k) => k > index && isStart(moment, k))
  const prose = run[from]?.prose ?? ''
  return prose === '' ? null : { prose, from, to: (next < 0 ? run.length : next) - 1 }
}

/** Returns the passage of the step to which the user has jumped, or else that of the next step. */
export const displayedPassageOf = (player: Player): Passage | null => {
  const { run, isPlaying, timeMs, timeline } = player
  const isOnStep = !isPlaying && timeMs > 0 && timeline.timesMs.includes(timeMs)
  return passageAt(run, Math.min(momentIndexOf(player) + (isOnStep ? 0 : 1), run.length - 1))
}

/**
 * Returns the next timer that fires among servers that can reach one another. A leader sends
 * heartbeats. Without a leader, the server with the shortest election timeout starts an election.
 */
const nextTimerCommand = (
  { constants, nodes }: Cluster,
  side: readonly Server[],
): string | null => {
  const leader = leaderAmong(side)
  if (leader !== undefined) return `heartbeat ${leader.id}`
  const timeoutMs = ({ id }: Server) => electionTimeoutMs(id, nodes[id]?.timerResets ?? 0)
  const [next] = side
    .filter((server) => mayCampaign(constants, server))
    .toSorted((a, b) => timeoutMs(a) - timeoutMs(b))
  return next === undefined ? null : `timeout ${next.id}`
}

/**
 * Returns the next command of a free-running cluster, or null if nothing can happen. Messages are
 * delivered in send order. If none are in flight, a timer fires. The two sides of a partition take
 * turns.
 */
const nextAutomaticCommand = (run: ScenarioRun): string | null => {
  const { cluster } = lastOf(run)
  const [message] = cluster.inFlight
  if (message !== undefined) return `deliver first ${message.source} ${message.dest}`
  const timer = run.findLast(({ command }) => /^(heartbeat|timeout) /.test(command))
  const [, source = ''] = timer?.command.split(' ') ?? []
  const servers = runningServers(cluster)
  const otherSide = servers.filter(({ id }) => crosses(cluster.partition, { source, dest: id }))
  return (
    nextTimerCommand(cluster, otherSide) ??
    nextTimerCommand(
      cluster,
      servers.filter((server) => !otherSide.includes(server)),
    )
  )
}

/** A free-running cluster stops after this many moments, in case the page is left open. */
const MAX_MOMENTS = 1500

/** Extends the run two message flights past the playback time, so that deliveries are animated. */
const extendRun = (player: Player): Player => {
  let { run, timeline } = player
  while (endTimeMs(timeline) < player.timeMs + 2 * FLIGHT_MS && run.length < MAX_MOMENTS) {
    const command = nextAutomaticCommand(run)
    const next = command === null ? null : runCommand(run, command)
    if (next?._tag !== 'Right') break
    run = next.right
    timeline = timelineOf(run)
  }
  return { ...player, run, timeline }
}

/** Advances playback by `ms` milliseconds, stopping early at a pause point or at the end. */
export const advance = (player: Player, ms: number): Player => {
  if (!player.isPlaying) return player
  const extended = player.isFreeRunning ? extendRun(player) : player
  const pauseMs = nextPauseMs(extended)
  const timeMs = Math.min(pauseMs, player.timeMs + ms)
  return { ...extended, timeMs, isPlaying: timeMs < pauseMs }
}

/** Resumes playback. At the end of the run, the cluster starts running by itself. */
export const resume = (player: Player): Player => ({
  ...player,
  isPlaying: true,
  isFreeRunning: isAtEnd(player),
  resumeIndex: momentIndexOf(player) + 1,
})

/** Lets the cluster run by itself after the existing moments have played. */
export const runFreely = (player: Player): Player => ({
  ...player,
  isPlaying: true,
  isFreeRunning: true,
})

/**
 * Pauses playback. A free-running cluster first plays the moments that it has already generated.
 */
export const pause = (player: Player): Player => ({
  ...player,
  isPlaying: player.isFreeRunning,
  isFreeRunning: false,
})

/** Pauses the player at the moment with the given index. */
export const seek = (player: Player, index: number): Player => ({
  ...player,
  timeMs:
    index >= player.run.length - 1
      ? endTimeMs(player.timeline)
      : (player.timeline.timesMs[index] ?? 0),
  isPlaying: false,
  isFreeRunning: false,
})

/** Returns true if the player is paused before the last moment, so a command would fork the run. */
export const isRewound = (player: Player): boolean =>
  !player.isPlaying && momentIndexOf(player) < player.run.length - 1

/**
 * Executes commands in order and resumes playback. If the player is paused or free-running, the
 * commands replace everything after the displayed moment. Otherwise, they are appended to the run.
 *
 * Returns Left with an error message if a command fails.
 */
export const executeCommands = (
  player: Player,
  ...commands: readonly string[]
): Either<string, Player> => {
  const replacesFuture = player.isFreeRunning || !player.isPlaying
  const before = replacesFuture ? upTo(player.run, momentIndexOf(player)) : player.run
  let run = before
  for (const command of commands) {
    const next = runCommand(run, command)
    if (next._tag === 'Left') return next
    run = next.right
  }
  const timeline = timelineOf(run)
  // Skip most of the pause before the first new moment, so that a click has a prompt effect.
  const skipToMs = (timeline.timesMs[before.length] ?? 0) - FLIGHT_MS / 2
  const previousMs = timeline.timesMs[before.length - 1] ?? 0
  const timeMs =
    replacesFuture && !player.isFreeRunning ? Math.max(previousMs, skipToMs) : player.timeMs
  const next = { ...player, run, timeline, timeMs, isPlaying: true, resumeIndex: before.length }
  return right(player.isFreeRunning ? extendRun(next) : next)
}
