/** The `check` command, which validates traces against the TLA+ specification. */
import { Option } from 'commander'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { MAX_PREFIX_LINES } from '../../check/runs/SearchRun.ts'
import { defaultLimits } from '../../check/state/CheckerState.ts'
import type { Verdict } from '../../check/Verdict.ts'
import { checkedRunToJson, showLineExplanation } from '../../report/Check.ts'
import { count } from '../../report/Format.ts'
import { suiteReport } from '../../report/Suite.ts'
import { partitionRuns } from '../../report/Summary.ts'
import { outcomeOf, showPlace } from '../../report/TraceOutcome.ts'
import { EXIT_FAILED, EXIT_INCONCLUSIVE, EXIT_OK, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { acceptOption, requireOption, waiveOption } from '../raftOptions.ts'
import {
  inputPaths,
  integer,
  outputPath,
  reportProblem,
  subcommand,
  type Subcommand,
} from '../Subcommand.ts'
import { findTraces, runsArgument } from '../TraceFiles.ts'
import { checkEach, type CheckFilesOptions } from './checkEach.ts'
import { htmlOption, junitOption, type ReportOptions, writeReports } from './CheckReports.ts'
import { notingRemovedReports, prepareOutputs } from './prepareOutputs.ts'

type CheckOptions = CheckFilesOptions & ReportOptions

/** The exit code for each verdict. */
export const VERDICT_CODES: Readonly<Record<Verdict, ExitCode>> = {
  passed: EXIT_OK,
  failed: EXIT_FAILED,
  inconclusive: EXIT_INCONCLUSIVE,
}

/** Returns the notes on the entries of directories that a check ignores. */
const findIgnored = async (io: Io, paths: readonly string[]): Promise<readonly string[]> =>
  RA.rights(await Promise.all(paths.map((path) => findTraces(io, path)))).flatMap(
    ({ notes }) => notes,
  )

const checkAndReport = async (
  files: readonly string[],
  options: CheckOptions,
  io: Io,
): Promise<ExitCode> => {
  const problem = await prepareOutputs(io, files, options)
  if (problem !== undefined) return reportProblem(io, options, problem)
  const ignored = options.html === undefined ? [] : await findIgnored(io, files)
  const collect = [
    ...(options.html === undefined ? [] : (['recent'] as const)),
    ...(options.cause === undefined ? [] : (['prefix'] as const)),
  ]
  return checkEach(files, { ...options, collect }, io, {
    exit: ({ verdict }) => VERDICT_CODES[verdict],
    show: ({ run, explanation }) => (explanation ? showLineExplanation(run.name, explanation) : []),
    showFailure: (run) => {
      const outcome = outcomeOf(run)
      return `${showPlace(outcome)}: ${outcome.headline}`
    },
    showViolation: ({ run, rule, at }) =>
      `${at === undefined ? run : `${at.file}:${at.line}`}: safety: violates ${rule} (still checking)`,
    toJson: checkedRunToJson,
    summarize: (results) => {
      const [runs, unchecked] = partitionRuns(results)
      const suite = suiteReport(runs, { ...unchecked, ignored }, options)
      return {
        text: suite.text,
        json: suite.unmet === undefined ? [] : [suite.unmet.json],
        exit: VERDICT_CODES[suite.verdict],
        write: () => writeReports(io, options, results, suite),
      }
    },
  })
}

/** Checks Raft traces, prints the results, writes any reports, and returns the exit code. */
export const runCheck = (
  files: readonly string[],
  options: CheckOptions,
  io: Io,
): Promise<ExitCode> => notingRemovedReports(io, options, () => checkAndReport(files, options, io))

const safetyOnlyOption = (): Option =>
  new Option(
    '--safety-only',
    'check only safety, which is faster and ignores deviations',
  ).conflicts(['perLine', 'states', 'accept', 'strict', 'explain', 'cause', 'html'])

const causeOption = (): Option =>
  new Option(
    '--cause <file>',
    `write a minimized trace that reproduces the first failing deviation, if it is within ${count(MAX_PREFIX_LINES)} events`,
  ).argParser(outputPath)

const presentation = {
  name: 'check',
  summary: 'check traces for safety and for conformance to the specification',
  description: `Check a trace of a Raft implementation (raft-trace format, one JSON line per step) and report two results.

Safety is "violates", "no violation found", or "inconclusive". A violation is reported only if the logged lines prove it, and the report shows those lines.

Conformance is "conforms", "deviates", or "inconclusive". A line deviates if the TLA+ specification does not allow it. A benign deviation, such as pipelining, is proved safe and passes. A suspicious one is proved safe but suggests a bug, and an unexplained one is outside the proof. Both fail unless they are accepted.

The report ends with the situations, such as a restart just after a vote, that the runs did and did not reach. A pass says nothing about a bug whose situation was not reached.

If the trace ends with a stalled follower, commit, read or election, the report has a warning, which does not change the exit code. See "raft-conformance progress".

Each file normally holds one run and gets its own verdict. Servers can also write one file
each. Such files are detected automatically and merged into one run by matching sent and
received messages, so no timestamps are needed. To check several such runs at once, put
each run in its own directory.

In GitHub Actions, the command also adds annotations and a job summary automatically.
The report options can be combined.`,
  exits: {
    ok: 'no violation was found, and every deviation is benign or accepted',
    failed: 'a run violates a safety rule or has a suspicious or unexplained deviation',
    inconclusive: 'a trace shows too little, --require was not met, or the search reached a limit',
  },
  examples: [
    ['raft-conformance check run.ndjson', 'check one trace'],
    [
      'raft-conformance check s1.ndjson s2.ndjson s3.ndjson',
      'check one run in which each server wrote its own file',
    ],
    ['raft-conformance check runs --json', 'check several runs and print the verdicts as JSON'],
    [
      'raft-conformance check run.ndjson --cause cause.ndjson',
      'write a minimized trace that reproduces a failure',
    ],
    ['raft-conformance check run.ndjson --junit report.xml', 'write a test report for CI'],
    [
      'raft-conformance check run.ndjson --html run.html',
      'write a web page for stepping through the run',
    ],
    ['raft-conformance check --follow run', 'check a cluster while it is running'],
    ['my-raft --trace | raft-conformance check -', 'read the trace from standard input'],
  ],
} as const

export const checkCommand: Subcommand = (io, finish) =>
  subcommand(presentation)
    .argument('<traces...>', runsArgument, inputPaths)
    .optionsGroup('Verdict options:')
    .addOption(safetyOnlyOption())
    .option('--strict', 'fail on benign deviations too, unless they are accepted')
    .addOption(acceptOption())
    .addOption(waiveOption())
    .addOption(requireOption())
    .optionsGroup('Input options:')
    .addOption(
      new Option('--one-run', 'treat the files as one run, with one file per server')
        .default(false)
        .conflicts('separateRuns'),
    )
    .addOption(new Option('--separate-runs', 'treat each file as a separate run').default(false))
    .addOption(
      new Option(
        '--follow',
        'check one run as its files grow, until it fails or you press Ctrl-C',
      ).conflicts('separateRuns'),
    )
    .optionsGroup('Search limits (raise them if the report says that one was reached):')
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
    .optionsGroup('Report options:')
    .option(
      '--verbose',
      'show every run and finding in full, the status of each safety rule, and coverage',
    )
    .addOption(
      new Option(
        '--explain <line>',
        'show the actions that matched this line and the fields that were compared (single file only)',
      ).argParser(integer(2)),
    )
    .addOption(causeOption())
    .addOption(junitOption())
    .addOption(htmlOption())
    .action(async (traces: readonly string[], options: CheckOptions) => {
      finish(await runCheck(traces, options, io))
    })
