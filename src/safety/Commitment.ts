/** The safety rules for committed entries and snapshots (§5.3, §5.4, §7). */
import type { ObservedSnapshot } from '../trace/Observed.ts'
import { mayHaveAcknowledged, requireKept } from './Acknowledgments.ts'
import { configurationsIn } from './Configurations.ts'
import { check, count, type TraceLocation } from './Findings.ts'
import { commonPrefix, logOf, recordEntry, termAt, votersOf } from './LeaderLogs.ts'
import { isStaleRequest, type MonitoredStep } from './MonitoredStep.ts'
import { type LogPrefix, type MonitorState, type TermFacts, termFacts } from './MonitorState.ts'
import { checkQuorum, possibleConfigurations } from './Quorums.ts'
import { knownEqual, knownLess, reaches } from './Unknown.ts'
import { boundOf, mayReachSince } from './UpperBounds.ts'
import { sameVoters, showVoters } from './Voters.ts'

/** Checks that the leader of `term` has the entries that an earlier leader committed (§5.4.3). */
export const checkLeaderCompleteness = (
  monitor: MonitorState,
  committed: LogPrefix | undefined,
  term: number,
): void => {
  const leader = monitor.terms.get(term)?.leader
  if (committed === undefined || committed.term >= term || leader === undefined) return
  const common = commonPrefix(monitor.logs, committed.term, term)
  check(monitor.findings, 'LeaderCompleteness', reaches(common, committed.index), () => [
    `${leader.id} is the leader in term ${term}, but it lacks entry ${common.most + 1}, which was committed in term ${committed.term}.`,
    committed.at,
    ...common.witness,
    leader.at,
  ])
}

/** Checks Leader Completeness for every term after the last line, whatever the order of lines. */
export const checkAllLeaders = (monitor: MonitorState): void => {
  let longest: LogPrefix | undefined
  for (const [term, { committed }] of [...monitor.terms].sort(([a], [b]) => a - b)) {
    checkLeaderCompleteness(monitor, longest, term)
    if ((committed?.index ?? 0) > (longest?.index ?? 0)) longest = committed
  }
}

/**
 * Checks that these entries agree with all other committed entries. Returns true if they do and
 * include an entry that no line has treated as committed before.
 */
const recordCommitted = (monitor: MonitorState, entries: LogPrefix, link?: TraceLocation) => {
  const known = monitor.committed
  if (known !== undefined) {
    const common = commonPrefix(monitor.logs, known.term, entries.term)
    const agree = reaches(common, Math.min(entries.index, known.index))
    check(monitor.findings, 'StateMachineSafety', agree, () => [
      `Two different entries are committed at index ${common.most + 1}.`,
      known.at,
      ...common.witness,
      link,
      entries.at,
    ])
    if (agree === false || entries.index <= known.index) return false
  }
  monitor.committed = entries
  return true
}

/** Records a commit that no leader is seen to make. A quorum must have stored it in some term. */
const recordLearnedCommit = (monitor: MonitorState, entries: LogPrefix, link?: TraceLocation) => {
  if (!recordCommitted(monitor, entries, link) || monitor.initializing) return
  const { logs } = monitor
  const { term, index, at } = entries
  const since = termAt(logs, term, index) ?? 0
  checkQuorum(monitor, {
    rule: 'CommitQuorum',
    key: `entries of ${term}`,
    term: Infinity,
    at,
    configurations: logs.votersMayChange ? undefined : [logs.initialConfiguration],
    mayHaveActed: ({ may }) => mayReachSince(may.stored, since, index),
    describe: (servers) =>
      `Entry ${index} is treated as committed, but only ${servers} can have stored it, which is not a quorum.`,
  })
}

/** Records a snapshot. Its entries must be committed, and its configuration must match them. */
export const recordSnapshot = (
  monitor: MonitorState,
  { lastIncludedIndex: index = 0, lastIncludedTerm: term, configuration }: ObservedSnapshot,
  at: TraceLocation,
): void => {
  if (index === 0 || term === undefined) return
  const { logs, findings } = monitor
  const voters = votersOf(logs, configuration)
  if (voters !== undefined && !sameVoters(voters, logs.initialConfiguration))
    logs.votersMayChange = true
  recordEntry(logs, term, { index, term, at })
  recordLearnedCommit(monitor, { term, index, at })
  const expected = voters && configurationsIn(logs, term, index)?.at(-1)
  if (voters === undefined || expected === undefined)
    return count(findings, 'SnapshotConfiguration', false)
  check(findings, 'SnapshotConfiguration', sameVoters(expected, voters), () => [
    `A snapshot through index ${index} has the voters ${showVoters(voters)}, but the log has the voters ${showVoters(expected)} at that index.`,
    expected.at,
    at,
  ])
}

/** Evidence that a leader's commitIndex has reached `index`. */
export interface LeaderCommit extends LogPrefix {
  /** True if the evidence is one of the leader's own lines. */
  readonly logged: boolean
  /** The leader's step, if the evidence is its state rather than a message. */
  readonly step?: MonitoredStep | undefined
}

/** Returns true if the leader is seen to raise its commitIndex while it leads. */
const advancesCommit = (facts: TermFacts, { term, index, step }: LeaderCommit): boolean => {
  if (step === undefined) return false
  const { role, currentTerm, commitIndex } = step.before
  const wasLeader = role === 'Leader' && currentTerm === term
  return knownLess(wasLeader ? commitIndex : facts.shownCommitIndex, index)
}

/** Checks that enough servers can have acknowledged the entries that a leader commits (§5.4.2). */
const checkCommitQuorum = (monitor: MonitorState, leaderId: string, commit: LeaderCommit): void => {
  const { term, index, at, logged, step } = commit
  const leader = monitor.servers.get(leaderId)
  if (leader === undefined) return
  const { firstOwn, inherited } = logOf(monitor.logs, term)
  const isInherited = index <= (inherited?.index ?? 0)
  if (!isInherited) count(monitor.findings, 'CommitOwnTerm', index >= firstOwn)
  const rule = isInherited ? 'CommitOwnTerm' : 'CommitQuorum'
  const length = step?.server.logLength
  const log = length === undefined ? undefined : { index, length }
  const entries = { term, index, at }
  // A later step may show voters that the leader adopted after the commit.
  const commits = knownLess(step?.before.commitIndex, index)
  const reliesOnLeader = checkQuorum(monitor, {
    rule,
    key: `${rule} in ${term}`,
    term,
    at,
    configurations: possibleConfigurations(monitor, term, log, commits ? step : undefined),
    mayHaveActed: (server) => mayHaveAcknowledged(monitor, server, entries),
    leader: {
      id: leaderId,
      logged,
      countsItself: !knownLess(step?.state.durableIndex, index),
      mayHaveHeard: (id) => boundOf(leader.may.acksReceived, term, id) >= index,
    },
    describe: (servers) =>
      isInherited
        ? `Leader ${leaderId} committed entry ${index} in term ${term}, but that entry is from an earlier term and only ${servers} can have acknowledged it (§5.4.2, Figure 8).`
        : `Leader ${leaderId} committed entry ${index} in term ${term}, but only ${servers} can have stored and acknowledged it, which is not a quorum.`,
  })
  if (reliesOnLeader && step !== undefined && index >= firstOwn) requireKept(leader, entries)
}

const recordOwnCommit = (monitor: MonitorState, facts: TermFacts, commit: LeaderCommit): void => {
  const { term, index, at } = commit
  const entries = { term, index, at }
  recordCommitted(monitor, entries)
  if (index > (facts.committed?.index ?? 0)) facts.committed = entries
  if (index > (monitor.committedByLeader?.index ?? 0)) monitor.committedByLeader = entries
  checkLeaderCompleteness(monitor, facts.committed, monitor.latestLeaderTerm)
  if (!monitor.initializing && facts.leader !== undefined)
    checkCommitQuorum(monitor, facts.leader.id, commit)
}

/** Records a leader's commitIndex, from its state or from the leaderCommit of its request. */
export const recordLeaderCommit = (monitor: MonitorState, commit: LeaderCommit): void => {
  const { term, index, at, step } = commit
  if (index === 0) return
  const facts = termFacts(monitor, term)
  const advances = advancesCommit(facts, commit)
  const isNewInState = step !== undefined && index > (facts.shownCommitIndex ?? 0)
  if (step !== undefined) facts.shownCommitIndex = index
  const leader = facts.leader?.id
  if (leader !== undefined && index > (monitor.leaderCommits.get(leader)?.index ?? 0))
    monitor.leaderCommits.set(leader, { index, at })
  if (index <= facts.commitIndex && !isNewInState) return
  facts.commitIndex = Math.max(facts.commitIndex, index)
  // A new leader may have learned its commitIndex before it was elected.
  if (advances || index >= logOf(monitor.logs, term).firstOwn)
    recordOwnCommit(monitor, facts, commit)
  else recordLearnedCommit(monitor, { term, index, at })
}

const recordLeaderCommits = (monitor: MonitorState, step: MonitoredStep): void => {
  const { at, before, opaque, restarts } = step
  // A leader that removes itself commits and steps down in a single step.
  const wasLeader =
    before.role === 'Leader' && knownEqual(before.currentTerm, step.term) && !opaque && !restarts
  const term = wasLeader ? step.term : step.leaderTerm
  if (term !== undefined)
    recordLeaderCommit(monitor, {
      term,
      index: step.state.commitIndex ?? 0,
      at,
      logged: true,
      step,
    })
  for (const m of step.sent)
    if (m.type === 'AppendEntriesRequest' && m.term !== undefined && !isStaleRequest(step, m))
      recordLeaderCommit(monitor, { term: m.term, index: m.leaderCommit ?? 0, at, logged: true })
}

const recordOwnSnapshot = (monitor: MonitorState, { server, state, at }: MonitoredStep): void => {
  if (state.snapshot === undefined) return
  const { lastIncludedIndex: index = 0, lastIncludedTerm: term } = state.snapshot
  const { logOwner, logLength = 0 } = server
  if (term !== undefined && logOwner !== undefined && logLength >= index)
    recordEntry(monitor.logs, logOwner, { index, term, at })
  recordSnapshot(monitor, state.snapshot, at)
}

/** Checks that a follower commits only entries that the leader of its term has. */
const checkFollowerCommit = (monitor: MonitorState, step: MonitoredStep, index: number): void => {
  const { server, message, term, at } = step
  if (message?.type !== 'AppendEntriesRequest' || term === undefined || message.term !== term)
    return
  if (index !== step.state.commitIndex || !knownLess(step.before.commitIndex, index)) return
  const common = commonPrefix(monitor.logs, server.logOwner, term)
  check(monitor.findings, 'StateMachineSafety', reaches(common, index), () => [
    `${server.id} set commitIndex to ${index}, but its entry ${common.most + 1} is not in the log of the leader of term ${term}.`,
    server.logOwnerAt,
    ...common.witness,
    at,
  ])
}

/** Checks every entry that a step commits, applies or includes in a snapshot. */
export const checkCommitment = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, at } = step
  recordLeaderCommits(monitor, step)
  recordOwnSnapshot(monitor, step)
  const { commitIndex, lastApplied } = step.state
  // Some implementations copy leaderCommit even if it is past the end of their log.
  const withinLog = (index = 0): number => (index <= (server.logLength ?? 0) ? index : 0)
  const index = Math.max(withinLog(commitIndex), withinLog(lastApplied))
  if (commitIndex !== undefined && commitIndex !== server.commitIndex) {
    server.commitIndex = commitIndex
    const isIdentified = index > 0 && server.logOwner !== undefined
    if (commitIndex > 0) monitor.commits[isIdentified ? 'identified' : 'unidentified']++
  }
  if (index === 0 || server.logOwner === undefined) {
    if (commitIndex !== 0) count(monitor.findings, 'StateMachineSafety', false)
    return
  }
  recordLearnedCommit(monitor, { term: server.logOwner, index, at }, server.logOwnerAt)
  checkFollowerCommit(monitor, step, index)
}
