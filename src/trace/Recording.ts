/**
 * The `raft-conformance/record` entry point, which lets a host of the Raft core record a trace for
 * `check`. The Node runtime uses the same functions. Write each returned object as one line of JSON: the
 * header first, and then the lines for every start and every step.
 */
import type { Constants } from '../raft/Constants.ts'
import type { Server } from '../raft/Server.ts'
import { completeRestartLine, completeStepLines, declarationsOf } from './Complete.ts'
import { type LoggedStep, headerWith as partialHeader } from './Observe.ts'
import type { TraceHeader, TraceLine } from './RaftTrace.ts'
import type { CommandResults, ReadMarks } from './Requests.ts'
import { inTwoChunks } from './SnapshotChunks.ts'

export type { LoggedStep } from './Observe.ts'

/**
 * Returns the header of a trace, which declares that no step and no change is left out. If servers join
 * the cluster, pass `{ ...constants, servers }` with the ids of all servers in the trace.
 *
 * @param fields further fields of the header. The default `order` is `per-server`, which holds for one
 *   file per server as well as for a shared file.
 */
export const headerWith = (
  constants: Constants,
  fields: Pick<TraceHeader, 'implementation' | 'seed' | 'order'> = {},
): TraceHeader => ({
  ...partialHeader(constants, fields),
  initialVoters: constants.initialVoters,
  ...declarationsOf(constants, fields.order ?? 'per-server'),
})

/**
 * Returns the line for a server that has just started from its disk, with the state that it recovered.
 *
 * @param before the state after the last recorded step, or null if it is unknown or this is the first start
 */
export const restartLine = (
  constants: Constants,
  before: Server | null,
  after: Server,
): TraceLine => completeRestartLine(constants, before, after)

/**
 * Returns the lines for a step, with digests of the state machine. A step has one line, or one per event
 * of a Batch, or none if it took no action.
 *
 * @param reads the ids of the reads that begin and are served in this step, such as the `marks` that the
 *   host's `traceReads` returns. Without them, `check` reports that reads are not logged.
 * @param results the commands that arrive or are answered in this step, such as the `marks` of
 *   `traceResults`. If given, the lines also have the effect of each command that the step applied.
 */
export const stepLines = (
  constants: Constants,
  step: LoggedStep,
  reads?: ReadMarks,
  results?: CommandResults,
): readonly TraceLine[] =>
  step.labels.length === 0
    ? []
    : completeStepLines(constants, step, reads, results).map(inTwoChunks)
