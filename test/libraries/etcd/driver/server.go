package driver

import (
	"slices"

	"raft-conformance/libraries/etcd/rafttrace"
)

// server is a Node with the driver's bookkeeping for it.
type server struct {
	Node
	id uint64
	// For each server ID, the last term in which this server was leader and had that ID as a member.
	lastMemberTerm map[uint64]uint64
}

// startAll starts servers with IDs 1 through size. IDs 1 through voters are the initial voters.
func startAll(library Library, size, voters int, options []string, log *TraceLog) (servers []*server) {
	ids := []uint64{}
	for id := range uint64(size) {
		ids = append(ids, id+1)
	}
	settings := Settings{
		Cluster:     rafttrace.Cluster{InitialVoters: ids[:voters], Joining: ids[voters:], Joint: slices.Contains(options, "JointConsensus")},
		PreVote:     slices.Contains(options, "PreVote"),
		CheckQuorum: slices.Contains(options, "CheckQuorum"),

		Bootstrap:         slices.Contains(options, "Bootstrap"),
		StartFromSnapshot: slices.Contains(options, "StartFromSnapshot"),
		Reapply:           slices.Contains(options, "Reapply"),
		TraceLog:          log,
	}
	for _, id := range ids {
		servers = append(servers, &server{library.Start(id, settings), id, map[uint64]uint64{}})
	}
	return servers
}
