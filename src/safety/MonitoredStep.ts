/** Reads a trace line as a step of its server, using only facts that the line states or implies. */
import type { ObservedMessage } from '../trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import type { ReadValue } from '../trace/Requests.ts'
import { type MessageType, messageTypes } from '../trace/Variables.ts'
import type { Witness } from './Findings.ts'
import type { LoggedFields } from './LoggedFields.ts'
import type { MonitorState, PendingRead, ServerFacts } from './MonitorState.ts'
import { knownEqual, knownLess } from './Unknown.ts'
import { knownStateOf, type MutableState, type KnownState } from './KnownState.ts'

export type LoggedMessage = {
  readonly [F in keyof ObservedMessage]?: ObservedMessage[F] | undefined
}

/** Copies the fields that the monitor reads. All results have one shape, which is faster. */
const knownMessageOf = (m: LoggedMessage, type = m.type, dest = m.dest): LoggedMessage => ({
  type,
  source: m.source,
  dest,
  term: m.term,
  lastLogIndex: m.lastLogIndex,
  lastLogTerm: m.lastLogTerm,
  voteGranted: m.voteGranted,
  prevLogIndex: m.prevLogIndex,
  prevLogTerm: m.prevLogTerm,
  entries: m.entries,
  leaderCommit: m.leaderCommit,
  readRound: m.readRound,
  success: m.success,
  matchIndex: m.matchIndex,
  lastIncludedIndex: m.lastIncludedIndex,
  lastIncludedTerm: m.lastIncludedTerm,
  configuration: m.configuration,
  done: m.done,
})

export interface MonitoredStep {
  readonly line: TraceLine
  readonly at: Witness
  readonly server: ServerFacts
  readonly actions: readonly string[]
  readonly message: LoggedMessage | undefined
  readonly sent: readonly LoggedMessage[]
  /** True if `sent` is logged, so that the step sent nothing else. */
  readonly showsSent: boolean
  readonly restarts: boolean
  /** True unless the line names exactly one input. It may then stand for any sequence of steps. */
  readonly inputUnknown: boolean
  readonly before: KnownState
  /** The server's previous line, or the header if that gives its state. */
  readonly previousAt: Witness | undefined
  /** The server's `logLength` and `logOwner` before the step. */
  readonly lengthBefore: number | undefined
  readonly ownerBefore: number | undefined
  /** The variables known after the step. */
  readonly state: KnownState
  readonly term: number | undefined
  /** A lower bound on the server's term before the step. */
  readonly minTerm: number
  /** The only term that the server can lead during this step, if it is known. */
  readonly leadableTerm: number | undefined
  /** The term that the server is known to lead after the step. */
  readonly leaderTerm: number | undefined
  /** The term that the server is known to lead during the step, even if it then steps down. */
  readonly ledTerm: number | undefined
  /** The reads that the step serves with a value. Reads.ts sets this. */
  servedValues?: readonly ServedValue[]
}

export interface ServedValue {
  readonly read: ReadValue
  readonly begun: PendingRead | undefined
}

/** Actions that a server takes by itself, so they do not reveal the input that began the step. */
const INTERNAL = new Set([
  'UpdateTerm',
  'BecomeCandidate',
  'BecomeLeader',
  'AdvanceCommitIndex',
  'AppendNewConfiguration',
  'StepDown',
  'ApplyEntry',
  'ServeRead',
])

/** Actions that can start an election. */
const CAMPAIGNING = new Set([
  'Timeout',
  'BecomePreCandidate',
  'BecomeCandidate',
  'HandlePreVoteResponse',
  'HandleTimeoutNowRequest',
])

/** The type of message that each `Handle...` action receives. */
const RECEIVES: ReadonlyMap<string, readonly [MessageType]> = new Map(
  messageTypes.map((type) => [`Handle${type}`, [type]]),
)

const NONE = [] as const

const isInput = (name: string): boolean => !INTERNAL.has(name)
const isCampaigning = (name: string): boolean => CAMPAIGNING.has(name)

export const changesMembership = (name: string): boolean =>
  name === 'AddServer' || name === 'RemoveServer' || name === 'ChangeConfiguration'

/** Returns true for an action that only a leader takes, and after which it still leads. */
export const isLeading = (name: string) => name === 'ClientRequest' || changesMembership(name)

/** Returns true if the step may have handled a message of this type. */
export const mayHandle = ({ inputUnknown, message }: MonitoredStep, type: MessageType): boolean =>
  inputUnknown || message?.type === type

/** Returns true if the step may have handled a request from a leader. */
export const mayReceiveEntries = (step: MonitoredStep): boolean =>
  mayHandle(step, 'AppendEntriesRequest') || mayHandle(step, 'InstallSnapshotRequest')

/** Returns false if the step receives no snapshot, or is known not to install it. */
export const mayInstallSnapshot = (step: MonitoredStep): boolean => {
  const { inputUnknown, message: m, state, minTerm } = step
  if (inputUnknown || m?.type !== 'InstallSnapshotRequest') return inputUnknown
  const isRejected = step.sent.some((r) => r.type === 'InstallSnapshotResponse' && r.done === false)
  const index = state.snapshot?.lastIncludedIndex
  return !isRejected && !knownLess(m.term, minTerm) && !knownLess(index, m.lastIncludedIndex)
}

/** Returns an upper bound on the last index that a request delivers, which is 0 for a heartbeat. */
export const lastIndexDelivered = (m: LoggedMessage | undefined): number => {
  if (m?.type === 'InstallSnapshotRequest') return m.lastIncludedIndex ?? Infinity
  if (m?.type !== 'AppendEntriesRequest' || m.entries === undefined) return Infinity
  return m.entries.length === 0 ? 0 : (m.prevLogIndex ?? Infinity) + m.entries.length
}

/** Returns the last index that a response is known to acknowledge, or 0 if there is none. */
export const acknowledgedIndex = (m: LoggedMessage): number => {
  if (m.type === 'AppendEntriesResponse' && m.success === true) return m.matchIndex ?? 0
  return m.type === 'InstallSnapshotResponse' && m.done === true ? (m.lastIncludedIndex ?? 0) : 0
}

/**
 * Returns true if a request is from a term that the step's server had already left. Its entries and
 * leaderCommit then prove nothing: a deposed leader with several threads can build a request with
 * its old term from the log that a later leader has given it.
 */
export const isStaleRequest = ({ minTerm }: MonitoredStep, m: LoggedMessage): boolean =>
  m.type === 'AppendEntriesRequest' && m.term !== undefined && m.term < minTerm

export const grantsVote = (m: LoggedMessage): boolean =>
  m.type === 'RequestVoteResponse' && m.voteGranted === true

/** Returns the types of the messages that these actions handle. */
export const handledTypes = (actions: readonly string[]): readonly MessageType[] => {
  let types: readonly MessageType[] = NONE
  for (const name of actions) {
    const received = RECEIVES.get(name)
    if (received !== undefined) types = types.length === 0 ? received : [...types, ...received]
  }
  return types
}

/** Returns the step's only received message. A `Handle...` action implies the message's type. */
const receivedMessage = (
  { server, message }: TraceLine,
  handled: readonly MessageType[],
): LoggedMessage | undefined => {
  if (handled.length > 1 || (message ?? handled[0]) === undefined) return undefined
  const m: LoggedMessage = message ?? {}
  return knownMessageOf(m, m.type ?? handled[0], m.dest ?? server)
}

/** Returns true for a line that names no input, and only tells what clients asked or were told. */
export const onlyConcernsClients = (line: TraceLine): boolean =>
  (line.results ?? line.reads ?? line.applied) !== undefined &&
  (line.action ?? line.actions ?? line.message ?? line.state) === undefined

/** Returns true if a crash interrupted the step, and the Restart is on the server's next line. */
export const endsInCrash = (line: TraceLine): boolean =>
  line.interrupted === true && !namesOf(line).includes('Restart')

/**
 * Returns true if a crash may have kept a change out of the trace. A step that ends in a crash has no
 * state to log, and a server that restarts cannot know what its lost lines said.
 */
export const mayHideChanges = (header: TraceHeader, line: TraceLine): boolean =>
  endsInCrash(line) || (header.logMayLoseTail === true && namesOf(line).includes('Restart'))

/** Returns true if a variable that the line omits is unchanged, provided that the run logs it at all. */
export const logsChangesOn = (monitor: MonitorState, line: TraceLine): boolean =>
  monitor.logsChanges && !monitor.initializing && !mayHideChanges(monitor.header, line)

/**
 * Returns an upper bound on the term of a leader's request during which the server crashed, or 0. A
 * server may write the request's entries before its term, and crash in between.
 */
export const interruptedLeaderTerm = ({ line, restarts, message }: MonitoredStep): number =>
  (restarts || line.interrupted === true) &&
  (message?.type === 'AppendEntriesRequest' || message?.type === 'InstallSnapshotRequest')
    ? (message.term ?? Infinity)
    : 0

/**
 * Returns the values of the variables that a Restart omits. A server may reset commitIndex and lastApplied
 * or recover them from its disk, so each is known only if it was 0.
 */
const stateAfterRestart = (before: KnownState): KnownState => ({
  ...before,
  role: 'Follower',
  commitIndex: before.commitIndex === 0 ? 0 : undefined,
  lastApplied: before.lastApplied === 0 ? 0 : undefined,
  durableIndex: undefined,
})

/** Fills in the variables that a line omits because they have not changed, or because a Restart resets them. */
const addUnchanged = (
  state: MutableState,
  previous: KnownState,
  logged: LoggedFields,
  restarts: boolean,
): void => {
  const before = restarts ? stateAfterRestart(previous) : previous
  if (logged.currentTerm) state.currentTerm ??= before.currentTerm
  if (logged.votedFor && state.votedFor === undefined) state.votedFor = before.votedFor
  if (logged.role) state.role ??= before.role
  if (logged.commitIndex) state.commitIndex ??= before.commitIndex
  if (logged.lastApplied) state.lastApplied ??= before.lastApplied
  if (logged.durableIndex) state.durableIndex ??= before.durableIndex
}

const namesInput = (actions: readonly string[], message: LoggedMessage | undefined): boolean =>
  message === undefined ? actions.some(isInput) : message.type !== undefined

const namesCampaign = (actions: readonly string[], message: LoggedMessage | undefined): boolean =>
  actions.some(isCampaigning) ||
  message?.type === 'PreVoteResponse' ||
  message?.type === 'TimeoutNowRequest'

const leads = ({ role, currentTerm }: KnownState, term: number | undefined): boolean =>
  role === 'Leader' && knownEqual(currentTerm, term)

const onlyLeads = (line: TraceLine, actions: readonly string[]): boolean =>
  line.message === undefined && actions.length > 0 && actions.every(isLeading)

/** Returns the step that a line describes. Does not modify `monitor` or `server`. */
export const readStep = (
  monitor: MonitorState,
  server: ServerFacts,
  line: TraceLine,
  at: Witness,
): MonitoredStep => {
  const actions = namesOf(line)
  const handled = handledTypes(actions)
  const message = receivedMessage(line, handled)
  const restarts = actions.includes('Restart')
  const inputUnknown =
    !namesInput(actions, message) ||
    handled.length > 1 ||
    (restarts && monitor.header.logMayLoseTail === true)
  const mayCampaign = inputUnknown || restarts || namesCampaign(actions, message)
  const leadableTerm = mayCampaign ? undefined : server.leadableTerm
  const { state: before, minTerm } = server
  const { state: shown, sent } = line
  const state = knownStateOf(shown)
  if (logsChangesOn(monitor, line)) addUnchanged(state, before, monitor.logged, restarts)
  const actsAsLeader = state.role === undefined && onlyLeads(line, actions)
  // Infer the role only if the trace logs roles. Otherwise, no later line would ever reset it.
  if (actsAsLeader && before.role === 'Leader') state.role = 'Leader'
  // A server cannot lead a later term than it last showed without starting an election.
  if (state.role === 'Leader') state.currentTerm ??= leadableTerm
  const term = state.currentTerm
  const leaderTerm = state.role === 'Leader' || actsAsLeader ? term : undefined
  // A leader that removes itself commits and steps down in a single step.
  const wasLeader = !inputUnknown && !restarts && leads(before, term)
  return {
    line,
    at,
    server,
    actions,
    message,
    sent: sent?.length ? sent.map((m) => knownMessageOf(m)) : NONE,
    showsSent: sent !== undefined,
    restarts,
    inputUnknown,
    before,
    previousAt: server.at,
    lengthBefore: server.logLength,
    ownerBefore: server.logOwner,
    state,
    term,
    minTerm,
    leadableTerm,
    leaderTerm,
    ledTerm: wasLeader ? term : leaderTerm,
  }
}

/** A line that shows the state or a request of the leader of `term`. */
export interface LeaderEvidence {
  readonly term: number
  readonly at: Witness
  /** True if the leader logged the line, and false if a follower logged the leader's request. */
  readonly logged: boolean
  /** The leader's step, if the evidence is its state rather than a message. */
  readonly step?: MonitoredStep | undefined
}
