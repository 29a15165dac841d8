/**
 * What the runs of the gallery are made of. A move says what is to come about, not by which messages:
 * implementations differ in pre-votes, no-ops, probes and batches, and the same run serves them all.
 */
import type { ActionName } from '../../raft/Actions.ts'
import type { Index, ServerId } from '../../raft/Server.ts'
import type { Envelope, Input } from '../../trace/Adapter.ts'
import type { MessageType } from '../../trace/Variables.ts'
import {
  act,
  type GalleryCluster,
  committed,
  covered,
  deliver,
  field,
  give,
  giveUp,
  handle,
  isOf,
  last,
  lastTerm,
  leads,
  shown,
  stateOf,
  sure,
  withhold,
} from './Cluster.ts'

/** How often a timer fires before a move is given up. */
const patience = 8

export const isRequest = (one: Envelope): boolean => isOf('AppendEntriesRequest', one)
export const isGrant = ({ message }: Envelope): boolean => message.voteGranted === true
export const isSuccess = ({ message }: Envelope): boolean => message.success === true
export const previous = (request: Envelope): Index => field(request, 'prevLogIndex')
const endOf = (request: Envelope): Index => previous(request) + field(request, 'entries').length

/** The latest message of a type from one server to another, which is then withheld. */
export const sentBy = (
  c: GalleryCluster,
  source: ServerId,
  type: MessageType,
  dest: ServerId,
): Envelope =>
  withhold(
    c,
    (one) => isOf(type, one) && one.message.source === source && one.message.dest === dest,
  ).at(-1) ?? giveUp(`${source} sends no ${type} to ${dest}`)

/** The server no longer leads, nor hears from a leader, where that would keep it out of an election. */
export const lapse = async (c: GalleryCluster, server: ServerId): Promise<void> => {
  const checksQuorum = c.options.includes('CheckQuorum')
  if (!checksQuorum && !c.options.includes('PreVote')) return
  if (leads(c, server)) await act(c, server, checksQuorum ? 'QuorumContactLapsed' : 'Restart')
  const { role = 'Follower', heardFromLeader } = stateOf(c, server)
  const mayHear = c.latest.has(server) || c.options.includes('LeaseRead')
  if (role !== 'Follower' || !(heardFromLeader ?? mayHear)) return
  const byTimer = c.options.includes('PreVote') ? 'BecomePreCandidate' : 'Restart'
  await give(c, {
    server,
    action: c.does.includes('LeaderContactLapsed') ? byTimer : 'LeaderContactLapsed',
  })
}

/** The election timer fires. Gives whether the server heeds it. */
export const timeOut = async (c: GalleryCluster, server: ServerId): Promise<boolean> => {
  if (!c.does.includes('LeaderContactLapsed')) await lapse(c, server)
  await give(c, {
    server,
    action: c.options.includes('PreVote') ? 'BecomePreCandidate' : 'Timeout',
  })
  const role = shown(c, server, 'role')
  sure(role !== 'Candidate' || !c.options.includes('PreVote'), `${server} asks for no pre-votes`)
  return role !== 'Follower'
}

/** What a candidate or pre-candidate asks of a voter. */
export const ballot = async (c: GalleryCluster, s: ServerId, j: ServerId): Promise<Envelope> => {
  const isTrial = shown(c, s, 'role') === 'PreCandidate'
  const action: ActionName = isTrial ? 'RequestPreVote' : 'RequestVote'
  if (!c.does.includes(action)) await act(c, s, action, { j })
  return sentBy(c, s, isTrial ? 'PreVoteRequest' : 'RequestVoteRequest', j)
}

/** The voter's answers. */
export const poll = async (c: GalleryCluster, request: Envelope): Promise<readonly Envelope[]> => {
  await lapse(c, request.message.dest)
  return deliver(c, request)
}

/** A vote that the run needs, on its way back. */
export const vote = async (c: GalleryCluster, s: ServerId, voter: ServerId): Promise<Envelope> =>
  (await poll(c, await ballot(c, s, voter))).find(isGrant) ??
  giveUp(`${voter} does not vote for ${s}`)

/** Asks one voter after the other, until the role of who asks changes. */
export const canvass = async (
  c: GalleryCluster,
  s: ServerId,
  ...voters: ServerId[]
): Promise<void> => {
  const role = shown(c, s, 'role')
  for (const voter of voters) {
    if (shown(c, s, 'role') !== role) return
    for (const answer of await poll(c, await ballot(c, s, voter))) await deliver(c, answer)
  }
}

/** The server begins an election, with the pre-votes of the helpers if it needs any. */
export const stand = async (
  c: GalleryCluster,
  s: ServerId,
  ...helpers: ServerId[]
): Promise<void> => {
  for (let k = 0; k < patience; k++) {
    await timeOut(c, s)
    if (shown(c, s, 'role') === 'PreCandidate') await canvass(c, s, ...helpers)
    if (shown(c, s, 'role') === 'Candidate') return
  }
  giveUp(`${s} does not become a candidate`)
}

/** What is under way is lost, and the server is elected by these voters. */
export const elect = async (
  c: GalleryCluster,
  s: ServerId,
  ...voters: ServerId[]
): Promise<void> => {
  for (let k = 0; k < patience; k++) {
    withhold(c)
    await stand(c, s, ...voters)
    await canvass(c, s, ...voters)
    if (leads(c, s)) return
  }
  giveUp(`${s} is not elected by ${voters.join(' and ')}`)
}

/** A command that no other input of the run has. */
export const command = (c: GalleryCluster, server: ServerId): Input => ({
  server,
  action: 'ClientRequest',
  args: { v: `v${c.inputs.length}` },
})

/** Whether an input makes the log longer. */
export const appends = async (c: GalleryCluster, input: Input): Promise<boolean> => {
  const before = last(c, input.server)
  await give(c, input)
  return last(c, input.server) > before
}

/** The leader takes so many commands. Gives the index of the last. */
export const propose = async (c: GalleryCluster, leader: ServerId, count = 1): Promise<Index> => {
  for (let k = 0; k < count; k++)
    sure(leads(c, leader) && (await appends(c, command(c, leader))), `${leader} takes no command`)
  return last(c, leader)
}

/** It is time for the leader to send to a peer. What it sends to others on that occasion is lost. */
export const beat = async (c: GalleryCluster, server: ServerId, j: ServerId): Promise<void> => {
  sure(leads(c, server), `${server} no longer leads`)
  if (c.does.includes('AppendEntries')) {
    const sent = await act(c, server, 'AppendEntries')
    withhold(c, (one) => sent.includes(one) && one.message.dest !== j)
    return
  }
  const next = shown(c, server, 'nextIndex')[j] ?? 1
  if (next <= covered(c, server)) await act(c, server, 'InstallSnapshot', { j, n: 1 })
  else await act(c, server, 'AppendEntries', { j, n: last(c, server) - next + 1 })
}

/** Two servers get what they send each other, in order, up to a message that is wanted. */
const talk = async (
  c: GalleryCluster,
  pair: readonly unknown[],
  isWanted?: (one: Envelope) => boolean,
): Promise<Envelope | undefined> => {
  for (;;) {
    const next = c.network
      .underWay()
      .find(({ message }) => pair.includes(message.source) && pair.includes(message.dest))
    if (next === undefined) return undefined
    c.network.take(next)
    if (isWanted?.(next) === true) return next
    await deliver(c, next)
  }
}

/** A leader and a peer talk until the wanted message is sent, which is withheld. */
export const until = async (
  c: GalleryCluster,
  [leader, peer]: readonly [ServerId, ServerId],
  what: string,
  isWanted: (one: Envelope) => boolean,
): Promise<Envelope> => {
  for (let k = 0; k < patience; k++) {
    const wanted = await talk(c, [leader, peer], isWanted)
    if (wanted !== undefined) return wanted
    await beat(c, leader, peer)
  }
  return giveUp(`between ${leader} and ${peer} there comes no ${what}`)
}

/** The request that brings an entry to a peer. */
export const carrying = (c: GalleryCluster, leader: ServerId, peer: ServerId, index: Index) =>
  until(
    c,
    [leader, peer],
    `request with entry ${index}`,
    (one) => isRequest(one) && previous(one) < index && index <= endOf(one),
  )

/** The peer gets an entry. Gives its acknowledgement, which the leader does not get. */
export const acknowledging = (c: GalleryCluster, leader: ServerId, peer: ServerId, index: Index) =>
  until(
    c,
    [leader, peer],
    `acknowledgement of entry ${index}`,
    (one) => isSuccess(one) && (one.message.matchIndex ?? last(c, peer)) >= index,
  )

/** The request as a leader with a smaller batch would have sent it: no entry behind an index. */
export const shortened = (c: GalleryCluster, request: Envelope, index: Index): Envelope => {
  if (endOf(request) <= index) return request
  sure(
    request.note === undefined || c.can?.includes('shorten') === true,
    'it takes a request with fewer entries than the leader sends: "shorten" is not in "can"',
  )
  const entries = field(request, 'entries').slice(0, index - previous(request))
  return { ...request, message: { ...request.message, entries } }
}

/** The leader talks with these peers until nothing changes. Gives whether they have its log then. */
export const catchUp = async (
  c: GalleryCluster,
  leader: ServerId,
  ...peers: ServerId[]
): Promise<boolean> => {
  const progress = () =>
    String([leader, ...peers].map((s) => [last(c, s), stateOf(c, s).commitIndex]))
  const hasAll = (s: ServerId) =>
    last(c, s) === last(c, leader) && lastTerm(c, s) === lastTerm(c, leader)
  for (let k = 0; k < patience; k++) {
    const before = progress()
    for (const peer of peers) {
      if (k > 0) await beat(c, leader, peer)
      await talk(c, [leader, peer])
    }
    if (k > 0 && progress() === before && peers.every(hasAll)) return true
  }
  return false
}

/** These peers get the leader's log and its commitIndex. What is under way to others is lost. */
export const replicate = async (
  c: GalleryCluster,
  leader: ServerId,
  ...peers: ServerId[]
): Promise<void> => {
  sure(
    await catchUp(c, leader, ...peers),
    `the log of ${leader} does not reach ${peers.join(' and ')}`,
  )
  withhold(c)
}

/** The leader takes a command and replicates it to these peers. Gives its index. */
export const spread = async (
  c: GalleryCluster,
  leader: ServerId,
  ...peers: ServerId[]
): Promise<Index> => {
  const index = await propose(c, leader)
  await replicate(c, leader, ...peers)
  return index
}

/** s1 leads, and all voters have its log, which is committed. Gives its last index. */
export const settled = async (c: GalleryCluster): Promise<Index> => {
  await elect(c, 's1', ...c.voters.slice(1))
  const index = await spread(c, 's1', ...c.voters.slice(1))
  sure((stateOf(c, 's1').commitIndex ?? index) >= index, 's1 does not commit what all have')
  return index
}

/**
 * s1 is cut off with three entries of its own, and s2 has committed fewer in their place. Gives the
 * last index that they share.
 */
export const diverged = async (c: GalleryCluster): Promise<Index> => {
  const shared = await settled(c)
  await propose(c, 's1', 3)
  await elect(c, 's2', 's3')
  await spread(c, 's2', 's3')
  return shared
}

/** s1 leads on, while s3 has become a candidate. Gives its request to s2, which is delayed. */
export const challenged = async (c: GalleryCluster): Promise<Envelope> => {
  await settled(c)
  await stand(c, 's3', 's2')
  const request = await ballot(c, 's3', 's2')
  withhold(c)
  return request
}

/** s1 loses its office to s3 and wins it back, of which s2 hears nothing. */
export const reelected = async (c: GalleryCluster): Promise<void> => {
  await replicate(c, 's1', 's3')
  await elect(c, 's3', 's1')
  await replicate(c, 's3', 's1')
  await elect(c, 's1', 's3')
}

/** s1 has committed an entry with s2, which is elected before it learns that. Gives its index. */
export const succeeded = async (c: GalleryCluster): Promise<Index> => {
  await settled(c)
  const index = await propose(c, 's1')
  await handle(c, await acknowledging(c, 's1', 's2', index))
  await elect(c, 's2', 's3')
  return index
}

/** Whether s1 commits its last entry as soon as this peer has acknowledged it. */
export const commitsWith = async (c: GalleryCluster, peer: ServerId): Promise<boolean> => {
  const index = last(c, 's1')
  await handle(c, await acknowledging(c, 's1', peer, index))
  return committed(c, 's1') >= index
}
