package main

import (
	"slices"

	"github.com/lni/dragonboat/v3/internal/raft"
	pb "github.com/lni/dragonboat/v3/raftpb"
)

// disk is a server's persistent state. It implements the ILogDB methods that the Raft package calls.
type disk struct {
	raft.ILogDB
	state pb.State
	// The initial snapshot has index 0 and holds the initial membership.
	snapshot pb.Snapshot
	machine  machine    // the contents of the snapshot
	log      []pb.Entry // the entries after the snapshot
}

// save stores an update atomically. contents is the state machine in the update's snapshot, if any.
func (d *disk) save(update pb.Update, contents machine) {
	if !pb.IsEmptyState(update.State) {
		d.state = update.State
	}
	if !pb.IsEmptySnapshot(update.Snapshot) {
		d.snapshot, d.machine, d.log = update.Snapshot, contents, nil
	}
	if entries := update.EntriesToSave; len(entries) > 0 {
		d.log = slices.Concat(d.log[:entries[0].Index-1-d.snapshot.Index], entries)
	}
}

// compact replaces the entries that m has applied with a snapshot.
func (d *disk) compact(m machine) {
	term, _ := d.Term(m.Applied)
	d.log = d.log[m.Applied-d.snapshot.Index:]
	d.snapshot, d.machine = pb.Snapshot{Index: m.Applied, Term: term, Membership: m.Members}, m
}

func (d *disk) NodeState() (pb.State, pb.Membership) { return d.state, d.snapshot.Membership }

func (d *disk) Snapshot() pb.Snapshot { return d.snapshot }

func (d *disk) GetRange() (first, last uint64) {
	return d.snapshot.Index + 1, d.snapshot.Index + uint64(len(d.log))
}

func (d *disk) Term(index uint64) (uint64, error) {
	if index == d.snapshot.Index {
		return d.snapshot.Term, nil
	}
	entries, err := d.Entries(index, index+1, 0)
	if err != nil {
		return 0, err
	}
	return entries[0].Term, nil
}

func (d *disk) Entries(low, high, _ uint64) ([]pb.Entry, error) {
	first, last := d.GetRange()
	if low < first {
		return nil, raft.ErrCompacted
	}
	if high > last+1 {
		return nil, raft.ErrUnavailable
	}
	return slices.Clone(d.log[low-first : high-first]), nil
}
