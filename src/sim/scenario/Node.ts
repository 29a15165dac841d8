/**
 * One machine in a scenario. It runs the host of `src/host`, which tracks client commands and orders
 * the effects of each step. The scenario takes over the host's other decisions: its commands trigger
 * timeouts, snapshots and write completions, and every message that the core sends enters the network.
 */
import { none } from 'fp-ts/lib/Option.js'
import { noPeers } from '../../host/FlowControl.ts'
import { defaultTuning, type HostSettings, type Moment } from '../../host/HostSettings.ts'
import { advance, dispatch, type Host, type HostOutcome, startHost } from '../../host/HostState.ts'
import type { HostStep } from '../../host/HostStep.ts'
import { type IoEffect, operationsOf } from '../../host/Outbox.ts'
import { withRules } from '../../host/ReplacedRules.ts'
import { type HostResult, outcomeUnknown } from '../../host/Requests.ts'
import type { Rules } from '../../raft/Actions.ts'
import { afterCrash, afterWrite, diskAfter, emptyDisk } from '../../raft/Disk.ts'
import type { Event } from '../../raft/Event.ts'
import type { Message } from '../../raft/Message.ts'
import { defaultPolicy } from '../../raft/Policy.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Disk, Server } from '../../raft/Server.ts'
import { effectsBeforeCrash } from '../Crash.ts'
import type { CrashPoint } from './Command.ts'
import { type StrikableRuleName, strikableRules } from './StrikableRule.ts'

/** A Raft server, its host and its disk. */
export interface Node {
  readonly server: Server
  /** The rest of the host's state. The id of a request is its position in `results`. */
  readonly host: Omit<Host<number>, 'server'>
  /** The result of each client command that the server received, or null if it has not replied. */
  readonly results: readonly (HostResult | null)[]
  readonly disk: Disk
  readonly up: boolean
  /** The number of times that the server's election timer has been reset. */
  readonly timerResets: number
}

/** The host's clock stands still, so none of its timers expires. */
const MOMENT: Moment = { nowMs: 0, random: 0 }

/** Returns replacement rules that omit a disabled safety rule, if there is one. */
export const rulesWithout = (name: StrikableRuleName | null): Rules =>
  name === null ? {} : strikableRules[name].without

const settingsOf = (constants: Constants): HostSettings => ({
  ...defaultTuning,
  snapshotEvery: Infinity,
  maxBatchesInFlight: Infinity,
  policy: defaultPolicy,
  constants,
})

/** Returns a running machine that has just started from `disk`. */
export const startNode = (
  constants: Constants,
  id: ServerId,
  disk: Disk = emptyDisk(constants),
): Node => {
  const { server, ...host } = startHost<number>(settingsOf(constants), id, disk, MOMENT)
  return { server, host, results: [], disk, up: true, timerResets: 0 }
}

/** Returns the machine after a crash and a restart. */
export const restartNode = (constants: Constants, node: Node): Node => ({
  ...startNode(constants, node.server.id, afterCrash(node.disk)),
  results: node.results.map((result) => result ?? outcomeUnknown(none)),
  timerResets: node.timerResets + 1,
})

const advanceHost = (settings: HostSettings, node: Node, event: Event): HostOutcome<number> => {
  // A scenario shows every request of the core, so the host must not know which are in flight.
  const host = { ...node.host, server: node.server, peers: noPeers }
  if (event._tag !== 'ClientRequest')
    return dispatch(settings, host, event, MOMENT) ?? { host, effects: [] }
  const submissions = [{ id: node.results.length, request: event }]
  const admitted = advance(settings, host, { _tag: 'Submit', submissions }, MOMENT)
  const isRejected = admitted.effects.length > 0
  return isRejected ? admitted : advance(settings, admitted.host, { _tag: 'Tick' }, MOMENT)
}

/** Returns the operations that complete before the crash, if there is one. */
const performed = (step: HostStep, crash: CrashPoint | null): readonly IoEffect[] => {
  const operations = operationsOf(step)
  if (crash === null) return operations
  if (crash._tag === 'BeforePersisting') return []
  const writes = operations.filter(({ _tag }) => _tag === 'Persist' || _tag === 'Write').length
  return effectsBeforeCrash(operations, writes + (crash._tag === 'AfterSending' ? crash.count : 0))
}

/** The result of passing an event to a machine. */
interface NodeOutcome {
  readonly node: Node
  /** 'Ignored' if the event does not apply, and 'Lost' if the crash preceded all of its effects. */
  readonly step: HostStep | 'Ignored' | 'Lost'
  readonly sent: readonly Message[]
}

/** Passes an event to a running machine. If the server takes a step, it crashes at `crash`. */
export const stepNode = (
  constants: Constants,
  disabledRule: StrikableRuleName | null,
  node: Node,
  event: Event,
  crash: CrashPoint | null,
): NodeOutcome => {
  const outcome = advanceHost(
    withRules(settingsOf(constants), rulesWithout(disabledRule)),
    node,
    event,
  )
  const { server, ...host } = outcome.host
  const waiting = event._tag === 'ClientRequest' ? [...node.results, null] : node.results
  const results = outcome.effects.reduce(
    (all, effect) => (effect._tag === 'Reply' ? all.with(effect.id, effect.result) : all),
    waiting,
  )
  const step = outcome.effects.find((effect) => effect._tag === 'Record')?.step
  if (step === undefined) return { node: { ...node, host, results }, step: 'Ignored', sent: [] }
  const disk = event._tag === 'WriteCompleted' ? afterWrite(node.disk) : node.disk
  const operations = performed(step, crash)
  if (operations.length === 0)
    return { node: { ...node, results: waiting, disk, up: false }, step: 'Lost', sent: [] }
  const sends = operations.filter((each) => each._tag === 'Send')
  // The host always persists first. Without that rule, a crash loses the changes after the last send.
  const lastSend = disabledRule === 'StoredFirst' && crash !== null ? sends.at(-1) : undefined
  const saved = lastSend ? step.effects.slice(0, step.effects.indexOf(lastSend)) : step.effects
  const resets = step.effects.filter(({ _tag }) => _tag === 'ResetElectionTimer').length
  return {
    node: {
      server,
      host,
      results: crash === null ? results : waiting,
      disk: diskAfter(disk, saved),
      up: crash === null,
      timerResets: node.timerResets + resets,
    },
    step,
    sent: sends.map(({ message }) => message),
  }
}
