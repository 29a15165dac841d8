/** Reads the catalogs of bundled models in `spec/models`. */
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import * as t from 'io-ts'
import type { RandomRuns } from '../../conform/RandomRuns.ts'
import type { ExpectedCounts } from '../../conform/Verdict.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { parseJson } from '../../trace/Json.ts'

const Catalog = t.record(
  t.string,
  t.type({
    /** The path of the root module, relative to `spec/models`. */
    spec: t.string,
    generated: t.number,
    distinct: t.number,
    depth: t.number,
    /** Maps each action that the model excludes to the reason for excluding it. */
    leavesOut: t.record(t.string, t.string),
  }),
)
const INVALID_CATALOG =
  'invalid model catalog; each model needs spec, generated, distinct, depth, and leavesOut'

const RandomCatalog = t.record(t.string, t.type({ runs: t.number, steps: t.number }))
const INVALID_RANDOM_CATALOG = 'invalid model catalog; each model needs runs and steps'

interface ModelFiles {
  readonly name: string
  /** The paths of the configuration file and the root module. */
  readonly config: string
  readonly spec: string
  /** The directory of the modules that the root module extends. */
  readonly library: string
}

/** A model that is either searched exhaustively or compared in random runs. */
export type CatalogModel = ModelFiles & (ExpectedCounts | { readonly random: RandomRuns })

/** The root module of the conformance models, which omits the history variables of Safety.tla. */
const ROOT_MODULE = 'MCRaft.tla'

const readJson = <A>(
  io: Io,
  file: string,
  codec: t.Decoder<unknown, A>,
  invalid: string,
): TE.TaskEither<Problem, A> => {
  const problem = (message: string): Problem => ({ file, message })
  return pipe(
    () => io.readText(file),
    TE.flatMapEither((text) => E.mapLeft(problem)(parseJson(text))),
    TE.flatMapEither((json) => E.mapLeft(() => problem(invalid))(codec.decode(json))),
  )
}

/**
 * Returns the conformance models in catalog order, followed by the models for random runs. Returns
 * a `Problem` if a catalog is missing or invalid.
 */
export const readCatalog = (io: Io): Promise<E.Either<Problem, readonly CatalogModel[]>> => {
  const library = join(io.packageRoot, 'spec')
  const models = join(library, 'models')
  const filesOf = (directory: string, name: string): ModelFiles => ({
    name,
    library,
    config: join(models, directory, `${name}.cfg`),
    spec: join(models, ROOT_MODULE),
  })
  return pipe(
    TE.Do,
    TE.apS('exhaustive', readJson(io, join(models, 'expected.json'), Catalog, INVALID_CATALOG)),
    TE.bind('sampled', () =>
      readJson(io, join(models, 'random', 'runs.json'), RandomCatalog, INVALID_RANDOM_CATALOG),
    ),
    TE.map(({ exhaustive, sampled }) => [
      ...Object.entries(exhaustive)
        .filter(([, { spec }]) => spec === ROOT_MODULE)
        .map(([name, model]) => ({
          ...model,
          ...filesOf('conformance', name),
          leavesOut: Object.keys(model.leavesOut),
        })),
      ...Object.entries(sampled).map(([name, random]) => ({ ...filesOf('random', name), random })),
    ]),
  )()
}
