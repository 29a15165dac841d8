/**
 * Scripts for behaviors that together take every action. The model checker computes their states,
 * and `WitnessTheorems.ts` turns them into Lean theorems.
 */
import { constantsSection } from '../../src/mapping/ModelConstants.ts'

export interface ScriptedBehavior {
  readonly name: string
  /** The CONSTANTS section of the model's configuration. */
  readonly constants: string
  /** The TLA+ action of each step, starting from the initial state. */
  readonly steps: readonly string[]
}

const receive = (type: string): string => `Handle${type}(InFlight("${type}"))`

/** Returns the steps that deliver a request and its response. */
const exchange = (rpc: string) => [receive(`${rpc}Request`), receive(`${rpc}Response`)]

/** Returns the steps in which s1 sends `count` entries to s2, and then commits `index`. */
const commit = (count: number, index: number) => [
  `AppendEntries("s1", "s2", ${count})`,
  ...exchange('AppendEntries'),
  `AdvanceCommitIndex("s1", ${index})`,
]

/** s1 serves a session, sends a snapshot to the learner s2, and makes s2 the only voter. */
const HANDOVER = [
  'Timeout("s1")',
  'BecomeLeader("s1")',
  'AddLearner("s1", "s2")',
  'RegisterClient("s1")',
  'SessionRequest("s1", 2, 1, "x")',
  'AdvanceCommitIndex("s1", 3)',
  'ApplyEntry("s1")',
  'ApplyEntry("s1")',
  'ApplyEntry("s1")',
  'TakeSnapshot("s1")',
  'StartRound("s1", "s2")',
  'InstallSnapshot("s1", "s2", 2)',
  'UpdateTerm(InFlight("InstallSnapshotRequest"))',
  ...exchange('InstallSnapshot'),
  'ChangeConfiguration("s1", {"s2"})',
  ...commit(1, 4),
  'AppendNewConfiguration("s1")',
  ...commit(1, 5),
  'StepDown("s1")',
]

/** s1 wins a pre-vote and an election, serves reads, and tries to transfer its leadership. */
const READS = [
  'LeaderContactLapsed("s1")',
  'LeaderContactLapsed("s2")',
  'BecomePreCandidate("s1")',
  'RequestPreVote("s1", "s2")',
  ...exchange('PreVote'),
  'BecomeCandidate("s1")',
  'RequestVote("s1", "s2")',
  'UpdateTerm(InFlight("RequestVoteRequest"))',
  ...exchange('RequestVote'),
  'BecomeLeader("s1")',
  'ClientRequest("s1", "x")',
  ...commit(1, 1),
  'ApplyEntry("s1")',
  'BeginReadRound("s1")',
  'RemoveServer("s1", "s3")',
  ...commit(1, 2),
  'ApplyEntry("s1")',
  'ServeRead("s1")',
  'ServeLeaseRead("s1")',
  'LeaseLapsed("s1")',
  'TransferLeadership("s1", "s2")',
  'TimeoutNow("s1")',
  'AbortTransfer("s1")',
  'AddServer("s1", "s3")',
  'DuplicateMessage(InFlight("TimeoutNowRequest"))',
  'DropMessage(InFlight("TimeoutNowRequest"))',
  receive('TimeoutNowRequest'),
  'QuorumContactLapsed("s1")',
]

/** s1 stores and commits one entry, and loses the next one in a crash. */
const LOST_WRITE = [
  'Timeout("s1")',
  'BecomeLeader("s1")',
  'AddLearner("s1", "s2")',
  'CompleteWrite("s1")',
  'AdvanceCommitIndex("s1", 1)',
  'RemoveLearner("s1", "s2")',
  'Restart("s1")',
]

/** The servers of every model in which the translation is tested. */
export const SERVERS = ['s1', 's2', 's3']

const raftBehavior = (
  name: string,
  initialVoters: readonly string[],
  options: string,
  steps: readonly string[],
): ScriptedBehavior => ({
  name,
  constants: `${constantsSection(
    { servers: SERVERS, initialVoters, options: options.split(/,\s+/), maxSessions: 1 },
    { commands: ['x'], clientIds: [2], sequenceNums: [1], voterSets: [['s2']] },
  )}
    AnyMachine = {}  AnyMessage = {}  AnyEntry = {}  AnyNumber = {}`,
  steps: steps.map((step) => String.raw`${step} /\ Record /\ UNCHANGED pastStates`),
})

/** Behaviors of `SafetySpec` that take every action of `Next`. */
export const RAFT_WITNESSES = [
  raftBehavior('Handover', ['s1'], 'JointConsensus, CatchUp, ClientSessions, Compaction', HANDOVER),
  raftBehavior(
    'Reads',
    SERVERS,
    `PreVote, CheckQuorum, LeadershipTransfer, ReadIndex, LeaseRead, SingleServerChanges,
     ConfigurationAppliedLate`,
    READS,
  ),
  raftBehavior('LostWrite', ['s1'], 'AsynchronousStorage, JointConsensus', LOST_WRITE),
]

/** A behavior of `AnySpec` in which s1 is elected and commits an entry, with the help of s2. */
export const RULES_WITNESS: ScriptedBehavior = {
  name: 'FirstCommit',
  constants: `CONSTANTS Server = {"s1", "s2", "s3"}  Nil = Nil
    Term = {1}  MaxLog = 1  InitialConfiguration <- Everyone  Configurations <- NoValues
    ConfigurationAppliedLate = FALSE  MembershipIsFixed = FALSE  Campaigners <- OddOrEven`,
  steps: [
    'Vote("s1", 1)',
    'Vote("s2", 1)',
    'BecomeLeader("s1", 1)',
    'CreateEntries("s1", 1)',
    'ReplaceLog("s2", 1)',
    'Acknowledge("s1", 1)',
    'Acknowledge("s2", 1)',
    'Commit("s1", 1)',
    'SetCommitIndex("s1")',
  ].map((step) => String.raw`${step} /\ AnyStep`),
}

const TWO_TERMS = [
  // s1 wins term 1 with the vote of s2.
  'PreCampaign("s1")',
  'Campaign("s1", FALSE)',
  'SendElectionMessage(VoteRequest)',
  'Resign("s2", 1, FALSE)',
  ...exchange('RequestVote'),
  'BecomeLeader("s1")',
  // It appends a command, removes s3, and repeats that configuration before it is committed.
  'AppendAnyEntry("s1", CommandIn(1))',
  'CopyEntries("s2", StateOf("s1"), 1, 0)',
  'RespondToLeader(Acknowledgment(1), StateOf("s1"))',
  receive('AppendEntriesResponse'),
  'CommitByQuorum("s1", 1, 0)',
  'AppendAnyEntry("s1", Removal)',
  'AppendAnyEntry("s1", Removal)',
  'SetProgress("s1", "s2", 0, 2)',
  'SendEntries(SecondEntry, StateOf("s1"))',
  'DropMessage(SecondEntry)',
  'SendSnapshot(LastChunk, StateOf("s1"), CommittedSnapshot(1))',
  'DropMessage(LastChunk)',
  // s2 learns of the commit without a message, forgets it, and then compacts the entry.
  'LearnCommitIndex("s2", StateOf("s1"), 1)',
  'Respond(Acknowledgment(1))',
  'DropMessage(Acknowledgment(1))',
  'ForgetCommitIndex("s2", 0, 0, Replicated(0))',
  'LearnCommitIndex("s2", StateOf("s1"), 1)',
  'ApplyEntry("s2")',
  'SnapshotAt("s2", 1, Replicated(1))',
  // s2 wins term 2 with the vote of s3, and s1 discards the removal and votes for s2.
  'Campaign("s2", FALSE)',
  'RequestVote("s2", "s3")',
  'Resign("s3", 2, FALSE)',
  ...exchange('RequestVote'),
  'BecomeLeader("s2")',
  'AppendAnyEntry("s2", CommandIn(2))',
  'Resign("s1", 2, TRUE)',
  'DiscardConflicting("s1", StateOf("s2"), 1)',
  'VoteForLeader("s1", StateOf("s2"))',
]

/** s1 wins term 1 with the vote of s3, and appends an entry. */
const FIRST_ENTRY = [
  'Campaign("s1", FALSE)',
  'RequestVote("s1", "s3")',
  'Resign("s3", 1, FALSE)',
  ...exchange('RequestVote'),
  'BecomeLeader("s1")',
  'AppendAnyEntry("s1", CommandIn(1))',
]

/** With a fixed membership, s2 loses term 1, follows s1, and is a candidate again. */
const LOST_ELECTION = [
  'Campaign("s2", FALSE)',
  ...FIRST_ENTRY,
  'Resign("s2", 1, FALSE)',
  'CopyEntries("s2", StateOf("s1"), 1, 0)',
  'ResumeCampaign("s2", StateOf("s1"))',
]

/** s2 campaigns in term 2 while it writes two entries of term 1, and then acknowledges the first. */
const LATE_WRITE = [
  ...FIRST_ENTRY,
  'AppendAnyEntry("s1", CommandIn(1))',
  'Resign("s2", 1, FALSE)',
  'CopyEntries("s2", StateOf("s1"), 2, 0)',
  'Campaign("s2", FALSE)',
  'CompletePartOfWrite("s2", 1)',
  'AcknowledgeLate(Acknowledgment(1), StateOf("s1"), PastFollower("s2"), 2)',
]

const behavior = (
  name: string,
  options: readonly string[],
  steps: readonly string[],
): ScriptedBehavior => ({
  name,
  constants: `${constantsSection({ servers: SERVERS, options, maxSessions: 1 }, { commands: ['x', 'y'] })}
    AnyMessage <- WitnessMessages  AnyEntry <- WitnessEntries  AnyNumber = {0, 1, 2}
    AnyMachine = {}`,
  steps: steps.map((step) => String.raw`(${step}) /\ Record /\ RecordStates`),
})

/** Behaviors of `PrinciplesSpec` that take every action of `Principles.tla`. */
export const PRINCIPLES_WITNESSES = [
  behavior('TwoTerms', ['SingleServerChanges', 'Compaction'], TWO_TERMS),
  behavior('LostElection', [], LOST_ELECTION),
  behavior('LateWrite', ['AsynchronousStorage'], LATE_WRITE),
]

/** The definitions that the constants and the steps refer to. */
export const WITNESS_DEFINITIONS = String.raw`
InFlight(type) == CHOOSE m \in DOMAIN messages : m.type = type
StateOf(i) == CHOOSE leader \in LeaderStates :
  leader.server = i /\ leader.log = WholeLog(i) /\ leader.commitIndex = commitIndex[i]
PastFollower(i) == CHOOSE follower \in FollowerStates : follower.server = i
CommandIn(t) == [term |-> t, value |-> "x"]
Removal == [term |-> 1, configuration |-> [InitialConfiguration EXCEPT !.voters = {"s1", "s2"}]]
InTerm1(type, i, j) == [type |-> type, source |-> i, dest |-> j, term |-> 1]
VoteRequest == InTerm1("RequestVoteRequest", "s1", "s2") @@
  [lastLogIndex |-> 0, lastLogTerm |-> 0, leadershipTransfer |-> FALSE]
Acknowledgment(n) == InTerm1("AppendEntriesResponse", "s2", "s1") @@
  [success |-> TRUE, matchIndex |-> n, conflictTerm |-> 0, conflictIndex |-> 0, readRound |-> 0]
SecondEntry == InTerm1("AppendEntriesRequest", "s1", "s3") @@
  [prevLogIndex |-> 1, prevLogTerm |-> 1, entries |-> <<Removal>>, leaderCommit |-> 0, readRound |-> 0]
LastChunk == InTerm1("InstallSnapshotRequest", "s1", "s3") @@
  [lastIncludedIndex |-> 1, lastIncludedTerm |-> 1, configuration |-> InitialConfiguration,
   offset |-> 1, data |-> <<[state |-> "x"]>>, done |-> TRUE]
WitnessMessages == {VoteRequest, Acknowledgment(1), SecondEntry, LastChunk}
WitnessEntries == {CommandIn(1), CommandIn(2), Removal}
ChangesRaft == vars' # vars`
