/**
 * A cluster of hosts in virtual time, with a network and disks that have no latency. The election
 * timeouts are 150 ms for s1, 225 ms for s2, and 300 ms for the others.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import {
  advance,
  defaultTuning,
  type Host,
  type HostEffect,
  type HostInput,
  type HostRequest,
  type HostResult,
  type HostSettings,
  type HostStep,
  leaderOf,
  nextTickMs,
  type RejectionReason,
  startHost,
} from '../../src/host/Host.ts'
import { afterCrash, diskOf, emptyDisk } from '../../src/raft/Disk.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { deepFreeze } from '../raft/deepFreeze.ts'

export const SERVERS = ['s1', 's2', 's3', 's4', 's5']
const RANDOM: Readonly<Record<ServerId, number>> = { s1: 0, s2: 0.5 }
/** A host that needs more ticks or deliveries than this at one instant is in a busy loop. */
const MAX_ROUNDS = 1000

type Effects = readonly HostEffect<string>[]

/** Returns a cluster at time 0 whose voters are s1, s2 and s3. */
export const virtualCluster = (
  options: readonly OptionName[],
  overrides: Partial<HostSettings> = {},
) => {
  const constants = constantsOf(SERVERS, { options, initialVoters: SERVERS.slice(0, 3) })
  const settings: HostSettings = { ...defaultTuning, constants, ...overrides }
  const clock = { nowMs: 0 }
  const moment = (id: ServerId) => ({ nowMs: clock.nowMs, random: RANDOM[id] ?? 1 })
  const hosts = new Map<ServerId, Host<string>>(
    SERVERS.map((id) => [id, startHost(settings, id, emptyDisk(constants), moment(id))]),
  )
  const network: Message[] = []
  /** The server of each write in progress. */
  let writes: ServerId[] = []
  /** The servers whose asynchronous writes do not complete. */
  const stalled = new Set<ServerId>()
  const results = new Map<string, HostResult>()
  /** The servers that neither send nor receive messages. */
  const isolated = new Set<ServerId>()
  /** The time, server and event of every step. */
  const history: (readonly [number, ServerId, string])[] = []
  /** The function to call with each step of a server. */
  const onStep = new Map<ServerId, (host: Host<string>, step: HostStep) => void>()
  const host = (id: ServerId): Host<string> => hosts.get(id) ?? assert.fail(id)
  const input = (id: ServerId, given: HostInput<string>): Effects => {
    const outcome = advance(settings, deepFreeze(host(id)), given, moment(id))
    hosts.set(id, outcome.host)
    for (const effect of outcome.effects) {
      if (effect._tag === 'Send') network.push(effect.message)
      if (effect._tag === 'Write') writes.push(id)
      if (effect._tag === 'Record') history.push([clock.nowMs, id, effect.step.event._tag])
      if (effect._tag === 'Record') onStep.get(id)?.(outcome.host, effect.step)
      if (effect._tag !== 'Reply') continue
      assert(!results.has(effect.id), `${effect.id} has two results`)
      results.set(effect.id, effect.result)
    }
    return outcome.effects
  }
  const dueMs = (id: ServerId): number => nextTickMs(settings, host(id))
  /** Ticks until no task is due. */
  const tick = (id: ServerId): Effects => {
    const effects: HostEffect<string>[] = []
    for (let k = 0; dueMs(id) <= clock.nowMs; k++) {
      assert(k < MAX_ROUNDS, `${id} ticks forever`)
      effects.push(...input(id, { _tag: 'Tick' }))
    }
    return effects
  }
  const deliver = (message: Message): Effects => input(message.dest, { _tag: 'Receive', message })
  /** Performs everything that can happen at the current time. */
  const settle = (): void => {
    for (let k = 0; k < MAX_ROUNDS; k++) {
      SERVERS.forEach(tick)
      const completed = writes.filter((id) => !stalled.has(id))
      if (network.length + completed.length === 0) return
      writes = writes.filter((id) => stalled.has(id))
      for (const id of completed) input(id, { _tag: 'WriteCompleted' })
      for (const m of network.splice(0))
        if (!isolated.has(m.source) && !isolated.has(m.dest)) deliver(m)
    }
    assert.fail('the servers exchange messages forever')
  }
  const runUntil = (endMs: number): void => {
    settle()
    while (clock.nowMs < endMs) {
      clock.nowMs = Math.min(endMs, ...SERVERS.map(dueMs))
      settle()
    }
  }
  /** Submits requests together. Each key is the id of its request. */
  const submit = (id: ServerId, requests: Readonly<Record<string, HostRequest>>): Effects => {
    const submissions = Object.entries(requests).map(([key, request]) => ({ id: key, request }))
    return input(id, { _tag: 'Submit', submissions })
  }
  /** Restarts a server, which loses its writes in progress. */
  const restart = (id: ServerId): void => {
    const disk = afterCrash(diskOf(constants, host(id).server))
    hosts.set(id, startHost(settings, id, disk, moment(id)))
    writes = writes.filter((other) => other !== id)
  }
  return {
    clock,
    network,
    results,
    isolated,
    stalled,
    history,
    settings,
    onStep,
    input,
    dueMs,
    tick,
    deliver,
    settle,
    runUntil,
    submit,
    restart,
    server: (id: ServerId) => host(id).server,
    leaderAt: (id: ServerId) => O.toNullable(leaderOf(settings, host(id))),
    configurationAt: (id: ServerId) => configurationOf(constants, host(id).server),
    timesOf: (id: ServerId, event: string) =>
      history.filter((each) => each[1] === id && each[2] === event).map(([ms]) => ms),
  }
}

export type VirtualCluster = ReturnType<typeof virtualCluster>

/** Returns a cluster at time 150, when s1 has just become the leader of term 1. */
export const withLeader: typeof virtualCluster = (options, overrides) => {
  const cluster = virtualCluster(options, overrides)
  cluster.runUntil(150)
  assert.equal(cluster.leaderAt('s2'), 's1')
  return cluster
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
