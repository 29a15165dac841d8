/**
 * Tests an implementation through its adapter in three phases: the bug gallery, the test vectors, and a
 * random search (docs/adr/0030-fuzz.md). Testing ends with the first phase that finds a bug.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { Verdict } from '../check/Verdict.ts'
import { optionsNamed } from '../raft/Server.ts'
import type { InitRequest, ReadyResponse, RejectedResponse } from '../trace/Adapter.ts'
import type { TraceHeader, TraceLine } from '../trace/RaftTrace.ts'
import {
  asRunFailure,
  executeRun,
  type Harness,
  type RunFailure,
  uncheckedRun,
  type RunPlan,
  type RunResult,
} from './AdapterRun.ts'
import type { AdapterClient, AdapterResult } from './Client.ts'
import { gallery } from './gallery/Gallery.ts'
import type { GalleryBug, GalleryFinding } from './gallery/GalleryBug.ts'
import {
  type FailedGalleryTest,
  monitorTest,
  runGallery,
  withoutIdleTimeouts,
} from './gallery/GalleryRun.ts'
import { replayPlan } from './RecordedSchedule.ts'
import { addRun, emptyTotals, type RunTotals, showsState } from './RunTotals.ts'
import { probe, searchPlans, type SupportedClusters } from './search/Plans.ts'
import type { SituationCounts } from './search/Situations.ts'
import { scheduleOf, shrinkRun } from './Shrink.ts'
import { headerOf, replayNoteOf } from './Transcript.ts'
import {
  type AdapterVector,
  findSkipReason,
  fitsOptions,
  learnShapes,
  type MessageShapes,
  type SkipReason,
  vectorPlan,
} from './Vectors.ts'

export const PHASES = ['gallery', 'vectors', 'search'] as const
export type FuzzPhase = (typeof PHASES)[number]

export interface FuzzSettings {
  readonly seed: number
  readonly phases: readonly FuzzPhase[]
  /** Returns true if the search should start another run. The first run always starts. */
  readonly continues: (runs: number) => boolean
  /** The gallery tests whose symptom does not count as a finding. */
  readonly acceptedBugs: readonly string[]
  /** Returns the time in milliseconds from a monotonic clock. */
  readonly now: () => number
  /** Is called before each run with a description of the work in progress. */
  readonly onProgress: (status: string) => void
}

/** A bug, with the shortest run that shows it. */
export interface FuzzFinding {
  /** The run in which the bug was found, such as "run 12 of seed 1" or "vector 5.2/3". */
  readonly source: string
  readonly run: RunResult
  /** The gallery test that found the bug. If `run` has no failure, only this test can observe the bug. */
  readonly knownBug?: GalleryFinding
  /** The length of the run before shrinking. Absent if the run was not shrunk. */
  readonly shrunkFrom?: number
  /** True if replaying the run's inputs did not fail in the same way. */
  readonly isFlaky?: boolean
  /** The time from the start until the bug was found, in milliseconds. */
  readonly foundAfterMs: number
}

/** The results so far. A phase that has not run has no results. */
export interface FuzzResults {
  /** The totals of the search and of any replayed traces. */
  readonly totals: RunTotals
  /** The last response to `init`, and the optional fields of any response to an event. */
  ready?: ReadyResponse
  readonly reported: Set<'digest' | 'timers'>
  /** The actions that any response to `init` listed in `mayDecline`. */
  readonly mayDecline: Set<string>
  supported?: SupportedClusters
  gallery?: readonly GalleryFinding[]
  vectors?: { passed: number; readonly skipped: Partial<Record<SkipReason, number>> }
  search?: { runs: number; events: number; situations: number; refused: number }
  /** `gaps` has a sentence for each trace that was not replayed and checked in full. */
  replay?: { traces: number; inputs: number; skippedInputs: number; readonly gaps: string[] }
  finding?: FuzzFinding
}

/** The time limit for shrinking, which is in addition to the time for the search. */
const SHRINK_MS = 30_000

const TOO_LITTLE =
  'the responses show too little; report currentTerm, role, commitIndex and the log in "state"'

interface Campaign {
  readonly harness: Harness
  readonly settings: FuzzSettings
  readonly results: FuzzResults
  readonly shapes: MessageShapes
  readonly elapsedMs: () => number
  readonly lastCluster: () => InitRequest
}

const startCampaign = (harness: Harness, settings: FuzzSettings): Campaign => {
  const results: FuzzResults = { totals: emptyTotals(), reported: new Set(), mayDecline: new Set() }
  const shapes: MessageShapes = new Map()
  const startMs = settings.now()
  let lastCluster: InitRequest = { servers: [], options: [] }
  const client: AdapterClient = {
    ...harness.client,
    begin: async (cluster) => {
      lastCluster = cluster
      const response = await harness.client.begin(cluster)
      if (E.isRight(response) && 'ready' in response.right) results.ready = response.right
      for (const action of results.ready?.mayDecline ?? []) results.mayDecline.add(action)
      return response
    },
    send: async (input) => {
      const response = await harness.client.send(input)
      if (E.isLeft(response)) return response
      // Learning from every message would slow down the search, which does not use the shapes.
      if (results.search === undefined) learnShapes(shapes, response.right)
      for (const key of ['digest', 'timers'] as const)
        if (key in response.right) results.reported.add(key)
      return response
    },
  }
  const elapsedMs = (): number => settings.now() - startMs
  return {
    harness: { ...harness, client },
    settings,
    results,
    shapes,
    elapsedMs,
    lastCluster: () => lastCluster,
  }
}

const shrink = async (campaign: Campaign, source: string, run: RunResult): Promise<FuzzFinding> => {
  const { harness, settings, elapsedMs } = campaign
  const foundAfterMs = elapsedMs()
  const shrunk = await shrinkRun(harness, run, () => {
    settings.onProgress(`shrinking ${source}`)
    return elapsedMs() > foundAfterMs + SHRINK_MS
  })
  return shrunk === undefined
    ? { source, run, foundAfterMs, isFlaky: true }
    : { source, run: shrunk, foundAfterMs, shrunkFrom: scheduleOf(run).length }
}

/**
 * Returns the finding for a failed gallery test. If the test's inputs also fail as an ordinary run, that
 * run is shrunk. Otherwise, the test's own run is the finding.
 */
const explainGalleryTest = async (campaign: Campaign, { bug, run }: FailedGalleryTest) => {
  const source = `gallery test ${bug.name}`
  const foundAfterMs = campaign.elapsedMs()
  const knownBug = bug.verdict === 'affected' ? { knownBug: bug } : {}
  const plan: RunPlan = { ...replayPlan(run.header, run.lines), mode: 'schedule' }
  const checked = E.getOrElseW(() => ({ refused: '' }))(await executeRun(campaign.harness, plan))
  const shrunk =
    'refused' in checked || checked.failure === undefined
      ? undefined
      : await shrink(campaign, source, checked)
  if (shrunk !== undefined) return { ...shrunk, ...knownBug, foundAfterMs }
  const { specFor, policy } = campaign.harness
  const trimmed = withoutIdleTimeouts(specFor(run.header), run)
  return { source, run: monitorTest(trimmed, bug, policy), ...knownBug, foundAfterMs }
}

const testGallery = async (
  campaign: Campaign,
  tests: readonly GalleryBug[],
): AdapterResult<void> => {
  const { harness, settings, results } = campaign
  settings.onProgress('testing for known bugs')
  const outcome = await runGallery(harness.client, tests, settings.phases.length > 1)
  if (E.isLeft(outcome)) return outcome
  results.gallery = outcome.right.bugs
  const isTolerated = ({ name, harmfulOnlyIf }: GalleryFinding): boolean =>
    settings.acceptedBugs.includes(name) ||
    (harmfulOnlyIf !== undefined && harness.policy.strict !== true)
  const first = outcome.right.failed.find(
    ({ bug, run }) => run.failure !== undefined || !isTolerated(bug),
  )
  if (first !== undefined) results.finding = await explainGalleryTest(campaign, first)
  return E.right(undefined)
}

/** Returns the reason that a vector was skipped, or the run if it passed or failed. */
const testVector = async (
  { harness, results, shapes }: Campaign,
  vector: AdapterVector,
): AdapterResult<SkipReason | RunResult> => {
  const reason = findSkipReason(vector, [...(results.supported?.features.keys() ?? [])], shapes)
  if (reason !== undefined) return E.right(reason)
  return E.map((run: RunResult | RejectedResponse): SkipReason | RunResult => {
    if ('refused' in run || !fitsOptions(vector, optionsNamed(run.header.options ?? [])))
      return 'options'
    return run.failure === undefined && (run.skipped !== 0 || !showsState(run))
      ? 'unreachable'
      : run
  })(await executeRun(harness, vectorPlan(vector, shapes)))
}

const testVectors = async (
  campaign: Campaign,
  vectors: readonly AdapterVector[],
): AdapterResult<void> => {
  const { harness, settings, results } = campaign
  // The gallery shows which fields the adapter's messages have.
  const learned = results.gallery
    ? E.right(undefined)
    : await runGallery(harness.client, gallery, true)
  if (E.isLeft(learned)) return learned
  const tally: Required<FuzzResults>['vectors'] = (results.vectors = { passed: 0, skipped: {} })
  for (const [k, vector] of vectors.entries()) {
    settings.onProgress(`running vector ${k + 1} of ${vectors.length}`)
    const outcome = await testVector(campaign, vector)
    if (E.isLeft(outcome)) return outcome
    const run = outcome.right
    if (typeof run === 'string') tally.skipped[run] = (tally.skipped[run] ?? 0) + 1
    else if (run.failure === undefined) tally.passed++
    else {
      results.finding = { source: `vector ${vector.id}`, run, foundAfterMs: campaign.elapsedMs() }
      break
    }
  }
  return E.right(undefined)
}

/** The number of refused clusters in a row after which the search gives up. */
const MAX_REFUSALS = 1000

const search = async (campaign: Campaign, supported: SupportedClusters): AdapterResult<void> => {
  const { harness, settings, results } = campaign
  const counts: SituationCounts = new Map()
  const plans = searchPlans(settings.seed, supported, counts)
  const tally = (results.search = { runs: 0, events: 0, situations: 0, refused: 0 })
  for (
    let refusals = 0;
    refusals < MAX_REFUSALS && (tally.runs === 0 || settings.continues(tally.runs));
  ) {
    settings.onProgress(
      `searching: ${tally.runs} runs, ${tally.events} events, ${counts.size} situations`,
    )
    const outcome = await executeRun(harness, plans.next().value)
    if (E.isLeft(outcome)) return outcome
    const run = outcome.right
    if ('refused' in run) {
      tally.refused++
      refusals++
      continue
    }
    refusals = 0
    Object.assign(tally, {
      runs: tally.runs + 1,
      events: tally.events + run.lines.length,
      situations: counts.size,
    })
    addRun(results.totals, run)
    if (run.failure !== undefined) {
      results.finding = await shrink(campaign, `run ${tally.runs} of seed ${settings.seed}`, run)
      break
    }
  }
  return E.right(undefined)
}

/** Runs the phases until one finds a bug. Returns a `Left` if the adapter breaks the protocol. */
export const fuzz = async (
  harness: Harness,
  settings: FuzzSettings,
  vectors: readonly AdapterVector[],
): AdapterResult<FuzzResults> => {
  const campaign = startCampaign(harness, settings)
  const { results } = campaign
  const probed = await probe(campaign.harness.client)
  if (E.isLeft(probed))
    return E.map((failure: RunFailure) => {
      const run = uncheckedRun(headerOf(campaign.lastCluster()), [], failure)
      return {
        ...results,
        finding: { source: 'the first requests', run, foundAfterMs: campaign.elapsedMs() },
      }
    })(asRunFailure(probed.left))
  const supported = (results.supported = probed.right)
  const phases: Readonly<Record<FuzzPhase, () => AdapterResult<void>>> = {
    gallery: () => testGallery(campaign, gallery),
    vectors: () => testVectors(campaign, vectors),
    search: () => search(campaign, supported),
  }
  for (const phase of PHASES) {
    if (!settings.phases.includes(phase) || results.finding || supported.sizes.length === 0)
      continue
    const outcome = await phases[phase]()
    if (E.isLeft(outcome)) return outcome
  }
  return E.right(results)
}

/** A trace whose inputs are to be replayed. */
export interface SavedRun {
  readonly file: string
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

const describeSkips = ({ skipped = 0 }: RunResult): string | undefined =>
  skipped === 0
    ? undefined
    : `the replay skipped ${skipped} of its inputs, so it may have missed the bug; run fuzz without a trace to search again`

/** Replays one trace. Returns the reason that the replay cannot pass, if there is one. */
const replayRun = async (
  campaign: Campaign,
  tally: Required<FuzzResults>['replay'],
  { file, header, lines }: SavedRun,
): AdapterResult<string | undefined> => {
  const { harness, results } = campaign
  const test = replayNoteOf(header).gallery
  if (test !== undefined) {
    const tested = await testGallery(
      campaign,
      gallery.filter(({ name }) => name === test),
    )
    const [bug] = results.gallery ?? []
    const why = bug?.verdict === 'not tested' ? bug.why : undefined
    return E.as(tested, bug === undefined ? `the gallery has no test named ${test}` : why)
  }
  const outcome = await executeRun(harness, replayPlan(header, lines))
  if (E.isLeft(outcome)) return outcome
  const run = outcome.right
  if ('refused' in run) return E.right(`the adapter refused the cluster: ${run.refused}`)
  tally.inputs += run.scheduled
  tally.skippedInputs += run.skipped ?? 0
  addRun(results.totals, run)
  if (run.failure !== undefined)
    results.finding = { source: file, run, foundAfterMs: campaign.elapsedMs() }
  if (run.scheduled === 0) return E.right('none of its inputs is enabled')
  if (!showsState(run)) return E.right(TOO_LITTLE)
  return E.right(run.results?.conformance?.stop?.reason ?? describeSkips(run))
}

/** Replays traces until one fails. Returns a `Left` if the adapter breaks the protocol. */
export const replayRuns = async (
  harness: Harness,
  settings: FuzzSettings,
  traces: readonly SavedRun[],
): AdapterResult<FuzzResults> => {
  const campaign = startCampaign(harness, settings)
  const { results } = campaign
  const tally = (results.replay = { traces: 0, inputs: 0, skippedInputs: 0, gaps: [] as string[] })
  for (const trace of traces) {
    settings.onProgress(`replaying ${trace.file}`)
    const gap = await replayRun(campaign, tally, trace)
    if (E.isLeft(gap)) return gap
    tally.traces++
    if (results.finding !== undefined) break
    if (gap.right !== undefined) tally.gaps.push(`${trace.file}: ${gap.right}`)
  }
  return E.right(results)
}

/** The largest share of runs in which the conformance search may stop early without affecting the verdict. */
const MAX_STOPPED_SHARE = 0.1

/** Returns the reason why the results show too little to pass, or undefined if they show enough. */
export const findInconclusiveness = (results: FuzzResults): string | undefined => {
  const { totals, gallery: bugs = [], vectors, replay } = results
  if (replay !== undefined) return replay.gaps[0]
  if (results.search === undefined) {
    const tested =
      bugs.filter(({ verdict }) => verdict !== 'not tested').length + (vectors?.passed ?? 0)
    return tested === 0 ? 'no test could run' : undefined
  }
  if (totals.runs === 0) return 'the adapter refused every cluster'
  if (totals.stopped > MAX_STOPPED_SHARE * totals.runs)
    return `the conformance search stopped early in ${totals.stopped} of ${totals.runs} runs: ${totals.stopReason ?? ''}`
  return 2 * Math.min(totals.monitored, totals.recovered) < totals.runs ? TOO_LITTLE : undefined
}

export const fuzzVerdict = (results: FuzzResults): Verdict => {
  if (results.finding !== undefined) return 'failed'
  return findInconclusiveness(results) === undefined ? 'passed' : 'inconclusive'
}
