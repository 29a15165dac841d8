/**
 * The events that `go.etcd.io/raft/v3` logs when it is built with the `with_tla` tag. Each line
 * holds one event of one server. Keys that the logger adds, such as a level or timestamp, are
 * ignored.
 */
import * as t from 'io-ts'
import { list, text, type Codec } from '../Codec.ts'
import { Integer, Natural } from '../Observed.ts'
import { MAX_SERVERS } from '../RaftTrace.ts'

/** Wraps a raft-trace codec as an io-ts type, so that etcd logs are subject to the same limits. */
const asInTrace = <A>({ name, is, validate }: Codec<A>): t.Type<A> =>
  new t.Type<A>(name, is, validate, t.identity)

const Term = asInTrace(Natural)
/** An index that has wrapped around is negative. */
const Index = asInTrace(Integer)
const Servers = asInTrace(list(text('a server ID (a string)'), { max: MAX_SERVERS }))

/**
 * A message, with etcd's field names. `index` is prevLogIndex in MsgApp, matchIndex in a successful
 * MsgAppResp, and lastLogIndex in MsgVote.
 */
const EtcdMessage = t.readonly(
  t.type({
    type: t.string,
    term: Term,
    from: t.string,
    to: t.string,
    /** The number of entries. For a snapshot, the last index that it covers. */
    entries: asInTrace(Natural),
    logTerm: Term,
    index: Index,
    commit: Index,
    reject: t.boolean,
  }),
)

export type EtcdMessage = t.TypeOf<typeof EtcdMessage>

const Change = t.readonly(t.type({ nid: t.string, action: t.string }))

export const EtcdEvent = t.readonly(
  t.intersection([
    t.type({
      name: t.string,
      /** The ID of the server that logged the event. */
      nid: t.string,
      state: t.readonly(t.type({ term: Term, vote: t.string, commit: Index })),
      role: t.string,
      /** The index of the last log entry. */
      log: Index,
      /**
       * The incoming and outgoing voters. The second list is empty except during joint consensus.
       */
      conf: t.readonly(t.tuple([Servers, Servers])),
    }),
    t.partial({
      msg: EtcdMessage,
      prop: t.partial({
        cc: t.partial({ changes: t.readonlyArray(Change), newconf: Servers }),
      }),
    }),
  ]),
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
