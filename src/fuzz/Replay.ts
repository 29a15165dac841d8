/** Replays saved runs and generated traces on an implementation (docs/reference/adapter-protocol.md#replays). */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { isGenerated, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import type { Harness, RunResult } from './AdapterRun.ts'
import {
  type Campaign,
  exhaustPlan,
  type FuzzResults,
  type FuzzSettings,
  type ReplayGap,
  type ReplayTally,
  startCampaign,
} from './Campaign.ts'
import type { AdapterResult } from './Client.ts'
import { expectServices } from './Evidence.ts'
import { testGallery } from './Fuzz.ts'
import { TOO_LITTLE, UNSEEN_RECOVERY } from './FuzzVerdict.ts'
import { gallery } from './gallery/Gallery.ts'
import { replayPlan } from './RecordedSchedule.ts'
import { addRun, addWithheldChanges, showsState } from './RunTotals.ts'
import { replayNoteOf, stageOf, withStage } from './Transcript.ts'

/** A trace whose inputs are to be replayed. */
export interface SavedRun {
  readonly file: string
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
  /** The number of each line in the file. */
  readonly lineNumbers: readonly number[]
}

type Shortfall = Omit<ReplayGap, 'file'>

/** Returns a server whose messages are received in `lines`, but that has no line of its own. */
const findAbsentSender = (lines: readonly TraceLine[]): string | undefined => {
  const present = new Set(lines.map(({ server }) => server))
  return lines
    .map(({ message }) => message?.source)
    .find((id) => id !== undefined && !present.has(id))
}

/** Returns the difference in options that keeps a run from following a generated trace, if there is one. */
const findOptionMismatch = (
  { options: wanted = [] }: TraceHeader,
  { options = [] }: TraceHeader,
) => {
  const missing = wanted.find((option) => !options.includes(option))
  if (missing !== undefined) return `generated with ${missing}, which the adapter does not use`
  return options.includes('LeaderNoOp') && !wanted.includes('LeaderNoOp')
    ? 'generated without LeaderNoOp, which the adapter uses'
    : undefined
}

/** Returns a shortfall if the saved run was stuck, and its replay shows neither that nor a recovery. */
const findUnseenRecovery = (saved: TraceHeader, { failure, hasRecovered }: RunResult) => {
  const wasStuck = replayNoteOf(saved).scheduled !== undefined
  return wasStuck && failure === undefined && !hasRecovered ? { why: UNSEEN_RECOVERY } : undefined
}

/**
 * Returns the reason that a run did not follow and check its trace to the end, if there is one.
 *
 * @param reached the first line whose input was skipped or altered, or else the last line that was tried
 */
const findShortfall = (
  { header: saved, lines }: Pick<SavedRun, 'header' | 'lines'>,
  run: RunResult,
  reached: number | undefined,
): Shortfall | undefined => {
  const { skipped, scheduled, failure, results } = run
  const line = skipped === 0 ? undefined : reached
  if (skipped === undefined && failure !== undefined)
    return { line, why: 'the replay left the trace, and a finding ended the run' }
  const unchecked = showsState(run) ? results?.conformance?.stop?.reason : TOO_LITTLE
  if (unchecked !== undefined) return { line, why: unchecked }
  const mismatch = isGenerated(saved) ? findOptionMismatch(saved, run.header) : undefined
  if (skipped !== 0 && mismatch !== undefined) return { line, cause: 'options', why: mismatch }
  const cause = 'choices'
  const absent = skipped === 0 ? undefined : findAbsentSender(lines)
  if (absent !== undefined)
    return {
      line,
      cause,
      why: `the file has messages from ${absent}, but none of its steps; a replay needs the steps of all servers in one file`,
    }
  // A cluster can be stuck from the start, and its saved run is then only a recovery.
  if (scheduled === 0 && replayNoteOf(saved).scheduled !== 0)
    return { line, cause, why: 'none of its inputs is enabled' }
  if (skipped === 0) return findUnseenRecovery(saved, run)
  const advice = isGenerated(saved)
    ? ''
    : ', so it may have missed the bug; run fuzz without a trace to search again'
  return {
    line,
    cause,
    why: `the replay left the trace here, and skipped or altered ${skipped ?? 'some'} of its inputs${advice}`,
  }
}

/** Replays one trace. Returns the reason that it was not followed and checked to the end, if there is one. */
const replayRun = async (
  campaign: Campaign,
  tally: ReplayTally,
  { file, header, lines, lineNumbers }: SavedRun,
): AdapterResult<Shortfall | undefined> => {
  const { results } = campaign
  const test = replayNoteOf(header).gallery
  if (test !== undefined) {
    const tested = await testGallery(
      campaign,
      gallery.filter(({ name }) => name === test),
      stageOf(header),
    )
    const [bug] = results.gallery ?? []
    if (bug === undefined) return E.as(tested, { why: `the gallery has no test named ${test}` })
    if (bug.verdict === 'not tested') return E.as(tested, { why: bug.why })
    tally.traces++
    return E.as(tested, undefined)
  }
  let reached: number | undefined
  const plan = replayPlan(header, lines, (position) => {
    reached = lineNumbers[position]
  })
  const outcome = await exhaustPlan(campaign, plan, (failed) =>
    campaign.report(campaign.note(file, failed)),
  )
  return pipe(
    outcome,
    E.map((run): Shortfall | undefined => {
      if ('refused' in run)
        return { cause: 'refused', why: `the adapter refused the cluster: ${run.refused}` }
      tally.traces++
      tally.inputs += run.scheduled
      tally.skippedInputs += run.skipped ?? 0
      addRun(results.totals, run)
      addWithheldChanges(results.totals, run)
      return findShortfall({ header, lines }, run, reached)
    }),
  )
}

/**
 * Replays traces. Returns a `Left` if the adapter breaks the protocol.
 *
 * A saved run tests a fix only if it is repeated exactly. A generated trace makes choices that a correct
 * Raft need not make, and not all of them can be adapted, so only one of those must be followed.
 */
export const replayRuns = async (
  harness: Harness,
  settings: FuzzSettings,
  traces: readonly SavedRun[],
): AdapterResult<FuzzResults> => {
  const campaign = startCampaign(harness, settings)
  const { results } = campaign
  const tally: ReplayTally = { traces: 0, followed: 0, inputs: 0, skippedInputs: 0, gaps: [] }
  results.replay = tally
  results.replayStage = settings.stage
  for (const trace of traces) {
    if (campaign.isOver()) break
    settings.onProgress(`replaying ${trace.file}`)
    const header = withStage(trace.header, settings.stage)
    const outcome = await replayRun(campaign, tally, { ...trace, header })
    if (E.isLeft(outcome)) return outcome
    const shortfall = outcome.right
    if (isGenerated(header)) {
      expectServices(results.evidence, trace.lines)
      results.hasFollowedGenerated ||= shortfall === undefined
    }
    if (shortfall === undefined) tally.followed++
    else {
      const { line, why, cause } = shortfall
      tally.gaps.push({
        file: trace.file,
        line,
        why,
        ...(isGenerated(header) && cause && { cause }),
      })
    }
  }
  return E.right(results)
}
