/**
 * Lists the states that a crash can leave on disk in the middle of a step. The term, the vote, the
 * snapshot, commitIndex and each appended or deleted entry may be separate writes.
 *
 * Some orders of those writes are unsafe, such as clearing the vote before raising the term. They are
 * listed only if the Restart line shows their result, so that the safety monitor can check it.
 */
import {
  commonLength,
  type FunctionValue,
  items,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { field, fieldOf, textOf, typeOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex, type ServerView, termOfEntry } from '../observed/ServerView.ts'
import type { CheckContext } from './CheckContext.ts'
import type { SearchNode } from './Path.ts'
import { receivedBy } from './Received.ts'

interface Crash {
  readonly context: CheckContext
  /** The interrupted step, with the messages that it sent before the crash. */
  readonly step: TraceLine
  readonly before: ServerView
  /** The server's variables if it had completed the step. */
  readonly after: ServerView
  /** The logged state after the restart. */
  readonly recovered: ObservedState
}

type TermAndVote = Pick<ServerView, 'currentTerm' | 'votedFor'>

/** Returns the terms and votes that can be on disk. A vote that the step has sent must be there. */
const termsAndVotes = ({
  context,
  step,
  before,
  after,
  recovered,
}: Crash): readonly TermAndVote[] => {
  const { nil } = context.vocabulary
  const written = { currentTerm: after.currentTerm, votedFor: after.votedFor }
  const hasGranted =
    receivedBy(step)?.type === 'RequestVoteRequest' && step.sent?.some((m) => m.voteGranted)
  if (hasGranted) return after.votedFor === nil ? [] : [written]
  const ordered = [{ currentTerm: before.currentTerm, votedFor: before.votedFor }, written]
  // A voter saves the candidate's term, and crashes before it saves its vote.
  if (after.currentTerm > before.currentTerm) ordered.push({ ...written, votedFor: nil })
  if (recovered.currentTerm === undefined || recovered.votedFor === undefined) return ordered
  // The restart may show an unsafe combination, such as the old term with the new vote.
  const term = ordered.find(({ currentTerm }) => currentTerm === recovered.currentTerm)
  const vote = ordered.find(({ votedFor }) => (textOf(votedFor) ?? null) === recovered.votedFor)
  return term && vote ? [{ currentTerm: term.currentTerm, votedFor: vote.votedFor }] : ordered
}

/** Returns the logs in `versions` and those in between, as entries are deleted and appended one by one. */
const logsThrough = (versions: readonly SequenceValue[]): ReadonlySet<SequenceValue> => {
  const logs = new Set<SequenceValue>()
  for (const [k, to] of versions.entries()) {
    const from = versions[k - 1] ?? to
    const shared = commonLength(from, to)
    logs.add(prefix(to, shared))
    for (const end of [from, to])
      for (let log = end; log.length > shared; log = log.parent) logs.add(log)
  }
  return logs
}

/** Returns the server's variables with each snapshot and log that can be on disk. */
const storedLogs = ({ context, step, before, after, recovered }: Crash): readonly ServerView[] => {
  const { interner } = context.vocabulary
  // A sole voter may elect itself as it restarts, and then show a no-op that was not on its disk.
  const isElected = recovered.role === 'Leader' && (recovered.currentTerm ?? 0) > before.currentTerm
  const extraEntries = isElected ? [0, 1] : [0]
  const through = (view: ServerView, others: readonly SequenceValue[]): readonly ServerView[] => {
    const versions = context.options.AsynchronousStorage
      ? (items(view.stored) as readonly SequenceValue[])
      : [view.log]
    const last = observedLastIndex(recovered, lastIncluded(view))
    const logs = [...logsThrough([...versions, ...others])]
    const fitting = logs.filter(
      (log) => last === undefined || extraEntries.includes(last - lastIncluded(view) - log.length),
    )
    // If no log fits, the old one remains, so that the report blames only the log.
    return (fitting.length > 0 ? fitting : logs.slice(0, 1)).map((log) => ({
      ...before,
      snapshot: view.snapshot,
      log,
    }))
  }
  if (after.snapshot === before.snapshot) return through(before, [after.log])
  // A server that compacts its own log must save the snapshot first, or it loses committed entries.
  const compacts =
    termOfEntry(before, lastIncluded(after)) === termOfEntry(after, lastIncluded(after)) &&
    receivedBy(step)?.type !== 'InstallSnapshotRequest'
  if (compacts || after.log.length > 0 || observedLastIndex(recovered) === undefined)
    return [...through(before, []), ...through(after, [])]
  // The snapshot replaces the whole log, which the server may delete before or after it saves the snapshot.
  const undeleted = items(before.log).slice(lastIncluded(after) - lastIncluded(before))
  return [...through(before, [interner.empty]), ...through(after, [interner.sequence(undeleted)])]
}

/** Returns the last index through which the log on disk is known to equal that of `view`. */
const sharedIndex = (disk: ServerView, view: ServerView): number =>
  lastIncluded(disk) + (disk.snapshot === view.snapshot ? commonLength(disk.log, view.log) : 0)

/** Returns the last index through which the disk has the entries of the completed step. */
const heldIndex = (disk: ServerView, after: ServerView): number => {
  if (disk.snapshot === after.snapshot) return sharedIndex(disk, after)
  const last = Math.min(lastIndex(disk), lastIndex(after))
  return termOfEntry(disk, last) === termOfEntry(after, last) ? last : lastIncluded(disk)
}

/** Returns true if the disk has the entries that the step has acknowledged. */
const holdsAcknowledged = ({ context, step, before, after }: Crash, disk: ServerView): boolean => {
  const held = heldIndex(disk, after)
  const hasInstalled =
    after.snapshot !== before.snapshot &&
    step.sent?.some((m) => m.type === 'InstallSnapshotResponse' && m.done)
  if (hasInstalled && held < lastIncluded(after)) return false
  const ifOmitted = context.options.AsynchronousStorage ? 0 : lastIndex(after)
  return (step.sent ?? []).every((m) => m.success !== true || (m.matchIndex ?? ifOmitted) <= held)
}

/**
 * Returns false for a vote or an acknowledgment that is not on disk. If the step does not log its sends,
 * the crash must have prevented such a response, so no server may receive it.
 */
export const mayHaveSent = (m: FunctionValue, disk: ServerView, after: ServerView): boolean => {
  const hasTerm = disk.currentTerm >= Number(field(m, 'term'))
  const holds = (index: string) => hasTerm && Number(field(m, index)) <= heldIndex(disk, after)
  if (typeOf(m) === 'RequestVoteResponse' && field(m, 'voteGranted') === true)
    return hasTerm && disk.votedFor === after.votedFor
  if (typeOf(m) === 'InstallSnapshotResponse' && field(m, 'done') === true)
    return holds('lastIncludedIndex')
  return field(m, 'success') !== true || holds('matchIndex')
}

/** Returns the values of commitIndex that can be on disk. Each covers only committed entries. */
const commitIndexes = ({ before, after, recovered }: Crash, disk: ServerView) => {
  const committedIn = (view: ServerView): number =>
    Math.max(lastIncluded(disk), Math.min(view.commitIndex, sharedIndex(disk, view)))
  const least = committedIn(before)
  const most = Math.max(least, committedIn(after))
  return recovered.commitIndex === undefined
    ? new Set([least, most])
    : [Math.max(least, Math.min(recovered.commitIndex, most))]
}

/** Returns the state machine from before the step if it fits the disk, and otherwise the snapshot's. */
const appliedState = (disk: ServerView, commitIndex: number) =>
  lastIncluded(disk) <= disk.lastApplied && disk.lastApplied <= commitIndex
    ? { lastApplied: disk.lastApplied, machine: disk.machine }
    : {
        lastApplied: lastIncluded(disk),
        machine: fieldOf(disk.snapshot as FunctionValue, 'machine'),
      }

/**
 * Returns true if the server restarts as a leader and may do so. A leader that has sent an entry and then
 * lost it could create a different entry with the same index and term.
 */
const mayResume = ({ step, before, after, recovered }: Crash): boolean =>
  recovered.role === 'Leader' &&
  textOf(before.role) === 'Leader' &&
  after.currentTerm === before.currentTerm &&
  step.sent?.every((m) => m.entries?.length === 0) === true

/**
 * Yields the states from which a server can restart after some of the writes of `step`.
 *
 * @param completed a path that takes the whole step
 * @param recovered the logged state after the restart, which narrows the result
 */
export function* partialWrites(
  context: CheckContext,
  step: TraceLine,
  completed: SearchNode,
  recovered: ObservedState,
): Iterable<State> {
  const { options, vocabulary, viewOf, put } = context
  const { server, start, view: after } = completed
  const before = viewOf(start, server)
  const crash = { context, step, before, after, recovered }
  // A follower has no internal action that could write anything more before the restart.
  const role = mayResume(crash) ? before.role : vocabulary.interner.string('Follower')
  for (const disk of storedLogs(crash).filter((each) => holdsAcknowledged(crash, each))) {
    const { snapshot, log } = disk
    const stored = options.AsynchronousStorage ? vocabulary.interner.sequence([log]) : disk.stored
    for (const commitIndex of commitIndexes(crash, disk)) {
      const values = {
        role,
        snapshot,
        log,
        stored,
        commitIndex,
        ...appliedState(disk, commitIndex),
      }
      for (const termAndVote of termsAndVotes(crash))
        yield put(start, server, { ...values, ...termAndVote })
    }
  }
}
