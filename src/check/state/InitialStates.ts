/**
 * Builds the possible initial states of each server that the trace header lists under `initial`. If
 * the header omits a variable such as votedFor, there is one state for each consistent value.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { ServerId } from '../../raft/Server.ts'
import {
  type FunctionValue,
  type Interner,
  items,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { CompiledSpec, State, Value } from '../../tla/Tla.ts'
import { startOf, type ServerStart } from '../../trace/initial.ts'
import type { ObservedEntry } from '../../trace/Observed.ts'
import type { TraceHeader } from '../../trace/RaftTrace.ts'
import { fieldOf, termAt } from '../observed/Records.ts'
import { includedTerm, lastIncluded, type ServerView } from '../observed/ServerView.ts'
import { isCompleteEntry, type Vocabulary } from '../observed/Vocabulary.ts'
import type { CheckContext } from '../search/CheckContext.ts'

/** A server's entry in the trace header and the initial states built from it. */
export interface ServerInitialStates {
  readonly id: ServerId
  readonly server: Value
  readonly start: ServerStart
  /**
   * The server's possible initial states. They differ only in votedFor, commitIndex, and
   * leadershipTransfer.
   */
  readonly states: readonly State[]
}

interface StartContext {
  readonly spec: CompiledSpec
  readonly context: CheckContext
  /** The limit on possible states per server. Exceeding it makes the trace inconclusive. */
  readonly maxStates: number
  /** Returns the entry with this term and index from any initial log, or a placeholder. */
  readonly entryAt: (term: number, index: number) => Value
}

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
  return vocabulary.interner.record([
    ['lastIncludedIndex', snapshot.lastIncludedIndex],
    ['lastIncludedTerm', snapshot.lastIncludedTerm],
    [
      'configuration',
      configuration?.voters === undefined
        ? fieldOf(initial, 'configuration')
        : vocabulary.configuration(configuration),
    ],
    ['machine', fieldOf(initial, 'machine')],
  ])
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

const possibleCommitIndexes = (
  { maxStates }: StartContext,
  { snapshot, log, declared }: ServerStart,
): readonly number[] => {
  const { lastIncludedIndex } = snapshot
  return declared.commitIndex === undefined
    ? Array.from({ length: Math.min(log.length, maxStates) + 1 }, (_, k) => lastIncludedIndex + k)
    : [declared.commitIndex]
}

/** Applies the first `count` entries, which rebuilds the client sessions from the log. */
const applied = ({ spec }: StartContext, i: Value, start: State, count: number): State => {
  let state = start
  for (let k = 0; k < count; k++) state = spec.action('ApplyEntry').run([i], state)[0] ?? state
  return state
}

/**
 * Returns the value of `stored`: the durable log, followed by the log after each pending write.
 * Each pending write adds one entry.
 */
const storedStates = (log: SequenceValue, written: number): readonly SequenceValue[] =>
  Array.from({ length: log.length - written + 1 }, (_, k) => prefix(log, written + k))

const statesOf = (
  startContext: StartContext,
  i: Value,
  start: ServerStart,
  initial: State,
): readonly State[] => {
  const { context, entryAt } = startContext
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
  const common = context.put(initial, i, {
    ...vocabulary.withObserved(view, start.declared),
    heardFromLeader: start.role === 'Follower' && mayHaveHeard,
    log,
    stored: interner.sequence(
      options.AsynchronousStorage ? storedStates(log, start.durableIndex - covered) : [],
    ),
    snapshot: snapshotAt(vocabulary, start, view.snapshot as FunctionValue),
    lastApplied: options.ClientSessions ? 0 : lastApplied,
  })
  const transferred =
    options.LeadershipTransfer && start.role === 'Candidate' ? [false, true] : [false]
  return possibleVotes(context, i, start).flatMap((votedFor) =>
    possibleCommitIndexes(startContext, start).flatMap((commitIndex) =>
      transferred.map((leadershipTransfer) => {
        const state = context.put(common, i, { votedFor, commitIndex, leadershipTransfer })
        return options.ClientSessions ? applied(startContext, i, state, lastApplied) : state
      }),
    ),
  )
}

/**
 * Returns the possible initial states of each server that the header lists under `initial`.
 *
 * @param header a validated header. Throws if an initial state lacks a required field.
 * @param maxStates the limit on states per server. At most `maxStates + 1` values of commitIndex
 *   are tried, so the result can exceed the limit, which the caller must check.
 */
export const initialStatesFromHeader = (
  spec: CompiledSpec,
  context: CheckContext,
  header: TraceHeader,
  maxStates: number,
): readonly ServerInitialStates[] => {
  const [initial = []] = spec.initialStates()
  const starts = header.servers.flatMap((id) => {
    const start = startOf(header, id)
    if (E.isLeft(start)) throw new Error(start.left)
    return start.right === undefined ? [] : [{ id, start: start.right }]
  })
  const startContext: StartContext = {
    spec,
    context,
    maxStates,
    entryAt: createEntryLookup(
      context.vocabulary,
      starts.map(({ start }) => start),
    ),
  }
  return starts.map(({ id, start }) => {
    const server = context.vocabulary.server(id)
    return { id, server, start, states: statesOf(startContext, server, start, initial) }
  })
}

/**
 * Returns each server's initial full log. A compacted prefix is copied from another server whose
 * log has the snapshot's last entry. If no server has any of the compacted entries, placeholders
 * are used instead. A server is omitted if other servers may have only some of its compacted
 * entries.
 *
 * @param withPlaceholderPrefix returns a server's log with placeholders for its compacted entries
 */
export const initialFullLogs = (
  interner: Interner,
  withPlaceholderPrefix: (view: ServerView) => SequenceValue,
  views: ReadonlyMap<Value, ServerView>,
): ReadonlyMap<Value, SequenceValue> => {
  const fullLogs = new Map<Value, SequenceValue>()
  const byCompactedLength = [...views].sort(([, a], [, b]) => lastIncluded(a) - lastIncluded(b))
  const fullLogOf = (view: ServerView): SequenceValue | undefined => {
    const index = lastIncluded(view)
    if (index === 0) return view.log
    const known = [...fullLogs.values()].find(
      (log) => log.length >= index && termAt(log, index) === includedTerm(view),
    )
    if (known !== undefined) return items(view.log).reduce(interner.append, prefix(known, index))
    const mayBeKnown = [...fullLogs.values()].some(({ length }) => length > 0)
    return mayBeKnown ? undefined : withPlaceholderPrefix(view)
  }
  for (const [server, view] of byCompactedLength) {
    const log = fullLogOf(view)
    if (log !== undefined) fullLogs.set(server, log)
  }
  return fullLogs
}
