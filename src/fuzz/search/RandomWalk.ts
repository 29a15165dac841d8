/** A schedule that takes a random walk through the inputs, and prefers unseen input classes. */
import type { ActionName } from '../../raft/Actions.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { AdapterEnvelope, AdapterInput } from '../../trace/Adapter.ts'
import { isFollowerRequest } from '../ClientRequests.ts'
import {
  handlerOf,
  type Inputs,
  isHeartbeat,
  isOnSameLink,
  mayRequest,
  reportedState,
  timerOf,
} from '../Schedule.ts'
import {
  type Chooser,
  commitTo,
  findRarest,
  instantiate,
  KINDS,
  maybeShorten,
  shuffle,
  timesSeen,
} from './Choices.ts'

/** The roles in which each action can be enabled. The other actions need a leader. */
const ROLES: Partial<Record<ActionName, RegExp>> = {
  Timeout: /Follower|Candidate/,
  BecomePreCandidate: /Follower|Candidate/,
  RequestPreVote: /^PreCandidate/,
  BecomeCandidate: /^PreCandidate/,
  RequestVote: /^Candidate/,
  BecomeLeader: /^Candidate/,
  LeaderContactLapsed: /Follower/,
  Restart: /./,
  ApplyEntry: /./,
  TakeSnapshot: /./,
  CompleteWrite: /./,
}

/** The number of messages in flight per server, beyond which the oldest is lost. */
const MAX_IN_FLIGHT = 6
/** The number of earlier messages that a delivery examines for an unseen input class. */
const SAMPLE_SIZE = 4

/** Returns true if the network loses the messages from `source` to `dest`. */
type Partition = (source: ServerId, dest: ServerId) => boolean

interface Walk extends Chooser {
  partition?: Partition | undefined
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

/** Returns the weight of a client's request to a server that does not lead, or undefined for any other input. */
const weightAtFollower = ({ view, mix, usesFollowers }: Walk, input: AdapterInput) =>
  usesFollowers && isFollowerRequest(view, input)
    ? mix.weights[KINDS[input.action] ?? 'command'] / view.servers.length
    : undefined

/** Returns a random input other than a message, or undefined if it finds none. */
const chooseLocalInput = (walk: Walk): AdapterInput | undefined => {
  const { view, rng, localActions } = walk
  const hasLeader = view.servers.some((server) => view.statusOf(server).role === 'Leader')
  const all = view.servers.flatMap((server) => localActions.map((action) => ({ server, action })))
  const weigh = (it: AdapterInput) => weightAtFollower(walk, it) ?? weightOf(walk, it, hasLeader)
  for (const { server, action } of shuffle(rng, all, weigh)) {
    const input = instantiate(walk, server, action)
    if (input !== undefined) return input
  }
  return undefined
}

/** Returns the next message to deliver, which may have been delivered before. */
const chooseMessage = (walk: Walk): AdapterEnvelope | undefined => {
  const { view, rng, mix } = walk
  const { network } = view
  const inFlight = network.inFlight()
  const picked = rng.happens(mix.reordering) ? rng.oneOf(inFlight) : inFlight[0]
  const next = network.isOrdered
    ? picked && inFlight.find((each) => isOnSameLink(each, picked))
    : picked
  const sample = Array.from({ length: network.isOrdered ? 0 : SAMPLE_SIZE }, (_, k) =>
    rng.oneOf(k % 2 === 0 ? network.history() : network.history().slice(-40)),
  ).flatMap((envelope) => envelope ?? [])
  const rarest = findRarest(walk, sample)
  if (rarest && (rarest.seen === 0 || rng.happens(mix.duplication))) return rarest.envelope
  return next && maybeShorten(walk, next)
}

/** Takes one message off the network, and returns the input that receives it unless it is lost. */
const chooseDelivery = (walk: Walk): AdapterInput | undefined => {
  const { view, rng, mix, partition } = walk
  const received = chooseMessage(walk)
  if (received === undefined) return undefined
  const { source = '', dest } = received.message
  const isLost = partition?.(source, dest) === true || rng.happens(mix.loss)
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

/**
 * Returns a partition, which may block only the messages to or from a minority. Half of the partitions cut
 * off a leader, so that logs diverge.
 */
const randomPartition = ({ view, rng, mix }: Walk): Partition => {
  const leaders = view.servers.filter((server) => view.statusOf(server).role === 'Leader')
  const first = rng.oneOf(leaders.length > 0 && rng.happens(0.5) ? leaders : view.servers)
  const others = view.servers.length > 3 ? 0.25 : 0
  const minority = view.servers.filter((server) => server === first || rng.happens(others))
  const outbound: Partition = (source, dest) =>
    minority.includes(source) && !minority.includes(dest)
  const inbound: Partition = (source, dest) => outbound(dest, source)
  if (rng.happens(mix.asymmetry)) return rng.happens(0.5) ? inbound : outbound
  return (source, dest) => inbound(source, dest) || outbound(source, dest)
}

/** Yields about `steps` random inputs. */
export function* randomWalk(chooser: Chooser, steps: number): Inputs {
  const walk: Walk = { ...chooser }
  const { view, rng, mix } = walk
  for (let k = 0; k < steps; k++) {
    if (rng.happens(mix.partition))
      walk.partition = walk.partition && rng.happens(0.6) ? undefined : randomPartition(walk)
    const excess = view.network.inFlight().length - MAX_IN_FLIGHT * view.servers.length
    view.network.inFlight().slice(0, Math.max(0, excess)).forEach(view.network.remove)
    const delivers = !rng.happens(mix.load / (mix.load + view.network.inFlight().length))
    const input = delivers ? chooseDelivery(walk) : chooseLocalInput(walk)
    if (input !== undefined) yield* commitTo(walk, input)
  }
}
