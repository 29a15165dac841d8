/** Checks a run as it is written, and then in each other reading that could change the result. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { OptionName } from '../../raft/Constants.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { fits, symptomNamed } from '../deviations/Symptoms.ts'
import { MAX_WAITING_LINES } from '../merge/WaitingOrder.ts'
import { firstViolation, verdictOf } from '../Verdict.ts'
import {
  type Examination,
  examine,
  type Feed,
  type FeedOptions,
  feedSearchOnly,
} from './examine.ts'
import {
  createSuspectTest,
  examineSendsFirst,
  goalsOf,
  type Suspect,
  tryWaitingOrder,
} from './LineOrder.ts'
import { findingsOf, reliesOnOrder } from './MonitorPass.ts'
import { mapFiles } from './PerServerRun.ts'
import { type OptionReading, optionReadings } from './Readings.ts'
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
  /** A line that precedes a step on which it depends. */
  readonly misplaced?: LineLocation | undefined
  /** The results after the late sends have been moved up. */
  readonly moved?: Examination
  /** The results in an order that avoids the failure, although nothing shows that this order is the true one. */
  readonly reordered?: Examination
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

/** Checks one more reading, if the results so far call for it. */
type Reading = (outcome: ReadingResults, context: Context) => Checked

/** The trials of a run take at most this many steps per line. One that runs out leaves the order in doubt. */
const STEPS_PER_LINE = 20

/** In a file that is out of order, most lines fail, and a failing line is slow. The search stops after this many. */
const MAX_SUSPECTS = 20

/** Returns true if no trial is needed to show that the lines of different servers are in no particular order. */
const isUnordered = ({ run, groupedLines }: Survey): boolean =>
  run.header.order === 'per-server' || groupedLines > MAX_WAITING_LINES

/** Returns true if the search leaves out the remaining lines, because the file seems to be out of order. */
const isCutShort = (survey: Survey, suspects: readonly Suspect[]): boolean =>
  suspects.length >= (isUnordered(survey) ? 1 : MAX_SUSPECTS)

const checkAsWritten = async (survey: Survey, options: FeedOptions, feed?: Feed): Checked => {
  const suspects: Suspect[] = []
  const suspectOf = createSuspectTest(survey)
  const until = (checked: CheckedLine, fails: boolean): boolean => {
    const suspect = suspectOf(checked, fails)
    if (suspect !== undefined) suspects.push(suspect)
    return isCutShort(survey, suspects)
  }
  const isShared = survey.run.files.length === 1
  return pipe(
    await examine(survey.run, survey, { ...options, ...(isShared && { until }) }, feed),
    E.map((examined) => ({ asWritten: examined, examined, suspects })),
  )
}

/** Finds the suspects of a run that only the monitor has read, if its result depends on the order of the lines. */
const searchForSuspects: Reading = async (outcome, { survey, options }) => {
  const { safety } = outcome.asWritten
  const evidence = findingsOf(safety)
    .filter(reliesOnOrder)
    .flatMap(({ witness }) => witness)
    .concat(safety.outOfOrderAt ?? [])
  if (!options.safetyOnly || evidence.length === 0) return E.right(outcome)
  // In a grouped file, the line that disproves the order can come after the violation.
  const upTo = survey.groupedLines > 0 ? Infinity : Math.max(...evidence.map(({ line }) => line))
  const prefix = { ...survey, run: mapFiles(survey.run, forScanning) }
  return pipe(
    await checkAsWritten(prefix, { ...options, safetyOnly: false, upTo }, feedSearchOnly),
    E.map(({ suspects }) => ({ ...outcome, suspects })),
  )
}

/** Makes each line of a shared file wait until it matches. This supplies the evidence about the file's order. */
const checkWaiting: Reading = async (outcome, { survey, options, spend }) => {
  const [first] = outcome.suspects
  if (isUnordered(survey))
    return E.right({ ...outcome, misplaced: first && { server: first.server, line: first.line } })
  const goals = goalsOf(survey, outcome.suspects, outcome.asWritten)
  const { misplaced, reordered } = await tryWaitingOrder(survey, goals, options, spend)
  if (reordered === undefined || options.upTo !== undefined)
    return E.right({ ...outcome, misplaced })
  const replaced = { ...outcome, examined: reordered }
  const failing = reordered.searched?.firstFailing
  // Whether a line is misplaced or premature does not matter to the analysis of leadership.
  if (failing === undefined && options.collect?.includes('leadership'))
    return E.right(spend(0) ? replaced : outcome)
  if (failing === undefined) return E.right({ ...outcome, reordered })
  // A line that fails in both orders is the better finding, and so is a violation that holds in every order.
  // Any other failure may come from the reordering, which is then no evidence.
  const isCertain =
    outcome.suspects.some(({ line }) => line === failing.line) ||
    firstViolation(reordered.safety, survey.policy)
  return E.right(isCertain ? { ...replaced, reordered } : outcome)
}

/** Checks a file that is known to be out of order with its late sends moved up, or else as one file per server. */
const checkOutOfOrder: Reading = async (outcome, { survey, options }) => {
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
  const examinePerServer = () => examine(splitByServer(survey.run), survey, options)
  const replaced = (examined: Examination) => ({ ...outcome, examined })
  if (analyzesLeadership || survey.groupedLines > 0 || header.order === 'per-server')
    return E.map(replaced)(await examinePerServer())
  // Only the merge can follow a growing file to its end.
  const followed = options.waitForMore && (await examinePerServer())
  const read = await examineSendsFirst(survey, options)
  if (E.isLeft(read)) return read
  const moved = read.right
  const results = { safety: moved.safety, conformance: moved.searched?.conformance }
  if (verdictOf(results, survey.policy) === 'passed') return E.right(replaced(moved))
  // Other lines may be misplaced without showing it, so only a finding that holds in every order is certain.
  return E.map((perServer: Examination) =>
    perServer.searched?.firstFailing
      ? { ...replaced(perServer), moved }
      : { ...replaced(moved), reordered: perServer },
  )(followed ?? (await examinePerServer()))
}

/** Reads a shared file in its own order to the end, if no other order has replaced it. */
const checkToEnd: Reading = async (outcome, { survey, options }) => {
  const { asWritten, examined, suspects, reordered } = outcome
  const isPartial = examined === asWritten && !options.safetyOnly && isCutShort(survey, suspects)
  if (!isPartial || (reordered && options.explain === undefined)) return E.right(outcome)
  const whole = await examine(survey.run, survey, options)
  return E.isLeft(whole) ? whole : E.right({ ...outcome, examined: whole.right })
}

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

/** Checks the run as it is written, and then in each other reading. The order of lines is settled first. */
export const checkReadings = async (survey: Survey, options: FeedOptions): Checked => {
  let checked = await checkAsWritten(survey, options)
  if (E.isLeft(checked)) return checked
  let budget = STEPS_PER_LINE * checked.right.examined.safety.events
  // The caller has been told of any violation that holds in every order.
  const { onViolation: _onViolation, ...quiet } = options
  const context = { survey, options: quiet, spend: (steps = 1) => (budget -= steps) >= 0 }
  const orders = [searchForSuspects, checkWaiting, checkOutOfOrder, checkToEnd]
  for (const check of survey.run.files.length === 1 ? orders : [])
    if (E.isRight(checked)) checked = await check(checked.right, context)
  for (const reading of optionReadings(survey.run.header))
    if (E.isRight(checked)) checked = await checkWithOption(checked.right, context, reading)
  return checked
}
