/** Tests whether a failed run has the cause of a known bug. */
import deepEqual from 'deep-eql'
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import { namesOf, type TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  denialsWithoutLeader,
  indexedLog,
  inFailedStep,
  lastChangeOf,
  receivedAs,
  type ServerStep,
  stepsOf,
  votersIn,
} from '../runner/FailedStep.ts'

const termAt = (state: ObservedState, index = 0): number | undefined =>
  indexedLog(state).find((entry) => entry.index === index)?.term

const hasSnapshot = ({ snapshot }: ObservedState): boolean => (snapshot?.lastIncludedIndex ?? 0) > 0

/** Returns the index that a step acknowledges, or 0. */
const acknowledgedBy = ({ line }: ServerStep): number =>
  line.sent?.find(({ success }) => success === true)?.matchIndex ?? 0

/** Returns the steps of the failing server, from its last restart on. */
const sinceRestart = (run: RunResult): readonly ServerStep[] => {
  const steps = stepsOf(run).filter(({ line }) => line.server === run.lines.at(-1)?.server)
  const restart = steps.findLastIndex(({ line }) => namesOf(line).includes('Restart'))
  return steps.slice(Math.max(restart, 0))
}

/**
 * Returns a condition that tests the failed step, the step that sent its message, and each line in
 * the proof of the violation. The monitor may notice a false acknowledgment only at a later line.
 */
const inEvidence =
  (holds: Parameters<typeof inFailedStep>[0]) =>
  (run: RunResult): boolean => {
    const witness = run.results?.safety.violations[0]?.witness ?? []
    const { message } = run.lines.at(-1) ?? {}
    const sender = run.lines.findLastIndex(({ sent }) => sent?.some((m) => deepEqual(m, message)))
    // The header is line 1.
    return [run.lines.length, sender + 1, ...witness.map(({ line }) => line - 1)].some((end) =>
      inFailedStep(holds)({ ...run, lines: run.lines.slice(0, end) }),
    )
  }

/** Returns true if the last line denies a pre-vote, or requests votes with the flag of a transfer. */
export const deniesPreVoteOrKeepsFlag = (lines: readonly TraceLine[]): boolean =>
  (lines.at(-1)?.sent ?? []).some(
    (m) =>
      m.leadershipTransfer === true ||
      ('type' in m && m.type === 'PreVoteResponse' && m.voteGranted === false),
  )

/** Returns true if the last line is the timeout of a candidate that keeps the flag of a transfer. */
export const retriesWithFlag = (lines: readonly TraceLine[]): boolean => {
  const [before, last] = lines.filter(({ server }) => server === lines.at(-1)?.server).slice(-2)
  return (
    before?.state?.role === 'Candidate' &&
    last?.action === 'BecomePreCandidate' &&
    (last.sent ?? []).some(({ leadershipTransfer }) => leadershipTransfer)
  )
}

/**
 * Returns true if the last line receives TimeoutNow from a later term, or a rejection that leaves nextIndex
 * at or below matchIndex.
 */
export const ignoresTimeoutNowOrRejection = (lines: readonly TraceLine[]): boolean => {
  const [before, last] = lines.filter(({ server }) => server === lines.at(-1)?.server).slice(-2)
  if (last === undefined) return false
  const { nextIndex, matchIndex } = last.state ?? {}
  const { source = '', success } = receivedAs(last, 'AppendEntriesResponse') ?? {}
  return success === false
    ? (nextIndex?.[source] ?? Infinity) <= (matchIndex?.[source] ?? 0)
    : (receivedAs(last, 'TimeoutNowRequest')?.term ?? 0) > (before?.state?.currentTerm ?? Infinity)
}

/** A leader changes the membership after committing every earlier change, but no entry from its term. */
export const changesBeforeOwnCommit = inFailedStep(({ line, before }) => {
  const { commitIndex = 0, currentTerm, snapshot } = before
  return (
    line.action?.endsWith('Server') === true &&
    (lastChangeOf(before)?.index ?? 0) <= commitIndex &&
    (termAt(before, commitIndex) ?? snapshot?.lastIncludedTerm) !== currentTerm
  )
})

export const votesForTransferTarget = inFailedStep(({ line, before }, run) => {
  const candidate = receivedAs(line, 'RequestVoteRequest')?.source
  return (
    candidate !== undefined &&
    before.votedFor !== candidate &&
    sinceRestart(run).some(({ after }) => after.transferTarget === candidate)
  )
})

/** A sole voter has started to lead the term of the failure without an election. */
export const soleVoterKeepsTerm = inFailedStep((failed, run) =>
  stepsOf(run).some(
    ({ line, before, after }) =>
      after.role === 'Leader' &&
      (before.role !== 'Leader' || namesOf(line).includes('Restart')) &&
      after.currentTerm === (failed.after.currentTerm ?? failed.before.currentTerm) &&
      deepEqual(votersIn(after, run), [line.server]),
  ),
)

/** A follower acknowledges an earlier leader's entry that the current leader's request does not cover. */
export const acknowledgesOwnEnd = inEvidence((step) => {
  const { line, before } = step
  const {
    term = -1,
    prevLogIndex = 0,
    entries = [],
  } = receivedAs(line, 'AppendEntriesRequest') ?? {}
  const index = acknowledgedBy(step)
  return (
    term >= (before.currentTerm ?? 0) &&
    index > prevLogIndex + entries.length &&
    termAt(before, index) !== term
  )
})

/** A follower completes and acknowledges a write that it started in an earlier term. */
export const acknowledgesEarlierWrite = inEvidence((step, run) => {
  const { durableIndex = Infinity, currentTerm = 0 } = step.before
  const next = durableIndex + 1
  const start = sinceRestart(run).findLast(
    ({ before, after }) =>
      termAt(after, next) !== undefined && termAt(before, next) !== termAt(after, next),
  )
  return (
    acknowledgedBy(step) > 0 &&
    step.line.action !== 'HandleAppendEntriesRequest' &&
    (start?.after.currentTerm ?? Infinity) < currentTerm
  )
})

export const acceptsStaleRequest = inEvidence(({ line, before }) => {
  const { term = Infinity, prevLogIndex } = receivedAs(line, 'AppendEntriesRequest') ?? {}
  return term < (before.currentTerm ?? 0) && prevLogIndex === 0
})

export const acknowledgesUnwrittenSnapshot = inEvidence(({ line, before }) => {
  const { lastIncludedIndex = 0, lastIncludedTerm = 0 } =
    receivedAs(line, 'InstallSnapshotRequest') ?? {}
  return (
    termAt(before, lastIncludedIndex) === lastIncludedTerm &&
    lastIncludedIndex > (before.durableIndex ?? Infinity)
  )
})

export const commitsEarlierTerm = inFailedStep(({ line, before, after }) => {
  const index = after.commitIndex ?? line.sent?.at(-1)?.leaderCommit ?? 0
  return (
    before.role === 'Leader' &&
    index > (before.commitIndex ?? 0) &&
    (termAt(before, index) ?? Infinity) < (before.currentTerm ?? 0)
  )
})

export const snapshotsLaterConfiguration = inFailedStep(({ before, after: { snapshot = {} } }) =>
  indexedLog(before).some(
    ({ index, configuration }) =>
      index > (snapshot.lastIncludedIndex ?? Infinity) &&
      deepEqual(configuration, snapshot.configuration),
  ),
)

/** The failing server has campaigned while its latest configuration entry was not written yet. */
export const campaignedDuringWrite = inFailedStep(({ before }, run) => {
  const change = lastChangeOf(before)
  return sinceRestart(run).some(
    ({ after }) =>
      after.role?.endsWith('Candidate') === true &&
      deepEqual(lastChangeOf(after), change) &&
      (change?.index ?? 0) > (after.durableIndex ?? Infinity),
  )
})

/** Returns true if the request that a step receives replaces the entry at `index`. */
const replacesEntry = ({ line, before }: ServerStep, index: number): boolean => {
  const { prevLogIndex = 0, entries = [] } = receivedAs(line, 'AppendEntriesRequest') ?? {}
  return entries.some(({ term }, k) => {
    const position = prevLogIndex + k + 1
    return position <= index && term !== (termAt(before, position) ?? term)
  })
}

/** The failing server may still use a configuration from its restart that a leader has replaced. */
export const lostEntryAfterRestart = (run: RunResult): boolean => {
  const steps = sinceRestart(run)
  const change = lastChangeOf(steps[0]?.after ?? {})
  if (change === undefined) return false
  const { configuration = change.configuration } = steps.at(-1)?.after ?? {}
  return (
    deepEqual(configuration, change.configuration) &&
    steps.some((step) => replacesEntry(step, change.index))
  )
}

/** A leader changes the membership while the last change from before its restart is uncommitted. */
export const changesAgainAfterRestart = inFailedStep(({ line, before }, run) => {
  const [restart] = sinceRestart(run).filter((step) => namesOf(step.line).includes('Restart'))
  const change = lastChangeOf(before)
  return (
    /^(Add|Remove)/.test(line.action ?? '') &&
    (change?.index ?? 0) > (before.commitIndex ?? 0) &&
    deepEqual(lastChangeOf(restart?.after ?? {}), change)
  )
})

/** A follower raises commitIndex past the end of a request, because the search has shortened it. */
export const commitsPastShortenedRequest = inFailedStep(({ line, before, after }, run) => {
  const { prevLogIndex = 0, entries = [], leaderCommit = 0 } = line.message ?? {}
  const { commitIndex = 0 } = after
  return (
    run.failure?.kind === 'checked' &&
    line.shortened === true &&
    commitIndex > Math.max(prevLogIndex + entries.length, before.commitIndex ?? 0) &&
    commitIndex <= leaderCommit
  )
})

/** A leader replaces a follower's only configuration entry after its snapshot. */
export const rollsBackIntoSnapshot = inFailedStep((step) => {
  const [change, ...later] = indexedLog(step.before).filter(({ configuration }) => configuration)
  return hasSnapshot(step.before) && later.length === 0 && replacesEntry(step, change?.index ?? 0)
})

/** A follower with a snapshot receives a current request that starts at the first entry. */
export const resendsCompactedStart = inFailedStep(({ line, before }) => {
  const { term = -1, prevLogIndex } = receivedAs(line, 'AppendEntriesRequest') ?? {}
  return hasSnapshot(before) && prevLogIndex === 0 && term >= (before.currentTerm ?? 0)
})

/** A voter keeps denying a pre-vote for a past term to a server whose log is ahead of its own. */
export const hidesLaterTerm = (run: RunResult): boolean =>
  denialsWithoutLeader(run).some(({ line, after }) => {
    const {
      term = Infinity,
      lastLogTerm = 0,
      lastLogIndex = 0,
    } = receivedAs(line, 'PreVoteRequest') ?? {}
    const last = indexedLog(after).at(-1)
    const lead =
      lastLogTerm - (last?.term ?? after.snapshot?.lastIncludedTerm ?? 0) ||
      lastLogIndex - (last?.index ?? after.snapshot?.lastIncludedIndex ?? 0)
    return term < (after.currentTerm ?? 0) && lead > 0
  })

/** A non-voter disregards a vote request from a later term, because it never forgets its leader. */
export const nonVoterKeepsLeader = inFailedStep(
  ({ line, before, after }, run) =>
    (receivedAs(line, 'RequestVoteRequest')?.term ?? 0) > (before.currentTerm ?? 0) &&
    after.currentTerm === before.currentTerm &&
    !votersIn(before, run).includes(line.server),
)
