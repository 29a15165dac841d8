package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	pb "github.com/lni/dragonboat/v3/raftpb"

	"raft-conformance/libraries/adapter"
)

var errIgnored = errors.New("the server ignored the input")

func (s *server) Forward(command string, leader uint64) []byte {
	if s.id == leader || s.private("leaderID").Uint() != leader {
		return nil
	}
	s.ProposeEntries([]pb.Entry{{Cmd: []byte(command)}})
	update := s.GetUpdate(false, s.machine.Applied)
	s.Commit(update)
	return adapter.Must(update.Messages[0].Marshal())
}

func (s *server) Handle(e *adapter.Event) object {
	defer s.keepContactExpired()
	if err := s.perform(e); err != nil {
		return object{"lost": err.Error()}
	}
	sent := s.process(e.Crash)
	if e.Meanwhile != nil && s.receive(e.Meanwhile, false) == nil {
		sent = append(sent, s.process(0)...)
	}
	if e.Crash > 0 {
		s.start()
	}
	// A stale TimeoutNow request gets a NoOP message, which the specification has no response for.
	if e.Action == "HandleTimeoutNowRequest" {
		sent = slices.DeleteFunc(sent, func(m object) bool { return m["type"] == "AppendEntriesResponse" })
	}
	return adapter.Response(s.state(e), sent, s.machine.Machine, s.reads.Marks(s.machine.Applied))
}

// keepContactExpired lets more time pass for a follower that hears from no leader. The library has
// one timer for leader contact and for elections, so a vote or a skipped election renews the contact.
func (s *server) keepContactExpired() {
	if s.hasLostContact && s.role() == "Follower" && s.private("electionTick").Uint() < adapter.ElectionTicks {
		s.skip(adapter.ElectionTicks)
	}
}

// perform makes the calls that an event stands for. It returns an error if they have no effect.
func (s *server) perform(e *adapter.Event) error {
	if e.Message != nil {
		return s.receive(e.Message, s.cluster.Has("ReadIndex") && e.Crash == 0)
	}
	if e.Proposal != nil {
		s.Peer.Handle(decode(e.Proposal))
		return nil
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
		// The library counts responses for each read, and the specification for a whole round. They
		// would disagree if a forwarded read followed an unconfirmed round.
		if s.read.context.High != s.disk.state.Term || s.read.confirmed {
			s.handleAll(s.reads.Forwarded)
			s.reads.Forwarded = nil
		}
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
		s.RequestLeaderTransfer(adapter.ID(e.Args.J))
	case "AddServer":
		return s.proposeChange(pb.AddNode, adapter.ID(e.Args.J))
	case "AddLearner":
		return s.proposeChange(pb.AddObserver, adapter.ID(e.Args.J))
	case "RemoveServer", "RemoveLearner":
		return s.proposeChange(pb.RemoveNode, adapter.ID(e.Args.J))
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
	s.ProposeConfigChange(pb.ConfigChange{Type: kind, NodeID: id, Address: adapter.Name(id)}, 0)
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
		s.reads.Begin(fmt.Sprint(context))
	}
}

// forwardRead begins a read on a follower. Its context differs from that of every read round.
func (s *server) forwardRead() {
	s.forwarded++
	context := pb.SystemCtx{Low: s.forwarded, High: s.id << 32}
	s.reads.Begin(fmt.Sprint(context))
	s.ReadIndex(context)
}

func decode(wire []byte) (m pb.Message) {
	adapter.Check(m.Unmarshal(wire))
	return m
}

func (s *server) handleAll(messages [][]byte) {
	for _, wire := range messages {
		s.Peer.Handle(decode(wire))
	}
}

// receive handles a message. If withReads is true, it also handles the reads in the message's note.
func (s *server) receive(d *adapter.Delivery, withReads bool) error {
	m := decode(d.Note.Message)
	m.Entries = m.Entries[:len(d.Entries)]
	if m.Type == pb.InstallSnapshot {
		s.incoming = machine{}
		adapter.Check(json.Unmarshal(d.Note.Snapshot, &s.incoming))
	}
	if isFromLeader := m.Type == pb.Replicate || m.Type == pb.Heartbeat || m.Type == pb.InstallSnapshot; isFromLeader && m.Term >= s.disk.state.Term {
		s.hasLostContact = false
	}
	// The library counts only the first response of each voter.
	if first := s.private("votes").MapIndex(reflect.ValueOf(m.From)); m.Type == pb.RequestVoteResp && !m.Reject && m.Term == s.term() && first.IsValid() && !first.Bool() {
		return errIgnored
	}
	s.request = m
	s.Peer.Handle(m)
	// A response from a member can change volatile state without causing an update.
	_, isMember := s.peers()[m.From]
	isResponse := m.Type == pb.RequestVoteResp || m.Type == pb.ReplicateResp || m.Type == pb.HeartbeatResp
	if !s.HasUpdate(false) && !(isResponse && isMember) {
		return errIgnored
	}
	s.reads.EnterTerm(s.term())
	switch {
	case !withReads || m.Term != s.term():
	case m.Type == pb.Replicate || m.Type == pb.Heartbeat:
		s.handleAll(d.Note.Reads)
		s.forwardRead()
	case s.role() == "Leader" && d.Note.Reads != nil:
		s.reads.Forwarded = d.Note.Reads
	}
	return nil
}
