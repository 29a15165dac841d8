package main

import (
	"slices"

	"github.com/lni/dragonboat/v3/internal/raft"
	pb "github.com/lni/dragonboat/v3/raftpb"
)

// disk is a server's persistent state. It implements only the ILogDB methods that dragonboat's Raft
// core calls in these runs.
type disk struct {
	raft.ILogDB
	state   pb.State
	members pb.Membership
	log     []pb.Entry
}

func (d *disk) save(update pb.Update) {
	if !pb.IsEmptyState(update.State) {
		d.state = update.State
	}
	if entries := update.EntriesToSave; len(entries) > 0 {
		d.log = append(d.log[:entries[0].Index-1], entries...)
	}
}

func (d *disk) NodeState() (pb.State, pb.Membership) { return d.state, d.members }

func (d *disk) GetRange() (uint64, uint64) { return 1, uint64(len(d.log)) }

func (d *disk) Term(index uint64) (uint64, error) {
	if index == 0 {
		return 0, nil
	}
	return d.log[index-1].Term, nil
}

func (d *disk) Entries(low, high, _ uint64) ([]pb.Entry, error) {
	return slices.Clone(d.log[low-1 : high-1]), nil
}
