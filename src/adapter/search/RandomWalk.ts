/** A schedule that takes a random walk through the enabled inputs, and prefers unseen situations. */
import { type ActionName, actions } from '../../raft/Actions.ts'
import type { ServerId } from '../../raft/Server.ts'
import { newRng, type Rng } from '../../sim/Rng.ts'
import type { AdapterEnvelope, AdapterInput } from '../../trace/Adapter.ts'
import { ACTIONS, type ObservedArguments } from '../../trace/RaftTrace.ts'
import {
  type Inputs,
  isHeartbeat,
  isOnSameLink,
  isRequestable,
  mayRequest,
  reportedState,
  type Schedule,
  type ScheduleView,
  timerOf,
} from '../Schedule.ts'
import { type SituationCounts, situationOf } from './Situations.ts'

/** The settings that differ from one walk to the next. */
export interface FaultMix {
  /** The rate of inputs other than messages, relative to the rate at which one message arrives. */
  readonly load: number
  /** The probabilities that a delivery loses its message, picks it out of order, or repeats an old one. */
  readonly loss: number
  readonly reordering: number
  readonly duplication: number
  /** The probability per step that a partition begins or ends. */
  readonly partition: number
  /** The probability that a server crashes in the middle of a step, if its adapter supports that. */
  readonly crash: number
  /** The weights of inputs other than messages, relative to a heartbeat. */
  readonly weights: Readonly<Record<InputKind, number>>
  /** The maximum number of commands that arrive together, and of entries that a request asks for. */
  readonly batchSize: number
}

type InputKind = 'timeout' | 'restart' | 'command' | 'snapshot' | 'change' | 'read'

const KINDS: Partial<Record<ActionName, InputKind>> = {
  ...{ Timeout: 'timeout', BecomePreCandidate: 'timeout', QuorumContactLapsed: 'timeout' },
  ...{ TransferLeadership: 'timeout', Restart: 'restart', TakeSnapshot: 'snapshot' },
  ...{ ClientRequest: 'command', RegisterClient: 'command', SessionRequest: 'command' },
  ...{ AddLearner: 'change', RemoveLearner: 'change', StartRound: 'change' },
  ...{ AddServer: 'change', RemoveServer: 'change', ChangeConfiguration: 'change' },
  ...{ BeginReadRound: 'read', ServeLeaseRead: 'read', LeaseLapsed: 'read' },
}

/** The roles in which each action can be enabled. The other actions need a leader. */
const ROLES: Partial<Record<ActionName, RegExp>> = {
  ...{ Timeout: /Follower|Candidate/, BecomePreCandidate: /Follower|Candidate/ },
  ...{ RequestPreVote: /^PreCandidate/, BecomeCandidate: /^PreCandidate/ },
  ...{ RequestVote: /^Candidate/, BecomeLeader: /^Candidate/, LeaderContactLapsed: /Follower/ },
  ...{ Restart: /./, ApplyEntry: /./, TakeSnapshot: /./, CompleteWrite: /./ },
}

const LOCAL_ACTIONS = ACTIONS.filter((action) => !actions[action].parameters.includes('m'))

/** The number of messages in flight per server, beyond which the oldest is lost. */
const MAX_IN_FLIGHT = 6
/** The number of earlier messages that a delivery examines for an unseen situation. */
const SAMPLE_SIZE = 4
/** A step has few writes and sends, so later crash points would only repeat its end. */
const MAX_CRASH_POINT = 3

interface Walk {
  readonly view: ScheduleView
  readonly rng: Rng
  readonly mix: FaultMix
  readonly counts: SituationCounts
  /** The servers on one side of the partition. Empty if there is none. */
  minority: readonly ServerId[]
  commands: number
}

const timesSeen = ({ view, counts }: Walk, input: AdapterInput): number =>
  counts.get(situationOf(view, input)) ?? 0

/** Returns random arguments for an action, which may not be enabled. */
const argumentsOf = (walk: Walk, server: ServerId, action: ActionName): ObservedArguments => {
  const { view, rng, mix } = walk
  const { configuration, end } = view.statusOf(server)
  const { commitIndex = 0, nextIndex = {}, log = [], snapshot } = reportedState(view, server)
  const j =
    rng.oneOf(view.servers.filter((id) => id !== server || action === 'RemoveServer')) ?? server
  const given: Required<ObservedArguments> = {
    j,
    n: 1 + rng.below(action === 'SessionRequest' ? 3 : 2),
    v: `v${++walk.commands}`,
    c: (snapshot?.lastIncludedIndex ?? 0) + 1 + log.findLastIndex((entry) => entry.registration),
    N: commitIndex + 1 + rng.below(Math.max(1, end[1] - commitIndex)),
    newVoters: view.servers.filter((id) => configuration.voters.includes(id) !== rng.happens(0.35)),
  }
  if (action === 'AppendEntries')
    return {
      j,
      n: Math.min(rng.below(mix.batchSize + 2), Math.max(0, end[1] + 1 - (nextIndex[j] ?? end[1]))),
    }
  if (action === 'SessionRequest' && (given.c === 0 || rng.happens(0.3)))
    return { c: 1 + rng.below(end[1] + 1), n: given.n, v: given.v }
  return Object.fromEntries(
    Object.entries(given).filter(([name]) => actions[action].parameters.some((p) => p === name)),
  )
}

/** Returns the weight of an input without arguments, or 0 if it is obviously not enabled. */
const weightOf = (walk: Walk, input: AdapterInput, hasLeader: boolean): number => {
  const { view, mix } = walk
  const { server, action } = input
  const { role, end } = view.statusOf(server)
  const { commitIndex = Infinity, lastApplied = 0, durableIndex } = reportedState(view, server)
  const timer = timerOf(view, action)
  if (!(ROLES[action] ?? /Leader/).test(role))
    return timer !== undefined && view.latest(server)?.timers?.includes(timer) === true ? 0.1 : 0
  if (action === 'ApplyEntry' && lastApplied >= commitIndex) return 0
  if (action === 'CompleteWrite' && durableIndex === end[1]) return 0
  const kind = KINDS[action]
  // A server's own steps come promptly, so that a cluster that has to be asked for them makes progress.
  if (kind === undefined)
    return isHeartbeat(view, action) || action === 'LeaderContactLapsed' ? 1 : 4
  const isNeeded = timer === 'election' && !hasLeader
  const weight = isNeeded ? Math.max(0.3, mix.weights.timeout) : mix.weights[kind]
  const share = ROLES[action] === undefined ? 1 : view.servers.length
  return (weight / share) * (1 + 10 / (1 + timesSeen(walk, input)))
}

/** Returns a random enabled input other than a message, or undefined if it finds none. */
const chooseLocalInput = (walk: Walk, requestable: readonly ActionName[]) => {
  const { view, rng } = walk
  const hasLeader = view.servers.some((server) => view.statusOf(server).role === 'Leader')
  // Sorting by these keys is a weighted shuffle (Efraimidis and Spirakis, 2006).
  const shuffled = view.servers
    .flatMap((server) => requestable.map((action) => ({ server, action })))
    .map((input) => ({ input, key: -Math.log(rng.fraction()) / weightOf(walk, input, hasLeader) }))
    .filter(({ key }) => Number.isFinite(key))
    .toSorted((a, b) => a.key - b.key)
  for (const { input } of shuffled) {
    const hasArguments =
      actions[input.action].parameters.length > 1 && !isHeartbeat(view, input.action)
    const args = hasArguments ? argumentsOf(walk, input.server, input.action) : undefined
    const candidate = { ...input, ...(args && { args }) }
    if (args?.newVoters?.length !== 0 && view.isEnabled(candidate)) return candidate
  }
  return undefined
}

const handlerOf = (received: AdapterEnvelope): AdapterInput => {
  const { message } = received
  const action = 'type' in message ? (`Handle${message.type}` as const) : 'UpdateTerm'
  return { server: message.dest, action, received }
}

/** Returns the next message to deliver, which may have been delivered before. */
const chooseMessage = (walk: Walk): AdapterEnvelope | undefined => {
  const { view, rng, mix } = walk
  const { network } = view
  const inFlight = network.inFlight()
  const picked = rng.happens(mix.reordering) ? rng.oneOf(inFlight) : inFlight[0]
  if (network.isOrdered) return picked && inFlight.find((each) => isOnSameLink(each, picked))
  const [rarest] = Array.from({ length: SAMPLE_SIZE }, (_, k) =>
    rng.oneOf(k % 2 === 0 ? network.history() : network.history().slice(-40)),
  )
    .flatMap((envelope) =>
      envelope ? [{ envelope, seen: timesSeen(walk, handlerOf(envelope)) }] : [],
    )
    .toSorted((a, b) => a.seen - b.seen)
  return rarest?.seen === 0 || rng.happens(mix.duplication) ? rarest?.envelope : picked
}

/** Counts an input's situation, and sometimes adds a crash to the input. */
const commitTo = ({ view, rng, mix, counts }: Walk, chosen: AdapterInput): AdapterInput => {
  const crashes = view.canCrash && chosen.action !== 'Restart' && rng.happens(mix.crash)
  const input = crashes ? { ...chosen, crash: 1 + rng.below(MAX_CRASH_POINT) } : chosen
  const situation = situationOf(view, input)
  counts.set(situation, (counts.get(situation) ?? 0) + 1)
  return input
}

/** Takes one message off the network, and returns the input that receives it unless it is lost. */
const chooseDelivery = (walk: Walk): AdapterInput | undefined => {
  const { view, rng, mix, minority } = walk
  const received = chooseMessage(walk)
  if (received === undefined) return undefined
  const { source = '', dest } = received.message
  const isLost = minority.includes(source) !== minority.includes(dest) || rng.happens(mix.loss)
  const handler = handlerOf(received)
  const input = isLost
    ? undefined
    : [{ ...handler, action: 'UpdateTerm' } as const, handler].find((each) =>
        mayRequest(view, each),
      )
  // After a separate UpdateTerm step, the message stays in flight until it is handled.
  if (input?.action !== 'UpdateTerm') view.network.remove(received)
  return input
}

/** Begins or ends a partition. Half of the partitions isolate a leader, so that logs diverge. */
const changePartition = (walk: Walk): void => {
  const { view, rng } = walk
  const leaders = view.servers.filter((server) => view.statusOf(server).role === 'Leader')
  const first = rng.oneOf(leaders.length > 0 && rng.happens(0.5) ? leaders : view.servers)
  const others = view.servers.length > 3 ? 0.25 : 0
  walk.minority =
    walk.minority.length > 0 && rng.happens(0.6)
      ? []
      : view.servers.filter((server) => server === first || rng.happens(others))
}

function* takeStep(walk: Walk, requestable: readonly ActionName[]): Inputs {
  const { view, rng, mix } = walk
  if (rng.happens(mix.partition)) changePartition(walk)
  const excess = view.network.inFlight().length - MAX_IN_FLIGHT * view.servers.length
  view.network.inFlight().slice(0, Math.max(0, excess)).forEach(view.network.remove)
  const delivers = !rng.happens(mix.load / (mix.load + view.network.inFlight().length))
  const input = delivers ? chooseDelivery(walk) : chooseLocalInput(walk, requestable)
  if (input === undefined) return undefined
  yield commitTo(walk, input)
  for (let k = input.action === 'ClientRequest' ? rng.below(mix.batchSize) : 0; k > 0; k--) {
    const next = { ...input, args: { v: `v${++walk.commands}` } }
    if (view.isEnabled(next)) yield commitTo(walk, next)
  }
  return undefined
}

/**
 * Returns a random schedule of about `steps` inputs, and adds their situations to `counts`. The same
 * arguments give the same schedule if the implementation is deterministic.
 */
export const randomWalk = (
  seed: number,
  steps: number,
  mix: FaultMix,
  counts: SituationCounts,
): Schedule =>
  function* (view) {
    const walk: Walk = { view, rng: newRng(seed), mix, counts, minority: [], commands: 0 }
    const requestable = LOCAL_ACTIONS.filter((action) => isRequestable(view, action))
    for (let k = 0; k < steps; k++) yield* takeStep(walk, requestable)
    return 0
  }
