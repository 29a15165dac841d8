/** The rules that a command led to, each with the cluster as it was when the rule was tried. */
import { hasRule } from '../../../src/mapping/Correspondence.ts'
import { actions, type Label, runRule } from '../../../src/raft/Actions.ts'
import type { Event } from '../../../src/raft/Event.ts'
import type { Message } from '../../../src/raft/Message.ts'
import { type Constants, peersOf, type Server, type ServerId } from '../../../src/raft/Server.ts'
import { defaultPolicy, opening, step } from '../../../src/raft/step.ts'
import { parseCommand } from '../../../src/sim/scenario/Command.ts'
import type { Moment } from '../../../src/sim/scenario/Run.ts'
import { opened, rulesOf, select, type Cluster } from '../../../src/sim/scenario/Stage.ts'
import { isFound } from './Counterexample.ts'

interface Copies {
  readonly message: Message
  readonly copies: number
}

export interface Tried {
  readonly action: Label
  /** As the engine takes it: without the state machine, which is no data. */
  readonly constants: Omit<Constants, 'machine'>
  readonly cluster: {
    readonly servers: Readonly<Record<ServerId, Server>>
    readonly network: readonly Copies[]
  }
}

const networkOf = ({ onTheWay }: Cluster): readonly Copies[] =>
  [...new Set(onTheWay)].map((message) => ({
    message,
    copies: onTheWay.filter((other) => other === message).length,
  }))

interface Happening {
  readonly id: ServerId
  readonly event: Event
}

const happeningOf = (stage: Cluster, text: string): Happening | undefined => {
  const parsed = parseCommand(text)
  if (parsed._tag === 'Left') return undefined
  const command = parsed.right
  if (command._tag === 'Deliver') {
    const [message] = select(stage, command.selector)
    return message && { id: message.dest, event: { _tag: 'Receive', message } }
  }
  return 'id' in command && 'crash' in command
    ? { id: command.id, event: opened(stage, command).event }
    : undefined
}

/** What would have to be possible for an event to change anything. */
const wanted = (constants: Constants, { id, event }: Happening): readonly Label[] => {
  const [j = id] = peersOf(constants, id)
  if (event._tag === 'HeartbeatTimeout') return [{ action: 'AppendEntries', i: id, j, n: 0 }]
  return opening(id, event).filter(({ action }) => {
    const { under, unless } = actions[action]
    const isThere = under?.some((option) => constants.options[option]) ?? true
    return isThere && !(unless !== undefined && constants.options[unless])
  })
}

const triedOn = (stage: Cluster, action: Label, changed?: Server): Tried => {
  const { machine: _, ...constants } = stage.constants
  const servers = Object.fromEntries(
    Object.entries(stage.machines).map(([id, one]) => [
      id,
      id === changed?.id ? changed : one.server,
    ]),
  )
  return { action, constants, cluster: { servers, network: networkOf(stage) } }
}

const tried = (stage: Cluster, command: string): readonly Tried[] => {
  const { constants, machines } = stage
  const rules = rulesOf(stage)
  const happening = happeningOf(stage, command)
  const machine = happening && machines[happening.id]
  if (happening === undefined || machine?.up !== true) return []
  const taken = step(constants, machine.server, happening.event, defaultPolicy, rules).labels
  let server = machine.server
  return (taken.length === 0 ? wanted(constants, happening) : taken).map((action) => {
    const one = triedOn(stage, action, server)
    const next = runRule(constants, server, action, rules)
    if (next._tag === 'Some') server = next.value.server
    return one
  })
}

/**
 * The actions that a command led to; where it led to none, those that it would have had to. None where a
 * wrong rule has led a server to where the core refuses to go on.
 */
export const triedBy = (stage: Cluster, command: string): readonly Tried[] => {
  try {
    return tried(stage, command)
  } catch {
    return []
  }
}

/** The actions that led from one moment to the next. */
export const takenBetween = ({ stage }: Moment, moment: Moment): readonly Tried[] => {
  if (!isFound(moment)) return triedBy(stage, moment.command)
  return hasRule(moment.action) ? [triedOn(stage, moment.action)] : []
}
