/** Mutants of lease-based reads (dissertation §6.4.1). */
import { HandleRequestVoteRequest } from '../../src/raft/LeaderElection.ts'
import { truncate } from '../../src/raft/Log.ts'
import { TimeoutNow } from '../../src/raft/LeadershipTransfer.ts'
import { ServeLeaseRead } from '../../src/raft/LeaseRead.ts'
import { BeginReadRound } from '../../src/raft/ReadIndex.ts'
import { Restart } from '../../src/raft/Restart.ts'
import { follower, type Leader, type LeaseWindow, type Server } from '../../src/raft/Server.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, withOptions, withAlteredState, withRole } from './Patch.ts'

const section = 'D 6.4'
const options = { ReadIndex: true, LeaseRead: true, CheckQuorum: true }
const withTransfer = { ...options, LeadershipTransfer: true }

const asLeader = (s: Server, fields: Partial<Leader>): Server =>
  s.role._tag === 'Leader' ? { ...s, role: { ...s.role, ...fields } } : s

/** Sets leaseWindow to `to` if the server is a leader whose leaseWindow is `from`. */
const withWindow = (s: Server, from: LeaseWindow, to: LeaseWindow): Server =>
  s.role._tag === 'Leader' && s.role.leaseWindow === from ? asLeader(s, { leaseWindow: to }) : s

const originalRole = ({ role }: Server) => ({ role })

export const leaseMutants: readonly Mutant[] = [
  defineMutant({
    name: 'LeaseNotEndedAtTransfer',
    catalogNumber: 44,
    section,
    options: withTransfer,
    describe: 'a leader keeps its lease after sending TimeoutNow',
    replaces: { TimeoutNow: mapStep(TimeoutNow, (step, { role }) => withRole(step, role)) },
  }),
  defineMutant({
    name: 'LeaseBegunAfterTransfer',
    catalogNumber: 44,
    section,
    options: withTransfer,
    describe: 'a leader starts a new lease in a term in which it has sent TimeoutNow',
    replaces: {
      BeginReadRound: mapStep(BeginReadRound, (step) => ({
        ...step,
        server: withWindow(step.server, 'GivenUp', 'Open'),
      })),
    },
  }),
  defineMutant({
    name: 'ReadServedAfterLeaseExpires',
    catalogNumber: 44,
    section,
    options,
    describe: 'a leader serves reads after its lease has expired',
    replaces: {
      ServeLeaseRead: withAlteredState(
        ServeLeaseRead,
        (s) => withWindow(s, 'Closed', 'Open'),
        originalRole,
      ),
    },
  }),
  defineMutant({
    name: 'LeaseWithoutQuorum',
    catalogNumber: 44,
    section,
    options,
    describe: 'a leader uses a lease that no quorum has confirmed',
    replaces: {
      ServeLeaseRead: (constants, s, argument) =>
        withAlteredState(
          ServeLeaseRead,
          (at) => asLeader(at, { readAcks: constants.servers }),
          originalRole,
        )(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'LeaseConfirmedByOldConfiguration',
    section,
    options: { ...options, JointConsensus: true },
    describe:
      'a leader checks its lease against the committed configuration instead of the latest one',
    replaces: {
      ServeLeaseRead: withAlteredState(
        ServeLeaseRead,
        (s) => ({ ...s, log: truncate(s.log, s.commitIndex) }),
        ({ log }) => ({ log }),
      ),
    },
  }),
  defineMutant({
    name: 'LeaseReadBeforeCommittedEntriesApplied',
    section,
    options,
    describe: 'a leader serves a lease read before it has applied all committed entries',
    replaces: {
      ServeLeaseRead: withAlteredState(
        ServeLeaseRead,
        (s) => ({ ...s, lastApplied: s.commitIndex }),
        ({ lastApplied }) => ({ lastApplied }),
      ),
    },
  }),
  defineMutant({
    name: 'RestartClearsLeaderContact',
    catalogNumber: 44,
    section,
    options,
    describe: 'a restarted server can vote immediately, although a lease may still depend on it',
    replaces: { Restart: mapStep(Restart, (step) => withRole(step, follower)) },
  }),
  defineMutant({
    name: 'NewTermClearsLeaderContact',
    catalogNumber: 44,
    section,
    options,
    describe: 'a server forgets its recent leader contact when it adopts a higher term',
    replaces: { UpdateTerm: mapStep(UpdateTerm, (step) => withRole(step, follower)) },
  }),
  defineMutant({
    name: 'SameTermVoteDespiteLeaderContact',
    catalogNumber: 44,
    section,
    options,
    describe:
      'a server in contact with a leader votes for a candidate whose term it has already adopted',
    replaces: {
      HandleRequestVoteRequest: withOptions(HandleRequestVoteRequest, { LeaseRead: false }),
    },
  }),
]
