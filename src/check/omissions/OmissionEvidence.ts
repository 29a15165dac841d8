/** The facts about a failing line and its run that tell whether an omitted field matters. */
import deepEqual from 'deep-eql'
import { CHANGE_ACTIONS } from '../../progress/Reconfiguration.ts'
import type { ActionName } from '../../raft/Actions.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import type { CheckedLine } from '../Checker.ts'
import type { Symptom } from '../deviations/Symptoms.ts'
import { mayBeSeparateHeartbeat } from '../observed/ImpliedFields.ts'
import { LOG_FIELDS, observedLastIndex } from '../observed/Observation.ts'
import { textOf } from '../observed/Records.ts'
import { lastIndex, termOfEntry } from '../observed/ServerView.ts'
import { NEXT_INDEX_MOVED } from '../principles/Deviations.ts'
import { receivedBy } from '../search/Received.ts'
import type { Acknowledged, IndexInTerm, ServerHistory } from './ServerHistory.ts'
import { isQuorum } from '../../safety/Voters.ts'

export interface OmissionEvidence extends Pick<CheckedLine, 'line' | 'before'> {
  /** A summary of each server's lines through this one. */
  readonly histories: ReadonlyMap<string, ServerHistory>
  /** The server's line before this one. */
  readonly previous: TraceLine | undefined
  /** Returns true if no line of the run has the field, which is named as in the coverage report. */
  readonly neverLogs: (field: string) => boolean
  /** Returns true if the run takes the action, whether or not a line names it. */
  readonly takes: (action: ActionName) => boolean
  /** True if SingleServerChanges was inferred, although no line names a change of a single voter. */
  readonly guessesMembership: boolean
  readonly initialVoters: readonly string[]
  /** False if a line claims an index that its server cannot ever have committed. */
  readonly claimsPossibleCommits: boolean
  /** The highest acknowledgment by the line's server that a leader has logged, even on a later line. */
  readonly acknowledged: IndexInTerm | undefined
  /** True if no other line deviates in the same way, and the server's own file need not show every response. */
  readonly mayLackResponse: boolean
  /** True if the lines come from per-server files. */
  readonly isMerged: boolean
  /** The run's benign deviations. */
  readonly benign: readonly Symptom[]
  /** The names of the deviations before the line. */
  readonly earlier: readonly string[]
}

/** Returns a test of whether the line logs a received message of the given type, and neither end logs its field. */
export const messageOmits =
  (type: MessageType, field: keyof ObservedMessage) =>
  ({ line, histories, neverLogs }: OmissionEvidence): boolean => {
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

const SENT_FIELDS = ['prevLogIndex', 'entries', 'leaderCommit', 'matchIndex', 'voteGranted']

/** Returns true if the line omits its message, and the search cannot have tried every one that was sent. */
export const omitsMessages = ({
  line,
  histories,
  isMerged,
  neverLogs,
}: OmissionEvidence): boolean =>
  line.message === undefined &&
  (isMerged ||
    SENT_FIELDS.some((field) => neverLogs(`sent.${field}`)) ||
    [...histories.values()].some(({ sentFields }) => sentFields === undefined)) &&
  neverLogs('message.term') &&
  (receivedBy(line) !== undefined || (namesOf(line).length === 0 && neverLogs('message.type')))

/** Returns true if neither a response nor any request shows the index that a follower acknowledged. */
export const omitsAcknowledgments = ({ neverLogs, histories }: OmissionEvidence): boolean =>
  neverLogs('sent.matchIndex') &&
  ['prevLogIndex', 'entries'].some(
    (field) => neverLogs(`message.${field}`) && neverLogs(`sent.${field}`),
  ) &&
  neverLogs('message.matchIndex') &&
  [...histories.values()].some(({ responses }) => responses.size > 0)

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
export const changesNothing = ({ line: { state }, previous }: OmissionEvidence): boolean =>
  state !== undefined && deepEqual(state, previous?.state)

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

/**
 * Returns true if the search may have lost the state in which a response acknowledges the most. It drops that state
 * at a step that would be a benign deviation there: a request for acknowledged entries, or a response to a completed
 * write. A leader that has always kept to Raft's nextIndex shows with each request what it has counted.
 */
export const mayLoseState = ({ earlier, takes }: OmissionEvidence): boolean =>
  earlier.includes(NEXT_INDEX_MOVED) || takes('CompleteWrite')

/** Returns true if the responses that a leader has received can have acknowledged the entry that it commits. */
export const mayHaveQuorum = (evidence: OmissionEvidence): boolean => {
  const { line, histories, initialVoters, takes } = evidence
  const { currentTerm = 0, commitIndex = Infinity, durableIndex = commitIndex } = line.state ?? {}
  // A leader that counts the wrong servers after a membership change may still have a majority of the initial voters.
  const hasChanges = (CHANGE_ACTIONS as readonly ActionName[]).some(takes)
  const { voters = hasChanges ? [] : initialVoters, newVoters = [] } =
    line.state?.configuration ?? {}
  // A follower that has since entered a later term may have acknowledged the entry, but only if its log was ever that long.
  const covers = (most: Acknowledged | undefined): boolean =>
    most !== undefined &&
    most.term >= currentTerm &&
    (most.term === currentTerm ? most.index : most.highest) >= commitIndex
  const { responses } = histories.get(line.server) ?? {}
  const hasEntry = (id: string): boolean =>
    id === line.server
      ? durableIndex >= commitIndex
      : covers(histories.get(id)?.acknowledged) && covers(responses?.get(id))
  return isQuorum({ voters, newVoters }, hasEntry)
}

/** Returns true if the server has received several entries at once, and has yet to acknowledge its whole log. */
export const maySyncInParts = ({ line, histories, before }: OmissionEvidence): boolean => {
  const { hasReceivedBatch = false, loggedMatch } = histories.get(line.server) ?? {}
  return hasReceivedBatch && before().some((view) => lastIndex(view) !== loggedMatch)
}

/** Returns false if the line's log lacks an entry that its server has acknowledged in the same term. */
export const keepsAcknowledged = ({ line: { state }, acknowledged }: OmissionEvidence): boolean =>
  acknowledged === undefined ||
  acknowledged.term !== (state?.currentTerm ?? acknowledged.term) ||
  acknowledged.index <= (observedLastIndex(state) ?? Infinity)

/** Returns the latest state of the leader of a term, if every line of that server shows its position. */
const leaderOf = ({ histories }: OmissionEvidence, term: number | undefined) =>
  [...histories.values()].find(
    ({ leading, omitsPosition }) => !omitsPosition && leading?.state?.currentTerm === term,
  )?.leading?.state

/** Returns true if the leader of the line's term has applied every entry in the line's snapshot. */
export const showsAppliedSnapshot = (evidence: OmissionEvidence): boolean => {
  const { currentTerm, snapshot } = evidence.line.state ?? {}
  const { lastApplied = 0 } = leaderOf(evidence, currentTerm) ?? {}
  return (snapshot?.lastIncludedIndex ?? Infinity) <= lastApplied
}

/** Returns true if the line's log ends with an entry that the leader that must have sent it has never had. */
export const showsInventedEntry = (evidence: OmissionEvidence): boolean => {
  const {
    line: { state = {} },
    before,
  } = evidence
  const index = observedLastIndex(state) ?? 0
  const lastTerm = state.lastLogTerm ?? (state.logTail?.entries ?? state.log)?.at(-1)?.term
  const grows = before().every((view) => lastIndex(view) < index)
  return [lastTerm, grows ? state.currentTerm : undefined].some(
    (term) =>
      term !== undefined && index > (observedLastIndex(leaderOf(evidence, term)) ?? Infinity),
  )
}
