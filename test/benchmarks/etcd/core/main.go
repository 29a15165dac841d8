// This program is the etcd-io/raft contestant of `npm run verify -- core`. It has the same
// arguments and output as test/benchmarks/core/contestant.ts.
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"syscall"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type server struct {
	*raft.RawNode
	storage *raft.MemoryStorage
	// The state machine is a register, as in the core.
	state   []byte
	applied int
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func start(id uint64) *server {
	storage := raft.NewMemoryStorage()
	voters := &pb.ConfState{Voters: []uint64{1, 2, 3}}
	check(storage.ApplySnapshot(&pb.Snapshot{
		Metadata: &pb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: voters},
	}))
	node, err := raft.NewRawNode(&raft.Config{
		ID:              id,
		Storage:         storage,
		ElectionTick:    10,
		HeartbeatTick:   1,
		MaxSizePerMsg:   1 << 20,
		MaxInflightMsgs: 256,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	check(err)
	return &server{RawNode: node, storage: storage}
}

// settle processes each server's Ready until no server has one.
func settle(servers []*server) {
	for busy := true; busy; {
		busy = false
		for _, s := range servers {
			if !s.HasReady() {
				continue
			}
			busy = true
			ready := s.Ready()
			if !raft.IsEmptyHardState(ready.HardState) {
				check(s.storage.SetHardState(ready.HardState))
			}
			check(s.storage.Append(ready.Entries))
			for _, message := range ready.Messages {
				check(servers[message.GetTo()-1].Step(message))
			}
			for _, entry := range ready.CommittedEntries {
				if len(entry.GetData()) > 0 {
					s.state = entry.GetData()
					s.applied++
				}
			}
			s.Advance(ready)
		}
	}
}

// propose submits the commands in one proposal, so that each follower gets one request.
func propose(leader *server, command []byte, batch int) {
	entries := make([]*pb.Entry, batch)
	for k := range entries {
		entries[k] = &pb.Entry{Data: command}
	}
	check(leader.Step(&pb.Message{Type: pb.MsgProp.Enum(), From: new(uint64(1)), Entries: entries}))
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func main() {
	command := []byte(os.Args[1])
	servers := []*server{start(1), start(2), start(3)}
	check(servers[0].Campaign())
	settle(servers)
	proposed := 0
	for _, phase := range os.Args[2:] {
		var proposals, batch int
		_, err := fmt.Sscanf(phase, "%dx%d", &proposals, &batch)
		check(err)
		before := cpuTime()
		for range proposals {
			propose(servers[0], command, batch)
			settle(servers)
		}
		fmt.Println((cpuTime() - before).Microseconds())
		proposed += proposals * batch
	}
	for k, s := range servers {
		if s.applied != proposed {
			log.Fatalf("server %d applied %d commands, expected %d", k+1, s.applied, proposed)
		}
	}
}
