/** Checks a run as it is written, and then in each other reading that could change the result. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { match } from 'ts-pattern'
import type { OptionName } from '../../raft/Constants.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { fits, symptomNamed } from '../deviations/Symptoms.ts'
import { MAX_WAITING_LINES } from '../merge/WaitingOrder.ts'
import { firstViolation } from '../Verdict.ts'
import {
  type Examination,
  examine,
  type Feed,
  type FeedOptions,
  feedSearchOnly,
} from './examine.ts'
import { createSuspectTest, goalsOf, isLone, type Suspect, tryWaitingOrder } from './LineOrder.ts'
import { reliesOnOrder } from './MonitorPass.ts'
import { mapFiles } from './PerServerRun.ts'
import type { OptionReading, Reading } from './Readings.ts'
import { splitByServer } from './SharedFile.ts'
import type { Survey } from './Survey.ts'
import { forScanning, type InputProblem } from './TraceSources.ts'

/** The results of the readings that have been checked. */
export interface ReadingResults {
  readonly asWritten: Examination
  /** The results to report. */
  readonly examined: Examination
  /** The failing lines that may be misplaced. */
  readonly suspects: readonly Suspect[]
  /** True if the search has left out lines, because the file seemed to be out of order. */
  readonly isCutShort: boolean
  /** A line that precedes a step on which it depends. */
  readonly misplaced?: LineLocation | undefined
  /** The results in an order that avoids the failure, although nothing shows that the file's order is wrong. */
  readonly reordered?: Examination
  /** Set instead of `reordered` if the only failing line may match in that order by chance. */
  readonly mayBeMisplaced?: true
  /** An option that the header lacks, and with which the first failing line would not fail. */
  readonly undeclaredOption?: OptionName
}

type Checked = Promise<E.Either<InputProblem, ReadingResults>>

interface Context {
  readonly survey: Survey
  readonly options: FeedOptions
  /** Takes steps of a search from the budget that all trials share. Returns false if none is left. */
  readonly spend: (steps?: number) => boolean
}

/** The trials of a run take at most this many steps per line. One that runs out has found no evidence. */
const STEPS_PER_LINE = 20

/** In a file that is out of order, most lines fail, and a failing line is slow. The search stops after this many. */
const MAX_SUSPECTS = 20

/** Returns true if no trial is needed to show that the lines of different servers are in no particular order. */
const isUnordered = ({ run, groupedLines }: Survey): boolean =>
  run.header.order === 'per-server' || groupedLines > MAX_WAITING_LINES

const checkAsWritten = async (survey: Survey, options: FeedOptions, feed?: Feed): Checked => {
  const suspects: Suspect[] = []
  const suspectOf = createSuspectTest(survey)
  const isCutShort = (): boolean => suspects.length >= (isUnordered(survey) ? 1 : MAX_SUSPECTS)
  const until = (checked: CheckedLine, fails: boolean): boolean => {
    const suspect = suspectOf(checked, fails)
    if (suspect !== undefined) suspects.push(suspect)
    return isCutShort()
  }
  const isShared = survey.run.files.length === 1
  return pipe(
    await examine(survey.run, survey, { ...options, ...(isShared && { until }) }, feed),
    E.map((examined) => ({ asWritten: examined, examined, suspects, isCutShort: isCutShort() })),
  )
}

/** Finds the suspects of a run that only the monitor has read, if a violation relies on the order of its lines. */
const searchForSuspects = async (
  outcome: ReadingResults,
  { survey, options }: Context,
): Checked => {
  const evidence = outcome.asWritten.safety.violations
    .filter(reliesOnOrder)
    .flatMap(({ witness }) => witness)
  if (!options.safetyOnly || evidence.length === 0) return E.right(outcome)
  // In a grouped file, the line that disproves the order can come after the violation.
  const upTo = survey.groupedLines > 0 ? Infinity : Math.max(...evidence.map(({ line }) => line))
  const prefix = { ...survey, run: mapFiles(survey.run, forScanning) }
  return pipe(
    await checkAsWritten(prefix, { ...options, safetyOnly: false, upTo }, feedSearchOnly),
    E.map(({ suspects }) => ({ ...outcome, suspects })),
  )
}

const checkWaiting = async (
  outcome: ReadingResults,
  { survey, options, spend }: Context,
): Checked => {
  const [first] = outcome.suspects
  if (isUnordered(survey))
    return E.right({ ...outcome, misplaced: first && { server: first.server, line: first.line } })
  const goals = goalsOf(survey, outcome.suspects, outcome.asWritten)
  const trial = { ...options, safetyOnly: false }
  const { misplaced, reordered } = await tryWaitingOrder(survey, goals, trial, spend)
  if (reordered === undefined || options.upTo !== undefined)
    return E.right({ ...outcome, misplaced })
  const replaced = { ...outcome, examined: reordered, isCutShort: false }
  const failing = reordered.searched?.firstFailing
  // Whether a line is misplaced or premature does not matter to the analysis of leadership.
  if (failing === undefined && options.collect?.includes('leadership')) return E.right(replaced)
  if (failing === undefined)
    return isLone(outcome.suspects, outcome.asWritten)
      ? E.right({ ...outcome, mayBeMisplaced: true })
      : E.right({ ...outcome, reordered })
  // A line that fails in both orders is the better finding, and so is a violation that holds in every order.
  // Any other failure may come from the reordering, which is then no evidence.
  const isCertain =
    outcome.suspects.some(({ line }) => line === failing.line) ||
    firstViolation(reordered.safety, survey.policy)
  return E.right(isCertain ? { ...replaced, reordered } : outcome)
}

const checkPerServer = async (outcome: ReadingResults, { survey, options }: Context): Checked => {
  const { misplaced } = outcome
  const { header, files } = survey.run
  const analyzesLeadership = options.collect?.includes('leadership') === true
  // Even if every line of a grouped file passes, each server but the last would seem to have gone silent.
  const hidesLeadership =
    analyzesLeadership &&
    survey.groupedLines > 0 &&
    (header.order ?? options.waitForMore) === undefined
  if (misplaced === undefined && !hidesLeadership) return E.right(outcome)
  if (analyzesLeadership && options.upTo !== undefined)
    return E.left({
      file: files[0].source.file,
      ...(misplaced && { line: misplaced.line }),
      message:
        'the lines of different servers are out of order, so a line number does not identify a state of the cluster; omit --line',
    })
  return pipe(
    await examine(splitByServer(survey.run), survey, options),
    E.map((examined) => ({ ...outcome, examined, isCutShort: false })),
  )
}

const checkToEnd = async (outcome: ReadingResults, { survey, options }: Context): Checked =>
  outcome.isCutShort && (outcome.reordered === undefined || options.explain !== undefined)
    ? pipe(
        await examine(survey.run, survey, options),
        E.map((examined) => ({ ...outcome, examined, isCutShort: false })),
      )
    : E.right(outcome)

/** Searches through the first failing line with one more option. */
const checkWithOption = async (
  outcome: ReadingResults,
  { survey, options, spend }: Context,
  { option, header, symptoms }: OptionReading,
): Checked => {
  const { run, searched } = outcome.examined
  const { firstFailing: blamed } = searched ?? {}
  const isSettled = (outcome.reordered ?? outcome.undeclaredOption) !== undefined
  if (isSettled || !blamed?.failures.map(symptomNamed).some(fits(symptoms))) return E.right(outcome)
  const passed: CheckedLine[] = []
  const until = (checked: CheckedLine, fails: boolean): boolean => {
    const isBlamed = checked.number === blamed.line && checked.line.server === blamed.server
    if (isBlamed && !fails) passed.push(checked)
    return isBlamed || fails || !spend()
  }
  const { waitForMore: _waitForMore, collect: _collect, ...limits } = options
  const other = { ...mapFiles(run, forScanning), header }
  const examined = await examine(other, survey, { ...limits, until })
  const isSafe = E.isRight(examined) && !firstViolation(examined.right.safety, survey.policy)
  return E.right(isSafe && passed.length > 0 ? { ...outcome, undeclaredOption: option } : outcome)
}

/** Checks the run as it is written, and then each of the other `readings` that the results so far call for. */
export const checkReadings = async (
  survey: Survey,
  readings: readonly Reading[],
  options: FeedOptions,
): Checked => {
  let checked = await checkAsWritten(survey, options)
  if (E.isLeft(checked)) return checked
  let budget = STEPS_PER_LINE * checked.right.examined.safety.events
  // The caller has been told of any violation that holds in every order.
  const { onViolation: _onViolation, ...quiet } = options
  const context = { survey, options: quiet, spend: (steps = 1) => (budget -= steps) >= 0 }
  for (const reading of readings) {
    const outcome: ReadingResults = checked.right
    checked = await match(reading)
      .with({ _tag: 'Searched' }, () => searchForSuspects(outcome, context))
      .with({ _tag: 'Waiting' }, () => checkWaiting(outcome, context))
      .with({ _tag: 'PerServer' }, () => checkPerServer(outcome, context))
      .with({ _tag: 'FileOrder' }, () => checkToEnd(outcome, context))
      .with({ _tag: 'WithOption' }, (each) => checkWithOption(outcome, context, each))
      .exhaustive()
    if (E.isLeft(checked)) break
  }
  return checked
}
