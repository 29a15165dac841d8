/**
 * Keeps timeouts from restarting a snapshot transfer forever. A new term discards the received chunks,
 * and neither side hears from the other while a chunk is on its way. One slow chunk could therefore end
 * term after term: the leader steps down for lack of a quorum, or the follower starts an election.
 */
import { membersOf } from '../raft/Configuration.ts'
import type { Constants } from '../raft/Constants.ts'
import { termAt } from '../raft/Log.ts'
import { wholeLimit } from '../raft/Policy.ts'
import { isQuorum } from '../raft/Quorum.ts'
import type { Index, ServerId, Term } from '../raft/Scalars.ts'
import { ofPeer, type Server } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'
import type { HostSettings } from './HostSettings.ts'
import type { HostStep } from './HostStep.ts'

/** A server's memory of snapshot transfers, which outlives their terms. */
export interface SnapshotTransfers {
  /** How often it has lost its leadership during a transfer, since the cluster was last able to commit. */
  readonly interruptions: number
  /** The last entry of the latest snapshot that it was sent, even by a leader of an earlier term. */
  readonly offered: { readonly index: Index; readonly term: Term }
}

export const noTransfers: SnapshotTransfers = { interruptions: 0, offered: { index: 0, term: 0 } }

const needsSnapshot = ({ id, role, snapshot }: Server, j: ServerId): boolean =>
  role._tag === 'Leader' && j !== id && ofPeer(role.nextIndex, j) <= snapshot.lastIncludedIndex

/** Returns true if `s` is a leader, and a quorum has acknowledged the entries that its snapshot covers. */
const quorumHasSnapshot = (constants: Constants, s: Server): boolean => {
  const { id, role, snapshot } = s
  if (role._tag !== 'Leader') return false
  const configuration = configurationOf(constants, s)
  const holders = membersOf(configuration).filter(
    (j) => j === id || ofPeer(role.matchIndex, j) >= snapshot.lastIncludedIndex,
  )
  return isQuorum(configuration, holders)
}

/** Returns the members to which `s` must send its snapshot, or none if it is not a leader. */
export const snapshotReceivers = (constants: Constants, s: Server): readonly ServerId[] =>
  membersOf(configurationOf(constants, s)).filter((j) => needsSnapshot(s, j))

const interruptionsAfter = (constants: Constants, count: number, { before, after }: HostStep) => {
  if (after.commitIndex > before.commitIndex) return 0
  // Without LeaderNoOp, a cluster can recover and have nothing to commit.
  if (count > 0 && quorumHasSnapshot(constants, after)) return 0
  const hasSteppedDown = before.role._tag === 'Leader' && after.role._tag !== 'Leader'
  return hasSteppedDown && snapshotReceivers(constants, before).length > 0 ? count + 1 : count
}

/** Returns the server's memory of transfers after a step. */
export const transfersAfter = (
  constants: Constants,
  { interruptions, offered }: SnapshotTransfers,
  step: HostStep,
): SnapshotTransfers => {
  const m = step.event._tag === 'Receive' ? step.event.message : null
  return {
    interruptions: interruptionsAfter(constants, interruptions, step),
    offered:
      m?.type === 'InstallSnapshotRequest'
        ? { index: m.lastIncludedIndex, term: m.lastIncludedTerm }
        : offered,
  }
}

/**
 * Returns the number of maximum election timeouts for which the receiver of a snapshot may be silent
 * and still count toward the leader's quorum: 1, 4, 9, 16 and so on, until a chunk has time to arrive.
 *
 * A cluster that is committing allows no extra time. If its leader can send but not receive, the
 * heartbeats keep the others from voting, so the failover has to wait until that leader steps down.
 */
export const timeoutsPerChunk = ({ interruptions }: SnapshotTransfers): number =>
  (interruptions + 1) ** 2

/**
 * Returns true if a snapshot has shown the server that it lacks a committed entry. It cannot win an
 * election (§5.4.1), and without PreVote, the attempt would restart its own transfer.
 */
export const lacksCommittedEntry = (
  { offered: { index, term } }: SnapshotTransfers,
  { log, commitIndex }: Server,
): boolean => index > commitIndex && (index > log.length || termAt(log, index) !== term)

/** How long a leader waits for a peer to make progress, in maximum election timeouts. */
const PROGRESS_TIMEOUTS = 20
/** Limits the extra wait for a peer that dies while it installs a snapshot of many small chunks. */
const MAX_INSTALL_TIMEOUTS = 300

/**
 * Returns how long a leader waits for peer `j` to make progress, before it fails a membership change that
 * needs the peer, or compacts entries that the peer lacks.
 *
 * A peer acknowledges the last chunk only after it has stored the whole snapshot, so it then gets one more
 * timeout for each earlier chunk. With a fixed limit, a busy leader would compact its log during every
 * long installation, and the peer would need another snapshot as soon as it had finished.
 */
export const progressLimitMs = (
  { constants, electionTimeoutMs, policy }: HostSettings,
  { role, snapshot }: Server,
  j: ServerId,
): number => {
  const offset = role._tag === 'Leader' ? ofPeer(role.snapshotOffset, j) : 0
  // The sessions are at offset 0, so the last offset equals the number of chunks of the state.
  const isInstalling =
    offset > 0 &&
    offset + wholeLimit(policy.maxChunks) >
      constants.machine.snapshot(snapshot.machine.state).length
  const extra = isInstalling ? Math.min(offset, MAX_INSTALL_TIMEOUTS) : 0
  return (PROGRESS_TIMEOUTS + extra) * electionTimeoutMs.most
}
