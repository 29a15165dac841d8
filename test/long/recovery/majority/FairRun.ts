/**
 * Runs a cluster without further faults. Messages and writes take no time, and the host's timers decide
 * which timeouts occur. An extra election would reset matchIndex, and so hide a leader that is stuck.
 */
import assert from 'node:assert/strict'
import * as O from 'fp-ts/lib/Option.js'
import { defaultTuning } from '../../../../src/host/HostSettings.ts'
import {
  expireTimer,
  nextDeadlineMs,
  startTimers,
  timersAfter,
} from '../../../../src/host/Timers.ts'
import { isJoint, membersOf } from '../../../../src/raft/Configuration.ts'
import type { Event } from '../../../../src/raft/Event.ts'
import { latestConfigurationIndex } from '../../../../src/raft/Log.ts'
import type { Index, ServerId, Term } from '../../../../src/raft/Scalars.ts'
import { configurationOf } from '../../../../src/raft/ServerConfiguration.ts'
import type { Rng } from '../../../../src/sim/Rng.ts'
import { type CoreCluster, handle, isWriting, leadersOf, serverOf } from './CoreCluster.ts'

/** Bounds events instead of time, so that an endless exchange of messages also ends the run. */
const MAX_EVENTS = 20_000

/** The requests to the leader of one term. A repeated request could hide that the first one is stuck. */
interface TermRequests {
  readonly commandIndex: Index
  read: 'unsent' | 'waiting' | 'answered'
}

const findUnmetGoal = (
  cluster: CoreCluster,
  requestsByTerm: ReadonlyMap<Term, TermRequests>,
): string | undefined => {
  const { constants, servers } = cluster
  const [leader] = leadersOf(cluster)
  if (leader === undefined) return 'no leader is elected'
  const requests = requestsByTerm.get(leader.currentTerm)
  if (requests === undefined) return 'the leader accepts no command'
  if (leader.commitIndex < requests.commandIndex) return 'the command is not committed'
  const configuration = configurationOf(constants, leader)
  if (isJoint(configuration) || latestConfigurationIndex(leader.log) > leader.commitIndex)
    return 'the membership change does not end'
  const lagging = membersOf(configuration).find(
    (id) => servers.has(id) && serverOf(cluster, id).lastApplied < requests.commandIndex,
  )
  if (lagging !== undefined) return `${lagging} does not apply the command`
  if (constants.options.ReadIndex && requests.read !== 'answered') return 'the read is not answered'
  return undefined
}

/** Runs the cluster until it has met all goals, and returns undefined, or else the first unmet goal. */
export const runFairly = (cluster: CoreCluster, rng: Rng): string | undefined => {
  const { constants, servers, network } = cluster
  const settings = { ...defaultTuning, constants }
  const ids = [...servers.keys()]
  const requestsByTerm = new Map<Term, TermRequests>()
  let nowMs = 0
  const moment = () => ({ nowMs, random: rng.fraction() })
  const timers = new Map(ids.map((id) => [id, startTimers(settings, moment())]))
  const timersOf = (id: ServerId) => timers.get(id) ?? assert.fail(`${id} is down`)

  const input = (id: ServerId, event: Event): void => {
    const before = serverOf(cluster, id)
    const { server: after, effects, labels } = handle(cluster, id, event)
    if (labels.length === 0) return
    const step = { event, before, after, effects, labels }
    timers.set(id, timersAfter(settings, timersOf(id), step, moment()))
    if (event._tag === 'ClientRequest')
      requestsByTerm.set(before.currentTerm, {
        commandIndex: before.log.length + 1,
        read: 'unsent',
      })
    const requests = requestsByTerm.get(before.currentTerm)
    if (requests === undefined) return
    if (event._tag === 'Read') requests.read = 'waiting'
    if (requests.read === 'waiting' && effects.some(({ _tag }) => _tag === 'AnswerRead'))
      requests.read = 'answered'
  }
  /** Submits the leader's next request, and returns true if the leader's state has changed. */
  const submit = (): boolean => {
    const [leader] = leadersOf(cluster)
    if (leader === undefined) return false
    const requests = requestsByTerm.get(leader.currentTerm)
    if (requests === undefined) input(leader.id, { _tag: 'ClientRequest', value: 'new' })
    else if (requests.read === 'unsent') input(leader.id, { _tag: 'Read' })
    return serverOf(cluster, leader.id) !== leader
  }
  const advanceClock = (): void => {
    nowMs = Math.min(
      ...ids.map((id) => nextDeadlineMs(settings, serverOf(cluster, id), timersOf(id))),
    )
    for (const [id, server] of servers) {
      const expired = O.toNullable(expireTimer(settings, server, timersOf(id), moment()))
      if (expired === null) continue
      timers.set(id, expired.timers)
      if (O.isSome(expired.timeout)) input(id, { _tag: expired.timeout.value })
    }
  }

  for (let events = 0; events < MAX_EVENTS; events++) {
    for (const id of ids)
      while (isWriting(serverOf(cluster, id))) input(id, { _tag: 'WriteCompleted' })
    const message = network.shift()
    if (message === undefined) {
      if (findUnmetGoal(cluster, requestsByTerm) === undefined) return undefined
      if (!submit()) advanceClock()
    } else if (servers.has(message.dest)) input(message.dest, { _tag: 'Receive', message })
  }
  return findUnmetGoal(cluster, requestsByTerm) ?? 'the servers exchange messages forever'
}
