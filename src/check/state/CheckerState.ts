/** The checker's mutable state, with garbage collection and checkpoints for backtracking. */
import { items, type SequenceValue } from '../../tla/Embedding.ts'
import type { CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { ActionName } from '../../raft/Actions.ts'
import type { ServerId } from '../../raft/Server.ts'
import {
  namesOf,
  type LineLocation,
  type TraceHeader,
  type TraceLine,
} from '../../trace/RaftTrace.ts'
import { createCoverageTracker, type CoverageTracker } from '../observed/Coverage.ts'
import type { ActionAttempt, SearchNode } from '../search/Path.ts'
import type { LineSearchResult } from '../search/Search.ts'
import { createDigests, type Digests } from './Digests.ts'
import { createPropertyMonitor, type PropertyMonitor, type ServerTransition } from './Properties.ts'
import { restoreAll, saveMaps, saveSet, type Restore } from '../Restore.ts'
import { createVoteAndAckHistory, type VoteAndAckHistory } from './VoteAndAckHistory.ts'
import { createCheckContext, type CheckContext } from '../search/CheckContext.ts'
import { initialStatesFromHeader, type ServerInitialStates } from './InitialStates.ts'
import { lastIncluded, type ServerView } from '../observed/ServerView.ts'
import {
  createUnknownCommands,
  createRewrite,
  type LearnedCommand,
  type UnknownCommands,
} from './UnknownCommands.ts'
import { createPlaceholderLogs, type ViewWithFullLog, reconstructFullLog } from './FullLogs.ts'

export interface CheckLimits {
  /** The maximum number of action instances to evaluate for one trace line. */
  readonly perLine: number
  /** The maximum number of possible states per server. */
  readonly states: number
  /** The number of interned TLA+ values that triggers the first garbage collection. */
  readonly values: number
}

export const defaultLimits: CheckLimits = { perLine: 10_000, states: 1_000, values: 8_000 }

/** The count and first occurrence of lines on which a leader did not send from nextIndex. */
export interface NextIndexDeviations {
  readonly lines: number
  readonly first: LineLocation & { readonly event: number }
}

/**
 * Everything that the checker knows about a trace so far. Maps and sets of `Value` are keyed by
 * server. A full log is a server's log with its compacted prefix restored.
 */
export interface CheckerState {
  readonly spec: CompiledSpec
  /** True if a crash may have lost the trace lines before a Restart (`logMayLoseTail`). */
  readonly mayLoseTail: boolean
  /** The servers whose initial state is given in the trace header. */
  readonly serverStarts: readonly ServerInitialStates[]
  readonly limits: CheckLimits
  readonly context: CheckContext
  readonly initial: readonly State[]
  /** Each server's possible states: those that fit its trace lines so far. */
  readonly states: Map<Value, readonly State[]>
  /** Each server's alternative state after a deviation (see `searchFromFallback`). */
  readonly fallbackStates: Map<ServerId, State>
  /** For servers that have compacted their logs, the full log in each possible state, if known. */
  readonly fullLogs: Map<Value, ReadonlyMap<State, SequenceValue>>
  /** Each server's variables and full log at the last time it had exactly one possible state. */
  readonly recorded: Map<Value, ViewWithFullLog>
  readonly unknownCommands: UnknownCommands
  /** Returns a server's log with placeholders for compacted entries that are unknown. */
  readonly withPlaceholderPrefix: (view: ServerView) => SequenceValue
  /** Servers that may have restarted since their entry in `recorded` was last updated. */
  readonly mayHaveRestarted: Set<Value>
  /** Terms whose leader currently has several possible logs that conflict with each other. */
  readonly ambiguousTerms: Set<number>
  /** Terms in which the leader's entries were guessed, so followers may have received others. */
  readonly guessedTerms: Set<number>
  readonly properties: PropertyMonitor
  readonly digests: Digests
  readonly history: VoteAndAckHistory
  /** The highest term that each server has explicitly logged. */
  readonly loggedTerms: Map<Value, number>
  /**
   * True as long as every sent message is known for certain. A received message then reveals no new
   * vote or acknowledgment.
   */
  allSendsLogged: boolean
  /** Cache: servers whose possible unlogged sends are already recorded for their current states. */
  readonly unloggedSendsRecorded: Set<Value>
  /** Servers whose last log index is known, not guessed after a deviation. */
  readonly logEndKnown: Set<Value>
  readonly coverage: CoverageTracker
  /** For each possible state, the actions that led to it but are not yet counted in `coverage`. */
  readonly uncountedActions: Map<Value, ReadonlyMap<State, readonly ActionName[]>>
  /** The values that live checkpoints refer to, which garbage collection must keep. */
  readonly checkpointRoots: Set<readonly Value[]>
  /** Search results from `lookAhead`. They are valid until the checker's state next changes. */
  readonly lookaheadCache: Map<TraceLine, LineSearchResult>
  /** The search results for the last matched line, one per possible state. */
  lastMatches: readonly SearchNode[]
  /** The actions that were tried for the last line, if no action sequence matched it. */
  failedAttempts: readonly ActionAttempt[]
  events: number
  /** True once the checker has resynchronized after a deviating line. */
  hasResynchronized: boolean
  movesOfNextIndex: NextIndexDeviations | undefined
  unchecked: number
  mostStates: number
  sweepThreshold: number
}

const logsStartAtOne = ({ options = [], initial = {} }: TraceHeader): boolean =>
  !options.includes('Compaction') &&
  Object.values(initial).every(({ snapshot }) => (snapshot?.lastIncludedIndex ?? 0) === 0)

/**
 * Returns the initial vote and acknowledgment history. Each matchIndex in the header counts as a
 * possible acknowledgment by that follower.
 */
const initialHistory = (
  { vocabulary }: CheckContext,
  serverStarts: readonly ServerInitialStates[],
): VoteAndAckHistory => {
  const history = createVoteAndAckHistory()
  for (const { start } of serverStarts)
    for (const [peer, index] of Object.entries(start.declared.matchIndex ?? {}))
      history.mayAcknowledge(vocabulary.server(peer), start.currentTerm, index)
  return history
}

/**
 * Returns the checker's state before the first line. The caller must then call `loadInitialStates`
 * to validate the header's initial states.
 */
export const createCheckerState = (
  spec: CompiledSpec,
  header: TraceHeader,
  limits: CheckLimits,
): CheckerState => {
  const { interner } = spec
  const context = createCheckContext(spec, header)
  const { vocabulary } = context
  const initial = spec.initialStates()
  const serverStarts = initialStatesFromHeader(spec, context, header, limits.states)
  return {
    spec,
    mayLoseTail: header.logMayLoseTail === true,
    serverStarts,
    limits,
    context,
    initial,
    states: new Map<Value, readonly State[]>([
      ...vocabulary.servers.map((i) => [i, initial] as const),
      ...serverStarts.map(({ server, states }) => [server, states] as const),
    ]),
    fallbackStates: new Map(),
    fullLogs: new Map(),
    recorded: new Map(),
    unknownCommands: createUnknownCommands(vocabulary, logsStartAtOne(header)),
    withPlaceholderPrefix: createPlaceholderLogs(interner, vocabulary),
    mayHaveRestarted: new Set(),
    ambiguousTerms: new Set(),
    guessedTerms: new Set(),
    digests: createDigests(),
    properties: createPropertyMonitor(interner.empty, interner.string('Leader')),
    history: initialHistory(context, serverStarts),
    loggedTerms: new Map(serverStarts.map(({ server, start }) => [server, start.currentTerm])),
    allSendsLogged: true,
    unloggedSendsRecorded: new Set(),
    logEndKnown: new Set(context.vocabulary.servers),
    coverage: createCoverageTracker(context.options),
    uncountedActions: new Map(),
    checkpointRoots: new Set(),
    lookaheadCache: new Map(),
    lastMatches: [],
    failedAttempts: [],
    events: 0,
    hasResynchronized: false,
    movesOfNextIndex: undefined,
    unchecked: 0,
    mostStates: 1,
    sweepThreshold: limits.values,
  }
}

/**
 * Returns a server's variables and full log from the last time it had exactly one possible state,
 * or the initial values if none were recorded.
 */
export const recordedOf = (
  { recorded, context, initial, spec }: CheckerState,
  i: Value,
): ViewWithFullLog =>
  recorded.get(i) ?? { view: context.viewOf(initial[0] ?? [], i), log: spec.interner.empty }

/** Returns the full log for `view`, based on the server's recorded state. Undefined if unknown. */
export const fullLogAfter = (
  checkerState: CheckerState,
  i: Value,
  view: ServerView,
): SequenceValue | undefined =>
  reconstructFullLog(
    checkerState.spec.interner,
    recordedOf(checkerState, i),
    view,
    checkerState.properties.committed(),
  )

/** Returns the full log at a search node, or undefined if its compacted entries are unknown. */
export const fullLogAt = (
  checkerState: CheckerState,
  { server, start, view }: SearchNode,
): SequenceValue | undefined => {
  if (lastIncluded(view) === 0) return view.log
  const { context, spec, fullLogs, properties } = checkerState
  const before = context.viewOf(start, server)
  const log = lastIncluded(before) === 0 ? before.log : fullLogs.get(server)?.get(start)
  return (
    reconstructFullLog(spec.interner, { view: before, log }, view, properties.committed()) ??
    fullLogAfter(checkerState, server, view)
  )
}

/** Returns the full log at a search node, with placeholders for unknown compacted entries. */
export const fullLogOrPlaceholders = (
  checkerState: CheckerState,
  node: SearchNode,
): SequenceValue => fullLogAt(checkerState, node) ?? checkerState.withPlaceholderPrefix(node.view)

/** Returns a server's possible states. */
export const statesOf = (
  { context, states, initial }: CheckerState,
  server: ServerId,
): readonly State[] => states.get(context.vocabulary.server(server)) ?? initial

/** Returns a server's transition to `after`, or undefined if its compacted entries are unknown. */
export const transitionOf = (
  checkerState: CheckerState,
  at: LineLocation,
  after: ServerView,
  restarted: boolean,
  node?: SearchNode,
): ServerTransition | undefined => {
  const i = checkerState.context.vocabulary.server(at.server)
  const { view, log } = recordedOf(checkerState, i)
  const fullLog = fullLogAfter(checkerState, i, after) ?? (node && fullLogAt(checkerState, node))
  if (fullLog === undefined) return undefined
  return { at, before: view, after, logs: { before: log ?? fullLog, after: fullLog }, restarted }
}

/** Returns a server's variables in the first of its possible states. */
export const currentView = (checkerState: CheckerState, server: ServerId): ServerView => {
  const { viewOf, vocabulary } = checkerState.context
  return viewOf(statesOf(checkerState, server)[0] ?? [], vocabulary.server(server))
}

/** Returns a server's variables in each of its possible states. */
export const viewsOf = (checkerState: CheckerState, server: ServerId): readonly ServerView[] => {
  const { viewOf, vocabulary } = checkerState.context
  return statesOf(checkerState, server).map((state) => viewOf(state, vocabulary.server(server)))
}

const rootsOf = (checkerState: CheckerState): readonly Value[] => {
  const { initial, states, fullLogs, recorded, context, unknownCommands, properties } = checkerState
  return [
    ...initial.flat(),
    ...[...states.values()].flat(2),
    ...[...checkerState.fallbackStates.values()].flat(),
    ...[...fullLogs.values()].flatMap((ofServer) => [...ofServer.values()]),
    ...[...recorded.values()].flatMap(({ view, log }) => [
      ...Object.values<Value>({ ...view }),
      ...(log === undefined ? [] : [log]),
    ]),
    ...context.sent.roots(),
    ...unknownCommands.roots(),
    ...properties.roots(),
  ]
}

/**
 * Garbage-collects interned values once their number reaches the threshold. The checker's state and
 * its checkpoints are the only roots.
 */
export const sweep = (checkerState: CheckerState): void => {
  const { spec, limits, checkpointRoots } = checkerState
  const { interner } = spec
  if (interner.size() < checkerState.sweepThreshold) return
  interner.sweep([...rootsOf(checkerState), ...[...checkpointRoots].flat()])
  checkerState.sweepThreshold = Math.max(limits.values, 2 * interner.size())
}

/** Replaces placeholders with newly learned commands in the logs that the checker stores. */
const fillInCommands = (checkerState: CheckerState, learned: readonly LearnedCommand[]): void => {
  const { spec, states, fullLogs, recorded, context, properties } = checkerState
  const { interner } = spec
  const rewrite = createRewrite(interner, learned)
  /** Returns a server's logs with the commands filled in, or undefined if nothing changes. */
  const logsOf = (view: ServerView): Pick<ServerView, 'log' | 'stored'> | undefined => {
    const known = (one: Value) => rewrite(one as SequenceValue, lastIncluded(view))
    const [log, stored] = [known(view.log), interner.sequence(items(view.stored).map(known))]
    return log === view.log && stored === view.stored ? undefined : { log, stored }
  }
  for (const [i, ofServer] of states) {
    const known = fullLogs.get(i)
    const rewritten = new Map<State, SequenceValue>()
    const changed = ofServer.map((before) => {
      const logs = logsOf(context.viewOf(before, i))
      const state = logs === undefined ? before : context.put(before, i, logs)
      const log = known?.get(before)
      if (log !== undefined) rewritten.set(state, rewrite(log))
      return state
    })
    states.set(i, changed)
    if (known !== undefined) fullLogs.set(i, rewritten)
  }
  for (const [i, { view, log }] of recorded) {
    const logs = logsOf(view)
    recorded.set(i, { view: logs ? { ...view, ...logs } : view, log: log && rewrite(log) })
  }
  const firstTerm = learned.reduce((least, { term }) => Math.min(least, term), Infinity)
  context.sent.rewriteLogs(firstTerm, rewrite)
  properties.rewriteLogs(firstTerm, rewrite)
}

/** Returns true if the line is a Restart and the crash may have lost the lines before it. */
export const mayFollowLostLines = ({ mayLoseTail }: CheckerState, line: TraceLine): boolean =>
  mayLoseTail && namesOf(line).includes('Restart')

/** Resolves the placeholder commands whose values a line reveals. */
export const learnCommands = (checkerState: CheckerState, line: TraceLine): void => {
  const learned = checkerState.unknownCommands.learn(line)
  if (learned.length === 0) return
  fillInCommands(checkerState, learned)
  checkerState.lookaheadCache.clear()
}

export interface CheckerCheckpoint {
  /** Rolls back to the checkpoint and invalidates later checkpoints. Can be called repeatedly. */
  readonly restore: Restore
  /** Allows the checkpoint's values to be garbage-collected. */
  readonly release: () => void
}

/** Takes a checkpoint of the checker's state. Call `release` once it is no longer needed. */
export const save = (checkerState: CheckerState): CheckerCheckpoint => {
  const {
    context,
    states,
    fullLogs,
    recorded,
    unknownCommands,
    mayHaveRestarted,
    properties,
    coverage,
  } = checkerState
  const { events, hasResynchronized, movesOfNextIndex, unchecked, mostStates, checkpointRoots } =
    checkerState
  const { isNextIndexFree } = context
  const roots = rootsOf(checkerState)
  checkpointRoots.add(roots)
  const restore = restoreAll(
    saveMaps(states),
    saveMaps(checkerState.fallbackStates),
    saveMaps(fullLogs),
    saveMaps(recorded),
    saveMaps(checkerState.uncountedActions),
    saveSet(mayHaveRestarted),
    saveSet(checkerState.ambiguousTerms),
    saveSet(checkerState.guessedTerms),
    saveSet(context.logsMessages),
    context.sent.save(),
    ...(context.links === undefined ? [] : [context.links.save()]),
    unknownCommands.save(),
    properties.save(),
    checkerState.history.save(),
    saveMaps(checkerState.loggedTerms),
    checkerState.digests.save(),
    saveSet(checkerState.logEndKnown),
    saveSet(checkerState.unloggedSendsRecorded),
    coverage.save(),
    () => {
      checkerState.lookaheadCache.clear()
      context.heartbeats.length = 0
      Object.assign(checkerState, {
        events,
        hasResynchronized,
        movesOfNextIndex,
        unchecked,
        mostStates,
      })
      context.isNextIndexFree = isNextIndexFree
    },
  )
  return { restore, release: () => void checkpointRoots.delete(roots) }
}
