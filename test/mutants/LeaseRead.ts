/** Dissertation, 6.4.1, done wrong: leases. */
import { HandleRequestVoteRequest } from '../../src/raft/LeaderElection.ts'
import { truncate } from '../../src/raft/Log.ts'
import { TimeoutNow } from '../../src/raft/LeadershipTransfer.ts'
import { ServeLeaseRead } from '../../src/raft/LeaseRead.ts'
import { BeginReadRound } from '../../src/raft/ReadIndex.ts'
import { Restart } from '../../src/raft/Restart.ts'
import { follower, type Leader, type LeaseWindow, type Server } from '../../src/raft/Server.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import { other } from './define.ts'
import type { Mutant } from './Mutant.ts'
import { altered, believing, mistaken, withRole } from './patch.ts'

const section = 'D 6.4'
const options = { ReadIndex: true, LeaseRead: true, CheckQuorum: true }
const withTransfer = { ...options, LeadershipTransfer: true }

const asLeader = (s: Server, fields: Partial<Leader>): Server =>
  s.role._tag === 'Leader' ? { ...s, role: { ...s.role, ...fields } } : s

/** The window of a leader's lease, if it has one, made another. */
const withWindow = (s: Server, from: LeaseWindow, to: LeaseWindow): Server =>
  s.role._tag === 'Leader' && s.role.leaseWindow === from ? asLeader(s, { leaseWindow: to }) : s

const itsRole = ({ role }: Server) => ({ role })

export const leaseMutants: readonly Mutant[] = [
  other({
    name: 'LeaseNotEndedAtTransfer',
    section,
    options: withTransfer,
    seenIn: 'raft-rs 234',
    describe: 'a leader tells its target to take over, and its lease goes on',
    replaces: { TimeoutNow: altered(TimeoutNow, (step, { role }) => withRole(step, role)) },
  }),
  other({
    name: 'LeaseBegunAfterTransfer',
    section,
    options: withTransfer,
    describe: 'a leader that told another to take over begins a lease again in the same term',
    replaces: {
      BeginReadRound: altered(BeginReadRound, (step) => ({
        ...step,
        server: withWindow(step.server, 'GivenUp', 'Open'),
      })),
    },
  }),
  other({
    name: 'LeaseOutlivesItsTime',
    section,
    options,
    describe: 'reads are served by a lease whose time is up',
    replaces: {
      ServeLeaseRead: mistaken(ServeLeaseRead, (s) => withWindow(s, 'Closed', 'Open'), itsRole),
    },
  }),
  other({
    name: 'LeaseWithoutQuorum',
    section,
    options,
    describe: 'a leader takes a lease before anybody has confirmed that it leads',
    replaces: {
      ServeLeaseRead: (constants, s, argument) =>
        mistaken(ServeLeaseRead, (at) => asLeader(at, { readAcks: constants.servers }), itsRole)(
          constants,
          s,
          argument,
        ),
    },
  }),
  other({
    name: 'LeaseByOldMajority',
    section,
    options: { ...options, JointConsensus: true },
    describe: 'a lease rests on a majority of the configuration before the one under way',
    replaces: {
      ServeLeaseRead: mistaken(
        ServeLeaseRead,
        (s) => ({ ...s, log: truncate(s.log, s.commitIndex) }),
        ({ log }) => ({ log }),
      ),
    },
  }),
  other({
    name: 'LeaseReadBehindTheCommitIndex',
    section,
    options,
    describe: 'during a lease a read is served before all that is committed is applied',
    replaces: {
      ServeLeaseRead: mistaken(
        ServeLeaseRead,
        (s) => ({ ...s, lastApplied: s.commitIndex }),
        ({ lastApplied }) => ({ lastApplied }),
      ),
    },
  }),
  other({
    name: 'RestartForgetsTheLeader',
    section,
    options,
    describe: 'a server that restarts votes at once, although a lease rests on what it answered',
    replaces: { Restart: altered(Restart, (step) => withRole(step, follower)) },
  }),
  other({
    name: 'TermForgetsTheLeader',
    section,
    options,
    describe: 'a server that learns of a later term forgets that it hears from a leader',
    replaces: { UpdateTerm: altered(UpdateTerm, (step) => withRole(step, follower)) },
  }),
  other({
    name: 'CandidateOfAKnownTermHeeded',
    section,
    options,
    describe: 'a server that hears from a leader votes for a candidate whose term it has taken',
    replaces: {
      HandleRequestVoteRequest: believing(HandleRequestVoteRequest, { LeaseRead: false }),
    },
  }),
]
