/** Recognizes the cause of each MicroRaft bug in a failed run. */
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import { termAt } from '../../../src/fuzz/search/InputClasses.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { servedIds } from '../../../src/trace/Requests.ts'
import {
  atLastStep,
  changeIndexesOf,
  finalStatesOf,
  laggingFollowersOf,
  lastIndexOf,
  lastPhaseStartOf,
  type RunStep,
  snapshotIndexOf,
  stepsOf,
} from '../runner/RunSteps.ts'

const votersIn = ({ configuration }: ObservedState): readonly string[] =>
  configuration?.voters ?? []

/** Returns the state with the most up-to-date log (§5.4.1). */
const latestOf = (states: ReadonlyMap<string, ObservedState>): ObservedState =>
  [...states.values()].toSorted(
    (a, b) => (b.lastLogTerm ?? 0) - (a.lastLogTerm ?? 0) || lastIndexOf(b) - lastIndexOf(a),
  )[0] ?? {}

/** Returns true if a leader commits an entry that exactly half of four or more voters store. */
const commitsWithHalf = ({ server, message, before, after, sent }: RunStep): boolean => {
  // A crash hides the state, but the leader's requests still show its commitIndex.
  const committed = Math.max(after.commitIndex ?? 0, ...sent.map((m) => m.leaderCommit ?? 0))
  const stores = (j: string): boolean =>
    j === server ||
    (before.matchIndex?.[j] ?? 0) >= committed ||
    (j === message.source && (message.matchIndex ?? 0) >= committed)
  const voters = votersIn(before)
  return (
    committed > (before.commitIndex ?? 0) &&
    voters.length > 2 &&
    2 * voters.filter(stores).length === voters.length
  )
}

const showsChange = ({ action, message, state }: TraceLine): boolean =>
  action === 'AddServer' ||
  action === 'RemoveServer' ||
  [...(message?.entries ?? []), ...(state?.logTail?.entries ?? [])].some((it) => it.configuration)

/**
 * Returns true if half of the voters have just committed an entry, or did so before a membership change that
 * ends the run. The monitor reports such a commit only once it sees a change.
 */
export const halfCommits = (run: Pick<RunResult, 'lines'>): boolean =>
  atLastStep(commitsWithHalf)(run) ||
  (run.lines.slice(-1).some(showsChange) && stepsOf(run).some(commitsWithHalf))

/** Returns true if a leader has just served a read that exactly half of four or more voters confirmed. */
export const halfConfirmsRead = ({ lines }: Pick<RunResult, 'lines'>): boolean => {
  const { server: leader, state = {}, reads } = lines.at(-1) ?? {}
  const read = servedIds(reads).at(-1) ?? ''
  // The adapter names each read after its term and its round.
  const [term, round = Infinity] = read.split('.').map(Number)
  const begunAt = lines.findIndex((line) => line.reads?.begun?.includes(read))
  const confirms = (j: string): boolean => {
    // The response to a snapshot has no round, but it is recent if the snapshot arrived during the read.
    const snapshotAt = lines.findIndex(
      ({ server, message }, k) =>
        k > begunAt &&
        server === j &&
        message?.type === 'InstallSnapshotRequest' &&
        message.term === term,
    )
    return lines.some(
      ({ server, message }, k) =>
        server === leader &&
        message?.source === j &&
        message.term === term &&
        ((message.readRound ?? 0) >= round || (snapshotAt >= 0 && k > snapshotAt)),
    )
  }
  const voters = votersIn(state)
  const confirmers = voters.filter((j) => j === leader || confirms(j))
  return voters.length > 2 && 2 * confirmers.length === voters.length
}

/** Returns true if half of the voters confirmed a read, and the voters have never changed. */
export const halfOfFixedVotersConfirmRead = (lines: readonly TraceLine[]): boolean =>
  halfConfirmsRead({ lines }) &&
  lines.every(({ action }) => action !== 'AddServer' && action !== 'RemoveServer')

/**
 * Returns true if a leader with a pending transfer accepts a membership change that is otherwise allowed,
 * or a command while a change is uncommitted.
 */
export const appendsDuringTransfer = atLastStep(({ action = '', before, after }) => {
  const { transferTarget, commitIndex = 0, currentTerm } = before
  const isChanging = changeIndexesOf(before).some((index) => index > commitIndex)
  const mayChange = !isChanging && termAt(before, commitIndex) === currentTerm
  return (
    typeof transferTarget === 'string' &&
    lastIndexOf(after) === lastIndexOf(before) + 1 &&
    (action === 'ClientRequest' ? isChanging : /^(Add|Remove)/.test(action) && mayChange)
  )
})

/** Returns true if a server outside the voters wins a vote or pre-vote that is one short of a majority. */
const winsWithOwnVote = (step: RunStep, earlier: readonly RunStep[]): boolean => {
  const { server, action, before, after, sent } = step
  const voters = votersIn(before)
  const start = earlier.findLastIndex((it) => it.sent.some((m) => m.lastLogIndex !== undefined))
  const grants = [...earlier.slice(start + 1), step].filter(
    (it) =>
      it.action === action &&
      it.message.voteGranted === true &&
      (it.message.term ?? 0) >= (before.currentTerm ?? 0),
  )
  const granted = voters.filter((j) => grants.some(({ message }) => message.source === j))
  return (
    action?.endsWith('VoteResponse') === true &&
    (sent.length > 0 || after.role === 'Candidate' || after.role === 'Leader') &&
    !voters.includes(server) &&
    granted.length === Math.floor(voters.length / 2)
  )
}

export const countsOwnVote = atLastStep(winsWithOwnVote)

/** Returns true if the server crashed while it installed its snapshot over a longer, conflicting log. */
export const restoresConflict = atLastStep((last, earlier) => {
  const index = snapshotIndexOf(last.after)
  return [...earlier, last].some(
    ({ action, hasCrashed, message, before }) =>
      action === 'HandleInstallSnapshotRequest' &&
      hasCrashed &&
      message.lastIncludedIndex === index &&
      lastIndexOf(before) > index &&
      termAt(before, index) !== message.lastIncludedTerm,
  )
})

/** Returns true if the servers that the run waits for have applied their own removal and terminated. */
export const needsTerminatedMember = (run: RunResult): boolean => {
  const { failure } = run
  const states = finalStatesOf(run)
  const isTerminated = (server: string): boolean => {
    const { configuration, lastApplied = 0 } = states.get(server) ?? {}
    // Only a running node reports its configuration.
    return configuration === undefined && lastApplied > 0
  }
  if (failure?.kind === 'rejected') return isTerminated(failure.server)
  const leader = [...states.values()].find(({ role }) => role === 'Leader')
  if (leader === undefined) return votersIn(latestOf(states)).some(isTerminated)
  const lagging = laggingFollowersOf(leader, run)
  return lagging.length > 0 && lagging.every(isTerminated)
}

/** Returns true if the constructor of `RaftState` threw while it installed the members of a snapshot. */
export const failsInConstructor = ({ failure }: RunResult): boolean =>
  failure?.kind === 'crash' &&
  /RaftState\.installGroupMembers.*\n.*RaftState\.<init>/.test(failure.stderr)

/** Returns true if the retry of a leadership transfer threw, because the leader no longer tracks its target. */
export const transfersToRemovedMember = ({ failure }: RunResult): boolean =>
  failure?.kind === 'crash' &&
  /getFollowerState.* is null\n.*TransferLeadershipTask\.transferLeadership/.test(failure.stderr)

/** Returns true if no server leads, and the one with the best log is still denied pre-votes for its term. */
export const missesHigherTerm = (run: RunResult): boolean => {
  const states = finalStatesOf(run)
  const latest = latestOf(states)
  const isDenied = ({ server, action, message }: TraceLine): boolean =>
    states.get(server) === latest &&
    action === 'HandlePreVoteResponse' &&
    (message?.term ?? 0) > (latest.currentTerm ?? 0) + 1
  return (
    [...states.values()].every(({ role }) => role !== 'Leader') &&
    run.lines.slice(lastPhaseStartOf(run)).some(isDenied)
  )
}
