/** `leader`: who leads, and if nobody does, why? */
import { Option } from 'commander'
import { defaultLimits } from '../../check/known/Memory.ts'
import { showLeadership } from '../../report/Leadership.ts'
import { checkEach } from '../check/check.ts'
import { FOUND, HOLDS, UNDECIDED, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { integer, subcommand, type CommonOptions, type Subcommand } from '../Subcommand.ts'
import { tracesArgument } from '../traceFiles.ts'

interface LeaderOptions extends CommonOptions {
  readonly line?: number
}

const exits = { yes: HOLDS, no: FOUND, unknown: UNDECIDED } as const

export const runLeader = (
  files: readonly string[],
  { line, ...common }: LeaderOptions,
  io: Io,
): Promise<ExitCode> => {
  const { perLine, states } = defaultLimits
  const options = {
    ...{ ...common, perLine, states, accept: [], itfOptions: [], tells: 'leader' as const },
    ...{ oneRun: false, separateRuns: false },
    ...(line !== undefined && { upTo: line }),
  }
  return checkEach(files, options, io, {
    exit: ({ leadership, differences }) =>
      differences?.ended === undefined ? exits[leadership?.isLed ?? 'unknown'] : UNDECIDED,
    show: showLeadership,
    toJson: ({ file, verdict: { verdict }, leadership, differences }) => ({
      ...{ file, verdict, ...leadership },
      ...(differences?.ended && { ended: differences.ended }),
    }),
  })
}

const presentation = {
  name: 'leader',
  summary: 'say who leads in a trace, and if nobody does, why',
  description: `Says who leads at the end of a trace, or behind one of its lines. If nobody does, it says
of each server what it is, when it last heard from a leader, and whether it could win an
election: who would vote for it, and who would not and why.

Lines may say little, as for "check"; what they leave open is said to be open. Only lines that
say what was sent show who is cut off: those of whose heartbeats or requests for votes none
arrived four times in a row.`,
  exits: {
    holds: 'a server leads, in every trace',
    found: 'nobody leads',
    undecided: 'the trace does not tell',
  },
  examples: [
    ['raft-conformance leader run.ndjson', 'at the end'],
    ['raft-conformance leader run.ndjson --line 412', 'behind line 412'],
    ['raft-conformance leader s1.ndjson s2.ndjson s3.ndjson', 'one run, a log for each server'],
    ['raft-conformance simulate --cut s1-s2 | raft-conformance leader -', 'of a simulated run'],
  ],
} as const

export const leaderCommand: Subcommand = (io, finish) =>
  subcommand(presentation)
    .argument('<traces...>', tracesArgument)
    .addOption(new Option('--line <n>', 'behind this line').argParser(integer(2)))
    .action(async (traces: readonly string[], options: LeaderOptions) => {
      finish(await runLeader(traces, options, io))
    })
