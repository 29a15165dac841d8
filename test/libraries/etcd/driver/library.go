package driver

import "raft-conformance/peers/etcd/rafttrace"

// Settings are those of the library that a run may turn on.
type Settings struct {
	rafttrace.Cluster
	PreVote, CheckQuorum bool
}

// Change is one of the configuration, through a joint one or at once.
type Change struct {
	Joint       bool
	Add, Remove []uint64
}

// Library is a released version of etcd's Raft, as far as the driver needs it.
type Library struct {
	Version string
	// Options are those that a run may use, by their names in docs/Options.md.
	Options []string
	// Start starts a server for the first time: it knows the voters, and its disk is empty.
	Start func(id uint64, settings Settings) Node
}

// Node is one server: a RawNode, its disk and its recorder.
type Node interface {
	// Restart forgets what is not on disk.
	Restart()
	// Act records a call of one of the next five, or of ReportSnapshot.
	Act(call func())
	Campaign() error
	Propose(command []byte) error
	ProposeChange(change Change) error
	TransferLeader(to uint64)
	// Tick lets a leader's clock go on by the time between two heartbeats.
	Tick()
	// LoseContact lets an election timeout pass without a word from the leader.
	LoseContact()
	// Receive takes a message as it came over the network.
	Receive(wire []byte)
	// Compact takes a snapshot of what is applied, in the place of the entries up to there.
	Compact()
	// ReportSnapshot tells a leader whether its snapshot has arrived.
	ReportSnapshot(to uint64, arrived bool)
	// Settle does what the library asks for until it asks for nothing more: it writes to disk,
	// applies, and advances. It returns what is to be sent. It stops before it applies a change of the
	// configuration; the next call does.
	Settle() []Message
	// Holds reports whether Settle has stopped there.
	Holds() bool
	Status() Status
}

// Message is one as it goes over the network.
type Message struct {
	Type     string
	From, To uint64
	Wire     []byte
}

// Status is what the driver has to know of a server to choose what happens next.
type Status struct {
	Leads  bool
	Term   uint64
	Voters []uint64
	// Settled says that neither a change of the voters nor a transfer is under way, and that an entry of the
	// present term is applied.
	Settled bool
}
