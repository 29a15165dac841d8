package node

import (
	"encoding/json"
	"hash/crc32"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// Machine is a state machine that remembers its last command and a checksum of all commands.
type Machine struct {
	Last     *string
	Checksum uint32
}

func (m *Machine) execute(command []byte) {
	m.Last, m.Checksum = new(string(command)), crc32.Update(m.Checksum, crc32.IEEETable, command)
}

// Disk is the persistent state of a server. As in etcd, it includes the state machine.
type Disk struct {
	*raft.MemoryStorage
	Applied       uint64
	Configuration *pb.ConfState
	Machine       Machine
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
func (d *Disk) LatestSnapshot() *pb.Snapshot { return Must(d.MemoryStorage.Snapshot()) }

func membersOf(c *pb.ConfState) []uint64 {
	return slices.Concat(c.GetVoters(), c.GetVotersOutgoing(), c.GetLearners())
}

// write stores its arguments atomically. Any of them may be empty.
func (d *Disk) write(state *pb.HardState, snapshot *pb.Snapshot, entries []*pb.Entry) {
	if !raft.IsEmptySnap(snapshot) {
		Check(d.ApplySnapshot(snapshot))
		d.restore()
	}
	if !raft.IsEmptyHardState(state) {
		Check(d.SetHardState(state))
	}
	Check(d.Append(entries))
}

// restore resets the state machine and the configuration to those of the snapshot.
func (d *Disk) restore() {
	snapshot := d.LatestSnapshot()
	d.Applied = snapshot.GetMetadata().GetIndex()
	d.Configuration = pb.EnsureConfState(snapshot.GetMetadata().GetConfState())
	d.Machine = Machine{}
	if data := snapshot.GetData(); len(data) > 0 {
		Check(json.Unmarshal(data, &d.Machine))
	}
}

// compact replaces the applied entries, if there are any, with a snapshot.
func (d *Disk) compact() {
	if d.Applied >= Must(d.FirstIndex()) {
		Must(d.CreateSnapshot(d.Applied, d.Configuration, Must(json.Marshal(d.Machine))))
		Check(d.Compact(d.Applied))
	}
}
