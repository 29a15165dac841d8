// Package node is an application of go.etcd.io/raft/v3: a RawNode with its storage, its state
// machine, and the recorder that `init --recorder etcd` installs.
package node

import (
	"io"
	"log"
	"os"
	"path/filepath"
	"slices"

	"google.golang.org/protobuf/proto"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raft-conformance/libraries/adapter"
	"raft-conformance/libraries/etcd/rafttrace"
)

// Settings contains the membership of a cluster and the features that it uses.
type Settings struct {
	rafttrace.Cluster
	PreVote, CheckQuorum bool
	// ElectionTicks is the election timeout in heartbeat intervals. The library randomizes timeouts
	// with a generator that cannot be seeded, so deterministic callers tick only leaders.
	ElectionTicks int
	// AsyncStorageWrites makes committed entries wait for ApplyNext.
	AsyncStorageWrites bool
	// ParallelWrites makes a leader send new entries before it writes them (dissertation §10.2.1).
	ParallelWrites bool
	// SeparateWrites stores the entries of a Ready first, and then its HardState, as the README allows.
	SeparateWrites bool
	// KeepsRemovedLeader leaves StepDownOnRemoval off, which is the library's default.
	KeepsRemovedLeader bool
	// By default, a server starts with an empty log and finds the initial voters in its storage.
	// With Bootstrap or StartFromSnapshot, only the initial voters know the configuration.
	Bootstrap, StartFromSnapshot bool
	// Reapply makes a restarted server apply all entries after its snapshot again.
	Reapply bool
	// Rejects makes a server reject the membership changes at indexes that are not multiples of 3, in
	// both documented ways. It does not reject Bootstrap's entries or the end of a joint configuration.
	Rejects bool
	// RejectsPartly makes a server reject the second part of each change that has several.
	RejectsPartly bool
	// MaxUncommittedSize makes a leader drop proposals, unless it is 0.
	MaxUncommittedSize uint64
}

// Node is one server. Calls that change its RawNode must go through Trace.
type Node struct {
	*raft.RawNode
	Trace *rafttrace.Node[*pb.Message]
	ID    uint64
	Disk  *Disk
	// ReadStates collects the confirmed reads, until the caller removes them.
	ReadStates []raft.ReadState
	// IsTorn is true if the server has ever crashed between the two writes of a Ready, or between
	// sending its entries and writing them.
	IsTorn bool

	settings Settings
	logger   raft.TraceLogger
	// The MsgStorageApply messages that wait for ApplyNext.
	toApply []*pb.Message
}

// Start creates a server with new storage. The library uses logger only if built with the with_tla tag.
func Start(id uint64, settings Settings, logger raft.TraceLogger) *Node {
	disk := &Disk{MemoryStorage: raft.NewMemoryStorage(), Configuration: &pb.ConfState{}}
	n := &Node{ID: id, Disk: disk, settings: settings, logger: logger}
	initial, isVoter := &pb.ConfState{Voters: settings.InitialVoters}, slices.Contains(settings.InitialVoters, id)
	if !settings.Bootstrap && !settings.StartFromSnapshot {
		disk.Configuration = initial
	} else if settings.StartFromSnapshot && isVoter {
		last := &pb.SnapshotMetadata{Index: new(uint64(10)), Term: new(uint64(2)), ConfState: initial}
		disk.write(&pb.HardState{Term: new(uint64(3)), Commit: last.Index}, &pb.Snapshot{Metadata: last}, nil)
	}
	n.open()
	if settings.Bootstrap && isVoter {
		var peers []raft.Peer
		for _, id := range settings.InitialVoters {
			peers = append(peers, raft.Peer{ID: id})
		}
		adapter.Check(n.Bootstrap(peers))
	}
	n.Trace = rafttrace.Etcd(n.RawNode, settings.Cluster)
	if settings.Bootstrap && isVoter {
		n.Process(0)
	}
	return n
}

// Restart simulates a crash and recovery, discarding all volatile state.
func (n *Node) Restart() {
	n.open()
	n.Trace = rafttrace.Etcd(n.RawNode, n.settings.Cluster)
}

func (n *Node) open() {
	n.toApply, n.ReadStates = nil, nil
	if n.settings.Reapply {
		n.Disk.restore()
	}
	config := &raft.Config{
		ID:                 n.ID,
		Storage:            n.Disk,
		Applied:            n.Disk.Applied,
		ElectionTick:       n.settings.ElectionTicks,
		HeartbeatTick:      1,
		MaxSizePerMsg:      64,
		MaxInflightMsgs:    4,
		PreVote:            n.settings.PreVote,
		CheckQuorum:        n.settings.CheckQuorum,
		AsyncStorageWrites: n.settings.AsyncStorageWrites,
		StepDownOnRemoval:  !n.settings.KeepsRemovedLeader,
		TraceLogger:        n.logger,
		Logger:             &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	config.MaxUncommittedEntriesSize = n.settings.MaxUncommittedSize
	if config.AsyncStorageWrites {
		config.MaxCommittedSizePerReady = 1 // one entry per MsgStorageApply
	}
	n.RawNode = adapter.Must(raft.NewRawNode(config))
}

// IsLeader reports whether the server believes that it is the leader.
func (n *Node) IsLeader() bool { return n.BasicStatus().RaftState == raft.StateLeader }

// SkipElectionTimeout lets an election timeout elapse without running the timer.
func (n *Node) SkipElectionTimeout() {
	for range n.settings.ElectionTicks {
		n.TickQuiesced()
	}
}

// Compact takes a snapshot at the applied index and discards the entries that it covers.
func (n *Node) Compact() { n.Disk.compact() }

// KillDuringFlush persists the next Ready, and kills the server while it flushes the trace. Only the
// given fraction of the buffered bytes reaches the file. Only Restart may follow.
func (n *Node) KillDuringFlush(fraction float64) {
	ready := n.Ready()
	n.Disk.write(ready.HardState, ready.Snapshot, ready.Entries)
	path := filepath.Join(os.Getenv("RAFT_TRACE"), adapter.Name(n.ID)+".ndjson")
	before := adapter.Must(os.Stat(path)).Size()
	n.Trace.Flush()
	buffered := adapter.Must(os.Stat(path)).Size() - before
	adapter.Check(os.Truncate(path, before+int64(fraction*float64(buffered))))
}

// Change is a membership change. If Joint is true, it goes through a joint configuration.
type Change struct {
	Joint                   bool
	Add, AddLearner, Remove []uint64
}

// ProposeChange proposes a membership change, and returns an error if the library drops it.
func (n *Node) ProposeChange(change Change) (err error) {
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
	n.Trace.Act(func() { err = n.ProposeConfChange(proposed) })
	return err
}

// effects counts the writes and sends of a step, up to the point where the server crashes.
type effects struct {
	count, crashAfter int
	sent              []*pb.Message
}

func (e *effects) hasCrashed() bool { return e.crashAfter > 0 && e.count >= e.crashAfter }

// Process handles every pending Ready, and returns the messages that the server sends. If
// crashAfter is positive, it stops after that many writes and sends, and only Restart may follow.
func (n *Node) Process(crashAfter int) []*pb.Message {
	e := &effects{crashAfter: crashAfter}
	for !e.hasCrashed() && n.HasReady() {
		ready := n.Ready()
		outgoing, local := n.route(ready.Messages)
		if n.settings.ParallelWrites && n.IsLeader() && raft.IsEmptyHardState(ready.HardState) {
			n.send(e, outgoing)
			n.IsTorn = n.IsTorn || e.hasCrashed() && len(ready.Entries) > 0
			n.write(e, ready)
		} else {
			n.write(e, ready)
			n.send(e, outgoing)
		}
		if e.hasCrashed() {
			return e.sent
		}
		n.ReadStates = append(n.ReadStates, ready.ReadStates...)
		if n.settings.AsyncStorageWrites {
			n.stepLocally(local)
		} else {
			n.apply(ready.CommittedEntries)
			n.Trace.Act(func() { n.Advance(ready) })
		}
	}
	n.Trace.Flush()
	return e.sent
}

// route queues the entries to apply. It returns the messages for other servers, and those that the
// server sends to itself after the write.
func (n *Node) route(messages []*pb.Message) (outgoing, local []*pb.Message) {
	for _, m := range messages {
		switch m.GetTo() {
		case raft.LocalApplyThread:
			n.toApply = append(n.toApply, m)
		case raft.LocalAppendThread:
			others, own := n.route(m.GetResponses())
			outgoing, local = append(outgoing, others...), append(local, own...)
		case n.ID:
			local = append(local, m)
		default:
			outgoing = append(outgoing, m)
		}
	}
	return outgoing, local
}

func (n *Node) write(e *effects, ready raft.Ready) {
	if n.settings.SeparateWrites && len(ready.Entries) > 0 && !raft.IsEmptyHardState(ready.HardState) && raft.IsEmptySnap(ready.Snapshot) {
		n.write(e, raft.Ready{Entries: ready.Entries})
		n.IsTorn, ready.Entries = n.IsTorn || e.hasCrashed(), nil
	}
	isEmpty := raft.IsEmptyHardState(ready.HardState) && raft.IsEmptySnap(ready.Snapshot) && len(ready.Entries) == 0
	if !isEmpty && !e.hasCrashed() {
		n.Disk.write(ready.HardState, ready.Snapshot, ready.Entries)
		n.Trace.Flush()
		e.count++
	}
}

func (n *Node) send(e *effects, messages []*pb.Message) {
	for _, m := range messages {
		if !e.hasCrashed() {
			n.Trace.Flush()
			e.sent = append(e.sent, proto.CloneOf(m))
			e.count++
		}
	}
}

// stepLocally delivers the server's messages to itself. It also completes a pending MsgStorageApply
// whose entry a snapshot has replaced.
func (n *Node) stepLocally(messages []*pb.Message) {
	for _, m := range messages {
		n.Trace.Act(func() { _ = n.Step(m) })
	}
	if len(n.toApply) > 0 && n.toApply[0].GetEntries()[0].GetIndex() <= n.Disk.Applied {
		n.ApplyNext()
	}
}

// ApplyNext applies one committed entry, if any is waiting. It requires AsyncStorageWrites.
func (n *Node) ApplyNext() {
	if len(n.toApply) > 0 {
		next := n.toApply[0]
		n.toApply = n.toApply[1:]
		n.apply(next.GetEntries())
		n.stepLocally(next.GetResponses())
	}
}

func (n *Node) apply(entries []*pb.Entry) {
	for _, entry := range entries {
		switch {
		case entry.GetIndex() <= n.Disk.Applied:
			continue
		case entry.GetType() != pb.EntryNormal:
			n.applyChange(entry)
		case len(entry.GetData()) > 0:
			n.Disk.Machine.Execute(entry.GetData())
		}
		n.Disk.Applied = entry.GetIndex()
	}
}

func (n *Node) applyChange(entry *pb.Entry) {
	change := changeIn(entry).AsV2()
	mayReject := n.settings.Rejects && entry.GetType() == pb.EntryConfChangeV2 && !change.LeaveJoint()
	if mayReject && entry.GetIndex()%3 != 0 {
		if _, isJoint := change.EnterJoint(); isJoint || entry.GetIndex()%3 == 1 {
			return
		}
		change.Changes[0].NodeId = new(uint64(0))
	}
	if n.settings.RejectsPartly && len(change.Changes) > 1 {
		change.Changes[1].NodeId = new(uint64(0))
	}
	n.Trace.Act(func() { n.Disk.Configuration = n.ApplyConfChange(change) })
}

// changeIn decodes a configuration entry. Only Bootstrap writes the older ConfChange type.
func changeIn(entry *pb.Entry) pb.ConfChangeI {
	var change interface {
		proto.Message
		pb.ConfChangeI
	} = &pb.ConfChangeV2{}
	if entry.GetType() == pb.EntryConfChange {
		change = &pb.ConfChange{}
	}
	adapter.Check(proto.Unmarshal(entry.GetData(), change))
	return change
}
