/**
 * The cases in which the core's result must differ from raft.tla's. Each case is recognized from
 * raft.tla's step and prescribes an exact value, so none of them exempts a value from the comparison.
 * docs/internals/conformance.md gives the reason for each.
 */
import type { AppendEntriesResponse, Message } from '../../src/raft/Message.ts'
import { ofPeer } from '../../src/raft/Server.ts'
import type { CanonicalMessage, CanonicalState, CanonicalStep } from './Behavior.ts'

export const DIFFERENCES = [
  'commit-index-kept',
  'match-index-kept',
  'next-index-kept',
  'next-index-above-match',
  'leader-commit-uncapped',
  'vote-requested-again',
] as const

export type DifferenceName = (typeof DIFFERENCES)[number]

/** Counts a difference, and returns the value that the core must have because of it. */
export type Differ = <A>(name: DifferenceName, value: A) => A

/** Returns the nextIndex and matchIndex that a leader must have after an AppendEntries response. */
const expectedProgress = (
  before: CanonicalState,
  after: CanonicalState,
  { source: j, success, term }: AppendEntriesResponse,
  differ: Differ,
): Partial<CanonicalState> => {
  if (after.role !== 'Leader' || term !== after.currentTerm) return {}
  const progressIn = ({ nextIndex = {}, matchIndex = {} }: CanonicalState) => ({
    next: ofPeer(nextIndex, j),
    match: ofPeer(matchIndex, j),
  })
  const old = progressIn(before)
  let { next, match } = progressIn(after)
  if (success && match < old.match) match = differ('match-index-kept', old.match)
  if (success && next < old.next) next = differ('next-index-kept', old.next)
  if (!success && next <= match) next = differ('next-index-above-match', match + 1)
  return {
    nextIndex: { ...after.nextIndex, [j]: next },
    matchIndex: { ...after.matchIndex, [j]: match },
  }
}

/** Returns the state that the core must have if message `m` takes raft.tla from `before` to `after`. */
export const expectedAfterMessage = (
  before: CanonicalState,
  after: CanonicalState,
  m: Message,
  differ: Differ,
): CanonicalState => {
  if (m.type !== 'AppendEntriesRequest' && m.type !== 'AppendEntriesResponse') return after
  const isLowered = after.commitIndex < before.commitIndex
  return {
    ...after,
    ...(m.type === 'AppendEntriesResponse' ? expectedProgress(before, after, m, differ) : {}),
    commitIndex: isLowered ? differ('commit-index-kept', before.commitIndex) : after.commitIndex,
  }
}

/** Returns the messages that the core must send in a step. */
export const expectedMessages = (
  step: CanonicalStep,
  differ: Differ,
): readonly CanonicalMessage[] => {
  const { currentTerm, log, commitIndex, votesResponded = [] } = step.state
  if (step.action === 'RequestVote' && votesResponded.includes(step.j))
    return differ('vote-requested-again', [
      {
        type: 'RequestVoteRequest',
        source: step.i,
        dest: step.j,
        term: currentTerm,
        lastLogIndex: log.length,
        lastLogTerm: log.at(-1)?.term ?? 0,
      },
    ])
  return step.sent.map((m) => {
    if (m.type !== 'AppendEntriesRequest') return m
    const lastSent = m.prevLogIndex + m.entries.length
    const isCapped = m.leaderCommit === lastSent && lastSent < commitIndex
    return isCapped ? differ('leader-commit-uncapped', { ...m, leaderCommit: commitIndex }) : m
  })
}
