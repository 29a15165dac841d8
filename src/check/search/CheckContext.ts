/**
 * The context shared by all lines of a trace, and the state of the search for action sequences that
 * match one line.
 */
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
import { preTraceMessages, type MayPredateTrace } from '../sent/InFlight.ts'
import { createLinks, type Links } from '../sent/Links.ts'
import { createSentMessages, type SentMessages } from '../sent/SentMessages.ts'
import { groupIgnoring, type GroupStates } from './StateGroups.ts'
import { createConfigurations, type Configurations } from './Configurations.ts'
import {
  createAssign,
  createTake,
  type Assign,
  type Budget,
  type SearchNode,
  type TakeAction,
} from './Path.ts'

/** The deviation reported when a leader sends from an index other than nextIndex. */
export const nextIndexDeviation = 'AppendEntries.nextIndex'

export const isMembershipFixed = (options: Options): boolean =>
  !options.JointConsensus && !options.SingleServerChanges

/** The values that determine a heartbeat from leader `i` to peer `j`. */
interface Heartbeat {
  readonly i: Value
  readonly j: Value
  readonly view: ServerView
  /** The prefix of the leader's log before nextIndex[j]. */
  readonly before: Value
}

export interface CheckContext {
  readonly options: Options
  /**
   * True if leaders may send from any index above matchIndex, regardless of nextIndex. Set when the
   * header accepts this deviation, or once the deviation has been reported.
   */
  isNextIndexFree: boolean
  readonly vocabulary: Vocabulary
  readonly viewOf: ViewOf
  readonly put: Put
  readonly take: TakeAction
  readonly assign: Assign
  /**
   * Groups states that differ only in `heardFromLeader` and `stored`, which can change unlogged.
   */
  readonly groupForSubsumption: GroupStates
  readonly configurations: Configurations
  readonly sent: SentMessages
  /** A cache of the heartbeats most recently recorded in `sent`. It may be cleared at any time. */
  readonly heartbeats: Heartbeat[]
  /** True if no server can ever form a quorum by itself. */
  readonly needsPeers: boolean
  /** Tracks delivery order. Undefined unless the header has `"network": "ordered"`. */
  readonly links: Links | undefined
  /** True if messages sent before the trace began may be received (`"inFlight": "unknown"`). */
  readonly inFlightUnknown: boolean
  readonly mayPredateTrace: MayPredateTrace
  /**
   * The servers that have logged a received message. Such a server is assumed to log every message
   * that it receives afterward.
   */
  readonly logsMessages: Set<string>
}

export const createCheckContext = (machine: CompiledSpec, header: TraceHeader): CheckContext => {
  const { interner, specification } = machine
  const options = optionsNamed(header.options ?? [])
  const vocabulary = createVocabulary(interner, header.servers, options)
  const viewOf = createView(specification)
  const sent = createSentMessages(interner, vocabulary.servers)
  const mayPredateTrace = preTraceMessages(header)
  return {
    options,
    isNextIndexFree: header.accept?.includes(nextIndexDeviation) === true,
    vocabulary,
    viewOf,
    put: createPut(machine),
    take: createTake(machine, viewOf),
    assign: createAssign(machine, viewOf),
    groupForSubsumption: groupIgnoring(specification, ['heardFromLeader', 'stored']),
    configurations: createConfigurations(machine),
    sent,
    heartbeats: [],
    needsPeers: isMembershipFixed(options) && (header.initialVoters ?? header.servers).length > 1,
    links: header.network === 'ordered' ? createLinks(sent.numberOf, mayPredateTrace) : undefined,
    inFlightUnknown: header.inFlight === 'unknown',
    mayPredateTrace,
    logsMessages: new Set(),
  }
}

export interface LineSearch {
  readonly context: CheckContext
  readonly line: TraceLine
  /**
   * The trace line from which client commands are read. This is `line` itself, or a later line if
   * `line` stands in for a line that was lost in a crash.
   */
  readonly commandSource: TraceLine
  /** The server that logged the line. */
  readonly i: Value
  readonly budget: Budget
}

/**
 * Creates the search state for one trace line.
 *
 * @param limit The maximum number of action instances and messages to try.
 */
export const createLineSearch = (
  context: CheckContext,
  line: TraceLine,
  limit: number,
  commandSource = line,
): LineSearch => ({
  context,
  line,
  commandSource,
  i: context.vocabulary.server(line.server),
  budget: { left: limit, mismatches: [] },
})

/** Returns the node from which the search starts in the possible state `state`. */
export const rootNode = ({ context, i, line }: LineSearch, state: State): SearchNode => ({
  server: i,
  start: state,
  state,
  view: context.viewOf(state, i),
  sent: [],
  unmatchedSends: line.sent,
  actions: [],
  last: undefined,
  movesNextIndex: false,
})

/** Takes an action on the line's server. Returns the successor node, or no nodes on failure. */
export const attempt = (
  { context, i, budget }: LineSearch,
  node: SearchNode,
  name: ActionName,
  ...args: readonly Value[]
): readonly SearchNode[] => context.take(node, name, [i, ...args], budget)

/**
 * Takes an action that receives message `m`. Returns the successor node, or no nodes on failure.
 */
export const receive = (
  { context, budget }: LineSearch,
  node: SearchNode,
  name: ActionName,
  m: Value,
): readonly SearchNode[] => context.take(node, name, [m], budget)
