// This program shows a panic in a node that denies a pre-vote after a crash between its first entry
// and its first HardState. It exits with 1 if the bug occurs, with 0 if it does not, and with 2 if
// the setup fails.
package main

import (
	"fmt"
	"io"
	"log"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"reproducer/cluster"
)

// storage starts with an empty log and three voters.
type storage struct{ *raft.MemoryStorage }

func (s storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	state, _, err := s.MemoryStorage.InitialState()
	return state, &pb.ConfState{Voters: []uint64{1, 2, 3}}, err
}

type node struct {
	*raft.RawNode
	disk storage
}

func check(err error) { cluster.Require(err == nil, fmt.Sprint("a call succeeds, but got: ", err)) }

func start(id uint64, disk *raft.MemoryStorage) node {
	raw, err := raft.NewRawNode(&raft.Config{
		ID: id, ElectionTick: 10, HeartbeatTick: 1, Storage: storage{disk}, MaxSizePerMsg: 4096, MaxInflightMsgs: 256,
		PreVote: true, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	check(err)
	return node{raw, storage{disk}}
}

// process handles every Ready as the library's README says, and returns the messages to send.
func (n node) process() (sent []*pb.Message) {
	for n.HasReady() {
		ready := n.Ready()
		check(n.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			check(n.disk.SetHardState(ready.HardState))
		}
		sent = append(sent, ready.Messages...)
		n.Advance(ready)
	}
	return sent
}

func main() {
	nodes := map[uint64]node{1: start(1, raft.NewMemoryStorage()), 2: start(2, raft.NewMemoryStorage())}

	// Node 2 elects node 1. The messages to node 3 are delayed.
	check(nodes[1].Campaign())
	var delayed []*pb.Message
	for inFlight := nodes[1].process(); len(inFlight) > 0; inFlight = inFlight[1:] {
		if m := inFlight[0]; m.GetTo() == 3 {
			delayed = append(delayed, m)
		} else {
			check(nodes[m.GetTo()].Step(m))
			inFlight = append(inFlight, nodes[m.GetTo()].process()...)
		}
	}
	first := func(kind pb.MessageType) *pb.Message {
		at := slices.IndexFunc(delayed, func(m *pb.Message) bool { return m.GetType() == kind })
		cluster.Require(at >= 0, fmt.Sprint("node 1 has sent a ", kind))
		return delayed[at]
	}

	// Node 3 writes the leader's first entry, and crashes before it writes its HardState.
	disk := raft.NewMemoryStorage()
	n := start(3, disk)
	check(n.Step(first(pb.MsgApp)))
	check(disk.Append(n.Ready().Entries))
	n = start(3, disk)

	defer func() {
		cause := recover()
		cluster.Conclude(cause != nil, fmt.Sprint("a delayed pre-vote request causes a panic: ", cause))
	}()
	check(n.Step(first(pb.MsgPreVote)))
}
