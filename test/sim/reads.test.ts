/** Checks for stale reads under simulated faults. Virtual time lets these tests cover leases. */
import test from 'ava'
import type { Options } from '../../src/raft/Constants.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { type SimulationConfig, defaultConfig } from '../../src/sim/Config.ts'
import { simulate } from '../../src/sim/Simulation.ts'
import type { SimulationStats } from '../../src/sim/Stats.ts'
import { namesOf } from '../../src/trace/RaftTrace.ts'
import { sweep } from '../Sweep.ts'

const configOf = (seed: number, options: Options): SimulationConfig => ({
  ...defaultConfig,
  servers: 3,
  voters: 3,
  steps: 3000,
  seed,
  options,
  loss: 0.05,
  duplicate: 0.05,
  crash: 0.01,
  partition: 0.005,
  reads: 100,
  transfers: options.LeadershipTransfer ? 2 : 0,
})

/**
 * Runs a simulation and returns its statistics and the number of stale reads. A read is stale if
 * the server has not applied every entry that was committed before the read started.
 */
const staleReads = (
  config: SimulationConfig,
): { readonly stale: number; readonly stats: SimulationStats } => {
  const run = simulate(config)
  const requiredIndex = new Map<string, number>()
  let committed = 0
  let stale = 0
  for (;;) {
    const next = run.next()
    if (next.done === true) return { stale, stats: next.value }
    const { line, server } = next.value
    const actions = namesOf(line)
    const before = committed
    committed = Math.max(committed, server.commitIndex)
    if (actions.includes('BeginReadRound')) requiredIndex.set(server.id, before)
    if (actions.includes('ServeRead') && server.lastApplied < (requiredIndex.get(server.id) ?? 0))
      stale += 1
    if (actions.includes('ServeLeaseRead') && server.lastApplied < before) stale += 1
  }
}

test('ReadIndex never serves a stale read', (t) => {
  const options = optionsNamed(['ReadIndex', 'LeaderNoOp'])
  for (const seed of sweep([1, 2, 3, 4, 5], 1)) {
    const { stale, stats } = staleReads(configOf(seed, options))
    t.is(stale, 0, `seed ${seed}`)
    t.true(stats.readRounds > 100 && stats.readsServed > 50 && stats.leaseReads === 0)
  }
})

test('LeaseRead never serves a stale read, despite crashes and leadership transfers', (t) => {
  const options = optionsNamed([
    'ReadIndex',
    'LeaseRead',
    'CheckQuorum',
    'PreVote',
    'LeaderNoOp',
    'LeadershipTransfer',
  ])
  for (const seed of sweep([1, 2, 3, 4, 5], 1)) {
    const { stale, stats } = staleReads(configOf(seed, options))
    t.is(stale, 0, `seed ${seed}`)
    t.true(stats.leaseReads > 50 && stats.leaders > 2)
  }
})
