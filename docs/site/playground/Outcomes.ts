/**
 * Checks a run of each exercise. A message stays on the screen while the run continues, so it must
 * either describe the past or be withdrawn when it stops being true.
 */
import { isJoint } from '../../../src/raft/Configuration.ts'
import {
  type Entry,
  isConfigurationEntry,
  lastTerm,
  termAt,
  toEntries,
} from '../../../src/raft/Log.ts'
import type { ServerId, Term } from '../../../src/raft/Scalars.ts'
import type { Disk, Server } from '../../../src/raft/Server.ts'
import type { Cluster } from '../../../src/sim/scenario/Cluster.ts'
import type { Node } from '../../../src/sim/scenario/Node.ts'
import { crosses } from '../../../src/sim/scenario/Partition.ts'
import { lastOf, type RunMoment, type ScenarioRun } from '../../../src/sim/scenario/Run.ts'
import { losesMessage, receivedAt } from './Delivery.ts'
import { leaderOf, runningServers } from './Display.ts'

export interface ExerciseCheck {
  /** Returns an explanation of the outcome if the run has reached the goal, and null otherwise. */
  readonly reached: (run: ScenarioRun) => string | null
  /** Explains why a run that has not reached the goal is off course. Returns null if it is not. */
  readonly advice: (run: ScenarioRun) => string | null
}

const START_OVER = 'Press “Start over” to try again.'

const serverIn = (moment: RunMoment | undefined, id: ServerId): Server | undefined =>
  moment?.cluster.nodes[id]?.server

const serversOf = ({ nodes }: Cluster): readonly Server[] =>
  Object.values(nodes).map(({ server }) => server)

const hasCommand = (run: ScenarioRun, pattern: RegExp): boolean =>
  run.slice(1).some(({ command }) => pattern.test(command))

/** Returns the advice for a cluster without a leader, in an exercise that needs one. */
const leaderlessAdvice = (run: ScenarioRun, task: string): string | null =>
  leaderOf(lastOf(run).cluster) === undefined
    ? `There is no leader, and only a leader can ${task}. To elect one, make a server time out, and deliver the messages.`
    : null

/** Returns the advice for a server that the leader must reach, but cannot. */
const unreachableAdvice = ({ cluster }: RunMoment, ids: readonly ServerId[]): string | null => {
  const source = leaderOf(cluster)?.id ?? ''
  const down = ids.find((id) => cluster.nodes[id]?.up !== true)
  if (down !== undefined) return `${down} receives nothing while it is down. Restart it.`
  const cutOff = ids.find((dest) => crosses(cluster.partition, { source, dest }))
  return cutOff === undefined
    ? null
    : `The partition drops the messages between ${source} and ${cutOff}. Reconnect them.`
}

/** Returns the step in which s1 stops leading term 1, or -1 if it is still running as that leader. */
const stepDownIndex = (run: ScenarioRun): number =>
  run.findIndex(({ cluster }) =>
    runningServers(cluster).every(
      ({ role, currentTerm }) => role._tag !== 'Leader' || currentTerm !== 1,
    ),
  )

export const staleLeader: ExerciseCheck = {
  reached: (run) => {
    const s1 = run[stepDownIndex(run)]?.cluster.nodes['s1']
    return s1?.up === true && s1.server.currentTerm > 1
      ? 's1 saw a higher term, adopted it, and became a follower. As a stale leader, it could no longer commit entries.'
      : null
  },
  advice: (run) => {
    if (stepDownIndex(run) >= 0)
      return `s1 crashed, but the task is to make it step down without a crash. ${START_OVER}`
    return lastOf(run).cluster.partition.length > 0 || run.slice(1).some(losesMessage)
      ? 's1 does not step down for lack of messages. It must receive one with a higher term.'
      : null
  },
}

const latestTerm = ({ cluster }: RunMoment): number =>
  Math.max(...serversOf(cluster).map(({ currentTerm }) => currentTerm))

const votesFor = (servers: readonly Server[], id: ServerId): number =>
  servers.filter(({ votedFor }) => votedFor === id).length

/** Returns true if a message was lost by `moment`, during the latest term of that moment. */
const hasLostMessage = (run: ScenarioRun, moment: RunMoment): boolean =>
  run
    .slice(0, run.indexOf(moment) + 1)
    .some((earlier) => losesMessage(earlier) && latestTerm(earlier) === latestTerm(moment))

/**
 * Returns true if every server has voted in the latest term and no candidate has a majority. The
 * messages still in flight cannot change any vote.
 */
const isSplitVote = (moment: RunMoment): boolean => {
  const servers = serversOf(moment.cluster)
  const term = latestTerm(moment)
  return (
    servers.every(({ currentTerm, votedFor }) => currentTerm === term && votedFor !== null) &&
    servers.every(({ id }) => votesFor(servers, id) * 2 <= servers.length)
  )
}

export const splitVote: ExerciseCheck = {
  reached: (run) => {
    const split = run.find((moment) => isSplitVote(moment) && !hasLostMessage(run, moment))
    return split === undefined
      ? null
      : `The vote was split in term ${latestTerm(split)}. After a split vote, the servers time out and try again, and randomized timeouts make another split unlikely.`
  },
  advice: (run) => {
    const moment = lastOf(run)
    if (hasLostMessage(run, moment))
      return `A message was lost in this term, but the task is to split the vote without losing any. ${START_OVER}`
    const term = latestTerm(moment)
    const servers = serversOf(moment.cluster)
    const voters = servers.filter(({ currentTerm }) => currentTerm === term)
    const winner = voters.find(({ id }) => votesFor(voters, id) * 2 > servers.length)
    return winner === undefined
      ? null
      : `${winner.id} has a majority of the votes in term ${term}. A split vote needs two candidates in the same term, and at most two votes for each. ${START_OVER}`
  },
}

const allLogsMatch = ({ cluster }: RunMoment): boolean =>
  new Set(serversOf(cluster).map(({ log }) => JSON.stringify(toEntries(log)))).size === 1

/** Returns the servers whose logs start with the leader's whole log, and then go on. */
const serversAhead = (cluster: Cluster): readonly ServerId[] => {
  const log = leaderOf(cluster)?.log
  return serversOf(cluster)
    .filter((s) => log && s.log.length > log.length && termAt(s.log, log.length) === lastTerm(log))
    .map(({ id }) => id)
}

const heartbeatAdvice = (run: ScenarioRun): string | null => {
  const ahead = serversAhead(lastOf(run).cluster)
  return ahead.length > 0 && hasCommand(run, /^heartbeat /)
    ? `A heartbeat does not remove the extra entries on ${ahead.join(' and ')}, because it carries no entry that conflicts with them. Write a command to the leader.`
    : null
}

/** The leader of term 8 can repair the logs, but electing c or d is also a solution. */
export const figure7: ExerciseCheck = {
  reached: (run) => {
    const repaired = run.find(allLogsMatch)
    if (repaired === undefined) return null
    return Math.max(...repaired.history.leaders.keys()) === 8
      ? 'The leader backed up until each log matched its own. Servers c and d kept their extra entries until a new entry conflicted with them.'
      : 'The logs matched after another election. A follower deletes an entry only if it conflicts with an entry from the leader.'
  },
  advice: (run) =>
    leaderlessAdvice(run, 'repair a log') ??
    unreachableAdvice(lastOf(run), run[0].cluster.constants.servers) ??
    heartbeatAdvice(run),
}

/** In Figure 8, x is the only entry from term 2, and is at index 2. */
const isX = ({ term }: Entry): boolean => term === 2

const holdsX = ({ log }: Server): boolean => log.length >= 2 && termAt(log, 2) === 2

/** Returns true if x is in a log, or in a request that is not too old for its recipient. */
const hasCopyOfX = (cluster: Cluster): boolean =>
  serversOf(cluster).some(holdsX) ||
  cluster.inFlight.some(
    (m) =>
      m.type === 'AppendEntriesRequest' &&
      m.entries.some(isX) &&
      m.term >= (cluster.nodes[m.dest]?.server.currentTerm ?? 0),
  )

/**
 * Returns true if x can never be committed. Either no copy is left, or a majority would deny its
 * votes to any server that has x, because their logs end in a higher term.
 */
const hasLostX = (run: ScenarioRun): boolean => {
  // The highest term in which a log with x has ended. Its entries may still be in flight.
  let highestTerm = 0
  for (const { cluster } of run) {
    const servers = serversOf(cluster)
    highestTerm = Math.max(highestTerm, ...servers.filter(holdsX).map(({ log }) => lastTerm(log)))
    // Even a stale leader can append an entry from its term, and a candidate may become one.
    const appendableTerms = runningServers(cluster)
      .filter((server) => holdsX(server) && server.role._tag !== 'Follower')
      .map(({ currentTerm }) => currentTerm)
    const bestTerm = Math.max(highestTerm, ...appendableTerms)
    const deniers = servers.filter(({ log }) => lastTerm(log) > bestTerm)
    if (deniers.length * 2 > servers.length || !hasCopyOfX(cluster)) return true
  }
  return false
}

export const figure8: ExerciseCheck = {
  reached: (run) => {
    if (lastOf(run).history.committed.some(({ entry }) => isX(entry)))
      return 'This is Figure 8(e): x is committed along with an entry from the leader’s own term. Every leader of a later term will have x.'
    return hasLostX(run)
      ? 'This is Figure 8(d): x was on a majority, but y has overwritten it on so many servers that it can never be committed. Committing x required an entry from the leader’s own term.'
      : null
  },
  advice: (run) => {
    const { cluster } = lastOf(run)
    if (serversOf(cluster).filter(holdsX).length < 3)
      return 'x is no longer on a majority, but it may still be committed by a server that has a copy. To lose x, replicate y to the other servers.'
    const leader = leaderOf(cluster)
    if (leader === undefined || !holdsX(leader) || lastTerm(leader.log) === leader.currentTerm)
      return null
    return hasCommand(run, /^heartbeat /)
      ? `Heartbeats do not commit x, because it is from an earlier term. ${leader.id} must first commit an entry from its own term.`
      : null
  },
}

const nodesIn = (run: ScenarioRun): readonly Node[] =>
  run.flatMap(({ cluster }) => Object.values(cluster.nodes))

const hasVote = ({ currentTerm, votedFor }: Disk, term: Term): boolean =>
  currentTerm === term && votedFor !== null

/** Returns true if a server has crashed with a vote in `term` that its disk lacks. */
const hasLostVote = (run: ScenarioRun, term: Term): boolean =>
  nodesIn(run).some(({ server, disk }) => hasVote(server, term) && !hasVote(disk, term))

const savedVoteAdvice = (run: ScenarioRun, term: Term): string | null => {
  const crashed = nodesIn(run).findLast(({ up, disk }) => !up && hasVote(disk, term))
  return crashed === undefined
    ? null
    : `${crashed.server.id} had saved its vote before it crashed, so it will not vote again in term ${term}. Only “Deliver, then crash” stops a voter between its response and its disk write.`
}

const differentTermsAdvice = ({ history }: RunMoment): string | null => {
  const [latest, ...earlier] = [...history.leaders].toSorted(([a], [b]) => b - a)
  const other = earlier.find(([, id]) => id !== latest?.[1])
  return latest === undefined || other === undefined
    ? null
    : `${other[1]} won term ${other[0]}, and ${latest[1]} won term ${latest[0]}. Raft allows leaders in different terms. The second candidate must time out before it learns of the first one’s term.`
}

const endedElectionAdvice = ({ cluster }: RunMoment, term: Term): string | null =>
  Object.values(cluster.nodes).every(({ disk }) => hasVote(disk, term)) &&
  !cluster.inFlight.some(({ type }) => type.startsWith('RequestVote'))
    ? `Every server has saved a vote in term ${term}, so that election is over. Two candidates need the vote of the third server, which must forget the first one. ${START_OVER}`
    : null

export const twoLeaders: ExerciseCheck = {
  reached: (run) =>
    lastOf(run).violated.includes('Election Safety')
      ? 'Two leaders in one term: a server lost its vote in a crash and voted again. A server must persist its vote before it responds.'
      : null,
  advice: (run) => {
    const moment = lastOf(run)
    const term = latestTerm(moment)
    const mistake = hasLostVote(run, term)
      ? null
      : (savedVoteAdvice(run, term) ?? differentTermsAdvice(moment))
    return mistake ?? endedElectionAdvice(moment, term)
  },
}

export const anyViolation: ExerciseCheck = {
  reached: (run) => {
    const { violated } = lastOf(run)
    return violated.length > 0 ? `Violated: ${violated.join(', ')}.` : null
  },
  advice: (run) =>
    lastOf(run).line === 0
      ? 'Your action replaced the rest of the prepared run, and no property has failed so far. Press “Start over” to step through that run.'
      : null,
}

const committedEntriesOf = ({ history }: RunMoment): readonly Entry[] =>
  history.committed.map(({ entry }) => entry)

/** Returns true if a log has a change to any voters but s1, s2, and s4. */
const hasOtherChange = ({ cluster }: RunMoment): boolean =>
  serversOf(cluster)
    .flatMap(({ log }) => toEntries(log))
    .filter(isConfigurationEntry)
    .map(({ configuration }) => configuration)
    .some((each) => (isJoint(each) ? each.newVoters : each.voters).join() !== 's1,s2,s4')

export const replacement: ExerciseCheck = {
  reached: (run) => {
    const committed = committedEntriesOf(lastOf(run)).filter(isConfigurationEntry)
    return committed.length === 2 && !run.some(hasOtherChange)
      ? 'One change took two entries. The joint configuration required separate majorities of the old and new voters. The new configuration required only the new voters.'
      : null
  },
  advice: (run) =>
    run.some(hasOtherChange)
      ? 'This run has a change other than replacing s3 with s4. Press “Start over”, and choose “Replace with s4” in the menu of s3.'
      : leaderlessAdvice(run, 'change the membership'),
}

/** Returns the first state of s3 in which its log is not empty, if there is one. */
const firstProgressOfS3 = (run: ScenarioRun): Server | undefined =>
  run.map((moment) => serverIn(moment, 's3')).find((s3) => s3 !== undefined && s3.log.length > 0)

const hasSnapshot = ({ snapshot }: Server): boolean => snapshot.lastIncludedIndex > 0

export const snapshotSent: ExerciseCheck = {
  reached: (run) =>
    (firstProgressOfS3(run)?.snapshot.lastIncludedIndex ?? 0) > 0
      ? 'The leader had compacted the entries that s3 needed, so it sent a snapshot instead.'
      : null,
  advice: (run) => {
    if (firstProgressOfS3(run) !== undefined)
      return `s3 received entries instead of a snapshot, because the leader still had them. ${START_OVER}`
    const { cluster } = lastOf(run)
    const leader = leaderOf(cluster)
    if (leader === undefined) return leaderlessAdvice(run, 'send a snapshot')
    if (hasSnapshot(leader))
      return hasCommand(run, /^heartbeat /) ? unreachableAdvice(lastOf(run), ['s3']) : null
    const follower = serversOf(cluster).find(hasSnapshot)
    return follower === undefined
      ? null
      : `${follower.id} has compacted only its own log. The leader ${leader.id} still has the entries, so it would send them.`
  },
}

/** Returns the read round that a read at s1 waits for, or null if s1 has no such read. */
const pendingRoundIn = (moment: RunMoment | undefined): number | null => {
  const role = serverIn(moment, 's1')?.role
  return role?._tag === 'Leader' && role.readIndex > 0 ? role.readRound : null
}

/** Returns true if s1 steps down on a response to a request that it sent after a read arrived. */
const isDeposedByReadRound = (run: ScenarioRun): boolean => {
  const index = stepDownIndex(run)
  const response = receivedAt(run, index)
  // If s1 is elected again, its read rounds start over.
  const firstRound = run
    .slice(0, index)
    .map(pendingRoundIn)
    .find((round) => round !== null)
  if (response?.type !== 'AppendEntriesResponse' || firstRound === undefined) return false
  const sentIndex = run.findIndex(({ cluster }) => cluster.inFlight.includes(response))
  const request = receivedAt(run, sentIndex)
  return request?.type === 'AppendEntriesRequest' && request.readRound >= firstRound
}

export const deposedRead: ExerciseCheck = {
  reached: (run) =>
    isDeposedByReadRound(run)
      ? 's1 did not serve the read. It first checked whether it was still the leader, and learned of a higher term.'
      : null,
  advice: (run) => {
    const index = stepDownIndex(run)
    if (index < 0)
      return hasCommand(run, /^read s[23]$/) && pendingRoundIn(lastOf(run)) === null
        ? 'That read went to a current leader. Send one to s1, which does not know that it has been replaced.'
        : null
    return pendingRoundIn(run[index - 1]) === null
      ? `s1 lost its leadership before it received a read. ${START_OVER}`
      : `s1 lost its leadership before it received a response to its read round. ${START_OVER}`
  },
}
