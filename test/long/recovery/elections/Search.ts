/**
 * Enumerates the combinations of logs that a model can reach, and looks for a dead end: a state in which
 * some servers are a quorum, but cannot elect a leader without the others. Random runs rarely reach one.
 *
 * Only the latest leader acts. There are no snapshots, lost writes or restarts that reset commitIndex.
 */
import assert from 'node:assert/strict'
import type { Constants } from '../../../../src/raft/Constants.ts'
import { initialServer } from '../../../../src/raft/Disk.ts'
import { mayCampaign } from '../../../../src/raft/LeaderElection.ts'
import { isConfigurationEntry, lastTerm, toEntries } from '../../../../src/raft/Log.ts'
import { defaultPolicy } from '../../../../src/raft/Policy.ts'
import { isQuorum } from '../../../../src/raft/Quorum.ts'
import type { ServerId, Term } from '../../../../src/raft/Scalars.ts'
import { constantsOf, type Server } from '../../../../src/raft/Server.ts'
import { configurationOf, configurationUpTo } from '../../../../src/raft/ServerConfiguration.ts'
import { step } from '../../../../src/raft/step.ts'
import { mustMakeProgress } from '../majority/Survivors.ts'
import type { ElectionModel } from './Models.ts'
import {
  acknowledge,
  appendCommand,
  asFollower,
  elect,
  lastMatch,
  nonEmptySubsets,
  replicate,
  startChange,
} from './Moves.ts'
import { describeReplica, newReplicaTable, type Replica } from './Replicas.ts'

interface State {
  readonly replicas: readonly Replica[]
  readonly term: Term
  readonly changesLeft: number
  readonly commandsLeft: number
}

const idsOf = (servers: readonly Server[]): readonly ServerId[] => servers.map(({ id }) => id)

const serversIn = ({ replicas }: State): readonly Server[] => replicas.map(({ server }) => server)

/** Returns true if `s` may campaign, and its log is up-to-date enough for a quorum in `live` (§5.4.1). */
const canWin = (constants: Constants, s: Server, live: readonly Server[]): boolean => {
  const wouldVote = ({ log }: Server): boolean =>
    lastTerm(log) === lastTerm(s.log) ? log.length <= s.log.length : lastTerm(log) < lastTerm(s.log)
  return (
    mayCampaign(constants, s) &&
    isQuorum(configurationOf(constants, s), idsOf(live.filter(wouldVote)))
  )
}

/** Returns servers that the majority check would require to make progress, but of which none can win. */
const findStuckQuorum = (constants: Constants, servers: readonly Server[]) => {
  const mostCommitted = servers.reduce((a, b) => (b.commitIndex > a.commitIndex ? b : a))
  const committed = configurationUpTo(mostCommitted, mostCommitted.commitIndex)
  return nonEmptySubsets(servers).find(
    (live) =>
      isQuorum(committed, idsOf(live)) &&
      !live.some((s) => canWin(constants, s, live)) &&
      mustMakeProgress({
        constants,
        policy: defaultPolicy,
        rules: undefined,
        servers: new Map(live.map((s) => [s.id, s])),
        network: [],
        mostCommitted,
      }),
  )
}

/**
 * Returns true if `peer` is a learner that could have completed a catch-up round. A round covers at least
 * the log with which the leader began its term, and the entry that added the learner.
 */
const couldBeCaughtUp = (constants: Constants, leader: Server, peer: Server): boolean => {
  if (!configurationOf(constants, leader).learners.includes(peer.id)) return false
  const entries = toEntries(leader.log)
  const inherited = entries.filter(({ term }) => term < leader.currentTerm).length
  const shared = entries.slice(0, lastMatch(leader.log, peer.log))
  return (
    shared.length >= inherited + (constants.options.LeaderNoOp ? 1 : 0) &&
    shared
      .filter(isConfigurationEntry)
      .some(({ configuration }) => configuration.learners.includes(peer.id))
  )
}

/** Returns a state for each result of a move that changes `replica`. See `Replica.after`. */
const afterMove = (
  state: State,
  replica: Replica,
  ...move: Parameters<Replica['after']>
): readonly State[] =>
  replica
    .after(...move)
    .filter((result) => result !== replica)
    .map((result) => ({
      ...state,
      replicas: state.replicas.map((each) => (each === replica ? result : each)),
    }))

/** Returns the states in which a server has won the next term. */
const afterElection = (constants: Constants, state: State): readonly State[] => {
  const term = state.term + 1
  const replicas = state.replicas.flatMap((each) => each.after('follow', (s) => [asFollower(s, 0)]))
  const leaderless = { ...state, replicas, term }
  return replicas
    .filter(({ server }) => canWin(constants, server, serversIn(leaderless)))
    .flatMap((winner) =>
      afterMove(leaderless, winner, `win ${term}`, (s) => [elect(constants, s, term)]),
    )
}

/** Yields the states in which the leader has replicated, committed or appended entries. */
function* afterLeaderMove(constants: Constants, state: State): Generator<State> {
  const leader = state.replicas.find(({ server }) => server.role._tag === 'Leader')
  if (leader === undefined) return
  const { log, commitIndex } = leader.server
  const followers = state.replicas.filter((each) => each !== leader)
  const peers = followers.map(({ server }) => server)

  for (const follower of followers)
    yield* afterMove(state, follower, leader, (s) => replicate(constants, leader.server, s))
  for (let index = commitIndex + 1; index <= log.length; index++) {
    const ids = idsOf(peers.filter((peer) => lastMatch(log, peer.log) >= index))
    const key = `acknowledge ${index} ${ids.join()}`
    yield* afterMove(state, leader, key, (s) => [acknowledge(constants, s, ids, index)])
  }
  if (state.changesLeft > 0) {
    const ids = idsOf(peers.filter((peer) => couldBeCaughtUp(constants, leader.server, peer)))
    const counted = { ...state, changesLeft: state.changesLeft - 1 }
    yield* afterMove(counted, leader, `change ${ids.join()}`, (s) => startChange(constants, s, ids))
  }
  if (state.commandsLeft > 0) {
    const counted = { ...state, commandsLeft: state.commandsLeft - 1 }
    yield* afterMove(counted, leader, 'command', (s) => appendCommand(constants, s))
  }
}

/** Returns the servers after the first one has won term 1 and added the learners. */
const initialServers = (constants: Constants, learners: readonly ServerId[]): readonly Server[] => {
  const [first = assert.fail('no servers'), ...peers] = constants.servers.map((id) =>
    initialServer(constants, id),
  )
  const elected = elect(constants, first, 1)
  if (learners.length === 0) return [elected, ...peers]
  const commitAll = (s: Server): Server => acknowledge(constants, s, idsOf(peers), s.log.length)
  const leader = learners.reduce(
    (s, server) => commitAll(step(constants, s, { _tag: 'AddLearner', server }).server),
    commitAll(elected),
  )
  assert.deepEqual(configurationOf(constants, leader).learners, learners)
  return [leader, ...peers.map((peer) => replicate(constants, leader, peer).at(-1) ?? peer)]
}

/** Searches breadth first. Returns the number of states, and a line per server of the first dead end. */
export const searchModel = (
  model: ElectionModel,
): { readonly states: number; readonly deadEnd: readonly string[] | null } => {
  const { options, voters, learners = 0, spares = 0, terms, changes, commands = 0 } = model
  const ids = Array.from({ length: voters + learners + spares }, (_, k) => `s${k + 1}`)
  const initialVoters = ids.slice(0, voters)
  const initialLearners = ids.slice(voters, voters + learners)
  const constants = constantsOf(ids, { options, initialVoters })
  const table = newReplicaTable([initialVoters, initialLearners, ids.slice(voters + learners)])

  const states = new Map<string, State>()
  const add = (state: State): void => {
    const key = [
      table.keyOf(state.replicas),
      state.term,
      state.changesLeft,
      state.commandsLeft,
    ].join()
    if (!states.has(key)) states.set(key, state)
  }
  const replicas = initialServers(constants, initialLearners).map(table.replicaOf)
  add({ replicas, term: 1, changesLeft: changes, commandsLeft: commands })

  // The iterator also visits the states that the loop adds.
  for (const state of states.values()) {
    const servers = serversIn(state)
    const live = findStuckQuorum(constants, servers)
    if (live !== undefined) {
      const deadEnd = servers.map((s) => describeReplica(s) + (live.includes(s) ? '' : ', down'))
      return { states: states.size, deadEnd }
    }
    if (state.term < terms) for (const next of afterElection(constants, state)) add(next)
    for (const next of afterLeaderMove(constants, state)) add(next)
  }
  return { states: states.size, deadEnd: null }
}
