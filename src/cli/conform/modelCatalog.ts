/** Reads the catalog of bundled models from `spec/models/expected.json`. */
import { join } from 'node:path'
import { type Either, mapLeft } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import * as t from 'io-ts'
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

export interface CatalogModel {
  readonly name: string
  /** The paths of the configuration file and the root module. */
  readonly config: string
  readonly spec: string
  /** The directory of the modules that the root module extends. */
  readonly library: string
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  readonly leavesOut: readonly string[]
}

/** The root module of the conformance models, which omits the history variables of Safety.tla. */
const ROOT_MODULE = 'MCRaft.tla'

/**
 * Returns the conformance models in catalog order, or a `Problem` if the catalog is missing or
 * invalid.
 */
export const readCatalog = (io: Io): Promise<Either<Problem, readonly CatalogModel[]>> => {
  const library = join(io.packageRoot, 'spec')
  const directory = join(library, 'models')
  const file = join(directory, 'expected.json')
  const problem = (message: string): Problem => ({ file, message })
  return pipe(
    () => io.readText(file),
    TE.flatMapEither((text) => mapLeft(problem)(parseJson(text))),
    TE.flatMapEither((json) => mapLeft(() => problem(INVALID_CATALOG))(Catalog.decode(json))),
    TE.map((models) =>
      Object.entries(models)
        .filter(([, { spec }]) => spec === ROOT_MODULE)
        .map(([name, { spec, leavesOut, ...counts }]) => ({
          ...{ name, library, ...counts },
          config: join(directory, 'conformance', `${name}.cfg`),
          spec: join(directory, spec),
          leavesOut: Object.keys(leavesOut),
        })),
    ),
  )()
}
