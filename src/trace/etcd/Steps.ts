/** The state of the translation of an etcd trace log, and the functions that start and end a step. */
import type { EtcdEvent, EtcdMessage, NumberedEvent } from './Event.ts'
import type { AppendedChange, AppliedConfiguration } from './Rejections.ts'
import type { ObservedMessage, ObservedState } from '../Observed.ts'
import type { TraceLine } from '../RaftTrace.ts'

/** A trace line whose resulting state may not be known yet. */
interface Draft {
  readonly number: number
  line: TraceLine
  state?: ObservedState
}

export interface EtcdServer {
  readonly id: string
  previous: EtcdEvent
  /** The state of the server's last event between two steps. */
  settled: EtcdEvent['state']
  /** The server's most recent trace line. */
  draft?: Draft
  /** The request that the server has received but not yet responded to. */
  request?: NumberedEvent & { readonly message: EtcdMessage }
  /** The server's matchIndex for each peer, reconstructed from responses while it is the leader. */
  readonly match: Map<string, number>
  /** The last term in which the server gave up an election or a pre-vote. */
  concededTerm?: number
  /** The last term that the server reached without voting, but its lines reach by timeouts. */
  timedOutTerm?: number
  /** The server's vote in each term of the whole log. */
  readonly votes: ReadonlyMap<number, string>
  /**
   * True if the server has joined or restarted, and may still be applying old membership changes.
   * The specification keeps the applied configuration across a restart.
   */
  isCatchingUp: boolean
  /** True if an unknown event came after the server's last logged state. */
  hasSkipped?: boolean
  /** The events of the entries that the leader is about to append. */
  proposals: NumberedEvent[]
  /** The last index at which a leader's log may have a membership change, like etcd's pendingConfIndex. */
  pendingIndex: number
}

/** The state of the translation for all servers in one file. */
export interface EtcdCluster {
  readonly drafts: Draft[]
  /** The translated messages, keyed by fields that the sender and the recipient both log. */
  readonly messages: Map<string, ObservedMessage>
  /** The keys of messages that were received before any event had sent them. */
  readonly unmatched: Set<string>
  /** True if some event shows joint consensus. */
  readonly isJoint: boolean
  /** The changes that affect the voters. */
  readonly appended: AppendedChange[]
  readonly applied: AppliedConfiguration[]
}

const ROLES: ReadonlyMap<string, 'Follower' | 'Candidate' | 'Leader'> = new Map([
  ['StateFollower', 'Follower'],
  ['StateCandidate', 'Candidate'],
  ['StateLeader', 'Leader'],
] as const)

/**
 * Returns the server state that an event logs. Omits the role of a pre-candidate, which this
 * translation does not model. Also omits it after a lost election, when etcd reverts to follower
 * but the paper's server remains a candidate.
 */
const stateOf = (
  { state, role, log, conf }: EtcdEvent,
  { concededTerm, timedOutTerm, isCatchingUp }: EtcdServer,
): ObservedState => {
  const known = ROLES.get(role)
  const [incoming, outgoing] = conf
  const configuration =
    outgoing.length === 0
      ? { voters: incoming, newVoters: [] }
      : { voters: outgoing, newVoters: incoming }
  return {
    currentTerm: state.term,
    ...(timedOutTerm !== state.term && { votedFor: state.vote === '0' ? null : state.vote }),
    ...(known !== undefined && concededTerm !== state.term && { role: known }),
    commitIndex: state.commit,
    logLength: log,
    ...(!isCatchingUp && { configuration }),
  }
}

/** Returns true if the two states disagree on a scalar field that both of them log. */
const differs = (before: ObservedState, after: ObservedState): boolean =>
  (['currentTerm', 'votedFor', 'role', 'commitIndex', 'logLength'] as const).some(
    (key) => before[key] !== undefined && after[key] !== undefined && before[key] !== after[key],
  )

export type EventHandler = (cluster: EtcdCluster, server: EtcdServer, now: NumberedEvent) => void

/** Appends a line for a step of the server, and returns its draft. */
export const add = (
  { drafts }: EtcdCluster,
  server: EtcdServer,
  number: number,
  details: Partial<TraceLine>,
): Draft => {
  // etcd logs every send as an event, so any other step is known to have sent nothing.
  const draft = { number, line: { server: server.id, sent: [], ...details } }
  server.draft = draft
  drafts.push(draft)
  return draft
}

/**
 * Notes the unknown events before `now`, which may have changed the state or received another request.
 * A step that they interrupt gets the number of `now`, so that no earlier line depends on them.
 */
export const skipEvents = (server: EtcdServer, { number, skipped }: NumberedEvent): void => {
  if (skipped === undefined) return
  server.hasSkipped = true
  server.proposals = server.proposals.map((proposal) => ({ ...proposal, number }))
  if (skipped.some(({ msg }) => msg !== undefined)) delete server.request
  else if (server.request !== undefined) server.request = { ...server.request, number }
}

/**
 * Handles an event that occurs between two steps. Uses the event's state as the result of the
 * server's previous line, and discards any request that received no response.
 */
export const endStep: EventHandler = (cluster, server, { event, number }) => {
  delete server.request
  const { draft, hasSkipped } = server
  const state = stateOf(event, server)
  delete server.hasSkipped
  server.settled = event.state
  if (draft === undefined) return
  // After an unknown event, the state need not be the result of the previous line.
  if (hasSkipped !== true) draft.state ??= state
  // If the state changed without an event, emit a line with no action and let the checker infer one.
  if (draft.state === undefined || differs(draft.state, state))
    add(cluster, server, number, {}).state = state
}

/**
 * Handles a server's last event. It may be in the middle of a step, so its state is usually not that of any
 * line. However, no part of a step lowers the term or commitIndex, or withdraws a vote.
 */
export const endLog: EventHandler = (cluster, server, now) => {
  const { settled, hasSkipped } = server
  const { term, vote, commit } = now.event.state
  const losesVote = term === settled.term && settled.vote !== '0' && vote !== settled.vote
  const losesState = term < settled.term || commit < settled.commit || losesVote
  // An unknown event may have been a restart.
  if (losesState && hasSkipped !== true) endStep(cluster, server, now)
}
