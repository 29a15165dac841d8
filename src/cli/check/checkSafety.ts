/** `check --safety-only`, which runs the safety monitor without the conformance search. */
import { type Either, isLeft, map } from 'fp-ts/lib/Either.js'
import { showMonitoredRun } from '../../report/Safety.ts'
import { type MonitoredRun, monitorRun } from '../../safety/monitorRun.ts'
import { EXIT_FAILED, EXIT_INCONCLUSIVE, EXIT_OK, type ExitCode } from '../ExitCode.ts'
import type { FileIo, Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { processTraces } from '../processTraces.ts'
import { reportProblem } from '../Subcommand.ts'
import { openTraceFile, type TraceOptions } from '../traceFiles.ts'
import type { PerServerRun } from './perServerRun.ts'
import { groupIntoRuns, type GroupingOptions } from './runs.ts'
import { openServerLogs } from './serverLogs.ts'

type Monitored = Promise<Either<Problem, MonitoredRun>>

const monitorFile = async (io: FileIo, file: string, { itfOptions }: TraceOptions): Monitored => {
  const opened = await openTraceFile(io, file, itfOptions)
  if (isLeft(opened)) return opened
  const { header, batches } = opened.right
  return monitorRun(header, [{ file, batches }])
}

const monitorServerFiles = async (io: FileIo, run: PerServerRun): Monitored => {
  const opened = await openServerLogs(io, run)
  if (isLeft(opened)) return opened
  const { logs, close } = opened.right
  const sources = logs.map(({ file, server, trace }) => ({ file, server, batches: trace.batches }))
  return monitorRun(run.header, sources).finally(close)
}

const exitCodeOf = ({ results }: MonitoredRun): ExitCode => {
  if (results.some(({ safety }) => safety === 'violates')) return EXIT_FAILED
  return results.some(({ safety }) => safety === 'inconclusive') ? EXIT_INCONCLUSIVE : EXIT_OK
}

/** Groups `files` into runs, monitors each run, prints the results, and returns the exit code. */
export const checkSafety = async (
  files: readonly string[],
  options: TraceOptions & GroupingOptions,
  io: Io,
): Promise<ExitCode> => {
  const grouped = await groupIntoRuns(io, files, options)
  if (isLeft(grouped)) return reportProblem(io, options, grouped.left)
  const { io: fileIo } = grouped.right
  const runs = new Map(grouped.right.runs.map(({ name, run }) => [name, run]))
  return processTraces<MonitoredRun & { readonly file: string }>(
    io,
    [...runs.keys()],
    options.json,
    {
      run: async (file) => {
        const run = runs.get(file)
        const result = await (run
          ? monitorServerFiles(fileIo, run)
          : monitorFile(fileIo, file, options))
        return map((monitored: MonitoredRun) => ({ file, ...monitored }))(result)
      },
      exit: exitCodeOf,
      show: (result) => showMonitoredRun(result.file, result),
      toJson: (result) => result,
    },
  )
}
