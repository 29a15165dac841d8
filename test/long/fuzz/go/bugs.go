package main

import "os"

// plantedBugs lists the values of RAFT_BUG. Each one is marked with bug("name") in the code.
var plantedBugs = [][2]string{
	{"votes-counted-twice", "Votes are a counter, so a duplicated response counts again."},
	{"prevote-counts-as-vote", "A candidate counts a late pre-vote as a real vote."},
	{"own-vote-not-saved", "A candidate saves its new term without its own vote."},
	{"term-not-saved", "A term learned from a message is not written to disk."},
	{"up-to-date-needs-both", "A voter demands both a term and an index at least its own."},
	{"leader-never-forgotten", "Pre-votes are denied whenever a leader is known, however old."},
	{"precandidate-no-timer", "The election timer is not restarted when a pre-vote begins."},
	{"stale-leader-unanswered", "Old-term appends get no reply, so a server cannot rejoin."},
	{"stale-ack-counted", "An acknowledgment from an earlier term counts as progress."},
	{"commit-before-check", "A follower advances its commit index before checking its log."},
	{"ack-whole-log", "A follower acknowledges its last index instead of the request's."},
	{"leader-skips-write", "The leader does not write its no-op to disk."},
	{"even-median", "With an even number of voters, half of them can commit."},
	{"restart-commits-log", "A restarted server treats its whole log as committed."},
	{"change-before-commit", "A leader changes membership before it commits in its term."},
	{"overlapping-changes", "A membership change may start while another is uncommitted."},
	{"config-survives-truncate", "A configuration stays in use after its entry is removed."},
	{"restart-ignores-config", "A restart ignores the configuration entries in the log."},
	{"learner-acks-count", "Learners count toward the commit quorum."},
	{"removed-leader-counts", "A leader that is removing itself still counts its own log."},
	{"removed-peer-panic", "A response from a removed server dereferences a nil pointer."},
	{"transfer-never-expires", "A failed transfer blocks proposals for the rest of the term."},
	{"transfer-survives-term", "A deposed leader keeps its transfer, and blocks when reelected."},
	{"snapshot-latest-config", "A snapshot stores the latest configuration, even if uncommitted."},
	{"snapshot-current-term", "A snapshot is labeled with the current term, not its entry's."},
	{"snapshot-not-restored", "An installed snapshot is not loaded into the state machine."},
	{"snapshot-not-saved", "An installed snapshot is not written, but the log is trimmed."},
	{"snapshot-keeps-next", "A snapshot's acknowledgment is ignored, so it is resent forever."},
}

var activeBug = os.Getenv("RAFT_BUG")

func bug(name string) bool { return activeBug == name }
