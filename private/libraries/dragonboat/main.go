// This program is the adapter for dragonboat. It drives the library's internal Raft package
// directly, without a NodeHost. See docs/reference/adapter-protocol.md for the protocol.
package main

import (
	"github.com/lni/dragonboat/v3/logger"
	pb "github.com/lni/dragonboat/v3/raftpb"

	"raft-conformance/libraries/adapter"
)

type object = adapter.Object

type cluster struct {
	adapter.Cluster
	servers map[uint64]*server
}

// appliesOnRequest reports whether applying an entry is a separate event. A slow state machine
// matters only for membership changes.
func (c *cluster) appliesOnRequest() bool { return c.Has("SingleServerChanges") }

func start(request adapter.Cluster) (servers []adapter.Server, does, mayDecline []string) {
	c, members := &cluster{request, map[uint64]*server{}}, newMembership()
	for _, name := range c.InitialVoters {
		members.Addresses[adapter.ID(name)] = name
	}
	for _, name := range c.Servers {
		empty := disk{snapshot: pb.Snapshot{Membership: members}, machine: machine{Members: members}}
		s := &server{cluster: c, id: adapter.ID(name), disk: empty, terms: map[uint64]uint64{}}
		s.start()
		c.servers[s.id], servers = s, append(servers, s)
	}
	if !c.appliesOnRequest() {
		return servers, []string{"ApplyEntry"}, nil
	}
	// A removed server cannot rejoin. After a membership change, the library may recheck its
	// commitIndex only at the next response.
	return servers, []string{"StepDown"}, []string{"AddServer", "AddLearner", "AdvanceCommitIndex"}
}

func main() {
	logger.GetLogger("raft").SetLevel(logger.ERROR)
	logger.GetLogger("config").SetLevel(logger.ERROR)
	adapter.Library{
		Name: "dragonboat", Version: "3.3.8", Start: start,
		FixedOptions:     []string{"LeaderNoOp", "ConfigurationAppliedLate"},
		SupportedOptions: []string{"CheckQuorum", "LeadershipTransfer", "SingleServerChanges", "Compaction", "ReadIndex"},
	}.Serve()
}
