/** Specializes Raft to the options of each run in the lessons, for the playground's rule panel. */
import { createHash, randomUUID } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { runOf } from '../../docs/site/playground/Address.ts'
import { counterexampleOf } from '../../docs/site/playground/Counterexample.ts'
import { goals } from '../../docs/site/playground/Goal.ts'
import type { ScenarioRun } from '../../src/sim/scenario/Run.ts'
import {
  optionNamesOf,
  specializedFileOf,
  type SpecializedRaft,
} from '../../docs/site/worker/SpecializedRaft.ts'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { parseModule } from '../../src/tla/Embedding.ts'
import { formatCore, specificationWith } from '../generate/Basic.ts'
import { coreWith } from '../generate/coreWith.ts'
import { COLUMNS } from '../pages/Pair.ts'

const OUTPUT = 'build/specialized'

const textOf = (file: string): string => readFileSync(file, 'utf8')

const filesIn = (directory: string, extension: string, recursive = true): readonly string[] =>
  readdirSync(directory, { recursive, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => join(directory, name))
    .toSorted()

const playScenario = (name: string, text: string): readonly [string, ScenarioRun] => {
  const run = runOf(text)
  if (run._tag === 'Left') throw new Error(`${name}: ${run.left}`)
  return [name, run.right]
}

/** Returns the scenarios, the exercises and the counterexamples of lessons and options. */
export const lessonRuns = (): ReadonlyMap<string, ScenarioRun> => {
  const lessons = [...filesIn('docs/learn', '.md'), ...filesIn('docs/practice', '.md')]
  const counterexamples = [...lessons, 'docs/reference/options.md']
    .flatMap((page) => textOf(page).match(/(?<=playground#break\/)\w+/g) ?? [])
    .map((name) => `docs/site/counterexamples/${name}.ndjson`)
  return new Map([
    ...filesIn('traces/scenarios', '.scenario').map((file) => playScenario(file, textOf(file))),
    ...Object.entries(goals)
      // The other exercises name one of the scenario files.
      .filter(([, { scenario }]) => scenario.startsWith('cluster '))
      .map(([page, { scenario }]) => playScenario(`docs/${page}.md`, scenario)),
    ...counterexamples.map(
      (file) => [file, counterexampleOf(basename(file, '.ndjson'), textOf(file))] as const,
    ),
  ])
}

/** Returns the specification and the core with exactly these options. Takes a second or two. */
export const specializeRaft = async (options: readonly string[]): Promise<SpecializedRaft> => {
  const specification = await specificationWith(options)
  const source = { file: 'Raft.tla', text: specification.texts.get('Raft.tla') ?? '' }
  return {
    module: { ...source, syntax: parseModule(await readGrammar(), source) },
    core: await formatCore(coreWith(options, specification), { printWidth: COLUMNS }),
  }
}

/** Returns each set of options that a run in the lessons uses, keyed by the name of its file. */
export const lessonOptions = (): ReadonlyMap<string, readonly string[]> =>
  new Map(
    [...lessonRuns().values()]
      .map(([{ cluster }]) => optionNamesOf(cluster.constants))
      .map((options) => [specializedFileOf(options), options]),
  )

/** Returns a hash of the sources that determine the text of the output files. */
const fingerprintOfSources = (): string => {
  const inputs = [
    ...filesIn('spec', '.tla', false),
    ...['.tla', '.cfg'].flatMap((extension) => filesIn('spec/models', extension)),
    ...['src', 'scripts'].flatMap((directory) => filesIn(directory, '.ts')),
    '.prettierrc.json',
    'package-lock.json',
  ]
  return createHash('sha256')
    .update(JSON.stringify(inputs.map(textOf)))
    .digest('hex')
}

/** Returns the result of `specializeRaft` as JSON, and caches it in `build/specialized`. */
export const specializedJson = async (options: readonly string[]): Promise<string> => {
  const file = join(OUTPUT, specializedFileOf(options))
  const fingerprint = fingerprintOfSources()
  if (!existsSync(file) || !textOf(file).includes(fingerprint)) {
    process.stderr.write(`specializing Raft to ${options.join(', ') || 'no options'} ...\n`)
    const json = JSON.stringify({ fingerprint, ...(await specializeRaft(options)) })
    // The site and the pages can be built at the same time, and neither may read a half-written file.
    const partial = `${file}.${randomUUID()}`
    mkdirSync(OUTPUT, { recursive: true })
    writeFileSync(partial, json)
    renameSync(partial, file)
  }
  return textOf(file)
}

/** Writes one file to `build/specialized` per set of options, unless the file is up to date. */
export const writeSpecializedRaft = async (): Promise<void> => {
  for (const options of lessonOptions().values()) await specializedJson(options)
}
