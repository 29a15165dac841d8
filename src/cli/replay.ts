/** The `replay` command, which replays traces on the Raft core. */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import { createReplay } from '../conform/replay/Replay.ts'
import { replayedTraceToJson, showReplayedTrace } from '../report/Replay.ts'
import type { ReplayedTrace } from '../report/Replay.ts'
import { EXIT_FAILED, EXIT_OK, type ExitCode } from './ExitCode.ts'
import type { Io } from './io/Io.ts'
import { processTraces } from './processTraces.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'
import type { Problem } from './Problem.ts'
import { type CommonOptions, subcommand, type Subcommand } from './Subcommand.ts'
import { openTraceFile, tracesArgument } from './traceFiles.ts'

/** Returns an error message if the header uses a feature that `replay` does not support. */
const unsupportedFeature = ({
  initial,
  network,
  logMayLoseTail,
}: TraceHeader): string | undefined => {
  if (initial !== undefined)
    return 'the header sets "initial", but replay always starts in the initial state; use check instead'
  if (network === 'ordered')
    return 'the header sets "network":"ordered", but replay does not verify message order; use check instead'
  if (logMayLoseTail === true)
    return 'the header sets "logMayLoseTail", but replay requires every step; use check instead'
  return undefined
}

const replayFile = async (io: Io, file: string): Promise<Either<Problem, ReplayedTrace>> => {
  const opened = await openTraceFile(io, file)
  if (isLeft(opened)) return opened
  const { header, batches } = opened.right
  const replay = createReplay(header)
  const message = unsupportedFeature(header)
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

/** Replays each trace on the Raft core, prints the results, and returns the exit code. */
export const runReplay = (
  files: readonly string[],
  options: CommonOptions,
  io: Io,
): Promise<ExitCode> =>
  processTraces(io, files, options.json, {
    run: (file) => replayFile(io, file),
    exit: ({ mismatch }) => (mismatch === undefined ? EXIT_OK : EXIT_FAILED),
    show: showReplayedTrace,
    toJson: replayedTraceToJson,
  })

const help = {
  name: 'replay',
  summary: "replay traces on this package's Raft core",
  description: `Replay each trace on this package's reference implementation (the core), and compare the state
and the sent messages after every step. To replay a trace on your own implementation, use fuzz.`,
  exits: {
    ok: 'the core reproduces every trace',
    failed: 'the core behaves differently',
  },
  examples: [
    [
      'raft-conformance replay traces/LeaderElection/*.ndjson',
      'replay the leader election traces (§5.2) on the core',
    ],
    ['raft-conformance simulate | raft-conformance replay -', 'replay a simulated run on the core'],
  ],
} as const

export const replayCommand: Subcommand = (io, finish) =>
  subcommand(help)
    .argument('<traces...>', tracesArgument)
    .action(async (traces: readonly string[], options: CommonOptions) => {
      finish(await runReplay(traces, options, io))
    })
