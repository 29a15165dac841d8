/**
 * alpha, from a cluster of the core to the values of the specification's variables, and gamma, its
 * inverse. Together they are a bijection, so that nothing can hide between the two sides: `conform`
 * asserts gamma(alpha(c)) = c for every c that the core computes. That alpha(gamma(s)) = s follows,
 * since every state s that it goes on from is alpha of such a c. Both work per server and per message,
 * so that a caller can remember the parts.
 */
import type { Message } from '../raft/Message.ts'
import { appendAll, startAfter, toEntries } from '../raft/Log.ts'
import type { Constants, Role, Server, ServerId } from '../raft/Server.ts'
import type { Interner } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import { variablesOf } from '../trace/observe.ts'
import { type RoleName, roleVariables, type Variables, variables } from '../trace/Variables.ts'
import type { Atoms } from './Atoms.ts'
import { alphaEach, type Bijection, gammaEach, sequenceOf } from './Bijection.ts'
import { type KindProjection, kindProjection, messageProjection } from './KindProjection.ts'
import { mappingOf, numberOf } from './readValue.ts'

/** What follows the server in the specification: what is added to the core is added here too. */
type ServerValuesOf<A> = Readonly<Record<Exclude<keyof Server, 'id'> | keyof Variables, A>>

/** What `valueOf` makes of each variable's own; a literal, since it is made for every step of a check. */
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

/** One server's part of each of these variables. */
export type ServerValues = ServerValuesOf<Value>

export type ServerVariable = keyof ServerValues

export const serverVariables = Object.keys(
  serverValues(() => 0, {} as ServerValuesOf<unknown>),
) as readonly ServerVariable[]

/** Each variable's name, under that name. */
export const serverNames = Object.fromEntries(serverVariables.map((name) => [name, name])) as {
  readonly [V in ServerVariable]: V
}

/** What is on its way: each message once, with the number of its copies. */
export type Network = readonly { readonly message: Message; readonly copies: number }[]

export interface ClusterState {
  readonly servers: Readonly<Record<ServerId, Server>>
  readonly network: Network
}

/** One value per variable of the specification. */
export type State = Readonly<Record<'messages' | ServerVariable, Value>>

export interface Projection {
  readonly alphaMessage: (message: Message) => Value
  readonly gammaMessage: (value: Value) => Message
  readonly alphaServer: (server: Server) => ServerValues
  readonly gammaServer: (id: ServerId, values: ServerValues) => Server
  readonly alphaNetwork: (network: Network) => Value
  readonly gammaNetwork: (value: Value) => Network
  readonly alpha: (cluster: ClusterState) => State
  readonly gamma: (state: State) => ClusterState
}

/** What a role holds; `valueOf` gives the value of a variable. */
const roleProjection = ({ forEach }: KindProjection) => {
  const follower = forEach(roleVariables.Follower)
  const preCandidate = forEach(roleVariables.PreCandidate)
  const candidate = forEach(roleVariables.Candidate)
  const leader = forEach(roleVariables.Leader)
  return (role: RoleName, valueOf: (name: keyof Variables) => Value): Role => {
    switch (role) {
      case 'Follower':
        return { _tag: role, ...gammaEach(follower, valueOf) }
      case 'PreCandidate':
        return { _tag: role, ...gammaEach(preCandidate, valueOf) }
      case 'Candidate':
        return { _tag: role, ...gammaEach(candidate, valueOf) }
      case 'Leader':
        return { _tag: role, ...gammaEach(leader, valueOf) }
    }
  }
}

type ServerProjection = Pick<Projection, 'alphaServer' | 'gammaServer'>

export const serverProjection = (
  constants: Constants,
  kinds: KindProjection,
  interner: Interner,
): ServerProjection => {
  const { entries, snapshot, machine, incoming } = kinds
  const plain = kinds.forEach(variables)
  const gammaRole = roleProjection(kinds)
  const stored = sequenceOf(interner, entries)
  return {
    alphaServer: (server) =>
      Object.assign(alphaEach(plain, variablesOf(constants, server)), {
        log: entries.alpha(toEntries(server.log)),
        stored: stored.alpha(server.stored.map(toEntries)),
        snapshot: snapshot.alpha(server.snapshot),
        machine: machine.alpha(server.machine),
        incoming: incoming.alpha(server.incoming),
      }),
    gammaServer: (id, values) => {
      const covered = snapshot.gamma(values.snapshot)
      const start = startAfter(covered.lastIncludedIndex, covered.lastIncludedTerm)
      return {
        id,
        currentTerm: plain.currentTerm.gamma(values.currentTerm),
        votedFor: plain.votedFor.gamma(values.votedFor),
        log: appendAll(start, entries.gamma(values.log)),
        stored: stored.gamma(values.stored).map((log) => appendAll(start, log)),
        snapshot: covered,
        role: gammaRole(plain.role.gamma(values.role), (name) => values[name]),
        commitIndex: plain.commitIndex.gamma(values.commitIndex),
        lastApplied: plain.lastApplied.gamma(values.lastApplied),
        machine: machine.gamma(values.machine),
        incoming: incoming.gamma(values.incoming),
      }
    },
  }
}

const networkProjection = (interner: Interner, { alpha, gamma }: Bijection<Message>) => ({
  alphaNetwork: (network: Network): Value => {
    const copies = new Map(network.map(({ message, copies }) => [alpha(message), copies]))
    const domain = interner.set([...copies.keys()])
    return interner.fn(
      domain,
      domain.items.map((message) => copies.get(message) as number),
    )
  },
  gammaNetwork: (value: Value): Network => {
    const { domain, images } = mappingOf(value)
    return domain.map((message, k) => ({
      message: gamma(message),
      copies: numberOf(images[k] as Value),
    }))
  },
})

/** The part of one server, by its place among `atoms.serverIds`, of a variable. */
export const partOf = (variable: Value, place: number): Value => {
  const part = mappingOf(variable).images[place]
  if (part === undefined) throw new Error('expected a function of the servers')
  return part
}

const clusterProjection = (
  atoms: Atoms,
  interner: Interner,
  { alphaServer, gammaServer }: ServerProjection,
  { alphaNetwork, gammaNetwork }: ReturnType<typeof networkProjection>,
): Pick<Projection, 'alpha' | 'gamma'> => ({
  alpha: ({ servers, network }) => {
    const parts = atoms.serverIds.map((id) => {
      const server = servers[id]
      if (server === undefined) throw new Error(`the cluster has no server ${id}`)
      return alphaServer(server)
    })
    const whole = (name: ServerVariable): Value =>
      interner.fn(
        atoms.serverSet,
        parts.map((values) => values[name]),
      )
    return { messages: alphaNetwork(network), ...serverValues(whole, serverNames) }
  },
  gamma: (state) => ({
    servers: Object.fromEntries(
      atoms.serverIds.map((id, place) => [
        id,
        gammaServer(
          id,
          serverValues((whole) => partOf(whole, place), state),
        ),
      ]),
    ),
    network: gammaNetwork(state.messages),
  }),
})

/**
 * The projection between the core and a model of the specification.
 *
 * All of its functions throw an Error for what has no counterpart on the other side.
 */
export const projectionOf = (atoms: Atoms, interner: Interner): Projection => {
  const kinds = kindProjection(atoms, interner)
  const messages = messageProjection(atoms, kinds, interner)
  const servers = serverProjection(atoms.constants, kinds, interner)
  const network = networkProjection(interner, messages)
  return {
    alphaMessage: messages.alpha,
    gammaMessage: messages.gamma,
    ...servers,
    ...network,
    ...clusterProjection(atoms, interner, servers, network),
  }
}
