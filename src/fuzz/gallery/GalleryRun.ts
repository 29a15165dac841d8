/** Runs the bug gallery through an adapter, and keeps the traces of its tests. */
import * as E from 'fp-ts/lib/Either.js'
import { createChecker } from '../../check/Checker.ts'
import { type CheckPolicy, isWaived } from '../../check/Verdict.ts'
import { createTolerantMonitor } from '../../check/runs/TolerantMonitor.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import { type AdapterInput, inputText, type StepResponse } from '../../trace/Adapter.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { asRunFailure, type RunResult, uncheckedRun } from '../AdapterRun.ts'
import { ADAPTER_TRACE } from '../CheckedSteps.ts'
import type { AdapterClient, AdapterFailure, AdapterResult } from '../Client.ts'
import {
  createTranscript,
  findInvalidLine,
  headerOf,
  lineOf,
  noteLoss,
  type Transcript,
  withReplayNote,
  withStage,
} from '../Transcript.ts'
import {
  createMasking,
  findBug,
  type GalleryBug,
  type GalleryFinding,
  type GallerySubject,
} from './GalleryBug.ts'
import { abortRun } from './GalleryCluster.ts'
import { type GalleryRecording, isLapse } from './Playback.ts'
import { sameObserved } from '../sameObserved.ts'
import { type FuzzStage, isInStage, NEEDS_LATER_STAGE } from '../Stages.ts'
import { type HangCount, MAX_HANGS } from '../Tasks.ts'

/** A test that observed its bug's symptom, or in which the process crashed or hung. */
export interface FailedGalleryTest {
  readonly bug: GalleryFinding
  readonly run: RunResult
}

/** The result of one test, before any masking. */
export interface GalleryTestRun {
  readonly bug: GalleryFinding
  /** The test's last run. */
  readonly run: RunResult
  readonly recordings: readonly GalleryRecording[]
}

export interface GalleryResults {
  readonly bugs: readonly GalleryFinding[]
  readonly failed: readonly FailedGalleryTest[]
  /** The last run of each test that passed. */
  readonly passed: readonly RunResult[]
  /** The runs without a reported symptom, by the name of their test. A test can have several runs. */
  readonly recorded: ReadonlyMap<string, readonly GalleryRecording[]>
}

interface Recording {
  header: RunResult['header']
  transcript?: Transcript | undefined
  /** The failure of the process that ended the current test, and the input that caused it. */
  abortedBy?:
    { readonly failure: AdapterFailure; readonly input: AdapterInput | undefined } | undefined
  readonly phase: HangCount
  /** The runs of the current test. */
  readonly runs: GalleryRecording[]
}

/**
 * Renames ServeLeaseRead if the leader handled it as an ordinary read. The action would say that the read
 * was served, and the safety monitor would then report a stale read that never occurred.
 */
const asHandled = (input: AdapterInput, { reads }: StepResponse): AdapterInput =>
  input.action === 'ServeLeaseRead' && reads?.begun?.some((id) => !reads.served?.includes(id))
    ? { ...input, action: 'BeginReadRound' }
    : input

/** Returns a subject that records its runs. A failure of the process aborts the current run. */
const recordingSubject = (
  client: AdapterClient,
  recording: Recording,
  stage: FuzzStage | undefined,
): GallerySubject => {
  const abort = (failure: AdapterFailure, input?: AdapterInput): never => {
    recording.abortedBy = { failure, input }
    if (failure.kind === 'hang') recording.phase.hangs++
    return abortRun(failure.message)
  }
  return {
    begin: async (cluster) => {
      // A further run of the same test would replace the trace of the failure.
      if (recording.abortedBy) abortRun(recording.abortedBy.failure.message)
      Object.assign(recording, { header: headerOf(cluster), transcript: undefined })
      if (recording.phase.hangs >= MAX_HANGS)
        abortRun(`the process hung in ${MAX_HANGS} earlier tests`)
      const ready = E.getOrElseW(abort)(await client.begin(cluster))
      if ('refused' in ready) return ready
      const header = withStage(headerOf(cluster, ready), stage)
      Object.assign(recording, { header, transcript: createTranscript(header, ready) })
      recording.runs.push({ cluster, ready, exchanges: [] })
      return ready
    },
    ask: async (input) => {
      if (!isInStage(stage, input)) abortRun(NEEDS_LATER_STAGE)
      const { transcript } = recording
      const response = await client.send(input)
      if (E.isLeft(response)) transcript?.lines.push(lineOf(input, transcript.view.network))
      else if ('state' in response.right)
        for (const line of transcript?.observe(asHandled(input, response.right), response.right) ??
          []) {
          const message = findInvalidLine(recording.header, line)
          if (message !== undefined)
            abort({ kind: 'protocol', message, request: inputText(input), stderr: '' })
          transcript?.lines.push(line)
        }
      if (E.isLeft(response)) return abort(response.left, input)
      recording.runs.at(-1)?.exchanges.push({ input, response: response.right })
      return response.right
    },
    onLoss: (position) => noteLoss(recording.transcript?.lines ?? [], position),
  }
}

/** Runs one test. Returns a `Left` if the adapter breaks the protocol. */
export const runGalleryTest = async (
  client: AdapterClient,
  test: GalleryBug,
  stage: FuzzStage | undefined,
  phase: HangCount,
): AdapterResult<GalleryTestRun> => {
  const recording: Recording = { header: headerOf({ servers: [], options: [] }), phase, runs: [] }
  const bug = await findBug(test, recordingSubject(client, recording, stage))
  const { header, transcript, abortedBy, runs } = recording
  const ending = abortedBy && asRunFailure(abortedBy.failure, abortedBy.input)
  if (ending && E.isLeft(ending)) return ending
  const run = uncheckedRun(header, transcript?.lines ?? [], ending?.right)
  return E.right({ bug, run, recordings: runs.filter(({ exchanges }) => exchanges.length > 0) })
}

/** Returns empty results, with a function that adds the result of the next one of `tests`. */
export const collectGalleryResults = (
  tests: readonly GalleryBug[],
  accepted?: readonly string[],
): GalleryResults & { readonly add: (test: GalleryTestRun) => void } => {
  const bugs: GalleryFinding[] = []
  const failed: FailedGalleryTest[] = []
  const passed: RunResult[] = []
  const recorded = new Map<string, readonly GalleryRecording[]>()
  const mask = createMasking(tests, accepted)
  const add = ({ bug: found, run, recordings }: GalleryTestRun): void => {
    const bug = mask(found)
    bugs.push(bug)
    recorded.set(bug.name, bug.verdict === 'affected' ? recordings.slice(0, -1) : recordings)
    if (bug.verdict === 'affected' || run.failure !== undefined) failed.push({ bug, run })
    else if (bug.verdict === 'not affected') passed.push(run)
  }
  return { add, bugs, failed, passed, recorded }
}

/**
 * Tests an implementation for each of the bugs. Returns a `Left` if the adapter breaks the protocol.
 *
 * @param stopsAtCrash skips the remaining tests after a crash or a hang
 * @param stage ends a test before it gives an input of a later stage
 * @param accepted the tests whose symptoms the user accepts
 */
export const runGallery = async (
  client: AdapterClient,
  tests: readonly GalleryBug[],
  stopsAtCrash: boolean,
  stage?: FuzzStage,
  accepted?: readonly string[],
): AdapterResult<GalleryResults> => {
  const { add, ...results } = collectGalleryResults(tests, accepted)
  const phase = { hangs: 0 }
  for (const test of tests) {
    const tested = await runGalleryTest(client, test, stage, phase)
    if (E.isLeft(tested)) return tested
    add(tested.right)
    if (stopsAtCrash && tested.right.run.failure !== undefined) break
  }
  return E.right(results)
}

/**
 * Returns a test's run without the LeaderContactLapsed and LeaseLapsed steps that the specification
 * disables and that changed nothing. Otherwise, `check` would report each of them before the bug.
 */
export const withoutIdleTimeouts = (spec: CompiledSpec, run: RunResult): RunResult => {
  const checker = createChecker(spec, run.header)
  const lines: TraceLine[] = []
  const isIdle = ({ server, action, state, sent }: TraceLine): boolean => {
    if (action === undefined || !isLapse(action) || sent?.length !== 0) return false
    const before = lines.findLast((line) => line.server === server)?.state
    const context = { reportedState: before ?? state ?? {}, automaticActions: new Set<never>() }
    return (
      (before === undefined || sameObserved(state, before)) &&
      checker.enables({ server, action }, context) === 'never'
    )
  }
  for (const line of run.lines)
    if (!isIdle(line)) checker.advance({ line, number: lines.push(line) + 1 })
  return { ...run, lines, scheduled: lines.length }
}

/**
 * Returns a failed test's run with the result of the safety monitor, and with a note that makes a replay
 * run the test itself. A test can give inputs that the specification does not allow, so its run cannot be
 * checked for conformance.
 */
export const monitorTest = (
  run: RunResult,
  { name }: GalleryFinding,
  { waive = [] }: CheckPolicy,
): RunResult => {
  const header = {
    ...withReplayNote(run.header, { gallery: name }),
    ...(waive.length > 0 && { waive }),
  }
  const locate = (line: number) => ({ file: ADAPTER_TRACE, line })
  const monitor = createTolerantMonitor(header, 'real-time', () => locate(1))
  run.lines.forEach((line, k) => monitor.add(line, locate(k + 2)))
  const safety = monitor.finish()
  const names = safety.violations.flatMap((each) => (isWaived(each, header) ? [] : each.rule))
  return run.failure === undefined && names.length > 0
    ? { ...run, header, failure: { kind: 'checked', names }, results: { safety } }
    : { ...run, header }
}
