/**
 * Crashes a server at every write of each kind of step, as ALICE (Pillai et al., 2014) and CrashMonkey
 * (Mohan et al., 2018) do for file systems. Random crashes almost never hit a rare step, such as the
 * installation of a snapshot over a conflicting log.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { RunResult } from '../AdapterRun.ts'
import type { Campaign, CrashTally } from '../Campaign.ts'
import type { AdapterResult } from '../Client.ts'
import type { SupportedClusters } from '../search/Plans.ts'
import { type HangCount, performTasks } from '../Tasks.ts'
import { uninterruptedKinds } from './Coverage.ts'
import { repairTask, stepTask } from './CrashTasks.ts'
import { repairPlans } from './Repairs.ts'
import { type WriteKind, type WritingStep, writingSteps } from './WritingSteps.ts'

/** The approximate number of events that follow a step, which makes a small difference in its prefix irrelevant. */
const EXERCISE_EVENTS = 20

/** The number of steps that may fail to repeat a case before it is given up. */
const MAX_ATTEMPTS = 3

/**
 * Yields steps until they cover every case, starting with those that have the most new cases per event.
 * It assumes that each step can be repeated.
 *
 * @param attempts the number of attempts so far for each case
 * @param fallbacks receives, for each step, the steps that follow it if it cannot be repeated
 */
function* chooseSteps(
  steps: readonly WritingStep[],
  attempts: ReadonlyMap<string, number>,
  fallbacks: Map<WritingStep, Iterable<WritingStep>>,
): Iterable<WritingStep> {
  const gainOf = ({ cases, prefix }: WritingStep): number =>
    cases.filter((each) => (attempts.get(each) ?? 0) < MAX_ATTEMPTS).length /
    (prefix.length + EXERCISE_EVENTS)
  const [step, ...others] = steps
    .map((each) => ({ step: each, gain: gainOf(each) }))
    .filter(({ gain }) => gain > 0)
    .toSorted((a, b) => b.gain - a.gain)
    .map((each) => each.step)
  if (step === undefined) return
  const after = (more: number): Iterable<WritingStep> => {
    const counts = step.cases.map((each) => [each, (attempts.get(each) ?? 0) + more] as const)
    return chooseSteps(others, new Map([...attempts, ...counts]), fallbacks)
  }
  fallbacks.set(step, after(1))
  yield step
  yield* after(MAX_ATTEMPTS)
}

/** Tests steps until they cover every case, and records the kinds that were interrupted. */
const testSteps = async (
  campaign: Campaign,
  phase: HangCount,
  steps: readonly WritingStep[],
  kinds: CrashTally['kinds'],
): AdapterResult<void> => {
  const fallbacks = new Map<WritingStep, Iterable<WritingStep>>()
  const unconfirmed: WriteKind[] = []
  const tested = await performTasks(
    campaign,
    stepTask,
    chooseSteps(steps, new Map(), fallbacks),
    (verdict, step) => {
      if (verdict === 'unconfirmed') unconfirmed.push(...step.kinds)
      if (verdict === 'interrupted' || verdict === 'unreported')
        for (const kind of step.kinds) if (kinds[kind] !== 'unreported') kinds[kind] = verdict
      return verdict === 'not repeated' ? fallbacks.get(step) : undefined
    },
    phase,
  )
  if (!Object.values(kinds).includes('unreported'))
    for (const kind of unconfirmed) kinds[kind] = 'interrupted'
  return tested
}

/**
 * The numbers of entries by which the follower lags, in the order to try them. A leader that retains
 * compacted entries sends its snapshot only if the follower needs an even older entry.
 */
const LAGS = [1, 4, 12]

/**
 * Tests the crash points of the steps in `earlierRuns` and in a set of log repairs. Without the `crash`
 * capability, a server only restarts between steps. Returns a `Left` if the adapter breaks the protocol.
 */
export const testCrashPoints = async (
  campaign: Campaign,
  supported: SupportedClusters,
  earlierRuns: readonly RunResult[],
): AdapterResult<void> => {
  const kinds: CrashTally['kinds'] = {}
  campaign.results.crashes = { runs: 0, events: 0, kinds }
  const phase = { hangs: 0 }
  const steps = earlierRuns.flatMap(({ header, lines }) => writingSteps(header, lines))
  const isFound = (kind: WriteKind): boolean => steps.some((step) => step.kinds.includes(kind))
  const addSteps = (found: readonly WritingStep[]): undefined => void steps.push(...found)
  for (const lag of LAGS) {
    const plans = repairPlans(supported, campaign.settings.stage, lag)
    const choices = plans.map((_, position) => ({ supported, lag, position }))
    const repaired = await performTasks(campaign, repairTask, choices, addSteps, phase)
    if (E.isLeft(repaired)) return repaired
    if (!isFound('take-snapshot') || uninterruptedKinds(campaign.results).every(isFound)) break
  }
  const tested = await testSteps(campaign, phase, steps, kinds)
  // A follower's log can match a snapshot only through unacknowledged entries. If the leader retains all
  // of those after compaction, it resends them instead of the snapshot, so this step never occurs.
  if (isFound('install-over-conflicting-log') && !isFound('install-over-matching-log'))
    kinds['install-over-matching-log'] = 'absent'
  return tested
}
