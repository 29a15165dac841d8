/**
 * Trace validation: checks that a trace is a behavior of the TLA+ specification.
 *
 * The specification is a nondeterministic automaton, and a trace line shows only part of a step, so
 * the checker runs a subset construction. For each server, it keeps the set of states that fit the
 * lines so far. For each line, it searches from those states for action sequences that fit the line
 * (`search/`). Their end states become the new set, and the line diverges if that set is empty.
 *
 * The sets can be kept separately because a server's step depends only on its own state and the
 * message it receives. If each server writes its own trace file, the files are merged by
 * backtracking (`merge/`). The checker does not retain past lines.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import { namesOf, type LineLocation, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import { acceptLine, recordLoggedSends } from './state/AcceptLine.ts'
import type { CoverageReport } from './observed/Coverage.ts'
import { overlay, reasonsFor, type Divergence, type Reason } from './reasons/Divergence.ts'
import {
  enabledness,
  pendingInternalActions,
  type InputContext,
  type Enabledness,
  type ProposedInput,
} from './search/Enabled.ts'
import {
  createCheckerState,
  currentView,
  mayFollowLostLines,
  defaultLimits,
  learnCommands,
  recordedOf,
  save,
  statesOf,
  sweep,
  viewsOf,
  transitionOf,
  type CheckLimits,
  type CheckerState,
  type NextIndexDeviations,
  type CheckerCheckpoint,
} from './state/CheckerState.ts'
import { narrowLeaderStates, mayDependOnGuessedLog } from './state/AmbiguousTerms.ts'
import { kindOf } from './deviations/DeviationNames.ts'
import { resynchronize } from './deviations/Resynchronize.ts'
import { checkSafetyRules, type SafetyRuleResults } from './deviations/SafetyRules.ts'
import {
  searchFromFallback,
  advanceFallbackState,
  setFallbackState,
} from './deviations/FallbackState.ts'
import type { InconclusiveReason } from './reasons/InconclusiveReasons.ts'
import { attemptsOf, type ActionAttempt, type SearchNode } from './search/Path.ts'
import { isAuxiliary, type PropertyViolation } from './state/Properties.ts'
import type { Leadership } from './Leadership.ts'
import type { ExplainedHistory } from './RecentHistory.ts'
import { electionViewsOf, type ElectionView } from './state/ElectionView.ts'
import { nextIndexDeviation } from './search/CheckContext.ts'
import { readinessOf, type Readiness } from './search/Readiness.ts'
import { searchLostLines, missingRestartField } from './search/LostLines.ts'
import { mayReceivePreTraceMessage, mayContinueSnapshot } from './search/Received.ts'
import { emptySearchResult, searchLine, type LineSearchResult } from './search/Search.ts'
import type { ServerView } from './observed/ServerView.ts'
import { checkHeader, diverges, inconclusive, type Verdict } from './Verdict.ts'

/** Statistics about the lines checked so far. */
export interface CheckReport {
  readonly events: number
  readonly coverage: CoverageReport
  /** The number of times that each property in `propertyNames` was evaluated. */
  readonly properties: Readonly<Record<string, number>>
  /** The number of received messages that were assumed to have been sent before the trace began. */
  readonly unchecked: number
  /** On an ordered network, the number of receives whose order was and was not checked. */
  readonly order?: { readonly compared: number; readonly notCompared: number }
  /**
   * The lines on which a leader sent from an index other than nextIndex, counted from the point at
   * which the checker began to allow such sends.
   */
  readonly movesOfNextIndex?: NextIndexDeviations
  /** The largest number of possible states that any server had at one time. */
  readonly mostStates: number
  readonly messages: { readonly count: number; readonly bytes: number }
}

/** The name of a line's deviation and the results of checking the safety rules on that line. */
export interface DeviationOutcome extends SafetyRuleResults {
  readonly kind: string
}

/** A stateful checker for one trace. Lines must be passed in an order consistent with causality. */
export interface Checker {
  /** Checks the next line, given its line number. Returns undefined if the line conforms. */
  readonly line: (line: TraceLine, number: number) => Verdict | undefined
  /** Resynchronizes with the state logged on a divergent line, so that checking can continue. */
  readonly applyDeviation: (
    line: TraceLine,
    number: number,
    divergence: Divergence,
  ) => DeviationOutcome
  /** Returns the name of a divergent line's deviation, such as `Restart.commitIndex`. */
  readonly kindOf: (line: TraceLine, divergence: Divergence) => string
  /** Returns whether an input is enabled in all, some, or none of its server's possible states. */
  readonly enables: (input: ProposedInput, inputContext: InputContext) => Enabledness
  /** Returns the internal actions that are enabled but that the server has visibly not taken. */
  readonly pendingActions: (server: ServerId, inputContext: InputContext) => readonly ActionName[]
  readonly report: () => CheckReport
  /** Returns the search results for the last matched line, one per possible state. */
  readonly lastMatches: () => readonly SearchNode[]
  /** Returns the actions that were tried for the last line, if no action sequence matched it. */
  readonly failedAttempts: () => readonly ActionAttempt[]
  /** Returns a server's variables in the first of its possible states. */
  readonly view: (server: ServerId) => ServerView
  /** Returns a server's variables in each of its possible states. */
  readonly views: (server: ServerId) => readonly ServerView[]
  /** Returns a server's election-related variables in each of its possible states. */
  readonly electionViews: (server: ServerId) => readonly ElectionView[]
  /** Returns whether a line can be checked now or depends on unread lines from other servers. */
  readonly readiness: (line: TraceLine) => Readiness
  /**
   * Searches for action sequences that match a line, without advancing past the line. Entries that
   * the line shows may still resolve unknown commands and narrow a leader's possible states.
   */
  readonly lookAhead: (line: TraceLine) => Lookahead
  /** Returns the most recent steps. Provided by `withRecentHistory`. */
  readonly recent?: (diverges: boolean) => ExplainedHistory
  /** Returns the current leader and election analysis. Provided by `withLeadership`. */
  readonly leadership?: () => Leadership
  /** Takes a checkpoint for backtracking. */
  readonly save: () => CheckerCheckpoint
}

/** The result of searching for action sequences that match a line, without advancing past it. */
export interface Lookahead {
  /** True if an action sequence matches the line, or if the search stopped at its limit. */
  readonly explained: boolean
  /** The number of messages sent so far that could be the message that the line received. */
  readonly messages: number
  /** True if the received message would be treated as sent before the trace began. */
  readonly unchecked: boolean
  /** Returns the reasons why the attempted action sequences did not match the line. */
  readonly reasons: () => readonly Reason[]
}

/**
 * Checks the properties on a matched line and returns the first violation, if any. Skips the check
 * if several states fit the line, because a violation in only one of them would be uncertain.
 */
const checkProperties = (
  checkerState: CheckerState,
  at: LineLocation,
  nodes: readonly SearchNode[],
  line: TraceLine,
  hadSeveralStates = false,
): PropertyViolation | undefined => {
  const [only, another] = nodes
  if (only === undefined || another !== undefined) return undefined
  const { server, view, state, sent } = only
  const transition = transitionOf(
    checkerState,
    at,
    view,
    checkerState.mayHaveRestarted.has(server),
    only,
  )
  const violation =
    transition &&
    (checkerState.properties.violated(transition) ??
      // Before the first deviation, every step is an action and so satisfies the safety rules. The
      // rules apply to one step, but a transition from several possible states spans many.
      (checkerState.hasResynchronized && !hadSeveralStates
        ? checkSafetyRules(checkerState, { ...transition, server, state, line, sent }).violation
        : undefined))
  if (violation !== undefined && !isAuxiliary(violation)) return violation
  if (transition !== undefined) checkerState.properties.record(transition)
  checkerState.recorded.set(server, { view, log: transition?.logs.after })
  checkerState.mayHaveRestarted.delete(server)
  return violation
}

/** Builds the verdict for a line that no action sequence matches. */
const unmatchedLine = (
  checkerState: CheckerState,
  at: LineLocation,
  line: TraceLine,
  found: LineSearchResult,
): Verdict => {
  const { context, spec, properties } = checkerState
  const views = viewsOf(checkerState, line.server)
  const observed = overlay(
    currentView(checkerState, line.server),
    line.state ?? {},
    context.vocabulary,
  )
  const transition = transitionOf(checkerState, at, observed, namesOf(line).includes('Restart'))
  const reasons = reasonsFor(spec, found.mismatches, line)
  checkerState.failedAttempts = found.mismatches.flatMap(attemptsOf)
  return diverges(checkerState, at, views, reasons, transition && properties.violated(transition))
}

/** Uses the entries that a line shows to fill in details that earlier lines omitted. */
const learnFrom = (checkerState: CheckerState, line: TraceLine): void => {
  learnCommands(checkerState, line)
  narrowLeaderStates(checkerState, line)
}

/**
 * Searches for action sequences that match a line, starting from the server's possible states. If
 * there are none, retries from the server's fallback state.
 */
const searchFor = (checkerState: CheckerState, line: TraceLine): LineSearchResult => {
  const { context, limits, lookaheadCache } = checkerState
  const cached = lookaheadCache.get(line)
  if (cached !== undefined) return cached
  const searchFrom = mayFollowLostLines(checkerState, line) ? searchLostLines : searchLine
  const found = searchFrom(context, statesOf(checkerState, line.server), line, limits.perLine)
  return found.nodes.length > 0 || found.limitReached
    ? found
    : (searchFromFallback(checkerState, line) ?? found)
}

/** Returns the reason why a line's search result is inconclusive, or undefined if it is not. */
const inconclusiveReasonOf = (
  checkerState: CheckerState,
  line: TraceLine,
  found: LineSearchResult,
): InconclusiveReason | undefined => {
  const { context, limits, unknownCommands } = checkerState
  if (found.limitReached) return 'tooManyInstances'
  if (found.nodes.length > limits.states) return 'tooManyStates'
  if (found.nodes.length > 0) return undefined
  if (unknownCommands.isAmbiguous(line)) return 'commandWithoutIndex'
  if (mayReceivePreTraceMessage(context, line)) return 'preTraceMessage'
  if (mayContinueSnapshot(context, line)) return 'preTraceSnapshot'
  return mayDependOnGuessedLog(checkerState, line) ? 'guessedEntry' : undefined
}

const recordNextIndexDeviation = (checkerState: CheckerState, at: LineLocation): void => {
  const { lines, first } = checkerState.movesOfNextIndex ?? {
    lines: 0,
    first: { ...at, event: checkerState.events },
  }
  checkerState.movesOfNextIndex = { lines: lines + 1, first }
}

/** Checks one line and advances past it if it matches. Returns undefined if the line conforms. */
const checkLine = (
  checkerState: CheckerState,
  line: TraceLine,
  number: number,
): Verdict | undefined => {
  checkerState.events++
  checkerState.failedAttempts = []
  learnFrom(checkerState, line)
  const at: LineLocation = { server: line.server, line: number }
  const missingField = mayFollowLostLines(checkerState, line)
    ? missingRestartField(checkerState.context, line.state)
    : undefined
  if (missingField !== undefined) return inconclusive(checkerState, at, 'lostSteps', missingField)
  const found = searchFor(checkerState, line)
  const reason = inconclusiveReasonOf(checkerState, line, found)
  if (reason !== undefined) return inconclusive(checkerState, at, reason)
  if (found.nodes.length === 0) return unmatchedLine(checkerState, at, line, found)
  advanceFallbackState(checkerState, line, found.nodes)
  const [wasAmbiguous, before] = [
    checkerState.ambiguousTerms.size > 0,
    statesOf(checkerState, line.server),
  ]
  if (!acceptLine(checkerState, line, number, found))
    return inconclusive(checkerState, at, 'tooManySends')
  const violation = checkProperties(checkerState, at, found.nodes, line, before.length > 1)
  if (violation !== undefined) {
    const { view } = recordedOf(checkerState, checkerState.context.vocabulary.server(line.server))
    return wasAmbiguous || mayDependOnGuessedLog(checkerState, line, before)
      ? inconclusive(checkerState, at, 'guessedLog')
      : diverges(checkerState, at, [view], [], violation)
  }
  const contradiction = checkerState.digests.violated(at, line)
  if (contradiction !== undefined)
    return diverges(checkerState, at, viewsOf(checkerState, line.server), [], contradiction)
  if (found.nodes.every(({ movesNextIndex }) => movesNextIndex))
    recordNextIndexDeviation(checkerState, at)
  sweep(checkerState)
  return undefined
}

/**
 * Retries a line while allowing leaders to send from any index above matchIndex. If the line then
 * matches, returns the result and keeps allowing such sends. Otherwise, returns undefined.
 */
const retryWithFreeNextIndex = (
  checkerState: CheckerState,
  line: TraceLine,
): LineSearchResult | undefined => {
  const { context, limits } = checkerState
  if (context.isNextIndexFree) return undefined
  context.isNextIndexFree = true
  checkerState.unloggedSendsRecorded.clear()
  context.heartbeats.length = 0
  const found = searchLine(context, statesOf(checkerState, line.server), line, limits.perLine)
  context.isNextIndexFree = found.nodes.length > 0 && found.nodes.length <= limits.states
  return context.isNextIndexFree ? found : undefined
}

/** Resynchronizes with a line that matches no action, then checks the safety rules on that line. */
const applyDeviation = (
  checkerState: CheckerState,
  line: TraceLine,
  number: number,
  divergence: Divergence,
): DeviationOutcome => {
  const { properties, logEndKnown } = checkerState
  const at: LineLocation = { server: line.server, line: number }
  const relaxed = retryWithFreeNextIndex(checkerState, line)
  if (relaxed !== undefined) {
    advanceFallbackState(checkerState, line, relaxed.nodes)
    acceptLine(checkerState, line, number, relaxed)
    const violation = checkProperties(checkerState, at, relaxed.nodes, line)
    return { kind: nextIndexDeviation, satisfied: [], ...(violation && { violation }) }
  }
  const kind = kindOf(checkerState, line, divergence)
  const { node, fallbackState, sent, isLogEndKnown } = resynchronize(
    checkerState,
    statesOf(checkerState, line.server),
    line,
  )
  const { server, view, state } = node
  setFallbackState(checkerState, line, fallbackState, [node])
  checkerState.hasResynchronized = true
  const transition = transitionOf(checkerState, at, view, namesOf(line).includes('Restart'), node)
  if (isLogEndKnown) logEndKnown.add(server)
  else if (transition?.logs.before !== transition?.logs.after) logEndKnown.delete(server)
  const propertyViolation =
    (transition && properties.violated(transition)) ?? checkerState.digests.violated(at, line)
  const results =
    transition && checkSafetyRules(checkerState, { ...transition, server, state, line, sent })
  recordLoggedSends(checkerState, number, view, sent)
  const reached = line.sent === undefined ? node : { ...node, sent: [] }
  acceptLine(checkerState, line, number, { ...emptySearchResult, nodes: [reached] })
  if (transition !== undefined) properties.record(transition)
  checkerState.recorded.set(server, { view, log: transition?.logs.after })
  const violation =
    propertyViolation && !isAuxiliary(propertyViolation) ? propertyViolation : results?.violation
  return { kind, satisfied: results?.satisfied ?? [], ...(violation && { violation }) }
}

/** Returns the evaluation count per property. Digest comparisons count as State Machine Safety. */
const evaluations = ({ properties, digests }: CheckerState): Readonly<Record<string, number>> => {
  const all = properties.evaluations()
  return { ...all, StateMachineSafety: (all['StateMachineSafety'] ?? 0) + digests.compared() }
}

const lookAhead = (checkerState: CheckerState, line: TraceLine): Lookahead => {
  learnFrom(checkerState, line)
  const found = searchFor(checkerState, line)
  checkerState.lookaheadCache.set(line, found)
  const { nodes, limitReached, messages, unchecked, mismatches } = found
  return {
    explained: nodes.length > 0 || limitReached,
    messages,
    unchecked,
    reasons: () => reasonsFor(checkerState.spec, mismatches, line),
  }
}

/**
 * Creates a checker for one trace. `spec` must be compiled for the same header. If the header is
 * invalid, every call to `line` returns the verdict for the header.
 */
export const createChecker = (
  spec: CompiledSpec,
  header: TraceHeader,
  limits: CheckLimits = defaultLimits,
): Checker => {
  const checkerState = createCheckerState(spec, header, limits)
  const { coverage, context } = checkerState
  const headerVerdict = checkHeader(checkerState)
  return {
    line: (line, number) => headerVerdict ?? checkLine(checkerState, line, number),
    readiness: (line) => {
      // If the header is invalid, every line gets the header's verdict, so no line needs to wait.
      if (headerVerdict !== undefined) return 'Ready'
      learnFrom(checkerState, line)
      if (!mayFollowLostLines(checkerState, line))
        return readinessOf(context, line, () => viewsOf(checkerState, line.server))
      // If this Restart line does not match yet, it must wait: the steps lost in the crash may have
      // received messages that other servers send on lines that are still unread.
      const { nodes } = searchLine(
        context,
        statesOf(checkerState, line.server),
        line,
        limits.perLine,
      )
      return nodes.length > 0 ? 'Ready' : 'Open'
    },
    applyDeviation: (line, number, divergence) =>
      applyDeviation(checkerState, line, number, divergence),
    kindOf: (line, divergence) => kindOf(checkerState, line, divergence),
    lookAhead: (line) => lookAhead(checkerState, line),
    save: () => save(checkerState),
    enables: (input, inputContext) =>
      enabledness(
        context,
        statesOf(checkerState, input.server),
        input,
        inputContext,
        limits.perLine,
      ),
    pendingActions: (server, inputContext) =>
      pendingInternalActions(
        context,
        statesOf(checkerState, server),
        server,
        inputContext,
        limits.perLine,
      ),
    lastMatches: () => checkerState.lastMatches,
    failedAttempts: () => checkerState.failedAttempts,
    view: (server) => currentView(checkerState, server),
    views: (server) => viewsOf(checkerState, server),
    electionViews: (server) => electionViewsOf(checkerState, server),
    report: () => ({
      events: checkerState.events,
      coverage: coverage.report(),
      properties: evaluations(checkerState),
      unchecked: checkerState.unchecked,
      ...(context.links === undefined ? {} : { order: context.links.counts() }),
      ...(checkerState.movesOfNextIndex && { movesOfNextIndex: checkerState.movesOfNextIndex }),
      mostStates: checkerState.mostStates,
      messages: {
        count: context.sent.size(),
        bytes: context.sent.bytes() + (context.links?.bytes() ?? 0),
      },
    }),
  }
}
