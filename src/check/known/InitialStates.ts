/**
 * The states that a trace may start in: the initial state, or what its header says of each server.
 * What the header leaves out is whatever fits the rest, and every such state is kept.
 */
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
import type { CheckContext } from '../search/Scene.ts'

/** One server at the start. */
export interface StartedServer {
  readonly id: ServerId
  readonly server: Value
  readonly start: ServerStart
  /** Alike but for votedFor, commitIndex and leadershipTransfer. */
  readonly states: readonly State[]
}

interface Setting {
  readonly machine: CompiledSpec
  readonly scene: CheckContext
  /** More states of a server than this are not made: so many leave the trace undecided. */
  readonly most: number
  /** The entry of a term at an index, as far as any server's log at the start tells it. */
  readonly entryAt: (term: number, index: number) => Value
}

const coveredBy = (start: ServerStart): number => start.snapshot.lastIncludedIndex

const isTold = (entry: ObservedEntry): boolean =>
  isCompleteEntry(entry) || entry.configuration !== undefined

/**
 * What an entry is that a server did not tell in full: servers that have an entry of one term at one
 * index have the same (Log Matching).
 */
const entriesIn = (vocabulary: Vocabulary, starts: readonly ServerStart[]) => {
  const told = new Map<string, Value>()
  for (const start of starts)
    start.log.forEach((entry, k) => {
      if (isTold(entry))
        told.set(`${entry.term}/${coveredBy(start) + k + 1}`, vocabulary.observedEntry(entry))
    })
  return (term: number, index: number): Value =>
    told.get(`${term}/${index}`) ?? vocabulary.entry(term, vocabulary.unknownCommand(term, index))
}

const snapshotAt = (
  vocabulary: Vocabulary,
  { snapshot, log, told }: ServerStart,
  initial: FunctionValue,
): Value => {
  const fromLog = log.some(({ configuration }) => configuration !== undefined)
  const configuration = snapshot.configuration ?? (fromLog ? undefined : told.configuration)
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

/** For whom it can have voted in its term: the one that was told, if that is one of them. */
const votes = (
  { vocabulary }: CheckContext,
  i: Value,
  { currentTerm, role, told }: ServerStart,
): readonly Value[] => {
  const { nil, server, servers } = vocabulary
  if (currentTerm === 0) return [nil]
  if (role === 'Candidate' || role === 'Leader') return [i]
  if (told.votedFor === undefined) return [nil, ...servers]
  return [told.votedFor === null ? nil : server(told.votedFor)]
}

const commitIndexes = (
  { most }: Setting,
  { snapshot, log, told }: ServerStart,
): readonly number[] => {
  const { lastIncludedIndex } = snapshot
  return told.commitIndex === undefined
    ? Array.from({ length: Math.min(log.length, most) + 1 }, (_, k) => lastIncludedIndex + k)
    : [told.commitIndex]
}

/** Applied from the first entry on, so that the sessions are those that the log opened. */
const applied = ({ machine }: Setting, i: Value, start: State, count: number): State => {
  let state = start
  for (let k = 0; k < count; k++) state = machine.action('ApplyEntry').run([i], state)[0] ?? state
  return state
}

/** What is not written yet may be written entry by entry. */
const storedStates = (log: SequenceValue, written: number): readonly SequenceValue[] =>
  Array.from({ length: log.length - written + 1 }, (_, k) => prefix(log, written + k))

const statesOf = (
  setting: Setting,
  i: Value,
  start: ServerStart,
  initial: State,
): readonly State[] => {
  const { scene, entryAt } = setting
  const { vocabulary, options } = scene
  const { interner } = vocabulary
  const view = scene.viewOf(initial, i)
  const covered = coveredBy(start)
  const lastApplied = start.told.lastApplied ?? covered
  const log = interner.sequence(
    start.log.map((entry, k) =>
      isTold(entry) ? vocabulary.observedEntry(entry) : entryAt(entry.term, covered + k + 1),
    ),
  )
  const mayHaveHeard = start.told.heardFromLeader ?? (options.PreVote || options.CheckQuorum)
  const common = scene.put(initial, i, {
    ...vocabulary.withShown(view, start.told),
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
  return votes(scene, i, start).flatMap((votedFor) =>
    commitIndexes(setting, start).flatMap((commitIndex) =>
      transferred.map((leadershipTransfer) => {
        const state = scene.put(common, i, { votedFor, commitIndex, leadershipTransfer })
        return options.ClientSessions ? applied(setting, i, state, lastApplied) : state
      }),
    ),
  )
}

/**
 * The servers of which the header says where they start.
 *
 * @param header as it was read, so that what it must say is there
 * @param most states of one server that are allowed; of more, no more than show it are made
 */
export const startedServers = (
  machine: CompiledSpec,
  scene: CheckContext,
  header: TraceHeader,
  most: number,
): readonly StartedServer[] => {
  const [initial = []] = machine.initialStates()
  const starts = header.servers.flatMap((id) => {
    const start = startOf(header, id)
    if (start._tag === 'Left') throw new Error(start.left)
    return start.right === undefined ? [] : [{ id, start: start.right }]
  })
  const setting: Setting = {
    machine,
    scene,
    most,
    entryAt: entriesIn(
      scene.vocabulary,
      starts.map(({ start }) => start),
    ),
  }
  return starts.map(({ id, start }) => {
    const server = scene.vocabulary.server(id)
    return { id, server, start, states: statesOf(setting, server, start, initial) }
  })
}

/**
 * The whole log of each server at the start, with what its snapshot covers: as another server has it
 * that has the snapshot's last entry. Of entries that no server has any more, something stands for
 * each; where one may still have some of them, the log is not known.
 *
 * @param behindForgotten the log of a server, the covered entries of which no server has
 */
export const wholeStarts = (
  interner: Interner,
  behindForgotten: (view: ServerView) => SequenceValue,
  views: ReadonlyMap<Value, ServerView>,
): ReadonlyMap<Value, SequenceValue> => {
  const whole = new Map<Value, SequenceValue>()
  const open = [...views].sort(([, a], [, b]) => lastIncluded(a) - lastIncluded(b))
  const wholeOf = (view: ServerView): SequenceValue | undefined => {
    const index = lastIncluded(view)
    if (index === 0) return view.log
    const known = [...whole.values()].find(
      (log) => log.length >= index && termAt(log, index) === includedTerm(view),
    )
    if (known !== undefined) return items(view.log).reduce(interner.append, prefix(known, index))
    const mayBeKnown = [...whole.values()].some(({ length }) => length > 0)
    return mayBeKnown ? undefined : behindForgotten(view)
  }
  for (const [server, view] of open) {
    const log = wholeOf(view)
    if (log !== undefined) whole.set(server, log)
  }
  return whole
}
