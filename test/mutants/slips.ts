/**
 * Mistakes that no single wrong condition of the specification amounts to. `conform` compares
 * every transition and needs no such list; the vectors are few, and are chosen to catch these too.
 */
import { InstallSnapshot } from '../../src/raft/Compaction.ts'
import { HandleRequestVoteRequest, RequestVote } from '../../src/raft/LeaderElection.ts'
import { truncate, type Entry, toEntries } from '../../src/raft/Log.ts'
import { AppendEntries, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import type { AppendEntriesRequest } from '../../src/raft/Message.ts'
import { RequestPreVote } from '../../src/raft/PreVote.ts'
import type { Rule } from '../../src/raft/Rule.ts'
import { follower } from '../../src/raft/Server.ts'
import { other } from './define.ts'
import { accepting } from './LogReplication.ts'
import type { Mutant } from './Mutant.ts'
import { altered, misled, mistaken, sending, withEntries, withRole } from './patch.ts'

/** A follower whose log is another after a request with entries; undefined: the right one. */
const storing = (
  logAfter: (log: readonly Entry[], m: AppendEntriesRequest) => readonly Entry[] | undefined,
) => ({
  HandleAppendEntriesRequest: accepting((step, before, m) => {
    const log = m.entries.length > 0 ? logAfter(toEntries(before.log), m) : undefined
    return log ? withEntries(step, log) : step
  }),
})

const byWhatIsCommitted = <A>(rule: Rule<A>): Rule<A> =>
  mistaken(
    rule,
    (s) => ({ ...s, log: truncate(s.log, s.commitIndex) }),
    ({ log }) => ({ log }),
  )

export const slips: readonly Mutant[] = [
  other({
    name: 'AsksByWhatIsCommitted',
    section: '5.4.1',
    describe: 'a candidate names its last committed entry, not the last of its log',
    replaces: { RequestVote: byWhatIsCommitted(RequestVote) },
  }),
  other({
    name: 'AsksForPreVotesByWhatIsCommitted',
    section: 'D 9.6',
    options: { PreVote: true },
    describe: 'a pre-candidate names its last committed entry, not the last of its log',
    replaces: { RequestPreVote: byWhatIsCommitted(RequestPreVote) },
  }),
  other({
    name: 'RoundNotSent',
    section: 'D 6.4',
    options: { ReadIndex: true },
    describe: 'a request does not name the round of reads that it is to confirm',
    replaces: {
      AppendEntries: altered(AppendEntries, (step) =>
        sending(step, (m) => ({ ...m, readRound: 0 })),
      ),
    },
  }),
  other({
    name: 'SnapshotOfThePresentTerm',
    section: '7',
    options: { Compaction: true },
    describe: 'a leader gives its own term for that of the last entry of its snapshot',
    replaces: {
      InstallSnapshot: altered(InstallSnapshot, (step) =>
        sending(step, (m) => ({ ...m, lastIncludedTerm: m.term })),
      ),
    },
  }),
  other({
    name: 'OldLeaderDeposes',
    section: '5.1',
    describe: 'a leader steps down for a request of an earlier term',
    replaces: {
      HandleAppendEntriesRequest: altered(HandleAppendEntriesRequest, (step, { role }) =>
        role._tag === 'Leader' ? withRole(step, follower) : step,
      ),
    },
  }),
  other({
    name: 'VoteErasedByAHeartbeat',
    section: '5.2',
    describe: 'a follower forgets its vote when it hears from the leader',
    replaces: {
      HandleAppendEntriesRequest: accepting((step, { role }) =>
        role._tag === 'Follower' ? { ...step, server: { ...step.server, votedFor: null } } : step,
      ),
    },
  }),
  other({
    name: 'ShorterLogOfALaterTermRefused',
    section: '5.4.1',
    seenIn: 'hashicorp/raft 94',
    describe: 'a candidate with a later last term is refused, because its log is shorter',
    replaces: {
      HandleRequestVoteRequest: misled(HandleRequestVoteRequest, ({ m }, { log }) => ({
        m:
          m.type === 'RequestVoteRequest' && m.lastLogIndex < log.length
            ? { ...m, lastLogTerm: 0 }
            : m,
      })),
    },
  }),
  other({
    name: 'OverwritesInPlace',
    section: '5.3',
    describe: 'a conflicting entry is replaced, but those behind it stay',
    replaces: storing((log, m) => log.toSpliced(m.prevLogIndex, m.entries.length, ...m.entries)),
  }),
  other({
    name: 'CutsBehindOldEntries',
    section: '5.3',
    describe: 'a late request with entries shortens the log, though a heartbeat does not',
    replaces: storing((log, m) => [...log.slice(0, m.prevLogIndex), ...m.entries]),
  }),
  other({
    name: 'FirstEntryDecides',
    section: '5.3',
    describe: 'a request whose first entry is in the log is taken for one with nothing new',
    replaces: storing((log, m) =>
      log[m.prevLogIndex]?.term === m.entries[0]?.term ? log : undefined,
    ),
  }),
]
