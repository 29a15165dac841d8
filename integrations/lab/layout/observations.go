package layout

import (
	"raftconformance/lab/cluster"
	"raftconformance/lab/fields"
)

// view is a server at a moment when the run determines its variables.
type view struct {
	raft fields.Copy
	id   int
	// applied and snapshot are command indexes.
	applied, snapshot int64
}

// command is a command that Start has accepted. The run commits all of them.
type command struct {
	text string
	cluster.Started
	// elections is the number of leaders so far, each of which may have appended a no-op.
	elections int64
}

// exchange is a request, and its reply if it was delivered.
type exchange struct {
	method      string
	args, reply fields.Copy
	from, to    int

	// These fields describe the sender when it sent the request.
	term     int64
	isLeader bool
	applied  int64
	// isSettled is true if the cluster had applied all commands then, and the leader was not new.
	isSettled bool
	// replicated is the number of commands that had reached any follower.
	replicated int

	// These fields describe the recipient after it handled the request.
	replyTerm int64
	recipient view
}

// settled is the state of a server after all commands have been applied.
type settled struct {
	view
	// matched is a leader's last command index for each follower, and is nil for other servers.
	matched map[int]int64
}

// observations has everything that was seen in the run.
type observations struct {
	firstTerm int64
	fresh     fields.Copy
	commands  []command
	exchanges []*exchange
	settled   []settled
	// candidates has each server just after it has campaigned.
	candidates []view
	// newLeaders has each server just after its first election.
	newLeaders   []view
	hasPersisted bool
	// unreached is the goal at which the run got stuck, if it did.
	unreached string
}
