// Package layout finds out where a solution keeps the variables of Figures 2 and 13, by watching
// its fields in a short run without faults. It then reads states and messages with that knowledge.
package layout

import (
	"strconv"
	"strings"

	"raftconformance/lab/cluster"
	"raftconformance/lab/fields"
)

// Layout locates the variables of a solution. A nil field could not be identified.
type Layout struct {
	// Parts lists the parts of the lab that the solution has begun, by the names of their stages.
	Parts []string
	// Unreached is the goal at which the run got stuck, such as "elect a leader", or else "".
	Unreached   string
	UsesPreVote bool
	// FirstTerm is the term of a new server, which counts as term 0.
	FirstTerm int64
	// AppendsNoOp is true if a new leader appends an entry without a command (§8).
	AppendsNoOp bool
	// HidesNoOps is true if the indexes of Start and applyCh count only commands.
	HidesNoOps bool

	// VotedFor reads as the server's ID plus one.
	VotedFor    *fields.Number
	CommitIndex *fields.Number
	// CommitsFromSnapshot is true if CommitIndex counts the entries after the snapshot.
	CommitsFromSnapshot bool
	// MatchIndex has "*" in its path for the follower's ID.
	MatchIndex *fields.Number
	Log        *Log
	// RPCs has the layout of each kind of request, by its key.
	RPCs map[string]*RPC
}

// Entries locates a slice of entries.
type Entries struct {
	Path fields.Path
	// Command and Term are relative to one entry.
	Command fields.Path
	Term    *fields.Number
}

// Log locates a server's log.
type Log struct {
	Entries
	// Dummies is the number of elements before the first entry, until there is a snapshot.
	Dummies int
	// Snapshot is nil if the solution takes no snapshots.
	Snapshot *Snapshot
}

// Snapshot locates the bounds of a snapshot.
type Snapshot struct {
	Index, Term *fields.Number
	// Dummies is the number of elements of the log before the first entry after the snapshot.
	Dummies int
}

// Entry is a log entry. Command is nil for a no-op, and Term is 0 if it is unknown.
type Entry struct {
	Term    int64   `json:"term,omitzero"`
	Command *string `json:"value"`
}

func (e Entries) length(from fields.Source) int {
	n, _ := from.Get(e.Path).(fields.Length)
	return int(n)
}

// Read returns the entries after the first skip elements.
func (e Entries) Read(from fields.Source, skip int, isCommand func(string) bool) []Entry {
	entries := []Entry{}
	for i, n := skip, e.length(from); i < n; i++ {
		var entry Entry
		at := e.Path.Join(strconv.Itoa(i))
		if e.Term != nil {
			entry.Term = fields.Number{Path: at.Join(string(e.Term.Path)), Offset: e.Term.Offset}.Read(from)
		}
		if command, _ := from.Get(at.Join(string(e.Command))).(string); isCommand(command) {
			entry.Command = &command
		}
		entries = append(entries, entry)
	}
	return entries
}

// LogState is a server's snapshot and the entries after it.
type LogState struct {
	SnapshotIndex, SnapshotTerm int64
	Entries                     []Entry
}

// Read returns the log in a Raft struct.
func (l *Log) Read(raft fields.Source, isCommand func(string) bool) LogState {
	if s := l.Snapshot; s != nil && s.Index.Read(raft) > 0 {
		state := LogState{SnapshotIndex: s.Index.Read(raft), Entries: l.Entries.Read(raft, s.Dummies, isCommand)}
		if s.Term != nil {
			state.SnapshotTerm = s.Term.Read(raft)
		}
		return state
	}
	return LogState{Entries: l.Entries.Read(raft, l.Dummies, isCommand)}
}

// ReadMatchIndex returns a leader's matchIndex for a follower.
func (l *Layout) ReadMatchIndex(raft fields.Source, peer int) int64 {
	path := strings.Replace(string(l.MatchIndex.Path), "*", strconv.Itoa(peer), 1)
	return fields.Number{Path: fields.Path(path), Offset: l.MatchIndex.Offset}.Read(raft)
}

// The kinds of RPC, by their names in the paper.
const (
	RequestVote     = "RequestVote"
	AppendEntries   = "AppendEntries"
	InstallSnapshot = "InstallSnapshot"
)

// RPC locates the fields of a request and its reply.
type RPC struct {
	Kind string
	// Numbers has the integer fields of the request, by their names in the trace format.
	Numbers map[string]*fields.Number
	Entries *Entries
	// Overlap is 1 if the entries begin with the one at prevLogIndex, and otherwise 0.
	Overlap int

	ReplyTerm *fields.Number
	// Success is the reply's voteGranted or success.
	Success *fields.Flag
}

// SnapshotIn returns the command index at which the snapshot in a request ends, or 0 if it has none.
func SnapshotIn(args fields.Copy) int64 {
	for _, value := range args {
		if data, ok := value.([]byte); ok && cluster.DecodeSnapshot(data).Applied > 0 {
			return cluster.DecodeSnapshot(data).Applied
		}
	}
	return 0
}

const withSnapshot = " with a snapshot"

// keyOf identifies the kind of a request. Some solutions send their snapshots with AppendEntries.
func keyOf(method string, args fields.Copy) string {
	if SnapshotIn(args) > 0 {
		return method + withSnapshot
	}
	return method
}

// RPCOf returns the layout of a request, or nil if the run without faults had no such request.
func (l *Layout) RPCOf(method string, args fields.Copy) *RPC {
	if rpc, ok := l.RPCs[keyOf(method, args)]; ok {
		return rpc
	}
	// A leader can send the request for a snapshot without a snapshot.
	return l.RPCs[method+withSnapshot]
}
