/**
 * Estimates which links work if only each server's own lines are in order. Idle heartbeats are
 * identical, so a merge may read one file to its end before another, and its order says nothing about
 * time. Each fact here comes from one server's lines, and the facts are compared only at the end.
 */
import type { ServerId } from '../raft/Scalars.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import {
  DOWN_AFTER_HEARTBEATS,
  ELECTION_TIMEOUT_HEARTBEATS,
  linkKey,
  type LinkEstimate,
  type LinkStep,
  MAX_LOST_MESSAGES,
} from './Links.ts'
import { isLeaderRequest, isResponse, receivedType } from './Received.ts'

/** A peer, as one server's own lines show it. */
interface Peer {
  sent: number
  received: number
  /** The number of timeouts on which the server has sent the peer a request since its last response. */
  unanswered: number
  /** The duration of those timeouts, in heartbeat intervals. */
  waited: number
  /** The server's activity when the peer last responded to it or acted as its leader. */
  activityAtContact: number
}

/** A leader may take this many steps between a follower's last response and its own crash. */
const MAX_FINAL_ACTIVITY = 6

/**
 * Returns the weight of a line as evidence that its server outlived its last contact with a peer. One
 * election, restart or received request is enough. A response may have been in flight all along.
 */
const activityOn = (line: TraceLine, heartbeats: number | undefined): number => {
  const type = receivedType(line)
  if (isResponse(type)) return 0
  const isConclusive =
    type !== undefined ||
    heartbeats === ELECTION_TIMEOUT_HEARTBEATS ||
    namesOf(line).includes('Restart')
  return isConclusive ? MAX_FINAL_ACTIVITY + 1 : 1
}

export const createUnorderedLinks = (servers: readonly ServerId[]): LinkEstimate => {
  const peers = new Map<string, Peer>()
  const activity = new Map<ServerId, number>()
  const activityOf = (server: ServerId): number => activity.get(server) ?? 0
  const peerOf = (server: ServerId, id: ServerId): Peer => {
    const key = linkKey(server, id)
    const peer = peers.get(key) ?? {
      sent: 0,
      received: 0,
      unanswered: 0,
      waited: 0,
      activityAtContact: 0,
    }
    peers.set(key, peer)
    return peer
  }
  const receive = ({ line, role }: LinkStep, peer: Peer): void => {
    const type = receivedType(line)
    const isContact = isResponse(type) || isLeaderRequest(type)
    peer.received += 1
    if (isContact) peer.activityAtContact = activityOf(line.server)
    // A peer that receives nothing can still ask for votes, so that does not end a leader's wait.
    if (!isContact && role !== 'Follower') return
    peer.unanswered = 0
    peer.waited = 0
  }
  const observe = (step: LinkStep): void => {
    const { line, heartbeats, recipients } = step
    const { server, message } = line
    activity.set(server, activityOf(server) + activityOn(line, heartbeats))
    if (message?.source !== undefined) receive(step, peerOf(server, message.source))
    for (const id of recipients) peerOf(server, id).sent += 1
    if (heartbeats === undefined) return
    for (const id of new Set(recipients)) {
      const peer = peerOf(server, id)
      peer.unanswered += 1
      peer.waited += heartbeats
    }
  }
  const isPartitioned = (from: ServerId, to: ServerId): boolean => {
    const [outgoing, incoming] = [peerOf(from, to), peerOf(to, from)]
    // A server may reject a request by not responding, so a link that delivered everything works.
    // A surplus proves nothing, because earlier duplicates can outnumber the recent losses.
    const mayLose =
      outgoing.sent > 0 && Math.abs(outgoing.sent - incoming.received) > MAX_LOST_MESSAGES
    return mayLose && Math.max(outgoing.unanswered, incoming.unanswered) > MAX_LOST_MESSAGES
  }
  // An isolated server waits for all the others, but their own lines show that they kept running.
  const outlives = (id: ServerId, server: ServerId, lastContact = id): boolean =>
    isPartitioned(id, server) &&
    peerOf(id, server).waited > DOWN_AFTER_HEARTBEATS &&
    activityOf(server) - peerOf(server, lastContact).activityAtContact <= MAX_FINAL_ACTIVITY
  // Followers have no contact with each other. If one dies together with the leader, its lines end at
  // its last contact with that leader (`via`), not with the survivor that waits for both.
  const isDown = (server: ServerId): boolean =>
    servers.some((id) =>
      servers.some((via) => (via === id || outlives(id, via)) && outlives(id, server, via)),
    )
  return { observe, isPartitioned, isDown }
}
