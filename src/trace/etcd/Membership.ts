/** Translates the entries that an etcd leader appends, and the membership changes that servers apply. */
import type { EtcdEvent, NumberedEvent } from './Event.ts'
import { abandonChanges, noteAppliedChange, rejectChanges, sameServers } from './Rejections.ts'
import { add, endStep, type EtcdCluster, type EventHandler } from './Steps.ts'
import type { TraceLine } from '../RaftTrace.ts'

const changesIn = ({ prop }: EtcdEvent) => prop?.cc?.changes ?? []

/** Returns true if an event proves that the cluster uses joint consensus. */
export const showsJointConsensus = (event: EtcdEvent): boolean =>
  event.conf[1].length > 0 || changesIn(event).length > 1

/** Returns the voters after the changes that an event proposes. */
const proposedVoters = (event: EtcdEvent): readonly string[] =>
  changesIn(event).reduce((voters, { nid, action }) => {
    const others = voters.filter((id) => id !== nid)
    return action === 'AddNewServer' ? [...others, nid] : others
  }, event.conf[0])

/** Returns the action that appends the entry of a Replicate or ChangeConf event. */
const actionOf = (
  { isJoint }: EtcdCluster,
  event: EtcdEvent,
): Pick<TraceLine, 'actions' | 'args'> => {
  const [change] = changesIn(event)
  if (change === undefined) return { actions: ['ClientRequest'] }
  const [voters] = event.conf
  const [newVoters, args] = [proposedVoters(event), { j: change.nid }]
  if (sameServers(newVoters, voters)) {
    if (change.action === 'AddLearner') return { actions: ['AddLearner'], args }
    // Adding a voter again changes nothing.
    return change.action === 'AddNewServer'
      ? { actions: ['ClientRequest'] }
      : { actions: ['RemoveLearner'], args }
  }
  if (isJoint) return { actions: ['ChangeConfiguration'], args: { newVoters } }
  return { actions: [newVoters.length > voters.length ? 'AddServer' : 'RemoveServer'], args }
}

/** Handles Replicate and ChangeConf, which etcd logs for each entry before it appends any of them. */
export const propose: EventHandler = (cluster, server, now) => {
  if (!['Replicate', 'ChangeConf'].includes(server.previous.name)) server.proposals = []
  // A new leader's first entry is its no-op, which is part of BecomeLeader.
  if (server.previous.name === 'BecomeLeader') return
  endStep(cluster, server, now)
  server.proposals.push(now)
}

/**
 * Returns the proposals that fit in a log that ends at `lastLogIndex`. etcd logs ChangeConf before it decides
 * to drop a proposal, and a retry may follow at once.
 */
const withoutDropped = (proposals: readonly NumberedEvent[], lastLogIndex: number) =>
  proposals.filter(
    ({ event }, k) =>
      event.name !== 'ChangeConf' || proposals.length - k <= Math.max(lastLogIndex - event.log, 1),
  )

/** Handles the response that a leader addresses to itself whenever it has appended entries. */
export const appendProposals: EventHandler = (cluster, server, now) => {
  const { previous, proposals } = server
  server.proposals = []
  if (!['Replicate', 'ChangeConf'].includes(previous.name)) {
    // etcd logs no event for a configuration entry that adds and removes no server.
    const isJoint = now.event.conf[1].length > 0
    add(cluster, server, now.number, {
      actions: [isJoint ? 'AppendNewConfiguration' : 'ClientRequest'],
    })
    return
  }
  const isKindUnknown = cluster.isPartial && !cluster.isJoint && !cluster.hasAppliedChange
  for (const { event, number } of withoutDropped(proposals, now.event.log)) {
    const voters = proposedVoters(event)
    const changesVoters = !sameServers(voters, event.conf[0])
    // A leader appends a change only after it has applied the previous one.
    if (event.name === 'ChangeConf') rejectChanges(cluster, event)
    const action = actionOf(cluster, event)
    // ChangeConf does not show whether one change goes through a joint configuration. If only another
    // server's file may show that, the line leaves the action open.
    const isOpen = isKindUnknown && changesVoters
    const logTail = {
      from: event.log + 1,
      entries: [{ term: event.state.term, configuration: {} }],
    }
    const draft = add(cluster, server, number, isOpen ? { state: { logTail } } : action)
    if (isOpen) cluster.openChanges.push({ draft, action })
    // A change that comes too early must stay a change, even if it is overwritten and so has no effect.
    const isEarly = cluster.unapplied.some(
      ({ proposal }) => proposal.state.term === event.state.term,
    )
    const change = { draft, proposal: event, index: event.log + 1, voters }
    if (changesVoters && !isEarly) cluster.unapplied = [...cluster.unapplied, change]
  }
}

/** Handles ApplyConfChange, whose `conf` is the configuration before the change. */
export const applyConfiguration: EventHandler = (cluster, server, now) => {
  const { event, number } = now
  const [before, outgoing] = event.conf
  // restore() clears the configuration and logs this event before it responds to the snapshot.
  if (server.request?.message.type === 'MsgSnap' && before.length === 0) {
    server.isCatchingUp = false
    // The snapshot may cover a change, and a later one that undoes it.
    abandonChanges(cluster, event)
    return
  }
  endStep(cluster, server, now)
  const voters = event.prop?.cc?.newconf ?? []
  noteAppliedChange(cluster, event, voters, server.isCatchingUp)
  if (server.isCatchingUp || (outgoing.length === 0 && sameServers(before, voters))) return
  add(cluster, server, number, { actions: ['ApplyEntry'] })
  cluster.hasAppliedChange = true
  for (const { draft, action } of cluster.openChanges.splice(0))
    draft.line = { ...draft.line, ...action }
}
