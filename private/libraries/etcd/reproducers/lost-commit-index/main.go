// This program shows that a crash between writing a Ready's entries and its HardState can lose a
// committed write. It exits with 1 if the bug occurs, with 0 if it does not, and with 2 if the setup fails.
package main

import (
	"fmt"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"reproducer/cluster"
)

// losesWrite crashes node 2 between the two writes of a Ready, or else after both of them.
func losesWrite(isBetweenWrites bool) bool {
	c := cluster.Start(3, 5)
	c.Partitioned = []uint64{2}
	c.Change(pb.ConfChangeAddNode, 4)
	c.Change(pb.ConfChangeAddNode, 5)

	// Node 2 receives both changes in one MsgApp, whose commit index covers them.
	c.Partitioned = nil
	c.Nodes[2].CrashesBeforeHardState = isBetweenWrites
	c.Heartbeat(1)
	c.Nodes[2].Restart()

	c.Partitioned = []uint64{2, 3}
	c.Write(1, "acknowledged")
	c.Campaign(2)
	two := c.Nodes[2].BasicStatus()
	fmt.Printf("crash between the writes: %v\n  node 1 has applied %q at index %d\n  node 2 is in %v with commit index %d\n",
		isBetweenWrites, c.Nodes[1].Commands, c.Nodes[1].Applied, two.RaftState, two.GetCommit())
	return c.Nodes[2].Applied >= c.Nodes[1].Applied && !slices.Contains(c.Nodes[2].Commands, "acknowledged")
}

func main() {
	cluster.Require(!losesWrite(false), "an atomic write is safe")
	cluster.Conclude(losesWrite(true), "two nodes have applied different entries at the same index")
}
