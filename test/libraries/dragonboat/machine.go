package main

import (
	"hash/crc32"
	"maps"

	pb "github.com/lni/dragonboat/v3/raftpb"
)

// machine is the replicated state: the membership, the last command, and a checksum of all commands.
// Its maps are never modified, so it can be copied.
type machine struct {
	Applied  uint64
	Members  pb.Membership
	Last     *string
	Checksum uint32
}

func (m machine) after(entry pb.Entry) machine {
	m.Applied = entry.Index
	if entry.IsConfigChange() {
		m.Members = withChange(m.Members, changeIn(entry))
	} else if len(entry.Cmd) > 0 {
		m.Last, m.Checksum = new(string(entry.Cmd)), crc32.Update(m.Checksum, crc32.IEEETable, entry.Cmd)
	}
	return m
}

func changeIn(entry pb.Entry) (change pb.ConfigChange) {
	if err := change.Unmarshal(entry.Cmd); err != nil {
		panic(err)
	}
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
		after.Addresses[id] = name(id)
	case pb.AddObserver:
		after.Observers[id] = name(id)
	default:
		after.Removed[id] = true
	}
	return after
}
