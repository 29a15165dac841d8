/** A run, and where in it somebody looks: each of the things that one can do makes another such value. */
import type { Either } from 'fp-ts/lib/Either.js'
import { right } from 'fp-ts/lib/Either.js'
import { mayCampaign } from '../../../src/raft/LeaderElection.ts'
import { leaderOf } from './Look.ts'
import { endOf, type Film, filmOf, FLIGHT, momentAt, patienceOf } from './Film.ts'
import { follow, lastOf, type Moment, type Run, upTo } from '../../../src/sim/scenario/Run.ts'

export interface Player {
  readonly run: Run
  readonly film: Film
  readonly time: number
  readonly isPlaying: boolean
  /** The run goes on by itself, as a cluster does. */
  readonly isAlive: boolean
  /** The moment from which on it plays: up to where the author of the scenario says something else. */
  readonly from: number
}

/** Where the story begins. */
export const playerOf = (run: Run): Player => ({
  run,
  film: filmOf(run),
  time: 0,
  isPlaying: false,
  isAlive: false,
  from: 0,
})

/** The number of the moment that is seen. */
export const numberOf = ({ film, time }: Player): number => momentAt(film, time)

export const momentOf = (player: Player): Moment =>
  player.run[numberOf(player)] ?? lastOf(player.run)

/** What has just happened, in words: what is sent is seen, and so is what a scenario shows. */
export const toldOf = ({ command, told }: Moment): readonly string[] =>
  /^(show|messages)\b/.test(command)
    ? []
    : told.filter((line) => !line.startsWith('  ->')).map((line) => line.trim())

export const isAtEnd = (player: Player): boolean => player.time >= endOf(player.film)

/** When the author says something else, which is to be read first; otherwise the end. */
const restAfter = ({ run, film, from }: Player): number => {
  const next = run.findIndex(
    ({ prose, quiet }, k) => k > from && !quiet && prose !== '' && prose !== run[k - 1]?.prose,
  )
  return next < 0 ? endOf(film) : Math.max(0, (film.times[next] ?? 0) - 1)
}

/** What the author says of what comes next. */
export const proseOf = (player: Player): string =>
  (player.run[numberOf(player) + 1] ?? momentOf(player)).prose

/**
 * What happens next if nobody interferes: messages arrive in their order; then the leader sends its
 * heartbeats, or whoever has the least patience begins an election.
 */
const byItself = ({ stage }: Moment): string | null => {
  const [message] = stage.onTheWay
  if (message !== undefined) return `deliver first ${message.source} ${message.dest}`
  const leader = leaderOf(stage)
  if (leader !== undefined) return `heartbeat ${leader.id}`
  const up = Object.values(stage.machines).filter((machine) => machine.up)
  const patience = ({ server, timer }: (typeof up)[number]) => patienceOf(server.id, timer)
  const next = up
    .filter(({ server }) => mayCampaign(stage.constants, server))
    .toSorted((a, b) => patience(a) - patience(b))[0]
  return next === undefined ? null : `timeout ${next.server.id}`
}

/** A run that nobody looks after any more comes to rest. */
const LONGEST = 1500

/** So far that each message which arrives soon is on its way there. */
const grown = (player: Player): Player => {
  let { run, film } = player
  while (endOf(film) < player.time + 2 * FLIGHT && run.length < LONGEST) {
    const command = byItself(lastOf(run))
    const next = command === null ? null : follow(run, command)
    if (next?._tag !== 'Right') break
    run = next.right
    film = filmOf(run)
  }
  return { ...player, run, film }
}

/** The player so many milliseconds later. */
export const later = (player: Player, ms: number): Player => {
  if (!player.isPlaying) return player
  const on = player.isAlive ? grown(player) : player
  const rest = restAfter(on)
  const time = Math.min(rest, player.time + ms)
  return { ...on, time, isPlaying: time < rest }
}

/** Plays what there is; whoever has seen it all sees how the cluster goes on by itself. */
export const playing = (player: Player): Player => ({
  ...player,
  isPlaying: true,
  isAlive: isAtEnd(player),
  from: numberOf(player) + 1,
})

/** A cluster that goes on by itself first comes to rest: nothing stops in the air. */
export const paused = (player: Player): Player => ({
  ...player,
  isPlaying: player.isAlive,
  isAlive: false,
})

/** At a moment, given by its number. */
export const at = (player: Player, number: number): Player => ({
  ...player,
  time: number >= player.run.length - 1 ? endOf(player.film) : (player.film.times[number] ?? 0),
  isPlaying: false,
  isAlive: false,
})

/** Whether there is more of the run than is seen, which another beginning would take back. */
export const isInThePast = (player: Player): boolean =>
  !player.isPlaying && numberOf(player) < player.run.length - 1

/**
 * Does something now, or several things, one after the other. Whoever has gone back begins another run
 * there; what is still under way because of what was done before is waited for.
 *
 * @returns left: why it cannot be done
 */
export const act = (player: Player, ...commands: readonly string[]): Either<string, Player> => {
  const isNow = player.isAlive || !player.isPlaying
  const before = isNow ? upTo(player.run, numberOf(player)) : player.run
  let run = before
  for (const command of commands) {
    const next = follow(run, command)
    if (next._tag === 'Left') return next
    run = next.right
  }
  const film = filmOf(run)
  // Nobody who has clicked wants to wait for the clock.
  const soon = (film.times[before.length] ?? 0) - FLIGHT / 2
  const began = film.times[before.length - 1] ?? 0
  const time = isNow && !player.isAlive ? Math.max(began, soon) : player.time
  const next = { ...player, run, film, time, isPlaying: true, from: before.length }
  return right(player.isAlive ? grown(next) : next)
}
