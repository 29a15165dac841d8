/** `check`: is what an implementation logged a behaviour of the specification? */
import { Option } from 'commander'
import { isLeft, left } from 'fp-ts/lib/Either.js'
import type { Verdict } from '../../check/Checker.ts'
import { defaultLimits } from '../../check/known/Memory.ts'
import { checkedTraceToJson, showCheckedTrace, type CheckedTrace } from '../../report/Check.ts'
import { showFollowed } from '../../report/Followed.ts'
import { FOUND, HOLDS, UNDECIDED, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { judgeEach, type Judged } from '../judgeEach.ts'
import { acceptOption, itfOptionsOption } from '../raftOptions.ts'
import { libraryOption, specOption } from '../spec/specOptions.ts'
import { integer, refuse, subcommand, type Subcommand } from '../Subcommand.ts'
import { tracesArgument } from '../traceFiles.ts'
import type { ModelOptions } from './anyModel.ts'
import { htmlOption, junitOption, writeReports, type ReportOptions } from './checkReports.ts'
import { MOST_HELD } from './divergenceFiles.ts'
import { follow } from './follow.ts'
import { judgedRuns, type JudgeOptions, type Judging } from './judge.ts'

type CheckOptions = JudgeOptions & ReportOptions & { readonly follow?: boolean }

const exits: Readonly<Record<Verdict['verdict'], ExitCode>> = {
  conforms: HOLDS,
  diverges: FOUND,
  undecided: UNDECIDED,
}

/** Checks traces, and tells of each what is asked for. */
export const checkEach = async (
  files: readonly string[],
  options: JudgeOptions,
  io: Io,
  told: Omit<Judged<CheckedTrace>, 'judge'>,
): Promise<ExitCode> => {
  const runs = await judgedRuns(io, files, options)
  if (runs._tag === 'Left') return refuse(io, options, runs.left)
  const judging = runs.right
  return judgeEach(io, [...judging.keys()], options.json, {
    judge: async (name) => {
      const judged = await (judging.get(name) as Judging)()
      const problem = options.following?.problem()
      return problem === undefined ? judged : left(problem)
    },
    ...told,
  })
}

export const runCheck = (
  files: readonly string[],
  options: CheckOptions,
  io: Io,
): Promise<ExitCode> =>
  checkEach(files, { ...options, ...(options.html !== undefined && { tells: 'steps' }) }, io, {
    exit: ({ verdict }) => exits[verdict.verdict],
    show: showCheckedTrace,
    toJson: checkedTraceToJson,
    report: (judged) => writeReports(io, options, judged),
  })

const checkWithModel = async (
  files: readonly string[],
  options: CheckOptions & ModelOptions,
  io: Io,
): Promise<ExitCode> => {
  if (options.model === undefined)
    return refuse(io, options, { message: '--spec, --library and --mapping need --model' })
  // It brings the parser and the explorer along, which a check of Raft does without.
  const { followFile, loadModel } = await import('./anyModel.ts')
  const model = await loadModel(io, options.model, options)
  if (model._tag === 'Left') return refuse(io, options, model.left)
  return judgeEach(io, files, options.json, {
    judge: (file) => followFile(io, model.right, file, options.states),
    exit: ({ verdict }) => exits[verdict],
    show: showFollowed,
    toJson: (followed) => followed,
  })
}

const modelOption = (): Option =>
  new Option('--model <cfg>', 'hold the lines to this TLA+ model instead of Raft').conflicts(
    'itfOptions oneRun follow perLine accept explain prefix cause junit html'.split(' '),
  )

const runFollowing: typeof runCheck = async (files, options, io) => {
  const following = await follow(io, files)
  return isLeft(following)
    ? refuse(io, options, following.left)
    : runCheck(files, { ...options, following: following.right, oneRun: files.length > 1 }, io)
}

const prefixOption = (): Option =>
  new Option(
    '--prefix <file>',
    'where a run diverges, write the lines before, a trace that conforms',
  )

const causeOption = (): Option =>
  new Option(
    '--cause <file>',
    `where a run diverges, write the few lines that lead there: those that it can rest on, and of them as many as it takes; of at most ${MOST_HELD} lines`,
  )

const presentation = {
  name: 'check',
  summary: 'check that traces are behaviours of the specification',
  description: `Checks that what an implementation of Raft logged (raft-trace, NDJSON) is a behaviour
of the TLA+ specification, and evaluates the properties of Figure 3 along it. A line
that diverges is explained: the first false conjunct of each action that it could
have been, with its place in the specification, or the fields that differ.

Several files are a run each, with a verdict each; or one run of which each server wrote
its own log, with one verdict: they are merged by their messages, and no clock is needed.
The files tell which: one that has lines of one server alone, and messages that it
received from others, is that server's log. Several such runs need a folder each.

In a step of GitHub Actions it also annotates the run and writes a summary of the job;
nothing needs to be said for that. Each report can be had together with the others.`,
  exits: {
    holds: 'every trace conforms, and at least one event of each was checked',
    found: 'a trace diverges',
    undecided: 'a trace is undecided: a limit was reached',
  },
  examples: [
    ['raft-conformance check run.ndjson', 'one trace'],
    ['raft-conformance check s1.ndjson s2.ndjson s3.ndjson', 'one run, a log for each server'],
    ['raft-conformance check runs/*.ndjson --json', 'several, as JSON, a verdict for each'],
    [
      'raft-conformance check run.ndjson --cause cause.ndjson',
      'with the few lines that lead to a divergence',
    ],
    ['raft-conformance check run.ndjson --junit report.xml', 'with a test report for CI'],
    ['raft-conformance check run.ndjson --html run.html', 'with a page that shows the run'],
    ['raft-conformance check --follow run/*.ndjson', 'a cluster, while it runs'],
    ['my-raft --trace | raft-conformance check -', 'from standard input'],
  ],
} as const

export const checkCommand: Subcommand = (io, finish) =>
  subcommand(presentation)
    .argument('<traces...>', tracesArgument)
    .addOption(itfOptionsOption())
    .addOption(
      new Option('--one-run', 'the files are one run, each the log of one server')
        .default(false)
        .conflicts('separateRuns'),
    )
    .addOption(new Option('--separate-runs', 'each file is a run of its own').default(false))
    .addOption(
      new Option(
        '--follow',
        'judge one run while its files grow, until it diverges or Ctrl-C',
      ).conflicts('separateRuns'),
    )
    .addOption(
      new Option('--per-line <n>', 'most action instances evaluated for one line')
        .argParser(integer(1))
        .default(defaultLimits.perLine),
    )
    .addOption(
      new Option('--states <n>', 'most states kept that fit what was observed of one server')
        .argParser(integer(1))
        .default(defaultLimits.states),
    )
    .addOption(acceptOption())
    .addOption(
      new Option(
        '--explain <line>',
        'also tell what this line of a trace was taken for, and what of it was compared',
      ).argParser(integer(2)),
    )
    .addOption(prefixOption())
    .addOption(causeOption())
    .addOption(junitOption())
    .addOption(htmlOption())
    .addOption(modelOption())
    .addOption(specOption())
    .addOption(libraryOption())
    .option('--mapping <operator>', 'of the model: makes [action, args, state] of a line')
    .action(async (traces: readonly string[], options: CheckOptions & ModelOptions) => {
      const isRaft =
        (options.model ?? options.spec ?? options.mapping ?? options.library?.[0]) === undefined
      const checkRaft = options.follow ? runFollowing : runCheck
      finish(await (isRaft ? checkRaft : checkWithModel)(traces, options, io))
    })
