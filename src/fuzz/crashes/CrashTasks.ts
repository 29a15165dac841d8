/** The tasks of the crash phase: the repair of one log, and the crashes at each write of one step. */
import * as E from 'fp-ts/lib/Either.js'
import { observedLastIndex } from '../../check/observed/Observation.ts'
import type { StepResponse } from '../../trace/Adapter.ts'
import { isObject } from '../../trace/Codec.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { RunPlan, RunResult } from '../AdapterRun.ts'
import { type Campaign, exhaustPlan } from '../Campaign.ts'
import type { AdapterFailure } from '../Client.ts'
import { recordedSchedule } from '../RecordedSchedule.ts'
import { addCoverage } from '../RunTotals.ts'
import { sameObserved } from '../sameObserved.ts'
import type { Inputs, ScheduleView } from '../Schedule.ts'
import type { SupportedClusters } from '../search/Plans.ts'
import { type HangCount, MAX_HANGS, type TaskKind } from '../Tasks.ts'
import { clusterOf } from '../Transcript.ts'
import { exercise } from './exercise.ts'
import { repairPlans } from './Repairs.ts'
import {
  commitsInsteadOfInstalling,
  WRITE_KINDS,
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
  readonly phase: HangCount
  protocolError?: AdapterFailure
}

/** Executes a plan and reports its new findings. Returns the run, unless it could not start. */
const execute = async (
  enumeration: Enumeration,
  source: string,
  plan: RunPlan,
): Promise<RunResult | undefined> => {
  const { campaign, phase } = enumeration
  if (campaign.isOver() || enumeration.protocolError !== undefined) return undefined
  if (phase.hangs >= MAX_HANGS) return undefined
  campaign.settings.onProgress(`testing ${source}`)
  const outcome = await exhaustPlan(campaign, plan, (failed) =>
    campaign.report(campaign.note(source, failed), 'shrink'),
  )
  if (E.isLeft(outcome)) enumeration.protocolError = outcome.left
  if (E.isLeft(outcome) || 'refused' in outcome.right) return undefined
  if (outcome.right.failure?.kind === 'hang') phase.hangs++
  addCoverage(campaign.results.totals, outcome.right)
  const tally = (campaign.results.crashes ??= { runs: 0, events: 0, kinds: {} })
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

/**
 * The result of testing a step. It is `unconfirmed` if the step was interrupted, but cannot show whether
 * the adapter counts its writes.
 */
type StepVerdict = 'not repeated' | 'not interrupted' | 'unconfirmed' | 'interrupted' | 'unreported'

/** Tests one step without a crash and at each crash point. */
const testStep = async (enumeration: Enumeration, step: WritingStep): Promise<StepVerdict> => {
  const whole = await crashAfter(enumeration, step)
  if (whole === undefined) return 'not repeated'
  await repeat(enumeration, step, undefined, (view) =>
    exercise(view, step.line.server, 'after leading'),
  )
  if (enumeration.campaign.results.ready?.can?.includes('crash') !== true) return 'not interrupted'
  const effects = await crashWithin(enumeration, step, whole)
  if (effects === undefined) return 'not interrupted'
  if (whole.sends === 0 || commitsInsteadOfInstalling(step.line)) return 'unconfirmed'
  // If the sends alone account for every crash point, the adapter has not counted the step's write.
  return effects > whole.sends ? 'interrupted' : 'unreported'
}

const crashTask = <Input, Value>(
  name: string,
  perform: (enumeration: Enumeration, input: Input) => Promise<Value>,
): TaskKind<Input, Value> => ({
  name,
  perform: async (campaign, input, phase) => {
    const enumeration: Enumeration = { campaign, phase }
    const value = await perform(enumeration, input)
    return enumeration.protocolError ? E.left(enumeration.protocolError) : E.right(value)
  },
})

export const stepTask = crashTask('step', testStep)

/** Identifies one of the plans that `repairPlans` returns. */
interface RepairChoice {
  readonly supported: SupportedClusters
  readonly lag: number
  readonly position: number
}

/** Repairs a log, and returns the writing steps of that run. */
export const repairTask = crashTask(
  'repair',
  async (enumeration, { supported, lag, position }: RepairChoice) => {
    const plan = repairPlans(supported, enumeration.campaign.settings.stage, lag)[position]
    const run = plan && (await execute(enumeration, 'the repair of a log', plan))
    return run === undefined ? [] : writingSteps(run.header, run.lines)
  },
)
