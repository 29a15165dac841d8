/** The measured results of a library, and their comparison with its description. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import { type GalleryBug, lacksCapability } from '../../../src/fuzz/gallery/GalleryBug.ts'
import { cannotRequest } from '../../../src/fuzz/gallery/ReadSteps.ts'
import { NO_VALUES } from '../../../src/fuzz/gallery/Requests.ts'
import { NO_RESULTS } from '../../../src/fuzz/gallery/Results.ts'
import { isExplained } from './Attribution.ts'
import type { Library, LibraryFeature } from './Library.ts'
import { type SearchTotals, traceDirectoryOf } from './Search.ts'
import { SOURCES } from './Tools.ts'

export interface LibraryResults extends SearchTotals {
  /** The duration of the search. */
  readonly seconds: number
  /** For each gallery test, `affected`, `not affected`, or the reason why it has no result. */
  readonly gallery: Readonly<Record<string, string>>
}

export const resultsFileOf = ({ id }: Library): string => join(SOURCES, id, 'results.json')

export const savedResultsOf = (library: Library): LibraryResults =>
  JSON.parse(readFileSync(resultsFileOf(library), 'utf8')) as LibraryResults

export const hasResult = (outcome = ''): boolean => /^(not )?affected$/.test(outcome)

/** The reasons for which a test does not run unless a harness follows its clients and its state machine more closely. */
const NEEDS_MORE_FROM_HARNESS: readonly string[] = [
  NO_RESULTS,
  NO_VALUES,
  cannotRequest('ApplyEntry'),
  lacksCapability('answers'),
  lacksCapability('anyRole'),
]

/** Returns true if a gallery test has a result, or needs nothing that the library or its harness lacks. */
const isApplicable = ({ lacks, alwaysUses = {} }: Library, test: GalleryBug, outcome = '') => {
  if (NEEDS_MORE_FROM_HARNESS.includes(outcome)) return false
  const { name, optionSets = [[]], excludedOption } = test
  const needs: readonly LibraryFeature[] = [
    ...(name.startsWith('Chunk') ? (['chunks'] as const) : []),
    ...(outcome.endsWith('the network is ordered') ? (['reordering'] as const) : []),
  ]
  return (
    hasResult(outcome) ||
    (optionSets.some((options) => [...options, ...needs].every((each) => !(each in lacks))) &&
      !(excludedOption !== undefined && excludedOption in alwaysUses))
  )
}

/** Returns the names of the gallery tests that apply to a library. */
export const applicableTests = (library: Library, results: LibraryResults): readonly string[] =>
  gallery
    .filter((test) => isApplicable(library, test, results.gallery[test.name]))
    .map(({ name }) => name)

/** The largest share of runs that may end without a verdict. */
const MAX_INCONCLUSIVE = 0.2

/** Returns a message for each result that the library's description does not account for. */
export const unexplainedResults = (library: Library, results: LibraryResults): string[] => {
  const { bugs, accepted } = library
  const { runs, inconclusive, failures } = results
  const affected = Object.keys(results.gallery).filter((it) => results.gallery[it] === 'affected')
  const confirmed = bugs.flatMap(({ galleryTests = [] }) => galleryTests)
  const directory = traceDirectoryOf(library)
  return [
    ...Object.keys(failures)
      .filter((name) => !isExplained(library, name))
      .map((name) => `${join(directory, name)}-1: no known bug explains this failure`),
    ...affected
      .filter((name) => !confirmed.includes(name) && !(name in accepted))
      .map((name) => `the gallery reproduces ${name}; find the cause in the library's source`),
    ...confirmed
      .filter((name) => !affected.includes(name))
      .map((name) => `the gallery no longer reproduces ${name}`),
    ...(inconclusive > Math.max(1, MAX_INCONCLUSIVE * runs)
      ? [`${join(directory, 'inconclusive-1')}: ${inconclusive} of ${runs} runs have no verdict`]
      : []),
  ]
}
