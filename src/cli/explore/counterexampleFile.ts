/** `explore --out`. */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import {
  itfOfCounterexample,
  raftTraceOfCounterexample,
} from '../../conform/generate/Counterexample.ts'
import type { Exploration, CompiledSpec } from '../../tla/Tla.ts'
import { writeItf } from '../../trace/itf.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { isRunOfSpec } from '../traceFiles.ts'

/** In the format in which `check` would read a file of that name. */
export const writeCounterexample = async (
  io: Io,
  file: string,
  machine: CompiledSpec,
  exploration: Exploration,
): Promise<Either<Problem, void>> => {
  const text = isRunOfSpec(file)
    ? right(writeItf(itfOfCounterexample(machine, exploration)))
    : raftTraceOfCounterexample(machine, exploration)
  return text._tag === 'Right'
    ? io.writeText(file, text.right)
    : left({
        file,
        message: `no raft-trace can show this run: ${text.left}; name a file *.json, for ITF`,
      })
}
