/**
 * The events that `go.etcd.io/raft/v3` logs when it is built with the `with_tla` tag. Each line
 * holds one event of one server. Keys that the logger adds, such as a level or timestamp, are
 * ignored.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { type Codec, flag, list, name, text } from '../Codec.ts'
import { Integer, Natural } from '../Observed.ts'
import { MAX_SERVERS } from '../RaftTrace.ts'

/** Wraps a raft-trace codec as an io-ts type, so that etcd logs are subject to the same limits. */
const asInTrace = <A>(codec: Codec<A>): t.Type<A> =>
  new t.Type<A>(codec.name, codec.is, codec.validate, t.identity)

/**
 * Accepts an object that may also have other keys. Unlike an intersection of io-ts, it adds nothing to
 * the path of an error.
 */
const object = <Required extends t.Props, Optional extends t.Props>(
  required: Required,
  optional: Optional,
) => {
  const [all, some] = [t.type(required), t.partial(optional)]
  type Fields = Readonly<t.TypeOf<typeof all> & t.TypeOf<typeof some>>
  return new t.Type<Fields>(
    'a JSON object',
    (value): value is Fields => all.is(value) && some.is(value),
    (value, context) =>
      E.as(
        E.flatMap(all.validate(value, context), () => some.validate(value, context)),
        value as Fields,
      ),
    t.identity,
  )
}

const oneOf = (...names: readonly string[]) => asInTrace(name(names))

const Name = asInTrace(text('a string'))
const ServerId = text('a server ID (a string)')
const Id = asInTrace(ServerId)
const Term = asInTrace(Natural)
/** An index that has wrapped around is negative. */
const Index = asInTrace(Integer)
const Servers = asInTrace(list(ServerId, { max: MAX_SERVERS }))

/**
 * A message, with etcd's field names. `index` is prevLogIndex in MsgApp, matchIndex in a successful
 * MsgAppResp, and lastLogIndex in MsgVote.
 */
const EtcdMessage = object(
  {
    type: Name,
    term: Term,
    from: Id,
    to: Id,
    /** The number of entries. For a snapshot, the last index that it covers. */
    entries: asInTrace(Natural),
    logTerm: Term,
    index: Index,
    commit: Index,
    reject: asInTrace(flag),
  },
  {},
)

export type EtcdMessage = t.TypeOf<typeof EtcdMessage>

const Change = object({ nid: Id, action: oneOf('AddNewServer', 'RemoveServer', 'AddLearner') }, {})

const ConfChange = object(
  {},
  { changes: t.readonlyArray(Change, 'an array of changes'), newconf: Servers },
)

export const EtcdEvent = object(
  {
    name: Name,
    /** The ID of the server that logged the event. */
    nid: Id,
    state: object({ term: Term, vote: Id, commit: Index }, {}),
    role: oneOf('StateFollower', 'StatePreCandidate', 'StateCandidate', 'StateLeader'),
    /** The index of the last log entry. */
    log: Index,
    /** The incoming and outgoing voters. The second list is empty except during joint consensus. */
    conf: t.readonly(t.tuple([Servers, Servers]), 'two arrays of server IDs'),
  },
  { msg: EtcdMessage, prop: object({}, { cc: ConfChange }) },
)

export type EtcdEvent = t.TypeOf<typeof EtcdEvent>

/** An etcd event with its line number in the file. */
export interface NumberedEvent {
  readonly number: number
  readonly event: EtcdEvent
  /** The unknown events that the server may have logged since its previous known event. */
  readonly skipped?: readonly UnknownEvent[]
}

/** The fields that are read from any event, including those that forks of etcd-io/raft add. */
export const AnyEvent = t.readonly(
  t.intersection([t.type({ name: t.string }), t.partial({ nid: t.unknown, msg: t.unknown })]),
)

export type UnknownEvent = t.TypeOf<typeof AnyEvent>

/** Distinguishes trace events from other lines that the same logger writes. */
export const EtcdLine = t.readonly(t.type({ tag: t.literal('trace'), event: t.unknown }))
