/**
 * The stages in which a Raft can be written (docs/learn/write-your-own-raft.md), and the inputs and
 * options that each one adds. A run without a stage may use all of them.
 */
import { match } from 'ts-pattern'
import type { ActionName } from '../raft/Actions.ts'
import type { OptionName } from '../raft/Constants.ts'
import { SAFETY_RULES, type SafetyRule } from '../safety/Rules.ts'
import type { Situation } from '../safety/situations/Situations.ts'
import type { AdapterInput } from '../trace/Adapter.ts'

export const STAGES = ['elections', 'replication', 'crashes', 'compaction', 'membership'] as const
export type FuzzStage = (typeof STAGES)[number]

/** The default number of runs in a stage's search. A time limit would make the verdict depend on the machine. */
export const STAGE_RUNS = 40

/** The actions that each stage after elections adds. Some belong to options that no stage requires. */
const ADDED_ACTIONS: Readonly<Partial<Record<FuzzStage, readonly ActionName[]>>> = {
  replication: [
    'ClientRequest',
    'AdvanceCommitIndex',
    'ApplyEntry',
    'RegisterClient',
    'SessionRequest',
    'BeginReadRound',
    'ServeLeaseRead',
    'TransferLeadership',
  ],
  crashes: ['Restart'],
  compaction: ['TakeSnapshot', 'InstallSnapshot'],
  membership: [
    'AddServer',
    'RemoveServer',
    'ChangeConfiguration',
    'AddLearner',
    'RemoveLearner',
    'StartRound',
  ],
}

/** The options that implement each stage. A Raft needs only one of a stage's options. */
export const STAGE_OPTIONS: Readonly<Partial<Record<FuzzStage, readonly OptionName[]>>> = {
  compaction: ['Compaction'],
  membership: ['SingleServerChanges', 'JointConsensus'],
}

/** Returns a stage and the ones before it, in order. */
export const stagesThrough = (stage: FuzzStage): readonly FuzzStage[] =>
  STAGES.slice(0, STAGES.indexOf(stage) + 1)

export const stagesAfter = (stage: FuzzStage): readonly FuzzStage[] =>
  STAGES.slice(STAGES.indexOf(stage) + 1)

/** Returns true if a run in `stage` also tests `other`. */
export const includesStage = (stage: FuzzStage | undefined, other: FuzzStage): boolean =>
  stage === undefined || stagesThrough(stage).includes(other)

/** Returns false if the input belongs to a later stage. */
export const isInStage = (
  stage: FuzzStage | undefined,
  { action, crash }: Pick<AdapterInput, 'action' | 'crash'>,
): boolean => {
  if (stage === undefined) return true
  if (crash !== undefined && !includesStage(stage, 'crashes')) return false
  return !stagesAfter(stage).some((later) => ADDED_ACTIONS[later]?.includes(action))
}

/** The actions that occur only as a result of each stage's inputs. */
const RESULTING_ACTIONS: typeof ADDED_ACTIONS = {
  replication: [
    'CompleteWrite',
    'ServeRead',
    'TimeoutNow',
    'HandleTimeoutNowRequest',
    'AbortTransfer',
  ],
  compaction: ['HandleInstallSnapshotRequest', 'HandleInstallSnapshotResponse'],
  membership: ['AppendNewConfiguration', 'StepDown'],
}

/** Returns false if the action or option belongs to a later stage. */
export const isNameInStage = (stage: FuzzStage | undefined, name: string): boolean =>
  stage === undefined ||
  stagesAfter(stage)
    .flatMap((later) =>
      [ADDED_ACTIONS[later], RESULTING_ACTIONS[later], STAGE_OPTIONS[later]].flat(),
    )
    .every((each) => each !== name)

const ELECTION_SITUATIONS: readonly Situation[] = [
  'second-candidate',
  'candidate-loses',
  'duplicate-vote',
  'stale-vote',
  'stale-leader',
  'higher-term-response',
]

/** Returns false if the situation needs an input of a later stage. */
export const isSituationInStage = (stage: FuzzStage | undefined, name: Situation): boolean => {
  if (name.startsWith('change-')) return includesStage(stage, 'membership')
  if (name.endsWith('-snapshot')) return includesStage(stage, 'compaction')
  if (/^(restart|crash)-/.test(name)) return includesStage(stage, 'crashes')
  return includesStage(stage, 'replication') || ELECTION_SITUATIONS.includes(name)
}

/** The reason why a gallery test ends before an input that `isInStage` excludes. */
export const NEEDS_LATER_STAGE = 'the test needs an event of a later stage'

/** The safety rules that a run with empty logs can violate. */
const ELECTION_RULES: readonly SafetyRule[] = [
  'ElectionSafety',
  'TermMonotonicity',
  'SingleVote',
  'VoteRetention',
  'CandidateLogClaim',
  'ElectionQuorum',
]

/** Returns false if the rule is about a later stage, or about reads, which no stage needs. */
export const isRuleInStage = (stage: FuzzStage | undefined, rule: SafetyRule): boolean =>
  match(SAFETY_RULES[rule].feature)
    .with('reads', () => stage === undefined)
    .with('results', 'executions', 'arrivals', () => includesStage(stage, 'replication'))
    .with('asynchronousStorage', () => includesStage(stage, 'crashes'))
    .with('membership', 'snapshotsOfMembership', () => includesStage(stage, 'membership'))
    .with(undefined, () => includesStage(stage, 'replication') || ELECTION_RULES.includes(rule))
    .exhaustive()
