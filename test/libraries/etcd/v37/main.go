// This program runs and records a cluster of go.etcd.io/raft/v3.
package main

import (
	"io"
	"log"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raft-conformance/libraries/etcd/driver"
	"raft-conformance/libraries/etcd/rafttrace"
)

// electionTicks is the election timeout in heartbeat intervals. The library randomizes timeouts
// with a generator that cannot be seeded. To keep runs deterministic, the driver ticks only leaders
// and starts elections explicitly.
const electionTicks = 10

// disk is a MemoryStorage that reports the current configuration without needing a snapshot.
type disk struct {
	*raft.MemoryStorage
	configuration *pb.ConfState
	applied       uint64
}

func (d *disk) InitialState() (*pb.HardState, *pb.ConfState, error) {
	state, _, err := d.MemoryStorage.InitialState()
	return state, d.configuration, err
}

// Snapshot returns the latest snapshot, or ErrSnapshotTemporarilyUnavailable if the snapshot's
// configuration is out of date. A follower rejects a snapshot that does not list it as a member.
func (d *disk) Snapshot() (*pb.Snapshot, error) {
	snapshot, err := d.MemoryStorage.Snapshot()
	if err == nil && !proto.Equal(snapshot.GetMetadata().GetConfState(), d.configuration) {
		return nil, raft.ErrSnapshotTemporarilyUnavailable
	}
	return snapshot, err
}

type node struct {
	*raft.RawNode
	trace    *rafttrace.Node[*pb.Message]
	id       uint64
	disk     *disk
	settings driver.Settings
	// The Ready that has been persisted but not yet applied, if any.
	pending *raft.Ready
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
	n := &node{id: id, disk: &disk{raft.NewMemoryStorage(), &pb.ConfState{}, 0}, settings: settings}
	initial, isVoter := &pb.ConfState{Voters: settings.InitialVoters}, slices.Contains(settings.InitialVoters, id)
	if !settings.Bootstrap && !settings.StartFromSnapshot {
		n.disk.configuration = initial
	} else if settings.StartFromSnapshot && isVoter {
		n.write(raft.Ready{
			Snapshot:  &pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: new(uint64(10)), Term: new(uint64(2)), ConfState: initial}},
			HardState: &pb.HardState{Term: new(uint64(3)), Commit: new(uint64(10))},
		})
	}
	n.Restart()
	if settings.Bootstrap && isVoter {
		n.bootstrap()
	}
	return n
}

// bootstrap appends, persists, and applies one configuration entry per initial voter.
func (n *node) bootstrap() {
	var peers []raft.Peer
	for _, id := range n.settings.InitialVoters {
		peers = append(peers, raft.Peer{ID: id})
	}
	check(n.Bootstrap(peers))
	for n.Paused() || n.HasReady() {
		n.ProcessReady()
	}
}

// TraceEvent implements raft.TraceLogger. The library calls it only if built with the with_tla tag.
func (n *node) TraceEvent(event *raft.TracingEvent) { n.settings.TraceLog.Event(n.id, event) }

func (n *node) Restart() {
	n.pending = nil
	if n.settings.Reapply {
		last := must(n.disk.MemoryStorage.Snapshot()).GetMetadata()
		n.disk.applied, n.disk.configuration = last.GetIndex(), pb.EnsureConfState(last.GetConfState())
	}
	n.RawNode = must(raft.NewRawNode(&raft.Config{
		ID:                n.id,
		Storage:           n.disk,
		Applied:           n.disk.applied,
		ElectionTick:      electionTicks,
		HeartbeatTick:     1,
		MaxSizePerMsg:     64,
		MaxInflightMsgs:   4,
		PreVote:           n.settings.PreVote,
		CheckQuorum:       n.settings.CheckQuorum,
		StepDownOnRemoval: true,
		TraceLogger:       n,
		Logger:            &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
	n.trace = rafttrace.Etcd(n.RawNode, n.settings.Cluster)
}

func (n *node) Act(call func()) { n.trace.Act(call) }

func (n *node) LoseContact() {
	for range electionTicks {
		n.TickQuiesced()
	}
}

func (n *node) ProposeChange(change driver.Change) error {
	proposed := &pb.ConfChangeV2{}
	if change.Joint {
		proposed.Transition = pb.ConfChangeTransitionJointImplicit.Enum()
	}
	include := func(kind pb.ConfChangeType, ids []uint64) {
		for _, id := range ids {
			proposed.Changes = append(proposed.Changes, &pb.ConfChangeSingle{Type: kind.Enum(), NodeId: new(id)})
		}
	}
	include(pb.ConfChangeAddNode, change.Add)
	include(pb.ConfChangeAddLearnerNode, change.AddLearner)
	include(pb.ConfChangeRemoveNode, change.Remove)
	return n.ProposeConfChange(proposed)
}

func (n *node) Compact() {
	if n.disk.applied < must(n.disk.FirstIndex()) {
		return
	}
	must(n.disk.CreateSnapshot(n.disk.applied, n.disk.configuration, nil))
	check(n.disk.MemoryStorage.Compact(n.disk.applied))
	n.trace.Flush()
}

func (n *node) ReportSnapshot(to uint64, arrived bool) {
	status := raft.SnapshotFailure
	if arrived {
		status = raft.SnapshotFinish
	}
	n.RawNode.ReportSnapshot(to, status)
}

func (n *node) Receive(wire []byte) {
	message := &pb.Message{}
	check(proto.Unmarshal(wire, message))
	_ = n.trace.Step(message)
}

func (n *node) ProcessReady() (sent []driver.Message) {
	for n.pending != nil || n.HasReady() {
		if n.pending == nil {
			ready := n.Ready()
			n.pending = &ready
			n.write(ready)
			for _, message := range ready.Messages {
				sent = append(sent, toMessage(message))
			}
			if slices.ContainsFunc(ready.CommittedEntries, isChange) {
				break
			}
		}
		n.apply(n.pending.CommittedEntries)
		n.Act(func() { n.Advance(*n.pending) })
		n.pending = nil
	}
	n.trace.Flush()
	return sent
}

func (n *node) TakeReady() {
	if n.HasReady() {
		n.Ready()
	}
}

func (n *node) Paused() bool { return n.pending != nil }

func (n *node) write(ready raft.Ready) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(n.disk.ApplySnapshot(ready.Snapshot))
		n.disk.applied = ready.Snapshot.GetMetadata().GetIndex()
		n.disk.configuration = ready.Snapshot.GetMetadata().GetConfState()
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		check(n.disk.SetHardState(ready.HardState))
	}
	check(n.disk.Append(ready.Entries))
}

func isChange(entry *pb.Entry) bool { return entry.GetType() != pb.EntryNormal }

// changeIn decodes a configuration entry. Only Bootstrap writes the older ConfChange type.
func changeIn(entry *pb.Entry) pb.ConfChangeI {
	var change interface {
		proto.Message
		pb.ConfChangeI
	} = &pb.ConfChangeV2{}
	if entry.GetType() == pb.EntryConfChange {
		change = &pb.ConfChange{}
	}
	check(proto.Unmarshal(entry.GetData(), change))
	return change
}

func (n *node) apply(entries []*pb.Entry) {
	for _, entry := range entries {
		if isChange(entry) {
			n.Act(func() { n.disk.configuration = n.ApplyConfChange(changeIn(entry)) })
		}
		n.disk.applied = entry.GetIndex()
	}
}

func (n *node) Status() driver.Status {
	status, configuration := n.BasicStatus(), n.disk.configuration
	// disk.Entries can return an error for an empty range, which just means that all entries are
	// applied.
	unapplied, _ := n.disk.Entries(n.disk.applied+1, must(n.disk.LastIndex())+1, math.MaxUint64)
	return driver.Status{
		IsLeader: status.RaftState == raft.StateLeader,
		Term:     status.GetTerm(),
		Voters:   slices.Concat(configuration.GetVoters(), configuration.GetVotersOutgoing()),
		Learners: configuration.GetLearners(),
		Stable: len(configuration.GetVotersOutgoing()) == 0 && !slices.ContainsFunc(unapplied, isChange) &&
			status.LeadTransferee == 0 && must(n.disk.Term(n.disk.applied)) == status.GetTerm(),
	}
}

func toMessage(m *pb.Message) driver.Message {
	return driver.Message{Type: m.GetType().String(), From: m.GetFrom(), To: m.GetTo(), Wire: must(proto.Marshal(m))}
}

func main() {
	driver.Main(driver.Library{
		Version: "3.7.0",
		Options: []string{
			"PreVote", "CheckQuorum", "LeadershipTransfer", "JointConsensus", "SingleServerChanges", "Compaction",
			"Learners", "Bootstrap", "StartFromSnapshot", "Reapply", "EarlyCrashes", "FilePerServer",
		},
		Start: start,
	})
}
