/**
 * Computes the animation timeline of a run: the time of each moment, the position of each message,
 * and the remaining fraction of each election timeout. The Raft core has no clock, so all times are
 * playback milliseconds that are derived from the run's commands.
 */
import type { Message } from '../../../src/raft/Message.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import type { Cluster } from '../../../src/sim/scenario/Cluster.ts'
import { crosses } from '../../../src/sim/scenario/Partition.ts'
import type { RunMoment, ScenarioRun } from '../../../src/sim/scenario/Run.ts'

/** The travel time of a message that is not delayed. */
export const FLIGHT_MS = 800
/** The minimum interval between two deliveries. */
const DELIVERY_GAP_MS = 130
/** The pause before an election timeout, long enough to watch the server's timer ring run out. */
const TIMEOUT_PAUSE_MS = 1300
const COMMAND_PAUSE_MS = 350

export interface Flight {
  readonly message: Message
  readonly sentAtMs: number
  /**
   * The time of delivery or loss, or null if the message is still in flight at the end of the run.
   */
  readonly endsAtMs: number | null
  readonly isLost: boolean
  /** The indexes of the moments that sent and delivered the message. Null means not delivered. */
  readonly sentIndex: number
  readonly receivedIndex: number | null
  /** The position, from 0 to 1, at which the message waits for delivery. */
  readonly waitProgress: number
  /** The row in which the message travels. No two visible messages share a lane. */
  readonly lane: number
}

/** One period of a server's election timer, starting at a reset. */
interface Timer {
  readonly startMs: number
  /** The time at which the timer fires in this run, or would have fired had it not been reset. */
  readonly deadlineMs: number
}

export interface Timeline {
  /** The playback time of each moment, indexed like the run. */
  readonly timesMs: readonly number[]
  readonly flights: readonly Flight[]
  readonly timers: Readonly<Record<ServerId, readonly Timer[]>>
}

/** The duration of the animation in which a lost message fades out. */
const FADE_MS = 500
/** The opacity at which the fade starts, so that a loss also shows while playback is paused. */
const LOST_OPACITY = 0.9

/** Returns the playback time at which the last animation has finished. */
export const endTimeMs = ({ timesMs }: Timeline): number => (timesMs.at(-1) ?? 0) + FADE_MS

/** Returns the index of the moment that is displayed at a playback time. */
export const momentIndexAt = ({ timesMs }: Timeline, timeMs: number): number =>
  Math.max(
    0,
    timesMs.findLastIndex((at) => at <= timeMs),
  )

/** The position between its sender (0) and its recipient (1) at which a message waits. */
export const WAIT_PROGRESS = 0.5

/**
 * Returns the position on a message's link at which it meets the partition, or null if it does not
 * cross the partition. The servers are drawn in a row, with the partition between two neighbors.
 */
const partitionPosition = ({ constants, partition }: Cluster, message: Message): number | null => {
  if (!crosses(partition, message)) return null
  const { source, dest } = message
  const { servers } = constants
  const row = servers.indexOf(source) < servers.indexOf(dest) ? servers : servers.toReversed()
  const path = row.slice(row.indexOf(source), row.indexOf(dest) + 1)
  const blocked = path.findIndex((id) => crosses(partition, { source, dest: id }))
  return (blocked - 0.5) / (path.length - 1)
}

interface FlightState {
  readonly flights: readonly Flight[]
  /** Indexes into `flights` of the messages still in flight, in the order of `Cluster.inFlight`. */
  readonly open: readonly number[]
}

/** Returns true if a message is in flight or fading out. One that never moved does not fade. */
const isVisibleAt = ({ sentAtMs, endsAtMs, isLost }: Flight, timeMs: number): boolean =>
  timeMs >= sentAtMs &&
  (endsAtMs === null || timeMs < endsAtMs + (isLost && endsAtMs > sentAtMs ? FADE_MS : 0))

const freeLane = (flights: readonly Flight[], timeMs: number): number => {
  const used = new Set(flights.filter((each) => isVisibleAt(each, timeMs)).map(({ lane }) => lane))
  let lane = 0
  while (used.has(lane)) lane += 1
  return lane
}

/**
 * Advances the flights to the given moment. Ends the flights of messages that have left the
 * network, and starts flights for new messages. Relies on `Cluster.inFlight` being in send order.
 */
const advanceFlights = (
  { flights, open }: FlightState,
  { cluster, command }: RunMoment,
  index: number,
  timeMs: number,
): FlightState => {
  const all = [...flights]
  const remaining: number[] = []
  for (const at of open) {
    const flight = all[at]
    if (flight === undefined) continue
    const isLost = !command.startsWith('deliver') || crosses(cluster.partition, flight.message)
    if (cluster.inFlight[remaining.length] === flight.message) remaining.push(at)
    else all[at] = { ...flight, endsAtMs: timeMs, isLost, receivedIndex: isLost ? null : index }
  }
  for (const message of cluster.inFlight.slice(remaining.length)) {
    const barrier = partitionPosition(cluster, message)
    remaining.push(all.length)
    const unfinished = { endsAtMs: null, receivedIndex: null, isLost: false }
    all.push({
      message,
      sentAtMs: timeMs,
      sentIndex: index,
      ...unfinished,
      waitProgress: barrier === null ? WAIT_PROGRESS : barrier * 0.8,
      lane: freeLane(all, timeMs),
    })
  }
  return { flights: all, open: remaining }
}

const QUIET_GAP_MS = 20

/** Returns a moment's playback time, given the time of the previous moment. */
const momentTimeMs = (
  { command, quiet }: RunMoment,
  before: number,
  { flights, open }: FlightState,
): number => {
  // The initial setup takes no time. A later quiet step needs its own time, or it would hide the
  // step before it from the slider and from links.
  if (quiet) return before === 0 ? 0 : before + QUIET_GAP_MS
  const [verb, which, source, dest] = command.split(' ')
  if (verb === 'timeout') return before + TIMEOUT_PAUSE_MS
  if (verb !== 'deliver') return before + COMMAND_PAUSE_MS
  const flight = open
    .map((at) => flights[at])
    .find((candidate) => candidate?.message.source === source && candidate?.message.dest === dest)
  const sentAtMs = which === 'first' && flight !== undefined ? flight.sentAtMs : before
  return Math.max(before + DELIVERY_GAP_MS, sentAtMs + FLIGHT_MS)
}

/** Returns a deterministic pseudorandom number in [0, 1) for a server and its timer reset count. */
const pseudorandom = (id: ServerId, count: number): number => {
  let hash = 7 + count * 37
  for (const char of id) hash = (hash * 31 + (char.codePointAt(0) ?? 0) * 17) % 1009
  return hash / 1009
}

/** Returns a server's election timeout after `count` resets, randomized between T and 2T (§5.2). */
export const electionTimeoutMs = (id: ServerId, count: number): number =>
  4500 * (1 + pseudorandom(id, count))

const timersOf = (run: ScenarioRun, timesMs: readonly number[], id: ServerId): readonly Timer[] => {
  const timers: Timer[] = []
  let startMs = 0
  let count = 0
  run.forEach(({ cluster, command }, k) => {
    const timer = cluster.nodes[id]?.timerResets ?? 0
    const timeMs = timesMs[k] ?? 0
    if (timer === count) return
    timers.push({
      startMs,
      deadlineMs: command === `timeout ${id}` ? timeMs : startMs + electionTimeoutMs(id, count),
    })
    startMs = timeMs
    count = timer
  })
  return [...timers, { startMs, deadlineMs: startMs + electionTimeoutMs(id, count) }]
}

export const timelineOf = (run: ScenarioRun): Timeline => {
  const timesMs: number[] = []
  let state: FlightState = { flights: [], open: [] }
  for (const moment of run) {
    const timeMs = timesMs.length === 0 ? 0 : momentTimeMs(moment, timesMs.at(-1) ?? 0, state)
    state = advanceFlights(state, moment, timesMs.length, timeMs)
    timesMs.push(timeMs)
  }
  const timers = Object.fromEntries(
    run[0].cluster.constants.servers.map((id) => [id, timersOf(run, timesMs, id)]),
  )
  return { timesMs, flights: state.flights, timers }
}

/** Returns the fraction of a server's election timeout that remains at a playback time. */
export const timeoutFractionLeft = ({ timers }: Timeline, id: ServerId, timeMs: number): number => {
  const timer = timers[id]?.findLast(({ startMs }) => startMs <= timeMs)
  if (timer === undefined) return 1
  return Math.min(1, Math.max(0, 1 - (timeMs - timer.startMs) / (timer.deadlineMs - timer.startMs)))
}

/** A message's appearance at one playback time. */
export interface VisibleMessage {
  readonly flight: Flight
  /** The position between the sender (0) and the recipient (1). */
  readonly progress: number
  /** Falls from 1 to 0 after the message is lost. */
  readonly opacity: number
}

const progressAt = (
  { sentAtMs, endsAtMs, isLost, waitProgress }: Flight,
  timeMs: number,
): number => {
  const half = FLIGHT_MS / 2
  const outbound = Math.min(1, (timeMs - sentAtMs) / half) * waitProgress
  if (endsAtMs === null || isLost) return outbound
  const quick = endsAtMs - sentAtMs < FLIGHT_MS
  if (quick) return Math.min(1, (timeMs - sentAtMs) / (endsAtMs - sentAtMs || 1))
  return timeMs < endsAtMs - half
    ? outbound
    : waitProgress + (1 - waitProgress) * (1 - (endsAtMs - timeMs) / half)
}

/** Returns the messages that are in flight or fading out at a playback time. */
export const visibleMessagesAt = (
  { flights }: Timeline,
  timeMs: number,
): readonly VisibleMessage[] =>
  flights.flatMap((flight) => {
    if (!isVisibleAt(flight, timeMs)) return []
    const { endsAtMs } = flight
    const opacity =
      endsAtMs === null || timeMs < endsAtMs
        ? 1
        : LOST_OPACITY * (1 - (timeMs - endsAtMs) / FADE_MS)
    return [{ flight, progress: progressAt(flight, timeMs), opacity }]
  })
