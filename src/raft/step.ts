/**
 * Combines the rules into a server. For each event, `step` runs the event's own actions, then
 * internal actions until none is enabled, and finally the actions that send requests. It also
 * returns the actions that it took, so every run can be checked against the specification.
 */
import { isNone } from 'fp-ts/lib/Option.js'
import { type Label, type Rules, runRule } from './Actions.ts'
import { membersOf, votersOf, withoutServers } from './Configuration.ts'
import type { Effect } from './Effect.ts'
import type { Event } from './Event.ts'
import {
  type Constants,
  type Index,
  type Leader,
  ofPeer,
  type Server,
  type ServerId,
} from './Server.ts'
import { configurationOf } from './ServerConfiguration.ts'
import { dataOf } from './StateMachine.ts'
import { durableIndex } from './Storage.ts'

/** Limits on the size of messages, which the paper leaves to the implementation. */
export interface Policy {
  /** The maximum number of entries per AppendEntries request. Must be at least 1. */
  readonly maxEntries: number
  /** The maximum number of chunks per InstallSnapshot request. Must be at least 1. */
  readonly maxChunks: number
}

/** The policy that `step` uses if none is given. */
export const defaultPolicy: Policy = { maxEntries: 64, maxChunks: 1 }

/** The result of handling one event. */
export interface Outcome {
  /** The server's new state. */
  readonly server: Server
  /** The effects to perform, in order. Each Persist must complete before any later Send. */
  readonly effects: readonly Effect[]
  /** The actions taken, in order. Empty if the server ignored the event. */
  readonly labels: readonly Label[]
}

/**
 * The actions that a server takes on its own, in the order in which `step` tries them. The list
 * matches `InternalActions` in `spec/Raft.tla`.
 */
export const internalActions = [
  'UpdateTerm',
  'BecomeCandidate',
  'BecomeLeader',
  'AdvanceCommitIndex',
  'AppendNewConfiguration',
  'StepDown',
  'ApplyEntry',
  'ServeRead',
] as const

type InternalAction = (typeof internalActions)[number]

/**
 * Returns the indexes that a leader should try to commit, highest first. The set of servers that
 * store the entry at N changes only at the leader's own durable index and at each matchIndex, so no
 * other index can be the highest one that a quorum stores.
 */
const commitCandidates = (s: Server): readonly Index[] =>
  s.role._tag === 'Leader'
    ? [...new Set([durableIndex(s), ...Object.values(s.role.matchIndex)])].toSorted((a, b) => b - a)
    : []

/**
 * Returns an internal action with each choice of arguments to try, best first. Only
 * AdvanceCommitIndex has several choices, one for each index that it might commit.
 */
const instances = (action: InternalAction, s: Server): readonly Label[] => {
  switch (action) {
    case 'AdvanceCommitIndex':
      return commitCandidates(s).map((N) => ({ action, i: s.id, N }))
    case 'UpdateTerm':
      // UpdateTerm needs a message, so eventActions runs it just before that message's handler.
      return []
    default:
      return [{ action, i: s.id }]
  }
}

/** For each event without a payload, the actions to try, in order. */
export const actionsByEvent = {
  // An election timeout is at least the minimum timeout, so leader contact has also expired.
  ElectionTimeout: ['LeaderContactLapsed', 'Timeout', 'BecomePreCandidate'],
  LeaderContactTimeout: ['LeaderContactLapsed'],
  QuorumContactTimeout: ['QuorumContactLapsed'],
  TransferTimeout: ['AbortTransfer'],
  HeartbeatTimeout: [],
  TakeSnapshot: ['TakeSnapshot'],
  LeaseTimeout: ['LeaseLapsed'],
  WriteCompleted: ['CompleteWrite'],
  RegisterClient: ['RegisterClient'],
  Read: ['ServeLeaseRead', 'BeginReadRound'],
} as const

/** Returns the actions that `event` directly triggers on server `i`, in the order to try them. */
export const eventActions = (i: ServerId, event: Event): readonly Label[] => {
  switch (event._tag) {
    case 'ClientRequest':
      return [{ action: 'ClientRequest', i, v: event.value }]
    case 'SessionRequest': {
      const { clientId: c, sequenceNum: n, value: v } = event
      return [{ action: 'SessionRequest', i, c, n, v }]
    }
    case 'TransferLeadership':
      return [{ action: 'TransferLeadership', i, j: event.to }]
    case 'ChangeConfiguration':
      return [{ action: 'ChangeConfiguration', i, newVoters: event.newVoters }]
    case 'AddLearner':
    case 'RemoveLearner':
    case 'StartRound':
    case 'AddServer':
    case 'RemoveServer':
      return [{ action: event._tag, i, j: event.server }]
    case 'Receive':
      return [
        { action: 'UpdateTerm', m: event.message },
        { action: `Handle${event.message.type}`, m: event.message },
      ]
    default:
      return actionsByEvent[event._tag].map((action) => ({ action, i }))
  }
}

/**
 * Returns false for a message that is misaddressed or not from a peer, and for a membership request
 * that names an unknown server or no voters.
 */
const isValidEvent = ({ servers }: Constants, s: Server, event: Event): boolean => {
  if (event._tag === 'Receive') {
    const { source, dest } = event.message
    return dest === s.id && source !== s.id && servers.includes(source)
  }
  if (event._tag === 'ChangeConfiguration')
    return event.newVoters.length > 0 && event.newVoters.every((j) => servers.includes(j))
  return !('server' in event) || servers.includes(event.server)
}

/**
 * Returns the servers to which the leader should send entries or snapshot chunks after `event`.
 *
 * The leader sends to all members when it is elected, on a heartbeat, when its log grows, and when
 * it starts a read round. Otherwise, it sends only to a member that still lacks entries and whose
 * response changed nextIndex or snapshotOffset. If it sent a request after every response, each
 * duplicated message would start another chain of requests for as long as the log keeps growing.
 */
const recipients = (
  constants: Constants,
  before: Server,
  s: Server,
  { nextIndex, snapshotOffset, readRound }: Leader,
  event: Event,
): readonly ServerId[] => {
  const previous = before.role._tag === 'Leader' ? before.role : null
  const members = withoutServers(membersOf(configurationOf(constants, s)), [s.id])
  if (
    previous === null ||
    event._tag === 'HeartbeatTimeout' ||
    s.log.length > before.log.length ||
    readRound > previous.readRound
  )
    return members
  return members.filter(
    (j) =>
      (ofPeer(previous.nextIndex, j) !== ofPeer(nextIndex, j) ||
        ofPeer(previous.snapshotOffset, j) !== ofPeer(snapshotOffset, j)) &&
      ofPeer(nextIndex, j) <= s.log.length,
  )
}

/**
 * Returns true if the leader should try TimeoutNow, because the transfer has just started or the
 * target's matchIndex has advanced. The rule itself checks that the target has caught up.
 */
const shouldSendTimeoutNow = (
  { role: previous }: Server,
  { transferTarget, matchIndex }: Leader,
): boolean =>
  transferTarget !== null &&
  !(
    previous._tag === 'Leader' &&
    previous.transferTarget === transferTarget &&
    ofPeer(previous.matchIndex, transferTarget) === ofPeer(matchIndex, transferTarget)
  )

/** Returns the action that sends `j` its next entries, or chunks if the entries are compacted. */
const replicationAction = (
  constants: Constants,
  s: Server,
  { nextIndex, snapshotOffset }: Leader,
  j: ServerId,
  { maxEntries, maxChunks }: Policy,
): Label => {
  const i = s.id
  const next = ofPeer(nextIndex, j)
  if (next > s.snapshot.lastIncludedIndex)
    return { action: 'AppendEntries', i, j, n: Math.min(s.log.length - next + 1, maxEntries) }
  const chunks = dataOf(constants, s.snapshot.machine).length - ofPeer(snapshotOffset, j)
  return { action: 'InstallSnapshot', i, j, n: Math.min(chunks, maxChunks) }
}

const leaderSendActions = (
  constants: Constants,
  before: Server,
  s: Server,
  role: Leader,
  event: Event,
  policy: Policy,
): readonly Label[] => {
  const i = s.id
  const entries = recipients(constants, before, s, role, event).map((j) =>
    replicationAction(constants, s, role, j, policy),
  )
  return shouldSendTimeoutNow(before, role) ? [...entries, { action: 'TimeoutNow', i }] : entries
}

/** Returns the actions that send requests, given the server's state before and after `event`. */
const sendActions = (
  constants: Constants,
  before: Server,
  s: Server,
  event: Event,
  policy: Policy,
): readonly Label[] => {
  const voters = withoutServers(votersOf(configurationOf(constants, s)), [s.id])
  const campaigns =
    event._tag === 'ElectionTimeout' ||
    s.role._tag !== before.role._tag ||
    s.currentTerm !== before.currentTerm
  switch (s.role._tag) {
    case 'Follower':
      return []
    case 'PreCandidate':
      return campaigns ? voters.map((j) => ({ action: 'RequestPreVote', i: s.id, j })) : []
    case 'Candidate':
      return campaigns ? voters.map((j) => ({ action: 'RequestVote', i: s.id, j })) : []
    case 'Leader':
      return leaderSendActions(constants, before, s, s.role, event, policy)
  }
}

/**
 * Handles one event on one server. Returns the new state, the effects for the host to perform, and
 * the actions taken.
 *
 * If the event does not apply, returns the same server with no effects and no labels. Examples are
 * a client request or heartbeat timeout on a follower, an election timeout on a leader, and a
 * message that is addressed to another server or comes from an unknown one.
 *
 * @param rules replacements for some of the rules, used in mutation testing
 */
export const step = (
  constants: Constants,
  server: Server,
  event: Event,
  policy: Policy = defaultPolicy,
  rules?: Rules,
): Outcome => {
  let current = server
  const mutableEffects: Effect[] = []
  const mutableLabels: Label[] = []
  const attempt = (label: Label): boolean => {
    const result = runRule(constants, current, label, rules)
    if (isNone(result)) return false
    current = result.value.server
    mutableEffects.push(...result.value.effects)
    mutableLabels.push(label)
    return true
  }
  if (isValidEvent(constants, server, event)) {
    const labels = eventActions(server.id, event)
    // Serve a read under the lease if possible, and start a read round only otherwise.
    if (event._tag === 'Read') labels.some(attempt)
    else labels.forEach(attempt)
  }
  const heartbeat = event._tag === 'HeartbeatTimeout' && server.role._tag === 'Leader'
  if (mutableLabels.length === 0 && !heartbeat) return { server, effects: [], labels: [] }
  while (internalActions.some((action) => instances(action, current).some(attempt)));
  sendActions(constants, server, current, event, policy).forEach(attempt)
  return { server: current, effects: mutableEffects, labels: mutableLabels }
}
