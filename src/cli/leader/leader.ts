/** The `leader` command, which reports the leader in a trace or explains why there is none. */
import { Option } from 'commander'
import { showLeadership } from '../../report/Leadership.ts'
import { checkEach } from '../check/check.ts'
import { EXIT_FAILED, EXIT_OK, EXIT_INCONCLUSIVE, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { integer, subcommand, type CommonOptions, type Subcommand } from '../Subcommand.ts'
import { runsArgument } from '../traceFiles.ts'

interface LeaderOptions extends CommonOptions {
  readonly line?: number
}

const EXIT_CODES = { yes: EXIT_OK, no: EXIT_FAILED, unknown: EXIT_INCONCLUSIVE } as const

/**
 * Prints the leadership analysis for each run. Returns exit code 0 if there is a leader, 1 if there
 * is none, 2 for invalid input, and 3 if the result is unknown or checking stopped early.
 */
export const runLeader = (
  files: readonly string[],
  { line, ...common }: LeaderOptions,
  io: Io,
): Promise<ExitCode> => {
  const options = {
    ...common,
    itfOptions: [],
    collect: ['leadership'] as const,
    ...(line !== undefined && { upTo: line }),
  }
  return checkEach(files, options, io, {
    exit: ({ leadership, conformance }) =>
      conformance?.stop === undefined
        ? EXIT_CODES[leadership?.isLed ?? 'unknown']
        : EXIT_INCONCLUSIVE,
    show: showLeadership,
    toJson: ({ run, verdict, leadership, conformance }) => ({
      file: run.name,
      verdict,
      ...leadership,
      stop: conformance?.stop,
    }),
  })
}

const presentation = {
  name: 'leader',
  summary: 'show the leader in a trace, or explain why there is none',
  description: `Show which server is the leader at the end of a trace or after a given line. If there
is no leader, the report lists each server's role and term, when it last heard from a leader,
and whether it could win an election, including the reason for each vote it would be denied.

As with "check", a trace may omit fields. Anything that cannot be determined is reported as
unknown. Partitions can be detected only if the trace logs sent messages. A link counts as
partitioned after it loses four heartbeats or vote requests in a row.`,
  exits: {
    ok: 'every trace has a leader',
    failed: 'a trace has no leader',
    inconclusive: 'a trace does not show whether there is a leader',
  },
  examples: [
    ['raft-conformance leader run.ndjson', 'show the leader at the end of the trace'],
    ['raft-conformance leader run.ndjson --line 412', 'show the leader after line 412'],
    [
      'raft-conformance leader s1.ndjson s2.ndjson s3.ndjson',
      'analyze one run in which each server wrote its own file',
    ],
    [
      'raft-conformance simulate --partition-links s1-s2 | raft-conformance leader -',
      'analyze a simulated run',
    ],
  ],
} as const

export const leaderCommand: Subcommand = (io, finish) =>
  subcommand(presentation)
    .argument('<traces...>', runsArgument)
    .addOption(new Option('--line <n>', 'report the state after line n').argParser(integer(2)))
    .action(async (traces: readonly string[], options: LeaderOptions) => {
      finish(await runLeader(traces, options, io))
    })
