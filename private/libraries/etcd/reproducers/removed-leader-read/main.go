// This program shows a stale read with ReadOnlySafe on a leader that is no longer a voter.
// It exits with 1 if the bug occurs, with 0 if it does not, and with 2 if the setup fails.
package main

import (
	"fmt"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"reproducer/cluster"
)

// readsStale makes the leader of two voters give up its vote, and reads from it after a later write.
func readsStale(change pb.ConfChangeType) bool {
	c := cluster.Start(2, 2)
	c.Write(1, "old")
	c.Change(change, 1)
	c.Partitioned = []uint64{1}
	c.Campaign(2)
	c.Write(2, "new")

	n := c.Nodes[1]
	n.ReadIndex([]byte("read"))
	c.Settle()
	fmt.Printf("after %v: node 2 has %q; node 1 has %q, may read: %v\n", change, c.Nodes[2].Commands, n.Commands, n.CanRead())
	return n.CanRead() && !slices.Contains(n.Commands, "new")
}

func main() {
	ifRemoved, ifDemoted := readsStale(pb.ConfChangeRemoveNode), readsStale(pb.ConfChangeAddLearnerNode)
	cluster.Conclude(ifRemoved || ifDemoted, "a read misses a committed write")
}
