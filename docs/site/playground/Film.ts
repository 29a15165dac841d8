/**
 * A run as something to look at: when each of its moments is, where each message is meanwhile, and
 * how much is left of each election timeout. The core knows no time; this is the time of the
 * onlooker, in milliseconds, and follows from the run alone.
 */
import type { Message } from '../../../src/raft/Message.ts'
import type { ServerId } from '../../../src/raft/Server.ts'
import type { Moment, Run } from '../../../src/sim/scenario/Run.ts'

/** From one server to another, if nobody holds it up. */
export const FLIGHT = 800
/** Between two messages that arrive. */
const BEAT = 130
/** Before a timeout, so that its ring is seen to run out. */
const PATIENCE = 1300
const PAUSE = 350

export interface Flight {
  readonly message: Message
  readonly sentAt: number
  /** null: it is still on its way. */
  readonly endsAt: number | null
  readonly isLost: boolean
  /** The numbers of the moments in which it was sent and delivered; null: it was not. */
  readonly sent: number
  readonly received: number | null
  /** Where on its way it waits to be delivered, between 0 and 1: those of one way not at one place. */
  readonly waits: number
}

/** An election timeout, which begins anew whenever a server has no reason to doubt its leader. */
interface Timer {
  readonly from: number
  /** When it runs out, as far as the run tells; otherwise when it would. */
  readonly until: number
}

export interface Film {
  /** One for each moment. */
  readonly times: readonly number[]
  readonly flights: readonly Flight[]
  readonly timers: Readonly<Record<ServerId, readonly Timer[]>>
}

/** How long a lost message is seen to fall. */
const FALL = 500

/** When all has come to rest. */
export const endOf = ({ times }: Film): number => (times.at(-1) ?? 0) + FALL

/** The number of the moment that is seen at a time. */
export const momentAt = ({ times }: Film, time: number): number =>
  Math.max(
    0,
    times.findLastIndex((at) => at <= time),
  )

/** Not half-way, where it would lie on one that comes the other way. */
const WAITING = [0.43, 0.3, 0.64, 0.2, 0.76]

/** Where on its way a message waits that has so many of the same way beside it. */
export const waitsAt = (beside: number): number => WAITING[beside % WAITING.length] ?? 0.5

interface Way {
  readonly flights: readonly Flight[]
  /** Those on their way, in the order of the stage. */
  readonly open: readonly number[]
}

const sameWay = (a: Message, b: Message): boolean => a.source === b.source && a.dest === b.dest

/** Which of the messages on the way have gone, and which are new: the stage keeps them in order. */
const carryOn = (
  { flights, open }: Way,
  { stage, command }: Moment,
  number: number,
  time: number,
): Way => {
  const isLost = !command.startsWith('deliver')
  const all = [...flights]
  const still: number[] = []
  for (const at of open) {
    const flight = all[at]
    if (flight === undefined) continue
    if (stage.onTheWay[still.length] === flight.message) still.push(at)
    else all[at] = { ...flight, endsAt: time, isLost, received: isLost ? null : number }
  }
  for (const message of stage.onTheWay.slice(still.length)) {
    const beside = still.filter((at) => {
      const other = all[at]?.message
      return other !== undefined && sameWay(other, message)
    }).length
    still.push(all.length)
    const unended = { endsAt: null, received: null, isLost: false }
    all.push({ message, sentAt: time, sent: number, ...unended, waits: waitsAt(beside) })
  }
  return { flights: all, open: still }
}

/** When a moment is, if the one before it was at `before`. */
const timeOf = ({ command, quiet }: Moment, before: number, { flights, open }: Way): number => {
  if (quiet) return before
  const [verb, which, source, dest] = command.split(' ')
  if (verb === 'timeout') return before + PATIENCE
  if (verb !== 'deliver') return before + PAUSE
  const flight = open
    .map((at) => flights[at])
    .find((one) => one?.message.source === source && one?.message.dest === dest)
  const sentAt = which === 'first' && flight !== undefined ? flight.sentAt : before
  return Math.max(before + BEAT, sentAt + FLIGHT)
}

/** Between 0 and 1, always the same for the same server and timeout: it only has to look random. */
const chance = (id: ServerId, count: number): number => {
  let hash = 7 + count * 37
  for (const sign of id) hash = (hash * 31 + (sign.codePointAt(0) ?? 0) * 17) % 1009
  return hash / 1009
}

/** Between T and 2 T, as the paper has it. */
export const patienceOf = (id: ServerId, count: number): number => 4500 * (1 + chance(id, count))

const timersOf = (run: Run, times: readonly number[], id: ServerId): readonly Timer[] => {
  const timers: Timer[] = []
  let from = 0
  let count = 0
  run.forEach(({ stage, command }, k) => {
    const timer = stage.machines[id]?.timer ?? 0
    const time = times[k] ?? 0
    if (timer === count) return
    timers.push({ from, until: command === `timeout ${id}` ? time : from + patienceOf(id, count) })
    from = time
    count = timer
  })
  return [...timers, { from, until: from + patienceOf(id, count) }]
}

export const filmOf = (run: Run): Film => {
  const times: number[] = []
  let way: Way = { flights: [], open: [] }
  for (const moment of run) {
    const time = times.length === 0 ? 0 : timeOf(moment, times.at(-1) ?? 0, way)
    way = carryOn(way, moment, times.length, time)
    times.push(time)
  }
  const timers = Object.fromEntries(
    run[0].stage.constants.servers.map((id) => [id, timersOf(run, times, id)]),
  )
  return { times, flights: way.flights, timers }
}

/** How much of its election timeout a server has left, between 0 and 1. */
export const patienceLeft = ({ timers }: Film, id: ServerId, time: number): number => {
  const timer = timers[id]?.findLast(({ from }) => from <= time)
  if (timer === undefined) return 1
  return Math.min(1, Math.max(0, 1 - (time - timer.from) / (timer.until - timer.from)))
}

/** A message that is seen at a time. */
export interface Seen {
  readonly flight: Flight
  /** Between 0, where it was sent, and 1, where it is bound for. */
  readonly place: number
  /** Between 0 and 1: how much of it is left, when it is lost. */
  readonly strength: number
}

const placeAt = ({ sentAt, endsAt, isLost, waits }: Flight, time: number): number => {
  const half = FLIGHT / 2
  const out = Math.min(1, (time - sentAt) / half) * waits
  if (endsAt === null || isLost) return out
  const quick = endsAt - sentAt < FLIGHT
  if (quick) return Math.min(1, (time - sentAt) / (endsAt - sentAt || 1))
  return time < endsAt - half ? out : waits + (1 - waits) * (1 - (endsAt - time) / half)
}

/** The messages on their way at a time. */
export const seenAt = ({ flights }: Film, time: number): readonly Seen[] =>
  flights.flatMap((flight) => {
    const { sentAt, endsAt, isLost } = flight
    const fading = isLost ? FALL : 0
    if (time < sentAt || (endsAt !== null && time >= endsAt + fading)) return []
    const strength = endsAt === null || time < endsAt ? 1 : 1 - (time - endsAt) / FALL
    return [{ flight, place: placeAt(flight, time), strength }]
  })
