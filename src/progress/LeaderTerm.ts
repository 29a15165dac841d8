/** Follows the log, the commitIndex and the followers of one leader through its own lines. */
import type { Index, ServerId, Term } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import type { LoggedMessage } from '../safety/MonitoredStep.ts'
import { isQuorum, type VoterSets } from '../safety/Voters.ts'
import type { ObservedState } from '../trace/Observed.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import { newSentRequests, recordRequests, type SentRequests } from './Abandonment.ts'
import {
  lacks,
  newFollower,
  recordMatch,
  recordProbe,
  recordRequest,
  recordResponse,
  recordUnknownResponse,
  repeated,
  type TrackedFollower,
} from './Exchanges.ts'
import type { Handover } from './Handover.ts'
import { allVoters, votersOf } from './Members.ts'
import {
  CHANGE_ACTIONS,
  COMMAND_ACTIONS,
  newReconfiguration,
  type Reconfiguration,
  recordChangeRequest,
  recordMembership,
} from './Reconfiguration.ts'
import { addTo, type QuorumTest, type UnservedRead, readAfter } from './UnservedRead.ts'
import type { ResponseOutline } from './ProgressResult.ts'
import { receivedType } from './Received.ts'

/** The facts about a run that determine what an absent field can hide. */
export interface RunTraits {
  readonly servers: ReadonlySet<ServerId>
  /** True if a variable that is logged at all is logged whenever it changes. */
  readonly logsChanges: boolean
  readonly mayLoseLines: boolean
  /** True if the lines of different servers in one file are in causal order. */
  readonly isOrdered: boolean
  readonly mayCompact: boolean
  readonly writesInBackground: boolean
  /** True if a configuration takes effect when it is applied rather than appended. */
  readonly appliesLate: boolean
  /** True if sending entries advances nextIndex. */
  readonly pipelines: boolean
  /** The voters, or undefined if they can change. */
  fixedVoters: VoterSets | undefined
  /** True once a line has received a response to a replication request and named its source. */
  logsResponses: boolean
  /** The lowest term in which the trace shows a leader. */
  firstLedTerm: Term
}

export interface LeaderTerm {
  readonly id: ServerId
  readonly term: Term
  readonly followers: Map<ServerId, TrackedFollower>
  readonly requests: SentRequests
  /** The voters of the latest configuration that the leader has logged. */
  voters: VoterSets | undefined
  /** The value of `configuredUpTo` when the leader logged that configuration. */
  votersAt: Index | undefined
  /** The learners of that configuration, if it shows them. */
  learners: readonly ServerId[] | undefined
  /** The joint configuration that the leader has appended but not yet committed. */
  joint: { readonly index: Index; readonly newVoters: readonly ServerId[] } | undefined
  /** True if any server has responded in this term, even one that has since been removed. */
  hasResponse: boolean
  /** The highest index that the leader is known to have. */
  lastLogIndex: Index
  /** True if the log is known to end at `lastLogIndex`. */
  showsLogEnd: boolean
  /** The entries from this index on are known to be of the leader's term. */
  ownFrom: Index
  durableIndex: Index
  /** The highest commitIndex that the leader has shown. */
  commitIndex: Index | undefined
  /** True if `commitIndex` has been confirmed since the previous exchange. */
  showsCommitIndex: boolean
  /** The number of the leader's lines with uncommitted entries since commitIndex rose, if it has. */
  linesSinceCommit: number
  /**
   * The number of entries that the leader has appended since commitIndex rose or became able to. The first
   * batch counts as one, because a healthy run can end while a batch of any size is in flight.
   */
  writesSinceCommit: number
  read: UnservedRead | undefined
  readonly reconfiguration: Reconfiguration
  handover: Handover | undefined
  /** The variables that keep their values until they are logged again. */
  readonly carried: { commitIndex: boolean; matchIndex: boolean; nextIndex: boolean }
  /** True if the leader has logged a request. */
  logsSends: boolean
  /** True if the leader has logged a send without its type or recipient. */
  hidesRecipients: boolean
  /** The fields that a response to this leader has omitted, such as `message.term`. */
  readonly omittedFields: Set<string>
}

export const newLeaderTerm = (run: RunTraits, id: ServerId, term: Term): LeaderTerm => ({
  id,
  term,
  followers: new Map(),
  requests: newSentRequests(),
  voters: undefined,
  votersAt: undefined,
  learners: undefined,
  joint: undefined,
  hasResponse: false,
  lastLogIndex: 0,
  showsLogEnd: false,
  ownFrom: Infinity,
  durableIndex: run.writesInBackground ? 0 : Infinity,
  commitIndex: undefined,
  showsCommitIndex: false,
  linesSinceCommit: Infinity,
  writesSinceCommit: 0,
  read: undefined,
  reconfiguration: newReconfiguration(),
  handover: undefined,
  carried: { commitIndex: false, matchIndex: false, nextIndex: false },
  logsSends: false,
  hidesRecipients: false,
  omittedFields: new Set(),
})

/** Returns the facts about a follower, or undefined if `id` does not name another server. */
const followerOf = (run: RunTraits, leader: LeaderTerm, id: ServerId | undefined) => {
  if (id === undefined || id === leader.id || !run.servers.has(id)) return undefined
  if (!leader.followers.has(id)) leader.followers.set(id, newFollower())
  return leader.followers.get(id)
}

/** Returns the last index of a server's log, if the state shows it. */
export const logEndOf = (run: RunTraits, state: ObservedState): Index | undefined => {
  const { lastLogIndex, logLength, logTail, log, snapshot } = state
  if (logTail !== undefined) return logTail.from - 1 + logTail.entries.length
  const start = snapshot?.lastIncludedIndex ?? (run.mayCompact ? undefined : 0)
  const endOfLog = log === undefined || start === undefined ? undefined : start + log.length
  return lastLogIndex ?? logLength ?? endOfLog
}

const recordEntry = (leader: LeaderTerm, index: Index, term: Term | undefined): void => {
  if (index > leader.lastLogIndex) leader.lastLogIndex = index
  if (term === leader.term && index > 0) leader.ownFrom = Math.min(leader.ownFrom, index)
}

const APPENDING: ReadonlySet<string> = new Set([...COMMAND_ACTIONS, ...CHANGE_ACTIONS])

const recordLog = (run: RunTraits, leader: LeaderTerm, line: TraceLine, state: ObservedState) => {
  leader.durableIndex = state.durableIndex ?? leader.durableIndex
  const end = logEndOf(run, state)
  if (end === undefined) {
    leader.showsLogEnd &&= !namesOf(line).some((name) => APPENDING.has(name))
    return
  }
  recordEntry(leader, end, state.lastLogTerm ?? (state.logTail?.entries ?? state.log)?.at(-1)?.term)
  leader.ownFrom = Math.min(leader.ownFrom, end + 1)
  leader.showsLogEnd = true
}

/** Records a lower bound on commitIndex. `isExact` is true if the bound is also the value. */
const recordCommitIndex = (leader: LeaderTerm, index: Index, isExact: boolean): void => {
  const before = leader.commitIndex
  leader.showsCommitIndex ||= isExact
  if (before === undefined ? !isExact && index === 0 : index <= before) return
  leader.commitIndex = index
  if (before !== undefined) leader.linesSinceCommit = 0
  leader.writesSinceCommit = 0
  for (const follower of leader.followers.values()) follower.uncommitted = undefined
}

const ofPeer = (values: Readonly<Record<ServerId, number>> | undefined, id: ServerId) =>
  values !== undefined && Object.hasOwn(values, id) ? values[id] : undefined

const recordPeers = (run: RunTraits, leader: LeaderTerm, state: ObservedState): void => {
  for (const [id, match] of Object.entries(state.matchIndex ?? {})) {
    // A leader may log initial values for servers that are not members.
    const follower = match > 0 ? followerOf(run, leader, id) : leader.followers.get(id)
    if (follower === undefined) continue
    recordMatch(follower, match)
    follower.hiddenMatch = 0
  }
  leader.carried.matchIndex ||= run.logsChanges && state.matchIndex !== undefined
  // A pipelined retry raises nextIndex again, so the logged value hides how far the leader went back.
  if (run.pipelines) return
  for (const [id, next] of Object.entries(state.nextIndex ?? {})) {
    const follower = leader.followers.get(id)
    if (follower !== undefined) recordProbe(follower, next - 1)
  }
  leader.carried.nextIndex ||= run.logsChanges && state.nextIndex !== undefined
}

const recordAppendEntries = (leader: LeaderTerm, m: LoggedMessage): void => {
  const { prevLogIndex, prevLogTerm, entries = [], leaderCommit } = m
  const end = prevLogIndex === undefined ? 0 : prevLogIndex + entries.length
  recordEntry(leader, prevLogIndex ?? 0, prevLogTerm)
  recordEntry(leader, end, entries.at(-1)?.term)
  // Some leaders cap leaderCommit at the request's last entry.
  if (leaderCommit !== undefined) recordCommitIndex(leader, leaderCommit, leaderCommit < end)
}

const recordSend = (run: RunTraits, leader: LeaderTerm, m: LoggedMessage): void => {
  const { type, dest, term = leader.term, prevLogIndex, entries, lastIncludedIndex, offset } = m
  leader.hidesRecipients ||= type === undefined || dest === undefined
  if (term !== leader.term) return
  if (type !== 'AppendEntriesRequest' && type !== 'InstallSnapshotRequest') return
  if (type === 'AppendEntriesRequest') recordAppendEntries(leader, m)
  else recordEntry(leader, lastIncludedIndex ?? 0, m.lastIncludedTerm)
  const follower = followerOf(run, leader, dest)
  if (follower === undefined) return
  leader.logsSends = true
  if (lacks(follower, leader.lastLogIndex)) follower.requestsSinceAdvance += 1
  recordRequest(
    follower,
    type === 'AppendEntriesRequest'
      ? { type, prevLogIndex, entries: entries?.length }
      : { type, lastIncludedIndex, offset, done: m.done },
  )
}

/** Returns the response to a replication request that a line receives, if there is one. */
export const responseOn = (line: TraceLine): ResponseOutline | undefined => {
  const m = line.message ?? {}
  const type = receivedType(line)
  if (type === 'AppendEntriesResponse' || m.success !== undefined)
    return { type: 'AppendEntriesResponse', success: m.success, matchIndex: m.matchIndex }
  return type === 'InstallSnapshotResponse'
    ? { type, lastIncludedIndex: m.lastIncludedIndex, offset: m.offset, done: m.done }
    : undefined
}

/** Returns the index of the last entry that can affect the leader's configuration. */
const configuredUpTo = (run: RunTraits, leader: LeaderTerm): Index | undefined =>
  run.appliesLate ? leader.commitIndex : leader.lastLogIndex

/** Returns the leader's voters, unless the trace omits them or may have omitted a change. */
export const currentVoters = (run: RunTraits, leader: LeaderTerm): VoterSets | undefined =>
  run.fixedVoters ??
  (run.logsChanges || leader.votersAt === configuredUpTo(run, leader) ? leader.voters : undefined)

/** Returns a test for a quorum. If the voters are unknown, only all servers are sure to be one. */
export const quorumTestOf = (run: RunTraits, leader: LeaderTerm): QuorumTest => {
  const voters = currentVoters(run, leader)
  return (has) => (voters === undefined ? [...run.servers].every(has) : isQuorum(voters, has))
}

/** Returns the first index that the leader could commit (§5.4.2), if there is known to be one. */
export const findCommittable = (run: RunTraits, leader: LeaderTerm) => {
  const index = Math.max((leader.commitIndex ?? Infinity) + 1, leader.ownFrom)
  const stores = (id: ServerId): boolean =>
    (id === leader.id ? leader.durableIndex : (leader.followers.get(id)?.match ?? 0)) >= index
  return index <= leader.lastLogIndex && quorumTestOf(run, leader)(stores) ? index : undefined
}

/** Notes the omitted fields among those that show how far a response's sender is. */
const noteOmissions = (
  { omittedFields }: LeaderTerm,
  { type }: ResponseOutline,
  m: LoggedMessage,
) => {
  const note = (field: string, value: unknown): void => {
    if (value === undefined) omittedFields.add(`message.${field}`)
  }
  note('source', m.source)
  note('term', m.term)
  if (type === 'AppendEntriesResponse') {
    note('success', m.success)
    if (m.success !== false) note('matchIndex', m.matchIndex)
    return
  }
  note('lastIncludedIndex', m.lastIncludedIndex)
  note('done', m.done)
  if (m.done === false) note('offset', m.offset)
}

/** Records a received response. Returns its sender if the response completes an exchange. */
const receive = (run: RunTraits, leader: LeaderTerm, line: TraceLine, at: TraceLocation) => {
  const response = responseOn(line)
  const { source, term } = line.message ?? {}
  if (response === undefined || (term !== undefined && term !== leader.term)) return undefined
  noteOmissions(leader, response, line.message ?? {})
  const { lastLogIndex, carried } = leader
  if (source === undefined)
    for (const follower of leader.followers.values()) recordUnknownResponse(follower, lastLogIndex)
  const follower = followerOf(run, leader, source)
  if (source === undefined || follower === undefined) return undefined
  const matchIndex =
    ofPeer(line.state?.matchIndex, source) ?? (carried.matchIndex ? follower.match : undefined)
  leader.hasResponse = true
  // A leader may log its requests to members, but not those that catch up a new server. The late
  // responses of a removed server are no exchanges.
  const isJoining = follower.request === undefined && !leader.reconfiguration.members.has(source)
  const endsExchange = follower.unanswered > 0 || !leader.logsSends || isJoining
  follower.showsProbe ||= carried.nextIndex
  // A response without a term may be from an earlier one, so its index proves nothing.
  const trusted =
    term === undefined ? { ...response, matchIndex, lastIncludedIndex: undefined } : response
  recordResponse(follower, trusted, { at, lastLogIndex, matchIndex, endsExchange })
  return endsExchange ? follower : undefined
}

/** Returns the configuration that a state shows, directly or as the latest one in its log. */
export const configurationIn = (run: RunTraits, { configuration, logTail, log }: ObservedState) =>
  configuration ??
  (run.appliesLate ? [] : (logTail?.entries ?? log))?.findLast((entry) => entry.configuration)
    ?.configuration

/** Returns the servers that a line removes. Outgoing voters stay until joint consensus ends (§6). */
const removedOn = (
  leader: LeaderTerm,
  line: TraceLine,
  configuration: ObservedState['configuration'],
): readonly ServerId[] => {
  const { joint, followers, commitIndex = 0 } = leader
  const { j } = line.args ?? {}
  if (j !== undefined && namesOf(line).some((name) => name.startsWith('Remove'))) return [j]
  const voters = votersOf(configuration)
  if (voters !== undefined) {
    const members = [...allVoters(voters), ...(configuration?.learners ?? [])]
    return allVoters(leader.voters).filter((id) => !members.includes(id))
  }
  if (leader.voters !== undefined || joint === undefined || commitIndex < joint.index) return []
  leader.joint = undefined
  return [...followers.keys()].filter((id) => !joint.newVoters.includes(id))
}

/** Forgets the followers that a line removes, because removing a stuck follower ends its stall. */
const recordMembers = (run: RunTraits, leader: LeaderTerm, line: TraceLine): void => {
  const configuration = configurationIn(run, line.state ?? {})
  const removed = removedOn(leader, line, configuration)
  for (const id of removed) leader.followers.delete(id)
  const members = [...allVoters(votersOf(configuration)), ...(configuration?.learners ?? [])]
  recordMembership(leader.reconfiguration, [...members, ...removed])
  if (configuration?.voters !== undefined) {
    // A server that campaigned while it was removed starts with a new count when it is added again.
    for (const id of run.servers)
      if (!allVoters(leader.voters).includes(id)) leader.requests.voteRequests.delete(id)
    leader.voters = votersOf(configuration)
    leader.learners = configuration.learners
  }
  const { newVoters } = line.args ?? {}
  const index = leader.lastLogIndex + (leader.showsLogEnd ? 0 : 1)
  if (newVoters !== undefined) leader.joint = { index, newVoters }
}

/** Counts a line's requests and its exchange with `responder` against a pending read. */
const recordRead = (
  leader: LeaderTerm,
  line: TraceLine,
  responder: TrackedFollower | undefined,
  at: TraceLocation,
): void => {
  const read = (leader.read = readAfter(leader.read, line, at))
  if (read === undefined) return
  read.until = at
  read.lines += 1
  const sent = line.sent ?? []
  for (const { dest, entries } of sent)
    if (dest !== undefined && leader.followers.has(dest))
      addTo(read.asked, dest, entries?.length === 0 ? 1 : 0)
  // A read waits for a commit in the leader's term, and for the entries in flight.
  const { commitIndex = 0, ownFrom, lastLogIndex } = leader
  const isIdle =
    commitIndex >= ownFrom && responder !== undefined && !lacks(responder, lastLogIndex)
  const source = line.message?.source
  if (responder !== undefined && source !== undefined) addTo(read.answered, source, isIdle ? 1 : 0)
}

export interface LineSummary {
  readonly hasAppended: boolean
  readonly endsExchange: boolean
}

/** Records a line that the leader logged during its term. */
export const recordLeaderLine = (
  run: RunTraits,
  leader: LeaderTerm,
  line: TraceLine,
  at: TraceLocation,
): LineSummary => {
  const { state = {}, sent } = line
  const previousLogEnd = leader.lastLogIndex
  recordChangeRequest(leader.reconfiguration, line, leader.followers, at)
  const responder = receive(run, leader, line, at)
  recordLog(run, leader, line, state)
  if (state.commitIndex !== undefined) recordCommitIndex(leader, state.commitIndex, true)
  leader.carried.commitIndex ||= run.logsChanges && state.commitIndex !== undefined
  recordMembers(run, leader, line)
  recordPeers(run, leader, state)
  for (const m of sent ?? []) recordSend(run, leader, m)
  recordRequests(leader.requests, line, at)
  if (configurationIn(run, state)?.voters) leader.votersAt = configuredUpTo(run, leader)
  if ((leader.commitIndex ?? 0) < leader.lastLogIndex) leader.linesSinceCommit += 1
  const appended = leader.lastLogIndex - previousLogEnd
  if (appended > 0) leader.writesSinceCommit += leader.writesSinceCommit === 0 ? 1 : appended
  recordRead(leader, line, responder, at)
  const summary = { hasAppended: appended > 0, endsExchange: responder !== undefined }
  if (responder === undefined) return summary
  if (findCommittable(run, leader) === undefined) responder.uncommitted = undefined
  else if (leader.showsCommitIndex || leader.carried.commitIndex) {
    // A trace may end between the response that completes a quorum and the commit.
    if (responder.uncommitted === undefined) leader.writesSinceCommit = 0
    responder.uncommitted = repeated(responder.uncommitted, at)
  }
  leader.showsCommitIndex = false
  return summary
}
