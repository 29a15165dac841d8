/** Records the facts that a message proves about its sender, whichever server logged the message. */
import type { ObservedEntry } from '../trace/Observed.ts'
import { recordCountedReplica, requireKept } from './Acknowledgments.ts'
import { recordLeaderCommit, recordSnapshot } from './Commitment.ts'
import { recordLeader, recordLogClaim, recordVote } from './Elections.ts'
import { assuming, count, type Witness } from './Findings.ts'
import { recordEntries, recordEntry } from './LeaderLogs.ts'
import {
  acknowledgedIndex,
  grantsVote,
  isStaleRequest,
  type LoggedMessage,
  type MonitoredStep,
} from './MonitoredStep.ts'
import { type MonitorState, type ServerFacts, termFacts } from './MonitorState.ts'
import { boundOf } from './UpperBounds.ts'

/** A message whose term is known. */
interface MessageFact {
  readonly m: LoggedMessage
  readonly term: number
  readonly sender: ServerFacts | undefined
  readonly at: Witness
}

const isConfiguration = ({ configuration }: ObservedEntry): boolean => configuration !== undefined

const recordRequestEntries = ({ logs, findings }: MonitorState, { m, term, at }: MessageFact) => {
  const { prevLogIndex, prevLogTerm: previousTerm, entries = [] } = m
  // No entry has term 0, so such a request does not say where its entries belong. A leader may send
  // one for an index that it has compacted. The follower's log shows whether that does any damage.
  const isPlaced = prevLogIndex === 0 || (prevLogIndex !== undefined && previousTerm !== 0)
  count(findings, 'LogMatching', isPlaced && previousTerm !== undefined)
  if (!isPlaced) return
  if (previousTerm !== undefined)
    recordEntry(logs, term, { index: prevLogIndex, term: previousTerm, at })
  recordEntries(logs, { from: prevLogIndex + 1, entries, previousTerm, leaderTerm: term, at })
}

const recordContents = (monitor: MonitorState, fact: MessageFact): void => {
  const { m, term, sender, at } = fact
  if (m.type === 'AppendEntriesRequest') recordRequestEntries(monitor, fact)
  if (sender === undefined) return
  const { lastLogIndex, lastLogTerm = term, dest } = m
  if (m.type === 'RequestVoteRequest' && lastLogIndex !== undefined && lastLogTerm < term)
    recordLogClaim(monitor, term, sender.id, { index: lastLogIndex, term: lastLogTerm, at })
  if (grantsVote(m) && dest !== undefined)
    recordVote(monitor, sender.id, { term, candidate: dest, at })
}

const recordReceivedResponse = (monitor: MonitorState, { m, term, sender, at }: MessageFact) => {
  const index = acknowledgedIndex(m)
  if (sender === undefined || (index === 0 && !grantsVote(m))) return
  // A response that precedes every line that could have sent it disproves the assumed order.
  const isEarly = sender.minTerm < term && boundOf(sender.may.contacted, term) === 0
  if (isEarly && monitor.order !== 'per-server') {
    monitor.order = 'per-server'
    monitor.outOfOrderAt = at
  }
  if (index === 0 || m.dest === undefined || termFacts(monitor, term).leader?.id !== m.dest) return
  const confirmed = recordCountedReplica(monitor, sender, { term, index, at })
  const isCurrent =
    monitor.order !== 'per-server' && sender.maxLeaderTerm <= term && sender.diskLostInTerm < term
  if (confirmed !== undefined && isCurrent && m.type === 'AppendEntriesResponse')
    requireKept(sender, { term, index, at: assuming(confirmed, ['causal']) })
}

/** Records the facts for which the sender's own lines are checked elsewhere. */
const recordReceived = (monitor: MonitorState, fact: MessageFact): void => {
  const { m, term, sender, at } = fact
  // Followers may send snapshots, so only AppendEntries proves leadership.
  if (m.type !== 'AppendEntriesRequest') return recordReceivedResponse(monitor, fact)
  if (sender !== undefined) recordLeader(monitor, { leader: sender, term, at, logged: false })
  recordLeaderCommit(monitor, { term, index: m.leaderCommit ?? 0, at, logged: false })
}

/** Records the facts in any message. Returns undefined if the message's term is unknown. */
const recordMessage = (
  monitor: MonitorState,
  m: LoggedMessage,
  sender: ServerFacts | undefined,
  at: Witness,
): MessageFact | undefined => {
  if (m.type === 'InstallSnapshotRequest') recordSnapshot(monitor, m, at)
  monitor.logs.votersMayChange ||= m.entries?.some(isConfiguration) === true
  if (m.term === undefined) return undefined
  const fact = { m, term: m.term, sender, at }
  recordContents(monitor, fact)
  return fact
}

/** Returns the part of a message that is evidence. A stale request shows only who led its term. */
const evidenceIn = (step: MonitoredStep, m: LoggedMessage): LoggedMessage => {
  if (!isStaleRequest(step, m)) return m
  const { prevLogIndex: _index, leaderCommit: _commit, ...rest } = m
  return rest
}

/** Records the messages that a step receives and sends. */
export const recordMessages = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, message, sent, at } = step
  const sender = message?.source === undefined ? undefined : monitor.servers.get(message.source)
  const received = message && recordMessage(monitor, evidenceIn(step, message), sender, at)
  if (received !== undefined) recordReceived(monitor, received)
  for (const m of sent) recordMessage(monitor, evidenceIn(step, m), server, at)
}
