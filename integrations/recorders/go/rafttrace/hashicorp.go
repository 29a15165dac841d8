// This file records a github.com/hashicorp/raft server by wrapping its transport and stores. See
// docs/check/libraries.md.
//
// The library updates its state in one main goroutine, handles heartbeats on the goroutines of the
// transport, and sends RPCs from many other goroutines. All of them report to a single recorder
// goroutine over unbuffered channels, which gives their events a total order.

package rafttrace

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// Hashicorp describes the membership of a recorded hashicorp/raft cluster. It must be identical on
// all servers.
type Hashicorp struct {
	InitialVoters []string // IDs of the voters passed to BootstrapCluster
	Joining       []string // IDs of all servers that are added later
}

// NewRaft creates a server and starts recording it. Call it instead of raft.NewRaft, and stop the
// server with Shutdown().Error() to end the recording. If RAFT_TRACE is not set, NewRaft simply
// calls raft.NewRaft.
func (c Hashicorp) NewRaft(
	config *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore, network raft.Transport,
) (*raft.Raft, error) {
	if !On() {
		return raft.NewRaft(config, fsm, logs, stable, snapshots, network)
	}
	if config.ProtocolVersion < 2 {
		// The library does not export the decoder for that version's membership changes.
		return nil, fmt.Errorf("rafttrace: cannot record ProtocolVersion %d; use version 2 or later", config.ProtocolVersion)
	}
	settings := *config
	if _, ok := network.(raft.WithPreVote); !ok {
		settings.PreVoteDisabled = true
	}
	w := &watcher{
		me: string(config.LocalID), preVote: !settings.PreVoteDisabled, role: "Follower", denials: map[uint64]Object{},
		requests: make(chan raft.RPC), main: make(chan func()), others: make(chan func()), closed: make(chan struct{}),
	}
	if err := w.loadState(logs, stable, snapshots); err != nil {
		return nil, err
	}
	var err error
	w.raft, err = raft.NewRaft(&settings, fsm, w.wrapLogs(logs),
		stableStore{stable, w}, snapshotStore{snapshots, w}, transport{network, w})
	if err != nil {
		return nil, err
	}
	// The library calls an observer's filter synchronously, so its goroutine waits here until the
	// role change has been recorded.
	w.raft.RegisterObserver(raft.NewObserver(nil, false, func(observation *raft.Observation) bool {
		if state, ok := observation.Data.(raft.RaftState); ok && calledFrom(fastPath) {
			w.do(w.main, func() { w.demoted = true })
		} else if ok {
			w.do(w.main, func() { w.onRoleChange(state) })
		}
		return false
	}))
	w.open(c, stable, network)
	watchers.Store(w.raft, w)
	go w.watch(network.Consumer())
	return w.raft, nil
}

// VerifyLeader calls node.VerifyLeader and waits for the result. It records a read that is served
// at the server's commit index if the call succeeds.
func VerifyLeader(node *raft.Raft) error {
	found, ok := watchers.Load(node)
	if !ok {
		return node.VerifyLeader().Error()
	}
	w, id := found.(*watcher), []string{fmt.Sprint("r", readCount.Add(1))}
	w.do(w.others, func() { w.record(Object{"reads": Object{"begun": id}}) })
	err := node.VerifyLeader().Error()
	if err == nil {
		w.do(w.others, func() { w.record(Object{"reads": Object{"served": id}}) })
	}
	return err
}

var (
	watchers             sync.Map // *raft.Raft -> *watcher
	lineCount, readCount atomic.Uint64
)

type watcher struct {
	me      string
	preVote bool
	raft    *raft.Raft
	trace   *Recorder

	requests chan raft.RPC // incoming RPCs, forwarded to the main goroutine
	main     chan func()   // events from the main goroutine and from heartbeat handlers
	others   chan func()   // events from the other goroutines
	closed   chan struct{}
	once     sync.Once

	// Only the goroutine that runs watch may access the remaining fields. The first group is the
	// state in the latest line.
	role           string
	term, commit   uint64
	last, snapshot position // last entry of the log and of the snapshot
	vote           Object   // the votedFor field, or empty if the vote is unknown or not stored yet

	storedTerm uint64            // the term that was last written to the StableStore
	handling   *step             // the request that the main goroutine is handling
	writing    bool              // the main goroutine is writing a term or entries
	elected    bool              // the candidate won and is about to append its no-op
	heartbeats []*heartbeat      // the heartbeats on the fast path that are not recorded yet
	demoted    bool              // one of those heartbeats has made the server a follower
	timeoutNow Object            // a TimeoutNow request that will trigger the next election
	denials    map[uint64]Object // term -> a vote denial that may make the server adopt that term
}

type position struct{ index, term uint64 }

// step collects the effects of a request until the main goroutine responds to it.
type step struct {
	request        Object
	demoted, voted bool
	entries        []*raft.Log
	installed      bool // the snapshot in the request is stored
}

// do runs task on the recorder goroutine and waits for it to finish. If the recorder is closed, do
// returns without running task.
func (w *watcher) do(queue chan func(), task func()) {
	done := make(chan struct{})
	select {
	case queue <- func() { task(); close(done) }:
		<-done
	case <-w.closed:
	}
}

// watch is the recorder goroutine. It forwards incoming RPCs to the main goroutine one at a time
// and runs the tasks submitted by do. While the main goroutine handles a request or takes office,
// the tasks in w.others must wait.
func (w *watcher) watch(consumer <-chan raft.RPC) {
	var rpc raft.RPC // the incoming RPC that awaits a response, if any
	responses := make(chan raft.RPCResponse)
	for {
		incoming, requests, others := consumer, w.requests, w.others
		if rpc.Command != nil {
			incoming = nil
		}
		if rpc.Command == nil || w.handling != nil {
			requests = nil
		}
		if w.handling != nil || w.elected {
			others = nil
		}
		select {
		case rpc = <-incoming:
		case requests <- raft.RPC{Command: rpc.Command, Reader: rpc.Reader, RespChan: responses}:
			// A leader that handles a request reports its step-down before it changes the commit
			// index, so any advance comes from before the request.
			if w.role == "Leader" && !w.demoted {
				w.recordCommit()
			}
			w.handling = &step{request: encodeRequest(rpc.Command, w.me)}
		case resp := <-responses:
			w.onResponseSent(resp)
			rpc.RespChan <- resp
			rpc, w.handling = raft.RPC{}, nil
		case task := <-w.main:
			w.recordHeartbeats()
			task()
		case task := <-others:
			task()
		case <-w.closed:
			return
		}
		w.recordHeartbeats()
	}
}

// The keys under which the library saves its term and vote in a StableStore.
const termKey, voteTermKey, voteKey = "CurrentTerm", "LastVoteTerm", "LastVoteCand"

// bootstrapEntry is the position of the configuration entry that BootstrapCluster writes, on one
// server or on all of them. In the trace, every server starts with this entry.
var bootstrapEntry = position{1, 1}

// loadState reads the server's term, latest snapshot, and last log entry from its stores.
func (w *watcher) loadState(logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore) error {
	term, _ := stable.GetUint64([]byte(termKey)) // some stores return an error for a missing key
	w.term, w.last = max(term, bootstrapEntry.term), bootstrapEntry
	w.storedTerm = w.term
	existing, err := snapshots.List()
	if err != nil {
		return err
	}
	if len(existing) > 0 {
		w.commit = existing[0].Index
		w.snapshot = position{existing[0].Index, existing[0].Term}
	}
	index, err := logs.LastIndex()
	if index > 0 {
		var entry raft.Log
		err = logs.GetLog(index, &entry)
		w.last = position{entry.Index, entry.Term}
	}
	return err
}

func (w *watcher) open(c Hashicorp, stable raft.StableStore, network raft.Transport) {
	options := []string{"LeaderNoOp", "CheckQuorum", "LeadershipTransfer", "SingleServerChanges", "Compaction"}
	if w.preVote {
		options = append(options, "PreVote")
	}
	// The header declares no "membership", because a sole voter commits its change under the old
	// configuration.
	servers := slices.Concat(c.InitialVoters, c.Joining)
	w.trace = Open(w.me, servers, Object{
		"implementation": Object{"name": "hashicorp/raft"}, "options": options,
		"complete": []string{"steps", "received"}, "logMayLoseTail": true,
		"initialVoters": c.InitialVoters, "initial": Object{w.me: Object{
			"currentTerm": bootstrapEntry.term, "votedFor": nil, "role": "Follower", "commitIndex": 0,
			"log": []Object{{"term": bootstrapEntry.term, "value": nil}},
		}},
	})
	w.vote = Object{"votedFor": nil}
	if !w.trace.Restarted() {
		return
	}
	votedIn, _ := stable.GetUint64([]byte(voteTermKey))
	if vote, _ := stable.Get([]byte(voteKey)); votedIn == w.term && vote != nil {
		w.vote = w.voteFor(network.DecodePeer(vote), servers)
	}
	line := Object{"action": "Restart"}
	if w.last != bootstrapEntry { // a joining server has no configuration until it receives entries
		line["state"] = w.configurationState()
	}
	w.commit = max(w.commit, w.raft.CommitIndex())
	w.write(line)
}

// voteFor returns the votedFor field for a stored vote, which has the candidate's address instead
// of its ID. The result is empty if neither the configuration nor the trace identifies the candidate.
func (w *watcher) voteFor(address raft.ServerAddress, servers []string) Object {
	for _, server := range w.configuration().Servers {
		if server.Address == address {
			return Object{"votedFor": server.ID}
		}
	}
	if slices.Contains(servers, string(address)) {
		return Object{"votedFor": address}
	}
	var before struct {
		State struct {
			CurrentTerm uint64
			VotedFor    string
		}
	}
	must(json.Unmarshal(w.trace.lastLine, &before))
	if before.State.CurrentTerm == w.term && before.State.VotedFor != "" {
		return Object{"votedFor": before.State.VotedFor}
	}
	return Object{}
}

// write adds the sent messages and the state to line and writes it to the trace. The line's note
// is a sequence number, which orders the lines of all servers in this process.
func (w *watcher) write(line Object, sent ...Object) {
	if w.last.index < w.snapshot.index {
		w.last = w.snapshot
	}
	state := with(Object{
		"currentTerm": w.term, "role": w.role, "commitIndex": w.commit,
		"lastLogIndex": w.last.index, "lastLogTerm": w.last.term, "snapshot": Object{"lastIncludedIndex": w.snapshot.index},
	}, w.vote)
	extra, _ := line["state"].(Object)
	w.trace.Record(with(line, Object{"state": with(state, extra), "sent": append([]Object{}, sent...), "note": lineCount.Add(1)}))
	w.trace.Flush()
}

// record writes a line for a step that does not change the commit index.
func (w *watcher) record(line Object, sent ...Object) {
	w.recordCommit()
	w.write(line, sent...)
}

// recordCommit writes a line if the leader loop has advanced the commit index since the last line.
func (w *watcher) recordCommit() {
	if commit := w.raft.CommitIndex(); commit > w.commit && w.handling == nil {
		w.commit = commit
		w.write(Object{"action": "AdvanceCommitIndex"})
	}
}

func handleLine(message Object) Object {
	return Object{"action": fmt.Sprint("Handle", message["type"]), "message": message}
}
