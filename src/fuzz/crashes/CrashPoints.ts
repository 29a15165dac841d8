/**
 * Crashes a server at every write of each kind of step, as ALICE (Pillai et al., 2014) and CrashMonkey
 * (Mohan et al., 2018) do for file systems. Random crashes almost never hit a rare step, such as the
 * installation of a snapshot over a conflicting log.
 */
import * as E from 'fp-ts/lib/Either.js'
import { observedLastIndex } from '../../check/observed/Observation.ts'
import type { StepResponse } from '../../trace/Adapter.ts'
import { isObject } from '../../trace/Codec.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { RunPlan, RunResult } from '../AdapterRun.ts'
import { type Campaign, type CrashTally, exhaustPlan } from '../Campaign.ts'
import type { AdapterFailure, AdapterResult } from '../Client.ts'
import { MAX_HANGS } from '../gallery/GalleryRun.ts'
import { recordedSchedule } from '../RecordedSchedule.ts'
import { addCoverage } from '../RunTotals.ts'
import { sameObserved } from '../sameObserved.ts'
import type { Inputs, ScheduleView } from '../Schedule.ts'
import type { SupportedClusters } from '../search/Plans.ts'
import { clusterOf } from '../Transcript.ts'
import { uninterruptedKinds } from './Coverage.ts'
import { exercise } from './exercise.ts'
import { repairPlans } from './Repairs.ts'
import {
  commitsInsteadOfInstalling,
  WRITE_KINDS,
  type WriteKind,
  type WritingStep,
  writingSteps,
} from './WritingSteps.ts'

/** More writes and sends than a step on the short logs of these runs needs. */
const MAX_CRASH_POINT = 100

/**
 * The number of further crash points to try after a step appears to be complete. A write need not show in
 * the recovered state: once a snapshot is saved, recovery may finish the step by itself, while the next
 * write still empties the log.
 */
const SNAPSHOT_LOOKAHEAD = 2
const LOOKAHEAD = 1

interface Enumeration {
  readonly campaign: Campaign
  readonly tally: CrashTally
  /** The kinds of the interrupted steps that cannot show whether the adapter counts their writes. */
  readonly unconfirmed: WriteKind[]
  hangs: number
  protocolError?: AdapterFailure
}

/** Executes a plan and reports its new findings. Returns the run, unless it could not start. */
const execute = async (
  enumeration: Enumeration,
  source: string,
  plan: RunPlan,
): Promise<RunResult | undefined> => {
  const { campaign, tally } = enumeration
  if (campaign.isOver() || enumeration.protocolError !== undefined) return undefined
  if (enumeration.hangs >= MAX_HANGS) return undefined
  campaign.settings.onProgress(`testing ${source}`)
  const outcome = await exhaustPlan(campaign, plan, async (failed) => {
    await campaign.report(await campaign.shrink(source, failed))
  })
  if (E.isLeft(outcome)) enumeration.protocolError = outcome.left
  if (E.isLeft(outcome) || 'refused' in outcome.right) return undefined
  if (outcome.right.failure?.kind === 'hang') enumeration.hangs++
  addCoverage(campaign.results.totals, outcome.right)
  tally.runs++
  tally.events += outcome.right.lines.length
  return outcome.right
}

/**
 * Repeats the run up to a step, takes the step with an optional crash, and continues with `then`. If
 * `then` returns false, a recovery decides whether the cluster is stuck.
 */
const repeat = async (
  enumeration: Enumeration,
  { header, prefix, line, kinds }: WritingStep,
  crash: number | undefined,
  then: (view: ScheduleView, response: StepResponse) => Inputs<boolean>,
): Promise<RunResult | undefined> => {
  const step = { ...line, note: { ...(isObject(line.note) && line.note), crash } }
  const progress = { isMade: true }
  const plan: RunPlan = {
    cluster: clusterOf(header),
    mode: 'schedule',
    stage: enumeration.campaign.settings.stage,
    *schedule(view) {
      yield* recordedSchedule(prefix)(view)
      const before = view.latest(line.server)
      yield* recordedSchedule([step])(view)
      const response = view.latest(line.server)
      if (response !== undefined && response !== before)
        progress.isMade = yield* then(view, response)
      return 0
    },
  }
  const source = `${crash === undefined ? 'a complete step' : `crash point ${crash} of a step`} (${kinds.join(', ')})`
  const run = await execute(enumeration, source, plan)
  return progress.isMade ? run : execute(enumeration, source, { ...plan, mode: 'recovery' })
}

/**
 * Returns the part of a step that has survived a crash. It leaves out `logTail`, which may show only the
 * entries that changed since the previous response.
 */
const survivalOf = (state: ObservedState = {}, sent: readonly unknown[] = []) => ({
  state: { ...state, logTail: undefined, lastLogIndex: observedLastIndex(state) },
  sends: sent.length,
})

type Survival = ReturnType<typeof survivalOf>

/**
 * Restarts the server just after a step. Returns what survives, or undefined if the step could not be
 * repeated. The gallery gives some inputs that a checked run skips.
 */
const crashAfter = async (
  enumeration: Enumeration,
  step: WritingStep,
): Promise<Survival | undefined> => {
  const { server } = step.line
  const run = await repeat(enumeration, step, undefined, function* () {
    yield { server, action: 'Restart' }
    // The second restart reads whatever the first one has written.
    yield { server, action: 'Restart' }
    return true
  })
  if (run === undefined) return undefined
  const at = run.lines.findLastIndex(({ action }) => action !== 'Restart')
  const [line, restart] = run.lines.slice(at)
  const repeated = writingSteps(run.header, run.lines).find((each) => each.line === line)
  if (!sameObserved(repeated?.cases, step.cases) || restart?.action !== 'Restart') return undefined
  return survivalOf(restart.state, line?.sent)
}

/**
 * Crashes the server after each write and send of a step, until the `whole` step survives. Returns the
 * first crash point at which it did, or undefined if the enumeration did not get that far.
 */
const crashWithin = async (
  enumeration: Enumeration,
  step: WritingStep,
  whole: Survival,
): Promise<number | undefined> => {
  const outcomes: Survival[] = []
  const isWhole = (outcome: Survival | undefined): boolean => sameObserved(outcome, whole)
  const isSnapshot = step.kinds.some((kind) => WRITE_KINDS[kind] === 'compaction')
  const lookahead = isSnapshot ? SNAPSHOT_LOOKAHEAD : LOOKAHEAD
  for (let crash = 1; crash <= MAX_CRASH_POINT; crash++) {
    const previous = outcomes.at(-1)
    await repeat(enumeration, step, crash, function* (view, { state, sent }) {
      const outcome = survivalOf(state, sent)
      outcomes[crash - 1] = outcome
      // After a send, the disk is the same as at the previous point.
      const hasWritten =
        outcome.sends === (previous?.sends ?? 0) &&
        !(isWhole(previous) && isWhole(outcome) && whole.sends > 0)
      return !hasWritten || (yield* exercise(view, step.line.server, 'before leading'))
    })
    if (outcomes.length < crash) return undefined
    if (crash > lookahead && outcomes.slice(-1 - lookahead).every(isWhole)) return crash - lookahead
  }
  return undefined
}

/** Tests one step without a crash and at each crash point. Returns false if it could not be repeated. */
const testStep = async (enumeration: Enumeration, step: WritingStep): Promise<boolean> => {
  const { campaign, tally } = enumeration
  const whole = await crashAfter(enumeration, step)
  if (whole === undefined) return false
  await repeat(enumeration, step, undefined, (view) =>
    exercise(view, step.line.server, 'after leading'),
  )
  if (campaign.results.ready?.can?.includes('crash') !== true) return true
  const effects = await crashWithin(enumeration, step, whole)
  if (effects === undefined) return true
  if (whole.sends === 0 || commitsInsteadOfInstalling(step.line)) {
    enumeration.unconfirmed.push(...step.kinds)
    return true
  }
  // If the sends alone account for every crash point, the adapter has not counted the step's write.
  const outcome = effects > whole.sends ? 'interrupted' : 'unreported'
  for (const kind of step.kinds) if (tally.kinds[kind] !== 'unreported') tally.kinds[kind] = outcome
  return true
}

/** The approximate number of events that follow a step, which makes a small difference in its prefix irrelevant. */
const EXERCISE_EVENTS = 20

/** The number of steps that may fail to repeat a case before it is given up. */
const MAX_ATTEMPTS = 3

/** Tests steps until they cover every case, starting with those that have the most new cases per event. */
const testSteps = async (
  enumeration: Enumeration,
  steps: readonly WritingStep[],
): Promise<void> => {
  const attempts = new Map<string, number>()
  const gain = ({ cases, prefix }: WritingStep): number =>
    cases.filter((each) => (attempts.get(each) ?? 0) < MAX_ATTEMPTS).length /
    (prefix.length + EXERCISE_EVENTS)
  for (let rest = steps; ;) {
    const [step, ...others] = rest
      .filter((each) => gain(each) > 0)
      .toSorted((a, b) => gain(b) - gain(a))
    if (step === undefined) return
    rest = others
    const isTested = await testStep(enumeration, step)
    for (const each of step.cases)
      attempts.set(each, isTested ? MAX_ATTEMPTS : (attempts.get(each) ?? 0) + 1)
  }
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
  const tally: CrashTally = { runs: 0, events: 0, kinds: {} }
  campaign.results.crashes = tally
  const enumeration: Enumeration = { campaign, tally, unconfirmed: [], hangs: 0 }
  const steps = earlierRuns.flatMap(({ header, lines }) => writingSteps(header, lines))
  const isFound = (kind: WriteKind): boolean => steps.some(({ kinds }) => kinds.includes(kind))
  for (const lag of LAGS) {
    for (const plan of repairPlans(supported, campaign.settings.stage, lag)) {
      const run = await execute(enumeration, 'the repair of a log', plan)
      if (run !== undefined) steps.push(...writingSteps(run.header, run.lines))
    }
    if (!isFound('take-snapshot') || uninterruptedKinds(campaign.results).every(isFound)) break
  }
  await testSteps(enumeration, steps)
  if (!Object.values(tally.kinds).includes('unreported'))
    for (const kind of enumeration.unconfirmed) tally.kinds[kind] = 'interrupted'
  // A follower's log can match a snapshot only through unacknowledged entries. If the leader retains all
  // of those after compaction, it resends them instead of the snapshot, so this step never occurs.
  if (isFound('install-over-conflicting-log') && !isFound('install-over-matching-log'))
    tally.kinds['install-over-matching-log'] = 'absent'
  return enumeration.protocolError ? E.left(enumeration.protocolError) : E.right(undefined)
}
