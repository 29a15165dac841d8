/**
 * The stages of `npm start` that follow the comparison in the models. None needs the result of
 * another, so they can all wait in the queue of the threads that compare the models.
 */
import type { Pool } from '../../src/cli/conform/ConformPool.ts'
import type { Io } from '../../src/cli/io/Io.ts'
import { nodeIo } from '../../src/cli/io/nodeIo.ts'
import { replayCommitted } from '../canonical/Replay.ts'
import { published } from '../vectors/Published.ts'
import { checkReplay } from './Checks.ts'
import { checkReducer } from './Reducer.ts'
import { exploreSafetyModel } from './Safety.ts'
import { checkGeneratedTraces } from './Traces.ts'
import { replayVectors } from './Vectors.ts'

const STAGES = {
  vectors: () => [...replayVectors(published())],
  reducer: () => checkReducer(published()),
  traces: checkGeneratedTraces,
  safety: exploreSafetyModel,
  replay: () => checkReplay(replayCommitted()),
}

type StageName = keyof typeof STAGES
type ResultOf<Name extends StageName> = Awaited<ReturnType<(typeof STAGES)[Name]>>

interface StageCall {
  readonly name: StageName
  readonly model: string
}

/** Plans a stage, and returns a function that yields its result. Only `safety` takes a model. */
export type PlanStage = <Name extends StageName>(
  name: Name,
  model?: string,
) => () => Promise<ResultOf<Name>>

/** Runs each stage when its result is needed. */
export const inThisThread =
  (io: Io): PlanStage =>
  (name, model = '') =>
  () =>
    Promise.resolve(STAGES[name](io, model)) as Promise<ResultOf<typeof name>>

/** Queues each stage as soon as `after` resolves. */
export const inPool =
  (pool: Pool, after: Promise<void>): PlanStage =>
  (name, model = '') => {
    const call: StageCall = { name, model }
    const result = after.then(() => pool.call(import.meta.url, runInWorker.name, call))
    // If a stage throws while an earlier one runs, Node would exit before its result is requested.
    result.catch(() => undefined)
    return () => result as Promise<ResultOf<typeof name>>
  }

/** One `Io` for each thread, because each call to `nodeIo` adds listeners to the standard streams. */
let workerIo: Io | undefined

export const runInWorker = ({ name, model }: StageCall): unknown =>
  STAGES[name]((workerIo ??= nodeIo()), model)
