/** The facts about a failing line and its run that tell whether an omitted field matters. */
import deepEqual from 'deep-eql'
import type { ActionName } from '../../raft/Actions.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import type { CheckedLine } from '../Checker.ts'
import { mayBeSeparateHeartbeat } from '../observed/ImpliedFields.ts'
import { LOG_FIELDS, observedLastIndex } from '../observed/Observation.ts'
import { textOf } from '../observed/Records.ts'
import { lastIndex, termOfEntry } from '../observed/ServerView.ts'
import { receivedBy } from '../search/Received.ts'
import type { ServerHistory } from './ServerHistory.ts'

export interface OmissionEvidence extends Pick<CheckedLine, 'line' | 'before'> {
  /** A summary of each server's lines through this one. */
  readonly histories: ReadonlyMap<string, ServerHistory>
  /** The lines through this one. A long prefix is cut off. */
  readonly prefix: readonly TraceLine[]
  /** Returns true if no line of the run has the field, which is named as in the coverage report. */
  readonly neverLogs: (field: string) => boolean
  /** Returns true if the run takes the action, whether or not a line names it. */
  readonly takes: (action: ActionName) => boolean
  /** True if SingleServerChanges was inferred, although no line names a change of a single voter. */
  readonly guessesMembership: boolean
  /** True if the header lists no options, but lists a server that is not an initial voter. */
  readonly hasSpareServers: boolean
  /** The number of initial voters. */
  readonly voterCount: number
  /** False if a line claims an index that its server cannot ever have committed. */
  readonly claimsPossibleCommits: boolean
  /** False if a leader's line shows the acknowledgment of an entry that a restart has lost. */
  readonly keepsAcknowledged: boolean
  /** True if no other line deviates in the same way, and the server's own file need not show every response. */
  readonly mayLackResponse: boolean
  /** True if the lines come from per-server files. */
  readonly isMerged: boolean
  /** The names of the run's benign deviations. */
  readonly benign: readonly string[]
}

/** Returns true if the line logs a received message of the given type, and neither end logs its field. */
export const messageOmits = (
  { line, histories, neverLogs }: OmissionEvidence,
  type: MessageType,
  field: keyof ObservedMessage,
): boolean => {
  const m = line.message && receivedBy(line)
  if (m?.type !== type || m[field] !== undefined) return false
  if (histories.get(m.source ?? '')?.sentFields?.[type]?.includes(field)) return false
  // If other requests have the field, a separate heartbeat omits nothing: it has no such field.
  return !mayBeSeparateHeartbeat(m) || [`message.${field}`, `sent.${field}`].every(neverLogs)
}

/** Returns true if the line receives a message of the given type from a server that omits some sends. */
export const receivesUnloggedSend = (
  { line, histories }: OmissionEvidence,
  type: MessageType,
): boolean => {
  const m = receivedBy(line)
  if (m?.type !== type) return false
  return [...histories].some(
    ([server, { sentFields }]) => server === (m.source ?? server) && sentFields === undefined,
  )
}

export const omitsMessages = ({ line, neverLogs }: OmissionEvidence): boolean =>
  line.message === undefined &&
  neverLogs('message.term') &&
  (receivedBy(line) !== undefined || (namesOf(line).length === 0 && neverLogs('message.type')))

/** Returns true if neither a response nor any request shows the index that a follower acknowledged. */
export const omitsAcknowledgments = ({ neverLogs, histories }: OmissionEvidence): boolean =>
  neverLogs('sent.matchIndex') &&
  ['prevLogIndex', 'entries'].some(
    (field) => neverLogs(`message.${field}`) && neverLogs(`sent.${field}`),
  ) &&
  neverLogs('message.matchIndex') &&
  [...histories.values()].some(({ hasReceivedResponse }) => hasReceivedResponse)

export const omitsActions = ({ histories }: OmissionEvidence): boolean =>
  [...histories.values()].every(({ hasNamedAction }) => !hasNamedAction)

export const omitsLog = ({ neverLogs }: OmissionEvidence): boolean =>
  LOG_FIELDS.every((field) => neverLogs(`state.${field}`))

/** Returns true if the log ends with an entry that it did not have, which truncation alone cannot cause. */
export const endsWithNewEntry = ({ line: { state = {} }, before }: OmissionEvidence): boolean => {
  const { lastLogIndex, lastLogTerm } = state
  if (lastLogIndex === undefined || lastLogTerm === undefined) return false
  return before().every((view) => termOfEntry(view, lastLogIndex) !== lastLogTerm)
}

/** Returns true if the line shows the same state as its server's previous line. */
export const changesNothing = ({ line: { server, state }, histories }: OmissionEvidence): boolean =>
  state !== undefined && deepEqual(state, histories.get(server)?.previous?.state)

/** Returns true if the line shows the log that its server had before. */
export const keepsLog = ({ line: { state = {} }, before }: OmissionEvidence): boolean =>
  before().some((view) => {
    const term = termOfEntry(view, lastIndex(view))
    return lastIndex(view) === observedLastIndex(state) && (state.lastLogTerm ?? term) === term
  })

/** Returns true if etcd would ignore the line's request and acknowledge commitIndex, which no response shows. */
export const mayAcknowledgeCommit = (evidence: OmissionEvidence): boolean => {
  const { line, before, neverLogs } = evidence
  return (
    (line.sent?.some(({ success }) => success !== false) ?? true) &&
    neverLogs('sent.matchIndex') &&
    (line.sent !== undefined || neverLogs('message.matchIndex')) &&
    before().some(({ commitIndex }) => (line.message?.prevLogIndex ?? Infinity) < commitIndex)
  )
}

/** Returns true if a leader commits an entry from its own term. The monitor checks that a quorum stores it. */
export const commitsOwnEntry = ({
  line: { state, sent = [] },
  before,
}: OmissionEvidence): boolean =>
  sent.every(({ leaderCommit = 0 }) => leaderCommit <= (state?.commitIndex ?? 0)) &&
  before().some(
    (view) =>
      textOf(view.role) === 'Leader' &&
      // A deposed leader that takes the new leader's commitIndex for its own entries has missed no response.
      view.currentTerm === (state?.currentTerm ?? view.currentTerm) &&
      view.commitIndex < (state?.commitIndex ?? 0) &&
      termOfEntry(view, state?.commitIndex ?? 0) === view.currentTerm,
  )

/** Returns true if the server has received several entries at once, and has yet to acknowledge its whole log. */
export const maySyncInParts = ({ line, prefix, before }: OmissionEvidence): boolean => {
  const own = prefix.slice(0, -1).filter(({ server }) => server === line.server)
  const acknowledged = own.flatMap(({ sent = [] }) => sent).findLast((m) => m.success)?.matchIndex
  return (
    own.some(({ message }) => (message?.entries?.length ?? 0) > 1) &&
    before().some((view) => lastIndex(view) !== acknowledged)
  )
}

/** Returns true if the line's snapshot ends at an index that a leader of its term has applied. */
export const showsAppliedSnapshot = ({ line: { state }, prefix }: OmissionEvidence): boolean =>
  prefix.some(
    ({ state: other }) =>
      other?.role === 'Leader' &&
      other.currentTerm === state?.currentTerm &&
      other.lastApplied !== undefined &&
      other.lastApplied === state?.snapshot?.lastIncludedIndex,
  )

/** Returns true if a majority's latest lines show the line's commitIndex on disk. */
export const commitsSyncedEntry = ({ line, histories, voterCount }: OmissionEvidence): boolean => {
  const synced = [...histories.values()].filter(
    ({ latest }) => (latest.state?.durableIndex ?? 0) >= (line.state?.commitIndex ?? Infinity),
  )
  return 2 * synced.length > voterCount
}
