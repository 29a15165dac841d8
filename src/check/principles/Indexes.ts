/** Principles 2 and 6 to 9: the steps that move a server's indexes, shorten its log or compact it. */
import type { FunctionValue, SetValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { namesOf } from '../../trace/RaftTrace.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { field, fieldOf, numberAt, textOf, typeOf } from '../observed/Records.ts'
import {
  lastIncluded,
  lastIndex,
  peerIndex,
  type ServerView,
  termOfEntry,
} from '../observed/ServerView.ts'
import { acknowledgedBy } from '../sent/TermRecords.ts'
import { isSuspicious, type SafeDeviation } from './Deviations.ts'
import { hasSnapshotEnd } from './Handlers.ts'
import {
  asArgument,
  currentLeader,
  followerState,
  isUnknownAt,
  type LeaderState,
  leadersThatCommitted,
  replayed,
} from './History.ts'
import { trueMessage } from './Messages.ts'
import {
  after,
  emptyStep,
  type Extension,
  hasRole,
  named,
  type PartialStep,
  serversIn,
  take,
  viewAtStart,
} from './Step.ts'

/** Sets nextIndex[j]. Returns undefined unless it stays above matchIndex[j] and within the log. */
export const setNextIndex = (step: PartialStep, j: Value, next: number) => {
  const matched = peerIndex(step.view.matchIndex, j)
  return next > matched && next <= lastIndex(step.view) + 1
    ? take(step, 'next-index-moved', 'SetProgress', step.server, j, matched, next)
    : undefined
}

/** Returns the index that the step's message acknowledges if it is from peer `j`, or else -1. */
const acknowledgedFrom = ({ received }: PartialStep, j: Value): number =>
  received && fieldOf(received, 'source') === j ? acknowledgedBy(received) : -1

const nameOfLowerMatch = (step: PartialStep, j: Value, matched: number): SafeDeviation => {
  if (matched === acknowledgedFrom(step, j) || !serversIn(step, 'Members', step.start).includes(j))
    return 'match-index-lowered'
  const hasFallen = matched < peerIndex(viewAtStart(step).matchIndex, j)
  return hasFallen ? 'match-index-forgotten' : 'message-ignored'
}

/** Adopts the logged progress of peer `j`. An unlogged matchIndex falls if nextIndex follows a late response. */
const adoptProgress = (step: PartialStep, j: Value): PartialStep | undefined => {
  const { line, server, view } = step
  const id = textOf(j) ?? ''
  const oldMatch = peerIndex(view.matchIndex, j)
  const acknowledged = acknowledgedFrom(step, j)
  const next = line.state?.nextIndex?.[id]
  const followsResponse = acknowledged >= 0 && next === acknowledged + 1
  const matched =
    line.state?.matchIndex?.[id] ?? (followsResponse ? Math.min(acknowledged, oldMatch) : oldMatch)
  if (matched === oldMatch && (next === undefined || next === peerIndex(view.nextIndex, j)))
    return undefined
  const to = next ?? matched + 1
  const set = (name: SafeDeviation) => take(step, name, 'SetProgress', server, j, matched, to)
  const ofMatch = matched === oldMatch ? undefined : nameOfLowerMatch(step, j, matched)
  if (to > matched && to <= lastIndex(view) + 1) return set(ofMatch ?? 'next-index-moved')
  const moved = set(to <= matched ? 'next-index-too-low' : 'next-index-too-high')
  // Accepting a leader that only resends entries must not accept one that also resets matchIndex.
  return moved && ofMatch ? named(moved, ofMatch) : moved
}

export const adoptLoggedProgress: Extension = (step) => {
  const { context, line, server } = step
  if (!hasRole(step, 'Leader') || !(line.state?.nextIndex ?? line.state?.matchIndex))
    return undefined
  return context.vocabulary.peersOf(server).reduce((at, j) => adoptProgress(at, j) ?? at, step)
}

/** Raises commitIndex to `n`, if some leader has committed that entry. */
const learn = (step: PartialStep, name: SafeDeviation, n: number, before = 0) => {
  if (isSuspicious(name) && !step.maySuspect) return undefined
  for (const leader of leadersThatCommitted(step, n, before)) {
    const argument = asArgument(step.context, leader)
    const learned = take(step, name, 'LearnCommitIndex', step.server, argument, n)
    if (learned !== undefined) return learned
  }
  return undefined
}

/**
 * Raises matchIndex to the logged value after a response that shows no acknowledged index. The response
 * counts as an acknowledgment that its sender could have sent in its last state of the term.
 */
export const inferMatchIndex = (step: PartialStep, m: FunctionValue): PartialStep | undefined => {
  const { context, line, view } = step
  const type = 'AppendEntriesResponse'
  const { source = '', success, matchIndex: shown } = line.message ?? {}
  const matchIndex = line.state?.matchIndex?.[source] ?? 0
  const isResponse = typeOf(m) === type || typeOf(m) === 'InstallSnapshotResponse'
  if (!isResponse || field(m, 'term') !== view.currentTerm) return undefined
  if (!hasRole(step, 'Leader') || (success !== false && shown !== undefined)) return undefined
  const server = fieldOf(m, 'source')
  const state = followerState(context, server, view.currentTerm)
  if (state === undefined || matchIndex <= peerIndex(view.matchIndex, server)) return undefined
  const sender = emptyStep(context, source, state)
  const acknowledgment = trueMessage(sender, { type, dest: line.server, success: true, matchIndex })
  return acknowledgment && take(step, 'match-index-inferred', `Handle${type}`, acknowledgment)
}

const forget = (step: PartialStep, name: SafeDeviation, n: number, applied: number) =>
  take(step, name, 'ForgetCommitIndex', step.server, n, applied, step.view.machine)

/** Replaces an AdvanceCommitIndex to `n` that is not enabled. */
export const commitOtherwise = (step: PartialStep, n: number): PartialStep | undefined => {
  const { context, server, state, view } = step
  if (!hasRole(step, 'Leader') || n > lastIndex(view)) return undefined
  if (n < viewAtStart(step).commitIndex)
    return forget(step, 'commit-index-lowered', n, Math.min(view.lastApplied, n))
  if (n <= view.commitIndex) return undefined
  if (termOfEntry(view, n) !== view.currentTerm) return learn(step, 'earlier-commit-repeated', n)
  const commit = (name: SafeDeviation, asOf: number) =>
    take(step, name, 'CommitByQuorum', server, n, asOf)
  const unusual = () =>
    [lastIndex(view), n, n - 1]
      .map((asOf) => commit('committed-by-unusual-quorum', asOf))
      .find((committed) => committed !== undefined)
  if (!context.options.JointConsensus && !context.options.SingleServerChanges) return unusual()
  const votersAt = (index: number) => {
    const configuration = context.evaluate('LatestConfiguration', [server, index], state)
    return (context.evaluate('Voters', [configuration]) as SetValue).items.length
  }
  const addsSecondVoter = votersAt(n - 1) === 1 && votersAt(n) === 2
  return commit('committed-by-earlier-voters', addsSecondVoter ? n - 1 : n) ?? unusual()
}

/** Returns the highest index that message `m` shows the server to be committed in its log. */
const commitShownBy = (step: PartialStep, m: FunctionValue): number => {
  const { context, server, view } = step
  // raft-rs puts its commitIndex in vote messages, where the trace format has no field for it.
  if (typeOf(m).includes('Vote')) return context.terms.highestCommit(fieldOf(m, 'source'))
  if (field(m, 'term') !== view.currentTerm) return 0
  if (hasSnapshotEnd(step, m)) return numberAt(m, 'lastIncludedIndex')
  const acknowledged = context.terms.get(server, view.currentTerm)?.acknowledged ?? 0
  const isAccepted = step.sends.some((response) => field(response, 'success') === true)
  return isAccepted ? Math.min((field(m, 'leaderCommit') ?? 0) as number, acknowledged) : 0
}

/**
 * Raises commitIndex to the logged value or, if there is none, to the highest value that the server has
 * had or that a snapshot shows. A commitIndex that a leader logs is its own commit, and needs a quorum.
 *
 * @param before the commitIndex before a restart in this step, which is not on record yet
 */
export const learnCommit = (step: PartialStep, before = 0): PartialStep | undefined => {
  const { context, line, server, view, received } = step
  const logged = line.state?.commitIndex
  if (logged !== undefined && (logged <= view.commitIndex || hasRole(step, 'Leader')))
    return undefined
  const own = Math.max(context.terms.highestCommit(server), before)
  const shown = received === undefined ? 0 : commitShownBy(step, received)
  const isSnapshot = received !== undefined && hasSnapshotEnd(step, received)
  const n = logged ?? Math.min(Math.max(own, isSnapshot ? shown : 0), lastIndex(view))
  if (n <= view.commitIndex) return undefined
  const name = n <= Math.max(own, shown) ? 'commit-index-learned' : 'commit-index-unverified'
  return learn(step, name, n, before)
}

/** Lowers commitIndex and lastApplied to the logged values. */
export const adoptLowerCommit: Extension = (step) => {
  const { context, line, view } = step
  const { commitIndex = view.commitIndex, lastApplied = Math.min(view.lastApplied, commitIndex) } =
    line.state ?? {}
  if (commitIndex >= view.commitIndex && lastApplied >= view.lastApplied) return undefined
  const before = viewAtStart(step)
  // A follower that commits late may catch up. One that obeys a delayed heartbeat undoes a commit.
  // After a line that omits commitIndex, `before` only assumes that the follower committed at once.
  const logged = hasRole(step, 'Leader') ? undefined : context.loggedCommits.get(line.server)
  const reached = Math.min(before.commitIndex, logged ?? Infinity)
  if (commitIndex < reached || lastApplied < before.lastApplied)
    return forget(step, 'commit-index-lowered', commitIndex, lastApplied)
  // If only lastApplied is lower, no commit is delayed. The benign name would then excuse a server that
  // campaigns before it has applied a committed membership change.
  const waitsForOwnTerm =
    commitIndex >= before.commitIndex &&
    commitIndex < view.commitIndex &&
    view.snapshot === before.snapshot &&
    termOfEntry(view, view.commitIndex) !== view.currentTerm
  const name = waitsForOwnTerm ? 'commit-index-delayed' : 'commit-index-behind'
  return forget(step, name, commitIndex, lastApplied)
}

/**
 * Lets a leader forget its volatile state instead of restarting as a follower.
 *
 * @param restarted the server's variables after the Restart of Raft
 */
export const resumeLeading = (step: PartialStep, restarted: ServerView) => {
  const { context, line, server, view } = step
  const { options, vocabulary } = context
  const resumes = hasRole(step, 'Leader') && line.state?.role === 'Leader'
  if (!resumes || line.diskLost === true || options.AsynchronousStorage || options.ReadIndex)
    return undefined
  const { commitIndex = restarted.commitIndex } = line.state
  const idle = take(step, 'leader-resumed', 'AbortTransfer', server) ?? step
  const applied = Math.min(restarted.lastApplied, view.lastApplied)
  return vocabulary
    .peersOf(server)
    .reduce(
      (at, j) => at && take(at, 'leader-resumed', 'SetProgress', server, j, 0, 1),
      forget(idle, 'leader-resumed', commitIndex, applied),
    )
}

const withWritesDone = (step: PartialStep): PartialStep => {
  const written = take(step, 'log-repaired', 'CompleteWrite', step.server)
  return written === undefined ? step : withWritesDone(written)
}

const nameOfRepair = (isUsual: boolean): SafeDeviation =>
  isUsual ? 'log-repaired' : 'log-changed-without-cause'

/** Deletes the entries after `last`, which is usual in a crash, and where a request has just been rejected. */
const discardAfter = (step: PartialStep, leader: LeaderState, last: number, crashed: boolean) => {
  const { context, server, received, sends } = step
  if (isUnknownAt(leader, last + 1)) return undefined
  const isRejected = sends.some((response) => field(response, 'success') === false)
  const isAtConflict =
    isRejected && received !== undefined && field(received, 'prevLogIndex') === last + 1
  const name = nameOfRepair(crashed || isAtConflict)
  return take(step, name, 'DiscardConflicting', server, asArgument(context, leader), last)
}

const copyThrough = (step: PartialStep, leader: LeaderState, last: number, isUsual: boolean) => {
  const { context, server, view } = step
  if (isUnknownAt(leader, lastIncluded(view) + 1)) return undefined
  const commit = Math.min(view.commitIndex, leader.commitIndex, last)
  const name = nameOfRepair(isUsual)
  return take(step, name, 'CopyEntries', server, asArgument(context, leader), last, commit)
}

/**
 * Moves a follower's log to the logged length, by deleting conflicting entries or copying the leader's.
 *
 * @param before the server's variables before the line's last action
 * @param crashed true if that action is a Restart. A lost heartbeat before it has no reason to delete entries.
 */
export const repairLog = (
  step: PartialStep,
  before: ServerView,
  crashed: boolean,
): PartialStep | undefined => {
  const { line, view } = step
  const { lastLogTerm, logTail } = line.state ?? {}
  const last = observedLastIndex(line.state, lastIncluded(view)) ?? lastIndex(view)
  const term = lastLogTerm ?? logTail?.entries.at(-1)?.term
  const endsAlike = (log: ServerView): boolean =>
    term === undefined || term === termOfEntry(log, last)
  const leader = last === lastIndex(view) && endsAlike(view) ? undefined : currentLeader(step)
  if (leader === undefined) return undefined
  const wasWriting = crashed && last <= lastIndex(before) && endsAlike(before)
  const repaired =
    discardAfter(step, leader, last, crashed) ?? copyThrough(step, leader, last, wasWriting)
  return repaired && crashed ? withWritesDone(repaired) : repaired
}

const snapshotAt = (step: PartialStep, n: number) => {
  const { context, server, view } = step
  if (n <= lastIncluded(view) || n > view.lastApplied) return undefined
  return take(step, 'snapshot-taken-freely', 'SnapshotAt', server, n, replayed(context, view, n))
}

/** Applies the entries through index `n`. Returns undefined unless they are committed. */
const applyThrough = (start: PartialStep, n: number): PartialStep | undefined => {
  if (n > start.view.commitIndex) return undefined
  let step = start
  while (step.view.lastApplied < n) {
    const outcome = step.context.run('ApplyEntry', [step.server], step.state)
    if (outcome === undefined) return undefined
    step = after(step, outcome)
  }
  return step
}

/** Takes the logged snapshot. If lastApplied is unknown, first applies the snapshot's entries. */
export const adoptLoggedSnapshot: Extension = (step) => {
  if (!step.context.options.Compaction) return undefined
  const { snapshot, lastApplied } = step.line.state ?? {}
  const n = snapshot?.lastIncludedIndex ?? 0
  // In a run that logs every change of lastApplied, an omission means that nothing was applied. A server
  // that takes its snapshot at commitIndex instead would otherwise pass.
  const { logsChanges, logsApplied } = step.context
  const isUnknown = lastApplied === undefined && !(logsChanges && logsApplied.size > 0)
  const applied = isUnknown ? applyThrough(step, n) : step
  return applied && snapshotAt(applied, n)
}

/** Installs the snapshot in `m` although the server has committed its entries, and keeps commitIndex. */
export const installCommitted = (step: PartialStep, m: FunctionValue): PartialStep | undefined => {
  const { currentTerm, commitIndex } = step.view
  if (!hasSnapshotEnd(step, m) || field(m, 'term') !== currentTerm || field(m, 'done') !== true)
    return undefined
  const n = numberAt(m, 'lastIncludedIndex')
  const restored = forget(step, 'snapshot-taken-freely', commitIndex, n)
  return restored && snapshotAt(restored, n)
}

/** Leaves the state unchanged, as only a voter can be a target. Any TimeoutNow request is checked by itself. */
export const transferToNonVoter = (step: PartialStep, target: Value) =>
  namesOf(step.line).includes('TransferLeadership') &&
  hasRole(step, 'Leader') &&
  !serversIn(step, 'Voters', step.state).includes(target)
    ? named(step, 'transfer-to-non-voter')
    : undefined

/** Abandons a transfer whose target has lost its vote, or that the line shows to be over. */
export const abortTransfer: Extension = (step) => {
  const { context, line, server, state, view } = step
  if (view.transferTarget === context.vocabulary.nil) return undefined
  const isOver =
    line.state?.transferTarget === null && viewAtStart(step).transferTarget === view.transferTarget
  return isOver || !serversIn(step, 'Voters', state).includes(view.transferTarget)
    ? take(step, 'transfer-aborted', 'AbortTransfer', server)
    : undefined
}
