/**
 * Performs a phase as a sequence of tasks, which several jobs can share. A run depends
 * on the findings before it, so a task that starts early has to assume that the earlier tasks find nothing.
 * Its outcome is committed in order, and the task is repeated if that assumption has made a difference.
 */
import * as E from 'fp-ts/lib/Either.js'
import { addResults } from './addResults.ts'
import type { Harness } from './AdapterRun.ts'
import {
  type Campaign,
  type FuzzSettings,
  type PerformTask,
  startCampaign,
  type TaskOutcome,
  type TaskRequest,
} from './Campaign.ts'
import type { AdapterResult } from './Client.ts'

/** Each hang takes the full time limit, so the remaining runs of a phase are skipped after this many. */
export const MAX_HANGS = 3

/** The number of hangs so far in a phase. */
export interface HangCount {
  hangs: number
}

/** A kind of task. Its input and its value must be plain data, which can be sent to another process. */
export interface TaskKind<Input, Value> {
  readonly name: string
  /** Receives a campaign of its own, which starts with empty results. */
  readonly perform: (campaign: Campaign, input: Input, phase: HangCount) => AdapterResult<Value>
}

/** Performs one task. Its findings are left for the main campaign to shrink, so that none is shrunk twice. */
export const performTask = async (
  harness: Harness,
  { jobs: _jobs, ...settings }: FuzzSettings,
  kind: TaskKind<never, unknown>,
  { input, history, hangs }: TaskRequest,
): Promise<TaskOutcome> => {
  const own = startCampaign(harness, settings, history)
  const findings: TaskOutcome['findings'][number][] = []
  const { results, takenAsNew } = own
  const report: Campaign['report'] = (finding, treatment) => {
    results.findings.push(finding)
    findings.push({ finding, treatment })
    return Promise.resolve()
  }
  const phase = { hangs }
  const value = await kind.perform({ ...own, report }, input as never, phase)
  const added = phase.hangs - hangs
  return { value, findings, results: { ...results, findings: [] }, takenAsNew, hangs: added }
}

interface TaskAttempt {
  readonly request: TaskRequest
  readonly finished: Promise<void>
  outcome?: TaskOutcome
}

/** Returns true if a task has finished, and would have another outcome if it started now. */
const isStale = (campaign: Campaign, { hangs }: HangCount, attempt: TaskAttempt): boolean => {
  const { request, outcome } = attempt
  if (outcome === undefined) return false
  const { known, reportsReads } = campaign.history()
  return (
    known.some((key) => outcome.takenAsNew.has(key)) ||
    reportsReads !== request.history.reportsReads ||
    (hangs !== request.hangs && hangs + outcome.hangs >= MAX_HANGS)
  )
}

const commit = async (campaign: Campaign, phase: HangCount, outcome: TaskOutcome) => {
  addResults(campaign.results, outcome.results)
  phase.hangs += outcome.hangs
  // The other jobs keep working during the shrinking, so they must know of every finding before it.
  for (const { finding } of outcome.findings) campaign.note(finding.source, finding.run)
  for (const { finding, treatment } of outcome.findings) await campaign.report(finding, treatment)
}

/** Returns a queue that takes an item from `source` only when it is needed. */
const lazyQueue = <A>(source: Iterable<A>) => {
  const iterator = source[Symbol.iterator]()
  const items: A[] = []
  return {
    at: (position: number): A | undefined => {
      const next = position < items.length ? undefined : iterator.next()
      if (next?.done === false) items.push(next.value)
      return items[position]
    },
    shift: (): void => void items.shift(),
  }
}

/** Limits the outcomes that wait in memory for a slow task to finish. */
const MAX_TASKS_AHEAD = 512

/**
 * Performs a task for each input, until the campaign is over. The effect is the same with any number of
 * jobs. Returns a `Left` if the adapter breaks the protocol.
 *
 * @param onValue receives the values in order. It may return inputs that replace the remaining ones.
 */
export const performTasks = async <Input extends object, Value>(
  campaign: Campaign,
  kind: TaskKind<Input, Value>,
  inputs: Iterable<Input>,
  onValue: (value: Value, input: Input) => Iterable<Input> | undefined = () => undefined,
  phase: HangCount = { hangs: 0 },
): AdapterResult<void> => {
  const { given, settings } = campaign
  const attempts = new Map<Input, TaskAttempt>()
  let queue = lazyQueue(inputs)
  const start = (input: Input, perform: PerformTask): Promise<void> => {
    const request = { kind: kind.name, input, history: campaign.history(), hangs: phase.hangs }
    const finished = perform(request).then((outcome) => void (attempt.outcome = outcome))
    const attempt: TaskAttempt = { request, finished }
    attempts.set(input, attempt)
    return finished
  }
  const validAttempt = (input: Input): TaskAttempt | undefined => {
    const attempt = attempts.get(input)
    return attempt && !isStale(campaign, phase, attempt) ? attempt : undefined
  }
  const startNext = (perform: PerformTask): Promise<void> | undefined => {
    for (let k = 0, input; k < MAX_TASKS_AHEAD && (input = queue.at(k)); k++)
      if (validAttempt(input) === undefined) return start(input, perform)
    return undefined
  }
  const performHere: PerformTask = (request) => performTask(given, settings, kind, request)
  try {
    for (let input; !campaign.isOver() && (input = queue.at(0));) {
      const attempt = validAttempt(input)
      if (attempt?.outcome === undefined) {
        const here = startNext(performHere)
        settings.jobs?.feed(startNext)
        await (here ?? attempt?.finished)
        await settings.jobs?.poll()
        continue
      }
      queue.shift()
      attempts.delete(input)
      await commit(campaign, phase, attempt.outcome)
      const { value } = attempt.outcome
      if (E.isLeft(value)) return value
      const replacement = onValue(value.right as Value, input)
      if (replacement !== undefined) queue = lazyQueue(replacement)
    }
    return E.right(undefined)
  } finally {
    settings.jobs?.feed(() => undefined)
  }
}
