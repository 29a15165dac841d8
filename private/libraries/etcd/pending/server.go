package main

import (
	"io"
	"log"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raft-conformance/libraries/adapter"
	"raft-conformance/libraries/etcd/node"
)

// write is the unwritten part of a MsgStorageAppend, and the messages that wait for it.
type write struct {
	entries   []*pb.Entry
	responses []*pb.Message
}

type server struct {
	*raft.RawNode
	id      uint64
	preVote bool
	disk    *node.Disk
	// The entries on the disk, and those after all pending writes.
	stored, log []*pb.Entry
	writes      []*write
	denials     node.Denials
	sent        []object
}

func newServer(id uint64, voters []uint64, preVote bool) *server {
	disk := &node.Disk{MemoryStorage: raft.NewMemoryStorage(), Configuration: &pb.ConfState{Voters: voters}}
	s := &server{id: id, preVote: preVote, disk: disk}
	s.open()
	return s
}

func (s *server) open() {
	s.writes, s.log, s.denials = nil, s.stored, nil
	s.RawNode = adapter.Must(raft.NewRawNode(&raft.Config{
		ID: s.id, Storage: s.disk, ElectionTick: adapter.ElectionTicks, HeartbeatTick: 1, MaxSizePerMsg: 64, MaxInflightMsgs: 4,
		PreVote: s.preVote, AsyncStorageWrites: true, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
}

// overwritten returns a log after a write of entries.
func overwritten(log, entries []*pb.Entry) []*pb.Entry {
	return slices.Concat(log[:entries[0].GetIndex()-1], entries)
}

func (s *server) deliver(m *pb.Message) {
	if m.GetTo() == s.id {
		_ = s.Step(m) // The library rejects a response from a server that is not a member.
	} else {
		s.sent = append(s.sent, encodeMessage(m))
	}
}

func (s *server) process() {
	for s.HasReady() {
		for _, m := range s.Ready().Messages {
			switch m.GetTo() {
			case raft.LocalApplyThread:
				for _, response := range m.GetResponses() {
					s.deliver(response)
				}
			case raft.LocalAppendThread:
				s.beginWrite(m)
			default:
				s.deliver(m)
			}
		}
	}
}

// beginWrite stores the term and the vote at once, as the specification does, so votes do not wait.
func (s *server) beginWrite(m *pb.Message) {
	if m.GetTerm() > 0 {
		adapter.Check(s.disk.SetHardState(&pb.HardState{Term: new(m.GetTerm()), Vote: new(m.GetVote())}))
	}
	if entries := m.GetEntries(); len(entries) > 0 {
		s.log = overwritten(s.log, entries)
		s.writes = append(s.writes, &write{entries: slices.Clone(entries)})
	}
	for _, response := range m.GetResponses() {
		if kind := response.GetType(); len(s.writes) == 0 || kind == pb.MsgVoteResp || kind == pb.MsgPreVoteResp {
			s.deliver(response)
		} else {
			last := s.writes[len(s.writes)-1]
			last.responses = append(last.responses, response)
		}
	}
}

// completeWrite syncs the oldest write. If that begins at an even index, it syncs only one entry.
func (s *server) completeWrite() {
	w := s.writes[0]
	synced := w.entries
	if synced[0].GetIndex()%2 == 0 {
		synced = synced[:1]
	}
	adapter.Check(s.disk.Append(synced))
	s.stored = overwritten(s.stored, synced)
	if w.entries = w.entries[len(synced):]; len(w.entries) > 0 {
		return
	}
	s.writes = s.writes[1:]
	for _, response := range w.responses {
		if *bug == "AcknowledgmentGetsNewTerm" && response.GetTo() != s.id {
			response.Term = new(s.BasicStatus().GetTerm())
		}
		s.deliver(response)
	}
}

// durableIndex returns the length of the log's prefix that the disk has now and after each pending write.
func (s *server) durableIndex() int {
	index, onDisk := len(s.log), s.stored
	for k := 0; ; k++ {
		for index > len(onDisk) || index > 0 && onDisk[index-1].GetTerm() != s.log[index-1].GetTerm() {
			index--
		}
		if k == len(s.writes) {
			return index
		}
		onDisk = overwritten(onDisk, s.writes[k].entries)
	}
}
