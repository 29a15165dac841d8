/** The links, disks and clients that all contestants share. They run in virtual time. */
import assert from 'node:assert/strict'
import { newRng } from '../../../src/sim/Rng.ts'
import { type LinkSettings, newLink } from '../../../src/sim/Link.ts'
import {
  type Contestant,
  ELECTION_TIMEOUT_MS,
  ENTRY_OVERHEAD_BYTES,
  type RunningContestant,
  type StartedSend,
  TICK_MS,
} from './Contestant.ts'

export interface NetworkTrial {
  readonly link: LinkSettings
  /** The probability that a message is lost. */
  readonly loss?: number
  /** The maximum of a random extra delay per message, which reorders messages. */
  readonly jitterMs?: number
  readonly seed?: number
  /** The number of clients, each with one command at a time. By default, there is no limit. */
  readonly clients?: number
  /** The time between commands. By default, the clients send as early as they can. */
  readonly intervalMs?: number
  /** The total number of commands. */
  readonly commands: number
  readonly commandBytes: number
  /** The time from the first command to the only read. By default, there is no read. */
  readonly readAfterMs?: number
}

export interface TrialMetrics {
  /** The time from the first command until the leader has applied the last one. */
  readonly durationMs: number
  readonly commandsPerSecond: number
  /** The mean time from a command's arrival until the leader has applied it. */
  readonly latencyMs: number
  /** The further time until both followers have applied the last command. */
  readonly lagMs: number
  /** The bytes that the leader sent per follower, divided by the size of all entries. */
  readonly wireRatio: number
  /** The latency of the read, or 0 if there was none. */
  readonly readMs: number
}

/** A trial ends early if the leader steps down, or after an hour of virtual time. */
export type TrialOutcome = TrialMetrics | 'deposed' | 'stalled'

/** The size of a message without its entries. */
const MESSAGE_OVERHEAD_BYTES = 150
const SYNC_MS = 1
/** The resolution of the clock. A contestant gets all events of one step in a single turn. */
const STEPS_PER_MS = 10
/** The time at which the commands and the faults start. The election is over by then. */
const START_MS = 3 * ELECTION_TIMEOUT_MS
const LIMIT_MS = 3_600_000

/**
 * Returns a function that starts a write, and returns the time at which the write is durable. The
 * writes that arrive during a sync share the next sync.
 */
const newDisk = () => {
  let syncStartMs = -Infinity
  return (nowMs: number): number => {
    if (syncStartMs < nowMs) syncStartMs = Math.max(nowMs, syncStartMs + SYNC_MS)
    return syncStartMs + SYNC_MS
  }
}

/** Returns the number of commands that the clients have sent, given the number that have a result. */
const commandsSent = (trial: NetworkTrial, elapsedMs: number, answered: number): number => {
  const { commands, clients = Infinity, intervalMs } = trial
  const scheduled = intervalMs === undefined ? Infinity : Math.floor(elapsedMs / intervalMs) + 1
  return elapsedMs < 0 ? 0 : Math.min(commands, answered + clients, scheduled)
}

const drive = async ({ turn }: RunningContestant, trial: NetworkTrial): Promise<TrialOutcome> => {
  const { commands, loss = 0, jitterMs = 0, seed = 1, readAfterMs = Infinity } = trial
  const entryBytes = ENTRY_OVERHEAD_BYTES + trial.commandBytes
  const rng = newRng(seed)
  const servers = [0, 1, 2]
  const disks = servers.map(newDisk)
  const links = servers.map(() => servers.map(() => newLink(trial.link)))

  const due = new Map<number, number[]>()
  const schedule = (atMs: number, id: number): void => {
    const step = Math.round(atMs * STEPS_PER_MS)
    const ids = due.get(step) ?? []
    ids.push(id)
    due.set(step, ids)
  }

  let leaderBytes = 0
  const send = (nowMs: number, { id, from, to, entries }: StartedSend): void => {
    const bytes = MESSAGE_OVERHEAD_BYTES + entries * entryBytes
    const link = links[from]?.[to] ?? assert.fail(`no link from ${from} to ${to}`)
    if (nowMs < START_MS) return schedule(nowMs + trial.link.latencyMs, id)
    const arrivalMs = link(nowMs, bytes)
    if (arrivalMs === null) return
    if (from === 0) leaderBytes += bytes
    if (!rng.happens(loss)) schedule(arrivalMs + rng.fraction() * jitterMs, id)
  }

  let proposed = 0
  let answered = 0
  let stepsWaited = 0
  let durationMs: number | undefined
  let replicatedMs: number | undefined
  let readMs = trial.readAfterMs === undefined ? 0 : undefined
  for (let step = 0; step < LIMIT_MS * STEPS_PER_MS; step++) {
    stepsWaited += proposed - answered
    const nowMs = step / STEPS_PER_MS
    const elapsedMs = nowMs - START_MS
    const isTick = step % (TICK_MS * STEPS_PER_MS) === 0
    const proposals = commandsSent(trial, elapsedMs, answered) - proposed
    const startsRead = elapsedMs === readAfterMs
    if (!due.has(step) && !isTick && proposals === 0 && !startsRead) continue

    const completed = due.get(step) ?? []
    due.delete(step)
    const output = await turn({ nowMs, isTick, completed, proposals, startsRead })
    for (const message of output.sends) send(nowMs, message)
    for (const { id, server } of output.writes)
      schedule(disks[server]?.(nowMs) ?? assert.fail(`no disk ${server}`), id)
    proposed += proposals
    answered = output.applied[0] ?? 0

    if (elapsedMs >= 0 && !output.isLeader) return 'deposed'
    if (output.hasServedRead) readMs ??= elapsedMs - readAfterMs
    if (answered === commands) durationMs ??= elapsedMs
    if (output.applied.every((applied) => applied === commands)) replicatedMs ??= elapsedMs
    if (durationMs !== undefined && replicatedMs !== undefined && readMs !== undefined)
      return {
        durationMs,
        commandsPerSecond: (1000 * commands) / durationMs,
        latencyMs: stepsWaited / STEPS_PER_MS / commands,
        lagMs: replicatedMs - durationMs,
        wireRatio: leaderBytes / (servers.length - 1) / (commands * entryBytes),
        readMs,
      }
  }
  return 'stalled'
}

/** Runs a new cluster until every server has applied every command, and the read has its result. */
export const runTrial = (contestant: Contestant, trial: NetworkTrial): Promise<TrialOutcome> => {
  const running = contestant(trial.commandBytes)
  return drive(running, trial).finally(running.stop)
}
