package main

import (
	"errors"
	"fmt"
	"maps"
	"os"

	"google.golang.org/protobuf/proto"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raft-conformance/libraries/adapter"
	"raft-conformance/libraries/etcd/node"
)

type server struct {
	*node.Node
	settings   node.Settings
	transcript *transcript
	reads      adapter.Reads
	readCount  int
	// True if the server begins reads as a follower.
	forwardsReads bool
	// True from LeaderContactLapsed until the next request from a leader.
	hasLostContact bool
	denials        node.Denials
}

func encode(m *pb.Message) []byte { return adapter.Must(proto.Marshal(m)) }

func decode(wire []byte) *pb.Message {
	m := &pb.Message{}
	adapter.Check(proto.Unmarshal(wire, m))
	return m
}

func (s *server) Forward(command string, leader uint64) []byte {
	if s.ID == leader || s.BasicStatus().Lead != leader {
		return nil
	}
	s.Trace.Act(func() { adapter.Check(s.Propose([]byte(command))) })
	return encode(s.Process(0)[0])
}

func (s *server) Handle(e *adapter.Event) object {
	if e.Message != nil && s.denials.Reverses(decode(e.Message.Note.Message), s.BasicStatus().GetTerm()) {
		return object{"lost": "the library counts only the first response of each voter"}
	}
	if err := s.perform(e); err != nil {
		return object{"refused": err.Error()}
	}
	messages := s.Process(e.Crash)
	if e.Meanwhile != nil {
		s.receive(e.Meanwhile, false)
		messages = append(messages, s.Process(0)...)
	}
	if e.Crash > 0 {
		s.restart()
		s.Process(0) // A follower sends nothing on its own.
	}
	messages = s.collectReads(messages)
	marks := s.reads.Marks(s.Disk.Applied)
	recorded, hasLines := s.transcript.read()
	// The recorder writes no line when a timer advances, or when a new leader queues a read.
	if !hasLines && e.Action != "LeaderContactLapsed" && e.Action != "BeginReadRound" {
		return object{"lost": "the server ignored the input"}
	}
	// The recorder lists messages in the order of sending, including any that a crash prevented.
	sent := make([]object, len(messages))
	for k, m := range messages {
		sent[k] = recorded[k]
		sent[k]["note"] = s.reads.Note(m.GetTo(), encode(m))
	}
	return adapter.Response(s.state(), sent, s.Disk.Machine, marks)
}

func (s *server) restart() {
	s.Restart()
	s.reads = adapter.Reads{}
	if s.IsTorn {
		adapter.Check(os.WriteFile(tracePath(tornMarker), nil, 0o666))
	}
}

func (s *server) beginRead() {
	s.readCount++
	id := fmt.Sprint(adapter.Name(s.ID), "-", s.readCount)
	s.reads.Begin(id)
	s.Trace.ReadIndex([]byte(id))
}

// collectReads takes the confirmed and forwarded reads of a step. It returns the other messages.
func (s *server) collectReads(messages []*pb.Message) (others []*pb.Message) {
	s.reads.EnterTerm(s.BasicStatus().GetTerm())
	for _, read := range s.ReadStates {
		s.reads.Confirm(string(read.RequestCtx), read.Index)
	}
	s.ReadStates = nil
	for _, m := range messages {
		if m.GetType() == pb.MsgReadIndex || m.GetType() == pb.MsgReadIndexResp {
			s.reads.Send(m.GetTo(), encode(m))
		} else {
			others = append(others, m)
		}
	}
	return others
}

// state returns the recorded state, completed by the variables that only the application knows.
func (s *server) state() object {
	state, snapshot := maps.Clone(s.transcript.state), s.Disk.LatestSnapshot().GetMetadata()
	state["lastApplied"], state["log"] = s.Disk.Applied, s.transcript.logAfter(snapshot.GetIndex())
	if snapshot.GetIndex() > 0 {
		state["snapshot"] = object{
			"lastIncludedIndex": snapshot.GetIndex(), "lastIncludedTerm": snapshot.GetTerm(),
			"configuration": encodeConfiguration(snapshot.GetConfState()),
		}
	}
	return state
}

func encodeConfiguration(c *pb.ConfState) object {
	voters, newVoters := c.GetVoters(), c.GetVotersOutgoing()
	if len(newVoters) > 0 {
		voters, newVoters = newVoters, voters
	}
	return adapter.Configuration(voters, newVoters, c.GetLearners())
}

// perform makes the calls that an event stands for. It returns an error if the library rejects them.
func (s *server) perform(e *adapter.Event) (err error) {
	if e.Message != nil {
		s.receive(e.Message, s.forwardsReads && e.Crash == 0)
		return nil
	}
	if e.Proposal != nil {
		return s.Trace.Step(decode(e.Proposal))
	}
	switch e.Action {
	case "Timeout", "BecomePreCandidate":
		s.Trace.Act(func() { err = s.Campaign() })
		s.denials = nil
	case "LeaderContactLapsed":
		s.hasLostContact = true
		s.SkipElectionTimeout()
	case "QuorumContactLapsed":
		// The first timeout may only clear the leader's record of recent responses.
		for range 2 {
			if s.IsLeader() {
				s.SkipElectionTimeout()
				s.Trace.Act(s.Tick)
			}
		}
	case "AppendEntries", "InstallSnapshot":
		// The transport gives up on any snapshot that is unacknowledged after a heartbeat interval.
		for id := range s.Status().Progress {
			s.Trace.Act(func() { s.ReportSnapshot(id, raft.SnapshotFailure) })
		}
		s.Trace.Act(s.Tick)
		s.stepAll(s.reads.Forwarded)
		s.reads.Forwarded = nil
	case "ClientRequest":
		s.Trace.Act(func() { err = s.Propose([]byte(e.Args.V)) })
	case "ApplyEntry":
		s.ApplyNext()
	case "TakeSnapshot":
		s.Compact()
	case "Restart", "StepDown": // Without StepDownOnRemoval, the application must stop a removed leader.
		s.restart()
	case "BeginReadRound":
		s.beginRead()
	case "TransferLeadership":
		s.Trace.Act(func() { s.TransferLeader(adapter.ID(e.Args.J)) })
	case "AbortTransfer":
		s.abortTransfer()
	case "AddServer":
		return s.ProposeChange(node.Change{Add: []uint64{adapter.ID(e.Args.J)}})
	case "AddLearner":
		return s.ProposeChange(node.Change{AddLearner: []uint64{adapter.ID(e.Args.J)}})
	case "RemoveServer", "RemoveLearner":
		return s.ProposeChange(node.Change{Remove: []uint64{adapter.ID(e.Args.J)}})
	case "ChangeConfiguration":
		voters, newVoters := s.Disk.Configuration.GetVoters(), adapter.IDs(e.Args.NewVoters)
		return s.ProposeChange(node.Change{Joint: true, Add: without(newVoters, voters), Remove: without(voters, newVoters)})
	default:
		return errors.New("the adapter does not support " + e.Action)
	}
	return err
}

// abortTransfer lets the transfer time out. With CheckQuorum, the same timer could make the leader
// step down, so the leader cancels the transfer by transferring leadership to itself instead. The
// library ignores that request from a leader that has been removed.
func (s *server) abortTransfer() {
	if _, isVoter := s.Status().Config.Voters.IDs()[s.ID]; isVoter && s.settings.CheckQuorum {
		s.Trace.Act(func() { s.TransferLeader(s.ID) })
	} else {
		s.SkipElectionTimeout()
		s.Trace.Act(s.Tick)
	}
}

func (s *server) stepAll(messages [][]byte) {
	for _, wire := range messages {
		_ = s.Trace.Step(decode(wire)) // See receive.
	}
}

// receive handles a message. If withReads is true, it also handles the reads in the message's note.
func (s *server) receive(d *adapter.Delivery, withReads bool) {
	m := decode(d.Note.Message)
	m.Entries = m.Entries[:len(d.Entries)]
	_ = s.Trace.Step(m) // The library rejects a response from a server that is not a member.
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		s.hasLostContact = s.hasLostContact && m.GetTerm() < s.BasicStatus().GetTerm()
	case pb.MsgVote:
		// The library has one timer for leader contact and for elections, so a vote renews the contact.
		if s.hasLostContact && !s.IsLeader() {
			s.SkipElectionTimeout()
		}
	}
	term := s.BasicStatus().GetTerm()
	s.reads.EnterTerm(term)
	switch {
	case !withReads || m.GetTerm() != term:
	case m.GetType() == pb.MsgApp || m.GetType() == pb.MsgHeartbeat:
		s.stepAll(d.Note.Reads)
		s.beginRead()
	case s.IsLeader() && d.Note.Reads != nil:
		s.reads.Forwarded = d.Note.Reads
	}
}
