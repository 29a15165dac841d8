/**
 * The inputs of a given trace, for an implementation that takes several actions of it in one step.
 * What it does by itself is not asked for; what the specification does not enable where the run has
 * come to is left out, and counted.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { Envelope, Input } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import { namesOf, sendsTo, type TraceLine } from '../trace/RaftTrace.ts'
import { receivedBy } from '../check/search/Received.ts'
import { isAskedFor, isHeartbeat, receiving, type Schedule, type ScheduleView } from './Stage.ts'

/** What a line comes to: an input, nothing that need be asked for, or what cannot be done here. */
type Choice = Input | 'byItself' | 'leftOut'

const isOnLink = (of: ObservedMessage, { message }: Envelope): boolean =>
  'type' in of &&
  'type' in message &&
  of.type === message.type &&
  of.source === message.source &&
  of.dest === message.dest

/** Whether what the trace shows of a message is so in the other. */
const agrees = (of: ObservedMessage, { message }: Envelope): boolean => {
  const sent = new Map<string, unknown>(Object.entries(message))
  return Object.entries(of).every(
    ([key, value]) => !sent.has(key) || JSON.stringify(value) === JSON.stringify(sent.get(key)),
  )
}

/** The message that the trace means: the same, if it was ever sent, or else the next of its kind. */
const meant = ({ network }: ScheduleView, of: ObservedMessage): Envelope | undefined => {
  const underWay = network.underWay().filter((envelope) => isOnLink(of, envelope))
  return (
    underWay.find((envelope) => agrees(of, envelope)) ??
    network.everSent().findLast((envelope) => isOnLink(of, envelope) && agrees(of, envelope)) ??
    underWay[0]
  )
}

const receive = (stage: ScheduleView, of: ObservedMessage): Choice => {
  const envelope = meant(stage, of)
  const input = envelope && receiving(stage, envelope)
  if (envelope === undefined || input === undefined) return 'leftOut'
  if (input.action !== 'UpdateTerm') stage.network.take(envelope)
  return input
}

/** Sends again only if what the implementation sent by itself has arrived. */
const heartbeat = (stage: ScheduleView, line: TraceLine, action: ActionName): Choice => {
  const { server } = line
  const dest = sendsTo(line) ?? line.sent?.[0]?.dest
  const type = `${action}Request`
  const isUnderWay = stage.network
    .underWay()
    .some(
      ({ message }) =>
        'type' in message &&
        message.type === type &&
        message.source === server &&
        (dest === undefined || message.dest === dest),
    )
  return isUnderWay ? 'byItself' : { server, action }
}

const choose = (stage: ScheduleView, line: TraceLine): Choice => {
  const observed = receivedBy(line)
  if (observed !== undefined) return receive(stage, observed)
  const action = namesOf(line).find((name) => isAskedFor(stage, name))
  if (action === undefined) return namesOf(line).length === 0 ? 'leftOut' : 'byItself'
  if (isHeartbeat(stage, action)) return heartbeat(stage, line, action)
  const { server, args } = line
  return { server, action, ...(args && { args }) }
}

/** Whether the line before took the term of the message that this one handles. */
const isSameReceive = (line: TraceLine, before: TraceLine | undefined): boolean =>
  before !== undefined &&
  namesOf(before).join() === 'UpdateTerm' &&
  before.server === line.server &&
  JSON.stringify(before.message) === JSON.stringify(line.message)

export const givenTrace = (lines: readonly TraceLine[]): Schedule => {
  let at = 0
  let leftOut = 0
  return {
    next: (stage) => {
      while (at < lines.length) {
        const line = lines[at] as TraceLine
        const before = lines[at - 1]
        at++
        // To take a term and to handle its message are one step of most implementations.
        if (stage.does.has('UpdateTerm') && isSameReceive(line, before)) continue
        const choice = choose(stage, line)
        if (choice === 'byItself') continue
        if (choice !== 'leftOut' && stage.can(choice)) return choice
        leftOut++
      }
      return undefined
    },
    leftOut: () => leftOut,
  }
}
