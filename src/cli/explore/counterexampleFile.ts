/** Writes the counterexample file for `explore --out`. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import {
  itfOfCounterexample,
  raftTraceOfCounterexample,
} from '../../conform/generate/Counterexample.ts'
import type { Exploration, CompiledSpec } from '../../tla/Tla.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'

/**
 * Writes the counterexample in the Informal Trace Format (ITF) if `file` ends in `.json`, and as a
 * raft-trace otherwise. Returns a `Problem` if the conversion or the write fails.
 */
export const writeCounterexample = async (
  io: Io,
  file: string,
  compiled: CompiledSpec,
  exploration: Exploration,
): Promise<E.Either<Problem, void>> => {
  const text = file.endsWith('.json')
    ? E.right(itfOfCounterexample(compiled, exploration))
    : raftTraceOfCounterexample(compiled, exploration)
  return pipe(
    TE.fromEither(text),
    TE.mapLeft((reason) => ({
      file,
      message: `cannot write the counterexample as a raft-trace: ${reason}; use a .json file name to write ITF instead`,
    })),
    TE.flatMap((contents) => () => io.writeText(file, contents)),
  )()
}
