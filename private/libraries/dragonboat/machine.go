package main

import (
	"maps"

	pb "github.com/lni/dragonboat/v3/raftpb"

	"raft-conformance/libraries/adapter"
)

// machine is the replicated state: the state machine and the membership.
// Its maps are never modified, so it can be copied.
type machine struct {
	Applied uint64
	Members pb.Membership
	adapter.Machine
}

func (m machine) after(entry pb.Entry) machine {
	m.Applied = entry.Index
	if entry.IsConfigChange() {
		m.Members = withChange(m.Members, changeIn(entry))
	} else if len(entry.Cmd) > 0 {
		m.Execute(entry.Cmd)
	}
	return m
}

func changeIn(entry pb.Entry) (change pb.ConfigChange) {
	adapter.Check(change.Unmarshal(entry.Cmd))
	return change
}

func newMembership() pb.Membership {
	return pb.Membership{Addresses: map[uint64]string{}, Observers: map[uint64]string{}, Removed: map[uint64]bool{}}
}

func withChange(before pb.Membership, change pb.ConfigChange) pb.Membership {
	after, id := newMembership(), change.NodeID
	maps.Copy(after.Addresses, before.Addresses)
	maps.Copy(after.Observers, before.Observers)
	maps.Copy(after.Removed, before.Removed)
	delete(after.Addresses, id)
	delete(after.Observers, id)
	switch change.Type {
	case pb.AddNode:
		after.Addresses[id] = adapter.Name(id)
	case pb.AddObserver:
		after.Observers[id] = adapter.Name(id)
	default:
		after.Removed[id] = true
	}
	return after
}
