/**
 * Finds the membership changes that the application has rejected. etcd logs no event for that, but a later
 * event can show that a server has passed the entry and kept its voters. Such an entry acts as a command.
 */
import type { EtcdEvent } from './Event.ts'
import type { AppendedChange, EtcdCluster } from './Steps.ts'
import type { TraceLine } from '../RaftTrace.ts'

export const sameServers = (a: readonly string[], b: readonly string[]): boolean =>
  a.toSorted().join() === b.toSorted().join()

/** Returns true if an event shows the voters that a change was meant to replace. */
const precedes = ({ conf }: EtcdEvent, { proposal }: AppendedChange): boolean =>
  conf[1].length === 0 && sameServers(conf[0], proposal.conf[0])

/** Stops following the changes that satisfy `isSettled`, and returns them. */
const settleChanges = (
  cluster: EtcdCluster,
  isSettled: (change: AppendedChange) => boolean,
): readonly AppendedChange[] => {
  const settled = cluster.unapplied.filter(isSettled)
  cluster.unapplied = cluster.unapplied.filter((change) => !settled.includes(change))
  return settled
}

const replaceStep = (
  cluster: EtcdCluster,
  { draft }: AppendedChange,
  step: Partial<TraceLine>,
): void => {
  draft.line = { server: draft.line.server, sent: [], ...step }
  cluster.openChanges = cluster.openChanges.filter((open) => open.draft !== draft)
}

const reject = (cluster: EtcdCluster, change: AppendedChange): void =>
  replaceStep(cluster, change, { actions: ['ClientRequest'] })

/** Returns true if an event shows a change to be committed, but not to be in effect. */
const isWithoutEffect = (event: EtcdEvent, change: AppendedChange): boolean =>
  event.state.commit >= change.index && precedes(event, change)

/** Handles an event that shows its server to have applied every committed change. */
export const rejectChanges = (cluster: EtcdCluster, event: EtcdEvent): void => {
  for (const change of settleChanges(cluster, (each) => isWithoutEffect(event, each)))
    reject(cluster, change)
}

/** Notes that a server changes its voters to `voters` in an ApplyConfChange event. */
export const noteAppliedChange = (
  cluster: EtcdCluster,
  event: EtcdEvent,
  voters: readonly string[],
  isReplaying: boolean,
): void => {
  // The leader had applied every earlier change, so this event is for its own change or a later one.
  const isPassed = (change: AppendedChange): boolean =>
    change.proposal.nid === event.nid &&
    isWithoutEffect(event, change) &&
    !sameServers(change.voters, voters)
  if (isReplaying)
    for (const change of cluster.unapplied.filter(isPassed)) change.seemsRejected = true
  else for (const change of settleChanges(cluster, isPassed)) reject(cluster, change)
  settleChanges(cluster, (change) => precedes(event, change) && sameServers(change.voters, voters))
}

/**
 * Stops following a leader's committed changes, because none of its later events can explain them. If only
 * another server's file can show whether one took effect, its entry keeps nothing but its term.
 */
export const abandonChanges = (cluster: EtcdCluster, { nid, state }: EtcdEvent): void => {
  const isAbandoned = ({ proposal, index }: AppendedChange): boolean =>
    proposal.nid === nid && index <= state.commit
  for (const change of settleChanges(cluster, isAbandoned)) {
    const logTail = { from: change.index, entries: [{ term: change.proposal.state.term }] }
    if (change.seemsRejected === true) reject(cluster, change)
    else if (cluster.isPartial) replaceStep(cluster, change, { state: { logTail } })
  }
}
