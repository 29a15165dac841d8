/** All that a check remembers of a trace, and what of it can be let go or gone back to. */
import { items, type SequenceValue } from '../../tla/Embedding.ts'
import type { CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { ActionName } from '../../raft/Actions.ts'
import type { ServerId } from '../../raft/Server.ts'
import { namesOf, type Place, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import { createCoverage, type Coverage } from '../observed/Coverage.ts'
import type { Attempt, SearchNode } from '../search/Path.ts'
import type { Found } from '../search/Search.ts'
import { createDigests, type Digests } from './Digests.ts'
import { createProperties, type Properties } from './Properties.ts'
import { inTurn, savedMaps, savedSet, type Restore } from '../Restore.ts'
import { createSaid, type VoteAndAckHistory } from './Said.ts'
import { createScene, type CheckContext } from '../search/Scene.ts'
import { startedServers, type StartedServer } from './InitialStates.ts'
import { lastIncluded, type ServerView } from '../observed/ServerView.ts'
import {
  createUnknownCommands,
  rewriting,
  type Learnt,
  type UnknownCommands,
} from './UnknownCommands.ts'
import { createForgotten, type Whole, wholeLog } from './WholeLogs.ts'

export interface CheckLimits {
  /** Action instances evaluated for one line. */
  readonly perLine: number
  /** States that fit what was observed of one server. */
  readonly states: number
  /** Values kept before those that nothing refers to are dropped. */
  readonly values: number
}

export const defaultLimits: CheckLimits = { perLine: 10_000, states: 1_000, values: 8_000 }

/** Lines in which leaders sent from elsewhere than nextIndex, where they may. */
export interface MovesOfNextIndex {
  readonly lines: number
  readonly first: Place & { readonly event: number }
}

/** All that a check remembers of a trace. */
export interface CheckerState {
  readonly machine: CompiledSpec
  /** Steps before a Restart may be missing. */
  readonly mayLoseTail: boolean
  /** The servers that the header lets start in another than the initial state. */
  readonly started: readonly StartedServer[]
  readonly limits: CheckLimits
  readonly scene: CheckContext
  readonly initial: readonly State[]
  /** By server, the states that fit what was observed of it. */
  readonly states: Map<Value, readonly State[]>
  /** By server, another state that it may be in behind a line that differed: see `Spare`. */
  readonly spares: Map<ServerId, State>
  /** By server, in each of the states that fit, its log with what its snapshot covers, where that is known. */
  readonly wholeLogs: Map<Value, ReadonlyMap<State, SequenceValue>>
  /** By server, its part of the last state that was the only one, with its whole log. */
  readonly recorded: Map<Value, Whole>
  readonly unknownCommands: UnknownCommands
  /** The whole log of a server, where nobody tells any more what its snapshot covers. */
  readonly behindForgotten: (view: ServerView) => SequenceValue
  /** Servers that may have restarted since, in a line that does not say so. */
  readonly mayHaveRestarted: Set<Value>
  /** Terms whose leader may have appended one of several entries: of its log one is kept. */
  readonly openTerms: Set<number>
  /** Terms in which a server may have received other entries than those of the log that was kept. */
  readonly guessedTerms: Set<number>
  readonly properties: Properties
  readonly digests: Digests
  readonly said: VoteAndAckHistory
  /** By server, the latest term that a line has shown it in. */
  readonly shownTerms: Map<Value, number>
  /** Every line has shown for certain what its server said: to receive it tells nothing more. */
  isAllSaid: boolean
  /** Servers of whose states all is taken that they may have sent there, whatever they committed. */
  readonly allSent: Set<Value>
  /** Servers of whose log the last step of the paper, or a line behind it, has told the end. */
  readonly showsLog: Set<Value>
  readonly coverage: Coverage
  /** By server, what else was done on the way to a state, if that is the one that it is in. */
  readonly alsoTaken: Map<Value, ReadonlyMap<State, readonly ActionName[]>>
  /** What may be gone back to holds these values. */
  readonly heldBySaved: Set<readonly Value[]>
  /** What was found for lines looked at ahead, which holds until another line is taken. */
  readonly foundAhead: Map<TraceLine, Found>
  /** The ways in which the last line was explained. */
  explained: readonly SearchNode[]
  /** What was tried in vain for the last line, if that diverges. */
  refused: readonly Attempt[]
  events: number
  /** A line was no step of the paper, and the check went on. */
  wentOn: boolean
  movesOfNextIndex: MovesOfNextIndex | undefined
  unchecked: number
  mostStates: number
  sweepAbove: number
}

const logsAreWhole = ({ options = [], initial = {} }: TraceHeader): boolean =>
  !options.includes('Compaction') &&
  Object.values(initial).every(({ snapshot }) => (snapshot?.lastIncludedIndex ?? 0) === 0)

/** What was said before the trace: a leader knows what its peers have acknowledged. */
const saidBefore = (
  { vocabulary }: CheckContext,
  started: readonly StartedServer[],
): VoteAndAckHistory => {
  const said = createSaid()
  for (const { start } of started)
    for (const [peer, index] of Object.entries(start.told.matchIndex ?? {}))
      said.mayAcknowledge(vocabulary.server(peer), start.currentTerm, index)
  return said
}

export const createMemory = (
  machine: CompiledSpec,
  header: TraceHeader,
  limits: CheckLimits,
): CheckerState => {
  const { interner } = machine
  const scene = createScene(machine, header)
  const { vocabulary } = scene
  const initial = machine.initialStates()
  const started = startedServers(machine, scene, header, limits.states)
  return {
    machine,
    mayLoseTail: header.logMayLoseTail === true,
    started,
    limits,
    scene,
    initial,
    states: new Map<Value, readonly State[]>([
      ...vocabulary.servers.map((i) => [i, initial] as const),
      ...started.map(({ server, states }) => [server, states] as const),
    ]),
    spares: new Map(),
    wholeLogs: new Map(),
    recorded: new Map(),
    unknownCommands: createUnknownCommands(vocabulary, logsAreWhole(header)),
    behindForgotten: createForgotten(interner, vocabulary),
    mayHaveRestarted: new Set(),
    openTerms: new Set(),
    guessedTerms: new Set(),
    digests: createDigests(),
    properties: createProperties(interner.empty, interner.string('Leader')),
    said: saidBefore(scene, started),
    shownTerms: new Map(started.map(({ server, start }) => [server, start.currentTerm])),
    isAllSaid: true,
    allSent: new Set(),
    showsLog: new Set(scene.vocabulary.servers),
    coverage: createCoverage(scene.options),
    alsoTaken: new Map(),
    heldBySaved: new Set(),
    foundAhead: new Map(),
    explained: [],
    refused: [],
    events: 0,
    wentOn: false,
    movesOfNextIndex: undefined,
    unchecked: 0,
    mostStates: 1,
    sweepAbove: limits.values,
  }
}

export const recordedOf = ({ recorded, scene, initial, machine }: CheckerState, i: Value): Whole =>
  recorded.get(i) ?? { view: scene.viewOf(initial[0] ?? [], i), log: machine.interner.empty }

export const wholeAfter = (
  memory: CheckerState,
  i: Value,
  view: ServerView,
): SequenceValue | undefined =>
  wholeLog(memory.machine.interner, recordedOf(memory, i), view, memory.properties.committed())

/** The log of a server at a point of its path, with what its snapshot covers; undefined as above. */
export const wholeAt = (
  memory: CheckerState,
  { server, start, view }: SearchNode,
): SequenceValue | undefined => {
  if (lastIncluded(view) === 0) return view.log
  const { scene, machine, wholeLogs, properties } = memory
  const before = scene.viewOf(start, server)
  const log = lastIncluded(before) === 0 ? before.log : wholeLogs.get(server)?.get(start)
  return (
    wholeLog(machine.interner, { view: before, log }, view, properties.committed()) ??
    wholeAfter(memory, server, view)
  )
}

/** The whole log of a server at a point; something stands for what nobody tells any more. */
export const wholeLogOf = (memory: CheckerState, point: SearchNode): SequenceValue =>
  wholeAt(memory, point) ?? memory.behindForgotten(point.view)

export const statesOf = (
  { scene, states, initial }: CheckerState,
  server: ServerId,
): readonly State[] => states.get(scene.vocabulary.server(server)) ?? initial

/** What is known of a server now: one view for each state that fits. */
export const viewsOf = (memory: CheckerState, server: ServerId): readonly ServerView[] => {
  const { viewOf, vocabulary } = memory.scene
  return statesOf(memory, server).map((state) => viewOf(state, vocabulary.server(server)))
}

const valuesHeldBy = (memory: CheckerState): readonly Value[] => {
  const { initial, states, wholeLogs, recorded, scene, unknownCommands, properties } = memory
  return [
    ...initial.flat(),
    ...[...states.values()].flat(2),
    ...[...memory.spares.values()].flat(),
    ...[...wholeLogs.values()].flatMap((ofServer) => [...ofServer.values()]),
    ...[...recorded.values()].flatMap(({ view, log }) => [
      ...Object.values<Value>({ ...view }),
      ...(log === undefined ? [] : [log]),
    ]),
    ...scene.sent.roots(),
    ...unknownCommands.roots(),
    ...properties.roots(),
  ]
}

/** Drops the values that nothing here refers to; nothing else refers to any. */
export const sweep = (memory: CheckerState): void => {
  const { machine, limits, heldBySaved } = memory
  const { interner } = machine
  if (interner.size() < memory.sweepAbove) return
  interner.sweep([...valuesHeldBy(memory), ...[...heldBySaved].flat()])
  memory.sweepAbove = Math.max(limits.values, 2 * interner.size())
}

/** Puts the commands that were learnt into every log in which they were unknown. */
const takeIn = (memory: CheckerState, learnt: readonly Learnt[]): void => {
  const { machine, states, wholeLogs, recorded, scene, properties } = memory
  const { interner } = machine
  const rewrite = rewriting(interner, learnt)
  /** The logs of a server with the commands; undefined where they lack none. */
  const logsOf = (view: ServerView): Pick<ServerView, 'log' | 'stored'> | undefined => {
    const known = (one: Value) => rewrite(one as SequenceValue, lastIncluded(view))
    const [log, stored] = [known(view.log), interner.sequence(items(view.stored).map(known))]
    return log === view.log && stored === view.stored ? undefined : { log, stored }
  }
  for (const [i, ofServer] of states) {
    const known = wholeLogs.get(i)
    const whole = new Map<State, SequenceValue>()
    const changed = ofServer.map((before) => {
      const logs = logsOf(scene.viewOf(before, i))
      const state = logs === undefined ? before : scene.put(before, i, logs)
      const log = known?.get(before)
      if (log !== undefined) whole.set(state, rewrite(log))
      return state
    })
    states.set(i, changed)
    if (known !== undefined) wholeLogs.set(i, whole)
  }
  for (const [i, { view, log }] of recorded) {
    const logs = logsOf(view)
    recorded.set(i, { view: logs ? { ...view, ...logs } : view, log: log && rewrite(log) })
  }
  const firstTerm = learnt.reduce((least, { term }) => Math.min(least, term), Infinity)
  scene.sent.rewriteLogs(firstTerm, rewrite)
  properties.rewriteLogs(firstTerm, rewrite)
}

/** Whether steps may be missing before a line, since its server stopped without writing them. */
export const isBehindLostLines = ({ mayLoseTail }: CheckerState, line: TraceLine): boolean =>
  mayLoseTail && namesOf(line).includes('Restart')

export const learnCommands = (memory: CheckerState, line: TraceLine): void => {
  const learnt = memory.unknownCommands.learn(line)
  if (learnt.length === 0) return
  takeIn(memory, learnt)
  memory.foundAhead.clear()
}

export interface Saved {
  /** Goes back, as often as that is asked for; then nothing that was saved since is of use any more. */
  readonly restore: Restore
  /** Lets go of what is kept for it. */
  readonly release: () => void
}

export const save = (memory: CheckerState): Saved => {
  const {
    scene,
    states,
    wholeLogs,
    recorded,
    unknownCommands,
    mayHaveRestarted,
    properties,
    coverage,
  } = memory
  const { events, wentOn, movesOfNextIndex, unchecked, mostStates, heldBySaved } = memory
  const { isNextIndexFree } = scene
  const held = valuesHeldBy(memory)
  heldBySaved.add(held)
  const restore = inTurn(
    savedMaps(states),
    savedMaps(memory.spares),
    savedMaps(wholeLogs),
    savedMaps(recorded),
    savedMaps(memory.alsoTaken),
    savedSet(mayHaveRestarted),
    savedSet(memory.openTerms),
    savedSet(memory.guessedTerms),
    savedSet(scene.showMessages),
    scene.sent.save(),
    ...(scene.links === undefined ? [] : [scene.links.save()]),
    unknownCommands.save(),
    properties.save(),
    memory.said.save(),
    savedMaps(memory.shownTerms),
    memory.digests.save(),
    savedSet(memory.showsLog),
    savedSet(memory.allSent),
    coverage.save(),
    () => {
      memory.foundAhead.clear()
      scene.heartbeats.length = 0
      Object.assign(memory, { events, wentOn, movesOfNextIndex, unchecked, mostStates })
      scene.isNextIndexFree = isNextIndexFree
    },
  )
  return { restore, release: () => void heldBySaved.delete(held) }
}
