/** Tests whether a failed run has the cause of a known bug. */
import deepEqual from 'deep-eql'
import { termAt } from '../../../src/fuzz/search/InputClasses.ts'
import {
  indexedLog,
  inFailedStep,
  lastChangeOf,
  receivedAs,
  votersIn,
} from '../runner/FailedStep.ts'

export const changesBeforeOwnCommit = inFailedStep(
  ({ line: { action }, before }) =>
    (action === 'AddServer' || action === 'RemoveServer') &&
    termAt(before, before.commitIndex ?? 0) !== before.currentTerm,
)

/** The adapter shows a read probe as an AppendEntries request with a read round. */
export const echoesStaleProbe = inFailedStep(({ line, before }) => {
  const { term = 0, readRound = 0 } = receivedAs(line, 'AppendEntriesRequest') ?? {}
  return readRound > 0 && term < (before.currentTerm ?? 0)
})

export const noOpOmitsLearners = inFailedStep(
  ({ before, after }) =>
    before.role !== 'Leader' &&
    after.role === 'Leader' &&
    (lastChangeOf(before) ?? before.snapshot)?.configuration?.learners?.[0] !== undefined &&
    after.log?.at(-1)?.configuration?.learners?.length === 0,
)

/** A snapshot that covers no configuration entry has the initial voters and the joining server. */
export const snapshotsItself = inFailedStep(({ line, before, after }, { header }) => {
  const { initialVoters = header.servers } = header
  const { lastIncludedIndex = 0, configuration } = after.snapshot ?? {}
  return (
    deepEqual(configuration?.voters, [...initialVoters, line.server]) &&
    indexedLog(before).every((entry) => entry.index > lastIncludedIndex || !entry.configuration)
  )
})

/** The new commit index is the last index of the request or of the follower's snapshot. */
export const commitsOnlyTheRequest = inFailedStep(({ line, before, after }) => {
  const { prevLogIndex = 0, entries = [], leaderCommit = 0 } = line.message ?? {}
  const base = before.snapshot?.lastIncludedIndex ?? 0
  return (
    leaderCommit > (before.commitIndex ?? 0) &&
    after.commitIndex === (prevLogIndex < base ? base : prevLogIndex + entries.length)
  )
})

/** Since its last election timeout, the failing server has received a pre-vote from a non-voter. */
export const countsFormerVoter = inFailedStep(({ line: { server }, before }, run) => {
  const lines = run.lines.filter((line) => line.server === server)
  return lines
    .slice(lines.findLastIndex(({ action }) => action === 'BecomePreCandidate'))
    .map((line) => receivedAs(line, 'PreVoteResponse') ?? {})
    .some(({ source = '', voteGranted }) => voteGranted && !votersIn(before, run).includes(source))
})
