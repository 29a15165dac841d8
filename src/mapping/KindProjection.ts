/** What each kind of value is in the specification; from it follow messages and the variables of a server. */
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
import type { AppliedState, Json, Session, SnapshotChunk } from '../raft/StateMachine.ts'
import type { Interner } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import {
  allMessageFields,
  forEachKind,
  type Kind,
  type Kinds,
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
import { fieldOf, mappingOf, numberMappingOf, numberOf, textOf } from './readValue.ts'

const entryProjection = (
  { nil, command }: Names,
  configuration: Bijection<Configuration>,
  interner: Interner,
): Bijection<Entry> => {
  const always: Bijection<true> = { alpha: () => true, gamma: () => true }
  const change = recordOf<ConfigurationEntry>(interner, { term: number, configuration })
  const opening = recordOf<RegistrationEntry>(interner, { term: number, registration: always })
  const ofSession = recordOf<SessionRequestEntry>(interner, {
    term: number,
    value: command,
    clientId: number,
    sequenceNum: number,
  })
  const plain = recordOf<CommandEntry>(interner, { term: number, value: orNil(nil, command) })
  return {
    alpha: (entry) => {
      if (isConfigurationEntry(entry)) return change.alpha(entry)
      if (isRegistration(entry)) return opening.alpha(entry)
      return isSessionRequest(entry) ? ofSession.alpha(entry) : plain.alpha(entry)
    },
    gamma: (value) =>
      ([change, opening, ofSession].find(({ is }) => is(value)) ?? plain).gamma(value),
  }
}

/** The specification's state machine is a register that holds a command. */
const stateProjection = ({ nil, command }: Names): Bijection<Json> => {
  const held = orNil(nil, command)
  return {
    alpha: (state) => {
      if (state !== null && typeof state !== 'string')
        throw new Error('the specification knows a register only')
      return held.alpha(state)
    },
    gamma: held.gamma,
  }
}

/** A function from each client's id to its session; in the core a list, by when it was used. */
const sessionProjection = (
  response: Bijection<Json>,
  interner: Interner,
): Bijection<readonly Session[]> => {
  const session = recordOf<Omit<Session, 'clientId'>>(interner, {
    sequenceNum: number,
    response,
    lastIndex: number,
  })
  return {
    alpha: (sessions) => {
      const byId = sessions.toSorted((a, b) => a.clientId - b.clientId)
      return interner.fn(
        interner.set(byId.map(({ clientId }) => clientId)),
        byId.map(session.alpha),
      )
    },
    gamma: (value) => {
      const { domain, images } = numberMappingOf(value)
      const sessions = domain.map((clientId, k): Session => ({
        clientId,
        ...session.gamma(images[k] as Value),
      }))
      return sessions.toSorted((a, b) => a.lastIndex - b.lastIndex)
    },
  }
}

/** Where no part of a snapshot has arrived. */
const noneComing: IncomingSnapshot = { lastIncludedIndex: 0, lastIncludedTerm: 0, data: [] }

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
    alpha: (piece) => ('state' in piece ? ofState.alpha(piece) : ofSessions.alpha(piece)),
    gamma: (value) => (ofState.is(value) ? ofState : ofSessions).gamma(value),
  })
  const ofLog = { lastIncludedIndex: number, lastIncludedTerm: number }
  const coming = recordOf<IncomingSnapshot>(interner, { ...ofLog, data })
  const incoming: Bijection<IncomingSnapshot | null> = {
    alpha: (part) => coming.alpha(part ?? noneComing),
    gamma: (value) => {
      const part = coming.gamma(value)
      return part.lastIncludedIndex === 0 ? null : part
    },
  }
  return {
    machine,
    data,
    incoming,
    snapshot: recordOf<Snapshot>(interner, { ...ofLog, configuration, machine }),
  }
}

/** Functions of the other servers. */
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
    if (!names.includes(name)) throw new Error(`${name} is none of ${names.join(', ')}`)
    return name
  },
})

/** For every kind, and for what is no variable or field of its own. */
export const kindProjection = (names: Names, interner: Interner) => {
  // A record is shown in the order in which the names of its fields were met.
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
  const ofKind = (of: Kind<unknown>) =>
    (of.kind === 'name'
      ? nameProjection(of.names, interner)
      : byKind[of.kind]) as Bijection<unknown>
  return {
    ...snapshots,
    configuration,
    entry,
    entries,
    ofKind,
    /** A translation for each variable or field. */
    forEach: <A extends object>(kinds: Kinds<A>) => forEachKind(kinds, ofKind) as Bijections<A>,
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
        ...{ source: server, dest: server, term: number },
        ...forEach(messageFields[type]),
      }) as Bijection<Message>,
    ]),
  )
  const ofType = (type: string): Bijection<Message> => {
    const found = byType.get(type)
    if (found === undefined) throw new Error(`no message has the type ${type}`)
    return found
  }
  return {
    alpha: (message) => ofType(message.type).alpha(message),
    gamma: (value) => ofType(textOf(fieldOf(value, 'type'))).gamma(value),
  }
}
