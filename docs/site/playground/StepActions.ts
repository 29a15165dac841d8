/** Chooses the actions that the rule panel offers for a step, and the one that it opens first. */
import type { BoundAction } from '../../../src/mapping/Correspondence.ts'
import type { Label } from '../../../src/raft/Actions.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import type { Server } from '../../../src/raft/Server.ts'
import type { RunMoment } from '../../../src/sim/scenario/Run.ts'
import { actionsBetween, type AttemptedAction, attemptIn } from './AttemptedAction.ts'
import { isActionMoment } from './Counterexample.ts'

export interface StepAction extends AttemptedAction {
  /** True if the server is waiting to take this action, but could not take it in this step. */
  readonly isBlocked?: boolean
}

/** Returns the actions for which a server is waiting on responses, such as one from `peer`. */
const awaitedActions = (
  { id: i, role, log, commitIndex }: Server,
  peer: ServerId,
): readonly Label[] => {
  if (role._tag === 'PreCandidate') return [{ action: 'BecomeCandidate', i }]
  if (role._tag === 'Candidate') return [{ action: 'BecomeLeader', i }]
  if (role._tag === 'Follower') return []
  const N = [role.matchIndex[peer] ?? 0, log.length].find((index) => index > commitIndex)
  return [
    ...(N === undefined ? [] : [{ action: 'AdvanceCommitIndex', i, N } as const]),
    ...(role.readIndex > 0 ? [{ action: 'ServeRead', i } as const] : []),
  ]
}

const blockedActions = (
  before: RunMoment,
  after: RunMoment,
  label: BoundAction,
): readonly StepAction[] => {
  // In a counterexample, each internal action is a step of its own.
  if (isActionMoment(after) || !('m' in label) || !label.action.endsWith('Response')) return []
  const { source, dest } = label.m
  const [old, server] = [before, after].map(({ cluster }) => cluster.nodes[dest]?.server)
  if (server === undefined || server.role._tag !== old?.role._tag) return []
  return awaitedActions(server, source).map((action) => ({
    ...attemptIn(after.cluster, action),
    isBlocked: true,
  }))
}

/**
 * Returns the actions of a step. After a response, also returns the actions that the recipient
 * cannot take yet. Keeps one action per name, because a broadcast repeats an action for each peer.
 */
export const stepActions = (before: RunMoment, after: RunMoment): readonly StepAction[] => {
  const taken = actionsBetween(before, after)
  const all = [...taken, ...taken.flatMap(({ action }) => blockedActions(before, after, action))]
  const names = all.map(({ action }) => action.action)
  return all.filter(({ action }, k) => names.indexOf(action.action) === k)
}

/** The actions that only prepare a server for the main action of a step. */
const PRELIMINARY: readonly BoundAction['action'][] = ['UpdateTerm', 'LeaderContactLapsed']
const NEEDS_QUORUM: readonly BoundAction['action'][] = [
  'BecomeCandidate',
  'BecomeLeader',
  'AdvanceCommitIndex',
  'ServeRead',
]

/** Returns true if the action handles a vote or an acknowledgment that is not stale. */
const addsToQuorum = ({ action, cluster }: AttemptedAction): boolean => {
  if (!('m' in action)) return false
  const { m } = action
  const isPositive = ('voteGranted' in m && m.voteGranted) || ('success' in m && m.success)
  return isPositive && m.term >= (cluster.servers[m.dest]?.currentTerm ?? 0)
}

/**
 * Returns the action that best explains a step. This is the action that handles the event, except
 * that a vote or an acknowledgment raises the question of whether the server now has a quorum.
 */
export const mainActionOf = (actions: readonly StepAction[]): StepAction | undefined => {
  const handler = actions.find(({ action }) => !PRELIMINARY.includes(action.action)) ?? actions[0]
  if (handler === undefined || !addsToQuorum(handler)) return handler
  return actions.find(({ action }) => NEEDS_QUORUM.includes(action.action)) ?? handler
}
