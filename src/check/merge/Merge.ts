/**
 * Checks a run in which each server wrote its own log, with no shared clock. The logs are merged
 * into an interleaving that preserves each server's order and delivers every message after it was
 * sent. Merging and checking happen together, because unlogged sends only become known by
 * evaluating the specification.
 *
 * If lines log complete messages, any such interleaving gives the same result, because a sent
 * message remains receivable. Each server then advances greedily, and a blocked line is retried
 * only after its sender has advanced.
 *
 * A line that could have received one of several messages waits until no other server can advance.
 * If several lines are waiting, the merge picks one and checks it against the messages sent so far.
 * If that choice leads to a deviation that fails the run, the merge backtracks and postpones the line
 * until another matching message has been sent.
 *
 * If every interleaving deviates, the merge continues with the one that matched the most lines.
 */
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { CheckedLine, Checker } from '../Checker.ts'
import { isAccepted } from '../deviations/Acceptance.ts'
import { deviationNamesOf } from '../deviations/DeviationNames.ts'
import { assignBlame, describeBlocked } from './Blame.ts'
import { createEndedLogs, type EndedLogs, LOG_MAY_END_EARLY } from './EndedLogs.ts'
import type { CheckerCheckpoint } from '../state/CheckerState.ts'
import { type LogCursor, readHead, type ServerLog } from './LogCursor.ts'
import {
  createMergeHeuristic,
  type Matches,
  type MergeHeuristic,
  rankCandidates,
} from './MergeHeuristic.ts'

export interface MergeLimits {
  /** Maximum number of backtracks. The count restarts after each deviation. */
  readonly retries: number
  /** Maximum number of lines that one backtrack can undo. Also limits the lookahead in each log. */
  readonly lines: number
}

export const mergeLimits: MergeLimits = { retries: 1_000, lines: 10_000 }

/** The number of backtracks after which a benign deviation is suspected of causing a failure. */
const RETRIES_PAST_BENIGN = 20

/** A backtracking point, where one line was checked although another server could also advance. */
interface ChoicePoint {
  readonly cursor: LogCursor
  readonly matches: Matches
  readonly saved: CheckerCheckpoint
  /** The total number of lines checked before this choice. */
  readonly at: number
  readonly postponed: ReadonlyMap<LogCursor, Matches>
}

/** An interleaving that ended with a deviation. */
interface FailedInterleaving {
  readonly last: CheckedLine
  /** For each line checked since the first choice point, including `last`, the cursor of its log. */
  readonly order: readonly LogCursor[]
}

export interface MergeOptions {
  /** Receives each line's result, in the merged order, once backtracking can no longer undo it. */
  readonly onLine: (checked: CheckedLine) => void
  /** The names of accepted deviations. The merge does not backtrack to avoid them. */
  readonly accept?: readonly string[]
  /** True if benign deviations fail the run, so they must be as certain as unexplained ones. */
  readonly strict?: boolean
  /** The servers whose logs may end before their last steps. */
  readonly mayEndEarly?: readonly string[]
  readonly limits?: MergeLimits
  /** Called once all lines are checked. Resolves to true to read the logs again. */
  readonly waitForMore?: () => Promise<boolean>
  /** Returns true to end the merge without checking the lines that it has read ahead. */
  readonly isCanceled?: () => boolean
}

interface MergeState {
  readonly checker: Checker
  readonly onLine: MergeOptions['onLine']
  /** The accepted deviations, and the benign ones that the run is known to have. */
  readonly expected: Set<string>
  /** True if the merge also backtracks at a benign deviation that is not yet expected. */
  avoidsBenign: boolean
  readonly ended: EndedLogs
  readonly cursors: readonly LogCursor[]
  readonly limits: MergeLimits
  readonly heuristic: MergeHeuristic
  /** The stack of choice points that still have untried alternatives. */
  readonly choices: ChoicePoint[]
  /** The oldest choice point, from which the best interleaving is replayed if all of them fail. */
  first: ChoicePoint | undefined
  /** The lines checked since the first choice point. */
  readonly taken: { readonly cursor: LogCursor; readonly line: CheckedLine }[]
  checked: number
  /**
   * For each cursor whose next line is postponed, the sent messages that matched the line at the
   * time. The line is retried once another message matches.
   */
  postponed: Map<LogCursor, Matches>
  retries: number
  /** True if a choice point was dropped because it was more than `limits.lines` lines old. */
  forgotten: boolean
  /** The failed interleaving that matched the most lines. */
  furthest: FailedInterleaving | undefined
}

const forgetOldest = (run: MergeState): void => {
  const { choices, taken } = run
  const begin = run.checked - taken.length
  run.first?.saved.release()
  if (run.first === choices[0]) {
    choices.shift()
    run.forgotten = true
  }
  // The failed interleavings ended long before the current line, so discard them.
  run.furthest = undefined
  run.postponed = new Map()
  run.first = choices[0]
  for (const { line } of taken.splice(0, (run.first?.at ?? run.checked) - begin)) run.onLine(line)
}

const isExpected = ({ expected, avoidsBenign }: MergeState, checked: CheckedLine): boolean =>
  (!avoidsBenign || checked.benign.every((name) => isAccepted(expected, checked, name))) &&
  checked.suspicious.every((name) => isAccepted(expected, checked, name)) &&
  (checked.divergence?.unexplained ?? []).every(({ name }) => expected.has(name))

/** Returns true if a line fails in every interleaving, because its own log lacks the responses for a read. */
const failsInAnyOrder = ({ expected }: MergeState, { divergence }: CheckedLine): boolean =>
  (divergence?.unexplained ?? []).some(
    ({ name, reason }) => reason._tag === 'Unconfirmed' && !expected.has(name),
  )

/**
 * Checks the next line of a log. Returns the result if the checker has stopped or if another
 * interleaving might avoid the line's deviation, and undefined if the merge can go on.
 *
 * @param amend changes the result before it is recorded
 */
const checkHead = (
  run: MergeState,
  cursor: LogCursor,
  amend = (checked: CheckedLine) => checked,
): CheckedLine | undefined => {
  const { checker, taken, limits } = run
  const line = cursor.ahead.pop()
  if (line === undefined) return undefined
  cursor.checked++
  run.checked++
  run.heuristic.record(line.line)
  const last = amend(checker.advance(line))
  taken.push({ cursor, line: last })
  if (last.stop !== undefined) return last
  if (!isExpected(run, last)) {
    if ((run.furthest?.last.event ?? -1) < last.event || failsInAnyOrder(run, last))
      run.furthest = { last, order: taken.map((one) => one.cursor) }
    return last
  }
  if (run.first === undefined) flush(run)
  else if (taken.length > limits.lines) forgetOldest(run)
  return undefined
}

/** Reports the lines that backtracking could have undone. */
const flush = ({ taken, onLine }: MergeState): void => {
  for (const { line } of taken.splice(0)) onLine(line)
}

/**
 * Returns true if a server's next line can be checked now, regardless of the other logs. A blocked
 * line is reevaluated only after its sender has advanced.
 */
const isReady = (
  { checker, cursors }: MergeState,
  cursor: LogCursor,
  line: NumberedLine,
): boolean => {
  const { waiting } = cursor
  if (waiting?.line === line && waiting.since === (waiting.sender?.checked ?? 0)) return false
  const readiness = checker.readiness(line.line)
  if (readiness === 'Ready') return true
  const source = readiness === 'Open' ? undefined : line.line.message?.source
  const sender = cursors.find(({ log }) => log.server === source)
  cursor.waiting = { line, sender, since: sender?.checked ?? 0 }
  return false
}

/**
 * Advances every server until it blocks. Returns the first result that `checkHead` returns, or
 * undefined once no server can advance.
 *
 * The loop ends only after a full pass that reads no new line. If the logs are still being written,
 * each log has therefore been read to its end after the blocked lines were written.
 */
const advanceAll = async (run: MergeState): Promise<CheckedLine | undefined> => {
  const read = (): number => run.cursors.reduce((sum, { ahead }) => sum + ahead.length, run.checked)
  for (let before = -1; before < run.checked + read();) {
    before = run.checked + read()
    for (const cursor of run.cursors)
      for (;;) {
        const line = cursor.ahead.at(-1) ?? (await readHead(cursor))
        if (line === undefined || !isReady(run, cursor, line)) break
        const failed = checkHead(run, cursor)
        if (failed !== undefined) return failed
      }
  }
  return undefined
}

/**
 * Checks one of the waiting lines after every server has blocked. Returns 'stuck' if none of them
 * matches, 'done' if no lines remain, and otherwise the result of `checkHead`.
 *
 * Records a choice point if several servers can advance. If only one can, the message that it
 * really received must already have been sent.
 */
const tryBestCandidate = (run: MergeState): 'stuck' | 'done' | CheckedLine | undefined => {
  if (run.cursors.every(({ ahead }) => ahead.length === 0)) return 'done'
  const hasLines = (id: string) =>
    run.cursors.some((c) => c.log.server === id && c.ahead.length > 0)
  for (const { ahead } of run.cursors)
    for (const { line } of ahead.slice(-1)) run.ended.noteGuess(line, hasLines)
  const [first, another] = rankCandidates(run, 'nothing')
  // A search that reached its limit may succeed once the other servers have sent more messages.
  if (first === undefined || first.limitReached) {
    const [benign] = rankCandidates(run, 'benign')
    if (benign !== undefined && (first === undefined || !benign.limitReached))
      return checkHead(run, benign.cursor)
    if (first === undefined) return 'stuck'
  }
  const { cursor, matches } = first
  if (another !== undefined) {
    const choice = {
      cursor,
      matches,
      saved: run.checker.save(),
      at: run.checked,
      postponed: new Map(run.postponed),
    }
    run.first ??= choice
    run.choices.push(choice)
  }
  run.postponed.delete(cursor)
  return checkHead(run, cursor)
}

/** Chooses the line at fault when no server can advance, and returns the result of `checkHead`. */
const blame = async (run: MergeState): Promise<CheckedLine | undefined> => {
  const { checker, cursors, limits } = run
  const looked = await Promise.all(
    cursors.map((cursor) => describeBlocked(checker, cursor, limits.lines)),
  )
  const blocked = looked.flatMap((stuck) => stuck ?? [])
  const cursorOf = (server: string) => cursors.find(({ log }) => log.server === server) as LogCursor
  const waiting = run.ended.waiting(blocked)
  const [first] = waiting
  if (first !== undefined && waiting.length === blocked.length)
    return checkHead(run, cursorOf(first.server), (checked) => run.ended.excuse(first, checked))
  const { server, cycle } = assignBlame(
    checker,
    blocked.filter((one) => !waiting.includes(one)),
  )
  const reason = { _tag: 'Circle', waits: cycle } as const
  return checkHead(run, cursorOf(server), (checked) => {
    const { divergence } = checked
    if (cycle.length === 0 || divergence === undefined) return checked
    const unexplained = deviationNamesOf(reason).map((name) => ({ name, reason }))
    return { ...checked, divergence: { ...divergence, reasons: [reason], unexplained } }
  })
}

const rollBackTo = (run: MergeState, { saved, at }: ChoicePoint): void => {
  const { taken, cursors } = run
  saved.restore()
  const lines = taken.splice(taken.length - (run.checked - at))
  for (const { cursor, line } of lines.reverse()) {
    cursor.ahead.push({ line: line.line, number: line.number })
    cursor.checked--
    run.heuristic.record(line.line, -1)
  }
  for (const cursor of cursors) cursor.waiting = null
  run.checked = at
}

/**
 * Rolls back to a choice point, and postpones the line that was chosen there until another message
 * that it could have received has been sent.
 */
const backtrack = (run: MergeState, choice: ChoicePoint): void => {
  rollBackTo(run, choice)
  if (choice !== run.first) choice.saved.release()
  run.postponed = new Map(choice.postponed).set(choice.cursor, choice.matches)
  run.retries++
}

/** Rolls back to the oldest choice point, and discards all choice points. */
const undoChoices = (run: MergeState): void => {
  const { first } = run
  if (first !== undefined) rollBackTo(run, first)
  for (const choice of [first, ...run.choices.splice(0)]) choice?.saved.release()
  run.first = undefined
}

/** Forgets the interleavings that have failed. */
const resetSearch = (run: MergeState): void => {
  Object.assign(run, { retries: 0, furthest: undefined, postponed: new Map() })
  for (const cursor of run.cursors) cursor.waiting = null
}

const startOver = (run: MergeState): true => {
  undoChoices(run)
  resetSearch(run)
  return true
}

/** Replays the interleaving that matched the most lines, and gives up all alternatives to it. */
const settleOn = (run: MergeState, { last, order }: FailedInterleaving): void => {
  const { first } = run
  undoChoices(run)
  if (first !== undefined)
    order.forEach((cursor, k) =>
      checkHead(run, cursor, k + 1 < order.length ? undefined : () => last),
    )
  run.taken.pop()
  flush(run)
  run.onLine(last)
  resetSearch(run)
}

/** Returns the reason why a deviation may be avoidable, or undefined if it is certain. */
const doubtAbout = ({ limits, forgotten, choices, ended }: MergeState, last: CheckedLine) => {
  if (ended.isExcused(last)) return LOG_MAY_END_EARLY
  if (!forgotten && choices.length === 0) return undefined
  return {
    reason: forgotten
      ? `the merge reached the limit of ${limits.lines} lines of backtracking to identify received messages`
      : `the merge reached the limit of ${limits.retries} backtracking attempts to identify received messages`,
    remedy:
      'log every field of each message, or write the lines of all servers to one file, in order',
  }
}

/**
 * Returns true if a benign deviation may be the first sign of the choice that led to a failure. The
 * merge must then backtrack from that deviation, or it would spend all its retries on later choices.
 */
const suspectsBenign = (run: MergeState): boolean =>
  !run.avoidsBenign &&
  run.choices.length > 0 &&
  run.retries >= Math.min(RETRIES_PAST_BENIGN, run.limits.retries) &&
  run.taken.some(({ line }) => line.benign.some((name) => !run.expected.has(name)))

/** Backtracks after a failed interleaving, or settles on the best one. Returns false to stop. */
const handleFailure = (run: MergeState, strict: boolean): boolean => {
  const { choices, limits, furthest } = run
  if (furthest === undefined)
    throw new Error('internal error: a line was postponed before any interleaving failed')
  if (failsInAnyOrder(run, furthest.last)) {
    settleOn(run, furthest)
    return true
  }
  if (suspectsBenign(run)) {
    run.avoidsBenign = true
    return startOver(run)
  }
  const choice = run.retries < limits.retries ? choices.pop() : undefined
  if (choice !== undefined) {
    backtrack(run, choice)
    return true
  }
  const { last } = furthest
  const isTolerated = isExpected(run, strict ? last : { ...last, benign: [] })
  if (isTolerated && run.first !== undefined) {
    // The benign deviation is real. Settling here would also fix earlier choices that may still be wrong.
    for (const name of last.benign) run.expected.add(name)
    return startOver(run)
  }
  const doubt = isTolerated ? undefined : doubtAbout(run, last)
  const stop = doubt && { server: last.line.server, line: last.number, ...doubt }
  const settled = stop
    ? { ...last, benign: [], suspicious: [], divergence: undefined, stop, suspected: last }
    : last
  settleOn(run, { ...furthest, last: settled })
  return stop === undefined
}

/**
 * Merges and checks the per-server logs of one run. The last result has a `stop` if the checker
 * cannot continue, or if backtracking reaches a limit without avoiding an unexplained deviation.
 *
 * @param logs One log for each server that has taken a step.
 */
export const checkLogs = async (
  checker: Checker,
  logs: readonly ServerLog[],
  options: MergeOptions,
): Promise<void> => {
  const { onLine, accept, strict = false, limits = mergeLimits, waitForMore } = options
  const expected = new Set(accept)
  const run: MergeState = {
    checker,
    onLine: (checked) => {
      for (const name of checked.benign) expected.add(name)
      onLine(checked)
    },
    expected,
    avoidsBenign: strict,
    ended: createEndedLogs(checker, options.mayEndEarly ?? []),
    cursors: logs.map((log) => ({ log, ahead: [], checked: 0, waiting: null })),
    limits,
    heuristic: createMergeHeuristic(),
    choices: [],
    first: undefined,
    taken: [],
    checked: 0,
    postponed: new Map(),
    retries: 0,
    forgotten: false,
    furthest: undefined,
  }
  for (let goesOn = true; goesOn && options.isCanceled?.() !== true;) {
    const next = (await advanceAll(run)) ?? tryBestCandidate(run)
    // A deadlock is not a deviation while a line is postponed, since postponing may have caused it.
    const result = next === 'stuck' && run.postponed.size === 0 ? await blame(run) : next
    if (result === 'done') goesOn = (await waitForMore?.()) === true
    else if (result !== undefined)
      goesOn = (result === 'stuck' || result.stop === undefined) && handleFailure(run, strict)
  }
  flush(run)
}
