/** Implements `npm run verify -- libraries`, which tests released Raft libraries. */
import { existsSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import {
  parseIntegerOption,
  printLine,
  report,
  reportError,
} from '../../../scripts/running/CommandLine.ts'
import { count } from '../../../src/report/Format.ts'
import { LIBRARIES } from './Libraries.ts'
import type { Library } from './Library.ts'
import { writeResultsPages } from './Pages.ts'
import {
  applicableTests,
  hasResult,
  type LibraryResults,
  resultsFileOf,
  savedResultsOf,
  unexplainedResults,
} from './Results.ts'
import { replayGolden, searchLibrary, testGallery, traceDirectoryOf } from './Search.ts'

const IDS = LIBRARIES.map(({ id }) => id).join(', ')

const USAGE = `Usage: npm run verify -- libraries [NAME...] [OPTIONS]

Run the bug gallery, the golden traces and a random search on each library, and compare the findings
with its known bugs.

  NAME           any of: ${IDS}
  --stepped      select the libraries that run deterministically (default: all)
  --runs N       number of runs in the search (default: 6)
  --seconds N    duration of the search, instead of --runs; also check every step of the gallery
  --seed N       random seed (default: 1)
  --publish      save the results that are as expected, and regenerate the pages in docs/results
  --reproducers  instead, run each bug's stand-alone program with and without its fix

Exit code: 0 if all results are as expected, 1 if any is not, and 2 if a library could not be run.
`

interface SearchBudget {
  readonly seed: number
  readonly runs: number
  readonly seconds: number | undefined
}

const summaryOf = (library: Library, results: LibraryResults): string => {
  const applicable = applicableTests(library, results)
  const tested = applicable.filter((name) => hasResult(results.gallery[name]))
  return [
    `${library.id}: ${results.runs} runs, ${count(results.events)} events`,
    `${tested.length} of ${applicable.length} gallery tests`,
    ...Object.entries(results.failures).map(([name, runs]) => `${runs} with ${name}`),
  ].join(', ')
}

/** Returns a message for each gallery test whose result differs from the published one. */
const changedResults = (library: Library, { gallery }: LibraryResults): readonly string[] =>
  Object.entries(existsSync(resultsFileOf(library)) ? savedResultsOf(library).gallery : {})
    .filter(([name, outcome]) => hasResult(outcome) && gallery[name] !== outcome)
    .map(([name, outcome]) => `${name} was "${outcome}", and is now "${gallery[name] ?? 'gone'}"`)

const testLibrary = async (library: Library, budget: SearchBudget, publish: boolean) => {
  const harness = await library.build()
  const startMs = performance.now()
  const elapsed = (): number => (performance.now() - startMs) / 1000
  const { totals, problems } = await searchLibrary(library, harness, {
    seed: budget.seed,
    continues: (runs) => (budget.seconds ? elapsed() < budget.seconds : runs < budget.runs),
  })
  const seconds = Math.round(elapsed())
  const gallery =
    'adapter' in harness
      ? await testGallery(library, harness, budget.seconds !== undefined)
      : undefined
  const results: LibraryResults = { seconds, ...totals, gallery: gallery?.outcomes ?? {} }
  const text = `${JSON.stringify(results, undefined, 2)}\n`
  writeFileSync(`${traceDirectoryOf(library)}/results.json`, text)
  const isExpected = report(summaryOf(library, results), [
    ...problems,
    ...(gallery?.problems ?? []),
    ...('adapter' in harness ? await replayGolden(library, harness) : []),
    ...unexplainedResults(library, results),
    ...(publish ? [] : changedResults(library, results)),
  ])
  if (publish && isExpected) writeFileSync(resultsFileOf(library), text)
  return [isExpected]
}

const testReproducers = async ({ id, bugs }: Library): Promise<readonly boolean[]> => {
  const outcomes: boolean[] = []
  for (const { title, reproduce, lacksFix } of bugs) {
    const released = await reproduce(false)
    const fixed = lacksFix === true ? undefined : await reproduce(true)
    const isReproduced = released.status === 1 && released.output.includes('REPRODUCED')
    outcomes.push(
      report(`${id}: ${title}${fixed === undefined ? ' (no fix offered)' : ''}`, [
        ...(isReproduced ? [] : [`the bug did not occur:\n${released.output.slice(-2000)}`]),
        ...(fixed === undefined || fixed.status === 0
          ? []
          : [`the fix did not help:\n${fixed.output.slice(-2000)}`]),
      ]),
    )
  }
  return outcomes
}

const libraryNamed = (name: string): Library => {
  const library = LIBRARIES.find(({ id }) => id === name)
  if (library === undefined) throw new Error(`unknown library "${name}"; expected one of: ${IDS}`)
  return library
}

/** Runs the command and returns its exit code, as described in `USAGE`. */
export const main = async (args: readonly string[]): Promise<number> => {
  try {
    const flag = { type: 'boolean', default: false } as const
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        help: flag,
        stepped: flag,
        publish: flag,
        reproducers: flag,
        runs: { type: 'string', default: '6' },
        seconds: { type: 'string' },
        seed: { type: 'string', default: '1' },
      },
    })
    if (values.help) {
      printLine(USAGE)
      return 0
    }
    const budget = {
      seed: parseIntegerOption('seed', values.seed, 0),
      runs: parseIntegerOption('runs', values.runs, 1),
      seconds:
        values.seconds === undefined ? undefined : parseIntegerOption('seconds', values.seconds, 1),
    }
    const named = positionals.length === 0 ? LIBRARIES : positionals.map(libraryNamed)
    const outcomes: boolean[] = []
    for (const library of named.filter(({ isThreaded }) => !(values.stepped && isThreaded)))
      outcomes.push(
        ...(await (values.reproducers
          ? testReproducers(library)
          : testLibrary(library, budget, values.publish))),
      )
    if (values.publish) writeResultsPages()
    const failed = outcomes.filter((isExpected) => !isExpected).length
    printLine(`${outcomes.length - failed} passed, ${failed} failed`)
    return failed === 0 && outcomes.length > 0 ? 0 : 1
  } catch (error) {
    return reportError(error)
  }
}
