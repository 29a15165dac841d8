/**
 * Where a server is behind a line that is no step of the paper: what the line shows holds, and all else is
 * as behind the step of the paper that comes nearest. So the lines that follow are judged by themselves.
 */
import { type FunctionValue, items, prefix, type SequenceValue } from '../../tla/Embedding.ts'
import type { CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { ServerId } from '../../raft/Server.ts'
import type {
  ObservedConfiguration,
  ObservedEntry,
  ObservedMessage,
  ObservedSnapshot,
  ObservedState,
} from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { wholeAfter, wholeAt, type CheckerState } from '../known/Memory.ts'
import { matchesState, stateDifferences, type Observable } from '../observed/Observation.ts'
import { field, fieldOf, termAt, textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex, type ServerView } from '../observed/ServerView.ts'
import { isCompleteEntry } from '../observed/Vocabulary.ts'
import type { SearchNode } from '../search/Path.ts'
import { nearestSent, receivedBy } from '../search/Received.ts'
import { huntFor, pointAt, type CheckContext } from '../search/Scene.ts'
import { search } from '../search/Search.ts'

export interface ResyncedState {
  readonly point: SearchNode
  /** The state in which nothing has changed but what the line shows. */
  readonly spare: State
  /** What the line says that the server sent, as far as it is known whole. */
  readonly sent: readonly FunctionValue[]
  /** The line shows where the server's log ends. */
  readonly isLogShown: boolean
}

/** A message as it was observed, and where nothing was, as the one most like it. */
const messageOf = (
  { vocabulary }: CheckContext,
  observed: ObservedMessage,
  like: FunctionValue | undefined,
): FunctionValue | undefined =>
  vocabulary.whole(observed) ?? (like && vocabulary.messageLike(like, observed))

/** Takes what the line received for sent, if nobody is known to have sent it. */
const takeForSent = ({ scene, said }: CheckerState, line: TraceLine): void => {
  const observed = receivedBy(line)
  if (observed?.dest !== line.server) return
  // Where the line shows it whole, nothing needs to be looked for.
  const isWhole = scene.vocabulary.whole(observed) !== undefined
  const nearest = isWhole ? undefined : nearestSent(scene, observed)
  if (nearest?.differences.length === 0) return
  const message = messageOf(scene, observed, nearest?.message)
  if (message === undefined || scene.sent.has(message)) return
  scene.sent.addForeign(message)
  said.note(message, 'possible')
}

/** The line, and then with ever less of it held against the paper. */
const relaxed = (line: TraceLine): readonly TraceLine[] => {
  const { sent: _sent, ...unsent } = line
  const { state: _state, ...free } = unsent
  const { action: _action, actions: _actions, args: _args, ...unnamed } = free
  return [line, unsent, free, ...(line.message === undefined ? [] : [unnamed])]
}

/** Where the paper leads with as much of the line as it allows; where the server was, if with none. */
const nearestPoint = (
  { scene, limits }: CheckerState,
  states: readonly State[],
  line: TraceLine,
): SearchNode => {
  const differences = (point: SearchNode): number => {
    const of: Observable = { view: point.view, configuration: () => scene.configurations.of(point) }
    return stateDifferences(of, line.state ?? {}).length
  }
  for (const tried of relaxed(line)) {
    const { points } = search(scene, states, tried, limits.perLine)
    const [nearest] = points
      .map((point) => ({ point, differences: differences(point) }))
      .toSorted((a, b) => a.differences - b.differences)
    if (nearest !== undefined) return nearest.point
  }
  return pointAt(huntFor(scene, line, 0), states[0] ?? [])
}

const entryOf = (
  { vocabulary }: CheckContext,
  entry: ObservedEntry,
  index: number,
  known?: Value,
) => {
  if (isCompleteEntry(entry)) return vocabulary.observedEntry(entry)
  const term = entry.term ?? 0
  return known !== undefined && field(known as FunctionValue, 'term') === term
    ? known
    : vocabulary.entry(term, vocabulary.unknownCommand(term, index))
}

const hasTerm = (log: SequenceValue, index: number, term: number | undefined): boolean =>
  term === undefined || termAt(log, index) === term

/**
 * The log that is known up to an index, by what is committed or by some server: all that have an entry of
 * this term there have the same (Log Matching).
 */
const knownUpTo = (
  { recorded, properties }: CheckerState,
  index: number,
  term?: number,
): SequenceValue | undefined => {
  const logs = [properties.committed(), ...[...recorded.values()].flatMap(({ log = [] }) => log)]
  const found = logs.find((log) => index <= log.length && hasTerm(log, index, term))
  return found && prefix(found, index)
}

/** So many entries at most does a leader make in one line that differs, where the line shows none of them. */
const MOST_MADE = 1_000

/** The log with entries that a leader has made up to an index, whatever is in them. */
const withOwnEntries = (
  { machine, scene: { vocabulary }, guessedTerms }: CheckerState,
  log: SequenceValue,
  index: number,
  term: number,
): SequenceValue => {
  guessedTerms.add(term)
  let grown = log
  while (grown.length < index && grown.length < log.length + MOST_MADE)
    grown = machine.interner.append(
      grown,
      vocabulary.entry(term, vocabulary.unknownCommand(term, grown.length + 1)),
    )
  return grown
}

/** The whole log with what was shown of it in its place. */
const wholeLogShown = (
  memory: CheckerState,
  whole: SequenceValue,
  covered: number,
  shown: ObservedState,
  termLed: number | undefined,
): SequenceValue => {
  const { interner } = memory.machine
  const { log, logTail, lastLogIndex, logLength, lastLogTerm } = shown
  const from = logTail?.from ?? covered + 1
  const entries = logTail?.entries ?? log
  if (entries !== undefined) {
    const known = items(whole)
    return entries.reduce<SequenceValue>(
      (grown, entry, k) =>
        interner.append(grown, entryOf(memory.scene, entry, from + k, known[from + k - 1])),
      from <= whole.length + 1 ? prefix(whole, from - 1) : (knownUpTo(memory, from - 1) ?? whole),
    )
  }
  const end = lastLogIndex ?? logLength ?? whole.length
  const isBeginning = end === 0 || (end <= whole.length && hasTerm(whole, end, lastLogTerm))
  if (isBeginning) return prefix(whole, end)
  const known = knownUpTo(memory, end, lastLogTerm)
  if (known !== undefined || termLed === undefined) return known ?? whole
  return (lastLogTerm ?? termLed) === termLed ? withOwnEntries(memory, whole, end, termLed) : whole
}

const withFields = (
  { interner }: CompiledSpec,
  record: FunctionValue,
  fields: Readonly<Record<string, Value | undefined>>,
): Value =>
  interner.fn(
    record.domain,
    record.domain.items.map((key, k) => fields[textOf(key) ?? ''] ?? (record.values[k] as Value)),
  )

/** A record with the field `configuration`, in which the lists that were shown are as they were shown. */
const withConfiguration = (
  { machine, scene }: CheckerState,
  record: FunctionValue,
  shown: ObservedConfiguration = {},
): Value => {
  const configuration = fieldOf(record, 'configuration') as FunctionValue
  const { voters, newVoters, learners } = shown
  const setOf = (ids: readonly ServerId[] | undefined) => ids && scene.vocabulary.serverSet(ids)
  const lists = { voters: setOf(voters), newVoters: setOf(newVoters), learners: setOf(learners) }
  return withFields(machine, record, { configuration: withFields(machine, configuration, lists) })
}

/** The log with the configuration that the server goes by, if its last entry has just made one. */
const withLastConfiguration = (
  memory: CheckerState,
  log: SequenceValue,
  { commitIndex }: ServerView,
  { configuration }: ObservedState,
): SequenceValue =>
  configuration !== undefined &&
  !memory.scene.options.ConfigurationAppliedLate &&
  log.length > commitIndex &&
  field(log.last as FunctionValue, 'configuration') !== undefined
    ? memory.machine.interner.append(
        log.parent,
        withConfiguration(memory, log.last as FunctionValue, configuration),
      )
    : log

/** What a snapshot covers, as far as anybody has told. */
interface Covered {
  readonly index: number
  readonly term: number
}

/** An index that nobody tells anything of, not even its term, is none that a snapshot can end with. */
const coveredBy = (
  view: ServerView,
  { lastIncludedIndex = lastIncluded(view), lastIncludedTerm }: ObservedSnapshot,
  whole: SequenceValue,
): Covered => {
  if (lastIncludedTerm !== undefined) return { index: lastIncludedIndex, term: lastIncludedTerm }
  const index = Math.min(lastIncludedIndex, whole.length)
  return { index, term: index === 0 ? 0 : (termAt(whole, index) as number) }
}

const snapshotShown = (
  memory: CheckerState,
  view: ServerView,
  { index, term }: Covered,
  { configuration }: ObservedSnapshot,
): Value => {
  const fields = { lastIncludedIndex: index, lastIncludedTerm: term }
  const record = withFields(memory.machine, view.snapshot as FunctionValue, fields)
  return withConfiguration(memory, record as FunctionValue, configuration)
}

/** The server before the line, and behind the nearest step of the paper. */
interface Nearest {
  readonly before: ServerView
  readonly view: ServerView
  /** Its log there, with what its snapshot covers: the record is old where several states fitted. */
  readonly whole?: SequenceValue | undefined
}

/** The role that a line shows; who shows a later term than the paper's step, and no role, only follows in it. */
const roleShown = (view: ServerView, { role, currentTerm = 0 }: ObservedState) =>
  role ?? (currentTerm > view.currentTerm ? 'Follower' : textOf(view.role))

/**
 * Where the variables come from that belong to a role: as they are when a server takes it; or as they were,
 * if it had the role before.
 */
const inRole = (
  { scene, initial }: CheckerState,
  i: Value,
  { view, before }: Nearest,
  shown: ObservedState,
  length: number,
): ServerView => {
  const role = roleShown(view, shown)
  if (role === textOf(view.role)) return view
  const { currentTerm } = view
  if (role === textOf(before.role)) return { ...before, currentTerm }
  const atStart = { ...scene.viewOf(initial[0] ?? [], i), currentTerm }
  const { interner, peersOf, withShown } = scene.vocabulary
  if (role === 'Follower') return atStart
  // Who asks for votes has its own.
  if (role !== 'Leader') return { ...atStart, votesGranted: interner.set([i]) }
  const goesOn = (peer: Value): readonly [string, number] => [textOf(peer) ?? '', length + 1]
  const nextIndex = Object.fromEntries(peersOf(i).map(goesOn))
  return { ...atStart, nextIndex: withShown(atStart, { nextIndex }).nextIndex }
}

/** All that the line shows, and of the rest what can be together with it. */
const valuesShown = (memory: CheckerState, i: Value, nearest: Nearest, shown: ObservedState) => {
  const { view } = nearest
  const { scene, machine } = memory
  const { interner } = machine
  const { vocabulary, options } = scene
  const { snapshot = {} } = shown
  const known = nearest.whole ?? wholeAfter(memory, i, view) ?? memory.behindForgotten(view)
  const isLeader = roleShown(view, shown) === 'Leader'
  const whole = withLastConfiguration(
    memory,
    wholeLogShown(
      memory,
      known,
      snapshot.lastIncludedIndex ?? lastIncluded(view),
      shown,
      isLeader ? (shown.currentTerm ?? view.currentTerm) : undefined,
    ),
    view,
    shown,
  )
  const covered = coveredBy(view, snapshot, whole)
  const log = covered.index === 0 ? whole : interner.sequence(items(whole).slice(covered.index))
  // The specification says nothing of a server that applies or commits what it has not.
  const within = (least: number, value: number): number =>
    Math.max(least, Math.min(value, covered.index + log.length))
  const applied = within(covered.index, shown.lastApplied ?? view.lastApplied)
  const commitIndex = within(applied, shown.commitIndex ?? view.commitIndex)
  const isNewTerm = (shown.currentTerm ?? view.currentTerm) !== view.currentTerm
  return {
    ...vocabulary.withShown(
      {
        ...inRole(memory, i, nearest, shown, whole.length),
        votedFor: isNewTerm ? vocabulary.nil : view.votedFor,
      },
      shown,
    ),
    commitIndex,
    lastApplied: applied,
    log,
    snapshot: snapshotShown(memory, view, covered, snapshot),
    stored: options.AsynchronousStorage ? interner.sequence([log]) : view.stored,
  }
}

const withOnlyShown = (
  memory: CheckerState,
  i: Value,
  state: State,
  shown: ObservedState,
): State => {
  const { viewOf, put, vocabulary, options } = memory.scene
  const view = viewOf(state, i)
  const values = valuesShown(memory, i, { before: view, view }, shown)
  const { commitIndex, lastApplied, log, snapshot } = values
  const goesOnWriting =
    options.AsynchronousStorage && snapshot === view.snapshot && shown.durableIndex === undefined
  const writes = log === view.log ? view.stored : vocabulary.interner.append(view.stored, log)
  const stored = goesOnWriting ? writes : values.stored
  return put(state, i, {
    ...vocabulary.withShown(view, shown),
    commitIndex,
    lastApplied,
    log,
    snapshot,
    stored,
  })
}

/** A leader sends of its log: entries that it is not known to have show the end of that. */
const withSentEntries = (
  { view }: SearchNode,
  { state = {}, sent = [] }: TraceLine,
): ObservedState => {
  const { log, logTail, lastLogIndex, logLength } = state
  if ((log ?? logTail ?? lastLogIndex ?? logLength) !== undefined) return state
  for (const message of sent) {
    if (!('entries' in message) || message.prevLogIndex === undefined) continue
    const { prevLogIndex, entries = [] } = message
    const end = lastIndex(view)
    if (prevLogIndex <= end && prevLogIndex + entries.length > end)
      return { ...state, logTail: { from: prevLogIndex + 1, entries } }
  }
  return state
}

const isOfKind = (message: FunctionValue, observed: ObservedMessage): boolean =>
  'type' in observed &&
  textOf(field(message, 'type')) === observed.type &&
  textOf(field(message, 'dest')) === observed.dest

/**
 * @param states those that the server may have been in before the line
 */
export const resynchronize = (
  memory: CheckerState,
  states: readonly State[],
  line: TraceLine,
): ResyncedState => {
  const { scene } = memory
  takeForSent(memory, line)
  const nearest = nearestPoint(memory, states, line)
  const { server, view, sent } = nearest
  const shown = withSentEntries(nearest, line)
  const of: Observable = { view, configuration: () => scene.configurations.of(nearest) }
  const before = scene.viewOf(states[0] ?? [], server)
  const state = matchesState(of, shown)
    ? nearest.state
    : scene.put(
        nearest.state,
        server,
        valuesShown(memory, server, { before, view, whole: wholeAt(memory, nearest) }, shown),
      )
  const observed = (line.sent ?? []).flatMap((one) => {
    const given = { source: line.server, ...one }
    const answer = sent.find((message) => isOfKind(message, one))
    return messageOf(scene, given, answer ?? nearestSent(scene, given)?.message) ?? []
  })
  const { log, logTail, lastLogIndex, logLength } = shown
  return {
    point: { ...nearest, state, view: scene.viewOf(state, server) },
    spare: withOnlyShown(memory, server, memory.spares.get(line.server) ?? nearest.start, shown),
    sent: observed,
    isLogShown: (log ?? logTail ?? lastLogIndex ?? logLength) !== undefined,
  }
}
