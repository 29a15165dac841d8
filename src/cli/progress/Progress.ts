/** The `progress` command, which reports the leader in a trace and whether the cluster is stuck. */
import { Option } from 'commander'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { flow } from 'fp-ts/lib/function.js'
import { STALL_EXCHANGES } from '../../progress/ProgressResult.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import { count, plural } from '../../report/Format.ts'
import { showLeadership } from '../../report/Leadership.ts'
import { showProgressResult } from '../../report/Progress.ts'
import { showEmptyRun } from '../../report/TraceOutcome.ts'
import { checkEach, emptyRunNames, type RunOutcome } from '../check/checkEach.ts'
import { EXIT_FAILED, EXIT_OK, EXIT_INCONCLUSIVE, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import {
  inputPaths,
  integer,
  subcommand,
  type CommonOptions,
  type Subcommand,
} from '../Subcommand.ts'
import { runsArgument } from '../TraceFiles.ts'

interface ProgressOptions extends CommonOptions {
  readonly line?: number
}

/** Returns whether the cluster has a leader after the last line. The search may stop before it. */
const isLed = ({ leadership, conformance }: CheckedRun) =>
  (conformance?.stop === undefined ? leadership?.isLed : undefined) ?? 'unknown'

const exitCodeOf = (checked: CheckedRun): ExitCode => {
  const { progress } = checked.progress
  if (progress === 'stuck' || isLed(checked) === 'no') return EXIT_FAILED
  return progress === 'no stall found' && isLed(checked) === 'yes' ? EXIT_OK : EXIT_INCONCLUSIVE
}

/** Formats the leadership and, unless a missing leader is the whole explanation, the progress. */
const showRun = (checked: CheckedRun): readonly string[] => [
  ...showLeadership(checked),
  ...(isLed(checked) === 'no' && checked.progress.progress !== 'stuck'
    ? []
    : showProgressResult(checked.run.name, checked.progress)),
]

/**
 * Returns the run with a result of `inconclusive` instead of `no stall found` unless the server whose
 * progress was tracked is known to be the leader. A deposed leader's commits prove nothing.
 */
const withEffectiveLeader = (checked: CheckedRun): CheckedRun => {
  const { progress, leadership } = checked
  const isEffective =
    isLed(checked) === 'yes' && leadership?.leader?.server === progress.replication?.leader
  return progress.progress !== 'no stall found' || isEffective
    ? checked
    : { ...checked, progress: { ...progress, progress: 'inconclusive', gaps: ['leader'] } }
}

/** Formats a single run in full. For a suite, formats the runs that did not pass, and counts all runs. */
const showRuns = (results: readonly RunOutcome[]): readonly string[] => {
  const runs = RA.rights(results.map(({ outcome }) => outcome)).map(withEffectiveLeader)
  if (results.length === 1) return runs.flatMap(showRun)
  const having = (code: ExitCode) => runs.filter((run) => exitCodeOf(run) === code)
  const empty = emptyRunNames(results)
  const counts = Object.entries({
    'stuck or leaderless': having(EXIT_FAILED).length,
    inconclusive: having(EXIT_INCONCLUSIVE).length,
    unusable: results.length - runs.length - empty.length,
    'with no stall found': having(EXIT_OK).length,
    empty: empty.length,
  }).flatMap(([name, n]) => (n > 0 ? [`${count(n)} ${name}`] : []))
  return [
    ...[...having(EXIT_FAILED), ...having(EXIT_INCONCLUSIVE)].flatMap(showRun),
    ...empty.map(showEmptyRun),
    `${plural(results.length, 'run')}: ${counts.join(', ')}`,
  ]
}

/**
 * Prints the leadership and the progress of the runs. Returns exit code 0 if there is a leader and
 * no stall, 1 if there is no leader or a stall, 2 for invalid input, and 3 if either is unknown.
 */
const runProgress = (
  files: readonly string[],
  { line, ...common }: ProgressOptions,
  io: Io,
): Promise<ExitCode> => {
  const options = {
    ...common,
    collect: ['leadership'] as const,
    ...(line !== undefined && { upTo: line }),
  }
  return checkEach(files, options, io, {
    exit: flow(withEffectiveLeader, exitCodeOf),
    summarize: (results) => ({ text: showRuns(results) }),
    showFailure: ({ run }) => `${run.name}: the cluster has no leader or is stuck`,
    toJson: flow(withEffectiveLeader, ({ run, verdict, leadership, progress, conformance }) => ({
      file: run.name,
      verdict,
      ...leadership,
      ...progress,
      stop: conformance?.stop,
    })),
  })
}

const presentation = {
  name: 'progress',
  summary: 'show the leader in a trace, and explain why a cluster is stuck',
  description: `Show which server is the leader at the end of a trace or after a given line. If there
is no leader, the report lists each server's role and term, when it last heard from a leader,
and whether it could win an election, including the reason for each vote it would be denied.

If there is a leader, the report shows how far each follower is. It warns of a follower that is
not catching up or ignores the leader, an exchange that repeats without effect, and a commit,
read or membership change that stalls. A trace has no clock, so a warning requires ${STALL_EXCHANGES} exchanges of a request and a response without effect.

With several runs, the report shows only those that do not pass, followed by a count.

As with "check", a trace may omit fields. If it shows too little, the result is inconclusive.
Partitions can be detected only if the trace logs sent messages. A link counts as
partitioned after it loses four heartbeats or vote requests in a row.`,
  exits: {
    ok: 'every trace has a leader that commits, and no stall was found',
    failed: 'a trace has no leader or is stuck',
    inconclusive: 'a trace shows too little to rule out a stall',
  },
  examples: [
    ['raft-conformance progress run.ndjson', 'analyze the end of the trace'],
    ['raft-conformance progress run.ndjson --line 412', 'analyze the state after line 412'],
    [
      'raft-conformance progress s1.ndjson s2.ndjson s3.ndjson',
      'analyze one run in which each server wrote its own file',
    ],
    [
      'raft-conformance simulate --partition-links s1-s2 | raft-conformance progress -',
      'analyze a simulated run',
    ],
  ],
} as const

export const progressCommand: Subcommand = (io, finish) =>
  subcommand(presentation)
    .argument('<traces...>', runsArgument, inputPaths)
    .addOption(new Option('--line <n>', 'report the state after line n').argParser(integer(2)))
    .action(async (traces: readonly string[], options: ProgressOptions) => {
      finish(await runProgress(traces, options, io))
    })
