// Records a server of github.com/hashicorp/raft, by standing between it and its transport and stores:
// docs/RecorderHashicorp.md.
//
// The library changes its state in one main goroutine, and calls its peers from many others. One goroutine of the
// recorder hears from all of them over channels without a buffer, and so learns an order in which things happened.

package rafttrace

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// What the library does otherwise than the paper, and is safe: docs/Differences.md has each.
var hashicorpDiffers = []string{
	"AppendEntries.Members",
	"AppendEntries.nextIndex",
	"AppendEntries.prevLogIndex",
	"AppendEntries.role",
	"AppendEntriesRequest.leaderCommit",
	"AppendEntriesRequest.prevLogIndex",
	"AppendEntriesResponse.success",
	"HandleInstallSnapshotRequest.role",
	"PreVoteResponse.voteGranted",
}

// Hashicorp is a cluster, the same on all servers of a run.
type Hashicorp struct {
	Founders []string // the ids of the voters that BootstrapCluster names
	Joining  []string // of all that are added later
}

// NewRaft takes the place of raft.NewRaft. The recording ends with Shutdown().Error().
func (c Hashicorp) NewRaft(
	config *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore, network raft.Transport,
) (*raft.Raft, error) {
	if !On() {
		return raft.NewRaft(config, fsm, logs, stable, snapshots, network)
	}
	settings := *config
	if _, can := network.(raft.WithPreVote); !can {
		settings.PreVoteDisabled = true
	}
	w := &watcher{
		me: string(config.LocalID), preVote: !settings.PreVoteDisabled, role: "Follower", refusals: map[uint64]Object{},
		requests: make(chan raft.RPC), main: make(chan func()), others: make(chan func()), closed: make(chan struct{}),
	}
	if err := w.read(logs, stable, snapshots); err != nil {
		return nil, err
	}
	var err error
	w.raft, err = raft.NewRaft(&settings, fsm, logStore{logs, w},
		&stableStore{stable, w, w.term}, snapshotStore{snapshots, w}, transport{network, w})
	if err != nil {
		return nil, err
	}
	// The filter of an observer is called by the main goroutine itself.
	w.raft.RegisterObserver(raft.NewObserver(nil, false, func(seen *raft.Observation) bool {
		if state, is := seen.Data.(raft.RaftState); is {
			w.do(w.main, func() { w.becomes(state) })
		}
		return false
	}))
	w.open(c, stable)
	go w.watch(network.Consumer())
	return w.raft, nil
}

// ---- The order of things

type watcher struct {
	me      string
	preVote bool
	raft    *raft.Raft
	trace   *Recorder

	requests     chan raft.RPC // to the main goroutine
	main, others chan func()   // what goroutines of the library have to tell
	closed       chan struct{}
	closing      sync.Once

	// What follows belongs to the goroutine of watch.
	role          string
	term, commit  uint64
	last, covered position // the ends of the log and of the snapshot
	news          Object   // what the next line tells of the state besides
	handling      Object   // the request that the main goroutine has
	elected       bool     // a candidate has won, and is about to append its first entry
	refused       bool     // a candidate has given up, and is about to take the term of a refusal
	summons       Object   // a TimeoutNow, which the main goroutine obeys when it next begins an election
	round         *raft.RequestPreVoteRequest
	refusals      map[uint64]Object // of votes, by their term, which the main goroutine may take
}

type position struct{ index, term uint64 }

// Has the goroutine of watch do something, and waits for it.
func (w *watcher) do(queue chan func(), task func()) {
	done := make(chan struct{})
	select {
	case queue <- func() { task(); close(done) }:
		<-done
	case <-w.closed:
	}
}

func (w *watcher) watch(arriving <-chan raft.RPC) {
	var rpc raft.RPC // has arrived, and is not answered yet
	answers := make(chan raft.RPCResponse)
	for {
		arrivals, requests, others := arriving, w.requests, w.others
		if rpc.Command != nil {
			arrivals = nil
		}
		if rpc.Command == nil || w.handling != nil {
			requests = nil
		}
		if w.handling != nil || w.elected || w.refused {
			others = nil
		}
		select {
		case rpc = <-arrivals:
		case requests <- raft.RPC{Command: rpc.Command, Reader: rpc.Reader, RespChan: answers}:
			w.handling = requestInWords(rpc.Command, w.me)
		case answer := <-answers:
			w.answers(rpc.Command, answer)
			rpc.RespChan <- answer
			rpc, w.handling = raft.RPC{}, nil
		case task := <-w.main:
			task()
		case task := <-others:
			task()
		case <-w.closed:
			return
		}
	}
}

// ---- Lines

// The keys of the library in a StableStore.
const termKey, voteTermKey, voteKey = "CurrentTerm", "LastVoteTerm", "LastVoteCand"

// BootstrapCluster writes an entry of term 1 that names the founders, on one server or on all. In the trace all have it.
var founding = position{1, 1}

// Finds out what the server starts with.
func (w *watcher) read(logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore) error {
	term, _ := stable.GetUint64([]byte(termKey)) // some stores call it an error that there is none
	w.term, w.last = max(term, founding.term), founding
	taken, err := snapshots.List()
	if err != nil {
		return err
	}
	if len(taken) > 0 {
		w.covered = position{taken[0].Index, taken[0].Term}
	}
	index, err := logs.LastIndex()
	if index > 0 {
		var entry raft.Log
		err = logs.GetLog(index, &entry)
		w.last = position{entry.Index, entry.Term}
	}
	return err
}

func (w *watcher) open(c Hashicorp, stable raft.StableStore) {
	options := []string{"LeaderNoOp", "CheckQuorum", "LeadershipTransfer", "SingleServerChanges", "Compaction"}
	if w.preVote {
		options = append(options, "PreVote")
	}
	accept := hashicorpDiffers
	if len(c.Founders) == 1 {
		// The only voter commits by itself the entry that adds a second one. No majority of the two is without it.
		accept = append(slices.Clone(accept), "CommitsByQuorum")
	}
	w.trace = Open(w.me, slices.Concat(c.Founders, c.Joining), Object{
		"implementation": Object{"name": "hashicorp/raft"}, "options": options, "accept": accept,
		"initialVoters": c.Founders, "initial": Object{w.me: Object{
			"currentTerm": founding.term, "votedFor": nil, "role": "Follower", "commitIndex": 0,
			"log": []Object{{"term": founding.term, "value": nil}},
		}},
	})
	w.news = Object{}
	if w.trace.Restarted() {
		// A store has the address that was voted for, not the id; so only that there is no vote is told.
		votedIn, _ := stable.GetUint64([]byte(voteTermKey))
		if vote, _ := stable.Get([]byte(voteKey)); votedIn != w.term || vote == nil {
			w.news["votedFor"] = nil
		}
		w.tell(Object{"action": "Restart"})
	}
}

func (w *watcher) tell(line Object, sent ...Object) {
	if w.last.index <= w.covered.index {
		w.last = w.covered
	}
	w.commit = max(w.raft.CommitIndex(), w.covered.index)
	line["sent"] = append([]Object{}, sent...)
	line["state"] = with(w.news, Object{
		"currentTerm": w.term, "role": w.role, "commitIndex": w.commit,
		"lastLogIndex": w.last.index, "lastLogTerm": w.last.term, "snapshot": Object{"lastIncludedIndex": w.covered.index},
	})
	w.trace.Record(line)
	w.trace.Flush()
	w.news, w.elected, w.refused = Object{}, false, false
}

func handles(message Object) Object {
	return Object{"action": fmt.Sprint("Handle", message["type"]), "message": message}
}

// The library has no state of its own for a pre-candidate. A candidate shows by its term, or by what it asks.
func (w *watcher) becomes(state raft.RaftState) {
	if state == raft.Shutdown && w.elected { // there may be no first entry any more
		w.elected, w.role = false, "Candidate"
	}
	if state == raft.Candidate || state == raft.Shutdown {
		return
	}
	was := w.role
	w.role, w.summons = state.String(), nil
	switch {
	case w.handling != nil:
	case state == raft.Leader:
		w.elected = true
	case was == "Leader":
		// Also where an answer has a later term, which the leader does not take.
		w.tell(Object{"action": "QuorumContactLapsed"})
	default:
		w.refused = true
	}
}

func (w *watcher) enters(term uint64) {
	if w.handling != nil || w.refused {
		w.term, w.news["votedFor"] = term, nil
		if w.refused {
			w.tell(handles(w.refusals[term]))
		}
		return
	}
	line := Object{"action": "Timeout"}
	if w.summons != nil {
		line = handles(w.summons)
	} else if w.preVote {
		if w.role != "PreCandidate" { // the only voter asks nobody
			w.beginRound(nil)
		}
		line["action"] = "BecomeCandidate"
	}
	w.term, w.role, w.news["votedFor"], w.summons = term, "Candidate", w.me, nil
	w.tell(line)
}

func (w *watcher) beginRound(request *raft.RequestPreVoteRequest) {
	w.role, w.round, w.summons = "PreCandidate", request, nil
	w.tell(Object{"action": "BecomePreCandidate"})
}

func (w *watcher) appends(entries []*raft.Log) {
	first, last := entries[0], entries[len(entries)-1]
	if last.Index == founding.index {
		return
	}
	if first.Type == raft.LogConfiguration && w.handling == nil && w.raft.CommitIndex() > w.commit {
		w.tell(Object{"action": "AdvanceCommitIndex"}) // by the old voters
	}
	w.last = position{last.Index, last.Term}
	w.news["logTail"] = Object{"from": first.Index, "entries": entriesInWords(entries)}
	switch {
	case w.handling != nil:
	case first.Type == raft.LogNoop:
		w.role = "Leader"
		w.tell(Object{"action": "BecomeLeader"})
	case first.Type == raft.LogConfiguration:
		w.tell(Object{}) // the entry shows which change it is
	default:
		w.tell(Object{"action": "ClientRequest"})
	}
}

func (w *watcher) covers(end position) {
	if end.index > w.covered.index {
		w.covered = end
		w.tell(Object{"action": "TakeSnapshot"})
	}
}

// The main goroutine has handled a request. A refusal that changes nothing is as if the request were lost.
func (w *watcher) answers(request any, answer raft.RPCResponse) {
	if _, is := request.(*raft.TimeoutNowRequest); is && answer.Error == nil {
		w.summons = w.handling
	}
	said, agrees := answerInWords(w.handling, answer.Response)
	if said == nil {
		return
	}
	if snapshot, is := request.(*raft.InstallSnapshotRequest); is && agrees {
		w.covered = position{snapshot.LastLogIndex, snapshot.LastLogTerm}
	}
	isLate := w.handling["term"].(uint64) < w.term
	_, isVote := said["voteGranted"]
	if agrees || isLate || !isVote || len(w.news) > 0 {
		w.tell(handles(w.handling), said)
	}
}

// Tells of a request that is about to leave. If its goroutine is so late that no line can tell it, it is not sent.
func (w *watcher) sends(request any, said Object) (inTime bool) {
	action := "AppendEntries"
	switch request := request.(type) {
	case *raft.AppendEntriesRequest:
		if w.role == "Leader" && request.Term != w.term {
			return false
		}
	case *raft.RequestPreVoteRequest:
		if w.raft.State() != raft.Candidate || request.Term != w.term+1 {
			return false
		}
		if action = "RequestPreVote"; request != w.round {
			w.beginRound(request)
		}
	case *raft.RequestVoteRequest:
		if action = "RequestVote"; w.role != "Candidate" || request.Term != w.term {
			return false
		}
	case *raft.InstallSnapshotRequest:
		if action = "InstallSnapshot"; w.role != "Leader" || request.Term != w.term {
			return false
		}
		w.covers(position{request.LastLogIndex, request.LastLogTerm})
	case *raft.TimeoutNowRequest:
		if w.role != "Leader" {
			return false
		}
		// Nothing else of a transfer is to be seen.
		w.tell(Object{"action": "TransferLeadership", "args": Object{"j": said["dest"]}}, said)
		w.tell(Object{"action": "AbortTransfer"})
		return true
	}
	w.tell(Object{"action": action}, said)
	return true
}

// Tells of an answer before the library learns of it. One that it will not heed is as good as lost.
func (w *watcher) receives(asked Object, response any) {
	said, agrees := answerInWords(asked, response)
	_, isVote := said["voteGranted"]
	switch term, _ := said["term"].(uint64); {
	case isVote && !agrees:
		if term > asked["term"].(uint64) {
			w.refusals[term] = said
		}
	case isVote || term == w.term && term == asked["term"] && w.role == "Leader":
		w.tell(handles(said))
	}
}

// ---- The paper's words

func entriesInWords(entries []*raft.Log) []Object {
	all := make([]Object, len(entries))
	for k, entry := range entries {
		all[k] = Object{"term": entry.Term}
		switch {
		case entry.Type == raft.LogNoop || entry.Index == founding.index:
			all[k]["value"] = nil
		case entry.Type == raft.LogConfiguration:
			all[k]["configuration"] = configurationInWords(entry.Data)
		default:
			all[k]["value"] = Command(entry.Data)
		}
	}
	return all
}

func configurationInWords(encoded []byte) Object {
	voters, learners := []raft.ServerID{}, []raft.ServerID{}
	for _, server := range raft.DecodeConfiguration(encoded).Servers {
		if server.Suffrage == raft.Voter {
			voters = append(voters, server.ID)
		} else {
			learners = append(learners, server.ID)
		}
	}
	return Object{"voters": voters, "newVoters": []string{}, "learners": learners}
}

func requestInWords(request any, dest string) Object {
	said := Object{"source": string(request.(raft.WithRPCHeader).GetRPCHeader().ID), "dest": dest}
	switch m := request.(type) {
	case *raft.RequestPreVoteRequest:
		with(said, Object{"type": "PreVoteRequest", "term": m.Term, "lastLogIndex": m.LastLogIndex, "lastLogTerm": m.LastLogTerm})
	case *raft.RequestVoteRequest:
		with(said, Object{
			"type": "RequestVoteRequest", "term": m.Term, "lastLogIndex": m.LastLogIndex, "lastLogTerm": m.LastLogTerm,
			"leadershipTransfer": m.LeadershipTransfer,
		})
	case *raft.AppendEntriesRequest:
		with(said, Object{
			"type": "AppendEntriesRequest", "term": m.Term, "prevLogIndex": m.PrevLogEntry, "prevLogTerm": m.PrevLogTerm,
			"entries": entriesInWords(m.Entries), "leaderCommit": m.LeaderCommitIndex,
		})
	case *raft.InstallSnapshotRequest:
		with(said, Object{
			"type": "InstallSnapshotRequest", "term": m.Term, "lastIncludedIndex": m.LastLogIndex, "lastIncludedTerm": m.LastLogTerm,
			"configuration": configurationInWords(m.Configuration), "offset": 0, "done": true,
		})
	case *raft.TimeoutNowRequest:
		said["type"] = "TimeoutNowRequest"
	}
	return said
}

// nil if the paper has no such answer.
func answerInWords(asked Object, response any) (said Object, agrees bool) {
	said = Object{"source": asked["dest"], "dest": asked["source"]}
	switch m := response.(type) {
	case *raft.RequestPreVoteResponse:
		return with(said, Object{"type": "PreVoteResponse", "term": m.Term, "voteGranted": m.Granted}), m.Granted
	case *raft.RequestVoteResponse:
		return with(said, Object{"type": "RequestVoteResponse", "term": m.Term, "voteGranted": m.Granted}), m.Granted
	case *raft.AppendEntriesResponse:
		if said["matchIndex"] = 0; m.Success {
			said["matchIndex"] = asked["prevLogIndex"].(uint64) + uint64(len(asked["entries"].([]Object)))
		}
		return with(said, Object{"type": "AppendEntriesResponse", "term": m.Term, "success": m.Success}), m.Success
	case *raft.InstallSnapshotResponse:
		said["lastIncludedIndex"] = asked["lastIncludedIndex"]
		return with(said, Object{"type": "InstallSnapshotResponse", "term": m.Term, "done": m.Success}), m.Success
	}
	return nil, false
}

// ---- What the library is given

type transport struct {
	raft.Transport
	w *watcher
}

func (t transport) Consumer() <-chan raft.RPC { return t.w.requests }

// Heartbeats wait for the main goroutine as other requests do, and entries for the answer to those before.
func (t transport) SetHeartbeatHandler(func(raft.RPC)) {}

func (t transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t transport) call(dest raft.ServerID, request, response any, send func() error) error {
	w, said, inTime := t.w, requestInWords(request, string(dest)), false
	if w.do(w.others, func() { inTime = w.sends(request, said) }); !inTime {
		return errors.New("rafttrace: the request is out of date")
	}
	err := send()
	if err == nil {
		w.do(w.others, func() { w.receives(said, response) })
	}
	return err
}

func (t transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, m *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	return t.call(id, m, answer, func() error { return t.Transport.AppendEntries(id, to, m, answer) })
}

func (t transport) RequestVote(id raft.ServerID, to raft.ServerAddress, m *raft.RequestVoteRequest, answer *raft.RequestVoteResponse) error {
	return t.call(id, m, answer, func() error { return t.Transport.RequestVote(id, to, m, answer) })
}

func (t transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, m *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse) error {
	return t.call(id, m, answer, func() error { return t.Transport.(raft.WithPreVote).RequestPreVote(id, to, m, answer) })
}

func (t transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, m *raft.InstallSnapshotRequest, answer *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.call(id, m, answer, func() error { return t.Transport.InstallSnapshot(id, to, m, answer, data) })
}

func (t transport) TimeoutNow(id raft.ServerID, to raft.ServerAddress, m *raft.TimeoutNowRequest, answer *raft.TimeoutNowResponse) error {
	return t.call(id, m, answer, func() error { return t.Transport.TimeoutNow(id, to, m, answer) })
}

// The library calls it when all its goroutines have ended.
func (t transport) Close() error {
	t.w.closing.Do(func() { close(t.w.closed) })
	t.w.trace.Close()
	if inner, can := t.Transport.(raft.WithClose); can {
		return inner.Close()
	}
	return nil
}

// Tells of a write of the main goroutine, if it went well.
func (w *watcher) wrote(err error, task func()) error {
	if err == nil {
		w.do(w.main, task)
	}
	return err
}

type stableStore struct {
	raft.StableStore
	w    *watcher
	term uint64
}

func (s *stableStore) SetUint64(key []byte, value uint64) error {
	err := s.StableStore.SetUint64(key, value)
	if string(key) != termKey || max(value, founding.term) == s.term {
		return err
	}
	s.term = value
	return s.w.wrote(err, func() { s.w.enters(value) })
}

func (s *stableStore) Set(key, value []byte) error {
	return s.w.wrote(s.StableStore.Set(key, value), func() {
		if string(key) == voteKey && s.w.handling != nil {
			s.w.news["votedFor"] = s.w.handling["source"]
		}
	})
}

type logStore struct {
	raft.LogStore
	w *watcher
}

func (s logStore) StoreLogs(entries []*raft.Log) error {
	return s.w.wrote(s.LogStore.StoreLogs(entries), func() { s.w.appends(entries) })
}

func (s logStore) IsMonotonic() bool {
	inner, can := s.LogStore.(raft.MonotonicLogStore)
	return can && inner.IsMonotonic()
}

type snapshotStore struct {
	raft.SnapshotStore
	w *watcher
}

func (s snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, since uint64, network raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, members, since, network)
	return snapshotSink{sink, s.w, position{index, term}}, err
}

type snapshotSink struct {
	raft.SnapshotSink
	w   *watcher
	end position
}

// The main goroutine closes a snapshot that it installs, and another one those that the server takes.
func (s snapshotSink) Close() error {
	w, isTaken := s.w, false
	err := w.wrote(s.SnapshotSink.Close(), func() { isTaken = w.handling["lastIncludedIndex"] != s.end.index })
	if isTaken {
		w.do(w.others, func() { w.covers(s.end) })
	}
	return err
}
