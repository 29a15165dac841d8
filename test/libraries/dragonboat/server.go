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

type words = map[string]any

func name(id uint64) string { return fmt.Sprint("s", id) }

type server struct {
	*raft.Peer
	id   uint64
	disk disk
	// Answers to heartbeats only make a leader send, so it gets them when it is asked to send.
	withheld []pb.Message
}

func (s *server) start() {
	settings := config.Config{ClusterID: 1, NodeID: s.id, ElectionRTT: 10, HeartbeatRTT: 1}
	s.Peer = raft.Launch(settings, &s.disk, nil, nil, false, false)
}

// settle writes and applies what a step has left, and returns what it sends, in an order that is the same in each run.
func (s *server) settle() []pb.Message {
	update := s.GetUpdate(true, 0)
	s.disk.save(update)
	s.Commit(update)
	s.NotifyRaftLastApplied(s.disk.state.Commit)
	slices.SortStableFunc(update.Messages, func(a, b pb.Message) int { return cmp.Compare(a.To, b.To) })
	return update.Messages
}

// private reads a variable that the library does not export.
func (s *server) private(field string) reflect.Value {
	return reflect.ValueOf(s.Peer).Elem().FieldByName("raft").Elem().FieldByName(field)
}

func (s *server) progress(peer uint64, field string) uint64 {
	return s.private("remotes").MapIndex(reflect.ValueOf(peer)).Elem().FieldByName(field).Uint()
}

func (s *server) role() string { return raft.State(s.private("state").Uint()).String() }

func (s *server) variables() words {
	kept := s.disk.state
	state := words{"currentTerm": kept.Term, "votedFor": nil, "role": s.role(), "log": entries(s.disk.log), "commitIndex": kept.Commit}
	if kept.Vote != 0 {
		state["votedFor"] = name(kept.Vote)
	}
	if s.role() == "Leader" {
		next, match := words{}, words{}
		for peer := range s.disk.members.Addresses {
			if peer != s.id {
				next[name(peer)], match[name(peer)] = s.progress(peer, "next"), s.progress(peer, "match")
			}
		}
		state["nextIndex"], state["matchIndex"] = next, match
	}
	return state
}

func entries(all []pb.Entry) []words {
	said := make([]words, len(all))
	for k, entry := range all {
		said[k] = words{"term": entry.Term, "value": nil}
		if len(entry.Cmd) > 0 {
			said[k]["value"] = string(entry.Cmd)
		}
	}
	return said
}

// say tells a message of this server in the paper's words, but for its ends and its term.
func (s *server) say(m pb.Message) words {
	switch m.Type {
	case pb.RequestVote:
		return words{"type": "RequestVoteRequest", "lastLogIndex": m.LogIndex, "lastLogTerm": m.LogTerm}
	case pb.RequestVoteResp:
		return words{"type": "RequestVoteResponse", "voteGranted": !m.Reject}
	case pb.Heartbeat:
		// It follows what the peer is known to have.
		m.LogIndex = s.progress(m.To, "match")
		m.LogTerm, _ = s.disk.Term(m.LogIndex)
		fallthrough
	case pb.Replicate:
		return words{
			"type": "AppendEntriesRequest", "prevLogIndex": m.LogIndex, "prevLogTerm": m.LogTerm,
			"entries": entries(m.Entries), "leaderCommit": m.Commit,
		}
	case pb.HeartbeatResp:
		return words{"type": "AppendEntriesResponse", "success": true}
	case pb.ReplicateResp:
		if m.Reject {
			m.LogIndex = 0
		}
		return words{"type": "AppendEntriesResponse", "success": !m.Reject, "matchIndex": m.LogIndex}
	}
	panic(fmt.Sprint("nobody asks for what sends ", m.Type))
}
