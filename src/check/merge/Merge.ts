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
 * If that choice leads to a divergence, the merge backtracks and postpones the line until another
 * matching message has been sent.
 *
 * If every interleaving fails, the merge reports the divergence from the one that matched the most
 * lines. Checking can then continue after that line.
 */
import type { NumberedLine } from '../../trace/read.ts'
import type { Checker } from '../Checker.ts'
import type { Verdict } from '../Verdict.ts'
import type { TolerantChecker } from '../deviations/TolerantChecker.ts'
import type { Divergence, Reason } from '../reasons/Divergence.ts'
import { assignBlame, type BlockedServer } from './Blame.ts'
import { textOf } from '../observed/Records.ts'
import type { CheckerCheckpoint } from '../state/CheckerState.ts'
import { createMergeHeuristic, type MergeHeuristic } from './MergeHeuristic.ts'

/** One server's trace file, read lazily. In this module, "log" never means the Raft log. */
export interface ServerLog {
  readonly server: string
  /**
   * Returns the next line, or undefined at the end. A log that is still being written may return
   * more lines on later calls.
   */
  readonly next: () => Promise<NumberedLine | undefined>
}

export interface MergeLimits {
  /** Maximum number of backtracks. The count restarts after each divergent line. */
  readonly retries: number
  /** Maximum number of lines that one backtrack can undo. Also limits the lookahead in each log. */
  readonly lines: number
}

export const mergeLimits: MergeLimits = { retries: 1_000, lines: 10_000 }

interface LogCursor {
  readonly log: ServerLog
  /** A stack of the lines that were read but not yet checked, with the next line on top. */
  readonly ahead: NumberedLine[]
  /** The number of lines of this log that have been checked. */
  checked: number
  waiting: {
    readonly line: NumberedLine
    readonly sender: LogCursor | undefined
    since: number
  } | null
}

/** A backtracking point, where one line was checked although another server could also advance. */
interface ChoicePoint {
  readonly cursor: LogCursor
  readonly messages: number
  readonly saved: CheckerCheckpoint
  /** The total number of lines checked before this choice. */
  readonly at: number
  readonly postponed: ReadonlyMap<LogCursor, number>
}

/** Decides whether checking continues after a divergent line. */
type Tolerance = Pick<TolerantChecker, 'continueAfter' | 'accepts'>

const noTolerance: Tolerance = {
  continueAfter: (_line, _number, verdict) => verdict,
  accepts: () => false,
}

/** The divergence that ended one attempted interleaving. */
interface FailedInterleaving {
  readonly divergence: Divergence
  readonly line: NumberedLine
  /**
   * For each line checked since the first choice point, the cursor of its trace file. The last
   * element belongs to the divergent line.
   */
  readonly order: readonly LogCursor[]
}

interface MergeState {
  readonly checker: Checker
  readonly tolerance: Tolerance
  readonly cursors: readonly LogCursor[]
  readonly limits: MergeLimits
  readonly heuristic: MergeHeuristic
  /** The stack of choice points that still have untried alternatives. */
  readonly choices: ChoicePoint[]
  /** The oldest choice point, from which the best interleaving is replayed if all of them fail. */
  first: ChoicePoint | undefined
  /** The lines checked since the first choice point. */
  readonly taken: { readonly cursor: LogCursor; readonly line: NumberedLine }[]
  checked: number
  /**
   * For each cursor whose next line is postponed, the number of sent messages that matched the line
   * at the time. The line is retried once more messages match.
   */
  postponed: Map<LogCursor, number>
  retries: number
  /** True if a choice point was dropped because it was more than `limits.lines` lines old. */
  forgotten: boolean
  /** The failed interleaving that matched the most lines. */
  furthest: FailedInterleaving | undefined
}

const readHead = async ({ log, ahead }: LogCursor): Promise<NumberedLine | undefined> => {
  const read = await log.next()
  if (read !== undefined) ahead.push(read)
  return read
}

const forgetOldest = (run: MergeState): void => {
  const { choices, taken } = run
  const begin = run.checked - taken.length
  run.first?.saved.release()
  if (run.first === choices[0]) {
    choices.shift()
    run.forgotten = true
  } else {
    // The alternatives at this choice point failed long before the current line, so discard them.
    run.furthest = undefined
    run.postponed = new Map()
  }
  run.first = choices[0]
  taken.splice(0, (run.first?.at ?? run.checked) - begin)
}

const checkHead = (run: MergeState, cursor: LogCursor): Verdict | undefined => {
  const { checker, taken, limits } = run
  const line = cursor.ahead.pop()
  if (line === undefined) return undefined
  cursor.checked++
  run.checked++
  run.heuristic.record(line.line)
  if (run.first !== undefined) taken.push({ cursor, line })
  if (taken.length > limits.lines) forgetOldest(run)
  const verdict = checker.line(line.line, line.number)
  if (verdict?.verdict !== 'diverges') return verdict
  const { divergence } = verdict
  if (run.furthest === undefined || run.furthest.divergence.event < divergence.event)
    run.furthest = { divergence, line, order: taken.map((one) => one.cursor) }
  return verdict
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
 * Advances every server until it blocks. Returns the verdict of the first line that has one, or
 * undefined once no server can advance.
 *
 * The loop ends only after a full pass that reads no new line. If the logs are still being written,
 * each log has therefore been read to its end after the blocked lines were written.
 */
const advanceAll = async (run: MergeState): Promise<Verdict | undefined> => {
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
 * Returns the cursors whose next line matches the specification, given the messages sent so far.
 * The most promising cursor is first.
 */
const rankCandidates = ({ checker, cursors, postponed, heuristic }: MergeState) => {
  const next = (server: string) =>
    cursors.find(({ log }) => log.server === server)?.ahead.at(-1)?.line
  return cursors
    .flatMap((cursor) => {
      const line = cursor.ahead.at(-1)
      if (line === undefined) return []
      const { explained, messages, unchecked } = checker.lookAhead(line.line)
      const waits = messages <= (postponed.get(cursor) ?? -1)
      const rank = heuristic.rank(line.line, next)
      return explained && !waits ? [{ cursor, messages, unchecked, rank }] : []
    })
    .toSorted(
      (a, b) =>
        Number(a.unchecked) - Number(b.unchecked) || a.rank - b.rank || a.messages - b.messages,
    )
}

/**
 * Checks one of the waiting lines after every server has blocked. Returns 'stuck' if none of them
 * matches, 'conforms' if no lines remain, and otherwise the result of checking the line.
 *
 * Records a choice point if several servers can advance. If only one can, the message that it
 * really received must already have been sent.
 */
const tryBestCandidate = (run: MergeState): 'stuck' | Verdict | undefined => {
  if (run.cursors.every(({ ahead }) => ahead.length === 0)) return { verdict: 'conforms' }
  const [first, another] = rankCandidates(run)
  if (first === undefined) return 'stuck'
  const { cursor, messages } = first
  if (another !== undefined) {
    const choice = {
      cursor,
      messages,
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

/**
 * Returns the reasons why the sender of an AppendEntries request cannot become leader. Returns an
 * empty list if the sender is or can become leader, or if the line receives no such request.
 */
const whyNotLeader = (checker: Checker, { line }: NumberedLine): readonly Reason[] => {
  const { message } = line
  if (message?.source === undefined || !('type' in message)) return []
  if (message.type !== 'AppendEntriesRequest') return []
  if (textOf(checker.view(message.source).role) === 'Leader') return []
  const elected = checker.lookAhead({ server: message.source, action: 'BecomeLeader' })
  return elected.explained ? [] : elected.reasons()
}

/**
 * Describes a blocked server, reading ahead up to `maxLines` lines without checking them. Returns
 * undefined if the log has no lines left.
 */
const lookAhead = async (
  checker: Checker,
  cursor: LogCursor,
  maxLines: number,
): Promise<BlockedServer | undefined> => {
  const { log, ahead } = cursor
  const line = ahead.at(-1)
  if (line === undefined) return undefined
  const read: NumberedLine[] = []
  let next: NumberedLine | undefined = line
  while (ahead.length + read.length < maxLines && next !== undefined) {
    next = await log.next()
    if (next !== undefined) read.push(next)
  }
  ahead.unshift(...read.reverse())
  const { messages, reasons } = checker.lookAhead(line.line)
  const wasSent = messages > 0
  return {
    server: log.server,
    line,
    term: Math.min(...checker.views(log.server).map(({ currentTerm }) => currentTerm)),
    later: ahead.slice(0, -1).reverse(),
    reachedEnd: next === undefined,
    wasSent,
    reasons: wasSent ? reasons() : whyNotLeader(checker, line),
  }
}

/** Chooses the line at fault when no server can advance, checks it, and returns its verdict. */
const blame = async (run: MergeState): Promise<Verdict> => {
  const { checker, cursors, limits } = run
  const looked = await Promise.all(
    cursors.map((cursor) => lookAhead(checker, cursor, limits.lines)),
  )
  const { server, cycle } = assignBlame(looked.flatMap((stuck) => stuck ?? []))
  const cursor = cursors.find(({ log }) => log.server === server)
  const before = run.furthest
  const verdict = cursor && checkHead(run, cursor)
  if (verdict === undefined)
    throw new Error('internal error: a blocked line unexpectedly matched the specification')
  const { furthest } = run
  if (cycle.length > 0 && furthest !== undefined && furthest !== before) {
    const reasons = [{ _tag: 'Circle', waits: cycle }] as const
    run.furthest = { ...furthest, divergence: { ...furthest.divergence, reasons } }
  }
  return verdict
}

const rollBackTo = (run: MergeState, { saved, at }: ChoicePoint): void => {
  const { taken, cursors } = run
  saved.restore()
  const lines = taken.splice(taken.length - (run.checked - at))
  for (const { cursor, line } of lines.reverse()) {
    cursor.ahead.push(line)
    cursor.checked--
    run.heuristic.undo(line.line)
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
  run.postponed = new Map(choice.postponed).set(choice.cursor, choice.messages)
  run.retries++
}

/**
 * Replays the interleaving that matched the most lines and tries to continue after its divergent
 * line. Returns undefined if checking continues, and the final verdict otherwise.
 */
const continueAfterBest = (
  run: MergeState,
  { divergence, line, order }: FailedInterleaving,
): Verdict | undefined => {
  const { first, taken } = run
  if (first !== undefined) {
    rollBackTo(run, first)
    for (const cursor of order) checkHead(run, cursor)
    first.saved.release()
    taken.length = 0
  }
  for (const { saved } of run.choices.splice(0)) saved.release()
  run.retries = 0
  run.first = undefined
  run.furthest = undefined
  run.postponed = new Map()
  for (const cursor of run.cursors) cursor.waiting = null
  return run.tolerance.continueAfter(line.line, line.number, { verdict: 'diverges', divergence })
}

/** Returns the inconclusive verdict for a merge that reached a limit with interleavings untried. */
const inconclusive = ({ limits, forgotten }: MergeState, nearest: Divergence): Verdict => ({
  verdict: 'undecided',
  server: nearest.server,
  line: nearest.line,
  limit: forgotten
    ? `reached the limit of ${limits.lines} lines of backtracking to identify received messages`
    : `reached the limit of ${limits.retries} backtracking attempts to identify received messages`,
  remedy: 'log every field of each message, or write a single trace file for all servers',
  nearest,
})

/**
 * Handles a failed interleaving. Returns undefined if the merge backtracks or continues after the
 * divergent line, and the final verdict otherwise.
 */
const handleFailure = async (
  run: MergeState,
  failure: Verdict | 'stuck',
): Promise<Verdict | undefined> => {
  const { choices, postponed, limits } = run
  // A deadlock is not a divergence while a line is postponed, since postponing may have caused it.
  const isPostponed = failure === 'stuck' && postponed.size > 0
  const verdict = failure === 'stuck' && !isPostponed ? await blame(run) : failure
  if (verdict !== 'stuck' && verdict.verdict !== 'diverges') return verdict
  const { furthest } = run
  if (furthest === undefined)
    throw new Error('internal error: a line was postponed before any interleaving failed')
  const choice = run.retries < limits.retries ? choices.pop() : undefined
  if (choice !== undefined) {
    backtrack(run, choice)
    return undefined
  }
  // Untried interleavings make the verdict inconclusive, unless the deviation is an accepted one.
  // It then does not matter whether another interleaving would avoid it.
  const isAccepted = run.tolerance.accepts(furthest.line.line, furthest.divergence)
  return run.forgotten || (choices.length > 0 && !isAccepted)
    ? inconclusive(run, furthest.divergence)
    : continueAfterBest(run, furthest)
}

/**
 * Merges and checks the per-server logs of one run, and returns the verdict. The verdict is
 * inconclusive if backtracking reaches one of `limits` without finding a conforming interleaving.
 *
 * @param logs One log for each server that has taken a step.
 * @param tolerance Decides whether to continue after a divergent line. By default, checking stops.
 * @param waitForMore Called once all lines are checked. Resolves to true to read the logs again.
 */
export const checkLogs = async (
  checker: Checker,
  logs: readonly ServerLog[],
  limits: MergeLimits = mergeLimits,
  tolerance = noTolerance,
  waitForMore?: () => Promise<boolean>,
): Promise<Verdict> => {
  const run: MergeState = {
    checker,
    tolerance,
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
  for (;;) {
    const failure = (await advanceAll(run)) ?? tryBestCandidate(run)
    const verdict = failure === undefined ? undefined : await handleFailure(run, failure)
    if (verdict?.verdict === 'conforms' && (await waitForMore?.())) continue
    if (verdict !== undefined) return verdict
  }
}
