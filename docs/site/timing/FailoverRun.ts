/**
 * Simulates a five-server cluster under steady client load, and crashes its leader halfway through.
 */
import { defaultConfig } from '../../../src/sim/Config.ts'
import type { ElectionTiming } from './Elections.ts'
import { run, start } from '../../../src/sim/Simulation.ts'
import { newWorld, nodeOf } from '../../../src/sim/World.ts'

/** The simulated duration of the run. */
export const DURATION_MS = 3000

/** The times of a run's events, in milliseconds since its start. */
export interface FailoverRun {
  /** The start time of each term. */
  readonly elections: readonly number[]
  /** The commit time of each entry. */
  readonly commits: readonly number[]
  /** Null if there was no leader to crash. */
  readonly crash: number | null
}

/** Simulates one run with a reliable network. The crashed leader does not restart. */
export const simulateFailover = (times: ElectionTiming): FailoverRun => {
  const heartbeat = times.electionTimeout.least / 2
  const reliable = { loss: 0, duplicate: 0, crash: 0, steps: Infinity }
  const config = { ...defaultConfig, ...reliable, ...times, heartbeat, requests: 40 }
  const world = newWorld(config)
  const { stats } = world
  const elections: number[] = []
  const commits: number[] = []
  let crash: number | null = null
  start(world)
  for (const { server } of run(world)) {
    if (stats.time > DURATION_MS) break
    while (elections.length < stats.terms) elections.push(stats.time)
    while (commits.length < stats.committed) commits.push(stats.time)
    if (crash !== null || stats.time < DURATION_MS / 2 || server.role._tag !== 'Leader') continue
    crash = stats.time
    nodeOf(world, server.id).up = false
  }
  return { elections, commits, crash }
}
