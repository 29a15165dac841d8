/**
 * The proof of linearizability assumes that a host answers clients only as its `Answers` relation
 * allows. This test checks our host against that relation. It derives the allowed answers from the
 * steps of the core, and never reads the host's pending requests.
 */
import test from 'ava'
import deepEqual from 'deep-eql'
import * as E from 'fp-ts/lib/Either.js'
import {
  defaultTuning,
  type HostRequest,
  type HostResult,
  type HostSettings,
  type HostStep,
} from '../../src/host/Host.ts'
import type { Message } from '../../src/raft/Message.ts'
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import type { Index, Term } from '../../src/raft/Scalars.ts'
import { constantsOf, optionsNamed, type Server } from '../../src/raft/Server.ts'
import { type ClientResponse, register } from '../../src/raft/StateMachine.ts'
import type { SimulationConfig } from '../../src/sim/Config.ts'
import { suspendFor } from '../../src/sim/Interventions.ts'
import { deliver } from '../../src/sim/Machine.ts'
import { newRng, type Rng } from '../../src/sim/Rng.ts'
import { randomLeader, runUntil, start } from '../../src/sim/Simulation.ts'
import { type HandledInput, newWorld } from '../../src/sim/World.ts'
import { isFullRun, sweepSize } from '../Sweep.ts'
import { changeTo, put, quietConfig, sentIn, transferTo } from './Fixtures.ts'

const RUNS = 40
const SERVERS = ['s1', 's2', 's3']
const [ROUND_MS, HEAL_MS, END_MS] = [10, 2500, 3200]

/** The test proves little unless each of these situations occurs in several runs. */
const SITUATIONS = [
  'Executed',
  'Registered',
  'Read',
  'UnknownSession',
  'Superseded',
  'ResponseNotSaved',
  'Overloaded',
  'LogFull',
  'TransferInProgress',
  'a leader crashes',
  'a batch has several requests',
  'a leader applies only some committed entries',
  'a follower installs a snapshot',
  'a read arrives during a round',
  'a read arrives at a deposed leader',
  'a request is rejected after it was appended',
  'a request with an unknown outcome is applied',
  'a request with an unknown outcome is lost',
  'a command is executed after the faults end',
]

/** Returns compatible options without LeaseRead, which the proof of linearizability excludes. */
const randomOptions = (rng: Rng): readonly string[] => {
  const names = Object.keys(optionsNamed([])).filter(
    (name) => name !== 'LeaseRead' && rng.happens(name === 'CheckQuorum' ? 0.3 : 0.7),
  )
  return findOptionConflict(names) === undefined ? names : randomOptions(rng)
}

const randomSettings = (rng: Rng): HostSettings => {
  const upTo = (most: number) => 1 + rng.below(most)
  return {
    ...defaultTuning,
    constants: constantsOf(SERVERS, {
      options: randomOptions(rng),
      machine: { ...register, canSave: (response) => JSON.stringify(response).length % 2 === 0 },
      maxSessions: upTo(3),
    }),
    electionTimeoutMs: { least: 70, most: 140 },
    heartbeatMs: 20,
    snapshotEvery: upTo(30),
    maxLogBytes: 1000 * upTo(10),
    maxUnsyncedWrites: upTo(8),
    maxBatchSize: upTo(4),
    maxBatchBytes: upTo(30),
    maxBatchesInFlight: upTo(4),
    maxQueuedRequests: upTo(6),
    policy: { maxEntries: upTo(16), maxChunks: upTo(2), maxApplied: upTo(4) },
    flowControl: { ...defaultTuning.flowControl, trailingEntries: rng.below(3) },
  }
}

const randomRequest = (rng: Rng, { id, machine }: Server, value: string): HostRequest => {
  if (rng.happens(0.01)) return transferTo(rng.oneOf(SERVERS) ?? id)
  if (rng.happens(0.01)) return changeTo(SERVERS.filter(() => rng.happens(0.8)))
  if (rng.happens(0.4)) return { _tag: 'Read' }
  if (rng.happens(0.15)) return { _tag: 'RegisterClient' }
  const session = rng.oneOf(machine.sessions)
  if (session === undefined || rng.happens(0.5)) return put(value)
  const sequenceNum = session.sequenceNum + rng.below(3)
  return { _tag: 'SessionRequest', clientId: session.clientId, sequenceNum, value }
}

const hasCommittedEntries = (m: Message): boolean =>
  m.type === 'AppendEntriesRequest' && m.entries.length > 0 && m.leaderCommit > m.prevLogIndex

/** Returns the faults of one round. Unless they are delayed, messages and writes complete within it. */
const randomFaults = (rng: Rng): SimulationConfig => ({
  ...quietConfig,
  loss: 0.05,
  duplicate: 0.05,
  crash: 0.003,
  delay: { least: 0, most: rng.happens(0.1) ? 200 : (rng.oneOf([0, ROUND_MS, ROUND_MS]) ?? 0) },
  write: { least: 0, most: rng.happens(0.3) ? 2 * ROUND_MS : 0 },
})

interface RunInput extends HandledInput {
  readonly isHealed: boolean
}

/**
 * Simulates random settings, requests and faults, and then lets the cluster recover. Each request is a new
 * object, and no two have the same command.
 */
const inputsOf = (seed: number): readonly RunInput[] => {
  const rng = newRng(seed)
  const inputs: RunInput[] = []
  let isHealed = false
  let requests = 0
  const observe = (handled: HandledInput): void => {
    inputs.push({ ...handled, isHealed })
    // A deposed leader then applies its successor's entries while its own clients are still waiting.
    for (const { dest } of sentIn(handled.effects).filter(hasCommittedEntries))
      if (world.isolated.has(dest) && rng.happens(0.7)) world.isolated.clear()
  }
  const hostSettings = randomSettings(rng)
  const world = newWorld({ ...quietConfig, seed }, { hostSettings, observe, isTraced: false })
  start(world)
  for (let nowMs = 0; nowMs < END_MS; nowMs += ROUND_MS) {
    isHealed = nowMs >= HEAL_MS
    world.config = isHealed ? quietConfig : randomFaults(rng)
    const leader = randomLeader(world)
    if (leader !== undefined && world.isolated.size === 0 && rng.happens(0.05))
      world.isolated.add(leader.id)
    if (isHealed || rng.happens(0.03)) world.isolated.clear()
    for (const node of world.nodes) {
      const { server } = node.host
      if (!rng.happens(server.role._tag === 'Leader' ? 0.3 : 0.01)) continue
      const submissions = Array.from({ length: 1 + rng.below(4) }, () => {
        const request = randomRequest(rng, server, `v${requests++}`)
        return { id: { request, sender: null }, request }
      })
      deliver(world, node, { _tag: 'Submit', submissions })
    }
    runUntil(world, nowMs)
    // Overdue messages then arrive between a submission and the tick that handles it.
    suspendFor(world, ROUND_MS)
  }
  return inputs
}

const entryId = (index: Index, term: Term): string => `index ${index}, term ${term}`

/** Returns the violations of the contract in a run, and the situations that occurred. */
const checkRun = (inputs: readonly RunInput[]) => {
  const violations: string[] = []
  const situations = new Set<string>()
  const submittedTo = new Map<HostRequest, Server>()
  const appendedAs = new Map<object, string>()
  const outcomes = new Map<HostRequest, string>()
  const applied = new Map<string, ClientResponse | null>()
  const appliedCommands = new Set<string | null>()
  const confirmed: { term: Term; round: number; index: Index }[] = []
  const persisted = new Set<object>()
  let latestLeaderTerm = 0

  const check = (holds: boolean, request: object, problem: string): void => {
    if (!holds) violations.push(`${JSON.stringify(request)} ${problem}`)
  }
  const note = (occurs: boolean, situation: string): void => {
    if (occurs) situations.add(situation)
  }
  /** Returns the core's reply to a request, or undefined if no server has applied its entry. */
  const coreReplyTo = (request: HostRequest) => applied.get(appendedAs.get(request) ?? '')

  const onSubmit = (request: HostRequest, server: Server): void => {
    submittedTo.set(request, server)
    if (request._tag !== 'Read' || server.role._tag !== 'Leader' || server.role.readRound === 0)
      return
    note(server.role.readIndex > 0, 'a read arrives during a round')
    note(server.currentTerm < latestLeaderTerm, 'a read arrives at a deposed leader')
  }

  const onStep = ({ event, before, after, effects }: HostStep): void => {
    const batch =
      event._tag === 'Batch' ? event.events.filter(({ _tag }) => _tag !== 'WriteCompleted') : []
    for (const [k, request] of batch.entries()) {
      check(!appendedAs.has(request), request, 'was appended twice')
      appendedAs.set(request, entryId(before.log.length + 1 + k, before.currentTerm))
    }
    for (const effect of effects) {
      // The step's replies are allowed from here on, so a crash must no longer be able to undo it.
      if (effect._tag === 'Persist') check(persisted.has(effect.change), effect, 'came too late')
      if (effect._tag === 'AnswerRead') confirmed.push({ ...effect, term: after.currentTerm })
      if (effect._tag !== 'Apply') continue
      applied.set(entryId(effect.index, effect.entry.term), effect.reply)
      if ('value' in effect.entry) appliedCommands.add(effect.entry.value)
    }
    note(batch.length > 1, 'a batch has several requests')
    note(after.snapshot.lastIncludedIndex > before.lastApplied, 'a follower installs a snapshot')
    if (after.role._tag !== 'Leader') return
    latestLeaderTerm = Math.max(latestLeaderTerm, after.currentTerm)
    note(after.lastApplied < after.commitIndex, 'a leader applies only some committed entries')
  }

  /** Returns true if `server` has reached the index of a round that began after the read arrived. */
  const mayServe = ({ role, currentTerm }: Server, server: Server): boolean =>
    role._tag === 'Leader' &&
    confirmed.some(
      ({ term, round, index }) =>
        term === currentTerm && round > role.readRound && index <= server.lastApplied,
    )

  const onReply = (
    request: HostRequest,
    result: HostResult,
    server: Server,
    isHealed: boolean,
  ): void => {
    const answer = E.toUnion(result)
    check(!outcomes.has(request), request, 'was answered twice')
    outcomes.set(request, answer._tag)
    if (request._tag === 'ChangeMembership' || request._tag === 'TransferLeadership') return
    situations.add(answer._tag === 'Rejected' ? answer.reason : answer._tag)
    note(isHealed && answer._tag === 'Executed', 'a command is executed after the faults end')
    if (answer._tag === 'Rejected' || answer._tag === 'OutcomeUnknown') return
    if (request._tag === 'Read') {
      const arrival = submittedTo.get(request)
      check(arrival !== undefined && mayServe(arrival, server), request, 'was served too early')
    }
    const allowed =
      request._tag === 'Read' ? { _tag: 'Read', machine: server.machine } : coreReplyTo(request)
    check(deepEqual(answer, allowed), request, 'got a wrong answer')
  }

  for (const { server, input, effects, crashed, isHealed } of inputs) {
    const after = effects.find((effect) => effect._tag === 'Record')?.step.after ?? server
    if (input._tag === 'Submit')
      for (const { request } of input.submissions) onSubmit(request, server)
    for (const effect of effects) {
      if (effect._tag === 'Persist') effect.changes.forEach((change) => persisted.add(change))
      if (effect._tag === 'Record') onStep(effect.step)
      if (effect._tag === 'Reply') onReply(effect.id.request, effect.result, after, isHealed)
    }
    note(crashed && after.role._tag === 'Leader', 'a leader crashes')
  }
  for (const [request, outcome] of outcomes) {
    const isApplied =
      coreReplyTo(request) !== undefined ||
      ('value' in request && appliedCommands.has(request.value))
    check(outcome !== 'Rejected' || !isApplied, request, 'was rejected, but took effect')
    if (!appendedAs.has(request)) continue
    note(outcome === 'Rejected', 'a request is rejected after it was appended')
    note(
      outcome === 'OutcomeUnknown',
      `a request with an unknown outcome is ${isApplied ? 'applied' : 'lost'}`,
    )
  }
  return { violations, situations }
}

test('the host answers clients only as the proof assumes, and rejected requests have no effect', (t) => {
  const seen: string[] = []
  for (let seed = 1; seed <= sweepSize(RUNS, 3); seed++) {
    const { violations, situations } = checkRun(inputsOf(seed))
    t.deepEqual(violations, [], `seed ${seed}`)
    seen.push(...situations)
  }
  const rare = SITUATIONS.filter((wanted) => seen.filter((each) => each === wanted).length < 3)
  if (isFullRun) t.deepEqual(rare, [])
})
