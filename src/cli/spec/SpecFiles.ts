/** Locates and loads a TLA+ model's configuration file, root module, and imported modules. */
import { basename, dirname, join } from 'node:path'
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import type { ModelConfig } from '../../tla/Embedding.ts'
import { compile, type CompiledSpec, type ReadModule } from '../../tla/Tla.ts'
import { readGrammar } from './grammar.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { problemOfDiagnostic } from '../Problem.ts'

/** The files of a model, with paths as the user wrote them. */
export type SpecFiles = {
  readonly config: string
  readonly spec: string
  /** The directories to search for modules, after the root module's own directory. */
  readonly libraries: readonly string[]
}

const withoutExtension = (path: string): string => basename(path).replace(/\.[^.]*$/, '')

/** Returns the name of the module in a file. TLA+ requires the module and file names to match. */
export const moduleNameOf = (specPath: string): string => withoutExtension(specPath)

const specNotFound = (config: string, names: readonly string[]): Problem => ({
  file: config,
  message:
    names.length === 0
      ? 'no .tla file in the same directory; specify the root module with --spec FILE'
      : `no ${withoutExtension(config)}.tla in the same directory; choose one of ${names.join(', ')} with --spec FILE`,
})

/**
 * Returns the root module for the configuration `X.cfg`. This is `X.tla` in the same directory, or
 * else the only `.tla` file there. Returns a `Problem` if there is no unique candidate.
 */
const findSpec = async (io: Io, config: string): Promise<Either<Problem, string>> => {
  const directory = dirname(config)
  const sameName = join(directory, `${withoutExtension(config)}.tla`)
  if (await io.isFile(sameName)) return right(sameName)
  const listed = await io.listDirectory(directory)
  if (listed._tag === 'Left') return listed
  const specs = listed.right.filter((name) => name.endsWith('.tla'))
  const [only] = specs
  return only !== undefined && specs.length === 1
    ? right(join(directory, only))
    : left(specNotFound(config, specs))
}

/**
 * Returns the files of a model, applying `--spec` and `--library`. Returns a `Problem` if the
 * configuration cannot be read or the root module cannot be determined.
 */
export const filesOfModel = async (
  io: Io,
  config: string,
  { spec, library }: { readonly spec?: string; readonly library?: readonly string[] },
): Promise<Either<Problem, SpecFiles>> => {
  const text = await io.readText(config)
  if (text._tag === 'Left') return text
  const found = spec === undefined ? await findSpec(io, config) : right(spec)
  return found._tag === 'Left'
    ? found
    : right({ config, spec: found.right, libraries: library ?? [] })
}

/**
 * Maps the name of each module in `directories` to its path. Earlier directories take precedence.
 */
const modulesIn = async (
  io: Io,
  directories: readonly string[],
): Promise<Either<Problem, ReadonlyMap<string, string>>> => {
  const paths = new Map<string, string>()
  for (const directory of directories) {
    const listed = await io.listDirectory(directory)
    if (listed._tag === 'Left') return listed
    for (const name of listed.right) {
      const module = withoutExtension(name)
      if (name.endsWith('.tla') && !paths.has(module)) paths.set(module, join(directory, name))
    }
  }
  return right(paths)
}

/**
 * Reads the root module and, transitively, every module whose name occurs in a module already read.
 * The parser needs synchronous access to the sources, so they are all read in advance. This may
 * read unneeded modules, such as one mentioned in a comment, but never misses a needed one.
 */
const readModules = async (
  io: Io,
  { spec, libraries }: SpecFiles,
): Promise<Either<Problem, ReadModule>> => {
  const found = await modulesIn(io, [dirname(spec), ...libraries])
  if (found._tag === 'Left') return found
  const modulePaths = new Map([...found.right, [moduleNameOf(spec), spec]])
  const sources = new Map<string, { readonly file: string; readonly text: string }>()
  const queue = [moduleNameOf(spec)]
  for (const module of queue) {
    const file = modulePaths.get(module)
    if (file === undefined || sources.has(module)) continue
    const text = await io.readText(file)
    if (text._tag === 'Left') return text
    sources.set(module, { file, text: text.right })
    queue.push(...(text.right.match(/\w+/g) ?? []).filter((name) => modulePaths.has(name)))
  }
  return right((module) => sources.get(module))
}

/**
 * Reads and compiles a model. Returns a `Problem` if a file cannot be read or does not compile.
 *
 * @param adjust modifies the parsed configuration before compilation
 */
export const compileModel = async (
  io: Io,
  files: SpecFiles,
  adjust: (config: ModelConfig) => ModelConfig = (config) => config,
): Promise<Either<Problem, CompiledSpec>> => {
  const config = await io.readText(files.config)
  if (config._tag === 'Left') return config
  const read = await readModules(io, files)
  if (read._tag === 'Left') return read
  const compiled = compile({
    grammar: await readGrammar(),
    read: read.right,
    root: moduleNameOf(files.spec),
    config: { file: files.config, text: config.right },
    adjust,
  })
  return compiled._tag === 'Left' ? left(problemOfDiagnostic(compiled.left)) : compiled
}
