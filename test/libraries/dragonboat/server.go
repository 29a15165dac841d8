package main

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/lni/dragonboat/v3/config"
	"github.com/lni/dragonboat/v3/internal/raft"
	pb "github.com/lni/dragonboat/v3/raftpb"
)

type object = map[string]any

func name(id uint64) string { return fmt.Sprint("s", id) }

type server struct {
	*raft.Peer
	id   uint64
	disk disk
	// The heartbeat responses that this leader has received but not yet handled. Their only effect
	// is to make it send entries, so they wait until the driver next requests AppendEntries.
	withheld []pb.Message
}

func (s *server) start() {
	settings := config.Config{ClusterID: 1, NodeID: s.id, ElectionRTT: 10, HeartbeatRTT: 1}
	s.Peer = raft.Launch(settings, &s.disk, nil, nil, false, false)
}

// processUpdate persists and applies the results of a step. It returns the outgoing messages,
// sorted by recipient so that runs are deterministic.
func (s *server) processUpdate() []pb.Message {
	update := s.GetUpdate(true, 0)
	s.disk.save(update)
	s.Commit(update)
	s.NotifyRaftLastApplied(s.disk.state.Commit)
	slices.SortStableFunc(update.Messages, func(a, b pb.Message) int { return cmp.Compare(a.To, b.To) })
	return update.Messages
}

// private returns an unexported field of the library's raft struct.
func (s *server) private(field string) reflect.Value {
	return reflect.ValueOf(s.Peer).Elem().FieldByName("raft").Elem().FieldByName(field)
}

func (s *server) progress(peer uint64, field string) uint64 {
	return s.private("remotes").MapIndex(reflect.ValueOf(peer)).Elem().FieldByName(field).Uint()
}

func (s *server) role() string { return raft.State(s.private("state").Uint()).String() }

func (s *server) variables() object {
	hardState := s.disk.state
	state := object{"currentTerm": hardState.Term, "votedFor": nil, "role": s.role(), "log": entries(s.disk.log), "commitIndex": hardState.Commit}
	if hardState.Vote != 0 {
		state["votedFor"] = name(hardState.Vote)
	}
	if s.role() == "Leader" {
		next, match := object{}, object{}
		for peer := range s.disk.members.Addresses {
			if peer != s.id {
				next[name(peer)], match[name(peer)] = s.progress(peer, "next"), s.progress(peer, "match")
			}
		}
		state["nextIndex"], state["matchIndex"] = next, match
	}
	return state
}

func entries(all []pb.Entry) []object {
	encoded := make([]object, len(all))
	for k, entry := range all {
		encoded[k] = object{"term": entry.Term, "value": nil}
		if len(entry.Cmd) > 0 {
			encoded[k]["value"] = string(entry.Cmd)
		}
	}
	return encoded
}

// encodeMessage converts an outgoing message to the trace format, without its source, destination,
// and term.
func (s *server) encodeMessage(m pb.Message) object {
	switch m.Type {
	case pb.RequestVote:
		return object{"type": "RequestVoteRequest", "lastLogIndex": m.LogIndex, "lastLogTerm": m.LogTerm}
	case pb.RequestVoteResp:
		return object{"type": "RequestVoteResponse", "voteGranted": !m.Reject}
	case pb.Heartbeat:
		// A heartbeat is equivalent to an empty AppendEntries request with prevLogIndex =
		// matchIndex.
		m.LogIndex = s.progress(m.To, "match")
		m.LogTerm, _ = s.disk.Term(m.LogIndex)
		fallthrough
	case pb.Replicate:
		return object{
			"type": "AppendEntriesRequest", "prevLogIndex": m.LogIndex, "prevLogTerm": m.LogTerm,
			"entries": entries(m.Entries), "leaderCommit": m.Commit,
		}
	case pb.HeartbeatResp:
		return object{"type": "AppendEntriesResponse", "success": true}
	case pb.ReplicateResp:
		if m.Reject {
			m.LogIndex = 0
		}
		return object{"type": "AppendEntriesResponse", "success": !m.Reject, "matchIndex": m.LogIndex}
	}
	panic(fmt.Sprint("unexpected message type ", m.Type))
}
