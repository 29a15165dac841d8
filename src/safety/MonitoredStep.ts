/** Reads one trace line as a step of its server, using only facts that the line states or implies. */
import type { ObservedState, UntypedMessage } from '../trace/Observed.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import type { MessageType } from '../trace/Variables.ts'
import type { TraceLocation } from './Findings.ts'
import type { MonitorState, ServerFacts } from './MonitorState.ts'

export interface LoggedMessage extends UntypedMessage {
  readonly type?: MessageType | undefined
}

export interface MonitoredStep {
  readonly line: TraceLine
  readonly at: TraceLocation
  readonly server: ServerFacts
  readonly actions: readonly string[]
  readonly message: LoggedMessage | undefined
  readonly sent: readonly LoggedMessage[]
  readonly restarts: boolean
  /** True unless the line names exactly one input. An opaque line may stand for any sequence of steps. */
  readonly opaque: boolean
  readonly before: ObservedState
  /** The variables known after the step. */
  readonly state: ObservedState
  readonly term: number | undefined
  /** A lower bound on the server's term before the step. */
  readonly minTerm: number
  /** The only term that the server can lead during this step, if it is known. */
  readonly leadableTerm: number | undefined
  /** The term that the server is known to lead after the step. */
  readonly leaderTerm: number | undefined
}

/** Actions that follow from other steps. A line with only these does not name its input. */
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

/** Actions that only a leader takes, and after which it still leads. */
const LEADING = new Set(['ClientRequest', 'AddServer', 'RemoveServer', 'ChangeConfiguration'])

const onlyLeads = (line: TraceLine): boolean =>
  line.message === undefined &&
  namesOf(line).length > 0 &&
  namesOf(line).every((name) => LEADING.has(name))

/** The variables that keep their value when the header declares that all changes are logged. */
const CARRIED = ['currentTerm', 'votedFor', 'role', 'commitIndex', 'lastApplied'] as const

/** Returns true if the step may have handled a message of this type. */
export const mayHandle = ({ opaque, message }: MonitoredStep, type: MessageType): boolean =>
  opaque || message?.type === type

/** Returns true if the step may have handled a request from a leader. */
export const mayReceiveEntries = (step: MonitoredStep): boolean =>
  mayHandle(step, 'AppendEntriesRequest') || mayHandle(step, 'InstallSnapshotRequest')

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
 * leaderCommit then prove nothing: in hashicorp/raft, a deposed leader can build a request with its
 * old term from the log that a later leader has given it.
 */
export const isStaleRequest = ({ minTerm }: MonitoredStep, m: LoggedMessage): boolean =>
  m.type === 'AppendEntriesRequest' && m.term !== undefined && m.term < minTerm

export const grantsVote = (m: LoggedMessage): boolean =>
  m.type === 'RequestVoteResponse' && m.voteGranted === true

/** Returns the actions of a line that handle a message. */
export const handlersOf = (line: TraceLine): readonly string[] =>
  namesOf(line).filter((name) => name.startsWith('Handle'))

/** Returns the step's only received message. A `Handle...` action implies the message's type. */
const receivedMessage = (line: TraceLine): LoggedMessage | undefined => {
  const [handler, another] = handlersOf(line)
  if (another !== undefined) return undefined
  if (line.message === undefined && handler === undefined) return undefined
  const type = handler?.slice('Handle'.length) as MessageType | undefined
  return { type, dest: line.server, ...line.message }
}

/**
 * Returns true if the variables on a server's previous line keep their values unless they are logged
 * again. A variable in the header's initial state does not, because it may never be logged.
 */
export const carriesOver = ({ complete }: MonitorState, server: ServerFacts): boolean =>
  complete.has('changes') && server.hasLogged

const withUnchanged = (
  shown: ObservedState,
  before: ObservedState,
  keepsDurableIndex: boolean,
): ObservedState => {
  const state: Record<string, unknown> = { ...shown }
  for (const name of CARRIED) if (state[name] === undefined) state[name] = before[name]
  if (keepsDurableIndex) state['durableIndex'] ??= before.durableIndex
  return state
}

const namesCampaign = (actions: readonly string[], message: LoggedMessage | undefined): boolean =>
  actions.some((name) => CAMPAIGNING.has(name)) || CAMPAIGNING.has(`Handle${message?.type ?? ''}`)

/** Returns the step that a line describes. Does not change any facts. */
export const readStep = (
  monitor: MonitorState,
  server: ServerFacts,
  line: TraceLine,
  at: TraceLocation,
): MonitoredStep => {
  const actions = namesOf(line)
  const message = receivedMessage(line)
  const restarts = actions.includes('Restart')
  const namesInput =
    message === undefined ? actions.some((name) => !INTERNAL.has(name)) : message.type !== undefined
  const opaque =
    !namesInput ||
    handlersOf(line).length > 1 ||
    (restarts && monitor.header.logMayLoseTail === true)
  const mayCampaign = opaque || restarts || namesCampaign(actions, message)
  const leadableTerm = mayCampaign ? undefined : server.leadableTerm
  const { state: shown = {}, sent = [] } = line
  const { state: before, minTerm } = server
  let state = carriesOver(monitor, server)
    ? withUnchanged(shown, before, !restarts && !opaque)
    : shown
  if (state.role === undefined && before.role === 'Leader' && onlyLeads(line))
    state = { ...state, role: 'Leader' }
  // A server cannot lead a later term than it last showed without starting an election.
  if (state.role === 'Leader' && state.currentTerm === undefined && leadableTerm !== undefined)
    state = { ...state, currentTerm: leadableTerm }
  const term = state.currentTerm
  const leaderTerm = state.role === 'Leader' ? term : undefined
  return {
    line,
    at,
    server,
    actions,
    message,
    sent,
    restarts,
    opaque,
    before,
    state,
    term,
    minTerm,
    leadableTerm,
    leaderTerm,
  }
}
