/** Behaviors of `spec/proof/AnyDeviation.tla` that together take every action of `spec/Principles.tla`. */

export interface ScriptedBehavior {
  readonly name: string
  /** The constants of the model, in the syntax of a configuration file. */
  readonly constants: string
  /** The TLA+ action of each step, starting from the initial state. */
  readonly steps: readonly string[]
}

const received = (action: string): string => String.raw`\E m \in DOMAIN messages : ${action}(m)`

const STEPS = [
  // s1 wins term 1 with the vote of s2.
  'PreCampaign("s1")',
  'Campaign("s1", FALSE)',
  'SendElectionMessage(VoteRequest)',
  'Resign("s2", 1, FALSE)',
  received('HandleRequestVoteRequest'),
  received('HandleRequestVoteResponse'),
  'BecomeLeader("s1")',
  // It appends a command, removes s3, and repeats that configuration before it is committed.
  'AppendAnyEntry("s1", CommandIn(1))',
  'CopyEntries("s2", StateOf("s1"), 1, 0)',
  'RespondToLeader(Acknowledgment(1), StateOf("s1"))',
  received('HandleAppendEntriesResponse'),
  'CommitByQuorum("s1", 1, 0)',
  'AppendAnyEntry("s1", Removal)',
  'AppendAnyEntry("s1", Removal)',
  'SetProgress("s1", "s2", 0, 2)',
  'SendEntries(SecondEntry, StateOf("s1"))',
  'SendSnapshot(LastChunk, StateOf("s1"), CommittedSnapshot(1))',
  // s2 learns of the commit without a message, forgets it, and then compacts the entry.
  'LearnCommitIndex("s2", StateOf("s1"), 1)',
  'Respond(Acknowledgment(1))',
  'ForgetCommitIndex("s2", 0, 0, Replicated(0))',
  'LearnCommitIndex("s2", StateOf("s1"), 1)',
  'ApplyEntry("s2")',
  'SnapshotAt("s2", 1, Replicated(1))',
  // s2 wins term 2 with the vote of s3, and s1 discards the removal and votes for s2.
  'Campaign("s2", FALSE)',
  'RequestVote("s2", "s3")',
  'Resign("s3", 2, FALSE)',
  received('HandleRequestVoteRequest'),
  received('HandleRequestVoteResponse'),
  'BecomeLeader("s2")',
  'AppendAnyEntry("s2", CommandIn(2))',
  'Resign("s1", 2, TRUE)',
  'DiscardConflicting("s1", StateOf("s2"), 1)',
  'VoteForLeader("s1", StateOf("s2"))',
]

/** With a fixed membership, s2 loses term 1, follows s1, and is a candidate again. */
const LOST_ELECTION = [
  'Campaign("s2", FALSE)',
  'Campaign("s1", FALSE)',
  'RequestVote("s1", "s3")',
  'Resign("s3", 1, FALSE)',
  received('HandleRequestVoteRequest'),
  received('HandleRequestVoteResponse'),
  'BecomeLeader("s1")',
  'AppendAnyEntry("s1", CommandIn(1))',
  'Resign("s2", 1, FALSE)',
  'CopyEntries("s2", StateOf("s1"), 1, 0)',
  'ResumeCampaign("s2", StateOf("s1"))',
]

const behavior = (name: string, options: string, steps: readonly string[]): ScriptedBehavior => ({
  name,
  constants: `
    Value = {"x", "y"}  ClientId = {}  SequenceNum = {}  MaxSessions = 1  VoterSets = {}
    InitialVoters = {"s1", "s2", "s3"}  Options = {${options}}
    AnyMessage <- WitnessMessages  AnyEntry <- WitnessEntries  AnyNumber = {0, 1, 2}
    AnyMachine = {}`,
  steps: steps.map((step) => String.raw`(${step}) /\ Record /\ RecordLeaders`),
})

export const PRINCIPLES_WITNESSES = [
  behavior('Witness', '"SingleServerChanges", "Compaction"', STEPS),
  behavior('LostElection', '', LOST_ELECTION),
]

/** The definitions that the constants and the steps refer to. */
export const WITNESS_DEFINITIONS = String.raw`
StateOf(i) == CHOOSE leader \in LeaderStates :
  leader.server = i /\ leader.log = WholeLog(i) /\ leader.commitIndex = commitIndex[i]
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
