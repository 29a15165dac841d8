/** Which message a line received: the one that it shows, or all that fit what it shows. */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { determined } from '../observed/ImpliedFields.ts'
import { matchesMessage, messageDifferences, type Difference } from '../observed/Observation.ts'
import type { Mismatch } from './Path.ts'
import { fieldOf, textOf } from '../observed/Records.ts'
import type { ServerView } from '../observed/ServerView.ts'
import { acknowledgedBefore, acknowledgedIn, answersLike } from './Answers.ts'
import type { LineSearch, CheckContext } from './Scene.ts'
import type { SentMessages } from '../sent/SentMessages.ts'
import { type MessageType, messageTypes } from '../../trace/Variables.ts'

const handledBy = new Map(
  messageTypes.map((type): readonly [ActionName, MessageType] => [`Handle${type}`, type]),
)
/** Made once: a text that is put together anew takes long to be found in a table. */
const handlers = new Map(Array.from(handledBy, ([name, type]) => [type, name]))
export const handlerOf = (type: MessageType): ActionName => handlers.get(type) as ActionName

/** A received message, and whether it is accepted without a known send. */
export interface Received {
  readonly message: FunctionValue
  readonly unchecked: boolean
}

/**
 * Whether a line may have received a message from before the trace which it does not show in full, so
 * that what that message held is unknown.
 */
export const mayBeFromBefore = (
  { inFlightUnknown, vocabulary }: CheckContext,
  line: TraceLine,
): boolean => {
  const observed = receivedBy(line)
  return (
    inFlightUnknown &&
    (observed === undefined ? namesOf(line).length === 0 : vocabulary.whole(observed) === undefined)
  )
}

/**
 * Whether a line received a later part of a snapshot of which the trace has not sent the first: how much
 * of it had arrived before, no header tells.
 */
export const mayContinueSnapshot = (
  { inFlightUnknown, vocabulary, sent }: CheckContext,
  line: TraceLine,
): boolean => {
  const observed = receivedBy(line)
  if (!inFlightUnknown || observed === undefined || !('type' in observed)) return false
  if (observed.type !== 'InstallSnapshotRequest' || observed.offset === 0) return false
  const { lastIncludedIndex } = observed
  return !sent
    .snapshotsTo(vocabulary.server(line.server))
    .some(
      (m) => fieldOf(m, 'offset') === 0 && fieldOf(m, 'lastIncludedIndex') === lastIncludedIndex,
    )
}

/** What the line received, as far as it says; undefined if it received nothing. */
export const receivedBy = (line: TraceLine): ObservedMessage | undefined => {
  const { message, server } = line
  if (message?.dest !== undefined && 'type' in message) return message
  const names = namesOf(line)
  const type = names.map((name) => handledBy.get(name)).find((known) => known !== undefined)
  if (message === undefined && type === undefined && !names.includes('UpdateTerm')) return undefined
  return { ...(type === undefined ? {} : { type }), dest: server, ...message }
}

/** Whether the line may have received a message of which it says nothing at all. */
export const mayHideMessage = ({ showMessages }: CheckContext, line: TraceLine): boolean =>
  line.message === undefined && namesOf(line).length === 0 && !showMessages.has(line.server)

export const typeOf = (message: FunctionValue): MessageType =>
  textOf(fieldOf(message, 'type')) as MessageType

/** Whether what the line names can be the handling of a message of a type. */
const canHandle = (line: TraceLine, type: MessageType): boolean => {
  const names = namesOf(line)
  return names.length === 0 || names.includes('UpdateTerm') || names.includes(handlerOf(type))
}

/** Why no message at all can be what the line received. */
const misfit = (line: TraceLine, observed: ObservedMessage): Mismatch | undefined => {
  if (observed.dest !== line.server) return { _tag: 'NotAddressed', message: observed }
  return 'type' in observed && !canHandle(line, observed.type)
    ? { _tag: 'NotHandled', actions: namesOf(line), message: observed }
    : undefined
}

/** How many messages are compared with one that was never sent. */
const mostCompared = 10_000

interface Nearest {
  readonly message: FunctionValue
  /** Where it differs from what was received. */
  readonly differences: readonly Difference[]
}

/** Of what the same server sent, of its type, the message that differs least, and the latest. */
export const nearestSent = (
  { vocabulary, sent }: CheckContext,
  observed: ObservedMessage,
): Nearest | undefined => {
  const { type, source, dest } = { type: undefined, ...observed }
  const kind = { ...(type && { type }), ...(source && { source }) } as ObservedMessage
  let nearest: Nearest | undefined
  let left = mostCompared
  const compare = (message: FunctionValue): boolean => {
    const differences = messageDifferences(message, observed)
    const isOfItsKind = !differences.some(({ field }) => field === 'type' || field === 'source')
    if (isOfItsKind && differences.length < (nearest?.differences.length ?? Infinity))
      nearest = { message, differences }
    return nearest?.differences.length !== 1 && --left > 0
  }
  sent.to(vocabulary.server(dest ?? ''), compare, kind)
  return nearest
}

const neverSent = (scene: CheckContext, message: ObservedMessage): Mismatch => ({
  _tag: 'NeverSent',
  message,
  nearest: () => nearestSent(scene, message)?.differences,
})

/**
 * A part of a snapshot, of which a line need not show what is in it: those of one snapshot are the
 * same, whoever sent them.
 */
const snapshotParts = (
  sent: SentMessages,
  dest: Value,
  observed: ObservedMessage,
): readonly Received[] =>
  sent
    .snapshotsTo(dest)
    .filter((message) => matchesMessage(message, observed))
    .map((message) => ({ message, unchecked: false }))

/** An AppendEntries of which the line shows all but what its entries hold. */
const requestWithIndexes = (
  { vocabulary, sent }: CheckContext,
  observed: ObservedMessage,
): FunctionValue | undefined => {
  const { entries } = observed
  const heartbeat = entries && vocabulary.whole({ ...observed, entries: [] }, { prevLogTerm: 0 })
  return heartbeat && sent.carrying(heartbeat, entries.length)
}

/**
 * What the line received, where it shows enough to look it up: nothing, if that was never sent. Undefined
 * where it may be any of the messages that fit.
 */
const lookedUp = (
  { scene, line }: LineSearch,
  observed: ObservedMessage,
  views: readonly ServerView[],
): readonly Received[] | undefined => {
  const { vocabulary, sent, mayBeOlder, options, links } = scene
  const told = acknowledgedIn(observed, line, () => views)
  const message = vocabulary.whole(observed, told)
  if (message !== undefined) {
    if (sent.has(message)) return [{ message, unchecked: false }]
    if (told === undefined && mayBeOlder(message)) return [{ message, unchecked: true }]
    // An entry need not show that it is of a session.
    if (told === undefined && !options.ClientSessions) return []
  }
  const byIndexes = requestWithIndexes(scene, observed)
  if (byIndexes !== undefined && matchesMessage(byIndexes, observed))
    return [{ message: byIndexes, unchecked: false }]
  // In ordered links it matters which of the same answers arrived.
  const answers = links === undefined ? answersLike(scene, observed, views) : undefined
  return answers?.map((message) => ({ message, unchecked: false }))
}

/** The messages that the line shows, in whatever order they were sent. */
const fitting = (
  hunt: LineSearch,
  observed: ObservedMessage,
  views: readonly ServerView[],
): readonly Received[] => {
  const { scene, line, i, effort } = hunt
  const { vocabulary, sent, mayBeOlder, options, links } = scene
  const wrong = misfit(line, observed)
  if (wrong !== undefined) {
    effort.obstacles.push(wrong)
    return []
  }
  if ('type' in observed && observed.type === 'InstallSnapshotRequest') {
    const parts = snapshotParts(sent, i, observed)
    const message = vocabulary.whole(observed)
    if (parts.length === 0 && message !== undefined && mayBeOlder(message))
      return [{ message, unchecked: true }]
    if (parts.length === 0) effort.obstacles.push(neverSent(scene, observed))
    return parts
  }
  const certain = lookedUp(hunt, observed, views)
  if (certain?.length === 0) effort.obstacles.push(neverSent(scene, observed))
  if (certain !== undefined) return certain
  const known = determined(options, observed)
  const found: Received[] = []
  const tried = (message: FunctionValue): boolean => {
    if (effort.left <= 0) return false
    effort.left--
    if (matchesMessage(message, known) && canHandle(line, typeOf(message)))
      found.push({ message, unchecked: false })
    return true
  }
  sent.to(i, tried, known, links === undefined ? acknowledgedBefore(observed, views) : undefined)
  if (!('type' in observed)) found.push(...snapshotParts(sent, i, observed))
  if (found.length === 0) effort.obstacles.push(neverSent(scene, observed))
  return found
}

/**
 * The messages that can be what the line received.
 *
 * @param views the states that its server may be in: of answers that are all the same in them, one is left
 */
export const candidates = (
  hunt: LineSearch,
  observed: ObservedMessage,
  views: readonly ServerView[],
): readonly Received[] => {
  const found = fitting(hunt, observed, views)
  const { links } = hunt.scene
  if (links === undefined) return found
  const late = found.map(({ message }) => links.overtaken(message))
  const inTime = found.filter((_, k) => late[k] === undefined)
  const first = late.find((overtaken) => overtaken !== undefined)
  if (inTime.length === 0 && first !== undefined)
    hunt.effort.obstacles.push({ _tag: 'Overtaken', message: observed, ...first })
  return inTime
}
