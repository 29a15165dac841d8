package driver

import (
	"slices"

	"raft-conformance/peers/etcd/rafttrace"
)

// server is a node, and what the driver remembers of it.
type server struct {
	Node
	id uint64
	// By server, the last term in which this one has known it as its leader.
	knownIn map[uint64]uint64
}

// startAll starts the servers 1 to size, of which the first ones are the voters.
func startAll(library Library, size, voters int, options []string) (servers []*server) {
	ids := []uint64{}
	for id := range uint64(size) {
		ids = append(ids, id+1)
	}
	settings := Settings{
		Cluster:     rafttrace.Cluster{Founders: ids[:voters], Joining: ids[voters:], Joint: slices.Contains(options, "JointConsensus")},
		PreVote:     slices.Contains(options, "PreVote"),
		CheckQuorum: slices.Contains(options, "CheckQuorum"),
	}
	for _, id := range ids {
		servers = append(servers, &server{library.Start(id, settings), id, map[uint64]uint64{}})
	}
	return servers
}
