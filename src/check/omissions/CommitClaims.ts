/**
 * Tells whether a trace without commitIndex claims only commits that its servers have known. The search assumes
 * that a restart resets commitIndex, and that a snapshot covers every committed entry. A server that recovers
 * its commitIndex, or takes a smaller snapshot, later seems to claim more than it has committed.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import {
  DISABLED_BY_NO_VARIABLE,
  fits,
  symptomOf,
  type SymptomPattern,
} from '../deviations/Symptoms.ts'

/** Matches the deviations of a line that claims more than the search has committed. */
export const EXCESS_COMMIT: readonly SymptomPattern[] = [
  { field: ['leaderCommit', 'lastIncludedIndex'], direction: 'higher' },
  { subject: ['TakeSnapshot', 'AdvanceCommitIndex'], ...DISABLED_BY_NO_VARIABLE },
  'earlier-commit-repeated',
]

const claimOf = ({ leaderCommit = 0, lastIncludedIndex = 0 }: ObservedMessage = {}): number =>
  Math.max(leaderCommit, lastIncludedIndex)

/** Returns the indexes that a leader may have committed before its crash, without any line showing it. */
const acknowledgedBefore = ({ before }: CheckedLine): readonly number[] =>
  before().flatMap(({ matchIndex }) => (matchIndex as FunctionValue).values as readonly number[])

export const createCommitClaims = () => {
  const highest = new Map<string, number>()
  const snapshots = new Map<string, number>()
  const highestOf = (server: string | undefined): number =>
    server === undefined ? Math.max(0, ...highest.values()) : (highest.get(server) ?? 0)
  const isPossible = ({ line: { server, message, sent = [] } }: CheckedLine): boolean =>
    // Each snapshot covers at least one more entry than the previous one.
    (snapshots.get(server) ?? 0) <= highestOf(server) &&
    sent.every((m) => m.type?.endsWith('Response') === true || claimOf(m) <= highestOf(server)) &&
    (message?.type?.endsWith('Response') === true || claimOf(message) <= highestOf(message?.source))
  let arePossible = true
  return {
    /** Takes each line in the order of checking. */
    add: (checked: CheckedLine): void => {
      const { line, nodes, suspicious, divergence } = checked
      const { server, state } = line
      if (state?.commitIndex !== undefined) return
      const actions = namesOf(line)
      if (actions.includes('TakeSnapshot')) snapshots.set(server, (snapshots.get(server) ?? 0) + 1)
      const symptoms = divergence && [...suspicious, ...divergence.unexplained.map(symptomOf)]
      if (symptoms?.some(fits(EXCESS_COMMIT))) arePossible &&= isPossible(checked)
      const known = nodes.reduce(
        (max, { view }) => Math.max(max, view.commitIndex),
        highestOf(server),
      )
      const unlogged = actions.includes('Restart') ? acknowledgedBefore(checked) : []
      highest.set(server, Math.max(known, ...unlogged))
    },
    /** Returns false if a line claims an index that its server cannot ever have committed. */
    arePossible: () => arePossible,
  }
}
