/** The bounded models in which the search must find no dead end. */
import type { OptionName } from '../../../../src/raft/Constants.ts'

/** A cluster in which s1 leads term 1, and bounds on what happens next. Omitted numbers are 0. */
export interface ElectionModel {
  readonly options: readonly OptionName[]
  readonly voters: number
  /** The number of servers that start as learners, with the leader's whole log. */
  readonly learners?: number
  /** The number of servers that start outside the configuration. */
  readonly spares?: number
  readonly terms: number
  readonly changes: number
  readonly commands?: number
}

export const describeModel = ({ options, ...bounds }: ElectionModel): string =>
  [options.join(' + '), ...Object.entries(bounds).map(([name, n]) => `${name} ${n}`)].join(', ')

const single: readonly OptionName[] = ['SingleServerChanges', 'LeaderNoOp', 'CatchUp']
const joint: readonly OptionName[] = ['JointConsensus', 'LeaderNoOp', 'CatchUp']

/** Each of these has a dead end if a leader sends entries to learners before its first commit. */
export const SMALL_MODELS: readonly ElectionModel[] = [
  { options: single, voters: 3, learners: 1, terms: 2, changes: 1 },
  { options: joint, voters: 3, learners: 1, terms: 2, changes: 1 },
]

/** The models that the slow tests add. */
export const MEDIUM_MODELS: readonly ElectionModel[] = [
  { options: single, voters: 3, spares: 1, terms: 3, changes: 2 },
  { options: single, voters: 2, learners: 2, terms: 3, changes: 2 },
  { options: single, voters: 2, learners: 1, terms: 3, changes: 2, commands: 1 },
  { options: joint, voters: 2, learners: 2, terms: 3, changes: 1 },
  { options: ['SingleServerChanges', 'LeaderNoOp'], voters: 3, spares: 1, terms: 3, changes: 2 },
]

/** The models that `npm run verify -- recovery elections` adds. */
export const LARGE_MODELS: readonly ElectionModel[] = [
  { options: single, voters: 3, learners: 1, terms: 3, changes: 2, commands: 1 },
  { options: joint, voters: 3, learners: 1, terms: 3, changes: 2 },
  { options: joint, voters: 3, learners: 1, terms: 3, changes: 1, commands: 1 },
  { options: joint, voters: 3, spares: 1, terms: 3, changes: 2 },
  { options: joint, voters: 2, learners: 1, terms: 3, changes: 2, commands: 1 },
  { options: joint, voters: 4, terms: 3, changes: 2 },
]
