// This program shows a stale read with ReadOnlySafe on a sole voter that has just restarted.
// It exits with 1 if the bug occurs, with 0 if it does not, and with 2 if the setup fails.
package main

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"

	"reproducer/cluster"
)

func main() {
	c := cluster.Start(1, 1)
	c.Write(1, "old")
	c.Write(1, "new")

	// The Ready that committed the last write did not have MustSync, so its commit index is lost.
	n := c.Nodes[1]
	n.Restart()
	c.Settle()
	cluster.Require(n.Campaign() == nil, "the node campaigns")
	n.ProcessReady()
	cluster.Require(n.BasicStatus().RaftState == raft.StateLeader, "the node is the leader")

	n.ReadIndex([]byte("read"))
	for !n.CanRead() {
		cluster.Require(n.HasReady(), "the read completes")
		n.ProcessReady()
	}
	fmt.Printf("read index %d, applied index %d, commands %q\n", n.ReadStates[0].Index, n.Applied, n.Commands)
	cluster.Conclude(!slices.Contains(n.Commands, "new"), "a read misses a write that was applied before the restart")
}
