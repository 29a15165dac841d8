// This program runs and records a cluster of go.etcd.io/etcd/raft/v3, the module that contained
// etcd's Raft library before it moved to its own repository.
//
// It shares no code with v37, because messages are values in v3.5 and pointers in v3.7. It supports
// only runs without options, so there are no membership changes or snapshots.
package main

import (
	"errors"
	"io"
	"log"

	"go.etcd.io/etcd/raft/v3"
	pb "go.etcd.io/etcd/raft/v3/raftpb"

	"raft-conformance/libraries/etcd/driver"
	"raft-conformance/libraries/etcd/rafttrace"
)

// electionTicks is the election timeout in heartbeat intervals. It matches the driver in ../v37.
const electionTicks = 10

// disk is a MemoryStorage that reports the initial voters without needing a snapshot.
type disk struct {
	*raft.MemoryStorage
	voters  []uint64
	applied uint64
}

func (d *disk) InitialState() (pb.HardState, pb.ConfState, error) {
	state, _, err := d.MemoryStorage.InitialState()
	return state, pb.ConfState{Voters: d.voters}, err
}

type node struct {
	*raft.RawNode
	trace    *rafttrace.Node[pb.Message]
	id       uint64
	disk     *disk
	settings driver.Settings
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func start(id uint64, settings driver.Settings) driver.Node {
	n := &node{id: id, disk: &disk{raft.NewMemoryStorage(), settings.InitialVoters, 0}, settings: settings}
	n.Restart()
	return n
}

func (n *node) Restart() {
	n.RawNode = must(raft.NewRawNode(&raft.Config{
		ID:              n.id,
		Storage:         n.disk,
		Applied:         n.disk.applied,
		ElectionTick:    electionTicks,
		HeartbeatTick:   1,
		MaxSizePerMsg:   64,
		MaxInflightMsgs: 4,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
	n.trace = rafttrace.Etcd(n.RawNode, n.settings.Cluster)
}

func (n *node) Act(call func()) { n.trace.Act(call) }

func (n *node) LoseContact() {
	for range electionTicks {
		n.TickQuiesced()
	}
}

func (n *node) Receive(wire []byte) {
	message := pb.Message{}
	check(message.Unmarshal(wire))
	_ = n.trace.Step(message)
}

func (n *node) ProcessReady() (sent []driver.Message) {
	for n.HasReady() {
		ready := n.Ready()
		if !raft.IsEmptyHardState(ready.HardState) {
			check(n.disk.SetHardState(ready.HardState))
		}
		check(n.disk.Append(ready.Entries))
		for _, message := range ready.Messages {
			sent = append(sent, toMessage(message))
		}
		for _, entry := range ready.CommittedEntries {
			n.disk.applied = entry.Index
		}
		n.Act(func() { n.Advance(ready) })
	}
	n.trace.Flush()
	return sent
}

// The v3.5 driver does not support any options, so these methods are stubs.
func (n *node) ProposeChange(driver.Change) error { return errors.ErrUnsupported }
func (n *node) Paused() bool                      { return false }
func (n *node) TakeReady()                        {}
func (n *node) Compact()                          {}
func (n *node) ReportSnapshot(uint64, bool)       {}

func (n *node) Status() driver.Status {
	return driver.Status{IsLeader: n.BasicStatus().RaftState == raft.StateLeader}
}

func toMessage(m pb.Message) driver.Message {
	return driver.Message{Type: m.Type.String(), From: m.From, To: m.To, Wire: must(m.Marshal())}
}

func main() {
	driver.Main(driver.Library{Version: "3.5.0", Start: start})
}
