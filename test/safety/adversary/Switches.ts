/** The features, harmless habits and bugs that the adversary can switch on. */
import { createDice } from './Dice.ts'

/** Each feature has the name of its header option. */
export const FEATURES = [
  'LeaderNoOp',
  'PreVote',
  'Compaction',
  'SingleServerChanges',
  'JointConsensus',
  'ReadIndex',
] as const
export type AdversaryFeature = (typeof FEATURES)[number]

/** Deviations from the paper that are safe. */
const HABITS = [
  'pipeline',
  'understateLeaderCommit',
  'denyFreeVote',
  'snapshotLate',
  'applyLate',
  'persistCommitIndex',
  'ignoreStaleRequests',
  'sendEagerly',
  'backtrackTooFar',
  'recordLeaderAsVote',
  'misstatePrevLogTerm',
] as const

/** The features that each bug needs. */
export const BUGS = {
  voteTwice: [],
  forgetVote: [],
  voteForAnyLog: [],
  compareLogsByLength: [],
  countStaleVotes: [],
  countPreVotesAsVotes: ['PreVote'],
  loseLastEntry: [],
  commitWithoutQuorum: [],
  commitEarlierTerm: [],
  ignorePrevLogTerm: [],
  keepConflictingEntries: [],
  alwaysTruncate: [],
  acknowledgeWholeLog: [],
  commitBeyondRequest: [],
  snapshotUncommitted: ['Compaction'],
  overlapChanges: ['SingleServerChanges'],
  skipJointConfiguration: ['JointConsensus'],
  ignoreOldVoters: ['JointConsensus'],
  readWithoutQuorum: ['ReadIndex'],
  readBeforeOwnCommit: ['ReadIndex'],
} as const satisfies Record<string, readonly AdversaryFeature[]>
export type AdversaryBug = keyof typeof BUGS

export type AdversarySwitch = AdversaryFeature | (typeof HABITS)[number] | AdversaryBug

/** Returns random features and habits, with at most one kind of membership change. */
export const correctSwitches = (seed: number): readonly AdversarySwitch[] => {
  const dice = createDice(~seed)
  const excluded = dice.pick(['SingleServerChanges', 'JointConsensus'])
  return [
    ...FEATURES.filter((feature) => feature !== excluded && dice.chance(0.5)),
    ...HABITS.filter(() => dice.chance(0.3)),
  ]
}

/** Returns a bug and the features that it needs. */
export const faultySwitches = (bug: AdversaryBug): readonly AdversarySwitch[] => [bug, ...BUGS[bug]]
