/**
 * The last steps of a trace as the checker understood them, for who wants to see the run around a
 * divergence. The checker itself keeps no lines; this keeps a bounded number, and only if asked to.
 */
import { actions, type ActionName } from '../raft/Actions.ts'
import type { Entry } from '../raft/Log.ts'
import type { Message } from '../raft/Message.ts'
import { optionsNamed, type Options, type ServerId, type Term } from '../raft/Server.ts'
import {
  commonLength,
  type FunctionValue,
  items,
  renewing,
  type TriedConjunct,
  tryConjuncts,
} from '../tla/Embedding.ts'
import type { CompiledSpec, Value } from '../tla/Tla.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import { isSend, namesOf, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import { namesInTraces } from '../mapping/Atoms.ts'
import { kindProjection, messageProjection } from '../mapping/KindProjection.ts'
import { serverVariables, type ServerVariable } from '../mapping/Projection.ts'
import type { Checker } from './Checker.ts'
import { showView } from './reasons/Divergence.ts'
import { determined } from './observed/ImpliedFields.ts'
import { matchesMessage, showValue } from './observed/Observation.ts'
import { type Attempt, wayTo, type SearchNode } from './search/Path.ts'
import { receivedBy } from './search/Received.ts'
import { field, textOf } from './observed/Records.ts'
import { lastIncluded, lastIndex, type ServerView } from './observed/ServerView.ts'
import { isComplete } from './observed/Vocabulary.ts'

/** What is known of a server at some moment: of several states that fit, the first. */
export interface ShownServer {
  readonly variables: Readonly<Record<string, string>>
  readonly currentTerm: Term
  readonly role: string
  /** How many votes a candidate has. */
  readonly votes: number
  /** In each of the states at least that. */
  readonly commitIndex: number
  /** The last entries of the longest log that it may have, and how many there are before them. */
  readonly lastEntries: readonly Entry[]
  readonly entriesBefore: number
  /** The index up to which it has this log for certain. */
  readonly sureUpTo: number
  /** The variables that have another value in another state that fits. */
  readonly unsure: readonly ServerVariable[]
}

/** An action, and the values of its parameters; null for a message. */
export interface TriedAction {
  readonly action: ActionName
  readonly given: Readonly<Record<string, string | null>>
}

export interface RecentStep {
  /** Line of the file, from 1. */
  readonly line: number
  readonly server: string
  /** What the server did: by the line's own words, or as the checker explained it. */
  readonly actions: readonly ActionName[]
  /** The actions that were tried: those that explain the line, or in vain. */
  readonly tried: readonly TriedAction[]
  /** The line as it was logged, in JSON. */
  readonly logged: string
  readonly before: ShownServer
  /** Absent where no action fits the line. */
  readonly after?: ShownServer
  /** How many states fit what was observed up to here; the first is shown. */
  readonly states: number
}

/** Steps are numbered from 0; a message has at least one end among them. */
export interface RecentMessage {
  readonly type: string
  readonly from: string
  readonly to: string
  /** Absent where not all of it is known. */
  readonly message?: Message
  /** Absent where it was sent before these steps. */
  readonly sentAt?: number
  /** Absent where it was not received up to the last of these steps. */
  readonly receivedAt?: number
}

export interface Recent {
  readonly servers: readonly string[]
  readonly steps: readonly RecentStep[]
  readonly messages: readonly RecentMessage[]
  /** The servers as they are after the last step that was explained. */
  readonly now: Readonly<Record<string, ShownServer>>
}

/** The same, with what each action needs, conjunct by conjunct. */
export interface Explained extends Recent {
  /**
   * @param step by its number
   * @param tried which of the actions that were tried
   */
  readonly conjuncts: (step: number, tried: number) => readonly TriedConjunct[]
}

interface Kept {
  readonly line: TraceLine
  readonly number: number
  /** Of each state that fits. */
  readonly before: readonly ServerView[]
  readonly after: readonly ServerView[]
  /** The ways to explain the line; none: no action fits. */
  readonly points: readonly SearchNode[]
  readonly tried: readonly Attempt[]
}

/** Most entries of a log that are shown, and most characters of a line. */
const mostEntries = 8
const mostLogged = 2_000

/** Stands for a command that no line has shown. */
const UNKNOWN = '?'

/** From values of a machine to what the core has. */
const createReading = ({ interner }: CompiledSpec, options: Options) => {
  const names = namesInTraces(interner)
  const command = { ...names.command, gamma: (value: Value) => textOf(value) ?? UNKNOWN }
  const kinds = kindProjection({ ...names, command }, interner)
  return {
    options,
    entry: kinds.entry.gamma,
    message: messageProjection(names, kinds, interner).gamma,
  }
}

type Reading = ReturnType<typeof createReading>

/** @param views of each state that fits; there is one */
const showServer = ({ entry }: Reading, views: readonly ServerView[]): ShownServer => {
  const longest = views.reduce((one, other) => (lastIndex(other) > lastIndex(one) ? other : one))
  const covered = lastIncluded(longest)
  const first = Math.max(0, longest.log.length - mostEntries)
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
  return text.length > mostLogged ? `${text.slice(0, mostLogged)} ...` : text
}

const showAttempt = ({ action, args }: Attempt): TriedAction => ({
  action,
  given: Object.fromEntries(
    actions[action].parameters.map((name, k) => {
      const value = args[k]
      if (name === 'm' || value === undefined) return [name, null]
      return [name, textOf(value) ?? (name === 'v' ? UNKNOWN : showValue(value))]
    }),
  ),
})

const showStep = (
  reading: Reading,
  { line, number, before, after, points, tried }: Kept,
): RecentStep => ({
  line: number,
  server: line.server,
  actions: points[0]?.actions ?? namesOf(line),
  tried: tried.map(showAttempt),
  logged: logged(line),
  before: showServer(reading, before),
  ...(points.length === 0 ? {} : { after: showServer(reading, after) }),
  states: points.length,
})

const isSameKind = (sent: FunctionValue, { type, dest, term }: Partial<FullMessage>): boolean =>
  textOf(field(sent, 'type')) === type &&
  textOf(field(sent, 'dest')) === dest &&
  (term === undefined || field(sent, 'term') === term)

interface FullMessage {
  readonly type: string
  readonly dest: string
  readonly term: number
}

/**
 * Where a message was sent: at the last step that sent it, or, where a line does not say which
 * entries it sent, at the last that sent one of its kind.
 */
const sendOf = (
  kept: readonly Kept[],
  receivedAt: number,
  message: ObservedMessage,
): number | undefined => {
  const sends = (holds: (sent: FunctionValue) => boolean): number =>
    kept.findLastIndex(
      ({ line, points }, at) =>
        at < receivedAt && line.server === message.source && (points[0]?.sent ?? []).some(holds),
    )
  const exact = sends((sent) => matchesMessage(sent, message))
  const at = exact < 0 ? sends((sent) => isSameKind(sent, message)) : exact
  return at < 0 ? undefined : at
}

/** The message that a way took in. */
const takenIn = (way: readonly Attempt[]): Value | undefined =>
  way.find(({ action }) => actions[action].parameters[0] === 'm')?.args[0]

/** What a line received, where that is known in full. */
const wholeMessage = (
  { message, options }: Reading,
  { points }: Kept,
  observed: ObservedMessage,
): Message | undefined => {
  const [taken, another] = new Set(points.map((point) => takenIn(wayTo(point))))
  if (taken !== undefined) return another === undefined ? message(taken) : undefined
  const known = determined(options, observed)
  return isComplete(known) ? (known as Message) : undefined
}

const receivedMessages = (reading: Reading, kept: readonly Kept[]): readonly RecentMessage[] =>
  kept.flatMap((step, receivedAt) => {
    const observed = receivedBy(step.line)
    if (observed?.source === undefined) return []
    const message = wholeMessage(reading, step, observed)
    const sentAt = sendOf(kept, receivedAt, observed)
    return [
      {
        type: 'type' in observed ? observed.type : 'message',
        from: observed.source,
        to: step.line.server,
        ...(message && { message }),
        ...(sentAt === undefined ? {} : { sentAt }),
        receivedAt,
      },
    ]
  })

/** Only of lines that say what they sent: of others nobody knows. */
const messagesUnderWay = (
  reading: Reading,
  kept: readonly Kept[],
  received: readonly RecentMessage[],
): readonly RecentMessage[] =>
  kept.flatMap(({ line, points }, sentAt) =>
    (line.sent === undefined ? [] : (points[0]?.sent ?? [])).flatMap((sent) => {
      const type = textOf(field(sent, 'type')) ?? ''
      const to = textOf(field(sent, 'dest')) ?? ''
      const arrived = received.some(
        (one) => one.sentAt === sentAt && one.type === type && one.to === to,
      )
      const message = reading.message(sent)
      return arrived ? [] : [{ type, from: line.server, to, message, sentAt }]
    }),
  )

/** What is remembered at some moment. */
interface Moment {
  readonly event: number
  readonly kept: readonly Kept[]
  readonly now: readonly (readonly [server: ServerId, views: readonly ServerView[]])[]
}

const show = (
  machine: CompiledSpec,
  { servers, options = [] }: TraceHeader,
  { kept, now }: Moment,
): Explained => {
  const reading = createReading(machine, optionsNamed(options))
  const received = receivedMessages(reading, kept)
  return {
    servers,
    steps: kept.map((step) => showStep(reading, step)),
    messages: [...received, ...messagesUnderWay(reading, kept, received)],
    now: Object.fromEntries(now.map(([id, views]) => [id, showServer(reading, views)])),
    conjuncts: (step, tried) => {
      const attempt = kept[step]?.tried[tried]
      if (attempt === undefined) throw new Error(`nothing was tried as ${tried} of step ${step}`)
      const { action, args, state } = attempt
      const renew = renewing(machine.interner)
      return tryConjuncts(machine, action, args.map(renew), state.map(renew))
    },
  }
}

/** Whether it is known what an action sent, and to whom: otherwise the check took what would do. */
const isTold = ({ sent, args = {} }: TraceLine, { action }: Attempt): boolean =>
  !isSend(action) ||
  sent !== undefined ||
  actions[action].parameters.every((name) => name === 'i' || name in args)

/** Whoever sends to many does the same to each. */
const firstOfEach = (tried: readonly Attempt[]): readonly Attempt[] => {
  const names = tried.map(({ action }) => action)
  return tried.filter(({ action }, k) => names.indexOf(action) === k)
}

/**
 * A checker that remembers its last steps. Its `recent` shows those up to the divergence, if the trace
 * diverges: of several ways to merge logs, that of the one that got furthest.
 *
 * @param most how many steps
 */
export const withRecent = (
  checker: Checker,
  machine: CompiledSpec,
  header: TraceHeader,
  most: number,
): Checker & { readonly recent: (diverges: boolean) => Explained } => {
  const { servers, accept = [] } = header
  let kept: readonly Kept[] = []
  let divergence: Moment | undefined
  /** The last line that differs from the paper, of those behind which the check went on. */
  let latest: Moment | undefined
  let wentOn = false
  const moment = (event: number): Moment => ({
    event,
    kept,
    now: servers.map((id) => [id, checker.views(id)]),
  })
  const line: Checker['line'] = (given, number) => {
    const before = checker.views(given.server)
    const last = checker.explained()
    const verdict = checker.line(given, number)
    const explained = checker.explained()
    const points = explained === last ? [] : explained
    const after = checker.views(given.server)
    const [first] = points
    const attempts = first === undefined ? checker.refused() : wayTo(first)
    const tried = firstOfEach(attempts.filter((one) => isTold(given, one)))
    kept = [...kept, { line: given, number, before, after, points, tried }].slice(-most)
    if (verdict?.verdict !== 'diverges') return verdict
    const { event } = verdict.divergence
    if (wentOn) latest = moment(event)
    else if (event > (divergence?.event ?? -1)) divergence = moment(event)
    return verdict
  }
  const goOn: Checker['goOn'] = (given, number, difference) => {
    const behind = checker.goOn(given, number, difference)
    if (behind.broken !== undefined) divergence = latest ?? divergence
    else if (!wentOn && accept.includes(behind.kind)) divergence = undefined
    else wentOn = true
    return behind
  }
  const save: Checker['save'] = () => {
    const then = kept
    const saved = checker.save()
    const restore = (): void => {
      saved.restore()
      kept = then
    }
    return { ...saved, restore }
  }
  const recent = (diverges: boolean): Explained =>
    show(machine, header, diverges && divergence !== undefined ? divergence : moment(0))
  return { ...checker, line, goOn, save, recent }
}
