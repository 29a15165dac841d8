/** `conform FILE...`, which replays traces of the specification on the core. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { createSpecCache, fullRaft } from '../../check/RaftModel.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import { openSource } from '../../check/runs/TraceSources.ts'
import { type ReplayOptions, replayTrace } from '../../conform/replay/replayTrace.ts'
import { count, percent } from '../../report/Format.ts'
import {
  type FileReplay,
  replaysToJson,
  showReplay,
  summarizeReplays,
} from '../../report/Replays.ts'
import type { TraceProblem } from '../../trace/Lines.ts'
import type { NumberedLine, OpenTrace } from '../../trace/OpenTrace.ts'
import { noEvent } from '../../trace/Read.ts'
import { type ExitCode, EXIT_FAILED, EXIT_OK } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { statusOrLog } from '../statusLine.ts'
import { type CommonOptions, printJson, reportProblem } from '../Subcommand.ts'
import { expandDirectories, sourceOf } from '../TraceFiles.ts'
import { readSourceFiles } from './readSourceFiles.ts'
import { quotePath } from '../shellQuote.ts'

/** The maximum number of steps in a trace. Each one is compared in full, including the whole log. */
export const MAX_STEPS = 10_000

const TOO_LONG = `the trace has more than ${count(MAX_STEPS)} steps, the limit for conform; shorten it`
const TORN = 'the line is incomplete; generate the trace again, or delete the line'

const readLines = async ({
  batches,
}: OpenTrace): Promise<E.Either<TraceProblem, readonly NumberedLine[]>> => {
  const lines: NumberedLine[] = []
  for await (const batch of batches) {
    if (E.isLeft(batch)) return batch
    for (const line of batch.right.lines)
      if (lines.push(line) > MAX_STEPS) return E.left({ line: line.number, message: TOO_LONG })
    const { tornLine } = batch.right
    if (tornLine !== undefined) return E.left({ line: tornLine, message: TORN })
  }
  return lines.length === 0 ? E.left(noEvent) : E.right(lines)
}

const replayFile = (
  io: Io,
  file: string,
  options: ReplayOptions,
): TE.TaskEither<Problem, FileReplay> => {
  const cannotReplay = ({ message, ...location }: TraceProblem): Problem => ({
    ...location,
    message: `cannot replay this trace, because ${message}`,
    details: [
      'conform expects a trace as "generate" writes it, with one complete action per line.',
      `To check any other trace, run: ${io.program} check ${file === '-' ? file : quotePath(file)}`,
    ],
  })
  return pipe(
    async () => openSource(await sourceOf(io, file)),
    TE.bindTo('trace'),
    TE.bindW(
      'lines',
      ({ trace }) =>
        () =>
          readLines(trace),
    ),
    TE.flatMapEither(({ trace, lines }) =>
      E.mapLeft(cannotReplay)(replayTrace(trace.header, lines, options)),
    ),
    TE.bimap(
      (problem) => ({ file, ...problem }),
      (replay) => ({ file, ...replay }),
    ),
  )
}

/** Replays the traces in the given files and directories, prints the report and returns the exit code. */
export const replayFiles = async (
  paths: readonly string[],
  options: CommonOptions & { readonly verbose?: boolean },
  io: Io,
): Promise<ExitCode> => {
  const specFor = createSpecCache(await raftSpecification(fullRaft))
  const status = statusOrLog(io)
  const progressOf = (file: string) => (fraction: number) => {
    status.update(() => `replaying: ${percent(fraction, 1)} of ${file}`)
  }
  const replayed = await pipe(
    () => expandDirectories(io, paths),
    TE.flatMap(
      TE.traverseSeqArray((file) =>
        replayFile(io, file, { specFor, onProgress: progressOf(file) }),
      ),
    ),
  )()
  status.clear()
  if (E.isLeft(replayed)) return reportProblem(io, options, replayed.left)
  const replays = replayed.right
  const verbose = options.verbose === true
  if (options.json) await printJson(io, replaysToJson(replays, verbose))
  else {
    const format = { files: await readSourceFiles(io), verbose }
    for (const replay of replays) await io.stdout(showReplay(replay, format))
    await io.stdout([`Result: ${summarizeReplays(replays)}.`])
  }
  return replays.every(({ mismatch }) => mismatch === undefined) ? EXIT_OK : EXIT_FAILED
}
