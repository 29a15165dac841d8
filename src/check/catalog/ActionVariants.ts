/** The benign deviations in which an action has another outcome than in the specification. */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import { field, numberAt, textOf } from '../observed/Records.ts'
import type { ActionInSearch, ActionVariant } from './ActionInSearch.ts'
import type { BenignDeviation } from './Catalog.ts'
import type { ActionOutcome } from './CatalogContext.ts'
import {
  abortTransferOnRemoval,
  changeBeforeOwnCommit,
  commitAcknowledged,
  commitBeforeChange,
  commitSecondVoter,
  commitStoredByAll,
  changeLearnersEarly,
  keepCommitIndex,
  loseConflictingEntries,
  loseUnwrittenEntries,
  snapshotBeforeLastApplied,
  withCommitFromVote,
  withResumedLeader,
} from './CommitVariants.ts'
import {
  adoptPreVoteTerm,
  continueCampaign,
  countStalePreVotes,
  denyVote,
  disregardVoteRequest,
  grantPreVote,
  ignorePreVoteDenial,
  repeatVote,
  replaceChangeByNoOp,
  replaceUnloggedChangeByNoOp,
  resign,
  retryElection,
  startWithConfiguration,
  startWithNoOp,
  stepDown,
} from './ElectionVariants.ts'
import {
  addServerOnAcknowledgment,
  changeAsNonVoter,
  keepRemovedVoters,
  leaveJointDuringTransfer,
  postponeAddServer,
  registerServer,
  repeatConfiguration,
} from './MembershipVariants.ts'
import {
  acknowledgeCommitIndex,
  acknowledgeSnapshotAsEntries,
  changeConflictHint,
  commitThroughSnapshot,
  installCommittedSnapshot,
  omitChunkResponse,
  rejectInSnapshot,
  truncateOnRejection,
  understateMatchIndex,
  withholdAcknowledgment,
} from './ReplicationVariants.ts'

type NamedVariants = Partial<Record<BenignDeviation, ActionVariant>>

const CHANGE_VARIANTS: NamedVariants = {
  'change-replaced-by-no-op': replaceChangeByNoOp,
  'change-before-own-commit': changeBeforeOwnCommit,
}

const LEARNER_VARIANTS: NamedVariants = {
  'learners-changed-early': changeLearnersEarly,
  ...CHANGE_VARIANTS,
  'change-by-non-voter': changeAsNonVoter,
}

/** The benign variants of each action. If several match a line, the first one names it. */
const VARIANTS: Partial<Record<ActionName, NamedVariants>> = {
  HandleRequestVoteRequest: {
    'vote-denied-without-need': denyVote,
    'vote-repeated': repeatVote,
    'vote-request-disregarded': disregardVoteRequest,
  },
  HandlePreVoteRequest: {
    'vote-denied-without-need': denyVote,
    'pre-vote-granted-without-need': grantPreVote,
  },
  HandleRequestVoteResponse: { 'candidate-steps-down': stepDown },
  HandlePreVoteResponse: {
    'candidate-steps-down': stepDown,
    'pre-vote-denial-ignored': ignorePreVoteDenial,
    'pre-vote-term-adopted': adoptPreVoteTerm,
  },
  QuorumContactLapsed: { 'leader-steps-down': resign },
  BecomePreCandidate: { 'election-retried-without-pre-vote': retryElection },
  BecomeCandidate: { 'stale-pre-vote-counted': countStalePreVotes },
  BecomeLeader: {
    'term-starts-with-no-op': startWithNoOp,
    'term-starts-with-configuration': startWithConfiguration,
  },
  HandleAppendEntriesRequest: {
    'commit-index-acknowledged': acknowledgeCommitIndex,
    'match-index-understated': understateMatchIndex,
    'acknowledgment-delayed': withholdAcknowledgment,
    'append-rejected-in-snapshot': rejectInSnapshot,
    'conflict-truncated-on-rejection': truncateOnRejection,
    'conflict-hint-different': changeConflictHint,
    'acknowledged-entries-committed': commitAcknowledged,
  },
  HandleAppendEntriesResponse: { 'voter-added-after-catch-up': addServerOnAcknowledgment },
  HandleInstallSnapshotRequest: {
    'snapshot-acknowledged-as-entries': acknowledgeSnapshotAsEntries,
    'chunk-response-omitted': omitChunkResponse,
    'snapshot-only-committed': commitThroughSnapshot,
    'snapshot-installed-without-need': installCommittedSnapshot,
    'campaign-continues-after-snapshot': continueCampaign,
  },
  AdvanceCommitIndex: {
    'earlier-term-committed-by-all': commitStoredByAll,
    'second-voter-committed-alone': commitSecondVoter,
    'committed-by-previous-voters': commitBeforeChange,
  },
  ClientRequest: { 'change-replaced-by-no-op': replaceUnloggedChangeByNoOp },
  AddServer: {
    ...CHANGE_VARIANTS,
    'server-registered-first': registerServer,
    'voter-added-after-catch-up': postponeAddServer,
  },
  RemoveServer: CHANGE_VARIANTS,
  ChangeConfiguration: {
    ...CHANGE_VARIANTS,
    'configuration-repeated': repeatConfiguration,
    'change-by-non-voter': changeAsNonVoter,
  },
  AppendNewConfiguration: {
    'removed-voters-kept-as-learners': keepRemovedVoters,
    'joint-change-ended-in-transfer': leaveJointDuringTransfer,
  },
  ApplyEntry: { 'transfer-aborted-on-removal': abortTransferOnRemoval },
  Restart: {
    'commit-index-recovered': keepCommitIndex,
    'unwritten-entries-lost': loseUnwrittenEntries,
    'crash-after-truncation': loseConflictingEntries,
  },
  AddLearner: { ...LEARNER_VARIANTS, 'server-registered-first': registerServer },
  RemoveLearner: LEARNER_VARIANTS,
  TakeSnapshot: { 'snapshot-before-last-applied': snapshotBeforeLastApplied },
}

export interface VariantOutcome extends ActionOutcome {
  readonly benign: readonly BenignDeviation[]
}

const isRejection = (message: FunctionValue): boolean =>
  field(message, 'voteGranted') === false ||
  field(message, 'success') === false ||
  (field(message, 'done') === false &&
    field(message, 'data') === undefined &&
    numberAt(message, 'offset') === 0)

const VOTE_HANDLERS: readonly ActionName[] = [
  'HandleRequestVoteRequest',
  'HandleRequestVoteResponse',
  'HandlePreVoteRequest',
  'HandlePreVoteResponse',
]

/** Returns the parts of an outcome that a further deviation changes, or undefined if it does not apply. */
type Amendment = (
  attempt: ActionInSearch,
  outcome: VariantOutcome,
) => Partial<ActionOutcome> | undefined

const withState = (state: State | undefined) => state && { state }

/** The deviations that apply on top of another outcome of the action, whether expected or benign. */
const AMENDMENTS: Partial<Record<BenignDeviation, Amendment>> = {
  'commit-index-recovered': (attempt, outcome) =>
    outcome.benign.some(
      (name) => name === 'unwritten-entries-lost' || name === 'crash-after-truncation',
    )
      ? keepCommitIndex({ ...attempt, expected: outcome })
      : undefined,
  'rejection-omitted': ({ line }, { sends }) =>
    line.sent !== undefined && sends.some(isRejection) ? { sends: [] } : undefined,
  'commit-index-learned-from-vote': (attempt, outcome) =>
    VOTE_HANDLERS.includes(attempt.action)
      ? withState(withCommitFromVote(attempt, outcome))
      : undefined,
  'leader-resumes-after-restart': (attempt, outcome) =>
    attempt.action === 'Restart' ? withState(withResumedLeader(attempt, outcome)) : undefined,
}

/** Returns every outcome of an action that the catalog allows in addition to the expected one. */
export const variantsOf = (attempt: ActionInSearch): readonly VariantOutcome[] => {
  const { action, args, expected } = attempt
  // A line can name a handler for a message of another type.
  const handled = action.startsWith('Handle') && textOf(field(args[0] as FunctionValue, 'type'))
  if (handled !== false && action !== `Handle${handled ?? ''}`) return []
  const variants = Object.entries(VARIANTS[action] ?? {}).flatMap(([name, variant]) => {
    const outcome = variant(attempt)
    return outcome === undefined ? [] : [{ ...outcome, benign: [name as BenignDeviation] }]
  })
  const outcomes: readonly VariantOutcome[] = expected
    ? [{ ...expected, benign: [] }, ...variants]
    : variants
  const amended = Object.entries(AMENDMENTS).flatMap(([name, amend]) =>
    outcomes.flatMap((outcome) => {
      const changes = amend(attempt, outcome)
      const benign = [...outcome.benign, name as BenignDeviation]
      return changes === undefined ? [] : [{ ...outcome, ...changes, benign }]
    }),
  )
  return [...variants, ...amended]
}
