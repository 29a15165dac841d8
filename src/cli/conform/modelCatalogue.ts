/** The models that come with the package: `spec/models/expected.json` and the files that it names. */
import { join } from 'node:path'
import { type Either, mapLeft } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import * as t from 'io-ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { parseJson } from '../../trace/Json.ts'

const Catalogue = t.record(
  t.string,
  t.type({
    /** The root module, beside the configuration. */
    spec: t.string,
    generated: t.number,
    distinct: t.number,
    depth: t.number,
    /** Each action that the model excludes, with the reason. */
    leavesOut: t.record(t.string, t.string),
  }),
)
const EXPECTED = 'expected, for each model, its spec and three counts'

export interface CatalogueModel {
  readonly name: string
  /** Paths of the configuration and of the root module. */
  readonly config: string
  readonly spec: string
  /** Where the modules lie that the root module extends. */
  readonly library: string
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  readonly leavesOut: readonly string[]
}

/** The root module of the models that `conform` compares: without the history of Safety.tla. */
const BASE = 'MCRaft.tla'

/** The models that `conform` compares, in the order of the file. */
export const readCatalogue = (io: Io): Promise<Either<Problem, readonly CatalogueModel[]>> => {
  const library = join(io.packageRoot, 'spec')
  const folder = join(library, 'models')
  const file = join(folder, 'expected.json')
  const problem = (message: string): Problem => ({ file, message })
  return pipe(
    () => io.readText(file),
    TE.flatMapEither((text) => mapLeft(problem)(parseJson(text))),
    TE.flatMapEither((json) => mapLeft(() => problem(EXPECTED))(Catalogue.decode(json))),
    TE.map((models) =>
      Object.entries(models)
        .filter(([, { spec }]) => spec === BASE)
        .map(([name, { spec, leavesOut, ...counts }]) => ({
          ...{ name, library, ...counts },
          config: join(folder, 'conformance', `${name}.cfg`),
          spec: join(folder, spec),
          leavesOut: Object.keys(leavesOut),
        })),
    ),
  )()
}
