/**
 * Infers how a trace is logged from its header and its lines so far. An omitted field is usually unknown,
 * but a server that has logged a field once is likely to log it whenever it matters. The search uses these
 * inferences to limit its guesses, and the principles use them to decide whether a step is usual.
 */
import type { Options } from '../../raft/Constants.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, sendCount, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import type { UndoLog } from '../UndoLog.ts'
import { mayBeSeparateHeartbeat } from './ImpliedFields.ts'

/** How the senders, or the receivers, have logged AppendEntries requests so far. */
export interface LoggedRequests {
  /** True once a request has a logged prevLogIndex. */
  readonly hasPosition: boolean
  /** True once a request has omitted a field that it must have had. */
  readonly omitsFields: boolean
}

/** Only this module changes these fields. */
export interface LoggingProfile {
  /**
   * The servers that have logged a received message. Such a server is assumed to log every message
   * that it receives afterward.
   */
  readonly logsMessages: ReadonlySet<string>
  readonly loggedRequests: Readonly<Record<'sent' | 'received', LoggedRequests>>
  /** The latest commitIndex that the trace shows for each server since it last started, or else 0. */
  readonly loggedCommits: ReadonlyMap<string, number>
  /** True if the header has `"complete":["changes"]`. */
  readonly logsChanges: boolean
  /** The servers that have logged lastApplied. */
  readonly logsApplied: ReadonlySet<string>
  /** What some line has shown of read rounds. `echo` is the readRound of a response. */
  readonly loggedReadFields: ReadonlySet<
    'readRound' | 'readIndex' | 'readAcks' | 'echo' | 'numbered request' | 'unnumbered request'
  >
  /** The servers that have logged a read round or a lease window. */
  readonly logsRounds: ReadonlySet<string>
}

/** Returns the profile of a trace before its first line. */
export const createLoggingProfile = (header: TraceHeader): LoggingProfile => ({
  logsMessages: new Set(),
  loggedRequests: {
    sent: { hasPosition: false, omitsFields: false },
    received: { hasPosition: false, omitsFields: false },
  },
  loggedCommits: new Map(header.servers.map((id) => [id, header.initial?.[id]?.commitIndex ?? 0])),
  logsChanges: header.complete?.includes('changes') === true,
  logsApplied: new Set(),
  loggedReadFields: new Set(),
  logsRounds: new Set(),
})

/** A profile, and what an update of it needs. */
interface TrackedProfile extends LoggingProfile {
  readonly undo: UndoLog
  readonly options: Options
}

export const showsNoInput = (line: TraceLine): boolean =>
  line.message === undefined && namesOf(line).length === 0

export const showsRounds = ({ state }: TraceLine): boolean =>
  (state?.readRound ?? state?.leaseWindow) !== undefined

/** Returns true if a line may have sent entries, and shows nothing that reveals their number. */
export const mayHideEntries = (line: TraceLine): boolean =>
  line.sent === undefined ||
  (line.state?.nextIndex === undefined &&
    sendCount(line) === undefined &&
    line.sent.some((m) => m.type === 'AppendEntriesRequest' && m.entries === undefined))

const noteRequest = (undo: UndoLog, logged: LoggedRequests, m: ObservedMessage): void => {
  if (m.type !== 'AppendEntriesRequest' || logged.omitsFields) return
  const hasPosition = m.prevLogIndex !== undefined && m.prevLogTerm !== undefined
  const hasContents = m.entries !== undefined && m.leaderCommit !== undefined
  if (!hasContents || !(hasPosition || mayBeSeparateHeartbeat(m)))
    undo.assign(logged, 'omitsFields', true)
  else if (hasPosition && !logged.hasPosition) undo.assign(logged, 'hasPosition', true)
}

/**
 * Records how completely a line shows the requests that it sends or receives. Call this before the line is
 * checked, because its own requests are evidence for its heartbeats.
 */
export const trackLoggedRequests = (
  { undo, loggedRequests }: TrackedProfile,
  { message, sent = [] }: TraceLine,
): void => {
  for (const m of sent) noteRequest(undo, loggedRequests.sent, m)
  if (message !== undefined) noteRequest(undo, loggedRequests.received, message)
}

const hasRound = ({ readRound }: ObservedMessage = {}): boolean => readRound !== undefined

const echoesRound = (message: ObservedMessage = {}): boolean =>
  hasRound(message) && message.type !== 'AppendEntriesRequest'

const trackReadFields = (
  { undo, loggedReadFields }: TrackedProfile,
  { state = {}, message, sent = [] }: TraceLine,
): void => {
  for (const name of ['readRound', 'readIndex', 'readAcks'] as const)
    if (state[name] !== undefined) undo.add(loggedReadFields, name)
  if (hasRound(message) || sent.some(hasRound)) undo.add(loggedReadFields, 'readRound')
  if (echoesRound(message) || sent.some(echoesRound)) undo.add(loggedReadFields, 'echo')
  for (const request of sent.filter(({ type }) => type === 'AppendEntriesRequest'))
    undo.add(loggedReadFields, hasRound(request) ? 'numbered request' : 'unnumbered request')
}

const trackLoggedCommit = ({ undo, loggedCommits }: TrackedProfile, line: TraceLine): void => {
  const commitIndex = line.state?.commitIndex ?? (line.action === 'Restart' ? 0 : undefined)
  if (commitIndex !== undefined && commitIndex !== loggedCommits.get(line.server))
    undo.set(loggedCommits, line.server, commitIndex)
}

/** Updates the rest of the profile, after a line has been checked. */
export const trackLoggedFields = (profile: TrackedProfile, line: TraceLine): void => {
  const { undo, options, logsMessages, logsApplied, logsRounds } = profile
  if (line.message !== undefined) undo.add(logsMessages, line.server)
  if (line.state?.lastApplied !== undefined) undo.add(logsApplied, line.server)
  trackLoggedCommit(profile, line)
  if (options.ReadIndex) trackReadFields(profile, line)
  if (options.LeaseRead && showsRounds(line)) undo.add(logsRounds, line.server)
}
