/**
 * Checks the logs of one run of which each server wrote its own, without a clock. They are merged
 * while they are checked, since what was sent is often known by evaluating alone: each server's lines
 * stay in their order, and a message is received after it was sent.
 *
 * Where lines show whole messages any such order will do: what was sent stays sent, so whoever can go
 * on goes on, and no line is looked at twice but when its sender has gone on. A line that may have
 * received one of several messages waits until nobody else can go on. If several wait so, one of them
 * is tried with what was sent so far; if that fails, it is taken back, and waits for another message.
 *
 * Where all ways fail, that is to blame at which the one ended that got furthest. From there the check
 * can go on.
 */
import type { NumberedLine } from '../../trace/read.ts'
import type { Checker, Verdict } from '../Checker.ts'
import type { GoingOn } from '../differences/GoingOn.ts'
import type { Divergence, Reason } from '../reasons/Divergence.ts'
import { blameOf, type Stuck } from './Blame.ts'
import { textOf } from '../observed/Records.ts'
import type { Saved } from '../known/Memory.ts'
import { createTurns, type Turns } from './Turns.ts'

/** The log of one server, which is read when it is needed. */
export interface ServerLog {
  readonly server: string
  /** The next line; undefined behind the last. A log that grows may have one when it is asked again. */
  readonly next: () => Promise<NumberedLine | undefined>
}

export interface MergeLimits {
  /** How often lines are taken back, from one line that differs to the next. */
  readonly retries: number
  /** How many lines can be taken back at once. */
  readonly lines: number
}

export const mergeLimits: MergeLimits = { retries: 1_000, lines: 10_000 }

interface Track {
  readonly log: ServerLog
  /** Lines that were read and not checked, the next one last. */
  readonly ahead: NumberedLine[]
  /** How many of its lines were checked. */
  checked: number
  waiting: { readonly line: NumberedLine; readonly sender: Track | undefined; since: number } | null
}

/** A line that was tried with the messages sent so far, though others could have gone on. */
interface Choice {
  readonly track: Track
  readonly messages: number
  readonly saved: Saved
  /** How many lines were checked before. */
  readonly at: number
  readonly postponed: ReadonlyMap<Track, number>
}

/** Behind which lines that differ the check goes on. */
type Differences = Pick<GoingOn, 'beyond' | 'accepts'>

const none: Differences = { beyond: (_line, _number, verdict) => verdict, accepts: () => false }

/** Where a way to merge the logs ended. */
interface Ended {
  readonly divergence: Divergence
  readonly line: NumberedLine
  /** Whose lines were checked since the first of the choices, this one the last. */
  readonly way: readonly Track[]
}

interface Run {
  readonly checker: Checker
  readonly differences: Differences
  readonly tracks: readonly Track[]
  readonly limits: MergeLimits
  readonly turns: Turns
  /** Those that can be made otherwise. */
  readonly choices: Choice[]
  /** The first choice that was made, to go back to once all else was tried. */
  first: Choice | undefined
  /** The lines checked since the first of the choices. */
  readonly taken: { readonly track: Track; readonly line: NumberedLine }[]
  checked: number
  /** Those that wait until there are more messages for them than so many. */
  postponed: Map<Track, number>
  retries: number
  /** A choice became too old to be taken back. */
  forgotten: boolean
  /** The way on which most lines were explained. */
  furthest: Ended | undefined
}

const readHead = async ({ log, ahead }: Track): Promise<NumberedLine | undefined> => {
  const read = await log.next()
  if (read !== undefined) ahead.push(read)
  return read
}

const forgetOldest = (run: Run): void => {
  const { choices, taken } = run
  const begin = run.checked - taken.length
  run.first?.saved.release()
  if (run.first === choices[0]) {
    choices.shift()
    run.forgotten = true
  } else {
    // All that was tried instead has failed long before this line.
    run.furthest = undefined
    run.postponed = new Map()
  }
  run.first = choices[0]
  taken.splice(0, (run.first?.at ?? run.checked) - begin)
}

const checkHead = (run: Run, track: Track): Verdict | undefined => {
  const { checker, taken, limits } = run
  const line = track.ahead.pop()
  if (line === undefined) return undefined
  track.checked++
  run.checked++
  run.turns.take(line.line)
  if (run.first !== undefined) taken.push({ track, line })
  if (taken.length > limits.lines) forgetOldest(run)
  const verdict = checker.line(line.line, line.number)
  if (verdict?.verdict !== 'diverges') return verdict
  const { divergence } = verdict
  if (run.furthest === undefined || run.furthest.divergence.event < divergence.event)
    run.furthest = { divergence, line, way: taken.map((one) => one.track) }
  return verdict
}

/** Whether the next line of a server need not wait; asked again only when its sender has gone on. */
const isReady = ({ checker, tracks }: Run, track: Track, line: NumberedLine): boolean => {
  const { waiting } = track
  if (waiting?.line === line && waiting.since === (waiting.sender?.checked ?? 0)) return false
  const readiness = checker.readiness(line.line)
  if (readiness === 'Ready') return true
  const source = readiness === 'Open' ? undefined : line.line.message?.source
  const sender = tracks.find(({ log }) => log.server === source)
  track.waiting = { line, sender, since: sender?.checked ?? 0 }
  return false
}

/**
 * Lets every server go on as far as it need not wait; the verdict if one does what it may not. The last
 * round reads no line: so where logs grow, each has ended after the lines that wait were written.
 */
const goOn = async (run: Run): Promise<Verdict | undefined> => {
  const read = (): number => run.tracks.reduce((sum, { ahead }) => sum + ahead.length, run.checked)
  for (let before = -1; before < run.checked + read();) {
    before = run.checked + read()
    for (const track of run.tracks)
      for (;;) {
        const line = track.ahead.at(-1) ?? (await readHead(track))
        if (line === undefined || !isReady(run, track, line)) break
        const failed = checkHead(run, track)
        if (failed !== undefined) return failed
      }
  }
  return undefined
}

/** The servers whose next line can be explained by what was sent so far, whose turn it is first. */
const able = ({ checker, tracks, postponed, turns }: Run) => {
  const next = (server: string) =>
    tracks.find(({ log }) => log.server === server)?.ahead.at(-1)?.line
  return tracks
    .flatMap((track) => {
      const line = track.ahead.at(-1)
      if (line === undefined) return []
      const { explained, messages, unchecked } = checker.outlook(line.line)
      const waits = messages <= (postponed.get(track) ?? -1)
      const rank = turns.rank(line.line, next)
      return explained && !waits ? [{ track, messages, unchecked, rank }] : []
    })
    .toSorted(
      (a, b) =>
        Number(a.unchecked) - Number(b.unchecked) || a.rank - b.rank || a.messages - b.messages,
    )
}

/** Where all wait, one is tried; of the only one that can go on, the true message was sent before. */
const tryOne = (run: Run): 'stuck' | Verdict | undefined => {
  if (run.tracks.every(({ ahead }) => ahead.length === 0)) return { verdict: 'conforms' }
  const [first, another] = able(run)
  if (first === undefined) return 'stuck'
  const { track, messages } = first
  if (another !== undefined) {
    const choice = {
      track,
      messages,
      saved: run.checker.save(),
      at: run.checked,
      postponed: new Map(run.postponed),
    }
    run.first ??= choice
    run.choices.push(choice)
  }
  run.postponed.delete(track)
  return checkHead(run, track)
}

/** Why the sender of an AppendEntries is no leader, if it cannot be one. */
const whyNoLeader = (checker: Checker, { line }: NumberedLine): readonly Reason[] => {
  const { message } = line
  if (message?.source === undefined || !('type' in message)) return []
  if (message.type !== 'AppendEntriesRequest') return []
  if (textOf(checker.view(message.source).role) === 'Leader') return []
  const elected = checker.outlook({ server: message.source, action: 'BecomeLeader' })
  return elected.explained ? [] : elected.reasons()
}

/** Reads on in a log, without checking anything. */
const lookAhead = async (
  checker: Checker,
  track: Track,
  most: number,
): Promise<Stuck | undefined> => {
  const { log, ahead } = track
  const line = ahead.at(-1)
  if (line === undefined) return undefined
  const read: NumberedLine[] = []
  let next: NumberedLine | undefined = line
  while (ahead.length + read.length < most && next !== undefined) {
    next = await log.next()
    if (next !== undefined) read.push(next)
  }
  ahead.unshift(...read.reverse())
  const { messages, reasons } = checker.outlook(line.line)
  const wasSent = messages > 0
  return {
    server: log.server,
    line,
    term: Math.min(...checker.views(log.server).map(({ currentTerm }) => currentTerm)),
    later: ahead.slice(0, -1).reverse(),
    isAll: next === undefined,
    wasSent,
    reasons: wasSent ? reasons() : whyNoLeader(checker, line),
  }
}

/** Checks the line that is to blame where nobody can go on. */
const blame = async (run: Run): Promise<Verdict> => {
  const { checker, tracks, limits } = run
  const looked = await Promise.all(tracks.map((track) => lookAhead(checker, track, limits.lines)))
  const { server, circle } = blameOf(looked.flatMap((stuck) => stuck ?? []))
  const track = tracks.find(({ log }) => log.server === server)
  const before = run.furthest
  const verdict = track && checkHead(run, track)
  if (verdict === undefined) throw new Error('a line that nothing explains was explained')
  const { furthest } = run
  if (circle.length > 0 && furthest !== undefined && furthest !== before) {
    const reasons = [{ _tag: 'Circle', waits: circle }] as const
    run.furthest = { ...furthest, divergence: { ...furthest.divergence, reasons } }
  }
  return verdict
}

const goBackTo = (run: Run, { saved, at }: Choice): void => {
  const { taken, tracks } = run
  saved.restore()
  const lines = taken.splice(taken.length - (run.checked - at))
  for (const { track, line } of lines.reverse()) {
    track.ahead.push(line)
    track.checked--
    run.turns.takeBack(line.line)
  }
  for (const track of tracks) track.waiting = null
  run.checked = at
}

/** Takes back the latest choice: its line waits for another message. */
const takeBack = (run: Run, choice: Choice): void => {
  goBackTo(run, choice)
  if (choice !== run.first) choice.saved.release()
  run.postponed = new Map(choice.postponed).set(choice.track, choice.messages)
  run.retries++
}

/** Goes on behind the line at which the way ended that got furthest; its verdict if that may not be. */
const goBeyond = (run: Run, { divergence, line, way }: Ended): Verdict | undefined => {
  const { first, taken } = run
  if (first !== undefined) {
    goBackTo(run, first)
    for (const track of way) checkHead(run, track)
    first.saved.release()
    taken.length = 0
  }
  for (const { saved } of run.choices.splice(0)) saved.release()
  run.retries = 0
  run.first = undefined
  run.furthest = undefined
  run.postponed = new Map()
  for (const track of run.tracks) track.waiting = null
  return run.differences.beyond(line.line, line.number, { verdict: 'diverges', divergence })
}

/** Some ways to tell which messages were received are left untried. */
const undecided = ({ limits, forgotten }: Run, nearest: Divergence): Verdict => ({
  verdict: 'undecided',
  server: nearest.server,
  line: nearest.line,
  limit: forgotten
    ? `${limits.lines} lines taken back to tell which messages were received`
    : `${limits.retries} ways to tell which messages were received`,
  remedy: 'show the messages whole, or write one file for all servers',
  nearest,
})

/** What follows from a failure: another way is tried, or the check goes on behind it, or it has a verdict. */
const failed = async (run: Run, failure: Verdict | 'stuck'): Promise<Verdict | undefined> => {
  const { choices, postponed, limits } = run
  // That nobody can go on while a line is held back says nothing.
  const isHeldBack = failure === 'stuck' && postponed.size > 0
  const verdict = failure === 'stuck' && !isHeldBack ? await blame(run) : failure
  if (verdict !== 'stuck' && verdict.verdict !== 'diverges') return verdict
  const { furthest } = run
  if (furthest === undefined) throw new Error('a line was held back before anything failed')
  const choice = run.retries < limits.retries ? choices.pop() : undefined
  if (choice !== undefined) {
    takeBack(run, choice)
    return undefined
  }
  // Whether another way would have done without a difference that is accepted need not be known.
  const isAccepted = run.differences.accepts(furthest.line.line, furthest.divergence)
  return run.forgotten || (choices.length > 0 && !isAccepted)
    ? undecided(run, furthest.divergence)
    : goBeyond(run, furthest)
}

/**
 * Reads and checks all logs of one run.
 *
 * @param logs one for each server that has taken a step
 * @param differences tells behind which lines the check goes on; behind none, if it is left out
 * @param grows asked when all lines are checked: whether to look for more
 */
export const checkLogs = async (
  checker: Checker,
  logs: readonly ServerLog[],
  limits: MergeLimits = mergeLimits,
  differences = none,
  grows?: () => Promise<boolean>,
): Promise<Verdict> => {
  const run: Run = {
    checker,
    differences,
    tracks: logs.map((log) => ({ log, ahead: [], checked: 0, waiting: null })),
    limits,
    turns: createTurns(),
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
    const failure = (await goOn(run)) ?? tryOne(run)
    const verdict = failure === undefined ? undefined : await failed(run, failure)
    if (verdict?.verdict === 'conforms' && (await grows?.())) continue
    if (verdict !== undefined) return verdict
  }
}
