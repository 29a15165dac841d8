/** Some seconds of five servers whose clients keep asking, and whose leader crashes half-way. */
import { defaultConfig } from '../../../src/sim/Config.ts'
import type { Times } from '../../../src/sim/Elections.ts'
import { run, start } from '../../../src/sim/Simulation.ts'
import { newWorld } from '../../../src/sim/World.ts'

/** Milliseconds. */
export const LENGTH = 3000

/** When what happened, in milliseconds. */
export interface Course {
  /** One for each term. */
  readonly elections: readonly number[]
  /** One for each entry. */
  readonly commits: readonly number[]
  /** null: there was no leader to crash. */
  readonly crash: number | null
}

export const courseOf = (times: Times): Course => {
  const heartbeat = times.electionTimeout.least / 2
  const reliable = { loss: 0, duplicate: 0, crash: 0, steps: Infinity }
  const config = { ...defaultConfig, ...reliable, ...times, heartbeat, requests: 40 }
  const world = newWorld(config, {}, () => undefined)
  const { tally, nodes } = world
  const elections: number[] = []
  const commits: number[] = []
  let crash: number | null = null
  start(world)
  for (const { server } of run(world)) {
    if (tally.time > LENGTH) break
    while (elections.length < tally.terms) elections.push(tally.time)
    while (commits.length < tally.committed) commits.push(tally.time)
    if (crash !== null || tally.time < LENGTH / 2 || server.role._tag !== 'Leader') continue
    crash = tally.time
    for (const node of nodes.filter(({ id }) => id === server.id)) {
      node.up = false
      node.life += 1
    }
  }
  return { elections, commits, crash }
}
