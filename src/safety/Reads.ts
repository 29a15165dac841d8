/**
 * The safety rules for read-only queries (§8, dissertation §6.4).
 *
 * A read is stale if it misses an entry that was committed before it began. Unless the read's own
 * server knew of that commit, proving it takes lines in real-time order. In any order, the monitor
 * can confirm that a read is fresh as ReadIndex does: its leader has applied all committed entries,
 * and a quorum still follows it.
 */
import { valueFor, withValue } from './ByServer.ts'
import { assuming, check, count, relyOn, recordGap } from './Findings.ts'
import { logOf, termAt } from './LeaderLogs.ts'
import type { LeaderProgress } from './LeaderProgress.ts'
import {
  isStaleRequest,
  mayHandle,
  type MonitoredStep,
  onlyConcernsClients,
} from './MonitoredStep.ts'
import {
  type IndexFact,
  type LogPrefix,
  mayBeRealTime,
  type MonitorState,
  type PendingRead,
  type ServerFacts,
  termFacts,
} from './MonitorState.ts'
import { logsAllServers, possibleConfigurations } from './Quorums.ts'
import { READ_RULES, type SafetyRule } from './Rules.ts'
import { atLeast, knownEqual } from './Unknown.ts'
import { isQuorum } from './Voters.ts'
import { servedIds } from '../trace/Requests.ts'

/** If these rules hold, a leader that a quorum still follows has every committed entry. */
const READ_INDEX_PREMISES: readonly SafetyRule[] = [
  'LeaderCompleteness',
  'TermMonotonicity',
  'ElectionQuorum',
  'CommitQuorum',
  'QuorumOverlap',
  'OneChangeAtATime',
]

const NO_READS: readonly PendingRead[] = []

const higher = <A extends IndexFact>(a: A | undefined, b: A | undefined): A | undefined =>
  (b?.index ?? 0) > (a?.index ?? 0) ? b : a

/** Records a commitIndex that `leader` has had while it led `commit.term`. */
export const recordCommitForReads = (leader: ServerFacts, commit: LogPrefix): void => {
  const { leaderCommit } = leader
  if (leaderCommit !== undefined && leaderCommit.term < commit.term)
    leader.clientVisible = higher(leader.clientVisible, leaderCommit)
  leader.leaderCommit = higher(leaderCommit, commit)
}

/** Returns the highest index that a step's request shows to be committed, even if it is rejected. */
const announcedIndex = (step: MonitoredStep): number => {
  const { message } = step
  if (message === undefined || isStaleRequest(step, message)) return 0
  if (message.type === 'InstallSnapshotRequest') return message.lastIncludedIndex ?? 0
  return message.leaderCommit ?? 0
}

/** Returns the highest index that a server treats as committed, or 0 if it may have committed it itself. */
const adoptedIndex = ({ server, state }: MonitoredStep): number => {
  const { role = 'Leader', commitIndex = 0, lastApplied = 0, snapshot } = state
  const index = Math.max(commitIndex, lastApplied, snapshot?.lastIncludedIndex ?? 0)
  // A leader that restarts and resumes its term still need not have applied its own commits.
  return role !== 'Leader' && index > (server.leaderCommit?.index ?? 0) ? index : 0
}

const recordLearnedCommit = (step: MonitoredStep): void => {
  const { server, at } = step
  const index = Math.max(announcedIndex(step), adoptedIndex(step))
  if (index > (server.learnedCommit?.index ?? 0)) server.learnedCommit = { index, at }
}

const progressOf = (monitor: MonitorState, step: MonitoredStep): LeaderProgress | undefined => {
  const { server, ledTerm: term, at } = step
  if (term === undefined) return undefined
  const { commitIndex, roundSent: round } = termFacts(monitor, term)
  return { term, commitIndex, logLength: server.maxLogLength, round, at }
}

const beginRead = (monitor: MonitorState, step: MonitoredStep): PendingRead => {
  const { server, state, ledTerm, at } = step
  // A leader may serve a read before it has applied the entries that it has committed in its term.
  const mayLead = ledTerm !== undefined || (state.role ?? 'Leader') === 'Leader'
  const isExempt = mayLead && (server.leaderCommit?.term ?? 0) >= server.minTerm
  const known = higher(server.clientVisible, server.learnedCommit)
  const own = higher(known, isExempt ? undefined : server.leaderCommit)
  let required = own
  if (mayBeRealTime(monitor))
    for (const other of monitor.servers.values())
      if (other !== server)
        required = higher(required, higher(other.clientVisible, other.leaderCommit))
  const committed = monitor.order === 'per-server' ? 0 : (monitor.committed?.index ?? 0)
  const progress = progressOf(monitor, step)
  return { own, required, onFollower: !mayLead, progress, term: server.minTerm, committed, at }
}

/** Returns true if a line without an action may be a lease read, which needs no ID. */
const mayHideLeaseRead = (
  { header }: MonitorState,
  { actions, message, state, line }: MonitoredStep,
): boolean =>
  actions.length === 0 &&
  line.reads === undefined &&
  message === undefined &&
  state.role === 'Leader' &&
  header.options?.includes('LeaseRead') === true

/** Returns the reads that a step serves. A read whose beginning is not logged is undefined. */
const servedReads = (monitor: MonitorState, step: MonitoredStep): (PendingRead | undefined)[] => {
  const { server, actions } = step
  const { reads: marks } = step.line
  if (step.restarts) server.reads.clear()
  for (const id of marks?.begun ?? []) server.reads.set(id, beginRead(monitor, step))
  for (const id of marks?.refused ?? []) server.reads.delete(id)
  // If a crash cuts a read short, the line shows the restarted server, whose state would look stale.
  const isLeaseRead = actions.includes('ServeLeaseRead') && !step.restarts
  if (marks?.served !== undefined && !(isLeaseRead && marks.served.length === 0)) {
    const reads = servedIds(marks).map((id) => server.reads.get(id))
    step.servedValues = marks.served.flatMap((read, k) =>
      typeof read === 'string' ? [] : { read, begun: reads[k] },
    )
    for (const id of servedIds(marks)) server.reads.delete(id)
    return reads
  }
  if (actions.includes('ServeRead') || mayHideLeaseRead(monitor, step))
    recordGap(monitor.findings, READ_RULES, 'reads')
  if (!isLeaseRead) return []
  // A lease read begins and ends in a single step.
  monitor.logged.reads = true
  return [beginRead(monitor, step)]
}

/**
 * Returns true if the read reflects every entry that was committed through its leader's term. It is
 * then fresh unless a later leader existed when it began, which `checkLeadership` has to rule out.
 */
const isFreshInTerm = (monitor: MonitorState, step: MonitoredStep, read: PendingRead): boolean => {
  const begun = read.progress?.term === step.ledTerm ? read.progress : progressOf(monitor, step)
  if (begun === undefined) return false
  const committed = Math.max(begun.commitIndex, logOf(monitor.logs, begun.term).firstOwn - 1)
  if (atLeast(step.state.lastApplied, committed) !== true) return false
  const facts = termFacts(monitor, begun.term)
  if (begun.at.line >= (facts.unconfirmedRead?.at.line ?? 0)) facts.unconfirmedRead = begun
  relyOn(monitor.findings, 'ReadFreshness', READ_INDEX_PREMISES)
  monitor.reliesOnRounds = true
  return true
}

const checkFreshness = (monitor: MonitorState, step: MonitoredStep, read: PendingRead): void => {
  const { server, at } = step
  const { commitIndex, lastApplied: index = commitIndex } = step.state
  const isRealTime = monitor.order === 'real-time'
  // Without a declared order, a read that its own server's lines refute must not be merely suspected.
  const isOwnProof = !isRealTime && atLeast(index, read.own?.index ?? 0) === false
  const required = mayBeRealTime(monitor) && !isOwnProof ? read.required : read.own
  const isFresh = atLeast(index, required?.index ?? 0) ?? 'lastApplied'
  const holds =
    isFresh === true ? isRealTime || isFreshInTerm(monitor, step, read) || 'order' : isFresh
  check(monitor.findings, 'ReadFreshness', holds, () => [
    `${server.id} served a stale read at index ${String(index)}, although entry ${String(required?.index)} was committed before the read began.`,
    required?.at,
    read.at,
    required === read.own ? at : assuming(at, ['real-time']),
  ])
}

/** Records a response that may confirm a leader's pending reads. */
const recordResponse = ({ terms }: MonitorState, step: MonitoredStep, served: number): void => {
  if (served + step.server.reads.size === 0) return
  const facts = terms.get(step.minTerm)
  if (facts?.leader?.id !== step.server.id || onlyConcernsClients(step.line)) return
  if (!mayHandle(step, 'AppendEntriesResponse')) return
  const source = step.inputUnknown ? '' : (step.message?.source ?? '')
  facts.respondedAt = withValue(facts.respondedAt, source, step.at.line)
}

/** Returns true if a leader may have had a lease, or a quorum's responses, after a read began. */
const mayBeConfirmed = (monitor: MonitorState, id: string, begun: PendingRead): boolean => {
  if (monitor.header.options?.includes('LeaseRead')) return true
  const { respondedAt, logLength } = termFacts(monitor, begun.term)
  const responded = (peer: string): boolean =>
    peer === id || [peer, ''].some((key) => (valueFor(respondedAt, key) ?? 0) >= begun.at.line)
  const log = logLength && { index: begun.progress?.commitIndex ?? 0, length: logLength.index }
  const configurations = possibleConfigurations(monitor, begun.term, log, undefined)
  return configurations?.some((each) => isQuorum(each, responded)) ?? true
}

/**
 * Returns true if a read may have its read index from before `term`, and has since waited for a lagging state
 * machine. A deposed leader that merely keeps a read until it is elected again has no such index.
 */
const mayHaveIndex = (
  monitor: MonitorState,
  { server, state }: MonitoredStep,
  read: PendingRead,
  term: number,
): boolean => {
  if (read.onFollower) return true
  if (read.term >= term || monitor.terms.get(read.term)?.leader?.id !== server.id) return false
  const { commitIndex = Infinity } = state
  if (commitIndex < read.committed) return false
  // The server may have forwarded the read to a leader in between, whose read index is from its own term.
  if ((termAt(monitor.logs, term, commitIndex) ?? Infinity) > read.term) return true
  const { inherited } = logOf(monitor.logs, read.term)
  return commitIndex >= (inherited?.index ?? 0) && mayBeConfirmed(monitor, server.id, read)
}

const checkOwnCommit = (monitor: MonitorState, step: MonitoredStep, term: number): void => {
  const { server, state, at } = step
  const { commitIndex } = state
  if (commitIndex === undefined) return count(monitor.findings, 'ReadAfterOwnCommit', 'commitIndex')
  const { inherited, firstOwn } = logOf(monitor.logs, term)
  // The rule is known to hold only if commitIndex covers every entry that may be inherited.
  const holds =
    commitIndex >= (inherited?.index ?? 0) && (commitIndex >= firstOwn - 1 || 'ancestry')
  check(monitor.findings, 'ReadAfterOwnCommit', holds, () => [
    `Leader ${server.id} served a read with commitIndex ${commitIndex}, before it knew whether its inherited entries through index ${String(inherited?.index)} were committed (§8).`,
    inherited?.at,
    at,
  ])
}

/** Returns true if a response echoes a `readRound` that no request of the current term carried. */
const confirmsFalsely = ({ message, sent, term }: MonitoredStep): boolean =>
  sent.some(
    ({ type, term: responseTerm, readRound = 0 }) =>
      type === 'AppendEntriesResponse' &&
      readRound >
        (knownEqual(responseTerm, term) && message?.term === term ? (message?.readRound ?? 0) : 0),
  )

/** Records the heartbeat rounds of ReadIndex that a leader starts and followers acknowledge. */
const trackRounds = (monitor: MonitorState, step: MonitoredStep): void => {
  const { message, sent, ledTerm, at } = step
  if (confirmsFalsely(step)) monitor.unreliableRoundAt ??= at
  if (ledTerm === undefined) return
  const facts = termFacts(monitor, ledTerm)
  if (!step.showsSent) facts.roundSent = Infinity
  for (const { type = 'AppendEntriesRequest', readRound = Infinity } of sent)
    if (type === 'AppendEntriesRequest') facts.roundSent = Math.max(facts.roundSent, readRound)
  const { type, term, source, readRound = 0 } = message ?? {}
  if (type === 'AppendEntriesResponse' && term === ledTerm && source !== undefined)
    facts.roundsConfirmed = withValue(
      facts.roundsConfirmed,
      source,
      Math.max(valueFor(facts.roundsConfirmed, source) ?? 0, readRound),
    )
}

/** Marks a leader's reads as fresh once a quorum has acknowledged a later heartbeat or entry. */
const checkLeadership = (monitor: MonitorState, step: MonitoredStep, term: number): void => {
  const { id, logLength: length } = step.server
  const facts = termFacts(monitor, term)
  const { unconfirmedRead, roundsConfirmed, receivedAcks } = facts
  if (unconfirmedRead === undefined) return
  const log = length === undefined ? undefined : { index: length, length }
  const follows = (peer: string): boolean =>
    peer === id ||
    (valueFor(roundsConfirmed, peer) ?? 0) > unconfirmedRead.round ||
    (valueFor(receivedAcks, peer) ?? 0) > unconfirmedRead.logLength
  if (possibleConfigurations(monitor, term, log, step)?.some((each) => isQuorum(each, follows)))
    facts.unconfirmedRead = undefined
}

/** Checks the reads that a step serves, and records what later reads must reflect. */
export const checkReads = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, ledTerm, at } = step
  const { lastApplied: index = 0 } = step.state
  const served = monitor.servesReads ? servedReads(monitor, step) : NO_READS
  recordResponse(monitor, step, served.length)
  for (const read of served) {
    if (read === undefined) count(monitor.findings, 'ReadFreshness', 'readStart')
    else checkFreshness(monitor, step, read)
    if (ledTerm !== undefined && !(read && mayHaveIndex(monitor, step, read, ledTerm)))
      checkOwnCommit(monitor, step, ledTerm)
  }
  // A server that has forgotten a later term can confirm a deposed leader.
  if (step.line.diskLost === true) monitor.unreliableRoundAt ??= at
  // This follows the step's own reads, which may have begun before its message arrived.
  recordLearnedCommit(step)
  const isVisible = ledTerm !== undefined || served.length > 0
  if (isVisible && index > (server.clientVisible?.index ?? 0)) server.clientVisible = { index, at }
  if (monitor.order === 'real-time' || !monitor.servesReads) return
  if (monitor.header.options?.includes('ReadIndex')) trackRounds(monitor, step)
  if (ledTerm !== undefined) checkLeadership(monitor, step, ledTerm)
}

/** Marks ReadFreshness as not fully checked if a read's leader may already have been deposed. */
export const countUnconfirmedReads = (monitor: MonitorState): void => {
  const { findings, terms, unreliableRoundAt } = monitor
  const lastCommitTerm = logsAllServers(monitor) ? monitor.latestCommitTerm : Infinity
  for (const [term, { unconfirmedRead }] of terms)
    if (unconfirmedRead !== undefined && term < lastCommitTerm)
      recordGap(findings, ['ReadFreshness'], 'order', unconfirmedRead.at)
  if (monitor.reliesOnRounds && unreliableRoundAt !== undefined)
    recordGap(findings, ['ReadFreshness'], 'order', unreliableRoundAt)
}
