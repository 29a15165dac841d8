/** Replays saved runs and generated traces on an implementation (docs/reference/fuzz.md#replays). */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { createTolerantMonitor } from '../check/runs/TolerantMonitor.ts'
import { type CheckPolicy, isWaived } from '../check/Verdict.ts'
import { invariantViolated } from '../raft/Invariant.ts'
import { isGenerated, type TraceHeader } from '../trace/RaftTrace.ts'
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
import { TOO_LITTLE, UNSEEN_RECOVERY } from './FuzzVerdict.ts'
import { gallery } from './gallery/Gallery.ts'
import { testGallery } from './GalleryPhase.ts'
import { DEFAULT_COMMAND } from './LineInputs.ts'
import { originOf, withOrigin } from './Origin.ts'
import { createReplayLog, nameInput, type ReplayLog, replayPlan } from './RecordedSchedule.ts'
import { addRun, addWithheldChanges, showsState } from './RunTotals.ts'
import type { ScenarioLine } from './ScenarioLines.ts'
import { performTasks, type TaskKind } from './Tasks.ts'
import { replayNoteOf, stageOf, withStage } from './Transcript.ts'
import { isScenario } from './WrittenInputs.ts'

/** A trace whose inputs are to be replayed. */
export interface SavedRun {
  readonly file: string
  readonly header: TraceHeader
  readonly lines: readonly ScenarioLine[]
  /** The number of each line in the file. */
  readonly lineNumbers: readonly number[]
}

interface Shortfall extends Omit<ReplayGap, 'file'> {
  /** True if the run's gallery test has passed in its place. */
  readonly isTested?: true
}

/** Returns a server whose messages are received in `lines`, but that has no line of its own. */
const findAbsentSender = (lines: readonly ScenarioLine[]): string | undefined => {
  const present = new Set(lines.flatMap(({ server, deliver = [server] }) => deliver))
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

/** Returns a clause that names an earlier request without a command, if a scenario's line selects entries. */
const blameOmittedCommand = ({ lines, lineNumbers }: SavedRun, position: number): string => {
  const at = lines
    .slice(0, position)
    .findIndex(({ action, args }) => action === 'ClientRequest' && args?.v === undefined)
  const selectsCommands = lines[position]?.message?.entries?.some(({ value }) => value)
  return at >= 0 && selectsCommands === true
    ? `; line ${lineNumbers[at]} has no "v" in "args", so its command is "${DEFAULT_COMMAND}"`
    : ''
}

/** Returns the shortfall of a run that skipped or altered inputs, with the reason for the first of them. */
const describeSkips = (saved: SavedRun, { skips }: ReplayLog): Shortfall | undefined => {
  const { header, lines, lineNumbers } = saved
  const [first, ...later] = skips.map(({ position, why }) => ({ line: lineNumbers[position], why }))
  if (first === undefined) return undefined
  const [line, cause] = [first.line, 'choices'] as const
  const absent = findAbsentSender(lines)
  if (absent !== undefined)
    return {
      line,
      cause,
      why: `${first.why}; the file has messages from ${absent}, but none of its steps, and a replay needs the steps of all servers in one file`,
    }
  if (isGenerated(header)) return { ...first, cause }
  // A run from the gallery has its test.
  const searchAgain =
    originOf(header).foundIn === undefined
      ? '; the replay may have missed the bug, so run fuzz without a trace to search again'
      : ''
  const advice = isScenario(header, lines)
    ? blameOmittedCommand(saved, skips[0]?.position ?? 0)
    : searchAgain
  return { line, cause, why: first.why + advice, ...(later.length > 0 && { later }) }
}

/** Returns the shortfall of a run that ended without a failure or a limit, which only one kind of step causes. */
const describeUnjudged = ({ lines, lineNumbers }: SavedRun, { position }: ReplayLog): Shortfall => {
  const line = lines[position] ?? invariantViolated('a replay ended before its first line')
  return {
    line: lineNumbers[position],
    why: `could not check ${nameInput(line)}, because the leader carried it out, and the specification neither enables nor forbids that; move the request to a later line`,
  }
}

/** Returns the reason that a run did not follow and check its trace to the end, if there is one. */
const findShortfall = (saved: SavedRun, run: RunResult, log: ReplayLog): Shortfall | undefined => {
  const { header, lineNumbers } = saved
  const { skipped, scheduled, failure, results } = run
  const line = skipped === 0 ? undefined : lineNumbers[log.skips[0]?.position ?? log.position]
  if (skipped === undefined && failure !== undefined)
    return { line, why: 'the replay left the trace, and a finding ended the run' }
  const unchecked =
    showsState(run) || scheduled === 0 ? results?.conformance?.stop?.reason : TOO_LITTLE
  if (unchecked !== undefined) return { line, why: unchecked }
  if (skipped === undefined) return describeUnjudged(saved, log)
  const mismatch = isGenerated(header) ? findOptionMismatch(header, run.header) : undefined
  if (skipped !== 0 && mismatch !== undefined) return { line, cause: 'options', why: mismatch }
  if (skipped !== 0) return describeSkips(saved, log)
  // A cluster can be stuck from the start, and its saved run is then only a recovery.
  if (scheduled === 0 && replayNoteOf(header).scheduled !== 0)
    return { cause: 'choices', why: 'none of its lines has an input that a server took' }
  return showsState(run) ? findUnseenRecovery(header, run) : { why: TOO_LITTLE }
}

/** Gives the inputs of a trace. Returns the reason that it was not followed and checked to the end, if there is one. */
const replayInputs = async (
  campaign: Campaign,
  tally: ReplayTally,
  saved: SavedRun,
): AdapterResult<Shortfall | undefined> => {
  const { file, header, lines, lineNumbers } = saved
  const { totals } = campaign.results
  const log = createReplayLog()
  const origin = originOf(header)
  const outcome = await exhaustPlan(campaign, replayPlan(header, lines, log, true), (failed) => {
    const run = { ...failed, header: withOrigin(failed.header, origin) }
    const replayed = {
      file,
      line:
        run.skipped === undefined && run.lines.length > 0 ? lineNumbers[log.position] : undefined,
    }
    return campaign.report({ ...campaign.note(file, run), seed: origin.seed, replayed })
  })
  return pipe(
    outcome,
    E.map((run): Shortfall | undefined => {
      if ('refused' in run)
        return { cause: 'refused', why: `the adapter refused the cluster: ${run.refused}` }
      tally.inputs += run.scheduled
      tally.skippedInputs += run.skipped ?? 0
      addRun(totals, run)
      addWithheldChanges(totals, run)
      return findShortfall(saved, run, log)
    }),
  )
}

/** Returns true if the lines of a saved run violate a safety rule that a replay would report. */
const violatesRule = ({ file, header, lines }: SavedRun, { waive = [] }: CheckPolicy): boolean => {
  const monitor = createTolerantMonitor(header, 'real-time', () => ({ file, line: 1 }))
  lines.forEach((line, k) => monitor.add(line, { file, line: k + 2 }))
  return monitor.finish().violations.some((each) => !isWaived(each, { ...header, waive }))
}

/** Runs a gallery test. Returns the reason that it has no verdict, if there is one. */
const repeatTest = async (
  campaign: Campaign,
  { file, header }: SavedRun,
  test: string,
): AdapterResult<Shortfall | undefined> => {
  const tests = gallery.filter(({ name }) => name === test)
  const report: Campaign['report'] = (finding, treatment) =>
    campaign.report({ ...finding, replayed: { file } }, treatment)
  const tested = await testGallery({ ...campaign, report }, tests, stageOf(header))
  const [bug] = campaign.results.gallery ?? []
  if (bug === undefined) return E.as(tested, { why: `the gallery has no test named ${test}` })
  return E.as(tested, bug.verdict === 'not tested' ? { why: bug.why } : undefined)
}

/**
 * Replays one trace. Returns the reason that it was not followed and checked to the end, if there is one.
 *
 * A run from the gallery can be repeated by its inputs or by its test, and a fix can make either impossible.
 * For example, a vote that is now denied cannot be delivered, and a test that no longer ends with its symptom
 * may go on to need a capability. The other way then decides, if it would have shown the bug.
 */
const replayRun = async (
  campaign: Campaign,
  tally: ReplayTally,
  saved: SavedRun,
): AdapterResult<Shortfall | undefined> => {
  const { findings } = campaign.results
  const { header } = saved
  const [{ gallery: test }, { foundIn }] = [replayNoteOf(header), originOf(header)]
  const known = findings.length
  const first = await (test === undefined
    ? replayInputs(campaign, tally, saved)
    : repeatTest(campaign, saved, test))
  if (E.isLeft(first) || first.right === undefined || findings.length > known) return first
  const gap = first.right
  if (test !== undefined && violatesRule(saved, campaign.harness.policy))
    return pipe(
      await replayInputs(campaign, tally, saved),
      E.map((second) => second && gap),
    )
  if (test !== undefined || foundIn === undefined || gap.cause !== 'choices') return first
  return pipe(
    await repeatTest(campaign, saved, foundIn),
    E.map((second): Shortfall =>
      second === undefined
        ? { ...gap, why: `${gap.why}; the gallery test ${foundIn} ran instead`, isTested: true }
        : { ...gap, why: `${gap.why}; the gallery test ${foundIn} could not run: ${second.why}` },
    ),
  )
}

const emptyTally = (): ReplayTally => ({
  traces: 0,
  followed: 0,
  inputs: 0,
  skippedInputs: 0,
  gaps: [],
})

/** Replays one trace, and adds the outcome to the campaign's results. */
const replayTrace = async (campaign: Campaign, trace: SavedRun): AdapterResult<void> => {
  const { results, settings } = campaign
  const tally = (results.replay ??= emptyTally())
  settings.onProgress(`replaying ${trace.file}`)
  const header = withStage(trace.header, settings.stage)
  const outcome = await replayRun(campaign, tally, { ...trace, header })
  if (E.isLeft(outcome)) return outcome
  const shortfall = outcome.right
  if (isGenerated(header)) {
    expectServices(results.evidence, trace.lines)
    results.hasFollowedGenerated ||= shortfall === undefined
  }
  const hasRun = replayNoteOf(header).gallery === undefined && shortfall?.cause !== 'refused'
  if (hasRun || shortfall === undefined) tally.traces++
  if (shortfall === undefined) tally.followed++
  else {
    const { cause, isTested = false, ...gap } = shortfall
    const isExcused = isTested || isGenerated(header)
    tally.gaps.push({ file: trace.file, ...gap, ...(isExcused && cause && { cause }) })
  }
  return E.right(undefined)
}

export const replayTask: TaskKind<SavedRun, void> = { name: 'replay', perform: replayTrace }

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
  results.replay = emptyTally()
  results.replayStage = settings.stage
  return E.as(await performTasks(campaign, replayTask, traces), results)
}
