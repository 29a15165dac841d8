/** The `check` command, which validates traces against the TLA+ specification. */
import { Option } from 'commander'
import { isLeft, left } from 'fp-ts/lib/Either.js'
import type { Verdict } from '../../check/Verdict.ts'
import { defaultLimits } from '../../check/state/CheckerState.ts'
import { checkedTraceToJson, showCheckedTrace, type CheckedTrace } from '../../report/Check.ts'
import { count } from '../../report/Format.ts'
import { showModelTraceResult } from '../../report/ModelTraceResult.ts'
import { EXIT_FAILED, EXIT_OK, EXIT_INCONCLUSIVE, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { processTraces, type TraceHandler } from '../processTraces.ts'
import { acceptOption, itfOptionsOption } from '../raftOptions.ts'
import { libraryOption, specOption } from '../spec/specOptions.ts'
import { integer, reportProblem, subcommand, type Subcommand } from '../Subcommand.ts'
import { tracesArgument } from '../traceFiles.ts'
import type { ModelOptions } from './anyModel.ts'
import { htmlOption, junitOption, writeReports, type ReportOptions } from './checkReports.ts'
import { MAX_BUFFERED_LINES } from './divergenceFiles.ts'
import { checkSafety } from './checkSafety.ts'
import { follow } from './follow.ts'
import { prepareChecks, type CheckRunOptions, type RunCheck } from './checkRuns.ts'

type CheckOptions = CheckRunOptions &
  ReportOptions & { readonly follow?: boolean; readonly safetyOnly?: boolean }

const EXIT_CODES: Readonly<Record<Verdict['verdict'], ExitCode>> = {
  conforms: EXIT_OK,
  diverges: EXIT_FAILED,
  undecided: EXIT_INCONCLUSIVE,
}

/**
 * Groups `files` into runs, checks each run, and prints the results with `presenter`. Returns the
 * most severe exit code among the runs.
 */
export const checkEach = async (
  files: readonly string[],
  options: CheckRunOptions,
  io: Io,
  presenter: Omit<TraceHandler<CheckedTrace>, 'run'>,
): Promise<ExitCode> => {
  const runs = await prepareChecks(io, files, options)
  if (runs._tag === 'Left') return reportProblem(io, options, runs.left)
  const checks = runs.right
  return processTraces(io, [...checks.keys()], options.json, {
    run: async (name) => {
      const result = await (checks.get(name) as RunCheck)()
      const problem = options.following?.problem()
      return problem === undefined ? result : left(problem)
    },
    ...presenter,
  })
}

/** Checks Raft traces, prints the verdicts, writes any reports, and returns the exit code. */
export const runCheck = (
  files: readonly string[],
  options: CheckOptions,
  io: Io,
): Promise<ExitCode> =>
  checkEach(files, { ...options, ...(options.html !== undefined && { collect: 'steps' }) }, io, {
    exit: ({ verdict }) => EXIT_CODES[verdict.verdict],
    show: showCheckedTrace,
    toJson: checkedTraceToJson,
    report: (results) => writeReports(io, options, results),
  })

const checkWithModel = async (
  files: readonly string[],
  options: CheckOptions & ModelOptions,
  io: Io,
): Promise<ExitCode> => {
  if (options.model === undefined)
    return reportProblem(io, options, {
      message: '--spec, --library, and --mapping require --model',
    })
  // Imported lazily because checking a Raft trace does not need the TLA+ parser or model checker.
  const { checkAgainstModel, loadModel } = await import('./anyModel.ts')
  const model = await loadModel(io, options.model, options)
  if (model._tag === 'Left') return reportProblem(io, options, model.left)
  return processTraces(io, files, options.json, {
    run: (file) => checkAgainstModel(io, model.right, file, options.states),
    exit: ({ verdict }) => EXIT_CODES[verdict],
    show: showModelTraceResult,
    toJson: (result) => result,
  })
}

const modelOption = (): Option =>
  new Option('--model <cfg>', 'check the traces against this TLA+ model instead of Raft').conflicts(
    'itfOptions oneRun follow perLine accept explain prefix cause junit html'.split(' '),
  )

const safetyOnlyOption = (): Option =>
  new Option(
    '--safety-only',
    'run only the safety monitor, which ignores deviations and reports a violation only if the logged lines prove it',
  ).conflicts([
    ...['follow', 'perLine', 'states', 'accept', 'explain', 'prefix', 'cause', 'junit', 'html'],
    ...['model', 'spec', 'library', 'mapping'],
  ])

const runFollowing: typeof runCheck = async (files, options, io) => {
  const following = await follow(io, files)
  return isLeft(following)
    ? reportProblem(io, options, following.left)
    : runCheck(files, { ...options, following: following.right, oneRun: files.length > 1 }, io)
}

const prefixOption = (): Option =>
  new Option(
    '--prefix <file>',
    'if the trace diverges, write the lines before the divergence to a file',
  )

const causeOption = (): Option =>
  new Option(
    '--cause <file>',
    `if the trace diverges within ${count(MAX_BUFFERED_LINES)} events, write a minimized trace that reproduces the failure`,
  )

const presentation = {
  name: 'check',
  summary: 'check traces against the TLA+ specification of Raft',
  description: `Check a trace of a Raft implementation (raft-trace format, one JSON line per step)
against the TLA+ specification and the safety properties in Figure 3 of the Raft paper. If
the specification does not allow a step, the report shows the trace line and either the
condition that is false or the fields whose values are unexpected.

Each file normally holds one run and gets its own verdict. Servers can also write one file
each. Such files are detected automatically and merged into one run by matching sent and
received messages, so no timestamps are needed. To check several such runs at once, put
each run in its own directory.

In GitHub Actions, the command also adds annotations and a job summary automatically.
The report options can be combined.`,
  exits: {
    ok: 'every trace has at least one event and conforms',
    failed: 'a trace diverges: it violates a safety rule or has an unaccepted deviation',
    inconclusive: 'a trace is undecided: the checker reached a limit or the trace lacks detail',
  },
  examples: [
    ['raft-conformance check run.ndjson', 'check one trace'],
    [
      'raft-conformance check s1.ndjson s2.ndjson s3.ndjson',
      'check one run in which each server wrote its own file',
    ],
    [
      'raft-conformance check runs/*.ndjson --json',
      'check several runs and print the verdicts as JSON',
    ],
    [
      'raft-conformance check run.ndjson --cause cause.ndjson',
      'write a minimized trace that reproduces a failure',
    ],
    ['raft-conformance check run.ndjson --junit report.xml', 'write a test report for CI'],
    [
      'raft-conformance check run.ndjson --html run.html',
      'write a web page for stepping through the run',
    ],
    ['raft-conformance check --follow run/*.ndjson', 'check a cluster while it is running'],
    ['my-raft --trace | raft-conformance check -', 'read the trace from standard input'],
  ],
} as const

export const checkCommand: Subcommand = (io, finish) =>
  subcommand(presentation)
    .argument('<traces...>', tracesArgument)
    .addOption(safetyOnlyOption())
    .addOption(itfOptionsOption())
    .addOption(
      new Option('--one-run', 'treat the files as one run, with one file per server')
        .default(false)
        .conflicts('separateRuns'),
    )
    .addOption(new Option('--separate-runs', 'treat each file as a separate run').default(false))
    .addOption(
      new Option(
        '--follow',
        'check one run as its files grow, until it diverges or you press Ctrl-C',
      ).conflicts('separateRuns'),
    )
    .addOption(
      new Option('--per-line <n>', 'maximum number of action instances to evaluate per line')
        .argParser(integer(1))
        .default(defaultLimits.perLine),
    )
    .addOption(
      new Option('--states <n>', 'maximum number of possible states to track per server')
        .argParser(integer(1))
        .default(defaultLimits.states),
    )
    .addOption(acceptOption())
    .addOption(
      new Option(
        '--explain <line>',
        'show the actions that matched this line and the fields that were compared',
      ).argParser(integer(2)),
    )
    .addOption(prefixOption())
    .addOption(causeOption())
    .addOption(junitOption())
    .addOption(htmlOption())
    .addOption(modelOption())
    .addOption(specOption())
    .addOption(libraryOption())
    .option(
      '--mapping <operator>',
      'TLA+ operator that converts a trace line to a record with the fields action, args, and state (requires --model)',
    )
    .action(async (traces: readonly string[], options: CheckOptions & ModelOptions) => {
      if (options.safetyOnly) return finish(await checkSafety(traces, options, io))
      const isRaft =
        (options.model ?? options.spec ?? options.mapping ?? options.library?.[0]) === undefined
      const checkRaft = options.follow ? runFollowing : runCheck
      finish(await (isRaft ? checkRaft : checkWithModel)(traces, options, io))
    })
