/** The playback state of a run. It is immutable, and each user action returns a new `Player`. */
import type { Either } from 'fp-ts/lib/Either.js'
import { right } from 'fp-ts/lib/Either.js'
import { automaticStep } from './FreeRunning.ts'
import { endTimeMs, type Timeline, timelineOf, FLIGHT_MS, momentIndexAt } from './Timeline.ts'
import {
  runCommand,
  lastOf,
  type RunMoment,
  type ScenarioRun,
  upTo,
} from '../../../src/sim/scenario/Run.ts'

export interface Player {
  readonly run: ScenarioRun
  readonly timeline: Timeline
  readonly timeMs: number
  readonly isPlaying: boolean
  /**
   * True if the player extends the run automatically, as if the cluster were running by itself. The
   * moments after the displayed one then exist only to animate the messages, even during a pause.
   */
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
        .map((line) => line.trim().replace(' -> ', ' → '))

export const isAtLastStep = (player: Player): boolean =>
  momentIndexOf(player) === player.run.length - 1

/** Returns the run up to the displayed moment. */
export const playedRunOf = (player: Player): ScenarioRun => upTo(player.run, momentIndexOf(player))

/** Returns the run without the moments that a free-running cluster has generated ahead of playback. */
export const settledRunOf = (player: Player): ScenarioRun =>
  player.isFreeRunning ? playedRunOf(player) : player.run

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

/** Extends the run two message flights past the playback time, so that deliveries are animated. */
const extendRun = (player: Player): Player => {
  let { run, timeline } = player
  while (endTimeMs(timeline) < player.timeMs + 2 * FLIGHT_MS) {
    const next = automaticStep(run)
    if (next._tag === 'Left') break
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

/** Returns the reason that a free-running cluster has stopped by itself, or null if it has not. */
export const stopReasonOf = (player: Player): string | null => {
  if (!player.isFreeRunning || player.isPlaying || !isAtLastStep(player)) return null
  const next = automaticStep(player.run)
  return next._tag === 'Left' ? next.left : null
}

/** Resumes playback. By default, the cluster runs by itself if no step is left to play. */
export const resume = (
  player: Player,
  isFreeRunning = player.isFreeRunning || isAtLastStep(player),
): Player => ({
  ...player,
  isPlaying: true,
  isFreeRunning,
  resumeIndex: momentIndexOf(player) + 1,
})

/** Lets the cluster run by itself after the existing moments have played. */
export const runFreely = (player: Player): Player => ({
  ...player,
  isPlaying: true,
  isFreeRunning: true,
})

export const pause = (player: Player): Player => ({ ...player, isPlaying: false })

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

/** Returns true if the run has steps after the displayed one, which a command would replace. */
export const hasLaterSteps = (player: Player): boolean =>
  !player.isFreeRunning && !isAtLastStep(player)

/** Returns the played run, without a comment whose remaining steps will now never happen. */
const forkPointOf = (player: Player): ScenarioRun => {
  const played = playedRunOf(player)
  const passage = hasLaterSteps(player) ? passageAt(player.run, played.length) : null
  const [first, ...others] = played
  const unlabeled = (moment: RunMoment, k: number): RunMoment =>
    passage !== null && k >= passage.from ? { ...moment, prose: '', line: 0 } : moment
  return [unlabeled(first, 0), ...others.map((moment, k) => unlabeled(moment, k + 1))]
}

/**
 * Replaces everything after the displayed moment with the commands, and plays them. The first takes
 * effect at once, so that a command that follows immediately cannot replace it.
 *
 * Returns Left with an error message if a command fails.
 */
export const executeCommands = (
  player: Player,
  ...commands: readonly string[]
): Either<string, Player> => {
  const before = forkPointOf(player)
  let run = before
  for (const command of commands) {
    const next = runCommand(run, command)
    if (next._tag === 'Left') return next
    run = next.right
  }
  const timeline = timelineOf(run)
  return right({
    run,
    timeline,
    timeMs: timeline.timesMs[before.length] ?? endTimeMs(timeline),
    isPlaying: true,
    isFreeRunning: player.isFreeRunning && player.isPlaying,
    resumeIndex: before.length,
  })
}
