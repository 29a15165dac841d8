/**
 * Clusters with the runtime's settings, in which applying and snapshots take virtual time. A control removes
 * one remedy, to show that the scenario would reveal its absence.
 */
import assert from 'node:assert/strict'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import type { Tuning } from '../../src/host/Host.ts'
import { RUNTIME_OPTIONS, runtimeTuning } from '../../src/node/RuntimeSettings.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { constantsOf, defaultConfig } from '../../src/sim/Config.ts'
import { devicesOf, newHardware, noCosts, type ProcessorCosts } from '../../src/sim/Hardware.ts'
import { chunkedKeyValueStore } from '../../src/sim/KeyValueStore.ts'
import { newLink } from '../../src/sim/Link.ts'
import { crash } from '../../src/sim/Machine.ts'
import { US_PER_MS } from '../../src/sim/Rng.ts'
import { randomLeader, runFor, start, submit } from '../../src/sim/Simulation.ts'
import { type HandledInput, newWorld, nodeOf, type SimulatedServer } from '../../src/sim/World.ts'
import { slowTest } from '../Sweep.ts'

const { electionTimeoutMs, heartbeatMs } = runtimeTuning()
const LINK = { latencyMs: 1, bytesPerMs: 125_000, maxBacklogBytes: Infinity }
/** The interval at which the clients without a pending command submit another one. */
const ROUND_MS = 50
/** The number of keys, and so of chunks in a snapshot. */
const KEYS = 20

const config = {
  ...defaultConfig,
  options: optionsNamed(RUNTIME_OPTIONS),
  servers: 4,
  voters: 3,
  loss: 0,
  duplicate: 0,
  crash: 0,
  requests: 0,
  reads: 0,
  delay: { least: 0, most: 0 },
}
const constants = { ...constantsOf(config), machine: chunkedKeyValueStore(1) }

const backlogOf = ({ host: { server } }: SimulatedServer): number =>
  server.commitIndex - server.lastApplied

/** Returns three voters that have elected a leader, and a spare server, s4. */
const startCluster = (tuning: Partial<Tuning> = {}) => {
  const writes = { submitted: 0, succeeded: 0, failed: 0 }
  const successTimesUs: number[] = []
  const observe = ({ effects }: HandledInput): void => {
    for (const effect of effects) {
      if (effect._tag !== 'Reply' || effect.id.request._tag !== 'ClientRequest') continue
      if (E.isLeft(effect.result)) writes.failed++
      else {
        writes.succeeded++
        successTimesUs.push(world.nowUs)
      }
    }
  }
  const hardware = newHardware(constants.servers, LINK, 1)
  const hostSettings = { ...runtimeTuning(), ...tuning, constants }
  const world = newWorld(config, { hardware, hostSettings, observe })
  start(world)
  runFor(world, 2 * electionTimeoutMs.most)
  const leader = randomLeader(world) ?? assert.fail('no leader was elected')
  const followers = world.nodes.slice(0, config.voters).filter((node) => node !== leader)

  const charge = (nodes: readonly SimulatedServer[], costs: Partial<ProcessorCosts>): void => {
    for (const { id } of nodes) devicesOf(hardware, id).costs = { ...noCosts, ...costs }
  }
  /** Runs clients that have one pending command each. Returns the longest time without a success. */
  const write = (clients: number, durationMs: number): number => {
    const startUs = world.nowUs
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += ROUND_MS) {
      const node = randomLeader(world) ?? leader
      const goal = writes.succeeded + writes.failed + clients
      for (; writes.submitted < goal; writes.submitted++)
        submit(world, node, { _tag: 'ClientRequest', value: `set k${writes.submitted % KEYS} x` })
      runFor(world, ROUND_MS)
    }
    const timesUs = [startUs, ...successTimesUs.filter((timeUs) => timeUs > startUs)]
    const pausesUs = timesUs.map((timeUs, k) => (timesUs[k + 1] ?? world.nowUs) - timeUs)
    return Math.max(...pausesUs) / US_PER_MS
  }
  return { world, hardware, leader, followers, writes, charge, write }
}

const UNDISTURBED = { terms: 1, stepDowns: 0 }

for (const applyMs of [8, 100]) {
  test(`200 clients cause no election if applying takes ${applyMs} ms`, (t) => {
    const { world, writes, charge, write } = startCluster()
    charge(world.nodes, { applyMs })
    write(200, 500 * applyMs)
    t.like(world.stats, UNDISTURBED)
    t.is(writes.failed, 0)
    t.true(writes.succeeded > 400)
  })

  slowTest(`control: without a time limit, applying for ${applyMs} ms causes elections`, (t) => {
    const { world, charge, write } = startCluster()
    charge(world.nodes, { applyMs })
    for (const node of world.nodes) node.applying = { ...node.applying, maxSpentMs: Infinity }
    write(200, 500 * applyMs)
    t.true(world.stats.terms > 1)
  })
}

test('a leader that always has more commands than it can apply takes snapshots', (t) => {
  const { leader, charge, write } = startCluster({ snapshotEvery: 100 })
  charge([leader], { applyMs: 8 })
  for (let round = 0; round < 3; round++) {
    const before = leader.host.server.snapshot.lastIncludedIndex
    write(200, 2000)
    t.true(backlogOf(leader) > 0)
    t.true(leader.host.server.snapshot.lastIncludedIndex > before)
  }
})

test('followers acknowledge commands while they replay their logs in a rolling restart', (t) => {
  const { world, followers, writes, charge, write } = startCluster()
  write(1000, ROUND_MS)
  charge(world.nodes, { applyMs: 8 })
  for (const follower of followers) {
    crash(world, follower)
    t.true(write(1, 3000) < heartbeatMs)
  }
  t.true(followers.every((follower) => backlogOf(follower) > 100))
  t.true(write(1, 9000) < heartbeatMs)
  t.deepEqual(followers.map(backlogOf), [0, 0])
  t.like(world.stats, UNDISTURBED)
  t.is(writes.failed, 0)
})

test('followers that are slower than their leader bound their backlog and take snapshots', (t) => {
  const { world, followers, charge, write } = startCluster({ snapshotEvery: 100 })
  charge(followers, { applyMs: 20 })
  write(5, 10_000)
  t.like(world.stats, { ...UNDISTURBED, installed: 0 })
  for (const follower of followers) {
    t.true(backlogOf(follower) < 100)
    t.true(follower.host.server.snapshot.lastIncludedIndex > 200)
  }
})

slowTest('control: without throttling, slow followers fall ever further behind', (t) => {
  const { followers, charge, write } = startCluster({ snapshotEvery: 100 })
  charge(followers, { applyMs: 20 })
  for (const node of followers) node.applying = { ...node.applying, maxBehindMs: Infinity }
  write(5, 10_000)
  for (const follower of followers) {
    t.true(backlogOf(follower) > 400)
    t.is(follower.host.server.snapshot.lastIncludedIndex, 0)
  }
})

test('a throttled follower stays in the quorum of a leader that has compacted its next entry', (t) => {
  const { world, leader, followers, charge, write } = startCluster({ snapshotEvery: 300 })
  const [slow, fast] = followers
  assert(slow !== undefined && fast !== undefined)
  charge([slow], { applyMs: 100 })
  write(100, ROUND_MS)
  runFor(world, 2 * electionTimeoutMs.most)
  write(100, 2 * ROUND_MS)
  t.true(slow.host.server.log.length < leader.host.server.snapshot.lastIncludedIndex)
  world.config = { ...config, downtime: { least: 60_000, most: 60_000 } }
  crash(world, fast)
  runFor(world, 5 * electionTimeoutMs.most)
  t.like(world.stats, UNDISTURBED)
})

/** Writing about 100 MB takes longer than an election timeout. */
const BACKGROUND = { snapshotMs: 1500 }
const BLOCKING = { ...BACKGROUND, snapshotSliceMs: Infinity }

test('background snapshots cause no election and no pause', (t) => {
  const { world, writes, charge, write } = startCluster({ snapshotEvery: 100 })
  charge(world.nodes, BACKGROUND)
  t.true(write(2, 7000) < heartbeatMs)
  t.like(world.stats, { ...UNDISTURBED, snapshots: 6 })
  t.is(writes.failed, 0)
})

slowTest('control: blocking snapshots cause elections', (t) => {
  const { world, charge, write } = startCluster({ snapshotEvery: 100 })
  charge(world.nodes, BLOCKING)
  t.true(write(2, 7000) > electionTimeoutMs.most)
  t.true(world.stats.terms > 1)
})

/** Asks to add s4, whose snapshot transfer takes longer than the interval between snapshots. */
const startJoining = (costs: Partial<ProcessorCosts>) => {
  const cluster = startCluster({ snapshotEvery: 100 })
  const { world, hardware, charge, write } = cluster
  write(100, 2 * ROUND_MS)
  charge(world.nodes, costs)
  for (const { linkTo } of hardware.values()) linkTo.set('s4', newLink({ ...LINK, latencyMs: 200 }))
  world.change = { _tag: 'ChangeMembership', target: { voters: constants.servers, learners: [] } }
  submit(world, cluster.leader, world.change)
  const hasJoined = (): boolean =>
    configurationOf(constants, nodeOf(world, 's4').host.server).voters.includes('s4')
  return { ...cluster, hasJoined }
}

test('a new server joins under load after one transfer, which blocks only that server', (t) => {
  const { world, writes, write, hasJoined } = startJoining(BACKGROUND)
  t.true(write(2, 5000) < heartbeatMs)
  t.is(nodeOf(world, 's4').blocked?.on, 'Processor')
  t.is(world.stats.installed, 0)
  t.true(write(2, 5000) < heartbeatMs)
  t.true(hasJoined())
  t.like(world.stats, { ...UNDISTURBED, installed: 1 })
  t.is(writes.failed, 0)
})

slowTest('control: blocking snapshots depose the leader before a new server has joined', (t) => {
  const { world, write, hasJoined } = startJoining(BLOCKING)
  write(2, 10_000)
  t.true(world.stats.terms > 1)
  t.false(hasJoined())
})
