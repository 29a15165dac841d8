/**
 * Mutants of the checkers themselves. Each weakens one check in `conform`, the search, the safety
 * monitor, the principles or the verdict, and names the test that must fail as a result.
 */
import type { SourceMutant } from './SourceMutant.ts'

const OBSERVATION = 'check/observed/Observation'
const VERDICTS = 'cli/check/verdicts'
const snapshots = [
  OBSERVATION,
  'snapshot comparison covers the term, session fields and state machine state',
] as const

export const checkerMutants: readonly SourceMutant[] = [
  {
    name: 'DoublePersistUnchecked',
    file: 'conform/CoreRules',
    passage: 'persists > 1',
    replacement: 'persists > 9',
    test: [
      'conform/conform',
      'detects a rule that persists twice, even if the disk ends up correct',
    ],
  },
  {
    name: 'RecoveryFromDiskUnchecked',
    file: 'conform/CoreRules',
    passage: "label.action === 'Restart'",
    replacement: 'false',
    test: ['conform/conform', 'detects a Restart rule that disagrees with recovery from disk'],
  },
  {
    name: 'PendingWritesUnchecked',
    file: 'conform/ServerStates',
    passage: 'stored: disk.stored.map(contentOf)',
    replacement: 'stored: []',
    test: ['conform/conform', 'detects a rule that never starts its asynchronous write'],
  },
  {
    name: 'NoOpInternalActionAccepted',
    file: 'conform/Comparison',
    passage: "kind === 'internal' && sameRow(core, current)",
    replacement: 'false',
    test: [
      'conform/conform',
      'detects an internal action that changes nothing, even if both sides agree',
    ],
  },
  {
    name: 'SnapshotTermUnchecked',
    file: OBSERVATION,
    passage: 'if (given === undefined)',
    replacement: "if (given === undefined || name === 'lastIncludedTerm')",
    test: snapshots,
  },
  {
    name: 'SessionLastIndexUnchecked',
    file: OBSERVATION,
    passage: 'const { clientId, ...session }',
    replacement: 'const { clientId, lastIndex, ...session }',
    test: snapshots,
  },
  {
    name: 'SessionResponseUnchecked',
    file: OBSERVATION,
    passage: 'const { clientId, ...session }',
    replacement: 'const { clientId, response, ...session }',
    test: snapshots,
  },
  {
    name: 'SnapshotStateUnchecked',
    file: OBSERVATION,
    passage: 'isNil(value) && STATE_MACHINE_FIELDS.includes(name)',
    replacement: "name === 'state'",
    test: snapshots,
  },
  {
    name: 'LeaderMayShortenLog',
    file: 'safety/Leaders',
    passage: 'length >= longest.index',
    replacement: 'length >= longest.index - 1',
    test: ['safety/Rules', 'the faulty trace for LeaderAppendOnly violates only that rule'],
  },
  {
    name: 'HalfIsAQuorum',
    file: 'safety/Voters',
    passage: '* 2 > ids.length',
    replacement: '* 2 >= ids.length',
    test: ['safety/Voters', 'isQuorum agrees with brute force*'],
  },
  {
    name: 'QuorumsAlwaysOverlap',
    file: 'safety/Voters',
    passage: 'undefined : !disjoint',
    replacement: 'undefined : true',
    test: ['safety/Rules', 'the faulty trace for QuorumOverlap violates only that rule'],
  },
  {
    name: 'OverstatedMatchIndexIsBenign',
    file: 'check/principles/Handlers',
    passage: 'acknowledgedBy(response) <= accepted',
    replacement: 'true',
    test: ['check/deviations/recordedTraces', 'ack-beyond-request is safe*'],
  },
  {
    name: 'VoteForOutdatedLogIsBenign',
    file: 'check/principles/Handlers',
    passage: "context.evaluate('UpToDate', [m, server], state) === false",
    replacement: 'false',
    test: ['check/deviations/DeviationNames', 'the bug PreVoteWithoutLogCheck is reported*'],
  },
  {
    name: 'AnyWaiverWaivesAll',
    file: 'check/Verdict',
    passage: 'waive.includes(rule)',
    replacement: 'waive.length > 0',
    test: [VERDICTS, 'the exit codes for a violation with a waiver of another rule*'],
  },
  {
    name: 'StrictFlagIgnored',
    file: 'check/ConformanceResult',
    passage: '(strict || ',
    replacement: '(',
    test: [VERDICTS, 'the exit codes for a benign deviation*'],
  },
  {
    name: 'PruningIgnoresPendingWrites',
    file: 'check/search/Search',
    passage: 'endsWithAll(view.stored, other.view.stored)',
    replacement: 'true',
    test: [
      'check/storage',
      'acknowledging one of two entries conforms only if they could have been written separately',
    ],
  },
]
