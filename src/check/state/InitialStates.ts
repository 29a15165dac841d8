/**
 * Builds the possible initial states of each server that the trace header lists under `initial`. If
 * the header omits a variable such as votedFor, there is one state for each consistent value.
 */
import * as E from 'fp-ts/lib/Either.js'
import { type FunctionValue, items, prefix, type SequenceValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import { startOf, type ServerStart } from '../../trace/Initial.ts'
import type { ObservedEntry } from '../../trace/Observed.ts'
import type { LineLocation, TraceHeader } from '../../trace/RaftTrace.ts'
import { type FieldDifference, matchesState, stateDifferences } from '../observed/Observation.ts'
import { hasEntry, withFields } from '../observed/Records.ts'
import { includedTerm, lastIncluded } from '../observed/ServerView.ts'
import { isCompleteEntry, type Vocabulary } from '../observed/Vocabulary.ts'
import { type CheckContext, observable } from '../search/CheckContext.ts'
import { type CheckerState, recordFullLogs, registerUnknownCommands } from './CheckerState.ts'
import { everyIndex } from '../search/Batches.ts'

/** The reason why checking cannot start from the initial state in the trace header. */
export type InitialStateError = { readonly at: LineLocation } & (
  | { readonly _tag: 'TooManyStates' }
  /** No state matches all of the fields that the header gives for the server. */
  | { readonly _tag: 'Contradicts'; readonly differences: readonly FieldDifference[] }
)

const coveredBy = (start: ServerStart): number => start.snapshot.lastIncludedIndex

const isFullyLogged = (entry: ObservedEntry): boolean =>
  isCompleteEntry(entry) || entry.configuration !== undefined

/**
 * Returns a lookup of initial entries by term and index. An entry that one server's log gives only
 * in part can be completed from another server's log, by the Log Matching Property (§5.3).
 */
const createEntryLookup = (vocabulary: Vocabulary, starts: readonly ServerStart[]) => {
  const declared = new Map<string, Value>()
  for (const start of starts)
    start.log.forEach((entry, k) => {
      if (isFullyLogged(entry))
        declared.set(`${entry.term}/${coveredBy(start) + k + 1}`, vocabulary.observedEntry(entry))
    })
  return (term: number, index: number): Value =>
    declared.get(`${term}/${index}`) ??
    vocabulary.entry(term, vocabulary.unknownCommand(term, index))
}

const snapshotAt = (
  vocabulary: Vocabulary,
  { snapshot, log, declared }: ServerStart,
  initial: FunctionValue,
): Value => {
  const fromLog = log.some(({ configuration }) => configuration !== undefined)
  const configuration = snapshot.configuration ?? (fromLog ? undefined : declared.configuration)
  return withFields(vocabulary.interner, initial, {
    lastIncludedIndex: snapshot.lastIncludedIndex,
    lastIncludedTerm: snapshot.lastIncludedTerm,
    configuration: configuration?.voters && vocabulary.configuration(configuration),
  })
}

/** Returns the possible initial values of votedFor, given the server's term, role, and header. */
const possibleVotes = (
  { vocabulary }: CheckContext,
  i: Value,
  { currentTerm, role, declared }: ServerStart,
): readonly Value[] => {
  const { nil, server, servers } = vocabulary
  if (currentTerm === 0) return [nil]
  if (role === 'Candidate' || role === 'Leader') return [i]
  if (declared.votedFor === undefined) return [nil, ...servers]
  return [declared.votedFor === null ? nil : server(declared.votedFor)]
}

/** Returns at most `maxStates + 1` values, which is enough to show that the limit is exceeded. */
const possibleCommitIndexes = (
  maxStates: number,
  { snapshot: { lastIncludedIndex: first }, log, declared }: ServerStart,
): readonly number[] =>
  declared.commitIndex === undefined
    ? everyIndex(first, first + Math.min(log.length, maxStates))
    : [declared.commitIndex]

/** Returns a server's initial states. They differ in votedFor, commitIndex and leadershipTransfer. */
const statesOf = (
  checkerState: CheckerState,
  i: Value,
  start: ServerStart,
  entryAt: (term: number, index: number) => Value,
): readonly State[] => {
  const { context, limits } = checkerState
  const [initial = []] = checkerState.initial
  const { vocabulary, options } = context
  const { interner } = vocabulary
  const view = context.viewOf(initial, i)
  const covered = coveredBy(start)
  const lastApplied = start.declared.lastApplied ?? covered
  const log = interner.sequence(
    start.log.map((entry, k) =>
      isFullyLogged(entry) ? vocabulary.observedEntry(entry) : entryAt(entry.term, covered + k + 1),
    ),
  )
  const mayHaveHeard = start.declared.heardFromLeader ?? (options.PreVote || options.CheckQuorum)
  // The durable log is followed by the log after each pending write, which adds one entry.
  const lengths = options.AsynchronousStorage
    ? everyIndex(start.durableIndex - covered, log.length)
    : []
  const common = context.put(initial, i, {
    ...vocabulary.withObserved(view, start.declared),
    heardFromLeader: start.role === 'Follower' && mayHaveHeard,
    log,
    stored: interner.sequence(lengths.map((length) => prefix(log, length))),
    snapshot: snapshotAt(vocabulary, start, view.snapshot as FunctionValue),
    lastApplied,
  })
  const transferred =
    options.LeadershipTransfer && start.role === 'Candidate' ? [false, true] : [false]
  return possibleVotes(context, i, start).flatMap((votedFor) =>
    possibleCommitIndexes(limits.states, start).flatMap((commitIndex) =>
      transferred.map((leadershipTransfer) =>
        context.put(common, i, { votedFor, commitIndex, leadershipTransfer }),
      ),
    ),
  )
}

/**
 * Returns each server's initial full log. A compacted prefix is copied from another server whose
 * log has the snapshot's last entry. If no server has any of the compacted entries, placeholders
 * are used instead. A server is omitted if other servers may have only some of its compacted
 * entries.
 */
const initialFullLogs = ({
  context: { viewOf, vocabulary },
  states,
  withPlaceholderPrefix,
}: CheckerState): ReadonlyMap<Value, SequenceValue> => {
  const { append } = vocabulary.interner
  const views = Array.from(states, ([i, [state = []]]) => [i, viewOf(state, i)] as const)
  const fullLogs = new Map<Value, SequenceValue>()
  const byCompactedLength = views.toSorted(([, a], [, b]) => lastIncluded(a) - lastIncluded(b))
  for (const [server, view] of byCompactedLength) {
    const index = lastIncluded(view)
    const others = [...fullLogs.values()]
    const known = others.find((log) => hasEntry(log, index, includedTerm(view)))
    if (index === 0) fullLogs.set(server, view.log)
    else if (known) fullLogs.set(server, items(view.log).reduce(append, prefix(known, index)))
    else if (others.every(({ length }) => length === 0))
      fullLogs.set(server, withPlaceholderPrefix(view))
  }
  return fullLogs
}

/**
 * Loads the initial states of a validated header into the checker. Returns the first error, or
 * undefined.
 */
export const loadInitialStates = (
  checkerState: CheckerState,
  header: TraceHeader,
): InitialStateError | undefined => {
  const { context, states, limits } = checkerState
  const { vocabulary, viewOf, undo } = context
  const starts = header.servers.flatMap((id) => {
    const start = startOf(header, id)
    if (E.isLeft(start)) throw new Error(start.left)
    return start.right === undefined ? [] : [{ ...start.right, id, server: vocabulary.server(id) }]
  })
  const entryAt = createEntryLookup(vocabulary, starts)
  for (const start of starts)
    undo.set(states, start.server, statesOf(checkerState, start.server, start, entryAt))
  const logs = initialFullLogs(checkerState)
  for (const { id, server, declared, role } of starts) {
    const at: LineLocation = { server: id, line: 1 }
    const possible = states.get(server) ?? []
    if (possible.length > limits.states) return { _tag: 'TooManyStates', at }
    const of = (state: State) => observable(context, { server, state, view: viewOf(state, server) })
    const fitting = possible.filter((state) => matchesState(of(state), declared))
    const [state] = fitting
    if (state === undefined)
      return {
        _tag: 'Contradicts',
        at,
        differences: stateDifferences(of(possible[0] ?? []), declared),
      }
    undo.set(states, server, fitting)
    const view = viewOf(state, server)
    registerUnknownCommands(checkerState, view)
    const log = logs.get(server)
    // The states have the same log, and the first has the lowest commitIndex. Without this record, a request
    // that arrives after its sender has compacted the entries could not be compared with them.
    recordFullLogs(checkerState, server, [{ view, log }])
    context.terms.recordState({ server, state, view }, false)
    if (log !== undefined && role === 'Leader') context.sent.keepLog(server, view.currentTerm, log)
  }
  return undefined
}
