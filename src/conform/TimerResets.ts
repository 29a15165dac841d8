/**
 * Checks the timers that a rule resets. The specification has no clock, so comparing states would
 * not catch a follower that times out while it receives a snapshot, or a lease that never expires.
 */
import type { Label } from '../raft/Actions.ts'
import type { Effect } from '../raft/Effect.ts'
import type { Step } from '../raft/Rule.ts'
import type { Server } from '../raft/Server.ts'

const grantsVote = (effect: Effect): boolean =>
  effect._tag === 'Send' &&
  effect.message.type === 'RequestVoteResponse' &&
  effect.message.voteGranted

/**
 * Returns true if the server starts an election, grants a vote, or hears from the current leader
 * (Figure 2). A round of pre-votes counts as an election.
 */
const resetsElectionTimer = (label: Label, before: Server, { server, effects }: Step): boolean => {
  if (
    label.action === 'HandleAppendEntriesRequest' ||
    label.action === 'HandleInstallSnapshotRequest'
  )
    return label.m.term === before.currentTerm
  const campaigns = server.role._tag === 'Candidate' && server.currentTerm > before.currentTerm
  return campaigns || label.action === 'BecomePreCandidate' || effects.some(grantsVote)
}

/** Returns true if the leader begins a read round that can give it a lease (dissertation §6.4.1). */
const resetsLeaseTimer = ({ action }: Label, { role }: Server): boolean =>
  action === 'BeginReadRound' && role._tag === 'Leader' && role.leaseWindow === 'Open'

/** Returns an error message if a rule resets the wrong timers, and undefined otherwise. */
export const checkTimerResets = (label: Label, before: Server, step: Step): string | undefined => {
  const check = (tag: Effect['_tag'], isExpected: boolean): string | undefined => {
    if (step.effects.some(({ _tag }) => _tag === tag) === isExpected) return undefined
    return isExpected
      ? `the rule emits no ${tag} effect, expected one`
      : `the rule emits a ${tag} effect, expected none`
  }
  return (
    check('ResetElectionTimer', resetsElectionTimer(label, before, step)) ??
    check('ResetLeaseTimer', resetsLeaseTimer(label, step.server))
  )
}
