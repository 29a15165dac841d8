/** The random choices that all schedules of the search make: arguments, faults and delayed messages. */
import { type ActionName, actions } from '../../raft/Actions.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import { newRng, type Rng } from '../../sim/Rng.ts'
import { type AdapterEnvelope, type AdapterInput, isForward } from '../../trace/Adapter.ts'
import { ACTIONS, type ObservedArguments } from '../../trace/RaftTrace.ts'
import { isFollowerRequest } from '../ClientRequests.ts'
import { nthCommand } from '../CommandPadding.ts'
import { give, isForbidden, isRedundant } from '../ForbiddenRequests.ts'
import {
  asSent,
  handlerOf,
  type Inputs,
  isHeartbeat,
  isRequestable,
  isSameKind,
  mayRequest,
  reportedState,
  type ScheduleView,
  shorten,
} from '../Schedule.ts'
import { type InputClassCounts, inputClassOf } from './InputClasses.ts'

/** The settings that differ from one run to the next. */
export interface FaultMix {
  /** The rate of inputs other than messages, relative to the rate at which one message arrives. */
  readonly load: number
  /** The probabilities that a delivery loses its message, picks it out of order, or repeats an old one. */
  readonly loss: number
  readonly reordering: number
  readonly duplication: number
  /** The probability that a request arrives without its last entries, if the adapter supports that. */
  readonly shortening: number
  /** The probability that a leader gets a request although it must refuse or postpone it. */
  readonly impatience: number
  /** The probability per step that a partition begins or ends. */
  readonly partition: number
  /** The probability that a partition blocks only one direction. */
  readonly asymmetry: number
  /** The probability that a leader of a round never reaches a quorum. */
  readonly isolation: number
  /** The probability that a server crashes in the middle of a step, if its adapter supports that. */
  readonly crash: number
  /** The weights of inputs other than messages, relative to a heartbeat. */
  readonly weights: Readonly<Record<InputKind, number>>
  /** The maximum number of commands that arrive together, and of entries that a request asks for. */
  readonly batchSize: number
}

type InputKind = 'timeout' | 'restart' | 'command' | 'snapshot' | 'change' | 'read'

export const KINDS: Partial<Record<ActionName, InputKind>> = {
  Timeout: 'timeout',
  BecomePreCandidate: 'timeout',
  QuorumContactLapsed: 'timeout',
  TransferLeadership: 'timeout',
  Restart: 'restart',
  TakeSnapshot: 'snapshot',
  ClientRequest: 'command',
  RegisterClient: 'command',
  SessionRequest: 'command',
  AddLearner: 'change',
  RemoveLearner: 'change',
  StartRound: 'change',
  AddServer: 'change',
  RemoveServer: 'change',
  ChangeConfiguration: 'change',
  BeginReadRound: 'read',
  ServeLeaseRead: 'read',
  LeaseLapsed: 'read',
}

/** A step has few writes and sends, so later crash points would only repeat its end. */
const MAX_CRASH_POINT = 3

/** The state of a random schedule. */
export interface Chooser {
  readonly view: ScheduleView
  readonly rng: Rng
  readonly mix: FaultMix
  readonly counts: InputClassCounts
  /** The actions that may be requested and that receive no message. */
  readonly localActions: readonly ActionName[]
  readonly nextCommand: () => string
  /**
   * True if clients also reach servers that do not lead. Such a run has no crash within a step, because an interrupted
   * line cannot be split into one for each forwarded command.
   */
  readonly usesFollowers: boolean
}

export const createChooser = (
  view: ScheduleView,
  seed: number,
  mix: FaultMix,
  counts: InputClassCounts,
): Chooser => {
  const localActions = ACTIONS.filter(
    (action) => !actions[action].parameters.includes('m') && isRequestable(view, action),
  )
  let commands = 0
  return {
    view,
    rng: newRng(seed),
    mix,
    counts,
    localActions,
    nextCommand: () => nthCommand(++commands),
    usesFollowers: view.can.has('anyRole') && mix.crash === 0,
  }
}

/** Shuffles items so that heavier ones tend to come first (Efraimidis and Spirakis, 2006). Omits those without weight. */
export const shuffle = <A>(
  rng: Rng,
  items: readonly A[],
  weightOf: (item: A) => number = () => 1,
): A[] =>
  items
    .map((item) => ({ item, key: -Math.log(rng.fraction()) / weightOf(item) }))
    .filter(({ key }) => Number.isFinite(key))
    .toSorted((a, b) => a.key - b.key)
    .map(({ item }) => item)

export const timesSeen = ({ view, counts }: Chooser, input: AdapterInput): number =>
  counts.get(inputClassOf(view, input)) ?? 0

/** The probabilities that a session's client repeats its latest request, and that an earlier one is delayed. */
const RETRY_RATE = 0.35
const DELAY_RATE = 0.15

/** Returns a retry of one of the requests of client `c`, or else its next request. */
const sessionRequestOf = ({ view, rng }: Chooser, c: number, v: string): ObservedArguments => {
  const requests = view.sessions.requestsOf(c)
  const choice = rng.fraction()
  const earlier = choice < RETRY_RATE ? requests.at(-1) : rng.oneOf(requests)
  return (choice < RETRY_RATE + DELAY_RATE && earlier) || { c, n: requests.length + 1, v }
}

/** Returns the ID of the client for a session request. It may have an old session, or none at all. */
const chooseClient = ({ view, rng }: Chooser, newest: number, lastIndex: number): number => {
  if (newest > 0 && rng.happens(0.5)) return newest
  const ids = Array.from({ length: lastIndex + 1 }, (_, k) => k + 1)
  const active = ids.filter((c) => view.sessions.requestsOf(c).length > 0)
  return rng.oneOf(active.length > 0 && rng.happens(0.8) ? active : ids) ?? newest
}

/** Returns random arguments for an action, which may not be enabled. */
const argumentsOf = (chooser: Chooser, server: ServerId, action: ActionName): ObservedArguments => {
  const { view, rng, mix } = chooser
  const { configuration, end } = view.statusOf(server)
  const { commitIndex = 0, nextIndex = {}, log = [], snapshot } = reportedState(view, server)
  const j =
    rng.oneOf(view.servers.filter((id) => id !== server || action === 'RemoveServer')) ?? server
  const given: Required<ObservedArguments> & { readonly c: number } = {
    j,
    n: 1 + rng.below(2),
    v: chooser.nextCommand(),
    c: (snapshot?.lastIncludedIndex ?? 0) + 1 + log.findLastIndex((entry) => entry.registration),
    N: commitIndex + 1 + rng.below(Math.max(1, end[1] - commitIndex)),
    newVoters: view.servers.filter((id) => configuration.voters.includes(id) !== rng.happens(0.35)),
  }
  if (action === 'AppendEntries')
    return {
      j,
      n: Math.min(rng.below(mix.batchSize + 2), Math.max(0, end[1] + 1 - (nextIndex[j] ?? end[1]))),
    }
  if (action === 'SessionRequest')
    return sessionRequestOf(chooser, chooseClient(chooser, given.c, end[1]), given.v)
  return Object.fromEntries(
    Object.entries(given).filter(([name]) => actions[action].parameters.some((p) => p === name)),
  )
}

/** Returns an input with random arguments, if it is enabled. Sometimes returns a forbidden request too. */
export const instantiate = (
  chooser: Chooser,
  server: ServerId,
  action: ActionName,
): AdapterInput | undefined => {
  const { view, rng, mix } = chooser
  const hasArguments = actions[action].parameters.length > 1 && !isHeartbeat(view, action)
  const args = hasArguments ? argumentsOf(chooser, server, action) : undefined
  const input = { server, action, ...(args && { args }) }
  if (args?.newVoters?.length === 0) return undefined
  if (view.isEnabled(input) || (chooser.usesFollowers && isFollowerRequest(view, input)))
    return input
  const forbidden = { ...input, isForbidden: true }
  // Most random membership requests are redundant, so at a fixed rate they would crowd out real changes.
  const rate = isRedundant(view, input) ? 1 / (1 + timesSeen(chooser, forbidden)) : mix.impatience
  return rng.happens(rate) && isForbidden(view, input) ? forbidden : undefined
}

/** Returns the message, or sometimes a request without its last entries. */
export const maybeShorten = (
  { view, rng, mix }: Chooser,
  sent: AdapterEnvelope,
): AdapterEnvelope => {
  const { length } = sent.message.entries ?? []
  return length > 0 && view.canShorten(sent) && rng.happens(mix.shortening)
    ? shorten(sent, rng.below(length))
    : sent
}

/** Returns the message whose delivery would be the least seen input class, and how often that was seen. */
export const findRarest = (chooser: Chooser, messages: readonly AdapterEnvelope[]) =>
  messages
    .map((sent) => maybeShorten(chooser, sent))
    .map((envelope) => ({ envelope, seen: timesSeen(chooser, handlerOf(envelope)) }))
    .toSorted((a, b) => a.seen - b.seen)[0]

/** Returns the input, sometimes with a crash. It favors rare input classes in which a follower's log grows. */
const maybeCrash = (chooser: Chooser, input: AdapterInput): AdapterInput => {
  const { view, rng, mix } = chooser
  if (!view.canCrash || mix.crash === 0 || input.action === 'Restart' || input.isForbidden)
    return input
  // The line of an interrupted step needs an action, which a forwarded request or a retry may not have.
  if (isForward(input.received) || view.sessions.isRetry(input)) return input
  const crashing = { ...input, crash: 1 + rng.below(MAX_CRASH_POINT) }
  const { prevLogIndex = 0, entries = [] } = input.received?.message ?? {}
  const [, last] = view.statusOf(input.server).end
  const mayWrite = prevLogIndex <= last && last < prevLogIndex + entries.length
  const boost = mayWrite ? 50 / (1 + timesSeen(chooser, crashing)) : 0
  return rng.happens(mix.crash * (1 + boost)) ? crashing : input
}

/** Returns the message that precedes `received` on its link and has the same type, if it can arrive now. */
const predecessorOf = ({ network }: ScheduleView, received: AdapterEnvelope) =>
  network.isOrdered
    ? undefined
    : network
        .history()
        .slice(0, network.history().indexOf(asSent(received)))
        .findLast(({ message }) => isSameKind(message, received.message))

function* giveCounted({ view, counts }: Chooser, input: AdapterInput): Inputs {
  const inputClass = inputClassOf(view, input)
  counts.set(inputClass, (counts.get(inputClass) ?? 0) + 1)
  yield* give(view, input)
}

/**
 * Gives an input and counts its input class. A command may start a batch. A message may cause a crash, after
 * which the previous message arrives and meets whatever the interrupted step has written.
 */
export function* commitTo(chooser: Chooser, chosen: AdapterInput): Inputs {
  const { view, rng, mix } = chooser
  const input = maybeCrash(chooser, chosen)
  const { server, action, received, crash } = input
  yield* giveCounted(chooser, input)
  const isBatch = action === 'ClientRequest' && received === undefined
  for (let k = isBatch ? rng.below(mix.batchSize) : 0; k > 0; k--) {
    const next = instantiate(chooser, server, action)
    if (next !== undefined) yield* giveCounted(chooser, next)
  }
  const earlier = crash !== undefined && received && predecessorOf(view, received)
  if (!earlier || !mayRequest(view, handlerOf(earlier))) return
  view.network.remove(earlier)
  yield* giveCounted(chooser, handlerOf(earlier))
}
