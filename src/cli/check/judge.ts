/** Judges runs as `check` does. Nothing here needs a process, so that a page can do it too. */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, map, right } from 'fp-ts/lib/Either.js'
import { createChecker, placeOf, type Checker, type Verdict } from '../../check/Checker.ts'
import { goingOn, type GoingOn } from '../../check/differences/GoingOn.ts'
import { defaultLimits } from '../../check/known/Memory.ts'
import { watchingLeadership } from '../../check/Leadership.ts'
import { withRecent } from '../../check/Recent.ts'
import { explaining } from '../../check/TakenLine.ts'
import { withOrder } from '../../check/shrink/Order.ts'
import { raftMachines } from '../../check/RaftMachine.ts'
import { raftSpecification } from '../../check/raftSpecification.ts'
import type { CheckedTrace } from '../../report/Check.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { lackingStart, noEvent } from '../../trace/read.ts'
import { createShownOptions } from '../../trace/ShownOptions.ts'
import type { FileIo } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { followUpOf, refusal, type DivergenceOptions } from './divergenceFiles.ts'
import type { Following } from './follow.ts'
import { inOrder, lineAfterLine, type LinesAgain } from './linesAgain.ts'
import { outOfOrder } from './outOfOrder.ts'
import { nameOf, type OneRun } from './oneRun.ts'
import { groupsIn, readingGroup } from './groups.ts'
import { runsOf, type Run, type RunOptions } from './runs.ts'
import { checkServerLogs } from './serverLogs.ts'
import { openTraceFile, type TraceFile, type TraceOptions } from '../traceFiles.ts'

/** What a verdict, and what is known of it, depend on besides the files. */
export interface JudgeOptions extends TraceOptions, RunOptions, DivergenceOptions {
  readonly accept: readonly string[]
  readonly explain?: number
  readonly perLine: number
  readonly states: number
  /** The last line of a file that is read. */
  readonly upTo?: number
  /** What is to be told besides: the last steps, or who leads. */
  readonly tells?: 'steps' | 'leader'
  /** Where the files are still being written. */
  readonly following?: Following
}

/** Steps that are shown: as many as a person would go through, in a page of some megabyte. */
export const STEPS = 200

const watched = (
  checker: Checker,
  machine: CompiledSpec,
  header: TraceHeader,
  { tells }: JudgeOptions,
): Checker => {
  if (tells === 'leader') return watchingLeadership(checker, header)
  return tells === 'steps' ? withRecent(checker, machine, header, STEPS) : checker
}

/** What was seen of a run by its end. */
const seen = (
  { recent, leadership }: Checker,
  verdict: Verdict,
): Pick<CheckedTrace, 'recent' | 'leadership'> => ({
  ...(recent && { recent: recent(verdict.verdict === 'diverges') }),
  ...(leadership && { leadership: leadership() }),
})

/** The options that the lines of these files show, where the header names none. */
const shownOptions = async (
  io: FileIo,
  files: readonly string[],
  header: TraceHeader,
): Promise<Pick<TraceHeader, 'options'>> => {
  if (header.options !== undefined) return {}
  const shown = createShownOptions()
  for (const file of files) {
    // What can be read only once is not read ahead.
    const lines = (await io.isFile(file)) ? lineAfterLine(openTraceFile(io, file, [])) : []
    for await (const line of lines) if (line._tag === 'Right') shown.take(line.right)
  }
  const options = shown.names()
  return options.length === 0 ? {} : { options }
}

/** The header with what the command line accepts besides, and the options of the run. */
const completed = async (
  io: FileIo,
  files: readonly string[],
  header: TraceHeader,
  { accept }: JudgeOptions,
): Promise<Either<Problem, TraceHeader>> => {
  const whole = {
    ...header,
    ...(await shownOptions(io, files, header)),
    ...(accept.length > 0 && { accept: [...(header.accept ?? []), ...accept] }),
  }
  const message = lackingStart(whole)
  return message === undefined ? right(whole) : left({ file: files[0] ?? '', line: 1, message })
}

type MachineFor = (header: TraceHeader) => CompiledSpec

const checkerFor = (
  machineFor: MachineFor,
  header: TraceHeader,
  { perLine, states }: JudgeOptions,
): Checker => createChecker(machineFor(header), header, { ...defaultLimits, perLine, states })

const anotherGroup =
  'group is another than before, expected it in each line or in none; several groups are told apart in files, not in what can be read only once'

/** Judges the lines up to the first behind which the check does not go on. */
const judgeLines = async (
  checker: GoingOn,
  file: string,
  batches: TraceFile['batches'],
  { upTo = Number.POSITIVE_INFINITY, following }: JudgeOptions,
) => {
  const servers = new Set<string>()
  const groups = new Set<string | undefined>()
  let end: { readonly tornLine?: number } = {}
  for await (const batch of batches) {
    if (isLeft(batch)) return batch
    const { lines, pauses, ...rest } = batch.right
    for (const { line, number } of lines) {
      if (number > upTo) return right({ verdict: checker.end(), servers })
      servers.add(line.server)
      if (groups.add(line.group).size > 1)
        return left({ file, line: number, message: anotherGroup })
      const verdict = checker.line(line, number)
      if (verdict !== undefined) return right({ verdict, servers })
    }
    end = rest
    following?.tell(checker)
    if (pauses && (await following?.goesOn(checker)) === false) break
  }
  if (servers.size === 0) return left({ file, ...noEvent })
  return right({ verdict: checker.end(), servers, ...end })
}

const notReached = 'no step that was checked stands in this line; expected one up to the verdict'

const checkFile = async (
  io: FileIo,
  file: string,
  machineFor: MachineFor,
  options: JudgeOptions,
): Promise<Either<Problem, CheckedTrace>> => {
  const started = io.now()
  const opened = await openTraceFile(options.following?.io ?? io, file, options.itfOptions)
  if (isLeft(opened)) return opened
  const known = await completed(io, [file], opened.right.header, options)
  if (isLeft(known)) return known
  const header = known.right
  const plain = (of: TraceHeader): Checker => checkerFor(machineFor, of, options)
  const again = (): LinesAgain => lineAfterLine(openTraceFile(io, file, options.itfOptions))
  const explained = explaining(
    watched(plain(header), machineFor(header), header, options),
    options.explain ?? 0,
  )
  const checker = goingOn(explained, header.accept)
  const judged = await judgeLines(checker, file, opened.right.batches, options)
  if (judged._tag === 'Left') return judged
  const { verdict, servers, ...end } = judged.right
  const taken = explained.taken()
  if (options.explain !== undefined && taken === undefined)
    return left({ file, line: options.explain, message: notReached })
  const seconds = (io.now() - started) / 1000
  const [only, another] = servers
  const early =
    verdict.verdict === 'diverges' && file !== '-' && options.tells !== 'leader'
      ? await outOfOrder(() => plain(header), again, verdict.divergence)
      : undefined
  const about = {
    file,
    options: header.options ?? [],
    optionsShown: opened.right.header.options === undefined,
    report: checker.report(),
    ...(only === undefined || another !== undefined ? {} : { onlyServer: only }),
    ...(taken && { taken }),
    ...end,
    seconds,
  }
  if (early !== undefined)
    return right({
      ...about,
      verdict: { verdict: 'conforms' },
      report: early.report,
      outOfOrder: early.order,
    })
  const followUp = await followUpOf(io, options, [file], verdict, {
    header,
    begin: (of) => checker.again(plain(of)),
    again,
  })
  if (isLeft(followUp)) return followUp
  return right({
    ...about,
    verdict,
    differences: checker.differences(),
    ...followUp.right,
    ...seen(checker, verdict),
  })
}

/** The file that a verdict speaks of: its server's log, or a header that says where that starts. */
const fileOf = (run: OneRun, verdict: Verdict): string => {
  const at = placeOf(verdict)
  const log = run.logs.find(({ server }) => server === at?.server)
  return (at?.line === 1 ? run.starts.get(at.server) : log)?.file ?? nameOf(run)
}

/** Checks the logs of one run, a file for each server. */
const checkRun = async (
  io: FileIo,
  run: OneRun,
  machineFor: MachineFor,
  options: JudgeOptions,
): Promise<Either<Problem, CheckedTrace>> => {
  if ((options.explain ?? options.upTo) !== undefined)
    return left({
      message: `--${options.upTo === undefined ? 'explain' : 'line'} takes a line of one file, and these are several of one run; join them to one file`,
    })
  const started = io.now()
  const files = run.logs.map(({ file }) => file)
  const known = await completed(io, files, run.header, options)
  if (isLeft(known)) return known
  const header = known.right
  const ordered = withOrder(checkerFor(machineFor, header, options), header.servers)
  const checker = watched(ordered, machineFor(header), header, options)
  const differences = goingOn(checker, header.accept)
  const { following } = options
  const checked = await checkServerLogs(following?.io ?? io, run, checker, differences, following)
  if (checked._tag === 'Left') return checked
  const { verdict, torn } = checked.right
  const report = checker.report()
  if (report.events === 0 && verdict.verdict === 'conforms')
    return left({ message: 'no log has a line after its header; nothing could be checked' })
  const seconds = (io.now() - started) / 1000
  const followUp = await followUpOf(io, options, files, verdict, {
    header,
    begin: (of) => differences.again(checkerFor(machineFor, of, options)),
    again: () => inOrder(io, run, ordered.order()),
  })
  if (followUp._tag === 'Left') return followUp
  return right({
    file: fileOf(run, verdict),
    logs: files,
    options: header.options ?? [],
    optionsShown: run.header.options === undefined,
    verdict,
    differences: differences.differences(),
    report,
    tornLogs: torn,
    ...followUp.right,
    seconds,
    ...seen(checker, verdict),
  })
}

const tooManyGroups =
  'the log has more than 1,000 groups, and each is checked by itself; give the lines of some'

export type Judging = () => Promise<Either<Problem, CheckedTrace>>

/** By name, how to judge each run; where one log has several groups, each by itself. */
const judgingOf = async (
  io: FileIo,
  runs: readonly Run[],
  machineFor: MachineFor,
  options: JudgeOptions,
) => {
  const judged = new Map<string, Judging>()
  for (const { name, run } of runs) {
    const judge = (through: FileIo) => () =>
      run === undefined
        ? checkFile(through, name, machineFor, options)
        : checkRun(through, run, machineFor, options)
    const groups = await groupsIn(io, run === undefined ? [name] : run.logs.map(({ file }) => file))
    if (groups === 'too many') return undefined
    if (groups.length === 0) judged.set(name, judge(io))
    for (const group of groups)
      judged.set(`${name}, group ${group}`, async () =>
        map((trace: CheckedTrace) => ({ ...trace, file: `${trace.file}, group ${group}` }))(
          await judge(readingGroup(io, group))(),
        ),
      )
  }
  return judged
}

/**
 * Finds out which runs the files are.
 *
 * @returns by its name, how to judge each; or why they cannot be judged
 */
export const judgedRuns = async (
  io: FileIo,
  files: readonly string[],
  options: JudgeOptions,
): Promise<Either<Problem, ReadonlyMap<string, Judging>>> => {
  const machineFor = raftMachines(await raftSpecification())
  const runs = await runsOf(io, files, options)
  if (isLeft(runs)) return runs
  const { io: looked, runs: given } = runs.right
  const reason = await refusal(io, options, files, given.length)
  if (reason !== undefined) return left(reason)
  const judging = await judgingOf(looked, given, machineFor, options)
  return judging === undefined ? left({ message: tooManyGroups }) : right(judging)
}
