package node

import (
	"encoding/json"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raft-conformance/libraries/adapter"
)

// Disk is the persistent state of a server. As in etcd, it includes the state machine.
type Disk struct {
	*raft.MemoryStorage
	Applied       uint64
	Configuration *pb.ConfState
	Machine       adapter.Machine
}

// InitialState implements raft.Storage. It returns the applied configuration.
func (d *Disk) InitialState() (*pb.HardState, *pb.ConfState, error) {
	state, _, err := d.MemoryStorage.InitialState()
	return state, d.Configuration, err
}

// Snapshot implements raft.Storage. It withholds a snapshot that lacks a current member, because
// the library requires a snapshot to list its recipient.
func (d *Disk) Snapshot() (*pb.Snapshot, error) {
	snapshot := d.LatestSnapshot()
	for _, id := range membersOf(d.Configuration) {
		if !slices.Contains(membersOf(snapshot.GetMetadata().GetConfState()), id) {
			return nil, raft.ErrSnapshotTemporarilyUnavailable
		}
	}
	return snapshot, nil
}

// LatestSnapshot returns the stored snapshot, which is empty if the server has none.
func (d *Disk) LatestSnapshot() *pb.Snapshot { return adapter.Must(d.MemoryStorage.Snapshot()) }

func membersOf(c *pb.ConfState) []uint64 {
	return slices.Concat(c.GetVoters(), c.GetVotersOutgoing(), c.GetLearners())
}

// write stores its arguments atomically. Any of them may be empty.
func (d *Disk) write(state *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) {
	if !raft.IsEmptySnap(snapshot) {
		adapter.Check(d.ApplySnapshot(snapshot))
		d.restore()
	}
	if !raft.IsEmptyHardState(state) {
		adapter.Check(d.SetHardState(state))
	}
	adapter.Check(d.Append(entries))
}

// restore resets the state machine and the configuration to those of the snapshot.
func (d *Disk) restore() {
	snapshot := d.LatestSnapshot()
	d.Applied = snapshot.GetMetadata().GetIndex()
	d.Configuration = pb.EnsureConfState(snapshot.GetMetadata().GetConfState())
	d.Machine = adapter.Machine{}
	if data := snapshot.GetData(); len(data) > 0 {
		adapter.Check(json.Unmarshal(data, &d.Machine))
	}
}

// compact replaces the applied entries, if there are any, with a snapshot.
func (d *Disk) compact() {
	if d.Applied >= adapter.Must(d.FirstIndex()) {
		adapter.Must(d.CreateSnapshot(d.Applied, d.Configuration, adapter.Must(json.Marshal(d.Machine))))
		adapter.Check(d.Compact(d.Applied))
	}
}
