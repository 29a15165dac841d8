/**
 * The refinement mapping between the core and the specification. `alpha` converts a cluster of core
 * servers to values of the specification's variables, and `gamma` is its inverse.
 *
 * The mapping must be a bijection, or the core could keep state that is never compared. `conform`
 * asserts gamma(alpha(c)) = c for every state c that the core computes. Every explored state is
 * alpha of such a c, so alpha(gamma(s)) = s follows. Both directions work per server and per
 * message, which lets callers memoize them.
 */
import { match } from 'ts-pattern'
import type { Message } from '../raft/Message.ts'
import { appendAll, type Entry, startAfter, toEntries } from '../raft/Log.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Constants } from '../raft/Constants.ts'
import type { Role, Server, Snapshot } from '../raft/Server.ts'
import type { Interner } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import { variablesOf } from '../trace/Observe.ts'
import { type RoleTag, roleVariables, type Variables, variables } from '../trace/Variables.ts'
import type { Atoms } from './Atoms.ts'
import { alphaEach, type Bijection, gammaEach, sequenceOf } from './Bijection.ts'
import { type KindProjection, kindProjection, messageProjection } from './KindProjection.ts'
import { mappingOf, numberOf } from './ReadValue.ts'

/**
 * One value per server variable. The keys come from the core's types, so a field added to the core
 * fails to compile until it is mapped.
 */
type ServerValuesOf<A> = Readonly<Record<Exclude<keyof Server, 'id'> | keyof Variables, A>>

/**
 * Maps `valueOf` over every server variable. Written as an object literal for speed, because the
 * trace checker calls it on every step.
 */
export const serverValues = <A, B>(
  valueOf: (own: B) => A,
  of: ServerValuesOf<B>,
): ServerValuesOf<A> => ({
  currentTerm: valueOf(of.currentTerm),
  votedFor: valueOf(of.votedFor),
  log: valueOf(of.log),
  stored: valueOf(of.stored),
  snapshot: valueOf(of.snapshot),
  role: valueOf(of.role),
  commitIndex: valueOf(of.commitIndex),
  lastApplied: valueOf(of.lastApplied),
  machine: valueOf(of.machine),
  incoming: valueOf(of.incoming),
  heardFromLeader: valueOf(of.heardFromLeader),
  votesGranted: valueOf(of.votesGranted),
  leadershipTransfer: valueOf(of.leadershipTransfer),
  nextIndex: valueOf(of.nextIndex),
  matchIndex: valueOf(of.matchIndex),
  snapshotOffset: valueOf(of.snapshotOffset),
  roundEnd: valueOf(of.roundEnd),
  transferTarget: valueOf(of.transferTarget),
  readRound: valueOf(of.readRound),
  readIndex: valueOf(of.readIndex),
  readAcks: valueOf(of.readAcks),
  leaseWindow: valueOf(of.leaseWindow),
})

/** One server's TLA+ value for each variable. */
export type ServerValues = ServerValuesOf<Value>

export type ServerVariable = keyof ServerValues

export const serverVariables = Object.keys(
  serverValues(() => 0, {} as ServerValuesOf<unknown>),
) as readonly ServerVariable[]

/** Maps each variable name to itself, so that `serverValues` can iterate over the names. */
export const serverNames = Object.fromEntries(serverVariables.map((name) => [name, name])) as {
  readonly [V in ServerVariable]: V
}

/** The messages in flight. Each distinct message appears once, with its number of copies. */
export type InFlightMessages = readonly { readonly message: Message; readonly copies: number }[]

export interface ClusterState {
  readonly servers: Readonly<Record<ServerId, Server>>
  readonly network: InFlightMessages
}

/** A state of the specification, as a record with one TLA+ value per variable. */
export type SpecVariables = Readonly<Record<'messages' | ServerVariable, Value>>

/** A server's state in both representations. */
export interface ProjectedServer {
  readonly server: Server
  readonly values: ServerValues
}

export interface SpecProjection {
  readonly alphaMessage: (message: Message) => Value
  readonly gammaMessage: (value: Value) => Message
  /**
   * Both directions accept another state of the same server, such as the previous one. They are then
   * faster, because they convert only the fields that differ, and share the others with `similar`.
   */
  readonly alphaServer: (server: Server, similar?: ProjectedServer) => ServerValues
  readonly gammaServer: (id: ServerId, values: ServerValues, similar?: ProjectedServer) => Server
  readonly alphaNetwork: (network: InFlightMessages) => Value
  readonly gammaNetwork: (value: Value) => InFlightMessages
  readonly alpha: (cluster: ClusterState) => SpecVariables
  readonly gamma: (state: SpecVariables) => ClusterState
}

/**
 * Returns a function that builds the core's Role from a role name and a lookup of variable values.
 */
const roleProjection = ({ forEach }: KindProjection) => {
  const follower = forEach(roleVariables.Follower)
  const preCandidate = forEach(roleVariables.PreCandidate)
  const candidate = forEach(roleVariables.Candidate)
  const leader = forEach(roleVariables.Leader)
  return (role: RoleTag, valueOf: (name: keyof Variables) => Value): Role =>
    match(role)
      .with('Follower', (_tag) => ({ _tag, ...gammaEach(follower, valueOf) }))
      .with('PreCandidate', (_tag) => ({ _tag, ...gammaEach(preCandidate, valueOf) }))
      .with('Candidate', (_tag) => ({ _tag, ...gammaEach(candidate, valueOf) }))
      .with('Leader', (_tag) => ({ _tag, ...gammaEach(leader, valueOf) }))
      .exhaustive()
}

type ServerProjection = Pick<SpecProjection, 'alphaServer' | 'gammaServer'>

const alphaServerOf = (
  constants: Constants,
  kinds: KindProjection,
  storedLogs: Bijection<readonly (readonly Entry[])[]>,
): ServerProjection['alphaServer'] => {
  const { entries, snapshot, machine, incoming } = kinds
  const plain = kinds.forEach(variables)
  return (server, similar) => {
    const known = (field: keyof Server): ServerValues | undefined =>
      similar && similar.server[field] === server[field] ? similar.values : undefined
    const ofRole = known('role') ?? alphaEach(plain, variablesOf(constants, server))
    // Spreading `ofRole` instead would take longer than all the conversions.
    const values = serverValues((value) => value, ofRole as ServerValues)
    return Object.assign(values, {
      currentTerm: plain.currentTerm.alpha(server.currentTerm),
      votedFor: plain.votedFor.alpha(server.votedFor),
      commitIndex: plain.commitIndex.alpha(server.commitIndex),
      lastApplied: plain.lastApplied.alpha(server.lastApplied),
      log: known('log')?.log ?? entries.alpha(toEntries(server.log)),
      stored: known('stored')?.stored ?? storedLogs.alpha(server.stored.map(toEntries)),
      snapshot: known('snapshot')?.snapshot ?? snapshot.alpha(server.snapshot),
      machine: known('machine')?.machine ?? machine.alpha(server.machine),
      incoming: known('incoming')?.incoming ?? incoming.alpha(server.incoming),
    })
  }
}

/** The variables that make up the core's Role. */
const ROLE_VARIABLES = [
  'role',
  ...new Set(Object.values(roleVariables).flatMap((kinds) => Object.keys(kinds))),
] as readonly ServerVariable[]

const gammaServerOf = (
  kinds: KindProjection,
  storedLogs: Bijection<readonly (readonly Entry[])[]>,
): ServerProjection['gammaServer'] => {
  const { entries, snapshot, machine, incoming } = kinds
  const plain = kinds.forEach(variables)
  const gammaRole = roleProjection(kinds)
  const gammaLogs = (covered: Snapshot, values: ServerValues): Pick<Server, 'log' | 'stored'> => {
    const start = startAfter(covered.lastIncludedIndex, covered.lastIncludedTerm)
    return {
      log: appendAll(start, entries.gamma(values.log)),
      stored: storedLogs.gamma(values.stored).map((log) => appendAll(start, log)),
    }
  }
  return (id, values, similar) => {
    const known = (...names: readonly ServerVariable[]): Server | undefined =>
      names.every((name) => similar?.values[name] === values[name]) ? similar?.server : undefined
    const covered = known('snapshot')?.snapshot ?? snapshot.gamma(values.snapshot)
    const { log, stored } = known('snapshot', 'log', 'stored') ?? gammaLogs(covered, values)
    return {
      id,
      currentTerm: plain.currentTerm.gamma(values.currentTerm),
      votedFor: plain.votedFor.gamma(values.votedFor),
      log,
      stored,
      snapshot: covered,
      role:
        known(...ROLE_VARIABLES)?.role ??
        gammaRole(plain.role.gamma(values.role), (name) => values[name]),
      commitIndex: plain.commitIndex.gamma(values.commitIndex),
      lastApplied: plain.lastApplied.gamma(values.lastApplied),
      machine: known('machine')?.machine ?? machine.gamma(values.machine),
      incoming: known('incoming')?.incoming ?? incoming.gamma(values.incoming),
    }
  }
}

const networkProjection = (interner: Interner, { alpha, gamma }: Bijection<Message>) => ({
  alphaNetwork: (network: InFlightMessages): Value => {
    const copies = new Map(network.map(({ message, copies }) => [alpha(message), copies]))
    const domain = interner.set([...copies.keys()])
    return interner.fn(
      domain,
      domain.items.map((message) => copies.get(message) as number),
    )
  },
  gammaNetwork: (value: Value): InFlightMessages => {
    const { domain, images } = mappingOf(value)
    return domain.map((message, k) => ({
      message: gamma(message),
      copies: numberOf(images[k] as Value),
    }))
  },
})

/** Returns one server's value of a variable, given the server's index in `atoms.serverIds`. */
export const partOf = (variable: Value, serverIndex: number): Value => {
  const part = mappingOf(variable).images[serverIndex]
  if (part === undefined) throw new Error('expected a function over the servers')
  return part
}

const clusterProjection = (
  atoms: Atoms,
  interner: Interner,
  { alphaServer, gammaServer }: ServerProjection,
  { alphaNetwork, gammaNetwork }: ReturnType<typeof networkProjection>,
): Pick<SpecProjection, 'alpha' | 'gamma'> => ({
  alpha: ({ servers, network }) => {
    const parts = atoms.serverIds.map((id) => {
      const server = servers[id]
      if (server === undefined) throw new Error(`the cluster has no server ${id}`)
      return alphaServer(server)
    })
    const variable = (name: ServerVariable): Value =>
      interner.fn(
        atoms.serverSet,
        parts.map((values) => values[name]),
      )
    return { messages: alphaNetwork(network), ...serverValues(variable, serverNames) }
  },
  gamma: (state) => ({
    servers: Object.fromEntries(
      atoms.serverIds.map((id, serverIndex) => [
        id,
        gammaServer(
          id,
          serverValues((variable) => partOf(variable, serverIndex), state),
        ),
      ]),
    ),
    network: gammaNetwork(state.messages),
  }),
})

/**
 * Returns the mapping between the core and the given model. Its functions throw an Error for a
 * value that has no counterpart on the other side.
 */
export const projectionOf = (atoms: Atoms, interner: Interner): SpecProjection => {
  const kinds = kindProjection(atoms, interner)
  const messages = messageProjection(atoms, kinds, interner)
  const storedLogs = sequenceOf(interner, kinds.entries)
  const servers = {
    alphaServer: alphaServerOf(atoms.constants, kinds, storedLogs),
    gammaServer: gammaServerOf(kinds, storedLogs),
  }
  const network = networkProjection(interner, messages)
  return {
    alphaMessage: messages.alpha,
    gammaMessage: messages.gamma,
    ...servers,
    ...network,
    ...clusterProjection(atoms, interner, servers, network),
  }
}
