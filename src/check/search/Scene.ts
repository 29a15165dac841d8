/** What every line of a trace is explained in, and a line whose explanation is looked for. */
import type { ActionName } from '../../raft/Actions.ts'
import { optionsNamed, type Options } from '../../raft/Server.ts'
import type { CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import {
  createPut,
  createView,
  type Put,
  type ServerView,
  type ViewOf,
} from '../observed/ServerView.ts'
import { createVocabulary, type Vocabulary } from '../observed/Vocabulary.ts'
import { olderMessages, type MayBeOlder } from '../sent/InFlight.ts'
import { createLinks, type Links } from '../sent/Links.ts'
import { createSentMessages, type SentMessages } from '../sent/SentMessages.ts'
import { alikeBut, type Alike } from './Alike.ts'
import { createConfigurations, type Configurations } from './Configurations.ts'
import {
  createAssign,
  createTake,
  type Assign,
  type Budget,
  type SearchNode,
  type Take,
} from './Path.ts'

/** The kind of difference that a leader is of which that is true. */
export const otherNextIndex = 'AppendEntries.nextIndex'

export const isMembershipFixed = (options: Options): boolean =>
  !options.JointConsensus && !options.SingleServerChanges

/** All that a heartbeat from i to j depends on. */
interface Heartbeat {
  readonly i: Value
  readonly j: Value
  readonly view: ServerView
  /** The log before nextIndex. */
  readonly before: Value
}

export interface CheckContext {
  readonly options: Options
  /** Leaders send from any index behind matchIndex, whatever was answered: accepted, or seen before. */
  isNextIndexFree: boolean
  readonly vocabulary: Vocabulary
  readonly viewOf: ViewOf
  readonly put: Put
  readonly take: Take
  readonly assign: Assign
  /** By all but what may still happen unseen, so that a server that is behind in it may catch up. */
  readonly alikeForGood: Alike
  readonly configurations: Configurations
  readonly sent: SentMessages
  /** The last heartbeats that `sent` was told of; may be emptied at any time. */
  readonly heartbeats: Heartbeat[]
  /** No server is ever a quorum by itself. */
  readonly needsPeers: boolean
  /** Where links keep the order of what is sent (`"network": "ordered"`). */
  readonly links: Links | undefined
  /** Messages from before the trace may be received (`"inFlight": "unknown"`). */
  readonly inFlightUnknown: boolean
  readonly mayBeOlder: MayBeOlder
  /** Servers that have shown a message that they received: they then show every one. */
  readonly showMessages: Set<string>
}

export const createScene = (machine: CompiledSpec, header: TraceHeader): CheckContext => {
  const { interner, specification } = machine
  const options = optionsNamed(header.options ?? [])
  const vocabulary = createVocabulary(interner, header.servers, options)
  const viewOf = createView(specification)
  const sent = createSentMessages(interner, vocabulary.servers)
  const mayBeOlder = olderMessages(header)
  return {
    options,
    isNextIndexFree: header.accept?.includes(otherNextIndex) === true,
    vocabulary,
    viewOf,
    put: createPut(machine),
    take: createTake(machine, viewOf),
    assign: createAssign(machine, viewOf),
    alikeForGood: alikeBut(specification, ['heardFromLeader', 'stored']),
    configurations: createConfigurations(machine),
    sent,
    heartbeats: [],
    needsPeers: isMembershipFixed(options) && (header.initialVoters ?? header.servers).length > 1,
    links: header.network === 'ordered' ? createLinks(sent.numberOf, mayBeOlder) : undefined,
    inFlightUnknown: header.inFlight === 'unknown',
    mayBeOlder,
    showMessages: new Set(),
  }
}

export interface LineSearch {
  readonly scene: CheckContext
  readonly line: TraceLine
  /** The line that shows which commands the step took: this one, or a later one of the server. */
  readonly shownBy: TraceLine
  /** The server of the line. */
  readonly i: Value
  readonly effort: Budget
}

/** @param limit action instances and messages that may be tried */
export const huntFor = (
  scene: CheckContext,
  line: TraceLine,
  limit: number,
  shownBy = line,
): LineSearch => ({
  scene,
  line,
  shownBy,
  i: scene.vocabulary.server(line.server),
  effort: { left: limit, obstacles: [] },
})

/** Where a path begins that explains the line. */
export const pointAt = ({ scene, i, line }: LineSearch, state: State): SearchNode => ({
  server: i,
  start: state,
  state,
  view: scene.viewOf(state, i),
  sent: [],
  unexplained: line.sent,
  actions: [],
  last: undefined,
  movesNextIndex: false,
})

/** One instance of an action of the line's server: no point, or one. */
export const attempt = (
  { scene, i, effort }: LineSearch,
  point: SearchNode,
  name: ActionName,
  ...args: readonly Value[]
): readonly SearchNode[] => scene.take(point, name, [i, ...args], effort)

/** The same of an action that takes a message in. */
export const receive = (
  { scene, effort }: LineSearch,
  point: SearchNode,
  name: ActionName,
  m: Value,
): readonly SearchNode[] => scene.take(point, name, [m], effort)
