/** Mutants of the specification that are safe, but keep the cluster from making progress. */
import type { SpecMutant } from './SpecMutant.ts'

const logsDiverge = { property: 'LogsConverge', model: 'LogRepair' }

export const livenessSpecMutants: readonly SpecMutant[] = [
  {
    name: 'NeverLowersNextIndex',
    describe: 'a leader does not lower nextIndex after a rejection',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'Max(BackOff(m, i, @), matchIndex[i][j] + 1)',
    replacement: '@',
    stalls: logsDiverge,
  },
  {
    name: 'RejectsConflictingEntries',
    describe: 'a follower rejects a request instead of overwriting its conflicting entries',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'success  == current /\\ LogMatches(m, i)',
    replacement:
      'success  == current /\\ LogMatches(m, i) /\\ (HasAll(m, i) \\/ m.prevLogIndex = LastIndex(i))',
    stalls: logsDiverge,
  },
  {
    name: 'IgnoresLeaderCommit',
    describe: 'a follower never advances its commitIndex',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'IF success THEN Max(@, Min(m.leaderCommit, lastNew)) ELSE @',
    replacement: '@',
    stalls: logsDiverge,
  },
  {
    name: 'VotesOnlyForIdenticalLog',
    describe: 'a server votes only for a candidate whose log ends in the same entry as its own',
    section: '5.4.1',
    module: 'LeaderElection.tla',
    passage: '/\\ UpToDate(m, i)',
    replacement: '/\\ m.lastLogTerm = LastTerm(i) /\\ m.lastLogIndex = LastIndex(i)',
    stalls: { property: 'LeaderStays', model: 'LogRepairByMajority' },
  },
]
