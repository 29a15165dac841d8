/** Turns `fuzz --lab` into a `fuzz` command with an adapter. */
import * as E from 'fp-ts/lib/Either.js'
import { uncheckedRun } from '../../../fuzz/AdapterRun.ts'
import { emptyResults, type FuzzResults } from '../../../fuzz/Campaign.ts'
import type { RunFailure } from '../../../fuzz/Failure.ts'
import type { GalleryFinding } from '../../../fuzz/gallery/GalleryBug.ts'
import { findMissingLabParts, type LabSurvey, lastStageOf } from '../../../fuzz/Lab.ts'
import { STAGE_RUNS } from '../../../fuzz/Stages.ts'
import { headerOf } from '../../../fuzz/Transcript.ts'
import { serverIds } from '../../../sim/Config.ts'
import type { Io } from '../../io/Io.ts'
import type { Problem } from '../../Problem.ts'
import type { FuzzOptions } from '../FuzzOptions.ts'
import { buildLabAdapter, type LabAdapter } from './LabAdapter.ts'

type Outcome = Promise<E.Either<Problem, FuzzResults>>

/** Limits a search to the parts that the solution has, unless the user has chosen a stage. */
const forParts = (options: FuzzOptions, survey: LabSurvey): FuzzOptions => {
  const stage = lastStageOf(survey)
  return stage === undefined || options.stage !== undefined
    ? options
    : { ...options, stage, runs: options.runs ?? STAGE_RUNS }
}

/** Returns the results for a bug in the first run. That run is always the same, so it is not saved. */
const failedAtOnce = (failure: RunFailure, foundAfterMs: number): FuzzResults => {
  const run = uncheckedRun(headerOf({ servers: serverIds(3), options: [] }), [], failure)
  const source = 'the first run, whose only faults are partitions,'
  return { ...emptyResults(), findings: [{ source, run, foundAfterMs }] }
}

/** A student cannot add anything to the adapter, so a test that needs more of it is simply out of reach. */
const withoutAdapterAdvice = (bug: GalleryFinding): GalleryFinding =>
  bug.verdict === 'not tested' && bug.why.includes('adapter')
    ? { ...bug, why: 'the test needs a feature that the lab or the solution lacks' }
    : bug

/**
 * Builds the adapter for a lab, calls `test` with the options that use it, and deletes it.
 *
 * @param isReplay true if traces determine the stages
 */
export const fuzzLab = async (
  io: Io,
  options: FuzzOptions & { readonly lab: string },
  isReplay: boolean,
  test: (options: FuzzOptions) => Outcome,
): Outcome => {
  const { lab, stage, initTimeout } = options
  if (stage === 'membership')
    return E.left({ message: 'the lab has no membership changes; its last stage is compaction' })
  const startMs = io.now()
  const run = async ({ command, survey }: LabAdapter): Outcome => {
    const { unsupported, failure } = survey
    if (unsupported !== undefined) return E.left({ file: lab, message: unsupported })
    if (!isReplay && stage !== undefined && findMissingLabParts(survey, stage).length > 0)
      return E.right({ ...emptyResults(), stage, lab: survey })
    const results = failure
      ? E.right(failedAtOnce(failure, io.now() - startMs))
      : await test({ ...(isReplay ? options : forParts(options, survey)), adapter: command })
    return E.map(({ gallery, ...found }: FuzzResults) => ({
      ...found,
      ...(gallery && { gallery: gallery.map(withoutAdapterAdvice) }),
      lab: survey,
    }))(results)
  }
  const directory = io.temporaryDirectory()
  if (E.isLeft(directory)) return directory
  try {
    const built = await buildLabAdapter(io, lab, directory.right.path, initTimeout)()
    return E.isLeft(built) ? built : await run(built.right)
  } finally {
    directory.right.remove()
  }
}
