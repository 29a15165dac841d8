/** Mutants of committing and applying entries (§5.3, §5.4.2). */
import { none } from 'fp-ts/lib/Option.js'
import type { Arguments } from '../../src/raft/Actions.ts'
import { AdvanceCommitIndex, ApplyEntry } from '../../src/raft/Commitment.ts'
import { entryAt, termAt } from '../../src/raft/Log.ts'
import { isQuorum } from '../../src/raft/Quorum.ts'
import { type Rule, taken } from '../../src/raft/Rule.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { type Leader, ofPeer, peersOf, type Server } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { strikableRules } from '../../src/sim/scenario/StrikableRule.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { isHalf, onlyIf } from './Patch.ts'

type Advance = Pick<Arguments, 'N'>

/** Returns the other servers whose matchIndex is at least N. */
export const replicas = (
  constants: Constants,
  s: Server,
  role: Leader,
  N: number,
): readonly string[] => peersOf(constants, s.id).filter((j) => ofPeer(role.matchIndex, j) >= N)

/** Returns an AdvanceCommitIndex rule in which `enough` replaces the quorum and term checks. */
export const advanceIf =
  (enough: (constants: Constants, s: Server, role: Leader, N: number) => boolean): Rule<Advance> =>
  (constants, s, { N }) =>
    s.role._tag === 'Leader' &&
    N > s.commitIndex &&
    N <= s.log.length &&
    enough(constants, s, s.role, N)
      ? taken({ ...s, commitIndex: N }, [])
      : none

export const isFromCurrentTerm = (s: Server, N: number): boolean =>
  termAt(s.log, N) === s.currentTerm

export const commitmentMutants: readonly Mutant[] = [
  defineMutant({
    name: 'OldTermCommittedByCounting',
    catalogNumber: 17,
    describe: 'a leader commits an entry from an earlier term by counting replicas (Figure 8)',
    section: '5.4.2',
    replaces: strikableRules.CommitOwnTerm.without,
  }),
  defineMutant({
    name: 'CommitSearchStopsAtOldTerm',
    catalogNumber: 18,
    describe:
      'a leader’s search for a new commitIndex stops at the first entry from an earlier term',
    section: '5.4.2',
    replaces: {
      AdvanceCommitIndex: onlyIf(AdvanceCommitIndex, (s, { N }) =>
        Array.from({ length: N - s.commitIndex }, (_, k) => s.commitIndex + 1 + k).every(
          (k) => k <= s.log.length && isFromCurrentTerm(s, k),
        ),
      ),
    },
  }),
  defineMutant({
    name: 'CommitsWithHalfOfServers',
    catalogNumber: 53,
    section: '5.3',
    describe: 'a leader commits an entry that is on half of the servers, rounded down',
    replaces: {
      AdvanceCommitIndex: advanceIf(
        (constants, s, role, N) =>
          isFromCurrentTerm(s, N) && isHalf(constants, 1 + replicas(constants, s, role, N).length),
      ),
    },
  }),
  defineMutant({
    name: 'LeaderDoesNotCountItself',
    section: '5.3',
    describe:
      'a leader does not count its own copy of an entry, so a cluster of three needs every server',
    replaces: {
      AdvanceCommitIndex: advanceIf(
        (constants, s, role, N) =>
          isFromCurrentTerm(s, N) &&
          isQuorum(configurationOf(constants, s), replicas(constants, s, role, N)),
      ),
    },
  }),
  defineMutant({
    name: 'ReplicasCountedByNextIndex',
    section: '5.3',
    describe: 'a leader counts replicas using nextIndex instead of matchIndex',
    replaces: {
      AdvanceCommitIndex: advanceIf((constants, s, role, N) => {
        const sentNext = peersOf(constants, s.id).filter((j) => ofPeer(role.nextIndex, j) >= N)
        return (
          isFromCurrentTerm(s, N) && isQuorum(configurationOf(constants, s), [s.id, ...sentNext])
        )
      }),
    },
  }),
  defineMutant({
    name: 'LastEntryNeverCommitted',
    section: '5.3',
    describe: 'a leader never commits the last entry in its log (< instead of <=)',
    replaces: {
      AdvanceCommitIndex: onlyIf(AdvanceCommitIndex, (s, { N }) => N < s.log.length),
    },
  }),
  defineMutant({
    name: 'UncommittedEntriesApplied',
    section: '5.3',
    describe: 'a server applies entries before they are committed',
    replaces: {
      ApplyEntry: (_constants, s) => {
        const index = s.lastApplied + 1
        if (index > s.log.length) return none
        return taken({ ...s, lastApplied: index }, [
          { _tag: 'Apply', index, entry: entryAt(s.log, index), reply: null },
        ])
      },
    },
  }),
  defineMutant({
    name: 'AppliesOnlyLastCommittedEntry',
    section: '5.3',
    describe: 'when several entries are committed together, a server applies only the last',
    replaces: {
      ApplyEntry: (constants, s, argument) =>
        ApplyEntry(
          constants,
          { ...s, lastApplied: Math.max(s.lastApplied, s.commitIndex - 1) },
          argument,
        ),
    },
  }),
]
