package main

import (
	"slices"
	"time"
)

// Members is a cluster configuration. Its slices are never modified in place.
type Members struct {
	Voters   []string
	Learners []string
}

func (c Members) isVoter(id string) bool   { return slices.Contains(c.Voters, id) }
func (c Members) isLearner(id string) bool { return slices.Contains(c.Learners, id) }
func (c Members) all() []string            { return append(slices.Clone(c.Voters), c.Learners...) }
func (c Members) quorum() int              { return len(c.Voters)/2 + 1 }

func (c Members) without(id string) Members {
	is := func(other string) bool { return other == id }
	return Members{
		Voters:   slices.DeleteFunc(slices.Clone(c.Voters), is),
		Learners: slices.DeleteFunc(slices.Clone(c.Learners), is),
	}
}

// Entry holds a command, a configuration, or neither if it is a no-op.
type Entry struct {
	Index, Term int
	Command     *string  `json:",omitempty"`
	Members     *Members `json:",omitempty"`
}

// Snapshot replaces the log through Index.
type Snapshot struct {
	Index, Term int
	Members     Members
	Data        []byte
}

// Kind is the type of a message.
type Kind int

const (
	MsgPreVote Kind = iota
	MsgPreVoteResp
	MsgVote
	MsgVoteResp
	MsgAppend
	MsgAppendResp
	MsgSnapshot
	MsgSnapshotResp
	MsgTimeoutNow
)

// Message is a one-way message. Index and LogTerm name the last entry in a vote request, and
// the preceding entry in an append. In a response, Index is the acknowledged or rejected index.
type Message struct {
	Kind     Kind
	From, To string
	Term     int
	Index    int       `json:",omitempty"`
	LogTerm  int       `json:",omitempty"`
	Commit   int       `json:",omitempty"`
	OK       bool      `json:",omitempty"`
	Transfer bool      `json:",omitempty"`
	Entries  []Entry   `json:",omitempty"`
	Snapshot *Snapshot `json:",omitempty"`
}

// TimerID names one of a node's timers.
type TimerID int

const (
	ElectionTimer TimerID = iota
	HeartbeatTimer
	TransferTimer
)

// Clock runs callbacks on the node's goroutine. Set replaces a pending timer with the same ID.
type Clock interface {
	Now() time.Duration
	Set(id TimerID, after time.Duration, callback func())
	Stop(id TimerID)
}

// Transport may lose, delay, duplicate and reorder messages.
type Transport interface {
	Send(Message)
}

// Storage makes each write atomic and durable before it returns.
type Storage interface {
	Load() (term int, vote string, snap *Snapshot, entries []Entry)
	SaveState(term int, vote string)
	SaveSnapshot(Snapshot)
	Append([]Entry)
	DeleteRange(first, last int)
}

// StateMachine is the replicated application.
type StateMachine interface {
	Apply(command string)
	Save() []byte
	Restore([]byte)
}

// raftLog is the in-memory copy of the snapshot and the entries after it.
type raftLog struct {
	snap    Snapshot
	entries []Entry
}

func (l *raftLog) last() int             { return l.snap.Index + len(l.entries) }
func (l *raftLog) at(index int) Entry    { return l.entries[index-l.snap.Index-1] }
func (l *raftLog) after(i int) []Entry   { return l.entries[i-l.snap.Index:] }
func (l *raftLog) lastTerm() int         { return l.term(l.last()) }
func (l *raftLog) has(i int, t int) bool { return i <= l.last() && l.term(i) == t }

func (l *raftLog) term(index int) int {
	if index == l.snap.Index {
		return l.snap.Term
	}
	return l.at(index).Term
}

// membersAt returns the configuration in effect at an index, and the index that it came from.
func (l *raftLog) membersAt(index int) (Members, int) {
	for ; index > l.snap.Index; index-- {
		if c := l.at(index).Members; c != nil {
			return *c, index
		}
	}
	return l.snap.Members, l.snap.Index
}
