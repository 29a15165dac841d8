/** Translates the entries that an etcd leader appends, and the membership changes that servers apply. */
import type { EtcdEvent, NumberedEvent } from './Event.ts'
import { sameServers } from './Rejections.ts'
import { add, endStep, type EtcdCluster, type EventHandler } from './Steps.ts'
import type { TraceLine } from '../RaftTrace.ts'

const changesIn = ({ prop }: EtcdEvent) => prop?.cc?.changes ?? []

/** Returns true if an event proves that the cluster uses joint consensus. */
export const showsJointConsensus = (event: EtcdEvent): boolean =>
  event.conf[1].length > 0 || changesIn(event).length > 1

/** Handles an event that shows its server to have passed every committed change. */
export const noteApplied = ({ applied }: EtcdCluster, { state, conf }: EtcdEvent): void => {
  applied.push({ index: state.commit, conf })
}

/** Notes the result of a leader's own change, which the event after its ApplyConfChange shows. */
export const noteOwnChange: EventHandler = (cluster, { previous, pendingIndex }, { event }) => {
  const { index, proposal } = cluster.appended.at(-1) ?? {}
  const isOwn = proposal?.state.term === previous.state.term && index === pendingIndex
  const hasApplied = previous.name === 'ApplyConfChange' && previous.role === 'StateLeader'
  if (isOwn && hasApplied && event.name !== 'InitState')
    cluster.applied.push({ index, conf: event.conf })
}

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
    if (isJoint) noteApplied(cluster, now.event)
    add(cluster, server, now.number, {
      actions: [isJoint ? 'AppendNewConfiguration' : 'ClientRequest'],
    })
    return
  }
  for (const { event, number } of withoutDropped(proposals, now.event.log)) {
    const voters = proposedVoters(event)
    const changesVoters = !sameServers(voters, event.conf[0])
    // A leader appends a change only after it has applied the previous one.
    if (event.name === 'ChangeConf') noteApplied(cluster, event)
    const draft = add(cluster, server, number, actionOf(cluster, event))
    const index = event.log + 1
    const { pendingIndex } = server
    if (changesVoters)
      cluster.appended.push({ draft, index, proposal: event, voters, pendingIndex })
    if (event.name === 'ChangeConf') server.pendingIndex = index
  }
}

/** Handles ApplyConfChange, whose `conf` is the configuration before the change. */
export const applyConfiguration: EventHandler = (cluster, server, now) => {
  const { event, number } = now
  const [before, outgoing] = event.conf
  const voters = event.prop?.cc?.newconf ?? []
  // restore() clears the configuration and logs this event before it responds to the snapshot.
  if (server.request?.message.type === 'MsgSnap' && before.length === 0) {
    server.isCatchingUp = false
    noteApplied(cluster, { ...event, conf: [voters, []] })
    return
  }
  endStep(cluster, server, now)
  if (server.isCatchingUp || (outgoing.length === 0 && sameServers(before, voters))) return
  add(cluster, server, number, { actions: ['ApplyEntry'] })
}
