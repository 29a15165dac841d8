package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/lni/dragonboat/v3/internal/raft"
	pb "github.com/lni/dragonboat/v3/raftpb"

	"raft-conformance/libraries/adapter"
)

// private returns an unexported field of the library's raft struct.
func (s *server) private(field string) reflect.Value {
	return reflect.ValueOf(s.Peer).Elem().FieldByName("raft").Elem().FieldByName(field)
}

type progress struct{ next, match uint64 }

// progressIn returns the contents of the library's map of voters (remotes) or observers.
func (s *server) progressIn(field string) map[uint64]progress {
	all := map[uint64]progress{}
	for id, remote := range s.private(field).Seq2() {
		all[id.Uint()] = progress{remote.Elem().FieldByName("next").Uint(), remote.Elem().FieldByName("match").Uint()}
	}
	return all
}

// peers returns the progress of every other member.
func (s *server) peers() map[uint64]progress {
	all := s.progressIn("remotes")
	maps.Copy(all, s.progressIn("observers"))
	delete(all, s.id)
	return all
}

func (s *server) term() uint64 { return s.private("term").Uint() }

func (s *server) role() string {
	if role := raft.State(s.private("state").Uint()).String(); role != "Observer" {
		return role
	}
	return "Follower"
}

// state returns the server's variables after an event.
func (s *server) state(e *adapter.Event) object {
	hard, snapshot := s.disk.state, s.disk.snapshot
	log, m := encodeEntries(s.disk.log), s.disk.machine
	for k, entry := range s.disk.log {
		if m = m.after(entry); entry.IsConfigChange() {
			log[k]["configuration"] = encodeMembers(m.Members.Addresses, m.Members.Observers)
		}
	}
	state := object{
		"currentTerm": hard.Term, "votedFor": nameOrNil(hard.Vote), "role": s.role(), "log": log,
		"commitIndex": hard.Commit, "lastApplied": s.machine.Applied,
		"configuration": encodeMembers(s.progressIn("remotes"), s.progressIn("observers")),
		"snapshot":      encodeSnapshot(snapshot),
	}
	if s.role() != "Leader" {
		return state
	}
	next, match := object{}, object{}
	for id, peer := range s.peers() {
		match[adapter.Name(id)] = peer.match
		// A nextIndex that a stale rejection has lowered too far is reported only with responses from
		// that peer. Otherwise, the same deviation would recur under the name of every action.
		if peer.next > peer.match || e.Action == "HandleAppendEntriesResponse" && s.request.From == id {
			next[adapter.Name(id)] = peer.next
		}
	}
	state["nextIndex"], state["matchIndex"] = next, match
	state["transferTarget"] = nameOrNil(s.private("leaderTransferTarget").Uint())
	state["readRound"], state["readIndex"] = 0, 0
	if s.read.context.High == hard.Term {
		state["readRound"] = s.read.context.Low
		if s.read.outlived {
			delete(state, "readIndex")
		} else if s.isReadPending() {
			state["readIndex"] = s.read.index
		}
	}
	return state
}

func nameOrNil(id uint64) any {
	if id == 0 {
		return nil
	}
	return adapter.Name(id)
}

func encodeMembers[T any](voters, observers map[uint64]T) object {
	return adapter.Configuration(slices.Collect(maps.Keys(voters)), nil, slices.Collect(maps.Keys(observers)))
}

func encodeSnapshot(snapshot pb.Snapshot) object {
	return object{
		"lastIncludedIndex": snapshot.Index, "lastIncludedTerm": snapshot.Term,
		"configuration": encodeMembers(snapshot.Membership.Addresses, snapshot.Membership.Observers),
	}
}

// encodeEntries converts entries to the trace format. It gives only the term of a membership change,
// because the entry does not contain the resulting configuration.
func encodeEntries(entries []pb.Entry) []object {
	encoded := make([]object, len(entries))
	for k, entry := range entries {
		switch encoded[k] = (object{"term": entry.Term}); {
		case entry.IsConfigChange():
		case len(entry.Cmd) == 0:
			encoded[k]["value"] = nil
		default:
			encoded[k]["value"] = string(entry.Cmd)
		}
	}
	return encoded
}

// encodeMessage converts an outgoing message to the trace format.
func (s *server) encodeMessage(m pb.Message) object {
	attached := s.reads.Note(m.To, adapter.Must(m.Marshal()))
	if m.Type == pb.InstallSnapshot {
		attached.Snapshot = adapter.Must(json.Marshal(s.disk.machine))
	}
	encoded := s.fieldsOf(m)
	encoded["dest"], encoded["term"], encoded["note"] = adapter.Name(m.To), m.Term, attached
	return encoded
}

// readRound returns the read round that a heartbeat or its response confirms, or 0 if there is none.
func readRound(m pb.Message) uint64 {
	if m.HintHigh != m.Term {
		return 0
	}
	return m.Hint
}

func appendResponse(success bool, matchIndex, readRound uint64) object {
	return object{"type": "AppendEntriesResponse", "success": success, "matchIndex": matchIndex, "readRound": readRound}
}

func (s *server) fieldsOf(m pb.Message) object {
	switch m.Type {
	case pb.RequestVote:
		return object{"type": "RequestVoteRequest", "lastLogIndex": m.LogIndex, "lastLogTerm": m.LogTerm, "leadershipTransfer": m.Hint != 0}
	case pb.RequestVoteResp:
		return object{"type": "RequestVoteResponse", "voteGranted": !m.Reject}
	case pb.Heartbeat:
		// A heartbeat makes the follower commit without a consistency check. It is equivalent to an
		// empty AppendEntries request at that index, provided that the follower has the entry.
		m.LogIndex, m.LogTerm = m.Commit, s.terms[m.Commit]
		fallthrough
	case pb.Replicate:
		return object{
			"type": "AppendEntriesRequest", "prevLogIndex": m.LogIndex, "prevLogTerm": m.LogTerm,
			"entries": encodeEntries(m.Entries), "leaderCommit": m.Commit, "readRound": readRound(m),
		}
	case pb.HeartbeatResp:
		return appendResponse(true, 0, readRound(m))
	case pb.ReplicateResp:
		if m.Reject {
			return appendResponse(false, 0, 0)
		}
		return appendResponse(true, m.LogIndex, 0)
	case pb.NoOP: // the rejection of a request from an earlier term
		if s.request.Type == pb.InstallSnapshot {
			return object{"type": "InstallSnapshotResponse", "lastIncludedIndex": s.request.Snapshot.Index, "offset": 0, "done": false}
		}
		return appendResponse(false, 0, 0)
	case pb.InstallSnapshot:
		fields := encodeSnapshot(m.Snapshot)
		fields["type"], fields["offset"], fields["done"] = "InstallSnapshotRequest", 0, true
		return fields
	case pb.TimeoutNow:
		return object{"type": "TimeoutNowRequest"}
	}
	panic(fmt.Sprint("unexpected message type ", m.Type))
}
