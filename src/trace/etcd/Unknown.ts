/** Tells the events of etcd-io/raft from those that the translation does not know. */
import { isObject } from '../Codec.ts'
import type { EtcdMessage, UnknownEvent } from './Event.ts'
import { show } from '../explain.ts'

/** An event that the reader skipped. The step may have changed any variable, or sent any message. */
export interface SkippedEvent {
  readonly line: number
  readonly name: string
}

const STATE_EVENTS: ReadonlySet<string> = new Set([
  'InitState',
  'BecomeFollower',
  'BecomeCandidate',
  'BecomeLeader',
  'Replicate',
  'Commit',
  'Ready',
  'ChangeConf',
  'ApplyConfChange',
])

/** The types of message that each Send and Receive event can have. */
const MESSAGE_TYPES: ReadonlyMap<string, readonly unknown[]> = new Map(
  Object.entries({
    RequestVoteRequest: ['MsgVote'],
    RequestVoteResponse: ['MsgVoteResp'],
    AppendEntriesRequest: ['MsgApp', 'MsgHeartbeat', 'MsgSnap'],
    AppendEntriesResponse: ['MsgAppResp', 'MsgHeartbeatResp'],
    Snapshot: ['MsgSnap'],
  }).flatMap(([rpc, types]) =>
    [`Send${rpc}`, `Receive${rpc}`].map((name) => [name, types] as const),
  ),
)

const messageTypeOf = ({ msg }: UnknownEvent): unknown => (isObject(msg) ? msg['type'] : undefined)

/**
 * Returns true if the event's name is unknown, or its message has a type that etcd-io/raft does not
 * log under that name. A known event whose message has no type is damaged, not unknown.
 */
export const isUnknownEvent = (event: UnknownEvent): boolean => {
  const [types, type] = [MESSAGE_TYPES.get(event.name), messageTypeOf(event)]
  if (types === undefined) return !STATE_EVENTS.has(event.name)
  return typeof type === 'string' && !types.includes(type)
}

/** Returns the name of an unknown event, with its message's type if it has one. */
export const describeUnknown = (event: UnknownEvent): string => {
  const type = messageTypeOf(event)
  return show(typeof type === 'string' ? `${event.name} (${type})` : event.name)
}

/**
 * Returns an error message if an event lacks its message, or has a snapshot in another form than
 * etcd-io/raft logs. A snapshot replaces the log and the voters, so a guess would make the rest of the
 * trace meaningless.
 */
export const findMessageError = (event: UnknownEvent): string | undefined => {
  const { name, msg } = event
  const type = messageTypeOf(event)
  const { entries, index } = (msg ?? {}) as Partial<Record<keyof EtcdMessage, unknown>>
  const isSnapshot = type === 'MsgSnap' || name === 'SendSnapshot' || name === 'ReceiveSnapshot'
  if (!isSnapshot)
    return MESSAGE_TYPES.has(name) && msg === undefined
      ? `the event ${name} has no msg, expected the message that it sends or receives; correct or remove the line`
      : undefined
  const isReadable = type === 'MsgSnap' && !isUnknownEvent(event) && index === 0 && entries !== 0
  return isReadable
    ? undefined
    : `the snapshot message of the event ${show(name)} cannot be interpreted (type ${show(type)}, index ${show(index)}, entries ${show(entries)}), expected an AppendEntriesRequest or Snapshot event with a MsgSnap that has index 0 and the snapshot's last index in entries; log snapshots as state_trace.go in etcd-io/raft does`
}
