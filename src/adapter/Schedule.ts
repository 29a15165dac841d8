/** Schedules choose the inputs of an adapter run. This module defines their view of the run. */
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import type { AdapterEnvelope, AdapterInput } from '../trace/Adapter.ts'

/** A simulated network. It contains only messages that the implementation actually sent. */
export interface AdapterNetwork {
  readonly send: (messages: readonly AdapterEnvelope[]) => void
  readonly inFlight: () => readonly AdapterEnvelope[]
  /** Returns every message in the order sent, including delivered and lost ones. */
  readonly history: () => readonly AdapterEnvelope[]
  /** Removes a message that was delivered or lost. Does nothing if the message is not in flight. */
  readonly remove: (envelope: AdapterEnvelope) => void
}

export const createNetwork = (): AdapterNetwork => {
  const sent: AdapterEnvelope[] = []
  const inFlight: AdapterEnvelope[] = []
  return {
    send: (messages) => {
      sent.push(...messages)
      inFlight.push(...messages)
    },
    inFlight: () => inFlight,
    history: () => sent,
    remove: (envelope) => {
      const at = inFlight.indexOf(envelope)
      if (at >= 0) inFlight.splice(at, 1)
    },
  }
}

export interface ScheduleView {
  readonly servers: readonly ServerId[]
  /** The actions that the implementation takes automatically, without being asked. */
  readonly does: ReadonlySet<ActionName>
  readonly network: AdapterNetwork
  /** Returns false if the specification is known not to enable the input in the current state. */
  readonly isEnabled: (input: AdapterInput) => boolean
}

/** Chooses the inputs of a run, one at a time. */
export interface Schedule {
  /** Returns the next input, or undefined if the schedule is finished. */
  readonly next: (view: ScheduleView) => AdapterInput | undefined
  /** Returns the number of inputs that were skipped because they were not enabled. */
  readonly leftOut: () => number
}

/**
 * Actions that a schedule may request even if the implementation takes them automatically. Such an
 * input names no recipient and stands for the expiry of the heartbeat timer.
 */
const HEARTBEAT_ACTIONS: ReadonlySet<ActionName> = new Set(['AppendEntries', 'InstallSnapshot'])

/** Returns true if requesting the action only tells the server that a heartbeat is due. */
export const isHeartbeat = ({ does }: ScheduleView, action: ActionName): boolean =>
  does.has(action) && HEARTBEAT_ACTIONS.has(action)

/** Returns true if a schedule may request the action: it is not automatic, or it is a heartbeat. */
export const isRequestable = (view: ScheduleView, action: ActionName): boolean =>
  !view.does.has(action) || isHeartbeat(view, action)

/**
 * Returns the input that receives a message, or undefined if none is enabled. The input is
 * UpdateTerm if the recipient must first adopt the message's term in a separate step.
 */
export const inputToReceive = (
  view: ScheduleView,
  received: AdapterEnvelope,
): AdapterInput | undefined => {
  const { message } = received
  if (!('type' in message)) return undefined
  const names: readonly ActionName[] = ['UpdateTerm', `Handle${message.type}`]
  return names
    .filter((action) => isRequestable(view, action))
    .map((action): AdapterInput => ({ server: message.dest, action, received }))
    .find(view.isEnabled)
}
