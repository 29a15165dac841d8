/** `replay`: does the core do what a trace says? */
import { Option } from 'commander'
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import { createReplay } from '../../conform/replay/Replay.ts'
import { replayedTraceToJson, showReplayedTrace } from '../../report/Replay.ts'
import type { ReplayedTrace } from '../../report/Replay.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import { LONGEST_LINE } from '../../trace/read.ts'
import { runAdapter, type AdapterOptions } from './adapter.ts'
import { runBugs } from './bugs.ts'
import { FOUND, HOLDS, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { judgeEach } from '../judgeEach.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import type { Problem } from '../Problem.ts'
import { acceptOption, itfOptionsOption, raftOptions } from '../raftOptions.ts'
import { integer, refuse, subcommand, type Subcommand } from '../Subcommand.ts'
import { openTraceFile, tracesArgument, type TraceOptions } from '../traceFiles.ts'

/** What a trace of an implementation may have, and the core's own rules cannot be driven by. */
const notReplayed = ({ initial, network, logMayLoseTail }: TraceHeader): string | undefined => {
  if (initial !== undefined)
    return 'the header gives "initial", but a replay begins in the initial state; check takes it'
  if (network === 'ordered')
    return 'the header says "network":"ordered", but a replay does not compare the order of links; check does'
  if (logMayLoseTail === true)
    return 'the header says "logMayLoseTail", but a replay needs every step; check finds what is missing'
  return undefined
}

const replayFile = async (
  io: Io,
  file: string,
  { itfOptions }: TraceOptions,
): Promise<Either<Problem, ReplayedTrace>> => {
  const opened = await openTraceFile(io, file, itfOptions)
  if (isLeft(opened)) return opened
  const { header, batches } = opened.right
  const replay = createReplay(header)
  const message = notReplayed(header)
  let end: { readonly tornLine?: number } = {}
  for await (const batch of batches) {
    if (message !== undefined) return left({ file, line: 1, message })
    if (isLeft(batch)) return batch
    const { lines, ...rest } = batch.right
    for (const { line, number } of lines) {
      const outcome = replay.line(line)
      if (isLeft(outcome)) return left({ file, line: number, message: outcome.left })
      const mismatch = outcome.right && { line: number, mismatch: outcome.right }
      if (mismatch !== undefined) return right({ file, mismatch, report: replay.report() })
    }
    end = rest
  }
  return right({ file, mismatch: undefined, report: replay.report(), ...end })
}

type ReplayOptions = Omit<AdapterOptions, 'adapter'> & {
  readonly adapter?: string
  readonly bugs?: true
}

export const runReplay = (
  files: readonly string[],
  options: TraceOptions,
  io: Io,
): Promise<ExitCode> =>
  judgeEach(io, files, options.json, {
    judge: (file) => replayFile(io, file, options),
    exit: ({ mismatch }) => (mismatch === undefined ? HOLDS : FOUND),
    show: showReplayedTrace,
    toJson: replayedTraceToJson,
  })

const presentation = {
  name: 'replay',
  summary: 'replay traces on the core, or on any implementation',
  description: `Runs the actions of a trace by the rules of the core, line by line, and compares the
state and the messages after each. The traces under traces/ were generated from the
specification.

With --adapter the inputs are given to an implementation in any language, which runs as a
process of its own and says what came of each: those of the traces, or without any trace
those of random walks of the specification. docs/Adapters.md describes what the two say to
each other.

With --bugs it is tried for the bugs that other implementations had: for all, or for those
that are named in the place of traces. docs/BugGallery.md lists them.`,
  exits: {
    holds: 'the core, or the implementation, does what the specification does',
    found: 'it differs',
    undecided:
      'a limit was reached (only with --adapter); no bug could be tried, or a run broke off',
  },
  examples: [
    ['raft-conformance replay traces/LeaderElection/*.ndjson', 'golden runs of section 5.2'],
    ['raft-conformance simulate | raft-conformance replay -', "the simulator's own run"],
    ['raft-conformance replay --adapter "python3 my_raft.py"', 'random walks on your own Raft'],
    ['raft-conformance replay --adapter ./my_raft --bugs', 'has it a known bug?'],
  ],
} as const

const mostServers = 9

const adapterOptions = (): readonly Option[] => [
  new Option('--adapter <command>', 'the implementation to drive; your shell runs the command'),
  new Option('--bugs', 'with --adapter: try it for known bugs, a row each'),
  new Option('--walks <n>', 'with --adapter, without traces: how many random walks')
    .argParser(integer(1))
    .default(20),
  new Option('--steps <n>', 'inputs of each walk').argParser(integer(1, 100_000)).default(200),
  new Option('--seed <n>', 'seed of the first walk; the next ones count on')
    .argParser(integer(0))
    .default(1),
  new Option('--servers <n>', 'servers of the cluster that walks')
    .argParser(integer(1, mostServers))
    .default(3),
  new Option('--options <names>', `what the walks leave free to do: ${OPTIONS.join(',')}`)
    .argParser(raftOptions)
    .default([], 'none'),
  acceptOption(),
  new Option('--start-within <s>', 'seconds that the adapter may take to set up a cluster')
    .argParser(integer(1, 3600))
    .default(60),
  new Option('--answer-within <s>', 'seconds that it may take for any other answer')
    .argParser(integer(1, 3600))
    .default(10),
  new Option('--longest-line <n>', 'characters that an answer may have')
    .argParser(integer(1000))
    .default(LONGEST_LINE),
  new Option(
    '--save <file>',
    'write the last run, which is the one that diverges, as a raft-trace; with --bugs, as it was said',
  ),
]

export const replayCommand: Subcommand = (io, finish) => {
  const command = subcommand(presentation)
    .argument('[traces...]', tracesArgument)
    .addOption(itfOptionsOption())
  for (const option of adapterOptions()) command.addOption(option)
  return command.action(async (traces: readonly string[], options: ReplayOptions) => {
    const { adapter, bugs } = options
    const run = bugs ? runBugs : runAdapter
    if (adapter !== undefined) finish(await run(traces, { ...options, adapter }, io))
    else if (bugs)
      finish(
        await refuse(io, options, { message: '--bugs needs an implementation: add --adapter' }),
      )
    else if (traces.length === 0)
      finish(
        await refuse(io, options, {
          message: 'name a trace to replay on the core, or an implementation with --adapter',
        }),
      )
    else finish(await runReplay(traces, options, io))
  })
}
