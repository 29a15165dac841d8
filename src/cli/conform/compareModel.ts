/** Loads one of the bundled models and compares the specification with the Raft core on it. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { excludedActions, withoutReplacedActions } from '../../conform/excludedActions.ts'
import { memoSpecRunner } from '../../conform/memoSpecRunner.ts'
import { directSpecRunner } from '../../conform/directSpecRunner.ts'
import { failuresOf } from '../../conform/Verdict.ts'
import { conform } from '../../conform/conform.ts'
import type { ConformProgress } from '../../conform/Search.ts'
import type { ModelComparison } from '../../report/Conformance.ts'
import { parseConfig } from '../../tla/Embedding.ts'
import type { CatalogModel } from './ModelCatalog.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { compileModelLazily } from '../spec/SpecFiles.ts'

/**
 * Compares the Raft core with the specification on one model. Returns the result, or a `Problem` if
 * the model's files cannot be read or are invalid.
 */
export const compareModel = (
  io: Io,
  model: CatalogModel,
  progress: (progress: ConformProgress) => void,
): Promise<E.Either<Problem, ModelComparison>> => {
  const started = io.now()
  const { name, config, spec, library } = model
  const files = { config, spec, libraries: [library] }
  const random = 'random' in model ? model.random : undefined
  // A random run rarely repeats a state, so memoization would only slow it down.
  const runnerOf = random === undefined ? memoSpecRunner : directSpecRunner
  return pipe(
    TE.Do,
    TE.bind('text', () => () => io.readText(config)),
    TE.bind('compiled', () => () => compileModelLazily(io, files, withoutReplacedActions)),
    TE.flatMapEither(({ text, compiled }) => {
      const leavesOut = excludedActions(parseConfig({ file: config, text }))
      return pipe(
        conform({ name, spec: runnerOf(compiled), leavesOut, random }, { progress }),
        E.mapLeft((message) => ({ file: config, message })),
      )
    }),
    TE.map((result) => ({
      result,
      seconds: (io.now() - started) / 1000,
      failures:
        'random' in model || result.difference !== undefined ? [] : failuresOf(result, model),
    })),
  )()
}
