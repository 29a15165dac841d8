package main

import (
	"errors"
	"fmt"
	"slices"

	pb "github.com/lni/dragonboat/v3/raftpb"
)

type event struct {
	Server, Action     string
	Args               struct{ V, J string }
	Message, Meanwhile *delivery
	Crash              int
}

type delivery struct {
	Note    note
	Entries []any
}

// note is a message as the library sent it, along with the contents of its snapshot.
type note struct {
	Message  []byte
	Contents *machine `json:",omitempty"`
}

var errIgnored = errors.New("the server ignored the input")

// handle gives an event to the server and returns the response.
func (s *server) handle(e *event) object {
	defer s.keepContactExpired()
	if err := s.perform(e); err != nil {
		return object{"lost": err.Error()}
	}
	sent := s.process(e.Crash)
	if e.Meanwhile != nil && s.receive(e.Meanwhile) == nil {
		sent = append(sent, s.process(0)...)
	}
	if e.Crash > 0 {
		s.start()
	}
	// A stale TimeoutNow request gets a NoOP message, which the specification has no response for.
	if e.Action == "HandleTimeoutNowRequest" {
		sent = slices.DeleteFunc(sent, func(m object) bool { return m["type"] == "AppendEntriesResponse" })
	}
	return object{"state": s.state(e), "sent": sent, "executed": s.machine.Last, "digest": fmt.Sprint(s.machine.Checksum)}
}

// keepContactExpired lets more time pass for a follower that hears from no leader. The library has
// one timer for leader contact and for elections, so a vote or a skipped election renews the contact.
func (s *server) keepContactExpired() {
	if s.hasLostContact && s.role() == "Follower" && s.private("electionTick").Uint() < electionTicks {
		s.skip(electionTicks)
	}
}

// perform makes the calls that an event stands for. It returns an error if they have no effect.
func (s *server) perform(e *event) error {
	if e.Message != nil {
		return s.receive(e.Message)
	}
	switch e.Action {
	case "Timeout":
		// The library starts no election until it has applied every committed entry.
		for len(s.committed) > 0 && !slices.ContainsFunc(s.committed, func(e pb.Entry) bool { return e.IsConfigChange() }) {
			s.applyNext()
		}
		s.expireElectionTimer()
	case "LeaderContactLapsed":
		s.hasLostContact = true
	case "QuorumContactLapsed":
		// The first timeout may only clear the leader's record of recent responses.
		s.expireElectionTimer()
		if s.role() == "Leader" {
			s.expireElectionTimer()
		}
	case "AbortTransfer":
		s.expireElectionTimer()
	case "AppendEntries", "InstallSnapshot":
		// The transport gives up on any snapshot that is unacknowledged after a heartbeat interval.
		for id := range s.peers() {
			s.ReportSnapshotStatus(id, true)
		}
		s.Tick()
	case "ClientRequest":
		s.ProposeEntries([]pb.Entry{{Cmd: []byte(e.Args.V)}})
	case "ApplyEntry":
		if len(s.committed) == 0 {
			return errIgnored
		}
		s.applyNext()
	case "TakeSnapshot":
		s.disk.compact(s.machine)
	case "Restart":
		s.start()
	case "BeginReadRound":
		s.beginRead()
	case "TransferLeadership":
		s.RequestLeaderTransfer(idOf(e.Args.J))
	case "AddServer":
		return s.proposeChange(pb.AddNode, idOf(e.Args.J))
	case "AddLearner":
		return s.proposeChange(pb.AddObserver, idOf(e.Args.J))
	case "RemoveServer", "RemoveLearner":
		return s.proposeChange(pb.RemoveNode, idOf(e.Args.J))
	default:
		return errors.New("the adapter does not support " + e.Action)
	}
	if e.Action == "Timeout" && !s.HasUpdate(false) {
		return errIgnored
	}
	return nil
}

func (s *server) proposeChange(kind pb.ConfigChangeType, id uint64) error {
	if s.machine.Members.Removed[id] {
		return errors.New("the library does not allow a removed server to rejoin")
	}
	s.ProposeConfigChange(pb.ConfigChange{Type: kind, NodeID: id, Address: name(id)}, 0)
	return nil
}

func (s *server) beginRead() {
	context := pb.SystemCtx{Low: 1, High: s.disk.state.Term}
	if s.read.context.High == context.High {
		context.Low += s.read.context.Low
	}
	s.ReadIndex(context)
	if s.private("droppedReadIndexes").Len() == 0 {
		s.read = read{context: context, index: s.disk.state.Commit}
	}
}

func (s *server) receive(d *delivery) error {
	var m pb.Message
	if err := m.Unmarshal(d.Note.Message); err != nil {
		panic(err)
	}
	m.Entries = m.Entries[:len(d.Entries)]
	if m.Type == pb.InstallSnapshot {
		s.incoming = *d.Note.Contents
	}
	if isFromLeader := m.Type == pb.Replicate || m.Type == pb.Heartbeat || m.Type == pb.InstallSnapshot; isFromLeader && m.Term >= s.disk.state.Term {
		s.hasLostContact = false
	}
	s.request = m
	s.Handle(m)
	// A response from a member can change volatile state without causing an update.
	_, isMember := s.peers()[m.From]
	isResponse := m.Type == pb.RequestVoteResp || m.Type == pb.ReplicateResp || m.Type == pb.HeartbeatResp
	if !s.HasUpdate(false) && !(isResponse && isMember) {
		return errIgnored
	}
	return nil
}
