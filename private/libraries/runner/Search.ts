/**
 * Searches for bugs in a library. Unlike `fuzz`, the search continues after a run that shows a known
 * bug. It saves the first runs of each kind of failure in `build/libraries/traces`.
 */
import { cpSync, existsSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import {
  executeRun,
  type Harness,
  type RunPlan,
  type RunResult,
} from '../../../src/fuzz/AdapterRun.ts'
import { type AdapterFailure, createClient } from '../../../src/fuzz/Client.ts'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import { type GalleryResults, runGallery } from '../../../src/fuzz/gallery/GalleryRun.ts'
import { createPlayback } from '../../../src/fuzz/gallery/Playback.ts'
import { probe, searchPlans } from '../../../src/fuzz/search/Plans.ts'
import type { RuleOutcome } from '../../../src/safety/Coverage.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'
import { MAX_LINE_LENGTH } from '../../../src/trace/Read.ts'
import { headerText, lineText } from '../../../src/trace/Write.ts'
import { goldenTracesFor } from '../../../test/fuzz/GoldenReplay.ts'
import { falseDeclarations } from '../../../test/integrations/recorders/Declarations.ts'
import { checkFiles, tracesIn } from '../../../test/integrations/recorders/suites/CheckOutput.ts'
import { BUILD_ROOT, emptyDirectory } from '../../../test/integrations/recorders/suites/Tools.ts'
import { attributedFailure, attributedTraceFailure, isExplained } from './Attribution.ts'
import type { Library, SteppedHarness, ThreadedHarness } from './Library.ts'
import { checkRecordings, copyRecording } from './Recordings.ts'
import { TIMEOUT_SECONDS } from './Tools.ts'

type Counts = Record<string, number>

export interface SearchTotals {
  runs: number
  events: number
  /** The number of runs without a verdict. */
  inconclusive: number
  /** The number of served reads that were checked, against the specification or for freshness. */
  reads: number
  /** The number of steps per action of the specification. */
  readonly actions: Counts
  /** The number of runs per first failure. */
  readonly failures: Counts
}

interface Search {
  readonly library: Library
  readonly seed: number
  readonly continues: (runs: number) => boolean
  readonly totals: SearchTotals
  /** The faults of the harness or the recorder. */
  readonly problems: string[]
}

interface RunSummary {
  readonly events: number
  readonly actions: Readonly<Counts>
  readonly freshness: RuleOutcome | undefined
  readonly failure: string | undefined
  readonly isInconclusive: boolean
}

/** The number of runs to save for each kind of failure. */
const SAVED_RUNS = 20

/** The number of passing runs in which an adapter's recorder is checked as well. */
const RECORDED_RUNS = 6

/** Returns the directory that holds the traces of a library's last search. */
export const traceDirectoryOf = ({ id }: Library): string => join(BUILD_ROOT, 'traces', id)

/** Returns the names to accept. `check` must report a conditional one for a threaded library. */
const acceptedDeviations = ({
  accepted,
  acceptedIf = {},
  isThreaded,
}: Library): readonly string[] =>
  Object.keys(accepted).filter(
    (name) => !(isThreaded && name in acceptedIf) && !gallery.some((test) => test.name === name),
  )

/**
 * Returns the number of reads that a run served and that were checked. A trace can mark a read as
 * served without a step of the specification, and only the safety monitor sees such a read.
 */
export const checkedReads = ({ actions, freshness }: Pick<RunSummary, 'actions' | 'freshness'>) =>
  Math.max(
    (actions['ServeRead'] ?? 0) + (actions['ServeLeaseRead'] ?? 0),
    freshness === undefined ? 0 : freshness.held + freshness.violated,
  )

/** Adds a run to the totals. Returns the path under which to save it, if it is among the first of its kind. */
const addRun = ({ library, totals }: Search, run: RunSummary): string | undefined => {
  const { events, actions, failure, isInconclusive } = run
  totals.runs++
  totals.events += events
  totals.reads += checkedReads(run)
  for (const [name, n] of Object.entries(actions))
    totals.actions[name] = (totals.actions[name] ?? 0) + n
  if (failure === undefined && !isInconclusive) return undefined
  const nth =
    failure === undefined
      ? ++totals.inconclusive
      : (totals.failures[failure] = (totals.failures[failure] ?? 0) + 1)
  return nth <= SAVED_RUNS
    ? join(traceDirectoryOf(library), `${failure ?? 'inconclusive'}-${nth}`)
    : undefined
}

const orThrow = E.getOrElseW(({ message, request, stderr }: AdapterFailure) => {
  throw new Error(`the adapter failed: ${message}\nrequest: ${request}\n${stderr}`)
})

const recorderDirectoryOf = (library: Library): string =>
  resolve(traceDirectoryOf(library), 'recorder')

const connect = async (library: Library, adapter: string) => {
  const command = `export RAFT_TRACE='${recorderDirectoryOf(library)}'; ${adapter}`
  const client = createClient(() => spawnAdapter(command, MAX_LINE_LENGTH), {
    initTimeout: TIMEOUT_SECONDS,
    responseTimeout: TIMEOUT_SECONDS,
  })
  const specFor = createSpecCache(await raftSpecification())
  return { client, specFor, policy: { accept: acceptedDeviations(library) } }
}

const saveRun = (path: string, { header, lines }: RunResult): void =>
  writeFileSync(`${path}.ndjson`, [headerText(header), ...lines.map(lineText), ''].join('\n'))

/** Executes a plan. If no known bug explains its failure, saves the run under `name` and returns a message. */
const checkPlan = async (library: Library, harness: Harness, plan: RunPlan, name: string) => {
  const run = orThrow(await executeRun(harness, plan))
  if ('refused' in run) return []
  const failure = attributedFailure(library, run, harness.specFor(run.header))
  if (failure === undefined || isExplained(library, failure)) return []
  const path = join(traceDirectoryOf(library), name)
  saveRun(path, run)
  return [`${path}: no known bug explains ${failure}`]
}

/** Returns a message for each of the gallery's runs whose failure no known bug explains. */
const checkGalleryRuns = async (
  library: Library,
  harness: Harness,
  { recorded }: GalleryResults,
) => {
  const problems: string[] = []
  for (const [name, runs] of recorded)
    for (const [k, each] of runs.entries()) {
      const { plan, client } = createPlayback(each, undefined)
      problems.push(...(await checkPlan(library, { ...harness, client }, plan, `${name}-${k + 1}`)))
    }
  return problems
}

/** Returns the outcome of each gallery test. With `checksSteps`, also checks the runs as `fuzz` does. */
export const testGallery = async (
  library: Library,
  { adapter }: SteppedHarness,
  checksSteps: boolean,
) => {
  const harness = await connect(library, adapter)
  const results = orThrow(
    await runGallery(harness.client, gallery, false).finally(harness.client.close),
  )
  return {
    outcomes: Object.fromEntries(
      results.bugs.map((it) => [it.name, 'why' in it ? it.why : it.verdict]),
    ),
    problems: checksSteps ? await checkGalleryRuns(library, harness, results) : [],
  }
}

/** Returns a message for each golden trace whose failure no known bug explains. */
export const replayGolden = async (library: Library, { adapter }: SteppedHarness) => {
  const harness = await connect(library, adapter)
  const problems: string[] = []
  try {
    for (const { name, plan } of goldenTracesFor(OPTIONS))
      problems.push(...(await checkPlan(library, harness, plan, basename(name))))
  } finally {
    await harness.client.close()
  }
  return problems
}

const searchStepped = async (search: Search, { adapter, hasRecorder }: SteppedHarness) => {
  const { library, seed, continues, totals } = search
  const live = recorderDirectoryOf(library)
  const harness = await connect(library, adapter)
  const { client, specFor } = harness
  const recordings: string[] = []
  try {
    const plans = searchPlans(seed, orThrow(await probe(client)), new Map())
    while (continues(totals.runs)) {
      const run = orThrow(await executeRun(harness, plans.next().value))
      if ('refused' in run) continue
      const { header, lines, results } = run
      const failure = attributedFailure(library, run, specFor(header))
      const path = addRun(search, {
        events: lines.length,
        actions: results?.conformance?.coverage.actions ?? {},
        freshness: results?.safety.rules.ReadFreshness,
        failure,
        isInconclusive: !run.hasRecovered,
      })
      if (path !== undefined) saveRun(path, run)
      const isRecorded = hasRecorder && !existsSync(join(live, 'torn'))
      if (isRecorded && failure === undefined && recordings.length < RECORDED_RUNS) {
        recordings.push(`${live}-${totals.runs}`)
        copyRecording(live, `${live}-${totals.runs}`, lines)
      }
    }
  } finally {
    await client.close()
  }
  if (hasRecorder)
    search.problems.push(...(await checkRecordings(library, recordings, harness.policy.accept)))
}

const searchThreaded = async (search: Search, { record }: ThreadedHarness) => {
  const { library, seed, continues, totals, problems } = search
  const directory = resolve(traceDirectoryOf(library), 'last')
  while (continues(totals.runs)) {
    await record(emptyDirectory(directory), seed + totals.runs)
    const files = tracesIn(directory)
    for (const output of await checkFiles(files, acceptedDeviations(library))) {
      const { events, coverage, rules, verdict } = output
      const failure = attributedTraceFailure(library, output)
      const isInconclusive = verdict === 'inconclusive'
      const path = addRun(search, {
        events,
        actions: coverage.actions,
        freshness: rules.ReadFreshness,
        failure,
        isInconclusive,
      })
      if (path !== undefined) cpSync(directory, path, { recursive: true })
      // A bug in the library can look like a missing line, so only passing runs are audited.
      if (verdict === 'passed') problems.push(...(await falseDeclarations(files)))
    }
  }
}

/**
 * Runs a library's harness for as long as `continues` returns true. Returns the totals, and a message
 * for each fault of the harness. Throws if the harness cannot run.
 */
export const searchLibrary = async (
  library: Library,
  harness: SteppedHarness | ThreadedHarness,
  settings: Pick<Search, 'seed' | 'continues'>,
): Promise<Pick<Search, 'totals' | 'problems'>> => {
  const totals = { runs: 0, events: 0, inconclusive: 0, reads: 0, actions: {}, failures: {} }
  const search: Search = { library, ...settings, totals, problems: [] }
  emptyDirectory(traceDirectoryOf(library))
  await ('adapter' in harness ? searchStepped(search, harness) : searchThreaded(search, harness))
  return search
}
