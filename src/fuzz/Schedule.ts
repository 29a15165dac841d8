/** A schedule chooses the inputs of a run. This module defines its view of the run. */
import type { ElectionView } from '../progress/ElectionView.ts'
import { isPossible } from '../mapping/Correspondence.ts'
import type { ActionName } from '../raft/Actions.ts'
import { membersOf } from '../raft/Configuration.ts'
import type { Index, ServerId } from '../raft/Scalars.ts'
import type { Options } from '../raft/Constants.ts'
import type { WaitingRequest } from '../progress/WaitingRequests.ts'
import type {
  AdapterCapability,
  AdapterEnvelope,
  AdapterInput,
  AdapterTimer,
  StepResponse,
} from '../trace/Adapter.ts'
import type { ObservedMessage, ObservedState } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { sameObserved } from './sameObserved.ts'
import type { SessionClients } from './SessionClients.ts'
import { type FuzzStage, isInStage } from './Stages.ts'

/** A simulated network. It contains only messages that the implementation actually sent. */
export interface AdapterNetwork {
  /** True if the messages from one server to another must not be reordered or duplicated. */
  readonly isOrdered: boolean
  readonly send: (messages: readonly AdapterEnvelope[]) => void
  readonly inFlight: () => readonly AdapterEnvelope[]
  /** Returns every message in the order sent, including delivered and lost ones. */
  readonly history: () => readonly AdapterEnvelope[]
  /**
   * Removes a message that was delivered or lost, if it is in flight. An ordered network also loses the
   * earlier messages on the same link.
   */
  readonly remove: (envelope: AdapterEnvelope) => void
}

export const isOnSameLink = ({ message: a }: AdapterEnvelope, { message: b }: AdapterEnvelope) =>
  a.source === b.source && a.dest === b.dest

/** Returns true if two messages have the same type, sender and recipient. */
export const isSameKind = (a: ObservedMessage, b: ObservedMessage): boolean =>
  a.source === b.source && a.dest === b.dest && a.type === b.type

/** Returns the number of fields that both messages have, but with different values. */
export const distance = (a: ObservedMessage, b: ObservedMessage): number =>
  (Object.keys(a) as (keyof ObservedMessage)[]).filter(
    (key) => key in b && !sameObserved(a[key], b[key]),
  ).length

/** Returns a request with only its first `count` entries, as if the leader used smaller batches. */
export const shorten = (original: AdapterEnvelope, count: number): AdapterEnvelope => {
  const { entries = [] } = original.message
  if (entries.length <= count) return original
  const message = { ...original.message, entries: entries.slice(0, count) }
  return { ...original, message, original }
}

/** Returns the message as it was sent. */
export const asSent = (envelope: AdapterEnvelope): AdapterEnvelope => envelope.original ?? envelope

/**
 * Returns the sent messages that equal `message`, from newest to oldest. Their notes may differ. If
 * `isShortened`, returns the shortened copies of longer requests instead.
 */
export const copiesOf = (network: AdapterNetwork, message: ObservedMessage, isShortened = false) =>
  network
    .history()
    .filter((sent) => isSameKind(message, sent.message))
    .map((sent) => (isShortened ? shorten(sent, message.entries?.length ?? 0) : sent))
    .filter((copy) => isShortened === 'original' in copy && distance(message, copy.message) === 0)
    .toReversed()

export const createNetwork = (isOrdered = false): AdapterNetwork => {
  const sent: AdapterEnvelope[] = []
  let inFlight: readonly AdapterEnvelope[] = []
  return {
    isOrdered,
    send: (messages) => {
      for (const envelope of messages) sent.push(envelope)
      inFlight = inFlight.concat(messages)
    },
    inFlight: () => inFlight,
    history: () => sent,
    remove: (envelope) => {
      const at = inFlight.indexOf(asSent(envelope))
      inFlight = inFlight.filter(
        (each, k) => k > at || (k < at && !(isOrdered && isOnSameLink(each, envelope))),
      )
    },
  }
}

export interface ScheduleView {
  readonly servers: readonly ServerId[]
  /** The options that the implementation uses. */
  readonly options: Options
  /** The actions that the implementation takes automatically, without being asked. */
  readonly does: ReadonlySet<ActionName>
  readonly can: ReadonlySet<AdapterCapability>
  /** The stage that limits the inputs, if any. */
  readonly stage?: FuzzStage | undefined
  /** True if the adapter can crash a server in the middle of a step. */
  readonly canCrash: boolean
  /** Returns true if the adapter can deliver this request without its last entries. */
  readonly canShorten: (request: AdapterEnvelope) => boolean
  readonly network: AdapterNetwork
  /** Returns the number that the next step's line will have in the trace, where the header is line 1. */
  readonly nextLine: () => number
  /** The trace so far, without its header. */
  readonly lines: readonly TraceLine[]
  readonly sessions: SessionClients
  /** Returns the response to a server's last step, or undefined if it has taken none. */
  readonly latest: (server: ServerId) => StepResponse | undefined
  /**
   * Returns a server's role, term, last entry and configuration, whether or not it reports them. If the
   * responses allow several states, it returns one of them.
   */
  readonly statusOf: (server: ServerId) => ElectionView
  /** Returns true if the responses determine those four values. A finding must not rest on a guess. */
  readonly isStatusKnown: (server: ServerId) => boolean
  /** Returns false if the input must not be given to the server in its current state. */
  readonly isEnabled: (input: AdapterInput) => boolean
  /** Returns true if the last input was forbidden, and its server may carry it out in a step that the trace cannot explain. */
  readonly hasPostponed: () => boolean
  /** Returns true if a leader may have begun a read round that the trace does not show. */
  readonly hidesRounds?: (server: ServerId) => boolean
  /** Returns true if a leader has postponed a command or a membership change, and has yet to append it. */
  readonly hasQueuedWrite?: (server: ServerId) => boolean
  /** Returns the requests that a server has yet to answer, if its adapter declares that it answers all. */
  readonly waitingAt?: (server: ServerId) => readonly WaitingRequest[]
  /** Returns the adapter's reason if it refused or lost the last input. */
  readonly lastRejection?: () => string | undefined
}

/** A sequence of inputs that ends with a value. The view reflects each response before the next input. */
export type Inputs<Result = void> = Generator<AdapterInput, Result, undefined>

/** Chooses the inputs of a run. Ends with the number of planned inputs that it had to skip or alter. */
export type Schedule = (view: ScheduleView) => Inputs<number>

export const isLeader = (view: ScheduleView, server: ServerId): boolean =>
  view.statusOf(server).role === 'Leader'

/** Returns a positive number if the log of `a` is more up-to-date than the log of `b` (§5.4.1). */
export const compareLogs = ({ statusOf }: ScheduleView, a: ServerId, b: ServerId): number =>
  statusOf(a).end[0] - statusOf(b).end[0] || statusOf(a).end[1] - statusOf(b).end[1]

/** Returns the state that a server reported last. */
export const reportedState = (view: ScheduleView, server: ServerId): ObservedState =>
  view.latest(server)?.state ?? {}

/** Returns the entries after index `after` that a server reported last, with their indexes. */
export const reportedEntriesAfter = (view: ScheduleView, server: ServerId, after: Index) => {
  const { logTail, log = logTail?.entries ?? [] } = reportedState(view, server)
  // A state can omit its snapshot, so only the end of the log gives the indexes.
  const first = view.statusOf(server).end[1] + 1 - log.length
  return log.map((entry, k) => ({ entry, index: first + k })).filter(({ index }) => index > after)
}

/**
 * Actions that a schedule may request even if the implementation takes them automatically. Such an
 * input names no recipient and stands for the expiry of the heartbeat timer.
 */
export const HEARTBEAT_ACTIONS: readonly ActionName[] = ['AppendEntries', 'InstallSnapshot']

/** Returns true if requesting the action only tells the server that a heartbeat is due. */
export const isHeartbeat = ({ does }: Pick<ScheduleView, 'does'>, action: ActionName): boolean =>
  does.has(action) && HEARTBEAT_ACTIONS.includes(action)

/** Returns true if the options and the stage allow the action, and it is either a heartbeat or not automatic. */
export const isRequestable = (view: ScheduleView, action: ActionName): boolean =>
  isPossible(action, view.options) &&
  isInStage(view.stage, { action }) &&
  (!view.does.has(action) || isHeartbeat(view, action))

/** Returns the action that the election timer triggers. */
export const electionAction = ({ options }: Pick<ScheduleView, 'options'>): ActionName =>
  options.PreVote ? 'BecomePreCandidate' : 'Timeout'

/** Returns the timer that an action stands for, if an adapter can report that timer. */
export const timerOf = (
  view: Pick<ScheduleView, 'options' | 'does'>,
  action: ActionName,
): AdapterTimer | undefined => {
  if (action === electionAction(view)) return 'election'
  return isHeartbeat(view, action) ? 'heartbeat' : undefined
}

/**
 * Returns true if a heartbeat timer fired on a leader without peers. That leader cannot take
 * AppendEntries, so the checker must infer what it did instead, such as a postponed commit.
 */
export const isLoneHeartbeat = (view: ScheduleView, { server, action }: AdapterInput): boolean => {
  if (timerOf(view, action) !== 'heartbeat') return false
  const { role, configuration } = view.statusOf(server)
  return role === 'Leader' && membersOf(configuration).every((j) => j === server)
}

/** Returns true if a schedule may request the input now. */
export const mayRequest = (view: ScheduleView, input: AdapterInput): boolean =>
  isRequestable(view, input.action) && view.isEnabled(input)

/** Gives the first of the inputs that may be requested now, if there is one. */
export function* tryInput(view: ScheduleView, ...choices: readonly AdapterInput[]): Inputs {
  const input = choices.find((each) => mayRequest(view, each))
  if (input !== undefined) yield input
}

/** Returns the input with which a message's recipient handles it. A forwarding message has no type. */
export const handlerOf = (received: AdapterEnvelope): AdapterInput => {
  const { message } = received
  const action = 'type' in message ? (`Handle${message.type}` as const) : 'ClientRequest'
  return { server: message.dest, action, received }
}

/** Limits the indexes to try, because a reported index is untrusted. */
const MAX_INDEXES = 1000

const descending = (from: number, to: number): readonly number[] =>
  Array.from({ length: Math.max(0, Math.min(from - to, MAX_INDEXES)) }, (_, k) => from - k)

/** Returns the inputs for an action that takes no argument, or for every index that a leader could commit. */
const instancesOf = (view: ScheduleView, server: ServerId, action: ActionName) =>
  action === 'AdvanceCommitIndex'
    ? descending(view.statusOf(server).end[1], reportedState(view, server).commitIndex ?? 0).map(
        (N): AdapterInput => ({ server, action, args: { N } }),
      )
    : [{ server, action }]

/** More steps than any server needs in a row, in case its state does not show that it is done. */
const MAX_OWN_STEPS = 200

/** Has a server take those of the given actions that are not automatic, until none is enabled. */
export function* takeOwnSteps(
  view: ScheduleView,
  server: ServerId,
  actions: readonly ActionName[],
): Inputs {
  const requestable = actions.filter((action) => isRequestable(view, action))
  for (let k = 0; k < MAX_OWN_STEPS; k++) {
    const before = view.latest(server)
    const input = requestable
      .flatMap((action) => instancesOf(view, server, action))
      .find(view.isEnabled)
    if (input !== undefined) yield input
    if (view.latest(server) === before) return
  }
}
