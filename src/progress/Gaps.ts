/** Finds the reasons why a trace without a warning may still hide a stall. */
import { match } from 'ts-pattern'
import { currentVoters, type LeaderTerm, type RunTraits } from './LeaderTerm.ts'
import { allVoters } from './Members.ts'
import {
  LAG_REQUESTS,
  type ProgressGap,
  type ReplicationStatus,
  STALL_EXCHANGES,
} from './ProgressResult.ts'
import { isOverdue } from './UnservedRead.ts'

/** Returns true if the trace hides the leader's reaction to a rejection from a possible member. */
const hidesProbeOfMember = (run: RunTraits, leader: LeaderTerm): boolean => {
  const voters = run.fixedVoters ?? leader.voters
  const members = [...allVoters(voters), ...(leader.learners ?? [])]
  // If the configuration omits the learners or is outdated, a server that gets requests may be a member.
  const listsAll = leader.learners !== undefined && currentVoters(run, leader) !== undefined
  const hidesAll = voters === undefined && !leader.logsSends
  return [...leader.followers]
    .filter(([id, { request }]) => hidesAll || members.includes(id) || (!listsAll && request))
    .some(([, { hiddenProbes }]) => hiddenProbes > 0)
}

/** Returns the reasons why a stall could have gone unnoticed. */
export const gapsOf = (
  run: RunTraits,
  leader: LeaderTerm,
  { lagging, unfinished = [] }: ReplicationStatus,
): readonly ProgressGap[] => {
  const { commitIndex, lastLogIndex, showsLogEnd, linesSinceCommit, read } = leader
  const followers = [...leader.followers.values()]
  // A leader whose connections are closed may send nothing, so no request goes unanswered. Only its
  // growing log shows that writes hang.
  const commits =
    (lastLogIndex > 0 && (commitIndex ?? 0) >= lastLogIndex) ||
    (linesSinceCommit < STALL_EXCHANGES * (followers.length + 1) &&
      leader.writesSinceCommit < LAG_REQUESTS)
  const voters = run.fixedVoters ?? leader.voters
  const isAlone = (voters ? allVoters(voters) : [...run.servers]).every((id) => id === leader.id)
  const unclear = followers.filter(({ hiddenResponses }) => hiddenResponses >= STALL_EXCHANGES)
  const hidesMatch =
    followers.some(({ match, hiddenMatch }) => hiddenMatch > match) ||
    unclear.some(({ transfer }) => transfer === undefined)
  // A leader keeps no nextIndex for a removed server, whose last few rejections may still arrive. Only
  // logged requests tell that server from one that is stuck while it catches up to join.
  const hidesProbe =
    hidesProbeOfMember(run, leader) ||
    followers.some(({ hiddenProbes }) => hiddenProbes >= (leader.logsSends ? STALL_EXCHANGES : 1))
  const gaps: readonly (ProgressGap | false)[] = [
    !isAlone && !leader.hasResponse && 'responses',
    ...new Set(lagging.map(({ gap }) => gap)),
    hidesMatch && 'matchIndex',
    hidesProbe && 'nextIndex',
    !showsLogEnd && 'lastLogIndex',
    commitIndex === undefined ? 'commitIndex' : !commits && 'commit',
    read !== undefined && isOverdue(read, followers.length + 1) && 'read',
    ...new Set(unfinished.map(({ gap }) => gap)),
  ]
  return gaps.filter((gap) => gap !== false)
}

/** Returns the omitted fields that cause a gap. A gap can also mean that the run is too short. */
export const fieldsFor = (
  run: RunTraits,
  leader: LeaderTerm,
  gap: ProgressGap,
): readonly string[] =>
  match(gap)
    .with('responses', () => {
      if (leader.omittedFields.has('message.source')) return ['message.source']
      return run.logsResponses ? [] : ['each AppendEntriesResponse as message']
    })
    .with('requests', 'joint', 'change', () => [
      ...(gap === 'change' && leader.reconfiguration.waiting.get(null)?.servers.length === 0
        ? ['the args of each membership change']
        : []),
      ...(currentVoters(run, leader) ? [] : ['state.configuration']),
    ])
    .with('matchIndex', () => [...leader.omittedFields])
    .with('nextIndex', () => {
      if (!hidesProbeOfMember(run, leader)) return ['sent requests']
      const requests = leader.logsSends ? 'prevLogIndex in sent' : 'sent requests'
      return [run.pipelines ? requests : `state.nextIndex (or ${requests})`]
    })
    .with('lastLogIndex', 'commitIndex', (field) => [`state.${field}`])
    .with('read', () => {
      if (leader.hidesRecipients) return ['type and dest in sent']
      return currentVoters(run, leader) === undefined ? ['state.configuration'] : []
    })
    .with('leadershipTransfer', () =>
      leader.handover?.isShown === true ? [] : ['state.transferTarget'],
    )
    .with('leader', 'nonMember', 'silence', 'transfer', 'lag', 'commit', 'unanswered', () => [])
    .exhaustive()
