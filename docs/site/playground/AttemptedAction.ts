/** Finds the actions that a scenario command attempts, along with the state before each action. */
import type { BoundAction } from '../../../src/mapping/Correspondence.ts'
import { actions, type Label, runRule } from '../../../src/raft/Actions.ts'
import type { Event } from '../../../src/raft/Event.ts'
import type { Message } from '../../../src/raft/Message.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import type { Constants } from '../../../src/raft/Constants.ts'
import { peersOf, type Server } from '../../../src/raft/Server.ts'
import { defaultPolicy } from '../../../src/raft/Policy.ts'
import { eventActions, step } from '../../../src/raft/step.ts'
import { parseCommand, type ScenarioCommand } from '../../../src/sim/scenario/Command.ts'
import { crosses } from '../../../src/sim/scenario/Partition.ts'
import type { RunMoment } from '../../../src/sim/scenario/Run.ts'
import { triggerOf, rulesOf, select, type Cluster } from '../../../src/sim/scenario/Cluster.ts'
import { isActionMoment } from './Counterexample.ts'

interface Copies {
  readonly message: Message
  readonly copies: number
}

export interface AttemptedAction {
  readonly action: BoundAction
  /** Omits the state machine, because functions cannot be copied to the worker. */
  readonly constants: Omit<Constants, 'machine'>
  readonly cluster: {
    readonly servers: Readonly<Record<ServerId, Server>>
    readonly network: readonly Copies[]
  }
}

const networkOf = ({ inFlight }: Cluster): readonly Copies[] =>
  [...new Set(inFlight)].map((message) => ({
    message,
    copies: inFlight.filter((other) => other === message).length,
  }))

interface ServerEvent {
  readonly id: ServerId
  readonly event: Event
}

const eventOf = (cluster: Cluster, command: ScenarioCommand): ServerEvent | undefined => {
  if (command._tag === 'Deliver') {
    const [message] = select(cluster, command.selector)
    if (message === undefined) return undefined
    return { id: message.dest, event: { _tag: 'Receive', message } }
  }
  return 'id' in command && 'crash' in command
    ? { id: command.id, event: triggerOf(cluster, command).event }
    : undefined
}

/** Returns the action of a command that restarts a server, or loses or duplicates a message. */
const faultOf = (cluster: Cluster, command: ScenarioCommand): BoundAction | undefined => {
  if (command._tag === 'Restart') return { action: 'Restart', i: command.id }
  const [m] = 'selector' in command ? select(cluster, command.selector) : []
  if (m === undefined) return undefined
  if (command._tag === 'Duplicate') return { action: 'DuplicateMessage', m }
  const isLost = command._tag === 'Drop' || crosses(cluster.partition, m)
  return isLost ? { action: 'DropMessage', m } : undefined
}

/** Returns the actions that could handle an event under the cluster's options. */
const candidateActions = (constants: Constants, { id, event }: ServerEvent): readonly Label[] => {
  const [j = id] = peersOf(constants, id)
  if (event._tag === 'HeartbeatTimeout') return [{ action: 'AppendEntries', i: id, j, n: 0 }]
  return eventActions(id, event).filter(({ action }) => {
    const { requires, unless } = actions[action]
    const isAvailable = requires?.some((option) => constants.options[option]) ?? true
    return isAvailable && !(unless !== undefined && constants.options[unless])
  })
}

/** Pairs an action with a cluster's state, in which `changed` replaces the server with its ID. */
export const attemptIn = (
  cluster: Cluster,
  action: BoundAction,
  changed?: Server,
): AttemptedAction => {
  const { machine: _, ...constants } = cluster.constants
  const servers = Object.fromEntries(
    Object.entries(cluster.nodes).map(([id, node]) => [
      id,
      id === changed?.id ? changed : node.server,
    ]),
  )
  return { action, constants, cluster: { servers, network: networkOf(cluster) } }
}

const findAttempts = (cluster: Cluster, command: ScenarioCommand): readonly AttemptedAction[] => {
  const { constants, nodes } = cluster
  const fault = faultOf(cluster, command)
  if (fault !== undefined) return [attemptIn(cluster, fault)]
  const rules = rulesOf(cluster)
  const serverEvent = eventOf(cluster, command)
  const node = serverEvent && nodes[serverEvent.id]
  if (serverEvent === undefined || node?.up !== true) return []
  const taken = step(constants, node.server, serverEvent.event, defaultPolicy, rules).labels
  let server = node.server
  return (taken.length === 0 ? candidateActions(constants, serverEvent) : taken).map((action) => {
    const attempt = attemptIn(cluster, action, server)
    const next = runRule(constants, server, action, rules)
    if (next._tag === 'Some') server = next.value.server
    return attempt
  })
}

/**
 * Returns the actions that a command executes. If it executes none, returns the disabled actions
 * that could have handled it. Returns an empty list if the core throws, which can happen after a
 * safety rule has been disabled.
 */
export const attemptedActions = (cluster: Cluster, command: string): readonly AttemptedAction[] => {
  const parsed = parseCommand(command)
  try {
    return parsed._tag === 'Left' ? [] : findAttempts(cluster, parsed.right)
  } catch {
    return []
  }
}

/** Returns the actions attempted between two consecutive moments. */
export const actionsBetween = (
  { cluster }: RunMoment,
  moment: RunMoment,
): readonly AttemptedAction[] =>
  isActionMoment(moment)
    ? [attemptIn(cluster, moment.action)]
    : attemptedActions(cluster, moment.command)
