/**
 * Records the checker's interpretation of the most recent trace lines, so that the HTML report and
 * the website can draw the steps that lead up to a divergence. Recording is optional and bounded.
 */
import { actions, type ActionName } from '../raft/Actions.ts'
import type { Entry } from '../raft/Log.ts'
import type { Message } from '../raft/Message.ts'
import type { ServerId, Term } from '../raft/Scalars.ts'
import type { Options } from '../raft/Constants.ts'
import { optionsNamed } from '../raft/Server.ts'
import { commonLength, type FunctionValue, items, createReinterner } from '../tla/Embedding.ts'
import type { CompiledSpec, Value } from '../tla/Tla.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import { isSend, namesOf, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import { namesInTraces } from '../mapping/Atoms.ts'
import { kindProjection, messageProjection } from '../mapping/KindProjection.ts'
import { serverVariables, type ServerVariable } from '../mapping/Projection.ts'
import type { CheckedLine, Checker } from './Checker.ts'
import { isAccepted } from './deviations/Acceptance.ts'
import { actionOf } from './deviations/DeviationNames.ts'
import { type Divergence, showView } from './reasons/Divergence.ts'
import { withImpliedFields } from './observed/ImpliedFields.ts'
import { matchesMessage, matchesRecord, showValue } from './observed/Observation.ts'
import { type ActionAttempt, attemptsOf, pathTo, type SearchNode } from './search/Path.ts'
import { receivedBy } from './search/Received.ts'
import { field, textOf, typeOf } from './observed/Records.ts'
import { lastIncluded, lastIndex, type ServerView } from './observed/ServerView.ts'
import { isComplete } from './observed/Vocabulary.ts'

/** A server's state for display. Fields show its first possible state unless noted otherwise. */
export interface ServerSummary {
  readonly variables: Readonly<Record<string, string>>
  readonly currentTerm: Term
  readonly role: string
  /** The size of votesGranted. */
  readonly votes: number
  /** The lowest commitIndex among the server's possible states. */
  readonly commitIndex: number
  /**
   * The last entries of the server's longest possible log. `entriesBefore` entries precede them.
   */
  readonly lastEntries: readonly Entry[]
  readonly entriesBefore: number
  /** The index through which all of the server's possible logs agree. */
  readonly sureUpTo: number
  /** The variables whose values differ between the server's possible states. */
  readonly unsure: readonly ServerVariable[]
}

/**
 * An action and its arguments by parameter name. An argument is null if it is missing or is a
 * message.
 */
export interface TriedAction {
  readonly action: ActionName
  readonly given: Readonly<Record<string, string | null>>
  /** Set for a send whose arguments the checker chose, because the line omits them. */
  readonly isGuessed?: true
}

/** A deviation on one line. Both fields together identify its `DeviationGroup`. */
interface StepDeviation {
  readonly name: string
  readonly accepted: boolean
}

export interface RecentStep {
  /** The 1-based line number in the trace file. */
  readonly line: number
  readonly server: string
  /** The actions that matched the line, or the actions that the line names if none matched. */
  readonly actions: readonly ActionName[]
  /** The matching actions with their arguments, or the attempts that explain a deviation. */
  readonly tried: readonly TriedAction[]
  readonly deviations: readonly StepDeviation[]
  /** The evidence for the deviations that are not benign. */
  readonly divergence?: Divergence | undefined
  /** The trace line as JSON, truncated to `MAX_LINE_CHARS` characters. */
  readonly logged: string
  readonly before: ServerSummary
  /** The server's state after the line. Absent if no action sequence matches the line. */
  readonly after?: ServerSummary
  /** The number of states that the server may be in after the line. */
  readonly states: number
}

/** A message sent or received in the recorded steps. `sentAt` and `receivedAt` index `steps`. */
export interface RecentMessage {
  readonly type: string
  readonly from: string
  readonly to: string
  /** The complete message. Absent if some of its fields are unknown. */
  readonly message?: Message
  /** The index of the recorded step that sent the message, if any is known to have sent it. */
  readonly sentAt?: number
  /** The index of the recorded step that received the message, if any. */
  readonly receivedAt?: number
}

export interface RecentHistory {
  readonly servers: readonly string[]
  readonly steps: readonly RecentStep[]
  readonly messages: readonly RecentMessage[]
  /** Each server's state after the last matched line. */
  readonly now: Readonly<Record<string, ServerSummary>>
}

/** The recent history, plus the inputs needed to evaluate each action that was tried. */
export interface ExplainedHistory extends RecentHistory {
  /** Returns the action `steps[step].tried[tried]`, with its arguments and its state. */
  readonly attempt: (step: number, tried: number) => ActionAttempt & { readonly spec: CompiledSpec }
}

interface RecordedStep extends Pick<RecentStep, 'deviations' | 'divergence'> {
  readonly line: TraceLine
  readonly number: number
  /** The server's variables in each of its possible states, before and after the line. */
  readonly before: readonly ServerView[]
  readonly after: readonly ServerView[]
  /** The search results that match the line. Empty if the line matches no action sequence. */
  readonly nodes: readonly SearchNode[]
  readonly tried: readonly ActionAttempt[]
}

/** Display limits for a server's log and for a trace line. */
const MAX_LOG_ENTRIES = 8
const MAX_LINE_CHARS = 2_000

/** The placeholder displayed for a command that no trace line has shown. */
const UNKNOWN = '?'

/** Creates the decoders from TLA+ values to the core's entries and messages. */
const createDecoders = ({ interner }: CompiledSpec, options: Options) => {
  const names = namesInTraces(interner)
  const command = { ...names.command, gamma: (value: Value) => textOf(value) ?? UNKNOWN }
  const kinds = kindProjection({ ...names, command }, interner)
  return {
    options,
    entry: kinds.entry.gamma,
    message: messageProjection(names, kinds, interner).gamma,
  }
}

type Decoders = ReturnType<typeof createDecoders>

/** Summarizes a server's possible states for display. `views` must not be empty. */
const summarizeServer = ({ entry }: Decoders, views: readonly ServerView[]): ServerSummary => {
  const longest = views.reduce((one, other) => (lastIndex(other) > lastIndex(one) ? other : one))
  const covered = lastIncluded(longest)
  const first = Math.max(0, longest.log.length - MAX_LOG_ENTRIES)
  const same = views.map((view) =>
    lastIncluded(view) === covered ? commonLength(longest.log, view.log) : 0,
  )
  const [view = longest] = views
  return {
    variables: Object.fromEntries(showView(view)),
    currentTerm: view.currentTerm,
    role: textOf(view.role) ?? '',
    votes: view.votesGranted.items.length,
    commitIndex: Math.min(...views.map(({ commitIndex }) => commitIndex)),
    lastEntries: items(longest.log).slice(first).map(entry),
    entriesBefore: covered + first,
    sureUpTo: covered + Math.min(...same),
    unsure: serverVariables.filter((name) => views.some((other) => other[name] !== view[name])),
  }
}

const logged = (line: TraceLine): string => {
  const text = JSON.stringify(line)
  return text.length > MAX_LINE_CHARS ? `${text.slice(0, MAX_LINE_CHARS)} ...` : text
}

const isGuessed = ({ sent, args = {} }: TraceLine, action: ActionName): boolean =>
  isSend(action) &&
  sent === undefined &&
  actions[action].parameters.some((name) => name !== 'i' && !(name in args))

const showAttempt = (line: TraceLine, { action, args }: ActionAttempt): TriedAction => ({
  action,
  ...(isGuessed(line, action) && { isGuessed: true }),
  given: Object.fromEntries(
    actions[action].parameters.map((name, k) => {
      const value = args[k]
      if (name === 'm' || value === undefined) return [name, null]
      return [name, textOf(value) ?? (name === 'v' ? UNKNOWN : showValue(value))]
    }),
  ),
})

const showStep = (
  decoders: Decoders,
  { line, number, before, after, nodes, tried, deviations, divergence }: RecordedStep,
): RecentStep => ({
  line: number,
  server: line.server,
  actions: nodes[0]?.actions ?? namesOf(line),
  tried: tried.map((attempt) => showAttempt(line, attempt)),
  deviations,
  divergence,
  logged: logged(line),
  before: summarizeServer(decoders, before),
  ...(nodes.length === 0 ? {} : { after: summarizeServer(decoders, after) }),
  states: nodes.length,
})

/**
 * Returns the index of the latest step before `receivedAt` that sent `message`, or undefined. A
 * line may omit the entries that it sent, so the fallback is a match on type, recipient, and term.
 */
const findSendStep = (
  recorded: readonly RecordedStep[],
  receivedAt: number,
  message: ObservedMessage,
): number | undefined => {
  const sends = (holds: (sent: FunctionValue) => boolean): number =>
    recorded.findLastIndex(
      ({ line, nodes }, at) =>
        at < receivedAt && line.server === message.source && (nodes[0]?.sent ?? []).some(holds),
    )
  const exact = sends((sent) => matchesMessage(sent, message))
  const { type, dest, term } = message
  const at = exact < 0 && type ? sends((sent) => matchesRecord(sent, { type, dest, term })) : exact
  return at < 0 ? undefined : at
}

/** Returns the message that an action sequence received, if any. */
const receivedOnPath = (path: readonly ActionAttempt[]): Value | undefined =>
  path.find(({ action }) => actions[action].parameters[0] === 'm')?.args[0]

/** Returns the message that a line received, or undefined if it is incomplete or ambiguous. */
const completeMessage = (
  { message, options }: Decoders,
  { nodes }: RecordedStep,
  observed: ObservedMessage,
): Message | undefined => {
  const [received, another] = new Set(nodes.map((node) => receivedOnPath(pathTo(node))))
  if (received !== undefined) return another === undefined ? message(received) : undefined
  const known = withImpliedFields(options, observed)
  return isComplete(known) ? (known as Message) : undefined
}

const receivedMessages = (
  decoders: Decoders,
  recorded: readonly RecordedStep[],
): readonly RecentMessage[] =>
  recorded.flatMap((step, receivedAt) => {
    const observed = receivedBy(step.line)
    if (observed?.source === undefined) return []
    const message = completeMessage(decoders, step, observed)
    const sentAt = findSendStep(recorded, receivedAt, observed)
    return [
      {
        type: observed.type ?? 'message',
        from: observed.source,
        to: step.line.server,
        ...(message && { message }),
        ...(sentAt === undefined ? {} : { sentAt }),
        receivedAt,
      },
    ]
  })

/** Returns the messages that were logged as sent but that no recorded step received. */
const inFlightMessages = (
  decoders: Decoders,
  recorded: readonly RecordedStep[],
  received: readonly RecentMessage[],
): readonly RecentMessage[] =>
  recorded.flatMap(({ line, nodes }, sentAt) =>
    (line.sent === undefined ? [] : (nodes[0]?.sent ?? [])).flatMap((sent) => {
      const type = typeOf(sent)
      const to = textOf(field(sent, 'dest')) ?? ''
      const arrived = received.some(
        (one) => one.sentAt === sentAt && one.type === type && one.to === to,
      )
      const message = decoders.message(sent)
      return arrived ? [] : [{ type, from: line.server, to, message, sentAt }]
    }),
  )

/** The recorded steps and every server's possible states at one point in the trace. */
interface HistorySnapshot {
  readonly recorded: readonly RecordedStep[]
  readonly now: readonly (readonly [server: ServerId, views: readonly ServerView[]])[]
}

const buildHistory = (
  spec: CompiledSpec,
  { servers, options = [] }: TraceHeader,
  { recorded, now }: HistorySnapshot,
): ExplainedHistory => {
  const decoders = createDecoders(spec, optionsNamed(options))
  const received = receivedMessages(decoders, recorded)
  return {
    servers,
    steps: recorded.map((step) => showStep(decoders, step)),
    messages: [...received, ...inFlightMessages(decoders, recorded, received)],
    now: Object.fromEntries(now.map(([id, views]) => [id, summarizeServer(decoders, views)])),
    attempt: (step, tried) => {
      const attempt = recorded[step]?.tried[tried]
      if (attempt === undefined)
        throw new Error(`step ${step} has no attempted action at index ${tried}`)
      const { action, args, state } = attempt
      const renew = createReinterner(spec.interner)
      return { spec, action, args: args.map(renew), state: state.map(renew) }
    },
  }
}

/**
 * Returns the actions that matched a line. For a deviating line, returns the actions of the closest step,
 * and the failed attempts that the divergence cites. Other attempts may have failed for a benign reason.
 */
const attemptsAt = ({ nodes, mismatches, divergence }: CheckedLine): readonly ActionAttempt[] => {
  const path = nodes.slice(0, 1).flatMap(pathTo)
  if (divergence === undefined) return path
  const cited = divergence.reasons.flatMap((reason) => {
    if ('action' in reason) return [actionOf(reason.action)]
    return 'actions' in reason ? reason.actions : []
  })
  const failed = [...(nodes[0]?.mismatches ?? []), ...mismatches].flatMap(attemptsOf)
  return [...path, ...failed.filter(({ action }) => cited.includes(action))]
}

/** Keeps only the first attempt of each action, because a broadcast repeats one action per peer. */
const firstPerAction = (tried: readonly ActionAttempt[]): readonly ActionAttempt[] => {
  const names = tried.map(({ action }) => action)
  return tried.filter(({ action }, k) => names.indexOf(action) === k)
}

/**
 * Returns a reducer over a checker's results that keeps the last `maxSteps` steps. `result` returns
 * the steps up to the latest call of `pin`, or the last steps if it was never called.
 */
export const createRecentHistory = (
  checker: Checker,
  spec: CompiledSpec,
  header: TraceHeader,
  maxSteps: number,
) => {
  const now = new Map(header.servers.map((id) => [id, checker.views(id)]))
  const accept = new Set(header.accept)
  let recorded: readonly RecordedStep[] = []
  let pinned: HistorySnapshot | undefined
  /** Returns the history so far. A server whose last line is unmatched keeps its earlier state. */
  const capture = (): HistorySnapshot => {
    const last = recorded.at(-1)
    const views = last?.nodes.length === 0 ? new Map(now).set(last.line.server, last.before) : now
    return { recorded, now: [...views] }
  }
  return {
    add: (checked: CheckedLine): void => {
      const { line, number, divergence, suspicious, benign } = checked
      const nodes = divergence === undefined ? checked.nodes : []
      const tried = firstPerAction(attemptsAt(checked))
      const unexplained = (divergence?.unexplained ?? []).map(({ name }) => name)
      const deviations = [...unexplained, ...suspicious, ...benign].map((name) => ({
        name,
        accepted: isAccepted(accept, checked, name),
      }))
      const after = checked.nodes.map(({ view }) => view)
      if (after.length > 0) now.set(line.server, after)
      recorded = [
        ...recorded,
        { line, number, before: checked.before(), after, nodes, tried, deviations, divergence },
      ].slice(-maxSteps)
    },
    pin: (): void => {
      pinned = capture()
    },
    result: (): ExplainedHistory => buildHistory(spec, header, pinned ?? capture()),
  }
}
