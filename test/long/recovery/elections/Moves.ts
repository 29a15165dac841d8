/**
 * The changes to a single server from which the search builds its runs. The real `step` appends, sends,
 * accepts and commits entries. In place of a network, these functions supply the votes, acknowledgments
 * and catch-up rounds, and their caller checks that the other servers' logs justify them.
 */
import assert from 'node:assert/strict'
import { isLeaving } from '../../../../src/host/MembershipChange.ts'
import type { Constants } from '../../../../src/raft/Constants.ts'
import type { Event } from '../../../../src/raft/Event.ts'
import { type Log, termAt } from '../../../../src/raft/Log.ts'
import type { Message } from '../../../../src/raft/Message.ts'
import type { Index, ServerId, Term } from '../../../../src/raft/Scalars.ts'
import {
  follower,
  forEachPeer,
  type Leader,
  type Server,
  withPeers,
} from '../../../../src/raft/Server.ts'
import type { Policy } from '../../../../src/raft/Policy.ts'
import { step } from '../../../../src/raft/step.ts'

const heartbeat: Event = { _tag: 'HeartbeatTimeout' }

export const nonEmptySubsets = <A>(items: readonly A[]): readonly (readonly A[])[] =>
  items.reduce<A[][]>((sets, item) => [...sets, [item], ...sets.map((set) => [...set, item])], [])

/** Returns the last index at which both logs have the same term, and therefore the same prefix (§5.3). */
export const lastMatch = (a: Log, b: Log): Index => {
  let index = Math.min(a.length, b.length)
  while (termAt(a, index) !== termAt(b, index)) index--
  return index
}

export const asFollower = (s: Server, currentTerm: Term): Server => ({
  ...s,
  currentTerm,
  votedFor: null,
  role: follower,
})

const receive = (constants: Constants, s: Server, message: Message): Server =>
  step(constants, s, { _tag: 'Receive', message }).server

/** Returns the leader with the given progress, and without any that an earlier move supplied. */
const withProgress = (constants: Constants, s: Server, progress: Partial<Leader> = {}): Server => {
  assert(s.role._tag === 'Leader')
  const zeros = forEachPeer(constants, s.id, 0)
  return { ...s, role: { ...s.role, matchIndex: zeros, roundEnd: zeros, ...progress } }
}

/** Returns the server after it has won the election of `term`. */
export const elect = (constants: Constants, s: Server, term: Term): Server =>
  constants.servers
    .filter((source) => source !== s.id)
    .map((source): Message => ({
      type: 'RequestVoteResponse',
      source,
      dest: s.id,
      term,
      voteGranted: true,
    }))
    .reduce(
      (candidate, vote) => receive(constants, candidate, vote),
      step(constants, asFollower(s, term - 1), { _tag: 'ElectionTimeout' }).server,
    )

/** Returns a policy that, unlike `maxEntries` alone, can also limit a request to no entries. */
const sendingAtMost = (maxEntries: number): Policy => ({
  maxEntries,
  maxChunks: 1,
  pace: (_s, request) => [{ ...request, n: Math.min(request.n, maxEntries) }],
})

/** Returns the peer after one request from the leader, for each limit on its size in ascending order. */
export const replicate = (
  constants: Constants,
  leader: Server,
  peer: Server,
): readonly Server[] => {
  const match = lastMatch(leader.log, peer.log)
  const nextIndex = forEachPeer(constants, leader.id, match + 1)
  const sender = withProgress(constants, leader, { nextIndex })
  return Array.from({ length: leader.log.length - match + 1 }, (_, n) => n)
    .flatMap((maxEntries) => step(constants, sender, heartbeat, sendingAtMost(maxEntries)).effects)
    .filter((effect) => effect._tag === 'Send')
    .filter(({ message }) => message.dest === peer.id)
    .map(({ message }) => receive(constants, asFollower(peer, leader.currentTerm), message))
}

/** Returns the leader after `peers` have acknowledged its log through `index`. */
export const acknowledge = (
  constants: Constants,
  leader: Server,
  peers: readonly ServerId[],
  index: Index,
): Server => {
  const matchIndex = withPeers(forEachPeer(constants, leader.id, 0), peers, index)
  return step(constants, withProgress(constants, leader, { matchIndex }), heartbeat).server
}

const appendEach = (constants: Constants, leader: Server, requests: readonly Event[]) =>
  requests
    .map((request) => step(constants, leader, request).server)
    .filter(({ log }) => log.length > leader.log.length)

/** Returns the leader after each membership change that it accepts if `learners` have caught up. */
export const startChange = (
  constants: Constants,
  leader: Server,
  learners: readonly ServerId[],
): readonly Server[] => {
  const { servers } = constants
  const rounds = withPeers(forEachPeer(constants, leader.id, 0), learners, 1)
  const ready = withProgress(constants, leader, { roundEnd: rounds, matchIndex: rounds })
  const tags = ['AddServer', 'RemoveServer', 'AddLearner', 'RemoveLearner'] as const
  return appendEach(constants, ready, [
    ...tags.flatMap((_tag) => servers.map((server) => ({ _tag, server }))),
    ...nonEmptySubsets(servers).map((newVoters): Event => ({
      _tag: 'ChangeConfiguration',
      newVoters,
    })),
  ])
}

/** Returns the leader after it has appended a command, or nothing if the host would reject it. */
export const appendCommand = (constants: Constants, leader: Server): readonly Server[] =>
  isLeaving(constants, leader)
    ? []
    : appendEach(constants, withProgress(constants, leader), [
        { _tag: 'ClientRequest', value: 'x' },
      ])
