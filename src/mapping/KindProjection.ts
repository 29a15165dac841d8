/**
 * Defines a bijection between core values and TLA+ values for each kind of value in
 * `trace/Variables.ts`. The conversions for messages and server variables are built from these.
 */
import type { Configuration } from '../raft/Configuration.ts'
import {
  type CommandEntry,
  type ConfigurationEntry,
  type Entry,
  isConfigurationEntry,
  isRegistration,
  isSessionRequest,
  type RegistrationEntry,
  type SessionRequestEntry,
} from '../raft/Log.ts'
import type { Message } from '../raft/Message.ts'
import type { IncomingSnapshot, PerPeer, Snapshot } from '../raft/Server.ts'
import type { Json } from '../raft/EncodedMachine.ts'
import type { AppliedState, Session, SnapshotChunk } from '../raft/StateMachine.ts'
import type { Interner } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import {
  allMessageFields,
  forEachKind,
  type ValueKind,
  type ValueKinds,
  messageFields,
  messageTypes,
} from '../trace/Variables.ts'
import type { Names } from './Atoms.ts'
import {
  type Bijection,
  type Bijections,
  flag,
  number,
  orNil,
  recordOf,
  sequenceOf,
} from './Bijection.ts'
import { fieldOf, mappingOf, numberOf, textOf } from './ReadValue.ts'
import { clientIdOf, clientValue, sessionsOf, tableOf } from './Sessions.ts'

/** The core's client IDs are numbers. Those of a trace may also be strings, and take the same conversions. */
const clientProjection = (interner: Interner): Bijection<number> => ({
  alpha: (id) => clientValue(interner, id),
  gamma: (value) => clientIdOf(value) as number,
})

const entryProjection = (
  { nil, command }: Names,
  configuration: Bijection<Configuration>,
  interner: Interner,
): Bijection<Entry> => {
  const always: Bijection<true> = { alpha: () => true, gamma: () => true }
  const change = recordOf<ConfigurationEntry>(interner, { term: number, configuration })
  const registration = recordOf<RegistrationEntry>(interner, { term: number, registration: always })
  const ofSession = recordOf<SessionRequestEntry>(interner, {
    term: number,
    value: command,
    clientId: clientProjection(interner),
    sequenceNum: number,
  })
  const plain = recordOf<CommandEntry>(interner, { term: number, value: orNil(nil, command) })
  return {
    alpha: (entry) => {
      if (isConfigurationEntry(entry)) return change.alpha(entry)
      if (isRegistration(entry)) return registration.alpha(entry)
      return isSessionRequest(entry) ? ofSession.alpha(entry) : plain.alpha(entry)
    },
    gamma: (value) =>
      ([change, registration, ofSession].find(({ is }) => is(value)) ?? plain).gamma(value),
  }
}

/**
 * Converts the state machine's state. The specification models it as a register holding a command.
 */
const stateProjection = ({ nil, command }: Names): Bijection<Json> => {
  const register = orNil(nil, command)
  return {
    alpha: (state) => {
      if (state !== null && typeof state !== 'string')
        throw new Error(
          'the state machine must hold a string or null, because the specification models a register',
        )
      return register.alpha(state)
    },
    gamma: register.gamma,
  }
}

/**
 * Converts client sessions. The specification uses a function from client ID to session, and the
 * core uses a list ordered from least to most recently used.
 */
const sessionProjection = (
  response: Bijection<Json>,
  interner: Interner,
): Bijection<readonly Session[]> => {
  const session = recordOf<Required<Omit<Session, 'clientId'>>>(interner, {
    sequenceNum: number,
    response,
    lastIndex: number,
  })
  return {
    alpha: (sessions) =>
      tableOf(interner, new Map(sessions.map((each) => [each.clientId, each])), (each) =>
        session.alpha({ response: null, ...each }),
      ),
    gamma: (value) => {
      const sessions = Array.from(sessionsOf(value), ([clientId, each]): Session => ({
        clientId: clientId as number,
        ...session.gamma(each),
      }))
      return sessions.toSorted((a, b) => a.lastIndex - b.lastIndex)
    },
  }
}

/**
 * The specification's value for `incoming` when no snapshot is being received. The core uses null.
 */
const noIncomingSnapshot: IncomingSnapshot = { term: 0, lastIncludedIndex: 0, data: [] }

const snapshotProjection = (
  names: Names,
  configuration: Bijection<Configuration>,
  interner: Interner,
) => {
  const state = stateProjection(names)
  const sessions = sessionProjection(state, interner)
  const machine = recordOf<AppliedState>(interner, { state, sessions })
  const ofState = recordOf<Pick<AppliedState, 'state'>>(interner, { state })
  const ofSessions = recordOf<Pick<AppliedState, 'sessions'>>(interner, { sessions })
  const data = sequenceOf<SnapshotChunk>(interner, {
    alpha: (chunk) => ('state' in chunk ? ofState.alpha(chunk) : ofSessions.alpha(chunk)),
    gamma: (value) => (ofState.is(value) ? ofState : ofSessions).gamma(value),
  })
  const incomingRecord = recordOf<IncomingSnapshot>(interner, {
    term: number,
    lastIncludedIndex: number,
    data,
  })
  const incoming: Bijection<IncomingSnapshot | null> = {
    alpha: (part) => incomingRecord.alpha(part ?? noIncomingSnapshot),
    gamma: (value) => {
      const part = incomingRecord.gamma(value)
      return part.lastIncludedIndex === 0 ? null : part
    },
  }
  return {
    machine,
    data,
    incoming,
    snapshot: recordOf<Snapshot>(interner, {
      lastIncludedIndex: number,
      lastIncludedTerm: number,
      configuration,
      machine,
    }),
  }
}

/**
 * Converts a per-peer variable, such as nextIndex, to and from a function over the other servers.
 */
const peerProjection = ({ server }: Names, interner: Interner): Bijection<PerPeer<number>> => ({
  alpha: (ofPeers) => {
    const byPeer = new Map(Object.entries(ofPeers).map(([id, n]) => [server.alpha(id), n]))
    const peers = interner.set([...byPeer.keys()])
    return interner.fn(
      peers,
      peers.items.map((peer) => byPeer.get(peer) as number),
    )
  },
  gamma: (value) => {
    const { domain, images } = mappingOf(value)
    const pairs = domain.map(
      (peer, k) => [server.gamma(peer), numberOf(images[k] as Value)] as const,
    )
    return Object.fromEntries(pairs.toSorted(([a], [b]) => (a < b ? -1 : 1)))
  },
})

const nameProjection = (names: readonly string[], interner: Interner): Bijection => ({
  alpha: interner.string,
  gamma: (value) => {
    const name = textOf(value)
    if (!names.includes(name))
      throw new Error(`unknown value ${name}, expected one of ${names.join(', ')}`)
    return name
  },
})

/**
 * Returns the bijections for every kind of value, and for entries, snapshots, and state machines.
 */
export const kindProjection = (names: Names, interner: Interner) => {
  // A record prints its fields in the order in which their names were first interned. Intern the
  // message field names now, so that messages print with type, source, dest, and term first.
  ;['type', 'source', 'dest', 'term', ...Object.keys(allMessageFields)].forEach(interner.string)
  const { nil, server, servers } = names
  const configuration = recordOf<Configuration>(interner, {
    voters: servers,
    newVoters: servers,
    learners: servers,
  })
  const entry = entryProjection(names, configuration, interner)
  const entries = sequenceOf(interner, entry)
  const snapshots = snapshotProjection(names, configuration, interner)
  const byKind = {
    number,
    flag,
    server: orNil(nil, server),
    servers,
    perPeer: peerProjection(names, interner),
    configuration,
    entries,
    data: snapshots.data,
  }
  const ofKind = (of: ValueKind<unknown>) =>
    (of.kind === 'name'
      ? nameProjection(of.names, interner)
      : byKind[of.kind]) as Bijection<unknown>
  return {
    ...snapshots,
    configuration,
    entry,
    entries,
    ofKind,
    /**
     * Given the kind of value in each field of a record, returns each field's converter between
     * core values and TLA+ values.
     */
    forEach: <A extends object>(kinds: ValueKinds<A>) =>
      forEachKind(kinds, ofKind) as Bijections<A>,
  }
}

export type KindProjection = ReturnType<typeof kindProjection>

export const messageProjection = (
  { server }: Names,
  { forEach }: KindProjection,
  interner: Interner,
): Bijection<Message> => {
  const byType = new Map(
    messageTypes.map((type) => [
      type as string,
      recordOf<object>(interner, {
        type: nameProjection([type], interner),
        source: server,
        dest: server,
        term: number,
        ...forEach(messageFields[type]),
      }) as Bijection<Message>,
    ]),
  )
  const ofType = (type: string): Bijection<Message> => {
    const found = byType.get(type)
    if (found === undefined) throw new Error(`unknown message type ${type}`)
    return found
  }
  return {
    alpha: (message) => ofType(message.type).alpha(message),
    gamma: (value) => ofType(textOf(fieldOf(value, 'type'))).gamma(value),
  }
}
