/** Runs the gallery's tests, explains those that fail, and checks the runs of the others. */
import * as E from 'fp-ts/lib/Either.js'
import { invariantViolated } from '../raft/Invariant.ts'
import type { RunPlan, RunResult } from './AdapterRun.ts'
import { type Campaign, exhaustPlan } from './Campaign.ts'
import type { AdapterResult } from './Client.ts'
import { type FuzzFinding, isSevere } from './Findings.ts'
import { gallery } from './gallery/Gallery.ts'
import type { GalleryBug, GalleryFinding } from './gallery/GalleryBug.ts'
import {
  collectGalleryResults,
  type FailedGalleryTest,
  type GalleryTestRun,
  monitorTest,
  runGalleryTest,
  withoutIdleTimeouts,
} from './gallery/GalleryRun.ts'
import { createPlayback, type GalleryRecording } from './gallery/Playback.ts'
import { replayPlan } from './RecordedSchedule.ts'
import { addSituation } from './RunTotals.ts'
import type { FuzzStage } from './Stages.ts'
import { performTasks, type TaskKind } from './Tasks.ts'

/**
 * Reports the findings of a failed gallery test. Its inputs are checked as an ordinary run, which can be
 * shrunk. Unless that run shows a violation or a crash, the test's own run is a finding as well.
 */
const explainGalleryTest = async (
  campaign: Campaign,
  { bug, run }: FailedGalleryTest,
): AdapterResult<void> => {
  const source = `gallery test ${bug.name}`
  const knownBug = bug.verdict === 'affected' ? { knownBug: bug } : {}
  const plan: RunPlan = { ...replayPlan(run.header, run.lines), mode: 'schedule' }
  const found: FuzzFinding[] = []
  const outcome = await exhaustPlan(campaign, plan, (failed) =>
    Promise.resolve(void found.push(campaign.note(source, failed))),
  )
  const symptom = found.findLast((each) => campaign.settings.failFast || isSevere(each.run))
  for (const each of found)
    await campaign.report(each === symptom ? { ...each, ...knownBug } : each, 'shrink')
  if (E.isRight(outcome) && symptom === undefined) {
    const { specFor, policy } = campaign.harness
    const trimmed = withoutIdleTimeouts(specFor(run.header), run)
    const own = campaign.note(source, monitorTest(trimmed, bug, policy))
    await campaign.report({ ...own, ...knownBug })
  }
  return E.asUnit(outcome)
}

interface TestName {
  readonly name: string
  readonly stage: FuzzStage | undefined
}

/** Runs one test. A stage can leave out some of its `optionSets`. */
export const galleryTask: TaskKind<
  TestName & { readonly optionSets: GalleryBug['optionSets'] },
  GalleryTestRun
> = {
  name: 'gallery',
  perform: ({ harness }, { name, stage, optionSets }, phase) => {
    const test = gallery.find((each) => each.name === name) ?? invariantViolated(`no test ${name}`)
    const staged = { ...test, ...(optionSets && { optionSets }) }
    return runGalleryTest(harness.client, staged, stage, phase)
  },
}

/** Reports the findings of a run in which a test did not see its symptom, but that may show another bug. */
export const playbackTask: TaskKind<TestName & { readonly run: GalleryRecording }, void> = {
  name: 'playback',
  perform: async (campaign, { name, stage, run }) => {
    const source = `gallery test ${name}`
    campaign.settings.onProgress(`checking ${source}`)
    const { plan, client } = createPlayback(run, stage)
    const playback = { ...campaign, harness: { ...campaign.harness, client } }
    const outcome = await exhaustPlan(playback, plan, (failed) =>
      campaign.report(campaign.note(source, failed), 'shrink'),
    )
    return E.asUnit(outcome)
  },
}

/** Runs gallery tests and reports their findings. Returns the runs of those that passed. */
export const testGallery = async (
  campaign: Campaign,
  tests: readonly GalleryBug[],
  stage: FuzzStage | undefined,
): AdapterResult<readonly RunResult[]> => {
  const { harness, settings, results } = campaign
  settings.onProgress('testing for known bugs')
  const { failFast, acceptedBugs } = settings
  const { add, bugs, failed, passed, recorded } = collectGalleryResults(tests, acceptedBugs)
  const inputs = tests.map(({ name, optionSets }) => ({ name, stage, optionSets }))
  const tested = await performTasks(campaign, galleryTask, inputs, (test) => {
    add(test)
    return failFast && test.run.failure !== undefined ? [] : undefined
  })
  if (E.isLeft(tested)) return tested
  results.gallery = bugs
  for (const [k, { situation }] of tests.entries())
    if (situation !== undefined && bugs[k]?.verdict === 'not affected')
      addSituation(results.totals, situation)
  const isTolerated = ({ name, harmfulOnlyIf }: GalleryFinding): boolean =>
    acceptedBugs.includes(name) || (harmfulOnlyIf !== undefined && harness.policy.strict !== true)
  for (const test of failed) {
    const isNew = test.run.failure === undefined ? !isTolerated(test.bug) : campaign.isNew(test.run)
    if (!isNew || campaign.isOver()) continue
    const explained = await explainGalleryTest(campaign, test)
    if (E.isLeft(explained)) return explained
  }
  // The failed tests come first, because only their findings name a known bug.
  const runs = [...recorded].flatMap(([name, all]) => all.map((run) => ({ name, stage, run })))
  return E.as(await performTasks(campaign, playbackTask, runs), passed)
}
