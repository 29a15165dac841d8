/** Statistics of a simulated run. The field names are part of the output of `simulate --json`. */
import type { HostStep } from '../host/HostStep.ts'
import type { ActionName } from '../raft/Actions.ts'
import { isConfigurationEntry, slice } from '../raft/Log.ts'
import type { Server } from '../raft/Server.ts'

export interface SimulationStats {
  readonly steps: number
  /** Elapsed virtual time, in milliseconds. */
  readonly time: number
  /** The highest term that any server reached. */
  readonly terms: number
  /** The number of elections won. */
  readonly leaders: number
  /** The number of elections won by the target of a leadership transfer. */
  readonly successors: number
  /** The number of pre-vote rounds started. */
  readonly preVotes: number
  /** The number of leaders that stepped down after losing their quorum or being removed. */
  readonly stepDowns: number
  /** The number of client commands that leaders accepted, not counting session requests. */
  readonly requests: number
  /** The number of membership changes started. */
  readonly changes: number
  /** The number of configuration entries committed. Joint consensus commits two per change. */
  readonly configurations: number
  /** The number of catch-up rounds started. */
  readonly rounds: number
  /** The number of leadership transfers started. */
  readonly transfers: number
  /** The number of leadership transfers aborted after an election timeout. */
  readonly aborted: number
  /** The highest commitIndex that any server reached. */
  readonly committed: number
  /** The number of entries applied on all servers, including those reapplied after a restart. */
  readonly applied: number
  /** The number of read rounds started. `readsServed` counts the rounds that completed. */
  readonly readRounds: number
  readonly readsServed: number
  /** The number of reads served immediately under a lease. */
  readonly leaseReads: number
  /** The number of snapshots that servers took of their own state. */
  readonly snapshots: number
  /** The number of snapshots installed from a leader. */
  readonly installed: number
  readonly sent: number
  /**
   * The number of messages dropped at random, by a partition, or because the recipient was down.
   */
  readonly lost: number
  readonly duplicated: number
  readonly received: number
  readonly crashes: number
  readonly restarts: number
  readonly partitions: number
}

export const emptyStats: SimulationStats = {
  steps: 0,
  time: 0,
  terms: 0,
  leaders: 0,
  successors: 0,
  preVotes: 0,
  stepDowns: 0,
  requests: 0,
  changes: 0,
  configurations: 0,
  rounds: 0,
  transfers: 0,
  aborted: 0,
  committed: 0,
  applied: 0,
  readRounds: 0,
  readsServed: 0,
  leaseReads: 0,
  snapshots: 0,
  installed: 0,
  sent: 0,
  lost: 0,
  duplicated: 0,
  received: 0,
  crashes: 0,
  restarts: 0,
  partitions: 0,
}

/** The statistics of a run in progress. */
export type MutableStats = { -readonly [K in keyof SimulationStats]: number }

/** Maps an action to the statistic that counts its occurrences. */
const COUNTERS: Partial<Record<ActionName, keyof SimulationStats>> = {
  BecomeLeader: 'leaders',
  BecomePreCandidate: 'preVotes',
  QuorumContactLapsed: 'stepDowns',
  StepDown: 'stepDowns',
  ClientRequest: 'requests',
  ApplyEntry: 'applied',
  TakeSnapshot: 'snapshots',
  BeginReadRound: 'readRounds',
  ServeRead: 'readsServed',
  ServeLeaseRead: 'leaseReads',
  AddLearner: 'changes',
  RemoveLearner: 'changes',
  ChangeConfiguration: 'changes',
  AddServer: 'changes',
  RemoveServer: 'changes',
  StartRound: 'rounds',
  TransferLeadership: 'transfers',
  AbortTransfer: 'aborted',
}

/**
 * Updates the statistics for entries that this server is the first to commit, so that each
 * committed configuration entry is counted only once.
 */
const countCommitted = (stats: MutableStats, { log, commitIndex }: Server): void => {
  if (commitIndex <= stats.committed) return
  const newlyCommitted = slice(log, stats.committed + 1, commitIndex)
  stats.configurations += newlyCommitted.filter(isConfigurationEntry).length
  stats.committed = commitIndex
}

/** Updates the statistics other than `steps` with one step of a host. */
export const countStep = (
  stats: MutableStats,
  { before, after: server, labels }: HostStep,
): void => {
  stats.terms = Math.max(stats.terms, server.currentTerm)
  countCommitted(stats, server)
  if (server.snapshot.lastIncludedIndex > before.commitIndex) stats.installed += 1
  for (const { action } of labels) {
    const counter = COUNTERS[action]
    if (counter !== undefined) stats[counter] += 1
    if (action.startsWith('Handle')) stats.received += 1
    const { role } = before
    if (action === 'BecomeLeader' && role._tag === 'Candidate' && role.leadershipTransfer)
      stats.successors += 1
  }
}
