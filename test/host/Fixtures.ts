/** Requests, results and simulated clusters for the tests of the host. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import {
  defaultTuning,
  type Host,
  type HostInput,
  type HostRequest,
  type HostResult,
  type HostSettings,
  type HostStep,
  leaderOf,
  nextTickMs,
  type RejectionReason,
} from '../../src/host/Host.ts'
import { rulesOf } from '../../src/host/ReplacedRules.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { defaultConfig, type SimulationConfig } from '../../src/sim/Config.ts'
import { type MessageLink, newHardware } from '../../src/sim/Hardware.ts'
import { completeWriteNow } from '../../src/sim/Interventions.ts'
import { deliver } from '../../src/sim/Machine.ts'
import { US_PER_MS } from '../../src/sim/Rng.ts'
import { runUntil, start } from '../../src/sim/Simulation.ts'
import { type HandledInput, newWorld, nodeOf, type SimulatedRequest } from '../../src/sim/World.ts'
import { deepFreeze } from '../raft/deepFreeze.ts'

export const SERVERS = ['s1', 's2', 's3', 's4', 's5']
/** A host that needs more ticks than this at one instant is in a busy loop. */
const MAX_TICKS = 1000

type Effects = HandledInput['effects']

/** A simulation without faults, latency or a workload. */
export const quietConfig: SimulationConfig = {
  ...defaultConfig,
  loss: 0,
  duplicate: 0,
  crash: 0,
  requests: 0,
  delay: { least: 0, most: 0 },
  write: { least: 0, most: 0 },
  downtime: { least: 0, most: 0 },
}

/**
 * Starts a quiet simulation whose voters are s1, s2 and s3, and records its steps and results. The election
 * timeouts are 150 ms for s1, 225 ms for s2, and 300 ms for the others.
 */
export const quietCluster = (
  options: readonly OptionName[],
  overrides: Partial<HostSettings> = {},
) => {
  const constants = constantsOf(SERVERS, { options, initialVoters: SERVERS.slice(0, 3) })
  const settings: HostSettings = { ...defaultTuning, constants, ...overrides }
  const results = new Map<string, HostResult>()
  const performed: Effects[] = []
  /** The time, server and event of every step. */
  const history: (readonly [number, ServerId, string])[] = []
  /** The function to call with each step of a server. */
  const onStep = new Map<ServerId, (host: Host<SimulatedRequest>, step: HostStep) => void>()
  const observe = ({ server: { id }, effects }: HandledInput): void => {
    deepFreeze(host(id))
    performed.push(effects)
    for (const { step } of effects.filter((effect) => effect._tag === 'Record')) {
      history.push([nowMs(), id, step.event._tag])
      onStep.get(id)?.(host(id), step)
    }
  }
  const world = newWorld(quietConfig, {
    hostSettings: settings,
    rules: rulesOf(settings) ?? {},
    fixedTimeouts: { s1: 0, s2: 0.5, s3: 1, s4: 1, s5: 1 },
    isTraced: false,
    observe,
  })
  start(world)

  const host = (id: ServerId) => nodeOf(world, id).host
  const nowMs = () => world.nowUs / US_PER_MS
  const dueMs = (id: ServerId) => nextTickMs(settings, host(id))
  const effectsOf = (action: () => void): Effects => {
    const first = performed.length
    action()
    return performed.slice(first).flat()
  }
  const input = (id: ServerId, given: HostInput<SimulatedRequest>) =>
    effectsOf(() => deliver(world, nodeOf(world, id), given))
  /** Ticks one server until no task is due. */
  const tick = (id: ServerId) =>
    effectsOf(() => {
      for (let k = 0; dueMs(id) <= nowMs(); k++) {
        assert(k < MAX_TICKS, `${id} ticks forever`)
        input(id, { _tag: 'Tick' })
      }
    })
  /** Submits requests together. Each result is stored under the key of its request. */
  const submit = (id: ServerId, requests: Readonly<Record<string, HostRequest>>) => {
    const submissions = Object.entries(requests).map(([key, request]) => {
      const onResult = (result: HostResult): void => {
        assert(!results.has(key), `${key} has two results`)
        results.set(key, result)
      }
      return { id: { request, sender: null, onResult }, request }
    })
    return input(id, { _tag: 'Submit', submissions })
  }
  return {
    world,
    isolated: world.isolated,
    settings,
    results,
    history,
    onStep,
    nowMs,
    dueMs,
    input,
    tick,
    submit,
    deliver: (message: Message) => input(message.dest, { _tag: 'Receive', message }),
    completeWrite: (id: ServerId) => effectsOf(() => completeWriteNow(world, id)),
    runUntil: (endMs: number) => runUntil(world, endMs),
    settle: () => runUntil(world, nowMs()),
    server: (id: ServerId) => host(id).server,
    leaderAt: (id: ServerId) => O.toNullable(leaderOf(settings, host(id))),
    configurationAt: (id: ServerId) => configurationOf(constants, host(id).server),
    timesOf: (id: ServerId, event: string) =>
      history.filter((each) => each[1] === id && each[2] === event).map(([ms]) => ms),
  }
}

export type QuietCluster = ReturnType<typeof quietCluster>

/** Returns a cluster at time 150, when s1 has just become the leader of term 1. */
export const withLeader: typeof quietCluster = (options, overrides) => {
  const cluster = quietCluster(options, overrides)
  cluster.runUntil(150)
  assert.equal(cluster.leaderAt('s2'), 's1')
  return cluster
}

/** Sends all further messages through `link`, which returns each one's arrival time, or null to drop it. */
export const replaceLinks = ({ world }: QuietCluster, link: MessageLink): void => {
  const hardware = newHardware(SERVERS, { latencyMs: 0, bytesPerMs: 1, maxBacklogBytes: 0 }, 0)
  for (const { linkTo } of hardware.values()) for (const dest of SERVERS) linkTo.set(dest, link)
  Object.assign(world, { hardware })
}

export const sentIn = (effects: Effects): readonly Message[] =>
  effects.flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : []))

export const tagsOf = (effects: Effects): readonly string[] => effects.map(({ _tag }) => _tag)

export const put = (value: string): HostRequest => ({ _tag: 'ClientRequest', value })
export const read: HostRequest = { _tag: 'Read' }
export const transferTo = (to: ServerId): HostRequest => ({ _tag: 'TransferLeadership', to })
export const changeTo = (
  voters: readonly ServerId[],
  learners: readonly ServerId[] = [],
): HostRequest => ({ _tag: 'ChangeMembership', target: { voters, learners } })

export const done: HostResult = E.right({ _tag: 'Done' })
export const executed = (response: string | null): HostResult =>
  E.right({ _tag: 'Executed', response })
export const unknown = (leader: ServerId | null): HostResult =>
  E.left({ _tag: 'OutcomeUnknown', leader: O.fromNullable(leader) })
export const rejection = (reason: RejectionReason, leader: ServerId | null): HostResult =>
  E.left({ _tag: 'Rejected', reason, leader: O.fromNullable(leader) })
