/**
 * Checks when a server resets its election timer. The specification has no clock, so the expected value
 * is the core's ResetElectionTimer effect. This module derives it from the step that the server really
 * took, which may deviate from the core's, and a test keeps the two in agreement.
 */
import type { ElectionView } from '../progress/ElectionView.ts'
import type { ActionName } from '../raft/Actions.ts'
import { isVoter } from '../raft/Configuration.ts'
import type { AdapterInput, StepResponse } from '../trace/Adapter.ts'

/** The name of the only mistake that a user can accept. */
export const RESET_ON_DENIED_VOTE = 'reset-on-denied-vote'

type ResetCause = 'election' | 'granted-vote' | 'append-entries' | 'install-snapshot'

export type ResetMistake = `no-reset-on-${ResetCause}` | typeof RESET_ON_DENIED_VOTE

/** `extra` means that the core would not reset its timer, but that the reset is allowed. */
type ResetOutcome = ResetMistake | 'expected' | 'extra' | 'unreported'

export interface JudgedReset {
  readonly action: ActionName
  readonly outcome: ResetOutcome
}

/** A step, with each state that the server may have had before and after it. */
interface TimedStep {
  readonly input: AdapterInput
  readonly response: StepResponse
  readonly before: readonly ElectionView[]
  readonly after: readonly ElectionView[]
}

/** `free` means that both a reset and its absence are correct. */
type Occasion = ResetCause | 'denied-vote' | 'free' | 'other'

/** Returns the step's decision on a vote or pre-vote request, or undefined if it sent none. */
const decisionIn = ({ input, response }: TimedStep): boolean | undefined =>
  response.sent.findLast(
    ({ message }) =>
      message.dest === input.received?.message.source && message.voteGranted !== undefined,
  )?.message.voteGranted

/** A denial may come with another reason for a reset: a new term, or a leader that steps down. */
const denialOccasion = (before: ElectionView, after: ElectionView): Occasion =>
  before.currentTerm === after.currentTerm && before.role !== 'Leader' ? 'denied-vote' : 'other'

const voteOccasion = (step: TimedStep, before: ElectionView, after: ElectionView): Occasion => {
  const { source, term } = step.input.received?.message ?? {}
  const hasVoted = ({ votedFor, currentTerm }: ElectionView): boolean =>
    votedFor === source && currentTerm === term
  const isGranted = decisionIn(step)
  if (isGranted === true) return 'granted-vote'
  if (isGranted === false || !hasVoted(after)) return denialOccasion(before, after)
  // A server may respond in a later step, once its vote is durable. Until then, its state shows a
  // new vote, but not whether it granted or ignored a repeated request.
  return hasVoted(before) ? 'free' : 'granted-vote'
}

const occasionOf = (step: TimedStep, before: ElectionView, after: ElectionView): Occasion => {
  const { action, received } = step.input
  if (after.role === 'Candidate' && after.currentTerm > before.currentTerm) return 'election'
  if (after.role === 'PreCandidate' && action === 'BecomePreCandidate') return 'election'
  if (received === undefined) return 'other'
  if (received.message.term === undefined) return 'free'
  if (action === 'HandleRequestVoteRequest') return voteOccasion(step, before, after)
  if (action === 'HandlePreVoteRequest' && decisionIn(step) === false)
    return denialOccasion(before, after)
  if (received.message.term !== after.currentTerm) return 'other'
  // A rejected request counts too, or a follower would campaign while the leader repairs its log.
  if (action === 'HandleAppendEntriesRequest') return 'append-entries'
  return action === 'HandleInstallSnapshotRequest' ? 'install-snapshot' : 'other'
}

const outcomeOf = (
  step: TimedStep,
  before: ElectionView,
  after: ElectionView,
): ResetOutcome | undefined => {
  // Leaders and non-voters need no election timer.
  if (after.role === 'Leader' || !isVoter(after.configuration, step.input.server)) return undefined
  const occasion = occasionOf(step, before, after)
  if (occasion === 'free') return undefined
  // A leader that steps down needs a reset only if it had stopped its timer, which `timers` shows.
  if (occasion === 'other' && before.role === 'Leader') return undefined
  const isReset = step.response.electionTimerReset
  if (isReset === undefined) return 'unreported'
  if (occasion === 'other') return isReset ? 'extra' : 'expected'
  if (occasion === 'denied-vote') return isReset ? RESET_ON_DENIED_VOTE : 'expected'
  return isReset ? 'expected' : `no-reset-on-${occasion}`
}

/**
 * Compares a step's `electionTimerReset` with the expected value. Returns undefined if both values are
 * correct, or if the outcome depends on an unreported variable.
 */
const judgeReset = (step: TimedStep): ResetOutcome | undefined => {
  const { action, crash, meanwhile } = step.input
  // A restart replaces the timer, and one flag cannot describe two inputs.
  if (action === 'Restart' || crash !== undefined || meanwhile !== undefined) return undefined
  const [first, ...others] = step.before.flatMap((before) =>
    step.after.map((after) => outcomeOf(step, before, after)),
  )
  return others.every((outcome) => outcome === first) ? first : undefined
}

/** Returns the check of one run's resets, given the names that the user accepts. */
export const createResetCheck = (accept: readonly string[]) => {
  const judged: JudgedReset[] = []
  return {
    judged,
    /** Records a step's outcome, and returns it if it fails the run. */
    add: (step: TimedStep): ResetMistake | undefined => {
      const outcome = judgeReset(step)
      if (outcome === undefined) return undefined
      judged.push({ action: step.input.action, outcome })
      if (outcome === 'expected' || outcome === 'extra' || outcome === 'unreported')
        return undefined
      return accept.includes(outcome) ? undefined : outcome
    },
  }
}

/** Returns the accepted names that a trace's header can have. A trace does not record resets. */
export const acceptedInTrace = (names: readonly string[]): readonly string[] =>
  names.filter((name) => name !== RESET_ON_DENIED_VOTE)
