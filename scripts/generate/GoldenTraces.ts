/** Lists the golden traces, for their generator and for their table in the documentation. */
import type { OptionName } from '../../src/raft/Constants.ts'
import { BASIC_TRACES } from './situations/BasicRaft.ts'
import { COMPACTION_TRACES } from './situations/Compaction.ts'
import { ELECTION_TRACES } from './situations/Elections.ts'
import type { SituationTrace } from './situations/Goals.ts'
import { MEMBERSHIP_TRACES } from './situations/Membership.ts'
import { READ_TRACES } from './situations/Reads.ts'

const tla = String.raw

interface GoldenTrace {
  readonly shows: string
  /** The arguments of `generate` other than the goals. */
  readonly flags?: string
  readonly goals: readonly string[]
}

/** Figure 8(a) to (c) with three servers, of which s3 has the part of the paper's S5. */
const FIGURE_8_START = [
  'ClientRequest("s1", "x")',
  'Restart("s1")',
  tla`ClientRequest("s3", "y") /\ LastTerm("s3") = 0`,
  'Restart("s3")',
  tla`BecomeLeader("s1") /\ LastTerm("s1") = 1`,
  'LastTerm("s2") = 1',
]

/** The traces whose commands are short enough to serve as examples of goals. */
export const EXAMPLE_TRACES: Readonly<Record<string, GoldenTrace>> = {
  'elections/first-leader': {
    shows: 'A server wins the first election (§5.2).',
    goals: [tla`\E i \in Server : BecomeLeader(i)`],
  },
  'elections/split-vote': {
    shows: 'Every server votes for itself (§5.2).',
    goals: [tla`\A i \in Server : role[i] = "Candidate" /\ currentTerm[i] = 1`],
  },
  'elections/two-leaders': {
    shows: 'Two servers lead different terms at once.',
    goals: [tla`\E i, j \in Server : i # j /\ role[i] = "Leader" /\ role[j] = "Leader"`],
  },
  'elections/pre-vote': {
    shows: 'A server wins a pre-vote, and then the election.',
    flags: '--options PreVote',
    goals: [tla`\E i \in Server : BecomeLeader(i)`],
  },
  'replication/commit': {
    shows: 'A leader commits an entry (§5.3).',
    goals: [tla`\E i \in Server : commitIndex[i] > 0`],
  },
  'replication/applied-everywhere': {
    shows: 'Every server applies an entry.',
    goals: [tla`\A i \in Server : lastApplied[i] > 0`],
  },
  'replication/truncation': {
    shows: 'A follower deletes a conflicting entry (§5.3).',
    goals: [
      [
        tla`\E i \in Server : \E k \in 1..Len(log[i]) :`,
        tla`k > Len(log'[i]) \/ log'[i][k] # log[i][k]`,
      ].join(' '),
    ],
  },
  'replication/figure-7': {
    shows:
      'Figure 7: a leader repairs one log that lacks entries, and one that has extra, conflicting entries.',
    goals: [
      tla`LastIndex("s2") = 3 /\ LastTerm("s2") = 1`,
      tla`LastIndex("s1") = 1 /\ LastTerm("s1") = 1`,
      'Restart("s2")',
      tla`LastIndex("s1") = 2 /\ LastTerm("s1") = 2`,
      tla`currentTerm["s1"] = 2 /\ \A i \in Server : log[i] = log["s1"]`,
    ],
  },
  'safety/election-restriction': {
    shows: 'A server denies its vote to a candidate with a shorter log (§5.4.1).',
    goals: [
      [
        tla`\E m \in DOMAIN messages : HandleRequestVoteRequest(m) /\ m.term = currentTerm[m.dest]`,
        tla`/\ votedFor'[m.dest] = Nil`,
      ].join(' '),
    ],
  },
  'safety/figure-8': {
    shows: 'Figure 8(c): an entry from an earlier term is on a majority, but is not committed.',
    goals: [
      [
        tla`\E i, j \in Server : \E k \in 1..Min(Len(log[i]), Len(log[j])) : role[i] = "Leader"`,
        tla`/\ log[i][k].term < log[j][k].term /\ log[j][k].term < currentTerm[i] /\ commitIndex[i] < k`,
        tla`/\ IsQuorum({i} \cup {p \in Peers(i) : matchIndex[i][p] >= k}, InitialConfiguration)`,
      ].join(' '),
    ],
  },
  'safety/figure-8d': {
    shows: 'Figure 8(d): an entry on a majority is overwritten.',
    goals: [
      ...FIGURE_8_START,
      'Restart("s1")',
      'Timeout("s3")',
      'BecomeLeader("s3")',
      'TermAt("s2", 1) = 2',
    ],
  },
  'safety/figure-8e': {
    shows:
      'Figure 8(e): the leader also commits an entry of its own term, so the server that could have overwritten the first is denied a vote.',
    goals: [
      ...FIGURE_8_START,
      'ClientRequest("s1", "x")',
      'AdvanceCommitIndex("s1", 2)',
      [
        tla`\E m \in DOMAIN messages : HandleRequestVoteRequest(m) /\ m.lastLogTerm = 2`,
        tla`/\ m.term = currentTerm[m.dest] /\ votedFor[m.dest] = Nil`,
      ].join(' '),
    ],
  },
  'membership/joint-consensus': {
    shows: 'A joint configuration is committed (§6).',
    flags: '--options JointConsensus',
    goals: [tla`\E i \in Server : IsJoint(LatestConfiguration(i, commitIndex[i]))`],
  },
  'membership/leader-removed': {
    shows: 'A leader removes itself and steps down (§6).',
    flags: '--options JointConsensus',
    goals: [tla`\E i \in Server : StepDown(i)`],
  },
  'membership/server-replaced': {
    shows: 'Joint consensus replaces s3 with s4 (§6).',
    flags: '--servers 4 --voters 3 --options JointConsensus --steps 120',
    goals: [
      'BecomeLeader("s1")',
      tla`ChangeConfiguration("s1", {"s1", "s2", "s4"}) /\ LastIndex("s1") = 0`,
      'AppendNewConfiguration("s1")',
      'Voters(LatestConfiguration("s4", commitIndex["s4"])) = {"s1", "s2", "s4"}',
    ],
  },
  'membership/single-server-removed': {
    shows: 'A single-server change removes a voter.',
    flags: '--options SingleServerChanges',
    goals: [tla`\E i \in Server : Voters(LatestConfiguration(i, commitIndex[i])) # Server`],
  },
  'sessions/retry-deduplicated': {
    shows:
      'A client retries an executed request at a new leader, which does not execute it again (§8).',
    flags: '--options ClientSessions --steps 200',
    goals: [
      'RegisterClient("s1")',
      'SessionRequest("s1", 1, 1, "x")',
      'lastApplied["s1"] = 2',
      'SessionRequest("s2", 1, 1, "x")',
      'lastApplied["s2"] = LastIndex("s2")',
    ],
  },
  'compaction/snapshot-installed': {
    shows: 'A follower installs a snapshot (§7).',
    flags: '--options Compaction',
    goals: [tla`\E i \in Server : InstallsSnapshot(i)`],
  },
  'compaction/snapshot-over-conflict': {
    shows: 'A snapshot replaces a conflicting log (§7).',
    flags: '--options Compaction',
    goals: [
      [
        tla`\E i \in Server : LET s == snapshot'[i] IN InstallsSnapshot(i)`,
        tla`/\ s.lastIncludedIndex <= LastIndex(i) /\ TermAt(i, s.lastIncludedIndex) # s.lastIncludedTerm`,
      ].join(' '),
    ],
  },
}

/**
 * The traces that put a Raft in the situations of docs/reference/situations.md, and then test what it has
 * kept. Each is generated with and without LeaderNoOp, so its goals must not depend on the number of entries.
 */
export const SITUATION_TRACES = {
  ...BASIC_TRACES,
  ...ELECTION_TRACES,
  ...COMPACTION_TRACES,
  ...MEMBERSHIP_TRACES,
  ...READ_TRACES,
}

const goldenTraceOf = (
  { shows, cluster, options = [], goals }: SituationTrace,
  ...extraOptions: readonly OptionName[]
): GoldenTrace => {
  const names = [...extraOptions, ...options].join()
  // Each goal is only a few steps from the previous one, so short runs suffice.
  const flags = [cluster, names && `--options ${names}`, '--steps 80']
  return { shows, flags: flags.filter(Boolean).join(' '), goals: goals.flat() }
}

/** All traces, keyed by their paths in `traces/golden` without the extension. */
export const GOLDEN_TRACES: Readonly<Record<string, GoldenTrace>> = {
  ...EXAMPLE_TRACES,
  ...Object.fromEntries(
    Object.entries(SITUATION_TRACES).flatMap(([name, trace]) => [
      [name, goldenTraceOf(trace)],
      [`${name}-no-op`, goldenTraceOf(trace, 'LeaderNoOp')],
    ]),
  ),
}

/** Returns the arguments of `generate` for a trace. */
export const argumentsOf = ({ flags, goals }: GoldenTrace): readonly string[] => [
  ...(flags?.split(' ') ?? []),
  ...goals.flatMap((goal) => ['--goal', goal]),
]
