/**
 * Decides whether the lines of a shared file are out of causal order, as when several threads write to it or
 * per-server files were concatenated. Such a file is checked as one file per server.
 *
 * A failure alone is no evidence of that. A leader that commits too early looks correct once its follower's
 * later acknowledgment is moved up, so the order is given up only if a line receives a message that no earlier
 * line can have sent, and a trial merge of the servers' lines shows that a later one does.
 *
 * That line must show the send, or a follower that acknowledges before its write would look correct once the write
 * is moved up. A send that is only assumed counts if the header declares no order, and no violation depends on it.
 * `EarlyLines.ts` decides the other cases.
 */
import type { SafetyResult } from '../../safety/SafetyResult.ts'
import type { LineLocation, LineOrder } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { isAccepted } from '../deviations/Acceptance.ts'
import { LOG_MAY_END_EARLY } from '../merge/EndedLogs.ts'
import { receivedBy } from '../search/Received.ts'
import { doubtfulLine, type EarlyLine, reliesOnOrder } from './EarlyLines.ts'
import { createMessageBalance } from './MessageBalance.ts'
import type { RunFiles } from './PerServerRun.ts'
import type { FeedOptions } from './runCheckers.ts'
import type { RunSearch } from './SearchRun.ts'
import { isGroupedByServer, splitByServer } from './SharedFile.ts'
import { createShownSends, mayAwaitWrite } from './ShownSends.ts'
import { scanLines, type TraceSource } from './TraceSources.ts'

type OnChecked = NonNullable<FeedOptions['onChecked']>

/** Creates a search that collects no details. */
export type SearchFactory = (order: LineOrder, onChecked: OnChecked) => Promise<RunSearch>

/** Returns a function that tells whether a line keeps its run from passing. */
const troubleTest = ({ header }: RunFiles, { strict }: FeedOptions) => {
  const accept = new Set(header.accept)
  return (checked: CheckedLine): boolean => {
    const { stop, divergence, suspicious, benign } = checked
    const fails = (name: string): boolean => !isAccepted(accept, checked, name)
    return (
      stop !== undefined ||
      divergence?.unexplained.some(({ name }) => fails(name)) === true ||
      suspicious.some(fails) ||
      (strict === true && benign.some(fails))
    )
  }
}

/** The number of failing lines after which a trial merge gives up. Each of them can cost many backtracks. */
const MAX_TRIAL_FAILURES = 10

/**
 * The number of choices between servers after which the trial merge of a grouped file gives up, and the file is
 * reordered. Lines that name no message match in so many orders that a whole merge can take minutes.
 */
const MAX_GROUPED_CHOICES = 20

/** The lines that a trial merge tries to match, with their servers. */
type Suspects = ReadonlyMap<number, string>

/**
 * Merges the servers' lines until one of the suspects matches, and returns that line. Returns 'unknown' if the
 * merge stops at a limit before that.
 *
 * @param onAssumed if given, takes the suspects whose send no later line shows. The merge goes on after them.
 */
const trialMerge = async (
  run: RunFiles,
  suspects: Suspects,
  isTrouble: (checked: CheckedLine) => boolean,
  newSearch: SearchFactory,
  onAssumed?: (checked: CheckedLine) => void,
  maxChoices = Infinity,
): Promise<LineLocation | 'unknown' | undefined> => {
  let outcome: LineLocation | 'unknown' | undefined
  const remaining = new Set(suspects.keys())
  const shown = createShownSends(run.header)
  let [failures, choices, isOver] = [0, 0, false]
  const search = await newSearch('per-server', (checked, isUnsent) => {
    const { line, number, divergence, stop } = checked
    if (isOver) return
    const isSuspect = remaining.delete(number)
    const [earliest = Infinity] = remaining
    const fails = isTrouble(checked)
    if (fails) failures++
    else if (isSuspect && onAssumed !== undefined && !shown.follow(checked)) onAssumed(checked)
    else if (isSuspect) outcome = { server: line.server, line: number }
    shown.add(checked)
    if (stop !== undefined && stop.reason !== LOG_MAY_END_EARLY.reason) outcome = 'unknown'
    // A blocked merge blames one of the waiting lines and goes on. An earlier suspect may then match only
    // because the blamed line counts as having sent its message.
    const isForced =
      fails && number > earliest && (divergence?.reasons[0]?._tag === 'Circle' || isUnsent())
    // If a suspect fails in any order, the later ones are likely the same bug, and each can cost many backtracks.
    const isConfirmed = fails && isSuspect
    const givesUp = isForced || isConfirmed || failures >= MAX_TRIAL_FAILURES
    isOver = outcome !== undefined || remaining.size === 0 || givesUp
  })
  const { files } = await splitByServer(run)
  const logs = files.map(({ server = '', source }) => ({ server, lines: scanLines(source) }))
  await search.merge(
    logs.map(({ server, lines }) => ({
      server,
      next: async () => (isOver ? undefined : ((await lines.next()).value ?? undefined)),
    })),
    undefined,
    () => isOver || ++choices > maxChoices,
  )
  for (const { lines } of logs) await lines.return()
  return outcome ?? (choices > maxChoices ? 'unknown' : undefined)
}

/** Watches a search that takes the lines in the order of their file. */
export interface OrderWatch {
  /** Takes the result of each line. */
  readonly note: OnChecked
  /** Examines the order after the first line that does not pass. The search must wait for the promise. */
  readonly pause: () => Promise<void> | undefined
  /** Returns a search that ignores its lines once they are known to be out of order. */
  readonly guard: (search: RunSearch) => RunSearch
  /** Returns a line that precedes a step on which it depends, if there is one. Call it after the last line. */
  readonly conclude: (safety: SafetyResult) => Promise<EarlyLine | undefined>
}

const guarded = (search: RunSearch, isOpen: () => boolean): RunSearch => ({
  ...search,
  add: (line) => {
    if (isOpen()) search.add(line)
  },
})

const showsReceives = async (source: TraceSource): Promise<boolean> => {
  for await (const { line } of scanLines(source)) if (receivedBy(line) !== undefined) return true
  return false
}

export const watchOrder = (
  run: RunFiles,
  options: FeedOptions & { readonly safetyOnly?: boolean },
  newSearch: SearchFactory,
): OrderWatch => {
  const [{ source }] = run.files
  const isTrouble = troubleTest(run, options)
  // The lines that did not pass since the last examination, and those among them whose message was not sent.
  const [troubled, unsent] = [new Map<number, string>(), new Map<number, string>()]
  const balance = createMessageBalance()
  let firstTroubled: CheckedLine | undefined
  let hasPaused = false
  let isGrouped: boolean | undefined
  let found: LineLocation | undefined
  let assumed: LineLocation | undefined

  const noteAssumed = ({ line, number }: CheckedLine): void => {
    if (run.header.order === undefined && !mayAwaitWrite(run.header, line))
      assumed ??= { server: line.server, line: number }
  }
  const findEarlyLine = async (): Promise<LineLocation | undefined> => {
    const [[line, server] = []] = troubled
    if (line === undefined || server === undefined) return undefined
    if (run.header.order === 'per-server') return { server, line }
    // In a grouped file, even a line that names no message may precede the step that caused it.
    isGrouped ??= await isGroupedByServer(source)
    const suspects = isGrouped ? troubled : unsent
    if (suspects.size === 0) return undefined
    // In a growing file, the send may not have been written yet.
    await options.waitForMore?.()
    const outcome = await (isGrouped
      ? trialMerge(run, suspects, isTrouble, newSearch, undefined, MAX_GROUPED_CHOICES)
      : trialMerge(run, suspects, isTrouble, newSearch, noteAssumed))
    if (outcome !== 'unknown') return outcome
    return isGrouped ? { server, line } : undefined
  }
  const examine = async (): Promise<void> => {
    found ??= await findEarlyLine()
    for (const lines of [troubled, unsent]) lines.clear()
  }
  const note: OnChecked = (checked, isUnsent) => {
    // A duplicate also exceeds the count, so the count cannot disprove an order that the header declares.
    const exceedsSends = run.header.order === undefined && balance(checked.line)
    if (!isTrouble(checked)) return
    firstTroubled ??= checked
    troubled.set(checked.number, checked.line.server)
    // The search stops at a message that may have been sent before the trace began.
    if (checked.stop !== undefined && run.header.inFlight === 'unknown') return
    if (exceedsSends || isUnsent()) unsent.set(checked.number, checked.line.server)
  }
  const pause = (): Promise<void> | undefined => {
    if (hasPaused || troubled.size === 0) return undefined
    hasPaused = true
    return examine()
  }
  /** Searches the lines through a violation that relies on their order, because no search has read them. */
  const searchEvidence = async ({ violations }: SafetyResult): Promise<void> => {
    const evidence = violations.filter(reliesOnOrder).flatMap(({ witness }) => witness)
    if (evidence.length === 0) return
    const last = Math.max(...evidence.map(({ line }) => line))
    if (!(await showsReceives(source)) && !(await isGroupedByServer(source))) return
    const search = await newSearch('causal', note)
    for await (const numbered of scanLines(source)) {
      if (numbered.number > last || found !== undefined || search.tally.hasStopped()) return
      search.add(numbered)
      await (pause() ?? options.pause?.())
    }
  }
  return {
    note,
    pause,
    guard: (search) => guarded(search, () => found === undefined),
    conclude: async (safety) => {
      if (options.safetyOnly) await searchEvidence(safety)
      await examine()
      const tried = found ?? (safety.violations.some(reliesOnOrder) ? undefined : assumed)
      if (tried !== undefined || isGrouped === true || options.waitForMore) return tried
      return firstTroubled && doubtfulLine(run, firstTroubled, safety)
    },
  }
}
