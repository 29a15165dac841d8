/** Mutants of the leader's updates to nextIndex and matchIndex (§5.3). */
import { HandleAppendEntriesResponse } from '../../src/raft/LogReplication.ts'
import type { AppendEntriesResponse } from '../../src/raft/Message.ts'
import type { Received, Rule } from '../../src/raft/Rule.ts'
import type { Index } from '../../src/raft/Scalars.ts'
import { type Leader, ofPeer, type Server } from '../../src/raft/Server.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, mapArgument, withRole } from './Patch.ts'

interface Progress {
  readonly nextIndex: Index
  readonly matchIndex: Index
}

const progressOf = ({ nextIndex, matchIndex }: Leader, j: string): Progress => ({
  nextIndex: ofPeer(nextIndex, j),
  matchIndex: ofPeer(matchIndex, j),
})

/**
 * Returns an AppendEntries response handler in which `change` overrides the leader's nextIndex or
 * matchIndex for the responding follower. Only responses from the leader's current term are
 * affected.
 */
export const overrideProgress = (
  change: (
    correct: Progress,
    before: Progress,
    m: AppendEntriesResponse,
    s: Server,
  ) => Partial<Progress>,
): Rule<Received> =>
  mapStep(HandleAppendEntriesResponse, (step, s, { m }) => {
    const role = step.server.role
    const counts = role._tag === 'Leader' && s.role._tag === 'Leader' && m.term === s.currentTerm
    if (!counts || m.type !== 'AppendEntriesResponse') return step
    const j = m.source
    const correct = progressOf(role, j)
    const faulty = { ...correct, ...change(correct, progressOf(s.role, j), m, s) }
    return withRole(step, {
      ...role,
      nextIndex: { ...role.nextIndex, [j]: faulty.nextIndex },
      matchIndex: { ...role.matchIndex, [j]: faulty.matchIndex },
    })
  })

export const progressMutants: readonly Mutant[] = [
  defineMutant({
    name: 'RejectionSetsMatchIndex',
    catalogNumber: 19,
    describe: 'a leader stores the conflictIndex of a rejection in matchIndex',
    section: '5.3',
    options: { ConflictHint: true },
    replaces: {
      HandleAppendEntriesResponse: overrideProgress(({ matchIndex }, _before, m) => ({
        matchIndex: m.success ? matchIndex : Math.max(matchIndex, m.conflictIndex),
      })),
    },
  }),
  defineMutant({
    name: 'StaleRejectionLowersNextIndex',
    catalogNumber: 20,
    describe: 'a delayed rejection lowers nextIndex to matchIndex or below',
    section: '5.3',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress(({ nextIndex }, before, m) => ({
        nextIndex: m.success ? nextIndex : Math.max(before.nextIndex - 1, 1),
      })),
    },
  }),
  defineMutant({
    name: 'MatchIndexDecreases',
    catalogNumber: 19,
    section: '5.3',
    describe: 'a delayed acknowledgment lowers matchIndex',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress(({ matchIndex }, _before, m) => ({
        matchIndex: m.success ? m.matchIndex : matchIndex,
      })),
    },
  }),
  defineMutant({
    name: 'RejectionLowersNextIndexToMatchIndex',
    catalogNumber: 20,
    section: '5.3',
    describe: 'a rejection lowers nextIndex to matchIndex',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress(({ nextIndex, matchIndex }, before, m) => ({
        nextIndex: m.success
          ? nextIndex
          : Math.max(Math.min(nextIndex, before.nextIndex - 1), matchIndex, 1),
      })),
    },
  }),
  defineMutant({
    name: 'MatchIndexFromNextIndex',
    catalogNumber: 19,
    section: '5.3',
    describe:
      'an acknowledgment sets matchIndex to nextIndex - 1 instead of the acknowledged index',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress(({ matchIndex }, before, m) => ({
        matchIndex: m.success ? before.nextIndex - 1 : matchIndex,
      })),
    },
  }),
  defineMutant({
    name: 'MatchIndexFromLeaderLastIndex',
    catalogNumber: 19,
    section: '5.3',
    describe: 'an acknowledgment sets matchIndex to the leader’s last log index',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress(({ matchIndex }, _before, m, s) => ({
        matchIndex: m.success ? s.log.length : matchIndex,
      })),
    },
  }),
  defineMutant({
    name: 'ResponseOfAnEarlierTermCounts',
    catalogNumber: 21,
    section: '5.3',
    describe: 'a leader handles a response from an earlier term as if it were current',
    replaces: {
      HandleAppendEntriesResponse: mapArgument(HandleAppendEntriesResponse, ({ m }, s) => ({
        m: m.term < s.currentTerm ? { ...m, term: s.currentTerm } : m,
      })),
    },
  }),
  defineMutant({
    name: 'NextIndexNeverUpdated',
    section: '5.3',
    describe: 'a leader never updates nextIndex, so it retries a rejected request forever',
    replaces: {
      HandleAppendEntriesResponse: overrideProgress((_correct, before) => ({
        nextIndex: before.nextIndex,
      })),
    },
  }),
  defineMutant({
    name: 'LeaderIgnoresConflictTerm',
    section: '5.3',
    options: { ConflictHint: true },
    describe: 'a leader backs up to conflictIndex even if it has entries from conflictTerm',
    replaces: {
      HandleAppendEntriesResponse: mapArgument(HandleAppendEntriesResponse, ({ m }) => ({
        m: m.type === 'AppendEntriesResponse' ? { ...m, conflictTerm: 0 } : m,
      })),
    },
  }),
]
