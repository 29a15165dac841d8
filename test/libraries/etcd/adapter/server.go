package main

import (
	"errors"
	"fmt"
	"maps"

	"google.golang.org/protobuf/proto"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raft-conformance/libraries/etcd/node"
)

type event struct {
	Server, Action string
	Args           struct {
		V, J      string
		NewVoters []string
	}
	Message, Meanwhile *delivery
	Crash              int
}

// delivery is a message that arrives. Its note is the library's encoding of the message.
type delivery struct {
	Note    []byte
	Entries []any
}

type server struct {
	*node.Node
	settings   node.Settings
	transcript *transcript
	reads      int
	// True from LeaderContactLapsed until the next request from a leader.
	hasLostContact bool
}

// handle gives an event to the server and returns the response.
func (s *server) handle(e *event) object {
	if err := s.perform(e); err != nil {
		return object{"refused": err.Error()}
	}
	messages := s.Process(e.Crash)
	if e.Meanwhile != nil {
		s.receive(e.Meanwhile)
		messages = append(messages, s.Process(0)...)
	}
	if e.Crash > 0 {
		s.Restart()
		s.Process(0) // A follower sends nothing on its own.
	}
	recorded, hasLines := s.transcript.read()
	if !hasLines && e.Action != "LeaderContactLapsed" {
		return object{"lost": "the server ignored the input"}
	}
	// The recorder lists messages in the order of sending, including any that a crash prevented.
	sent := make([]object, len(messages))
	for k, m := range messages {
		sent[k] = recorded[k]
		sent[k]["note"] = node.Must(proto.Marshal(m))
	}
	machine := s.Disk.Machine
	return object{"state": s.state(), "sent": sent, "executed": machine.Last, "digest": fmt.Sprint(machine.Checksum)}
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
	names := func(ids []uint64) []string {
		all := []string{}
		for _, id := range ids {
			all = append(all, name(id))
		}
		return all
	}
	voters, newVoters := c.GetVoters(), c.GetVotersOutgoing()
	if len(newVoters) > 0 {
		voters, newVoters = newVoters, voters
	}
	return object{"voters": names(voters), "newVoters": names(newVoters), "learners": names(c.GetLearners())}
}

// perform makes the calls that an event stands for. It returns an error if the library rejects them.
func (s *server) perform(e *event) (err error) {
	if e.Message != nil {
		s.receive(e.Message)
		return nil
	}
	switch e.Action {
	case "Timeout", "BecomePreCandidate":
		s.Trace.Act(func() { err = s.Campaign() })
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
	case "ClientRequest":
		s.Trace.Act(func() { err = s.Propose([]byte(e.Args.V)) })
	case "ApplyEntry":
		s.ApplyNext()
	case "TakeSnapshot":
		s.Compact()
	case "Restart":
		s.Restart()
	case "BeginReadRound":
		s.reads++
		s.Trace.ReadIndex(fmt.Append(nil, s.reads))
	case "TransferLeadership":
		s.Trace.Act(func() { s.TransferLeader(idOf(e.Args.J)) })
	case "AbortTransfer":
		s.abortTransfer()
	case "AddServer":
		return s.ProposeChange(node.Change{Add: []uint64{idOf(e.Args.J)}})
	case "AddLearner":
		return s.ProposeChange(node.Change{AddLearner: []uint64{idOf(e.Args.J)}})
	case "RemoveServer", "RemoveLearner":
		return s.ProposeChange(node.Change{Remove: []uint64{idOf(e.Args.J)}})
	case "ChangeConfiguration":
		voters, newVoters := s.Disk.Configuration.GetVoters(), idsOf(e.Args.NewVoters)
		return s.ProposeChange(node.Change{Joint: true, Add: without(newVoters, voters), Remove: without(voters, newVoters)})
	default:
		return errors.New("the adapter does not support " + e.Action)
	}
	return err
}

// abortTransfer lets the transfer time out. With CheckQuorum, the same timer could make the leader
// step down, so the leader cancels the transfer by transferring leadership to itself instead.
func (s *server) abortTransfer() {
	if s.settings.CheckQuorum {
		s.Trace.Act(func() { s.TransferLeader(s.ID) })
	} else {
		s.SkipElectionTimeout()
		s.Trace.Act(s.Tick)
	}
}

func (s *server) receive(d *delivery) {
	m := &pb.Message{}
	node.Check(proto.Unmarshal(d.Note, m))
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
}
