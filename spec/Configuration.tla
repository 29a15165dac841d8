---------------------------- MODULE Configuration ----------------------------
(* Majorities. Electing a leader and committing an entry both require a        *)
(* majority of the servers. Raft's safety depends on the fact that any two     *)
(* majorities have a server in common.                                         *)
(*                                                                             *)
(* A configuration defines the cluster's membership (§6, dissertation chapter  *)
(* 4). Configurations are replicated as log entries. A server uses the latest  *)
(* configuration in its log, whether or not it is committed. If that entry is  *)
(* truncated, the server falls back to the previous configuration.             *)
(*                                                                             *)
(* A joint configuration (C-old,new in the paper) has a nonempty newVoters and *)
(* requires separate majorities of voters and newVoters. Members in the        *)
(* learners set receive log entries but do not count toward any majority.      *)
EXTENDS Log

IsJoint(configuration) == configuration.newVoters # {}
Voters(configuration)  == configuration.voters \cup configuration.newVoters
Members(configuration) == Voters(configuration) \cup configuration.learners

\* TRUE if the given servers include more than half of the voting servers.
IsMajority(servers, voters) ==
  Cardinality(servers \cap voters) * 2 > Cardinality(voters)

\* TRUE if the given servers include a majority of the voters and, in a joint
\* configuration, also of the new voters. Any two quorums of one configuration intersect.
IsQuorum(servers, configuration) ==
  /\ IsMajority(servers, configuration.voters)
  /\ IsJoint(configuration) => IsMajority(servers, configuration.newVoters)

IsConfigurationEntry(entry) == "configuration" \in DOMAIN entry

\* The index of the latest configuration entry at or before index k in the log of server
\* i, or 0 if there is none.
LatestConfigurationIndex(i, k) ==
  LET found == SelectLastInSeq(EntriesUpTo(i, k), IsConfigurationEntry)
  IN  IF found = 0 THEN 0 ELSE LastIncluded(i) + found

\* The configuration of server i as of index k. If the log has no configuration entry at
\* or before k, this is the snapshot's configuration.
LatestConfiguration(i, k) ==
  LET index == LatestConfigurationIndex(i, k)
  IN  IF index = 0 THEN snapshot[i].configuration ELSE EntryAt(i, index).configuration

\* The effective configuration of server i: the latest one in its log or, with
\* ConfigurationAppliedLate, the latest one that it has applied.
ConfigurationOf(i) ==
  LatestConfiguration(i, IF ConfigurationAppliedLate THEN lastApplied[i] ELSE LastIndex(i))
=============================================================================
