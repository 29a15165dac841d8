/** Implements `fuzz --jobs`. The main process is the first job, and it distributes the work among the others. */
import { setImmediate } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { constVoid, pipe } from 'fp-ts/lib/function.js'
import type { Harness } from '../../fuzz/AdapterRun.ts'
import { addResults } from '../../fuzz/addResults.ts'
import {
  emptyResults,
  type FuzzJobs,
  type FuzzResults,
  type FuzzSettings,
} from '../../fuzz/Campaign.ts'
import type { AdapterClient, AdapterFailure } from '../../fuzz/Client.ts'
import type { FuzzFinding } from '../../fuzz/Findings.ts'
import { searchSeed } from '../../fuzz/Fuzz.ts'
import type { InitRequest } from '../../trace/Adapter.ts'
import type { Io } from '../io/Io.ts'
import { type FuzzOptions, stoppable } from './FuzzOptions.ts'
import { type FuzzJob, startJob } from './Job.ts'
import { serveHere } from './JobServer.ts'

/** A job has its next task at hand, because the main process is often too busy to send one at once. */
const TASKS_PER_JOB = 2

/**
 * The time for which the jobs stay in the main process, unless they are to search. A new process spends its first
 * seconds compiling the checker, so short work is faster if one process checks while the other adapters respond.
 */
const SHORT_WORK_MS = 5000

/** Keeps each job supplied with tasks from the time that it is ready. */
const createFeeder = () => {
  const active = new Set<FuzzJob>()
  const free: FuzzJob[] = []
  let startNext: Parameters<FuzzJobs['feed']>[0] = () => undefined
  const supply = (...freed: readonly FuzzJob[]): void => {
    for (const job of [...free.splice(0), ...freed].filter((each) => active.has(each)))
      if (startNext(job.perform)?.then(() => supply(job)) === undefined) free.push(job)
  }
  return {
    add: (job: FuzzJob): FuzzJob => {
      active.add(job)
      void job.ready.then(() => supply(...Array.from({ length: TASKS_PER_JOB }, () => job)))
      return job
    },
    remove: (job: FuzzJob): void => void active.delete(job),
    feed: (start: typeof startNext): void => {
      startNext = start
      supply()
    },
  }
}

type SearchOutcome = E.Either<AdapterFailure, FuzzResults>

/**
 * Waits for the searches, and returns the outcomes that count, in the order of their seeds. A failed job
 * ends the others, and so does a finding with `--fail-fast`.
 */
const awaitSearches = async (
  searches: readonly Promise<SearchOutcome>[],
  { failFast, runs }: FuzzOptions,
  stop: () => void,
): Promise<readonly SearchOutcome[]> => {
  const pending = new Map(searches.map((search, k) => [k, search.then((it) => [k, it] as const)]))
  const outcomes: SearchOutcome[] = []
  // Without a time limit, the finding must not depend on which job is faster.
  const isOrdered = failFast === true && runs !== undefined
  while (pending.size > 0) {
    const [k, outcome] = await Promise.race(
      [...pending.values()].slice(0, isOrdered ? 1 : undefined),
    )
    pending.delete(k)
    outcomes[k] = outcome
    // The other jobs may be shrinking findings, which are worth waiting for.
    if (E.isLeft(outcome)) stop()
    else if (failFast && outcome.right.findings.length > 0) break
  }
  return outcomes.flat()
}

const sumOf = (all: readonly FuzzResults[]): FuzzResults => {
  const sum = emptyResults()
  for (const results of all) addResults(sum, results)
  return sum
}

export interface JobSetup {
  readonly options: FuzzOptions
  /** True if the command has a search. */
  readonly searches: boolean
  /** The arguments of a job's process. */
  readonly args: readonly string[]
  /** Receives the findings of each seed's search. */
  readonly onFinding: (finding: FuzzFinding, seed: number) => Promise<void>
}

/**
 * Starts the further jobs. `connect` adds them to the harness and the settings of the main one. The caller
 * must call `close`.
 */
export const startJobs = (io: Io, { options, searches, args, onFinding }: JobSetup) => {
  // An adapter's command may compile it, so the copies wait until the first one has responded.
  const { promise: firstCluster, resolve: onResponse } = Promise.withResolvers<InitRequest>()
  let saved = Promise.resolve()
  const save = (seed: number) => (finding: FuzzFinding) =>
    (saved = saved.then(() => onFinding(finding, seed)))
  const { add, remove, feed } = createFeeder()
  const seedOf = (k: number): number => options.seed + k + 1
  const startProcess = (k: number, cluster: Promise<InitRequest>): FuzzJob => {
    const onFound = (finding: FuzzFinding): void => void save(seedOf(k))(finding)
    return startJob(k + 2, (to) => io.startCopy(args, to), cluster, onFound)
  }
  const startHere = (k: number, cluster: Promise<InitRequest>): FuzzJob =>
    startJob(k + 2, (to) => serveHere(io, options, to), cluster, constVoid)
  const jobs = Array.from({ length: options.jobs - 1 }, (_, k) =>
    add((searches ? startProcess : startHere)(k, firstCluster)),
  )
  let movesAtMs = searches ? Infinity : io.now() + SHORT_WORK_MS
  const moveToProcesses = (): void => {
    movesAtMs = Infinity
    for (const [k, job] of [...jobs].entries()) {
      remove(job)
      const closed = job.ready.then(job.idle).then(job.close)
      jobs.push(
        add(
          startProcess(
            k,
            closed.then(() => firstCluster),
          ),
        ),
      )
    }
  }
  const poll = (): Promise<void> => {
    if (io.now() >= movesAtMs) moveToProcesses()
    return setImmediate()
  }
  const connect = (harness: Harness, settings: FuzzSettings): readonly [Harness, FuzzSettings] => {
    const begin: AdapterClient['begin'] = async (cluster) => {
      const response = await harness.client.begin(cluster)
      if (E.isRight(response)) onResponse(cluster)
      return response
    }
    const search: FuzzJobs['search'] = async (start) => {
      let isStopped = false
      const own = { ...stoppable(settings, () => isStopped), onFinding: save(options.seed) }
      const all = [
        searchSeed(harness, own, start),
        ...jobs.map((job, k) => job.search(start, seedOf(k))),
      ]
      const outcomes = await awaitSearches(all, options, () => {
        isStopped = true
        for (const job of jobs) job.stopSearch()
      })
      return pipe(E.sequenceArray(outcomes), E.map(sumOf))
    }
    return [
      { ...harness, client: { ...harness.client, begin } },
      { ...settings, jobs: { feed, poll, search } },
    ]
  }
  const close = async (): Promise<void> => {
    await Promise.all(jobs.map((job) => job.close()))
    await saved
  }
  return { connect, close }
}
