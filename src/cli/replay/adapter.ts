/**
 * Implements `replay --adapter`, which sends inputs to an implementation in any language and checks
 * its responses against the specification (model-based testing).
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import type { OptionName } from '../../raft/Server.ts'
import { recordedSchedule } from '../../adapter/RecordedSchedule.ts'
import {
  createRun,
  type RunFailure,
  type AdapterRun,
  type RunReport,
} from '../../adapter/AdapterRun.ts'
import type { Schedule } from '../../adapter/Schedule.ts'
import { sumReports, type RunTotals } from '../../adapter/RunTotals.ts'
import { randomWalk } from '../../adapter/RandomWalk.ts'
import { createSpecCache } from '../../check/RaftModel.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import { findPolicyError } from '../../check/Verdict.ts'
import {
  adapterResultsToJson,
  showAdapterResults,
  type AdapterResults,
  type FailedRun,
} from '../../report/Adapter.ts'
import { count, plural } from '../../report/Format.ts'
import { serverIds } from '../../sim/Config.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import {
  initText,
  inputText,
  readReadyResponse,
  readStepResponse,
  resetText,
  type InitRequest,
  type ReadyResponse,
} from '../../trace/Adapter.ts'
import { FORMAT, VERSION, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import { findOptionConflict } from '../../raft/OptionConflicts.ts'
import { headerText, lineText } from '../../trace/write.ts'
import { VERDICT_CODES } from '../check/check.ts'
import type { AdapterProcess } from '../io/adapterProcess.ts'
import type { ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { progress } from '../progress.ts'
import { printJson, reportProblem } from '../Subcommand.ts'
import { openTraceFile, type TraceOptions } from '../traceFiles.ts'

export interface AdapterOptions extends TraceOptions {
  readonly adapter: string
  readonly walks: number
  readonly steps: number
  readonly seed: number
  readonly servers: number
  readonly options: readonly OptionName[]
  readonly accept: readonly string[]
  readonly waive: readonly string[]
  readonly strict?: boolean
  readonly verbose?: boolean
  /** The time limit for `init` and `reset` requests, in seconds. */
  readonly initTimeout: number
  /** The time limit for each request other than `init` and `reset`, in seconds. */
  readonly responseTimeout: number
  readonly maxLineLength: number
  readonly save?: string
}

/** The plan for one run, consisting of the cluster to create and the source of its inputs. */
interface RunPlan {
  readonly name: string
  readonly cluster: InitRequest
  readonly schedule: Schedule
}

/** The maximum number of events in a replayed trace, which must fit in memory. */
const MAX_EVENTS = 100_000

const planFromFile = async (
  io: Io,
  file: string,
  options: AdapterOptions,
): Promise<Either<Problem, RunPlan>> => {
  const opened = await openTraceFile(io, file, options.itfOptions)
  if (isLeft(opened)) return opened
  const { header, batches } = opened.right
  const lines: TraceLine[] = []
  for await (const batch of batches) {
    if (isLeft(batch)) return batch
    for (const { line, number } of batch.right.lines)
      if (lines.push(line) > MAX_EVENTS)
        return left({
          file,
          line: number,
          message: `the trace has more than ${count(MAX_EVENTS)} events, the limit for --adapter; shorten the trace`,
        })
  }
  const { servers, initialVoters, maxSessions, options: named } = header
  if (header.initial !== undefined)
    return left({
      file,
      line: 1,
      message:
        'the header sets "initial", but an adapter always starts in the initial state; use a trace without "initial"',
    })
  return right({
    name: file,
    cluster: {
      servers,
      ...(initialVoters && { initialVoters }),
      ...(maxSessions && { maxSessions }),
      options: named ?? [],
    },
    schedule: recordedSchedule(lines),
  })
}

const planFromSeed = (seed: number, options: AdapterOptions): RunPlan => ({
  name: `seed ${seed}`,
  cluster: {
    servers: serverIds(options.servers),
    options: options.options,
  },
  schedule: randomWalk(seed, options.steps),
})

async function* runPlans(
  io: Io,
  files: readonly string[],
  options: AdapterOptions,
): AsyncIterable<Either<Problem, RunPlan>> {
  for (const file of files) yield await planFromFile(io, file, options)
  if (files.length === 0)
    for (let k = 0; k < options.walks; k++) yield right(planFromSeed(options.seed + k, options))
}

const headerOf = (
  cluster: InitRequest,
  ready: ReadyResponse,
  { accept, waive }: AdapterOptions,
): TraceHeader => ({
  format: FORMAT,
  version: VERSION,
  ...cluster,
  ...(ready.implementation && { implementation: ready.implementation }),
  options: ready.options ?? cluster.options,
  accept: [...(ready.accept ?? []), ...accept],
  ...(waive.length > 0 && { waive }),
  // Every step and every delivery is a request to the adapter, one at a time.
  complete: ['steps', 'received'],
  order: 'real-time',
})

/**
 * Sends a request to the adapter and parses the response. Returns the parsed response and the raw
 * line. If the process fails or the response is invalid, returns a message that quotes the request.
 */
export const sendRequest = async <A>(
  adapter: AdapterProcess,
  request: string,
  timeoutSeconds: number,
  parse: (line: string) => Either<string, A>,
): Promise<Either<string, readonly [response: A, line: string]>> => {
  const line = await adapter.request(request, timeoutSeconds)
  if (line._tag === 'Left') return left(`the process ${line.left}; the request was ${request}`)
  const response = parse(line.right)
  return response._tag === 'Left'
    ? left(`${response.left}; the request was ${request}`)
    : right([response.right, line.right])
}

interface CompletedRun {
  readonly header: TraceHeader
  readonly run: AdapterRun
  readonly report: RunReport
  readonly ended?: FailedRun
}

/**
 * Sends inputs until the schedule is finished or the run fails. Returns the run's report and, if it
 * failed, the last request and response. Returns an error message if the adapter breaks the
 * protocol.
 */
const drive = async (
  adapter: AdapterProcess,
  { name }: RunPlan,
  run: AdapterRun,
  timeoutSeconds: number,
): Promise<Either<string, Pick<CompletedRun, 'report' | 'ended'>>> => {
  let last = { request: '', response: '' }
  let failure: RunFailure | undefined
  for (let input; failure === undefined && (input = run.next()) !== undefined;) {
    const request = inputText(input)
    const received = await sendRequest(adapter, request, timeoutSeconds, readStepResponse)
    if (isLeft(received)) return received
    const [step, response] = received.right
    last = { request, response }
    failure = run.checkReply(input, step)
  }
  if (failure?.kind === 'invalid') return left(`${failure.why}; the request was ${last.request}`)
  const report = run.finish()
  // Some violations are found only when the run has ended.
  const ending = report.verdict === 'failed' ? ({ kind: 'checked' } as const) : failure
  return right({
    report,
    ...(ending && { ended: { name, ending, report, lines: run.lines(), ...last } }),
  })
}

/** The state shared by all runs of one adapter. */
interface Session {
  readonly adapter: AdapterProcess
  readonly specFor: (header: TraceHeader) => CompiledSpec
  readonly options: AdapterOptions
  /**
   * The last `init` request that the adapter did not decline. If the next run needs an identical
   * `init`, it sends `reset` instead.
   */
  lastInit: string
}

/**
 * Executes one run. Returns `{ refused }` with the reason if the adapter does not support the
 * cluster, or an error message if the adapter breaks the protocol.
 */
const executeRun = async (
  session: Session,
  plan: RunPlan,
): Promise<Either<string, CompletedRun | { readonly refused: string }>> => {
  const { adapter, specFor, options } = session
  const init = initText(plan.cluster)
  const request = session.lastInit === init ? resetText : init
  const initialized = await sendRequest(adapter, request, options.initTimeout, readReadyResponse)
  if (initialized._tag === 'Left') return initialized
  const [ready] = initialized.right
  session.lastInit = 'refused' in ready ? '' : init
  if ('refused' in ready) return right(ready)
  const header = headerOf(plan.cluster, ready, options)
  const conflict = findOptionConflict(header.options ?? []) ?? findPolicyError(header)
  if (conflict !== undefined) return left(`${conflict}; the request was ${request}`)
  const run = createRun(specFor(header), header, ready.does, plan.schedule, {
    strict: options.strict === true,
  })
  const ended = await drive(adapter, plan, run, options.responseTimeout)
  return ended._tag === 'Left' ? ended : right({ header, run, ...ended.right })
}

const save = (
  io: Io,
  file: string,
  { header, run }: CompletedRun,
): Promise<Either<Problem, void>> =>
  io.writeText(file, `${[headerText(header), ...run.lines().map(lineText)].join('\n')}\n`)

interface Outcome {
  /** The last run that was executed, whether it passed or failed. Declined runs do not count. */
  readonly last?: CompletedRun
  readonly reports: readonly RunReport[]
  /** The Raft options that were enabled in at least one run. */
  readonly options: readonly OptionName[]
  /** The runs whose cluster the adapter does not support, each with the adapter's reason. */
  readonly declined: readonly (readonly [name: string, why: string])[]
}

/**
 * Executes the runs in order and stops after the first that does not pass. Returns a `Problem`
 * if a trace is invalid or the adapter breaks the protocol.
 */
const executeRuns = async (
  io: Io,
  session: Session,
  files: readonly string[],
): Promise<Either<Problem, Outcome>> => {
  const reports: RunReport[] = []
  const options = new Set<OptionName>()
  const declined: (readonly [string, string])[] = []
  const line = progress(io)
  let last: CompletedRun | undefined
  for await (const plan of runPlans(io, files, session.options)) {
    if (plan._tag === 'Left') return plan
    const { name } = plan.right
    line.update(() => `running ${name}, ${plural(reports.length, 'run')} completed`)
    const result = await executeRun(session, plan.right)
    line.clear()
    if (result._tag === 'Left') return left({ message: `${name}: ${result.left}` })
    if ('refused' in result.right) declined.push([name, result.right.refused])
    else {
      last = result.right
      reports.push(last.report)
      last.header.options?.forEach((option) => options.add(option))
      if (last.ended !== undefined) break
    }
  }
  return right({ reports, options: [...options], declined, ...(last && { last }) })
}

/** Returns the overall results. Short runs may be inconclusive as long as some run is not. */
const verdictOfRuns = (
  reports: readonly RunReport[],
  ended: FailedRun | undefined,
): Pick<AdapterResults, 'verdict' | 'safety'> => {
  if (ended !== undefined) {
    const { verdict, safety } = ended.report
    return { verdict: ended.ending.kind === 'checked' ? verdict : 'failed', safety: safety.safety }
  }
  const found = (['violates', 'no violation found'] as const).find((result) =>
    reports.some(({ safety }) => safety.safety === result),
  )
  return found
    ? { verdict: 'passed', safety: found }
    : { verdict: 'inconclusive', safety: 'inconclusive' }
}

/**
 * Returns an error message if the runs passed vacuously, because no input was sent, every message
 * was ignored, or no field was compared. Otherwise, returns undefined.
 */
const vacuityReason = (total: RunTotals): string | undefined => {
  if (total.driven === 0)
    return 'no input could be sent in any run; use a trace with actions that the implementation does not take automatically'
  const handles = Object.keys(total.coverage.actions).some((name) => name.startsWith('Handle'))
  if (total.lost > 0 && !handles)
    return 'the adapter ignored every message, so elections and log replication were not tested; make it deliver the messages to the servers'
  const compared = Object.keys(total.coverage.fields).some((name) => !name.startsWith('message.'))
  return compared
    ? undefined
    : 'nothing was compared because "state" and "sent" were empty in every response; make the adapter report them'
}

/** Returns a `Problem` for an adapter failure, with the adapter's last stderr output as details. */
export const adapterProblem = (message: string, stderrTail: string): Problem => ({
  message,
  ...(stderrTail !== '' && {
    details: ["last lines of the adapter's standard error:", ...stderrTail.trimEnd().split('\n')],
  }),
})

/**
 * Tests an implementation with the inputs from `files`, or with random walks if `files` is empty.
 * Stops at the first run that does not pass, prints the report, and returns the exit code.
 */
export const runAdapter = async (
  files: readonly string[],
  options: AdapterOptions,
  io: Io,
): Promise<ExitCode> => {
  const specFor = createSpecCache(await raftSpecification())
  const adapter = io.spawnAdapter(options.adapter, options.maxLineLength)
  const result = await executeRuns(io, { adapter, specFor, options, lastInit: '' }, files)
  await adapter.close()
  const fail = (message: string): Promise<ExitCode> =>
    reportProblem(io, options, adapterProblem(message, adapter.stderrTail()))
  if (result._tag === 'Left')
    return result.left.file === undefined
      ? fail(result.left.message)
      : reportProblem(io, options, result.left)
  const { last, reports, declined } = result.right
  if (last === undefined) return fail(`the adapter declined every run: ${declined[0]?.[1] ?? ''}`)
  const saved = options.save === undefined ? right(undefined) : await save(io, options.save, last)
  if (saved._tag === 'Left') return reportProblem(io, options, saved.left)
  const total = sumReports(reports)
  const reason = last.ended === undefined ? vacuityReason(total) : undefined
  if (reason !== undefined) return fail(reason)
  const { implementation } = last.header
  const { verdict, safety } = verdictOfRuns(reports, last.ended)
  const driven = {
    verdict,
    safety,
    policy: { ...last.header, strict: options.strict === true },
    ...(implementation && { implementation }),
    options: result.right.options,
    total,
    declined,
    ...(last.ended && { ended: last.ended }),
  }
  if (options.json) await printJson(io, adapterResultsToJson(driven))
  else await io.stdout(showAdapterResults(driven, options.verbose))
  return VERDICT_CODES[verdict]
}
