/** Specializes Raft to the options of each run in the lessons, for the playground's rule panel. */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { runOf } from '../../docs/site/playground/Address.ts'
import { counterexampleOf } from '../../docs/site/playground/Counterexample.ts'
import { goals } from '../../docs/site/playground/Goal.ts'
import type { ScenarioRun } from '../../docs/site/scenario/Run.ts'
import {
  optionNamesOf,
  specializedFileOf,
  type SpecializedRaft,
} from '../../docs/site/worker/SpecializedRaft.ts'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { parseModule } from '../../src/tla/Embedding.ts'
import { raftWith } from '../generate/Basic.ts'
import { COLUMNS } from '../pages/Pair.ts'

const OUTPUT = 'build/specialized'
const STAMP = join(OUTPUT, '.stamp')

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
    .flatMap((page) => textOf(page).match(/site\/counterexamples\/\w+\.ndjson/g) ?? [])
    .map((link) => `docs/${link}`)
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
  const { tla, ts } = await raftWith(options, COLUMNS, ['Raft.tla'])
  const source = { file: 'Raft.tla', text: tla }
  return { module: { ...source, syntax: parseModule(await readGrammar(), source) }, core: ts }
}

/** Returns a hash of the names of the output files and of the sources that determine their text. */
const fingerprintOf = (outputs: readonly string[]): string => {
  const inputs = [
    ...filesIn('spec', '.tla', false),
    ...['.tla', '.cfg'].flatMap((extension) => filesIn('spec/models', extension)),
    ...['src/raft', 'src/tla', 'scripts'].flatMap((directory) => filesIn(directory, '.ts')),
    'package-lock.json',
  ]
  return createHash('sha256')
    .update(JSON.stringify([outputs, inputs.map(textOf)]))
    .digest('hex')
}

/** Writes one file to `build/specialized` per set of options, unless the files are up to date. */
export const writeSpecializedRaft = async (): Promise<void> => {
  const optionsByFile = new Map(
    [...lessonRuns().values()]
      .map(([{ cluster }]) => optionNamesOf(cluster.constants))
      .map((options) => [join(OUTPUT, specializedFileOf(options)), options]),
  )
  const files = [...optionsByFile.keys()]
  const fingerprint = fingerprintOf(files)
  if ([STAMP, ...files].every(existsSync) && textOf(STAMP) === fingerprint) return
  process.stderr.write(`specializing Raft to ${files.length} sets of options ...\n`)
  rmSync(OUTPUT, { recursive: true, force: true })
  mkdirSync(OUTPUT, { recursive: true })
  for (const [file, options] of optionsByFile)
    writeFileSync(file, JSON.stringify(await specializeRaft(options)))
  writeFileSync(STAMP, fingerprint)
}
