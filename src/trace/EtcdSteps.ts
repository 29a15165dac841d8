/** The state of the translation of an etcd trace log, and the functions that start and end a step. */
import type { ActionName } from '../raft/Actions.ts'
import type { EtcdEvent, EtcdMessage } from './EtcdEvent.ts'
import type { TraceProblem } from './lines.ts'
import type { ObservedMessage, ObservedState } from './Observed.ts'
import type { TraceLine } from './RaftTrace.ts'

/** An etcd event with its line number in the file. */
export interface NumberedEvent {
  readonly number: number
  readonly event: EtcdEvent
}

/** A trace line whose resulting state may not be known yet. */
interface Draft {
  readonly number: number
  readonly line: TraceLine
  state?: ObservedState
}

export interface EtcdServer {
  readonly id: string
  /**
   * The voters after each bootstrap entry. Undefined once the server has finished bootstrapping.
   */
  bootstrapVoters: (readonly string[])[] | undefined
  initial?: ObservedState
  previous: EtcdEvent
  /** The server's most recent trace line. */
  draft?: Draft
  /** The request that the server has received but not yet responded to. */
  request?: NumberedEvent & { readonly message: EtcdMessage }
  /** The server's matchIndex for each peer, reconstructed from responses while it is the leader. */
  readonly match: Map<string, number>
  /**
   * The last term in which the server heard from a leader, and the last in which it lost an
   * election.
   */
  lastLeaderTerm: number
  concededTerm: number
  /** The last event whose state reached the server's storage, and the server's lines since then. */
  ready?: NumberedEvent
  sinceReady: Draft[]
  /** During a restart, the line number of InitState and the last event before the crash. */
  beforeCrash?: NumberedEvent
  /** The voters of each configuration that the server has applied, joined with commas. */
  readonly appliedVoters: string[]
  /** The last elements of `appliedVoters`, which a restarted server has yet to apply again. */
  replayed: readonly string[]
}

/** The state of the translation for the whole cluster. */
export interface EtcdCluster {
  readonly servers: Map<string, EtcdServer>
  readonly drafts: Draft[]
  /** The drafts of steps that a crash undid. They are omitted from the trace. */
  readonly discarded: Set<Draft>
  /** The translated messages, keyed by fields that the sender and the recipient both log. */
  readonly messages: Map<string, ObservedMessage>
  /** The keys of vote denials that the paper might not allow. They are omitted from the trace. */
  readonly omittedDenials: Set<string>
  /** The voters that a server with an empty log found in its storage, instead of bootstrapping. */
  storedVoters?: readonly string[]
  problem?: TraceProblem
}

const ROLES = new Map([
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
  { concededTerm, replayed }: EtcdServer,
): ObservedState => {
  const known = [...ROLES].find(([name]) => name === role)?.[1]
  const [voters, before] = conf
  return {
    currentTerm: state.term,
    votedFor: state.vote === '0' ? null : state.vote,
    ...(known !== undefined && concededTerm !== state.term && { role: known }),
    commitIndex: state.commit,
    logLength: log,
    // A joining server knows no voters until it applies a configuration entry. A restarted
    // server may show an old configuration until it has applied its log again.
    ...(voters.length > 0 &&
      before.length === 0 &&
      replayed.length === 0 && { configuration: { voters } }),
  }
}

/** Returns true if the two states disagree on a scalar field that both of them log. */
const differs = (before: ObservedState, after: ObservedState): boolean =>
  (['currentTerm', 'votedFor', 'role', 'commitIndex', 'logLength'] as const).some(
    (key) => before[key] !== undefined && after[key] !== undefined && before[key] !== after[key],
  )

export type EventHandler = (cluster: EtcdCluster, server: EtcdServer, now: NumberedEvent) => void

const push = ({ drafts }: EtcdCluster, server: EtcdServer, draft: Draft): void => {
  server.draft = draft
  server.sinceReady.push(draft)
  drafts.push(draft)
}

export const add = (
  cluster: EtcdCluster,
  server: EtcdServer,
  number: number,
  actions: readonly ActionName[],
  details: Partial<TraceLine> = {},
): void => {
  // etcd logs every send as an event, so any other step is known to have sent nothing.
  push(cluster, server, { number, line: { server: server.id, actions, sent: [], ...details } })
}

/**
 * Handles an event that occurs between two steps. Uses the event's state as the result of the
 * server's previous line, and discards any request that received no response.
 */
export const endStep: EventHandler = (cluster, server, { event, number }) => {
  delete server.request
  const { draft } = server
  const state = stateOf(event, server)
  if (draft === undefined) return
  draft.state ??= state
  if (differs(draft.state, state)) {
    // The state changed without an event. Emit a line with no action and let the checker infer one.
    push(cluster, server, { number, line: { server: server.id, sent: [] }, state })
  }
}
