/** Mutants of the host. Those that the recovery test must detect are liveness bugs. */
import type { SourceMutant } from './SourceMutant.ts'

const recovery: SourceMutant['test'] = [
  'long/recovery/Trial',
  "clusters with the runtime's settings recover from faults",
]

const contract: SourceMutant['test'] = ['host/contract', 'the host answers clients only as *']

export const hostMutants: readonly SourceMutant[] = [
  {
    name: 'OneWriteCompletesAll',
    file: 'host/HostState',
    passage: 'RA.replicate(write.count,',
    replacement: 'RA.replicate(host.writes.reduce((n, w) => n + w.count, 0),',
    test: ['host/Outbox', 'a completed write does not make later writes count as durable'],
  },
  {
    name: 'DeposedLeaderForgetsReads',
    file: 'host/Pending',
    passage: '[...unserved, ...reads, ...nextReads]',
    replacement: '[...unserved, ...nextReads]',
    test: recovery,
  },
  {
    name: 'LostChunkNeverResent',
    file: 'host/FlowControl',
    passage: "peer.state._tag === 'Snapshot' && !isPaused(context, peer)",
    replacement: "peer.state._tag === 'Snapshot' && peer.state.awaited === null",
    test: recovery,
  },
  {
    name: 'LogRetainedForSilentFollower',
    file: 'host/Retention',
    passage: 'nowMs < position.deadlineMs',
    replacement: 'true',
    test: recovery,
  },
  {
    name: 'ReplyIgnoresEntryTerm',
    file: 'host/Pending',
    passage: 'effect?.entry.term === term',
    replacement: 'effect !== undefined',
    test: contract,
  },
  {
    name: 'BatchSharesOneReply',
    file: 'host/Pending',
    passage: 'applied[firstIndex + k - first]',
    replacement: 'applied[firstIndex - first]',
    test: contract,
  },
  {
    name: 'AppendedRequestRejected',
    file: 'host/Pending',
    passage: 'reply(id, outcomeUnknown(leader))',
    replacement: "reply(id, rejected('NotLeader', leader))",
    test: contract,
  },
  {
    name: 'RejectedRequestStaysQueued',
    file: 'host/Admission',
    passage: 'accepted.filter(isProposal)',
    replacement:
      "(accepted.some(isProposal) ? submissions.filter(({ request }) => request._tag === 'ClientRequest') : [])",
    test: contract,
  },
  {
    name: 'ReadJoinsCurrentRound',
    file: 'host/Pending',
    passage: 'pending: { ...pending, reads: [] },\n        replies: pending.reads.map(',
    replacement:
      'pending: { ...pending, reads: [], nextReads: [] }, replies: [...pending.reads, ...pending.nextReads].map(',
    test: contract,
  },
  {
    name: 'ReadServedUnconfirmed',
    file: 'host/Pending',
    passage: "_tag === 'AnswerRead'",
    replacement: "_tag === 'AnswerRead' || _tag === 'Apply'",
    test: contract,
  },
  {
    name: 'ReadServedFromSnapshot',
    file: 'host/Pending',
    passage: 'machine: after.machine',
    replacement: 'machine: after.snapshot.machine',
    test: contract,
  },
  {
    name: 'ReadServedTwice',
    file: 'host/Pending',
    passage: '{ ...pending, reads: [] }',
    replacement: 'pending',
    test: contract,
  },
  {
    name: 'ApplyTimeUnbounded',
    file: 'host/Applying',
    passage: 'spentMs < maxSpentMs',
    replacement: 'true',
    test: ['sim/Processor', '200 clients cause no election *'],
  },
  {
    name: 'ReplayingFollowerDropsCommands',
    file: 'host/Applying',
    passage: 'accepted > ACCEPTED_PER_APPLIED * applied',
    replacement: 'true',
    test: ['sim/Processor', 'followers acknowledge commands while they replay *'],
  },
  {
    name: 'ThrottledFollowerKeepsBacklog',
    file: 'host/Applying',
    passage: 'ACCEPTED_PER_APPLIED * applied',
    replacement: 'applied',
    test: ['sim/Processor', 'followers that are slower than their leader *'],
  },
  {
    name: 'ThrottledFollowerStaysSilent',
    file: 'host/Applying',
    passage: '!s.role.heardFromLeader',
    replacement: 'false',
    test: ['sim/Processor', 'a throttled follower stays in the quorum *'],
  },
]
