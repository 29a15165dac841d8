/**
 * Checks that what an implementation logged is a behaviour of the specification: line by line, in
 * memory that does not grow with the trace, but for the logs and a few bytes for each message.
 *
 * A server's share of a state depends on the server and the messages that it receives alone, so the
 * states that fit what was observed are kept for each server apart.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import { namesOf, type Place, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import { accept, takeShown } from './known/Accept.ts'
import { begin } from './known/BeforeFirstLine.ts'
import type { CoverageReport } from './observed/Coverage.ts'
import {
  overlay,
  reasonsFor,
  showView,
  type Divergence,
  type Reason,
} from './reasons/Divergence.ts'
import {
  enabledness,
  leftUndone,
  type Asking,
  type Enabledness,
  type Wanted,
} from './search/Enabled.ts'
import {
  createMemory,
  isBehindLostLines,
  defaultLimits,
  learnCommands,
  recordedOf,
  save,
  statesOf,
  sweep,
  viewsOf,
  wholeAfter,
  wholeAt,
  type CheckLimits,
  type CheckerState,
  type MovesOfNextIndex,
  type Saved,
} from './known/Memory.ts'
import { learnOfLeader, mayBeOfOtherLog } from './known/OpenTerms.ts'
import { kindOf } from './differences/Kinds.ts'
import { resynchronize } from './differences/Landing.ts'
import { heldAgainst, type Held } from './differences/Promises.ts'
import { bySpare, followSpare, keepSpare } from './differences/Spare.ts'
import { doubts, type InconclusiveReason } from './reasons/Doubts.ts'
import { triedBefore, type Attempt, type SearchNode } from './search/Path.ts'
import { isFree, type Change, type Violation } from './known/Properties.ts'
import type { Leadership } from './Leadership.ts'
import type { Explained } from './Recent.ts'
import { standingsOf, type ElectionView } from './known/Standing.ts'
import { otherNextIndex } from './search/Scene.ts'
import { readinessOf, type Readiness } from './search/Readiness.ts'
import { searchLostLines, untold } from './search/LostLines.ts'
import { mayBeFromBefore, mayContinueSnapshot } from './search/Received.ts'
import { nothingFound, search, type Found } from './search/Search.ts'
import type { ServerView } from './observed/ServerView.ts'

export type Verdict =
  | { readonly verdict: 'conforms' }
  | { readonly verdict: 'diverges'; readonly divergence: Divergence }
  /** A limit was reached: never to be taken for conforming. */
  | (Place & {
      readonly verdict: 'undecided'
      readonly limit: string
      /** What to do for a verdict. */
      readonly remedy?: string
      /** Of several ways to explain the trace that were tried, the one that came furthest. */
      readonly nearest?: Divergence
    })

/** The line that a verdict speaks of, if it speaks of one. */
export const placeOf = (verdict: Verdict): Place | undefined => {
  if (verdict.verdict === 'conforms') return undefined
  return verdict.verdict === 'diverges' ? verdict.divergence : verdict
}

export interface CheckReport {
  readonly events: number
  readonly coverage: CoverageReport
  /** How often each property of Figure 3 was evaluated. */
  readonly properties: Readonly<Record<string, number>>
  /** Received messages that were accepted without a known send. */
  readonly unchecked: number
  /** Receives held against the order of an ordered network, and those that could not be. */
  readonly order?: { readonly compared: number; readonly notCompared: number }
  /** Steps of leaders that may send from elsewhere than nextIndex, and do. */
  readonly movesOfNextIndex?: MovesOfNextIndex
  /** Most states that fit what was observed of one server. */
  readonly mostStates: number
  readonly messages: { readonly count: number; readonly bytes: number }
}

/** What a line that differs from the paper was held against. */
export interface WentOn extends Held {
  readonly kind: string
}

export interface Checker {
  /** Takes the next line, with its number in its file; undefined while the trace conforms. */
  readonly line: (line: TraceLine, number: number) => Verdict | undefined
  /** Goes on behind a line that diverges, from what it shows. */
  readonly goOn: (line: TraceLine, number: number, difference: Divergence) => WentOn
  /** The name of the way in which a line diverges. */
  readonly kindOf: (line: TraceLine, difference: Divergence) => string
  /** Whether a server can take an input next. */
  readonly enables: (wanted: Wanted, asking: Asking) => Enabledness
  /** What a server does by itself, could have done, and shows that it has not. */
  readonly leftUndone: (server: ServerId, asking: Asking) => readonly ActionName[]
  readonly report: () => CheckReport
  /** The ways in which the last line was explained that was. */
  readonly explained: () => readonly SearchNode[]
  /** What was tried in vain to explain the last line, if that diverges. */
  readonly refused: () => readonly Attempt[]
  /** What is known of a server now: of several states that fit, the first. */
  readonly view: (server: ServerId) => ServerView
  /** The same of each state that fits. */
  readonly views: (server: ServerId) => readonly ServerView[]
  /** What elections depend on: of several states that fit, each. */
  readonly standings: (server: ServerId) => readonly ElectionView[]
  /** Where each server has a log of its own: whether a line can be checked before others go on. */
  readonly readiness: (line: TraceLine) => Readiness
  /** What the line would be explained by now; nothing is taken for known. */
  readonly outlook: (line: TraceLine) => Outlook
  /** The last steps, where they are kept: see `withRecent`. */
  readonly recent?: (diverges: boolean) => Explained
  /** Who leads, where that is asked: see `watchingLeadership`. */
  readonly leadership?: () => Leadership
  /** Remembers what is known now. */
  readonly save: () => Saved
}

export interface Outlook {
  /** Whether there is an explanation, or may be one beyond a limit. */
  readonly explained: boolean
  /** How many of the messages sent so far can be the one received. */
  readonly messages: number
  /** The message received would be taken for one from before the trace. */
  readonly unchecked: boolean
  /** Why there is no explanation, if there is none. */
  readonly reasons: () => readonly Reason[]
}

/** @param detail what the doubt is about, where that depends on the line */
const undecided = (
  { limits }: CheckerState,
  at: Place,
  doubt: InconclusiveReason,
  detail = '',
): Verdict => ({
  ...{ verdict: 'undecided', ...at },
  limit: doubts[doubt].limit(limits, detail),
  remedy: doubts[doubt].remedy,
})

/** A server before and after a line; undefined where nobody knows any more what a snapshot covers. */
const changeOf = (
  memory: CheckerState,
  at: Place,
  after: ServerView,
  restarted: boolean,
  point?: SearchNode,
): Change | undefined => {
  const i = memory.scene.vocabulary.server(at.server)
  const { view, log } = recordedOf(memory, i)
  const whole = wholeAfter(memory, i, after) ?? (point && wholeAt(memory, point))
  if (whole === undefined) return undefined
  return { at, before: view, after, logs: { before: log ?? whole, after: whole }, restarted }
}

/** Figure 3 speaks of what is certain: of a server of which one state is left. */
const judge = (
  memory: CheckerState,
  at: Place,
  points: readonly SearchNode[],
  line: TraceLine,
): Violation | undefined => {
  const [only, another] = points
  if (only === undefined || another !== undefined) return undefined
  const { server, view, state, sent } = only
  const change = changeOf(memory, at, view, memory.mayHaveRestarted.has(server), only)
  const violation =
    change &&
    (memory.properties.violated(change) ??
      // The steps of the paper keep every promise, as long as all steps are.
      (memory.wentOn
        ? heldAgainst(memory, { ...change, server, state, line, sent }).broken
        : undefined))
  if (violation !== undefined && !isFree(violation)) return violation
  if (change !== undefined) memory.properties.record(change)
  memory.recorded.set(server, { view, log: change?.logs.after })
  memory.mayHaveRestarted.delete(server)
  return violation
}

/** @param views what the server may have been before; none where the header itself diverges */
const diverges = (
  memory: CheckerState,
  at: Place,
  views: readonly ServerView[],
  reasons: readonly Reason[],
  property?: Violation,
): Verdict => {
  const { scene, initial, events } = memory
  const before = views.slice(0, 1).flatMap(showView)
  const atStart = new Map(
    showView(scene.viewOf(initial[0] ?? [], scene.vocabulary.server(at.server))),
  )
  const asAtStart = before.filter(([name, value]) => atStart.get(name) === value)
  return {
    verdict: 'diverges',
    divergence: {
      ...at,
      event: events,
      before,
      fitting: views.length,
      asAtStart: asAtStart.map(([name]) => name),
      reasons,
      ...(property && { property }),
    },
  }
}

/** What is known of a server now: of several states that fit, the first. */
const viewNow = (memory: CheckerState, server: ServerId): ServerView => {
  const { viewOf, vocabulary } = memory.scene
  return viewOf(statesOf(memory, server)[0] ?? [], vocabulary.server(server))
}

/** The verdict on a line that nothing explains. */
const unexplained = (memory: CheckerState, at: Place, line: TraceLine, found: Found): Verdict => {
  const { scene, machine, properties } = memory
  const views = viewsOf(memory, line.server)
  const observed = overlay(viewNow(memory, line.server), line.state ?? {}, scene.vocabulary)
  const change = changeOf(memory, at, observed, namesOf(line).includes('Restart'))
  const reasons = reasonsFor(machine, found.obstacles, line)
  memory.refused = found.obstacles.flatMap(triedBefore)
  return diverges(memory, at, views, reasons, change && properties.violated(change))
}

/** Takes what a line tells of steps before it, which their own lines have left open. */
const learnFrom = (memory: CheckerState, line: TraceLine): void => {
  learnCommands(memory, line)
  learnOfLeader(memory, line)
}

const searched = (memory: CheckerState, line: TraceLine): Found => {
  const { scene, limits, foundAhead } = memory
  const ahead = foundAhead.get(line)
  if (ahead !== undefined) return ahead
  const through = isBehindLostLines(memory, line) ? searchLostLines : search
  const found = through(scene, statesOf(memory, line.server), line, limits.perLine)
  return found.points.length > 0 || found.limitReached ? found : (bySpare(memory, line) ?? found)
}

/** What is wrong with the start that the header tells, as a verdict on the header. */
const beginTrace = (memory: CheckerState): Verdict | undefined => {
  const wrong = begin(memory)
  if (wrong === undefined) return undefined
  const { at } = wrong
  if (wrong._tag === 'TooManyStates') return undecided(memory, at, 'manyStarts', at.server)
  return wrong._tag === 'Breaks'
    ? diverges(memory, at, [], [], wrong.property)
    : diverges(
        memory,
        at,
        [],
        [{ _tag: 'OtherState', actions: [], differences: wrong.differences }],
      )
}

/** What leaves the line in doubt, whether or not it was explained. */
const doubtOf = (
  memory: CheckerState,
  line: TraceLine,
  found: Found,
): InconclusiveReason | undefined => {
  const { scene, limits, unknownCommands } = memory
  if (found.limitReached) return 'manyInstances'
  if (found.points.length > limits.states) return 'manyStates'
  if (found.points.length > 0) return undefined
  if (unknownCommands.isUnsure(line)) return 'commandWithoutPlace'
  if (mayBeFromBefore(scene, line)) return 'messageFromBefore'
  if (mayContinueSnapshot(scene, line)) return 'snapshotFromBefore'
  return mayBeOfOtherLog(memory, line) ? 'entryOfLeader' : undefined
}

const noteMove = (memory: CheckerState, at: Place): void => {
  const { lines, first } = memory.movesOfNextIndex ?? {
    lines: 0,
    first: { ...at, event: memory.events },
  }
  memory.movesOfNextIndex = { lines: lines + 1, first }
}

const checkLine = (memory: CheckerState, line: TraceLine, number: number): Verdict | undefined => {
  memory.events++
  memory.refused = []
  learnFrom(memory, line)
  const at: Place = { server: line.server, line: number }
  const lacks = isBehindLostLines(memory, line) ? untold(memory.scene, line.state) : undefined
  if (lacks !== undefined) return undecided(memory, at, 'lostSteps', lacks)
  const found = searched(memory, line)
  const doubt = doubtOf(memory, line, found)
  if (doubt !== undefined) return undecided(memory, at, doubt)
  if (found.points.length === 0) return unexplained(memory, at, line, found)
  followSpare(memory, line, found.points)
  const [wasOpen, before] = [memory.openTerms.size > 0, statesOf(memory, line.server)]
  if (!accept(memory, line, number, found)) return undecided(memory, at, 'manySends')
  const violation = judge(memory, at, found.points, line)
  if (violation !== undefined) {
    const { view } = recordedOf(memory, memory.scene.vocabulary.server(line.server))
    return wasOpen || mayBeOfOtherLog(memory, line, before)
      ? undecided(memory, at, 'logOfLeader')
      : diverges(memory, at, [view], [], violation)
  }
  const contradiction = memory.digests.violated(at, line)
  if (contradiction !== undefined)
    return diverges(memory, at, viewsOf(memory, line.server), [], contradiction)
  if (found.points.every(({ movesNextIndex }) => movesNextIndex)) noteMove(memory, at)
  sweep(memory)
  return undefined
}

/** The ways to explain a line by a leader that sends from elsewhere; from then on leaders may. */
const fromElsewhere = (memory: CheckerState, line: TraceLine): Found | undefined => {
  const { scene, limits } = memory
  if (scene.isNextIndexFree) return undefined
  scene.isNextIndexFree = true
  memory.allSent.clear()
  scene.heartbeats.length = 0
  const found = search(scene, statesOf(memory, line.server), line, limits.perLine)
  scene.isNextIndexFree = found.points.length > 0 && found.points.length <= limits.states
  return scene.isNextIndexFree ? found : undefined
}

/** Takes a line that no step of the paper explains for what it shows. */
const goOn = (
  memory: CheckerState,
  line: TraceLine,
  number: number,
  difference: Divergence,
): WentOn => {
  const { properties, showsLog } = memory
  const at: Place = { server: line.server, line: number }
  const elsewhere = fromElsewhere(memory, line)
  if (elsewhere !== undefined) {
    followSpare(memory, line, elsewhere.points)
    accept(memory, line, number, elsewhere)
    const broken = judge(memory, at, elsewhere.points, line)
    return { kind: otherNextIndex, kept: [], ...(broken && { broken }) }
  }
  const kind = kindOf(memory, line, difference)
  const { point, spare, sent, isLogShown } = resynchronize(
    memory,
    statesOf(memory, line.server),
    line,
  )
  const { server, view, state } = point
  keepSpare(memory, line, spare, [point])
  memory.wentOn = true
  const change = changeOf(memory, at, view, namesOf(line).includes('Restart'), point)
  if (isLogShown) showsLog.add(server)
  else if (change?.logs.before !== change?.logs.after) showsLog.delete(server)
  const figure3 = (change && properties.violated(change)) ?? memory.digests.violated(at, line)
  const held = change && heldAgainst(memory, { ...change, server, state, line, sent })
  takeShown(memory, number, view, sent)
  const reached = line.sent === undefined ? point : { ...point, sent: [] }
  accept(memory, line, number, { ...nothingFound, points: [reached] })
  if (change !== undefined) properties.record(change)
  memory.recorded.set(server, { view, log: change?.logs.after })
  const broken = figure3 && !isFree(figure3) ? figure3 : held?.broken
  return { kind, kept: held?.kept ?? [], ...(broken && { broken }) }
}

/** How often each property was evaluated; digests tell of State Machine Safety, too. */
const evaluations = ({ properties, digests }: CheckerState): Readonly<Record<string, number>> => {
  const all = properties.evaluations()
  return { ...all, StateMachineSafety: (all['StateMachineSafety'] ?? 0) + digests.compared() }
}

const outlook = (memory: CheckerState, line: TraceLine): Outlook => {
  learnFrom(memory, line)
  const found = searched(memory, line)
  memory.foundAhead.set(line, found)
  const { points, limitReached, messages, unchecked, obstacles } = found
  return {
    explained: points.length > 0 || limitReached,
    messages,
    unchecked,
    reasons: () => reasonsFor(memory.machine, obstacles, line),
  }
}

export const createChecker = (
  machine: CompiledSpec,
  header: TraceHeader,
  limits: CheckLimits = defaultLimits,
): Checker => {
  const memory = createMemory(machine, header, limits)
  const { coverage, scene } = memory
  const falseStart = beginTrace(memory)
  return {
    line: (line, number) => falseStart ?? checkLine(memory, line, number),
    readiness: (line) => {
      // Whatever was sent, the line has the verdict on the header.
      if (falseStart !== undefined) return 'Ready'
      learnFrom(memory, line)
      if (!isBehindLostLines(memory, line))
        return readinessOf(scene, line, () => viewsOf(memory, line.server))
      // If steps were lost, they may have received what others have yet to send.
      const { points } = search(scene, statesOf(memory, line.server), line, limits.perLine)
      return points.length > 0 ? 'Ready' : 'Open'
    },
    goOn: (line, number, difference) => goOn(memory, line, number, difference),
    kindOf: (line, difference) => kindOf(memory, line, difference),
    outlook: (line) => outlook(memory, line),
    save: () => save(memory),
    enables: (wanted, asking) =>
      enabledness(scene, statesOf(memory, wanted.server), wanted, asking, limits.perLine),
    leftUndone: (server, asking) =>
      leftUndone(scene, statesOf(memory, server), server, asking, limits.perLine),
    explained: () => memory.explained,
    refused: () => memory.refused,
    view: (server) => viewNow(memory, server),
    views: (server) => viewsOf(memory, server),
    standings: (server) => standingsOf(memory, server),
    report: () => ({
      events: memory.events,
      coverage: coverage.report(),
      properties: evaluations(memory),
      unchecked: memory.unchecked,
      ...(scene.links === undefined ? {} : { order: scene.links.counts() }),
      ...(memory.movesOfNextIndex && { movesOfNextIndex: memory.movesOfNextIndex }),
      mostStates: memory.mostStates,
      messages: {
        count: scene.sent.size(),
        bytes: scene.sent.bytes() + (scene.links?.bytes() ?? 0),
      },
    }),
  }
}
