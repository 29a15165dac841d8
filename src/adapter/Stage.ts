/** What a schedule sees of a run: the messages under way, and what can be asked for next. */
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import type { Envelope, Input } from '../trace/Adapter.ts'

/** Only what the implementation really sent is ever in it. */
export interface Network {
  readonly send: (messages: readonly Envelope[]) => void
  readonly underWay: () => readonly Envelope[]
  /** Also what was received or lost since, which may come again. */
  readonly everSent: () => readonly Envelope[]
  /** Takes a message out: it was received, or it is lost. */
  readonly take: (envelope: Envelope) => void
}

export const createNetwork = (): Network => {
  const sent: Envelope[] = []
  const underWay: Envelope[] = []
  return {
    send: (messages) => {
      sent.push(...messages)
      underWay.push(...messages)
    },
    underWay: () => underWay,
    everSent: () => sent,
    take: (envelope) => {
      const at = underWay.indexOf(envelope)
      if (at >= 0) underWay.splice(at, 1)
    },
  }
}

export interface ScheduleView {
  readonly servers: readonly ServerId[]
  /** What the implementation does by itself. */
  readonly does: ReadonlySet<ActionName>
  readonly network: Network
  /** Whether the specification enables an input, as far as is known. */
  readonly can: (input: Input) => boolean
}

/** Chooses the inputs of a run, one at a time. */
export interface Schedule {
  /** undefined: the run is over. */
  readonly next: (stage: ScheduleView) => Input | undefined
  /** What it would have asked for, had the specification enabled it here. */
  readonly leftOut: () => number
}

/**
 * Sends that are asked for even of an implementation that does them by itself, without saying to
 * whom: the time has come to send again, which is a heartbeat.
 */
const heartbeats: ReadonlySet<ActionName> = new Set(['AppendEntries', 'InstallSnapshot'])

export const isHeartbeat = ({ does }: ScheduleView, action: ActionName): boolean =>
  does.has(action) && heartbeats.has(action)

/** Whether an action is ever asked for. */
export const isAskedFor = (stage: ScheduleView, action: ActionName): boolean =>
  !stage.does.has(action) || isHeartbeat(stage, action)

/** How a message can be received now: its term may have to be taken first, as a step of its own. */
export const receiving = (stage: ScheduleView, received: Envelope): Input | undefined => {
  const { message } = received
  if (!('type' in message)) return undefined
  const names: readonly ActionName[] = ['UpdateTerm', `Handle${message.type}`]
  return names
    .filter((action) => isAskedFor(stage, action))
    .map((action): Input => ({ server: message.dest, action, received }))
    .find(stage.can)
}
