/** Generates a few traces from the specification and replays them on the core, as `generate` and `conform` do. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { randomTraces, type TraceSettings } from '../../src/cli/generate/Traces.ts'
import type { Io } from '../../src/cli/io/Io.ts'
import { type Problem, showProblem } from '../../src/cli/Problem.ts'
import { replayTrace, type TraceReplay } from '../../src/conform/replay/replayTrace.ts'
import type { GeneratedTrace } from '../../src/generate/GeneratedTrace.ts'
import type { SourcedMismatch } from '../../src/report/Counterexamples.ts'
import { summarizeReplays } from '../../src/report/Replays.ts'
import type { CoreCheck } from './Checks.ts'

/** Two clusters that together use every option. Both compact their logs while their membership changes. */
export const CLUSTERS: readonly TraceSettings[] = [
  {
    servers: 4,
    voters: 3,
    options: [
      'LeaderNoOp',
      'LeadershipTransfer',
      'JointConsensus',
      'CatchUp',
      'Compaction',
      'ClientSessions',
      'ReadIndex',
      'AsynchronousStorage',
    ],
    steps: 300,
    seed: 1,
  },
  {
    servers: 4,
    voters: 2,
    options: [
      'ConflictHint',
      'LeaderNoOp',
      'PreVote',
      'CheckQuorum',
      'SingleServerChanges',
      'ProgressReset',
      'Compaction',
      'ReadIndex',
      'LeaseRead',
      'ConfigurationAppliedLate',
      'Pipelining',
    ],
    steps: 300,
    seed: 1,
  },
]

const TRACES_PER_CLUSTER = 2

/** Does not look for actions that only the core enables, because the random runs already do. */
const replay = ({ header, lines }: GeneratedTrace): E.Either<Problem, TraceReplay> =>
  replayTrace(
    header,
    lines.map((line, k) => ({ number: k + 2, line })),
  )

const nameOf = (k: number): string => `generated trace ${k + 1}`

const mismatchesIn = ({ steps, mismatch }: TraceReplay, k: number): readonly SourcedMismatch[] => {
  if (mismatch === undefined) return []
  const labels = steps.map(({ label }) => label)
  const run = { steps: labels.slice(0, -1), action: labels.at(-1) }
  return [{ source: nameOf(k), mismatch: { ...mismatch, ...run } }]
}

const resultOf = (
  traces: readonly GeneratedTrace[],
  replays: readonly TraceReplay[],
): CoreCheck => {
  const mismatches = replays.flatMap(mismatchesIn)
  return {
    status: mismatches.length === 0 ? 'ok' : 'FAILED',
    evidence: summarizeReplays(replays),
    details: traces.map(({ header }, k) => `${nameOf(k)}: npx ${String(header.note)}`),
    mismatches,
  }
}

const failure = (problem: Problem): CoreCheck => ({
  status: 'FAILED',
  evidence: 'the specification yields no trace that can be replayed',
  details: showProblem(problem),
  mismatches: [],
})

/** Generates the traces and replays them. The details list the commands that write the same traces. */
export const checkGeneratedTraces = (io: Io): Promise<CoreCheck> =>
  pipe(
    CLUSTERS,
    TE.traverseSeqArray((cluster) => () => randomTraces(io, cluster, TRACES_PER_CLUSTER)),
    TE.map((traces) => traces.flat()),
    TE.bindTo('traces'),
    TE.bind('replays', ({ traces }) => TE.fromEither(E.traverseArray(replay)(traces))),
    TE.match(failure, ({ traces, replays }) => resultOf(traces, replays)),
  )()
