---------------------------- MODULE MCDifferences ---------------------------
(* Short runs on which the SafetyRules module and the safety monitor disagree  *)
(* by design. docs/internals/safety-monitor.md explains the stricter cases.    *)
EXTENDS MCScripted

IsFinished == next > Len(Script)

Campaign(i, t, end) == << <<i, "Campaign", t, end>> >>
VoteFor(i, t, j)    == << <<i, "Vote", t, j>> >>
Learn(i, t, n)      == << <<i, "SetCommitIndex", t, n>> >>

Change(t, configuration) == [term |-> t, configuration |-> configuration]
WithoutS2 == Simple({"s1", "s3"})
Leaving   == Joint(Server, WithoutS2.voters)

\* A replacement for Configurations.
RemovalOfS2(t) == {AllServers, Leaving, WithoutS2}

\* s1 leads term 1 and replicates log a to s2.
Replicated(a) == Elect(1, <<"s1", "s2">>) \o Propose("s1", 1, a) \o Store("s2", 1, a)
Committed(a)  == Replicated(a) \o Decide("s1", 1, Len(a))

One     == <<X(1)>>
InJoint == <<Change(1, Leaving)>>

\* s1 commits the joint configuration, which also needs s3.
JointCommitted == Replicated(InJoint) \o Store("s3", 1, InJoint) \o Decide("s1", 1, 1)

-----------------------------------------------------------------------------
(* Runs that follow every rule                                                 *)

OneCommit == Committed(One) \o Learn("s2", 1, 1)

LeaderLearnsOfCommit == Committed(One) \o Elect(2, <<"s2", "s3">>) \o Learn("s2", 2, 1)

ChangeBeforeLearningOfCommit ==
  JointCommitted \o Elect(2, <<"s3", "s1">>)
    \o Create("s3", 2, Append(InJoint, Change(2, WithoutS2)))

CommitUnderPreviousConfiguration ==
  Replicated(One) \o Create("s1", 1, Append(One, Change(1, Leaving))) \o Decide("s1", 1, 1)

RepeatedConfiguration ==
  Elect(1, <<"s1", "s2">>) \o Create("s1", 1, <<Change(1, AllServers), Change(1, AllServers)>>)

VoteInEarlierTerm == Votes(2, <<"s2">>) \o Elect(1, <<"s1", "s2">>)

LeaderLowersCommitIndex ==
  JointCommitted \o Learn("s3", 1, 1) \o Elect(2, <<"s3", "s1">>)
    \o Create("s3", 2, Append(InJoint, Change(2, WithoutS2))) \o Learn("s3", 2, 0)

-----------------------------------------------------------------------------
(* Runs that violate one rule                                                  *)

\* An entry from an earlier term is safe to commit once every server stores it (section 5.4.2).
InheritedEntryOnEveryServer ==
  Replicated(One) \o Elect(2, <<"s1", "s2">>)
    \o Ack("s1", 2, One) \o Ack("s2", 2, One) \o Store("s3", 2, One) \o Decide("s1", 2, 1)

\* A quorum stores the entry, and the monitor does not track whether a leader has committed it
\* yet.
FollowerCommitsFirst == Replicated(One) \o Learn("s2", 1, 1)

\* A commitIndex past the end of the log identifies no entry. Some implementations copy
\* leaderCommit without limiting it.
CommitIndexPastLog ==
  Committed(One) \o Receive("s3", 1, One) \o Learn("s3", 1, 1) \o Receive("s3", 1, <<>>)

\* A false claim matters only if the candidate wins.
LoserOverstatesLog == Campaign("s1", 2, <<1, 1>>)

\* Understating a log can only lose votes.
WinnerUnderstatesLog ==
  Campaign("s1", 1, <<0, 0>>) \o VoteFor("s2", 1, "s1") \o Lead("s1", 1) \o Create("s1", 1, One)
    \o Campaign("s1", 2, <<0, 0>>) \o VoteFor("s2", 2, "s1") \o Lead("s1", 2)

\* The term already has a leader, whose entries may have extended the voter's log since an
\* earlier, identical vote.
VoteAfterLeaderArrives ==
  Elect(1, <<"s1", "s2">>) \o Create("s1", 1, One)
    \o Receive("s3", 1, One) \o VoteFor("s3", 1, "s1")

\* The monitor assumes that an entry came from a leader until another line contradicts it.
UncontradictedEntry == Receive("s1", 1, One)

\* A leader that has committed an entry from its own term may leave a joint configuration for
\* other voters than its newVoters.
AbandonedJointConfiguration ==
  JointCommitted \o Create("s1", 1, Append(InJoint, Change(1, AllServers)))

\* The leader serves a read in the last state. The monitor checks whether a read is stale, not
\* how the leader confirmed its leadership.
CurrentReadWithoutQuorum == Committed(One) \o Votes(2, <<"s2", "s3">>)

\* The leader serves a read in the last state. A leader whose commitIndex covers all of its
\* inherited entries cannot miss an earlier commit.
ReadWithoutInheritedEntries == Elect(1, <<"s1", "s2">>)
=============================================================================
