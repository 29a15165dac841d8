/**
 * The proof of linearizability assumes that a host answers clients only as its `Answers` relation
 * allows. This test checks our host against that relation. It derives the allowed answers from the
 * steps of the core, and never reads the host's pending requests.
 */
import test from 'ava'
import deepEqual from 'deep-eql'
import * as E from 'fp-ts/lib/Either.js'
import type { HostRequest, HostStep } from '../../src/host/Host.ts'
import type { Index, Term } from '../../src/raft/Scalars.ts'
import type { Server } from '../../src/raft/Server.ts'
import type { ClientResponse } from '../../src/raft/StateMachine.ts'
import { isFullRun, sweepSize } from '../Sweep.ts'
import { faultyRun, type RunEvent } from './faultyRun.ts'

const RUNS = 40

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

const entryId = (index: Index, term: Term): string => `index ${index}, term ${term}`

/** Returns the violations of the contract in a run, and the situations that occurred. */
const checkRun = (history: readonly RunEvent[]) => {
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
  let isHealed = false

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

  const onReply = ({ id: request, result, server }: Extract<RunEvent, { _tag: 'Reply' }>): void => {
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

  for (const event of history) {
    if (event._tag === 'Submit') onSubmit(event.request, event.server)
    if (event._tag === 'Persist') event.changes.forEach((change) => persisted.add(change))
    if (event._tag === 'Record') onStep(event.step)
    if (event._tag === 'Reply') onReply(event)
    if (event._tag === 'Crash') note(event.server.role._tag === 'Leader', 'a leader crashes')
    if (event._tag === 'Heal') isHealed = true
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
    const { violations, situations } = checkRun(faultyRun(seed))
    t.deepEqual(violations, [], `seed ${seed}`)
    seen.push(...situations)
  }
  const rare = SITUATIONS.filter((wanted) => seen.filter((each) => each === wanted).length < 3)
  if (isFullRun) t.deepEqual(rare, [])
})
