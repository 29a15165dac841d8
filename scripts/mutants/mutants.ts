/** All mutants of the core, roughly in the order of the paper. */
import { applicationMutants } from './Application.ts'
import { storageMutants } from './AsynchronousStorage.ts'
import { changeMutants } from './Changes.ts'
import { checkQuorumMutants } from './CheckQuorum.ts'
import { sessionMutants } from './ClientSessions.ts'
import { commitmentMutants } from './Commitment.ts'
import { compactionMutants } from './Compaction.ts'
import { cornerCaseMutants } from './CornerCases.ts'
import { durabilityMutants } from './Durability.ts'
import { electionMutants } from './LeaderElection.ts'
import { transferMutants } from './LeadershipTransfer.ts'
import { replicationMutants } from './LogReplication.ts'
import { leaseMutants } from './LeaseRead.ts'
import { membershipMutants } from './Membership.ts'
import type { Mutant } from './Mutant.ts'
import { pipeliningMutants } from './Pipelining.ts'
import { preVoteMutants } from './PreVote.ts'
import { progressMutants } from './Progress.ts'
import { readResponseMutants, readIndexMutants } from './ReadIndex.ts'
import { quorumMutants } from './Quorum.ts'
import { restartMutants } from './Restart.ts'
import { termMutants } from './Terms.ts'

export const mutants: readonly Mutant[] = [
  ...termMutants,
  ...electionMutants,
  ...replicationMutants,
  ...progressMutants,
  ...commitmentMutants,
  ...applicationMutants,
  ...restartMutants,
  ...membershipMutants,
  ...changeMutants,
  ...preVoteMutants,
  ...checkQuorumMutants,
  ...transferMutants,
  ...compactionMutants,
  ...readIndexMutants,
  ...readResponseMutants,
  ...leaseMutants,
  ...sessionMutants,
  ...durabilityMutants,
  ...storageMutants,
  ...pipeliningMutants,
  ...quorumMutants,
  ...cornerCaseMutants,
]
