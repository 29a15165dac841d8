/** The entry point of the worker threads that `ConformPool.ts` starts. */
import type { Either } from 'fp-ts/lib/Either.js'
import type { ModelComparison } from '../../report/Conformance.ts'
import { compareModel } from './compareModel.ts'
import type { PostedTask } from './ConformPool.ts'
import { nodeIo } from '../io/nodeIo.ts'
import type { Problem } from '../Problem.ts'

/** One `Io` for all tasks, because each call to `nodeIo` adds listeners to the standard streams. */
const io = nodeIo()

export const compareInWorker = ({
  model,
  port,
}: PostedTask): Promise<Either<Problem, ModelComparison>> =>
  compareModel(io, model, (progress) => {
    port.postMessage(progress)
  })
