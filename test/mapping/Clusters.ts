/**
 * Generates arbitrary three-server cluster states. The mapping must also handle unreachable states.
 */
import * as fc from 'fast-check'
import type { ClusterState } from '../../src/mapping/Projection.ts'
import { appendAll, type Entry, startAfter } from '../../src/raft/Log.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import type { IncomingSnapshot, Role, Server, Snapshot } from '../../src/raft/Server.ts'
import type { AppliedState, Session, SnapshotChunk } from '../../src/raft/StateMachine.ts'
import {
  forEachKind,
  type ValueKind,
  type ValueKinds,
  messageFields,
  messageTypes,
  roleVariables,
} from '../../src/trace/Variables.ts'

/** Generates records with the standard object prototype, so that they equal object literals. */
const plain = <T>(model: { [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<T> =>
  fc.record(model, { noNullPrototype: true })

const ids = ['s1', 's2', 's3'] as const
const id: fc.Arbitrary<ServerId> = fc.constantFrom(...ids)
const small = fc.nat({ max: 5 })

const servers = fc.subarray([...ids])

const configuration = plain({ voters: servers, newVoters: servers, learners: servers })
const state = fc.constantFrom('x', 'y', null)
const session: fc.Arbitrary<Session> = plain({
  clientId: fc.integer({ min: 1, max: 5 }),
  sequenceNum: small,
  response: state,
  lastIndex: small,
})
/** Generates sessions with distinct client IDs and strictly increasing lastIndex. */
const sessions = fc
  .uniqueArray(session, { maxLength: 3, selector: ({ clientId }) => clientId })
  .map((drawn) => drawn.map((one, k) => ({ ...one, lastIndex: one.lastIndex + 6 * k })))
const machine: fc.Arbitrary<AppliedState> = plain({ state, sessions })
const chunk: fc.Arbitrary<SnapshotChunk> = fc.oneof(plain({ sessions }), plain({ state }))
const data = fc.array(chunk, { maxLength: 2 })

const entry: fc.Arbitrary<Entry> = fc.oneof(
  plain({ term: small, value: fc.constantFrom('x', 'y', null) }),
  plain({
    term: small,
    configuration,
  }),
  plain({ term: small, registration: fc.constant(true as const) }),
  plain({
    term: small,
    value: fc.constantFrom('x', 'y'),
    clientId: small,
    sequenceNum: small,
  }),
)
const entries = fc.array(entry, { maxLength: 4 })

const ofPeers = (self: ServerId) =>
  plain(Object.fromEntries(ids.filter((other) => other !== self).map((peer) => [peer, small])))

const ofKind = (of: ValueKind<unknown>, self: ServerId): fc.Arbitrary<unknown> =>
  of.kind === 'name'
    ? fc.constantFrom(...of.names)
    : {
        number: small,
        flag: fc.boolean(),
        server: fc.option(id),
        servers,
        perPeer: ofPeers(self),
        entries,
        configuration,
        data,
      }[of.kind]

/** Generates a value for each variable of a role or each field of a message. */
const ofKinds = <A extends object>(kinds: ValueKinds<A>, self: ServerId): fc.Arbitrary<object> =>
  plain<Readonly<Record<keyof A, unknown>>>(forEachKind(kinds, (kind) => ofKind(kind, self)))

const role = (self: ServerId): fc.Arbitrary<Role> =>
  fc.oneof(
    ...Object.entries(roleVariables).map(([_tag, kinds]) =>
      ofKinds<object>(kinds, self).map((ofRole) => ({ _tag, ...ofRole }) as Role),
    ),
  )

const snapshot: fc.Arbitrary<Snapshot> = plain({
  lastIncludedIndex: small,
  lastIncludedTerm: small,
  configuration,
  machine,
})

const incoming: fc.Arbitrary<IncomingSnapshot> = plain({
  term: small,
  lastIncludedIndex: fc.integer({ min: 1, max: 5 }),
  data,
})

const server = (self: ServerId): fc.Arbitrary<Server> =>
  plain({
    id: fc.constant(self),
    currentTerm: small,
    votedFor: fc.option(id),
    log: entries,
    stored: fc.array(entries, { maxLength: 3 }),
    snapshot,
    role: role(self),
    commitIndex: small,
    lastApplied: small,
    machine,
    incoming: fc.option(incoming),
  }).map((parts) => {
    const { lastIncludedIndex, lastIncludedTerm } = parts.snapshot
    const start = startAfter(lastIncludedIndex, lastIncludedTerm)
    const logOf = (kept: readonly Entry[]) => appendAll(start, kept)
    return { ...parts, log: logOf(parts.log), stored: parts.stored.map(logOf) }
  })

const envelope = plain({ source: id, dest: id, term: small })

export const message: fc.Arbitrary<Message> = fc.oneof(
  ...messageTypes.map((type) =>
    fc
      .tuple(envelope, ofKinds<object>(messageFields[type], 's1'))
      .map(([common, fields]) => ({ type, ...common, ...fields }) as Message),
  ),
)

const copies = plain({ message, copies: fc.integer({ min: 1, max: 3 }) })

export const cluster: fc.Arbitrary<ClusterState> = plain({
  servers: plain({ s1: server('s1'), s2: server('s2'), s3: server('s3') }),
  network: fc.uniqueArray(copies, {
    maxLength: 4,
    selector: (sent) => JSON.stringify(sent.message),
  }),
})
